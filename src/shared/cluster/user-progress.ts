import type { UserProgress } from '../results/sample.ts'
import { plannedIterations, plannedUserCount, type ClosedLoad, type LoadPlan } from '../task/load/load.ts'
import type { Share } from './cluster.ts'

/**
 * How far the virtual users of a closed load have got, so that another thread or node can continue their iterations.
 *
 * Users are counted from 0. In round k, user u of N executes the iteration with the number k·N + u + 1. So all nodes
 * together use every number once, without coordination.
 */

/** The users from `first` up to, but not including, `end`. */
export type UserRange = Pick<UserProgress, 'first' | 'end'>

/** A closed load that ends after a number of iterations. */
type CountedLoad = ClosedLoad & { requests: number }

/** An upper bound for the iterations that a virtual user executes in a millisecond, even on loopback. */
const MAX_ROUNDS_PER_MS = 64

/** The iterations left in a load that ends after a time. JSON has no Infinity. */
export const ENDLESS: number = Number.MAX_SAFE_INTEGER
/** A lost user is assumed to have been up to this many times as fast as its average. */
const FASTER = 1.5
/** The progress in a heartbeat is that of the last whole second. */
const REPORT_AGE_MS = 1000

/** Whether nodes report the progress of their users, and hand it over with them. */
export function reportsProgress(load: LoadPlan): load is ClosedLoad {
  return load.model === 'closed' && (plannedIterations(load) !== null || load.keepsNumbers === true)
}

export function isCounted(load: LoadPlan): load is CountedLoad {
  return plannedIterations(load) !== null
}

/** The users that belong to a share, in ascending order. User u of N is at (u + ½)/N of the unit range. */
export function usersOfShare(share: Share, users: number): UserRange[] {
  const before = (position: number): number => Math.min(users, Math.max(0, Math.ceil(position * users - 0.5)))
  return share
    .map(({ from, to }) => ({ first: before(from), end: before(to) }))
    .filter(({ first, end }) => end > first)
    .sort((a, b) => a.first - b.first)
}

/** How many of the virtual users of a closed load belong to a share. */
export function userCount(load: Pick<ClosedLoad, 'connections'>, share: Share): number {
  return usersOfShare(share, plannedUserCount(load)).reduce((sum, { first, end }) => sum + end - first, 0)
}

/** The progress of all users at the start. The iterations are divided equally; the first users take the remainder. */
export function initialProgress(load: ClosedLoad): UserProgress[] {
  const [users, iterations] = [plannedUserCount(load), plannedIterations(load)]
  const [each, more] = iterations === null ? [Infinity, 0] : [Math.floor(iterations / users), iterations % users]
  return [
    { first: 0, end: more, round: 0, left: each + 1 },
    { first: more, end: users, round: 0, left: each },
  ].filter(({ first, end }) => end > first)
}

/**
 * A safe guess for users whose progress is unknown: a round that they cannot have reached by `atMs` of the run. Some
 * iteration numbers are then skipped, but none is used twice.
 */
export function unknownProgress(load: ClosedLoad, share: Share, atMs: number): UserProgress[] {
  const round = Math.ceil(Math.max(0, atMs) * MAX_ROUNDS_PER_MS)
  return usersOfShare(share, plannedUserCount(load)).map((range) => ({
    ...range,
    round,
    left: plannedIterations(load) ?? Infinity,
  }))
}

/** What a node has last said about its users. */
export interface LastReport {
  readonly progress?: readonly UserProgress[]
  readonly lastHeartbeatMs?: number | null
}

/**
 * Where users continue whose node is lost. Usually that is {@link unknownProgress}. But a script can use the numbers of a
 * fixed count of iterations as indexes. Its users give up the iterations that they may have begun since the last report.
 */
export function progressAfterLoss(load: ClosedLoad, share: Share, atMs: number, last: LastReport): UserProgress[] {
  const startMs = load.users?.waitMs ?? 0
  if (atMs < startMs) return []
  const unknown = unknownProgress(load, share, atMs)
  if (load.keepsNumbers !== true) return unknown
  if (plannedIterations(load) === null) return unknown.map((users) => ({ ...users, left: ENDLESS, begun: users.round }))
  if (atMs <= startMs) return []
  const knownMs = Math.max(startMs + 1, (last.lastHeartbeatMs ?? 0) - REPORT_AGE_MS)
  const since = (count: number): number =>
    Math.ceil((FASTER * Math.max(1, count) * Math.max(0, atMs - knownMs)) / (knownMs - startMs))
  const known = mergeProgress([...initialProgress(load), ...(last.progress ?? [])])
  return progressOf(known, unknown).map(({ first, end, round, left, begun = 0 }) => {
    const skipped = Math.min(left, since(round))
    return { first, end, round: round + skipped, left: left - skipped, begun: begun + since(begun) }
  })
}

/**
 * Keeps the highest round and the fewest iterations left for each user, so the order of the entries does not matter, and
 * outdated ones do no harm. The result is sorted, and its ranges do not overlap.
 */
export function mergeProgress(entries: readonly UserProgress[]): UserProgress[] {
  const borders = [...new Set(entries.flatMap(({ first, end }) => [first, end]))].sort((a, b) => a - b)
  const indexOf = new Map(borders.map((border, index) => [border, index]))
  const pieces = borders.map((first, index): UserProgress => ({
    first,
    end: borders[index + 1] ?? first,
    round: -1,
    left: Infinity,
  }))
  for (const { first, end, round, left, begun } of entries)
    for (const piece of pieces.slice(indexOf.get(first), indexOf.get(end))) {
      piece.round = Math.max(piece.round, round)
      piece.left = Math.min(piece.left, left)
      if (begun !== undefined) piece.begun = Math.max(piece.begun ?? 0, begun)
    }
  const merged: UserProgress[] = []
  for (const piece of pieces.filter(({ round }) => round >= 0)) {
    const last = merged.at(-1)
    if (
      last?.end === piece.first &&
      last.round === piece.round &&
      last.left === piece.left &&
      last.begun === piece.begun
    )
      last.end = piece.end
    else merged.push(piece)
  }
  return merged
}

/** The progress entries that overlap these user ranges, clipped to the ranges. */
export function progressOf(progress: readonly UserProgress[], users: readonly UserRange[]): UserProgress[] {
  return users.flatMap(({ first, end }) =>
    progress
      .filter((entry) => entry.first < end && entry.end > first)
      .map((entry) => ({ ...entry, first: Math.max(first, entry.first), end: Math.min(end, entry.end) })),
  )
}
