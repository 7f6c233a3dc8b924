import Papa from 'papaparse'
import type { ModuleFactory } from '../user-context.ts'
import { withDefault } from './exports.ts'
import { ScriptFile } from './files.ts'
import { decodeText } from '../../../shared/text-encoding.ts'

/** `k6/experimental/csv`: the rows of a file that was opened with `k6/experimental/fs`. */
export const createCsv: ModuleFactory = () => MODULE

interface CsvOptions {
  delimiter?: string
  skipFirstLine?: boolean
  /** Number of the first row, from 0. */
  fromLine?: number
  /** Number of the last row. */
  toLine?: number
  /** Returns each row as an object, with the column names from the first line as keys. */
  asObjects?: boolean
}

type Row = readonly string[] | Readonly<Record<string, string>>

/** Rows by file and options. All users of a thread share them, so they are frozen. */
const ROWS = new WeakMap<Uint8Array, Map<string, readonly Row[]>>()

function rowsOf(file: unknown, options: CsvOptions = {}): readonly Row[] {
  if (!(file instanceof ScriptFile)) throw new TypeError('A file that was opened with k6/experimental/fs is expected.')
  const bytes = ScriptFile.bytesOf(file)
  const known = ROWS.get(bytes) ?? new Map<string, readonly Row[]>()
  ROWS.set(bytes, known)
  const key = JSON.stringify(options)
  const rows =
    known.get(key) ?? Object.freeze(readRows(decodeText(bytes, file.path), options).map((row) => Object.freeze(row)))
  known.set(key, rows)
  return rows
}

function readRows(text: string, options: CsvOptions): Row[] {
  const { delimiter = ',', skipFirstLine = false, fromLine = 0, toLine = 0, asObjects = false } = options
  if (delimiter.length !== 1) throw new Error('The delimiter must be one character.')
  if (fromLine < 0 || toLine < 0) throw new Error('fromLine and toLine must be 0 or more.')
  if (toLine > 0 && fromLine >= toLine) throw new Error('fromLine must be less than toLine.')
  if (asObjects && (skipFirstLine || fromLine > 0)) {
    throw new Error('asObjects needs the first line. Leave out skipFirstLine and fromLine.')
  }
  const { data } = Papa.parse<string[]>(text, { delimiter, skipEmptyLines: true })
  const first = fromLine > 0 ? fromLine : asObjects || skipFirstLine ? 1 : 0
  const rows = data.slice(first, toLine > 0 ? toLine + 1 : undefined)
  const names = data[0] ?? []
  return asObjects ? rows.map((row) => Object.fromEntries(names.map((name, i) => [name, row[i] ?? '']))) : rows
}

/** Reads one row after the other. */
class Parser {
  readonly #rows: readonly Row[]
  #next = 0

  constructor(file: unknown, options?: CsvOptions) {
    this.#rows = rowsOf(file, options)
  }

  next(): Promise<{ done: boolean; value: Row }> {
    const row = this.#rows[this.#next++]
    return Promise.resolve(row === undefined ? { done: true, value: [] } : { done: false, value: row })
  }
}

const MODULE = withDefault({
  async parse(file: unknown, options?: CsvOptions) {
    return rowsOf(file, options)
  },
  Parser,
})
