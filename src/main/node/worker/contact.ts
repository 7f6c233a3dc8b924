import { OWN_PAUSE_MS, type Timings } from '../../../shared/cluster/timings.ts'

/**
 * The clocks by which a node measures how long it has been out of contact, ms. It needs three, because each can fail:
 * the monotonic clock may stop while a laptop sleeps, the wall clock can be set, and reading the uptime is slow.
 */
export interface Clocks {
  /** Steady clock, ms since the epoch. Engines use it. */
  now: () => number
  monotonic: () => number
  wall: () => number
  /** Time since the machine was started, including sleep. */
  uptime: () => number
}

/** All clocks at the time when a heartbeat was sent. */
export interface Reading {
  now: number
  monotonic: number
  wall: number
  uptime: number
}

/** If the uptime has advanced by this much more than the monotonic clock, the machine has slept, ms. */
const MIN_SLEEP_MS = 1000

/**
 * Tracks the node's contact with the cluster, which gives it a lease to send load. Load may be sent only if the last
 * answered heartbeat was sent less than `runLeaseMs` ago, by every clock. So after a longer silence the node's work can
 * be given to others without being sent twice.
 */
export class Contact {
  readonly #clocks: Clocks
  readonly #leaseMs: number
  #last: Reading
  /** The last reading with an uptime. Uptime is read as rarely as possible. */
  #seen: Reading
  #revoked = false

  constructor(clocks: Clocks, { runLeaseMs }: Pick<Timings, 'runLeaseMs'>) {
    this.#clocks = clocks
    this.#leaseMs = runLeaseMs
    this.#last = this.#seen = this.#read()
  }

  /** False if contact cannot be lost. */
  get isLimited(): boolean {
    return this.#leaseMs !== Infinity
  }

  /** Reads the clocks. To be called before a heartbeat is sent. */
  mark(): Reading {
    const { now, monotonic, wall } = this.#clocks
    // An older uptime can only end the lease sooner, so it is safe.
    return { now: now(), monotonic: monotonic(), wall: wall(), uptime: this.#seen.uptime }
  }

  /** Whether a reply to a request sent at that time is recent enough to rely on. */
  isFresh(sent: Pick<Reading, 'monotonic'>): boolean {
    return this.#clocks.monotonic() - sent.monotonic <= OWN_PAUSE_MS
  }

  /** Renews the lease from the time when the answered heartbeat was sent. */
  renew(sent: Reading): void {
    this.#last = sent
    this.#revoked = false
  }

  /** Ends the lease at once, because the machine is about to sleep or has slept. */
  revoke(): void {
    this.#revoked = true
  }

  /** Until when load may be sent, by the steady clock. */
  get untilMs(): number {
    return this.#revoked ? 0 : this.#last.now + this.#leaseMs
  }

  /** Checks whether the lease has ended and whether the machine has slept. Called a few times a second. */
  checkClocks(): { isOver: boolean; slept: boolean } {
    const before = this.#seen
    this.#seen = this.#read()
    const slept = this.#seen.uptime - before.uptime - (this.#seen.monotonic - before.monotonic) > MIN_SLEEP_MS
    return { isOver: this.isOver, slept }
  }

  get isOver(): boolean {
    if (!this.isLimited) return false
    const { monotonic, wall } = this.#clocks
    const { uptime } = this.#seen
    const end = this.#leaseMs
    return (
      this.#revoked ||
      monotonic() >= this.#last.monotonic + end ||
      wall() >= this.#last.wall + end ||
      uptime >= this.#last.uptime + end
    )
  }

  #read(): Reading {
    const { now, monotonic, wall, uptime } = this.#clocks
    return { now: now(), monotonic: monotonic(), wall: wall(), uptime: this.#leaseMs === Infinity ? 0 : uptime() }
  }
}

/** A heartbeat that was answered. Times are of this node's monotonic clock, ms. */
export interface AnsweredHeartbeat {
  askedAt: number
  at: number
  /** The heartbeat's number, and the previous number that the cluster state had stored (null if unknown). */
  beat: number
  previousBeat: number | null
  /** False if the reply took too long, or the cluster's clock was set meanwhile. */
  isSteady: boolean
}

/**
 * Measures how long this node has had no connection problems: no heartbeat was late or lost, and the cluster's clock
 * did not change. A new master counts the silence of other nodes only within this period. Otherwise an outage of Redis,
 * or a loss of its data, would make healthy nodes look dead.
 */
export class UnbrokenContact {
  readonly #gapMs: number
  /** Monotonic ms; null: the contact was broken. */
  #since: number | null = null
  #askedAt = -Infinity
  #beat = 0

  constructor({ heartbeatMs }: Pick<Timings, 'heartbeatMs'>) {
    this.#gapMs = heartbeatMs + OWN_PAUSE_MS
  }

  record({ askedAt, at, beat, previousBeat, isSteady }: AnsweredHeartbeat): void {
    const isUnbroken = isSteady && (previousBeat ?? Infinity) >= this.#beat && askedAt - this.#askedAt <= this.#gapMs
    if (!isUnbroken) this.#since = null
    if (isSteady) this.#since ??= at
    this.#askedAt = askedAt
    this.#beat = beat
  }

  /** Call this after the machine has slept, because it was out of contact for an unknown time. */
  break(): void {
    this.#since = null
  }

  durationMs(at: number): number {
    return this.#since === null || at - this.#askedAt > this.#gapMs ? 0 : at - this.#since
  }
}

interface Measured {
  offsetMs: number
  errorMs: number
}

/** If two measurements differ by more than their errors plus this, the cluster's clock was set, ms. */
const STEP_MS = 100

/** How far the cluster's clock is ahead of this machine's, from the heartbeats' round trips (Cristian's algorithm). */
export class ClockOffset {
  readonly #samples: Measured[] = []
  readonly #kept: number
  /** The last known value, used until there is a new measurement. */
  #last: Measured = { offsetMs: 0, errorMs: 0 }

  constructor(kept = 16) {
    this.#kept = kept
  }

  /**
   * Adds a measurement. `sentAt` and `receivedAt` are by this machine's clock, and `clusterNow` is the cluster's time
   * in the reply, all in ms. Returns how far the cluster's clock has jumped; 0 if it has not.
   */
  add(sentAt: number, clusterNow: number, receivedAt: number): number {
    const sample = { offsetMs: clusterNow - (sentAt + receivedAt) / 2, errorMs: (receivedAt - sentAt) / 2 }
    const step = this.#samples.length === 0 ? 0 : sample.offsetMs - this.best.offsetMs
    const isStep = Math.abs(step) > sample.errorMs + this.best.errorMs + STEP_MS
    if (isStep) this.reset()
    this.#samples.push(sample)
    if (this.#samples.length > this.#kept) this.#samples.shift()
    return isStep ? step : 0
  }

  /** Discards all measurements after a clock jumped. */
  reset(): void {
    this.#last = this.best
    this.#samples.length = 0
  }

  /** The measurement with the shortest recent round trip, which has the smallest error. */
  get best(): Measured {
    return this.#samples.reduce(
      (best, sample) => (sample.errorMs < best.errorMs ? sample : best),
      this.#samples[0] ?? this.#last,
    )
  }
}
