import { parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import { RequestLimit } from './request-limit.ts'
import type { RequestTurns } from './request-turns.ts'

/** The limit has held the load back in a second if the users have waited for this share of their time. */
const HELD_SHARE = 0.05

/** Holds the virtual users of a thread back before their iterations, so that their node keeps its `--max-rate`. */
export class UserLimit {
  readonly #turns: RequestTurns
  #waiting = 0
  #sinceMs = 0
  /** Summed over all users. */
  #waitedMs = 0

  constructor(turns: RequestTurns) {
    this.#turns = turns
  }

  /** When to ask again. */
  nextMs(nowMs: number): number {
    return nowMs + this.#turns.userWaitMs
  }

  /** Whether an iteration may start now. */
  admits(): boolean {
    return this.#turns.admitsUser()
  }

  /** @param users those that are free. Others wait within their iteration. */
  noteWaiting(users: number, nowMs: number): void {
    this.#waitedMs += this.#waiting * (nowMs - this.#sinceMs)
    this.#waiting = users + this.#turns.waiting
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

/** The turns that the scenarios of a run with virtual users share in this process, for as long as one of them refers to the result. */
export function turnsOfRun(runId: string): RequestLimit {
  for (const [id, turns] of turnsOfRuns) if (turns.deref() === undefined) turnsOfRuns.delete(id)
  const id = parentOfPart(runId)?.id ?? runId
  const turns = turnsOfRuns.get(id)?.deref() ?? new RequestLimit()
  turnsOfRuns.set(id, new WeakRef(turns))
  return turns
}
