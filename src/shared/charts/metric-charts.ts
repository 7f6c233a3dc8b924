import { MAX_METRICS_PER_POINT } from '../results/counting/totals/metric-points.ts'
import type { MetricPoint, Point } from '../results/summary.ts'
import type { MonitoredPoint } from '../results/views/monitored.ts'
import type { OwnMetric, OwnMetricType } from '../task/metric-types.ts'
import type { SeriesUnit } from '../task/signals.ts'
import type { SeriesChart } from './series-charts.ts'

/** Custom metrics over time. They are drawn like the series of the target. */

/** A packed second has no list of values, and reads one at a time. */
export interface MeasuredPoint extends Pick<Point, 'atMs' | 'metrics'> {
  /** Those of all seconds that are packed together. */
  packedMetrics?: { all: readonly OwnMetric[] }
  metricAt?: (name: string, figure: MetricLine) => number | null
}

export type MetricLine = keyof Pick<MetricPoint, 'value' | 'p95'>

const LINES: readonly MetricLine[] = ['value', 'p95']
const UNITS: Record<OwnMetricType, SeriesUnit> = { time: 'ms', trend: '', counter: '/s', rate: 'share', gauge: '' }

/** The first metrics that these seconds have, by name. */
export function metricsIn(points: readonly MeasuredPoint[]): OwnMetric[] {
  const types = new Map<string, OwnMetricType>()
  let last: unknown
  for (const { packedMetrics, metrics = packedMetrics?.all } of points) {
    if (metrics === undefined || metrics === last) continue
    last = metrics
    for (const { name, type } of metrics)
      if (types.size < MAX_METRICS_PER_POINT) types.set(name, types.get(name) ?? type)
  }
  return [...types].map(([name, type]) => ({ name, type })).sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** Each metric has two indexes, see {@link asMonitored}. */
export function metricCharts(metrics: readonly OwnMetric[]): SeriesChart[] {
  return metrics.map(({ name, type }, i) => ({
    key: name,
    title: name,
    monitor: type,
    subject: '',
    unit: UNITS[type],
    lines: (type === 'time' || type === 'trend' ? ['p50', 'p95'] : [name]).map((line, place) => ({
      index: i * LINES.length + place,
      name: line,
      isLimit: false,
    })),
  }))
}

/** The second with the values of the lines of {@link metricCharts}. A counter without values is 0. */
export function asMonitored(point: MeasuredPoint, metrics: readonly OwnMetric[]): MonitoredPoint {
  return {
    atMs: point.atMs,
    monitoredAt(index) {
      const [metric, line] = [metrics[Math.floor(index / LINES.length)], LINES[index % LINES.length]!]
      if (metric === undefined) return null
      const value =
        point.metricAt?.(metric.name, line) ?? point.metrics?.find(({ name }) => name === metric.name)?.[line]
      const mayBeLeftOut = point.metrics?.length === MAX_METRICS_PER_POINT
      return value ?? (metric.type === 'counter' && !mayBeLeftOut ? 0 : null)
    },
  }
}
