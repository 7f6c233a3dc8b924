import type { Attempt } from '../common/dial.ts'
import {
  FIRST_WINDOW,
  MAX_FRAME_BYTES,
  FIRST_TABLE_BYTES,
  MAX_31_BITS,
  writeUint32,
  FRAME_HEAD_BYTES,
  writeFrameHead,
  DATA,
  END_STREAM,
} from './http2-frames.ts'
import { withoutTable } from './http2-stream.ts'
import type { Http2Stream } from './http2-stream.ts'
import { MessagePacer } from './message-pacer.ts'

/** Bodies wait while this many bytes of a connection are unsent, so that a slow server does not fill up the memory. */
const MAX_BACKLOG = 262_144

/** Sends requests within the flow-control windows of the connection and of each stream (RFC 9113 §5.2). */
export class Http2Sender {
  private readonly outbox: Outbox
  private window = FIRST_WINDOW
  /** Initial window of new streams. */
  private firstWindow = FIRST_WINDOW
  /** The next header block must begin by announcing that we use no dynamic table. */
  private mustAnnounceNoTable = false
  private announcedNoTable = false
  /** Streams whose body is not completely sent, in order. */
  private readonly unfinished = new Set<Http2Stream>()
  /** Null until a request has pauses. */
  private pacer: MessagePacer | null = null

  constructor(outbox: Outbox) {
    this.outbox = outbox
  }

  /** Sends the head, and as much of the body as the windows allow. */
  begin(stream: Http2Stream): void {
    if (this.mustAnnounceNoTable) this.announceNoTable(stream)
    const { wire, headLength, body, pacing } = stream.request
    stream.window = this.firstWindow
    const whole =
      body.length <= Math.min(MAX_FRAME_BYTES, this.window, this.firstWindow) &&
      (body.length === 0 || wire.length > headLength)
    this.copy(stream, whole ? wire.length : headLength)
    if (whole) {
      this.window -= body.length
      return
    }
    stream.unsent = body.length
    this.unfinished.add(stream)
    if (pacing !== null && pacing.pauseMs > 0) this.pace(stream, pacing.pauseMs)
    this.feed(stream)
  }

  close(): void {
    this.pacer?.close()
  }

  private pace(stream: Http2Stream, pauseMs: number): void {
    this.pacer ??= new MessagePacer((one) => this.feed(one))
    this.pacer.begin(stream, pauseMs)
  }

  /**
   * Handles the server's limit on the size of our dynamic table. We use no table, so announcing that once satisfies all
   * later limits too.
   */
  limitTable(bytes: number): void {
    if (!this.announcedNoTable && bytes !== FIRST_TABLE_BYTES) this.mustAnnounceNoTable = true
  }

  /** Stops sending the body of a stream. */
  forget(stream: Http2Stream): void {
    this.unfinished.delete(stream)
    this.pacer?.forget(stream)
    stream.unsent = 0
  }

  /** Continues to send bodies as far as the windows allow. */
  resume(): void {
    for (const stream of this.unfinished) {
      if (this.window <= 0) return
      this.feed(stream)
    }
  }

  /** Raises the window of the connection. Returns false if it exceeds the maximum. */
  widen(increment: number): boolean {
    this.window += increment
    if (this.window > MAX_31_BITS) return false
    this.resume()
    return true
  }

  /** Like {@link widen}, for one stream. */
  widenStream(stream: Http2Stream, increment: number): boolean {
    stream.window += increment
    if (stream.window > MAX_31_BITS) return false
    if (stream.unsent > 0) this.feed(stream)
    return true
  }

  /**
   * Changes the initial window, which also changes the windows of the streams in flight. Returns false if one of them
   * exceeds the maximum.
   */
  setFirstWindow(value: number, streams: Iterable<Http2Stream>): boolean {
    const gain = value - this.firstWindow
    this.firstWindow = value
    for (const stream of streams) if (!this.widenStream(stream, gain)) return false
    return true
  }

  private announceNoTable(stream: Http2Stream): void {
    this.mustAnnounceNoTable = false
    this.announcedNoTable = true
    stream.request = withoutTable(stream.request)
  }

