import { significant } from '../format.ts'
import type { RunEvent, Summary } from '../results/summary.ts'
import { plannedUsers } from '../results/views/planned-users.ts'
import { planBorders } from '../task/load/load.ts'
import { sumOfProfiles } from '../task/load/whole-load.ts'
import { hasScenarios, scenarioTasks } from '../task/scenarios/scenarios.ts'
import type { TaskSpec } from '../task/task.ts'
import { loadAfterEvents } from '../task/workload/changed-load.ts'
import { loadInResults, type Level, type ReachedLoad } from './load.ts'

/** Reads the load from the task. A separate module, so that the script of a report need not bundle the code of tasks. */

interface Progress {
  events: readonly RunEvent[]
  elapsedMs: number
  scenarios?: readonly { name: string; elapsedMs: number }[] | undefined
}

/** Follows the plan of the task and its changes, but only as far as the run has come. */
export function reachedLoad(spec: TaskSpec, progress: Progress, isLive = false): ReachedLoad {
  const { events, elapsedMs, scenarios } = progress
  const stop = events.find(({ kind, detail }) => kind === 'stop-requested' && detail['scenario'] === undefined)
  const untilMs = stop?.atMs ?? elapsedMs
  const users = levelOf(plannedUsers(spec, undefined, isLive ? [] : scenarios, progress), untilMs, isLive)
  const target = levelOf(plannedRate(spec, progress), untilMs, isLive)
  return {
    users: users && { ...users, amount: Math.round(users.amount) },
    rate: target && { ...target, amount: target.varies ? significant(target.amount) : target.amount },
  }
}

export function progressOf({ run, events, scenarios }: Summary): Progress {
  const ended = scenarios?.map(({ name, run: own }) => ({ name, elapsedMs: own.durationMs }))
  return { events, elapsedMs: run.durationMs, scenarios: ended }
}

export function loadOfSummary(summary: Summary, spec: TaskSpec | null): ReachedLoad {
  return spec === null ? loadInResults(summary) : reachedLoad(spec, progressOf(summary))
}

function plannedRate(spec: TaskSpec, { events, elapsedMs }: Progress): [number, number][] {
  const profiles = (hasScenarios(spec) ? scenarioTasks(spec) : [{ name: '', spec }]).flatMap((part) => {
    const own = events.filter(({ detail }) => (detail['scenario'] ?? part.name) === part.name)
    const load = loadAfterEvents(part.spec, own, elapsedMs)
    return load.model === 'open' ? [load.profile] : []
  })
  return profiles.length === 0 ? [] : planBorders(sumOfProfiles(profiles))
}

function levelOf(corners: readonly [number, number][], untilMs: number, isLive: boolean): Level | null {
  if (corners.length === 0) return null
  const endMs = Math.min(untilMs, corners.at(-1)![0])
  const passed = corners.filter(([ms]) => ms < endMs)
  const [toMs, to] = corners[passed.length]!
  const [fromMs, from] = passed.at(-1) ?? [toMs - 1, to]
  const last = from + ((to - from) * (endMs - fromMs)) / (toMs - fromMs)
  if (isLive) return { amount: significant(last), varies: false }
  const amounts = [...passed.map(([, amount]) => amount), last]
  const amount = Math.max(...amounts)
  return { amount, varies: amounts.some((one) => one < amount) }
}
