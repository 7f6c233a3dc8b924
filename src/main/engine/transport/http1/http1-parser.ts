import type { Text } from '../../../../shared/messages/message.ts'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import { MAX_INTERIM } from '../common/response-head.ts'
import { MAX_LINE_BYTES, PartialLine, nameEnd, controlAt, mayBeStatusLine, chunkSizeOf } from './http1-bytes.ts'
import { Http1Head } from './http1-head.ts'

/** Receives what the parser finds. */
export interface ParserHandler {
  /** The status of the final response (never 1xx). Returns true to receive the head lines and the body. */
  onStatus(status: number): boolean
  /** One or more complete lines of the head, without the final empty line; only if `onStatus` returned true. */
  onHeadLines(bytes: Uint8Array, start: number, end: number): void
  /**
   * A folded line that continues the previous one: its text without the leading blanks, to be joined by a space. Only
   * if `onStatus` returned true.
   */
  onFold(bytes: Uint8Array, start: number, end: number): void
  /** The head is complete. */
  onHead(): void
  /**
   * Bytes of the body without chunk framing; only if `onStatus` returned true.
   * @param begins true if the bytes start a new chunk. Without chunked encoding, each read counts as a chunk.
   */
  onBody(bytes: Uint8Array, start: number, end: number, begins: boolean): void
  /**
   * The response is complete.
   * @param reusable the connection can carry another request. False also when unexpected bytes follow the response.
   */
  onResponse(status: number, reusable: boolean): void
}

/** Limit of one head, or of one line between chunks. */
const MAX_HEAD_BYTES = MAX_LINE_BYTES

const LF = 10
const CR = 13
const TAB = 9
const SPACE = 32

/** Returned instead of an offset: the input is not HTTP, or the line continues in the next read. */
const BAD = -1
const INCOMPLETE = -2
const TOO_LARGE = msg('httpFailure.headTooLarge')

// Line states come first: `state < LENGTH_BODY` means that the next bytes are text.
const STATUS = 0
const FIELD = 1
const CHUNK_SIZE = 2
const TRAILER = 3
const LENGTH_BODY = 4
const CLOSE_BODY = 5
const CHUNK_DATA = 6
const CHUNK_END = 7
const CHUNK_END_LF = 8
const COMPLETE = 9
const FAILED = 10

const BODY_STATE = { none: COMPLETE, length: LENGTH_BODY, chunked: CHUNK_SIZE, close: CLOSE_BODY }

/**
 * Parses HTTP/1.x responses from input that may be cut anywhere. One parser per connection, one response at a time.
 *
 * It allocates nothing unless a line is cut by the end of a read, never throws, and holds at most 64 KiB. Framing
 * follows RFC 9112 §6.3; a bare LF ends a line; folded lines are accepted (§5.2); control characters are errors.
 */
export class Http1Parser {
  /** Error message; null while there is no error. */
  error: Text | null = null
  /** No byte of the current response has arrived. */
  untouched = true
  /** Responses to HEAD have no body, whatever their head says. May be changed between responses. */
  headOnly: boolean
  /** Of the last complete head and its trailers. */
  serverTiming = ''

  private readonly handler: ParserHandler
  private readonly head = new Http1Head()
  private readonly partial = new PartialLine()
  private state = STATUS
  private collect = false
  private interim = 0
  /** Bytes of the current head, or of the current line between chunks. */
  private headBytes = 0
  /** Remaining bytes of the body or the chunk. */
  private remaining = 0
  /** No byte of the current chunk has arrived. */
  private fresh = true

  constructor(handler: ParserHandler, headOnly: boolean) {
    this.handler = handler
    this.headOnly = headOnly
  }

  /** How long the server has announced to keep an idle connection. */
  get keptMs(): number {
    return this.head.keptMs ?? Infinity
  }

  /** True while the status line or the fields are being read. */
  get inHead(): boolean {
    return this.state <= FIELD
  }

  /**
   * Parses `[start, end)`. Returns false when it is not HTTP, see {@link error}. Stops at the end of the response; the
   * bytes after it are dropped.
   */
  push(bytes: Uint8Array, start: number, end: number): boolean {
    if (start < end) this.untouched = false
    let at = start
    while (at < end && this.state < COMPLETE)
      at = this.state < LENGTH_BODY ? this.text(bytes, at, end) : this.data(bytes, at, end)
    if (this.state === COMPLETE) this.finish(at === end)
    return this.state !== FAILED
  }

  /** The connection was closed. Returns true if that completed the response, or if none had begun. */
  eof(): boolean {
    if (this.state !== CLOSE_BODY) return this.untouched
    this.finish(false)
    return true
  }

