import { msg } from '../../messages/en/expressions.ts'
import { parseK6Threshold } from './k6-threshold.ts'
import { parseDecimal, parseTime } from '../../quantity.ts'
import { didYouMean, show } from '../../suggest.ts'
import {
  limitToStatus,
  limitToStep,
  parseStat,
  refuseThreshold,
  type Bound,
  type CountUnit,
  type ParsedThreshold,
  type Threshold,
} from './threshold.ts'
import { STREAM_COUNTS, STREAM_METRICS, STREAM_TIMES } from './stream-threshold.ts'
import { parseSeriesThreshold } from './series-threshold.ts'

/**
 * Parses thresholds, also those of k6 (`k6-threshold.ts`). For response times, the name of the k6 metric may be left
 * out, as in k6 scripts: `p(95)<500`, `avg<200`.
 */

const EXAMPLE = msg('threshold.example')
const TIMES = { '': 'response', response: 'response', service: 'service', firstbyte: 'firstByte', lag: 'lag' } as const
const SHARES = ['errors', 'stopped', 'rate', 'checks'] as const
const COUNTS = ['requests', 'iterations', 'succeeded', 'dropped'] as const
/** The figures of metrics that a script has created, as k6 names them. */
const METRIC_FIGURES = ['count', 'rate', 'value'] as const
const MAX_COUNT = 1e15
/** Statistics in k6's notation. A limit without a unit is then in ms. */
const K6_STAT = /^(p\(.*\)|avg|med|min|max)$/i
const PLAIN_NUMBER = /^\d{1,9}(?:\.\d{1,9})?$/
const PER_TIME = /\s*(?:req|iter)?\s?\/\s?(s|sec|m|min|h|hour)$/i
/** `login: …`, `"Log in": …` or `'Log in': …` */
const NAMED = /^(?:"([^"]{1,100})"|'([^']{1,100})'|([^\s:"'<>={}][^:"'<>={}]{0,99}))\s*:([^]*)$/
/** `p95(login) < 300ms`: the name follows the metric. A number in the parentheses is a percentile: `p(95) < 300`. */
const NAMED_AFTER =
  /^([a-z_][\w.]{0,60}(?:\([\d.]{1,8}\))?)\s*\(\s*(?![\d.]+\s*\))(?:"([^"]{1,100})"|'([^']{1,100})'|([^\s:"'<>={}()][^:"'<>={}()]{0,99}))\s*\)\s*([<>][^]*)$/i
/** `{status:200}` in front of the comparison. */
const STATUS = /\{\s*status\s*:([^{}]{0,40})\}(?=\s*[<>][^"']*$)/i
const CONDITION = /^([a-z_][\w.]{0,60}(?:\([\d.]{1,8}\))?)\s*(<=|>=|<|>)\s*([^<>=]{1,40})$/i

/** `problem.path` is empty; the caller fills in the path of the expression. */
export function parseThreshold(text: string): ParsedThreshold {
  return parseSeriesThreshold(text) ?? parseK6Threshold(text) ?? parseOwn(text)
}

function parseOwn(text: string): ParsedThreshold {
  const status = STATUS.exec(text)?.[1]
  const { name, condition } = withName(text.replace(STATUS, '').trim())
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
  const share = SHARES.find((known) => known === metric.toLowerCase())
  if (share !== undefined) return parseShare(share, operator, limit)
  const counted = COUNTS.find((known) => known === metric.toLowerCase())
  return counted === undefined ? parseLatency(metric, operator, limit) : parseCount(counted, operator, limit)
}

/** The requests with a status can also be limited as a percentage of all requests. */
function parseOfStatus(status: string, metric: string, operator: Bound, limit: string): ParsedThreshold {
  const isShare = metric.toLowerCase() === 'requests' && limit.endsWith('%')
  const parsed = isShare ? parseShare('requests', operator, limit) : parseCondition(metric, operator, limit)
  return parsed.ok ? limitToStatus(status, parsed.threshold) : parsed
}

function parseLatency(name: string, operator: Bound, limit: string): ParsedThreshold {
  const [, group = '', figure = ''] = /^(?:(response|service|firstbyte|lag)\.)?(.+)$/i.exec(name) ?? []
  const stat = parseStat(figure)
  if (stat === null)
    return refuseThreshold(
      msg('threshold.metricUnknown', { metric: show(name) }),
      didYouMean(name, [
        'p50',
        'p95',
        'p99',
        'p99.9',
        'min',
        'mean',
        'max',
        'service.p99',
        'firstByte.p99',
        'lag.p99',
        ...SHARES,
        ...COUNTS,
        'stream.firstChunk.p95',
      ]),
    )
  const ms = group === '' && K6_STAT.test(figure) && PLAIN_NUMBER.test(limit) ? Number(limit) : parseTime(limit)
  if (ms === null) return refuseTime(name, operator, limit)
  return accept({ metric: TIMES[group.toLowerCase() as keyof typeof TIMES], stat, operator, limit: ms })
}

function parseShare(metric: (typeof SHARES)[number] | 'requests', operator: Bound, limit: string): ParsedThreshold {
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
        example: metric === 'errors' || metric === 'stopped' ? 1 : 99,
      }),
    )
  if (Number(number) > 100 && metric !== 'rate')
    return refuseThreshold(msg('threshold.over100', { metric }), msg('threshold.percentRange'))
  const bound = { operator, limit: Number(number) }
  return accept(metric === 'requests' ? { metric, unit: '%', ...bound } : { metric, ...bound })
}

/** Parses `1000` (how many in all), `50/s` and `600/h`. */
function parseCount(metric: (typeof COUNTS)[number], operator: Bound, limit: string): ParsedThreshold {
  const number = parseDecimal(limit.replace(PER_TIME, ''))
  if (number === null || number > MAX_COUNT) return refuseCount(metric, operator, limit)
  return accept({ metric, unit: unitOf(limit), operator, limit: number })
}

/** Parses `stream.gap.p99<1s`, `stream.tokensPerSecond.p50>30` and `stream.tokens>500/s`. */
function parseOfStream(name: string, operator: Bound, limit: string): ParsedThreshold {
  const [, written, rest] = /^stream\.(\w+)(?:\.(.+))?$/.exec(name.toLowerCase()) ?? []
  const stat = parseStat(rest ?? '')
  const time = STREAM_TIMES.find((known) => known.toLowerCase() === written)
  if (time !== undefined && stat !== null) {
    const ms = parseTime(limit)
    return ms === null
      ? refuseTime(name, operator, limit)
      : accept({ metric: 'stream', figure: time, stat, operator, limit: ms })
  }
  const counted = STREAM_COUNTS.find((known) => known === written && rest === undefined)
  if (counted === undefined && (written !== 'tokenspersecond' || stat === null))
    return refuseThreshold(msg('threshold.metricUnknown', { metric: show(name) }), didYouMean(name, STREAM_METRICS))
  const number = parseDecimal(limit.replace(PER_TIME, ''))
  const isWrongUnit = counted === undefined && !['', '/s'].includes(unitOf(limit))
  if (isWrongUnit || number === null || number > MAX_COUNT) return refuseCount(name, operator, limit)
  const bound = { metric: 'stream', operator, limit: number } as const
  return counted === undefined
    ? accept({ ...bound, figure: 'tokensPerSecond', speed: stat!, unit: '' })
    : accept({ ...bound, figure: counted, unit: unitOf(limit) })
}

function unitOf(limit: string): CountUnit {
  const period = PER_TIME.exec(limit)?.[1]
  return period === undefined ? '' : (`/${period.charAt(0).toLowerCase()}` as CountUnit)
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
