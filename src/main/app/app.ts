import { ulid } from 'ulid'
import type { RedisAccess } from '../../shared/cluster/redis-access.ts'
import type { Api, Capabilities, NodeRow, Settings } from '../../shared/contract/contract.ts'
import { decorated } from '../../shared/decorated.ts'
import { AppError, errorReason } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/cluster.ts'
import { texts, type Text } from '../../shared/messages/message.ts'
import type { RunView } from '../../shared/results/run.ts'
import { createApi } from '../api/api.ts'
import { EventHub, NoticeSender, type On } from '../api/events.ts'
import { withChangeListener, feedCluster, feedRuns, feedTasks } from '../api/feeds.ts'
import type { ApiParts, CurrentRecording, MembershipCommands, Runner, SecretStore } from '../api/parts.ts'
import { currentRecording } from '../api/record-commands.ts'
import { applyRetention, readSettings } from '../api/settings.ts'
import { guardTargets, nodeGuard } from '../api/target-guard.ts'
import { openBackend, type Backend, type BackendOptions } from '../backend/open/backend.ts'
import type { Patience } from '../backend/cluster-state.ts'
import type { Cipher } from '../backend/secrets.ts'
import { SENDING_TASK, type TaskStore } from '../backend/task-store.ts'
import { dataDirOf } from '../config/sources.ts'
import type { ClusterConfig } from '../config/cluster.ts'
import type { NodeNotice } from '../node/common/driver.ts'
import { checkScriptsAllowed } from '../node/worker/admission.ts'
import { VERSION } from '../version.ts'
import type { GatheredLogs } from './request-log/gathered-logs.ts'
import { DemoTargets } from './demo-targets.ts'
import { BackgroundWork, endRuns, endSearches } from './ending.ts'
import { Limits } from './limits.ts'
import { LateResults } from './late-results.ts'
import type { RunFiles } from './run-files.ts'
import { RunStages } from './run-stages.ts'
import { SharedWorkers } from './shared-workers.ts'
import { ScriptStages } from './script-stages.ts'
import { startProblems } from './start-problems.ts'
import { StepStages } from './step-stages.ts'
import { recordingsWith, type OpenRecordedWindow } from './recordings.ts'
import type { OtherProcesses } from './other-processes.ts'
import { OwnRuns, TemporaryTasks } from './own-runs.ts'
import { startOwnNode, type OwnNode, type OwnNodeOptions, type OwnNodeParts } from './own-node.ts'
import { secretsIn, storedIn, storePathOf } from './stored-data.ts'
import type { BaselineResult } from '../../shared/results/verdict/decide-ending.ts'
import { requireFiles } from '../task-files/scripts/local-scripts.ts'
import { Environments } from './environments.ts'
import type { Project } from '../project/project.ts'
import type { PreparedTask } from '../../shared/task/running/prepared-task.ts'
import { prepareRun } from '../task-files/prepare-run.ts'
import { projectTaskOf, requireCopy } from '../project/stored-copy.ts'

export interface AppOptions extends OwnNodeOptions {
  /**
   * URLs of the built parts. Only the entry file can resolve them, because the bundler may place other chunks anywhere.
   */
  entries: { cli: URL; thread: URL; ticker: URL; process: URL; importer: URL; monitor: URL }
  /** Folder for tasks and runs; the default is in `config/sources.ts`. */
  dataDir?: string
  /** Keep nothing after the process has ended. */
  memoryStore?: boolean
  /** The user has typed the target and so agreed to load it, as on the command line. */
  targetConsent?: boolean
  /** The cluster to join, and the settings of this node in it. By default this machine works alone. */
  cluster?: Pick<ClusterConfig, 'redis' | 'node'> & Partial<Pick<ClusterConfig, 'chosenBy'>>
  /** The keychain of the system. By default secrets are stored in a file that only this user may read. */
  cipher?: Cipher
  /** If set, the app waits until the cluster's Redis is available. By default it tries to connect once. */
  patience?: Patience
  /** Where events and notices go, if they must outlive this instance of the app. */
  events?: { hub: EventHub; board: NoticeSender }
  /** Joins the cluster of the settings while the app runs. */
  changeOver?: () => Promise<void>
  /** Joins and leaves the cluster of a join code while the app runs. */
  membership?: MembershipCommands
  /** While it has an open folder, the files in that folder are the tasks. */
  project?: Project | undefined
  host?: Capabilities['host']
  /** Opens a window in which a visit is recorded. By default a browser of this machine. */
  openRecordedWindow?: OpenRecordedWindow
  /** Holds the recording, if that must outlive this instance of the app. Its owner then discards it. */
  recording?: CurrentRecording
  /** The paths of the files that the user has chosen in the desktop app. Their imports may read from the disk. */
  chosenFiles?: ReadonlySet<string>
  /** Extra permissions for the runs that this process starts: public hosts to load, and whether scripts may run. */
  allowForOwnRuns?: { hosts: readonly string[]; scripts: boolean }
  /** In a cluster, the runs that this process starts are stopped above this error rate, whichever node is master. */
  stopOwnRunsAtErrors?: number
  /** In a cluster, the runs that this process starts fail unless this many other nodes accept them. */
  requiredWorkers?: number
  /** In a cluster, the tasks that this process creates are removed when it closes. Their runs stay. */
  temporaryTasks?: boolean
  /** The caller will ask for `scripts.handleSummary()` after each run. */
  callsSummary?: boolean
  /** Receives the warnings that arise while the app closes. */
  warn?: (text: Text) => void
}

