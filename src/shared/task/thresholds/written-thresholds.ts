import { k6DurationMs } from '../k6-duration.ts'
import type { ScriptSpec } from '../script.ts'
import { isK6Metric } from './k6-metrics.ts'
import { parseK6Threshold } from './k6-threshold.ts'
import { isStatusClass } from './status-filter.ts'
import { parseTaggedMetric } from './tagged-metric.ts'
import { parseThreshold } from './threshold-parser.ts'
import { formatThreshold, type ParsedThreshold } from './threshold.ts'
import { HTTP_METRICS } from './http-metrics.ts'

/** One condition in the option `thresholds` of a k6 script. */
export interface WrittenCondition {
  /** As the script has written it: `p(95) < 500`. */
  expression: string
  /** From when it stops the run if it fails, ms. Null without `abortOnFail`. */
  abortAfterMs: number | null
}

/** Reads a condition, which is a text or an object. */
export function readWrittenCondition(condition: unknown): WrittenCondition {
  const { threshold = condition, abortOnFail, delayAbortEval } = Object(condition) as Record<string, unknown>
  return {
    expression: typeof threshold === 'string' ? threshold : '',
    abortAfterMs: abortOnFail === true ? k6DurationMs(delayAbortEval) : null,
  }
}

/** The conditions of each metric in the option `thresholds`. A metric without any only creates a submetric. */
export function writtenThresholds(thresholds: unknown): [metric: string, conditions: WrittenCondition[]][] {
  return Object.entries(Object(thresholds) as Record<string, unknown>).map(([metric, conditions]) => [
    metric,
    [conditions ?? []].flat().map(readWrittenCondition),
  ])
}

/** The thresholds of a task that a condition can become, in their canonical form. */
export function convertedCondition(metric: string, { expression }: WrittenCondition): string[] {
  const forms = [false, true].flatMap((isMixed) => scriptThresholds(metric, expression.replace(/\s+/g, ''), isMixed))
  return [...new Set(forms.flatMap((one) => (one?.ok === true ? [formatThreshold(one.threshold)] : [])))]
}

/** All thresholds that come from the options of a script, in their canonical form. */
export function thresholdsOfScript({ options }: ScriptSpec): string[] {
  return writtenThresholds(options?.['thresholds']).flatMap(([metric, conditions]) =>
    conditions.flatMap((condition) => convertedCondition(metric, condition)),
  )
}

/** Results show some thresholds in the notation of k6, so they are compared in this form. */
export function canonical(expression: string): string {
  const parsed = parseThreshold(expression)
  return parsed.ok ? formatThreshold(parsed.threshold) : expression
}

/**
 * k6 metrics that only exist in scripts, or that mean something else in a task without a script. This includes metrics
 * whose `name` tag is a URL: k6 names requests by their URL, while a task lists them by method and path.
 */
const OF_SCRIPT = /^(http_req_failed|group_duration\{.*|(grpc|ws)_\w+|\w+\s*\{\s*name\s*:\s*https?:\/\/.*)$/

/**
 * Converts a threshold, even if Stampede has no built-in metric for it. In that case the result keeps the k6 metric
 * name and tags, and the metric is measured just for the threshold. `==` becomes a lower and an upper limit.
 * @param isMixed the script can use other protocols than HTTP, see {@link HTTP_METRICS}.
 */
export function scriptThresholds(written: string, expression: string, isMixed = false): (ParsedThreshold | null)[] {
  const keepsName = OF_SCRIPT.test(written) || (isMixed && HTTP_METRICS.includes(written.trim()))
  if (!keepsName && isK6Metric(written.replace(/\{.*/s, '').trim())) {
    const parsed = parseK6Threshold(`${written}:${expression}`)
    // A single status stays a tag, so that it includes `setup()`. k6 has no classes.
    const status = parsed?.ok === true ? parsed.threshold.status : undefined
    if (parsed?.ok === true && (status === undefined || isStatusClass(status))) return [parsed]
  }
  const metric = parseTaggedMetric(written)
  if (metric === null) return [null]
  return boundsOf(expression).map((condition) => parseThreshold(`"${metric.name}": ${condition}`))
}

function boundsOf(expression: string): string[] {
  if (/^(count|rate)!=0$/.test(expression)) return [expression.replace('!=', '>')]
  const [, figure = '', value = ''] = /^([^=<>!]+)={2,3}([^=<>!]+)$/.exec(expression) ?? []
  if (figure === '') return [expression]
  // A gauge can be below 0.
  if (value === '0' && figure !== 'value') return [`${figure}<=0`]
  return figure === 'rate' && value === '1' ? ['rate>=1'] : [`${figure}<=${value}`, `${figure}>=${value}`]
}
