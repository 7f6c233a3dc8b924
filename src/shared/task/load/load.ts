import { msg } from '../../messages/en/task.ts'
import { parseDuration } from '../../duration.ts'
import { AppError } from '../../errors.ts'
import type { LoadChange, LoadSpec, StageSpec, UserStage } from '../task.ts'
import type { UserNumbering } from './user-numbering.ts'

/**
 * A load profile: how many iterations are due by a given time.
 *
 * A profile is a piecewise-linear target rate over time. `cumulative(t)` is its exact integral N(t), and `instantOf(n)`
 * the inverse. Arrival k (1, 2, …) is due when N(t) = k − ½. So every whole second of a constant rate contains exactly
 * that many arrivals, no arrival falls on the border between two seconds, and N(end), rounded, is the planned total. A
 * change of rate keeps N continuous, so it causes neither a burst nor lost arrivals.
 */
export interface LoadProfile {
  /** Target rate at the start, in iterations per second. */
  startRate: number
  /**
   * Linear pieces in order; `target` is the rate at the end of the piece. A piece of length 0 is a jump. After the last
   * piece the rate is 0.
   */
  pieces: { durationMs: number; target: number }[]
  /** The load begins at this instant (ms): the rate before it is 0, and cannot be changed. Default: 0. */
  waitMs?: number
  /** Arrival k is due when N(t) = k − 1 + `phase`. Between 0 and 1; default: ½. */
  phase?: number
  /**
   * The profile before this instant (ms) has been merged into one piece (`merged-profile.ts`). For instants before it,
   * `cumulative` is only approximate.
   */
  foldedMs?: number
  /**
   * The planned number of arrivals before each change of rate, oldest first. It is set only for random arrivals, whose
   * times depend on these numbers. A node that joins later needs the list to compute the same times as the other nodes.
   */
  earlierTotals?: EarlierTotal[]
}

export interface EarlierTotal {
  total: number
  /** The number of arrivals that were planned up to the change. */
  until: number
  /** Only on the first of a list: the changes before it that were removed, and the random arrivals up to it. */
  merged?: { changes: number; arrivals: number }
}

/** A LoadSpec compiled for execution. */
export type LoadPlan = OpenLoad | ClosedLoad

/** What an engine needs beside a new profile to go beyond the planned users. */
export interface LoadGrowth {
  /** With a rate: the factor for the pool and the limits that the task sets. Above 1, and never lowered. */
  limitScale?: number
}

interface Changeable extends LoadGrowth {
  /** Only for a scenario. */
  numberings?: Record<string, UserNumbering>
  /** The latest change, and when it takes effect, ms of the run. */
  change?: LoadChange & { atMs: number }
  /** A capacity search sets this load, so it is not known how high it will get. */
  isSearch?: true
  /** Describes a period in the middle of a run, so iterations are in progress at its start and at its end. */
  isSteady?: true
}

/** Open model: iterations start at their planned instants, whether or not earlier ones have ended. */
export interface OpenLoad extends Changeable {
  model: 'open'
  /** Includes the time before the load begins, and the warm-up. */
  profile: LoadProfile
  /** Arrivals due before this instant (ms) are excluded from the result. Rates are measured from here on. */
  warmupMs: number
  arrivals: 'uniform' | 'poisson'
  /** Limit of open connections, for the whole cluster. */
  maxConnections: number
  /** Limit of iterations that are waiting or in progress; arrivals beyond it are dropped. */
  maxInFlight: number
}

/** Closed model: each virtual user starts its next iteration when the previous one has ended. */
export interface ClosedLoad extends Changeable {
  model: 'closed'
  /** The highest planned number of virtual users. In a search: the places for users, see `added-users.ts`. */
  connections: number
  /**
   * The number of virtual users over time: a profile whose "rates" are numbers of users. Its last value stays in effect
   * after its end. Missing if the number never changes.
   */
  users?: LoadProfile
  /** As in k6, a user starts or stops only when `users` has reached the next whole number. */
  wholeSteps?: true
  /** Length of the run in ms, including the time before the load begins and the warm-up. Null: the run ends after `requests`. */
  durationMs: number | null
  /** The task relies on the numbers of its iterations, so users take theirs along when they move. */
  keepsNumbers?: true
  /** Number of iterations. Null: the run ends after `durationMs`. */
  requests: number | null
  /** Iterations started before this instant (ms) are excluded from the result. */
  warmupMs: number
}

