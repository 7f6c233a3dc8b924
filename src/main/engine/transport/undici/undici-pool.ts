import type { Origin } from '../common/compiled-request.ts'
import { ConnectBudget, renewalAt } from '../common/connector.ts'
import { secureContextOf } from '../common/dial.ts'
import { LaneFailure } from '../common/failure.ts'
import type { LaneOptions } from '../common/lane.ts'
import { UndiciConnection, STREAMS_PER_CONNECTION } from './undici-connection.ts'
import { SocketOpener } from './undici-socket.ts'
import type { SocketTarget, OpenTimings } from './undici-socket.ts'

/**
 * Connections to one origin. The one used last is used first, so that the server may close the others for being idle,
 * as with a real client. They are opened only when exchanges wait, within the limits per turn of the event loop and in
 * total. Exchanges are served in order.
 */
export class UndiciPool {
  readonly #origin: Origin
  readonly #options: LaneOptions
  readonly #opener: SocketOpener
  readonly #budget: ConnectBudget
  readonly #open = new Set<UndiciConnection>()
  /** Connections that accept another exchange; the last one is used first. */
  readonly #free: UndiciConnection[] = []
  readonly #queue = new ExchangeQueue()
  /** Exchanges that need a new connection. */
  readonly #queueForNew = new ExchangeQueue()
  #active = 0
  #turn: NodeJS.Immediate | null = null
  #isClosed = false

