import type { TrendTextKey } from '../locales/trend.ts'
import type { Words } from '../locales/words.ts'
import { metricName, metricValue } from './change-text.ts'
import type { Trend, TrendChange, TrendMetric, TrendRun } from './trend.ts'

/** For example `131 ms`, `0.42%` or `990 req/s`. */
export function trendValue(metric: TrendMetric, { values, unit }: Pick<TrendRun, 'values' | 'unit'>): string {
  return figure(metric, values[metric], unit)
}

/**
 * For example `Slower since run 01J9K4AB (release 1.4.2): p95 86.0 ms → 131 ms`.
 * @param nameOf returns the display name of a run, without its release.
 */
export function trendChangeText(
  { metric, verdict, since, from, to }: TrendChange,
  { runs }: Trend,
  nameOf: (run: TrendRun) => string,
  words: Words<TrendTextKey>,
): string {
  const run = runs.find(({ id }) => id === since)
  if (run === undefined) return ''
  const name = nameOf(run)
  const kind =
    metric === 'rate' || metric === 'errors' ? (`trend.${verdict}.${metric}` as const) : (`trend.${verdict}` as const)
  return words(kind, {
    run: run.release === null ? name : words('trend.release', { run: name, release: run.release }),
    figures: words('trend.figures', {
      metric: metricName(metric, words),
      from: figure(metric, from, run.unit),
      to: figure(metric, to, run.unit),
    }),
  })
}

function figure(metric: TrendMetric, value: number | null, unit: TrendRun['unit']): string {
  if (metric === 'rate') return metricValue(unit === 'req/s' ? '/s' : unit, value)
  return metricValue(metric === 'errors' ? 'share' : 'ms', value)
}
