import { msg } from '../../messages/en/data.ts'
import { problem, type Problem } from '../../errors.ts'
import { DELIMITERS, parseCsv, type CsvHeader, type Delimiter, type ParsedCsv } from '../../csv.ts'

/** Handles CSV files that do not follow the standard, or contain rows that are not data. What is in doubt is refused. */

/** Words with which spreadsheets begin a row of sums. */
const TOTAL = /^(?:(?:grand )?totals?|sum|summe|gesamt(?:ergebnis)?|合计|总计):?$/i

/** This many rows are compared to recognize a row of units, or spaces after each delimiter. */
const COMPARED_ROWS = 50

/** A cell that could name a column, or is empty. */
const NAME = /^ *"?(?:[\p{L}_][\p{L}\d_. -]*"? *)?$/u

/** Parses CSV text. Also accepts quotes that are escaped as `\"`, as MySQL and PHP write them. */
export function parseTable(text: string, delimiter: Delimiter): ParsedCsv & { text: string } {
  const parsed = parseCsv(text, delimiter)
  if (!parsed.hasEscapes) return { ...parsed, text }
  const standard = text.replace(/\\(["\\])/g, (_, sign: string) => (sign === '"' ? '""' : sign))
  return { ...parseCsv(standard, delimiter), text: standard }
}

/**
 * Checks whether a file that failed to parse is really one column whose values contain `delimiter`, as user agents do. It
 * is if the first row is one word, and the others are no table. If so, returns a delimiter that does not occur in the file.
 */
export function delimiterOfOneColumn(text: string, delimiter: Delimiter): Delimiter | undefined {
  const [, next] = /^\s*[\p{L}_][\p{L}\d_-]* *[\r\n]+([^\r\n]*)/u.exec(text) ?? []
  if (next === undefined || !text.includes(delimiter)) return undefined
  const hasNames = next.includes(delimiter) && next.split(delimiter).every((cell) => NAME.test(cell))
  const widths = new Set(
    parseCsv(text, delimiter)
      .rows.slice(1)
      .map(({ length }) => length),
  )
  const isTable = widths.size === 1 && new RegExp(`\\${delimiter}\\S`).test(next)
  return hasNames || isTable ? undefined : DELIMITERS.find((sign) => !text.includes(sign))
}

/** Files that were joined repeat their header. In a single column, a value such as `user` can be the name by chance. */
export function repeatsHeader(row: readonly string[], names: readonly string[]): boolean {
  return names.length > 1 && names.every((name, i) => row[i]?.replace(/^\ufeff"?|"$/g, '') === name)
}

/**
 * Whether the spaces around values only lay out the file. They do if the header has them at each delimiter. Null if only
 * the values have one after each delimiter, which could mean both.
 * @param text the start of the file.
 */
export function isPadded(text: string, delimiter: Delimiter, { lead, header, columns }: CsvHeader): boolean | null {
  const { starts } = parseCsv(text, delimiter)
  const lines = starts.slice(0, lead + COMPARED_ROWS).map((start, i) => text.slice(start, starts[i + 1]))
  const cellsOf = (line: string): string[] =>
    line
      .replace(/"[^"]*"/g, '"')
      .replace(/[\r\n][^]*/, '')
      .split(delimiter)
      .slice(0, columns.length)
  const hasGaps = (cells: string[], isGap: (before: string, after: string) => boolean): boolean =>
    cells.length > 1 && cells.slice(1).every((cell, i) => isGap(cells[i]!, cell))
  const names = header === false ? [] : cellsOf(lines[lead - 1] ?? '')
  if (hasGaps(names, (before, after) => /[ \t]$/.test(before) || /^[ \t]/.test(after))) return true
  const values = lines.slice(lead).map(cellsOf)
  const isTyped = values.every((cells) => hasGaps(cells, (_, after) => /^ (?:.*\S)?$/.test(after)))
  return isTyped && values.some((cells) => cells.some((cell) => /^ [^"]/.test(cell))) ? null : false
}

export function spacesProblem(path: string): Problem {
  return problem(path, msg('data.spaces'), msg('data.chooseTrim'))
}

/** Reports a first row that has only texts above columns of numbers, and nothing above the others: `,EUR` above `tea,4.50`. */
export function unitsProblems(values: readonly string[][], line: number, path: string): Problem[] {
  const [row = [], ...below] = values.slice(0, COMPARED_ROWS)
  const isAboveNumbers = (i: number): boolean => below.every((other) => /^[-+]?\d[\d.,]*$/.test(other[i] ?? ''))
  const areUnits =
    below.length > 1 &&
    row.includes('') &&
    row.some((cell) => cell !== '') &&
    row.every((cell, i) => cell === '' || (!/^[-+]?\d/.test(cell) && isAboveNumbers(i)))
  return areUnits ? [problem(path, msg('data.units', { row: line.toLocaleString('en') }), msg('data.removeRow'))] : []
}

/** Reports a last row with the sums of a spreadsheet: a word such as `Total`, and no other text. */
export function totalProblems([first = '', ...others]: readonly string[], line: number, path: string): Problem[] {
  return TOTAL.test(first) && others.length > 0 && others.every((cell) => cell === '' || /\d/.test(cell))
    ? [problem(path, msg('data.total', { row: line.toLocaleString('en') }), msg('data.removeRow'))]
    : []
}
