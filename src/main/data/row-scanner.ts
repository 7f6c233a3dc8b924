import type { Encoding } from '../../shared/text-encoding.ts'

export interface FoundRow {
  /** Offset of its first byte in the file. */
  start: number
  /** The line where it begins, from 1. */
  line: number
  /** Number of cells; 1 for JSON lines. */
  cells: number
  /** Number of cells up to the last one that is not empty. */
  filled: number
}

const QUOTE = 0x22
const CR = 13
const LF = 10
const SPACE = 0x20
const TAB = 9
/** Represents any non-ASCII character. */
const OTHER = 0x80
const PLAIN = 0
const QUOTED = 1
/** After a quote in a quoted cell: the cell has ended, unless another quote follows. */
const AFTER_QUOTE = 2

/** Finds the rows of a file chunk by chunk, by the rules of `csv.ts` or of JSON lines, without reading the cells. */
export class RowScanner {
  /** The current line, from 1. */
  line = 1
  readonly #onRow: (row: FoundRow) => void
  /** The delimiter's character code. −1 for JSON lines, where every line is a row, whatever it contains. */
  readonly #delimiter: number
  readonly #encoding: Encoding
  #at: number
  #state = PLAIN
  #start = -1
  #startLine = 1
  #quoteLine = 0
  /** True right after the closing quote of a cell that spans several lines. */
  #closedLater = false
  /**
   * The line of an opening quote that is probably a mistake, because it is closed on a later line and more text follows
   * in the same cell. 0 if there is none.
   */
  #tornLine = 0
  #cells = 1
  #filled = 0
  #cellBegins = true
  #skip = false
  #afterCr = false

  /** @param from offset of the first row. */
  constructor(
    onRow: (row: FoundRow) => void,
    { delimiter, from, encoding }: { delimiter: string | null; from: number; encoding: Encoding },
  ) {
    this.#onRow = onRow
    this.#delimiter = delimiter === null ? -1 : delimiter.charCodeAt(0)
    this.#at = from
    this.#encoding = encoding
  }

  /** First byte of the current row; −1 between rows. */
  get start(): number {
    return this.#start
  }

  get startLine(): number {
    return this.#startLine
  }

  /** @param bytes must have an even length for UTF-16. */
  push(bytes: Uint8Array): void {
    if (this.#encoding === 'utf-16le' || this.#encoding === 'utf-16be')
      this.#pushWide(bytes, this.#encoding === 'utf-16le' ? 0 : 1)
    else for (let i = 0; i < bytes.length; i++) this.#byte(bytes[i]!, this.#at + i)
    this.#at += bytes.length
  }

  /** Call this after the last chunk. Returns the line of a stray or unclosed quote, or 0 if there is none. */
  end(): number {
    const unclosed = this.#state === QUOTED ? this.#quoteLine : 0
    this.#row()
    return this.#tornLine || unclosed
  }

  #pushWide(bytes: Uint8Array, low: number): void {
    for (let i = 0; i + 1 < bytes.length; i += 2)
      this.#byte(bytes[i + 1 - low] === 0 ? bytes[i + low]! : OTHER, this.#at + i)
  }

  #byte(byte: number, at: number): void {
    if (this.#skip) {
      this.#skip = false
      return
    }
    if (byte === CR || (byte === LF && !this.#afterCr)) this.line++
    this.#afterCr = byte === CR
    if (this.#state === QUOTED) {
      if (byte === QUOTE) this.#state = AFTER_QUOTE
      else if (byte >= OTHER) this.#skip = this.#isLead(byte)
      return
    }
    if (this.#state === AFTER_QUOTE) {
      this.#state = byte === QUOTE ? QUOTED : PLAIN
      if (byte === QUOTE) return
      this.#closedLater = this.#quoteLine < this.line
    }
    if (byte === LF || byte === CR) return this.#row()
    if (this.#start < 0) {
      this.#start = at
      this.#startLine = this.line
    }
    if (byte === this.#delimiter) {
      this.#cells++
      this.#cellBegins = true
      this.#closedLater = false
      return
    }
    if (byte === SPACE || byte === TAB) return
    if (this.#closedLater && this.#tornLine === 0) this.#tornLine = this.#quoteLine
    this.#filled = this.#cells
    if (this.#delimiter < 0) return
    if (byte === QUOTE && this.#cellBegins) {
      this.#state = QUOTED
      this.#quoteLine = this.line
    } else if (byte >= OTHER) this.#skip = this.#isLead(byte)
    this.#cellBegins = false
  }

  /** Whether the next byte belongs to the same character and could be mistaken for ASCII. */
  #isLead(byte: number): boolean {
    switch (this.#encoding) {
      case 'gbk':
      case 'big5':
      case 'euc-kr':
        return byte > 0x80 && byte < 0xff
      case 'shift_jis':
        return (byte > 0x80 && byte < 0xa0) || (byte >= 0xe0 && byte < 0xfd)
      default:
        return false
    }
  }

  #row(): void {
    if (this.#filled > 0)
      this.#onRow({ start: this.#start, line: this.#startLine, cells: this.#cells, filled: this.#filled })
    this.#start = -1
    this.#cells = 1
    this.#filled = 0
    this.#cellBegins = true
    this.#closedLater = false
    this.#state = PLAIN
  }
}
