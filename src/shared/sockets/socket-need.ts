import { hasCode } from '../task/code.ts'
import { cumulative, planBorders, plannedIterations, profileDuration, rateAt, usersUntil } from '../task/load/load.ts'
import type { LoadPlan, LoadProfile } from '../task/load/load.ts'
import { preAllocatedOf } from '../task/load/script-load.ts'
import type { Route } from '../task/running/route.ts'
import { lastPauseMs, visitLength } from '../task/workload/visit-length.ts'
import { userSockets, type Assumed, type UserSockets } from './user-sockets.ts'
import type { Workload } from '../task/workload.ts'

/** The sockets that a load needs over time, on all nodes together. A slow target can make them more. */

/** A task without scenarios, or one scenario. */
export interface PlannedWorkload {
  spec: Workload
  load: LoadPlan
}

/** What one workload needs for one server. Times are ms of the run. */
export interface SocketNeed {
  route: Route | null
  /** Code runs in a process of its own, which has its own open files. */
  hasCode: boolean
  /** The times at which the need can be highest. */
  moments: number[]
  openAt: (ms: number) => number
  /** How many connections this side has closed until then. */
  closedBy: (ms: number) => number
}

interface Activity {
  profile: LoadProfile
  usersAt: (ms: number, heldFor: UserSockets['heldFor']) => number
  iterationsBy: (ms: number) => number
}

/** Shorter pauses say little about how often a user starts an iteration, ms. */
const SHORTEST_VISIT_MS = 100

export function socketNeeds(workloads: readonly PlannedWorkload[], assumed: Assumed): SocketNeed[] {
  return workloads.flatMap(({ spec, load }) => {
    const { profile, usersAt, iterationsBy } = load.model === 'open' ? atRate(spec, load) : ofUsers(spec, load)
    // At a jump or at the end, the higher value can be that just before.
    const moments = planBorders(profile).flatMap(([ms]) => [ms - 0.001, ms])
    const servers = userSockets(spec, assumed)
    const most = load.model === 'open' ? load.maxConnections / (spec.steps ? servers.length : 1) : Infinity
    return servers.map(({ route, connections, heldFor, closed }) => ({
      route,
      hasCode: hasCode(spec),
      moments,
      openAt: (ms: number) => Math.min(most, connections * usersAt(ms, heldFor)),
      closedBy: (ms: number) => closed * iterationsBy(ms),
    }))
  })
}

/** The highest value from `fromMs` on. */
export function peakNeed(needs: readonly SocketNeed[], fromMs: number, valueAt: (ms: number) => number): number {
  const moments = new Set(needs.flatMap((need) => need.moments.filter((ms) => ms > fromMs)))
  return [...moments].reduce((peak, ms) => Math.max(peak, valueAt(ms)), valueAt(fromMs))
}

function ofUsers(spec: Workload, load: LoadPlan & { model: 'closed' }): Activity {
  const visit = visitLength(spec)
  const visitMs = visit?.ms ?? 0
  const iterations = plannedIterations(load) ?? Infinity
  const countedMs = (load.users ? profileDuration(load.users) : 0) + 1 + (visitMs * iterations) / load.connections
  const profile = usersUntil(load, load.durationMs ?? countedMs)
  const active = { user: 1, iteration: visit?.isPaced ? visit.busyMs / visitMs : 1, request: Number(visit?.ms === 0) }
  return {
    profile,
    // Without a ramp, all users send their first request at once.
    usersAt: (ms, heldFor) =>
      Math.min(iterations, rateAt(profile, ms)) * (ms === (profile.waitMs ?? 0) ? 1 : active[heldFor]),
    iterationsBy: (ms) =>
      visitMs < SHORTEST_VISIT_MS ? 0 : Math.min(iterations, (cumulative(profile, ms) * 1000) / visitMs),
  }
}

function atRate(spec: Workload, load: LoadPlan & { model: 'open' }): Activity {
  const { profile, maxInFlight } = load
  const visitMs = spec.steps === undefined ? 0 : visitLength(spec)!.pausesMs - lastPauseMs(spec)
  const takingTurns = spec.load.userPool ?? preAllocatedOf(spec, load) ?? 0
  const iterationsBy = (ms: number): number => cumulative(profile, ms)
  const usersAt: Activity['usersAt'] = (ms, heldFor) => {
    if (heldFor === 'request' || ms >= profileDuration(profile)) return 0
    const inProgress = Math.min(maxInFlight, iterationsBy(ms) - iterationsBy(ms - visitMs))
    return Math.max(inProgress, heldFor === 'user' ? Math.min(takingTurns, iterationsBy(ms)) : 0)
  }
  return { profile, usersAt, iterationsBy }
}
