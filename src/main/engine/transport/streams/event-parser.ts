/** Limit of the data kept of one event; the rest is ignored. */
export const MAX_DATA_BYTES = 1_048_576

const LF = 10
const CR = 13
const COLON = 58
const SPACE = 32
const DATA = Buffer.from('data')
const EVENT = Buffer.from('event')
const MAX_NAME = 64
const NOTHING = Buffer.alloc(0)
const BOM = Buffer.from([0xef, 0xbb, 0xbf])
const LINE_BREAK = Buffer.from('\n')

const LINE_START = 0
const NAME = 1
/** Directly after the colon, where one space is skipped. */
const VALUE_START = 2
const VALUE = 3
/** A comment, or a field other than `data` and `event`. */
const IGNORED = 4

/**
 * Parses the events of a text/event-stream (html.spec.whatwg.org/multipage/server-sent-events.html, §9.2.6) from input
 * that may be cut anywhere. Only blocks with data count as events; comments, which keep connections alive, do not.
 */
export class EventParser {
  /** False: only events named `error` are reported with their data. */
  keepsData = true
  private readonly onEvent: (data: Buffer, name: string) => boolean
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

  /** @param onEvent returns true to stop parsing. Lines of the data are joined by LF. */
  constructor(onEvent: (data: Buffer, name: string) => boolean) {
    this.onEvent = onEvent
  }

  /** The data of an event that has not ended yet. */
  get pending(): string {
    return Buffer.concat(this.parts).toString('utf8')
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
        if (byte === COLON) this.state = this.matched === this.field.length ? this.beginValue() : IGNORED
        else if (byte === this.field[this.matched]) this.matched++
        else this.state = IGNORED
        return at + 1
      case VALUE_START:
        this.state = VALUE
        return byte === SPACE ? at + 1 : at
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
    else for (let i = start; i < at && this.name.length < MAX_NAME; i++) this.name += String.fromCharCode(bytes[i]!)
    return at
  }

  private beginValue(): typeof VALUE_START {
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
    const { name, hasData } = this
    const data =
      this.parts.length === 1 ? this.parts[0]! : this.parts.length === 0 ? NOTHING : Buffer.concat(this.parts)
    this.forget()
    return hasData && this.onEvent(data, name)
  }

  private collect(bytes: Uint8Array, start: number, end: number): void {
    const length = Math.min(end - start, MAX_DATA_BYTES - this.collected)
    if (length <= 0 || (!this.keepsData && this.name !== 'error')) return
    this.parts.push(Buffer.from(bytes.subarray(start, start + length)))
    this.collected += length
  }

  private forget(): void {
    this.name = ''
    this.hasData = false
    // A new array would live until the next event, and end up as garbage in the old generation.
    this.parts.length = 0
    this.collected = 0
  }
}
