import { problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/expressions.ts'
import { msg as metricMsg } from '../../messages/en/own-metrics.ts'
import type { Text } from '../../messages/message.ts'
import { exact, formatTime } from '../../quantity.ts'
import type { CountUnit, Judgement, Part, WindowFigure } from './judgement.ts'
import { isK6Metric, ITERATION_DURATION } from './k6-metrics.ts'
import {
  hasScope,
  metricOfThreshold,
  type CountName,
  type Metric,
  type MetricOfKind,
  type RateBasis,
} from './metric-table.ts'
import { formatStatusFilter, parseStatusFilter } from './status-filter.ts'
import { show } from '../../suggest.ts'
import type { StreamCount, StreamDistribution, StreamTime } from './stream-threshold.ts'
import { SIGNALS } from '../signals.ts'
import { formatDuration } from '../../duration.ts'

/** The units of rates, with their lengths in seconds. */
const PERIODS = { '/s': 1, '/m': 60, '/h': 3600 } as const

/**
 * Written in place of a name, it applies a threshold to all transactions, and to all groups of a script. The steps of a
 * login cannot be in a transaction, so each counts as one, see {@link coversLogin}.
 */
export const EACH_TRANSACTION = 'each transaction'

/**
 * A threshold: a condition that the results of a whole run must fulfil, or those of one step or transaction.
 *
 *     p99<200ms · p99.9<1s · min, mean, max · service.p99<100ms · firstByte.p99<50ms · lag.p99<2ms
 *     errors<1% · stopped<1% · failures<1 · rate>=95% · checks>99%
 *     requests>1000 · requests>=50/s · iterations>1000 · iterations>=50/s · dropped<10
 *     stream.firstText.p95<1s · stream.tokensPerSecond.p50>30 · stream.tokens>=500/s · stream.open>=2000 · stream.lost<1
 *     login: p95<300ms · "Log in": errors<1% · p95(login)<300ms
 *     goodput>95% · goodput>=20/s · succeeded>1000 · order: succeeded>=600/h · each transaction: p95<1s
 *     p95{status:200}<300ms · requests{status:5xx}<10 · login: requests{status:429}<1%
 *     p95<300ms in every 1m · login: errors<1% in every 5m
 *     monitor.host.cpu.mean<80% · db: monitor.pool.waiting.max{subject:shop}<5
 *
 * After the name of a metric that a script has created, the limits are those of k6:
 *
 *     waiting_time: p(95)<300 · orders: count>100 · orders: rate>5 · logins_ok: rate>0.95 · stock: value>0
 *     balance: value!=0 · temperature: min>-20
 */
export type Threshold = {
  /** Name of a step, transaction or scenario, or of a metric of a script. */ step?: string
  /** Only responses with this status (`200`) or class of statuses (`2xx`) count. */
  status?: string
  /** It must hold in every window of this length, instead of over the whole run. */
  everyMs?: number
} & (
  | { metric: MetricOfKind<'time'>; stat: Stat; operator: Bound; limit: number }
  | { metric: MetricOfKind<'share'>; operator: Bound; limit: number }
  | { metric: MetricOfKind<'count'>; unit: CountUnit; operator: Bound; limit: number }
  | { metric: 'requests' | 'goodput'; unit: '%'; operator: Bound; limit: number }
  | { metric: 'stream'; figure: StreamTime; stat: Stat; operator: Bound; limit: number }
  | { metric: 'stream'; figure: 'tokensPerSecond'; speed: Stat; unit: ''; operator: Bound; limit: number }
  | { metric: 'stream'; figure: StreamCount; unit: CountUnit; operator: Bound; limit: number }
  | { metric: 'custom'; figure: MetricFigure; unit: ''; operator: Bound; limit: number }
  | SeriesThreshold
)

/** Limits all monitored series with a signal or name, or only those of one monitor or subject. */
export interface SeriesThreshold {
  metric: 'monitor'
  monitor?: string
  series: string
  subject?: string
  /** Of the values of all seconds after the warm-up. */
  statistic: Stat | 'last'
  /** Of the limit: `%`, `ms`, `/s`, a size such as `MB` or `MB/s`, or none. */
  unit: string
  operator: Bound
  limit: number
}

/**
 * A value of a metric that is not a trend. `count` is the sum of a counter. `rate` is a counter's mean per second, or
 * the share of non-zero values in a rate metric. `value` is the latest value of a gauge.
 */
export type MetricFigure = 'count' | 'rate' | 'value'

/** A percentile (0 < p ≤ 100), or another statistic of a distribution. */
export type Stat = number | 'min' | 'mean' | 'max'
/** Only the metrics of a script can have `!=`. */
export type Bound = '<' | '<=' | '>' | '>=' | '!='
/** `problem.path` is empty; the caller fills in the path of the expression. */
export type ParsedThreshold = { ok: true; threshold: Threshold } | { ok: false; problem: Problem }

/**
 * The measured values that thresholds are compared with. Null: nothing was measured, or the value does not exist in
 * this run.
 */
export interface ThresholdFigures extends StepFigures {
  firstByteMs(stat: Stat): number | null
  lagMs(stat: Stat): number | null
  /** Achieved rate divided by the rate at which iterations were due; 1 if the target was met. Null in the closed model. */
  rateOfTarget: number | null
  /** A count of the whole run. */
  count(name: CountName): number
  /** Converts a number of iterations or requests to their mean rate. Null before the first iteration is completed. */
  perSecond(count: number, per: RateBasis): number | null
  /** Whether steps have failed before they had a request. */
  hasUnsentSteps?: boolean
  /** The values of the step or transaction with this name; null if there is none. */
  ofStep(name: string, onlyTransaction?: boolean): StepFigures | null
  /** All transactions, scenarios and logins. */
  parts(): PartFigures[]
  /** The values of a metric that a script has created; null if there is none with this name. */
  ofMetric(name: string): MetricFigures | null
  /** The worst value among the monitored series of a threshold, in the unit of its limit. */
  ofSeries?(threshold: SeriesThreshold): number | null
  /** For a threshold with `everyMs`. Null until a window with a value is complete. */
  worstWindow?(threshold: Threshold): WindowFigure | null
}

export interface PartFigures {
  part: Part
  figures: StepFigures
  /** Only for a step with `once: user`, which `part` names as a transaction: the thresholds that name it. */
  ofLogin?: readonly Threshold[]
}

/** The values of the responses with one status, or one class of statuses. */
export interface StatusFigures extends Pick<StepFigures, 'responseMs' | 'requests'> {
  /** Their share of all requests that have ended, with or without a response, 0–1. */
  share: number | null
}

/** The requests that have passed all their checks, and have not failed otherwise. */
export interface GoodRequests {
  /** What their rate counts. */
  requests: number
  /** Their share is `passed` of `judged`. Both include the connections that are held since the warm-up. */
  passed: number
  judged: number
}

export interface MetricFigures {
  /** Unit of the values of a trend. */
  unit: 'ms' | ''
  stat(stat: Stat): number | null
  figure(name: MetricFigure): number | null
}

/** The values that exist for the whole run, and also for each step and transaction. */
export interface StepFigures {
  responseMs(stat: Stat): number | null
  serviceMs(stat: Stat): number | null
  /** Failed iterations (or requests of the step) as a share of the completed ones and those in progress, 0–1. */
  errorRate: number | null
  /** The share of failed requests, for a run or scenario whose iterations can send several. */
  requestErrorRate?: number | null
  /** Sent requests, including redirects; for a step those that have ended. */
  requests: number
  /** Executions of the step or transaction that have ended without a failure. For iterations, see `succeededOf`. */
  succeeded: number
  good: GoodRequests
  /** Set for a transaction whose response time runs from its start to its end. */
  includesPauses?: true
  /** Missing if no response was streamed. */
  stream?: Record<StreamCount, number | null> & { stat: (name: StreamDistribution, stat: Stat) => number | null }
  /** Missing for a transaction, which has no status. */
  ofStatus?(filter: string): StatusFigures
  /** Set for a scenario and its transactions, whose rates use its duration. The rates of a step use the duration of its run. */
  perSecond?(count: number, per: RateBasis): number | null
}

/** Writes a threshold in its canonical form, e.g. `service.p99<200ms`. */
export function formatThreshold(threshold: Threshold): string {
  return `${formatMetric(threshold)}${threshold.operator}${formatLimit(threshold)}${formatWindow(threshold)}`
}

function formatWindow({ everyMs }: Threshold): string {
  return everyMs === undefined ? '' : ` in every ${formatDuration(everyMs)}`
}

/** Writes a threshold on a statistic in the notation of k6, whose limits have no unit: `basket_size: p(95)<300`. */
export function formatPlainThreshold(threshold: Threshold & { stat: Stat }): string {
  const { step = '', stat, operator, limit } = threshold
  const name = typeof stat === 'number' ? `p(${stat})` : stat === 'mean' ? 'avg' : stat
  return `${formatStepName(step)}: ${name}${operator}${limit}`
}

/** Writes what is measured: `service.p99`, `login: errors`. */
export function formatMetric(threshold: Threshold): string {
  if (threshold.metric === 'monitor') return formatSeries(threshold)
  const of = threshold.step === undefined ? '' : `${formatStepName(threshold.step)}: `
  if (threshold.metric === 'custom') return `${of}${threshold.figure}`
  if (threshold.metric === 'stream') {
    const stat = statOf(threshold)
    return `${of}stream.${threshold.figure}${stat === null ? '' : `.${formatStat(stat)}`}`
  }
  const status = formatStatusFilter(threshold.status)
  if (!('stat' in threshold)) return `${of}${threshold.metric}${status}`
  const { metric, stat } = threshold
  return `${of}${metric === 'response' ? '' : `${metric}.`}${formatStat(stat)}${status}`
}

export function formatSeries({
  monitor,
  series,
  statistic,
  subject,
}: Pick<SeriesThreshold, 'monitor' | 'series' | 'statistic' | 'subject'>): string {
  const of = monitor === undefined ? '' : `${formatStepName(monitor)}: `
  const name = Object.hasOwn(SIGNALS, series) || /^\w+$/.test(series) ? series : quoted(series)
  const filter =
    subject === undefined ? '' : `{subject:${/^\s|^["']|[{}]|\s$/.test(subject) ? quoted(subject) : subject}}`
  return `${of}monitor.${name}.${formatStat(statistic)}${filter}`
}

export function formatStat(stat: Stat | 'last'): string {
  return typeof stat === 'number' ? `p${stat}` : stat
}

function statOf(threshold: Threshold): Stat | null {
  if ('speed' in threshold) return threshold.speed
  return 'stat' in threshold ? threshold.stat : null
}

function formatLimit(threshold: Threshold): string {
  if (threshold.metric === 'monitor') return `${threshold.limit}${threshold.unit}`
  return 'stat' in threshold ? formatTime(threshold.limit) : `${decimal(threshold.limit)}${unitOf(threshold)}`
}

/** Without an exponent, which the parser does not know. */
function decimal(limit: number): string {
  return String(limit).includes('e-') ? limit.toFixed(9).replace(/0+$/, '') : String(limit)
}

/** Puts a name in quotes if it would otherwise be read as something else. */
export function formatStepName(name: string): string {
  if (name === EACH_TRANSACTION) return name
  return /^[^\s:"'<>={}]+$/.test(name) && !isK6Metric(name) ? name : quoted(name)
}

function quoted(name: string): string {
  return name.includes('"') ? `'${name}'` : `"${name}"`
}

/**
 * Limits a threshold to a step or transaction, if its metric exists there.
 * @param metric as the user has written it.
 */
export function limitToStep(
  step: string,
  threshold: Threshold,
  metric: string = formatMetric(threshold),
): ParsedThreshold {
  const row = metricOfThreshold(threshold)
  const exists =
    step === ITERATION_DURATION
      ? hasScope(row, 'iteration') && threshold.status === undefined
      : hasScope(row, 'step') || threshold.metric === 'custom'
  // Tasks and results of 0.5.0 have this spelling.
  const scope = { step: step === `${EACH_TRANSACTION} and login` ? EACH_TRANSACTION : step }
  return exists
    ? { ok: true, threshold: { ...scope, ...threshold } }
    : refuseThreshold(
        msg('threshold.wholeRunOnly', { metric }),
        threshold.metric === 'rate'
          ? metricMsg('metric.rateExample', {
              name: formatStepName(step),
              condition: `${threshold.operator}${exact(threshold.limit / 100)}`,
            })
          : msg('threshold.stepExample', { name: formatStepName(step) }),
      )
}

/**
 * Limits a threshold to the responses with a status, if its metric exists for them.
 * @param metric as the user has written it.
 */
export function limitToStatus(
  filter: string,
  threshold: Threshold,
  metric: string = formatMetric(threshold),
): ParsedThreshold {
  const status = parseStatusFilter(filter)
  const example = msg('threshold.statusExample', { time: 'p95{status:200}<300ms', share: 'requests{status:5xx}<1%' })
  if (status === null) return refuseThreshold(msg('threshold.statusInvalid', { value: show(filter) }), example)
  return hasScope(metricOfThreshold(threshold), 'status')
    ? { ok: true, threshold: { ...threshold, status } }
    : refuseThreshold(msg('threshold.notByStatus', { metric }), example)
}

/** A search judges each level as one window. */
export function withoutWindows({ everyMs: _, ...threshold }: Threshold): Threshold {
  return threshold
}

/** Parses `p99.9`, `p(95)`, `median`, `avg` and so on; null for an unknown statistic. */
export function parseStat(text: string): Stat | null {
  const word = text.toLowerCase()
  if (word === 'min' || word === 'max' || word === 'mean') return word
  if (word === 'avg') return 'mean'
  if (word === 'med' || word === 'median') return 50
  const number = /^p(?:(\d{1,3}(?:\.\d{1,4})?)|\((\d{1,3}(?:\.\d{1,4})?)\))$/.exec(word)
  const percentile = Number(number?.[1] ?? number?.[2])
  return percentile > 0 && percentile <= 100 ? percentile : null
}

export function refuseThreshold(message: Text, hint: Text): ParsedThreshold {
  return { ok: false, problem: problem('', message, hint) }
}

export function judge(threshold: Threshold, figures: ThresholdFigures): Judgement {
  if (threshold.everyMs !== undefined) {
    const worst = figures.worstWindow?.(threshold)
    const judged = judgement(threshold, worst?.value ?? null, unitOf(threshold))
    return worst ? { ...judged, window: { fromMs: worst.fromMs, toMs: worst.toMs } } : judged
  }
  if (threshold.step === EACH_TRANSACTION && figures.ofStep(EACH_TRANSACTION) === null) {
    const worst = judgeParts(threshold, figures).find(({ part }) => part.transaction !== undefined)
    if (worst !== undefined) return { ...judgement(threshold, worst.value, unitOf(threshold)), worst: worst.part }
  }
  const metric = metricOf(threshold, figures)
  if (metric !== null) return judgeMetric(threshold, metric)
  const measured = threshold.step === undefined ? figures : figures.ofStep(threshold.step)
  return judgement(threshold, measured && valueOf(threshold, measured, figures), unitOf(threshold))
}

/** Applies a threshold to each transaction and scenario that has a value. The worst comes first. */
export function judgeParts(
  threshold: Threshold,
  figures: ThresholdFigures,
): { part: Part; value: number; ok: boolean }[] {
  const { operator, limit } = threshold
  return figures
    .parts()
    .filter(({ ofLogin }) => ofLogin === undefined || coversLogin(threshold, ofLogin))
    .flatMap(({ part, figures: measured }) => {
      const value = valueOf(threshold, measured, figures)
      return value === null ? [] : [{ part, value, ok: holds(value, operator, limit) }]
    })
    .sort((a, b) => (operator.startsWith('<') ? b.value - a.value : a.value - b.value))
}

/**
 * Whether a threshold applies to a step with `once: user`. One on a number does not, because a user logs in only once.
 * @param own the thresholds of that step. With one on the same metric, it is meant to differ.
 */
export function coversLogin(threshold: Threshold, own: readonly Threshold[]): boolean {
  const isOfNumber = metricOfThreshold(threshold)?.kind === 'count'
  return threshold.step === EACH_TRANSACTION && !isOfNumber && !own.some(({ metric }) => metric === threshold.metric)
}

/** Judges a threshold that names a metric of a script. */
export function judgeMetric(threshold: Threshold, metric: MetricFigures): Judgement {
  return judgement(threshold, valueOfMetric(threshold, metric), 'stat' in threshold ? metric.unit : unitOf(threshold))
}

function judgement({ operator, limit }: Threshold, value: number | null, unit: Judgement['unit']): Judgement {
  return { value, unit, ok: value !== null && holds(value, operator, limit) }
}

/** The metric of a script that the threshold names. A step with the same name takes precedence. */
function metricOf({ step }: Threshold, figures: ThresholdFigures): MetricFigures | null {
  return step === undefined || figures.ofStep(step) !== null ? null : figures.ofMetric(step)
}

function valueOfMetric(threshold: Threshold, metric: MetricFigures): number | null {
  if (threshold.metric === 'custom') return metric.figure(threshold.figure)
  return threshold.metric === 'response' && threshold.status === undefined ? metric.stat(threshold.stat) : null
}

/**
 * Whether the threshold sets a minimum for a count that grows during the run, or for a rate that may still rise. Such a
 * threshold can be met at any time, so it fails only at the end. So does one with `!=`.
 */
export function failsOnlyAtEnd(threshold: Threshold): boolean {
  if ('speed' in threshold) return false
  if (threshold.metric === 'monitor')
    return (
      threshold.statistic === 'last' || threshold.statistic === (threshold.operator.startsWith('>') ? 'max' : 'min')
    )
  const grows = 'unit' in threshold && (threshold.metric !== 'custom' || threshold.figure === 'count')
  return threshold.operator === '!=' || (grows && threshold.unit !== '%' && threshold.operator.startsWith('>'))
}

/**
 * Whether a threshold of a script passes if its metric has no values. As in k6, thresholds on a rate or percentage
 * pass, and other values count as 0. So `login_errors: count<5` passes if there was no error.
 */
export function holdsUnmeasured(threshold: Threshold, figures: ThresholdFigures): boolean {
  if (threshold.metric === 'stream' || threshold.metric === 'monitor' || threshold.everyMs !== undefined) return false
  // k6 has no goodput, and a script that sends nothing has none.
  if (threshold.metric === 'goodput' && threshold.operator.startsWith('>')) return false
  // The metric was recorded, but its type does not have the figure that the threshold asks for.
  if (metricOf(threshold, figures) !== null) return false
  // The same goes for the status of a group.
  const step = threshold.step === undefined ? null : figures.ofStep(threshold.step)
  if (threshold.status !== undefined && step !== null && step.ofStatus === undefined) return false
  const isShare = threshold.metric === 'custom' ? threshold.figure === 'rate' : unitOf(threshold) === '%'
  return isShare || holds(0, threshold.operator, threshold.limit)
}

function unitOf(threshold: Threshold): Judgement['unit'] {
  if ('stat' in threshold) return 'ms'
  // Result files have no unit for sizes.
  if (threshold.metric === 'monitor') return (['ms', '%', '/s'] as const).find((unit) => unit === threshold.unit) ?? ''
  return 'unit' in threshold ? threshold.unit : '%'
}

/** @param measured the values of the run, or of the part of it that the threshold applies to. */
function valueOf(threshold: Threshold, measured: StepFigures, figures: ThresholdFigures): number | null {
  if (threshold.metric === 'monitor') return figures.ofSeries?.(threshold) ?? null
  const metric = metricOfThreshold(threshold)
  if (metric === undefined) return null
  const unit = unitOf(threshold)
  const inUnit = (count: number | null, per: RateBasis): number | null => {
    if (count === null || unit === '') return count
    const rate = measured.perSecond === undefined ? figures.perSecond(count, per) : measured.perSecond(count, per)
    return rate === null ? null : exact(rate * PERIODS[unit as keyof typeof PERIODS])
  }
  if (threshold.status !== undefined) {
    const ofStatus = measured.ofStatus?.(threshold.status)
    if (ofStatus === undefined) return null
    if ('stat' in threshold) return ofStatus.responseMs(threshold.stat)
    return unit === '%' ? percent(ofStatus.share) : inUnit(ofStatus.requests, 'responses')
  }
  if (metric.name === 'goodput') {
    const { requests, passed, judged } = measured.good
    return unit === '%' ? percent(judged === 0 ? null : passed / judged) : inUnit(requests, metric.per)
  }
  const value = readMetric(metric, statOf(threshold), measured, figures)
  if (metric.kind === 'count') return inUnit(value, metric.per)
  return metric.kind === 'share' ? percent(value) : value
}

/** The value as it was measured: a share is 0–1, and a count is a total. */
function readMetric(
  metric: Exclude<Metric, { name: 'goodput' }>,
  stat: Stat | null,
  measured: StepFigures,
  run: ThresholdFigures,
): number | null {
  if ('outOf' in metric) {
    const all = run.count(metric.outOf)
    return all === 0 ? null : run.count(metric.count) / all
  }
  if ('count' in metric) return run.count(metric.count)
  if ('ofStream' in metric) {
    const { stream } = measured
    return (metric.kind === 'count' ? stream?.[metric.ofStream] : stream?.stat(metric.ofStream, stat!)) ?? null
  }
  if ('ofRun' in metric) return metric.kind === 'time' ? run[metric.ofRun](stat!) : run[metric.ofRun]
  return metric.kind === 'time' ? measured[metric.ofPart](stat!) : measured[metric.ofPart]
}

export function holds(value: number, operator: Bound, limit: number): boolean {
  switch (operator) {
    case '<':
      return value < limit
    case '<=':
      return value <= limit
    case '>':
      return value > limit
    case '>=':
      return value >= limit
    case '!=':
      return value !== limit
  }
}

function percent(ratio: number | null): number | null {
  return ratio === null ? null : exact(ratio * 100)
}
