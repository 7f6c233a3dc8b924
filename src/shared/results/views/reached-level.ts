import { hasScenarios } from '../../task/parts.ts'
import type { TaskSpec } from '../../task/task.ts'
import type { RunEvent, Summary } from '../summary.ts'
import { endedScenarios, plannedUsers } from './planned-users.ts'

export interface Level {
  /** The highest so far; while the run is live, the current one. */
  amount: number
  /** It was lower for some time. */
  varies: boolean
}

export interface Progress {
  events: readonly RunEvent[]
  elapsedMs: number
  /** In a live run, a scenario has a `verdict` after its end, and a `plan` that is not empty if it has a rate. */
  scenarios?: readonly { name: string; elapsedMs: number; verdict?: unknown; plan?: readonly unknown[] }[] | undefined
}

export function progressOf({ run, events, scenarios }: Pick<Summary, 'run' | 'events' | 'scenarios'>): Progress {
  const ended = scenarios?.map(({ name, run: own }) => ({ name, elapsedMs: own.durationMs }))
  return { events, elapsedMs: run.durationMs, scenarios: ended }
}

/** The number of virtual users of a run, for its result and for every output. Null if all load has a target rate. */
export function reachedUsers(spec: TaskSpec, progress: Progress, isLive = false): Level | null {
  const plan = plannedUsers(spec, undefined, isLive ? endedScenarios(progress.scenarios) : progress.scenarios, progress)
  if (plan.length === 0) return null
  const running = progress.scenarios?.filter(({ verdict }) => verdict == null) ?? []
  const hasOnlyRates = running.length > 0 && running.every((one) => (one.plan?.length ?? 0) > 0)
  if (isLive && hasOnlyRates) return { amount: 0, varies: false }
  const [, last] = plan.at(-1)!
  // The last number stays, except for the 0 with which the plan of scenarios ends while their users still finish.
  const stays = last > 0 || !hasScenarios(spec)
  const users = reachedLevel(stays ? [...plan, [Infinity, last]] : plan, progress, isLive)
  return users && { ...users, amount: Math.round(users.amount) }
}

/** Follows a plan, but only as far as the run has come. */
export function reachedLevel(
  corners: readonly [number, number][],
  { events, elapsedMs }: Progress,
  isLive: boolean,
): Level | null {
  if (corners.length === 0) return null
  const stop = events.find(({ kind, detail }) => kind === 'stop-requested' && detail['scenario'] === undefined)
  const endMs = Math.min(stop?.atMs ?? elapsedMs, corners.at(-1)![0])
  const passed = corners.filter(([ms]) => ms < endMs)
  const [toMs, to] = corners[passed.length]!
  const [fromMs, from] = passed.at(-1) ?? [toMs - 1, to]
  const last = from + ((to - from) * (endMs - fromMs)) / (toMs - fromMs)
  if (isLive) return { amount: last, varies: false }
  const amounts = [...passed.map(([, amount]) => amount), last]
  const amount = Math.max(...amounts)
  return { amount, varies: amounts.some((one) => one < amount) }
}