  private finish(exact: boolean): void {
    const { status } = this.head
    const reusable = exact && this.head.persistent
    this.state = STATUS
    this.untouched = true
    this.interim = 0
    this.headBytes = 0
    this.head.clear()
    this.partial.trim()
    this.handler.onResponse(status, reusable)
  }

  private fail(reason: Text): typeof BAD {
    this.error = reason
    this.state = FAILED
    return BAD
  }

  /** Parses one line, or the beginning of one. Returns the offset after it. */
  private text(bytes: Uint8Array, start: number, end: number): number {
    if (this.partial.length > 0) return this.resume(bytes, start, end)
    const from = this.state === FIELD ? this.fields(bytes, start, end) : start
    if (from === end || from === BAD) return from
    const next = this.line(bytes, from, end)
    return next === INCOMPLETE ? this.save(bytes, from, end) : next
  }

  /**
   * The hot loop. Parses complete header lines that end with CR LF, examining each byte once. Stops at the first line
   * of any other kind and returns its offset, for {@link line} to handle.
   */
  private fields(bytes: Uint8Array, start: number, end: number): number {
    let at = start
    for (let colon = nameEnd(bytes, at, end); colon >= 0; colon = nameEnd(bytes, at, end)) {
      const lineEnd = controlAt(bytes, colon + 1, end)
      if (lineEnd + 1 >= end || bytes[lineEnd] !== CR || bytes[lineEnd + 1] !== LF) break
      this.headBytes += lineEnd + 2 - at
      if (this.headBytes > MAX_HEAD_BYTES) return this.fail(TOO_LARGE)
      const problem = this.head.readField(bytes, at, colon, lineEnd)
      if (problem !== null) return this.fail(problem)
      at = lineEnd + 2
    }
    if (this.collect && at > start) this.handler.onHeadLines(bytes, start, at)
    return at
  }

  /** Continues a line whose beginning was saved. */
  private resume(bytes: Uint8Array, start: number, end: number): number {
    const { partial } = this
    if (partial.lastByte === CR && bytes[start] !== LF) return this.fail(msg('httpFailure.carriageReturn'))
    const lineEnd = this.findLineEnd(bytes, start, end)
    if (lineEnd === BAD) return BAD
    if (lineEnd === INCOMPLETE) return this.save(bytes, start, end)
    if (!this.hold(bytes, start, lineEnd + 1)) return BAD
    const length = partial.clear()
    return this.line(partial.bytes, 0, length) === BAD ? BAD : lineEnd + 1
  }

  private save(bytes: Uint8Array, start: number, end: number): number {
    if (!this.hold(bytes, start, end)) return BAD
    const held = this.partial.bytes
    if (this.state === STATUS && held[0] !== CR && !mayBeStatusLine(held, 0, this.partial.length))
      return this.fail(msg('httpFailure.statusLine'))
    return end
  }

  private hold(bytes: Uint8Array, start: number, end: number): boolean {
    if (this.headBytes + this.partial.length + end - start > MAX_HEAD_BYTES) return this.fail(TOO_LARGE) !== BAD
    this.partial.add(bytes, start, end)
    return true
  }

  /** Returns the offset of the LF that ends this line. Control characters before it are errors. */
  private findLineEnd(bytes: Uint8Array, start: number, end: number): number {
    let at = start
    for (;;) {
      at = controlAt(bytes, at, end)
      if (at === end) return INCOMPLETE
      const byte = bytes[at]!
      if (byte === LF) return at
      if (byte !== CR && byte !== TAB)
        return this.fail(this.state === STATUS ? msg('httpFailure.statusLine') : msg('httpFailure.controlCharacter'))
      at++
      if (byte === TAB) continue
      if (at === end) return INCOMPLETE
      return bytes[at] === LF ? at : this.fail(msg('httpFailure.carriageReturn'))
    }
  }

  /** Parses a whole line. Returns the offset after it. */
  private line(bytes: Uint8Array, start: number, end: number): number {
    const named = this.state === FIELD || this.state === TRAILER
    const colon = named ? nameEnd(bytes, start, end) : -1
    const lineEnd = this.findLineEnd(bytes, colon < 0 ? start : colon, end)
    if (lineEnd < 0) return lineEnd
    this.headBytes += lineEnd + 1 - start
    if (this.headBytes > MAX_HEAD_BYTES) return this.fail(TOO_LARGE)
    const problem = this.parseField(bytes, start, colon, lineEnd)
    return problem === null ? lineEnd + 1 : this.fail(problem)
  }

