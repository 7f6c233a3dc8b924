import type { Socket } from 'node:net'
import { msg } from '../../../../shared/messages/en/sockets.ts'
import type { CompiledRequest } from '../common/compiled-request.ts'
import type { Failure } from '../common/failure.ts'
import type { Holder } from '../common/holder.ts'
import { NOTHING } from '../common/message-socket.ts'
import type { Heartbeat } from './heartbeat.ts'
import { Inbox, type Listener, type MessageTest } from './inbox.ts'
import { SocketIoSession, type Incoming, type SocketRequest } from './socket-io-session.ts'
import { WebSocketClient, type Refusal } from './websocket-client.ts'
import { NORMAL, PING, TEXT, encodeFrame, type Outgoing } from './websocket-frames.ts'
import { UpgradeTemplate } from './websocket-upgrade.ts'

/** What one step does on a WebSocket. */
export interface Exchange {
  /** When its iteration was due. */
  readonly since: number
  /** Only with Socket.IO. */
  readonly join: { namespace: string; auth: string } | null
  /** Null: nothing is sent. */
  readonly message: Outgoing | null
  /** The message, once it is encoded. */
  frame: Buffer | null
  /** Recognizes the reply; null: none is expected. */
  readonly accepts: MessageTest | null
  /** Set if the step may take a message that has arrived before it. */
  readonly listener: Listener | null
  readonly closes: boolean
}

/** Receives the results. Apart from `sent`, nothing is called during {@link UserSocket.begin}. */
export interface SocketOwner<T> {
  sent(exchange: T, bytes: number): void
  /** @param head of the response to the upgrade. */
  replied(exchange: T, head: Buffer, body: Buffer): void
  failed(exchange: T, failure: Failure, refusal?: Refusal): void
  extraReply(dueAt: number): void
  closed(socket: object): void
}

export interface SocketHolder extends Holder {
  /** A step has closed the WebSocket. */
  close(): void
  /** Bytes that belong to no request. */
  sent(bytes: number): void
  /** A message is dropped that a step would have accepted. */
  unread(): void
  /** A wait for a message has ended in a timeout. */
  missed(now: number): void
}

/** What the WebSockets of all users have in common, if the same step opens them. */
export interface SocketTraits {
  isSocketIo: boolean
  /** The server may close it in an orderly way. That fails only a later step that uses it. */
  mayEnd: boolean
  listeners: Listener[]
}

/** An exchange waits for the WebSocket or for its namespace. */
const NOT_STARTED = -1
/** An exchange takes no reply. */
const NOT_WAITING = Infinity
const CLOSED_BY_STEP: Failure = { kind: 'other', message: msg('socketStep.closedByStep') }
const NO_ANSWER: Failure = { kind: 'eof', message: msg('heartbeat.noAnswer') }

/** A WebSocket of one virtual user. Gives each message to the step that waits for it; parallel steps can share it. */
export class UserSocket<T extends Exchange> {
  readonly request: SocketRequest
  /** The path that its step has asked for, before any redirects. */
  firstPath: string
  /** The request without the cookies of its user, from which that of a redirect is built. */
  bare: CompiledRequest | null = null
  isClosed = false
  /** Why it was lost, if no step has failed for that yet. */
  unreportedLoss: Failure | null = null
  /** Null if no step waits without sending. */
  readonly inbox: Inbox | null
  heartbeat: Heartbeat | null = null
  /** The namespaces of Socket.IO, by the step that names them. */
  readonly joins = new Map<number, Exchange['join']>()
  readonly #owner: SocketOwner<T>
  readonly #session: SocketIoSession | null
  /** Set when the WebSocket is open, and with Socket.IO when its first namespace is. */
  #holder: SocketHolder | null = null
  #newHolder: SocketHolder | null = null
  readonly #mayEnd: boolean
  /** Each with the first read that can contain its reply. */
  readonly #exchanges = new Map<T, number>()
  #client: WebSocketClient | null = null
  /** Null until the WebSocket is open. */
  #head: Buffer | null = null
  #isFirstReply = true
  /** The last exchange that sent a message and got a reply. */
  #answered: T | null = null

