import type { ListedTask } from '../task/lists/listed-task.ts'
import type { Skipped } from '../imports/marks.ts'
import type { IMPORT_FORMATS } from '../task/import-record.ts'
import type { NodeInfo } from '../cluster/cluster.ts'
import type { FullComparison } from '../compare/comparison.ts'
import type { Trend } from '../compare/trend.ts'
import type { WireError } from '../errors.ts'
import type { GivenFile } from '../imports/collection-formats.ts'
import type { FileBeside } from '../imports/data-files.ts'
import type { MessageData, Translatable } from '../messages/message.ts'
import type { CapacityView } from '../results/capacity.ts'
import type { RunBundle } from '../result-files/run-bundle.ts'
import type { RunFilter } from '../results/views/run-filter.ts'
import type { ListedTime, Run, RunNotes, RunView } from '../results/run.ts'
import type { Point, RunEvent, Summary, Verdict } from '../results/summary.ts'
import type { ScriptSpec } from '../task/script.ts'
import type { Task, TaskSpec } from '../task/task.ts'
import type { RecordingInput, RecordingView, ReviewApi, ValueChoice } from './recording.ts'
import type { Outcome } from '../results/ending.ts'
import type { EnvironmentApi } from './environments.ts'
import type { MonitorApi } from './monitors.ts'
import type { HandOverApi } from './hand-over.ts'
import type { DeletedTask } from './bin.ts'
import type { ProjectApi } from './project.ts'
import type { SentRequest, TryResult, TryStep } from './try-event.ts'
import type { Preview } from '../task/preparation.ts'
import type { LoadVariant } from '../task/load/load-variant.ts'
import type { SearchBy } from '../task/running/search-plan.ts'

/**
 * The API of the product: all commands ({@link Api}) and events ({@link Events}) for screens, the command line and
 * scripts. It is available through Electron IPC, HTTP with server-sent events, direct calls, and as stored data in
 * reports. Callers check {@link Capabilities}, never the kind of host.
 *
 * Every command takes one JSON object and returns one JSON value. Errors are AppErrors. The input is validated by the
 * schemas in `contract-schema.ts`, from which the OpenAPI document is generated.
 */