export interface App {
  readonly api: Api
  readonly runner: Runner
  /**
   * Stores a task for a single run, and resolves with its id. If `target` is a file of a project, that is the file's
   * task, unless it is running.
   */
  store(task: PreparedTask, target?: unknown): Promise<string>
  readonly on: On
  readonly nodeId: string
  /** The address of Redis, without user and password; null on a single machine. */
  readonly address: string | null
  /** False for the run of someone else, if this node sends only its own. */
  mayTakePartIn(runId: string): boolean
  /** Whether this process has started the run. */
  hasStarted(runId: string): boolean
  /** Calls into the script of a run that was started here, after the run has ended. */
  readonly scripts: Pick<ScriptStages, 'scrubberOf' | 'handleSummary'>
  /** Waits for the teardown of a run that was started here and has ended. Resolves with the error of a script's. */
  tearDown(runId: string): Promise<Error | null>
  /** Adds the comparison with a baseline to the ending of a run. */
  addComparison(runId: string, baseline: BaselineResult): Promise<void>
  /** Call before the machine sleeps. The node then sends no load and gives up being master. */
  suspend(): void
  /** Call when the machine is awake again. */
  resume(): void
  /**
   * Stops the runs that only this node executes, leaves the cluster cleanly (at once if the signal is aborted), and
   * closes the store.
   */
  close(hurry?: AbortSignal): Promise<void>
}

/**
 * The composition root: the only function that knows all parts. Parts that the first request does not need are loaded
 * on demand.
 */
export async function createApp(options: AppOptions): Promise<App> {
  const context = await openContext(options)
  const { hub, board, backend, background } = context
  if (options.stays === true) await closeOrphanedRuns(backend, board)
  const config = options.cluster?.node
  const limits = new Limits(
    config,
    options.stays === true ? await context.settings() : null,
    backend.mode === 'local' || options.allowForOwnRuns?.scripts === true,
    (settings) => backend.mode === 'redis' && sendsOwnRunsOnly(options, settings),
  )
  const node = await startNodeOf(context, limits)
  if (options.requiredWorkers !== undefined)
    context.ownRuns.requireWorkers({ count: options.requiredWorkers, startedBy: node.id })
  const demo = new DemoTargets(options.entries.cli, backend.local)
  const others = options.stays === true ? await followOtherProcesses(context, limits) : null
  const place = placement(context, node.id, () => api['node.list']({}))
  const { api: commands, runner } = createApi({ ...apiParts(context, node.id, demo, others), place })
  const api: Api = limits.following(commands)
  const stopFeeds = startFeeds(context, api)
  return {
    api,
    runner,
    store: (task, target) => storeTask(context, task, target),
    on: hub.on,
    nodeId: node.id,
    address: backend.address,
    mayTakePartIn: (runId) => !limits.ownRunsOnly || context.ownRuns.has(runId),
    hasStarted: (runId) => context.ownRuns.has(runId),
    scripts: context.scripts,
    tearDown: (runId) => context.stages.tearDown(runId),
    addComparison: (runId, baseline) => context.results.add(runId, { baseline }),
    suspend: node.suspend,
    resume: node.resume,
    async close(hurry) {
      if (options.recording === undefined) await api['record.close']({})
      await endSearches(api)
      context.ownRuns.close()
      await endRuns(backend, node.id, api, context.ownRuns)
      for (const text of (await context.temporary?.remove((id) => api['task.stop']({ id }))) ?? []) options.warn?.(text)
      await node.close(hurry)
      await context.files?.close()
      stopFeeds()
      others?.close()
      await context.stages.close()
      await background.ended()
      await demo.close()
      if (options.stays !== true) await closeOrphanedRuns(backend, board)
      await backend.close()
    },
  }
}

