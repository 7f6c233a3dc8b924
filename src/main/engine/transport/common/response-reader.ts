import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { Expectation } from '../../../../shared/task/expressions/expect.ts'
import type { StreamPlan } from './compiled-request.ts'
import type { Failure } from './failure.ts'
import { DelimiterFinder, INCOMPLETE, compilePattern } from './pattern.ts'

/**
 * Inspects a response while it arrives, for protocols that need more than its end: gRPC messages, events of a stream.
 * Each exchange in flight has one; readers are reused. Times are `performance.now()` ms.
 */
export interface ResponseReader {
  /** What is wrong with the content so far; null while nothing is. */
  readonly failure: Failure | null
  /** When the first gRPC message was complete; 0: use the time of the response head as first byte. */
  readonly firstAt: number
  /** Result of a gRPC call, once the response has ended properly; null for every other protocol. */
  readonly outcome: GrpcOutcome | null
  /** A request is being sent. */
  start(dueAt: number, sentAt: number): void
  /** The response head has arrived. @param kept the content will be checked or sampled. */
  head(status: number, kept: boolean): void
  /**
   * Content has arrived. Returns true when the rest of the response does not matter: the expected content is there, or
   * the content is invalid (see {@link failure}).
   * @param begins true if the bytes start a new chunk. Without chunked encoding, each read counts as a chunk.
   */
  receive(bytes: Uint8Array, start: number, end: number, now: number, begins: boolean): boolean
  /** Trailer fields, or the fields of a response that consists of a head only. */
  trailers(field: (name: string) => string | undefined): void
  /** The response has ended. Returns what is wrong with it as a whole, or null. */
  end(): Failure | null
  /** Returns the bytes that checks should see instead of the body, or null to use the body itself. */
  shown(): Buffer | null
}

/**
 * A piece (event, chunk or message) of a streamed response has arrived. `ms` counts from the request for the first
 * piece, and from the previous piece for all others.
 */
export type PieceReceived = (dueAt: number, first: boolean, ms: number) => void

export function createStreamReader(plan: StreamPlan, pieceReceived: PieceReceived): ResponseReader {
  return plan.mode === 'sse' ? new EventReader(plan.expect, pieceReceived) : new ChunkReader(plan.expect, pieceReceived)
}

/** Base class of both stream readers. Records when pieces arrive, and whether the expected content has arrived. */
abstract class StreamReader implements ResponseReader {
  readonly failure: Failure | null = null
  readonly firstAt = 0
  readonly outcome = null

  protected readonly expect: Expectation
  /** The expected content has arrived. */
  protected satisfied = false
  /** Whether the response is read as a stream. Only a 2xx response is; any other is read to its end. */
  protected streaming = false
  private readonly pieceReceived: PieceReceived
  private pieces = 0
  private content = 0
  private dueAt = 0
  private previousAt = 0

  constructor(expect: Expectation, pieceReceived: PieceReceived) {
    this.expect = expect
    this.pieceReceived = pieceReceived
  }

  start(dueAt: number, sentAt: number): void {
    this.satisfied = false
    this.pieces = 0
    this.content = 0
    this.dueAt = dueAt
    this.previousAt = sentAt
    this.reset()
  }

  head(status: number): void {
    this.streaming = status >= 200 && status < 300
  }

  receive(bytes: Uint8Array, start: number, end: number, now: number, begins: boolean): boolean {
    if (!this.streaming) return false
    this.content += end - start
    this.readPieces(bytes, start, end, now, begins)
    if (this.expect.answer === 'bytes') this.satisfied = this.content >= this.expect.count
    return this.satisfied
  }

  trailers(): void {}

  end(): Failure | null {
    if (!this.streaming || this.satisfied || this.expect.answer === 'end') return null
    return { kind: 'eof', message: msg('streamFailure.ended') }
  }

  shown(): Buffer | null {
    return null
  }

  protected abstract reset(): void
  protected abstract readPieces(bytes: Uint8Array, start: number, end: number, now: number, begins: boolean): void

  /** Records a piece. */
  protected piece(now: number): void {
    this.pieceReceived(this.dueAt, this.pieces++ === 0, now - this.previousAt)
    this.previousAt = now
    if ((this.expect.answer === 'events' || this.expect.answer === 'chunks') && this.pieces >= this.expect.count)
      this.satisfied = true
  }
}

/** Reads chunks as the server sent them: chunks of HTTP/1.1, or DATA frames of HTTP/2. */
class ChunkReader extends StreamReader {
  private readonly finder: DelimiterFinder | null

  constructor(expect: Expectation, pieceReceived: PieceReceived) {
    super(expect, pieceReceived)
    this.finder = expect.answer === 'contains' ? new DelimiterFinder(Buffer.from(expect.text, 'utf8')) : null
  }

  protected reset(): void {
    this.finder?.start()
  }