/** Whether a load has virtual users (closed model) instead of a rate. */
export function isClosed(load: LoadSpec): boolean {
  return load.rate === undefined && rateStages(load).length === 0
}

/** The stages that set a rate; empty if the load has no such stages. */
export function rateStages({ stages = [] }: Pick<LoadSpec, 'stages'>): StageSpec[] {
  return stages.filter((stage): stage is StageSpec => 'target' in stage)
}

/** The stages that set a number of virtual users; empty if the load has no such stages. */
export function userStages({ stages = [] }: Pick<LoadSpec, 'stages'>): UserStage[] {
  return stages.filter((stage): stage is UserStage => 'users' in stage)
}

const DEFAULT_CONNECTIONS = 10
const DEFAULT_TIMEOUT_MS = 10_000

// Stored and sent loads call their virtual users `connections`, and their iterations `requests`. The next functions read
// these fields under the names of what they mean.

/** The constant number of virtual users that a task sets. With a rate, the same field limits the connections instead. */
export function writtenUsers(load: LoadSpec): number | undefined {
  return isClosed(load) ? load.connections : undefined
}

/** The highest number of virtual users that a task sets, as a constant or in its stages. 0 with a rate. */
export function mostWrittenUsers(load: LoadSpec): number {
  return Math.max(writtenUsers(load) ?? 0, ...userStages(load).map(({ users }) => users))
}

/** The number of iterations that a task sets for all users together. See also {@link totalIterations}. */
export function writtenIterations({ requests }: LoadSpec): number | undefined {
  return requests
}

/** The highest number of virtual users that was planned at the start. See also {@link peakUsers}. */
export function plannedUserCount({ connections }: Pick<ClosedLoad, 'connections'>): number {
  return connections
}

/** After how many iterations the virtual users end. Null if they end by time, and with a rate. */
export function plannedIterations(load: LoadPlan): number | null {
  return load.model === 'closed' ? load.requests : null
}

/** The iterations of all users together, if their number is fixed. */
export function totalIterations({
  requests,
  iterationsPerUser,
  connections = DEFAULT_CONNECTIONS,
}: LoadSpec): number | undefined {
  return iterationsPerUser === undefined ? requests : iterationsPerUser * connections
}

/**
 * Target rate at an instant, in iterations per second. At a jump, the rate after it; before the start and after the
 * end, 0. With `wholeSteps`, the change within a piece is truncated to a whole number.
 */
export function rateAt(profile: LoadProfile, ms: number, wholeSteps = false): number {
  if (ms < 0) return 0
  let start = 0
  let from = profile.startRate
  for (const { durationMs, target } of profile.pieces) {
    if (ms < start + durationMs) {
      const change = ((target - from) * (ms - start)) / durationMs
      return from + (wholeSteps ? Math.trunc(change) : change)
    }
    start += durationMs
    from = target
  }
  return 0
}

/**
 * Number of virtual users at an instant, over all nodes: user i (1, 2, …) is active while the profile `users` is at
 * least i − ½, unless the load has `wholeSteps`.
 */
export function usersAt(
  { connections, users, wholeSteps }: Pick<ClosedLoad, 'connections' | 'users' | 'wholeSteps'>,
  ms: number,
): number {
  if (users === undefined) return connections
  return Math.round(ms < profileDuration(users) ? rateAt(users, ms, wholeSteps) : (users.pieces.at(-1)?.target ?? 0))
}

/** The highest number of virtual users, including those that were added during the run. */
export function peakUsers({ connections, users }: Pick<ClosedLoad, 'connections' | 'users'>): number {
  return users === undefined ? connections : Math.round(peakRate(users))
}

/** The highest rate or number of users that is still planned at an instant. */
export function peakFrom(load: LoadPlan, ms: number): number {
  return peakRate(load.model === 'open' ? load.profile : usersUntil(load, ms + 1), ms)
}

/** The number of users as a profile that lasts at least `ms`. */
export function usersUntil({ users, connections }: ClosedLoad, ms: number): LoadProfile {
  const profile = users ?? { startRate: connections, pieces: [] }
  const restMs = ms - profileDuration(profile)
  const target = profile.pieces.at(-1)?.target ?? profile.startRate
  return restMs <= 0 ? profile : { ...profile, pieces: [...profile.pieces, { durationMs: restMs, target }] }
}

