import type { Distribution, Summary, ThresholdResult } from '../results/summary.ts'
import { parseThreshold } from '../task/thresholds/threshold-parser.ts'
import { metricOfThreshold } from '../task/thresholds/metric-table.ts'
import { holds } from '../task/thresholds/threshold.ts'
import { seriesThresholdOf } from '../task/thresholds/series-threshold.ts'

const MIN_FAILING_MS = 3000
/** For how long a low rate is put down to slow responses at most, ms. */
const MAX_PATIENCE_MS = 10_000

/**
 * Whether the measurement of a level can end early. A threshold must have failed for some seconds, and not just because
 * of a few bad responses that the rest of `plannedMs` could outweigh.
 * @param isRepresentative whole visits and enough responses are measured. Until then, only a proof counts.
 */
export function hasClearlyFailed(summary: Summary, plannedMs: number, isRepresentative: boolean): boolean {
  const { durationMs } = summary.run
  return [summary, ...(summary.scenarios ?? [])].some((part) =>
    part.thresholds.some(
      (result) =>
        result.withoutDelay === undefined &&
        result.failingSinceMs !== null &&
        durationMs - result.failingSinceMs >= MIN_FAILING_MS &&
        !(canRecover(result, part, durationMs / plannedMs, durationMs) ?? !isRepresentative),
    ),
  )
}

/** A threshold on a monitored series that has no data. Another load would not change that. */
export function unmeasuredSeries({ thresholds }: Pick<Summary, 'thresholds'>): string | undefined {
  return thresholds.find(({ expression, value }) => value === null && seriesThresholdOf(expression) !== null)
    ?.expression
}

/**
 * Whether a failing threshold could be met if all remaining responses were successful and fast. Undefined if the
 * live results do not show that, as for a percentile of one status.
 * @param progress the measured part of the run so far, 0–1.
 */
function canRecover(
  { expression, value, unit, worst }: ThresholdResult,
  { responseTime: totals, steps }: Pick<Summary, 'responseTime' | 'steps'>,
  progress: number,
  measuredMs: number,
): boolean | undefined {
  const parsed = parseThreshold(expression)
  if (!parsed.ok || value === null) return undefined
  const { threshold } = parsed
  const meets = (figure: number): boolean => holds(figure, threshold.operator, threshold.limit)
  // While responses take about as long as the run so far, slower ones may still be on their way.
  if (threshold.metric === 'rate') return measuredMs < Math.min(MAX_PATIENCE_MS, 2 * (totals.max ?? 0)) || undefined
  const metric = metricOfThreshold(threshold)
  if (metric?.kind === 'share' || (unit === '%' && threshold.status !== undefined)) {
    const isLowerBetter = metric?.kind === 'share' ? metric.better === 'lower' : threshold.operator.startsWith('<')
    return meets(isLowerBetter ? value * progress : 100 - (100 - value) * progress)
  }
  // Nothing can undo a maximum or minimum. What the other seconds will bring is unknown.
  if (threshold.metric === 'monitor') return threshold.statistic !== 'max' && threshold.statistic !== 'min'
  if (!('stat' in threshold)) return undefined
  if (threshold.stat === 'mean') return meets(value * progress)
  if (threshold.stat === 'max') return false
  if (threshold.stat === 'min' || threshold.metric !== 'response' || threshold.status !== undefined) return undefined
  const part = worst?.transaction ?? threshold.step
  const times = part === undefined ? totals : steps.find(({ name }) => name === part)?.responseTime
  return times && minSlowPercent(times, meets) * progress < 100 - threshold.stat
}

/** A lower bound for the percentage of responses that were too slow: 10 if p90 misses the limit, and so on. */
function minSlowPercent({ min, p50, p75, p90, p95, p99 }: Distribution, meets: (ms: number) => boolean): number {
  const tails = [
    { ms: min, percent: 100 },
    { ms: p50, percent: 50 },
    { ms: p75, percent: 25 },
    { ms: p90, percent: 10 },
    { ms: p95, percent: 5 },
    { ms: p99, percent: 1 },
  ]
  return tails.find(({ ms }) => ms !== null && !meets(ms))?.percent ?? 0
}
