import type { Pooled } from './connection-pool.ts'
import { renewalAt } from './connector.ts'
import type { Destination, Dial } from './dial.ts'
import { isClosing, LaneFailure } from './failure.ts'
import type { Failure } from './failure.ts'
import type { Holder } from './holder.ts'
import { NOT_RESENT } from './iteration-queue.ts'
import type { LaneOptions, LaneSink } from './lane.ts'
import { PooledLane } from './pooled-lane.ts'
import type { Address } from './resolver.ts'
import type { ResponseCollector } from './response-collector.ts'
import type { LaneUser } from './user-connections.ts'
import type { ExchangeDetails } from './exchange-details.ts'

/** What the lane needs of a connection that carries one exchange at a time. */
export interface SerialConnection extends Pooled {
  readonly address: Address
  /** Times of the exchange in flight, `performance.now()` ms. */
  readonly dueAt: number
  readonly sentAt: number
  /** Number of its iteration, see Lane.send; set before {@link begin}. */
  n: number
  readonly headAt: number
  /** Bytes of the response so far. */
  readonly received: number
  collector: ResponseCollector | null
  /** Set if the content of a complete response reports an error. The connection is still good. */
  readonly failure?: Failure | null
  /** Set if the response goes on as a held stream. */
  readonly holder?: Holder | null
  /** Its last response was streamed by a language model. */
  readonly hasAnswer?: boolean
  /** The beginning of a response has been read. */
  readonly hasResponse: boolean
  /**
   * The connection has carried a response or has been idle. If the server then closes it, the request is not to blame.
   */
  wasIdle: boolean
  /** Number of complete responses that it has carried. */
  readonly responses: number
  /** When to replace the connection by a new one; Infinity: never; 0: its user has left. */
  renewAt: number
  /** Starts an exchange and returns the bytes sent. @param deadline when the response must be complete. */
  begin(dueAt: number, now: number, deadline: number): number
  /**
   * Resends the request of a connection that was closed without a response. Its times do not change. Returns the bytes
   * sent.
   */
  resume(lost: SerialConnection): number
  /** Returns the failure for a response that has not ended in time. */
  overdue?(timeout: Failure): Failure
  /** Called when an exchange has ended. */
  describe?(details: ExchangeDetails | undefined): void
}

/**
 * What a connection reports to the lane. After such a call the connection does nothing until the lane uses it again.
 */
export interface SerialOwner {
  /**
   * True while the lane suspects that the server closes connections after each response. A retired connection must then
   * not ask the server to close, so that the lane can see whether it still does.
   */
  readonly doubtsReuse: boolean
  /** The connection is established; durations in ms, `tlsMs` is NaN over plain TCP. */
  opened(connection: SerialConnection, connectMs: number, tlsMs: number): void
  notOpened(connection: SerialConnection, failure: Failure, error: NodeJS.ErrnoException): void
  /** Returns where to collect the response; null: do not collect it. */
  collectorFor(status: number, n: number): ResponseCollector | null
  /** @param endedAt the end of the exchange; before `now` if its success was confirmed only later. */
  responded(connection: SerialConnection, now: number, status: number, reusable: boolean, endedAt: number): void
  /** The exchange failed, and the connection is unusable. */
  broke(connection: SerialConnection, now: number, failure: Failure): void
  /** The server closed a reused connection instead of responding, and the request may be sent again. */
  returned(connection: SerialConnection, failure: Failure): void
  /** The connection was closed or became unusable while no exchange was in flight. */
  lost(connection: SerialConnection): void
}

/** A server that closes a connection because of its last response does so within this time. */
const WATCH_MS = 250

type LinkedConnection = SerialConnection & { above: SerialConnection | null; below: SerialConnection | null }

/** Starts opening a connection, which must be established before `deadline`. */
export type MakeConnection = (owner: SerialOwner, dial: Dial, address: Address, deadline: number) => SerialConnection

/**
 * The lane of every protocol in which a connection carries one exchange at a time. Throws AppError `bad-input` for an
 * unusable certificate.
 */
export class SerialLane extends PooledLane<LinkedConnection> implements SerialOwner {
  private readonly make: MakeConnection
  private readonly opensAhead: boolean
  /** Closed connections whose request is to be resent on a new one. */
  private readonly unfinished: SerialConnection[] = []
  /**
   * Whether the server keeps its connections open after a response. Some servers close every one without notice. Once a
   * request has been lost that way, connections are not reused, because a POST could not be sent again.
   */
  private reuse: 'untried' | 'works' | 'fails' = 'untried'
  /**
   * Whether a connection has stayed open after the answer of a language model. llama.cpp closes these without notice, but
   * no others. Until that is known they are only watched, so that no request is lost to find out.
   */
  private outlivesAnswers = false
  private readonly expire = (connection: SerialConnection): void => this.expired(connection)

  /** @param ahead false: opening a connection is part of an iteration, so none are opened in advance. */
  constructor(make: MakeConnection, destination: Destination, options: LaneOptions, sink: LaneSink, ahead = true) {
    super(destination, options, sink)
    this.make = make
    this.opensAhead = ahead
  }

