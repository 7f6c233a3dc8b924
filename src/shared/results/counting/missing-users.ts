import { usersAt, type ClosedLoad } from '../../task/load/load.ts'
import { startOf } from '../../task/load/waiting-load.ts'
import type { Sample } from '../sample.ts'

export interface SavedMissingUsers {
  /** The planned and the reported number of users at the end of each second, summed over all closed seconds. */
  planned: number
  reported: number
  /** The reported users of seconds that are not closed yet. */
  open: [second: number, users: number][]
  /** The first second that is not closed yet. */
  next: number
  /** The first second that cannot be compared; null: all so far can be. */
  until: number | null
}

/**
 * Measures how much virtual-user time a closed load missed because a node was lost, paused or cut off from the cluster.
 * A closed load has no planned number of iterations. So at the end of each second, the number of running users is
 * compared with the planned number instead.
 *
 * The comparison ends at the first sample without `activeUsers`. A node leaves that field out when it has finished.
 */
export class MissingUsers {
  /** Replaced when the number of users is changed. */
  load: ClosedLoad
  readonly #open: Map<number, number>
  #planned: number
  #reported: number
  #next: number
  #until: number

  constructor(
    load: ClosedLoad,
    saved: SavedMissingUsers = { planned: 0, reported: 0, open: [], next: 0, until: null },
  ) {
    this.load = load
    this.#open = new Map(saved.open)
    this.#planned = saved.planned
    this.#reported = saved.reported
    this.#next = saved.next
    this.#until = saved.until ?? Infinity
  }

  /** The part of the planned time of all users that was not executed, 0–1. */
  get fraction(): number {
    return this.#planned === 0 ? 0 : Math.max(0, 1 - this.#reported / this.#planned)
  }

  add({ second, activeUsers }: Pick<Sample, 'second' | 'activeUsers'>): void {
    if (!this.#isCompared(second)) return
    if (activeUsers === undefined) this.#endAt(second)
    else if (second < this.#next) this.#reported += activeUsers
    else this.#open.set(second, (this.#open.get(second) ?? 0) + activeUsers)
  }

  /** Closes all seconds up to and including this one. */
  close(second: number): void {
    for (; this.#next <= second; this.#next++) {
      if (this.#isCompared(this.#next)) this.#reported += this.#open.get(this.#next) ?? 0
      this.#planned += this.#plannedIn(this.#next)
      this.#open.delete(this.#next)
    }
  }

  /** Closes all seconds of a load that has ended early, up to its planned end. */
  closeRest(): void {
    const end = Math.floor((this.load.durationMs ?? 0) / 1000)
    this.close(Math.min(end - 1, Math.max(-1, ...this.#open.keys())))
    // A load that waits for other scenarios begins in the far future.
    this.#next = Math.max(this.#next, Math.floor(startOf(this.load) / 1000))
    this.close(end - 1)
  }

  save(): SavedMissingUsers {
    const until = this.#until === Infinity ? null : this.#until
    return { planned: this.#planned, reported: this.#reported, open: [...this.#open], next: this.#next, until }
  }

  /** Ends the comparison at `second`. After a late sample, also subtracts the users planned from that second on. */
  #endAt(second: number): void {
    for (let closed = second; closed < this.#next; closed++) this.#planned -= this.#plannedIn(closed)
    this.#until = second
  }

  #plannedIn(second: number): number {
    return this.#isCompared(second) ? usersAt(this.load, lastMsOf(second)) : 0
  }

  #isCompared(second: number): boolean {
    return second < this.#until && lastMsOf(second) >= this.load.warmupMs
  }
}

/** The last millisecond of a second, counted from the start of the run. Active users are counted at this time. */
export function lastMsOf(second: number): number {
  return second * 1000 + 999
}
