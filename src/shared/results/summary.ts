import type { RareCounts } from './rare-counts.ts'
import type { MessageData, Translatable } from '../messages/message.ts'
import type { OwnMetric } from '../task/metric-types.ts'
import type { HealthRange } from './health-ranges.ts'
import type { HealthKind, ErrorSample, ErrorTally, MetricGap } from './sample.ts'
import type { Ending } from './ending.ts'
import type { WithLog } from './run-log.ts'
import type { LoggedLines } from './logged-lines.ts'
import type { Monitoring } from './monitoring.ts'
import type { Diagnosis } from './diagnosis.ts'
import type { ServerTimingPoint, WithTracing } from './tracing.ts'
import type { CountUnit, Part, Window } from '../task/thresholds/judgement.ts'
import type { ProfileName } from '../task/load/load-variant.ts'

/**
 * Results of a run, as shown on screens, in the terminal, by `--json` and in the report. They are computed in
 * `summarize.ts` and formatted in `format.ts`. Optional figures are also missing in stored results that have not measured
 * them (`upgrade/run.ts`).
 */

/** The overall result of a run. `not-trustworthy`: the generators or lost load may have changed the outcome. */
export type Verdict = 'passed' | 'failed' | 'no-thresholds' | 'not-trustworthy'

/** Statistics of times in ms, with 3 significant digits. Null if nothing was recorded (displayed as –, never as 0). */
export interface Distribution {
  unit: 'ms'
  min: number | null
  mean: number | null
  p50: number | null
  p75: number | null
  p90: number | null
  p95: number | null
  p99: number | null
  'p99.9': number | null
  'p99.99': number | null
  max: number | null
}

export type TokenSpeed = Record<'min' | 'p5' | 'p50' | 'mean' | 'max', number | null>

/** The tokens of single answers or prompts. */
export type TokenLength = Record<'min' | 'p50' | 'mean' | 'p95' | 'max', number>

/** The answers of language models in one second. Times are in ms, and null if none was measured in it. */
export interface AnswerPoint {
  /**
   * Generated tokens that arrived: one for each event with text, and the others of an answer with its usage. Only the end of
   * the run shows that no usage comes, so both counts become null when a result is written (`withReportedTokens`).
   */
  tokens: number | null
  /** Those of the answers that ended. The same applies to `tokenGap` and the speed, in tokens per second. */
  promptTokens: number | null
  firstTextP50: number | null
  firstTextP95: number | null
  tokenGapP50: number | null
  tokenGapP95: number | null
  speedP50: number | null
}

/** The results of streamed responses. The optional ones exist only for language models. */
export interface StreamResult {
  chunks: number
  firstChunk: Distribution
  gap: Distribution
  /** Time to first token (TTFT): from the actual send to the first generated text. */
  firstText?: Distribution
  /** How many responses had such text, or waited for it until their timeout. */
  answers?: number
  /** Time between tokens (ITL): the mean of each answer, from its first text to its last. */
  tokenGap?: Distribution
  /** Each wait between two events with text. Unlike `tokenGap`, it shows a single stall. */
  textGap?: Distribution
  /** The speed of single answers, after their first text. */
  tokensPerSecond?: TokenSpeed
  /** Generated tokens, as the responses report them: in all, and per second of the run. */
  tokens?: number
  tokenRate?: number
  /** The same for the tokens of prompts. `cachedTokens` are part of them. */
  promptTokens?: number
  promptTokenRate?: number
  cachedTokens?: number
  answerLength?: TokenLength
  promptLength?: TokenLength
  /** Only if users hold connections. `chunks` are then their messages. */
  held?: HeldResult
}

/** The requests that have passed all their checks, and have not failed otherwise. */
export interface Goodput {
  requests: number
  /** Of all requests that have ended, 0–1. */
  share: number
  /** Divided by the same time as the rate of all requests. */
  perSecond: number
}

/** Connections that users hold: the WebSockets of steps, and streams with `hold`. All without the warm-up. */
export interface HeldResult {
  opened: number
  /** Opened in the warm-up, and still open after it. Missing if there were none. */
  fromWarmup?: number
  lost: number
  /** The most that were open at the end of a second, or at any time in one thread. */
  mostOpen: number
  messagesPerSecond: number
}

/** The held connections in one second. `open`: at its end. */
export type HeldPoint = Record<'open' | 'lost' | 'messages', number>

