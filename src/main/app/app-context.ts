import type { RedisAccess } from '../../shared/cluster/redis-access.ts'
import type { Capabilities, Settings } from '../../shared/contract/contract.ts'
import { decorated } from '../../shared/decorated.ts'
import type { Text } from '../../shared/messages/message.ts'
import { EventHub, NoticeSender } from '../api/events.ts'
import { withChangeListener } from '../api/feeds.ts'
import type { CurrentRecording, MembershipCommands, SecretStore } from '../api/parts.ts'
import { readSettings } from '../api/settings.ts'
import { openBackend, type Backend, type BackendOptions } from '../backend/open/backend.ts'
import type { Patience } from '../backend/cluster-state.ts'
import type { Cipher } from '../backend/secrets.ts'
import { SENDING_TASK, type TaskStore } from '../backend/task-store.ts'
import { dataDirOf } from '../config/sources.ts'
import type { ClusterConfig } from '../config/cluster.ts'
import type { ValueSources } from '../config/sources.ts'
import type { GatheredLogs } from './request-log/gathered-logs.ts'
import { BackgroundWork } from './ending.ts'
import { LateResults } from './lifecycle/late-results.ts'
import type { RunFiles } from './nodes/run-files.ts'
import { Limits } from './nodes/limits.ts'
import { RunLifecycle } from './lifecycle/run-lifecycle.ts'
import { ScriptLifecycle } from './lifecycle/script-lifecycle.ts'
import { StepLifecycle } from './lifecycle/step-lifecycle.ts'
import type { OpenRecordedWindow } from './recordings.ts'
import { OwnRuns, TemporaryTasks, type TemporaryKind } from './own-runs.ts'
import type { OwnNodeOptions } from './nodes/own-node.ts'
import { secretsIn, storePathOf } from './files/stored-data.ts'
import type { Project } from '../project/project.ts'

export interface AppOptions extends OwnNodeOptions {
  /**
   * URLs of the built parts. Only the entry file can resolve them, because the bundler may place other chunks anywhere.
   */
  entries: { cli: URL; thread: URL; ticker: URL; process: URL; importer: URL; monitor: URL }
  /** Folder for tasks and runs; the default is in `config/sources.ts`. */
  dataDir?: string
  /** Flags, environment variables and configuration file of the machine. */
  sources?: ValueSources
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
  changeOver?: (secret?: string) => Promise<void>
  /** Joins and leaves the cluster of a join code while the app runs. */
  membership?: MembershipCommands
  /** While it has an open folder, the files in that folder are the tasks. */
  project?: Project | undefined
  host?: Capabilities['host']
  /** Other machines can reach the console, directly or through a proxy. */
  isOpenToOthers?: boolean
  /** Opens a window in which a visit is recorded. By default a browser of this machine. */
  openRecordedWindow?: OpenRecordedWindow
  /** Holds the recording, if that must outlive this instance of the app. Its owner then discards it. */
  recording?: CurrentRecording
  /** The paths of the files that the user has chosen in the desktop app. Their imports may read from the disk. */
  chosenFiles?: ReadonlySet<string>
  /** Only in the desktop app. */
  saveDialogs?: SaveDialogs
  /** Further public hosts that the runs which this process starts may load. */
  hostsOfOwnRuns?: readonly string[]
  /** In a cluster, the runs that this process starts are stopped above this error rate, whichever node is master. */
  stopOwnRunsAtErrors?: number
  /** In a cluster, the runs that this process starts fail unless this many other nodes accept them. */
  requiredWorkers?: number
  /** In a cluster, which of the tasks that this process creates are removed when it closes. Their runs stay. */
  temporaryTasks?: TemporaryKind
  /** The caller will ask for `scripts.handleSummary()` after each run. */
  callsSummary?: boolean
  /** Receives the warnings that arise while the app closes. */
  warn?: (text: Text) => void
}

/** What the node, the API and the events share. */
export interface Context {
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
  limits: Limits
  ownRuns: OwnRuns
  /** The tasks to remove when the app closes; null if tasks are kept. */
  temporary: TemporaryTasks | null
  /** Public hosts that this machine may target in a run. Without `runId`, the hosts for this process's own runs. */
  allowedHosts: (runId?: string) => Promise<string[]>
  scripts: ScriptLifecycle
  stages: RunLifecycle
  results: LateResults
  /** Null without a cluster. */
  files: RunFiles | null
}

