import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import { isRepeatable } from '../common/compiled-request.ts'
import { encodingIn } from '../common/content-codings.ts'
import type { Dial } from '../common/dial.ts'
import { isClosing } from '../common/failure.ts'
import type { Failure } from '../common/failure.ts'
import type { Address } from '../common/resolver.ts'
import type { ResponseCollector } from '../common/response-collector.ts'
import { MAX_INTERIM } from '../common/response-head.ts'
import type { ResponseReader } from '../common/response-reader.ts'
import { HpackDecoder } from './hpack.ts'
import { resetFailure, shutdownFailure, type Http2Stream } from './http2-stream.ts'
import {
  MAX_31_BITS,
  CANCEL,
  NO_ERROR,
  FRAME_HEAD_BYTES,
  REFUSED_STREAM,
  readUint32,
  SETTINGS_ACK,
  goawayFrame,
  pongFrame,
  resetFrame,
  windowFrame,
  PROTOCOL_ERROR,
  FLOW_CONTROL_ERROR,
  ENHANCE_YOUR_CALM,
  HEADER_TABLE_SIZE,
  MAX_CONCURRENT_STREAMS,
  INITIAL_WINDOW_SIZE,
  ENABLE_PUSH,
  MAX_FRAME_SIZE,
  MAX_FRAME_BYTES,
  COMPRESSION_ERROR,
  STREAM_CLOSED,
} from './http2-frames.ts'
import { Http2Head } from './http2-head.ts'
import { Http2Parser } from './http2-parser.ts'
import type { FrameHandler } from './http2-parser.ts'
import { Http2Sender } from './http2-sender.ts'
import { Http2Socket } from './http2-socket.ts'
import { joinValues } from '../common/exchange-details.ts'

export type ActiveStream = Http2Stream<Http2Connection>

/** What a connection reports to the lane. A reported stream is no longer part of the connection. */
export interface Http2Owner {
  /**
   * The connection is established and the server has sent its settings; durations in ms, `tlsMs` is NaN over plain TCP.
   */
  opened(connection: Http2Connection, connectMs: number, tlsMs: number): void
  notOpened(connection: Http2Connection, failure: Failure, error: NodeJS.ErrnoException): void
  /** Returns where to collect the response; null: do not collect it. */
  collectorFor(status: number, n: number): ResponseCollector | null
  responded(connection: Http2Connection, stream: ActiveStream, now: number): void
  /** Like {@link responded}, but the stream stays part of the connection. Its end is reported as a failure. */
  hold(connection: Http2Connection, stream: ActiveStream, now: number): void
  failed(connection: Http2Connection, stream: ActiveStream, now: number, failure: Failure): void
  /** The stream may be sent again: the server did not process it, or closed a reused connection without responding. */
  returned(stream: ActiveStream): void
  /** The limit of concurrent streams has changed. */
  changed(connection: Http2Connection): void
  /** The connection accepts no new streams. */
  closing(connection: Http2Connection): void
  /** The connection is unusable. The failures of its streams are reported after this call. */
  lost(connection: Http2Connection): void
}

/** What all connections of a lane share. */
export interface Http2Traits {
  /** Id of the first stream of a connection; 1, except in tests of what happens when the ids run out. */
  firstStream: number
}

/** After receiving this many body bytes, we send WINDOW_UPDATE so that the server can keep sending. */
const TOP_UP_BYTES = 2 ** 29
/** Limit of unsent bytes, which pile up only if the server does not read our replies to its frames. */
const MAX_BACKLOG = 8 * 1024 * 1024
/** Limit of bytes the server may still send for cancelled streams. */
const MAX_STRAY_BYTES = 64 * 1024 * 1024