  get stranded(): number {
    return this.unfinished.length
  }

  get held(): number {
    return this.pool.held
  }

  get doubtsReuse(): boolean {
    return this.reuse === 'fails'
  }

  override warm(connections: number): Promise<void> {
    return this.opensAhead ? super.warm(connections) : Promise.resolve()
  }

  tick(now: number): void {
    this.pool.sweep(now, this.expire)
    if (this.unfinished.length > 0) this.expireUnfinished(now)
    this.queue.tick(now)
  }

  cancel(): void {
    for (const connection of this.pool.all()) {
      if (connection.phase === 'connecting') this.abandon(connection)
      else if (connection.phase === 'busy') this.cancelExchange(connection)
    }
    this.cancelUnfinished()
    this.queue.dropAll()
  }

  close(): void {
    this.closed = true
    this.queue.close()
    for (const connection of this.pool.all()) {
      if (connection.phase === 'connecting') this.abandon(connection)
      else if (connection.phase !== 'busy') this.pool.discard(connection)
    }
    this.cancelUnfinished()
    this.queue.dropAll()
  }

  disconnect({ connections }: LaneUser<LinkedConnection>): void {
    for (const connection of connections) {
      if (connection.phase === 'busy') connection.renewAt = 0
      else this.pool.discard(connection)
    }
    this.queue.mayOpen()
  }

  opened(connection: SerialConnection, connectMs: number, tlsMs: number): void {
    this.admit(connection)
    connection.renewAt = renewalAt(this.maxAgeMs, performance.now())
    this.queue.opened(connection.address, connectMs, tlsMs)
    if (connection.user === null && this.unfinished.length + this.queue.size === 0) this.pool.keepUnused(connection)
    else if (this.unfinished.length === 0 || !this.resume(connection)) this.free(connection)
    if (connection.phase === 'idle') connection.wasIdle = true
    // Its user needs it no more, but others may still wait.
    if (connection.phase === 'idle' && connection.user !== null) this.queue.mayOpen()
    this.queue.checkWarm()
  }

  responded(connection: SerialConnection, now: number, status: number, reusable: boolean, endedAt: number): void {
    const { collector, dueAt, sentAt, headAt, received, n, failure, holder } = connection
    this.inFlight--
    if (holder != null) this.hold(connection, holder)
    connection.describe?.(this.sink.detailsOf?.(connection.n))
    if (failure != null) this.sink.failed(dueAt, sentAt, endedAt, failure.kind, failure.message, received, n)
    else if (collector === null) this.sink.done(dueAt, sentAt, headAt, endedAt, status, received, null, null, n)
    else this.sink.done(dueAt, sentAt, headAt, endedAt, status, received, collector.head, collector.body, n)
    this.collectors.reclaim(connection)
    this.readAt = now
    if (connection.responses > 1) this.reuse = 'works'
    const mayReuse = reusable && this.options.keepAlive && this.reuse !== 'fails' && !this.closed
    if (holder != null) this.queue.mayOpen()
    else if (mayReuse && connection.phase !== 'closed') this.reuseOrWatch(connection, now)
    else if (connection.phase !== 'closed') this.retire(connection, now)
    this.sink.idle(now)
    this.readAt = 0
  }

  broke(connection: SerialConnection, now: number, failure: Failure): void {
    if (isClosing(failure)) this.noteClosed(connection)
    this.collectors.reclaim(connection)
    this.inFlight--
    this.pool.discard(connection)
    connection.describe?.(this.sink.detailsOf?.(connection.n))
    this.sink.failed(
      connection.dueAt,
      connection.sentAt,
      now,
      failure.kind,
      failure.message,
      connection.received,
      connection.n,
    )
    this.sink.idle(now)
    this.queue.mayOpen()
  }

  returned(connection: SerialConnection, failure: Failure): void {
    this.noteClosed(connection)
    if (this.closed) return this.broke(connection, performance.now(), failure)
    this.pool.discard(connection)
    this.unfinished.push(connection)
    this.queue.mayOpen()
  }

  failStranded(failure: Failure, now: number): void {
    const connection = this.unfinished.shift()
    if (connection === undefined) return
    this.inFlight--
    connection.describe?.(this.sink.detailsOf?.(connection.n))
    this.sink.failed(connection.dueAt, connection.sentAt, now, failure.kind, failure.message, 0, connection.n)
    this.sink.idle(now)
  }

  lost(connection: SerialConnection): void {
    this.pool.discard(connection)
  }

  protected newConnection(dial: Dial, address: Address, deadline: number): LinkedConnection {
    return this.make(this, dial, address, deadline)
  }

  protected strandedIterations(): number[] {
    return this.unfinished.map(({ n }) => n)
  }

  protected nextConnection(user: LaneUser<LinkedConnection> | null, now: number): LinkedConnection | null {
    for (;;) {
      const connection = user === null ? this.pool.acquire() : this.acquireFor(user)
      if (connection === null || Math.min(connection.renewAt, connection.deadline) > now) return connection
      this.pool.discard(connection)
    }
  }

