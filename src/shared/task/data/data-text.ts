import { parseAsWritten, parseExactly } from '../../long-numbers.ts'
import { msg } from '../../messages/en/data.ts'
import type { Text } from '../../messages/message.ts'
import { problem, type AppError, type Problem } from '../../errors.ts'
import { isWorkbookOrArchive } from '../../file-signatures.ts'
import {
  columnName,
  filledWidth,
  parseCsv,
  looseRows,
  writeCsv,
  detectDelimiter,
  readHeader,
  type Delimiter,
  type CsvHeader,
  type CsvOptions,
} from '../../csv.ts'
import { joinPath } from '../../plain-input.ts'
import {
  delimiterOfOneColumn,
  isPadded,
  parseTable,
  repeatsHeader,
  spacesProblem,
  totalProblems,
  unitsProblems,
} from './csv-repairs.ts'
import {
  decodeText,
  encodingOf,
  isMisstated,
  lineAt,
  statedEncodingProblem,
  type Encoding,
} from '../../text-encoding.ts'
import { ROW_LIMITS } from '../../input-limits.ts'
import { requireJsonWithin } from '../../json-text.ts'

/** The parsed text of a data file, or the problems found in it. */
export type DataText = DataRows | { ok: false; problems: Problem[] }

export interface DataRows {
  ok: true
  columns: string[]
  rows: number
  delimiter: Delimiter | null
  /** The same rows in normalized form: the header and the values, without a title above them. */
  content: string
}

const MAX_COLUMNS = 1000
/** At most this many rows are named in problems. */
export const MAX_NAMED = 5
/** The layout of a CSV file is taken from this many characters. */
export const HEAD_CHARACTERS = 131_072

/** How to read the bytes of a data file. */
export interface ByteOptions extends CsvOptions {
  encoding?: Encoding | undefined
  /** Its name, for problems. */
  file: string
}

/** Reads a data file from its bytes. All code that reads a data file as a whole uses this function. */
export function readDataBytes(
  format: 'csv' | 'jsonl',
  bytes: Uint8Array,
  path: string,
  options: ByteOptions,
): DataText & { encoding: Encoding } {
  const text = decodeData(bytes, path, options)
  const encoding = encodingOf(bytes, options.encoding)
  return typeof text === 'string'
    ? { ...readDataText(format, text, path, options), encoding }
    : { ok: false, problems: [text], encoding }
}

/** @param isStart these are the first bytes of the file. */
export function decodeData(
  bytes: Uint8Array,
  path: string,
  { file, encoding }: ByteOptions,
  isStart = false,
): string | Problem {
  if (isWorkbookOrArchive(bytes)) return problem(path, msg('data.notText'), msg('data.saveAsCsv'))
  if (!isStart && isMisstated(bytes, encoding)) return statedEncodingProblem(path, file, encoding!)
  try {
    return decodeText(bytes, file, { encoding, isStart, hint: msg('data.giveEncoding') })
  } catch (error) {
    return { ...(error as AppError).problems[0]!, path }
  }
}

export function readDataText(format: 'csv' | 'jsonl', text: string, path: string, options: CsvOptions = {}): DataText {
  // The Windows command `copy` appends Ctrl-Z when it joins files.
  const content = text.slice(text.startsWith('\ufeff') ? 1 : 0, text.endsWith('\x1a') ? -1 : undefined)
  if (content.startsWith('```'))
    return { ok: false, problems: [problem(path, msg('file.fence'), msg('file.removeFence'))] }
  return format === 'csv' ? readCsvText(content, path, options) : readLinesText(content, path)
}