export async function openContext(options: AppOptions): Promise<Context> {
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
  const hasStopped = (id: string): boolean => ownRuns.hasStopped(id)
  const results: LateResults = new LateResults(opened.live, opened.tasks, announceTask, hasStopped)
  const backend = decorated(opened, { live: results.live })
  const ownRuns = new OwnRuns(options.stopOwnRunsAtErrors, backend.mode === 'redis' && options.allowSaturated === true)
  const temporary = temporaryTasksOf(backend, options)
  const shown = await shownStore(backend, options)
  const files = await filesOf(backend, options)
  const offering = files?.offered.watching(shown) ?? shown
  const tasks = withChangeListener(ownRuns.watching(temporary?.watching(offering) ?? offering), announceTask)
  const secrets = secretsIn(options)
  const settings = (): Promise<Settings> => readSettings({ settings: backend.local, secrets })
  const allowedHosts = async (runId?: string): Promise<string[]> => [
    ...(runId === undefined || ownRuns.has(runId) ? (options.hostsOfOwnRuns ?? []) : []),
    ...(options.cluster?.node.allowHosts ?? []),
    ...(await settings()).allowedHosts,
  ]
  const background = new BackgroundWork()
  const [onSetup, limits] = [results.showSetupLog.bind(results), await limitsOf(options, backend, settings)]
  const ofStages = { entry: options.entries.process, requestLog: options.requestLog, onSetup, limits }
  const scripts = new ScriptLifecycle({ ...ofStages, allowedHosts, callsSummary: options.callsSummary })
  const steps = new StepLifecycle(allowedHosts, (text) => board.notify('warn', text), ofStages)
  const [logs, { live }, stays] = [await gatheredLogsOf(options, backend), backend, options.stays === true]
  const stages = new RunLifecycle({ logs, scripts, steps, results, tasks, live, on: hub.on, hasStopped, stays })
  return {
    options,
    hub,
    board,
    backend,
    tasks,
    background,
    secrets,
    settings,
    limits,
    ownRuns,
    temporary,
    allowedHosts,
    scripts,
    stages,
    results,
    files,
  }
}

async function limitsOf(options: AppOptions, { mode }: Backend, settings: Context['settings']): Promise<Limits> {
  const limits = new Limits(
    options.cluster?.node,
    options.stays === true ? settings : async () => null,
    (read) => mode === 'redis' && sendsOwnRunsOnly(options, read),
  )
  await limits.refresh()
  return limits
}

/**
 * A command leaves when its run ends, so it takes no other. Nor does a console that sends no load. The desktop app does
 * so if its user wants it. Without a choice, it shares the load only in a cluster that was set up by its address, as such machines always have.
 */
function sendsOwnRunsOnly({ stays, host, cluster, carriesLoad }: AppOptions, settings: Settings | null): boolean {
  if (stays !== true || carriesLoad === false) return true
  return host === 'desktop' && !(settings?.sharesLoad ?? cluster?.redis?.fromJoinCode !== true)
}

function temporaryTasksOf({ discardTask }: Backend, { temporaryTasks }: AppOptions): TemporaryTasks | null {
  return discardTask === null || temporaryTasks === undefined ? null : new TemporaryTasks(discardTask, temporaryTasks)
}

async function shownStore({ shown, mode }: Backend, { cluster, dataDir }: AppOptions): Promise<TaskStore> {
  if (mode === 'local') return shown
  const { withSender } = await import('./cluster/sender.ts')
  return withSender(shown, { name: cluster?.node.name, dataDir })
}

async function gatheredLogsOf(
  { requestLog }: AppOptions,
  { logs, cluster }: Backend,
): Promise<GatheredLogs | undefined> {
  if (requestLog === undefined || logs === null) return undefined
  return new (await import('./request-log/gathered-logs.ts')).GatheredLogs(requestLog, logs, cluster)
}

function noticeFields(id: string | undefined): { id?: string; isBrief?: boolean } {
  return id === undefined ? {} : { id, ...(id === SENDING_TASK && { isBrief: true }) }
}

async function filesOf({ files }: Backend, { dataDir }: AppOptions): Promise<RunFiles | null> {
  return files && new (await import('./nodes/run-files.ts')).RunFiles(files, dataDirOf(dataDir))
}

export function redisOf({ cluster }: AppOptions): { redis?: RedisAccess } {
  return cluster === undefined || cluster.redis === null ? {} : { redis: cluster.redis }
}

/** After joining, a single run still finds its baseline among the earlier runs of this machine. */
function combinationOf({ stays, cluster }: AppOptions): Pick<BackendOptions, 'combine'> {
  if (stays === true) return { combine: 'all' }
  return cluster?.chosenBy?.source === 'joined' ? { combine: 'runs' } : {}
}

function newEvents(): { hub: EventHub; board: NoticeSender } {
  const hub = new EventHub()
  return { hub, board: new NoticeSender(hub) }
}

/** Dialogs of the system. They resolve with null after Cancel. */
export interface SaveDialogs {
  /** Asks in which folder a new one is created. */
  chooseParent: () => Promise<string | null>
  /** Asks where a file is saved, and whether it may replace another. */
  choosePath: (name: string) => Promise<string | null>
}