export interface Api
  extends ReviewApi, ProjectApi<TaskRow<Task>, ResolvedConflict>, HandOverApi, EnvironmentApi, MonitorApi {
  /** The version, the data folder, and what this installation can do. */
  'app.capabilities'(input: Empty): Promise<Capabilities>

  /** All tasks, each with its latest runs. */
  'task.list'(input: Empty): Promise<TaskRow<Task>[]>
  /** Like `task.list`, but with an outline instead of each spec, so the answer stays small. */
  'task.rows'(input: Empty): Promise<TaskRow[]>
  /** A task, with its secrets masked. */
  'task.get'(input: { id: string }): Promise<Task>
  /** Stores a task. If it is invalid, the error lists all its problems. */
  'task.create'(input: { spec: unknown }): Promise<Task>
  /**
   * Replaces a task by `spec`, or by the `text` of a task file. Throws `conflict` while it runs, and if `version` is not
   * the present one. Secrets that are still masked keep their values, or get those that they had in the version `secretsOf`.
   */
  'task.update'(input: TaskEdit & { id: string; version?: string | undefined }): Promise<Task>
  /** Ends a conflict between an edit and the saved task. The side to `keep` becomes the task, and the other a copy. */
  'task.resolve'(input: TaskEdit & { id: string; keep: 'saved' | 'edit' }): Promise<ResolvedConflict>
  /** Stores a copy of a task. */
  'task.clone'(input: { id: string }): Promise<Task>
  /** Moves a task to the bin, with its secrets. Its runs stay. */
  'task.delete'(input: { id: string }): Promise<Empty>
  /** The tasks that were deleted in the last 30 days, the latest first. */
  'task.bin'(input: Empty): Promise<DeletedTask[]>
  /** Brings a deleted task back. */
  'task.restore'(input: { id: string }): Promise<Task>
  /** Removes tasks from the bin for good, with their secrets. Their runs stay. */
  'task.erase'(input: { ids: string[] }): Promise<Empty>
  /** The servers, load and warnings that a start would have. Sends nothing. `withSpec` adds the task as it would be executed. */
  'task.prepare'(
    input: { id: string; environment?: string; withSpec?: boolean } & RunChoice,
  ): Promise<Preview & { spec?: TaskSpec }>
  /** Starts a run. The environment, profile and factor apply to this run. The stored task stays as it is. */
  'task.start'(input: { id: string; environment?: string } & RunChoice): Promise<{ runId: string }>
  /**
   * Stops its run. `queued`: the cluster cannot be reached at the moment; the stop is sent as soon as it can.
   * `startedOn`: the other machine that has started the run, which then does not pass.
   */
  'task.stop'(input: { id: string }): Promise<{ queued: boolean; startedOn?: string }>
  /**
   * Changes the rate of a running task, or only of the given `scenario`. Without `scenario`, all scenarios keep their
   * proportions.
   */
  'task.setRate'(input: { id: string; rate: number; scenario?: string | undefined }): Promise<Empty>
  /**
   * Changes the load of a running task or of one `scenario`. `users` is the new total, which is then held. `scale`
   * multiplies the task's own load, including its stages.
   */
  'task.setLoad'(input: {
    id: string
    users?: number | undefined
    scale?: number | undefined
    scenario?: string | undefined
  }): Promise<Empty>
  /**
   * Executes one iteration for each branch, as `stampede try` does, and stores nothing. `scenario`: the one to try;
   * default: the first. `allow`: public hosts that the user allows for this call.
   */
  'task.tryOnce'(input: {
    spec: unknown
    id?: string
    scenario?: string | undefined
    allow?: string[]
    environment?: string
  }): Promise<TryResult>

  /** Runs, newest first. `live`: only the runs of this app or its cluster that are in progress or have just ended. */
  'run.list'(input: RunFilter & { live?: boolean }): Promise<Run[]>
  /** A running or finished run. During a run, the view shows the last complete second. */
  'run.get'(input: { id: string }): Promise<RunView>
  /** Returns the points after `afterMs`, at most `limit`. Read a long run in pages: a day has 86,400 points. */
  'run.points'(input: {
    id: string
    afterMs?: number
    limit?: number
  }): Promise<{ points: Point[]; events: RunEvent[] }>
  /** The result of a run, as `--json` prints it. */
  'run.summary'(input: { id: string }): Promise<Summary>
  /** Exports a stored run as a `.stampede` file. Throws `conflict` while it is running. */
  'run.export'(input: { id: string }): Promise<RunBundle>
  /**
   * Adds an exported run to the history of this machine. `known`: it already existed. Throws `conflict` in a cluster.
   */
  'run.import'(input: { text: string }): Promise<{ id: string; known: boolean }>
  /** Deletes a stored run. */
  'run.delete'(input: { id: string }): Promise<Empty>
  /** The report of a run as text, in one of the formats of `stampede report`. */
  'run.report'(input: { id: string; format?: ExportFormat; language?: 'en' | 'zh-CN' }): Promise<RunReport>
  /**
   * Compares two to four runs with the first of them. With `baseline`, two runs are compared as a report compares a run
   * with its baseline: for another load, the result has no changes, only the reason.
   */
  'run.compare'(input: { ids: string[]; baseline?: boolean }): Promise<FullComparison>
  /**
   * Returns the figures of a task's last finished runs (default: 50), and the runs at which the figures became worse or
   * better. `taskName` selects the runs of all tasks with that name.
   * Only runs of one `environment` count; by default that of the newest run.
   * The same goes for the `variant`, by default the task's own load.
   */
  'run.trend'(input: Pick<RunFilter, 'taskId' | 'taskName' | 'environment' | 'variant' | 'limit'>): Promise<Trend>
  /** The result of `run.compare` as one HTML file. */
  'run.compareReport'(input: { ids: string[]; language?: 'en' | 'zh-CN' }): Promise<RunReport>
  /**
   * Sets the baseline with which later runs of the same task are compared. A task has at most one per environment,
   * profile and factor; `on: false` removes it.
   */
  'run.setBaseline'(input: { id: string; on?: boolean }): Promise<Run>
  /** Changes the note and tags of a run, and whether it is exempt from automatic deletion. */
  'run.annotate'(input: { id: string } & RunNotes): Promise<Run>
  /** Stops every running task, even without a master. Returns the tasks to which the stop was sent. */
  'run.stopAll'(input: Empty): Promise<{ stopped: string[]; queued: boolean }>

  /** The results that have a link, newest first. */
  'share.list'(input: Empty): Promise<Share[]>
  /**
   * Creates a link to the report of a run, or to the comparison of two to four runs. If such a link already exists, it
   * is returned. Throws `conflict` if one of the runs has not ended.
   */
  'share.create'(input: { ids: string[] }): Promise<Share>
  /** The link stops working at once. */
  'share.revoke'(input: { ids: string[] }): Promise<Empty>

  /** The nodes with their roles, load and health. */
  'node.list'(input: Empty): Promise<NodeRow[]>
  /** Moves the load of a node to others. `node.list` shows when a node command has taken effect. */
  'node.drain'(input: { id: string }): Promise<Empty>
  /** Lets a drained node receive load again. */
  'node.resume'(input: { id: string }): Promise<Empty>
  /** Priority for becoming master; higher values are preferred, 0 means never. */
  'node.setPriority'(input: { id: string; priority: number }): Promise<Empty>
  /** Makes this node the master. `reason` is stored in the log of elections. */
  'node.makeMaster'(input: { id: string; reason?: string }): Promise<Empty>
  /** Declares an unresponsive node lost without waiting for the timeout, and removes it from the list. */
  'node.markLost'(input: { id: string }): Promise<Empty>
  /** The master, and the state of the connection to the cluster. */
  'cluster.get'(input: Empty): Promise<ClusterView>
  /**
   * Joins the cluster in the settings without a restart. If that fails, nothing changes. Not possible during a run. With
   * `secret`, that cluster and the settings get this new secret; its other nodes must be stopped.
   */
  'cluster.changeOver'(input: { secret?: string }): Promise<Empty>
  /** How this machine came to its cluster, and the state of its stored join code. */
  'cluster.membership'(input: Empty): Promise<Membership>
  /** Tests a join code, stores it for the app and the commands of this user, and joins its cluster. */
  'cluster.join'(input: { code: string }): Promise<Membership>
  /** Removes the stored join code, and leaves its cluster. Not possible during a run that was started here. */
  'cluster.leave'(input: Empty): Promise<Membership>
  /** The latest elections and handovers, newest first. */
  'cluster.elections'(input: Empty): Promise<ElectionView[]>

  /** Converts text from another program to a task, and reports which parts were imported and which were not. */
  'import.parse'(input: ImportInput): Promise<Imported>
  /**
   * Like `import.parse` with `chains`, but one user tries the chains of the OpenAPI document on its server. This creates,
   * changes and deletes records.
   */
  'import.try'(input: ImportInput): Promise<Imported>
  /**
   * Creates a task from a k6 script: executes its init code, and reads its options. The script can only import and open
   * the given modules and files.
   */
  'import.script'(input: ScriptInput): Promise<Imported>
  /**
   * Compiles .proto files, which must include all their imports. Returns the descriptor for a gRPC task and the
   * available methods, such as `shop.v1.Cart/Add`.
   */
  'proto.read'(input: { files: { name: string; text: string }[] }): Promise<{ descriptor: string; methods: string[] }>

  /**
   * Starts a search for the highest load at which all thresholds of a task are met, or with `levels` a sweep of
   * these loads. Each level is stored as a run. Throws `conflict` if a search is already running.
   */
  'capacity.start'(input: CapacityInput): Promise<CapacityView>
  /** Stops the search and keeps its results so far. */
  'capacity.stop'(input: { id: string }): Promise<Empty>
  /** The latest searches of this node, newest first. */
  'capacity.list'(input: Empty): Promise<CapacityView[]>
  /** A search that has ended, or its comparison with the search `baseline`, as a single HTML file. */
  'capacity.report'(input: { id: string; baseline?: string; language?: 'en' | 'zh-CN' }): Promise<RunReport>

  /**
   * Opens a browser window and records what its pages send, until the window is closed. With `insecure`, the browser
   * and the resulting task accept any certificate. Throws `conflict` while another recording is open, and
   * `target-not-allowed` for a public host without permission.
   */
  'record.start'(input: { url: string; insecure?: boolean }): Promise<RecordingView>
  /** Like `record.start`, but reads the recording from the text of a HAR file with responses. */
  'record.read'(input: { text: string; insecure?: boolean }): Promise<RecordingView>
  /** The recording of this node; null if there is none. */
  'record.get'(input: Empty): Promise<RecordingView | null>
  /** Ends the visit, as closing the window does. */
  'record.stop'(input: Empty): Promise<RecordingView>
  /**
   * Starts replaying the requests, to find the values that change. Requests that write data will write it again. With
   * `user`, the replay logs in as another user, which finds more values. `thinkTime: false` leaves out the pauses of
   * the visit. Throws `target-not-allowed` for a public host without permission.
   */
  'record.correlate'(input: RecordCorrelateInput): Promise<RecordingView>
  /** Sets how the task writes a value: `found` (dynamic), `fixed` (as recorded) or `data` (from the data file). */
  'record.choose'(input: { id: string; as: ValueChoice }): Promise<RecordingView>
  /**
   * Stores the task with its data, which include the passwords, and discards the recording. `plan` gives it a name, users
   * and thresholds. With `into`, it becomes part of another task.
   */
  'record.save'(input: RecordingInput): Promise<Task>
  /** Discards the recording and closes its window. */
  'record.close'(input: Empty): Promise<Empty>

  /** The settings of this machine. */
  'settings.get'(input: Empty): Promise<Settings>
  /** Changes the given settings, and returns all. */
  'settings.set'(input: SettingsChange): Promise<Settings>
  /** Tests a connection to Redis step by step without changing anything. Missing values are taken from the settings. */
  'settings.testRedis'(input: RedisTest): Promise<ConnectionStep[]>
  /** Starts the built-in demo target if necessary, and returns its URL. `forExamples`: on the port of `demo-server`. */
  'demo.target'(input: { forExamples?: boolean }): Promise<{ url: string }>
}

