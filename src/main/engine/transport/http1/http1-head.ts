import type { Text } from '../../../../shared/messages/message.ts'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import {
  statusOf,
  sameText,
  connectionTokens,
  CLOSE,
  KEEP_ALIVE,
  isEmpty,
  lengthOf,
  listEndsWith,
  textOf,
} from './http1-bytes.ts'
import { joinValues, SERVER_TIMING } from '../common/exchange-details.ts'

/** What marks the end of a response body (RFC 9112 §6.3). */
export type Framing = 'none' | 'length' | 'chunked' | 'close'

/** The kind of the last field, whose value may continue on the next line. The values of `OTHER` fields are ignored. */
const NO_FIELD = 0
const OTHER = 1
const CONNECTION = 2
const LENGTH = 3
const CODING = 4
const TIMING = 5

/** Marks a Content-Length field that is empty so far; its value may follow on a folded line. */
const AWAITED = -2

/** The parts of a response head that matter for framing and for reusing the connection, and Server-Timing. */
export class Http1Head {
  status = 0
  /** -1: there is no such field. */
  contentLength = -1
  serverTiming = ''
  private minor = 1
  private encoded = false
  private chunked = false
  private close = false
  private keepAlive = false
  private last = NO_FIELD

  clear(): void {
    this.status = 0
    this.contentLength = -1
    this.serverTiming = ''
    this.minor = 1
    this.encoded = false
    this.chunked = false
    this.close = false
    this.keepAlive = false
    this.last = NO_FIELD
  }

  copy(other: Http1Head): void {
    this.status = other.status
    this.contentLength = other.contentLength
    this.serverTiming = other.serverTiming
    this.minor = other.minor
    this.encoded = other.encoded
    this.chunked = other.chunked
    this.close = other.close
    this.keepAlive = other.keepAlive
  }

  /** Returns an error message, or null. */
  readStatusLine(bytes: Uint8Array, start: number, end: number): Text | null {
    this.status = statusOf(bytes, start, end)
    if (this.status < 0) return msg('httpFailure.statusLine')
    this.minor = bytes[start + 7]! - 48
    return null
  }

  /** At least one field has begun. */
  get hasFields(): boolean {
    return this.last !== NO_FIELD
  }

  /** No field is still waiting for its value. */
  get complete(): boolean {
    return this.contentLength !== AWAITED
  }

  /** Most fields are ruled out by the length of their name alone. Returns an error message, or null. */
  readField(bytes: Uint8Array, start: number, colon: number, end: number): Text | null {
    this.last = OTHER
    switch (colon - start) {
      case 10:
        if (sameText(bytes, start, colon, 'connection')) this.readConnection(bytes, colon + 1, end)
        return null
      case 13:
        this.readTiming(bytes, start, colon, end)
        return null
      case 14:
        return sameText(bytes, start, colon, 'content-length') ? this.readLength(bytes, colon + 1, end) : null
      case 17:
        if (sameText(bytes, start, colon, 'transfer-encoding')) this.readCoding(bytes, colon + 1, end)
        return null
      default:
        return null
    }
  }

  /** Reads a field of the head or a trailer, if it is Server-Timing. */
  readTiming(bytes: Uint8Array, start: number, colon: number, end: number): void {
    if (!sameText(bytes, start, colon, SERVER_TIMING)) return
    this.last = TIMING
    this.serverTiming = joinValues(this.serverTiming, textOf(bytes, colon + 1, end))
  }

  /** Adds a continuation line to the value of the last field. Returns an error message, or null. */
  continueField(bytes: Uint8Array, start: number, end: number): Text | null {
    if (start === end) return null
    if (this.last === CONNECTION) this.readConnection(bytes, start, end)
    else if (this.last === CODING) this.readCoding(bytes, start, end)
    else if (this.last === TIMING) this.serverTiming += ` ${textOf(bytes, start, end)}`
    else if (this.last === LENGTH) return this.continueLength(bytes, start, end)
    return null
  }

