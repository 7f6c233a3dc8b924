import type { Assignment, Share } from '../../../shared/cluster/cluster.ts'
import { union, without } from '../../../shared/cluster/share.ts'
import { isCounted, unknownProgress } from '../../../shared/cluster/user-progress.ts'
import type { Sample, UserProgress } from '../../../shared/results/sample.ts'
import type { Applied } from '../../backend/cluster-state.ts'

/**
 * A node's part in moving virtual users that have a fixed number of iterations. The master gives users to another node
 * as soon as this one acknowledges the manifest that takes them away. So the node acknowledges it only when they have
 * stopped, and its report says how far they have got.
 */
export class UserHandover {
  /** How far the users had got in the last sample. */
  #progress: UserProgress[] = []
  /** The share that the engine has last been given. */
  #share: Share = []
  /** Set while users are leaving: when they stop, ms of the run, and the last manifest that may be acknowledged. */
  #leaving: { fromMs: number; stamp: Applied } | null = null
  #hasLostEngine: boolean

  /** @param hasLostEngine whether this node has executed the run before, with an engine that has been killed. */
  constructor(hasLostEngine: boolean) {
    this.#hasLostEngine = hasLostEngine
  }

  get progress(): UserProgress[] {
    return this.#progress
  }

  /** The manifest to acknowledge instead of the newest one; null if no users are leaving. */
  get stamp(): Applied | null {
    return this.#leaving?.stamp ?? null
  }

  /** The progress with which a new engine begins. @param elapsedMs time since the start of the run. */
  begin(assignment: Assignment, elapsedMs: number): UserProgress[] {
    const { load, share, former = [] } = assignment
    if (this.#hasLostEngine && isCounted(load))
      this.#progress = [...this.#progress, ...unknownProgress(load, union([share, former]), elapsedMs)]
    return [...this.#progress, ...this.#received(assignment)]
  }

  /** The progress with which the engine changes to a new share. @param stamp identifies the manifest before this one. */
  change(assignment: Assignment, stamp: Applied): UserProgress[] {
    const isLosing = isCounted(assignment.load) && without(this.#share, assignment.share).length > 0
    if (isLosing) this.#leaving = { fromMs: assignment.shareFromMs, stamp: this.stamp ?? stamp }
    return this.#received(assignment)
  }

  /** Returns true if the users that were leaving have stopped. */
  addSample({ users, last }: Sample): boolean {
    if (users === undefined) return false
    this.#progress = users.progress
    if (this.#leaving === null || (!last && users.shareFromMs < this.#leaving.fromMs)) return false
    this.#leaving = null
    return true
  }

  /** Notes that the engine is gone. Another one cannot rely on the last sample: the users may have got further. */
  loseEngine(): void {
    this.#hasLostEngine = true
    this.#leaving = null
  }

  /** The progress that comes with a share. A master of an older release sends none, so the new users skip numbers. */
  #received({ load, share, shareFromMs, users }: Assignment): UserProgress[] {
    const gained = without(share, this.#share)
    this.#share = share
    return isCounted(load) ? (users ?? unknownProgress(load, gained, shareFromMs)) : []
  }
}