  private copy({ id, request: { wire, idsAt } }: Http2Stream, length: number): void {
    const at = this.outbox.reserve(length)
    const { bytes } = this.outbox
    // Most heads have about 50 bytes; for those a loop is faster than a call.
    if (length < 100) for (let i = 0; i < length; i++) bytes[at + i] = wire[i]!
    else wire.copy(bytes, at, 0, length)
    for (let i = 0; i < idsAt.length && idsAt[i]! < length; i++) writeUint32(bytes, at + idsAt[i]!, id)
  }

  private feed(stream: Http2Stream): void {
    while (stream.unsent > 0 && this.outbox.backlog < MAX_BACKLOG) {
      const length = Math.min(stream.unsent - stream.withheld, MAX_FRAME_BYTES, this.window, stream.window)
      if (length <= 0) return
      this.sendData(stream, length)
    }
    if (stream.unsent === 0) this.unfinished.delete(stream)
  }

  private sendData(stream: Http2Stream, length: number): void {
    const { body, pacing } = stream.request
    const from = body.length - stream.unsent
    const at = this.outbox.reserve(FRAME_HEAD_BYTES + length)
    const { bytes } = this.outbox
    stream.unsent -= length
    stream.window -= length
    this.window -= length
    writeFrameHead(
      bytes,
      at,
      length,
      DATA,
      stream.unsent === 0 && pacing?.staysOpen !== true ? END_STREAM : 0,
      stream.id,
    )
    try {
      body.copy(bytes, at + FRAME_HEAD_BYTES, from, from + length)
    } catch (error) {
      // A file cannot be read any more, and its frame is already begun.
      stream.unsent = 0
      this.outbox.fail(error as Error)
    }
  }
}

const MIN_BYTES = 512
const MAX_BYTES = 65_536

/**
 * Collects what a socket has to send, so that everything written in one turn goes out in one write (and one TLS
 * record). The buffer is allocated per turn, a little larger than the last one used: an idle connection holds none.
 */
export class Outbox {
  private readonly attempt: Attempt
  private chunk: Buffer | null = null
  private length = 0
  private expected = MIN_BYTES
  /** The caller will call {@link flush}, so nothing needs to be scheduled. */
  private flushExpected = false
  private scheduled = false
  private readonly flushLater = (): void => {
    this.scheduled = false
    this.flush()
  }

  constructor(attempt: Attempt) {
    this.attempt = attempt
  }

  /** Bytes that the kernel has not accepted yet. */
  get backlog(): number {
    return this.length + this.attempt.socket.writableLength
  }

  /** Announces a call of {@link flush}, so that none has to be scheduled. */
  expectFlush(): void {
    this.flushExpected = true
  }

  /** Reserves `length` bytes and returns their offset in {@link bytes}; they must be written at once. */
  reserve(length: number): number {
    if (this.length > 0 && this.length + length > MAX_BYTES) this.write()
    if (this.chunk === null || this.length + length > this.chunk.length) this.grow(this.length + length)
    if (!this.flushExpected && !this.scheduled) this.schedule()
    const at = this.length
    this.length += length
    return at
  }

  /** Valid until the next {@link reserve}. */
  get bytes(): Buffer {
    return this.chunk!
  }

  add(bytes: Uint8Array): void {
    const at = this.reserve(bytes.length)
    this.chunk!.set(bytes, at)
  }

  fail(error: Error): void {
    this.attempt.socket.destroy(error)
  }

  flush(): void {
    this.flushExpected = false
    if (this.length > 0) this.write()
  }

  private write(): void {
    const { chunk, length } = this
    const { socket } = this.attempt
    this.chunk = null
    this.length = 0
    this.expected = Math.max(MIN_BYTES, Math.min(MAX_BYTES, length + (length >> 1)))
    if (!socket.destroyed) socket.write(chunk!.subarray(0, length))
  }

  private grow(needed: number): void {
    const larger = Buffer.allocUnsafe(
      Math.max(needed, this.chunk === null ? this.expected : Math.min(MAX_BYTES, needed * 2)),
    )
    if (this.chunk !== null) larger.set(this.chunk.subarray(0, this.length))
    this.chunk = larger
  }

  private schedule(): void {
    this.scheduled = true
    queueMicrotask(this.flushLater)
  }
}
