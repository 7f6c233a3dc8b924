import { msg } from '../../messages/en/expressions.ts'
import { isK6Metric, typeOfK6Metric } from './k6-metrics.ts'
import { metricNamed, METRICS, type Metric, type MetricOfKind, type StreamMetric } from './metric-table.ts'
import { exact } from '../../quantity.ts'
import { show } from '../../suggest.ts'
import {
  limitToStatus,
  limitToStep,
  parseStat,
  refuseThreshold,
  type Bound,
  type ParsedThreshold,
  type Threshold,
} from './threshold.ts'

/**
 * Converts k6 thresholds such as `http_req_duration:p(95)<500`, `http_reqs:count>1000` or `http_req_failed:rate<0.01`.
 * Times are in ms. Stampede measures response times from the due time, so the same limit is stricter than in k6. The
 * tag in `http_req_duration{name:login}` becomes a step, and that in `group_duration{group:::checkout}` a transaction.
 * `k6-names.ts` then gives that its pauses.
 */

type OurMetric = Exclude<Metric, StreamMetric>

const KIND_OF_TYPE = { trend: 'time', rate: 'share', counter: 'count' } as const

/** Our metric for each of k6. One of another kind is only shown under that name, as `rate` is under `http_reqs`. */
const OURS = new Map([
  ...METRICS.flatMap((metric) => {
    const name = metric.k6Name ?? ''
    return isK6Metric(name) && KIND_OF_TYPE[typeOfK6Metric(name)] === metric.kind ? [[name, metric]] : []
  }),
  ['group_duration', metricNamed('response')],
  ['grpc_req_duration', metricNamed('response')],
] as [string, OurMetric][])

const METRIC = /^([a-z_]{1,40})\s*(?:\{([^{}]{1,200})\})?\s*:([^]*)$/
const CONDITION = /^\s*([a-z]{1,10}(?:\([\d.]{1,8}\))?)\s*(<=|>=|<|>|={2,3})\s*([^<>=]{1,40})$/
const STATUS_TAG = /^\s*status\s*:/
const PLAIN_NUMBER = /^\d{1,15}(?:\.\d{1,9})?$/

/** Null if the text does not begin with a metric of k6. */
export function parseK6Threshold(text: string): ParsedThreshold | null {
  const [, name = '', tags, after = ''] = METRIC.exec(text.trim()) ?? []
  if (!isK6Metric(name)) return null
  const [, figure = '', operator, limit = ''] = CONDITION.exec(after) ?? []
  if (operator === undefined)
    return refuseThreshold(msg('threshold.invalid', { threshold: show(text) }), msg('threshold.example'))
  const metric = OURS.get(name)
  if (metric === undefined)
    return refuseThreshold(
      msg('threshold.k6Unsupported', { metric: show(name) }),
      msg('hint.known', { known: [...OURS.keys()].join(', ') }),
    )
  const parsed = parseCondition(name, metric, figure, operator, limit.trim())
  return parsed.ok && (tags !== undefined || name === 'group_duration')
    ? ofTags(name, tags ?? '', parsed.threshold)
    : parsed
}

/** Limits the threshold to the status that one tag may name, and to the step or transaction of the other. */
function ofTags(name: string, tags: string, threshold: Threshold): ParsedThreshold {
  const all = tags.split(',')
  const at = name.startsWith('http_') ? all.findIndex((tag) => STATUS_TAG.test(tag)) : -1
  if (at < 0) return ofTag(name, tags, threshold)
  const parsed = limitToStatus(all[at]!.replace(STATUS_TAG, ''), threshold, name)
  return parsed.ok && all.length > 1 ? ofTag(name, all.toSpliced(at, 1).join(','), parsed.threshold) : parsed
}

/** Limits the threshold to the step or transaction that the tag names. k6 writes groups as `::checkout`. */
function ofTag(name: string, tags: string, threshold: Threshold): ParsedThreshold {
  const key = name === 'group_duration' ? 'group' : 'name'
  const [, tag, value = ''] = /^\s*(\w+)\s*:\s*([^"',]{1,100}?)\s*$/.exec(tags) ?? []
  const step = key === 'group' ? (value.split('::').at(-1) ?? '') : value
  if (tag !== key || step === '')
    return refuseThreshold(
      tags === ''
        ? msg('threshold.k6GroupMissing', { metric: name })
        : msg('threshold.k6Tag', { metric: name, tags: show(tags) }),
      msg('threshold.k6TagExample', { metric: `${name}{${key === 'group' ? 'group:::checkout' : 'name:login'}}` }),
    )
  return limitToStep(step, threshold, name)
}

function parseCondition(
  name: string,
  ours: OurMetric,
  figure: string,
  operator: string,
  limit: string,
): ParsedThreshold {
  if (!PLAIN_NUMBER.test(limit))
    return refuseThreshold(msg('threshold.k6NumberInvalid', { value: show(limit) }), msg('threshold.example'))
  const number = Number(limit)
  if (ours.kind === 'share') return parseRate(name, ours.name, figure, operator, number)
  const bound = boundOf(operator, number, Infinity)
  if (bound === null) return refuseEqual(name, operator, limit)
  if (ours.kind === 'time') {
    const stat = parseStat(figure)
    return stat === null
      ? refuseThreshold(
          msg('threshold.k6StatUnknown', { stat: show(figure), metric: name }),
          msg('threshold.k6StatExample'),
        )
      : { ok: true, threshold: { metric: ours.name, stat, operator: bound, limit: number } }
  }
  return figure === 'count' || figure === 'rate'
    ? {
        ok: true,
        threshold: { metric: ours.name, unit: figure === 'rate' ? '/s' : '', operator: bound, limit: number },
      }
    : refuseThreshold(
        msg('threshold.k6StatUnknown', { stat: show(figure), metric: name }),
        msg('threshold.k6CountExample', { metric: name, operator }),
      )
}

function parseRate(
  name: string,
  metric: MetricOfKind<'share'>,
  figure: string,
  operator: string,
  number: number,
): ParsedThreshold {
  if (figure !== 'rate')
    return refuseThreshold(
      msg('threshold.k6Rate', { metric: name, stat: show(figure) }),
      msg('threshold.k6RateExample', { metric: name, operator, value: number }),
    )
  if (number > 1)
    return refuseThreshold(
      msg('threshold.k6RateTooHigh', { value: number }),
      msg('threshold.k6RateOrPercent', {
        metric: name,
        operator,
        value: exact(number / 100),
        ours: metric,
        percent: number,
      }),
    )
  const bound = boundOf(operator, number, 1)
  return bound === null
    ? refuseEqual(name, operator, String(number))
    : { ok: true, threshold: { metric, operator: bound, limit: exact(number * 100) } }
}

/** Converts `== 0` to `<= 0` and, for a rate, `== 1` to `>= 1`. Returns null for `==` with any other value. */
function boundOf(operator: string, number: number, max: number): Bound | null {
  if (!operator.startsWith('=')) return operator as Bound
  return number === 0 ? '<=' : number === max ? '>=' : null
}

function refuseEqual(metric: string, operator: string, limit: string): ParsedThreshold {
  return refuseThreshold(
    msg('threshold.k6Equal', { metric, operator, limit }),
    msg('threshold.k6EqualExample', { operators: '<, <=, > and >=', operator }),
  )
}
