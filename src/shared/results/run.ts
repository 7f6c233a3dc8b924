import type { MessageData, Translatable } from '../messages/message.ts'
import type { TaskSpec } from '../task/task.ts'
import type {
  AnswerPoint,
  ErrorGroup,
  MetricResult,
  RunEvent,
  StepResult,
  Summary,
  ThresholdResult,
  Verdict,
} from './summary.ts'
import type { Cause, Ending } from './ending.ts'
import type { WithLog } from './run-log.ts'
import type { Monitoring } from './monitoring.ts'
import type { Diagnosis } from './diagnosis.ts'
import type { WithTracing } from './tracing.ts'
import type { Preparation } from '../task/preparation.ts'
import type { RequestCounts } from './failed-requests.ts'
import type { RareCounts } from './rare-counts.ts'

/** One execution of a task. */
export interface Run {
  id: string
  taskId: string
  taskName: string
  /** The task as it was when the run started. */
  spec: TaskSpec
  status: 'starting' | 'running' | 'stopping' | 'finished' | 'failed' | 'aborted'
  verdict: Verdict | null
  sentence: MessageData | null
  /** Missing until the end. */
  ending?: Ending
  /** ms since the epoch; `endedAt` likewise, null while it runs. */
  startedAt: number
  endedAt: number | null
  /** Main results for lists; null while it runs. */
  headline: {
    targetRate: number | null
    achievedRate: number
    /** Requests per second; the two rates above count iterations. Missing if a run with steps has not noted it. */
    requestRate?: number
    shownPer?: 'm' | 'h'
    /** The highest number of virtual users, if it had any. */
    users?: number
    time: ListedTime
    p99: number | null
    errorRate: number
    durationMs: number
  } | null
  tags: Record<string, string>
  /** Name of the environment in which the task was executed, if any. */
  environment?: string
  /** The servers that get requests. For a script, they are known only at the end. */
  servers?: string[]
  /** As in its summary. Missing until the end. */
  machine?: string
  /** Removed at the end, when its warnings are part of the ending. */
  preparation?: Preparation
  /** The node that sent all the load; null if several did. Missing until the end, and if it is not known. */
  onlyNodeId?: string | null
  /** The failed threshold that is stopping the run (`abortOnFail`). Removed at the end, when the run has its verdict. */
  stoppedBy?: string
  /** A note written by a user. */
  note?: string
  /** Exempt from the automatic deletion of old runs. */
  pinned?: boolean
  /** Later runs of the same task in the same environment are compared with this one. */
  baseline?: boolean
  /** Only for the run of a single scenario: the run of the whole task, and the name of the scenario. */
  scenarioOf?: { runId: string; name: string }
}

/** The response time of a whole run, at the percentile that its thresholds use. */
export interface ListedTime {
  percentile: number
  ms: number | null
}

/** The fields that users can change after a run. */
export type RunNotes = Partial<Pick<Run, 'note' | 'tags' | 'pinned'>>

/** Everything that the live screen shows, except the points. */
export interface RunView extends WithLog, WithTracing, RareCounts {
  run: Run
  /** Set if another process with the same data folder executes the run, so it continues if this process exits. */
  inOtherProcess?: true
  /** Planned duration in ms, including the warm-up; null if the run ends after a number of requests. */
  plannedMs: number | null
  /**
   * Corner points of the planned target rate, `[[ms, rate], …]`, including all changes made so far. Empty in the closed
   * model.
   */
  plan: [number, number][]
  /** Corner points of the planned number of virtual users, `[[ms, users], …]`, if it changes. */
  users?: [number, number][]
  /** Set while a factor that was given during the run applies: the load as a multiple of the task's own. */
  scale?: number
  elapsedMs: number
  /** The transport implementation that the engine chose, and why. */
  lane: ({ lane: string; reason: string } & Translatable) | null
  /** Current explanation of the verdict. */
  sentence: MessageData
  /** The cause behind `sentence`. Missing while nothing is measured yet. */
  cause?: Cause
  tone: 'ok' | 'bad' | 'warn' | 'pending' | 'plain'
  thresholds: ThresholdResult[]
  /** Results of the whole run so far, without the warm-up. */
  totals: RunTotals
  /** Results of the last 5 closed seconds; equal to `totals` after the end. */
  recent: RunTotals
  /** All times and bytes, after the end of the run. */
  figures?: Pick<Summary, 'responseTime' | 'serviceTime' | 'scheduleLag' | 'phases' | 'bytes'>
  /** How the generators did, after the end of the run. */
  health?: Summary['health']
  /** Groups of failures with samples, the most frequent first. */
  errors: ErrorGroup[]
  statusCodes: Record<string, number>
  responseTimeByStatus?: NonNullable<Summary['responseTimeByStatus']>
  checks: { expression: string; passed: number; failed: number }[]
  /** In the order of the task; empty for a task without steps. */
  steps: StepResult[]
  /** Only for a script. */
  metrics?: MetricResult[]
  /** Only if the task has streamed responses. */
  stream?: NonNullable<Summary['stream']>
  /** A pending command, the nodes that have not confirmed it yet, and the total number of nodes. */
  pending: {
    order: 'start' | 'rate' | 'stop'
    waitingFor: string[]
    of: number
    toRate?: number
    toUsers?: number
    users?: InitialUsers
    /** Of the node that has the most left to receive. */
    files?: FileProgress
  } | null
  events: RunEvent[]
  /** Every node that takes part or took part, in the order in which they joined. */
  nodes: RunNode[]
  /**
   * Part of the target rate that no node has capacity for, in iterations per second; 0 if the limits of the nodes
   * suffice.
   */
  deficitPerSecond: number
  /** Only while a capacity search sets the load. */
  period?: RunPeriodView | undefined
  /** For a task with scenarios: each of them, in the order of the task. */
  scenarios?: ScenarioView[]
  /** Only if the task has monitors. */
  monitoring?: Monitoring | undefined
  /** Only after the end, and only if there is a load curve or a finding. */
  diagnosis?: Diagnosis | undefined
}

