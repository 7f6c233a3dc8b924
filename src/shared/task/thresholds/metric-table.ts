import type { metricLabels } from '../../messages/en/threshold-metrics.ts'

/**
 * The metrics that thresholds can use. Parser, judgement, labels, editor, capacity search and k6 summary all read this
 * table. Monitored series and the metrics that a script creates have no rows, because their names come from the task.
 */

/**
 * What a threshold can be limited to, besides the whole run. `step` includes scenarios and the requests of a script.
 * `iteration` is written as `iteration_duration: p95<2s`.
 */
export type MetricScope = 'step' | 'transaction' | 'iteration' | 'status'

/** Which time a count is divided by to get its rate; see `perSecond` in `threshold-watch.ts`. `run`: the whole duration. */
export type RateBasis = 'requests' | 'responses' | 'iterations' | 'succeeded' | 'run'

/** The kind decides how a limit is written. A `time` and a `speed` need a statistic, such as `p95`. */
type Kind =
  | { kind: 'time'; unit: 'ms' }
  | { kind: 'speed'; unit: '' }
  | { kind: 'share'; unit: '%'; better: 'lower' | 'higher' }
  | { kind: 'count'; unit: ''; per: RateBasis }

/** Where the value comes from. The type checker tests these names where they are read. */
type Source =
  /** A field of `StepFigures`. */
  | { ofPart: string; scopes: readonly MetricScope[] }
  /** A figure of `StepFigures.stream`. */
  | { ofStream: string; scopes: readonly ['step'] }
  /** A field of `ThresholdFigures`. */
  | { ofRun: string; scopes: readonly [] }
  /**
   * Any count of a tally, also a rare one, or one that `countReader` derives. It is the same without the delay of the
   * generators, unless `withoutDelay` corrects it. A share divides it by the count `outOf`.
   */
  | { count: string; kind: 'count'; scopes: readonly [] }
  | { count: string; kind: 'share'; outOf: string; scopes: readonly [] }

type Row = Kind &
  Source & {
    /**
     * What a missed limit says. `failures`: iterations have failed. `shortfall`: load was due, but not sent. `load`: more
     * or less was done than expected, so the limit fits only the load for which it was written.
     */
    about: 'speed' | 'failures' | 'shortfall' | 'load' | 'other'
    /** The metric of a k6 summary that shows its thresholds. Null: each of them becomes a gauge. */
    k6Name: string | null
    /** The condition with which the editor begins. */
    initial: readonly [operator: '<' | '>' | '>=', value: string]
  }

const TIME = { kind: 'time', unit: 'ms', about: 'speed', initial: ['<', '200'] } as const
const SHARE = { kind: 'share', unit: '%' } as const
const COUNT = { kind: 'count', unit: '' } as const
const STREAM = { scopes: ['step'], k6Name: null } as const

