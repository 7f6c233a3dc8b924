import { msg } from '../../shared/messages/en/data.ts'
import { isAscii } from 'node:buffer'
import { createHash } from 'node:crypto'
import { open, type FileHandle } from 'node:fs/promises'
import { detectDelimiter, readHeader, type CsvHeader, parseCsv, type Delimiter } from '../../shared/csv.ts'
import { AppError, type Problem, problem } from '../../shared/errors.ts'
import {
  addColumns,
  columnProblems,
  emptyProblem,
  decodeData,
  isRagged,
  lineProblem,
  MAX_NAMED,
  objectOf,
  raggedProblems,
  readDataBytes,
  unclosedProblem,
  type ByteOptions,
} from '../../shared/task/data/data-text.ts'
import { isPadded, spacesProblem, totalProblems, unitsProblems } from '../../shared/task/data/csv-repairs.ts'
import {
  statedEncodingProblem,
  encodingError,
  encodingOf,
  fatalDecoder,
  lineAt,
  markLength,
  placeOfMisfit,
  roughText,
  type Encoding,
} from '../../shared/text-encoding.ts'
import type { DataSpec } from '../../shared/task/task.ts'
import { hashOfData } from './data-hash.ts'
import { RowScanner, type FoundRow } from './row-scanner.ts'
import { RowIndex } from './row-table.ts'

interface ScanOptions extends ByteOptions {
  format: 'csv' | 'jsonl'
  /** The caller compares the hash with that of a file that was accepted, so its bytes are not checked again. */
  isKnown?: true
  /** Files up to this size are returned as text, bytes. */
  maxContent: number
  /** Path in the task to which problems refer. */
  at: string
}

/** The description of a data file. */
export interface ScannedFile {
  hash: string
  bytes: number
  /** Time of the last modification, ms. */
  changedAt: number
  encoding: Encoding
  delimiter: Delimiter | null
  columns: string[]
  rows: number
  /** See `CsvHeader`. Only a file that is too large for `content` has these. */
  header?: boolean | undefined
  titles?: string[]
  trim?: boolean
  /** Null if the file is too large to be stored in the task. */
  content: string | null
  /** Null if there is `content`. */
  index: RowIndex | null
}

const NO_HEADER: CsvHeader = { columns: [], titles: [], lead: 0, header: undefined }
const CHUNK_BYTES = 1_048_576
/** The first part of a file, in which the column names are searched. */
const HEAD_BYTES = 131_072
/** The last part of a file, in which a row of totals is searched. */
const TAIL_CHARACTERS = 16_384
/** Limits a row, which must fit in memory. A longer row most likely means a stray quote or missing line breaks. */
const MAX_ROW_BYTES = 4 * 1_048_576

/**
 * Reads a data file once from start to end, in limited memory, and returns its format, the offsets of its rows and its
 * hash.
 * Throws AppError `bad-input` with all problems; errors of the operating system (ENOENT …) are thrown unchanged.
 */
export async function scanFile(path: string, options: ScanOptions): Promise<ScannedFile> {
  const file = await open(path, 'r')
  try {
    const stats = await file.stat()
    const { size, mtimeMs } = stats
    if (stats.isFIFO() || stats.isSocket()) return { ...(await readPipe(file, options)), changedAt: mtimeMs }
    const first = Buffer.alloc(Math.min(size, Math.max(CHUNK_BYTES, options.maxContent)))
    await readFully(file, first)
    const whole = size <= options.maxContent ? readWhole(first, options) : null
    if (whole !== null) return { ...whole, changedAt: mtimeMs }
    const scan = new Scan(first.subarray(0, HEAD_BYTES), options)
    const chunk = Buffer.alloc(CHUNK_BYTES)
    for (let at = 0; at < size;) {
      const { bytesRead } = await file.read(chunk, 0, chunk.length, at)
      if (bytesRead === 0) break
      scan.push(chunk.subarray(0, bytesRead))
      at += bytesRead
    }
    return { ...scan.result(), changedAt: mtimeMs }
  } finally {
    await file.close()
  }
}

