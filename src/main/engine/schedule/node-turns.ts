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

/** A closed counter holds the complement of its last value. */
const HIGHEST_COUNT = 2 ** 31 - 1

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

  /** Null if the last number depends on how many iterations each user had in the warm-up. */
  static of(load: ClosedLoad, counter: NodeCounter, lastRow: number = Infinity): NodeTurns | null {
    const iterations = plannedIterations(load) ?? Infinity
    const hasWarmup = load.warmupMs > (load.users?.waitMs ?? 0)
    if ((hasWarmup && iterations < lastRow) || userCount(load, counter.share) === 0) return null
    return new NodeTurns(load, counter, Math.min(iterations, lastRow))
  }

  private constructor(load: ClosedLoad, { memory, share }: NodeCounter, lastNumber: number) {
    this.#count = new Int32Array(memory)
    this.#load = load
    this.#users = plannedUserCount(load)
    this.#ranges = usersOfShare(share, this.#users)
    this.#ownUsers = userCount(load, share)
    this.#lastNumber = lastNumber
  }

  /** Whether a thread has taken a number, and the counter is not closed. */
  get isInUse(): boolean {
    return Atomics.load(this.#count, 0) > 0
  }

  /** Null if the counter is closed. */
  get hasNext(): boolean | null {
    const count = Atomics.load(this.#count, 0)
    return count < 0 ? null : this.#numberAt(count) <= this.#lastNumber
  }

  /** The number of the next iteration; 0 if there is none, and null if the counter is closed. */
  next(): number | null {
    for (;;) {
      const count = Atomics.load(this.#count, 0)
      if (count < 0) return null
      const n = this.#numberAt(count)
      if (n > this.#lastNumber) return 0
      if (count === HIGHEST_COUNT) this.close()
      else if (Atomics.compareExchange(this.#count, 0, count, count + 1) === count) return n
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
    const value = Atomics.load(this.#count, 0)
    const count = value < 0 ? ~value : value
    const rounds = Math.floor(count / this.#ownUsers)
    const next = this.#numberAt(count) - 1 - rounds * this.#users
    const ofNode = progressOf(initialProgress(this.#load), this.#ranges)
    const after = (round: number, first: number, end: number): UserProgress[] =>
      progressOf(ofNode, first < end ? [{ first, end }] : []).map((users) => ({
        ...users,
        round,
        left: users.left - round,
      }))
    return [...after(rounds + 1, 0, next), ...after(rounds, next, this.#users)]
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