function startNodeOf(context: Context, limits: Limits): Promise<OwnNode> {
  const { options, hub, board, backend, allowedHosts } = context
  const config = options.cluster?.node
  return startOwnNode(options, {
    backend,
    tasks: withChangeListener(backend.tasks, (id) => hub.emit('task:changed', { id })),
    config,
    limits,
    dataDir: dataDirOf(options.dataDir),
    isTemporary: options.memoryStore === true,
    admit: admission(context, limits),
    allowedHosts,
    files: context.files,
    isOwn: (runId) => context.ownRuns.has(runId),
    onNotice: ({ level, text, ...rest }) => board.notify(level, text, rest),
  })
}

/**
 * A command leaves when its run ends, so it takes no other. The desktop app does so if its user wants it. Without a
 * choice, it shares the load only in a cluster that was set up by its address, as such machines always have.
 */
function sendsOwnRunsOnly({ stays, host, cluster }: AppOptions, settings: Settings | null): boolean {
  if (stays !== true) return true
  return host === 'desktop' && !(settings?.sharesLoad ?? cluster?.redis?.fromJoinCode !== true)
}

function admission({ options, ownRuns, allowedHosts }: Context, limits: Limits): OwnNodeParts['admit'] {
  return async (spec, runId) => {
    if (!ownRuns.has(runId)) {
      if (limits.ownRunsOnly) throw new AppError('conflict', msg('admission.ownRunsOnly'))
      checkScriptsAllowed({ allowScripts: options.cluster?.node.allowScripts === true }, spec)
    }
    await nodeGuard(() => allowedHosts(runId))(spec)
  }
}

function placement({ options, backend }: Context, nodeId: string, nodes: () => Promise<NodeRow[]>): ApiParts['place'] {
  const { address } = backend
  if (address === null) return async (task) => task
  const mayStayHere = options.cluster?.redis?.fromJoinCode === true && options.requiredWorkers === undefined
  const isPersonal = options.stays !== true || options.host === 'desktop'
  return async (task) =>
    (await import('./placement.ts')).placed(task, await nodes(), { nodeId, address, mayStayHere, isPersonal })
}

/** What the node, the API and the events share. */
interface Context {
  options: AppOptions
  hub: EventHub
  board: NoticeSender
  backend: Backend
  /** The tasks and runs that the user sees. Each change is announced to the screens. */
  tasks: TaskStore
  /** Work that the app waits for when it closes. */
  background: BackgroundWork
  secrets: SecretStore
  settings: () => Promise<Settings>
  ownRuns: OwnRuns
  /** The tasks to remove when the app closes; null if tasks are kept. */
  temporary: TemporaryTasks | null
  /** Public hosts that this machine may target in a run. Without `runId`, the hosts for this process's own runs. */
  allowedHosts: (runId?: string) => Promise<string[]>
  scripts: ScriptStages
  stages: RunStages
  results: LateResults
  /** Null without a cluster. */
  files: RunFiles | null
}

