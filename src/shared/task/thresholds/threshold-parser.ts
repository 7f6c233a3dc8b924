import { msg } from '../../messages/en/expressions.ts'
import type { CountUnit } from './judgement.ts'
import { parseK6Threshold } from './k6-threshold.ts'
import { parseDecimal, parseTime } from '../../quantity.ts'
import { didYouMean, show } from '../../suggest.ts'
import {
  EACH_TRANSACTION,
  formatStepName,
  limitToStatus,
  limitToStep,
  parseStat,
  refuseThreshold,
  type Bound,
  type ParsedThreshold,
  type Threshold,
} from './threshold.ts'
import { metricNamed, METRICS, type Metric, type MetricOfKind } from './metric-table.ts'
import { parseSeriesThreshold } from './series-threshold.ts'
import { parseDuration } from '../../duration.ts'
import { isOfK6 } from './k6-metrics.ts'

/**
 * Parses thresholds, also those of k6 (`k6-threshold.ts`). For response times, the name of the k6 metric may be left
 * out, as in k6 scripts: `p(95)<500`, `avg<200`.
 */

const EXAMPLE = msg('threshold.example')
/** The figures of metrics that a script has created, as k6 names them. */
const METRIC_FIGURES = ['count', 'rate', 'value'] as const
const USUAL_STATS = ['p50', 'p95', 'p99', 'p99.9', 'min', 'mean', 'max']
const MAX_COUNT = 1e15
/** Statistics in k6's notation. A limit without a unit is then in ms. */
const K6_STAT = /^(p\(.*\)|avg|med|min|max)$/i
const PLAIN_NUMBER = /^\d{1,9}(?:\.\d{1,9})?$/
const PER_TIME = /\s*(?:req|iter)?\s?\/\s?(s|sec|m|min|h|hour)$/i
/** `login: …`, `"Log in": …` or `'Log in': …` */
export const NAMED: RegExp =
  /^(?:"((?:group_duration\{group:::[^"]{1,100})?[^"]{1,100})"|'([^']{1,100})'|([^\s:"'<>={}][^:"'<>={}]{0,99}))\s*:([^]*)$/
/** `p95(login) < 300ms`: the name follows the metric. A number in the parentheses is a percentile: `p(95) < 300`. */
const NAMED_AFTER =
  /^([a-z_][\w.]{0,60}(?:\([\d.]{1,8}\))?)\s*\(\s*(?![\d.]+\s*\))(?:"([^"]{1,100})"|'([^']{1,100})'|([^\s:"'<>={}()][^:"'<>={}()]{0,99}))\s*\)\s*([<>][^]*)$/i