  constructor(request: SocketRequest, kind: SocketTraits, owner: SocketOwner<T>) {
    this.#mayEnd = kind.mayEnd
    this.request = request
    this.firstPath = request.path
    this.#owner = owner
    this.inbox = kind.listeners.length > 0 ? new Inbox(kind.listeners, this) : null
    this.#session = !kind.isSocketIo
      ? null
      : new SocketIoSession({
          write: (packet) => this.#client!.write(this.#client!.encode({ opcode: TEXT, payload: Buffer.from(packet) })),
          joined: () => this.#opened(),
          received: (message) => this.#received(message),
          lost: (failure) => this.lose(failure),
        })
  }

  /** Opens the WebSocket on a new connection. @param maxBytes longer messages are cut. */
  upgrade(connection: Socket, maxBytes: number, holder: SocketHolder): void {
    this.#newHolder = holder
    const upgrade = new UpgradeTemplate(this.request).next()
    let bytes = upgrade.wire.length
    for (const exchange of this.#exchanges.keys()) {
      // The size of a message that may be compressed is counted when it is known.
      const { message } = exchange
      if (message !== null && upgrade.deflateOf === null) exchange.frame = encodeFrame(message.opcode, message.payload)
      this.#owner.sent(exchange, bytes + (exchange.frame?.length ?? 0))
      bytes = 0
    }
    this.#client = new WebSocketClient(connection, upgrade, maxBytes, {
      opened: (head) => {
        this.#head = head
        if (this.#session === null) this.#opened()
      },
      message: (body, isBinary) =>
        this.#session === null ? this.#received({ body }) : this.#session.read(body, isBinary, performance.now()),
      pong: (body) => this.#received({ body, isPong: true }),
      lost: (failure, refusal) => this.lose(failure, refusal),
    })
  }

  begin(exchange: T): void {
    this.#exchanges.set(exchange, NOT_STARTED)
    if (exchange.message !== null && this.#client?.canEncode === true)
      exchange.frame = this.#client.encode(exchange.message)
    if (this.#client !== null) this.#owner.sent(exchange, exchange.frame?.length ?? 0)
    if (exchange.join !== null) this.#session!.join(exchange.join.namespace, exchange.join.auth)
    this.#startAll()
  }

  /** Stops waiting for a reply that is overdue. Returns false if the WebSocket or the namespace was not even open. */
  abandon(exchange: T, now: number): boolean {
    const hasStarted = this.#exchanges.get(exchange) !== NOT_STARTED
    this.#exchanges.delete(exchange)
    if (!hasStarted || exchange.accepts === null || exchange.message?.opcode === PING) return hasStarted
    this.#holder?.missed(now)
    if (exchange.message === null && exchange.listener !== null) this.inbox!.waitTimedOut(exchange.listener)
    return true
  }

  /** Returns the bytes received since the last call, with those of messages that were not replies. */
  takeReceived(): number {
    return this.#client?.takeReceived() ?? 0
  }

  setHeartbeat(heartbeat: Heartbeat): void {
    heartbeat.follow(this.heartbeat)
    this.heartbeat = heartbeat
  }

  beat(): void {
    const message = this.#head && this.heartbeat!.next(performance.now())
    if (message !== null) this.#sendUnwatched(message)
  }

  dropMessages(): void {
    this.inbox?.clear()
  }

  extraReply(): void {
    this.#owner.extraReply(this.#answered!.since)
  }

  unread(): void {
    this.#holder?.unread()
  }

  /** Gives the WebSocket up if its server no longer shows that it is alive. */
  checkPings(now: number, timeoutMs: number): void {
    if (this.#session?.isSilent(now) === true) this.lose({ kind: 'eof', message: msg('socketIo.noPing') })
    else if (this.heartbeat !== null && now - this.heartbeat.awaitedSince > timeoutMs) this.lose(NO_ANSWER)
  }

  lose(failure: Failure, refusal?: Refusal): void {
    if (this.isClosed) return
    this.dropMessages()
    if (this.#exchanges.size === 0) this.unreportedLoss = failure
    const waiting = [...this.#exchanges.keys()]
    this.#exchanges.clear()
    const holder = this.#mayEnd && failure.isOrderly === true && waiting.length === 0 ? null : this.#holder
    if (holder !== null) this.#holder = null
    this.close()
    holder?.lost(failure, waiting.length > 0)
    for (const exchange of waiting) this.#owner.failed(exchange, failure, refusal)
  }

  /** @param closed called after the closing handshake. @param loss set if it is given up for a failure of a step. */
  close(closed?: () => void, loss?: Failure): void {
    if (this.isClosed) return
    this.isClosed = true
    this.dropMessages()
    this.#session?.leave()
    this.#client?.close(NORMAL, closed)
    this.#owner.closed(this)
    if (loss === undefined) this.#holder?.close()
    else this.#holder?.lost(loss, true)
    for (const exchange of this.#exchanges.keys()) setImmediate(() => this.#owner.failed(exchange, CLOSED_BY_STEP))
    this.#exchanges.clear()
  }

  #opened(): void {
    this.#newHolder?.opened(this)
    this.#holder ??= this.#newHolder
    this.#newHolder = null
    this.#startAll()
  }

  #startAll(): void {
    if (this.#head === null) return
    for (const [exchange, state] of this.#exchanges)
      if (state === NOT_STARTED && (exchange.join === null || this.#session!.hasJoined(exchange.join.namespace)))
        this.#start(exchange, this.#client!)
  }

  #start(exchange: T, client: WebSocketClient): void {
    const { message, accepts, listener, closes, since } = exchange
    const finishSoon = (body: Buffer = NOTHING): void => void setImmediate(() => this.#finish(exchange, body))
    this.#exchanges.set(exchange, NOT_WAITING)
    if (message !== null) {
      const frame = exchange.frame ?? client.encode(message)
      if (exchange.frame === null) this.#holder?.sent(frame.length)
      // Messages that have already been read cannot be the reply.
      if (accepts !== null) this.#exchanges.set(exchange, client.reads + 1)
      client.write(frame, accepts === null ? finishSoon : undefined)
    } else if (accepts !== null) {
      const early = listener && this.inbox!.take(listener, accepts, since)
      if (early === null) this.#exchanges.set(exchange, 0)
      else finishSoon(early.body)
    } else if (closes) {
      this.#exchanges.delete(exchange)
      this.close(() => this.#owner.replied(exchange, this.#head!, NOTHING))
    } else finishSoon()
  }

  #received(message: Incoming): void {
    const now = performance.now()
    if (this.#exchanges.size === 0) this.#holder?.received(this.takeReceived(), now)
    if (this.heartbeat !== null && this.#isOfHeartbeat(message, this.heartbeat)) return
    if (message.isPong !== true) this.#holder?.message(now)
    for (const [exchange, firstRead] of this.#exchanges) {
      if (firstRead === NOT_STARTED || firstRead > this.#client!.reads || !exchange.accepts!(message)) continue
      if (exchange.message !== null) this.#answered = exchange
      return this.#finish(exchange, message.body)
    }
    const isExtra = this.#answered?.accepts!(message) === true
    if (this.inbox !== null) this.inbox.add(message, now, isExtra)
    else if (isExtra) this.extraReply()
  }

  /** Replies to it if it is the server's. */
  #isOfHeartbeat(message: Incoming, heartbeat: Heartbeat): boolean {
    if (heartbeat.takeAnswer(message)) return true
    const reply = heartbeat.replyTo(message)
    if (reply !== null) this.#sendUnwatched(reply)
    return reply !== null
  }

  #sendUnwatched(message: Outgoing): void {
    const bytes = this.#client!.sendUnwatched(message)
    this.#holder?.sent(bytes)
  }

  #finish(exchange: T, body: Buffer): void {
    if (!this.#exchanges.delete(exchange)) return
    if (exchange.closes) this.close()
    const head = this.#head!
    // Otherwise each reply would set the cookies of the handshake again, over newer ones.
    if (this.#isFirstReply)
      this.#head = Buffer.from(head.toString('latin1').replace(/^set-cookie:.*\r\n/gim, ''), 'latin1')
    this.#isFirstReply = false
    this.#owner.replied(exchange, head, body)
  }
}
