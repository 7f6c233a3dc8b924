import { TimeoutWheel } from './timeout-wheel.ts'
import type { Watched } from './timeout-wheel.ts'
import type { LaneUser } from './user-connections.ts'

/** How long to wait for a server to close an unused connection, and for how many connections at once. */
const LINGER_MS = 1_000
const MAX_LINGERING = 256

/**
 * `draining`: finishes its current requests and accepts no new ones. `lingering`: unused, waits for the server to
 * close. `held`: carries a stream for its `Holder`, and nothing else.
 */
export type Phase = 'connecting' | 'idle' | 'busy' | 'draining' | 'lingering' | 'held' | 'closed'

/** What the pool needs of a connection. */
export interface Pooled extends Stackable, Watched {
  phase: Phase
  /** The virtual user that owns it; null if it is shared or unused. Set by the pool. */
  user: LaneUser | null
  /** The server has closed its side. */
  readonly ended: boolean
  /** Waits until `until` for the server to close the connection. */
  linger(until: number): void
  /** Closes the socket; no callbacks follow. */
  destroy(): void
}

/** Tracks every connection of a lane in exactly one state, see {@link Phase}. */
export class ConnectionPool<C extends Pooled & { above: C | null; below: C | null }> {
  /** Connections that are established and accept requests. */
  open = 0
  held = 0
  onAssigned: ((connection: C, user: LaneUser<C>) => void) | null = null

  private readonly timeoutMs: number
  private readonly idle = new IdleStack<C>()
  /**
   * Idle connections that have not carried a request yet, oldest first. A server that serves one connection at a time,
   * such as gunicorn, waits for a request on the oldest one before it looks at the others.
   */
  private readonly unused = new Set<C>()
  private readonly wheel: TimeoutWheel<C>
  private lingering = 0

  constructor(timeoutMs: number) {
    this.timeoutMs = timeoutMs
    this.wheel = new TimeoutWheel(timeoutMs, performance.now())
  }

  /** Adds a connection that is being opened. */
  watch(connection: C, now: number): void {
    this.wheel.add(connection, now)
  }

  /** To be called when the deadline of a connection was moved to an earlier time. */
  reschedule(connection: C, now: number): void {
    this.wheel.reschedule(connection, now)
  }

  /** Passes every connection whose deadline has passed to `expire`. */
  sweep(now: number, expire: (connection: C) => void): void {
    this.wheel.sweep(now, expire)
  }

  /** Returns the idle connection that was used last, or else the oldest unused one. */
  acquire(): C | null {
    return this.idle.pop() ?? this.takeUnused()
  }

  /** Returns the idle connection that has waited longest, so that all get the same load. */
  acquireInTurn(): C | null {
    return this.idle.shift()
  }

  /** Returns an idle connection of a user, or else an unused one, which then belongs to this user. */
  acquireFor(user: LaneUser<C>): C | null {
    for (const own of user.connections) if (this.idle.remove(own)) return own
    const unused = this.takeUnused()
    if (unused !== null) this.assign(unused, user)
    return unused
  }

  assign(connection: C, user: LaneUser<C>): void {
    connection.user = user
    // Unlike push(), concat() reserves no room for more, which adds up with many users.
    user.connections = user.connections.concat(connection)
    this.onAssigned?.(connection, user)
  }

  private takeUnused(): C | null {
    if (this.unused.size === 0) return null
    const oldest = this.unused.values().next().value!
    this.unused.delete(oldest)
    return oldest
  }

  /** Adds a new connection that no iteration is waiting for. */
  keepUnused(connection: C): void {
    this.unused.add(connection)
  }

  closeUnused(): void {
    for (const connection of this.unused) this.discard(connection)
  }

  release(connection: C): void {
    this.idle.push(connection)
  }

  /** Stops new requests on a connection; those in flight may finish. */
  withdraw(connection: C): void {
    if (connection.phase === 'idle' && !this.unused.delete(connection)) this.idle.remove(connection)
    if (connection.phase === 'idle' || connection.phase === 'busy') this.open--
    connection.phase = 'draining'
    const { user } = connection
    if (user !== null) user.connections = user.connections.filter((other) => other !== connection)
  }

  /**
   * Stops using a connection after its last response, and waits for the server to close it. The side that closes first
   * keeps the port in TIME_WAIT. If we closed first, local ports would run out at about 470 connections a second.
   */
  retire(connection: C, now: number, lingerMs: number = LINGER_MS): void {
    this.withdraw(connection)
    this.lingering++
    connection.linger(now + Math.min(lingerMs, this.timeoutMs))
    if (connection.ended || this.lingering > MAX_LINGERING) this.discard(connection)
    else this.wheel.reschedule(connection, now)
  }

  /** A held connection counts for no limit, and has no deadline. */
  hold(connection: C): void {
    this.withdraw(connection)
    this.held++
    connection.phase = 'held'
    connection.deadline = Infinity
  }

  /** Closes a connection in any state. */
  discard(connection: C): void {
    if (connection.phase === 'held') this.held--
    if (connection.phase === 'lingering') this.lingering--
    if (connection.phase !== 'connecting') this.withdraw(connection)
    this.wheel.remove(connection)
    connection.destroy()
  }

  /** Every connection, in no particular order. */
  all(): C[] {
    return this.wheel.items()
  }
}

/** Something that an {@link IdleStack} can hold; the links belong to the stack. */
export interface Stackable {
  above: this | null
  below: this | null
}

/**
 * Idle connections, last in first out. This keeps few connections in use; the server may close the others. The links
 * are fields of the connections, so that adding and removing need no memory and no search.
 */
export class IdleStack<T extends Stackable & { above: T | null; below: T | null }> {
  private top: T | null = null
  private bottom: T | null = null
  private count = 0

  get size(): number {
    return this.count
  }

  push(item: T): void {
    item.below = this.top
    if (this.top !== null) this.top.above = item
    else this.bottom = item
    this.top = item
    this.count++
  }

  pop(): T | null {
    const item = this.top
    if (item !== null) this.remove(item)
    return item
  }

  /** Removes and returns the oldest item. */
  shift(): T | null {
    const item = this.bottom
    if (item !== null) this.remove(item)
    return item
  }

  /** Removes an item. Returns false if it was not on the stack. */
  remove(item: T): boolean {
    if (item.above === null && this.top !== item) return false
    if (item.above === null) this.top = item.below
    else item.above.below = item.below
    if (item.below !== null) item.below.above = item.above
    else this.bottom = item.above
    item.above = null
    item.below = null
    this.count--
    return true
  }
}
