import { parseDuration } from '../../duration.ts'
import { compileLoad, plannedUserCount, userStages } from '../load/load.ts'
import type { UserReuse } from '../load/user-numbering.ts'
import type { TaskSpec } from '../task.ts'
import { gracefulRampDownMs, preAllocatedOf, withMaxDuration } from '../load/script-load.ts'
import { scenarioOptions } from '../script.ts'
import { gracefulStopMs } from '../steps/steps.ts'
import { sendingEndMs } from '../load/run-rates.ts'

/**
 * Numbers the virtual users of the scenarios of a script. Scripts choose an account by `__VU`, so scenarios that run at
 * the same time must have different numbers. As in k6, a scenario can go on with the users of one that has ended.
 */

type Scenario = Pick<TaskSpec, 'load' | 'script'>

type Order = (a: Users, b: Users) => number

interface Users {
  /** With a rate it is an upper limit, often large, so such scenarios get the highest numbers. */
  count: number
  /** How many of them are created before the start. */
  initial: number
  /** In ms of the run, including the time for the last iterations. */
  fromMs: number
  toMs: number
  hasRate: boolean
}

/** Each of up to 100 scenarios asks for the offsets of all. */
const known = new WeakMap<readonly Scenario[], number[]>()

/** Returns the offset of each scenario. With the offset 10, its first user has the number 11. */
export function userOffsets(scenarios: readonly Scenario[]): number[] {
  return known.getOrInsertComputed(scenarios, () => offsetsOf(scenarios.map(usersOf)))
}

function offsetsOf(all: readonly Users[]): number[] {
  const byStart: Order = (a, b) => a.fromMs - b.fromMs
  // The numbers of a scenario are adjacent, so small scenarios that come first can leave gaps that nobody fits.
  const bySize: Order = (a, b) => b.initial - a.initial || byStart(a, b)
  const needed = mostAtOnce(all)
  const rested = placed(all, needed, byStart)
  if (highestInitial(all, rested) === needed) return rested
  const lowest = placed(all, 0, byStart)
  const packed = placed(all, 0, bySize)
  return highestInitial(all, packed) < highestInitial(all, lowest) ? packed : lowest
}

/** Among the numbers up to `highest`, a scenario gets those that have rested longest, as in k6. Otherwise the lowest. */
function placed(all: readonly Users[], highest: number, order: Order): number[] {
  const done: (Users & { offset: number })[] = []
  const offsets = new Map<Users, number>()
  for (const users of [...all].sort(
    (a, b) => Number(a.count > a.initial) - Number(b.count > b.initial) || order(a, b),
  )) {
    const taken = done.filter((other) => other.fromMs < users.toMs && users.fromMs < other.toMs)
    const edges = done.flatMap(({ offset, initial, count }) => [offset + initial, offset + count])
    const free = [...new Set([0, Math.max(0, highest - users.initial), ...edges])]
      .filter((offset) => taken.every((other) => overlap(offset, users.count, other.offset, other.count) === 0))
      .sort((a, b) => a - b)
    const use = (offset: number): number =>
      done.reduce((sum, one) => sum + overlap(offset, users.initial, one.offset, one.initial) * (1 + one.fromMs), 0)
    const [offset = free[0]!] = free.filter((one) => one + users.initial <= highest).sort((a, b) => use(a) - use(b))
    offsets.set(users, offset)
    done.push({ ...users, offset })
  }
  return all.map((users) => offsets.get(users)!)
}

/** How many numbers two ranges have in common. */
function overlap(offset: number, count: number, otherOffset: number, otherCount: number): number {
  return Math.max(0, Math.min(offset + count, otherOffset + otherCount) - Math.max(offset, otherOffset))
}

function highestInitial(all: readonly Users[], offsets: readonly number[]): number {
  return Math.max(...all.map(({ initial }, i) => offsets[i]! + initial))
}

export function highestUserNumber(scenarios: readonly Scenario[]): number {
  return Math.max(...userOffsets(scenarios).map((offset, i) => offset + scriptUsers(scenarios[i]!)))
}

/** The highest number of a user that is created before the start. */
export function highestInitialUser(scenarios: readonly TaskSpec[]): number {
  return highestInitial(scenarios.map(usersOf), userOffsets(withoutUnplanned(scenarios)))
}

/** The scenarios without the users that `maxVUs` allows beyond `preAllocatedVUs`; the same array if there are none. */
export function withoutUnplanned(scenarios: readonly TaskSpec[]): readonly TaskSpec[] {
  const all = scenarios.map(usersOf)
  if (!scenarios.every(hasExecutor) || all.every(({ count, initial }) => count === initial)) return scenarios
  return scenarios.map((spec, i) => ({ ...spec, load: { ...spec.load, maxInFlight: all[i]!.initial } }))
}

export function hasExecutor({ script }: Scenario): boolean {
  return script !== undefined && scenarioOptions(script)['executor'] !== undefined
}

/** The most users that a scenario of a script has, unless its load is changed. */
export function scriptUsers(scenario: Scenario): number {
  return usersOf(scenario).count
}