/** `{status:200}` in front of the comparison. */
const STATUS = /\{\s*status\s*:([^{}]{0,40})\}(?=\s*[<>][^"']*$)/i
const CONDITION = /^([a-z_][\w.]{0,60}(?:\([\d.]{1,8}\))?)\s*(<=|>=|<|>)\s*([^<>=]{1,40})$/i
const IN_EVERY = /\sin every\b([^<>:"']{0,40})$/i
const SIGNED = /^([\w.()]{1,20})\s*([<>]=?|!=)\s*(-?)([\d.][^<>=]{0,39})$/

/** `problem.path` is empty; the caller fills in the path of the expression. */
export function parseThreshold(text: string): ParsedThreshold {
  const window = IN_EVERY.exec(text)
  const condition = text.slice(0, window?.index).trimEnd()
  const parsed = parseSeriesThreshold(condition) ?? parseK6Threshold(condition) ?? parseOwn(condition)
  return window === null || !parsed.ok ? parsed : inEveryWindow(parsed.threshold, window[1]!.trim(), condition)
}

function canHaveWindows({ metric, status, step = '' }: Threshold): boolean {
  const isOfPart = step !== EACH_TRANSACTION && !isOfK6(step)
  return (metric === 'response' || metric === 'errors') && status === undefined && isOfPart
}

function inEveryWindow(threshold: Threshold, length: string, condition: string): ParsedThreshold {
  // The metrics of k6 that are parsed as ours would count something else, see `k6-names.ts`.
  if (
    !canHaveWindows(threshold) ||
    threshold.operator === '!=' ||
    /^\s*(?:http_req_failed|group_duration)\b/.test(condition)
  )
    return refuseThreshold(msg('threshold.noWindows', { threshold: show(condition) }), msg('threshold.windowExample'))
  const everyMs = parseDuration(length) ?? 0
  if (everyMs === 0 || everyMs % (everyMs <= 120_000 ? 1000 : 60_000) !== 0)
    return refuseThreshold(msg('threshold.windowInvalid', { value: show(length) }), msg('threshold.windowLengths'))
  return accept({ ...threshold, everyMs })
}

function parseOwn(text: string): ParsedThreshold {
  const status = STATUS.exec(text)?.[1]
  const { name, condition } = withName(text.replace(STATUS, '').trim())
  const signed = name === undefined || status !== undefined ? null : parseSigned(name, condition)
  if (signed !== null) return signed
  const [, metric = '', operator, limit = ''] = CONDITION.exec(condition) ?? []
  if (operator === undefined) return refuseThreshold(msg('threshold.invalid', { threshold: show(text) }), EXAMPLE)
  const figure = METRIC_FIGURES.find((known) => known === metric.toLowerCase())
  if (name !== undefined && status === undefined && figure !== undefined && PLAIN_NUMBER.test(limit.trim()))
    return accept({ step: name, metric: 'custom', figure, unit: '', operator: operator as Bound, limit: Number(limit) })
  const parsed =
    status === undefined
      ? parseCondition(metric, operator as Bound, limit)
      : parseOfStatus(status, metric, operator as Bound, limit)
  return name === undefined || !parsed.ok ? parsed : limitToStep(name, parsed.threshold)
}

/** The values of a script's metric can be below zero. Null unless the condition has such a limit, or `!=`. */
function parseSigned(name: string, condition: string): ParsedThreshold | null {
  const [, metric = '', operator, sign, amount = ''] = SIGNED.exec(condition) ?? []
  if (operator !== '!=' && sign !== '-') return null
  const parsed = parseOwn(`${formatStepName(name)}: ${metric}<${amount}`)
  if (!parsed.ok || (parsed.threshold.metric !== 'custom' && parsed.threshold.metric !== 'response')) return null
  const { limit } = parsed.threshold
  return accept({ ...parsed.threshold, operator: operator as Bound, limit: sign === '-' ? 0 - limit : limit })
}

/** Separates the name of a step, transaction or scenario from the condition. */
function withName(text: string): { name: string | undefined; condition: string } {
  const [, metric = '', ...behind] = NAMED_AFTER.exec(text) ?? []
  if (metric !== '') {
    const [doubleQuoted, singleQuoted, plain, limit = ''] = behind
    return { name: doubleQuoted ?? singleQuoted ?? plain?.trim(), condition: `${metric} ${limit}` }
  }
  const [, doubleQuoted, singleQuoted, plain, condition = text] = NAMED.exec(text) ?? []
  return { name: doubleQuoted ?? singleQuoted ?? plain?.trim(), condition: condition.trim() }
}

function parseCondition(metric: string, operator: Bound, limit: string): ParsedThreshold {
  if (/^stream\b/i.test(metric)) return parseOfStream(metric, operator, limit)
  const known = metricNamed(metric)
  // As a count, `goodput > 0.95` would always pass.
  if (known?.name === 'goodput' && !PER_TIME.test(limit)) return parseShare(known.name, operator, limit)
  if (known?.kind === 'share') return parseShare(known.name, operator, limit)
  if (known?.kind === 'count' && !('ofStream' in known)) return parseCount(known.name, operator, limit)
  return parseLatency(metric, operator, limit)
}

/** The requests with a status can also be limited as a percentage of all requests. */
function parseOfStatus(status: string, metric: string, operator: Bound, limit: string): ParsedThreshold {
  const isShare = metric.toLowerCase() === 'requests' && limit.endsWith('%')
  const parsed = isShare ? parseShare('requests', operator, limit) : parseCondition(metric, operator, limit)
  return parsed.ok ? limitToStatus(status, parsed.threshold) : parsed
}

/** Without the name of a time in front, a statistic is that of the response time. */
function parseLatency(name: string, operator: Bound, limit: string): ParsedThreshold {
  const named = metricNamed(/^(\w+)\./.exec(name)?.[1] ?? '')
  const time = named?.kind === 'time' && !('ofStream' in named) ? named.name : undefined
  const figure = time === undefined ? name : name.slice(time.length + 1)
  const stat = parseStat(figure)
  if (stat === null) return refuseUnknown(name, knownMetrics())
  const ms = time === undefined && K6_STAT.test(figure) && PLAIN_NUMBER.test(limit) ? Number(limit) : parseTime(limit)
  if (ms === null) return refuseTime(name, operator, limit)
  return accept({ metric: time ?? 'response', stat, operator, limit: ms })
}

/** One way to write each metric, for hints. The first metric of streams stands for all of them. */
function knownMetrics(): string[] {
  const names = (kind: Metric['kind']): string[] =>
    METRICS.filter((one) => one.kind === kind && !('ofStream' in one)).map(({ name }) => name)
  return [
    ...USUAL_STATS,
    ...names('time').flatMap((name) => (name === 'response' ? [] : `${name}.p99`)),
    ...names('share'),
    ...names('count'),
    ...knownOfStreams(),
  ]
}

function knownOfStreams(): string[] {
  const stats = { time: '.p95', speed: '.p50', count: '' }
  return METRICS.flatMap((one) => ('ofStream' in one ? `${one.name}${stats[one.kind]}` : []))
}

function parseShare(
  metric: MetricOfKind<'share'> | 'requests' | 'goodput',
  operator: Bound,
  limit: string,
): ParsedThreshold {
  const row = metricNamed(metric)
  const number = /^(\d{1,6}(?:\.\d{1,6})?)\s*%$/.exec(limit)?.[1]
  if (metric === 'rate' && PER_TIME.test(limit))
    return refuseThreshold(
      msg('threshold.rateOfTarget', { value: show(limit) }),
      msg('threshold.rateExample', { operator, limit }),
    )
  if (number === undefined)
    return refuseThreshold(
      msg('threshold.percentInvalid', { value: show(limit) }),
      msg('threshold.percentExample', {
        metric,
        operator,
        example: row?.kind === 'share' && row.better === 'lower' ? 1 : 99,
      }),
    )
  if (Number(number) > 100 && metric !== 'rate')
    return refuseThreshold(msg('threshold.over100', { metric }), msg('threshold.percentRange'))
  const bound = { operator, limit: Number(number) }
  return accept(metric === 'requests' || metric === 'goodput' ? { metric, unit: '%', ...bound } : { metric, ...bound })
}

/** Parses `1000` (how many in all), `50/s` and `600/h`. */
function parseCount(metric: MetricOfKind<'count'>, operator: Bound, limit: string): ParsedThreshold {
  const number = parseDecimal(limit.replace(PER_TIME, ''))
  if (number === null || number > MAX_COUNT) return refuseCount(metric, operator, limit)
  return accept({ metric, unit: unitOf(limit), operator, limit: number })
}

/** Parses `stream.gap.p99<1s`, `stream.tokensPerSecond.p50>30` and `stream.tokens>500/s`. */
function parseOfStream(name: string, operator: Bound, limit: string): ParsedThreshold {
  const [, written = '', rest] = /^(stream\.\w+)(?:\.(.+))?$/i.exec(name) ?? []
  const metric = metricNamed(written)
  const stat = parseStat(rest ?? '')
  if (metric === undefined || !('ofStream' in metric) || (metric.kind === 'count' ? rest !== undefined : stat === null))
    return refuseUnknown(name, knownOfStreams())
  if (metric.kind === 'time') {
    const ms = parseTime(limit)
    return ms === null
      ? refuseTime(name, operator, limit)
      : accept({ metric: 'stream', figure: metric.ofStream, stat: stat!, operator, limit: ms })
  }
  const number = parseDecimal(limit.replace(PER_TIME, ''))
  if (metric.ofStream === 'open' && (number === null || unitOf(limit) !== ''))
    return refuseThreshold(msg('threshold.openInvalid', { value: show(limit) }), msg('threshold.openExample'))
  const isWrongUnit = metric.kind === 'speed' && !['', '/s'].includes(unitOf(limit))
  if (isWrongUnit || number === null || number > MAX_COUNT) return refuseCount(name, operator, limit)
  const bound = { metric: 'stream', operator, limit: number } as const
  return metric.kind === 'speed'
    ? accept({ ...bound, figure: metric.ofStream, speed: stat!, unit: '' })
    : accept({ ...bound, figure: metric.ofStream, unit: unitOf(limit) })
}

function unitOf(limit: string): CountUnit {
  const period = PER_TIME.exec(limit)?.[1]
  return period === undefined ? '' : (`/${period.charAt(0).toLowerCase()}` as CountUnit)
}

function refuseUnknown(metric: string, known: readonly string[]): ParsedThreshold {
  return refuseThreshold(msg('threshold.metricUnknown', { metric: show(metric) }), didYouMean(metric, known))
}

function refuseTime(metric: string, operator: Bound, limit: string): ParsedThreshold {
  const example = /^[\d.]+$/.test(limit) ? `${limit}ms` : '200ms'
  return refuseThreshold(
    msg('threshold.timeInvalid', { value: show(limit) }),
    msg('threshold.timeExample', { metric, operator, example }),
  )
}

function refuseCount(metric: string, operator: Bound, limit: string): ParsedThreshold {
  return refuseThreshold(
    msg('threshold.countInvalid', { value: show(limit) }),
    msg('threshold.countExample', { metric, operator }),
  )
}

function accept(threshold: Threshold): ParsedThreshold {
  return { ok: true, threshold }
}

/** The threshold behind a result; null if its expression is not valid. */
export function thresholdOf({ expression }: { expression: string }): Threshold | null {
  const parsed = parseThreshold(expression)
  return parsed.ok ? parsed.threshold : null
}
