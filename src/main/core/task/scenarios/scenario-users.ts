import { parseDuration } from '../../../../shared/duration.ts'
import { compileLoad, profileDuration } from '../../../../shared/task/load/load.ts'
import type { LoadSpec } from '../../../../shared/task/task.ts'

/**
 * Numbers the virtual users of the scenarios of a script. Scripts choose an account by `__VU`, so scenarios that run at
 * the same time must have different numbers. As in k6, a scenario can reuse the numbers of one that has ended.
 */

interface Users {
  count: number
  /** In ms of the run. */
  fromMs: number
  toMs: number
  /**
   * True in the open model. `count` is then an upper limit, often large, so these scenarios get the highest numbers.
   */
  isLimit: boolean
}

/** Returns the offset of each scenario. With the offset 10, its first user has the number 11. */
export function userOffsets(loads: readonly LoadSpec[]): number[] {
  const all = loads.map(usersOf)
  const offsets = new Map<Users, number>()
  for (const users of [...all].sort((a, b) => Number(a.isLimit) - Number(b.isLimit) || a.fromMs - b.fromMs)) {
    const taken = [...offsets].filter(([other]) => other.fromMs < users.toMs && users.fromMs < other.toMs)
    let offset = 0
    for (const [other, first] of taken.sort(([, a], [, b]) => a - b))
      if (first < offset + users.count) offset = Math.max(offset, first + other.count)
    offsets.set(users, offset)
  }
  return all.map((users) => offsets.get(users)!)
}

export function highestUserNumber(loads: readonly LoadSpec[]): number {
  return Math.max(...userOffsets(loads).map((offset, i) => offset + usersOf(loads[i]!).count))
}

/** The most users that a scenario of a script has, unless its load is changed. */
export function scriptUsers(load: LoadSpec): number {
  return usersOf(load).count
}

/**
 * Divides users among scenarios as a common factor for their weights would (the Sainte-Laguë method). If there are
 * enough, each scenario with a weight gets at least one.
 */
export function dividedUsers(total: number, weights: readonly number[]): number[] {
  const sum = weights.reduce((all, weight) => all + weight, 0)
  if (sum === 0) return weights.map(() => 0)
  const sure = Math.max(0, total - 2 * weights.length)
  const users = weights.map((weight) => Math.floor((sure * weight) / sum))
  for (let left = total - users.reduce((all, own) => all + own, 0); left > 0; left--) {
    const factors = weights.map((weight, i) => (users[i] === 0 && weight > 0 ? -weight : (users[i]! + 0.5) / weight))
    users[factors.indexOf(Math.min(...factors))]!++
  }
  return users
}

/** The most users that the scenarios have at the same time. */
export function mostUsers(loads: readonly LoadSpec[]): number {
  const all = loads.map(usersOf)
  const at = (ms: number): number =>
    all.reduce((sum, { count, fromMs, toMs }) => sum + (fromMs <= ms && ms < toMs ? count : 0), 0)
  return Math.max(...all.map(({ fromMs }) => at(fromMs)))
}

/** The part of all users that each scenario has, 0–1. */
export function userShares(loads: readonly LoadSpec[]): number[] {
  const counts = loads.map((load) => usersOf(load).count)
  const all = counts.reduce((sum, count) => sum + count, 0)
  return counts.map((count) => count / all)
}

function usersOf(spec: LoadSpec): Users {
  const load = compileLoad(spec)
  const fromMs = parseDuration(spec.startAfter ?? '') ?? 0
  return load.model === 'closed'
    ? { count: load.connections, fromMs, toMs: load.durationMs ?? Infinity, isLimit: false }
    : { count: load.maxInFlight, fromMs, toMs: profileDuration(load.profile), isLimit: true }
}