export type Empty = Record<string, never>
export type CommandName = keyof Api
export type Input<C extends CommandName> = Parameters<Api[C]>[0]
export type Output<C extends CommandName> = Awaited<ReturnType<Api[C]>>

/**
 * Events report changes that have already happened. A client that missed some can request the data again with
 * `run.points`.
 */
export interface Events {
  /** A task was created, changed or deleted, or its status changed. */
  'task:changed': { id: string }
  /** An environment was saved or deleted, also by another process. */
  'environment:changed': Empty
  /** The settings were changed, also by another process. */
  'settings:changed': Empty
  /** A run was started, or its status, explanation or thresholds changed. */
  'run:changed': RunView
  /** The note, tags or pin of a run were changed, or whether it is the baseline. */
  'run:noted': Run
  /** A second of a run is complete. */
  'run:point': { runId: string; point: Point; events: RunEvent[] }
  /** The nodes or their figures have changed. */
  'node:changed': NodeRow[]
  /**
   * There is a new master, or the connection to the cluster state was lost or restored. While it is lost, this event is
   * sent every second.
   */
  'cluster:changed': ClusterView
  /**
   * A message that belongs to no particular screen, for example about failed storage or a damaged file that was set
   * aside.
   */
  notice: Notice
  /** A capacity search has made progress, or has ended. */
  'capacity:changed': CapacityView
  /** The recording has changed; at most four times a second. Null: it was discarded or saved. */
  'record:changed': RecordingView | null
}