  protected readPieces(bytes: Uint8Array, start: number, end: number, now: number, begins: boolean): void {
    if (begins) this.piece(now)
    if (this.finder !== null && this.finder.find(bytes, start, end) !== INCOMPLETE) this.satisfied = true
  }
}

/** Reads the events of text/event-stream. */
class EventReader extends StreamReader {
  private readonly events: EventParser
  private now = 0

  constructor(expect: Expectation, pieceReceived: PieceReceived) {
    super(expect, pieceReceived)
    const wanted = expect.answer === 'contains' ? Buffer.from(expect.text, 'utf8') : null
    const pattern = expect.answer === 'matches' ? compilePattern(expect.text, 'request.expect') : null
    this.events = new EventParser(wanted !== null || pattern !== null, (data) => {
      this.piece(this.now)
      if (wanted?.length !== undefined && data.includes(wanted)) this.satisfied = true
      if (pattern?.test(data.toString('utf8'), data.length >= MAX_DATA_BYTES) === true) this.satisfied = true
      return this.satisfied
    })
  }

  protected reset(): void {
    this.events.reset()
  }

  protected readPieces(bytes: Uint8Array, start: number, end: number, now: number): void {
    this.now = now
    this.events.push(bytes, start, end)
  }
}

/** Limit of the data kept of one event; the rest is ignored. */
const MAX_DATA_BYTES = 1_048_576

const LF = 10
const CR = 13
const COLON = 58
const SPACE = 32
const DATA = Buffer.from('data')
const NOTHING = Buffer.alloc(0)
const BOM = Buffer.from([0xef, 0xbb, 0xbf])
const LINE_BREAK = Buffer.from('\n')

const LINE_START = 0
const NAME = 1
/** Directly after the colon, where one space is skipped. */
const VALUE_START = 2
const VALUE = 3
/** A comment, or a field other than `data`. */
const IGNORED = 4

/**
 * Parses the events of a text/event-stream (html.spec.whatwg.org/multipage/server-sent-events.html, §9.2.6) from input
 * that may be cut anywhere. Only blocks with data count as events; comments, which keep connections alive, do not.
 */
export class EventParser {
  private readonly keepsData: boolean
  private readonly onEvent: (data: Buffer) => boolean
  private state = LINE_START
  /** How many bytes of the field name match "data" so far. */
  private matched = 0
  private hasData = false
  private afterCR = false
  /** How many bytes of an initial byte order mark were read; −1: the start of the stream has been passed. */
  private mark = 0
  private parts: Buffer[] = []
  private collected = 0

  /** @param onEvent returns true to stop parsing. Its argument is empty unless `keepsData`; lines are joined by LF. */
  constructor(keepsData: boolean, onEvent: (data: Buffer) => boolean) {
    this.keepsData = keepsData
    this.onEvent = onEvent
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
        this.state = byte === COLON ? IGNORED : NAME
        return byte === COLON ? at + 1 : at
      case NAME:
        if (byte === COLON) this.state = this.matched === DATA.length ? this.dataLine() : IGNORED
        else if (byte === DATA[this.matched]) this.matched++
        else this.state = IGNORED
        return at + 1
      case VALUE_START:
        this.state = VALUE
        return byte === SPACE ? at + 1 : at
      default:
        return this.readRest(bytes, at, end)
    }
  }

  /** Skips to the end of the line, keeping it if it belongs to `data`. */
  private readRest(bytes: Uint8Array, start: number, end: number): number {
    let at = start
    while (at < end && bytes[at] !== LF && bytes[at] !== CR) at++
    if (this.state === VALUE) this.collect(bytes, start, at)
    return at
  }

  private dataLine(): typeof VALUE_START {
    if (this.hasData) this.collect(LINE_BREAK, 0, 1)
    this.hasData = true
    return VALUE_START
  }

  /** Returns true to stop parsing. */
  private lineEnd(): boolean {
    const { state } = this
    this.state = LINE_START
    if (state === NAME && this.matched === DATA.length) this.dataLine()
    if (state !== LINE_START || !this.hasData) return false
    const data =
      this.parts.length === 1 ? this.parts[0]! : this.parts.length === 0 ? NOTHING : Buffer.concat(this.parts)
    this.forget()
    return this.onEvent(data)
  }

  private collect(bytes: Uint8Array, start: number, end: number): void {
    if (!this.keepsData) return
    const length = Math.min(end - start, MAX_DATA_BYTES - this.collected)
    if (length <= 0) return
    this.parts.push(Buffer.from(bytes.subarray(start, start + length)))
    this.collected += length
  }

  private forget(): void {
    this.hasData = false
    this.parts = []
    this.collected = 0
  }
}

/** Result of a gRPC call: its status from the trailers, and its messages. */
export interface GrpcOutcome {
  code: number
  /** Status with its name, such as `14 UNAVAILABLE: no connection`. */
  text: string
  messages: number
  /** Size of all messages, without their prefixes. */
  bytes: number
}
