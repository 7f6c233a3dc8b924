import { isOfK6 } from '../../../task/thresholds/k6-metrics.ts'
import type { Tally } from '../../sample.ts'
import type { MetricPoint, Point } from '../../summary.ts'
import { shownStat } from './metric-results.ts'
import { MetricTotals, type MetricTotal } from './metric-totals.ts'

/** Every second is stored and sent, so it lists only this many metrics. Totals and thresholds have all. */
export const MAX_METRICS_PER_POINT = 20

/** Adds the custom metrics of a tally. Those that k6 itself measures have other charts. */
export function addCharted(totals: MetricTotals, { metrics }: Pick<Tally, 'metrics'>): void {
  if (metrics !== undefined) totals.addAll({ metrics: metrics.filter(({ name }) => !isOfK6(name)) })
}

/** Written names come before computed ones. The order does not depend on which value came first. */
export function metricsOfPoint(totals: MetricTotals): Pick<Point, 'metrics'> {
  const rank = ({ isComputed, name }: MetricTotal): number => Number(isComputed === true || name.includes('{'))
  const metrics = totals
    .all()
    .sort((a, b) => rank(a) - rank(b) || (a.name < b.name ? -1 : 1))
    .slice(0, MAX_METRICS_PER_POINT)
    .map(pointOf)
  return metrics.length === 0 ? {} : { metrics }
}

/** The same second of several scenarios. */
export function mergedMetrics(parts: readonly Pick<Tally, 'metrics'>[]): Pick<Point, 'metrics'> {
  const totals = new MetricTotals()
  for (const part of parts) totals.addAll(part)
  return metricsOfPoint(totals)
}

function pointOf(metric: MetricTotal): MetricPoint {
  const { name, type, isTime, sum, last, passed, total } = metric
  if (type === 'trend')
    return { name, type: isTime ? 'time' : type, value: shownStat(metric, 50) ?? 0, p95: shownStat(metric, 95) ?? 0 }
  const value = type === 'counter' ? sum : type === 'gauge' ? last : passed / total
  return { name, type, value: Number(value.toPrecision(type === 'rate' ? 4 : 9)) }
}