export type EventName = keyof Events

export interface Notice {
  id: string
  level: 'info' | 'warn' | 'bad'
  sentence: MessageData
  /** Shown only for a few seconds. Clients that connect later do not get it. */
  isBrief?: boolean
  /** About something that was just done. It stays until it is dismissed, but clients that connect later do not get it. */
  isOnce?: boolean
  /** About something that happened before the start. Later clients get it too, but each browser shows it only once. */
  isNews?: boolean
  /** A line that a script has logged. Screens show it in the log of its run instead. */
  isLog?: boolean
}

export interface Capabilities {
  version: string
  /** Where the screens run; for display only. */
  host: 'desktop' | 'console' | 'report'
  platform: string
  /** Functions that only some hosts offer. */
  fileDialogs: boolean
  keychain: boolean
  cluster: boolean
  /** Whether `record.start` can open a browser window for the user of this host. */
  recording: boolean
  /**
   * Set only if this host supports links to results. `address`: how other machines reach this server, e.g.
   * `http://10.0.0.5:7410`; null if only this machine can.
   */
  sharing?: { address: string | null }
  /** Highest rate that this machine has sustained alone, in iterations per second; null before the first run. */
  measuredRate: number | null
  /**
   * Highest rate reached in a run that used all available CPU, in iterations per second; null if there was no such run.
   */
  mostRate?: number | null
  /** The most requests per second of a recent run that this machine has sent alone; null before the first run. */
  requestRate?: number | null
  /** The requests per second at which its CPU was the limit; null if it never was, or a later run was faster. */
  requestLimit?: number | null
  /**
   * Where this machine stores tasks, runs and settings, and their size in bytes. Null: nothing is stored after the
   * process ends.
   */
  data: { folder: string; bytes: number } | null
}

