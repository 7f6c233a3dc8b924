import type { RareCounts } from './rare-counts.ts'
import type { Translatable } from '../messages/message.ts'
import type { ErrorKind } from '../errors.ts'
import type { DurationSums } from '../task/load/duration-trend.ts'
import type { WithLog } from './run-log.ts'
import type { TracingTally } from './tracing.ts'
import type { WithServers } from '../environments/reached-servers.ts'
import type { CarriedOver } from './carried-over.ts'

/**
 * A sample: the measurements of one node in one second of a run. Plain data that can be merged in any order without
 * loss. Histograms are encoded (`encode` in `histogram.ts`), counts are exact.
 */
export interface Sample extends WithServers, WithLog {
  runId: string
  /**
   * Index of the second. It covers [second × 1000, (second + 1) × 1000) ms since the start of the run, including the
   * warm-up.
   */
  second: number
  /** Iterations and requests that were due after the warm-up. */
  tally: Tally
  /** Those that were due in the warm-up: shown on charts, excluded from the result. */
  warmup: Tally | null
  /** Iterations in progress at the end of the second. */
  inFlight: number
  /** Iterations that were due and waited for a connection at the end of the second. */
  queued: number
  /** Open connections at the end of the second. */
  connections: number
  vitals: GeneratorVitals
  /** Problems of the generator in this second; empty if there were none. */
  problems: HealthProblem[]
  /** A failed exchange for each answer of a group of failures, every few seconds. Secrets are masked. */
  errorSamples: ErrorSample[]
  /** A script has marked the run as failed. */
  failure?: ScriptFailure
  /** The node's own limit of iterations in progress, if that limit made it drop arrivals in this second. */
  reachedLimit?: number
  /** The node's `--max-rate` has held the load back in this second. The node adds its value as `maxRate`. */
  usersHeld?: true
  maxRate?: number
  /**
   * When the node's load and its last iteration had ended, ms of the run. It is set in the last sample, and in those
   * before it that have only logouts.
   */
  iterationsEndMs?: number
  /** The lanes used so far. Missing for a single request that uses only the lane that was chosen before the start. */
  lanes?: string[]
  /**
   * Virtual users that the node executed at the end of the second. Missing in the open model, and as soon as some of its
   * users have finished.
   */
  activeUsers?: number
  /** Each is reported once. Missing if there are none. */
  absences?: Absence[]
  /** Set only if the run has virtual users with a fixed number of iterations. */
  users?: UsersSample
  /** How long the machine has slept during the run while its monotonic clock stood still, ms. Missing if it has not. */
  sleptMs?: number
  /** True for the last sample that this node sends for the run. */
  last: boolean
  /** Set in the last sample if the node was stopped by a user's command that did not come from the master. */
  stoppedDirectly?: true
  /** Set while the node sends no load, because its heartbeats fail. */
  outage?: Outage
}

/** Virtual users that were planned, but did not run. */
export interface Absence {
  /**
   * `late-start`: until `atMs`, because their node began late. `used-up`: from `atMs` on, because their thread had no
   * iterations or unique rows left.
   */
  cause: 'late-start' | 'used-up'
  /** Their number at `atMs` of the run. */
  users: number
  atMs: number
}

/** The state of a node's virtual users at the end of a second. */
export interface UsersSample {
  /** Includes the users that have moved to other nodes. */
  progress: UserProgress[]
  /** When the node's current share took effect, in ms since the start of the run. */
  shareFromMs: number
}

/** A range of virtual users with the same progress. `cluster/user-progress.ts` explains how they are numbered. */
export interface UserProgress {
  /** The users from `first` up to, but not including, `end`. */
  first: number
  end: number
  /** The number of each user's next iteration, counted from 0. */
  round: number
  /** How many iterations each of them still has to execute after the warm-up. */
  left: number
  /** Scripts whose users share the iterations: how many each of them has begun, which is its next `__ITER`. */
  begun?: number
}

/** A script has called `exec.test.fail()`, or `exec.test.abort()`, which also ends the run. */
export interface ScriptFailure {
  reason: string
  endsRun: boolean
}

