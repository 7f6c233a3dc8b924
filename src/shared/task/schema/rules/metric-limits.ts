import { isRecord, ofEach } from '../../../records.ts'
import type { OwnMetricType } from '../../metric-types.ts'
import type { ParseResult, TaskSpec } from '../../task.ts'
import { ownMetricsOf } from '../../thresholds/own-metrics.ts'
import { thresholdOf } from '../../thresholds/threshold-parser.ts'
import { formatPlainThreshold, formatThreshold } from '../../thresholds/threshold.ts'
import { textOfThreshold } from '../parts/expressions-schema.ts'

/**
 * `items: p95<30` and `cached: rate>95%` are limits for a custom trend and a custom rate, but mistakes for a step or a
 * counter. Only the parsed task shows what a name is. So it is parsed with these limits in the notation of k6, and once
 * more with those as written whose name turns out to be something else.
 */

interface Limit {
  name: string
  types: readonly OwnMetricType[]
  expression: string
}

/** @param task as written. */
export function parseWithMetricLimits(
  task: unknown,
  parse: (task: unknown) => ParseResult<TaskSpec>,
): ParseResult<TaskSpec> {
  const limits: Limit[] = []
  const converted = withLimits(task, (limit) => limits.push(limit) > 0)
  if (limits.length === 0) return parse(task)
  const result = parse(converted)
  if (!result.ok) return result
  const metrics = ownMetricsOf(result.value)
  const fits = ({ name, types }: Limit): boolean => metrics.some((one) => one.name === name && types.includes(one.type))
  return limits.every(fits) ? result : parse(withLimits(task, fits))
}

function withLimits(task: unknown, converts: (limit: Limit) => boolean): unknown {
  if (!isRecord(task)) return task
  const { thresholds, scenarios } = task
  const converted = (written: unknown): unknown => {
    const limit = limitIn(textOfThreshold(written) ?? '')
    return limit !== null && converts(limit) ? limit.expression : written
  }
  return {
    ...task,
    ...(Array.isArray(thresholds) && { thresholds: thresholds.map(converted) }),
    ...(isRecord(scenarios) && { scenarios: ofEach(scenarios, (one) => withLimits(one, converts)) }),
  }
}

/** Null for a threshold that is valid as it is, or wrong in another way. */
function limitIn(text: string): Limit | null {
  const isShare = /%\s*$/.test(text)
  if (!(isShare || /\d\s*$/.test(text)) || thresholdOf({ expression: text }) !== null) return null
  const threshold = thresholdOf({ expression: isShare ? text.replace(/%\s*$/, '') : `${text.trimEnd()}ms` })
  if (threshold?.step === undefined || threshold.status !== undefined) return null
  const name = threshold.step
  if (!isShare && threshold.metric === 'response')
    return { name, types: ['trend', 'time'], expression: formatPlainThreshold(threshold) }
  if (!isShare || threshold.metric !== 'custom' || threshold.figure !== 'rate' || threshold.limit > 100) return null
  const limit = Number((threshold.limit / 100).toFixed(9))
  return { name, types: ['rate'], expression: formatThreshold({ ...threshold, limit }) }
}
