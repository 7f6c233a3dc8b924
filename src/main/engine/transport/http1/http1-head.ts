import type { Text } from '../../../../shared/messages/message.ts'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import {
  statusOf,
  sameText,
  connectionTokens,
  CLOSE,
  KEEP_ALIVE,
  isEmpty,
  contentLengthValue,
  listEndsWith,
  latin1Text,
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
  /** How long the server keeps the connection idle, as its first `Keep-Alive` says. Not cleared between responses. */
  keptMs: number | null = null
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
        else if (this.keptMs === null && sameText(bytes, start, colon, 'keep-alive'))
          this.keptMs = 1000 * Number(/\btimeout=(\d+)/i.exec(latin1Text(bytes, colon + 1, end))?.[1]) || Infinity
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
    this.serverTiming = joinValues(this.serverTiming, latin1Text(bytes, colon + 1, end))
  }

  /** Adds a continuation line to the value of the last field. Returns an error message, or null. */
  continueField(bytes: Uint8Array, start: number, end: number): Text | null {
    if (start === end) return null
    if (this.last === CONNECTION) this.readConnection(bytes, start, end)
    else if (this.last === CODING) this.readCoding(bytes, start, end)
    else if (this.last === TIMING) this.serverTiming += ` ${latin1Text(bytes, start, end)}`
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
    const length = isEmpty(bytes, start, end) ? AWAITED : contentLengthValue(bytes, start, end)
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
