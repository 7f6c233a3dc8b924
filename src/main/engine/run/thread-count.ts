import { ActiveUsers } from '../../../shared/cluster/active-users.ts'
import { measure } from '../../../shared/cluster/split.ts'
import { userCount } from '../../../shared/cluster/user-progress.ts'
import { hasCode } from '../../../shared/task/code.ts'
import { startOf } from '../../../shared/task/load/waiting-load.ts'
import { planBorders, profileDuration, rateAt, usersAt } from '../../../shared/task/load/load.ts'
import type { LoadPlan, LoadProfile, OpenLoad } from '../../../shared/task/load/load.ts'
import { preAllocatedOf } from '../../../shared/task/load/script-load.ts'
import { mentions } from '../../../shared/task/script.ts'
import { UNTIL_END } from '../../../shared/task/steps/hold.ts'
import { iterationRequests } from '../../../shared/task/workload/iteration-requests.ts'
import { visitLength } from '../../../shared/task/workload/visit-length.ts'
import type { EnginePlan } from './plan.ts'
import { reuseOf } from '../threads/user-threads.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/**
 * With how many threads a run starts. More are added when these are measured to be busy (`thread-demand.ts`). That takes a
 * few seconds, and users who have started cannot move, so the first threads must do for what begins before then.
 */

type Plan = Pick<EnginePlan, 'threads' | 'spec' | 'load' | 'share' | 'maxInFlight'>

/** By then, a further thread can have begun, ms of the load. */
const FIRST_MS = 3000
const STARTING_MS = 500
/** Iterations per second for which a thread would be busy even if they did next to nothing. */
const HIGHEST_RATE = { single: 25_000, steps: 10_000, code: 4000 }
/** What a thread for small loads gets at most: requests per second, and scenarios, which all close their seconds at once. */
const SMALL = { requests: 1000, scenarios: 64 }
/** The rate of a thread whose users cannot be divided later. */
const FIXED_USERS_RATE = 500
/** Users that a thread gets before anything is known of their work. */
const USERS = { busy: 50, pausing: 500 }
/** Users whose visits take this long without the responses count as pausing, ms. */
const PAUSING_MS = 1000
/** Users that fit into the heap of a thread. Those of a script are all created before the start. */
const USERS_IN_HEAP = { task: 20_000, script: 1000 }
/** So little beyond the full threads gets no further one. */
const SMALL_EXCESS = 0.01

/**
 * As requested, or as many as the beginning of the load needs, leaving one core free.
 * @param keepsValues the users of a script keep values from one iteration to the next.
 */
export function initialThreads(plan: Plan, cores: number, keepsValues = false): number {
  const reuse = reuseOf(plan.load)
  // A scenario with a rate finds only the users of its own thread, with their variables and connections.
  const isEnough = plan.threads === 0 && (reuse?.groupUsers ?? 0) <= USERS.pausing
  if (reuse?.groupHasRate === true && (keepsValues || isEnough)) return 1
  const most = mostThreads(plan)
  if (plan.threads > 0) return Math.min(plan.threads, most)
  return Math.max(1, Math.min(Math.floor(cores) - 1, Math.ceil(initialLoad(plan) - SMALL_EXCESS), most))
}

/** Each thread needs a user or a connection. */
export function mostThreads({ spec, load, share, maxInFlight }: Plan): number {
  if (load.model === 'closed') return Math.max(1, reuseOf(load)?.groupUsers ?? userCount(load, share))
  const pooled = Math.floor((spec.load.userPool ?? Infinity) * measure(share))
  return Math.max(1, Math.min(load.maxConnections, load.maxInFlight, maxInFlight ?? Infinity, pooled || 1))
}

/** Whether threads can take over a part of the load during the run. */
export function canAddThreads({ threads, spec, load }: Plan): boolean {
  return threads === 0 && reuseOf(load) === undefined && (load.model === 'closed' || !hasFixedUsers(spec))
}