/**
 * Limit for the nodes in one {@link Point}. A point is stored for every second, so its size must not grow with the
 * cluster.
 */
export const MAX_NODES_PER_POINT = 50
/** Limit for `steps` of a {@link Point}. Later steps are in `moreSteps`. */
export const MAX_STEPS_PER_POINT = 20

export interface Point {
  /** End of the second, in ms since the start of the run: 1000, 2000, … */
  atMs: number
  /** True during the warm-up, which is shown but excluded from the result. */
  warmup: boolean
  /** Mean target rate in this second, in iterations per second. */
  target: number
  /** Numbers of iterations in this second; same meaning as in {@link Ledger}. */
  planned: number
  started: number
  completed: number
  failed: number
  dropped: number
  cancelled: number
  /** The failed iterations that ended for lack of a response. Missing if `errors` tell that; use `answeredIn`. */
  unanswered?: number | undefined
  /** Requests sent. Missing if every iteration is a single request. */
  requests?: number | undefined
  /** Percentiles and maximum of the response time in this second, ms; null without responses. */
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
  /** Iterations in progress, iterations waiting for a connection, and open connections at the end of the second. */
  inFlight: number
  queued: number
  connections: number
  bytesReceived: number
  /** Failures of this second, by group. */
  errors: ErrorTally[]
  statuses: Record<string, number>
  /** Cells of the latency heat map: `[bin, count, bin, count, …]`, with the bins of `heat.ts`. */
  heat: number[]
  /** CPU usage of the busiest engine thread on any node, in % of a core. */
  cpuPercent: number
  /** 99th percentile of the event-loop delay on the worst node, ms. */
  loopLagMs: number
  /**
   * 99th percentile of the delay that the worst node caused itself, ms. Unlike `lagP99`, it does not include connecting or
   * the wait for a free connection.
   */
  ownLagMs?: number | undefined
  /** 95th percentile of the time to connect, with TLS, on the worst node, ms. Missing without new connections. */
  connectMs?: number | undefined
  /** Kinds of generator problems in this second. Charts hatch the periods in which there are any. */
  problems: HealthKind[]
  /**
   * One element per node, at most {@link MAX_NODES_PER_POINT}. If there are more nodes, those with problems come
   * first.
   */
  nodes: {
    id: string
    started: number
    completed: number
    cpuPercent: number
    loopLagMs: number
    lagP99: number | null
    /** Engine threads; with several scenarios, the most that one of them has. */
    threads?: number
    ownLagMs?: number | undefined
  }[]
  /**
   * One element per step in the order of the task, at most {@link MAX_STEPS_PER_POINT}; missing for a task without
   * steps.
   */
  steps?: StepPoint[] | undefined
  /** The values of `Monitoring.series`, by index. Null or missing: not known for this second. */
  monitored?: (number | null)[] | undefined
  /** The later steps and those inside scenarios, in the format of `more-steps.ts`. */
  moreSteps?: string | undefined
  /** What the responses of all steps reported in `Server-Timing`. Missing if none had it. */
  serverTiming?: ServerTimingPoint[] | undefined
  /** Missing in a second without held connections. */
  held?: HeldPoint | undefined
  /** Missing in a second without output of a language model. */
  answers?: AnswerPoint | undefined
  /** The custom metrics that got values in this second; at most 20. Missing if there are none. */
  metrics?: MetricPoint[] | undefined
}

/** A custom metric in one second. */
export interface MetricPoint extends OwnMetric {
  /** The median of a time or trend, the sum of a counter, the share of a rate (0–1), or the last value of a gauge. */
  value: number
  p95?: number
}

/** Results of one step in one second. Times are measured from the instant at which the step was due. */
export interface StepPoint extends Pick<
  Point,
  'failed' | 'p50' | 'p90' | 'p95' | 'p99' | 'p999' | 'max' | 'serviceP99'
> {
  /** Requests that ended with a response or an error; for a scenario its iterations. */
  completed: number
  /** Only for a scenario: iterations that ended for lack of a response. Missing if there were none. */
  unanswered?: number | undefined
  /** Only for a scenario: iterations that were due. */
  planned?: number
  /** Only for a scenario: iterations in progress at the end of the second. */
  inFlight?: number | undefined
  /** Only for a scenario, in a second with held connections. */
  held?: HeldPoint | undefined
  /** Missing in a second without output of a language model, and in `moreSteps`. */
  answers?: AnswerPoint | undefined
  heat: ArrayLike<number>
}

