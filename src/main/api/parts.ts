import type { Text } from '../../shared/messages/message.ts'
import type { Problem } from '../../shared/errors.ts'
import type { CapacityView } from '../../shared/results/capacity.ts'
import type { ComparableRun } from '../../shared/compare/compare.ts'
import type {
  Api,
  Capabilities,
  CapacityInput,
  Input,
  ConnectionStep,
  TrialInput,
  Imported,
  TryResult,
  ExportFormat,
  RecordCorrelateInput,
  Settings,
} from '../../shared/contract/contract.ts'
import type { HandOverApi } from '../../shared/contract/hand-over.ts'
import type { RecordingView, ReviewDraft, ValueChoice } from '../../shared/contract/recording.ts'
import type { Run, RunView } from '../../shared/results/run.ts'
import type { Summary } from '../../shared/results/summary.ts'
import type { MonitorSpec } from '../../shared/task/monitor.ts'
import type { ScriptSpec } from '../../shared/task/script.ts'
import type { Task, TaskSpec } from '../../shared/task/task.ts'
import type { ClusterState } from '../backend/cluster-state.ts'
import type { LiveRuns } from '../backend/live-runs.ts'
import type { ProbeOptions } from '../backend/redis/probe.ts'
import type { Reloads } from '../../shared/task/upkeep/login-values.ts'
import type { RecordedResponses } from '../../shared/task/upkeep/merge-types.ts'
import type { TaskStore } from '../backend/task-store.ts'
import type { Reading } from '../monitor/readings.ts'
import type { ThisNode } from './cluster-watch.ts'
import type { EnvironmentStore } from './environment-commands.ts'
import type { PreparedTask, Purpose, WrittenTask } from '../../shared/task/running/prepared-task.ts'
import type { Environment } from '../../shared/environments/environment.ts'
import type { LoadVariant } from '../../shared/task/load/load-variant.ts'

/** A finished run, with the additional data that its report shows. */
export interface ReportSource extends ComparableRun {
  run: Run | null
  baseline: ComparableRun | null
  note: string
  tags: Record<string, string>
}

/**
 * Everything that the commands depend on. Functions of other folders are passed in, so that this folder depends only on
 * interfaces.
 */
