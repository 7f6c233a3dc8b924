import { enabledSpec } from '../scenarios/enabled-spec.ts'
import { workloadsIn } from '../scenarios/scenarios.ts'
import type { TaskSpec } from '../task.ts'
import { taskLoad } from '../workload/task-load.ts'
import { peakRate, plannedUserCount, profileDuration, type LoadPlan } from '../load/load.ts'
import { parentLoad, sumOfProfiles } from '../load/parent-load.ts'
import { atPlannedStarts, groupsAtOnce } from '../load/scenario-order.ts'

/** The load of all scenarios together. */
export interface JoinedLoad {
  /** The highest rate, in iterations per second, and the highest number of virtual users at any time. */
  rate: number
  users: number
  /** Null if a scenario ends after a number of requests. */
  durationMs: number | null
}

export function joinedLoad(spec: TaskSpec): JoinedLoad {
  const scenarios = workloadsIn(enabledSpec(spec))
  const peaks = groupsAtOnce(scenarios).map((group) => peaksOf(loadsOf(group)))
  const whole = parentLoad(loadsOf(atPlannedStarts(scenarios)))
  return {
    rate: Math.max(...peaks.map(({ rate }) => rate)),
    users: Math.max(...peaks.map(({ users }) => users)),
    durationMs: whole.model === 'open' ? profileDuration(whole.profile) : whole.durationMs,
  }
}

function loadsOf(scenarios: readonly { spec: TaskSpec }[]): LoadPlan[] {
  return scenarios.map(({ spec }) => taskLoad(spec).load)
}

function peaksOf(loads: readonly LoadPlan[]): Pick<JoinedLoad, 'rate' | 'users'> {
  const rates = loads.flatMap((load) => (load.model === 'open' ? [load.profile] : []))
  const users = loads.filter((load) => load.model === 'closed')
  return {
    rate: rates.length === 0 ? 0 : peakRate(sumOfProfiles(rates)),
    users: users.length === 0 ? 0 : maxUsers(parentLoad(users)),
  }
}

function maxUsers(load: LoadPlan): number {
  if (load.model === 'open') return 0
  return load.users === undefined ? plannedUserCount(load) : peakRate(load.users)
}