/** What can be chosen for a single run, besides its environment. */
export interface RunChoice extends LoadVariant {
  /** In a cluster, the other machines send nothing. */
  onThisMachine?: boolean
}

/** An edited task: either `spec` or `text`. */
export interface TaskEdit {
  spec?: unknown
  text?: string | undefined
  /** The version from which its masks come. Default: the present one. */
  secretsOf?: string | undefined
}

export interface ResolvedConflict {
  /** The task to continue with. It is the copy if the saved task is broken or gone. */
  task: Task
  /** The name of the copy, or the paths of its files. Empty if nothing was displaced. */
  copies: string[]
  /** The id of the copy, if it is a task. */
  copyId?: string
}

export interface TaskRow<T = ListedTask> {
  task: T
  /** The latest runs, newest first, at most 8, for the result column and the trend. */
  recent: {
    runId: string
    startedAt: number
    status: Run['status']
    verdict: Verdict | null
    /** Null while the run continues. */
    outcome: Outcome | null
    p99: number | null
    /** Missing while the run continues. */
    time?: ListedTime
    /** Set if the run had no thresholds, and none of its requests got a response. */
    noResponse?: true
    environment?: string
    /** Missing for the task's own load. */
    variant?: LoadVariant
  }[]
}

/**
 * Export formats for finished runs: HTML, Markdown, JUnit, CSV, JSON, the summary format of k6, and the text format of
 * HdrHistogram.
 */
export const EXPORT_FORMATS = ['html', 'md', 'junit', 'csv', 'json', 'k6', 'hgrm', 'stampede'] as const
export type ExportFormat = (typeof EXPORT_FORMATS)[number]