/** Counts and histograms of one second. They can be added up for a whole run. All histograms are in µs. */
export interface Tally extends RareCounts {
  /** Iterations due according to the load profile. */
  planned: number
  started: number
  /** Iterations that were due but not started, because too many were waiting already or the run was stopped first. */
  dropped: number
  /** Iterations that ended with a response or an error, including failed ones. */
  completed: number
  failed: number
  /** The part of `failed` in which a request got no response. Missing if none failed. */
  unanswered?: number
  /** Durations of the other completed iterations. Missing if there were none. */
  durations?: DurationSums
  /** Iterations started, but cancelled when the grace period after a stop ended. */
  cancelled: number
  /** Not part of the counts above. Missing if there are none. */
  carriedOver?: CarriedOver
  /** Requests sent, with each attempt (see `withoutRepeats`). Differs from `started` because of redirects and steps. */
  requests: number
  bytesSent: number
  bytesReceived: number
  /** Number of responses by HTTP status. */
  statuses: Record<string, number>
  errors: ErrorTally[]
  /**
   * The sum of `errors`, without the responses that have failed only the default check of their status.
   * Missing if it is 0.
   */
  failures?: number
  /** One element per check of the task, in the same order; the default status check comes last. */
  checks: { passed: number; failed: number }[]
  /** Response time: from the due time to the last byte, or to the timeout. */
  response: Uint8Array
  /** The same times by status. */
  statusTimes: StatusTimes
  /** Service time: from the actual send to the last byte. */
  service: Uint8Array
  /** Schedule lag: from the due time to the actual send. */
  lag: Uint8Array
  /**
   * How late arrivals were passed to the transport: the part of `lag` caused by the generator, without the time spent
   * waiting for a connection. Contains only delays of 1 ms or more.
   */
  late: Uint8Array
  /** From the actual send to the complete response head. */
  firstByte: Uint8Array
  /** Time to connect, for new connections only. The same applies to `tls` and `dns`. */
  connect: Uint8Array
  tls: Uint8Array
  dns: Uint8Array
  /** Timing of streamed responses; missing for a task without any. */
  stream?: StreamTally
  /** One element per step of the task, in the same order; missing for a task without steps. */
  steps?: StepTally[]
  /**
   * For a script, or code in steps: the names of the elements of `steps` and `checks` that were found during the run. They
   * follow those that the task has `declared`.
   */
  names?: { steps: FoundStep[]; checks: string[]; declared?: DeclaredCounts }
  /** Custom metrics that a script, steps or code have recorded, each once. */
  metrics?: MetricTally[]
  /** Missing if there is nothing to report. */
  tracing?: TracingTally
}

/** How many elements of a tally's `steps` and `checks` are known from the task. */
export interface DeclaredCounts {
  steps: number
  checks: number
}

/**
 * Response times by HTTP status; 0 stands for none. If all have the same status, this is only that status.
 */
export type StatusTimes = number | Record<string, Uint8Array>

/** Why a metric may lack values. `names`: code has computed too many. `type`: it was also recorded with another one. */
export type MetricGap = 'names' | 'type'

/** The values of one custom metric. */
export type MetricTally = {
  name: string
  /** The values are times in ms. */
  isTime?: true
  /** Code has computed its name. */
  isComputed?: true
  lacks?: MetricGap
} & (
  | { type: 'counter'; sum: number }
  /** `atMs`: when the last value was recorded, in ms since the start of the run. */
  | { type: 'gauge'; last: number; atMs: number; min: number; max: number }
  | { type: 'rate'; passed: number; total: number }
  /** Encoded by `value-histogram.ts`. */
  | { type: 'trend'; values: Uint8Array }
)

/** A step in the results of a script: all requests with the same name, or a `group()`, shown as a transaction. */
export interface FoundStep {
  name: string
  transaction?: true
  /** The innermost group around it, while that has always been the same one. */
  within?: string
}

/** Parts of streamed responses: SSE events, chunks, and the messages of gRPC streams and of the WebSockets of steps. */
export interface StreamTally {
  chunks: number
  /** From the actual send to the first part. */
  firstChunk: Uint8Array
  /** Time between consecutive parts of the same response. */
  gap: Uint8Array
  /** Only for language models: from the actual send to the first generated text. */
  firstText?: Uint8Array
  /** How long responses have waited for that text until their timeout. They may not be those of a language model. */
  silence?: Uint8Array
  /** For each answer, the mean time between its tokens. */
  tokenGap?: Uint8Array
  /** Time between consecutive events with generated text. */
  textGap?: Uint8Array
  /** The speed of each answer, and the tokens of each answer and prompt, all in thousandths. */
  tokensPerSecond?: Uint8Array
  answerLength?: Uint8Array
  promptLength?: Uint8Array
  /** The tokens that the answers have reported at their end. `cachedTokens` are part of `promptTokens`. */
  tokens?: number
  promptTokens?: number
  cachedTokens?: number
  /**
   * Generated tokens by the time of their arrival: one for each event with text, and the others of an answer at its
   * end. Set if a language model has sent text, or has ended an answer.
   */
  arrivedTokens?: number
  /** Set by the master for a period of a search, which cuts through answers. Its tokens are those that arrived. */
  isPeriod?: true
  /** Only if users hold connections. */
  held?: HeldTally
}

