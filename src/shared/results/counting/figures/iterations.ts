import { unitPer, type RateUnit, type ShownUnit } from '../../../format.ts'
import { ITERATION_DURATION as NAME } from '../../../task/thresholds/k6-metrics.ts'
import type { MetricKind } from '../totals/metric-totals.ts'
import type { RunTotals } from '../../run.ts'
import type { Summary } from '../../summary.ts'

/**
 * The metric for the duration of whole iterations, including pauses, named as in k6. It is measured only if an
 * iteration can send several requests, because response times then cover single requests.
 */
export const ITERATION_DURATION: MetricKind = { name: NAME, type: 'trend', isTime: true }

/** The unit of the rates in a summary: `iter/s` if an iteration can send several requests. */
export function rateUnitOf({ steps, metrics = [], stream, scenarios }: RateFacts): RateUnit {
  if (scenarios !== undefined) return scenarios.some((one) => rateUnitOf(one) === 'iter/s') ? 'iter/s' : 'req/s'
  if (stream?.held !== undefined) return 'iter/s'
  return steps.length > 1 || metrics.some(({ name }) => name === ITERATION_DURATION.name) ? 'iter/s' : 'req/s'
}

interface RateFacts extends Pick<Summary, 'steps' | 'metrics' | 'stream'> {
  scenarios?: readonly RateFacts[]
}

/** With fewer iterations, a single one changes the share of the target rate by more than a percent. */
const FEW_ITERATIONS = 100

/**
 * The achieved rate as a share of the target rate, for display. Null without a target rate. Also null if rounding
 * explains the difference: 20 per minute for 10 s is 3.33 iterations, and sending 3 should not be shown as 90 %.
 */
export function shareOfTarget({ achieved, target }: Summary['rate'], planned: number): number | null {
  if (target === null || target === 0) return null
  const share = achieved / target
  return planned < FEW_ITERATIONS && Math.abs(share - 1) * planned <= 1 ? null : share
}

/** The rate of requests of a run. For single requests it is the achieved rate, plus redirects. */
export function requestsPerSecond(
  { achieved, seconds, hasSteps }: { achieved: number; seconds: number; hasSteps: boolean },
  { requests, started }: { requests: number; started: number },
): number {
  if (hasSteps) return seconds > 0 ? requests / seconds : 0
  return started === 0 ? achieved : achieved * Math.max(1, requests / started)
}

/** Below this share of the target rate, a run counts as short of its target. */
export const SHORT_OF_TARGET = 0.95

export function isShortOfTarget({ targetRate, achievedRate }: Pick<RunTotals, 'targetRate' | 'achievedRate'>): boolean {
  return targetRate !== null && achievedRate < SHORT_OF_TARGET * targetRate
}

export function unitOfSummary(summary: Parameters<typeof rateUnitOf>[0] & Pick<Summary, 'rate'>): ShownUnit {
  return unitPer(rateUnitOf(summary), summary.rate.shownPer)
}