/** Whether a report in this format compares its run with a baseline. */
export function showsBaseline(format: ExportFormat): boolean {
  return format === 'html' || format === 'md'
}

export interface RunReport {
  text: string
  /** Suggested file name. */
  fileName: string
  mediaType: string
}

/** A link to a result for people who have no access to the console. It shows nothing else, and allows no changes. */
export interface Share {
  /** The run, or the compared runs in their order. */
  ids: string[]
  /** Path of the page on the server of the console. It cannot be guessed. */
  path: string
  /** ms since the epoch. */
  createdAt: number
}

export interface NodeRow {
  info: NodeInfo
  isMaster: boolean
  isThis: boolean
  /**
   * `parked`: has lost contact with the cluster and sends no load. `incompatible`: has another release than the
   * cluster, and takes no part.
   */
  state: 'ok' | 'hot' | 'drained' | 'parked' | 'lost' | 'incompatible'
  /** Time since the last heartbeat of a lost node, ms; otherwise null. */
  silentMs: number | null
}

export interface ClusterView {
  mode: 'local' | 'redis'
  /** Address of Redis, without credentials. */
  address: string | null
  namespace: string | null
  /** Whether the cluster state can be reached. If not, all other values are from `lastContactAt`. */
  connected: boolean
  /** ms since the epoch; null before the first contact. */
  lastContactAt: number | null
  /** `renewedMs`: time since the last renewal of its lease, ms. Null without a master. */
  master: { nodeId: string; name: string; epoch: number; renewedMs: number } | null
  /** Time without a master, ms; null while there is one. */
  masterlessMs: number | null
  /** Name of the previous master, while there is none. */
  formerMaster: string | null
  /** `registered`: sentinels seen within the last ten minutes, of which a majority (`quorum`) is needed. */
  sentinels: { alive: number; registered: number; quorum: number }
  /** While the cluster state cannot be reached: time until workers without contact stop sending, ms. */
  workersStopInMs: number | null
  /** Tasks whose stop has not been sent yet, because the cluster cannot be reached. */
  queuedStops: string[]
  thisNode: string
  /** Commands to add another machine; null without a cluster. */
  joinCommand: string | null
  sentinelCommand: string | null
  /** The variables in which these commands need the login of Redis. Missing if there are none. */
  joinVariables?: string[]
}

/** It never contains the join code or one of its secrets. */
export interface Membership {
  /** What has selected the cluster in use. `outside`: a flag, a variable or the configuration file. */
  source: 'code' | 'settings' | 'outside' | null
  /** The stored join code. Null if there is none, or if the source is `outside`. */
  joined: {
    /** Null if the code is damaged. */
    address: string | null
    inUse: boolean
    /** Why it is not in use; it is tried again. */
    problem: WireError | null
  } | null
}

/** An election or a handover. All nodes are given by name. */
export interface ElectionView extends Translatable {
  /** ms since the epoch. */
  at: number
  kind: 'election' | 'handover'
  /** The sentinel that won the election, or the master that handed over. */
  by: string
  /** The epoch that this election or handover ended. */
  epoch: number
  term: number
  deputies: string[]
  /**
   * All candidates: first the eligible ones in order of preference, then the others. `why` is the reason in English,
   * `said` the same in a form that can be translated.
   */
  considered: { name: string; chosen: boolean; why: string; said: MessageData[] }[]
  /** Reason given by the user, if any. */
  reason: string | null
}

export type ImportFormat = (typeof IMPORT_FORMATS)[number]

