import type { Share } from './cluster.ts'
import { peakUsers, plannedUserCount, type ClosedLoad } from '../task/load/load.ts'
import { positionOf } from './split.ts'
import { userCount, usersOfShare, type UserRange } from './user-progress.ts'

/**
 * Virtual users that are added during a run. Each runs wherever a certain planned user does, and moves with it. So adding
 * users moves nobody, and nodes agree on the owner of a user even if they learn of the change at different times.
 */

type Places = Pick<ClosedLoad, 'connections' | 'isSearch'> & { listed?: ListedUsers | undefined }

/** The users of a thread that do not follow from its share, see `thread-parts.ts`. Both lists are ascending. */
export interface ListedUsers {
  /** Only for users with higher numbers does the share decide. */
  upTo: number
  ids: number[]
  /** The thread has one more active user when the whole load reaches each of these numbers. */
  ranks: number[]
}

/** Whether a user whose number is at most `upTo` is listed. */
export function isListed({ ids }: ListedUsers, id: number): boolean {
  return ids[countUpTo(ids, id) - 1] === id
}

function countUpTo(ascending: readonly number[], last: number): number {
  let [low, high] = [0, ascending.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (ascending[middle]! <= last) low = middle + 1
    else high = middle
  }
  return low
}

/** Users up to this number have a place of their own. */
export function plannedCount(load: Places): number {
  return load.isSearch ? 0 : plannedUserCount(load)
}

/** Whether the user with this number (1, 2, …) belongs to the share that has these ranges. */
export function ownsUser(load: Places, ranges: readonly UserRange[], id: number): boolean {
  if (load.listed !== undefined && id <= load.listed.upTo) return isListed(load.listed, id)
  const place = id <= plannedCount(load) ? id - 1 : Math.floor(positionOf(id) * plannedUserCount(load))
  return ranges.some(({ first, end }) => first <= place && place < end)
}

/** The numbers of the added users of a share, ascending. */
export function addedUsers(
  load: Places & Pick<ClosedLoad, 'users'>,
  share: Share,
  last: number = peakUsers(load),
): number[] {
  const ranges = usersOfShare(share, plannedUserCount(load))
  const ids: number[] = []
  for (let id = plannedCount(load) + 1; id <= last; id++) if (ownsUser(load, ranges, id)) ids.push(id)
  return ids
}

/** How many planned users a share has. */
export function plannedIn(load: Places, share: Share): number {
  if (load.listed !== undefined) return countUpTo(load.listed.ids, plannedCount(load))
  return userCount({ connections: plannedCount(load) }, share)
}
