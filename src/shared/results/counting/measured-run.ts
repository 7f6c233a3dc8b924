import type { HeldInWarmup } from './open-connections.ts'
import type { RareCounts } from '../rare-counts.ts'
import type { LoadPlan } from '../../task/load/load.ts'
import type { HealthRange } from '../health-ranges.ts'
import type { Histogram } from '../histogram.ts'
import type { HeldBack } from './generator-delay.ts'
import type { NodeTotal } from './node-total.ts'
import type { HoldingLimits } from './reached-limits.ts'
import type { RunTotals } from '../run.ts'
import type { ScriptFailure } from '../sample.ts'
import type { ErrorGroup, Ledger, MetricResult, StepResult, Summary, ThresholdResult } from '../summary.ts'
import type { MeasuredPart } from './measured-parts.ts'
import type { TallyTotal, TimeName } from './tally-total.ts'
import type { PercentileDelays } from './without-delay.ts'
import type { WithLog } from '../run-log.ts'
import type { RunGauges } from './run-gauges.ts'
import type { WithServers } from '../../environments/reached-servers.ts'
import type { RunRates } from './shown-rates.ts'
import type { Absences } from './absent-users.ts'

/** The results of a run that its summary and its live view are created from. */
export interface MeasuredRun {
  readonly load: LoadPlan
  /** Progress of the run in ms: its end, or the end of the last closed second. */
  readonly atMs: number
  readonly ended: boolean
  /** When the run was ordered to stop, in ms since its start; null if it was not. */
  readonly stoppedAtMs: number | null
  ledger(): Ledger
  /** Arrivals executed in excess of those that were due. */
  readonly overload: number
  /** The fraction of the planned virtual-user time that no node executed, 0–1. */
  readonly missingUsers: number
  /** Missing in a run with scenarios, each of which has its own. */
  readonly absences?: Absences
  /**
   * Whether the target completed nearly all iterations as fast as they came due. If arrivals are random or very few,
   * fewer iterations can be due than the target rate suggests.
   */
  readonly keptUp: boolean
  /** Failed iterations in which a request got no response. */
  readonly unanswered: number
  /** Whether nothing was sent, because each iteration of the run, or of one of its scenarios, has failed before. */
  readonly hasFailedUnsent: boolean
  /** Whether iterations were due in the warm-up, but none after it. */
  readonly hasOnlyWarmup: boolean
  readonly openConnections?: { inWarmup: HeldInWarmup }
  /** Results of the whole run so far, without the warm-up. */
  totals(): RunTotals
  /** Results of the last 5 closed seconds, including the warm-up; after the end, those of the whole run. */
  recent(): RunTotals
  /** Rates of the run so far, without the warm-up, rounded for display. */
  rates(): RunRates
  sent(): { requests: number; bytesSent: number; bytesReceived: number } & RareCounts
  time(name: TimeName): Histogram
  /** Groups of failures, the most frequent first. */
  errors(): ErrorGroup[]
  statusCodes(): Record<string, number>
  checks(): Summary['checks']
  thresholds(): ThresholdResult[]
  /** Timing of streamed responses; null if there were none. */
  stream(): Summary['stream'] | null
  steps(): StepResult[]
  /** Metrics that a script has created, and `iteration_duration`; empty if every iteration is a single request. */
  metrics(): MetricResult[]
  /** The values that {@link metrics} and the times by status are computed from. */
  measured(): {
    total: Pick<TallyTotal, 'metrics' | 'times' | 'tracing' | 'counts' | 'carriedOver' | 'steps'>
    parts: readonly MeasuredPart[]
  }
  readonly isScript: boolean
  /** Set when the script has marked the run as failed. */
  readonly scriptFailure: ScriptFailure | null
  readonly log: WithLog
  readonly reached: WithServers
  readonly gauges: RunGauges
  /** How much of the response times may be delay caused by the generators. */
  ownDelay(): PercentileDelays
  /** See `heldBack` in `Evidence`. */
  heldBack(): HeldBack
  /** The limits that held the load back during more than 5 % of the run. */
  holdingLimits(): HoldingLimits
  /** Problems of the generators, ordered by their start. */
  health(): HealthRange[]
  nodes(): ReadonlyMap<string, Readonly<NodeTotal>>
}
