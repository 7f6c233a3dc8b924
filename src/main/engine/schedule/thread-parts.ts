import { addedUsers, ownsUser, plannedCount, type ListedUsers } from '../../../shared/cluster/added-users.ts'
import { ranksOf } from '../../../shared/cluster/active-users.ts'
import type { Share } from '../../../shared/cluster/cluster.ts'
import { common, cut, union, without } from '../../../shared/cluster/share.ts'
import { measure, owns } from '../../../shared/cluster/split.ts'
import { usersOfShare } from '../../../shared/cluster/user-progress.ts'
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
  const places = usersOfShare(part.share, plannedUserCount(load)).flatMap(({ first, end }) => range(first, end))
  // A thread numbers its iterations by its places. They go with the planned users, or else a fraction of them goes.
  const hasAdded = (ids.at(-1) ?? 0) > plannedCount(load)
  const givenPlaces = Math.min(places.length - 1, hasAdded ? Math.round(places.length * fraction) : count)
  if (count < 1 || givenPlaces < 1) return null
  const given = common(part.share, [{ from: places.at(-givenPlaces)! / plannedUserCount(load), to: 1 }])
  const lists = deal(ranks.slice(staying), [ranks.slice(0, staying), []], [ids.length - count, count])
  return {
    kept: { share: without(part.share, given), listed: { upTo, ids: ids.slice(0, -count), ranks: lists[0]! } },
    given: { share: given, listed: { upTo, ids: ids.slice(-count), ranks: lists[1]! } },
  }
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
  const whole = union(shares)
  if (load.model === 'open')
    return parts.map(({ listed }, i) => ({
      share: shares[i]!,
      listed: listed && { ...listed, ids: listed.ids.filter((id) => owns(whole, id)) },
    }))
  const before = parts.map((part) => listOf(load, part))
  const upTo = Math.max(...before.map((listed) => listed.upTo))
  const ofNode = listOf(load, { share: whole }, upTo)
  const [isOfNode, wasHere] = [new Set(ofNode.ids), new Set(before.flatMap(({ ids }) => ids))]
  const ids = before.map((listed, i) => {
    const ranges = usersOfShare(shares[i]!, plannedUserCount(load))
    const gained = ofNode.ids.filter((id) => !wasHere.has(id) && ownsUser(load, ranges, id))
    return ascending([...listed.ids.filter((id) => isOfNode.has(id)), ...gained])
  })
  const ranksOfNode = new Set(ofNode.ranks)
  const kept = before.map(({ ranks }, i) => ranks.filter((rank) => ranksOfNode.has(rank)).slice(0, ids[i]!.length))
  const isKept = new Set(kept.flat())
  const free = ofNode.ranks.filter((rank) => !isKept.has(rank))
  const ranks = deal(
    free,
    kept,
    ids.map(({ length }) => length),
  )
  return shares.map((share, i) => ({ share, listed: { upTo, ids: ids[i]!, ranks: ranks[i]! } }))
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