/** One HTTP/2 connection and its streams. */
export class Http2Connection extends Http2Socket implements FrameHandler {
  /**
   * The connection has carried a response or has been idle. If the server then closes it, its requests are not to
   * blame.
   */
  wasIdle = false
  private readonly owner: Http2Owner
  private readonly sender = new Http2Sender(this.outbox)
  private readonly parser = new Http2Parser(this)
  private readonly decoder = new HpackDecoder()
  private readonly head = new Http2Head(this.decoder)
  private readonly streams = new Map<number, ActiveStream>()
  private readonly field = (name: string): string | undefined => this.head.field(name)
  /** Id of the next stream: odd and increasing; after 2^31 − 1 a new connection is needed. */
  private nextId: number
  /** Limit of concurrent streams set by the server. */
  private allowed = Infinity
  private hasGoaway = false
  /** The error that the server has sent with GOAWAY. */
  private goawayError: Failure | null = null
  private consumed = 0
  /** We have cancelled a stream, so frames may still arrive for it. */
  private hasCancelledStream = false
  private strayBytes = 0

  constructor(owner: Http2Owner, dial: Dial, address: Address, { firstStream }: Http2Traits, deadline: number) {
    super(dial, address, deadline)
    this.owner = owner
    this.nextId = firstStream
  }

  /** Streams in flight. */
  get active(): number {
    return this.streams.size
  }

  /** Limit of concurrent streams; Infinity if the server sets none. */
  get limit(): number {
    return this.allowed
  }

  /** Stream ids are left. */
  get hasIds(): boolean {
    return this.nextId <= MAX_31_BITS
  }

  /** Whether the server has sent anything since `sentAt`. An unfinished header block does not count. */
  alive(sentAt: number): boolean {
    return this.readAt > sentAt && !this.parser.inHeaders
  }

  begin(stream: ActiveStream): void {
    stream.open(this, this.nextId)
    this.nextId += 2
    this.streams.set(stream.id, stream)
    this.sender.begin(stream)
  }

  /** Cancels one stream; the others continue. */
  abort(stream: ActiveStream, code = CANCEL): void {
    this.forget(stream)
    this.hasCancelledStream = true
    this.outbox.add(resetFrame(stream.id, code))
  }

  /** Whether a stream is in flight on it, or held. */
  carries(stream: ActiveStream): boolean {
    return this.streams.get(stream.id) === stream
  }

  linger(until: number): void {
    this.phase = 'lingering'
    this.deadline = until
    this.outbox.add(goawayFrame(NO_ERROR))
  }

  destroy(): void {
    this.phase = 'closed'
    this.sender.close()
    this.outbox.flush()
    this.attempt.destroy()
    this.parser.refuse('closed', NO_ERROR)
  }

  onHeaders(id: number, block: Uint8Array, start: number, end: number, endStream: boolean, bytes: number): void {
    const stream = this.streams.get(id)
    if (stream === undefined) return this.strayHeaders(id, block, start, end)
    stream.received += bytes
    if (stream.status !== 0) this.trailers(stream, block, start, end, endStream)
    else if (!this.head.read(block, start, end)) this.badHead(stream)
    else if (this.head.status < 200) this.interim(stream, endStream)
    else this.final(stream, block, start, end, endStream)
  }

  onData(id: number, bytes: Uint8Array, start: number, end: number): void {
    const stream = this.streams.get(id)
    if (stream === undefined) return
    if (stream.status === 0) return this.malformed(stream, msg('http2Failure.contentBeforeHead'))
    stream.content += end - start
    stream.collector?.addBody(bytes, start, end)
    const begins = !stream.inFrame
    stream.inFrame = true
    if (stream.reader?.receive(bytes, start, end, this.readAt, begins) === true)
      this.completeEarly(stream, stream.reader)
  }

  onDataEnd(id: number, length: number, endStream: boolean): void {
    this.consumed += length
    if (this.consumed >= TOP_UP_BYTES) {
      this.outbox.add(windowFrame(0, this.consumed))
      this.consumed = 0
    }
    const stream = this.streams.get(id)
    if (stream === undefined) return this.strayData(id, length)
    stream.received += FRAME_HEAD_BYTES + length
    stream.holder?.received(FRAME_HEAD_BYTES + length, this.readAt)
    stream.consumed += length
    stream.inFrame = false
    if (endStream) this.complete(stream)
    else if (stream.consumed >= TOP_UP_BYTES) this.topUp(stream)
  }

