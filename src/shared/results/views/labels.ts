import { elapsed, latency, percent, count, rate, type RatePeriod } from '../../format.ts'
import type { JudgedThreshold } from '../counting/figures/evidence.ts'
import type { ThresholdResult, RunEvent, ErrorGroup } from '../summary.ts'
import { partName, shownResult } from '../counting/figures/threshold-value.ts'
import type { RunTextKey } from '../../locales/run.ts'
import type { Words } from '../../locales/words.ts'
import {
  EACH_TRANSACTION,
  formatMetric,
  formatStat,
  formatStepName,
  type Threshold,
} from '../../task/thresholds/threshold.ts'
import { parseThreshold } from '../../task/thresholds/threshold-parser.ts'
import type { Translatable } from '../../messages/message.ts'
import { pauseLength } from '../pauses.ts'
import { formatDuration } from '../../duration.ts'

const PLAIN_LIMIT = /(?:\)|\b(?:avg|min|max))[<>!]=?-?[\d.]+$/

/** Writes a threshold for display, with the name of its scenario if it has one: `browse: p99 < 100 ms`. */
export function judgedLabel(
  { scenario, expression }: Pick<JudgedThreshold, 'scenario' | 'expression'>,
  t: Words<RunTextKey>,
): string {
  return `${scenario === undefined ? '' : `${scenario}: `}${thresholdLabel(expression, t)}`
}

/** Writes a threshold for display: `p99<100ms` becomes `p99 < 100 ms`. */
export function thresholdLabel(expression: string, t: Words<RunTextKey>): string {
  const parsed = parseThreshold(expression)
  if (!parsed.ok) return expression
  const { threshold } = parsed
  const each = t('threshold.eachTransaction')
  const nameOf = (name: string): string => (name === EACH_TRANSACTION ? each : formatStepName(name))
  const step = threshold.step === undefined ? '' : `${nameOf(threshold.step)}: `
  // A limit without a unit belongs to a metric that is not a time, see `withUnit` in `threshold-watch.ts`.
  const limit = PLAIN_LIMIT.test(expression) ? String(threshold.limit) : thresholdLimitText(threshold)
  const status = threshold.status === undefined ? '' : ` (HTTP ${threshold.status})`
  const label = `${step}${metricName(threshold, t)}${status} ${operatorSign(threshold.operator)} ${limit}`
  return threshold.everyMs === undefined
    ? label
    : t('threshold.inEvery', { label, length: formatDuration(threshold.everyMs) })
}

/** Name of the metric only: `p99`, `service p99`, `errors`. */
function metricName(threshold: Threshold, t: Words<RunTextKey>): string {
  if (threshold.metric === 'custom') return threshold.figure
  if (threshold.metric === 'stream' || threshold.metric === 'monitor') {
    const { step: _, ...ofRun } = threshold
    return formatMetric(ofRun)
  }
  if (!('stat' in threshold)) return t(`threshold.${threshold.metric}`)
  const stat = formatStat(threshold.stat)
  return threshold.metric === 'response' ? stat : t(`threshold.${threshold.metric}`, { stat })
}

/** The measured value with its unit, and the transaction or window that has it if the threshold applies to each. */
export function thresholdValue(result: ThresholdResult): string {
  const { worst, window } = result
  const place = window ? `${elapsed(window.fromMs)}–${elapsed(window.toMs)}` : worst && partName(worst)
  return place === undefined ? shownResult(result) : `${shownResult(result)} (${place})`
}

export function thresholdLimitText(threshold: Threshold): string {
  if ('stat' in threshold) return wholeTime(threshold.limit)
  return 'unit' in threshold
    ? `${threshold.limit.toLocaleString('en', { maximumFractionDigits: 6 })}${threshold.unit.replace(/^\w/, ' $&')}`
    : `${String(threshold.limit)}%`
}

/**
 * Thresholds on the response time, for the dotted lines in the chart of response times.
 * @param step the step or transaction that the chart shows. Default: the whole run.
 */
export function latencyThresholds(
  results: readonly Pick<ThresholdResult, 'expression'>[],
  t: Words<RunTextKey>,
  step?: string,
): { label: string; ms: number }[] {
  return results.flatMap(({ expression }) => {
    const parsed = parseThreshold(expression)
    if (!parsed.ok || !('stat' in parsed.threshold) || parsed.threshold.metric !== 'response') return []
    if (parsed.threshold.step !== step || parsed.threshold.status !== undefined) return []
    return [{ label: thresholdLabel(expression, t), ms: parsed.threshold.limit }]
  })
}

function operatorSign(operator: string): string {
  return operator.replace('<=', '≤').replace('>=', '≥').replace('!=', '≠')
}

/** A limit without trailing zeros: `100 ms`, `1.5 s`. */
function wholeTime(ms: number): string {
  if (ms >= 1000) return `${String(Number((ms / 1000).toPrecision(6)))} s`
  return Math.abs(ms) < 1
    ? `${String(Number((ms * 1000).toPrecision(6)))} µs`
    : `${String(Number(ms.toPrecision(6)))} ms`
}

/** Describes an event of a run in a few words, with the name of the scenario that it concerns. */
export function eventText(
  event: RunEvent,
  t: Words<RunTextKey>,
  nameOf: (id: string) => string,
  period: RatePeriod = 's',
): string {
  const { scenario } = event.detail
  return `${typeof scenario === 'string' ? `${scenario}: ` : ''}${plainEventText(event, t, nameOf, period)}`
}

