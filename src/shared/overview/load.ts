import { count, rate, significant, type ShownUnit } from '../format.ts'
import type { OverviewWords } from '../locales/overview.ts'
import { planBorders } from '../task/load/load.ts'
import { sumOfProfiles } from '../task/load/whole-load.ts'
import { hasScenarios, scenarioTasks } from '../task/scenarios/scenarios.ts'
import type { TaskSpec } from '../task/task.ts'
import { loadAfterEvents } from '../task/workload/changed-load.ts'
import type { RunEvent, Summary } from '../results/summary.ts'
import { plannedUsers } from '../results/views/planned-users.ts'

/** The load that a run has reached. A run with scenarios can have both kinds. */
export interface ReachedLoad {
  users: Level | null
  /** The target rate, per second. */
  rate: Level | null
}

interface Level {
  /** The highest so far; while the run is live, the current one. */
  amount: number
  /** It was lower for some time. */
  varies: boolean
}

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

/** Without the task, as for a result file, the load is read from the results. */
export function loadOfSummary(summary: Summary, spec: TaskSpec | null): ReachedLoad {
  const { run, events, points, diagnosis } = summary
  const scenarios = summary.scenarios?.map(({ name, run: own }) => ({ name, elapsedMs: own.durationMs }))
  if (spec !== null) return reachedLoad(spec, { events, elapsedMs: run.durationMs, scenarios })
  const targets = (summary.scenarios ?? [summary]).flatMap((part) => part.rate.target ?? [])
  const mean = summary.rate.target ?? targets.reduce((sum, target) => sum + target, 0)
  const peak = points.reduce((most, { target }) => Math.max(most, target), 0)
  const varies = peak > 1.1 * mean
  const ramp = diagnosis?.curve?.unit === 'users' ? diagnosis.curve.levels.at(-1) : undefined
  const wasCut = ramp !== undefined && events.some(({ kind }) => kind === 'stop-requested')
  return {
    users: run.users ? { amount: wasCut ? ramp.load : run.users, varies: ramp !== undefined } : null,
    rate: mean === 0 ? null : { amount: varies ? significant(peak) : mean, varies },
  }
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

export function usersText(users: number, words: OverviewWords): string {
  return words(users === 1 ? 'result.user' : 'result.users', { count: count(users) })
}

/** For example `70 users`, `up to 200 req/s` or `20 users and 5 iter/s`. Empty if the load is not known. */
export function reachedText({ users, rate: target }: ReachedLoad, unit: ShownUnit, words: OverviewWords): string {
  const upTo = ({ varies }: Level, load: string): string => (varies ? words('result.upTo', { load }) : load)
  const one = users && upTo(users, usersText(users.amount, words))
  const other = target && upTo(target, rate(target.amount, unit))
  return one !== null && other !== null ? words('result.both', { one, other }) : (one ?? other ?? '')
}