/** Checks the column names: not too many, none empty or repeated, each usable in a template variable. */
export function columnProblems(columns: readonly string[], path: string): Problem[] {
  const refused = (message: Text, hint: Text): Problem[] => [problem(path, message, hint)]
  if (columns.length > MAX_COLUMNS)
    return refused(msg('data.tooManyColumns', { most: MAX_COLUMNS.toLocaleString('en') }), msg('data.checkDelimiter'))
  const blank = columns.findIndex((name) => name.trim() === '')
  if (blank >= 0) return refused(msg('data.columnUnnamed', { column: blank + 1 }), msg('data.columnsFromHeader'))
  const twin = columns.find((name, i) => columns.indexOf(name) !== i)
  if (twin !== undefined) return refused(msg('data.columnTwice', { column: twin }), msg('data.renameColumn'))
  const odd = columns.find((name) => !isColumnName(name))
  return odd === undefined
    ? []
    : refused(msg('data.columnInvalid', { column: JSON.stringify(odd) }), msg('data.columnExample'))
}

function isColumnName(name: string): boolean {
  return /^[^\s{}'"]+$/.test(name) && !['__proto__', 'constructor', 'prototype'].includes(name)
}

/** Adds the keys of a JSON line to the columns. Keys that no variable can name are left out. */
export function addColumns(columns: Set<string>, object: Record<string, unknown>): void {
  for (const key in object) {
    if (columns.has(key) || columns.size >= MAX_COLUMNS) continue
    const name = columnName(key)
    if (isColumnName(name)) columns.add(name)
  }
}

/** The value of a column in a JSON line; null if the line lacks it. An exact key counts before one with spaces. */
export function memberOf(object: Record<string, unknown> | null, column: string): unknown {
  if (object === null) return null
  if (Object.hasOwn(object, column)) return object[column]
  for (const key in object) if (NOT_IN_NAME.test(key) && columnName(key) === column) return object[key]
  return null
}

const NOT_IN_NAME = /[^\w.-]/

/** Reports the first rows that have more or fewer values than there are columns. `line` is the line in the file. */
export function raggedProblems(
  ragged: readonly { line: number; cells: number }[],
  { columns }: Pick<CsvHeader, 'columns'>,
  path: string,
): Problem[] {
  return ragged
    .slice(0, MAX_NAMED)
    .map(({ line, cells }) =>
      problem(
        path,
        msg('data.rowLength', { row: line.toLocaleString('en'), cells, columns: columns.length }),
        msg('data.checkRow'),
      ),
    )
}

/** Whether a row has the wrong number of values. Empty cells after the last column are ignored. */
export function isRagged(cells: number, filled: number, columns: number): boolean {
  return cells < columns || filled > columns
}

/**
 * Converts a value of a JSON line to text: strings unchanged, null and missing values as empty text, everything else as
 * JSON.
 */
export function textOfValue(value: unknown): string {
  if (value === undefined || value === null) return ''
  return typeof value === 'string' ? value : JSON.stringify(value)
}

/** Parses a JSON line; null if it is not an object, or nested too deeply to be written again. */
export function objectOf(line: string): Record<string, unknown> | null {
  const value = valueOf(line)
  return typeof value === 'object' && value !== null && !Array.isArray(value)
    ? (value as Record<string, unknown>)
    : null
}

export function emptyProblem(path: string, what: 'file' | 'rows'): Problem {
  return what === 'file'
    ? problem(path, msg('data.empty'), msg('data.rowsExpected'))
    : problem(path, msg('data.noRows'), msg('data.addRows'))
}

export function lineProblem(path: string, line: number): Problem {
  return problem(
    path,
    msg('data.rowNotObject', { row: line.toLocaleString('en') }),
    msg('data.rowExample', { most: ROW_LIMITS.depth.toLocaleString('en') }),
  )
}

export function unclosedProblem(path: string, line: number): Problem {
  return problem(path, msg('data.quotesOpen', { row: line.toLocaleString('en') }), msg('data.closeQuotes'))
}

export function dataPath(name: string): string {
  return joinPath('data', name)
}

function readCsvText(text: string, path: string, options: CsvOptions): DataText {
  const { loose, columns, header, trim } = options
  if (loose !== undefined && columns !== undefined) {
    const rows = looseRows(text, loose, columns, trim).slice(header === true ? 1 : 0)
    return readTable(writeCsv(rows, ','), ',', path, { loose, columns, trim: true })
  }
  const delimiter = options.delimiter ?? detectDelimiter(text)
  const read = readTable(text, delimiter, path, options)
  const mayGuess = !read.ok && options.delimiter === undefined && options.columns === undefined
  const unused = mayGuess ? delimiterOfOneColumn(text, delimiter) : undefined
  const again = unused === undefined ? read : readTable(text, unused, path, options)
  return again.ok ? again : read
}

function readTable(written: string, delimiter: Delimiter, path: string, options: CsvOptions): DataText {
  const { text, rows, starts, unclosed } = parseTable(written, delimiter)
  const lineOf = (row: number): number => lineAt(text, starts[row] ?? 0)
  if (rows.length === 0) return { ok: false, problems: [emptyProblem(path, 'file')] }
  if (unclosed >= 0) return { ok: false, problems: [unclosedProblem(path, lineAt(text, unclosed))] }
  const header = readHeader(rows, options)
  const { columns, titles, lead } = header
  const names =
    header.header !== false ? (rows[lead - 1] ?? []) : (options.header ?? options.loose) === undefined ? columns : []
  const numbers = [...rows.keys()].filter((row) => row >= lead && !repeatsHeader(rows[row]!, names))
  if (numbers.length === 0) return { ok: false, problems: [emptyProblem(path, 'rows')] }
  const ragged = numbers
    .filter((row) => isRagged(rows[row]!.length, filledWidth(rows[row]!), columns.length))
    .slice(0, MAX_NAMED)
    .map((row) => ({ line: lineOf(row), cells: rows[row]!.length }))
  const trim = options.trim ?? isPadded(text.slice(0, HEAD_CHARACTERS), delimiter, header)
  const last = numbers.at(-1)!
  const problems = [...columnProblems(columns, path), ...raggedProblems(ragged, header, path)]
  if (problems.length === 0 && trim === null) problems.push(spacesProblem(path))
  if (problems.length === 0 && header.header === undefined && numbers.length > 1)
    problems.push(
      ...unitsProblems(rows.slice(numbers[0]), lineOf(numbers[0]!), path),
      ...totalProblems(rows[last]!, lineOf(last), path),
    )
  if (problems.length > 0) return { ok: false, problems }
  const exact = trim || !/[ \t]/.test(text) ? rows : parseCsv(text, delimiter, false).rows
  const content = writeCsv([titles, ...numbers.map((row) => exact[row]!.slice(0, columns.length))], delimiter)
  return { ok: true, columns, rows: numbers.length, delimiter, content }
}

function readLinesText(text: string, path: string): DataText {
  const content = linesOf(text)
  const lines = content.split(/\r\n?|\n/)
  const objects = lines.flatMap((line, i) => (line.trim() === '' ? [] : [{ line: i + 1, object: objectOf(line) }]))
  if (objects.length === 0) return { ok: false, problems: [emptyProblem(path, 'file')] }
  const problems = objects.flatMap(({ line, object }) => (object === null ? [lineProblem(path, line)] : []))
  if (problems.length > 0) return { ok: false, problems: problems.slice(0, MAX_NAMED) }
  const columns = new Set<string>()
  for (const { object } of objects) addColumns(columns, object!)
  return { ok: true, columns: [...columns], rows: objects.length, delimiter: null, content }
}

function textOfLines(values: readonly unknown[]): string {
  return values.map((value) => `${JSON.stringify(value)}\n`).join('')
}

/** Converts a JSON array of objects, a common export format, to one object per line. */
function linesOf(text: string): string {
  const value = text.trimStart().startsWith('[') ? valueOf(text, parseAsWritten) : undefined
  return Array.isArray(value) ? textOfLines(value) : text
}

function valueOf(text: string, parse: (text: string) => unknown = parseExactly): unknown {
  try {
    if (text.length > 2 * ROW_LIMITS.depth) requireJsonWithin(text, ROW_LIMITS)
    return parse(text)
  } catch {
    return undefined
  }
}
