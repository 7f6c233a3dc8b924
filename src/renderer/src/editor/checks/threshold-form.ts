import { formatTime } from '../../../../shared/quantity.ts'
import { groupDurationOf, groupPathIn } from '../../../../shared/task/thresholds/group-duration.ts'
import { METRIC_TABLE, metricNamed, type Metric } from '../../../../shared/task/thresholds/metric-table.ts'
import { formatStatusFilter } from '../../../../shared/task/thresholds/status-filter.ts'
import {
  formatMetric,
  formatStepName,
  type Bound,
  type Threshold,
} from '../../../../shared/task/thresholds/threshold.ts'
import { parseThreshold } from '../../../../shared/task/thresholds/threshold-parser.ts'
import { impliedUnit, seriesMetric, seriesParts, type SeriesParts } from './series-row.ts'
import { formatDuration } from '../../../../shared/duration.ts'

/** A threshold as metric, comparison and value. The metric of a step begins with its name: `login: p95`. */
export interface ThresholdRow {
  metric: string
  operator: Bound
  value: string
  /** Set for a threshold by status: `200` or `2xx`. */
  status?: string
  /** Set for a threshold on every window: its length, such as `1m`. */
  every?: string
  /** Set for a threshold on a monitored series. Then the metric is `monitor`. */
  monitored?: SeriesParts
}

/** The parts of a metric: `login: service.p95` has the name `login`, the figure `service` and the statistic `p95`. */
export interface MetricParts {
  name: string
  figure: string
  /** Empty for figures that are a single number. */
  stat: string
}

/** The figures of a script's own metrics. Their limits are plain numbers, also that of `rate`. */
export const SCRIPT_FIGURES = {
  count: { unit: '', initial: ['>', '10'] },
  rate: { unit: '', initial: ['>', '0.95'] },
  value: { unit: '', initial: ['>', '10'] },
} as const

/** Splits `login: errors` into the step with its colon, and the name of the metric. */
export function splitMetric(metric: string): { step: string; name: string } {
  const [, step = '', name = metric] = /^([^]*:\s*)([^:]+)$/.exec(metric) ?? []
  return { step, name }
}

export function metricParts(metric: string): MetricParts {
  const { step, name: measured } = splitMetric(metric)
  const name = step.replace(/:\s*$/, '').replace(/^(["'])([^]*)\1$/, '$2')
  const [, figure = 'response', stat] = /^(?:(.+?)\.)??(p[^a-z]*|min|mean|max)$/.exec(measured) ?? []
  return stat === undefined ? { name, figure: measured, stat: '' } : { name, figure, stat }
}

/** Undefined for a figure of a script's own metric, and for an unknown one. */
export function metricOfParts({ name, figure }: MetricParts): Metric | undefined {
  return name !== '' && Object.hasOwn(SCRIPT_FIGURES, figure) ? undefined : metricNamed(figure)
}

/** An unknown metric is treated as a time. */
function limitOf(metric: string): { unit: string; initial: readonly [ThresholdRow['operator'], string] } {
  const parts = metricParts(metric)
  const isOfScript = Object.hasOwn(SCRIPT_FIGURES, parts.figure)
  return (
    metricOfParts(parts) ??
    (isOfScript ? SCRIPT_FIGURES[parts.figure as keyof typeof SCRIPT_FIGURES] : METRIC_TABLE.response)
  )
}

export function renameInThresholds(rows: readonly ThresholdRow[], from: string, to: string): void {
  for (const row of rows) {
    const { step, name } = splitMetric(row.metric)
    if (step === `${formatStepName(from)}: `) row.metric = `${formatStepName(to)}: ${name}`
    const path = groupPathIn(metricParts(row.metric).name)
    if (path.includes(from) && to !== '')
      row.metric = `${formatStepName(groupDurationOf(path.map((one) => (one === from ? to : one))))}: ${name}`
  }
}

export function newThreshold(metric: string): ThresholdRow {
  const [operator, value] = limitOf(metric).initial
  return { metric, operator, value }
}

/** Returns the unit to show: `%` for shares, `ms` for times typed without a unit, none for counts. */
export function thresholdUnit({ metric, value, monitored }: ThresholdRow): string {
  if (monitored !== undefined) return impliedUnit(monitored, value)
  const { unit } = limitOf(metric)
  if (unit === '%') return value.trim().endsWith('%') ? '' : unit
  return /^-?[\d.]*$/.test(value.trim()) ? unit : ''
}

export function thresholdText(row: ThresholdRow): string {
  const metric = row.monitored === undefined ? row.metric : seriesMetric(row.monitored)
  const window = row.every === undefined ? '' : ` in every ${row.every.trim()}`
  return `${metric}${formatStatusFilter(row.status?.trim())}${row.operator}${row.value.trim()}${thresholdUnit(row)}${window}`
}

/** The limits of the `trends` are plain numbers, although their canonical form has a unit of time. */
export function thresholdRows(expressions: readonly string[], trends: readonly string[]): ThresholdRow[] {
  return expressions.map((expression) => {
    const [row, parsed] = [thresholdRow(expression), parseThreshold(expression)]
    const isPlain = parsed.ok && trends.includes(metricParts(row.metric).name)
    return isPlain ? { ...row, value: String(parsed.threshold.limit) } : row
  })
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
    ...(threshold.everyMs !== undefined && { every: formatDuration(threshold.everyMs) }),
  }
}

function valueOf(threshold: Threshold): string {
  if ('unit' in threshold) return `${threshold.limit}${threshold.unit}`
  if (!('stat' in threshold)) return String(threshold.limit)
  return formatTime(threshold.limit).replace(/(\d)ms$/, '$1')
}