export interface ApiParts {
  /** Returns the view of a run that another process with the same data folder is executing; null for other runs. */
  viewOfOtherProcess?: (runId: string) => RunView | null
  tasks: TaskStore
  /** The settings of this machine. They are not shared with a cluster. */
  settings: Pick<TaskStore, 'setting' | 'setSetting'>
  secrets: SecretStore
  givenSettings?: Settings['given']
  /** Tells all screens that the settings have changed. */
  publishSettings?: () => void
  /** Returns the commands of the project folder, which replace some of the given ones. */
  projectCommands?: (commands: Api, runner: Runner) => Partial<Api> | undefined
  /** Loads the commands that hand a task over. */
  handOver: () => Promise<HandOverApi>
  environmentStore: EnvironmentStore
  /** The environments; none if they cannot be read. */
  knownEnvironments: () => Promise<Environment[]>
  prepare: TaskRunner['prepare']
  place: TaskRunner['place']
  cluster: Pick<ClusterState, 'node' | 'nodes' | 'master' | 'request' | 'stop' | 'sentinels' | 'views'>
  live: Pick<LiveRuns, 'view' | 'views' | 'summary' | 'points'>
  capabilities: Omit<Capabilities, 'measuredRate' | 'mostRate' | 'requestRate' | 'requestLimit' | 'data' | 'recording'>
  /** The current state of the data folder. */
  data: () => Capabilities['data']
  thisNode: ThisNode
  /** Shows a warning on the screens. */
  tell?: (text: Text) => void
  /** Tells all screens the new notes of a run. */
  publishNotes?: (run: Run) => void
  /** @param givers the scenarios that fill the queues of the task. */
  tryOnce: (task: PreparedTask, allowedNow?: readonly string[], givers?: readonly TaskSpec[]) => Promise<TryResult>
  probeMonitor: (monitor: MonitorSpec) => Promise<Reading>
  importText: (input: TrialInput) => Promise<Imported>
  /** Throws `bad-input` with the places of errors in the script. */
  importScript: (script: ScriptSpec, path?: string) => Promise<Imported>
  /** The task of the options that were last read from a script. Executes nothing. Null if they cannot be used. */
  formerTask: (script: ScriptSpec) => Promise<TaskSpec | null>
  /** Throws `bad-input` for files that define no service. */
  readProto: (files: readonly { name: string; text: string }[]) => Promise<{ descriptor: string; methods: string[] }>
  demoTarget: (forExamples: boolean) => Promise<{ url: string }>
  testRedis: (connection: ProbeOptions) => Promise<ConnectionStep[]>
  /** Throws AppError `target-not-allowed` unless the user may send load to the target. */
  admit: (spec: TaskSpec, allowedHosts: readonly string[]) => Promise<void>
  /**
   * Joins the cluster that is configured in the settings. Throws `conflict` if that is not possible at the moment, and
   * `cannot-start` if joining fails.
   */
  changeOver: (secret?: string) => Promise<void>
  membership: MembershipCommands
  /** Adds an imported run to the history of this machine; returns false if it is there already. */
  keepRun: (run: Run, summary: Summary) => Promise<boolean>
  /** For a target on this machine: a meter of the CPU that all other programs have used since its last call, %. */
  localTargetMeter: (spec: TaskSpec) => Promise<(() => number | null) | null>
  /** Copies a run of the cluster to this machine, so that it stays after leaving. */
  keepCopy?: (runId: string) => Promise<void>
  /** Only the tasks of the cluster. Unlike `tasks`, it throws while Redis is down. */
  clusterTasks?: Pick<TaskStore, 'tasks'>
  newId: () => string
  /** Exports a finished run as text. */
  exportRun: (format: ExportFormat, source: ReportSource, language: 'en' | 'zh-CN') => Promise<string>
  /** The comparison of finished runs as an HTML document. */
  exportSearch: (search: CapacityView, language: 'en' | 'zh-CN', baseline?: CapacityView) => Promise<string>
  exportComparison: (runs: readonly ComparableRun[], language: 'en' | 'zh-CN') => Promise<string>
  /** Called before a run starts. Finds the mistakes in a task that its schema cannot. */
  startProblems: (spec: TaskSpec) => Promise<Problem[]>
  /** Executes the setup of a task, then stores its start. */
  startAfterSetup: (task: Task, runId: string, store: StoreStart) => Promise<void>
  /** Why this process has given up a run that it has started; undefined if it has not. */
  lossOf?: (runId: string) => Text | undefined
  /** Whether a stored task has code of another machine, which this one has no permission to execute. */
  barsCode?: ((task: Task) => Promise<boolean>) | undefined
  /** Whether this machine executes no code, not even that of its own tasks. */
  barsOwnCode?: boolean
  /** Notes that a new task has the code of `original`, so that a conflict does not make foreign code this machine's own. */
  markCopy?: ((id: string, original: Task) => Promise<void>) | undefined
  /** Whether a task was created by another machine, or is not known here. */
  isOfOthers?: ((id: string) => Promise<boolean>) | undefined
  /** Whether starting a task certainly executes its code on this machine. */
  executesCode?: (task: PreparedTask) => boolean
  /** Whether this process gathers the request log of the runs that it starts. */
  gathersLog?: boolean
  /** Publishes the progress of a search for capacity. */
  publishCapacity: (view: CapacityView) => void
  recordings: Recordings
  recording: CurrentRecording
  /** Keeps the store open for work that continues after its command has returned. `work` must not reject. */
  continueInBackground: (work: Promise<void>) => void
}