/** Highest target rate between two instants, in iterations per second. */
export function peakRate(profile: LoadProfile, fromMs = 0, toMs: number = Infinity): number {
  let peak = rateAt(profile, fromMs)
  let end = 0
  for (const { durationMs, target } of profile.pieces) {
    if (end >= toMs) break
    end += durationMs
    if (end > fromMs) peak = Math.max(peak, end <= toMs ? target : rateAt(profile, toMs))
  }
  return fromMs > 0 ? peak : Math.max(peak, profile.startRate)
}

/** N(t): iterations due by an instant, as a fraction. */
export function cumulative(profile: LoadProfile, ms: number): number {
  let due = 0
  let left = Math.max(0, ms)
  let from = profile.startRate
  for (const { durationMs, target } of profile.pieces) {
    if (left < durationMs) return due + area(from, from + ((target - from) * left) / durationMs, left)
    due += area(from, target, durationMs)
    left -= durationMs
    from = target
  }
  return due
}

/**
 * Inverse of N: the first instant (ms) by which `n` iterations are due; Infinity if the profile has fewer. Arrival k is
 * due at `instantOf(profile, k - 0.5)`.
 */
export function instantOf(profile: LoadProfile, n: number): number {
  if (n <= 0) return 0
  let due = 0
  let start = 0
  let from = profile.startRate
  for (const { durationMs, target } of profile.pieces) {
    const within = area(from, target, durationMs)
    if (n === due + within) return start + durationMs
    if (n < due + within) return start + Math.min(durationMs, timeFor(n - due, from, target, durationMs))
    due += within
    start += durationMs
    from = target
  }
  return Infinity
}

export function profileDuration(profile: LoadProfile): number {
  return profile.pieces.reduce((sum, { durationMs }) => sum + durationMs, 0)
}

/** Number of arrivals in the whole profile. */
export function plannedTotal(profile: LoadProfile): number {
  return dueBy(profile, Infinity)
}

function dueBy(profile: LoadProfile, ms: number): number {
  return Math.max(0, Math.round(cumulative(profile, ms) + (0.5 - (profile.phase ?? 0.5))))
}

/** Numbers of the arrivals due in [fromMs, toMs): from `first` up to, but not including, `end`. */
export function arrivalsBetween(profile: LoadProfile, fromMs: number, toMs: number): { first: number; end: number } {
  return {
    first: 1 + dueBefore(profile, fromMs),
    end: 1 + Math.max(dueBefore(profile, fromMs), dueBefore(profile, toMs)),
  }
}

/**
 * Keeps the profile before `atMs`, then jumps to `rate` and holds it until `endMs`. N stays continuous. A load that
 * has not begun begins with the new rate. After the end of the profile nothing changes.
 */
export function withRate(
  profile: LoadProfile,
  atMs: number,
  rate: number,
  endMs: number = profileDuration(profile),
): LoadProfile {
  const fromMs = Math.max(atMs, profile.waitMs ?? 0)
  if (fromMs >= profileDuration(profile)) return profile
  const rest = endMs - fromMs
  const before = until(profile, fromMs)
  if (before.pieces.length === 0) return { ...before, startRate: rate, pieces: [{ durationMs: rest, target: rate }] }
  return { ...before, pieces: [...before.pieces, { durationMs: 0, target: rate }, { durationMs: rest, target: rate }] }
}

/** Whether the rate jumps at or after `fromMs` and before `toMs`, as it does at each {@link withRate}. */
export function jumpsBetween({ pieces }: LoadProfile, fromMs: number, toMs: number): boolean {
  let ms = 0
  return pieces.some(({ durationMs }) => (ms += durationMs) >= fromMs && ms < toMs && durationMs === 0)
}

/** The profile up to the instant by which `n` iterations are due. */
export function endAfter(profile: LoadProfile, n: number): LoadProfile {
  return until(profile, instantOf(profile, n))
}

/** The profile itself, or its beginning if it has more than `n` arrivals. */
export function withAtMost(profile: LoadProfile, n: number): LoadProfile {
  return plannedTotal(profile) > n ? endAfter(profile, n) : profile
}

/** Corner points of the profile, `[ms, rate]` in order, for charts. A jump gives two points at the same instant. */
export function planBorders(profile: LoadProfile): [ms: number, rate: number][] {
  let ms = 0
  return [
    [0, profile.startRate],
    ...profile.pieces.map(({ durationMs, target }): [number, number] => [(ms += durationMs), target]),
  ]
}

/**
 * While a scenario waits for the end of others, its load begins at least this late, ms of the run: in more than a year.
 * So nodes and results treat it like any load that has not begun. See `held-load.ts`.
 */
