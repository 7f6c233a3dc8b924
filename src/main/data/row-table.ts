import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { basename } from 'node:path'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/data.ts'
import { looseRows, parseCsv, type Delimiter, type LooseCsv } from '../../shared/csv.ts'
import { memberOf, objectOf, textOfValue } from '../../shared/task/data/data-text.ts'
import type { Encoding } from '../../shared/text-encoding.ts'
import type { DataSpec } from '../../shared/task/task.ts'
import { WHOLE_ROW } from '../../shared/task/expressions/template-text.ts'
import { losesDigits, parseAsWritten } from '../../shared/long-numbers.ts'
import { isJsonText } from '../../shared/task/expressions/value-types.ts'

/** Rows that every thread can read; the memory is shared, not copied. */
export interface SharedRows {
  name: string
  mode: DataSpec['mode']
  /** See `DataSpec`. */
  rowOffset?: number
  /** The distance between the first rows of two iterations, or of two users. Default: 1. */
  stride?: number
  /** Loops take a varying number of rows, so each thread reads on from where it is. */
  isOnDemand?: true
  columns: string[]
  /** The header of a CSV file, which has the keys of a whole row. */
  titles?: string[] | undefined
  /** Their cells follow those of `columns`, see `json-columns.ts`. */
  jsonColumns?: string[]
  /** See `DataSpec`. */
  cast?: boolean | undefined
  rows: number
  /** Null: JSON lines. */
  delimiter: Delimiter | null
  loose?: LooseCsv
  trim?: boolean | undefined
  encoding: Encoding
  /** The byte offset of each block of rows, followed by the offset at which the data ends. */
  starts: Float64Array
  rowsPerBlock: number
  /** The rows themselves; null: they are read from the file. */
  bytes: Uint8Array | null
  path: string | null
  /** When the file was last modified before the run, ms. Without it, the file is not watched. */
  changedAt?: number
}

/** Maximum number of cached blocks. With the cache, rows that are read in order are parsed only once. */
const MAX_BLOCKS = 1024
/** Limit for the total size of the cached blocks, measured in bytes of the file. */
const MAX_CACHED_BYTES = 16 * 2 ** 20

function cacheLength(starts: Float64Array): number {
  const blocks = Math.min(MAX_BLOCKS, starts.length - 1)
  if ((starts.at(-1) ?? 0) <= MAX_CACHED_BYTES) return Math.max(1, blocks)
  const largest = starts.reduce((most, start, i) => Math.max(most, start - (starts[i - 1] ?? start)), 1)
  return Math.max(1, Math.min(blocks, Math.floor(MAX_CACHED_BYTES / largest)))
}

/** Reads rows of a data file by number. Its memory is limited, however large the file. */
export class RowTable {
  readonly shared: SharedRows
  readonly #blocks: { number: number; rows: string[][] }[]
  /** It need not check the bytes: that was done when the task was created. */
  readonly #decoder: TextDecoder
  #file = -1

  constructor(shared: SharedRows) {
    this.shared = shared
    this.#decoder = new TextDecoder(shared.encoding)
    this.#blocks = Array.from({ length: cacheLength(shared.starts) }, () => ({ number: -1, rows: [] }))
  }

  /** @param index from 0. */
  row(index: number): readonly string[] {
    const { rowsPerBlock } = this.shared
    const number = Math.floor(index / rowsPerBlock)
    const block = this.#blocks[number % this.#blocks.length]!
    if (block.number !== number) {
      block.rows = this.#read(number)
      block.number = number
    }
    return block.rows[index % rowsPerBlock] ?? []
  }

  close(): void {
    if (this.#file >= 0) closeSync(this.#file)
    this.#file = -1
  }

  #read(number: number): string[][] {
    const { starts, delimiter, loose, trim = false, columns, titles = columns, jsonColumns = [] } = this.shared
    const from = starts[number] ?? 0
    const text = this.#decoder.decode(this.#bytes(from, (starts[number + 1] ?? from) - from))
    if (delimiter === null)
      return text
        .split(/[\r\n]+/)
        .filter((line) => line.trim() !== '')
        .map((line) => cellsOfLine(line, columns, jsonColumns))
    const rows = loose === undefined ? parseCsv(text, delimiter, trim).rows : looseRows(text, loose, columns, trim)
    return jsonColumns.length === 0
      ? rows
      : rows.map((row) => withJsonCells(row, columns, titles, jsonColumns, this.shared.cast))
  }

