import { cumulative, instantOf, type LoadProfile } from '../../../shared/task/load/load.ts'
import { profileOfLimit, WHOLE_LIMIT, type LimitPart } from '../../../shared/task/steps/rate-limits.ts'
import type { RateLimit } from '../../../shared/task/task.ts'

/** While the rate is 0, any position beyond the present one lies where the rate goes on. */
const JUST_AFTER = 1e-9

/**
 * When the users of one node may pass a limit, if the node decides that by itself. Times are ms since the start of the
 * load. Turns are counted as positions in the whole limit: a node with a third of it moves on by 3 with each user.
 */
export class RateSchedule {
  readonly mode: NonNullable<RateLimit['mode']>
  readonly #profile: LoadProfile
  #part: LimitPart = WHOLE_LIMIT
  /** The position of the last turn that is known to be taken, here or in the cluster, plus one; null before the first. */
  #free: number | null = null
  /** The turns of other nodes between that position and the next turn of this node. */
  #others = 0

  constructor(limit: RateLimit) {
    this.#profile = profileOfLimit(limit)
    this.mode = limit.per === 'user' ? 'equal-parts' : (limit.mode ?? 'steady')
  }

  get size(): number {
    return this.#part.size
  }

  get scale(): number {
    return this.#part.scale
  }

  setPart(part: LimitPart): void {
    // What is left of the present interval shrinks or grows with the limit.
    if (this.#free !== null && this.mode !== 'catch-up') this.#free += 1 / part.scale - 1 / this.#part.scale
    this.#part = part
  }

  /** Notes that the turns before this position are taken. @param rank so many nodes have a turn before this one. */
  continueAt(position: number, rank = 0): void {
    this.#free = Math.max(this.#free ?? 0, position)
    this.#others = rank
  }

  /** The first position that no known user has taken, and that has not expired. */
  firstFree(nowMs: number): number {
    return Math.max(this.#free ?? 0, this.mode === 'catch-up' ? 0 : this.positionAt(nowMs))
  }

  positionAt(ms: number): number {
    return cumulative(this.#profile, ms)
  }

  turnsWithin(nowMs: number, ms: number): number {
    return (this.positionAt(nowMs + ms) - this.positionAt(nowMs)) * this.scale
  }

  /** Infinity after the last stage. */
  timeOf(position: number): number {
    return instantOf(this.#profile, position * (1 + 1e-15) + JUST_AFTER)
  }

  /**
   * When the next turn is, without taking it.
   * @param sinceMs the turns before this time were those of other nodes.
   */
  nextTurn(nowMs: number, sinceMs: number): number {
    return Math.max(nowMs, this.timeOf(this.#position(nowMs, sinceMs)))
  }

  /** @param size the fraction of the limit that the node may use. */
  useTurn(nowMs: number, sinceMs: number, size: number): void {
    this.#free = this.#position(nowMs, sinceMs) + 1 / this.scale
    this.#others = 1 / size - 1
  }

  /**
   * When a user passes who has an equal part of the limit.
   * @param awayMs the time since it has last passed; null if it never has.
   * @param users how many are active on this node.
   */
  ownTurn(nowMs: number, awayMs: number | null, users = 1): number {
    const last = awayMs === null ? -Infinity : this.positionAt(nowMs - awayMs)
    const position = Math.max(this.positionAt(nowMs), last + Math.max(1, users) / (this.size * this.scale))
    return Math.max(nowMs, this.timeOf(position))
  }

  #position(nowMs: number, sinceMs: number): number {
    const next = (this.#free ?? this.positionAt(sinceMs)) + this.#others / this.scale
    return this.mode === 'catch-up' ? next : Math.max(next, this.positionAt(nowMs))
  }
}
