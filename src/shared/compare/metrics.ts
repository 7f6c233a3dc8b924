/** The figures of runs that are compared. A separate module, so that reports need not bundle the comparison code. */
export const METRICS = [
  'rate',
  'errors',
  'min',
  'mean',
  'p50',
  'p75',
  'p90',
  'p95',
  'p99',
  'p99.9',
  'p99.99',
  'max',
] as const
export type Metric = (typeof METRICS)[number]

/** The figures of steps and transactions that are compared. */
export const STEP_METRICS: readonly Metric[] = ['errors', 'p50', 'p95', 'p99']

/** What is measured besides response times. `iteration`: the length of visits. `trend.NAME`: a custom trend. */
export type Timing =
  | 'firstText'
  | 'tokensPerSecond'
  | 'tokenGap'
  | 'firstMessage'
  | 'messageGap'
  | 'iteration'
  | `trend.${string}`
export const TIMING_STATS = ['p50', 'p95'] as const

export const HELD_METRICS = ['openConnections', 'lostConnections', 'messagesPerSecond'] as const
/** The figures of streams that are only shown. `answerTokens`: the mean length of the answers of a language model. */
type StreamMetric = (typeof HELD_METRICS)[number] | 'answerTokens'

export function isStreamMetric(metric: RowMetric): metric is StreamMetric {
  return metric === 'answerTokens' || HELD_METRICS.some((one) => one === metric)
}

/** What a row of a comparison is about, such as `p99` or `firstText.p95`. */
export type RowMetric =
  | Metric
  | StreamMetric
  | 'tokensPerSecond.p5'
  | `${Timing}.${(typeof TIMING_STATS)[number]}`
  | `${'counter' | 'rate' | 'gauge'}.${string}.value`

/** The name of the custom counter, rate or gauge of a row; undefined for other rows. */
export function otherMetricOf(metric: RowMetric): string | undefined {
  return /^(?:counter|rate|gauge)\.(.*)\.value$/s.exec(metric)?.[1]
}

/** Null for a figure of the requests. */
export function timingOf(metric: RowMetric): { timing: Timing; stat: Metric } | null {
  const [, timing, stat] = /^(\D.*)\.(p\d+)$/s.exec(metric) ?? []
  return timing === undefined ? null : { timing: timing as Timing, stat: stat as Metric }
}

/** For example 0.95 for `p95`. Null for a figure that is not a percentile. */
export function shareOf(metric: Metric): number | null {
  return metric.startsWith('p') ? Number(metric.slice(1)) / 100 : null
}

export function unitOf(metric: Metric): 'ms' | '/s' | 'share' {
  return metric === 'rate' ? '/s' : metric === 'errors' ? 'share' : 'ms'
}

/**
 * How far a figure may fall within a noise that lets it rise by `noise`. Times vary by a factor in both directions: if
 * twice the time is noise, so is half of it.
 */
export function noiseBelow(unit: 'ms' | '/s' | 'iter/s' | 'share' | '', noise: number): number {
  return unit === 'ms' || unit === '' ? noise / (1 + noise) : noise
}
