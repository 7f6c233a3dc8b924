import { SYSTEM_TIMERS, type Timers } from './pacer.ts'
import { RequestLimit } from './request-limit.ts'

/** Turns that have passed unused for at most this long are still given out, because threads wake up late, ms. */
const CATCH_UP_MS = 20
/** An arrival is dropped if its first request would wait for longer than this. */
const MAX_BACKLOG_MS = 1000

/** Sends the request that has waited, and returns false if that is no longer wanted. */
type Waiter = (waitedMs: number) => boolean

/**
 * Keeps the requests of a thread within the `--max-rate` of its node. Lanes take a turn before each request.
 * One that a connection repeats at once, to answer a challenge or because it was closed, delays the next ones instead.
 */
export class RequestTurns {
  /** Is called when nobody waits any more. */
  onFree: () => void = () => {}
  /** The number of requests that the thread has sent. */
  sent: () => number = () => 0
  /** Whether the lane asks for turns. If not, each iteration is one request, which gets its turn at its start. */
  readonly isOfLane: boolean
  readonly #timers: Timers
  readonly #waiting = new Map<Waiter, number>()
  /** Null if nothing of the node's rate is left, undefined without a limit. */
  #limit: RequestLimit | null | undefined
  /** When the reserved turn comes. A thread reserves only one, so that all threads get theirs. */
  #turnAt: number | null = null
  /** The number of requests that have had a turn, or were paid for. */
  #paid = 0
  #timer: unknown

  constructor(isOfLane: boolean, timers: Timers = SYSTEM_TIMERS) {
    this.isOfLane = isOfLane
    this.#timers = timers
  }

  get waiting(): number {
    return this.#waiting.size
  }

  share(turns: SharedArrayBuffer | null | undefined): void {
    if (this.#limit === undefined) this.#paid = this.sent()
    this.#limit = turns && new RequestLimit(turns)
    if (this.#waiting.size > 0) this.#release()
  }

  /** Whether a request may be sent at once. If not, it must {@link wait}. */
  take(): boolean {
    return this.#limit === undefined || (this.#waiting.size === 0 && this.#admits())
  }

  wait(waiter: Waiter): void {
    this.#waiting.set(waiter, this.#timers.now())
    if (this.#waiting.size === 1) this.#wakeLater()
  }

  /** Whether a virtual user may begin an iteration. Those that have begun go first. */
  admitsUser(): boolean {
    if (!this.isOfLane) return this.take()
    return this.#waiting.size === 0 && this.admitsArrival()
  }

  /** The time until {@link admitsUser} should be asked again, apart from {@link onFree}. */
  get userWaitMs(): number {
    const ms = (this.#turnAt ?? 0) - this.#timers.now()
    return this.isOfLane || ms <= 0 ? Infinity : ms
  }

  /** Whether an arrival may start. */
  admitsArrival(): boolean {
    if (!this.#limit) return this.#limit === undefined
    this.#settle()
    return this.#limit.backlogMs(this.#waiting.size) < MAX_BACKLOG_MS
  }

  close(): void {
    this.#timers.clear(this.#timer)
    this.#waiting.clear()
  }

  #admits(): boolean {
    if (!this.#limit) return this.#limit === undefined
    this.#settle()
    const now = this.#timers.now()
    this.#turnAt ??= now - CATCH_UP_MS + this.#limit.reserve(catchingUp())
    if (this.#turnAt > now) return false
    this.#turnAt = null
    this.#paid++
    return true
  }

  #settle(): void {
    const unpaid = this.sent() - this.#paid
    if (unpaid <= 0) return
    this.#limit!.reserve(catchingUp(), unpaid)
    this.#paid += unpaid
  }

  readonly #release = (): void => {
    let hasTurn = false
    for (const [waiter, since] of this.#waiting) {
      if (!(hasTurn ||= this.#admits())) return this.#wakeLater()
      this.#waiting.delete(waiter)
      hasTurn = !waiter(this.#timers.now() - since)
    }
    this.#paid -= Number(hasTurn)
    this.onFree()
  }

  /** Without any turns, only {@link share} lets them go on. */
  #wakeLater(): void {
    this.#timers.clear(this.#timer)
    if (this.#limit !== null) this.#timer = this.#timers.set(this.#release, (this.#turnAt ?? 0) - this.#timers.now())
  }
}

/** The turns for a setup or a teardown, which has the whole rate of its node. */
export function turnsOfLifecycle(maxRate: number | null = null): RequestTurns | undefined {
  if (maxRate === null) return undefined
  const turns = new RequestTurns(true)
  turns.share(new RequestLimit().setRate(maxRate).buffer)
  return turns
}

function catchingUp(): bigint {
  return process.hrtime.bigint() - BigInt(CATCH_UP_MS * 1e6)
}