export const AWAITED_START_MS: number = 2 ** 35

/** Like {@link planBorders}, but without a load whose start is not known yet. */
export function knownBorders(profile: LoadProfile): [ms: number, rate: number][] {
  return planBorders(profile).filter(([ms]) => ms < AWAITED_START_MS)
}

/** The corners of the number of virtual users or of the target rate. @param endMs for users without a planned end. */
export function levelsOf(load: LoadPlan, endMs: number): [ms: number, level: number][] {
  return knownBorders(load.model === 'open' ? load.profile : usersUntil(load, load.durationMs ?? endMs))
}

/** Default limit per server. Not derived from `maxInFlight`, because one iteration can use several connections. */
const DEFAULT_MAX_CONNECTIONS = 4000

/**
 * Compiles a parsed load. `iterationMs` is the time that the default `maxInFlight` allows for one iteration.
 * Throws AppError `bad-input` for a load that would never end.
 */
export function compileLoad(spec: LoadSpec, iterationMs: number = DEFAULT_TIMEOUT_MS): LoadPlan {
  const waitMs = durationInMs(spec.startAfter)
  const warmupMs = excludedRampMs(spec) + durationInMs(spec.warmup)
  if (isClosed(spec)) return closedAfter(closed(spec, warmupMs), waitMs)
  const whole = after(warmedUp(spec.stages === undefined ? steady(spec) : staged(rateStages(spec)), spec), waitMs)
  // An arrival that is due exactly at the end of the warm-up counts towards `requests`.
  const profile = withAtMost(whole, dueBefore(whole, waitMs + warmupMs) + (spec.requests ?? Infinity))
  return {
    model: 'open',
    profile,
    warmupMs: waitMs + warmupMs,
    arrivals: spec.arrivals ?? 'uniform',
    maxConnections: spec.connections ?? DEFAULT_MAX_CONNECTIONS,
    maxInFlight: spec.maxInFlight ?? spec.userPool ?? defaultMaxInFlight(profile, iterationMs),
  }
}

function closed(spec: LoadSpec, warmupMs: number): ClosedLoad {
  if (spec.stages !== undefined) return closedInStages(spec, warmupMs)
  if (spec.duration === undefined && totalIterations(spec) === undefined) throw endless()
  const connections = spec.connections ?? DEFAULT_CONNECTIONS
  const rampMs = durationInMs(spec.ramp)
  const rise = staged([{ duration: spec.ramp ?? '0s', target: connections }])
  return {
    model: 'closed',
    connections,
    ...(rampMs === 0 ? {} : { users: warmedUp(rise, spec) }),
    durationMs: spec.duration === undefined ? null : durationInMs(spec.duration) + durationInMs(spec.warmup),
    requests: totalIterations(spec) ?? null,
    warmupMs,
  }
}

function closedInStages(spec: LoadSpec, warmupMs: number): ClosedLoad {
  const users = warmedUp(staged(userStages(spec).map(({ duration, users: target }) => ({ duration, target }))), spec)
  return {
    model: 'closed',
    connections: peakRate(users),
    users,
    durationMs: profileDuration(users),
    requests: null,
    warmupMs,
  }
}

function staged(stages: readonly StageSpec[]): LoadProfile {
  return {
    startRate: 0,
    pieces: stages.map(({ duration, target }) => ({ durationMs: durationInMs(duration), target })),
  }
}

/** A constant rate, with a linear ramp-up if requested, that ends with the duration or the number of requests. */
function steady(spec: LoadSpec): LoadProfile {
  const { rate = 0, requests } = spec
  if (spec.duration === undefined && (requests === undefined || rate <= 0)) throw endless()
  const rampMs = durationInMs(spec.ramp)
  const wantedMs = spec.duration === undefined ? null : durationInMs(spec.duration)
  const hold = { durationMs: wantedMs ?? ((requests ?? 0) / rate) * 1000, target: rate }
  const open: LoadProfile =
    rampMs > 0
      ? { startRate: 0, pieces: [{ durationMs: rampMs, target: rate }, hold] }
      : { startRate: rate, pieces: [hold] }
  return until(open, wantedMs ?? instantOf(open, requests ?? 0))
}

/** Length of the ramp or first stage if it is excluded from the result, otherwise 0. */
export function excludedRampMs({ excludeRamp, ramp, stages }: LoadSpec): number {
  return excludeRamp === true ? durationInMs(ramp ?? stages?.[0]?.duration) : 0
}