  private parseField(bytes: Uint8Array, start: number, colon: number, lineEnd: number): Text | null {
    const end = withoutLineEnd(bytes, start, lineEnd)
    switch (this.state) {
      case FIELD:
        return start === end ? this.endOfHead() : this.field(bytes, start, colon, lineEnd)
      case STATUS:
        return start === end ? null : this.statusLine(bytes, start, lineEnd)
      case CHUNK_SIZE:
        return this.chunkSize(bytes, start, end)
      default:
        if (colon > 0) this.head.readTiming(bytes, start, colon, end)
        this.serverTiming = this.head.serverTiming
        if (start === end) this.state = COMPLETE
        return start === end || colon > 0 || isBlank(bytes[start]!) ? null : msg('httpFailure.trailer')
    }
  }

  private statusLine(bytes: Uint8Array, start: number, lineEnd: number): Text | null {
    const problem = this.head.readStatusLine(bytes, start, withoutLineEnd(bytes, start, lineEnd))
    if (problem !== null) return problem
    this.state = FIELD
    if (this.head.status < 200) return null
    this.collect = this.handler.onStatus(this.head.status)
    if (this.collect) this.handler.onHeadLines(bytes, start, lineEnd + 1)
    return null
  }

  private field(bytes: Uint8Array, start: number, colon: number, lineEnd: number): Text | null {
    if (colon < 0) return this.fold(bytes, start, lineEnd)
    if (this.collect) this.handler.onHeadLines(bytes, start, lineEnd + 1)
    return this.head.readField(bytes, start, colon, withoutLineEnd(bytes, start, lineEnd))
  }

  private fold(bytes: Uint8Array, start: number, lineEnd: number): Text | null {
    let from = start
    while (isBlank(bytes[from]!)) from++
    if (from === start || !this.head.hasFields) return msg('httpFailure.header')
    if (this.collect) this.handler.onFold(bytes, from, lineEnd + 1)
    return this.head.continueField(bytes, from, withoutLineEnd(bytes, from, lineEnd))
  }

  private endOfHead(): Text | null {
    if (!this.head.complete) return msg('httpFailure.contentLength')
    if (this.head.status < 200) return this.endOfInterim()
    this.headComplete()
    return null
  }

  private endOfInterim(): Text | null {
    if (this.head.status === 101) return 'unexpected 101 Switching Protocols'
    if (++this.interim > MAX_INTERIM) return msg('httpFailure.interim')
    this.head.clear()
    this.headBytes = 0
    this.state = STATUS
    return null
  }

  private headComplete(): void {
    this.serverTiming = this.head.serverTiming
    this.handler.onHead()
    this.headBytes = 0
    this.state = BODY_STATE[this.head.framing(this.headOnly)]
    this.remaining = this.head.contentLength
  }

  private chunkSize(bytes: Uint8Array, start: number, end: number): Text | null {
    const size = chunkSizeOf(bytes, start, end)
    if (size < 0) return msg('httpFailure.chunkSize')
    this.remaining = size
    this.headBytes = 0
    this.state = size === 0 ? TRAILER : CHUNK_DATA
    this.fresh = true
    return null
  }

  /** Parses bytes of the body. Returns the offset after them. */
  private data(bytes: Uint8Array, start: number, end: number): number {
    switch (this.state) {
      case LENGTH_BODY:
      case CHUNK_DATA:
        return this.counted(bytes, start, end)
      case CLOSE_BODY:
        if (this.collect) this.handler.onBody(bytes, start, end, true)
        return end
      default:
        return this.chunkEnd(bytes[start]!) ? start + 1 : this.fail(msg('httpFailure.chunkTooLong'))
    }
  }

  private counted(bytes: Uint8Array, start: number, end: number): number {
    const next = Math.min(end, start + this.remaining)
    const begins = this.state === LENGTH_BODY || this.fresh
    this.fresh = false
    if (this.collect) this.handler.onBody(bytes, start, next, begins)
    this.remaining -= next - start
    if (this.remaining === 0) this.state = this.state === LENGTH_BODY ? COMPLETE : CHUNK_END
    return next
  }

  private chunkEnd(byte: number): boolean {
    if (byte === LF) this.state = CHUNK_SIZE
    else if (byte === CR && this.state === CHUNK_END) this.state = CHUNK_END_LF
    else return false
    return true
  }
}

function isBlank(byte: number): boolean {
  return byte === SPACE || byte === TAB
}

/** Returns the end of the text of a line whose LF is at `lineEnd`. */
function withoutLineEnd(bytes: Uint8Array, start: number, lineEnd: number): number {
  return lineEnd > start && bytes[lineEnd - 1] === CR ? lineEnd - 1 : lineEnd
}
