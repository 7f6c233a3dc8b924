import type { CodeDelays } from '../totals/generator-delay.ts'
import type { Text } from '../../../messages/message.ts'
import type { HealthRange } from '../../health-ranges.ts'
import type { Interruption } from '../../interruptions.ts'
import { isShortOfTarget } from './iterations.ts'
import type { HoldingLimits } from '../totals/reached-limits.ts'
import type { RunTotals } from '../../run.ts'
import type { ScriptFailure } from '../../sample.ts'
import type { ErrorGroup, ThresholdResult } from '../../summary.ts'
import type { PercentileDelays } from './without-delay.ts'
import { pausedShare } from './paused.ts'

/** The data from which the verdict of a run is derived. Screens show the same figures. */
export interface Evidence {
  totals: RunTotals
  /** Iterations that are waiting for a connection. */
  queued: number
  thresholds: readonly JudgedThreshold[]
  errors: readonly ErrorGroup[]
  /** Number of responses with any status. */
  responses: number
  /** See `RunFigures`. */
  hasFailedUnsent?: boolean
  /** Problems of the generators; `node` is the display name. */
  health: readonly HealthRange[]
  /** The evaluated part of the run, in ms since its start: from the end of the warm-up until now or the end. */
  fromMs: number
  toMs: number
  /** Iterations that were due but that no node executed, and why. */
  lost: Lost
  /** What has ended the run or taken load from it, the first one first. */
  interruptions: readonly Interruption[]
  /** Iterations executed in excess of those that were due. */
  overload: number
  /** The fraction of the planned virtual-user time that no node executed, 0–1. */
  missingUsers: number
  /** Whether the target completed nearly all iterations as fast as they came due. */
  keptUp: boolean
  /** The highest target rate so far, per second. Missing for virtual users. */
  peakRate?: number | undefined
  /** Missing for several scenarios together. */
  heldInWarmup?: { lost: number; mostOpen: number } | undefined
  /** Set if all iterations began in the warm-up. `data`: name of the data whose unique rows ran out, if that was the reason. */
  endedInWarmup: { data: string | null } | null
  /**
   * Set if the run was stopped because too many iterations failed, otherwise null. Holds the error rate of the last
   * seconds and the limit that it exceeded, both 0–1.
   */
  errorLimit: { errorRate: number; limit: number } | null
  /** The run executes a script. */
  isScript?: boolean
  /** Set if the script has marked the run as failed. */
  scriptFailure?: ScriptFailure | null
  /**
   * `unsent`: arrivals not sent in time because of the generators. `saturated`: arrivals due while their generator was
   * saturated.
   */
  heldBack: CodeDelays
  /** How much of the response times may be delay caused by the generators. */
  ownDelay: PercentileDelays
  /** The limits of the generator that held the load back. */
  limits: HoldingLimits
  /** See `RareCounts`. */
  unsentAtEnd?: number | undefined
  /**
   * The rate limit of the task at which iterations have waited longest. `isBottleneck`: for longer than for all
   * responses, and than half of the run.
   */
  waitedAt?: { name: string; isBottleneck: boolean } | undefined
  /** Describes an inconsistency of the ledger; null if it balances or the run has not ended. */
  imbalance: Text | null
}

/** A threshold that the verdict depends on. */
export interface JudgedThreshold extends ThresholdResult {
  /** Name of the scenario that the threshold applies to; missing if it applies to the whole run. */
  scenario?: string
}

export interface Lost {
  count: number
  /** Whether the rate limits of the nodes add up to less than the target rate. */
  capped: boolean
  /** Each is an iteration that a user who holds connections had begun. */
  areConnectedUsers?: boolean
}

/** Whether the target completed clearly less than was requested. */
export function fallsShort(evidence: Evidence): boolean {
  const { totals, keptUp } = evidence
  // Nothing was asked of the target while the generator was paused.
  const targetRate = totals.targetRate === null ? null : totals.targetRate * (1 - pausedShare(evidence))
  return totals.completed > 0 && !keptUp && isShortOfTarget({ ...totals, targetRate })
}