export interface ImportInput {
  /** `auto`: detect the format. */
  format: ImportFormat | 'auto'
  /** At most 32 Mi characters; for a curl command 1 Mi. */
  text: string
  /**
   * Base URL to use instead of the one in the file. For OpenAPI, it can also select one of the listed servers by a part
   * of its URL or description.
   */
  server?: string
  /** Requests to import, e.g. `GET /orders/*` or the name of a request. The default depends on the format. */
  select?: string[]
  /** False: ignore the pauses in a recording. */
  thinkTime?: boolean
  /** Contents of environments and globals, which provide the variables of a collection. */
  environments?: string[]
  /** Name of an environment in an Artillery script, an Insomnia export or the folder of a collection; there `''` is none. */
  environment?: string
  /** The data files that the plan uses, or just their beginnings. The plan may use their column names as variables. */
  dataFiles?: FileBeside[]
  /**
   * Where the text comes from, so that the files that it names can be read. It is ignored unless the user has chosen
   * this file in the desktop app. For a folder, the text is empty.
   */
  path?: string
  /** Instead of the text: the files of a folder that is or contains a collection. */
  files?: GivenFile[]
  /** Which of several collections in a folder. Without it, the import fails with a problem `collection` for each. */
  collection?: string
  /** For OpenAPI: users who log in and go through the chains of each resource, instead of single requests at random. */
  chains?: ChainsInput
}

/** An import that may try its chains on these hosts. Only the API adds them. */
export type TrialInput = ImportInput & { triedHosts?: string[] }

/** How the users of an OpenAPI document get in. */
export interface ChainsInput {
  /** For all requests. */
  headers?: Record<string, string>
  account?: { name: string; password: string }
  /** The URL or path of a login that the document does not describe. */
  login?: string
  /** Accept any certificate. */
  insecure?: boolean
}

export interface ScriptInput {
  /** The script with its modules and files, by path or by name. */
  script: Pick<ScriptSpec, 'file' | 'modules' | 'files' | 'env' | 'scenario'>
  /** The id of the stored task that has the real values of the masked entries in `script.env`. */
  id?: string
  /** A script that needs its variables has no errors. It is returned without its options, which are those of one run. */
  environment?: string
  /** See {@link ImportInput.path}. */
  path?: string
}

export interface Imported {
  /** The detected format; missing for a task file. */
  format?: ImportFormat
  spec: TaskSpec
  /** True if load, checks and thresholds are from the file too. Otherwise they are defaults. */
  whole?: boolean
  /** For the script of a stored task: the task of the options that were last read from it, if they can be used. */
  former?: TaskSpec
  /** What was imported, e.g. `POST`, `4 headers`, `JSON body`. */
  taken: MessageData[]
  /** Everything that was not imported, with the reason. */
  skipped: Skipped[]
  /** Requests that can be selected, each as `GET /path`; missing if there is only one. */
  requests?: string[]
  /** The selected requests, up to as many as fit into one task. */
  chosen?: string[]
  /** Base URLs found in the file. */
  servers?: string[]
  /** Names of environments in the file, see {@link ImportInput.environment}. */
  namedEnvironments?: string[]
  /** Only if an OpenAPI document has become chains: whether they were tried on the server. */
  isTried?: boolean
  /** Which of the environments in the folder of a collection was used. */
  environment?: string
}

export type { SentRequest, TryResult, TryStep }

/**
 * `id` is the task. `fromRate` (default: the task's own load) and `ceiling` are iterations per second, or with
 * `by: 'users'` totals of virtual users. `holdMs` is the shortest measurement of a level, default 20 s.
 */
export interface CapacityInput {
  /** Default: `rate`, but `users` if a scenario has virtual users, or if users log in or have accounts. */
  by?: SearchBy
  id: string
  fromRate?: number
  ceiling?: number
  /** Instead of `fromRate` and `ceiling`: the loads of a sweep, from the lowest to the highest. */
  levels?: number[]
  /** The period in which rates are shown. Default: that of the task. */
  shownPer?: 's' | 'm' | 'h'
  holdMs?: number
  environment?: string
}

export interface RecordCorrelateInput {
  user?: { name: string; password: string }
  thinkTime?: boolean
}