/** The results since a search has begun a period (`LoadChange.period`), as those of a run without points. */
export interface RunPeriodView {
  number: number
  /** In ms since the start of the run. */
  fromMs: number
  summary: Summary
  /** The names of the `HoldingLimits` that were reached. */
  limits: string[]
  /** The iterations in progress now, whenever they began. */
  inFlight: number
}

/** What the live screen shows of one scenario. */
export interface ScenarioView extends Omit<RunView, 'run' | 'events' | 'nodes' | 'scenarios'> {
  name: string
  status: Run['status']
  /** Null until the scenario has ended. */
  verdict?: Verdict | null
  ending?: Ending
}

/** Progress of a node with its part of a run. */
export type AssignmentPhase = 'prepare' | 'armed' | 'run' | 'drain' | 'stop'

/** The part of one node in a run. */
export interface RunNode {
  id: string
  name: string
  /** The share of all arrivals that it has now, 0–1. After the end, its share of the whole run. */
  share: number
  /** As last reported; null before the first report. */
  phase: AssignmentPhase | null
  /** When the node was declared lost, in ms since the start of the run; otherwise null. */
  lostAtMs: number | null
  /** Only after the end, as in `Summary.nodes`. */
  drainedAtMs?: number | undefined
}

/** Results of a run, or of a part of it. Numbers of iterations have the same meaning as in {@link Ledger}. */
export interface RunTotals {
  /** Iterations per second; `targetRate` is null in the closed model. */
  targetRate: number | null
  achievedRate: number
  /** These two rates are shown per minute or hour. */
  shownPer?: 'm' | 'h'
  /** They are means of this many seconds, because the recent ones have too few iterations. */
  rateSeconds?: number
  /** Requests per second. Missing if every iteration is a single request. */
  requestRate?: number
  planned: number
  started: number
  completed: number
  failed: number
  dropped: number
  /** The iterations that `errorRate` refers to, if some of them are still in progress. Default: `completed`. */
  begun?: number
  /** Share of failed iterations, 0–1; null if none completed. */
  errorRate: number | null
  /** Missing if every iteration is a single request. */
  endedRequests?: RequestCounts
  /** Missing until a request has ended, and for the last seconds of a live run. */
  goodput?: NonNullable<Summary['goodput']>
  /** Percentiles and maximum of the response time, ms; null if nothing was recorded. */
  p50: number | null
  p90: number | null
  p95: number | null
  p99: number | null
  p999: number | null
  max: number | null
  /** Percentiles of the service time and of the schedule lag, ms. */
  serviceP50: number | null
  serviceP99: number | null
  lagP99: number | null
  /** The highest `Point.ownLagMs`. Only for the last seconds of a live run. */
  ownLagMs?: number | undefined
  inFlight: number
  bytesReceived: number
  /** Only if users hold connections. `open`: now. `mostOpen`: missing for the last seconds of a live run. */
  held?: { open: number; mostOpen?: number; lost: number; messagesPerSecond: number }
  /** Only if a language model has answered. */
  answers?: AnswerFigures
}

/** The key figures of a language model. The rates are tokens per second, and null unless the server reports tokens. */
export interface AnswerFigures extends Omit<AnswerPoint, 'tokens' | 'promptTokens'> {
  tokenRate: number | null
  promptTokenRate: number | null
  /** The median wait between two events with text, ms. Only a whole run has it. */
  textGapP50?: number | null
}

/** How much a node has received of the large files that it lacked, bytes. */
export interface FileProgress {
  received: number
  bytes: number
}

/** The virtual users of a script that are created before its load starts. */
export interface InitialUsers {
  created: number
  wanted: number
}
