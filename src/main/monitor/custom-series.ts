import type { MetricSelector } from '../../shared/task/metric-selector.ts'
import { type CustomSeries, ROLES } from '../../shared/task/monitor.ts'
import { type SeriesUnit, type Signal, SIGNALS } from '../../shared/task/signals.ts'
import type { MetricSample, Scrape, SeriesValue } from './samples.ts'
import { type Formula, gauge, highest, mean, observations, rate } from './exporters/formulas.ts'
import type { Labels, Metrics } from './exporters/raw-series.ts'

/** Units that a metric can have in its name, with the factor to our unit. */
const NAMED_UNITS: [pattern: RegExp, unit: SeriesUnit, factor: number][] = [
  [/_bytes_per_second$/, 'bytes/s', 1],
  [/_seconds(_|$)/, 'ms', 1000],
  [/_(milliseconds|millis|ms)(_|$)/, 'ms', 1],
  [/_microseconds(_|$)/, 'ms', 1e-3],
  [/_(nanoseconds|ns)(_|$)/, 'ms', 1e-6],
  [/_bytes(_|$)/, 'bytes', 1],
  [/_ratio$/, 'share', 1],
  [/_percent(age)?$/, 'share', 0.01],
]

function signalOf({ role }: CustomSeries): Signal | undefined {
  return role !== undefined && role in ROLES ? ROLES[role as keyof typeof ROLES] : (role as Signal | undefined)
}

/** Findings rely on the unit of a signal, so a role decides it. */
function wantedUnit(series: CustomSeries): SeriesUnit | undefined {
  const signal = signalOf(series)
  return signal ? SIGNALS[signal] : series.unit
}

function valueOf(series: CustomSeries, subject: string, value: number, unit: SeriesUnit): SeriesValue {
  const signal = signalOf(series)
  return { subject, name: series.name, ...(signal && { signal }), unit, value }
}

/** A time whose unit nothing states is in seconds, as is the convention of Prometheus. */
function defaultFactor(series: CustomSeries): number {
  return wantedUnit(series) === 'ms' && series.unit !== 'ms' ? 1000 : 1
}

/** The series that Prometheus computed for a user's PromQL. The values of their labels are the subjects. */
export function queryValues(series: CustomSeries, results: readonly MetricSample[]): SeriesValue[] {
  const short = results.map(({ labels: { __name__: _, ...labels } }) =>
    labelValues(labels.instance ? { ...labels, job: '' } : labels),
  )
  const subjects = new Set(short).size === short.length ? short : results.map(({ labels }) => labelValues(labels))
  return results.map(({ value }, i) =>
    valueOf(series, subjects[i]!, value * defaultFactor(series), wantedUnit(series) ?? ''),
  )
}

/** Begins with the instance, like the subjects of recognized series. */
function labelValues({ instance, ...others }: Labels): string {
  const sorted = Object.keys(others).sort()
  return [instance, ...sorted.map((label) => others[label])].filter(Boolean).join(' ')
}

const sumBeside = (name: string): string => name.replace(/_count$/, '_sum')

/** A series of the user that is given by a selector. The matching series of an instance are added up. */
export class SelectedSeries {
  readonly names: readonly string[]
  private readonly series: CustomSeries
  private readonly selector: MetricSelector
  private readonly formulas: Record<'gauge' | 'rate' | 'total' | 'mean' | 'observations', Formula>

  constructor(series: CustomSeries, selector: MetricSelector) {
    this.series = series
    this.selector = selector
    this.formulas = {
      gauge: highest('quantile', gauge(selector)),
      rate: rate(selector),
      // OpenMetrics declares a counter without the suffix of its samples.
      total: rate({ ...selector, name: `${selector.name}_total` }),
      mean: mean(selector),
      observations: observations(selector),
    }
    this.names = Object.values(this.formulas)
      .flatMap(({ names }) => names)
      .concat(sumBeside(selector.name))
  }

  read(subject: string, metrics: Metrics, types: Scrape['types']): SeriesValue[] {
    const kind = this.kindOf(metrics, types)
    const value = this.formulas[kind].of(metrics)
    if (value === undefined) return []
    const [unit, factor] = this.conversion(kind)
    return [valueOf(this.series, subject, value * factor, unit)]
  }

  private kindOf(metrics: Metrics, types: Scrape['types']): keyof typeof this.formulas {
    const { name, matchers } = this.selector
    if (matchers.some(({ label }) => label === 'quantile')) return 'gauge'
    if (metrics.has(`${name}_sum`) && metrics.has(`${name}_count`))
      return wantedUnit(this.series) === '/s' ? 'observations' : 'mean'
    if (!metrics.has(name)) return 'total'
    return this.isCounter(metrics, types.get(name)) ? 'rate' : 'gauge'
  }

  /** Prometheus servers give no types. Names such as `pg_locks_count` are gauges, unless there is also a sum. */
  private isCounter(metrics: Metrics, type: string | undefined): boolean {
    const { name } = this.selector
    if (type === 'counter' || type === 'gauge') return type === 'counter'
    if ((type === 'untyped' || type === 'unknown') && wantedUnit(this.series)?.endsWith('/s')) return true
    return name.endsWith('_count') ? metrics.has(sumBeside(name)) : /_(total|sum|bucket)$/.test(name)
  }

  private conversion(kind: keyof typeof this.formulas): [SeriesUnit, number] {
    const { name } = this.selector
    const wanted = wantedUnit(this.series)
    const [, unit, factor = defaultFactor(this.series)] = NAMED_UNITS.find(([pattern]) => pattern.test(name)) ?? []
    if (kind === 'gauge' || kind === 'mean')
      return unit && wanted !== undefined && wanted !== unit ? [wanted, 1] : [wanted ?? unit ?? '', factor]
    if (kind === 'observations' || /_(count|bucket)$/.test(name)) return [wanted ?? '/s', 1]
    if (unit !== 'ms') return [wanted ?? (unit === 'bytes' ? 'bytes/s' : '/s'), 1]
    // A counter of time gives seconds per second.
    return [wanted ?? (name.includes('cpu') ? 'cores' : ''), wanted === 'ms' ? factor : factor / 1000]
  }
}
