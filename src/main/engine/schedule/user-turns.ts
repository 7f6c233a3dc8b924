import type { Share } from '../../../shared/cluster/cluster.ts'
import { initialProgress, mergeProgress, progressOf, usersOfShare } from '../../../shared/cluster/user-progress.ts'
import type { UserProgress } from '../../../shared/results/sample.ts'
import { plannedUserCount, type ClosedLoad } from '../../../shared/task/load/load.ts'
import { NodeTurns, type NodeCounter } from './node-turns.ts'

/**
 * Numbers the iterations of the virtual users of one thread, and counts how many are left. The users take turns, so a
 * load of n iterations uses the numbers from 1 to n. `user-progress.ts` explains the numbers.
 */
export class UserTurns {
  readonly #users: number
  readonly #lastRow: number
  /**
   * Groups of users that have iterations left. Each user of the first group gets one iteration. Then that group moves to
   * the end of the queue.
   */
  #queue: UserProgress[] = []
  /** The user in the first group who gets the next iteration. */
  #user = 0
  /** The progress of all users of the load. For users in the queue, the queue has the newer values. */
  #known: UserProgress[]
  #isCounting = false
  #share: Share
  /** Takes the place of the queue until it is closed. */
  #ofNode: NodeTurns | null

  /** @param lastRow the number of unique data rows. Iteration n uses row n, so higher numbers are not given out. */
  constructor(load: ClosedLoad, share: Share, lastRow: number = Infinity, counter?: NodeCounter) {
    this.#users = plannedUserCount(load)
    this.#lastRow = lastRow
    this.#known = initialProgress(load)
    this.#ofNode = counter === undefined ? null : NodeTurns.of(load, counter, lastRow)
    this.#share = share
    this.setPart(share)
  }

  get hasNext(): boolean {
    const hasNext = this.#ofNode?.hasNext ?? null
    if (hasNext !== null) return hasNext
    this.#leaveNode()
    return this.#queue.length > 0
  }

  /** Whether the threads of the node have begun to count together, and still do. */
  get countsTogether(): boolean {
    return this.#ofNode?.isInUse === true
  }

  /** The iterations that the users of this thread have not started yet. No other thread can take them afterwards. */
  get left(): number {
    this.#leaveNode()
    return this.#current().reduce((sum, { first, end, left }) => sum + (end - first) * left, 0)
  }

  /** The progress of all users that have started, including those that have moved elsewhere. */
  get progress(): UserProgress[] {
    return mergeProgress([...this.#known, ...this.#current(), ...(this.#ofNode?.progress ?? [])]).filter(
      ({ round }) => round > 0,
    )
  }

  /** The number of the next iteration; 0 if there is none, because another thread has been faster. */
  next(): number {
    const ofNode = this.#ofNode?.next() ?? null
    if (ofNode !== null) return ofNode
    this.#leaveNode()
    const turn = this.#queue[0]
    if (turn === undefined) return 0
    const n = turn.round * this.#users + this.#user + 1
    if (++this.#user === turn.end) this.#endTurn(turn)
    return n
  }

  /** Ends the warm-up. From now on, each iteration counts towards the number of iterations of the load. */
  startCounting(): void {
    if (this.#isCounting) return
    this.#queue = this.#current()
    this.#isCounting = true
    this.#ofNode?.startCounting()
    this.#beginTurn()
  }

  /** The share of the node has changed. @param progress how far users have got on other threads and nodes. */
  setShare(share: Share, progress: readonly UserProgress[] = []): void {
    this.#leaveNode()
    this.setPart(share, progress)
  }

  /** Like {@link setShare}, if users only move between the threads of the node. */
  setPart(share: Share, progress: readonly UserProgress[] = []): void {
    this.#share = share
    this.#known = mergeProgress([...this.#known, ...this.#current(), ...progress])
    const own = progressOf(this.#known, usersOfShare(share, this.#users))
    this.#queue = own.filter(({ left }) => left > 0).sort((a, b) => a.round - b.round)
    this.#beginTurn()
  }

  #leaveNode(): void {
    const ofNode = this.#ofNode
    if (ofNode === null) return
    ofNode.close()
    this.#ofNode = null
    this.setPart(this.#share, ofNode.progress)
  }

  /** The queue with its first group split in two: the users that were already served move to the end. */
  #current(): UserProgress[] {
    const [turn, ...others] = this.#queue
    if (turn === undefined || this.#user === turn.first) return this.#queue
    const served = { ...turn, end: this.#user }
    this.#advance(served)
    return [{ ...turn, first: this.#user }, ...others, served]
  }

  #advance(users: UserProgress): void {
    users.round++
    if (this.#isCounting) users.left--
  }

  #endTurn(turn: UserProgress): void {
    this.#advance(turn)
    if (this.#queue.length > 1) this.#queue.push(this.#queue.shift()!)
    this.#beginTurn()
  }

  /** Finds the next user, and removes those that have no iteration or no row left. */
  #beginTurn(): void {
    for (let turn = this.#queue[0]; turn !== undefined; turn = this.#queue[0]) {
      const end = turn.left === 0 ? turn.first : this.#lastRow - turn.round * this.#users
      if (end < turn.end) {
        this.#known.push({ ...turn, first: Math.max(turn.first, end) })
        turn.end = end
      }
      this.#user = turn.first
      if (turn.end > turn.first) return
      this.#queue.shift()
    }
  }
}