  onReset(id: number, code: number): void {
    const stream = this.streams.get(id)
    if (stream === undefined) return this.checkStray(id, true)
    this.forget(stream)
    if (code === REFUSED_STREAM && stream.returned === 0) {
      this.owner.returned(stream)
      return this.owner.changed(this)
    }
    this.owner.failed(this, stream, this.readAt, resetFailure(code))
  }

  onSettings(bytes: Uint8Array, start: number, end: number): void {
    for (let at = start; at < end; at += 6)
      if (!this.setting((bytes[at]! << 8) | bytes[at + 1]!, readUint32(bytes, at + 2))) return
    this.outbox.add(SETTINGS_ACK)
    if (this.phase === 'connecting') this.owner.opened(this, this.connectMs, this.tlsMs)
    else this.owner.changed(this)
  }

  onSettingsAck(): void {
    this.decoder.refuseTable()
  }

  onPing(bytes: Uint8Array, start: number): void {
    this.outbox.add(pongFrame(bytes.subarray(start, start + 8)))
  }

  onGoaway(lastStream: number, code: number, reason: string): void {
    const failure = shutdownFailure(code, reason)
    this.hasGoaway = true
    if (code !== NO_ERROR) this.goawayError = failure
    this.owner.closing(this)
    for (const stream of [...this.streams.values()]) {
      const isAccepted = stream.id <= lastStream
      // Without an error, the server still responds to the streams that it has accepted. After an error, it closes
      // the connection (RFC 9113 §5.4.1).
      if (isAccepted && code === NO_ERROR) continue
      this.forget(stream)
      if (!isAccepted && this.mayResendAfterGoaway(stream, code, lastStream)) this.owner.returned(stream)
      else this.owner.failed(this, stream, this.readAt, failure)
    }
    this.owner.changed(this)
  }

  onWindowUpdate(id: number, increment: number): void {
    if (id === 0) {
      if (increment === 0) this.parser.refuse(msg('http2Failure.windowZero'), PROTOCOL_ERROR)
      else if (!this.sender.widen(increment)) this.parser.refuse(msg('http2Failure.windowTooLarge'), FLOW_CONTROL_ERROR)
      return
    }
    const stream = this.streams.get(id)
    if (stream === undefined) return this.checkStray(id, true)
    if (increment === 0) this.malformed(stream, msg('http2Failure.windowZero'))
    else if (!this.sender.widenStream(stream, increment))
      this.malformed(stream, msg('http2Failure.windowTooLarge'), FLOW_CONTROL_ERROR)
  }

  /** Reads the clock only once, and uses this time for everything that these bytes complete. */
  protected read(count: number, bytes: Uint8Array): boolean {
    if (this.phase === 'closed') return true
    this.readAt = performance.now()
    this.outbox.expectFlush()
    const good = this.parser.push(bytes, 0, count)
    if (this.attempt.socket.destroyed) return true
    if (!good) this.breakOff({ kind: 'protocol', message: this.parser.error! }, this.parser.errorCode)
    else if (this.outbox.backlog > MAX_BACKLOG)
      this.breakOff({ kind: 'protocol', message: msg('connection.serverDoesNotRead') }, ENHANCE_YOUR_CALM)
    else this.outbox.flush()
    return true
  }

  private setting(id: number, value: number): boolean {
    switch (id) {
      case HEADER_TABLE_SIZE:
        this.sender.limitTable(value)
        return true
      case MAX_CONCURRENT_STREAMS:
        this.allowed = value
        return true
      case INITIAL_WINDOW_SIZE:
        if (value <= MAX_31_BITS && this.sender.setFirstWindow(value, this.streams.values())) return true
        this.parser.refuse(msg('http2Failure.windowTooLarge'), FLOW_CONTROL_ERROR)
        return false
      case ENABLE_PUSH:
      case MAX_FRAME_SIZE: {
        const good = id === ENABLE_PUSH ? value === 0 : value >= MAX_FRAME_BYTES && value < 2 ** 24
        if (!good) this.parser.refuse(msg('http2Failure.setting'), PROTOCOL_ERROR)
        return good
      }
      default:
        return true
    }
  }

