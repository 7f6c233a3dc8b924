import type { Assignment, Share } from '../../../shared/cluster/cluster.ts'
import { union, without } from '../../../shared/cluster/share.ts'
import { progressAfterLoss, reportsProgress, unknownProgress } from '../../../shared/cluster/user-progress.ts'
import type { Sample, UserProgress } from '../../../shared/results/sample.ts'
import type { Applied } from '../../backend/cluster-state.ts'

/**
 * Hands virtual users and their progress over to other nodes, and takes them over from other nodes.
 *
 * To move users, the master sends this node new instructions (a manifest) without them. When this node acknowledges the
 * manifest, the master starts the users elsewhere. So this node first stops the users, and then acknowledges the manifest
 * together with their progress.
 */
export class UserHandover {
  /** The progress of the users in the last sample. */
  #progress: UserProgress[] = []
  #sampledMs = 0
  /** The share that the engine has last been given. */
  #share: Share = []
  /**
   * Set while users are being given up. They stop at `fromMs` of the run. Until then, the node reports `stamp`, the last
   * manifest in which it still had them.
   */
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

  /** Returns the progress from which a new engine continues. @param elapsedMs time since the start of the run. */
  begin(assignment: Assignment, elapsedMs: number): UserProgress[] {
    const { load, share, former = [] } = assignment
    const last = { progress: this.#progress, lastHeartbeatMs: this.#sampledMs }
    if (this.#hasLostEngine && reportsProgress(load))
      this.#progress = [...this.#progress, ...progressAfterLoss(load, union([share, former]), elapsedMs, last)]
    return [...this.#progress, ...this.#received(assignment)]
  }

  /**
   * Notes a new share of a running engine, and returns the progress of its users.
   * @param stamp the manifest that the node followed until now.
   */
  change(assignment: Assignment, stamp: Applied): UserProgress[] {
    const isLosing = reportsProgress(assignment.load) && without(this.#share, assignment.share).length > 0
    if (isLosing) this.#leaving = { fromMs: assignment.shareFromMs, stamp: this.stamp ?? stamp }
    return this.#received(assignment)
  }

  /** Returns true if the users that were leaving have stopped. */
  addSample({ users, last, second }: Sample): boolean {
    if (users === undefined) return false
    this.#progress = users.progress
    this.#sampledMs = (second + 1) * 1000
    if (this.#leaving === null || (!last && users.shareFromMs < this.#leaving.fromMs)) return false
    this.#leaving = null
    return true
  }

  /**
   * Call this when the engine has ended or was killed. It may have started iterations after its last sample, so the next
   * engine skips ahead to iteration numbers that cannot have been used.
   */
  loseEngine(): void {
    this.#hasLostEngine = true
    this.#leaving = null
  }

  /**
   * Returns the progress that the master sent with the share. Without any, the users that are new on this node skip
   * ahead to iteration numbers that cannot have been used.
   */
  #received({ load, share, shareFromMs, users }: Assignment): UserProgress[] {
    const gained = without(share, this.#share)
    this.#share = share
    return reportsProgress(load) ? (users ?? unknownProgress(load, gained, shareFromMs)) : []
  }
}
