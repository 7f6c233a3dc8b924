import { hostname } from 'node:os'
import { ulid } from 'ulid'
import type { Api, NodeRow } from '../../shared/contract/contract.ts'
import { errorReason } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/cluster.ts'
import { texts, type Text } from '../../shared/messages/message.ts'
import type { RunView } from '../../shared/results/run.ts'
import { noteCreated } from '../backend/code-origin.ts'
import { createApi } from '../api/api.ts'
import type { NoticeSender, On } from '../api/events.ts'
import { withChangeListener, feedCluster, feedRuns, feedTasks } from '../api/feeds.ts'
import type { ApiParts, Runner } from '../api/parts.ts'
import { applyRetention } from '../api/settings.ts'
import type { Backend } from '../backend/open/backend.ts'
import type { Cipher } from '../backend/secrets.ts'
import type { TaskStore } from '../backend/task-store.ts'
import { dataDirOf } from '../config/sources.ts'
import type { NodeNotice } from '../node/common/driver.ts'
import { CommandTasks } from './command-tasks.ts'
import { DemoTargets } from './demo-targets.ts'
import { endRuns, endSearches } from './ending.ts'
import { barsOwnCode, requiringRights } from './nodes/run-rights.ts'
import { ENVIRONMENTS_SETTING } from './files/environments.ts'
import { SharedWorkers } from './nodes/shared-workers.ts'
import type { RemoteRunParts } from './lifecycle/remote-run.ts'
import type { RunLifecycle } from './lifecycle/run-lifecycle.ts'
import type { ScriptLifecycle } from './lifecycle/script-lifecycle.ts'
import type { OtherProcesses } from './other-processes.ts'
import { startOwnNode, type OwnNode } from './nodes/own-node.ts'
import type { BaselineResult } from '../../shared/results/verdict/decide-ending.ts'
import { warningText, type PreparedTask } from '../../shared/task/running/prepared-task.ts'
import { projectTaskOf, requireCopy } from '../project/stored-copy.ts'
import { openContext, type AppOptions, type Context } from './app-context.ts'
import { apiParts } from './api-parts.ts'
import { ONLY_THIS_MACHINE, SOCKETS_NOTICE, SocketWatch, withSocketWarnings } from './cluster/socket-check.ts'

export interface App {
  readonly api: Api
  readonly runner: Runner
  /**
   * Stores a task for a single run, and resolves with its id. If `target` is a file of a project, that is the file's
   * task, unless it is running. Other runs of one target share a task too (`command-tasks.ts`).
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
  /** What the store has noticed so far, such as the damaged runs that it has skipped. */
  storeNotices(): Text[]
  /** Calls into the script of a run that was started here, after the run has ended. */
  readonly scripts: Pick<ScriptLifecycle, 'scrubberOf' | 'handleSummary' | 'failedSetup'>
  /** Where the runs are that this process has started, between their setup and their teardown. */
  readonly stages: Pick<RunLifecycle, 'of' | 'reported'>
  /** Adds the comparison with a baseline to the ending of a run. */
  addComparison(runId: string, baseline: BaselineResult): Promise<void>
  /** Call before the machine sleeps. The node then sends no load and gives up being master. */
  suspend(): void
  /** Call when the machine is awake again. */
  resume(): void
  /** Call before runs are stopped because this process ends, so that their results say so. `close` does it by itself. */
  noteShutdown(): void
  /**
   * Stops the runs that only this node executes, leaves the cluster cleanly (at once if the signal is aborted), and
   * closes the store.
   */
  close(hurry?: AbortSignal): Promise<void>
}

