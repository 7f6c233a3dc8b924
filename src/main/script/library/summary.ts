import type { ModuleFactory } from '../user-context.ts'
import { escapeMarkup } from './markup.ts'
import type { SummaryCheck, SummaryData, SummaryGroup, SummaryMetric } from './summary-data.ts'
import { formatValue, textWidth } from './summary-values.ts'

/** `k6-summary`: turns the data of `handleSummary()` into the text of k6, or into a JUnit file with its thresholds. */
export const createSummary: ModuleFactory = () => ({ textSummary, jUnit, humanizeValue: formatValue })

interface TextOptions {
  /** Written before each line. */
  indent: string
  enableColors: boolean
  /** `s`, `ms` or `us`; null: chosen for each value. */
  summaryTimeUnit: string | null
  summaryTrendStats: string[]
}

/** ANSI codes for colours and styles. */
const STYLE = { faint: 2, red: 31, green: 32, cyan: 36 }

type Paint = (text: string, ...styles: number[]) => string

function textSummary(data: SummaryData, given: Partial<TextOptions> = {}): string {
  const options: TextOptions = {
    indent: ' ',
    enableColors: true,
    summaryTimeUnit: null,
    summaryTrendStats: [],
    ...data.options,
    ...given,
  }
  const paint: Paint = options.enableColors
    ? (text, ...styles) => `\x1b[${styles.join(';')}m${text}\x1b[0m`
    : (text) => text
  return [
    ...groupLines(data.root_group, `${options.indent}    `, paint),
    ...metricLines(data.metrics, options, paint),
  ].join('\n')
}

function groupLines(group: SummaryGroup, indent: string, paint: Paint): string[] {
  const inner = group.name === '' ? indent : `${indent}  `
  return [
    ...(group.name === '' ? [] : [`${indent}█ ${group.name}\n`]),
    ...group.checks.map((check) => checkLine(check, inner, paint)),
    ...(group.checks.length > 0 ? [''] : []),
    ...group.groups.flatMap((one) => groupLines(one, inner, paint)),
  ]
}

function checkLine({ name, passes, fails }: SummaryCheck, indent: string, paint: Paint): string {
  if (fails === 0) return paint(`${indent}✓ ${name}`, STYLE.green)
  const percent = Math.floor((100 * passes) / (passes + fails))
  return paint(`${indent}✗ ${name}\n${indent} ↳  ${percent}% — ✓ ${passes} / ✗ ${fails}`, STYLE.red)
}

/** One metric as a table row. Values of trends have columns of their own. */
interface Row {
  mark: string
  indent: string
  name: string
  isTrend: boolean
  cells: string[]
}

function metricLines(metrics: Record<string, SummaryMetric>, options: TextOptions, paint: Paint): string[] {
  const rows = Object.entries(metrics)
    .sort(([a], [b]) => compareNames(a, b))
    .map(([name, metric]) => rowOf(name, metric, options, paint))
  const nameWidth = Math.max(0, ...rows.map(({ indent, name }) => textWidth(indent + name)))
  const widthOf = (column: number, isTrend: boolean) =>
    Math.max(0, ...rows.filter((row) => row.isTrend === isTrend).map(({ cells }) => textWidth(cells[column] ?? '')))
  return rows.map(({ mark, indent, name, isTrend, cells }) => {
    const dots = paint(`${'.'.repeat(nameWidth - textWidth(indent + name) + 3)}:`, STYLE.faint)
    const values = cells.map((cell, column) => {
      const isLastOfTwo = !isTrend && column === 1 && cells.length === 2
      const padding = isLastOfTwo ? '' : ' '.repeat(widthOf(column, isTrend) - textWidth(cell))
      if (!isTrend) return paint(cell, STYLE.cyan, ...(column > 0 ? [STYLE.faint] : [])) + padding
      return `${options.summaryTrendStats[column]}=${paint(cell, STYLE.cyan)}${padding}`
    })
    return `${options.indent}  ${indent}${mark} ${name}${dots} ${values.join(' ')}`
  })
}

/** Sorts submetrics, such as `name{tag:value}`, directly after their metric. */
function compareNames(a: string, b: string): number {
  const [nameA = '', nameB = ''] = [a.split('{')[0], b.split('{')[0]]
  return nameA.localeCompare(nameB) || a.slice(nameA.length).localeCompare(b.slice(nameB.length))
}

function rowOf(fullName: string, metric: SummaryMetric, options: TextOptions, paint: Paint): Row {
  const tags = fullName.indexOf('{')
  const format = (value: number) => formatValue(value, metric, options.summaryTimeUnit)
  const hasFailed = Object.values(metric.thresholds ?? {}).some(({ ok }) => !ok)
  return {
    mark: metric.thresholds === undefined ? ' ' : hasFailed ? paint('✗', STYLE.red) : paint('✓', STYLE.green),
    indent: tags < 0 ? '' : '  ',
    name: tags < 0 ? fullName : `{ ${fullName.slice(tags + 1, -1)} }`,
    isTrend: metric.type === 'trend',
    cells:
      metric.type === 'trend'
        ? options.summaryTrendStats.map((stat) => {
            const value = metric.values[stat]
            if (value === undefined) return '–'
            return stat === 'count' ? String(value) : format(value)
          })
        : cellsOf(metric, format),
  }
}

function cellsOf({ type, values }: SummaryMetric, format: (value: number) => string): string[] {
  const value = (name: string) => values[name] ?? 0
  switch (type) {
    case 'counter':
      return [format(value('count')), `${format(value('rate'))}/s`]
    case 'gauge':
      return [format(value('value')), `min=${format(value('min'))}`, `max=${format(value('max'))}`]
    case 'rate':
      return [format(value('rate')), `✓ ${value('passes')}`, `✗ ${value('fails')}`]
    default:
      return ['[no data]']
  }
}

/** Returns a JUnit report with a test case for each threshold. */
function jUnit(data: SummaryData, options: { name?: string; classname?: string } = {}): string {
  const { name = 'k6 thresholds', classname = 'Unnamed folder' } = options
  const cases = Object.entries(data.metrics).flatMap(([metricName, { type, thresholds = {}, values }]) =>
    Object.entries(thresholds).map(([threshold, { ok }]) => {
      const start = `<testcase name="${escapeMarkup(`${metricName} - ${threshold}`)}" classname="${escapeMarkup(classname)}"`
      const measured = Object.entries(values).map(([stat, value]) => `${stat} value: ${value}`)
      const message = escapeMarkup(`${type} threshold failed: ${measured.join(', ')}`)
      return ok ? `${start} />` : `${start}><failure message="${message}" /></testcase>`
    }),
  )
  const counts = `tests="${cases.length}" failures="${cases.filter((one) => one.endsWith('</testcase>')).length}"`
  return [
    '<?xml version="1.0"?>',
    `<testsuites ${counts}>`,
    `<testsuite name="${escapeMarkup(name)}" ${counts}>`,
    ...cases,
    '</testsuite>',
    '</testsuites>',
  ].join('\n')
}
