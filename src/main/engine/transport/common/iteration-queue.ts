import { msg } from '../../../../shared/messages/en/lanes.ts'
import { Connector } from './connector.ts'
import type { ConnectorOwner } from './connector.ts'
import type { Destination, Dial } from './dial.ts'
import { timeoutsOf } from './failure.ts'
import type { Failure, Timeouts } from './failure.ts'
import type { LaneSink, LaneOptions } from './lane.ts'
import type { Address } from './resolver.ts'
import type { LaneUser } from './user-connections.ts'
import { UserQueue } from './user-queue.ts'

/** What the queue needs of its lane. */
export interface IterationQueueOwner {
  /** Connections that are established and accept requests. */
  readonly open: number
  /** Iterations that lost their connection and are to be resent on a new one; they are not in the queue. */
  readonly stranded: number
  /** If a user's requests share one connection: the number of users that have stranded iterations. */
  readonly strandedUsers?: number
  /** Returns the user that sends an iteration; null if connections are shared. */
  readonly userOf: ((n: number) => LaneUser) | null
  /** Fails the first stranded iteration, because no connection can be opened for it. */
  failStranded(failure: Failure, now: number): void
  /** Starts opening a connection; the lane reports the outcome to the queue. */
  connect(dial: Dial, address: Address, now: number, deadline: number): void
}

/** The failure of a request that was to be resent and found no connection in time. */
export const NOT_RESENT: Failure = { kind: 'reset', message: msg('connection.closedNoOther') }

/**
 * Holds the iterations that wait for a connection, and opens connections for them. Used by every lane that manages its
 * own connections. Each waiting iteration has its own timeout, whose error says what the iteration was waiting for.
 */
export class IterationQueue implements ConnectorOwner {
  /** Iterations that one connection can carry at once. */
  perConnection = 1
  readonly timeouts: Timeouts
  readonly connector: Connector

  private readonly owner: IterationQueueOwner
  private readonly sink: LaneSink
  private readonly options: LaneOptions
  private readonly ring: DueRing | UserQueue
  /** The same as `ring` if users own their connections. */
  private readonly byUser: UserQueue | null
  /** Connections wanted in addition to those that iterations wait for. */
  private spare = 0
  private warmed: (() => void)[] = []

  constructor(owner: IterationQueueOwner, destination: Destination, options: LaneOptions, sink: LaneSink) {
    this.owner = owner
    this.sink = sink
    this.options = options
    this.byUser = owner.userOf === null ? null : new UserQueue(owner.userOf)
    this.ring = this.byUser ?? new DueRing()
    this.timeouts = timeoutsOf(options.timeoutMs)
    this.connector = new Connector(this, destination, options)
  }

  /** Number of waiting iterations. */
  get size(): number {
    return this.ring.size
  }

  /** Due time of the first iteration. */
  get dueAt(): number {
    return this.ring.dueAt
  }

  /** When the first iteration was given to the lane; its timeout counts from there. */
  get since(): number {
    return this.ring.since
  }

  /** Number of the first iteration. */
  get n(): number {
    return this.ring.n
  }

  add(dueAt: number, now: number, n: number): void {
    this.ring.push(dueAt, now, n)
    this.mayOpen()
  }

  /** True if the waiting iterations need more connections than the limit allows. */
  get isOverLimit(): boolean {
    return this.owner.open + this.needed > this.maxOpen
  }

  /** True if more connections are open than the limit allows, which falls when another thread or node takes load. */
  get hasSurplus(): boolean {
    return this.owner.open > this.maxOpen
  }

  /** Whether the limit keeps a user from getting a new connection. */
  mustShare(user: LaneUser): boolean {
    return this.isWaiting(user) && this.perConnection > 1
      ? this.isOverLimit
      : this.owner.open + this.needed >= this.maxOpen
  }

  isWaiting(user: LaneUser): boolean {
    return this.byUser?.has(user) === true
  }

  /** Users with the number of new connections that each needs. @param stranded numbers of the stranded iterations. */
  *waitingUsers(stranded: readonly number[]): Generator<[LaneUser, number]> {
    if (this.byUser === null) return
    const lost = Map.groupBy(stranded, this.owner.userOf!)
    for (const [user, { length }] of lost) yield [user, Math.ceil(length / this.perConnection)]
    for (const [user, { length }] of this.byUser.requests)
      yield [user, Math.ceil((length + (lost.get(user)?.length ?? 0)) / this.perConnection)]
  }

  /** Makes the oldest iteration of a user the first one. Returns false if none is waiting. */
  promote(user: LaneUser): boolean {
    return this.byUser?.promote(user) === true
  }

  /** Whether the first iteration may be sent now. If sending is no longer allowed, all are dropped. */
  mayServe(now: number): boolean {
    if (this.options.maySend?.(now) === false) this.dropAll()
    return this.ring.size > 0
  }

  /** Removes the first iteration, because it was sent. */
  served(): void {
    this.ring.drop()
  }

  warm(iterations: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.warmed.push(resolve)
    this.spare = Math.max(0, Math.min(this.connectionsFor(iterations), this.maxOpen) - this.owner.open)
    this.mayOpen()
    this.checkWarm()
    return promise
  }

  tick(now: number): void {
    while (this.ring.since + this.options.timeoutMs <= now) this.failOldest(now, this.whyWaiting())
    this.mayOpen()
    const { lookupFailure } = this.connector
    if (lookupFailure !== null && this.owner.open + this.connector.connecting === 0) this.unreachable(lookupFailure)
  }

  connect(dial: Dial, address: Address, now: number, deadline: number): void {
    // An attempt that outlasts requests with short timeouts would keep later requests from making a new one.
    const since = this.options.watchMs === undefined || this.owner.stranded > 0 ? Infinity : this.byUser?.lastSince
    this.owner.connect(dial, address, now, Math.min(deadline, (since ?? Infinity) + this.options.timeoutMs))
  }

