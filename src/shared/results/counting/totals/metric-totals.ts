import { MAX_OWN_METRICS, type OwnMetric } from '../../../task/metric-types.ts'
import type { Histogram } from '../../histogram.ts'
import type { MetricGap, MetricTally, Tally } from '../../sample.ts'
import { readValues, ValueHistogram } from '../../value-histogram.ts'

/** Identifies a custom metric. Two metrics with the same name are the same metric. */
export interface MetricKind {
  name: string
  type: MetricTally['type']
  isTime: boolean
  /** Code has computed its name. */
  isComputed?: true | undefined
}

export function kindOfMetric({ name, type }: OwnMetric): MetricKind {
  return { name, type: type === 'time' ? 'trend' : type, isTime: type === 'time' }
}

/** The values of one metric. Which fields are used depends on its type. */
export interface MetricTotal extends MetricKind {
  /** For a counter: the sum of its values. */
  sum: number
  /** For a gauge: its latest value, and when it was recorded, in ms since the start of the run. */
  last: number
  atMs: number
  /** For a gauge: its lowest and its highest value. */
  min: number
  max: number
  /** For a rate: how many values were not 0, and how many there were. */
  passed: number
  total: number
  /** For a trend: all its values. Null for the other types. */
  values: ValueHistogram | null
  lacks?: MetricGap | undefined
}

/**
 * Custom metrics, by name. Used to record them, and to add up what threads and nodes have recorded. Only computed names
 * need a limit: a script cannot create metrics in its iterations.
 */
export class MetricTotals {
  readonly #metrics = new Map<string, MetricTotal>()
  #computed = 0
  #hasRefused = false

  record(kind: MetricKind, value: number, atMs: number): void {
    const metric = this.#totalFor(kind)
    switch (metric?.type) {
      case undefined:
        return
      case 'counter':
        metric.sum += value
        return
      case 'gauge':
        return addGauge(metric, { last: value, atMs, min: value, max: value })
      case 'rate':
        metric.total++
        if (value !== 0) metric.passed++
        return
      case 'trend':
        metric.values?.record(value)
    }
  }

  /** Adds the metrics of a tally. Call {@link verifyMetrics} first, if the tally was received. */
  addAll({ metrics = [] }: Pick<Tally, 'metrics'>): void {
    for (const tally of metrics) {
      const metric = this.#totalFor({ ...tally, isTime: tally.isTime === true })
      if (metric === null) continue
      addTally(metric, tally)
      metric.lacks ??= tally.lacks
    }
  }

  /** Adds the times of a histogram to a metric. `kind` must be a trend of times. */
  addTimes(kind: MetricKind, times: Histogram): void {
    const metric = this.#metrics.get(kind.name) ?? this.#add(kind)
    metric.values?.mergeTimes(times)
  }

  get(name: string): MetricTotal | null {
    return this.#metrics.get(name) ?? null
  }

  /** All metrics, in the order in which they were first recorded. */
  all(): MetricTotal[] {
    return [...this.#metrics.values()]
  }

  /** The metrics in the format of a tally; an empty object if there are none. */
  encoded(): Pick<Tally, 'metrics'> {
    return this.#metrics.size === 0 ? {} : { metrics: this.all().map(encoded) }
  }

  clear(): void {
    this.#metrics.clear()
    this.#computed = 0
    this.#hasRefused = false
  }

  /** Null if values of this kind cannot be added. The metrics that may then lack values are marked. */
  #totalFor(kind: MetricKind): MetricTotal | null {
    const known = this.#metrics.get(kind.name)
    if (known !== undefined) {
      const isSameUnit = known.isTime === kind.isTime || (known.isComputed ?? kind.isComputed) === undefined
      if (known.type === kind.type && isSameUnit) return known
      known.lacks = 'type'
      return null
    }
    if (kind.isComputed === undefined || this.#computed < MAX_OWN_METRICS) return this.#add(kind)
    // Other threads and seconds keep other names, so each computed one can be affected.
    if (!this.#hasRefused) for (const one of this.#metrics.values()) if (one.isComputed) one.lacks ??= 'names'
    this.#hasRefused = true
    return null
  }

  #add({ name, type, isTime, isComputed }: MetricKind): MetricTotal {
    if (isComputed) this.#computed++
    const metric: MetricTotal = {
      name,
      type,
      isTime,
      ...(isComputed && { isComputed }),
      sum: 0,
      last: 0,
      atMs: -Infinity,
      min: Infinity,
      max: -Infinity,
      passed: 0,
      total: 0,
      values: type === 'trend' ? new ValueHistogram() : null,
    }
    this.#metrics.set(name, metric)
    return metric
  }
}

/** Throws AppError `bad-input` for a damaged histogram. */
export function verifyMetrics({ metrics = [] }: Pick<Tally, 'metrics'>): void {
  for (const metric of metrics) if (metric.type === 'trend') readValues(metric.values)
}

function addTally(metric: MetricTotal, tally: MetricTally): void {
  switch (tally.type) {
    case 'counter':
      metric.sum += tally.sum
      return
    case 'gauge':
      return addGauge(metric, tally)
    case 'rate':
      metric.passed += tally.passed
      metric.total += tally.total
      return
    case 'trend':
      metric.values?.mergeEncoded(tally.values)
  }
}

function addGauge(metric: MetricTotal, { last, atMs, min, max }: Pick<MetricTotal, 'last' | 'atMs' | 'min' | 'max'>) {
  if (atMs >= metric.atMs) {
    metric.last = last
    metric.atMs = atMs
  }
  metric.min = Math.min(metric.min, min)
  metric.max = Math.max(metric.max, max)
}

function encoded({ name, type, isTime, isComputed, lacks, ...metric }: MetricTotal): MetricTally {
  const common = { name, ...(isTime ? { isTime } : {}), ...(isComputed && { isComputed }), ...(lacks && { lacks }) }
  switch (type) {
    case 'counter':
      return { ...common, type, sum: metric.sum }
    case 'gauge':
      return { ...common, type, last: metric.last, atMs: metric.atMs, min: metric.min, max: metric.max }
    case 'rate':
      return { ...common, type, passed: metric.passed, total: metric.total }
    case 'trend':
      return { ...common, type, values: metric.values!.encode() }
  }
}