/** The ways to send requests. Each takes a prepared task. `id` is the stored task to which the runs belong. */
export interface TaskRunner {
  /** Throws AppError `not-found` for an unknown environment, and `bad-input`. */
  prepare: (task: WrittenTask, environment?: string, variant?: LoadVariant, purpose?: Purpose) => Promise<PreparedTask>
  /** In a cluster, decides which machines send the task, and adds the warnings about that. `start` does so too. */
  place: (task: PreparedTask) => Promise<PreparedTask>
  /** Throws AppError `cannot-start` if the cluster runs another release. `start` does so too. */
  requireOwnRelease: () => Promise<void>
  start: (id: string, task: PreparedTask) => Promise<{ runId: string }>
  tryOnce: (task: PreparedTask, choice: Pick<Input<'task.tryOnce'>, 'scenario' | 'allow'>) => Promise<TryResult>
}

export interface Runner extends TaskRunner {
  /** Starts a search for capacity. */
  search: (input: CapacityInput, task: PreparedTask) => Promise<CapacityView>
}

/** Records visits to sites. */
export interface Recordings {
  /** Whether a browser window can be opened for the user. */
  canOpen: () => Promise<boolean>
  /** Resolves when the browser is open. Throws `cannot-start` if there is no browser. */
  open: (url: string, options: VisitOptions) => Promise<Visit>
  /** Reads the text of a HAR file. Throws `bad-input` if it is not JSON. */
  read: (text: string, options: VisitOptions) => Promise<Visit>
}

/** The one recording of a node. */
export interface CurrentRecording {
  /** Throws `conflict` if there is one already. */
  begin: (open: () => Promise<Visit>) => Promise<RecordingView>
  discard: () => Promise<void>
  /** Throws `not-found` if there is none. */
  existing: () => Visit
  /** Notifies the screens. */
  changed: () => void
  view: () => RecordingView | null
}

interface VisitOptions {
  /** Accept any certificate. */
  insecure: boolean
  /** Called when the view has changed. */
  changed: () => void
}

/** A recorded visit that is being turned into a task. */
export interface Visit {
  readonly view: RecordingView
  /** Addresses of the servers to which `correlate` sends requests. */
  readonly origins: readonly string[]
  /** What the replay of the finished task has shown. */
  readonly reloads: Reloads
  /** Ends the recording and closes its browser. */
  stop(): Promise<void>
  /** Starts replaying the recorded requests. Throws `conflict` unless the state is `recorded` or `ready`. */
  correlate(input: RecordCorrelateInput): void
  /** Changes how a recorded value is written in the task. Throws `not-found` and `bad-input`. */
  choose(id: string, as: ValueChoice): void
  /** Switches a proposed check on or off. Throws `not-found`. */
  switchCheck(id: string, isOn: boolean): void
  /** Drops a step, counted from 1, or brings it back. Throws `not-found` and `bad-input`. */
  switchStep(step: number, isOn: boolean): void
  /** Keeps fields of the review in the view. */
  keepDraft(change: ReviewDraft): void
  /** Sets the users of the task from CSV. Throws `bad-input` and `conflict`. */
  setAccounts(text: string): void
  /** The task with its data. Throws `conflict` before it is ready. */
  task(): TaskSpec
  /** What the site has answered. Throws `conflict` before the task is ready. */
  responses(): RecordedResponses
  /** Closes the browser, and sends nothing more. */
  close(): Promise<void>
}

/**
 * Stores the password of Redis and the secret of the cluster: in the keychain of the system, or in a file that only
 * this user may read. The settings can write them, but only the code that connects to the cluster reads them.
 */
export interface SecretStore {
  readonly place: 'keychain' | 'file'
  get(name: SecretName): Promise<string | null>
  /** Null deletes it. */
  set(name: SecretName, value: string | null): Promise<void>
}

export type SecretName =
  | 'redis-password'
  | 'cluster-secret'
  | 'console-session'
  | `project:${string}`
  | `environment:${string}`

export type MembershipCommands = Pick<Api, 'cluster.membership' | 'cluster.join' | 'cluster.leave'>

/**
 * Stores the start of a run, with a spec that contains the values of its setup. It may be called again after an error.
 * @param beforeWrite is called before the write that starts the run.
 */
export type StoreStart = (spec: TaskSpec, beforeWrite?: () => void) => Promise<void>