/** Hints and menus list the metrics in this order. */
export const METRIC_TABLE = {
  response: {
    ...TIME,
    ofPart: 'responseMs',
    scopes: ['step', 'transaction', 'iteration', 'status'],
    k6Name: 'http_req_duration',
  },
  service: { ...TIME, ofPart: 'serviceMs', scopes: ['step', 'transaction'], k6Name: 'stampede_service_time' },
  firstByte: { ...TIME, ofRun: 'firstByteMs', scopes: [], k6Name: 'http_req_waiting' },
  lag: { ...TIME, ofRun: 'lagMs', scopes: [], k6Name: 'stampede_schedule_lag' },
  errors: {
    ...SHARE,
    better: 'lower',
    ofPart: 'errorRate',
    scopes: ['step', 'transaction'],
    about: 'failures',
    k6Name: 'http_req_failed',
    initial: ['<', '1'],
  },
  requests: {
    ...COUNT,
    per: 'requests',
    ofPart: 'requests',
    scopes: ['step', 'transaction', 'status'],
    about: 'load',
    k6Name: 'http_reqs',
    initial: ['>=', '50/s'],
  },
  /** It is limited as a rate, or as a share of all requests. */
  goodput: {
    ...COUNT,
    per: 'responses',
    ofPart: 'good',
    scopes: ['step', 'transaction'],
    about: 'load',
    k6Name: null,
    initial: ['>', '95%'],
  },
  stopped: {
    ...SHARE,
    better: 'lower',
    count: 'stopped',
    outOf: 'begun',
    scopes: [],
    about: 'failures',
    k6Name: null,
    initial: ['<', '1'],
  },
  /** What fails a run of newman. */
  failures: {
    ...COUNT,
    per: 'run',
    count: 'failures',
    scopes: [],
    about: 'failures',
    k6Name: null,
    initial: ['<', '1'],
  },
  rate: {
    ...SHARE,
    better: 'higher',
    ofRun: 'rateOfTarget',
    scopes: [],
    about: 'shortfall',
    k6Name: 'http_reqs',
    initial: ['>=', '95'],
  },
  checks: {
    ...SHARE,
    better: 'higher',
    count: 'passedChecks',
    outOf: 'judgedChecks',
    scopes: [],
    about: 'other',
    k6Name: 'checks',
    initial: ['>', '99'],
  },
  iterations: {
    ...COUNT,
    per: 'iterations',
    count: 'iterations',
    scopes: [],
    about: 'load',
    k6Name: 'iterations',
    initial: ['>=', '50/s'],
  },
  succeeded: {
    ...COUNT,
    per: 'succeeded',
    ofPart: 'succeeded',
    scopes: ['step', 'transaction'],
    about: 'load',
    k6Name: null,
    initial: ['>=', '600/h'],
  },
  dropped: {
    ...COUNT,
    per: 'run',
    count: 'dropped',
    scopes: [],
    about: 'shortfall',
    k6Name: 'dropped_iterations',
    initial: ['<', '1'],
  },
  'stream.firstChunk': { ...TIME, ...STREAM, ofStream: 'firstChunk' },
  'stream.gap': { ...TIME, ...STREAM, ofStream: 'gap' },
  'stream.firstText': { ...TIME, ...STREAM, ofStream: 'firstText' },
  'stream.tokenGap': { ...TIME, ...STREAM, ofStream: 'tokenGap', initial: ['<', '50'] },
  'stream.textGap': { ...TIME, ...STREAM, ofStream: 'textGap' },
  'stream.tokensPerSecond': {
    ...STREAM,
    kind: 'speed',
    unit: '',
    ofStream: 'tokensPerSecond',
    about: 'speed',
    initial: ['>', '10'],
  },
  'stream.chunks': { ...COUNT, ...STREAM, per: 'run', ofStream: 'chunks', about: 'other', initial: ['>', '10'] },
  'stream.tokens': { ...COUNT, ...STREAM, per: 'run', ofStream: 'tokens', about: 'other', initial: ['>', '10'] },
  'stream.promptTokens': {
    ...COUNT,
    ...STREAM,
    per: 'run',
    ofStream: 'promptTokens',
    about: 'other',
    initial: ['>', '10'],
  },
  /** The most held connections that were open at once. It has no rate. */
  'stream.open': { ...COUNT, ...STREAM, per: 'run', ofStream: 'open', about: 'load', initial: ['>=', '100'] },
  'stream.lost': { ...COUNT, ...STREAM, per: 'run', ofStream: 'lost', about: 'failures', initial: ['<', '1'] },
} as const satisfies Record<keyof typeof metricLabels, Row>

/** What `goodput` is with a limit in %. Unlike its rate, the share fits any load. */
const GOOD_SHARE = { ...METRIC_TABLE.goodput, ...SHARE, name: 'goodput', better: 'higher', about: 'failures' } as const

export type MetricName = keyof typeof METRIC_TABLE
/** A row with its name. */
export type Metric = { [Name in MetricName]: (typeof METRIC_TABLE)[Name] & { name: Name } }[MetricName]
export type StreamMetric = Extract<Metric, { ofStream: string }>
/** The names of one kind, without those of streams. */
export type MetricOfKind<K extends Metric['kind']> = Extract<Exclude<Metric, StreamMetric>, { kind: K }>['name']
/** The counts that rows read. */
export type CountName = Extract<Metric, { count: string }>['count'] | Extract<Metric, { outOf: string }>['outOf']

export const METRICS = Object.entries(METRIC_TABLE).map(([name, row]) => ({ name, ...row })) as readonly Metric[]

const BY_NAME = new Map(METRICS.map((metric) => [metric.name.toLowerCase(), metric]))

/** Ignores case. */
export function metricNamed(name: string): Metric | undefined {
  return BY_NAME.get(name.toLowerCase())
}

/** Undefined for a threshold on a monitored series, and for `count`, `rate` or `value` of a script's own metric. */
export function metricOfThreshold(threshold: {
  metric: string
  figure?: string
  unit?: string
}): Metric | typeof GOOD_SHARE | undefined {
  const { metric, figure, unit } = threshold
  if (metric === 'goodput' && unit === '%') return GOOD_SHARE
  return metricNamed(metric === 'stream' ? `stream.${figure}` : metric)
}

export function hasScope(metric: Pick<Row, 'scopes'> | undefined, scope: MetricScope): boolean {
  return metric?.scopes.some((one) => one === scope) === true
}

export function needsStatistic(metric: Metric | undefined): boolean {
  return metric?.kind === 'time' || metric?.kind === 'speed'
}
