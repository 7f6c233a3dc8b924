import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { Socket } from 'node:net'
import type { Text } from '../../../../shared/messages/message.ts'
import { isRepeatableMessage } from '../common/compiled-request.ts'
import type { CompiledRequest, RequestSource } from '../common/compiled-request.ts'
import { readBuffer } from '../common/dial.ts'
import type { Dial } from '../common/dial.ts'
import type { Failure } from '../common/failure.ts'
import type { LaneOptions, LaneSink, Lane } from '../common/lane.ts'
import { forwarder, forwardingOf } from '../common/proxy.ts'
import type { Address } from '../common/resolver.ts'
import { createStreamReader } from '../common/response-reader.ts'
import type { ResponseReader } from '../common/response-reader.ts'
import { SerialLane } from '../common/serial-lane.ts'
import type { SerialOwner } from '../common/serial-lane.ts'
import { SerialSocket } from '../common/serial-socket.ts'
import { HeadMemo } from './http1-head.ts'
import { Http1Parser } from './http1-parser.ts'
import type { ParserHandler } from './http1-parser.ts'

/**
 * The raw HTTP/1.1 lane: TCP or TLS, one request at a time per connection. Throws AppError `bad-input` for an unusable
 * certificate.
 */
export function createHttp1Lane(request: CompiledRequest, options: LaneOptions, sink: LaneSink): Lane {
  const forwarding = forwardingOf(request)
  const traits = {
    ...messagesOf(request, forwarding === null ? null : forwarder(forwarding)),
    headOnly: request.method === 'HEAD',
    memo: new HeadMemo(readBuffer),
    reader: readerOf(request, sink),
  }
  const destination = { ...request, alpn: ['http/1.1'], isForwarded: forwarding !== null }
  return new SerialLane(
    (owner, dial, address, deadline) => new Http1Connection(owner, dial, address, traits, deadline),
    destination,
    options,
    sink,
  )
}

/** The messages that the lane writes. @param forward adapts a message to a proxy; null if no proxy forwards them. */
function messagesOf(
  { wire, source }: CompiledRequest,
  forward: ((message: string) => string) | null,
): Pick<Http1Traits, 'wire' | 'source'> {
  if (forward === null) return { wire, source: source ?? null }
  if (source === undefined) return { wire: Buffer.from(forward(wire.toString('latin1')), 'latin1'), source: null }
  return { wire, source: { textFor: (n) => forward(source.textFor(n)), isHead: (n) => source.isHead(n) } }
}

function readerOf({ stream }: CompiledRequest, sink: LaneSink): (() => ResponseReader) | null {
  return stream === undefined
    ? null
    : () => createStreamReader(stream, (dueAt, first, ms) => sink.pieceReceived?.(dueAt, first, ms))
}

/** What all connections of a lane share: the request they send, and how they read responses. */
interface Http1Traits {
  wire: Buffer
  /** Set when requests differ between iterations. */
  source: Pick<RequestSource, 'textFor' | 'isHead'> | null
  headOnly: boolean
  memo: HeadMemo
  /** Creates the reader for streamed responses; null if responses need not be inspected as they arrive. */
  reader: (() => ResponseReader) | null
}

/** A server may respond to a request this large before it is completely sent; then the connection is not reused. */
const LARGE_WIRE_BYTES = 16_384

class Http1Connection extends SerialSocket implements ParserHandler {
  private readonly wire: Buffer
  private readonly source: Http1Traits['source']
  /** Size of the last request. */
  private length: number
  private readonly parser: Http1Parser
  private readonly reader: ResponseReader | null
  /** The expected content has arrived; the server may go on sending. */
  private stopped = false
  /** The text of the request in flight. Used only if requests differ between iterations. */
  private text = ''
  private delaysWriteErrors = false

  constructor(
    owner: SerialOwner,
    dial: Dial,
    address: Address,
    { wire, source, headOnly, memo, reader }: Http1Traits,
    deadline: number,
  ) {
    super(owner, dial, address, deadline)
    this.wire = wire
    this.source = source
    this.length = wire.length
    this.parser = new Http1Parser(this, headOnly, memo)
    this.reader = reader === null ? null : reader()
  }

