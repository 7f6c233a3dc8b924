import type { Share } from '../../../shared/cluster/cluster.ts'
import { without } from '../../core/cluster/share.ts'
import { owns } from '../../core/cluster/split.ts'
import { ENDLESS, mergeProgress, progressOf, usersIn, type UserRange } from '../../core/cluster/user-progress.ts'
import type { UserProgress } from '../../../shared/results/sample.ts'
import type { LoadPlan } from '../../../shared/task/load/load.ts'
import { ownsUser, plannedCount } from '../../core/cluster/added-users.ts'

/**
 * Counts the iterations of each virtual user of a script (`__ITER`), so that a user goes on counting when it moves to
 * another thread or node. Users have ids from 1.
 */
export class UserIterations {
  /** How many iterations each user executes; null if any free user takes the next one. */
  readonly perUser: number | null
  /** Closed model: called when users have come or gone. */
  onShare: (share: Share) => void = () => {}
  /** Only with {@link perUser}: the iterations that the users of this thread have not begun yet. */
  left = 0
  readonly #load: LoadPlan
  /** The planned users, whose counts are handed over. 0 in a load with a rate. */
  readonly #users: number
  readonly #begun = new Map<number, number>()
  readonly #finished = new Set<number>()
  readonly #running = new Set<number>()
  #own: UserRange[] = []
  /** The users that may have run elsewhere. */
  #moved: Share = []

  constructor(load: LoadPlan, share: Share, perUser: number | null) {
    this.perUser = perUser
    this.#load = load
    this.#users = load.model === 'closed' ? plannedCount(load) : 0
    this.setShare(share)
    this.noteShare(share, false)
  }

  /** How many users of this thread have ended their last iteration. */
  get finished(): number {
    return this.#finished.size
  }

  /** The progress of all users that have begun, including those that have moved elsewhere. */
  get progress(): UserProgress[] {
    const { perUser } = this
    return mergeProgress(
      [...this.#begun]
        .filter(([id]) => id <= this.#users)
        .map(([id, count]) => ({
          first: id - 1,
          end: id,
          ...(perUser === null ? { round: 0, left: ENDLESS, begun: count } : { round: count, left: perUser - count }),
        })),
    )
  }

  hasNoneLeft(id: number): boolean {
    return this.perUser !== null && this.#countOf(id) >= this.perUser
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
    if (this.perUser === null) return count
    this.left--
    this.#running.add(id)
    return count
  }

  /** The number of an iteration in the run. With {@link perUser} it follows from the user, see `user-progress.ts`. */
  numberInRun(id: number, ofUser: number, n: number): number {
    return this.perUser === null ? n : ofUser * this.#users + id
  }

  end(id: number): void {
    if (!this.#running.delete(id) || !this.hasNoneLeft(id)) return
    if (this.#own.some(({ first, end }) => first < id && id <= end)) this.#finished.add(id)
  }

  /** Closed model. @param progress how far users have got on other threads and nodes. */
  setShare(share: Share, progress: readonly UserProgress[] = []): void {
    const { perUser } = this
    this.#own = usersIn(share, this.#users)
    for (const { round, begun = 0, ...range } of progressOf(progress, this.#own)) {
      const count = perUser === null ? begun : Math.min(round, perUser)
      for (const id of idsIn(range)) if (count > this.#countOf(id)) this.#begun.set(id, count)
    }
    if (perUser !== null) {
      const ids = this.#own.flatMap(idsIn)
      this.left = ids.reduce((sum, id) => sum + perUser - this.#countOf(id), 0)
      this.#finished.clear()
      for (const id of ids) if (this.hasNoneLeft(id) && !this.#running.has(id)) this.#finished.add(id)
    }
    this.onShare(share)
  }

  /** Notes that all users outside this share can run elsewhere. */
  noteShare(share: Share, hasBegun: boolean): void {
    this.#moved = without([{ from: 0, to: 1 }], hasBegun ? without(share, this.#moved) : share)
  }

  #hasUnknownCount(id: number): boolean {
    const load = this.#load
    if (load.model === 'open') return owns(this.#moved, id)
    return id > this.#users && ownsUser(load, usersIn(this.#moved, load.connections), id)
  }

  #countOf(id: number): number {
    return this.#begun.get(id) ?? 0
  }
}

function idsIn({ first, end }: UserRange): number[] {
  return Array.from({ length: end - first }, (_, index) => first + index + 1)
}
