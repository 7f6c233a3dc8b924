import { addedUsers, ownsUser, plannedCount, type ListedUsers } from '../../../shared/cluster/added-users.ts'
import { ranksOf } from '../../../shared/cluster/active-users.ts'
import type { Share } from '../../../shared/cluster/cluster.ts'
import { common, cut, union, without } from '../../../shared/cluster/share.ts'
import { measure, owns, subdivide } from '../../../shared/cluster/split.ts'
import { reportsProgress, userCount, usersOfShare } from '../../../shared/cluster/user-progress.ts'
import { peakUsers, plannedUserCount, type ClosedLoad, type LoadPlan } from '../../../shared/task/load/load.ts'

/**
 * Divides the load of a node among its threads when one is added during the run. Shares alone would move users who have
 * started, with the loss of their login, so the users are listed from then on.
 */

/** What one thread executes. */
export interface Part {
  share: Share
  listed?: ListedUsers | undefined
}

/** A part that a thread has divided. */
export interface Division {
  kept: Part
  given: Part
}

/** At a rate: gives away a fraction of the arrivals. @param created the ids of the thread's users, who all stay. */
export function divideArrivals({ share, listed }: Part, fraction: number, created: readonly number[]): Division {
  const [kept, given] = cut(share, measure(share) * (1 - fraction))
  const ids = ascending([...new Set([...created, ...(listed?.ids ?? [])])])
  const upTo = Math.max(listed?.upTo ?? 0, ids.at(-1) ?? 0)
  return {
    kept: { share: kept, listed: { upTo, ids, ranks: [] } },
    given: { share: given, listed: { upTo, ids: [], ranks: [] } },
  }
}

/**
 * Gives away a fraction of the virtual users, but none that has started. Returns null if there is nobody to give.
 * @param started how many users are active, and the highest id that has begun an iteration.
 */
export function divideUsers(
  load: ClosedLoad,
  part: Part,
  fraction: number,
  started: { active: number; highestId: number },
): Division | null {
  const { upTo, ids, ranks } = listOf(load, part)
  const staying = Math.max(started.active, ids.filter((id) => id <= started.highestId).length)
  const count = Math.min(ids.length - staying, Math.round(ids.length * fraction))
  const planned = ids.filter((id) => id <= plannedCount(load)).length
  const places = usersOfShare(part.share, plannedUserCount(load)).flatMap(({ first, end }) => range(first, end))
  // A thread numbers its iterations by its places. They go with the planned users, or else a fraction of them goes.
  const givenPlaces = Math.min(places.length - 1, ids.length > planned ? Math.round(places.length * fraction) : count)
  if (count < 1 || givenPlaces < 1) return null
  const given = common(part.share, [{ from: places.at(-givenPlaces)! / plannedUserCount(load), to: 1 }])
  const givenPlanned = Math.max(0, Math.min(planned - staying, Math.round(planned * fraction)))
  const ofPlanned = dealOut(ranks.slice(0, planned), staying, givenPlanned)
  const added = dealOut(ids.slice(planned), Math.max(0, staying - planned), count - givenPlanned)
  const border = planned - givenPlanned
  return {
    kept: { share: without(part.share, given), listed: listing(upTo, ids.slice(0, border), ofPlanned[0]!, added[0]!) },
    given: { share: given, listed: listing(upTo, ids.slice(border, planned), ofPlanned[1]!, added[1]!) },
  }
}

/** The rank of an added user is its id, so a thread has the users for its ranks wherever a later change ends the rise. */
function listing(upTo: number, planned: number[], ranks: number[], added: number[]): ListedUsers {
  return { upTo, ids: [...planned, ...added], ranks: [...ranks, ...added] }
}

/** Divides ranks into those that are kept, which include the first `staying`, and `count` others. */
function dealOut(ranks: readonly number[], staying: number, count: number): number[][] {
  return deal(ranks.slice(staying), [ranks.slice(0, staying), []], [ranks.length - count, count])
}

/** What a new thread has got from several others. */
export function joinParts(parts: readonly Part[]): Part {
  const all = (name: 'ids' | 'ranks'): number[] => ascending(parts.flatMap(({ listed }) => listed?.[name] ?? []))
  const upTo = Math.max(0, ...parts.map(({ listed }) => listed?.upTo ?? 0))
  return { share: union(parts.map(({ share }) => share)), listed: { upTo, ids: all('ids'), ranks: all('ranks') } }
}

