import { usersAt, type ClosedLoad } from '../task/load/load.ts'
import { addedUsers, plannedCount, plannedIn, type ListedUsers } from './added-users.ts'
import type { Share } from './cluster.ts'
import { positionOf } from './split.ts'
import { usersOfShare } from './user-progress.ts'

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

  constructor(load: ClosedLoad, share: Share, listed?: ListedUsers) {
    this.#load = load
    const planned = plannedCount(load)
    const later = (): number[] => addedUsers(load, share).filter((id) => id > (listed?.upTo ?? 0))
    this.#own = Float64Array.from(
      load.users === undefined ? [] : [...(listed?.ranks ?? ranksOf(share, planned)), ...later()],
    )
    this.planned = plannedIn({ ...load, listed }, share)
    this.#count = listed?.ranks.filter((rank) => rank <= planned).length ?? this.planned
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

/** More than the highest number of virtual users. */
const USER_RANGE = 2 ** 20

/** The numbers (1, 2, …) of a share's users. A share owns ranges of the list of all users, sorted by `positionOf`. */
export function ranksOf(share: Share, users: number): Float64Array {
  const places = Float64Array.from({ length: users }, (_, i) => positionOf(i + 1) * 2 ** 32 * USER_RANGE + i + 1).sort()
  const own = usersOfShare(share, users).flatMap(({ first, end }) => [...places.slice(first, end)])
  return Float64Array.from(own, (place) => place % USER_RANGE).sort()
}
