/** Limit of the data kept of one event; the rest is ignored. */
export const MAX_DATA_BYTES = 1_048_576

/** The same for its name. */
export const MAX_NAME_BYTES = 256

const LF = 10
const CR = 13
const COLON = 58
const SPACE = 32
const DATA = Buffer.from('data')
const EVENT = Buffer.from('event')
const ERROR = Buffer.from('error')
const OPEN_OBJECT = 123
const BOM = Buffer.from([0xef, 0xbb, 0xbf])
const LINE_BREAK = Buffer.from('\n')

const LINE_START = 0
const NAME = 1
/** Directly after the colon, where one space is skipped. */
const VALUE_START = 2
const VALUE = 3
/** A comment, or a field other than `data` and `event`. */
const IGNORED = 4
/** After `error:`. */
const ERROR_START = 5

/**
 * Returns true to stop parsing.
 * @param data its lines are joined by LF. @param name one character for each byte. @param isCut the data went on.
 */
type OnEvent = (data: string, name: string, isCut: boolean) => boolean

/**
 * Parses the events of a text/event-stream (html.spec.whatwg.org/multipage/server-sent-events.html, §9.2.6) from input
 * that may be cut anywhere. Only blocks with data count as events; comments, which keep connections alive, do not.
 *
 * A line `error: {…}` is not in the standard, but llama.cpp has sent it. It is read as an event named `error`.
 */
export class EventParser {
  /** False: only events named `error` are reported with their data. */
  keepsData = true
  private readonly onEvent: OnEvent
  private state = LINE_START
  /** The field that the line may be, and how many bytes of its name match so far. */
  private field = DATA
  private matched = 0
  private name = ''
  private hasData = false
  private afterCR = false
  /** How many bytes of an initial byte order mark were read; −1: the start of the stream has been passed. */
  private mark = 0
  private readonly parts: Buffer[] = []
  private collected = 0
  /** The first part of the data while it lies in the input of {@link push}. Most events need no copy of it. */
  private lent: Uint8Array | null = null
  private lentStart = 0

  constructor(onEvent: OnEvent) {
    this.onEvent = onEvent
  }

  /** The event that has not ended yet; null if it has no data. */
  get pending(): { data: string; name: string } | null {
    return this.hasData ? { data: this.joined(), name: this.name } : null
  }

  reset(): void {
    this.state = LINE_START
    this.afterCR = false
    this.mark = 0
    this.forget()
  }

  push(bytes: Uint8Array, start: number, end: number): void {
    let at = this.mark < 0 ? start : this.skipMark(bytes, start, end)
    while (at < end) {
      const byte = bytes[at]!
      if (this.afterCR && byte === LF) {
        this.afterCR = false
        at++
        continue
      }
      this.afterCR = byte === CR
      if (byte === LF || byte === CR) {
        if (this.lineEnd()) return
        at++
      } else at = this.readByte(bytes, at, end, byte)
    }
    this.copyLent()
  }

  private skipMark(bytes: Uint8Array, start: number, end: number): number {
    let at = start
    while (at < end && bytes[at] === BOM[this.mark]) {
      at++
      this.mark++
    }
    if (at < end) this.mark = -1
    return at
  }

  private readByte(bytes: Uint8Array, at: number, end: number, byte: number): number {
    switch (this.state) {
      case LINE_START:
        this.matched = 0
        this.field = byte === EVENT[0] ? EVENT : DATA
        this.state = byte === COLON ? IGNORED : NAME
        return byte === COLON ? at + 1 : at
      case NAME:
        if (this.matched === 1 && this.field === EVENT && byte === ERROR[1]) this.field = ERROR
        if (byte === COLON) this.state = this.matched === this.field.length ? this.beginValue() : IGNORED
        else if (byte === this.field[this.matched]) this.matched++
        else this.state = IGNORED
        return at + 1
      case VALUE_START:
        this.state = VALUE
        return byte === SPACE ? at + 1 : at
      case ERROR_START:
        if (byte === SPACE) return at + 1
        this.state = byte === OPEN_OBJECT ? this.beginError() : IGNORED
        return at
      default:
        return this.readRest(bytes, at, end)
    }
  }

  /** Skips to the end of the line, keeping it if it is the data or the name. */
  private readRest(bytes: Uint8Array, start: number, end: number): number {
    let at = start
    while (at < end && bytes[at] !== LF && bytes[at] !== CR) at++
    if (this.state !== VALUE) return at
    if (this.field === DATA) this.collect(bytes, start, at)
    else this.name += textOf(bytes, 'latin1', start, Math.min(at, start + MAX_NAME_BYTES - this.name.length))
    return at
  }

  private beginError(): typeof VALUE {
    this.forget()
    this.name = 'error'
    this.field = DATA
    this.hasData = true
    return VALUE
  }

  private beginValue(): typeof VALUE_START | typeof ERROR_START {
    if (this.field === ERROR) return ERROR_START
    if (this.field === EVENT) {
      this.name = ''
      return VALUE_START
    }
    if (this.hasData) this.collect(LINE_BREAK, 0, 1)
    this.hasData = true
    return VALUE_START
  }

  /** Returns true to stop parsing. */
  private lineEnd(): boolean {
    const { state } = this
    this.state = LINE_START
    if (state === NAME && this.matched === this.field.length) this.beginValue()
    if (state !== LINE_START) return false
    const { name, hasData, lent, lentStart, collected } = this
    const data =
      lent !== null ? textOf(lent, 'utf8', lentStart, lentStart + collected) : collected > 0 ? this.joined() : ''
    this.forget()
    return hasData && this.onEvent(data, name, collected >= MAX_DATA_BYTES)
  }

  private joined(): string {
    return Buffer.concat(this.parts).toString('utf8')
  }

  private collect(bytes: Uint8Array, start: number, end: number): void {
    const length = Math.min(end - start, MAX_DATA_BYTES - this.collected)
    if (length <= 0 || (!this.keepsData && this.name !== 'error')) return
    if (this.collected === 0) {
      this.lent = bytes
      this.lentStart = start
    } else {
      this.copyLent()
      this.parts.push(Buffer.from(bytes.subarray(start, start + length)))
    }
    this.collected += length
  }

  private copyLent(): void {
    const { lent, lentStart, collected } = this
    if (lent !== null) this.parts.push(Buffer.from(lent.subarray(lentStart, lentStart + collected)))
    this.lent = null
  }

  private forget(): void {
    this.name = ''
    this.hasData = false
    // A new array would live until the next event, and end up as garbage in the old generation.
    if (this.parts.length > 0) this.parts.length = 0
    this.lent = null
    this.collected = 0
  }
}

function textOf(bytes: Uint8Array, encoding: 'utf8' | 'latin1', start: number, end: number): string {
  const buffer = bytes instanceof Buffer ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  return buffer.toString(encoding, start, end)
}