/** The fields of a point that charts use. */
export type ChartPoint = Pick<
  Point,
  | 'atMs'
  | 'warmup'
  | 'target'
  | 'completed'
  | 'failed'
  | 'unanswered'
  | 'dropped'
  | 'requests'
  | 'p50'
  | 'p90'
  | 'p95'
  | 'p99'
  | 'p999'
  | 'max'
  | 'serviceP99'
  | 'lagP99'
  | 'inFlight'
  | 'errors'
  | 'problems'
  | 'steps'
  | 'moreSteps'
  | 'held'
  | 'answers'
  | 'metrics'
> & { heat: ArrayLike<number> }

/** Something that happened during a run and that charts and reports mark. */
export interface RunEvent extends Translatable {
  /** In ms since the start of the run. */
  atMs: number
  kind:
    | 'rate-changed'
    /** Both have `from` and `to`. With `scale`, the rest of the planned load was multiplied by that. */
    | 'users-changed'
    /** The scenarios in `after` have ended. The load begins now, or `delayMs` later. */
    | 'scenario-started'
    /** For events about nodes, `detail.node` is the name and `share` the node's share of all arrivals, 0–1. */
    | 'node-joined'
    | 'node-lost'
    | 'node-drained'
    /** Other nodes took over the arrivals of a node: `to` contains their names, separated by commas. */
    | 'shares-moved'
    /** A new master manages the run: `node`, `epoch`, and `afterMs`, the time without a master. */
    | 'master-changed'
    /** Results of a node are missing for good: `node`, `fromMs`, `toMs`. */
    | 'gap'
    /** Part of the target rate that no node has capacity for from now on: `perSecond`, 0 when the deficit ends. */
    | 'deficit'
    /** More iterations were sent than were due: `count`. */
    | 'overload'
    | 'threshold-crossed'
    | 'threshold-recovered'
    | 'stop-requested'
    /**
     * The run was stopped because too many iterations failed: `errorRate` of the last seconds, and the `limit` that it
     * exceeded, both 0–1.
     */
    | 'error-limit'
    | 'storage-failed'
    /** Data in `unique` mode runs out before the planned end, and ends the run early. */
    | 'rows-limited'
    | 'generator-problem'
  detail: Record<string, string | number | boolean | null>
}

/** Result of one threshold. */
export interface ThresholdResult {
  /** Canonical form, e.g. `p99<200ms`. */
  expression: string
  value: number | null
  unit: 'ms' | '%' | CountUnit
  ok: boolean
  /** Since when it has been failing, in ms since the start of the run; null if it is met. */
  failingSinceMs: number | null
  /**
   * A bound, not a measurement: without the delay that the generators caused, the value lies between this and `value`.
   * Set only if the bound would change `ok`.
   */
  withoutDelay?: number | null
  /** Set during the run if the threshold demands a minimum that is not reached yet. */
  pending?: true
  /** For a threshold on failed iterations with several requests: the share of failed requests, in %. */
  failedRequests?: number
  /** What the value counts beyond the run's figure: requests of `setup()` and `teardown()`, or steps without one. */
  includes?: 'setup' | 'unsent'
  /** For a threshold on each transaction: the one that has this value. */
  worst?: Part
  /** For a threshold on every window: the one that has this value, in ms since the start of the run. */
  window?: Window
  /** For a time that the run as a whole meets: the transactions and scenarios that miss it, the slowest first. */
  missedBy?: (Part & { value: number | null })[]
}

/** Failures with the same cause. */
export interface ErrorGroup extends ErrorTally {
  /** In ms since the start of the run. */
  firstAtMs: number
  /** One for each answer, the most frequent first. */
  samples: ErrorSample[]
}

