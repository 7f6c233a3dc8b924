import { ConnectionPool } from './connection-pool.ts'
import type { Pooled } from './connection-pool.ts'
import type { Destination, Dial } from './dial.ts'
import type { Failure } from './failure.ts'
import { IterationQueue } from './iteration-queue.ts'
import type { IterationQueueOwner } from './iteration-queue.ts'
import type { Lane, LaneOptions, LaneSink } from './lane.ts'
import type { Address } from './resolver.ts'
import { CollectorPool } from './response-collector.ts'
import type { ResponseCollector } from './response-collector.ts'
import { TlsSessions } from './tls-sessions.ts'
import type { LaneUser, UserLane } from './user-connections.ts'
import { maxAgeOf } from './connector.ts'

/** What the lane needs of a connection, apart from exchanges. */
interface LaneConnection extends Pooled {
  readonly address: Address
}

/**
 * What all lanes with their own connections have in common: a pool of connections, and a queue of iterations that wait
 * for one. Throws AppError `bad-input` for an unusable certificate.
 */
export abstract class PooledLane<C extends LaneConnection & { above: C | null; below: C | null }>
  implements Lane, IterationQueueOwner, UserLane
{
  inFlight = 0
  readonly userOf: ((n: number) => LaneUser<C>) | null

  protected readonly options: LaneOptions
  protected readonly maxAgeMs: number
  protected readonly sink: LaneSink
  protected readonly pool: ConnectionPool<C>
  protected readonly queue: IterationQueue
  protected readonly collectors: CollectorPool
  protected closed = false
  /** Time of the read being handled, reused for the first request that it triggers; 0 otherwise. */
  protected readAt = 0
  private readonly sessions: TlsSessions<C> | null

  constructor(destination: Destination, options: LaneOptions, sink: LaneSink) {
    this.options = options
    this.sink = sink
    const { connectionsOf, keepAlive, transport } = options
    const resumesTls = transport?.tlsResumption === true
    this.maxAgeMs = maxAgeOf(options)
    this.userOf = connectionsOf === undefined || !(keepAlive || resumesTls) ? null : (n) => connectionsOf(n).on(this)
    this.pool = new ConnectionPool(options.watchMs ?? options.timeoutMs)
    this.queue = new IterationQueue(this, destination, options, sink)
    this.collectors = new CollectorPool(options.maxBodyBytes)
    const sessions = resumesTls && destination.tls !== null ? new TlsSessions<C>(this.userOf === null) : null
    this.sessions = sessions
    if (sessions !== null) this.pool.onAssigned = (connection, user) => sessions.assigned(connection, user)
  }

  get queued(): number {
    return this.queue.size
  }

  get connections(): number {
    return this.pool.open + this.pool.held
  }

  get open(): number {
    return this.pool.open
  }

  abstract get stranded(): number

  send(dueAt: number, n = 0, spentMs = 0): boolean {
    if (this.closed || this.inFlight + this.queue.size >= this.options.maxInFlight) return false
    const now = this.clock()
    const connection = this.nextConnection(this.userOf === null ? null : this.userOf(n), now)
    if (connection !== null) this.start(connection, dueAt, n, now - spentMs, now)
    else this.queue.add(dueAt, now - spentMs, n)
    return true
  }

  warm(iterations: number): Promise<void> {
    return this.queue.warm(iterations)
  }

  abstract tick(now: number): void
  abstract cancel(): void
  abstract close(): void
  abstract disconnect(user: LaneUser<C>): void
  abstract failStranded(failure: Failure, now: number): void

  connect(dial: Dial, address: Address, now: number, deadline: number): void {
    const create = (withDial: Dial): C => this.newConnection(withDial, address, deadline)
    const resuming = this.sessions?.open(dial, this.queue.waitingUsers(this.strandedIterations()), create)
    this.pool.watch(resuming ?? create(dial), now)
  }

  notOpened(connection: C, failure: Failure, error: NodeJS.ErrnoException): void {
    this.pool.discard(connection)
    this.queue.notOpened(connection.address, failure, error)
  }

  collectorFor(status: number, n: number): ResponseCollector | null {
    return this.sink.wantsContent(status, n) ? this.collectors.acquire(this.sink.wantsBody?.(n), status) : null
  }

  protected abstract newConnection(dial: Dial, address: Address, deadline: number): C
  protected abstract strandedIterations(): number[]
  /** Removes and returns a connection that accepts another iteration. @param user null if connections are shared. */
  protected abstract nextConnection(user: LaneUser<C> | null, now: number): C | null
  /** @param since when the iteration was given to the lane; its timeout counts from there. */
  protected abstract start(connection: C, dueAt: number, n: number, since: number, now: number): void

  /** Counts a connection as open. If it has the TLS session of a user, it belongs to that user. */
  protected admit(connection: C): void {
    this.pool.open++
    const user = this.sessions?.userOf(connection) ?? null
    if (user !== null) this.pool.assign(connection, user)
  }

  /** Takes an idle connection of a user. If the limit allows no further connection, takes one of another user. */
  protected acquireFor(user: LaneUser<C>): C | null {
    return this.pool.acquireFor(user) ?? (this.queue.mustShare(user) ? this.pool.acquire() : null)
  }

  /** Returns the current time. The first request after a read uses the time of the read, which saves reading the clock. */
  protected clock(): number {
    const now = this.readAt
    this.readAt = 0
    return now === 0 || this.options.executesCode === true ? performance.now() : now
  }

  /** Cancels an attempt to connect. */
  protected abandon(connection: C): void {
    this.queue.abandoned()
    this.pool.discard(connection)
  }
}