  onStatus(status: number): boolean {
    this.collector = this.owner.collectorFor(status, this.n)
    this.reader?.head(status, this.collector !== null)
    return this.collector !== null || this.reader !== null
  }

  onHeadLines(bytes: Uint8Array, start: number, end: number): void {
    this.collector?.addHeadLines(bytes, start, end)
  }

  onFold(bytes: Uint8Array, start: number, end: number): void {
    this.collector?.continueHeadLine(bytes, start, end)
  }

  onHead(): void {
    this.headAt = this.readAt
  }

  onBody(bytes: Uint8Array, start: number, end: number, begins: boolean): void {
    this.collector?.addBody(bytes, start, end)
    if (this.reader?.receive(bytes, start, end, this.readAt, begins) !== true) return
    this.stopped = true
    this.parser.stop()
  }

  onResponse(status: number, reusable: boolean): void {
    this.text = ''
    if (this.stopped) return this.completeEarly(status)
    const failure = this.reader?.end() ?? null
    if (failure !== null) return this.broken(failure)
    this.completed(status, reusable && (this.length < LARGE_WIRE_BYTES || this.socket.writableLength === 0))
  }

  override resume(lost: this): number {
    this.text = lost.text
    return super.resume(lost)
  }

  protected send(): number {
    this.reader?.start(this.dueAt, this.sentAt)
    if (this.source === null) {
      this.prepareForEarlyResponse()
      this.socket.write(this.wire)
      return this.wire.length
    }
    // A resent request must be identical: an idempotency key in it must not change.
    const text = this.text === '' ? this.source.textFor(this.n) : this.text
    this.text = text
    this.parser.headOnly = this.source.isHead(this.n)
    this.length = text.length
    this.prepareForEarlyResponse()
    this.socket.write(text, 'latin1')
    return text.length
  }

  private prepareForEarlyResponse(): void {
    if (this.length < LARGE_WIRE_BYTES || this.delaysWriteErrors) return
    delayWriteErrors(this.socket)
    this.delaysWriteErrors = true
  }

  /** The kernel accepts a small request whole or not at all, so after a failed write it is always safe to resend. */
  protected override mayResend(refused: boolean): boolean {
    if (refused && this.length < LARGE_WIRE_BYTES) return true
    return isRepeatableMessage(this.source === null ? this.wire.toString('latin1') : this.text)
  }

  /** Does not wait for the end of the stream, which may never come. */
  private completeEarly(status: number): void {
    this.ended = true
    this.completed(status, false)
  }

  protected receive(bytes: Uint8Array, count: number): void {
    if (this.parser.push(bytes, 0, count)) return
    const other = this.responses === 0 && this.received === count ? otherProtocolIn(bytes.subarray(0, count)) : null
    this.broken({ kind: 'protocol', message: other ?? this.parser.error ?? 'not HTTP' })
  }

  protected ending(): Failure | null {
    if (this.parser.untouched)
      return {
        kind: 'eof',
        message: this.wasIdle ? msg('connection.closedKeptAlive') : msg('connection.closedWithoutResponse'),
      }
    return this.parser.eof()
      ? null
      : { kind: 'eof', message: msg(this.parser.inHead ? 'connection.closedInHead' : 'connection.closedInBody') }
  }
}

/** Recognises the first bytes of an HTTP/2 server (a SETTINGS or GOAWAY frame) and of a TLS server (an alert). */
function otherProtocolIn([first, second, , fourth]: Uint8Array): Text | null {
  if (first === 0 && second === 0 && (fourth === 4 || fourth === 7)) return msg('httpFailure.http2')
  return first === 21 && second === 3 ? msg('httpFailure.tls') : null
}

/**
 * A server that refuses an upload may respond and close at once. Node closes a socket as soon as a write fails, which
 * would discard this response. So the error waits until the event loop has read the socket once more.
 */
function delayWriteErrors(socket: Socket): void {
  const write = socket._write.bind(socket)
  socket._write = (chunk, encoding, done) =>
    write(chunk, encoding, (error) => (error ? setImmediate(() => setImmediate(done, error)) : done()))
}