  constructor(
    target: Omit<SocketTarget, 'secureContext'>,
    options: LaneOptions,
    connected: (timings: OpenTimings) => void,
  ) {
    const { origin } = target
    this.#origin = origin
    this.#options = options
    this.#opener = new SocketOpener(
      { ...target, secureContext: origin.tls === null ? null : secureContextOf(origin) },
      options.timeoutMs,
      connected,
    )
    this.#budget = new ConnectBudget(options.connectsPerTurn)
  }

  get connections(): number {
    return this.#open.size
  }

  assign(waiting: Waiting): void {
    const connection = this.#queue.first === undefined ? this.#freeConnection() : null
    if (connection !== null) return this.#begin(waiting, connection)
    this.#queue.push(waiting)
    this.#grow()
  }

  /** For an exchange whose connection was closed: the server may close other reused connections as well. */
  assignNew(waiting: Waiting): void {
    this.#queueForNew.push(waiting)
    this.#grow()
  }

  /** An exchange is over. Closes its connection or makes it available again. */
  release(connection: UndiciConnection): void {
    this.#active -= 1
    connection.active -= 1
    connection.wasIdle = true
    this.#offer(connection)
    this.#next()
  }

  /** Opens connections in advance; resolves when all are open or have failed. */
  async warm(connections: number): Promise<void> {
    const wanted = Math.min(Math.ceil(connections / this.#capacity), this.#maxOpen)
    const opener = async (): Promise<void> => {
      while (this.#open.size + this.#opener.size < wanted && (await this.#openOne())) continue
    }
    await Promise.all(Array.from({ length: this.#options.connectsPerTurn }, opener))
  }

  /** An exchange timed out while waiting: cancels the oldest attempt to connect, unless others still need it. */
  abortStalled(): void {
    if (this.#opener.size > this.#queue.length) this.#opener.abortOldest()
  }

  /** Opens connections that were delayed by a pause after failures. */
  tick(): void {
    this.#grow()
  }

  /** Drops all waiting exchanges and stops connecting; open connections stay. */
  clear(): void {
    this.#queue.clear()
    this.#queueForNew.clear()
    this.#opener.abortAll()
  }

  /** Closes idle connections now, and the others when they become idle. */
  close(): void {
    this.#isClosed = true
    this.clear()
    for (const connection of [...this.#open]) if (connection.active === 0) this.#drop(connection)
  }

  get #capacity(): number {
    return this.#origin.http2 ? STREAMS_PER_CONNECTION : 1
  }

  /** `maxConnections` limits concurrent exchanges; with HTTP/2 many of them share a connection. */
  get #maxOpen(): number {
    return Math.ceil(this.#options.maxConnections / this.#capacity)
  }

  #begin(waiting: Waiting, connection: UndiciConnection): void {
    this.#active += 1
    connection.active += 1
    this.#offer(connection)
    waiting.begin(connection)
  }

  /** Removes and returns the connection that was used last and accepts another exchange. */
  #freeConnection(): UndiciConnection | null {
    if (this.#active >= this.#options.maxConnections) return null
    for (let connection = this.#free.pop(); connection !== undefined; connection = this.#free.pop()) {
      connection.isOffered = false
      if (connection.isOpen) return connection
      if (connection.active === 0) this.#drop(connection)
    }
    return null
  }

  /**
   * Makes a connection available if it accepts another exchange. A connection that cannot be used again is closed once it
   * is idle. Both are decided here, because the connection can become too old between two checks.
   */
  #offer(connection: UndiciConnection): void {
    if (!connection.isOpen || this.#isClosed) return connection.active === 0 ? this.#drop(connection) : undefined
    if (connection.isOffered || connection.active >= this.#capacity) return
    connection.isOffered = true
    this.#free.push(connection)
  }

  #next(): void {
    for (let { first } = this.#queue; first !== undefined; { first } = this.#queue) {
      if (this.#options.maySend?.(performance.now()) === false) {
        this.#queue.drop()
        first.cancel()
        continue
      }
      const connection = this.#freeConnection()
      if (connection === null) return this.#grow()
      this.#queue.drop()
      this.#begin(first, connection)
    }
  }

  #grow(): void {
    if (this.#isClosed) return
    const wanted = Math.ceil((this.#queue.length + this.#queueForNew.length) / this.#capacity)
    // An exchange that lost its connection may get a new one even if the limit is lower by now.
    const most = Math.max(this.#maxOpen - this.#open.size, Math.ceil(this.#queueForNew.length / this.#capacity))
    while (this.#opener.size < Math.min(wanted, most)) {
      if (!this.#budget.allows(performance.now(), this.#opener.size)) return
      this.#budget.use()
      this.#turn ??= setImmediate(() => this.#newTurn())
      void this.#openOne()
    }
  }

  #newTurn(): void {
    this.#turn = null
    this.#budget.refill()
    this.#grow()
  }

  /** Returns true on success. */
  async #openOne(): Promise<boolean> {
    try {
      const socket = await this.#opener.open()
      const connection = new UndiciConnection(
        this.#origin,
        socket,
        () => this.#opener.open(),
        (gone) => this.#gone(gone),
      )
      connection.renewAt = renewalAt(this.#options, performance.now())
      this.#budget.succeeded()
      this.#open.add(connection)
      if (this.#isClosed) this.#drop(connection)
      else this.#putToUse(connection)
      return true
    } catch (error) {
      this.#fail(error as Error)
      return false
    } finally {
      this.#next()
    }
  }

  #putToUse(connection: UndiciConnection): void {
    const { first } = this.#queueForNew
    if (first === undefined) return this.#offer(connection)
    this.#queueForNew.drop()
    if (this.#options.maySend?.(performance.now()) !== false) return this.#begin(first, connection)
    first.cancel()
    this.#offer(connection)
  }

  /**
   * Each failed attempt fails the exchange that has waited longest. If it was the last attempt and nothing is open, all
   * fail. A connect timeout fails none, because each exchange has its own timeout.
   */
  #fail(error: Error): void {
    this.#budget.failed(performance.now())
    if (error instanceof LaneFailure && error.kind === 'connect-timeout') return
    const hopeless = this.#open.size + this.#opener.size === 0
    for (let left = hopeless ? this.#queue.length + this.#queueForNew.length : 1; left > 0; left--) {
      const line = this.#queueForNew.first === undefined ? this.#queue : this.#queueForNew
      const { first } = line
      if (first === undefined) return
      line.drop()
      first.unreachable(error)
    }
  }

  /**
   * The socket of a connection has closed. If a request is on it, undici decides whether that fails or is sent again.
   */
  #gone(connection: UndiciConnection): void {
    if (connection.active === 0) this.#drop(connection)
  }

  #drop(connection: UndiciConnection): void {
    this.#open.delete(connection)
    const index = this.#free.indexOf(connection)
    if (index >= 0) this.#free.splice(index, 1)
    connection.destroy()
  }
}

/** An exchange that waits for a connection. */
export interface Waiting {
  /** True when it needs no connection any more: it timed out or was cancelled. */
  readonly isOver: boolean
  begin(connection: UndiciConnection): void
  /** No connection could be opened for it. */
  unreachable(error: Error): void
  /** Sending is no longer allowed. */
  cancel(): void
}

/** Exchanges that wait for a connection, in order. Those that have ended meanwhile are skipped. */
class ExchangeQueue {
  #line: Waiting[] = []
  #front = 0

  /** The first exchange that still waits. */
  get first(): Waiting | undefined {
    while (this.#line[this.#front]?.isOver === true) this.#front += 1
    return this.#line[this.#front]
  }

  /** An upper limit: ended exchanges behind the first waiting one are still counted. */
  get length(): number {
    return this.first === undefined ? 0 : this.#line.length - this.#front
  }

  push(waiting: Waiting): void {
    this.#line.push(waiting)
  }

  /** Removes the first exchange. The array is shortened only now and then, because each time would copy it. */
  drop(): void {
    this.#front += 1
    if (this.#front < this.#line.length && this.#front < 1024) return
    this.#line = this.#line.slice(this.#front)
    this.#front = 0
  }

  clear(): void {
    this.#line = []
    this.#front = 0
  }
}
