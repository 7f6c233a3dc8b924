import type { OtherReading, OtherSeries } from '../../shared/results/monitoring.ts'
import { failureRank, labelledSeriesName } from '../../shared/results/counting/series/series-names.ts'
import type { Labels } from './exporters/raw-series.ts'
import { MAX_OTHER_SERIES } from './limits.ts'
import { plainSubject } from './plain-subject.ts'
import { advance, labelsKey, type Tracked } from './rate-tracker.ts'
import type { MetricSample, Scrape } from './samples.ts'

/**
 * Turns all samples of a monitor into figures that may be numbers of waiting or failed requests, without knowing the
 * exporter: gauges as they are, time counters as seconds per second, and counters of failures as events per second.
 */

/** One figure of a sample. It gets its index with its first value other than 0. */
interface Figure extends OtherSeries {
  index: number
  /** Undefined for the value of a gauge; otherwise what the rate is multiplied by. */
  factor?: number
}

interface Sample {
  labels: Labels
  figures: Figure[]
  last?: Tracked
  /** A sample without a type is taken for a counter until it has fallen. */
  awaitsFall: boolean
}

interface Metric {
  samples: Map<string, Sample>
  inOrder: Sample[]
  /** The sums of a time counter over its labels, one for each unit. */
  sums: Figure[]
}

const NEVER = /^node_cpu_|_(?:bucket|created|info)$|bytes|^go_(?:memstats|gc)_|^promhttp_|^scrape_/
const TIME = /seconds|duration|latency|(?<!run|real)time(?!_?out|s_|r)|millis|_ms(?:_|$)|nanos|micros/
const NO_WAIT = /cpu|idle|uptime|timestamp|_gc_|scrape|_count$|_calls_total$/
/** Limits, records, rates and spare capacity. */
const NO_COUNT =
  /(?<![a-z])(?:max(?:imum)?|min|limit|peak|high|highest|capacity|rate|ratio|percent|avg|average|mean|idle|free|available|unused|memory|heap|quantile|version|up)(?![a-z])/
/** Without a type, these are gauges. */
const PRESENT =
  /current|running|in_?flight|in_?progress|active|pending|waiting|backlog|busy|queue_(?:size|length|depth)/
const UNITS: [RegExp, number][] = [
  [/millis|_ms(?:_|$)|msec/, 1e-3],
  [/micros|_us(?:_|$)|usec/, 1e-6],
  [/nanos|_ns(?:_|$)/, 1e-9],
  [/seconds|_secs?(?:_|$)/, 1],
]

/** Whether the samples of this name are worth reading. */
export function mayBeOther(name: string): boolean {
  return !NEVER.test(name)
}

export class OtherSeriesReader {
  readonly #metrics = new Map<string, Metric>()
  #samples = 0
  #count = 0
  #hasSeries = false
  #isPartial = false
  /** The figures that have got their index since the last reading was taken. */
  #added: Figure[] = []
  #values = new Float32Array(0)

  read({ samples, types, at, isPartial = false }: Scrape): void {
    this.#isPartial ||= isPartial
    this.#values = new Float32Array(Math.min(MAX_OTHER_SERIES, 2 * this.#count + 256)).fill(NaN)
    for (const [name, named] of samples) {
      const metric = this.#metricOf(name, types)
      if (metric === undefined) continue
      let total = NaN
      for (let i = 0; i < named.length; i++) {
        const sample = named[i]!
        // The parser reuses its objects of labels, and the order of the samples usually stays.
        const state =
          metric.inOrder[i]?.labels === sample.labels ? metric.inOrder[i] : this.#find(metric, name, sample, types)
        if (state === undefined) continue
        metric.inOrder[i] = state
        const rate = state.figures.length === 0 ? NaN : this.#readSample(state, sample, at)
        if (!Number.isNaN(rate)) total = (total || 0) + rate
      }
      if (named.length > 1) for (const sum of metric.sums) this.#set(sum, total * sum.factor!)
    }
  }

