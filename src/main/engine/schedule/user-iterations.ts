import type { Share } from '../../../shared/cluster/cluster.ts'
import { without } from '../../../shared/cluster/share.ts'
import { owns } from '../../../shared/cluster/split.ts'
import {
  ENDLESS,
  mergeProgress,
  progressOf,
  usersOfShare,
  type UserRange,
} from '../../../shared/cluster/user-progress.ts'
import type { UserProgress } from '../../../shared/results/sample.ts'
import { plannedIterations, plannedUserCount, type LoadPlan } from '../../../shared/task/load/load.ts'
import { ownsUser, plannedCount } from '../../../shared/cluster/added-users.ts'

/**
 * Counts the iterations of each virtual user, for `iterationsPerUser` and a script's `__ITER`. A user goes on counting
 * when it moves to another thread or node. Users have ids from 1.
 */
export class UserIterations {
  /** Each user has its own part of the load's iterations. Otherwise any free user takes the next one. */
  readonly isPerUser: boolean
  /** Closed model: called when users have come or gone. */
  onShare: () => void = () => {}
  /** Only with {@link isPerUser}: how many users of this thread have iterations that they have not begun. */
  withWork = 0
  /** False in the warm-up, whose iterations come on top. */
  isCounting = true
  readonly #lastRow: number
  readonly #left = new Map<number, number>()
  readonly #load: LoadPlan
  /** The planned users, whose counts are handed over. 0 in a load with a rate. */
  readonly #users: number
  readonly #begun = new Map<number, number>()
  readonly #finished = new Set<number>()
  readonly #running = new Set<number>()
  #own: UserRange[] = []
  /** The users that may have run elsewhere. */
  #moved: Share = []

  /** @param lastRow the number of unique data rows. Iteration n uses row n, so higher numbers are not given out. */
  constructor(load: LoadPlan, share: Share, isPerUser: boolean, lastRow: number = Infinity) {
    this.isPerUser = isPerUser
    this.#lastRow = lastRow
    this.#load = load
    this.#users = load.model === 'closed' ? plannedCount(load) : 0
    this.setShare(share)
    this.noteShare(share, false)
  }

  /** How many users of this thread have ended their last iteration. */
  get finished(): number {
    return this.#finished.size
  }

  /** Only with {@link isPerUser}: the iterations that the users of this thread have not begun yet. */
  get left(): number {
    return this.#own.flatMap(idsIn).reduce((sum, id) => sum + this.#leftOf(id), 0)
  }

  /** The progress of all users that have begun, including those that have moved elsewhere. */
  get progress(): UserProgress[] {
    return mergeProgress(
      [...this.#begun]
        .filter(([id]) => id <= this.#users)
        .map(([id, count]) => ({
          first: id - 1,
          end: id,
          ...(this.isPerUser ? { round: count, left: this.#leftOf(id) } : { round: 0, left: ENDLESS, begun: count }),
        })),
    )
  }

  hasNoneLeft(id: number): boolean {
    return this.isPerUser && (this.#leftOf(id) === 0 || this.numberInRun(id, this.#countOf(id), 0) > this.#lastRow)
  }

  /**
   * Counts an iteration, and returns its number among those of its user, from 0.
   * @param n its number in the run, from 1.
   * @param isNewHere it is the first one since the user was created on this thread.
   */
  begin(id: number, n: number, isNewHere: boolean): number {
    // Arrivals cannot wait until a user is handed over. So it goes on from a number that no user can have reached.
    const count = isNewHere && this.#hasUnknownCount(id) ? n - 1 : this.#countOf(id)
    this.#begun.set(id, count + 1)
    if (!this.isPerUser) return count
    if (this.isCounting) this.#left.set(id, this.#leftOf(id) - 1)
    if (this.hasNoneLeft(id)) this.withWork--
    this.#running.add(id)
    return count
  }

  /** The number of an iteration in the run. With {@link isPerUser} it follows from the user, see `user-progress.ts`. */
  numberInRun(id: number, ofUser: number, n: number): number {
    return this.isPerUser ? ofUser * this.#users + id : n
  }

  /** Only with {@link isPerUser}: takes its remaining iterations from a user. */
  stop(id: number): void {
    if (!this.isPerUser || this.hasNoneLeft(id)) return
    this.#left.set(id, 0)
    this.withWork--
  }

  end(id: number): void {
    if (!this.#running.delete(id) || !this.hasNoneLeft(id)) return
    if (this.#own.some(({ first, end }) => first < id && id <= end)) this.#finished.add(id)
  }

  /** Closed model. @param progress how far users have got on other threads and nodes. */
  setShare(share: Share, progress: readonly UserProgress[] = []): void {
    this.#own = usersOfShare(share, this.#users)
    for (const known of progressOf(progress, this.#own)) for (const id of idsIn(known)) this.#learn(id, known)
    if (this.isPerUser) {
      const ids = this.#own.flatMap(idsIn)
      this.withWork = ids.filter((id) => !this.hasNoneLeft(id)).length
      this.#finished.clear()
      for (const id of ids)
        if (this.#begun.has(id) && this.hasNoneLeft(id) && !this.#running.has(id)) this.#finished.add(id)
    }
    this.onShare()
  }

  /** Notes that all users outside this share can run elsewhere. */
  noteShare(share: Share, hasBegun: boolean): void {
    this.#moved = without([{ from: 0, to: 1 }], hasBegun ? without(share, this.#moved) : share)
  }

  /** The users whose counts are known here. */
  get counted(): Share {
    return without([{ from: 0, to: 1 }], this.#moved)
  }

  #hasUnknownCount(id: number): boolean {
    const load = this.#load
    if (load.model === 'open') return owns(this.#moved, id)
    return id > this.#users && ownsUser(load, usersOfShare(this.#moved, plannedUserCount(load)), id)
  }

  #learn(id: number, { round, left, begun = 0 }: UserProgress): void {
    const load = this.#load
    const count = this.isPerUser ? round : begun
    if (count > this.#countOf(id)) this.#begun.set(id, count)
    if (!this.isPerUser || load.model === 'open') return
    // A user that had to skip rounds may have executed them, unless they can belong to the warm-up.
    const most = load.warmupMs > (load.users?.waitMs ?? 0) ? left : Math.max(0, this.#plannedFor(id) - round)
    this.#left.set(id, Math.min(this.#leftOf(id), left, most))
  }

  #leftOf(id: number): number {
    return this.#left.get(id) ?? this.#plannedFor(id)
  }

  /** If unique rows have shortened the load, the first users take the remainder. */
  #plannedFor(id: number): number {
    const total = plannedIterations(this.#load) ?? 0
    return Math.floor(total / this.#users) + Number(id <= total % this.#users)
  }

  #countOf(id: number): number {
    return this.#begun.get(id) ?? 0
  }
}

function idsIn({ first, end }: UserRange): number[] {
  return Array.from({ length: end - first }, (_, index) => first + index + 1)
}
