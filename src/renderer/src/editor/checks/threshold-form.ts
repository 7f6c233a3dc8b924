import { formatTime } from '../../../../shared/quantity.ts'
import { formatStatusFilter } from '../../../../shared/task/thresholds/status-filter.ts'
import { formatMetric, formatStepName, type Threshold } from '../../../../shared/task/thresholds/threshold.ts'
import { parseThreshold } from '../../../../shared/task/thresholds/threshold-parser.ts'
import { impliedUnit, seriesMetric, seriesParts, type SeriesParts } from './series-row.ts'

/** A threshold as metric, comparison and value. The metric of a step begins with its name: `login: p95`. */
export interface ThresholdRow {
  metric: string
  operator: '<' | '<=' | '>' | '>='
  value: string
  /** Set for a threshold by status: `200` or `2xx`. */
  status?: string
  /** Set for a threshold on a monitored series. Then the metric is `monitor`. */
  monitored?: SeriesParts
}

const SHARES = new Set(['errors', 'stopped', 'rate', 'checks'])
const COUNTS = new Set(['requests', 'iterations', 'succeeded', 'dropped', 'count', 'value'])
const FIRST: Record<string, Pick<ThresholdRow, 'operator' | 'value'>> = {
  errors: { operator: '<', value: '1' },
  stopped: { operator: '<', value: '1' },
  rate: { operator: '>=', value: '95' },
  checks: { operator: '>', value: '99' },
  requests: { operator: '>=', value: '50/s' },
  succeeded: { operator: '>=', value: '600/h' },
  dropped: { operator: '<', value: '1' },
  iterations: { operator: '>=', value: '50/s' },
}

/** Splits `login: errors` into the step with its colon, and the name of the metric. */
export function splitMetric(metric: string): { step: string; name: string } {
  const [, step = '', name = metric] = /^([^]*:\s*)([^:]+)$/.exec(metric) ?? []
  return { step, name }
}

export function renameInThresholds(rows: readonly ThresholdRow[], from: string, to: string): void {
  for (const row of rows) {
    const { step, name } = splitMetric(row.metric)
    if (step === `${formatStepName(from)}: `) row.metric = `${formatStepName(to)}: ${name}`
  }
}

export function newThreshold(metric: string): ThresholdRow {
  const { step, name } = splitMetric(metric)
  if (name === 'rate' && step !== '') return { metric, operator: '>', value: '0.95' }
  if (/^(count|value|stream\.(chunks|tokens))/.test(name)) return { metric, operator: '>', value: '10' }
  return { metric, ...(FIRST[name] ?? { operator: '<', value: '200' }) }
}

/** Returns the unit to show: `%` for shares, `ms` for times typed without a unit, none for counts. */
export function thresholdUnit({ metric, value, monitored }: ThresholdRow): string {
  if (monitored !== undefined) return impliedUnit(monitored, value)
  const { step, name } = splitMetric(metric)
  // The `rate` of a script's own metric is a plain number, not a percentage.
  if (COUNTS.has(name) || (name === 'rate' && step !== '')) return ''
  if (/^stream\.(chunks|tokens)/.test(name)) return ''
  if (SHARES.has(name)) return value.trim().endsWith('%') ? '' : '%'
  return /^[\d.]*$/.test(value.trim()) ? 'ms' : ''
}

export function thresholdText(row: ThresholdRow): string {
  const metric = row.monitored === undefined ? row.metric : seriesMetric(row.monitored)
  return `${metric}${formatStatusFilter(row.status?.trim())}${row.operator}${row.value.trim()}${thresholdUnit(row)}`
}

export function thresholdRow(expression: string): ThresholdRow {
  const parsed = parseThreshold(expression)
  if (!parsed.ok) return { metric: expression, operator: '<', value: '' }
  const { status, ...threshold } = parsed.threshold
  if (threshold.metric === 'monitor') {
    const [{ metric, operator, limit, unit }, monitored] = [threshold, seriesParts(threshold)]
    return { metric, operator, monitored, value: `${limit}${unit === impliedUnit(monitored, '') ? '' : unit}` }
  }
  return {
    metric: formatMetric(threshold),
    operator: threshold.operator,
    value: valueOf(threshold),
    ...(status === undefined ? {} : { status }),
  }
}

function valueOf(threshold: Threshold): string {
  if ('unit' in threshold) return `${threshold.limit}${threshold.unit}`
  if (!('stat' in threshold)) return String(threshold.limit)
  return formatTime(threshold.limit).replace(/(\d)ms$/, '$1')
}