/** A pipe, such as `<(command)` in a shell, can be read only once. So its rows must fit into the task. */
async function readPipe(file: FileHandle, options: ScanOptions): Promise<Omit<ScannedFile, 'changedAt'>> {
  const bytes = Buffer.alloc(options.maxContent + 1)
  const length = await readFully(file, bytes)
  const whole = length < bytes.length ? readWhole(bytes.subarray(0, length), options) : null
  if (whole === null) throw refused([problem(options.at, msg('data.pipeTooLarge'), msg('data.saveToFile'))])
  return whole
}

/** Reads from the start until the buffer is full or the file ends. Returns the number of bytes. */
async function readFully(file: FileHandle, into: Buffer): Promise<number> {
  let done = 0
  while (done < into.length) {
    const { bytesRead } = await file.read(into, done, into.length - done, null)
    if (bytesRead === 0) break
    done += bytesRead
  }
  return done
}

/** Returns null when the decoded text is too large after all. */
function readWhole(bytes: Buffer, options: ScanOptions): Omit<ScannedFile, 'changedAt'> | null {
  const read = readDataBytes(options.format, bytes, options.at, options)
  if (!read.ok) throw refused(read.problems)
  if (read.content.length > options.maxContent) return null
  const { columns, rows, content, encoding, delimiter } = read
  return {
    hash: createHash('sha256').update(bytes).digest('hex'),
    bytes: bytes.length,
    encoding,
    delimiter,
    columns,
    rows,
    content,
    index: null,
  }
}

/** Scans a file that is too large to be held in memory, chunk by chunk. */
class Scan {
  readonly #options: ScanOptions
  readonly #encoding: Encoding
  readonly #delimiter: Delimiter | null
  readonly #header: CsvHeader
  /** For JSON lines: the keys of all rows read so far. */
  readonly #keys = new Set<string>()
  readonly #hash = createHash('sha256')
  readonly #index = new RowIndex()
  readonly #scanner: RowScanner
  readonly #mark: number
  readonly #decoder: TextDecoder
  readonly #ragged: { line: number; cells: number }[] = []
  readonly #problems: Problem[] = []
  readonly #trim: boolean
  /** The header as a line of the file; empty if it cannot be told from values. */
  readonly #headerLine: string = ''
  /** Only with a stated code page, and while the bytes could be UTF-8. */
  #utf8: TextDecoder | null
  #isAscii = true
  /** The end of the text that has been read, and the line of the last row. */
  #tail = ''
  #lastLine = 0
  #bytes = 0
  #seen = 0
  /** The start of a JSON line that continues in the next chunk, and the line numbers of the complete lines. */
  #line = ''
  #lineNumbers: number[] = []