export interface Settings {
  theme: 'system' | 'dark' | 'light'
  language: 'system' | 'en' | 'zh-CN'
  /** Whether the desktop app shows a notification when a run ends while its window is in the background. */
  notifications: boolean
  /** Whether the desktop app prevents the machine from sleeping during a run. */
  keepAwake: boolean
  /**
   * Whether the desktop app sends the runs of others in a cluster. By default it does, unless it has joined with a code.
   */
  sharesLoad?: boolean
  /** Hints that the user has closed. */
  dismissedHints: string[]
  /** Public hosts that the user has confirmed as load targets. */
  allowedHosts: string[]
  /**
   * This node's limits for every run; null means no limit. `stopAtErrors` applies while the node is master: it stops a
   * run if this fraction of the iterations (0–1) failed in the last five seconds.
   */
  limits: {
    maxRate: number | null
    maxDurationMs: number | null
    maxInFlight: number | null
    stopAtErrors: number | null
    /** Engine threads per run; null: as many as its planned work needs. */
    threads: number | null
  }
  /**
   * Which runs this machine keeps: at most this number, none older than this number of days, and at most this many
   * megabytes on disk. The oldest are deleted first; null: no limit. Pinned runs and baselines are always kept.
   */
  retention: { runs: number | null; days: number | null; megabytes: number | null }
  cluster: ClusterSettings
  /** What was set when the process was started. It comes before the settings; hosts are allowed besides theirs. */
  given?: GivenSettings
}

/** `by` is the name of the flag, the variable or the key of the configuration file. */
export type GivenSettings = Partial<
  Record<Exclude<keyof Settings['limits'], 'threads'> | 'priority', { value: number; by: string }> & {
    nodeName: { value: string; by: string }
    allowedHosts: { value: string[]; by: string }
  }
>

/**
 * How this node takes part in a cluster. Changes take effect at the next start or with `cluster.changeOver`. Password
 * and secret can be set but not read.
 */
export interface ClusterSettings {
  mode: ClusterView['mode']
  /** Address of Redis, without credentials. Empty: none. */
  address: string
  namespace: string
  /** Redis user (ACL); empty: the default user. */
  username: string
  hasPassword: boolean
  /** Whether a cluster secret is set. Nodes ignore orders from anyone who does not know it. */
  hasSecret: boolean
  /** Where password and secret are stored: in the keychain of the system, or in a file that only this user can read. */
  keptIn: 'keychain' | 'file'
  /** Empty: use the name of the machine. */
  nodeName: string
  /** Priority for becoming master; 0 means never. */
  priority: number
  /** The CA certificate (PEM) for verifying Redis. If empty, the CAs that the system trusts are used. */
  ca: string
  /** Set if these settings were changed after the app last applied them. */
  hasChanges?: true
}

/** `password` and `secret`: null deletes the stored value. */
export type ClusterSettingsChange = Partial<
  Omit<ClusterSettings, 'hasPassword' | 'hasSecret' | 'keptIn' | 'hasChanges'>
> & { password?: string | null; secret?: string | null }
export type SettingsChange = Partial<Omit<Settings, 'cluster' | 'limits' | 'retention' | 'given'>> & {
  cluster?: ClusterSettingsChange
  limits?: Partial<Settings['limits']>
  retention?: Partial<Settings['retention']>
}
export type RedisTest = Pick<ClusterSettingsChange, 'address' | 'namespace' | 'username' | 'ca'> & {
  password?: string
  secret?: string
}

/** Result of one step of a connection test. The steps run in this order; after a failure the rest are skipped. */
export interface ConnectionStep {
  step: 'dns' | 'tcp' | 'tls' | 'auth' | 'server' | 'policy' | 'secret' | 'commands' | 'scripts' | 'pubsub'
  state: 'ok' | 'warning' | 'failed' | 'skipped'
  /** The finding. */
  detail: MessageData
  /** How to correct it. */
  hint: MessageData | null
}