  private final(stream: ActiveStream, block: Uint8Array, start: number, end: number, endStream: boolean): void {
    const { head } = this
    stream.status = head.status
    stream.contentLength = head.contentLength
    stream.serverTiming = head.serverTiming
    stream.headAt = this.readAt
    stream.collector = stream.holder === null ? this.owner.collectorFor(head.status, stream.n) : null
    if (stream.collector !== null) {
      const text = head.text(block, start, end)
      if (text === null) return this.badHead(stream)
      stream.collector.addHeadLines(text, 0, text.length)
    }
    const isEnough = stream.reader?.head(head.status, stream.collector !== null) === true
    if (stream.reader?.isStream === true) {
      if (!head.readFields(block, start, end)) return this.badHead(stream)
      stream.reader.encodedAs!(encodingIn(head.lines()))
    }
    if (!endStream) return isEnough ? this.completeEarly(stream, stream.reader) : undefined
    if (stream.reader !== null && !this.readTrailers(stream, head.readFields(block, start, end), stream.reader)) return
    this.complete(stream)
  }

  private readTrailers(stream: ActiveStream, good: boolean, reader: ResponseReader): boolean {
    if (good) reader.trailers(this.field)
    else this.badHead(stream)
    return good
  }

  private interim(stream: ActiveStream, endStream: boolean): void {
    if (endStream) this.malformed(stream, msg('http2Failure.interimEnds'))
    else if (this.head.status === 101) this.malformed(stream, 'unexpected 101 Switching Protocols')
    else if (++stream.interim > MAX_INTERIM) this.malformed(stream, msg('http2Failure.interim', { most: MAX_INTERIM }))
  }

  private trailers(stream: ActiveStream, block: Uint8Array, start: number, end: number, endStream: boolean): void {
    const good = this.head.readTrailers(block, start, end)
    if (this.head.lost) this.badHead(stream)
    else if (!endStream) this.malformed(stream, msg('http2Failure.secondHead'))
    else if (!good) this.badHead(stream)
    else {
      stream.serverTiming = joinValues(stream.serverTiming, this.head.serverTiming)
      stream.reader?.trailers(this.field)
      if (stream.reader?.outcome != null) this.addLines(stream)
      this.complete(stream)
    }
  }

  /** Appends the trailers of a gRPC response to the collected head, so that header checks see them too. */
  private addLines({ collector }: ActiveStream): void {
    if (collector === null) return
    const lines = Buffer.from(this.head.lines(), 'latin1')
    collector.addHeadLines(lines, 0, lines.length)
  }

  private badHead(stream: ActiveStream): void {
    if (this.head.lost) this.parser.refuse(this.head.error!, COMPRESSION_ERROR)
    else this.malformed(stream, this.head.error!)
  }

  private complete(stream: ActiveStream): void {
    if (stream.status === 0) return this.malformed(stream, msg('http2Failure.headMissing'))
    if (!this.fits(stream)) return this.malformed(stream, msg('http2Failure.lengthWrong'))
    const failure = stream.reader?.end(stream.holder !== null) ?? null
    if (stream.unsent > 0 || stream.request.pacing?.staysOpen === true) this.abort(stream)
    else this.streams.delete(stream.id)
    this.strayBytes = 0
    this.wasIdle = true
    if (failure !== null) return this.owner.failed(this, stream, this.readAt, failure)
    this.owner.responded(this, stream, this.readAt)
  }

  private fits({ request, status, contentLength, content }: ActiveStream): boolean {
    if (request.headOnly || status === 204 || status === 304) return content === 0
    return contentLength < 0 || contentLength === content
  }

  /** Finishes a stream early: the rest of its response is not needed. */
  private completeEarly(stream: ActiveStream, { failure, holder }: ResponseReader): void {
    if (holder !== null && failure === null) return this.owner.hold(this, stream, this.readAt)
    this.abort(stream)
    this.strayBytes = 0
    if (failure === null) this.owner.responded(this, stream, this.readAt)
    else this.owner.failed(this, stream, this.readAt, failure)
  }