/** Results of one step over the whole run, or of one transaction in the flow of the task. Transactions follow all steps. */
export interface StepResult {
  name: string
  /** Set for a transaction: `requests` and `failed` count how often it was executed. */
  transaction?: true
  /** Set for a transaction whose `responseTime` runs from its start to its end. All other times exclude pauses. */
  includesPauses?: true
  /** The innermost transaction around it, if that is always the same one. */
  within?: string
  /** Requests of the step that ended, including failed ones. */
  requests: number
  /** `requests` per second, divided by the same time as those of the run. For a scenario, its achieved rate. */
  perSecond?: number
  /** Includes lost connections, so it can exceed `requests` if they were opened in the warm-up. */
  failed: number
  /** Requests that were refused, so that `retry` or `relogin` repeats them. They have neither failed nor succeeded. */
  retried?: number
  /** The part of `requests` and `failed` that had no request, because code threw or a value was missing. */
  unsent?: number
  /** Missing until a request has ended. For a transaction, it counts executions. */
  goodput?: Goodput
  /** Measured from the instant at which the step was due. */
  responseTime: Distribution
  /** Measured from the actual send. */
  serviceTime: Distribution
  /** p5, p10, … p95 of the response time in ms, for comparisons. Missing during the run. */
  percentiles?: number[]
  /** Number of responses by status. Missing for transactions. */
  statusCodes?: Record<string, number>
  /** Missing if all times have the same status. */
  responseTimeByStatus?: Record<string, Distribution>
  /** Only for a step or a scenario that has streams or holds connections. */
  stream?: StreamResult
}

/**
 * Result of a metric that a script has created, or of `iteration_duration`: the time of whole iterations with their
 * pauses. Values are null if nothing was recorded.
 */
export type MetricResult = { name: string; lacks?: MetricGap } & (
  | { type: 'counter'; count: number; perSecond: number }
  /** `value`: the latest one. */
  | { type: 'gauge'; value: number; min: number; max: number }
  /** `passed`: how many values were not 0. */
  | { type: 'rate'; passed: number; total: number }
  /**
   * `histogram`: all values (`encode` in `value-histogram.ts`, as base64). Only for a task with custom metrics, to add the values
   * of `setup()` and `teardown()` after the run, and to compute other percentiles.
   */
  | ({ type: 'trend'; unit: 'ms' | ''; count: number; histogram?: string } & Omit<Distribution, 'unit'>)
)

/**
 * The requests of a script under the names of k6's metrics, such as `http_reqs{name:login}`. Those of `setup()` and
 * `teardown()` can be added after the run, and any percentile can be computed.
 */
export interface RequestMetrics {
  /** `http_req_failed` counts the failed ones of all `ended` requests. */
  counts: Record<string, number>
  /** Histograms (`encode` in `histogram.ts`, as base64). */
  times: Record<string, string>
}

/** Accounts for every iteration: planned = started + dropped + lost, and started = completed + cancelled. */
export interface Ledger {
  /** Iterations due according to the load profile; in the closed model those that were started. Also `CarriedOver`. */
  planned: number
  started: number
  /** Due but not started, because too many were waiting already or the run was stopped first. */
  dropped: number
  /** Due but not executed by any node, or in progress on a node that died. */
  lost: number
  /** Ended with a response or an error, including failed ones. */
  completed: number
  failed: number
  /** Cancelled at the end of the grace period after a stop. */
  cancelled: number
}

