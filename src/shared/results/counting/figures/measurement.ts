import type { WithServers } from '../../../environments/reached-servers.ts'
import type { RateBasis } from '../../../task/load/run-rates.ts'
import type { HealthRange } from '../../health-ranges.ts'
import type { WithLog } from '../../run-log.ts'
import type { ScriptFailure } from '../../sample.ts'
import type { ErrorGroup, Ledger, Summary } from '../../summary.ts'
import type { GeneratorDelay } from '../totals/generator-delay.ts'
import type { MeasuredPart } from '../totals/measured-parts.ts'
import type { NodeTotal } from '../totals/node-total.ts'
import type { HoldingLimits } from '../totals/reached-limits.ts'
import type { RecentFailures } from './recent-failures.ts'
import type { TallyTotal } from '../totals/tally-total.ts'
import type { TimedCheck } from './without-delay.ts'
import type { WindowSlices } from '../totals/window-slices.ts'

/** The counts and histograms of one workload, or of several together. They must not be changed. */
export interface Sums {
  total: TallyTotal
  delay: GeneratorDelay
  /** The steps and transactions, in the order of `total.steps`. */
  parts: readonly MeasuredPart[]
  /** Maximum number of requests of one iteration. */
  maxRequests: number
  timedChecks: readonly TimedCheck[]
}

/** What the nodes have reported about one workload. `RunAggregate` collects it, and `RunFigures` derives from it. */
export interface Measurement {
  readonly sums: Sums
  /** Its load, its progress and the counts that its rates need. It is the same object until anything changes. */
  readonly basis: RateBasis
  readonly slices: WindowSlices
  readonly isScript: boolean
  /** Whether every iteration is a single request. */
  readonly isSingleRequest: boolean
  /** How many of its parts have a row in the results. The others are requests that a threshold names, but code has not sent. */
  readonly listedParts: number
  ledger(): Ledger
  /** Iterations that have begun, and may still end. */
  readonly inProgress: number
  /** Arrivals executed in excess of those that were due. */
  readonly overload: number
  /** The fraction of the planned virtual-user time that no node executed, 0–1. */
  readonly missingUsers: number
  /** Whether iterations were due in the warm-up, but none after it. */
  readonly hasOnlyWarmup: boolean
  /** Groups of failures, the most frequent first. */
  errors(): ErrorGroup[]
  /** The failures of the last 5 closed seconds, as far as they are after `fromMs`. */
  recentFailures(fromMs: number): RecentFailures
  checks(): Summary['checks']
  /** Set when the script has marked the run as failed. */
  readonly scriptFailure: ScriptFailure | null
  readonly log: WithLog
  readonly reached: WithServers
  /** The limits that held the load back during more than 5 % of the run. */
  holdingLimits(): HoldingLimits
  /** Problems of the generators, ordered by their start. */
  health(): HealthRange[]
  nodes(): ReadonlyMap<string, Readonly<NodeTotal>>
}