  constructor(first: Buffer, options: ScanOptions) {
    const encoding = encodingOf(first, options.encoding)
    const head = options.isKnown ? roughText(first, encoding) : decodeData(first, options.at, options, true)
    if (typeof head !== 'string') throw refused([head])
    this.#options = options
    this.#encoding = encoding
    this.#mark = markLength(first)
    this.#delimiter = options.format === 'csv' ? (options.delimiter ?? detectDelimiter(head)) : null
    const { rows, starts, hasEscapes } = parseCsv(this.#delimiter === null ? '' : head, this.#delimiter ?? ',')
    this.#header = this.#delimiter === null ? NO_HEADER : readHeader(rows, options)
    const { loose, at, isKnown } = options
    const trim = options.trim ?? (this.#delimiter !== null && !loose && isPadded(head, this.#delimiter, this.#header))
    this.#trim = trim === true
    this.#utf8 = isKnown || encoding.startsWith('utf-') ? null : fatalDecoder('utf-8')
    if (!isKnown && this.#delimiter !== null && loose === undefined) {
      const { lead, header, columns } = this.#header
      if (head.startsWith('```')) throw refused([problem(at, msg('file.fence'), msg('file.removeFence'))])
      if (hasEscapes) this.#problems.push(problem(at, msg('data.backslashes'), msg('data.doubleQuotes')))
      if (trim === null) this.#problems.push(spacesProblem(at))
      if (header === undefined)
        this.#problems.push(...unitsProblems(rows.slice(lead, -1), lineAt(head, starts[lead] ?? 0), at))
      if (header !== false && columns.length > 1)
        this.#headerLine = head.slice(starts[lead - 1], starts[lead]).replace(/[\r\n][^]*/, '')
    }
    const delimiter = loose === undefined ? this.#delimiter : loose.quotes ? loose.delimiter : null
    this.#scanner = new RowScanner((row) => this.#row(row), { delimiter, from: this.#mark, encoding })
    this.#decoder = options.isKnown === true ? new TextDecoder(encoding) : fatalDecoder(encoding)
    if (this.#delimiter === null && head.trimStart().startsWith('['))
      this.#problems.push(problem(options.at, msg('data.listTooLarge'), msg('data.linesExample')))
  }

  push(chunk: Buffer): void {
    const text = this.#decode(chunk)
    this.#hash.update(chunk)
    this.#tryUtf8(chunk)
    if (this.#headerLine !== '') this.#findHeader(text)
    this.#scanner.push(this.#bytes === 0 ? chunk.subarray(this.#mark) : chunk)
    this.#bytes += chunk.length
    const { start, startLine } = this.#scanner
    if (start >= 0 && this.#bytes - start > MAX_ROW_BYTES && this.#problems.length === 0)
      this.#problems.push(longProblem(this.#options.at, startLine))
    if (this.#delimiter === null && this.#problems.length === 0) this.#readLines(text)
  }

  result(): Omit<ScannedFile, 'changedAt'> {
    const { at } = this.#options
    this.#decode(Buffer.of())
    const unclosed = this.#scanner.end()
    if (unclosed > 0) throw refused([unclosedProblem(at, unclosed)])
    if (this.#delimiter === null && this.#problems.length === 0) this.#readLines('\n')
    const { header } = this.#header
    const columns = this.#delimiter === null ? [...this.#keys] : this.#header.columns
    const rows = this.#index.rows
    if (rows === 0) this.#problems.push(emptyProblem(at, 'rows'))
    if (this.#utf8 !== null && !this.#isAscii)
      throw refused([statedEncodingProblem(at, this.#options.file, this.#encoding)])
    if (this.#headerLine !== '' && header === undefined) {
      const last = parseCsv(this.#tail.slice(this.#tail.search(/[\r\n]/)), this.#delimiter!).rows.at(-1)
      this.#problems.push(...totalProblems(last ?? [], this.#lastLine, at))
    }
    const problems = [
      ...columnProblems(columns, at),
      ...this.#problems,
      ...raggedProblems(this.#ragged, this.#header, at),
    ]
    if (problems.length > 0) throw refused(problems)
    this.#index.end(this.#bytes)
    return {
      hash: hashOfData(this.#hash, this.#delimiter === null ? 1 : this.#header.lead),
      bytes: this.#bytes,
      encoding: this.#encoding,
      delimiter: this.#delimiter,
      columns,
      rows,
      header,
      content: null,
      index: this.#index,
      titles: this.#header.titles,
      trim: this.#trim,
    }
  }

  #tryUtf8(chunk: Buffer): void {
    try {
      this.#utf8?.decode(chunk, { stream: true })
      if (this.#utf8 !== null) this.#isAscii &&= isAscii(chunk)
    } catch {
      this.#utf8 = null
    }
  }

  /** A small file is written anew without a repeated header. This one is read in place, so it is refused. */
  #findHeader(text: string): void {
    const whole = this.#tail + text
    const from = this.#bytes === 0 ? whole.indexOf(this.#headerLine) + 1 : 0
    for (let at = from - 1; this.#problems.length === 0 && (at = whole.indexOf(this.#headerLine, at + 1)) >= 0;) {
      if (!/[\r\n\ufeff]/.test(whole[at - 1] ?? '') || !/[\r\n]/.test(whole[at + this.#headerLine.length] ?? ''))
        continue
      const line = this.#scanner.line - lineAt(this.#tail, this.#tail.length) + lineAt(whole, at)
      this.#problems.push(
        problem(
          this.#options.at,
          msg('data.headerRepeated', { row: line.toLocaleString('en') }),
          msg('data.removeHeader'),
        ),
      )
    }
    this.#tail = whole.slice(-TAIL_CHARACTERS)
  }

  /** Throws AppError `bad-input` for bytes that do not fit the encoding. An empty chunk ends the file. */
  #decode(chunk: Buffer): string {
    try {
      return this.#decoder.decode(chunk, { stream: chunk.length > 0 })
    } catch {
      const text = roughText(chunk, this.#encoding)
      // The first line of a chunk may begin within a character.
      const place = placeOfMisfit(text, Math.max(0, text.search(/[\r\n]/)))
      const line = this.#scanner.line + lineAt(text, place) - 1
      const { problems } = encodingError(this.#options.file, this.#encoding, line, msg('data.giveEncoding'))
      throw refused([{ ...problems[0]!, path: this.#options.at }])
    }
  }

  #row({ start, line, cells, filled }: FoundRow): void {
    if (this.#seen++ < this.#header.lead) return
    this.#lastLine = line
    this.#index.add(start)
    if (this.#options.loose !== undefined) return
    if (this.#delimiter === null) this.#lineNumbers.push(line)
    else if (this.#ragged.length < MAX_NAMED && isRagged(cells, filled, this.#header.columns.length))
      this.#ragged.push({ line, cells })
  }

  #readLines(text: string): void {
    const lines = (this.#line + text).split(/[\r\n]+/)
    this.#line = lines.pop() ?? ''
    const objects = lines.filter((line) => line.trim() !== '').map(objectOf)
    for (const object of objects) if (object !== null) addColumns(this.#keys, object)
    const wrong = objects.flatMap((object, i) => (object === null ? [this.#lineNumbers[i] ?? 1] : []))
    this.#problems.push(...wrong.slice(0, MAX_NAMED).map((line) => lineProblem(this.#options.at, line)))
    this.#lineNumbers = []
  }
}

function longProblem(path: string, line: number): Problem {
  return problem(path, msg('data.rowTooLong', { row: line.toLocaleString('en') }), msg('data.checkQuotes'))
}

function refused(problems: Problem[]): AppError {
  return new AppError('bad-input', problems[0]!.message, { problems })
}

/** Caches the scans of large files, so that a file is read only once when its task is loaded and run repeatedly. */
const known = new Map<string, ScannedFile>()
const MAX_KNOWN = 8

type Seen = Pick<ScannedFile, 'bytes' | 'changedAt'>

export function keepScanned(path: string, spec: Partial<DataSpec>, scanned: ScannedFile): void {
  if (known.size >= MAX_KNOWN) known.delete(known.keys().next().value!)
  known.set(keyOf(path, spec, scanned), scanned)
}

/** Returns the cached file if its size and modification time are unchanged. */
export function scannedBefore(path: string, spec: DataSpec, seen: Seen): ScannedFile | undefined {
  return known.get(keyOf(path, spec, seen))
}

function keyOf(
  path: string,
  { hash, delimiter, encoding, header, loose, trim }: Partial<DataSpec>,
  { bytes, changedAt }: Seen,
): string {
  return JSON.stringify([path, bytes, changedAt, hash, delimiter, encoding, header, loose, trim])
}
