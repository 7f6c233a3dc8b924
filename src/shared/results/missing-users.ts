import { usersAt, type ClosedLoad } from '../task/load.ts'
import type { Sample } from './sample.ts'

export interface SavedMissingUsers {
  /** Sums of the users at the end of each closed second. */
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
 * Measures for how much of their time the virtual users of a closed load were missing, because their node was lost, was
 * paused, or had no contact with the cluster. A closed load has no planned number of iterations to compare with, so this
 * compares the users that the nodes execute at the end of each second with those that are planned.
 *
 * The comparison ends at the first sample without `activeUsers`. A node leaves that field out when it has finished, and
 * nodes of an older release never send it.
 */
export class MissingUsers {
  readonly #load: ClosedLoad
  readonly #open: Map<number, number>
  #planned: number
  #reported: number
  #next: number
  #until: number

  constructor(
    load: ClosedLoad,
    saved: SavedMissingUsers = { planned: 0, reported: 0, open: [], next: 0, until: null },
  ) {
    this.#load = load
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

  save(): SavedMissingUsers {
    const until = this.#until === Infinity ? null : this.#until
    return { planned: this.#planned, reported: this.#reported, open: [...this.#open], next: this.#next, until }
  }

  /** The sample may have come late, so seconds that were already compared are removed from the totals. */
  #endAt(second: number): void {
    for (let closed = second; closed < this.#next; closed++) this.#planned -= this.#plannedIn(closed)
    this.#until = second
  }

  #plannedIn(second: number): number {
    return this.#isCompared(second) ? usersAt(this.#load, lastMsOf(second)) : 0
  }

  #isCompared(second: number): boolean {
    return second < this.#until && lastMsOf(second) >= this.#load.warmupMs
  }
}

/** The instant of a second at which its active users are counted, ms of the run. */
export function lastMsOf(second: number): number {
  return second * 1000 + 999
}
