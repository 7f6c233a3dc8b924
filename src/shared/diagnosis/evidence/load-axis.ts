import type { Summary } from '../../results/summary.ts'
import { plannedUsers } from '../../results/views/planned-users.ts'
import type { TaskSpec } from '../../task/task.ts'
import { workloadsIn } from '../../task/scenarios/scenarios.ts'
import { IN_BACKGROUND } from '../../task/steps/hold.ts'
import { rateUnit } from '../../task/steps/steps.ts'
import { sum } from './statistics.ts'
import type { LoadAxis } from './timeline.ts'
import { ratePeriod } from '../../task/workload/visit-length.ts'

/** What counts as the load of a run. If its scenarios have both virtual users and rates, the users count if they change, unless `byRates` is set. */
export function loadAxisOf(spec: TaskSpec, summary: Summary, byRates = false): LoadAxis {
  return { ...axisOf(spec, summary, byRates), ...(waitsInHolds(spec) && { waitsInHolds: true }) }
}

/** Whether some users do nothing else while they hold a connection. */
export function waitsInHolds(task: TaskSpec): boolean {
  const requests = workloadsIn(task).flatMap(({ spec }) => spec.steps ?? [spec])
  return requests.some(({ request: { hold } }) => hold !== undefined && hold !== IN_BACKGROUND)
}

function axisOf(spec: TaskSpec, { run, events, scenarios = [] }: Summary, byRates: boolean): LoadAxis {
  const shownPer = ratePeriod(spec)
  const ofRates = { unit: rateUnit(spec), ...(shownPer !== 's' && { shownPer }) }
  if (run.model === 'open') return { ...ofRates, loadOf: ({ target }) => target }
  const ended = scenarios.map((scenario) => ({ name: scenario.name, elapsedMs: scenario.run.durationMs }))
  const corners = plannedUsers(spec, undefined, ended, { events, elapsedMs: run.durationMs })
  const isOpen = scenarios.map((scenario) => scenario.run.model === 'open')
  const usersRise = corners.some(([, users], i) => users > (corners[i - 1]?.[1] ?? Infinity))
  if ((usersRise && !byRates) || !isOpen.includes(true))
    return { unit: 'users', loadOf: ({ atMs }) => Math.round(valueAt(corners, atMs - 500)) }
  return {
    ...ofRates,
    loadOf: ({ steps = [] }) => sum(steps.map(({ planned }, i) => (isOpen[i] === true ? planned : 0))),
  }
}

function valueAt(corners: readonly [ms: number, value: number][], atMs: number): number {
  const next = corners.findIndex(([ms]) => ms > atMs)
  if (next <= 0) return corners.at(next)?.[1] ?? 0
  const [[fromMs, from], [toMs, to]] = [corners[next - 1]!, corners[next]!]
  return from + ((to - from) * (atMs - fromMs)) / (toMs - fromMs)
}
