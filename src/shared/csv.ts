/**
 * Reads CSV as defined in RFC 4180 and as written by spreadsheets: separated by commas, semicolons, tabs or bars, with
 * line breaks within quotes and any kind of line ending. Empty rows are skipped. All values stay text.
 *
 * This is not papaparse, because rows are parsed under load, where that costs a run up to a third more CPU (ADR 18).
 * `row-scanner.ts` follows the same rules.
 */

export const DELIMITERS = [',', ';', '\t', '|'] as const
export type Delimiter = (typeof DELIMITERS)[number]

export interface ParsedCsv {
  rows: string[][]
  /** Position of the start of each row in the text. */
  starts: number[]
  /**
   * Position of the first opening quote that is probably a mistake: it is never closed, or closed only in the middle of
   * text on a later line. −1 if there is none.
   */
  unclosed: number
  /** True if the file seems to escape quotes as `\"` instead of doubling them. */
  hasEscapes: boolean
}

/** @param trim whether spaces around a value are removed. Those around quotes always are. */
export function parseCsv(text: string, delimiter: string, trim = true): ParsedCsv {
  const parsed: ParsedCsv = { rows: [], starts: [], unclosed: -1, hasEscapes: false }
  let at = 0
  while (at < text.length) {
    if (isBreak(text.charCodeAt(at))) {
      at++
      continue
    }
    const start = at
    const row: string[] = []
    let holds = false
    for (let more = true; more;) {
      const cell = readCell(text, at, delimiter)
      row.push(trim || cell.quoted ? cell.text : text.slice(at, cell.end))
      holds ||= cell.quoted || cell.text !== ''
      if ((cell.end < 0 || cell.torn) && parsed.unclosed < 0) parsed.unclosed = text.indexOf('"', at)
      parsed.hasEscapes ||= cell.escaped === true
      more = cell.end >= 0 && text[cell.end] === delimiter
      at = cell.end < 0 ? text.length : cell.end + 1
    }
    if (!holds) continue
    parsed.rows.push(row)
    parsed.starts.push(start)
  }
  return parsed
}

/** How to read a file that is not standard CSV. Its rows may differ in length. */
export interface LooseCsv {
  /** Any text; with `quotes`, one ASCII character. */
  delimiter: string
  /** False: each line is a row, and quotes and spaces are part of the values. */
  quotes: boolean
}