  /** The values of the last scrape. The caller must pass each reading on, because it names a series only once. */
  take(): OtherReading {
    const added = this.#added.map(({ name, subject, unit }) => ({ name, subject, unit }))
    this.#added = []
    const isPartial = this.#isPartial || this.#count >= MAX_OTHER_SERIES || this.#samples >= 2 * MAX_OTHER_SERIES
    return { hasSeries: this.#hasSeries, isPartial, added, values: this.#values.slice(0, this.#count) }
  }

  #metricOf(name: string, types: Scrape['types']): Metric | undefined {
    const known = this.#metrics.get(name)
    if (known !== undefined || this.#samples >= 2 * MAX_OTHER_SERIES || !/^[\w:.]{1,200}$/.test(name)) return known
    if (!mayBeOther(name)) return undefined
    const isTime = kindOf(name, types) !== 'gauge' && isTimeCounter(name)
    const metric = {
      samples: new Map(),
      inOrder: [],
      sums: isTime ? timeFigures(name, '', (rate) => `sum(${rate})`) : [],
    }
    this.#samples++
    this.#metrics.set(name, metric)
    return metric
  }

  #find(metric: Metric, name: string, { labels }: MetricSample, types: Scrape['types']): Sample | undefined {
    const key = labelsKey(labels)
    if (!metric.samples.has(key) && this.#samples++ < 2 * MAX_OTHER_SERIES)
      metric.samples.set(key, { labels, ...figuresOf(name, labels, types) })
    const state = metric.samples.get(key)
    if (state !== undefined) state.labels = labels
    return state
  }

  /** Returns the rate of the sample, if it is needed. */
  #readSample(state: Sample, sample: MetricSample, at: number): number {
    const { figures, last } = state
    if (state.awaitsFall && sample.value < (last?.value ?? -Infinity)) state.awaitsFall = false
    if (state.awaitsFall || figures[0]!.factor !== undefined) state.last = advance(last, sample, at)
    const rate = state.last?.rate ?? NaN
    for (const figure of figures)
      if (figure.factor !== undefined) this.#set(figure, rate * figure.factor)
      else if (!state.awaitsFall) this.#set(figure, sample.value)
    return rate
  }

  #set(figure: Figure, value: number): void {
    this.#hasSeries = true
    if (figure.index < 0) {
      if (!(value > 0) || this.#count >= MAX_OTHER_SERIES) return
      figure.index = this.#count++
      this.#added.push(figure)
    }
    if (figure.index >= this.#values.length) {
      const larger = new Float32Array(2 * this.#values.length).fill(NaN)
      larger.set(this.#values)
      this.#values = larger
    }
    this.#values[figure.index] = value
  }
}

function figuresOf(name: string, labels: Labels, types: Scrape['types']): Pick<Sample, 'figures' | 'awaitsFall'> {
  const kind = kindOf(name, types)
  const subject = subjectOf(labels)
  const text = labelledSeriesName({ name, subject })
  const lower = name.toLowerCase()
  if (kind !== 'gauge' && isTimeCounter(name)) return { figures: timeFigures(name, subject), awaitsFall: false }
  const figures: Figure[] = []
  if (kind !== 'gauge' && !name.endsWith('_sum') && failureRank(text) !== null)
    figures.push({ name: `rate(${name})`, subject, unit: '/s', index: -1, factor: 1 })
  if (kind !== 'counter' && !TIME.test(lower) && !NO_COUNT.test(text.toLowerCase()))
    figures.push({ name, subject, unit: '', index: -1 })
  return { figures, awaitsFall: kind === 'untyped' }
}

function kindOf(name: string, types: Scrape['types']): 'gauge' | 'counter' | 'untyped' {
  const type = types.get(name)
  if (type === 'gauge' || type === 'counter') return type
  // The quantiles of a summary have the name of the metric.
  if (type === 'summary' || /_(?:total|sum)$/.test(name)) return 'counter'
  if (name.endsWith('_count') && types.has(name.slice(0, -'_count'.length))) return 'counter'
  return PRESENT.test(name) ? 'gauge' : 'untyped'
}

function isTimeCounter(name: string): boolean {
  const lower = name.toLowerCase()
  return TIME.test(lower) && !NO_WAIT.test(lower) && /_(?:total|sum)$|time$/.test(lower)
}

/** A name without a unit may be in seconds or in milliseconds. The number of waiting requests will tell. */
function timeFigures(name: string, subject: string, wrap = (rate: string): string => rate): Figure[] {
  const known = UNITS.find(([pattern]) => pattern.test(name.toLowerCase()))?.[1]
  return (known === undefined ? [1, 1e-3] : [known]).map((factor) => ({
    name: `${wrap(`rate(${name})`)}${factor === 1 ? '' : ` / ${Math.round(1 / factor)}`}`,
    subject,
    unit: '',
    index: -1,
    factor,
  }))
}

/** Leaves out the labels that name the instrumentation, and the parameters of URLs, which may be secrets. */
function subjectOf(labels: Labels): string {
  return plainSubject(
    Object.entries(labels)
      .filter(([label]) => !label.startsWith('otel_scope_'))
      .map(([label, value]) => `${label}="${value.replace(/\?.*/s, '').replace(/\/\/[^/@]*@/, '//')}"`)
      .join(','),
  )
}