/** Connections that users hold: the WebSockets of steps, and streams with `hold`. */
export interface HeldTally {
  opened: number
  /** Ended by the server or the network, or silent for too long. Each is also an error. */
  lost: number
  /** At the end of the second. It can be added up over threads and nodes, but not over seconds. */
  open: number
  /** The most that one thread had open at once. Connections may come and go within a second. */
  most?: number
}

/** Results of one step. */
export interface StepTally {
  /** Requests of this step that ended with a response or an error. Redirects are not counted separately. */
  requests: number
  failed: number
  /** Requests that were refused, so that `retry` or `relogin` repeats them. They have neither failed nor succeeded. */
  retried?: number
  /** The part of `requests` and `failed` that had no request, because code threw or a value was missing. */
  unsent?: number
  /** Requests of a script that have not failed, but whose response has then failed a check. */
  rejected?: number
  /** The part of `requests` that belongs to iterations of the warm-up. */
  ofWarmup?: number
  /**
   * From the instant at which the step was due to the last byte. The first step is due with its iteration, the others
   * when the previous step and its pause have ended.
   */
  response: Uint8Array
  /** The same times by status. */
  statusTimes: StatusTimes
  /** From the actual send to the last byte. */
  service: Uint8Array
  /** Only for a step whose responses are streams. */
  stream?: StreamTally
}

export interface ErrorTally extends Translatable {
  kind: ErrorKind
  /** HTTP status of a failed status check, otherwise 0. */
  status: number
  /**
   * For example `503 Service Unavailable`, `no response within 10 s` or `connect ECONNREFUSED 127.0.0.1:80`. Must not
   * contain values that differ for each request, because failures are grouped by it.
   */
  message: string
  count: number
  /**
   * How many of these failures had each answer, by {@link ErrorSample.answer}. Rare answers may be left out. Missing if no
   * response was read.
   */
  answers?: Record<string, number>
  /** There were too many responses, or too many different ones, to count `answers` exactly. */
  isEstimated?: true
}

export interface ErrorSample extends Translatable {
  kind: ErrorKind
  status: number
  message: string
  /** In ms since the start of the run. */
  atMs: number
  method: string
  url: string
  responseTimeMs: number
  /** Response head as text, at most 2 KiB, with secrets masked; empty without a response. */
  head: string
  /** The response body as text, at most 4,096 characters. */
  body: string
  /** The body went on. */
  isCut?: true
  /** The body was a long HTML page, and `body` has only its words, after any tags that are like a failed extraction. */
  isPageText?: true
  /** The same for all bodies that differ only in ids, times and secrets. Missing without a response. */
  answer?: string
  /** The node that recorded it. Filled in by the master. */
  nodeId?: string
}

export interface GeneratorVitals {
  /** CPU usage of the generator process, in % of one core; can exceed 100. */
  processCpuPercent: number
  /** CPU usage of the busiest engine thread, in % of one core. At 100 the generator is saturated. */
  threadCpuPercent: number
  /** 99th percentile of the event-loop delay of the engine threads in this second, ms. */
  loopLagMs: number
  /**
   * 99th percentile of the delay caused by the generator in this second, ms: from the due time until the arrival was
   * passed to the transport. The time spent waiting for a connection is only in `Tally.lag`.
   */
  scheduleLagMs: number
  threads: number
  /** Set if code in steps was a large part of the work of the busiest thread: the step whose code took longest. */
  busyCode?: string
}

/** Problems of a generator that can distort the results. */
export type HealthKind = 'cpu' | 'loop-lag' | 'schedule-lag' | 'ports' | 'sockets'

export interface HealthProblem extends Translatable {
  kind: HealthKind
  /** One sentence with the measured value, e.g. `engine thread at 99 % of a core`. */
  detail: string
  /** True if the CPU was used by other programs, while the generator itself needed little of it. */
  others?: true
  /** Set in each second in which the generator was paused. */
  pause?: Pause
}

/** A period in which a generator did not run at all (sleep, a frozen VM, SIGSTOP), in ms since the start of the run. */
export interface Pause {
  atMs: number
  untilMs: number
}

/** Why a node has no contact with the cluster; see `interruptions.ts`. */
export type Outage = 'redis-disk' | 'cut-off'