export function canQuoteWith(delimiter: string): boolean {
  return /^[^"\r\n\x80-\uffff]$/.test(delimiter)
}

/** With `columns`, missing values are empty and further ones are dropped. */
export function looseRows(
  text: string,
  { delimiter, quotes }: LooseCsv,
  columns?: readonly string[],
  trim = false,
): string[][] {
  const rows = quotes
    ? parseCsv(text, delimiter, trim).rows
    : text.split(/[\r\n]+/).flatMap((line) => (/[^ \t]/.test(line) ? [line.split(delimiter)] : []))
  return columns === undefined ? rows : rows.map((row) => columns.map((_, i) => row[i] ?? ''))
}

/** Writes rows so that {@link parseCsv} reads them back unchanged. */
export function writeCsv(rows: readonly (readonly string[])[], delimiter: Delimiter): string {
  const special = new RegExp(`["\\r\\n${delimiter === '|' ? '\\|' : delimiter}]|^[ \\t]|[ \\t]$`)
  const quoted = (cell: string): string => `"${cell.replaceAll('"', '""')}"`
  const lineOf = (row: readonly string[]): string =>
    row.map((cell) => (special.test(cell) ? quoted(cell) : cell)).join(delimiter)
  return rows
    .map((row) => `${row.every((cell) => cell === '') ? row.map(quoted).join(delimiter) : lineOf(row)}\n`)
    .join('')
}

/** Number of cells up to the last one that is not empty. */
export function filledWidth(row: readonly string[]): number {
  return row.findLastIndex((cell) => cell !== '') + 1
}

interface Cell {
  text: string
  quoted: boolean
  /** The closing quote is on a later line and followed by more text. */
  torn: boolean
  /** The closing quote has a backslash before it and more text behind it. */
  escaped?: boolean
  /** Position of the next delimiter, line break or end of the text; −1 if the quotes are not closed. */
  end: number
}

function readCell(text: string, from: number, delimiter: string): Cell {
  const begin = skipSpaces(text, from, delimiter)
  if (text[begin] !== '"') {
    const end = endOfPlain(text, begin, delimiter)
    return { text: trimEnd(text.slice(begin, end)), quoted: false, torn: false, end }
  }
  let cell = ''
  let at = begin + 1
  for (;;) {
    const quote = text.indexOf('"', at)
    if (quote < 0) return { text: cell + text.slice(at), quoted: true, torn: false, end: -1 }
    cell += text.slice(at, quote)
    if (text[quote + 1] !== '"') {
      const end = endOfPlain(text, quote + 1, delimiter)
      const rest = trimEnd(text.slice(quote + 1, end))
      const goesOn = rest !== ''
      return {
        text: cell + rest,
        quoted: true,
        torn: goesOn && /[\r\n]/.test(cell),
        escaped: goesOn && cell.endsWith('\\'),
        end,
      }
    }
    cell += '"'
    at = quote + 2
  }
}

function skipSpaces(text: string, from: number, delimiter: string): number {
  let at = from
  while (text[at] !== delimiter && (text[at] === ' ' || text[at] === '\t')) at++
  return at
}

function trimEnd(text: string): string {
  let end = text.length
  while (end > 0 && (text[end - 1] === ' ' || text[end - 1] === '\t')) end--
  return text.slice(0, end)
}

function endOfPlain(text: string, from: number, delimiter: string): number {
  let at = from
  while (at < text.length && text[at] !== delimiter && !isBreak(text.charCodeAt(at))) at++
  return at
}

function isBreak(code: number): boolean {
  return code === 10 || code === 13
}

/** Detects the delimiter, a title and the column names at the start of a CSV file. */

/** Settings for files whose structure cannot be detected. */
export interface CsvOptions {
  delimiter?: Delimiter | undefined
  /** Names of the columns. Without `header`, a header row with the same names is detected and skipped. */
  columns?: readonly string[] | undefined
  /** Only with `columns`: whether the file has a header row with other names, which is skipped. */
  header?: boolean | undefined
  /** Only with `columns`. Nothing is detected then. */
  loose?: LooseCsv | undefined
  /** Whether spaces around values are removed. Default: if the header has spaces at each delimiter. */
  trim?: boolean | undefined
}

export interface CsvHeader {
  columns: string[]
  /** Number of rows before the first row of values. */
  lead: number
  /** The names as the file spells them. */
  titles: string[]
  /**
   * The value of the `header` option ({@link CsvOptions}) with which the file gives the same rows again. Undefined if
   * the file contains the column names.
   */
  header: boolean | undefined
}

/** Number of rows that are examined to find the column names. */
const LOOKED_AT = 50
/** Maximum number of title rows above the column names. */
const MAX_ABOVE = 10
const HEAD_CHARACTERS = 65_536
/** The line `sep=;` that Excel writes first. In a parsed row the delimiter itself is already removed. */
const SEPARATOR_LINE = /^\s*"?sep=(.)"?\s*(?:[\r\n]|$)/i
const SEPARATOR_ROW = /^sep=.?$/i
/** Windows PowerShell's `Export-Csv` writes a line such as `#TYPE System.String` above the header. */
const TYPE_ROW = /^#TYPE \w+\.\S+$/

/**
 * Returns the delimiter declared in the file, otherwise the one with which most rows have the same number of values.
 */
export function detectDelimiter(text: string): Delimiter {
  const stated = DELIMITERS.find((delimiter) => delimiter === SEPARATOR_LINE.exec(text)?.[1])
  if (stated !== undefined) return stated
  const head = text.slice(0, HEAD_CHARACTERS)
  const fits = DELIMITERS.map((delimiter) => ({
    delimiter,
    ...commonWidth(
      parseCsv(head, delimiter)
        .rows.slice(0, LOOKED_AT)
        .map(({ length }) => length),
    ),
  }))
  return fits.reduce((best, other) =>
    other.rows > best.rows || (other.rows === best.rows && other.width > best.width) ? other : best,
  ).delimiter
}

/** Finds the column names among the first rows. */
export function readHeader(rows: readonly string[][], { columns, header, loose }: CsvOptions): CsvHeader {
  const given = (above: number): CsvHeader => ({
    columns: [...columns!],
    titles: [...columns!],
    lead: above + Number(header === true),
    header: header === true,
  })
  const found = (row: number, names: readonly string[]): CsvHeader => ({
    columns: [...names],
    titles: names.map((name, i) => rows[row]?.[i] || name),
    lead: row + 1,
    header: undefined,
  })
  if (loose !== undefined && columns !== undefined) return given(0)
  const first = [SEPARATOR_ROW, TYPE_ROW].some((line) => line.test(rows[0]?.join('') ?? '')) ? 1 : 0
  if (columns !== undefined) {
    const named = header === undefined ? rows.slice(0, MAX_ABOVE).findIndex((row) => isSame(namesIn(row), columns)) : -1
    // Full rows above these names are values.
    const isHeader = named >= 0 && rows.slice(first, named).every((row) => isTitle(row, columns.length))
    return isHeader ? found(named, columns) : given(first)
  }
  const named = first + rowsAbove(rows.slice(first, first + LOOKED_AT))
  return found(named, namesIn(rows[named] ?? [], rows.slice(named + 1, named + LOOKED_AT)))
}

/** The name by which variables find a column: `First Name` is `First_Name`. */
export function columnName(title: string): string {
  return title
    .replace(/[\s\u200b\ufeff{}'"]+/g, ' ')
    .trim()
    .replaceAll(' ', '_')
}

/**
 * Trailing columns without name and values are dropped. A first column without a name, in which pandas and R number the
 * rows, becomes `column_1`.
 */
function namesIn(row: readonly string[], values: readonly string[][] = []): string[] {
  const width = values.reduce((widest, cells) => Math.max(widest, filledWidth(cells)), filledWidth(row))
  return row.slice(0, width).map((name, i) => (i === 0 && name === '' ? 'column_1' : columnName(name)))
}

function isTitle(row: readonly string[], width: number): boolean {
  return row.filter((cell) => cell !== '').length * 2 <= width
}

function isSame(names: readonly string[], others: readonly string[]): boolean {
  return names.length === others.length && names.every((name, i) => name.toLowerCase() === others[i]!.toLowerCase())
}

/**
 * Counts the title rows above the column names. Returns 0 if in doubt; rows that do not fit are then reported as
 * problems later.
 */
function rowsAbove(rows: readonly string[][]): number {
  const { width } = commonWidth(rows.map(filledWidth))
  const above = rows.findIndex((row) => !isTitle(row, width))
  if (width < 2 || above < 1 || above > MAX_ABOVE) return 0
  const [names = [], ...values] = rows.slice(above)
  const looksLikeNames = names.slice(0, width).every((name) => /^[\p{L}_]/u.test(name)) && new Set(names).size >= width
  const isPhrase = width > 2 && rows.slice(0, above).some((row) => row.some((cell) => /\s/.test(cell)))
  const differs = names.some((name, i) => !/\d/.test(name) && values.every((row) => /\d/.test(row[i] ?? '')))
  return values.length > 0 && looksLikeNames && (isPhrase || differs) ? above : 0
}

/** The most frequent number of values per row. Rows with a single value are ignored. */
function commonWidth(widths: readonly number[]): { width: number; rows: number } {
  const counts = new Map<number, number>()
  for (const width of widths) if (width > 1) counts.set(width, (counts.get(width) ?? 0) + 1)
  return [...counts].reduce((best, [width, rows]) => (rows > best.rows ? { width, rows } : best), { width: 1, rows: 0 })
}
