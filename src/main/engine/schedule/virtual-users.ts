import type { Share } from '../../../shared/cluster/cluster.ts'
import { owns, positionOf } from '../../../shared/cluster/split.ts'
import { usersOfShare, type UserRange } from '../../../shared/cluster/user-progress.ts'
import { plannedUserCount, usersAt, type ClosedLoad, type LoadPlan } from '../../../shared/task/load/load.ts'
import { addedUsers, ownsUser, plannedCount, plannedIn } from '../../../shared/cluster/added-users.ts'

/** Divides the virtual users of a closed load among threads and nodes. */

/**
 * Counts the virtual users of a share that are active at an instant. User i of the whole load is active while `usersAt`
 * is at least i. Users are spread evenly over the shares, like arrivals. So each share always has about its proportion
 * of the active users, and all of its own users are active at the peak.
 */
export class ActiveUsers {
  /** The users of this share without those that were added during the run. */
  readonly planned: number
  readonly #load: ClosedLoad
  /** Numbers of the users of this share, ascending. Empty if the number of users never changes. */
  readonly #own: Float64Array
  #count: number
  /** The number of active users in the whole load for which `#count` was computed. */
  #of: number

  constructor(load: ClosedLoad, share: Share) {
    this.#load = load
    const planned = plannedCount(load)
    this.#own = Float64Array.from(
      load.users === undefined ? [] : [...usersOf(share, planned), ...addedUsers(load, share)],
    )
    this.planned = this.#count = plannedIn(load, share)
    this.#of = planned
  }

  at(ms: number): number {
    const active = usersAt(this.#load, ms)
    while (active < this.#of && this.#count > 0 && this.#own[this.#count - 1]! > active) this.#count--
    while (active > this.#of && this.#count < this.#own.length && this.#own[this.#count]! <= active) this.#count++
    this.#of = active
    return this.#count
  }

  /** When a ramp adds the next user of this share, to 1 ms; Infinity if it adds none by `untilMs`. */
  nextAddedMs(fromMs: number, untilMs: number): number {
    const next = this.#own[this.at(fromMs)]
    if (next === undefined || usersAt(this.#load, untilMs) < next) return Infinity
    let ms = fromMs + 1
    while (ms < untilMs && usersAt(this.#load, ms) < next) ms++
    return ms
  }
}

/** With a rate and no fixed pool: how many of the users from 1 to `last` belong to a share. */
export function ownedUpTo(last: number, share: Share): number {
  let count = 0
  for (let id = 1; id <= last; id++) if (owns(share, id)) count++
  return count
}

/** More than the highest number of virtual users. */
const USER_RANGE = 2 ** 20

/** The numbers (1, 2, …) of a share's users. A share owns ranges of the list of all users, sorted by `positionOf`. */
function usersOf(share: Share, users: number): Float64Array {
  const places = Float64Array.from({ length: users }, (_, i) => positionOf(i + 1) * 2 ** 32 * USER_RANGE + i + 1).sort()
  const own = usersOfShare(share, users).flatMap(({ first, end }) => [...places.slice(first, end)])
  return Float64Array.from(own, (place) => place % USER_RANGE).sort()
}

/**
 * Ids for the virtual users that a thread creates, from 1. No two threads or nodes use the same id at the
 * same time. When load moves to another thread, its ids move with it.
 */
export class UserIds {
  readonly #load: LoadPlan
  readonly #users: number
  readonly #used = new Set<number>()
  #share: Share
  #ranges: UserRange[]
  #last = 0

  /** @param userPool the number of users of a load with a rate, if it is fixed. */
  constructor(load: LoadPlan, share: Share, userPool = 0) {
    this.#load = load
    this.#users = load.model === 'closed' ? plannedUserCount(load) : userPool
    this.#share = share
    this.#ranges = usersOfShare(share, this.#users)
  }

  /** Call it only if the share has users. */
  next(): number {
    do this.#last++
    while (this.#used.has(this.#last) || !this.owns(this.#last))
    this.#used.add(this.#last)
    return this.#last
  }

  /** False if another thread may use the id now. */
  owns(id: number): boolean {
    if (this.#load.model === 'closed') return ownsUser(this.#load, this.#ranges, id)
    return this.#users === 0 ? owns(this.#share, id) : ownsUser({ connections: this.#users }, this.#ranges, id)
  }

  setShare(share: Share): void {
    this.#share = share
    this.#ranges = usersOfShare(share, this.#users)
    this.#last = 0
    // Forget the ids that this thread no longer owns, so that it can use them again if a later share returns them.
    for (const id of this.#used) if (!this.owns(id)) this.#used.delete(id)
  }
}
