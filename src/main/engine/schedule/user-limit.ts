import { wholeOf } from '../../../shared/task/scenarios/scenario-parts.ts'
import { RequestLimit } from './request-limit.ts'

/** Turns that have passed unused for at most this long are still given out, because threads wake up late, ms. */
const CATCH_UP_MS = 20
/** The limit has held the load back in a second if the users have waited for this share of their time. */
const HELD_SHARE = 0.05

/** Holds the virtual users of a thread back before their iterations, so that their node keeps its `--max-rate`. */
export class UserLimit {
  /** When the reserved turn comes, ms of the run. A thread reserves only one, so that all threads get theirs. */
  #turnMs: number | null = null
  #turns: RequestLimit | null = null
  #waiting = 0
  #sinceMs = 0
  /** Summed over all users. */
  #waitedMs = 0

  /** @param turns null if nothing of the node's rate is left. */
  share(turns: SharedArrayBuffer | null): this {
    this.#turns = turns === null ? null : new RequestLimit(turns)
    return this
  }

  /** When to ask again. */
  nextMs(nowMs: number): number {
    return this.#turnMs !== null && this.#turnMs > nowMs ? this.#turnMs : Infinity
  }

  /** Whether an iteration may start now. If so, its turn is used up. */
  admits(nowMs: number): boolean {
    if (this.#turns === null) return false
    this.#turnMs ??= nowMs - CATCH_UP_MS + this.#turns.reserve(process.hrtime.bigint() - BigInt(CATCH_UP_MS * 1e6))
    if (this.#turnMs > nowMs) return false
    this.#turnMs = null
    return true
  }

  noteWaiting(users: number, nowMs: number): void {
    this.#waitedMs += this.#waiting * (nowMs - this.#sinceMs)
    this.#waiting = users
    this.#sinceMs = nowMs
  }

  /** Whether the limit has held the load back. To be called once per second. */
  takeHeld(users: number): boolean {
    const isHeld = this.#waitedMs > HELD_SHARE * users * 1000
    this.#waitedMs = 0
    return isHeld
  }
}

const turnsOfRuns = new Map<string, WeakRef<RequestLimit>>()

/** The turns that all scenarios of a run share in this process, for as long as one of them refers to the result. */
export function turnsOfRun(runId: string): RequestLimit {
  for (const [id, turns] of turnsOfRuns) if (turns.deref() === undefined) turnsOfRuns.delete(id)
  const id = wholeOf(runId)?.id ?? runId
  const turns = turnsOfRuns.get(id)?.deref() ?? new RequestLimit()
  turnsOfRuns.set(id, new WeakRef(turns))
  return turns
}
