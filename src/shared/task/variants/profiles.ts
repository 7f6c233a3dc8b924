import { formatDuration } from '../../duration.ts'
import { exact } from '../../quantity.ts'
import { defined } from '../../records.ts'
import type { ProfileName } from '../load/load-variant.ts'
import { compileLoad, isClosed, durationInMs, profileDuration, totalIterations } from '../load/load.ts'
import { peakOf, scaledUsers } from '../load/scaled-load.ts'
import type { RateLimit, LoadSpec } from '../task.ts'
import { peakOfLimit, scaledRateLimit } from '../steps/rate-limits.ts'
import { scaledLimits, scaledLoad, scaledRate } from './scale.ts'

/** The load of a task or a scenario. */
export interface ProfiledLoad {
  load: LoadSpec
  /** About how long one iteration takes, with its pauses and pacing. */
  visitMs: number
}

export interface Profile {
  name: ProfileName
  scale: number
  /** Null: the profile's own length. */
  durationMs: number | null
}

/** Stages, with the load at their end as a multiple of the task's highest. */
type Shape = [length: number, factor: number][]

const MINUTE_MS = 60_000
/** The lengths are minutes, or visits if these take longer. */
const SHAPES: Record<'stress' | 'spike', Shape> = {
  stress: [1, 1.5, 2].flatMap((factor): Shape => [
    [1, factor],
    [2, factor],
  ]),
  spike: [
    [1, 1],
    [1, 1],
    [0, 3],
    [1, 3],
    [0, 1],
    [2, 1],
  ],
}
const SOAK = { minMs: 60 * MINUTE_MS, minVisits: 20, maxRampShare: 0.1 }
const SMOKE = { ms: 30_000, maxIterations: 10, rate: 1 }

/** The load of each workload in a kind of test. Users stay users, and rates stay rates. */
export function profileLoads(workloads: readonly ProfiledLoad[], { name, scale, durationMs }: Profile): LoadSpec[] {
  if (name === 'smoke') return smokeLoads(workloads, durationMs).map((load) => scaledLoad(load, scale))
  const shaped = workloads.filter((one) => !isSideJob(one, workloads))
  const lengthMs = durationMs ?? usualLengthMs(name, shaped, scale)
  const loads = workloads.map((workload) => {
    const { load } = workload
    if (!shaped.includes(workload)) return scaledLoad(load, scale)
    return name === 'soak' ? scaledLoad(soakLoad(load, lengthMs), scale) : inStages(load, SHAPES[name], lengthMs, scale)
  })
  return inOrder(
    workloads.map(({ load }) => load),
    loads,
  )
}

/**
 * A limit that users share changes like the load, or more users would send no more.
 * @param loads as {@link profileLoads} has made them.
 */
export function profileLimit(
  limit: RateLimit,
  loads: readonly LoadSpec[],
  { name, scale }: { name: ProfileName | undefined; scale: number },
): RateLimit {
  if (limit.per === 'user') return limit
  if (name === undefined) return scaledRateLimit(limit, scale)
  const { rate: _, stages, ...settings } = limit
  const steady = scaledRateLimit(stages === undefined ? limit : { ...settings, rate: peakOfLimit(limit) }, scale)
  if (name === 'smoke' || name === 'soak') return steady
  const lengths = loads.find((load) => load.stages?.length === SHAPES[name].length)!.stages!
  const target = (factor: number): number => exact(peakOfLimit(steady) * factor)
  return {
    ...settings,
    stages: SHAPES[name].map(([, factor], i) => ({ duration: lengths[i]!.duration, target: target(factor) })),
  }
}

/** The shortest length at which each level of a profile lasts for a whole visit. */
export function shortestMs(name: ProfileName, visitMs: number): number {
  if (name === 'smoke' || name === 'soak') return visitMs
  const holds = SHAPES[name].filter(([, factor], i, all) => factor === all[i - 1]?.[1])
  return (visitMs * totalOf(SHAPES[name])) / Math.min(...holds.map(([length]) => length))
}

/** A fixed number of iterations beside a load that runs for a time, such as one import. It must not become a loop. */
function isSideJob(workload: ProfiledLoad, all: readonly ProfiledLoad[]): boolean {
  const isCounted = ({ load }: ProfiledLoad): boolean => isClosed(load) && totalIterations(load) !== undefined
  return isCounted(workload) && !all.every(isCounted)
}

function usualLengthMs(name: Exclude<ProfileName, 'smoke'>, workloads: readonly ProfiledLoad[], scale: number): number {
  const lengths = workloads.flatMap(({ load, visitMs }) => {
    const betweenArrivalsMs = isClosed(load) ? 0 : 1000 / (peakOf(load) * scale)
    if (name !== 'soak') return [betweenArrivalsMs, totalOf(SHAPES[name]) * wholeMinutes(visitMs)]
    const ownMs = (endOf(load) ?? 0) - durationInMs(load.startAfter)
    return [betweenArrivalsMs, SOAK.minMs, SOAK.minVisits * visitMs, ownMs]
  })
  return wholeMinutes(Math.max(...lengths))
}

function wholeMinutes(ms: number): number {
  return Math.max(1, Math.ceil(exact(ms / MINUTE_MS))) * MINUTE_MS
}

function totalOf(shape: Shape): number {
  return shape.reduce((sum, [length]) => sum + length, 0)
}