/** Adds its reason to the text of an event about a node. A refusal names the node itself, so it replaces the text. */
export function withReason(
  text: string,
  { kind, detail, messages }: RunEvent,
  fieldText: (object: Translatable & { reason: string }, field: 'reason') => string,
): string {
  if (kind !== 'node-lost' || typeof detail['reason'] !== 'string') return text
  const reason = fieldText({ reason: detail['reason'], ...(messages && { messages }) }, 'reason')
  return messages?.['reason']?.key === 'node.refuses' ? reason : `${text}: ${reason}`
}

/** The interruptions that the kind of their event does not describe. */
const NAMED_CAUSES = [
  'stopped-by-other',
  'shut-down',
  'secret-replaced',
  'release-changed',
  'endless-code',
  'no-node-left',
  'cluster-lost',
  'not-stored',
  'redis-disk',
  'cut-off',
] as const

function causeText(
  { kind, detail }: Pick<RunEvent, 'kind' | 'detail'>,
  node: string,
  t: Words<RunTextKey>,
): string | null {
  if (detail.cause === 'redis-full') return t(kind === 'storage-failed' ? 'event.redisFull' : 'event.gapFull', { node })
  const cause = NAMED_CAUSES.find((one) => one === detail.cause)
  return cause === undefined || (cause === 'stopped-by-other' && node === '') ? null : t(`event.${cause}`, { node })
}

function plainEventText(
  { kind, detail }: RunEvent,
  t: Words<RunTextKey>,
  nameOf: (id: string) => string,
  period: RatePeriod,
): string {
  const rateOf = (value: unknown): string => rate(typeof value === 'number' ? value : null, `/${period}`)
  const word = (key: string): string => String(detail[key] ?? '')
  const node = typeof detail.name === 'string' ? detail.name : nameOf(word('node') || word('nodeId'))
  const ofCause = causeText({ kind, detail }, node, t)
  if (ofCause !== null) return ofCause
  switch (kind) {
    case 'rate-changed':
      return detail.from === undefined
        ? t('event.rateTo', { to: rateOf(detail.to ?? detail.rate) })
        : t('event.rate', { from: rateOf(detail.from), to: rateOf(detail.to ?? detail.rate) })
    case 'users-changed':
      return t('event.users', { from: word('from'), to: word('to') })
    case 'scenario-started':
      return t(detail.delayMs ? 'event.startsIn' : 'event.starts', { time: wholeTime(Number(detail.delayMs ?? 0)) })
    case 'node-joined':
      return t('event.nodeJoined', { node })
    case 'node-lost':
      return t(detail.reason === undefined ? 'event.nodeLost' : 'event.nodeOut', { node })
    case 'node-drained':
      return t('event.nodeDrained', { node })
    case 'shares-moved':
      return word('to') === ''
        ? t('event.moved')
        : t(word('node') === '' ? 'event.movedTo' : 'event.movedFrom', { node, nodes: word('to') })
    case 'master-changed':
      return (
        t('event.master', { node }) +
        (typeof detail.afterMs === 'number' ? t('event.after', { time: latency(detail.afterMs) }) : '')
      )
    case 'gap':
      return t('event.gap', { node })
    case 'deficit':
      if (detail.share !== undefined) return t('event.deficit', { rate: share(detail.share) })
      return detail.perSecond === 0 ? t('event.deficitOver') : t('event.deficit', { rate: rateOf(detail.perSecond) })
    case 'overload':
      return t('event.overload', { count: count(Number(detail.count ?? 0)) })
    case 'threshold-crossed':
      return t('event.crossed', { threshold: word('expression') })
    case 'threshold-recovered':
      return t('event.recovered', { threshold: word('expression') })
    case 'stop-requested':
      return word('threshold') === '' ? t('event.stop') : t('event.abortOnFail', { threshold: word('threshold') })
    case 'error-limit':
      return t('event.errorLimit', { errors: share(detail.errorRate), limit: share(detail.limit) })
    case 'storage-failed':
      return t('event.storage')
    case 'rows-limited':
      return t('event.rows', { data: word('data'), count: count(Number(detail.rows ?? 0)) })
    case 'generator-problem':
      return generatorText(detail, node, t)
  }
}

function generatorText({ pausedMs, others, kind }: RunEvent['detail'], node: string, t: Words<RunTextKey>): string {
  if (typeof pausedMs === 'number') return t('event.paused', { node, time: pauseLength(pausedMs) })
  return t(others === true ? 'event.others' : kind === 'schedule-lag' ? 'event.late' : 'event.generator', { node })
}

function share(part: unknown): string {
  return percent(typeof part === 'number' ? part : null)
}

/**
 * The label for a group of failures: their message. Failed checks get a prefix, unless the message is an error status.
 * @param text the message in the language of the reader.
 */
export function errorLabel(
  { kind, message }: Pick<ErrorGroup, 'kind' | 'message'>,
  text: string,
  t: Words<RunTextKey>,
): string {
  if (kind !== 'check') return text
  if (!/^\d{3} /.test(message)) return t('error.check', { check: text })
  // "200 OK" alone does not look like a failure.
  return Number.parseInt(message) < 400 ? t('error.status', { status: text }) : text
}