async function openContext(options: AppOptions): Promise<Context> {
  const { hub, board } = options.events ?? newEvents()
  const opened = await openBackend({
    storePath: options.memoryStore === true ? ':memory:' : storePathOf(options.dataDir),
    onNotice: (text, level = 'warn', id) => board.notify(level, text, noticeFields(id)),
    onChangedSummary: (summary) => ownRuns.has(summary.run.id) || results.show(summary),
    ...combinationOf(options),
    ...redisOf(options),
    ...(options.patience === undefined ? {} : { patience: options.patience }),
  })
  const announceTask = (id: string): void => hub.emit('task:changed', { id })
  const results: LateResults = new LateResults(opened.live, opened.tasks, announceTask)
  const backend = decorated(opened, { live: results.live })
  const ownRuns = new OwnRuns(options.stopOwnRunsAtErrors, backend.mode === 'redis' && options.allowSaturated === true)
  const { discardTask } = backend
  const temporary = options.temporaryTasks === true && discardTask !== null ? new TemporaryTasks(discardTask) : null
  const shown = backend.combined?.store ?? backend.tasks
  const files = await filesOf(backend, options)
  const offering = files?.offered.watching(shown) ?? shown
  const watched = ownRuns.watching(temporary?.watching(offering) ?? offering)
  const tasks = withChangeListener(watched, announceTask)
  const secrets = secretsIn(options)
  const settings = (): Promise<Settings> => readSettings({ settings: backend.local, secrets })
  const allowedHosts = async (runId?: string): Promise<string[]> => [
    ...(runId === undefined || ownRuns.has(runId) ? (options.allowForOwnRuns?.hosts ?? []) : []),
    ...(options.cluster?.node.allowHosts ?? []),
    ...(await settings()).allowedHosts,
  ]
  const background = new BackgroundWork()
  const onSetup = results.showSetupLog.bind(results)
  const ofStages = { entry: options.entries.process, requestLog: options.requestLog, onSetup }
  const scripts = new ScriptStages({ ...ofStages, allowedHosts, callsSummary: options.callsSummary })
  const steps = new StepStages(allowedHosts, (text) => board.notify('warn', text), ofStages)
  const stages = new RunStages({
    logs: await gatheredLogsOf(options, backend),
    scripts,
    steps,
    results,
    tasks,
    live: backend.live,
    watchTask: (id, listener) => hub.on('task:changed', (task) => task.id === id && listener()),
  })
  return {
    options,
    hub,
    board,
    backend,
    tasks,
    background,
    secrets,
    settings,
    ownRuns,
    temporary,
    allowedHosts,
    scripts,
    stages,
    results,
    files,
  }
}

async function gatheredLogsOf(
  { requestLog }: AppOptions,
  { logs, cluster }: Backend,
): Promise<GatheredLogs | undefined> {
  if (requestLog === undefined || logs === null) return undefined
  return new (await import('./request-log/gathered-logs.ts')).GatheredLogs(requestLog, logs, cluster)
}

async function storeTask(
  { options, tasks, backend, board, temporary }: Context,
  { saved }: PreparedTask,
  target: unknown,
): Promise<string> {
  const isKept = typeof target === 'string' && temporary === null && options.memoryStore !== true
  const id = isKept ? await projectTaskOf(target, dataDirOf(options.dataDir)) : null
  // After a crash, the file's task would look as if it were still running.
  if (id !== null) await closeOrphanedRuns(backend, board)
  return id !== null && (await requireCopy(tasks, id, saved)) ? id : (await tasks.create(saved)).id
}

const EXPORTS: Pick<ApiParts, 'exportRun' | 'exportSearch' | 'exportComparison'> = {
  exportRun: async (format, source, language) =>
    (await import('../report/exports.ts')).exportRun(format, source, { language }),
  exportSearch: async (search, language) =>
    (await import('../report/exports.ts')).exportSearch(search, VERSION, { language }),
  exportComparison: async (runs, language) =>
    (await import('../report/exports.ts')).exportComparison(runs, { language }),
}