/**
 * The parts of all threads after the share of their node has changed. Users that stay on the node stay on their thread.
 * @param shares of the threads, which add up to the new one of the node.
 */
export function withShares(load: LoadPlan, parts: readonly Part[], shares: readonly Share[]): Part[] {
  if (parts.every(({ listed }) => listed === undefined)) return shares.map((share) => ({ share }))
  if (load.model === 'closed') return withUserShares(load, parts, shares)
  const whole = union(shares)
  return parts.map(({ listed }, i) => ({
    share: shares[i]!,
    listed: listed && { ...listed, ids: listed.ids.filter((id) => owns(whole, id)) },
  }))
}

function withUserShares(load: ClosedLoad, parts: readonly Part[], wanted: readonly Share[]): Part[] {
  const whole = union(wanted)
  const hasPlaces = (share: Share): boolean => userCount(load, share) > 0
  const before = parts.map((part) => listOf(load, part))
  const upTo = Math.max(...before.map((listed) => listed.upTo))
  const ofNode = listOf(load, { share: whole }, upTo)
  const isOfNode = new Set(ofNode.ids)
  const remaining = before.map(({ ids }) => ids.filter((id) => isOfNode.has(id)))
  // A thread without places cannot number iterations, so its users must leave it. Unless progress matters, places move instead.
  const suits = (some: readonly Share[]): boolean =>
    remaining.every((ids, i) => ids.length === 0 || hasPlaces(some[i]!))
  const shares = [wanted, ...(reportsProgress(load) ? [] : [subdivide(whole, wanted.length)])].find(suits) ?? wanted
  const staying = remaining.map((ids, i) => (hasPlaces(shares[i]!) ? ids : []))
  const stays = new Set(staying.flat())
  const ids = staying.map((own, i) => {
    const ranges = usersOfShare(shares[i]!, plannedUserCount(load))
    return ascending([...own, ...ofNode.ids.filter((id) => !stays.has(id) && ownsUser(load, ranges, id))])
  })
  const isPlanned = (id: number): boolean => id <= plannedCount(load)
  const planned = ids.map((own) => own.filter(isPlanned))
  const ranksOfNode = new Set(ofNode.ranks.filter(isPlanned))
  const kept = before.map(({ ranks }, i) => ranks.filter((rank) => ranksOfNode.has(rank)).slice(0, planned[i]!.length))
  const isKept = new Set(kept.flat())
  const free = [...ranksOfNode].filter((rank) => !isKept.has(rank))
  const ranks = deal(
    free,
    kept,
    planned.map(({ length }) => length),
  )
  return shares.map((share, i) => ({
    share,
    listed: listing(upTo, planned[i]!, ranks[i]!, ids[i]!.slice(planned[i]!.length)),
  }))
}

/** All users of a part that the load has by now. */
function listOf(
  load: ClosedLoad,
  { share, listed }: Part,
  last = Math.max(peakUsers(load), listed?.upTo ?? 0),
): ListedUsers {
  const upTo = Math.max(last, plannedCount(load))
  const added = addedUsers({ ...load, listed }, share, upTo)
  if (listed !== undefined) {
    const later = added.filter((id) => id > listed.upTo)
    return { upTo, ids: [...listed.ids, ...later], ranks: [...listed.ranks, ...later] }
  }
  const planned = usersOfShare(share, plannedCount(load)).flatMap(({ first, end }) => range(first + 1, end + 1))
  return { upTo, ids: [...planned, ...added], ranks: [...ranksOf(share, plannedCount(load)), ...added] }
}

/** Gives each rank, in order, to the list that has the smallest part of its size so far. */
function deal(free: readonly number[], lists: readonly (readonly number[])[], sizes: readonly number[]): number[][] {
  const dealt = lists.map((list) => [...list])
  const fillOf = (i: number): number => (dealt[i]!.length + 1) / sizes[i]!
  for (const rank of free) dealt[dealt.reduce((best, _, i) => (fillOf(i) < fillOf(best) ? i : best), 0)]!.push(rank)
  return dealt.map(ascending)
}

function range(first: number, end: number): number[] {
  return Array.from({ length: end - first }, (_, i) => first + i)
}

function ascending(numbers: number[]): number[] {
  return numbers.sort((a, b) => a - b)
}
