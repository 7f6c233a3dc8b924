import { msg } from '../../messages/en/data.ts'
import { problem, type Problem } from '../../errors.ts'
import { DELIMITERS, parseCsv, type CsvHeader, type Delimiter, type ParsedCsv } from '../../csv.ts'

/** Handles CSV files that do not follow the standard, or contain rows that are not data. Each case gets a note. */

/** A CSV text with its rows. */
export interface CsvTable extends ParsedCsv {
  text: string
  notes: Problem[]
}

/** Words with which spreadsheets begin a row of sums. */
const TOTAL = /^(?:(?:grand )?totals?|sum|summe|gesamt(?:ergebnis)?|合计|总计):?$/i

/** This many rows are compared to recognize a row of units. */
const COMPARED_ROWS = 50

/** A cell that could name a column, or is empty. */
const NAME = /^ *"?(?:[\p{L}_][\p{L}\d_. -]*"? *)?$/u

/** Parses CSV text. Also accepts quotes that are escaped as `\"`, as MySQL and PHP write them. */
export function parseTable(text: string, delimiter: Delimiter, path: string): CsvTable {
  const parsed = parseCsv(text, delimiter)
  if (!parsed.hasEscapes) return { ...parsed, text, notes: [] }
  const standard = text.replace(/\\(["\\])/g, (_, sign: string) => (sign === '"' ? '""' : sign))
  const notes = [problem(path, msg('data.backslashes'), msg('data.doubleQuotes'))]
  return { ...parseCsv(standard, delimiter), text: standard, notes }
}

/**
 * Checks whether a file that failed to parse is really one column whose values contain `delimiter`, as user agents do. This
 * is assumed if the first row is one word and the second does not look like a header. If so, returns a delimiter that does
 * not occur in the file, and a note.
 */
export function asOneColumn(
  text: string,
  delimiter: Delimiter,
  path: string,
): { delimiter: Delimiter; note: Problem } | null {
  const [, column, next] = /^\s*([\p{L}_][\p{L}\d_-]*) *[\r\n]+([^\r\n]*)/u.exec(text) ?? []
  if (column === undefined || next === undefined || !text.includes(delimiter)) return null
  const hasNames = next.includes(delimiter) && next.split(delimiter).every((cell) => NAME.test(cell))
  const unused = DELIMITERS.find((sign) => !text.includes(sign))
  if (hasNames || unused === undefined) return null
  return { delimiter: unused, note: problem(path, msg('data.oneColumn', { column }), msg('data.nameEachColumn')) }
}

/**
 * Returns the numbers of the rows that contain values. Files that were joined repeat their header, which is left out.
 * @param lineOf returns the line of a row as text.
 */
export function rowsOfValues(
  rows: readonly string[][],
  { lead, header }: CsvHeader,
  lineOf: (row: number) => string,
  path: string,
): { numbers: number[]; notes: Problem[] } {
  const names = header === false ? [] : (rows[lead - 1] ?? [])
  // In a single column, a value such as `user` can be equal to the name by chance.
  const isHeader = (row: readonly string[]): boolean =>
    names.length > 1 && names.every((name, i) => row[i]?.replace(/^\ufeff"?|"$/g, '') === name)
  const all = Array.from({ length: Math.max(0, rows.length - lead) }, (_, i) => lead + i)
  const repeated = all.find((row) => isHeader(rows[row]!))
  const numbers = repeated === undefined ? all : all.filter((row) => !isHeader(rows[row]!))
  const last = numbers.at(-1)
  const notes: Problem[] = []
  if (repeated !== undefined)
    notes.push(problem(path, msg('data.headerRepeated', { row: lineOf(repeated) }), msg('data.headerSkipped')))
  if (last !== undefined && numbers.length > 1 && names.length > 1 && TOTAL.test(rows[last]![0]!))
    notes.push(problem(path, msg('data.total', { row: lineOf(last) }), msg('data.removeTotal')))
  const [first = [], ...others] = numbers.slice(0, COMPARED_ROWS).map((row) => rows[row]!)
  if (names.length > 1 && areUnits(first, others))
    notes.push(problem(path, msg('data.units', { row: lineOf(numbers[0]!) }), msg('data.removeTotal')))
  return { numbers, notes }
}

/** Whether a row has only texts above columns of numbers, and nothing above the others: `,EUR` above `tea,4.50`. */
function areUnits(row: readonly string[], below: readonly string[][]): boolean {
  const isAboveNumbers = (i: number): boolean => below.every((other) => /^[-+]?\d[\d.,]*$/.test(other[i] ?? ''))
  return (
    below.length > 1 &&
    row.includes('') &&
    row.some((cell) => cell !== '') &&
    row.every((cell, i) => cell === '' || (!/^[-+]?\d/.test(cell) && isAboveNumbers(i)))
  )
}