function apiParts(
  { options, hub, backend, tasks, background, secrets, allowedHosts, stages }: Context,
  nodeId: string,
  demo: DemoTargets,
  others: OtherProcesses | null,
): Omit<ApiParts, 'place'> {
  const { cluster, live, local, mode, address, namespace } = backend
  const guard = options.targetConsent === true ? null : guardTargets()
  const { redis } = redisOf(options)
  const secured = (redis?.secret ?? '') !== ''
  return {
    tasks,
    secrets,
    cluster,
    live,
    viewOfOtherProcess: (runId) => others?.view(runId) ?? null,
    ...environmentParts({ options, hub, backend, secrets }),
    settings: local,
    thisNode: { id: nodeId, mode, address, namespace, secured, hasJoinCode: redis?.fromJoinCode === true },
    capabilities: capabilitiesOf(options.host ?? 'console', secrets),
    data: () =>
      options.memoryStore === true ? null : storedIn(dataDirOf(options.dataDir), storePathOf(options.dataDir)),
    admit: async (spec, allowed) => {
      requireFiles(spec)
      await guard?.(spec, allowed)
      await demo.restart(spec)
    },
    tryOnce: async (task, allowedNow = []) =>
      (await import('./try-for-screen.ts')).tryForScreen(task, options.entries.process, [
        ...(await allowedHosts()),
        ...allowedNow,
      ]),
    probeMonitor: async (spec) => (await import('../monitor/watch.ts')).probeMonitor(options.entries.monitor, spec),
    readProto: async (files) => (await import('./proto-files.ts')).readProtoFiles(files),
    ...importParts(options),
    demoTarget: () => demo.target(),
    testRedis: async (connection) => {
      const [{ probeRedis }, { sentinelLoginOf }] = await Promise.all([
        import('../backend/redis/probe.ts'),
        import('../config/cluster.ts'),
      ])
      return probeRedis({ ...connection, ...sentinelLoginOf({ flags: {}, env: process.env, file: {} }) })
    },
    ...clusterChanges(options),
    keepRun: (run, summary) => local.keepRun(run, summary),
    ...(backend.combined === null ? {} : { keepCopy: backend.combined.keepCopy, clusterTasks: backend.tasks }),
    newId: ulid,
    projectCommands: (commands, runner) => options.project?.commands(commands, runner, tasks, hub),
    ...EXPORTS,
    startProblems,
    gathersLog: options.requestLog !== undefined && backend.logs !== null,
    startAfterSetup: (...args) => stages.startAfterSetup(...args),
    publishCapacity: (view) => hub.emit('capacity:changed', view),
    recordings: recordingsWith(options.openRecordedWindow),
    recording: options.recording ?? currentRecording((view) => hub.emit('record:changed', view)),
    continueInBackground: (work) => background.add(work),
  }
}

function importParts({ entries, dataDir, chosenFiles }: AppOptions): Pick<ApiParts, 'importText' | 'importScript'> {
  const isChosen = (path?: string): path is string => path !== undefined && chosenFiles?.has(path) === true
  const reading = { ...entries, dataDir: dataDirOf(dataDir) }
  return {
    importText: async ({ path, ...input }) =>
      isChosen(path)
        ? (await import('./chosen-files.ts')).importChosenFile(input, path, reading)
        : (await import('../imports/in-thread.ts')).importInThread(entries.importer, input),
    importScript: async (script, path) =>
      isChosen(path)
        ? (await import('./chosen-files.ts')).importChosenScript(script, path, reading)
        : (await import('../task-files/scripts/import-script.ts')).importScript(entries.process, script),
  }
}

function environmentParts({
  options,
  hub,
  backend,
  secrets,
}: Pick<Context, 'options' | 'hub' | 'backend' | 'secrets'>): Pick<
  ApiParts,
  'environmentStore' | 'knownEnvironments' | 'prepare'
> {
  const environmentStore = new Environments({
    settings: backend.local,
    secrets,
    folder: () => options.project?.root ?? null,
    dataDir: options.dataDir,
    changed: () => hub.emit('environment:changed', {}),
    notify: (notice) => hub.emit('notice', notice),
  })
  return {
    environmentStore,
    knownEnvironments: () => environmentStore.all().catch(() => []),
    prepare: async (task, name, variant) => {
      const environment = name === undefined ? null : await environmentStore.resolve(name)
      return prepareRun(task, { environment, variant, process: options.entries.process, dataDir: options.dataDir })
    },
  }
}