/** Puts all parts together. Those that the first request does not need are loaded on demand. */
export async function createApp(options: AppOptions): Promise<App> {
  const context = await openContext(options)
  const { hub, board, backend, background, limits } = context
  if (options.stays === true) await closeOrphanedRuns(backend, board)
  const node = await startNodeOf(context)
  if (options.requiredWorkers !== undefined)
    context.ownRuns.requireWorkers({ count: options.requiredWorkers, startedBy: node.id })
  const demo = new DemoTargets(options.entries.cli, backend.local)
  const others = options.stays === true ? await followOtherProcesses(context) : null
  const place = announcingSearches(
    board,
    placement(context, node.id, () => api['node.list']({})),
  )
  const { api: commands, runner } = createApi({ ...apiParts(context, node.id, demo, others), place })
  const api: Api = limits.following(commands)
  const stopFeeds = startFeeds(context, api)
  await watchRemoteRuns(context, api)
  const commandTasks = new CommandTasks(context.tasks)
  const noteShutdown = (): void =>
    context.results.noteShutdown(options.cluster?.node.name ?? hostname(), (id) => context.ownRuns.has(id))
  return {
    api,
    runner,
    store: (task, target) => storeTask(context, commandTasks, task, target),
    on: hub.on,
    nodeId: node.id,
    address: backend.address,
    mayTakePartIn: (runId) => !limits.ownRunsOnly || context.ownRuns.has(runId),
    hasStarted: (runId) => context.ownRuns.has(runId),
    storeNotices: () => context.tasks.notices(),
    scripts: context.scripts,
    stages: context.stages,
    addComparison: (runId, baseline) => context.results.add(runId, { baseline }),
    suspend: node.suspend,
    resume: node.resume,
    noteShutdown,
    async close(hurry) {
      if (options.recording === undefined) await api['record.close']({})
      await endSearches(api)
      // A command for one run has no console, and its exit code tells of the signal.
      if (options.stays === true) noteShutdown()
      context.ownRuns.close()
      await endRuns(backend, node.id, api, context.ownRuns)
      for (const text of (await context.temporary?.remove((id) => api['task.stop']({ id }))) ?? []) options.warn?.(text)
      await commandTasks.release((id) => context.ownRuns.hasStartedTask(id))
      // After a run was given up, there is nobody to hand anything over to.
      await node.close(options.stays !== true && context.stages.hasGivenUp ? AbortSignal.abort() : hurry)
      await context.files?.close()
      stopFeeds()
      others?.close()
      await context.stages.close()
      await context.results.close()
      await background.ended()
      await demo.close()
      if (options.stays !== true) await closeOrphanedRuns(backend, board)
      await backend.close()
    },
  }
}

/** In a cluster, lets the stages of a run notice that it cannot be reached. */
async function watchRemoteRuns({ options, backend, board, stages }: Context, api: Api): Promise<void> {
  const { savedRun, cluster } = backend
  if (savedRun === null) return
  const { RemoteRun } = await import('./lifecycle/remote-run.ts')
  const parts: RemoteRunParts = {
    name: options.cluster?.node.name ?? hostname(),
    cluster,
    newId: ulid,
    savedRun,
    isOfOtherRelease: async () =>
      (await api['node.list']({})).some(({ isThis, state }) => isThis && state === 'incompatible'),
    warn: (text) => board.notify('warn', text, { id: 'teardown-waits', ...ofTheMoment(options) }),
    stays: options.stays === true,
  }
  stages.useCluster((task, hasStopped) => new RemoteRun(task, hasStopped, parts))
}

/** Notices of a node in a cluster about a moment. No later notice says that they are outdated. */
const PASSING: ReadonlySet<string> = new Set(['cluster', 'master', 'lock', 'node-command'])

/** Keeps a notice from browsers that connect later. A command still gets it, because it may begin to listen late. */
function ofTheMoment({ stays }: AppOptions): { isOnce?: true } {
  return stays === true ? { isOnce: true } : {}
}

function startNodeOf(context: Context): Promise<OwnNode> {
  const { limits, options, hub, board, backend, allowedHosts, ownRuns } = context
  const config = options.cluster?.node
  return startOwnNode(options, {
    backend,
    tasks: withChangeListener(backend.tasks, (id) => hub.emit('task:changed', { id })),
    config,
    limits,
    dataDir: dataDirOf(options.dataDir),
    isTemporary: options.memoryStore === true,
    admit: requiringRights({
      allowScripts: config?.allowScripts === true,
      barsOwnCode: barsOwnCode(context),
      allowedHosts,
      limits,
      ownRuns,
    }),
    allowedHosts,
    files: context.files,
    isOwn: (runId) => ownRuns.has(runId),
    onNotice: ({ level, text, ...rest }) =>
      board.notify(level, text, {
        ...rest,
        ...(backend.mode === 'redis' && PASSING.has(rest.id) && ofTheMoment(options)),
      }),
  })
}

function placement(
  { options, backend, limits }: Context,
  nodeId: string,
  nodes: () => Promise<NodeRow[]>,
): ApiParts['place'] {
  const { address } = backend
  if (address === null)
    return async (task) => {
      const { maxRate } = limits
      if (maxRate !== null) (await import('./cluster/rate-check.ts')).requireRateFits(task, [maxRate])
      return withSocketWarnings(task, ONLY_THIS_MACHINE)
    }
  const hasJoinCode = options.cluster?.redis?.fromJoinCode === true
  const mayStayHere = hasJoinCode && options.requiredWorkers === undefined
  const isPersonal = !hasJoinCode && (options.stays !== true || options.host === 'desktop')
  const starting = { nodeId, address, mayStayHere, isPersonal, lacksSecret: options.cluster?.redis?.secret === '' }
  return async (task) => (await import('./cluster/placement.ts')).placed(task, await nodes(), starting)
}

