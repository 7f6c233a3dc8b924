import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { Socket } from 'node:net'
import type { Text } from '../../../../shared/messages/message.ts'
import { isRepeatableMessage } from '../common/compiled-request.ts'
import type { CompiledRequest, RequestSource } from '../common/compiled-request.ts'
import type { Destination, Dial } from '../common/dial.ts'
import type { Failure } from '../common/failure.ts'
import type { LaneOptions, LaneSink } from '../common/lane.ts'
import { forwarder, forwardingOf } from '../common/proxy.ts'
import type { Address } from '../common/resolver.ts'
import type { SerialOwner } from '../common/serial-lane.ts'
import { SerialSocket } from '../common/serial-socket.ts'
import { Http1Parser } from './http1-parser.ts'
import type { ParserHandler } from './http1-parser.ts'
import { streamReaders, type DecodingReader } from '../streams/decoding-reader.ts'
import { encodingIn } from '../common/content-codings.ts'
import { latin1Text } from './http1-bytes.ts'
import { uploadIn, type Upload } from '../common/upload.ts'
import type { ExchangeDetails } from '../common/exchange-details.ts'
import type { Tracer } from '../common/traceparent.ts'

/** What a lane needs to open connections for a request. */
export function http1PartsOf(
  request: CompiledRequest,
  options: LaneOptions,
  sink: LaneSink,
): { traits: Http1Traits; destination: Destination } {
  const forwarding = forwardingOf(request)
  const { wire, source } = messagesOf(request, forwarding === null ? null : forwarder(forwarding))
  const headOnly = request.method === 'HEAD'
  const traits = {
    target: request,
    wire,
    source: options.tracer === undefined ? source : traced(source ?? fixedSource(wire, headOnly), options.tracer),
    headOnly,
    reader: streamReaders(request, sink),
  }
  return { traits, destination: { ...request, alpn: ['http/1.1'], isForwarded: forwarding !== null } }
}

/** The messages that the lane writes. @param forward adapts a message to a proxy; null if no proxy forwards them. */
function messagesOf(
  { wire, source }: CompiledRequest,
  forward: ((message: string) => string) | null,
): Pick<Http1Traits, 'wire' | 'source'> {
  if (forward === null) return { wire, source: source ?? null }
  if (source === undefined) return { wire: Buffer.from(forward(wire.toString('latin1')), 'latin1'), source: null }
  return { wire, source: rewritten(source, forward) }
}

type Messages = Pick<RequestSource, 'textFor' | 'isHead' | 'mayRepeat'>

function fixedSource(wire: Buffer, headOnly: boolean): Messages {
  const text = wire.toString('latin1')
  return { textFor: () => text, isHead: () => headOnly }
}

function traced(source: Messages, tracer: Tracer): Messages {
  return rewritten(source, (text) => tracer.addToMessage(text))
}

function rewritten(source: Messages, rewrite: (text: string) => string): Messages {
  return {
    textFor: (n) => rewrite(source.textFor(n)),
    isHead: (n) => source.isHead(n),
    mayRepeat: (n) => source.mayRepeat?.(n) === true,
  }
}

/** What all connections of a lane share: the request they send, and how they read responses. */
interface Http1Traits {
  target: CompiledRequest
  wire: Buffer
  /** Set when requests differ between iterations. */
  source: Messages | null
  headOnly: boolean
  /** Creates the reader for streamed responses; null if responses need not be inspected as they arrive. */
  reader: (() => DecodingReader) | null
}

/** A server may respond to a request this large before it is completely sent; then the connection is not reused. */
export const LARGE_WIRE_BYTES = 16_384
/** How long the end of a response may take after the last event of its stream, before the connection is given up. */
const STREAM_END_MS = 100

export class Http1Connection extends SerialSocket implements ParserHandler {
  failure: Failure | null = null
  private readonly target: CompiledRequest
  private readonly wire: Buffer
  private readonly source: Http1Traits['source']
  /** Size of the last request. */
  private length: number
  private readonly parser: Http1Parser
  private readonly reader: DecodingReader | null
  private status = 0
  /** The head is all that a held stream expects. */
  private stopsAtHead = false
  /** When the expected content of a stream arrived; 0: not yet. The server may go on sending. */
  private stoppedAt = 0
  private endTimer: NodeJS.Timeout | undefined
  /** The text of the request in flight. Used only if requests differ between iterations. */
  protected text = ''
  private writer: UploadWriter | null = null
  private delaysWriteErrors = false

  constructor(
    owner: SerialOwner,
    dial: Dial,
    address: Address,
    { target, wire, source, headOnly, reader }: Http1Traits,
    deadline: number,
  ) {
    super(owner, dial, address, deadline)
    this.target = target
    this.wire = wire
    this.source = source
    this.length = wire.length
    this.parser = new Http1Parser(this, headOnly)
    this.reader = reader === null ? null : reader()
  }

  get hasAnswer(): boolean {
    return this.reader?.answer != null
  }

  onStatus(status: number): boolean {
    this.collector = this.owner.collectorFor(status, this.n)
    this.status = status
    this.stopsAtHead = this.reader?.head(status) === true
    return this.collector !== null || this.reader !== null
  }

  onHeadLines(bytes: Uint8Array, start: number, end: number): void {
    this.collector?.addHeadLines(bytes, start, end)
    if (this.reader?.isStream === true) this.reader.encodedAs(encodingIn(latin1Text(bytes, start, end)))
  }

