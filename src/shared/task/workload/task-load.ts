import {
  compileLoad,
  defaultMaxInFlight,
  dueBefore,
  endAfter,
  AWAITED_START_MS,
  plannedIterations,
  plannedTotal,
  profileDuration,
  userStages,
  withAtMost,
  withRate,
  writtenIterations,
} from '../load/load.ts'
import { phaseOf, startTimeOf } from '../load/script-load.ts'
import { readsIterationNumbers, dataUsed } from '../stored/large-texts.ts'
import { allowedIterationMs } from '../steps/steps.ts'
import type { LoadPlan, LoadProfile, OpenLoad } from '../load/load.ts'
import type { TaskSpec } from '../task.ts'
import { scenarioOptions } from '../script.ts'
import { scaledLimit } from '../load/scaled-load.ts'
import { rowsPerIteration } from '../steps/loop-rows.ts'
import { movedTo, startingAt } from '../load/waiting-load.ts'

/** The tag of the run that sends the load of a capacity search. Nodes of every release accept tags. */
export const SEARCH_TAG = 'capacity_search'
/** Into how many places the users of a search are divided, so that every thread of every node can get some. */
const SEARCH_PLACES = 1024

/** The data in `unique` mode that runs out first. */
export interface LimitingData {
  name: string
  rows: number
  /** For how many iterations the rows last. */
  iterations: number
}

/** Null if the task uses no data in `unique` mode. */
export function limitingData(
  spec: Pick<TaskSpec, 'data' | 'draw' | 'request' | 'steps' | 'flow'>,
): LimitingData | null {
  const used = new Set(dataUsed(spec))
  const unique = Object.entries(spec.data ?? {}).flatMap(([name, { mode, rows }]) =>
    mode === 'unique' && rows !== undefined && used.has(name)
      ? [{ name, rows, iterations: Math.floor(rows / rowsPerIteration(spec, name)) }]
      : [],
  )
  return unique.reduce<LimitingData | null>(
    (min, data) => (min === null || data.iterations < min.iterations ? data : min),
    null,
  )
}

/**
 * Compiles the load of a task. If data in `unique` mode runs out before the planned end, the load is shortened to the
 * number of rows. Throws AppError `bad-input` for a load that would never end.
 */
export function taskLoad(spec: TaskSpec): { load: LoadPlan; endsWith: LimitingData | null } {
  const startAfter = startTimeOf(spec)
  const delayed = startAfter === undefined ? spec.load : { ...spec.load, startAfter }
  const load = compileLoad(delayed, allowedIterationMs(spec))
  if (load.model === 'closed' && reliesOnNumbers(spec)) load.keepsNumbers = true
  if (load.model === 'closed' && spec.script !== undefined && userStages(spec.load).length > 0) load.wholeSteps = true
  const phase = phaseOf(spec)
  if (load.model === 'open' && phase !== undefined) load.profile.phase = phase
  const limiting = limitingData(spec)
  if (spec.tags?.[SEARCH_TAG] !== undefined) return { load: idleLoad(load, limiting), endsWith: null }
  if (limiting === null) return { load, endsWith: null }
  if (load.model === 'closed')
    return (plannedIterations(load) ?? Infinity) <= limiting.iterations
      ? { load, endsWith: null }
      : { load: { ...load, requests: limiting.iterations }, endsWith: limiting }
  return plannedTotal(load.profile) <= limiting.iterations
    ? { load, endsWith: null }
    : { load: { ...load, profile: endAfter(load.profile, limiting.iterations) }, endsWith: limiting }
}

/**
 * The load of a scenario with `after` until it is started.
 * @param plannedStartMs is added if it is known, so that a node can tell how long the run will take.
 */
export function waitingLoad(spec: TaskSpec, plannedStartMs: number): LoadPlan {
  const { load } = taskLoad(startingAt(spec, 1))
  return movedTo(load, AWAITED_START_MS + (plannedStartMs === Infinity ? 0 : Math.round(plannedStartMs)))
}

/** The load of a search before its first level. */
function idleLoad(load: LoadPlan, limiting: LimitingData | null): LoadPlan {
  const durationMs = load.model === 'open' ? profileDuration(load.profile) : load.durationMs!
  const idle = { startRate: 0, pieces: [{ durationMs, target: 0 }] }
  if (load.model === 'open') return { ...load, profile: idle, isSearch: true }
  const connections = Math.min(SEARCH_PLACES, limiting?.iterations ?? Infinity)
  return { ...load, connections, users: idle, isSearch: true, ...(limiting !== null && { keepsNumbers: true }) }
}

function reliesOnNumbers(spec: Pick<TaskSpec, 'script' | 'data' | 'load'>): boolean {
  const { script, load } = spec
  if (load.iterationsPerUser !== undefined) return true
  if (script === undefined) return false
  return scenarioOptions(script)['executor'] === 'per-vu-iterations' || readsIterationNumbers(spec)
}

/**
 * The profile of a task after a change of its rate. The run keeps its planned end, unless it reaches its number of
 * iterations or runs out of unique rows first.
 */
export function changedProfile(spec: TaskSpec, profile: LoadProfile, atMs: number, rate: number): LoadProfile {
  const iterations = writtenIterations(spec.load) ?? Infinity
  const rows = limitingData(spec)?.iterations ?? Infinity
  const planned = Math.min(iterations, rows) === Infinity ? null : taskLoad(spec).load
  if (planned?.model !== 'open') return withRate(profile, atMs, rate)
  return withinTotals(spec, withRate(profile, atMs, rate, profileDuration(planned.profile)), planned.warmupMs)
}

/** Ends a profile when it reaches the task's number of iterations or its last unique row. */
export function withinTotals(spec: TaskSpec, profile: LoadProfile, warmupMs: number): LoadProfile {
  const iterations = dueBefore(profile, warmupMs) + (writtenIterations(spec.load) ?? Infinity)
  return withAtMost(profile, Math.min(limitingData(spec)?.iterations ?? Infinity, iterations))
}

/** The load after a change of its rate. The default `maxInFlight` grows with the rate, and never falls. */
export function withProfile(spec: TaskSpec, load: OpenLoad, profile: LoadProfile): OpenLoad {
  const { connections = 0, userPool, maxInFlight: limit = userPool } = spec.load
  const maxInFlight =
    limit === undefined ? defaultMaxInFlight(profile, allowedIterationMs(spec)) : scaledLimit(limit, load.limitScale)
  return {
    ...movedTo(load, profile.waitMs),
    profile,
    maxConnections: Math.max(load.maxConnections, scaledLimit(connections, load.limitScale)),
    maxInFlight: Math.max(load.maxInFlight, maxInFlight),
  }
}