/** The fields of a load that say neither how much is sent, nor for how long. */
function settingsOf(load: LoadSpec): LoadSpec {
  const { warmup, after, startAfter, arrivals, shownPer, excludeRamp, cutOff } = load
  return defined<LoadSpec>({
    warmup,
    after,
    startAfter,
    arrivals,
    shownPer,
    excludeRamp,
    cutOff,
    ...(isClosed(load) ? {} : scaledLimits(load, 1)),
  })
}

function inStages(load: LoadSpec, shape: Shape, lengthMs: number, scale: number): LoadSpec {
  const stepMs = lengthMs >= MINUTE_MS ? 1000 : 1
  // Rounds the borders instead of the lengths, so that the stages add up to the whole.
  const borderMs = (i: number): number =>
    Math.round((lengthMs * totalOf(shape.slice(0, i))) / totalOf(shape) / stepMs) * stepMs
  const stages = shape.map(([, factor], i) => ({
    duration: formatDuration(borderMs(i + 1) - borderMs(i)),
    factor: factor * scale,
  }))
  const peak = peakOf(load)
  if (isClosed(load))
    return {
      stages: stages.map(({ duration, factor }) => ({ duration, users: scaledUsers(peak, factor) })),
      ...settingsOf(load),
    }
  return {
    stages: stages.map(({ duration, factor }) => ({ duration, target: scaledRate(peak, factor, load) })),
    ...settingsOf(load),
    ...scaledLimits(load, Math.max(...stages.map(({ factor }) => factor))),
  }
}

/** Takes as long as the task to reach the highest load. */
function soakLoad(load: LoadSpec, lengthMs: number): LoadSpec {
  const { stages = [] } = load
  const peak = peakOf(load)
  const rising = stages.slice(0, 1 + stages.findIndex((one) => ('users' in one ? one.users : one.target) === peak))
  const ownMs = rising.reduce((sum, { duration }) => sum + durationInMs(duration), durationInMs(load.ramp))
  const rampMs = Math.min(ownMs, Math.round(SOAK.maxRampShare * lengthMs))
  return {
    ...(isClosed(load) ? { connections: peak } : { rate: peak }),
    duration: formatDuration(lengthMs),
    ...(rampMs > 0 && { ramp: formatDuration(rampMs) }),
    ...settingsOf(load),
  }
}

/** Scenarios start in their order, but without long waits. */
function smokeLoads(workloads: readonly ProfiledLoad[], durationMs: number | null): LoadSpec[] {
  const starts = [...new Set(workloads.map(({ load }) => durationInMs(load.startAfter)))].sort((a, b) => a - b)
  const turnMs = durationMs ?? Math.max(SMOKE.ms, ...workloads.map(({ visitMs }) => Math.ceil(visitMs)))
  return workloads.map((workload) => {
    const ownMs = durationInMs(workload.load.startAfter)
    const load = smokeLoad(workload, isSideJob(workload, workloads) ? null : durationMs)
    const { after } = workload.load
    return startingAt({ ...load, ...(after && { after }) }, Math.min(ownMs, starts.indexOf(ownMs) * turnMs))
  })
}

/** Counts iterations instead of time, so that even a long visit is executed to its end. */
function smokeLoad({ load, visitMs }: ProfiledLoad, durationMs: number | null): LoadSpec {
  const end = (fitting: number): LoadSpec =>
    durationMs === null
      ? { requests: Math.max(1, Math.min(Math.floor(fitting), SMOKE.maxIterations, totalIterations(load) ?? Infinity)) }
      : { duration: formatDuration(durationMs) }
  if (isClosed(load)) return { connections: 1, ...end(SMOKE.ms / visitMs) }
  // A lower rate gets a single iteration, which need not wait for its turn.
  const isLow = peakOf(load) < SMOKE.rate
  const rate = isLow && durationMs !== null ? Math.max(peakOf(load), exact(1000 / durationMs)) : SMOKE.rate
  return { rate, ...end(isLow ? 1 : SMOKE.ms / visitMs), ...scaledLimits(load, 1) }
}

/** A scenario that began after the end of another still does. Otherwise their loads would add up. */
function inOrder(before: readonly LoadSpec[], after: readonly LoadSpec[]): LoadSpec[] {
  const placed = [...after]
  const starts = before.map(({ startAfter }) => durationInMs(startAfter))
  for (const [i, startMs] of [...starts.entries()].sort(([, a], [, b]) => a - b)) {
    const moved = before.flatMap((other, k) => {
      const gapMs = startMs - (endOf(other) ?? Infinity)
      // The times of a scenario with `after` are not those of the run.
      return gapMs < 0 || (before[i]!.after ?? other.after) !== undefined ? [] : [{ gapMs, endMs: endOf(placed[k]!)! }]
    })
    if (moved.length === 0) continue
    const lastEndMs = Math.max(...moved.map(({ endMs }) => endMs))
    placed[i] = startingAt(after[i]!, Math.round(lastEndMs + Math.min(...moved.map(({ gapMs }) => gapMs))))
  }
  return placed
}

function startingAt(load: LoadSpec, ms: number): LoadSpec {
  return ms === 0 ? load : { ...load, startAfter: formatDuration(ms) }
}

/** In ms of the run. Null if it depends on the response times. */
export function endOf(load: LoadSpec): number | null {
  const plan = compileLoad(load)
  return plan.model === 'open' ? profileDuration(plan.profile) : plan.durationMs
}