  #bytes(from: number, length: number): Uint8Array {
    const { bytes, path, changedAt } = this.shared
    // TextDecoder does not accept shared memory.
    if (bytes !== null) return bytes.slice(from, from + length)
    if (this.#file < 0) this.#file = openSync(path!, 'r')
    const into = Buffer.alloc(length)
    const read = readSync(this.#file, into, 0, length, from)
    // In a changed file, the rows are no longer where the index says.
    if (changedAt !== undefined && fstatSync(this.#file).mtimeMs !== changedAt)
      throw new AppError('conflict', msg('files.changedInRun', { name: basename(path!) }))
    return into.subarray(0, read)
  }
}

function cellsOfLine(line: string, columns: readonly string[], jsonColumns: readonly string[]): string[] {
  const object = objectOf(line)
  const exact = object !== null && losesDigits(line) ? (parseAsWritten(line) as typeof object) : object
  const cells = columns.map((column) => textOfValue(memberOf(exact, column)))
  if (jsonColumns.length === 0) return cells
  return cells.concat(
    jsonColumns.map((column) => (column === WHOLE_ROW ? line.trim() : JSON.stringify(memberOf(exact, column)))),
  )
}

/** The values of a CSV file are text, unless it has `cast`. */
function withJsonCells(
  row: readonly string[],
  columns: readonly string[],
  titles: readonly string[],
  jsonColumns: readonly string[],
  cast = false,
): string[] {
  const cells = columns.map((_, i) => row[i] ?? '')
  const whole = (): object => Object.fromEntries(columns.map((column, i) => [titles[i] ?? column, cells[i]]))
  return cells.concat(
    jsonColumns.map((column) => {
      if (column === WHOLE_ROW) return JSON.stringify(whole())
      const cell = cells[columns.indexOf(column)] ?? ''
      return cast && isJsonText(cell) ? cell : JSON.stringify(cell)
    }),
  )
}

/** Rows are read by block, so that only one offset per block is stored. */
const MAX_ROWS_PER_BLOCK = 32
/** Blocks stop growing at this average size, because reading one random row parses its whole block. */
const FULL_BLOCK_BYTES = 4096

/**
 * Collects the byte offset of each block of rows in a file, and of the file's end. The index of ten million short rows
 * takes 2.5 MB.
 */
export class RowIndex {
  rows = 0
  #starts = new Float64Array(1024)
  #blocks = 0
  #rowsPerBlock = 1

  add(start: number): void {
    if (this.#blocks === this.#starts.length) this.#joinSmallBlocks(start)
    if (this.rows++ % this.#rowsPerBlock === 0) this.#push(start)
  }

  /** To be called after the last row. @param bytes length of the file. */
  end(bytes: number): void {
    this.#joinSmallBlocks(bytes)
    this.#push(bytes)
  }

  /** Returns the offset of each block, followed by the end of the file, in memory shared between threads. */
  shared(): Pick<SharedRows, 'starts' | 'rowsPerBlock'> {
    const starts = new Float64Array(new SharedArrayBuffer(this.#blocks * 8))
    starts.set(this.#starts.subarray(0, this.#blocks))
    return { starts, rowsPerBlock: this.#rowsPerBlock }
  }

  /** Doubles the rows per block while the blocks are small. @param bytes how much of the file has been indexed. */
  #joinSmallBlocks(bytes: number): void {
    while (this.#rowsPerBlock < MAX_ROWS_PER_BLOCK && bytes < this.#blocks * FULL_BLOCK_BYTES) {
      this.#rowsPerBlock *= 2
      this.#blocks = Math.ceil(this.#blocks / 2)
      for (let i = 0; i < this.#blocks; i++) this.#starts[i] = this.#starts[2 * i]!
    }
  }

  #push(offset: number): void {
    if (this.#blocks === this.#starts.length) {
      const larger = new Float64Array(this.#starts.length * 2)
      larger.set(this.#starts)
      this.#starts = larger
    }
    this.#starts[this.#blocks++] = offset
  }
}