  mayOpen(): void {
    const { open, stranded, strandedUsers = stranded } = this.owner
    // An iteration that lost its connection may get a new one even if the limit is lower by now.
    const wanted = Math.min(Math.max(this.maxOpen - open, this.connectionsFor(strandedUsers)), this.needed + this.spare)
    if (wanted > this.connector.connecting) this.connector.open(wanted)
  }

  /** A connection is established, and the lane already counts it as open. */
  opened(address: Address, connectMs: number, tlsMs: number): void {
    const dnsMs = this.connector.succeeded(address)
    if (this.ring.size === 0 && this.spare > 0) this.spare--
    this.sink.connected(dnsMs, connectMs, tlsMs, address.address)
  }

  /** To be called when the lane has started to use a new connection. */
  checkWarm(): void {
    const reached = this.spare === 0 || this.owner.open >= this.maxOpen
    if (!reached || this.connector.connecting > 0) return
    for (const resolve of this.warmed.splice(0)) resolve()
  }

  notOpened(address: Address, failure: Failure, error: NodeJS.ErrnoException | null): void {
    if (this.connector.failed(address, failure, error)) this.unreachable(failure)
    else this.mayOpen()
  }

  /** An attempt timed out. */
  notOpenedInTime(address: Address): void {
    this.notOpened(address, this.timeouts.connection, null)
  }

  /** The lane cancelled an attempt. */
  abandoned(): void {
    this.connector.abandoned()
  }

  /**
   * Handles a failed connection attempt by failing one waiting iteration. If no other connection is open or being
   * opened, all waiting iterations fail. A connect timeout fails none, because each iteration has its own timeout.
   */
  unreachable(failure: Failure): void {
    const hasNoConnection = this.owner.open + this.connector.connecting === 0
    const failures = failure.kind === 'connect-timeout' ? 0 : hasNoConnection ? this.ring.size + this.owner.stranded : 1
    this.spare = 0
    this.checkWarm()
    const now = performance.now()
    for (let i = 0; i < failures; i++) {
      if (this.owner.stranded > 0) this.owner.failStranded(failure, now)
      else if (this.ring.size > 0) this.failOldest(now, failure)
    }
    this.mayOpen()
  }

  /** Drops all waiting iterations. */
  dropAll(): void {
    for (; this.ring.size > 0; this.ring.drop()) this.sink.dropped(this.ring.dueAt, this.ring.n)
    this.spare = 0
    this.checkWarm()
  }

  /** No connection is opened after this call. */
  close(): void {
    this.connector.close()
  }

  /** Limit of open connections: enough to carry `maxConnections` iterations. */
  private get maxOpen(): number {
    return this.connectionsFor(this.options.maxConnections)
  }

  /** New connections that the waiting and the stranded iterations need. */
  private get needed(): number {
    const { stranded, strandedUsers = stranded } = this.owner
    if (this.byUser !== null && this.perConnection > 1) return this.byUser.users + strandedUsers
    return this.connectionsFor(this.ring.size + stranded)
  }

  /** Connections for so many concurrent iterations of different users. */
  private connectionsFor(iterations: number): number {
    return this.byUser === null ? Math.ceil(iterations / this.perConnection) : iterations
  }

  private failOldest(now: number, failure: Failure): void {
    const { dueAt, n } = this.ring
    this.ring.drop()
    this.sink.failed(dueAt, 0, now, failure.kind, failure.message, 0, n)
    this.sink.idle(now)
  }

  /** Returns what an iteration was waiting for when it timed out. */
  private whyWaiting(): Failure {
    if (this.owner.open > 0 && (this.byUser === null || this.isOverLimit)) return this.timeouts.freeConnection
    if (this.connector.resolving) return this.timeouts.lookup
    if (this.connector.connecting > 0) return this.timeouts.connection
    return this.connector.lastFailure ?? this.timeouts.connection
  }
}

/** Cells per entry; a power of two, so that an entry never wraps around the end of the ring. */
const WIDTH = 4

/**
 * The queue of iterations that wait for a connection: a ring buffer of (due time, time of queueing, iteration number),
 * times in `performance.now()` ms. It doubles when full; apart from that, adding and removing allocate nothing.
 */
export class DueRing {
  private cells = new Float64Array(256 * WIDTH)
  private head = 0
  private count = 0

  get size(): number {
    return this.count
  }

  push(dueAt: number, since: number, n: number): void {
    if (this.count * WIDTH === this.cells.length) this.grow()
    const at = (this.head + this.count * WIDTH) & (this.cells.length - 1)
    this.cells[at] = dueAt
    this.cells[at + 1] = since
    this.cells[at + 2] = n
    this.count++
  }

  /** Due time of the first iteration; NaN when empty. */
  get dueAt(): number {
    return this.count === 0 ? NaN : this.cells[this.head]!
  }

  /** When the first iteration was queued; NaN when empty. */
  get since(): number {
    return this.count === 0 ? NaN : this.cells[this.head + 1]!
  }

  /** Number of the first iteration; NaN when empty. */
  get n(): number {
    return this.count === 0 ? NaN : this.cells[this.head + 2]!
  }

  /** Removes the first iteration, if there is one. */
  drop(): void {
    if (this.count === 0) return
    this.head = (this.head + WIDTH) & (this.cells.length - 1)
    this.count--
  }

  private grow(): void {
    const larger = new Float64Array(this.cells.length * 2)
    larger.set(this.cells.subarray(this.head))
    larger.set(this.cells.subarray(0, this.head), this.cells.length - this.head)
    this.cells = larger
    this.head = 0
  }
}