/** The result file `stampede.summary/1`, exactly as `--json` writes it. */
export interface Summary extends WithLog, WithTracing {
  schema: 'stampede.summary/1'
  version: string
  run: {
    id: string
    taskId: string
    name: string
    target: string
    method: string
    /** Set if the first step is no part of the iterations. Comparisons need it. */
    firstStep?: { target: string; method: string }
    startedAt: string
    endedAt: string
    durationMs: number
    lane: string
    model: 'open' | 'closed'
    /** The highest number of virtual users that the run has reached; missing in the open model. */
    users?: number | undefined
    /**
     * The corners of the planned virtual users or target rate, `[[ms, level], …]`, with all changes during the run. Missing
     * for a run with scenarios, which have their own.
     */
    plan?: [number, number][] | undefined
    /** When the load had begun and its warm-up was over, ms of the run. Missing if that is its start. */
    measuredFromMs?: number | undefined
    /** Name of the environment in which the task was executed, if any. */
    environment?: string | undefined
    /** The profile and the factor with which the run was started, if any. */
    profile?: ProfileName | undefined
    scale?: number | undefined
    /** The servers of the task's requests, or those that a script has reached. */
    servers?: string[] | undefined
    /** In a cluster: the name of the machine on which the run has stayed, because the servers are its own. */
    machine?: string | undefined
    /** What the tags of the task call the tested release. */
    release?: string | undefined
    /** Those of the task, by which comparisons judge this run. */
    tolerances?: string[] | undefined
  }
  status: 'finished' | 'aborted' | 'failed'
  verdict: Verdict
  /** Explanation of the verdict, one sentence in English. */
  reason: string
  /** The same sentence in a form that can be translated. */
  sentence: MessageData
  /** How the run ended, with its warnings. */
  ending: Ending
  /** Describes an inconsistency in the ledger; null if it balances. */
  imbalance: string | null
  ledger: Ledger
  /** `succeeded` and `failed` count iterations; `sent` and `perSecond` count requests, each once. */
  requests: { sent: number; succeeded: number; failed: number; perSecond: number } & RareCounts
  /** Failed iterations in which a request got no response. */
  unanswered?: number
  /** Missing if no request has ended. */
  goodput?: Goodput
  /** Iterations per second. `achieved` counts only answered ones. */
  rate: { target: number | null; achieved: number; shownPer?: 'm' | 'h' }
  responseTime: Distribution
  /** Set if the response times are those of whole iterations with their pauses, instead of single requests. */
  timesIterations?: true
  /** Histogram of all response times (`encode` in `histogram.ts`, as base64), for percentiles that are not listed. */
  histogram?: string
  serviceTime: Distribution
  scheduleLag: Distribution
  /** How much of these percentiles of the response time may be delay caused by the generators, ms. */
  generatorDelay?: Record<'p50' | 'p90' | 'p95' | 'p99', number>
  phases: { dns: Distribution; connect: Distribution; tls: Distribution; firstByte: Distribution }
  bytes: { sent: number; received: number }
  statusCodes: Record<string, number>
  /**
   * By status (`200`), and by class (`2xx`) if several of its statuses occurred. Missing if no response had a status.
   */
  responseTimeByStatus?: Record<string, Distribution>
  errors: ErrorGroup[]
  /**
   * `isDefault`: the task has not written it. Only checks of a script's `setup()` and
   * `teardown()` have `groups`: their groups are not among the `steps`.
   */
  checks: { expression: string; passed: number; failed: number; isDefault?: true; groups?: string[] }[]
  thresholds: ThresholdResult[]
  /**
   * Only for streamed responses, which consist of SSE events, chunks or gRPC messages. `firstChunk`: from the actual
   * send to the first of them; `gap`: between consecutive ones.
   */
  stream?: StreamResult
  /** For a task without steps, the only element is the task itself. For a script: its requests by name, and its groups. */
  steps: StepResult[]
  /** Only for a task with steps or a script. */
  metrics?: MetricResult[]
  /** Only for a script. Unlike the other fields, it includes the requests of `setup()` and `teardown()`. */
  requestMetrics?: RequestMetrics
  nodes: {
    id: string
    name: string
    /** Its part of the iterations that the nodes have started in the whole run, 0–1. */
    share: number
    started: number
    completed: number
    /** Its part of `requests.sent`, and its requests of the warm-up, if any. */
    requests?: number
    warmupRequests?: number
    /** Further attempts of these requests (`resent` and `challenges`), if any. Each has a line in the request log. */
    repeats?: number
    /** Each machine has its own queues. */
    queues?: RareCounts['queues']
    cpuPercent: number
    loopLagMsP99: number
    lostAtMs: number | null
    /** When it had handed over its load and left the run. Missing if it stayed, or came back. */
    drainedAtMs?: number
  }[]
  /** `ok` is false if a generator had a lasting problem, or its delay puts the result in doubt. */
  health: { ok: boolean; problems: HealthRange[] }
  events: RunEvent[]
  points: Point[]
  /** For a task with scenarios: the result of each, in the order of the task. `steps` has one row for each of them. */
  scenarios?: ScenarioSummary[]
  /** Only for a run on a cluster with a request log: what each of its files holds. */
  requestLog?: LoggedLines[]
  /** Only if the task has monitors. */
  monitoring?: Monitoring | undefined
  /** Only if there is a load curve or a finding. */
  diagnosis?: Diagnosis | undefined
}

export type SummaryWithoutPoints = Omit<Summary, 'points'>

/** Result of one scenario. Its per-second results are stored in `steps` of the run's points. */
export interface ScenarioSummary extends Omit<Summary, 'schema' | 'version' | 'points' | 'nodes' | 'scenarios'> {
  name: string
}