/** Whether arrivals or new users will still come when a further thread is ready. */
export function hasLoadToMove(load: LoadPlan, nowMs: number): boolean {
  const fromMs = nowMs + STARTING_MS
  if (load.model === 'open') return load.isSearch === true || fromMs < profileDuration(load.profile)
  if (load.users === undefined || fromMs >= (load.durationMs ?? Infinity)) return false
  return Math.max(...timesIn(load.users, fromMs, Infinity).map((ms) => usersAt(load, ms))) > usersAt(load, nowMs)
}

/** The beginning of a share of the load, in threads. */
export function initialLoad(plan: Pick<Plan, 'spec' | 'load' | 'share'>): number {
  const { spec, load, share } = plan
  if (load.isSearch) return mostThreads({ ...plan, threads: 0 }) / USERS.busy
  if (load.model === 'open') return Math.max(loadOfRate(spec, load), loadOfFixedUsers(spec, load)) * measure(share)
  const planned = reuseOf(load)?.groupUsers ?? userCount(load, share)
  const start = startOf(load)
  const times = load.users === undefined ? [start] : timesIn(load.users, start, start + FIRST_MS)
  const active = new ActiveUsers(load, share)
  const first = reuseOf(load) === undefined ? Math.max(...times.map((ms) => active.at(ms))) : planned
  return Math.max(first / USERS[pauses(spec) ? 'pausing' : 'busy'], planned / usersInHeap(spec))
}

/**
 * How much a low rate takes of a thread that it shares with other such scenarios, 0–1. Together they are no more work
 * than a small task. Undefined for users and code, whose work is unknown and could delay the others.
 */
export function smallLoad({ spec, load, share }: Pick<Plan, 'spec' | 'load' | 'share'>): number | undefined {
  if (load.model === 'closed' || load.isSearch || hasCode(spec)) return undefined
  const requests = highestRate(load.profile, 0, Infinity) * measure(share) * iterationRequests(spec).least
  return requests > SMALL.requests ? undefined : Math.max(requests / SMALL.requests, 1 / SMALL.scenarios)
}

function loadOfRate(spec: Workload, load: OpenLoad): number {
  const kind = hasCode(spec) ? 'code' : spec.steps === undefined ? 'single' : 'steps'
  return highestRate(load.profile, startOf(load), startOf(load) + FIRST_MS) / HIGHEST_RATE[kind]
}

function loadOfFixedUsers(spec: Workload, load: OpenLoad): number {
  if (!hasFixedUsers(spec)) return 0
  const users = spec.load.userPool ?? preAllocatedOf(spec, load) ?? 0
  const rate = highestRate(load.profile, 0, Infinity)
  // Users that take turns at a low rate are mostly idle, however many they are.
  return Math.max(Math.min(users / USERS.busy, rate / FIXED_USERS_RATE), users / usersInHeap(spec))
}

/**
 * At a rate, a further thread needs users that have not started. A pool has none, and a script may have no data for users
 * with higher numbers.
 */
function hasFixedUsers({ load, script }: Workload): boolean {
  return load.userPool !== undefined || (script !== undefined && mentions(script, /\b(?:__VU|idIn(?:Test|Instance))\b/))
}

function usersInHeap({ script }: Workload): number {
  return USERS_IN_HEAP[script === undefined ? 'task' : 'script']
}

function pauses(spec: Workload): boolean {
  if (spec.script !== undefined) return mentions(spec.script, 'sleep')
  return visitLength(spec)!.ms >= PAUSING_MS || (spec.steps ?? []).some(({ request }) => request.hold === UNTIL_END)
}

function highestRate(profile: LoadProfile, fromMs: number, toMs: number): number {
  return Math.max(...timesIn(profile, fromMs, toMs).map((ms) => rateAt(profile, ms)))
}

/** The times at which a profile can have its highest value in a period. At a jump, that can be just before it. */
function timesIn(profile: LoadProfile, fromMs: number, toMs: number): number[] {
  const corners = planBorders(profile).flatMap(([ms]) => [ms - 0.001, ms])
  return [fromMs, ...[...corners, toMs].filter((ms) => ms > fromMs && ms <= toMs && ms < Infinity)]
}
