import { cumulative, instantOf, type LoadProfile } from '../../../shared/task/load/load.ts'
import { profileOfLimit, type LimitPart } from '../../../shared/task/steps/rate-limits.ts'
import type { RateLimit } from '../../../shared/task/task.ts'

/** While the rate is 0, any position beyond the present one lies where the rate goes on. */
const JUST_AFTER = 1e-9

/**
 * When the users of one node may pass a limit. Times are ms since the start of the load. Turns are counted as positions
 * in the whole limit: a node with a third of it moves on by 3 with each user.
 */
export class RateSchedule {
  readonly #profile: LoadProfile
  readonly #mode: NonNullable<RateLimit['mode']>
  #part: LimitPart = { size: 1, rank: 0 }
  /** The position of the next turn; null before the first, and while the node has no part. */
  #next: number | null = null
  /** Others have had its turns, so there are none to make up. */
  #wasClosed = false
  #awaitedUntilMs = 0

  constructor(limit: RateLimit) {
    this.#profile = profileOfLimit(limit)
    this.#mode = limit.per === 'user' ? 'equal-parts' : (limit.mode ?? 'steady')
  }

  /** Otherwise each user learns its time at once, whoever comes after it. */
  get hasQueue(): boolean {
    return this.#mode === 'steady' || this.#mode === 'catch-up'
  }

  get isOpen(): boolean {
    return this.#part.size > 0
  }

  setPart(part: LimitPart): void {
    // What is left of the present interval shrinks or grows with the part.
    if (this.#next !== null && part.size > 0 && this.#mode !== 'catch-up')
      this.#next += 1 / part.size - 1 / this.#part.size
    if (part.size === 0) [this.#next, this.#wasClosed] = [null, true]
    this.#part = part
  }

  /**
   * When the next turn is, without taking it. Infinity after the last stage.
   * @param sinceMs the turns before this time were those of other nodes.
   */
  nextTurn(nowMs: number, sinceMs: number): number {
    return this.#timeOf(this.#position(nowMs, sinceMs), nowMs)
  }

  /**
   * Takes a turn, and returns when the user passes.
   * @param awayMs the time since it has last passed; null if it never has.
   * @param users how many are active on this node.
   */
  take(nowMs: number, sinceMs: number, awayMs: number | null, users = 1): number {
    if (this.#mode === 'equal-parts') {
      const last = awayMs === null ? -Infinity : cumulative(this.#profile, nowMs - awayMs)
      const now = cumulative(this.#profile, nowMs)
      return this.#timeOf(Math.max(now, last + Math.max(1, users) / this.#part.size), nowMs)
    }
    const position = this.#position(nowMs, sinceMs)
    this.#next = position + 1 / this.#part.size
    const turnMs = this.#timeOf(position, nowMs)
    return this.#mode === 'lenient' && turnMs < Infinity ? Math.max(nowMs, turnMs - (awayMs ?? Infinity)) : turnMs
  }

  /** The turns of the whole limit during a wait, without those of earlier waits. */
  awaitedTurns(fromMs: number, toMs: number): number {
    const sinceMs = Math.max(fromMs, this.#awaitedUntilMs)
    // With equal parts, users wait for their own turns, also on one machine.
    if (toMs <= sinceMs || this.#mode === 'equal-parts') return 0
    this.#awaitedUntilMs = toMs
    return cumulative(this.#profile, toMs) - cumulative(this.#profile, sinceMs)
  }

  #position(nowMs: number, sinceMs: number): number {
    const catchesUp = this.#mode === 'catch-up'
    this.#next ??= cumulative(this.#profile, catchesUp && !this.#wasClosed ? sinceMs : nowMs) + this.#part.rank
    return catchesUp ? this.#next : Math.max(this.#next, cumulative(this.#profile, nowMs))
  }

  #timeOf(position: number, nowMs: number): number {
    return Math.max(nowMs, instantOf(this.#profile, position * (1 + 1e-15) + JUST_AFTER))
  }
}