/** The screen of a search has no preview of its highest level. */
function announcingSearches(board: NoticeSender, place: ApiParts['place']): ApiParts['place'] {
  let count = 0
  return async (task) => {
    const placed = await place(task)
    if (task.searchPeak !== undefined)
      for (const one of placed.warnings.slice(task.warnings.length))
        board.notify('warn', warningText(one), { id: `search-${++count}` })
    return placed
  }
}

async function storeTask(
  { options, tasks, backend, board, temporary }: Context,
  commandTasks: CommandTasks,
  { saved }: PreparedTask,
  target: unknown,
): Promise<string> {
  const isKept = typeof target === 'string' && options.temporaryTasks !== 'all' && options.memoryStore !== true
  const id = isKept ? await projectTaskOf(target, dataDirOf(options.dataDir)) : null
  // After a crash, the file's task would look as if it were still running.
  if (id !== null) await closeOrphanedRuns(backend, board)
  if (id !== null && (await requireCopy(tasks, id, saved))) return id
  const task =
    (await temporary?.includes(saved)) === true
      ? await tasks.create(saved)
      : await commandTasks.reserve(saved, target, () => closeOrphanedRuns(backend, board))
  if (backend.mode === 'redis') await noteCreated(backend.local, task)
  return task.id
}

/** How soon an app or a console shows what its store has found, ms. */
const STORE_NOTICES_MS = 1000

/** Starts the watchers of tasks, runs and nodes, which emit the events. Returns the function that stops them. */
function startFeeds(context: Context, api: Api): () => void {
  const { hub, board, backend, tasks, background, settings } = context
  const { cluster, live, local, mode } = backend
  const reportStoreNotices = (): void =>
    new Set([...backend.notices, ...tasks.notices(), ...local.notices()]).forEach((text) => board.notify('bad', text))
  reportStoreNotices()
  // A screen can meet damage while no run is going.
  const storeWatch =
    context.options.stays === true ? setInterval(reportStoreNotices, STORE_NOTICES_MS).unref() : undefined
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
    () => clearInterval(storeWatch),
    hub.on('run:changed', deleteOldRuns),
    watchSockets(context, api),
    ...(mode === 'redis' ? [feedTasks(tasks, cluster, hub, followedTasks), watchSharedWorkers(context)] : []),
  ]
  return () => stops.forEach((stop) => stop())
}

function watchSockets({ options, hub, board, backend, tasks, ownRuns }: Context, api: Api): () => void {
  const watch = new SocketWatch({
    task: (id) => tasks.task(id),
    nodesOf: async ({ nodes }) =>
      backend.mode === 'local'
        ? ONLY_THIS_MACHINE
        : (await api['node.list']({})).map((row) => ({
            ...row,
            share: nodes.find(({ id }) => id === row.info.id)?.share ?? 0,
          })),
    tell: (runId, warning) =>
      board.notify('warn', warning, { id: `${SOCKETS_NOTICE} ${runId} ${warning.key}`, ...ofTheMoment(options) }),
  })
  // A store that cannot be reached is reported elsewhere.
  return hub.on('run:changed', (view) => ownRuns.has(view.run.id) && void watch.read(view).catch(() => undefined))
}

function watchSharedWorkers({ options, hub, board, backend, ownRuns, stages }: Context): () => void {
  const shared = new SharedWorkers({
    isOwn: (runId) => ownRuns.has(runId),
    nameOf: (runId) => backend.live.view(runId)?.run.spec.name,
    tell: (runId, now, afterwards) => {
      // The run keeps the warning for its result.
      board.notify('warn', now, { isBrief: options.stays === true })
      stages.warn(runId, texts({ text: afterwards }))
    },
  })
  return hub.on('node:changed', (rows) => shared.read(rows))
}

async function followOtherProcesses({ hub, backend, limits, settings }: Context): Promise<OtherProcesses> {
  const { OtherProcesses } = await import('./other-processes.ts')
  const subjects = {
    'settings:changed': settings,
    'environment:changed': () => backend.local.setting(ENVIRONMENTS_SETTING),
  }
  const others = new OtherProcesses({ store: backend.local, hub, subjects, onChange: () => limits.refresh() })
  await others.started
  return others
}

export type { AppOptions, Cipher, NodeNotice, TaskStore }

/** Closes the runs that dead processes left open, as aborted and with their results so far. Notifies the user. */
async function closeOrphanedRuns({ local }: Backend, board: NoticeSender): Promise<void> {
  try {
    const { length } = await local.closeOrphans()
    if (length > 0)
      board.notify('warn', length === 1 ? msg('run.orphaned') : msg('run.orphanedMany', { count: length }), {
        id: ulid(),
        isNews: true,
      })
  } catch (error) {
    board.notify('bad', errorReason(error))
  }
}