  protected start(connection: SerialConnection, dueAt: number, n: number, since: number, now: number): void {
    this.inFlight++
    connection.n = n
    let bytes
    try {
      bytes = connection.begin(dueAt, now, since + this.options.timeoutMs)
    } catch (error) {
      if (!(error instanceof LaneFailure)) throw error
      this.renew(connection)
      return this.failUnbuilt(dueAt, n, error.failure)
    }
    if (since !== now) this.pool.reschedule(connection, now)
    this.sink.sent(dueAt, now, bytes, n)
  }

  /** No request can be built from the values of the iteration. Not at once, because the caller is still within `send`. */
  private failUnbuilt(dueAt: number, n: number, { kind, message }: Failure): void {
    setImmediate(() => {
      const now = performance.now()
      this.inFlight--
      this.sink.failed(dueAt, 0, now, kind, message, 0, n)
      this.sink.idle(now)
    })
  }

  private reuseOrWatch(connection: SerialConnection, now: number): void {
    if (this.outlivesAnswers || connection.hasAnswer !== true) return this.free(connection)
    this.pool.retire(connection, now, WATCH_MS)
    this.queue.mayOpen()
  }

  private free(connection: SerialConnection): void {
    if (this.userOf === null && this.queue.hasSurplus) return this.renew(connection)
    if (this.queue.size === 0 && connection.renewAt > 0) return this.pool.release(connection)
    const now = this.clock()
    if (connection.renewAt <= now) return this.renew(connection)
    const { user } = connection
    const isNew = this.userOf !== null && user === null
    if (!this.queue.mayServe(now)) return isNew ? this.pool.keepUnused(connection) : this.pool.release(connection)
    if (user !== null && !this.queue.promote(user) && !this.queue.isOverLimit) return this.pool.release(connection)
    const { dueAt, since, n } = this.queue
    if (isNew) this.pool.assign(connection, this.userOf(n))
    this.queue.served()
    this.start(connection, dueAt, n, since, now)
  }

  /** Resends a request on a new connection. Returns false if its user has none, or nothing may be sent any more. */
  private resume(connection: SerialConnection): boolean {
    const now = performance.now()
    if (this.options.maySend?.(now) === false) {
      this.cancelUnfinished()
      return false
    }
    const { user } = connection
    const index = this.unfinished.findIndex(({ n }) => user === null || this.userOf!(n) === user)
    if (index < 0) return false
    const lost = this.unfinished.splice(index, 1)[0]!
    if (this.userOf !== null && user === null) this.pool.assign(connection, this.userOf(lost.n))
    const bytes = connection.resume(lost)
    this.pool.reschedule(connection, now)
    this.sink.resent?.(lost.dueAt, bytes, lost.n)
    return true
  }

  /** Fails requests that found no new connection before their deadline. */
  private expireUnfinished(now: number): void {
    const late = this.unfinished.filter(({ deadline }) => deadline <= now)
    if (late.length === 0) return
    this.unfinished.splice(0, Infinity, ...late, ...this.unfinished.filter(({ deadline }) => deadline > now))
    for (const _ of late) this.failStranded(NOT_RESENT, now)
  }

  private cancelUnfinished(): void {
    for (const { dueAt, sentAt, n } of this.unfinished.splice(0)) {
      this.inFlight--
      this.sink.cancelled(dueAt, sentAt, n)
    }
  }

  private hold(connection: SerialConnection, holder: Holder): void {
    this.pool.hold(connection)
    holder.opened({ close: () => this.pool.discard(connection) })
  }

  private renew(connection: SerialConnection): void {
    this.pool.discard(connection)
    this.queue.mayOpen()
  }

  private retire(connection: SerialConnection, now: number): void {
    this.pool.retire(connection, now)
    if (this.closed) this.pool.discard(connection)
    // A server without keep-alive often needs a process per connection, so unused ones would block other threads.
    if (connection.responses === 1) this.pool.closeUnused()
    this.queue.mayOpen()
  }

  /** The server has closed a connection during an exchange. */
  private noteClosed({ responses, received }: SerialConnection): void {
    if (responses > 0 && received === 0 && this.reuse === 'untried') this.reuse = 'fails'
  }

  private expired(connection: SerialConnection): void {
    if (connection.phase === 'connecting') {
      this.pool.discard(connection)
      this.queue.notOpenedInTime(connection.address)
    } else if (connection.phase === 'lingering' || connection.phase === 'idle') {
      // The connection stayed open until its deadline, so reusing connections is worth another try.
      if (this.reuse === 'fails') this.reuse = 'untried'
      this.outlivesAnswers ||= connection.hasAnswer === true
      this.pool.discard(connection)
    } else {
      const { response, wholeResponse } = this.queue.timeouts
      const timeout = connection.hasResponse ? wholeResponse : response
      this.broke(connection, performance.now(), connection.overdue?.(timeout) ?? timeout)
    }
  }

  private cancelExchange(connection: SerialConnection): void {
    this.collectors.reclaim(connection)
    this.inFlight--
    this.pool.discard(connection)
    this.sink.cancelled(connection.dueAt, connection.sentAt, connection.n)
  }
}
