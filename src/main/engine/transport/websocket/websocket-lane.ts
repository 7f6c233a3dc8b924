import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { CompiledRequest, CompiledMessage, RequestSource } from '../common/compiled-request.ts'
import type { Dial } from '../common/dial.ts'
import { withServerReason } from '../common/failure.ts'
import type { Failure } from '../common/failure.ts'
import type { LaneOptions, LaneSink, Lane } from '../common/lane.ts'
import { MessageSocket, NOTHING, type Greeting } from '../common/message-socket.ts'
import type { Address } from '../common/resolver.ts'
import { SerialLane } from '../common/serial-lane.ts'
import type { SerialOwner } from '../common/serial-lane.ts'
import { messageMatcher } from './message-matcher.ts'
import type { MessageMatcher } from './message-matcher.ts'
import {
  WebSocketParser,
  encodeFrame,
  CLOSE,
  closePayload,
  PONG,
  closeName,
  PING,
  BINARY,
  TEXT,
  MAX_BACKLOG,
  NORMAL,
  PROTOCOL_ERROR,
} from './websocket-frames.ts'
import type { MessageHandler } from './websocket-frames.ts'
import { SWITCHING, UpgradeTemplate, splitHead, type Upgrade } from './websocket-upgrade.ts'

/**
 * The lane of `ws:` and `wss:`: each connection is a WebSocket with one exchange at a time. Without a message to send,
 * an iteration opens a WebSocket and, if a response is expected, waits for the server's first message. Throws AppError
 * `bad-input` for an unusable certificate.
 */
export function createWebSocketLane(request: CompiledRequest, options: LaneOptions, sink: LaneSink): Lane {
  const { message } = request
  if (message === null) throw new TypeError('not a WebSocket')
  // A greeting matters only if any message counts as the reply. Other expectations skip it anyway.
  const greeting: Greeting = { late: 0, state: message.expect.answer === 'any' ? 'unknown' : 'ignored' }
  const traits = { message, source: request.source ?? null, greeting, sink, upgrade: new UpgradeTemplate(request) }
  const destination = { ...request, alpn: ['http/1.1'] }
  return new SerialLane(
    (owner, dial, address, deadline) => new WebSocketConnection(owner, dial, address, traits, deadline),
    destination,
    options,
    sink,
    message.payload !== null,
  )
}

/** What all connections of a lane share. */
interface WebSocketTraits {
  message: CompiledMessage
  /** Set when messages differ between iterations. */
  source: RequestSource | null
  greeting: Greeting
  sink: LaneSink
  upgrade: UpgradeTemplate
}

const NO_STATUS = 1005

/**
 * One WebSocket, established once the server has accepted the upgrade. Messages that no iteration waits for are read
 * and ignored.
 */
class WebSocketConnection extends MessageSocket implements MessageHandler {
  protected readonly greeting: Greeting
  private readonly message: CompiledMessage
  private readonly source: RequestSource | null
  private readonly sink: LaneSink
  private readonly matcher: MessageMatcher | null
  /** Null once the WebSocket is established, to save memory when there are thousands of idle connections. */
  private upgrade: Upgrade | null
  private readonly parser = new WebSocketParser(this)
  /** Head of the upgrade response, complete once the WebSocket is established. */
  private head: Buffer = Buffer.alloc(0)
  /** The last payload sent. */
  private lastPayload: Buffer = NOTHING
  /** The message being received may be the response. */
  private listening = false
  /** An earlier request has got its reply, so any other matching message is one too many. */
  private hasReply = false
  private hasSentClose = false

  constructor(
    owner: SerialOwner,
    dial: Dial,
    address: Address,
    { message, source, greeting, sink, upgrade }: WebSocketTraits,
    deadline: number,
  ) {
    super(owner, dial, address, deadline)
    this.greeting = greeting
    this.message = message
    this.source = source
    this.sink = sink
    this.matcher = messageMatcher(message)
    this.upgrade = upgrade.next()
  }

  override linger(until: number): void {
    super.linger(until)
    if (!this.owner.doubtsReuse) this.sendClose(NORMAL)
  }

  override destroy(): void {
    // Without a close frame, the server would log that the connection has failed.
    if (this.upgrade === null) this.sendClose(NORMAL)
    super.destroy()
    this.parser.refuse('closed')
  }

  onMessage(): void {
    if (this.phase === 'idle' && this.message.payload === null) return this.discardGreeting()
    // A message sent before the request cannot be its response, unless the iteration sends nothing.
    this.listening =
      this.matcher !== null && this.phase === 'busy' && (this.message.payload === null || this.readAt > this.sentAt)
    this.matcher?.start()
    if (!this.listening) return this.greeted()
    this.headAt = this.readAt
    if (this.collector === null) this.collect()
    else this.collector.clearBody()
  }

