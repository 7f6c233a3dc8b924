import { shownMs } from '../../shared/results/counting/totals/time-figures.ts'
import { shownStat } from '../../shared/results/counting/totals/metric-results.ts'
import { requestTimes } from '../../shared/results/counting/figures/request-metrics.ts'
import type { Summary } from '../../shared/results/summary.ts'
import { ValueHistogram } from '../../shared/results/value-histogram.ts'
import { typeOfK6Metric } from '../../shared/task/thresholds/k6-metrics.ts'
import { withoutScenario, withScenario } from '../../shared/task/thresholds/scenario-thresholds.ts'
import { parseTaggedMetric } from '../../shared/task/thresholds/tagged-metric.ts'
import { parseStat, type Stat } from '../../shared/task/thresholds/threshold.ts'
import { canonical, convertedCondition, writtenThresholds } from '../../shared/task/thresholds/written-thresholds.ts'
import { hasSeparateHttp, HTTP_METRICS } from '../../shared/task/thresholds/http-metrics.ts'

/** Adapts the metrics of a k6 summary to a script: its statistics, and the names of its thresholds. */

export interface K6Metric {
  type: string
  contains?: string
  values: Record<string, number>
  thresholds?: Record<string, { ok: boolean }>
}
type Metrics = Record<string, K6Metric>
type Results = Pick<Summary, 'metrics' | 'requestMetrics'>

/**
 * Computes values from the stored histograms and counts, which include `setup()` and `teardown()`.
 * @param stats the option `summaryTrendStats`. Without it, a trend keeps the statistics that it has.
 */
export function withScriptValues(metrics: Metrics, results: Results, seconds: number, stats?: string[]): Metrics {
  const { ended = 0, ...counts } = results.requestMetrics?.counts ?? {}
  const valuesOf = (name: string, { type, values }: K6Metric): K6Metric['values'] => {
    if (type === 'trend') return trendValues(name, values, results, stats ?? Object.keys(values))
    const count = Object.hasOwn(counts, name) && !isSeparate(name, results) ? counts[name]! : null
    if (type === 'counter') return { count: count ?? values['count']!, rate: (count ?? values['count']!) / seconds }
    return count === null ? values : { rate: count / Math.max(1, ended), passes: count, fails: ended - count }
  }
  return Object.fromEntries(
    Object.entries(metrics).map(([name, one]) => [name, { ...one, values: valuesOf(name, one) }]),
  )
}

function isSeparate(name: string, { metrics }: Results): boolean {
  return HTTP_METRICS.includes(name) && hasSeparateHttp(metrics)
}

function trendValues(name: string, known: K6Metric['values'], results: Results, stats: string[]): K6Metric['values'] {
  const stored = storedTrend(name, results)
  const entries = stats.flatMap((key): [string, number][] => {
    const stat = key === 'p(0)' ? 'min' : parseStat(key)
    const computed = stat === null ? stored?.count : stored?.stat(stat)
    const value = computed ?? known[key] ?? (stored !== null || known['count'] === 0 ? 0 : null)
    return value === null ? [] : [[key, value]]
  })
  return Object.fromEntries(entries)
}

function storedTrend(name: string, results: Results): { count: number; stat(stat: Stat): number | null } | null {
  const own = results.metrics?.find((metric) => metric.name === name)
  if (own?.type === 'trend' && own.histogram !== undefined) {
    const values = new ValueHistogram()
    values.mergeEncoded(Uint8Array.fromBase64(own.histogram))
    return { count: values.count, stat: (stat) => shownStat({ name, isTime: own.unit === 'ms', values }, stat) }
  }
  const times = isSeparate(name, results) ? null : requestTimes(results.requestMetrics, name)
  return times && { count: times.count, stat: (stat) => shownMs(times, stat) }
}

/**
 * Names thresholds and their metrics as the script does: `p(95)<500` instead of `p95<500ms`. Those from flags keep their
 * names. Each metric that the script names exists, even without values.
 * @param only the name of the scenario, if the run had a single one.
 */
export function withWrittenNames(metrics: Metrics, thresholds: unknown, only: string | null): Metrics {
  const others = structuredClone(metrics)
  const named = writtenThresholds(thresholds).map(([written, conditions]) => {
    const sources = ourNames(written, only).filter((name) => Object.hasOwn(metrics, name))
    const results = sources.flatMap((name) =>
      Object.entries(metrics[name]!.thresholds ?? {}).map(([key, { ok }]) => ({ name, key, ok })),
    )
    const judged = conditions.flatMap((condition): [string, { ok: boolean }][] => {
      // One condition can become two thresholds: `count==4` becomes `count>=4` and `count<=4`.
      const ours = [written, withoutScenario(written).metric].flatMap((name) => convertedCondition(name, condition))
      const own = results.filter(({ key }) => ours.includes(canonical(key)))
      for (const { name, key } of own) delete others[name]!.thresholds![key]
      return own.length === 0 ? [] : [[condition.expression, { ok: own.every(({ ok }) => ok) }]]
    })
    return { written, judged, metric: sources[0] === undefined ? unmeasured(written, metrics) : metrics[sources[0]]! }
  })
  for (const { written, judged, metric } of named)
    others[written] = { ...metric, thresholds: { ...others[written]?.thresholds, ...Object.fromEntries(judged) } }
  for (const metric of Object.values(others))
    if (Object.keys(metric.thresholds ?? {}).length === 0) delete metric.thresholds
  return others
}

/** The names that the results can have for a metric of the script. */
function ourNames(written: string, only: string | null): string[] {
  const usual = (name: string): string => parseTaggedMetric(name)?.name ?? name
  const { metric, scenario } = withoutScenario(written)
  if (scenario === null) return [usual(written)]
  return [usual(written), scenario === only ? usual(metric) : withScenario(usual(metric), scenario)]
}

function unmeasured(written: string, metrics: Metrics): K6Metric {
  const parent = written.replace(/\{.*/s, '').trim()
  const alike = { trend: 'http_req_duration', counter: 'http_reqs', rate: 'http_req_failed' }[typeOfK6Metric(parent)]
  const model = metrics[Object.hasOwn(metrics, parent) ? parent : alike]!
  return { ...model, values: Object.fromEntries(Object.keys(model.values).map((key) => [key, 0])) }
}
