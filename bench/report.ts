import type { Row } from './row.ts'

/** Three significant digits, with commas for thousands; `–` if it was not measured. */
export function formatFigure(value: number): string {
  if (!Number.isFinite(value)) return '–'
  const rounded = Number(value.toPrecision(3))
  return Math.abs(rounded) >= 1000 ? Math.round(value).toLocaleString('en') : String(rounded)
}

/** One line for the terminal. */
export function rowLine(row: Row): string {
  const { what, unit, spread, discarded, quiet, note } = row
  const figure =
    spread.n === 0
      ? '–'
      : `${formatFigure(spread.median)} ${unit} (${formatFigure(spread.min)}–${formatFigure(spread.max)}, n ${spread.n})`
  const remarks = [quiet ? '' : 'busy machine', discarded > 0 ? `${discarded} discarded` : '', note]
  return `  ${[`${what}: ${figure}`, ...remarks.filter((remark) => remark !== '')].join('; ')}`
}

/** The lines of a table, without the columns that all rows leave empty. */
export function markdownTable(rows: readonly Row[]): string[] {
  const [headings, cells] = [['what', 'median', 'range', 'n', 'remarks'], rows.map(cellsOf)]
  const line = (all: string[]): string => `| ${all.filter((_, i) => cells.some((row) => row[i] !== '')).join(' | ')} |`
  return [line(headings), line(headings.map(() => '---')).replaceAll(' ', ''), ...cells.map(line)]
}

function cellsOf(row: Row): string[] {
  const { what, unit, spread, discarded, quiet, note } = row
  const withUnit = (value: number): string =>
    unit === '' || !Number.isFinite(value) ? formatFigure(value) : `${formatFigure(value)} ${unit}`
  const range = spread.n < 2 ? '' : [spread.min, spread.max].map(formatFigure).join(spread.min < 0 ? ' to ' : '–')
  const remarks = [
    quiet ? '' : 'busy machine',
    discarded > 0 ? `${discarded} disturbed ${discarded === 1 ? 'round' : 'rounds'} discarded` : '',
    note.replace(/[\s|]+/g, ' '),
  ].filter((remark) => remark !== '')
  return [what, withUnit(spread.median), range, String(spread.n), remarks.join('; ')]
}