  onContent(bytes: Uint8Array, start: number, end: number): void {
    if (this.listening || this.hasReply) this.matcher?.part(bytes, start, end)
    if (this.listening) this.collector?.addBody(bytes, start, end)
  }

  onMessageEnd(): void {
    if (!(this.listening || this.hasReply) || this.matcher?.end() !== true) return
    if (this.listening) this.responseComplete()
    else this.sink.extraReply?.(this.dueAt)
  }

  onPing(payload: Buffer): void {
    if (this.socket.writableLength > MAX_BACKLOG) return this.parser.refuse(msg('connection.serverDoesNotRead'))
    this.socket.write(encodeFrame(PONG, payload))
  }

  onPong(payload: Buffer): void {
    const { message } = this
    if (this.phase !== 'busy' || message.expect.answer !== 'pong' || !payload.equals(this.lastPayload)) return
    this.headAt = this.readAt
    this.collect()
    this.collector?.addBody(payload, 0, payload.length)
    this.responseComplete()
  }

  onClose(code: number, reason: string): void {
    this.parser.refuse('closed')
    if (this.phase === 'lingering') return
    this.sendClose(code)
    const closed = msg('webSocketFailure.closed', { reason: closeName(code) })
    this.broken({ kind: 'eof', message: withServerReason(closed, reason) })
  }

  protected override ready(): void {
    this.socket.write(this.upgrade!.wire)
  }

  protected override read(count: number, bytes: Uint8Array): boolean {
    if (this.phase === 'closed') return true
    this.readAt = performance.now()
    if (this.upgrade !== null) this.readHead(bytes, count)
    else this.receive(bytes, count)
    return true
  }

  protected send(): number {
    const { binary, expect } = this.message
    if (expect.answer === 'none') setImmediate(this.whenSent)
    this.lastPayload = this.source?.payloadFor(this.n) ?? this.message.payload ?? NOTHING
    this.matcher?.requestSent(this.lastPayload, this.n)
    if (this.message.payload === null && expect.answer !== 'pong') return 0
    const frame = encodeFrame(
      expect.answer === 'pong' ? PING : binary ? BINARY : TEXT,
      this.lastPayload,
      this.parser.deflate,
    )
    this.socket.write(frame)
    return frame.length
  }

  protected receive(bytes: Uint8Array, count: number, from = 0): void {
    this.received += count - from
    if (this.parser.push(bytes, from, count) || this.socket.destroyed || this.parser.error === 'closed') return
    this.sendClose(PROTOCOL_ERROR)
    this.broken({ kind: 'protocol', message: this.parser.error! })
  }

  protected ending(): Failure {
    return {
      kind: 'eof',
      message: this.parser.within
        ? msg('webSocketFailure.closedInMessage')
        : msg('webSocketFailure.closedWithoutFrame'),
    }
  }

  private sendClose(code: number): void {
    if (this.hasSentClose || !this.socket.writable) return
    this.hasSentClose = true
    this.socket.write(encodeFrame(CLOSE, code === NO_STATUS ? NOTHING : closePayload(code)))
  }

  private readHead(bytes: Uint8Array, count: number): void {
    this.head = Buffer.concat([this.head, bytes.subarray(0, count)])
    const split = splitHead(this.head)
    if (split === null) return
    if ('kind' in split) return this.broken(split)
    this.head = split.head
    const failure = this.upgrade!.judge(this.head)
    if (failure !== null) return this.broken(failure)
    this.parser.deflate = this.upgrade!.deflateOf?.(this.head) ?? null
    this.upgrade = null
    this.established()
    if (split.rest.length > 0) this.receive(bytes, count, count - split.rest.length)
  }

  private collect(): void {
    this.collector = this.owner.collectorFor(SWITCHING, this.n)
    this.collector?.addHeadLines(this.head, 0, this.head.length)
  }

  /**
   * The server's first message arrived before an iteration waited for it. It cannot be measured, so the connection is
   * dropped.
   */
  private discardGreeting(): void {
    this.parser.refuse('closed')
    this.owner.lost(this)
  }

  private responseComplete(): void {
    this.listening = false
    this.hasReply = this.message.payload !== null
    this.completed(SWITCHING, this.message.payload !== null)
  }

  protected sent(): void {
    this.readAt = performance.now()
    this.headAt = this.readAt
    this.collect()
    this.responseComplete()
  }
}
