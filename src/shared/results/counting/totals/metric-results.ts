import { significant } from '../../../format.ts'
import type { MetricFigures, Stat } from '../../../task/thresholds/threshold.ts'
import type { MetricTotal } from './metric-totals.ts'
import type { MetricResult } from '../../summary.ts'
import { isOfK6 } from '../../../task/thresholds/k6-metrics.ts'

/** The result of a custom metric. @param seconds duration of the run without the warm-up. */
export function metricResult(metric: MetricTotal, seconds: number): MetricResult {
  return { ...resultOfValues(metric, seconds), ...(metric.lacks && { lacks: metric.lacks }) }
}

function resultOfValues(metric: MetricTotal, seconds: number): MetricResult {
  const { name, type, isTime, sum, last, min, max, passed, total } = metric
  switch (type) {
    case 'counter':
      return { name, type, count: exactly(sum), perSecond: seconds > 0 ? exactly(sum / seconds) : 0 }
    case 'gauge':
      return { name, type, value: exactly(last), min: exactly(min), max: exactly(max) }
    case 'rate':
      return { name, type, passed, total }
    case 'trend': {
      const values = metric.values!
      const shown = (stat: Stat): number | null => shownStat(metric, stat)
      return {
        name,
        type,
        unit: isTime ? 'ms' : '',
        count: values.count,
        min: shown('min'),
        mean: shown('mean'),
        p50: shown(50),
        p75: shown(75),
        p90: shown(90),
        p95: shown(95),
        p99: shown(99),
        'p99.9': shown(99.9),
        'p99.99': shown(99.99),
        max: shown('max'),
      }
    }
  }
}

/** The unrounded values of a metric, for thresholds. One that lacks values has none. */
export function metricFigures(metric: MetricTotal, seconds: number): MetricFigures {
  const { type, isTime, sum, last, passed, total, lacks } = metric
  const unit = type === 'trend' && isTime ? 'ms' : ''
  if (lacks !== undefined) return { unit, stat: () => null, figure: () => null }
  return {
    unit,
    stat: (stat) => statOf(metric, stat),
    figure(name) {
      if (name === 'value') return type === 'gauge' ? last : null
      if (name === 'count') return type === 'counter' ? sum : null
      if (type === 'counter') return seconds > 0 ? sum / seconds : null
      return type === 'rate' && total > 0 ? passed / total : null
    },
  }
}

/** A statistic of a trend, rounded for display. */
export function shownStat(metric: Pick<MetricTotal, 'name' | 'isTime' | 'values'>, stat: Stat): number | null {
  const value = statOf(metric, stat)
  return metric.isTime ? significant(value) : exactly(value)
}

/**
 * As in k6, a percentile of a script's own trend is interpolated between two values. Built-in metrics use the nearest
 * rank, so that they agree with the response times in the results.
 */
function statOf({ name, values }: Pick<MetricTotal, 'name' | 'values'>, stat: Stat): number | null {
  if (values === null || values.count === 0) return null
  if (typeof stat !== 'number') return values[stat]
  if (isOfK6(name)) return values.percentile(stat)
  const place = (stat / 100) * (values.count - 1)
  const at = (index: number): number => values.percentile(((index + 1) * 100) / values.count)!
  const below = at(Math.floor(place))
  return below + (at(Math.ceil(place)) - below) * (place % 1)
}

/** Rounds away floating-point errors. Keeps 9 digits, because sizes and prices need more than times do. */
function exactly(value: number): number
function exactly(value: number | null): number | null
function exactly(value: number | null): number | null {
  return value === null ? null : Number(value.toPrecision(9))
}
