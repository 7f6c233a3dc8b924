import { formatDuration } from '../../../shared/duration.ts'
import { rate as rateText } from '../../../shared/format.ts'
import { peakRate, plannedUserCount, profileDuration, type LoadPlan } from '../../../shared/task/load/load.ts'
import { taskLoad } from '../../../shared/task/workload/task-load.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { sumOfProfiles, parentLoad } from '../../../shared/task/load/parent-load.ts'
import type { Text } from '../locales/use-text.ts'
import { enabledSpec } from '../../../shared/task/scenarios/enabled-spec.ts'
import { shownUnit } from '../../../shared/task/workload/visit-length.ts'
import { atPlannedStarts, groupsAtOnce } from '../../../shared/task/load/scenario-order.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'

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

/** Returns a short description: `up to 220 req/s, 25 virtual users · 5m`. */
export function scenariosText(spec: TaskSpec, t: Text['t']): string {
  const { rate, users: n, durationMs } = joinedLoad(spec)
  const parts = [
    ...(rate === 0 ? [] : [t('load.upTo', { rate: rateText(rate, shownUnit(spec)) })]),
    ...(n === 0 ? [] : [t('scenarios.users', { n })]),
  ]
  return [parts.join(t('load.and')), ...(durationMs === null ? [] : [formatDuration(durationMs)])].join(' · ')
}