/** Adds the warm-up: after an excluded ramp, or else in front of the profile, at its first rate above 0. */
function warmedUp(profile: LoadProfile, spec: LoadSpec): LoadProfile {
  const warmupMs = durationInMs(spec.warmup)
  const [ramp, ...rest] = profile.pieces
  if (warmupMs > 0 && ramp !== undefined && excludedRampMs(spec) > 0)
    return { ...profile, pieces: [ramp, { durationMs: warmupMs, target: ramp.target }, ...rest] }
  const rate = profile.startRate > 0 ? profile.startRate : profile.pieces.find(({ target }) => target > 0)?.target
  if (warmupMs === 0 || rate === undefined) return profile
  return {
    startRate: rate,
    pieces: [{ durationMs: warmupMs, target: rate }, { durationMs: 0, target: profile.startRate }, ...profile.pieces],
  }
}

/** Delays the profile: the rate is 0 for the first `waitMs`. */
function after(profile: LoadProfile, waitMs: number): LoadProfile {
  if (waitMs === 0) return profile
  const { startRate, pieces } = profile
  return {
    startRate: 0,
    pieces: [
      { durationMs: waitMs, target: 0 },
      ...(startRate === 0 ? [] : [{ durationMs: 0, target: startRate }]),
      ...pieces,
    ],
    waitMs,
  }
}

/** Delays a closed load: there are no virtual users for the first `waitMs`. */
function closedAfter(load: ClosedLoad, waitMs: number): ClosedLoad {
  if (waitMs === 0) return load
  return {
    ...load,
    users: after(load.users ?? { startRate: load.connections, pieces: [] }, waitMs),
    durationMs: load.durationMs === null ? null : waitMs + load.durationMs,
    warmupMs: waitMs + load.warmupMs,
  }
}

/** Cuts the profile off at `ms`. A jump exactly at `ms` is left out. */
export function until(profile: LoadProfile, ms: number): LoadProfile {
  const pieces: LoadProfile['pieces'] = []
  let left = ms
  let from = profile.startRate
  for (const { durationMs, target } of profile.pieces) {
    if (left <= 0) break
    pieces.push(
      left < durationMs
        ? { durationMs: left, target: from + ((target - from) * left) / durationMs }
        : { durationMs, target },
    )
    left -= durationMs
    from = target
  }
  return { ...profile, pieces }
}

/** Number of arrivals due before an instant. One that is due exactly at the end of the profile counts as before it. */
export function dueBefore(profile: LoadProfile, ms: number): number {
  if (ms >= profileDuration(profile)) return plannedTotal(profile)
  const last = dueBy(profile, ms)
  return last > 0 && roundedInstant(instantOf(profile, last - 1 + (profile.phase ?? 0.5))) >= ms ? last - 1 : last
}

/**
 * Rounds an instant to nanoseconds. Otherwise, floating-point errors could put an arrival on the border between two
 * seconds into either one, and the nodes and the master could disagree.
 */
export function roundedInstant(ms: number): number {
  return Math.round(ms * 1e6) / 1e6
}

/** Default limit of iterations in flight: enough for one full iteration at the peak rate, between 1,000 and 100,000. */
export function defaultMaxInFlight(profile: LoadProfile, iterationMs: number): number {
  const waiting = Math.ceil((peakRate(profile) * iterationMs) / 1000)
  return Math.min(100_000, Math.max(1000, waiting))
}

/** Number of iterations in a linear piece: the area of a trapezoid. */
function area(fromRate: number, toRate: number, ms: number): number {
  return ((fromRate + toRate) * ms) / 2000
}

/**
 * Time into a linear piece (ms) after which `m` of its iterations are due. It is the root of r₀·t + a·t²/2 = m, written
 * as 2m / (r₀ + √(r₀² + 2am)), which stays precise when the slope a is small.
 */
function timeFor(m: number, fromRate: number, toRate: number, ms: number): number {
  if (fromRate === toRate) return (m / fromRate) * 1000
  const slope = ((toRate - fromRate) / ms) * 1000
  return (2000 * m) / (fromRate + Math.sqrt(Math.max(0, fromRate * fromRate + 2 * slope * m)))
}

/** Length in ms; 0 if left out. The duration has been validated with the task. */
export function durationInMs(duration: string | undefined): number {
  return duration === undefined ? 0 : (parseDuration(duration) ?? 0)
}

function endless(): AppError {
  return new AppError('bad-input', msg('load.endless'), { hint: msg('load.giveEnd') })
}