  onFold(bytes: Uint8Array, start: number, end: number): void {
    this.collector?.continueHeadLine(bytes, start, end)
  }

  onHead(): void {
    this.headAt = this.readAt
    if (this.stopsAtHead) this.stoppedAt = this.readAt
  }

  onBody(bytes: Uint8Array, start: number, end: number, begins: boolean): void {
    if (this.stoppedAt === 0) this.collector?.addBody(bytes, start, end)
    else if (this.reader!.holder === null) return
    if (this.reader?.receive(bytes, start, end, this.readAt, begins) === true) this.stoppedAt = this.readAt
  }

  onResponse(status: number, reusable: boolean): void {
    if (this.reader?.holder != null) return this.broken(this.reader.end()!)
    const isReusable =
      this.writer?.stop() !== false && reusable && (this.length < LARGE_WIRE_BYTES || this.socket.writableLength === 0)
    if (this.stoppedAt !== 0) return this.completeStream(isReusable)
    if (this.reader !== null) this.failure = this.reader.end()
    this.completed(status, isReusable)
  }

  overdue(timeout: Failure): Failure {
    return this.reader?.expire(timeout) ?? timeout
  }

  describe(details: ExchangeDetails | undefined): void {
    const { target, parser } = this
    details?.set(target, this.source === null ? target : this.text, parser.serverTiming, this.reader)
    this.text = parser.serverTiming = ''
  }

  override resume(lost: this): number {
    this.text = lost.text
    return super.resume(lost)
  }

  protected send(): number {
    this.reader?.start(this.dueAt, this.sentAt, this.n)
    if (this.source === null) return this.write(this.wire)
    // A resent request must be identical: an idempotency key in it must not change.
    const text = this.text === '' ? this.source.textFor(this.n) : this.text
    this.text = text
    this.parser.headOnly = this.source.isHead(this.n)
    return this.write(text)
  }

  /** Returns the size of the request. */
  protected write(message: Buffer | string): number {
    const upload = uploadIn(message)
    this.length = upload === null ? message.length : upload.length
    this.prepareForEarlyResponse()
    if (upload === null) this.socket.write(message, 'latin1')
    else this.writer = new UploadWriter(this.socket, upload)
    return this.length
  }

  private prepareForEarlyResponse(): void {
    if (this.length < LARGE_WIRE_BYTES || this.delaysWriteErrors) return
    delayWriteErrors(this.socket)
    this.delaysWriteErrors = true
  }

  /** Expires up to a second before the server closes it: a POST that meets the closing fails, and is not resent. */
  protected override rest(): void {
    super.rest()
    const { keptMs } = this.parser
    this.deadline = Math.min(this.deadline, this.readAt + Math.max(keptMs - 1000, keptMs / 2))
  }

  /** The kernel accepts a small request whole or not at all, so after a failed write it is always safe to resend. */
  protected override mayResend(refused: boolean): boolean {
    if (refused && this.length < LARGE_WIRE_BYTES) return true
    if (this.source?.mayRepeat?.(this.n) === true) return true
    return isRepeatableMessage(this.source === null ? this.wire.toString('latin1') : this.text)
  }

  /** The end of a stream may never come. It is awaited only after a last event, to keep the connection. */
  private awaitEnd(): void {
    const { holder, failure } = this.reader!
    if (holder !== null && failure === null) {
      this.holder = holder
      return this.completeStream(false)
    }
    if (!this.reader!.isEnding) return this.abandonStream()
    this.endTimer ??= setTimeout(() => this.abandonStream(), STREAM_END_MS)
  }

  private abandonStream(): void {
    if (this.phase !== 'busy') return
    this.ended = true
    this.readAt = performance.now()
    this.completeStream(false)
  }

  private completeStream(reusable: boolean): void {
    const { stoppedAt } = this
    clearTimeout(this.endTimer)
    this.endTimer = undefined
    this.stoppedAt = 0
    this.failure = this.reader!.failure
    this.completed(this.status, reusable, stoppedAt)
  }

  protected override closedByServer(failure: Failure, refused: boolean): void {
    if (this.stoppedAt === 0) super.closedByServer(failure, refused)
    else this.abandonStream()
  }

  protected receive(bytes: Uint8Array, count: number): void {
    const isHttp = this.parser.push(bytes, 0, count)
    if (this.phase === 'closed') return
    if (this.phase === 'held' && this.reader!.failure !== null) return this.broken(this.reader!.failure)
    if (this.stoppedAt !== 0 && (isHttp || this.reader!.holder === null)) return this.awaitEnd()
    if (isHttp) return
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

/** Writes a request with large files as fast as the server reads it. */
class UploadWriter {
  readonly #socket: Socket
  readonly #blocks: Iterator<Buffer, undefined>
  #unsent: number

  constructor(socket: Socket, upload: Upload) {
    this.#socket = socket
    this.#blocks = upload.blocks()
    this.#unsent = upload.length
    this.#write()
  }

  /** Writes no more. Returns whether the whole request was written. */
  stop(): boolean {
    this.#blocks.return?.()
    return this.#unsent === 0
  }

  #write(): void {
    try {
      const { value: block } = this.#blocks.next()
      if (block === undefined || !this.#socket.writable) return
      this.#unsent -= block.length
      // One block per turn, so that the responses of other users are read in time.
      this.#socket.write(block, (error) => void (error ?? setImmediate(() => this.#write())))
    } catch (error) {
      this.#socket.destroy(error as Error)
    }
  }
}
