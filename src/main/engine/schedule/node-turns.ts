import type { Share } from '../../../shared/cluster/cluster.ts'
import { initialProgress, progressOf, userCount, usersOfShare } from '../../../shared/cluster/user-progress.ts'
import type { UserRange } from '../../../shared/cluster/user-progress.ts'
import type { UserProgress } from '../../../shared/results/sample.ts'
import { plannedIterations, plannedUserCount, type ClosedLoad } from '../../../shared/task/load/load.ts'

/**
 * The threads of a node take the numbers of their iterations from one counter, so they use the same numbers and rows as a
 * single thread, however unequal their users are. When the share of the node changes, the counter is closed, and each thread
 * goes on with the turns of its own users.
 */

/** What all threads of a run get. */
export interface NodeCounter {
  memory: SharedArrayBuffer
  /** That of the node at the start. */
  share: Share
}

/** The first cell holds the count, and this bit once the warm-up is over. A closed counter holds the complement. */
const WARMED_UP = 2 ** 30
const HIGHEST_COUNT = WARMED_UP - 1
/** The second cell holds the count at the end of the warm-up plus 1, or 0 until a thread has asked for it. */
const AFTER_WARMUP = 1

export function newNodeCounter(share: Share): NodeCounter {
  return { memory: new SharedArrayBuffer(8), share }
}

/** The turns of `UserTurns`, for all users of a node. */
export class NodeTurns {
  readonly #count: Int32Array
  readonly #load: ClosedLoad
  readonly #users: number
  readonly #ranges: UserRange[]
  readonly #ownUsers: number
  readonly #lastNumber: number
  /** Only if iterations follow a warm-up: how many each user has then, and how many of the first users have one more. */
  readonly #quota: { each: number; more: number } | null = null
  #isCounting = false

  /** Null if the node has no users. */
  static of(load: ClosedLoad, counter: NodeCounter, lastRow: number = Infinity): NodeTurns | null {
    return userCount(load, counter.share) === 0 ? null : new NodeTurns(load, counter, lastRow)
  }

  private constructor(load: ClosedLoad, { memory, share }: NodeCounter, lastRow: number) {
    this.#count = new Int32Array(memory)
    this.#load = load
    this.#users = plannedUserCount(load)
    this.#ranges = usersOfShare(share, this.#users)
    this.#ownUsers = userCount(load, share)
    const iterations = plannedIterations(load) ?? Infinity
    const followsWarmup = load.warmupMs > (load.users?.waitMs ?? 0) && iterations < lastRow
    this.#lastNumber = followsWarmup ? lastRow : Math.min(iterations, lastRow)
    if (followsWarmup)
      this.#quota = { each: Math.floor(iterations / this.#users), more: this.#ownBelow(iterations % this.#users) }
  }

  /** Whether a thread has taken a number, and the counter is not closed. */
  get isInUse(): boolean {
    const value = Atomics.load(this.#count, 0)
    return value > 0 && value !== WARMED_UP
  }

  /** Null if the counter is closed. */
  get hasNext(): boolean | null {
    const value = Atomics.load(this.#count, 0)
    if (value < 0) return null
    const count = this.#nextCount(value)
    return count >= 0 && this.#numberAt(count) <= this.#lastNumber
  }

  /** The number of the next iteration; 0 if there is none for this thread now, and null if the counter is closed. */
  next(): number | null {
    for (;;) {
      const value = Atomics.load(this.#count, 0)
      if (value < 0) return null
      // A thread that is still in the warm-up would use up an iteration that is to be measured.
      const count = value >= WARMED_UP && !this.#isCounting ? -1 : this.#nextCount(value)
      const n = this.#numberAt(count)
      if (count < 0 || n > this.#lastNumber) return 0
      if (count >= HIGHEST_COUNT) this.close()
      else if (Atomics.compareExchange(this.#count, 0, value, (value & WARMED_UP) + count + 1) === value) return n
    }
  }

  /** The first thread that calls it ends the warm-up for all. */
  startCounting(): void {
    this.#isCounting = true
    let value = this.#quota === null ? -1 : Atomics.load(this.#count, 0)
    while (value >= 0 && value < WARMED_UP) {
      Atomics.compareExchange(this.#count, 0, value, value + WARMED_UP)
      value = Atomics.load(this.#count, 0)
    }
  }

  close(): void {
    let count = Atomics.load(this.#count, 0)
    while (count >= 0) {
      Atomics.compareExchange(this.#count, 0, count, ~count)
      count = Atomics.load(this.#count, 0)
    }
  }

  /** Once the counter is closed, this is the same in all threads. */
  get progress(): UserProgress[] {
    const cell = Atomics.load(this.#count, 0)
    const value = cell < 0 ? ~cell : cell
    const count = value & HIGHEST_COUNT
    const uncounted = this.#quota === null ? 0 : value < WARMED_UP ? count : this.#countOfWarmup(count)
    const ofNode = progressOf(initialProgress(this.#load), this.#ranges)
    return this.#roundsAt(count).flatMap(({ round, ...users }) =>
      progressOf(this.#roundsAt(uncounted), [users]).flatMap((before) =>
        progressOf(ofNode, [before]).map((one) => ({
          ...one,
          round,
          left: Math.max(0, one.left - round + before.round),
        })),
      ),
    )
  }

  /** How many turns the users have had at a count. */
  #roundsAt(count: number): UserProgress[] {
    const round = Math.floor(count / this.#ownUsers)
    const next = this.#numberAt(count) - 1 - round * this.#users
    return [
      { first: 0, end: next, round: round + 1, left: 0 },
      { first: next, end: this.#users, round, left: 0 },
    ].filter(({ first, end }) => first < end)
  }

  /** The count of the next turn whose user has an iteration left; -1 if there is none. */
  #nextCount(value: number): number {
    if (value < WARMED_UP) return value
    const count = value - WARMED_UP
    const { each, more } = this.#quota!
    const lastRoundFrom = this.#countOfWarmup(count) + each * this.#ownUsers
    if (count < lastRoundFrom) return count
    const place = count % this.#ownUsers
    const next = place < more ? count : count - place + this.#ownUsers
    return more > 0 && next < lastRoundFrom + this.#ownUsers ? next : -1
  }

  /** No thread takes a turn after the warm-up without calling this, so the first call has the right count. */
  #countOfWarmup(count: number): number {
    return (Atomics.compareExchange(this.#count, AFTER_WARMUP, 0, count + 1) || count + 1) - 1
  }

  /** How many of the first users of the load belong to the node. */
  #ownBelow(users: number): number {
    return this.#ranges.reduce((sum, { first, end }) => sum + Math.max(0, Math.min(end, users) - first), 0)
  }

  /** The number of the iteration that follows so many others. */
  #numberAt(count: number): number {
    const round = Math.floor(count / this.#ownUsers)
    let place = count - round * this.#ownUsers
    for (const { first, end } of this.#ranges) {
      if (place < end - first) return round * this.#users + first + place + 1
      place -= end - first
    }
    return Infinity
  }
}