/** Starts the watchers of tasks, runs and nodes, which emit the events. Returns the function that stops them. */
function startFeeds(context: Context, api: Api): () => void {
  const { hub, board, backend, tasks, background, settings, stages } = context
  const { cluster, live, local, mode } = backend
  const reportStoreNotices = (): void =>
    new Set([...backend.notices, ...tasks.notices(), ...local.notices()]).forEach((text) => board.notify('bad', text))
  reportStoreNotices()
  let deletion: Promise<unknown> = Promise.resolve()
  const deleteOldRuns = ({ run }: RunView): void => {
    if (run.endedAt === null) return
    // One after the other: two deletions at the same time would select the same runs.
    deletion = deletion
      .then(settings)
      .then(({ retention }) =>
        applyRetention(local, retention, Date.now(), mode === 'redis' ? backend.tasks : undefined),
      )
      .catch((error: unknown) => board.notify('warn', errorReason(error)))
    background.add(deletion)
  }
  /** This machine works alone and has no live run. */
  const isAtRest = (): boolean => mode === 'local' && live.views().every(({ run }) => run.endedAt !== null)
  // A single run shows no list of tasks.
  const followedTasks = context.options.stays === true ? undefined : 'live'
  const stops = [
    feedRuns(live, hub),
    feedCluster(cluster, api, hub, isAtRest),
    hub.on('run:changed', reportStoreNotices),
    hub.on('run:changed', deleteOldRuns),
    hub.on('run:changed', ({ run }) => run.endedAt !== null && void stages.tearDown(run.id)),
    ...(mode === 'redis' ? [feedTasks(tasks, cluster, hub, followedTasks), watchSharedWorkers(context)] : []),
  ]
  return () => stops.forEach((stop) => stop())
}

function watchSharedWorkers({ hub, board, backend, ownRuns, stages }: Context): () => void {
  const shared = new SharedWorkers({
    isOwn: (runId) => ownRuns.has(runId),
    nameOf: (runId) => backend.live.view(runId)?.run.spec.name,
    tell: (runId, now, afterwards) => {
      board.notify('warn', now)
      stages.warn(runId, texts({ text: afterwards }))
    },
  })
  return hub.on('node:changed', (rows) => shared.read(rows))
}

async function followOtherProcesses({ hub, backend, settings }: Context, limits: Limits): Promise<OtherProcesses> {
  const { OtherProcesses } = await import('./other-processes.ts')
  return new OtherProcesses({ store: backend.local, hub, onChange: async () => limits.update(await settings()) })
}

function noticeFields(id: string | undefined): { id?: string; isBrief?: boolean } {
  return id === undefined ? {} : { id, ...(id === SENDING_TASK && { isBrief: true }) }
}

async function filesOf({ files }: Backend, { dataDir }: AppOptions): Promise<RunFiles | null> {
  return files && new (await import('./run-files.ts')).RunFiles(files, dataDirOf(dataDir))
}

function redisOf({ cluster }: AppOptions): { redis?: RedisAccess } {
  return cluster === undefined || cluster.redis === null ? {} : { redis: cluster.redis }
}

/** After joining, a single run still finds its baseline among the earlier runs of this machine. */
function combinationOf({ stays, cluster }: AppOptions): Pick<BackendOptions, 'combine'> {
  if (stays === true) return { combine: 'all' }
  return cluster?.chosenBy?.source === 'joined' ? { combine: 'runs' } : {}
}

function clusterChanges({ changeOver, membership }: AppOptions): Pick<ApiParts, 'changeOver' | 'membership'> {
  return {
    changeOver: changeOver ?? keepCluster,
    membership: membership ?? {
      'cluster.membership': async () => ({ source: 'outside', joined: null }),
      'cluster.join': keepCluster,
      'cluster.leave': keepCluster,
    },
  }
}

async function keepCluster(): Promise<never> {
  throw new AppError('conflict', msg('cluster.fixed'), { hint: msg('cluster.restart') })
}

function newEvents(): { hub: EventHub; board: NoticeSender } {
  const hub = new EventHub()
  return { hub, board: new NoticeSender(hub) }
}

export type { Cipher, NodeNotice, TaskStore }

function capabilitiesOf(host: Capabilities['host'], { place }: SecretStore): ApiParts['capabilities'] {
  return {
    version: VERSION,
    host,
    platform: process.platform,
    fileDialogs: false,
    keychain: place === 'keychain',
    cluster: true,
  }
}

/** Closes the runs that dead processes left open, as aborted and with their results so far. Notifies the user. */
async function closeOrphanedRuns({ local }: Backend, board: NoticeSender): Promise<void> {
  try {
    const { length } = await local.closeOrphans()
    if (length > 0)
      board.notify('warn', length === 1 ? msg('run.orphaned') : msg('run.orphanedMany', { count: length }))
  } catch (error) {
    board.notify('bad', errorReason(error))
  }
}
