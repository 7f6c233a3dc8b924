import type { Socket } from 'node:net'
import { msg } from '../../../../shared/messages/en/sockets.ts'
import type { Failure } from '../common/failure.ts'
import type { Holder } from '../common/holder.ts'
import { NOTHING } from '../common/message-socket.ts'
import { SocketIoSession, type Incoming, type SocketRequest } from './socket-io-session.ts'
import { WebSocketClient, type Refusal } from './websocket-client.ts'
import { NORMAL, TEXT, encodeFrame } from './websocket-frames.ts'
import { UpgradeTemplate } from './websocket-upgrade.ts'

/** What one step does on a WebSocket. */
export interface Exchange {
  /** When its iteration was due. */
  readonly since: number
  /** Only with Socket.IO. */
  readonly join: { namespace: string; auth: string } | null
  /** Null: nothing is sent. */
  readonly frame: Buffer | null
  /** Recognizes the reply; null: none is expected. */
  readonly accepts: ((message: Incoming) => boolean) | null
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

/** A step can close a WebSocket too, so its holder has to be told. */
export type SocketHolder = Holder & { close(): void }

/** An exchange waits for the WebSocket or for its namespace. */
const NOT_STARTED = -1
/** An exchange takes no reply. */
const NOT_WAITING = Infinity
const CLOSED_BY_STEP: Failure = { kind: 'other', message: msg('socketStep.closedByStep') }

/** A WebSocket of one virtual user. Gives each message to the step that waits for it; parallel steps can share it. */
export class UserSocket<T extends Exchange> {
  readonly request: SocketRequest
  isClosed = false
  /** Why it was lost, if no step has failed for that yet. */
  unreportedLoss: Failure | null = null
  /** Null if no step waits without sending. */
  readonly inbox: Inbox | null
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

  /** @param kind see `SocketKind`. */
  constructor(request: SocketRequest, kind: { keepsMessages: boolean; mayEnd: boolean }, owner: SocketOwner<T>) {
    this.#mayEnd = kind.mayEnd
    this.request = request
    this.#owner = owner
    this.inbox = kind.keepsMessages ? new Inbox(() => owner.extraReply(this.#answered!.since)) : null
    this.#session =
      request.socketIo === undefined
        ? null
        : new SocketIoSession({
            write: (packet) => this.#client!.write(encodeFrame(TEXT, Buffer.from(packet))),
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
    if (this.#client !== null) this.#owner.sent(exchange, exchange.frame?.length ?? 0)
    if (exchange.join !== null) this.#session!.join(exchange.join.namespace, exchange.join.auth)
    this.#startAll()
  }

  /** Stops waiting for a reply. Returns false if the exchange was still waiting for the WebSocket or its namespace. */
  abandon(exchange: T): boolean {
    const hasStarted = this.#exchanges.get(exchange) !== NOT_STARTED
    this.#exchanges.delete(exchange)
    return hasStarted
  }

  /** Returns the bytes received since the last call, with those of messages that were not replies. */
  takeReceived(): number {
    return this.#client?.takeReceived() ?? 0
  }

  checkPings(now: number): void {
    if (this.#session?.isSilent(now) === true) this.lose({ kind: 'eof', message: msg('socketIo.noPing') })
  }

  lose(failure: Failure, refusal?: Refusal): void {
    if (this.isClosed) return
    if (this.#exchanges.size === 0) this.unreportedLoss = failure
    const waiting = [...this.#exchanges.keys()]
    this.#exchanges.clear()
    const holder = this.#mayEnd && failure.isOrderly === true && waiting.length === 0 ? null : this.#holder
    if (holder !== null) this.#holder = null
    this.close()
    holder?.lost(failure, waiting.length > 0)
    for (const exchange of waiting) this.#owner.failed(exchange, failure, refusal)
  }

  /** @param closed called after the closing handshake. */
  close(closed?: () => void): void {
    if (this.isClosed) return
    this.isClosed = true
    this.inbox?.clear()
    this.#session?.leave()
    this.#client?.close(NORMAL, closed)
    this.#owner.closed(this)
    this.#holder?.close()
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
    const { frame, accepts, closes, since } = exchange
    const finishSoon = (body: Buffer = NOTHING): void => void setImmediate(() => this.#finish(exchange, body))
    this.#exchanges.set(exchange, NOT_WAITING)
    if (frame !== null) {
      // Messages that have already been read cannot be the reply.
      if (accepts !== null) this.#exchanges.set(exchange, client.reads + 1)
      client.write(frame, accepts === null ? finishSoon : undefined)
    } else if (accepts !== null) {
      const early = this.inbox?.take(accepts, since) ?? null
      if (early === null) this.#exchanges.set(exchange, 0)
      else finishSoon(early.body)
    } else if (closes) {
      this.#exchanges.delete(exchange)
      this.close(() => this.#owner.replied(exchange, this.#head!, NOTHING))
    } else finishSoon()
  }

  #received(message: Incoming): void {
    const now = performance.now()
    if (message.isPong !== true) this.#holder?.message(now)
    if (this.#exchanges.size === 0) this.#holder?.received(this.takeReceived(), now)
    for (const [exchange, firstRead] of this.#exchanges) {
      if (firstRead === NOT_STARTED || firstRead > this.#client!.reads || !exchange.accepts!(message)) continue
      if (exchange.frame !== null) this.#answered = exchange
      return this.#finish(exchange, message.body)
    }
    const isExtra = this.#answered?.accepts!(message) === true
    if (this.inbox !== null) this.inbox.add({ message, at: now, isExtra })
    else if (isExtra) this.#owner.extraReply(this.#answered!.since)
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

const MAX_INBOX_MESSAGES = 1000
const MAX_INBOX_BYTES = 1_048_576

interface InboxEntry {
  message: Incoming
  at: number
  /** It also matched the last request, which already had its reply. */
  isExtra: boolean
}

/** The latest messages that no step has taken. A notification can arrive before the step that waits for it begins. */
class Inbox {
  readonly #entries: InboxEntry[] = []
  readonly #extraReply: () => void
  #bytes = 0

  /** @param extraReply called for each extra reply that is discarded. */
  constructor(extraReply: () => void) {
    this.#extraReply = extraReply
  }

  add(entry: InboxEntry): void {
    const entries = this.#entries
    entries.push(entry)
    this.#bytes += entry.message.body.length
    while (entries.length > MAX_INBOX_MESSAGES || (this.#bytes > MAX_INBOX_BYTES && entries.length > 1))
      this.#discardOldest()
  }

  /** Removes and returns the oldest accepted message that did not arrive before `since`. */
  take(accepts: (message: Incoming) => boolean, since: number): Incoming | null {
    const index = this.#entries.findIndex(({ message, at }) => at >= since && accepts(message))
    return index < 0 ? null : this.#remove(index).message
  }

  clear(): void {
    while (this.#entries.length > 0) this.#discardOldest()
  }

  #discardOldest(): void {
    if (this.#remove(0).isExtra) this.#extraReply()
  }

  #remove(index: number): InboxEntry {
    const entry = this.#entries.splice(index, 1)[0]!
    this.#bytes -= entry.message.body.length
    return entry
  }
}
