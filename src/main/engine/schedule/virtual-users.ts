import type { Share } from '../../../shared/cluster/cluster.ts'
import { owns } from '../../../shared/cluster/split.ts'
import { usersOfShare, type UserRange } from '../../../shared/cluster/user-progress.ts'
import { plannedUserCount, type LoadPlan } from '../../../shared/task/load/load.ts'
import { isListed, ownsUser, type ListedUsers } from '../../../shared/cluster/added-users.ts'

/** The numbers of the virtual users that belong to a thread. */

/** With a rate and no fixed pool: how many of the users from 1 to `last` belong to a share. */
export function ownedUpTo(last: number, share: Share): number {
  let count = 0
  for (let id = 1; id <= last; id++) if (owns(share, id)) count++
  return count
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
  #listed: ListedUsers | undefined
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
    if (this.#listed !== undefined && id <= this.#listed.upTo) return isListed(this.#listed, id)
    if (this.#load.model === 'closed') return ownsUser(this.#load, this.#ranges, id)
    return this.#users === 0 ? owns(this.#share, id) : ownsUser({ connections: this.#users }, this.#ranges, id)
  }

  setShare(share: Share, listed?: ListedUsers): void {
    this.#listed = listed
    this.#share = share
    this.#ranges = usersOfShare(share, this.#users)
    this.#last = 0
    // Forget the ids that this thread no longer owns, so that it can use them again if a later share returns them.
    for (const id of this.#used) if (!this.owns(id)) this.#used.delete(id)
  }
}