/**
 * Which users a scenario has in common with others; undefined if there are none. The scenarios of a task file have their
 * own users, because each can connect in another way.
 */
export function userReuse(scenarios: readonly TaskSpec[], index: number): UserReuse | undefined {
  if (!scenarios.every(hasExecutor)) return undefined
  if (new Set(scenarios.map(({ transport }) => JSON.stringify(transport))).size > 1) return undefined
  const all = userOffsets(scenarios).map((offset, i) => ({ ...usersOf(scenarios[i]!), offset }))
  const own = all[index]!
  const linkedTo = (one: typeof own): typeof all =>
    all.filter((other) => overlap(one.offset, one.initial, other.offset, other.initial) > 0)
  const group = new Set([own])
  for (const member of group) for (const other of linkedTo(member)) group.add(other)
  if (group.size === 1) return undefined
  const lowest = Math.min(...[...group].map(({ offset }) => offset))
  return {
    offset: own.offset,
    count: own.initial,
    group: lowest,
    groupUsers: Math.max(...[...group].map(({ offset, initial }) => offset + initial)) - lowest,
    groupHasRate: [...group].some(({ hasRate }) => hasRate),
    earlier: linkedTo(own)
      .filter(({ fromMs }) => fromMs < own.fromMs)
      .map((one) => ({ offset: one.offset, count: one.initial })),
  }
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

/** The most users that the scenarios have at the same time, without those that a rate adds. */
export function mostUsers(scenarios: readonly Scenario[]): number {
  return mostAtOnce(scenarios.map(usersOf))
}

/** Like {@link mostUsers}, but a ramp holds only the users that it needs at the time. That is how k6 plans. */
export function usersInK6(scenarios: readonly Scenario[]): number {
  const all = scenarios.map((scenario) => {
    const users = usersOf(scenario)
    const corners = [{ ms: users.fromMs, users: 0 }]
    for (const stage of userStages(scenario.load))
      corners.push({ ms: corners.at(-1)!.ms + (parseDuration(stage.duration) ?? 0), users: stage.users })
    return { ...users, corners, heldMs: gracefulRampDownMs(scenario) ?? 0 }
  })
  const heldAt = (ms: number, { initial, fromMs, toMs, corners, heldMs }: (typeof all)[number]): number => {
    if (ms < fromMs || ms >= toMs) return 0
    if (corners.length === 1) return initial
    const passed = corners.filter((one) => ms - heldMs <= one.ms && one.ms <= ms).map(({ users }) => users)
    return Math.max(usersAt(corners, ms - heldMs), usersAt(corners, ms), ...passed)
  }
  const moments = all.flatMap(({ corners, heldMs, toMs }) => [
    toMs - 1,
    ...corners.flatMap(({ ms }) => [ms, ms + heldMs]),
  ])
  return Math.round(Math.max(...[...new Set(moments)].map((ms) => all.reduce((sum, one) => sum + heldAt(ms, one), 0))))
}

function usersAt(corners: readonly { ms: number; users: number }[], ms: number): number {
  const last = corners.findLastIndex((one) => one.ms <= ms)
  const [from, to] = [corners[last], corners[last + 1]]
  if (from === undefined || to === undefined) return from?.users ?? 0
  return from.users + ((to.users - from.users) * (ms - from.ms)) / (to.ms - from.ms)
}

function mostAtOnce(all: readonly Users[]): number {
  const at = (ms: number): number =>
    all.reduce((sum, { initial, fromMs, toMs }) => sum + (fromMs <= ms && ms < toMs ? initial : 0), 0)
  return Math.max(...all.map(({ fromMs }) => at(fromMs)))
}

/** The part of all users that each scenario has, 0–1. */
export function userShares(scenarios: readonly Scenario[]): number[] {
  const counts = scenarios.map(scriptUsers)
  const all = counts.reduce((sum, count) => sum + count, 0)
  return counts.map((count) => count / all)
}

function usersOf(scenario: Scenario): Users {
  const load = withMaxDuration(scenario, compileLoad(scenario.load))
  const fromMs = parseDuration(scenario.load.startAfter ?? '') ?? 0
  // One that waits for others can run at any time.
  const toMs = scenario.load.after === undefined ? sendingEndMs(load, null) + graceMs(scenario) : Infinity
  return load.model === 'closed'
    ? { count: plannedUserCount(load), initial: plannedUserCount(load), fromMs, toMs, hasRate: false }
    : { count: load.maxInFlight, initial: preAllocatedOf(scenario, load) || 1, fromMs, toMs, hasRate: true }
}

/** How long the executor of a scenario reserves its users after its end. */
function graceMs({ load, script }: Scenario): number {
  if (script === undefined || !hasExecutor({ load, script })) return 0
  const endsWithoutUsers = userStages(load).at(-1)?.users === 0
  return Math.min(gracefulStopMs(script), endsWithoutUsers ? gracefulRampDownMs({ load, script })! : Infinity)
}