  /** An invalid response fails its stream, not the connection (RFC 9113 §8.1.1). */
  private malformed(stream: ActiveStream, what: Text, code = PROTOCOL_ERROR): void {
    this.abort(stream, code)
    this.owner.failed(this, stream, this.readAt, { kind: 'protocol', message: what })
  }

  private forget(stream: ActiveStream): void {
    this.streams.delete(stream.id)
    if (stream.unsent > 0) this.sender.forget(stream)
  }

  private mayResendAfterGoaway({ returned }: ActiveStream, code: number, lastStream: number): boolean {
    // An error on the first request of a connection would most likely happen again.
    if (code !== NO_ERROR) return returned === 0 && this.wasIdle
    // Resend more than once only if the server accepted other requests, for example up to its limit per connection.
    return returned === 0 || lastStream > 0
  }

  private topUp(stream: ActiveStream): void {
    this.outbox.add(windowFrame(stream.id, stream.consumed))
    stream.consumed = 0
  }

  private strayHeaders(id: number, block: Uint8Array, start: number, end: number): void {
    if (!this.head.read(block, start, end) && this.head.lost)
      return this.parser.refuse(this.head.error!, COMPRESSION_ERROR)
    this.checkStray(id, false)
  }

  private strayData(id: number, length: number): void {
    this.strayBytes += length
    if (this.strayBytes > MAX_STRAY_BYTES) this.parser.refuse(msg('http2Failure.closedStreams'), ENHANCE_YOUR_CALM)
    this.checkStray(id, false)
  }

  /**
   * Validates a frame whose stream is not in flight.
   * @param late true for frame types that may still arrive after a stream has finished.
   */
  private checkStray(id: number, late: boolean): void {
    if (id % 2 === 0 || id >= this.nextId) this.parser.refuse(msg('http2Failure.streamUnknown'), PROTOCOL_ERROR)
    else if (!late && !this.hasCancelledStream) this.parser.refuse(msg('http2Failure.streamEnded'), STREAM_CLOSED)
  }

  protected drained(): void {
    this.sender.resume()
    this.outbox.flush()
  }

  protected notOpened(failure: Failure, error: NodeJS.ErrnoException): void {
    this.owner.notOpened(this, failure, error)
  }

  protected closed(failure: Failure | null): void {
    this.breakOff(this.goawayError ?? failure, NO_ERROR)
  }

  /**
   * Closes the connection and fails or resends its streams.
   * @param failure null: the server closed the connection. @param code sent to the server unless it is NO_ERROR.
   */
  private breakOff(failure: Failure | null, code: number): void {
    if (this.phase === 'connecting')
      return this.owner.notOpened(
        this,
        failure ?? { kind: 'eof', message: msg('connection.closed') },
        new Error('broken'),
      )
    if (code !== NO_ERROR) this.outbox.add(goawayFrame(code))
    const streams = [...this.streams.values()]
    const again = new Set(
      !this.hasGoaway && (failure === null || isClosing(failure))
        ? streams.filter((stream) => this.mayResend(stream))
        : [],
    )
    this.streams.clear()
    for (const stream of again) this.owner.returned(stream)
    this.owner.lost(this)
    for (const stream of streams)
      if (!again.has(stream)) this.owner.failed(this, stream, this.readAt, failure ?? this.endOf(stream))
  }

  /**
   * True if the connection has been used or idle, nothing of the response has arrived, and the request is safe to
   * resend.
   */
  private mayResend({ received, returned, request }: ActiveStream): boolean {
    return this.wasIdle && received === 0 && returned === 0 && isRepeatable(request.from)
  }

  private endOf(stream: ActiveStream): Failure {
    if (stream.status !== 0) return { kind: 'eof', message: msg('connection.closedInBody') }
    return {
      kind: 'eof',
      message: this.parser.inFrame ? msg('connection.closedInHead') : msg('connection.closedWithoutResponse'),
    }
  }
}