  /** @param headOnly it is the response to a HEAD request. */
  framing(headOnly: boolean): Framing {
    if (headOnly || this.status === 204 || this.status === 304) return 'none'
    if (this.encoded) return this.chunked ? 'chunked' : 'close'
    if (this.contentLength < 0) return 'close'
    return this.contentLength === 0 ? 'none' : 'length'
  }

  /**
   * Whether the connection can carry another request. It cannot if the head has both Transfer-Encoding and
   * Content-Length, which is a sign of request smuggling.
   */
  get persistent(): boolean {
    if (this.close || (this.encoded && this.contentLength >= 0)) return false
    return this.minor === 1 || this.keepAlive
  }

  private readConnection(bytes: Uint8Array, start: number, end: number): void {
    this.last = CONNECTION
    const tokens = connectionTokens(bytes, start, end)
    if ((tokens & CLOSE) !== 0) this.close = true
    if ((tokens & KEEP_ALIVE) !== 0) this.keepAlive = true
  }

  private readLength(bytes: Uint8Array, start: number, end: number): Text | null {
    this.last = LENGTH
    const length = isEmpty(bytes, start, end) ? AWAITED : lengthOf(bytes, start, end)
    if (length === -1) return msg('httpFailure.contentLength')
    if (this.contentLength !== -1 && this.contentLength !== length) return msg('httpFailure.twoLengths')
    this.contentLength = length
    return null
  }

  private continueLength(bytes: Uint8Array, start: number, end: number): Text | null {
    if (this.contentLength !== AWAITED) return msg('httpFailure.contentLength')
    this.contentLength = -1
    return this.readLength(bytes, start, end)
  }

  private readCoding(bytes: Uint8Array, start: number, end: number): void {
    this.last = CODING
    this.encoded = true
    this.chunked = listEndsWith(bytes, start, end, 'chunked')
  }
}

const MAX_WORDS = 1024
const WORD_BYTES = 4
/** After this many misses in a row, only every 64th head is remembered. */
const MAX_MISSES = 16

/**
 * Caches the last response head that arrived in one read, and its parsed form. A fixed request usually gets the same
 * head again (only `Date` changes, once a second), and comparing it four bytes at a time costs a tenth of parsing.
 * Works only for a head at the start of the shared read buffer.
 */
export class HeadMemo {
  readonly head = new Http1Head()
  /** Length of the remembered head including its final empty line; 0 if there is none. */
  length = 0

  private readonly source: Uint8Array
  private readonly live: Int32Array
  private readonly known = new Int32Array(MAX_WORDS)
  private misses = 0

  /** @param source the read buffer; its offset must be a multiple of 4. */
  constructor(source: Uint8Array) {
    this.source = source
    this.live = new Int32Array(
      source.buffer,
      source.byteOffset,
      Math.min(MAX_WORDS, Math.floor(source.length / WORD_BYTES)),
    )
  }

  /** True when the read buffer starts with the remembered head, before `end`. */
  matches(bytes: Uint8Array, end: number): boolean {
    const { length, live, known } = this
    if (bytes !== this.source || length === 0 || end < length) return false
    const last = length >> 2
    for (let i = 0; i < last; i++) if (live[i] !== known[i]) return false
    // Compares the last 1 to 3 bytes; the shift removes the bytes after them (Node runs on little-endian machines
    // only).
    const rest = length & 3
    if (rest !== 0 && (live[last]! ^ known[last]!) << (32 - 8 * rest) !== 0) return false
    this.misses = 0
    return true
  }

  /** Remembers the head in `[0, length)`, if it is in the read buffer and not too long. */
  remember(bytes: Uint8Array, length: number, head: Http1Head): void {
    if (bytes !== this.source || length >= this.live.length * WORD_BYTES) return
    if (++this.misses > MAX_MISSES && (this.misses & 63) !== 0) return
    this.known.set(this.live.subarray(0, (length >> 2) + 1))
    this.length = length
    this.head.copy(head)
  }
}
