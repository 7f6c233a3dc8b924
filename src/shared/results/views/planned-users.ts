import { AWAITED_START_MS, profileDuration, type ClosedLoad } from '../../task/load/load.ts'
import { parentLoad } from '../../task/load/parent-load.ts'
import type { TaskSpec } from '../../task/task.ts'
import { loadAfterEvents } from '../../task/workload/changed-load.ts'
import type { RunEvent } from '../summary.ts'
import { planOf } from './shown-plan.ts'
import { workloadsIn } from '../../task/scenarios/scenarios.ts'
import { hasScenarios } from '../../task/parts.ts'

/**
 * The corners of the planned number of virtual users, `[[ms, users], …]`, of a task or of one of its scenarios. The
 * last number applies until the end of the run. Empty if all load has a target rate.
 * Includes the changes that the `events` of the run record.
 * @param ended the scenarios that have ended.
 */
export function plannedUsers(
  spec: TaskSpec,
  scenario?: string,
  ended: readonly { name: string; elapsedMs: number }[] = [],
  { events = [], elapsedMs = 0 }: { events?: readonly RunEvent[]; elapsedMs?: number } = {},
): [number, number][] {
  const parts = workloadsIn(spec).filter(({ name }) => name === '' || name === (scenario ?? name))
  const loads = parts.flatMap((part) => {
    const own = events.filter(({ detail }) => (detail['scenario'] ?? part.name) === part.name)
    const load = loadAfterEvents(part.spec, own, elapsedMs)
    return load.model === 'closed'
      ? [withEnd(withWorkingUsers(load), ended.find(({ name }) => name === part.name)?.elapsedMs)]
      : []
  })
  if (loads.length === 0) return []
  const { users, plannedMs } = planOf(loads.length === 1 ? loads[0]! : parentLoad(loads.map(withOpenEnd)))
  const corners = users ?? [[0, loads.reduce((sum, { connections }) => sum + connections, 0)]]
  if (!hasScenarios(spec)) return corners
  const [lastMs, last] = corners.at(-1)!
  if (plannedMs === null) return corners.length > 1 && elapsedMs > lastMs ? [...corners, [elapsedMs, last]] : corners
  // Other scenarios may go on.
  return [...corners, [plannedMs, last], [plannedMs, 0]]
}

/** Only loads with an end can be added up over time. */
function withOpenEnd(load: ClosedLoad): ClosedLoad {
  return { ...load, durationMs: load.durationMs ?? AWAITED_START_MS }
}

/** The scenarios of a live view that have ended. */
export function endedScenarios<T extends { verdict?: unknown }>(scenarios: readonly T[] = []): T[] {
  return scenarios.filter(({ verdict }) => verdict != null)
}

/** Three iterations keep only three users busy, however many the load has. */
function withWorkingUsers(load: ClosedLoad): ClosedLoad {
  if (load.requests === null || load.users !== undefined || load.warmupMs > 0) return load
  return { ...load, connections: Math.min(load.connections, load.requests) }
}

/** The end of a load with a number of iterations is only known afterwards. */
function withEnd(load: ClosedLoad, endMs: number | undefined): ClosedLoad {
  if (load.requests === null || endMs === undefined) return load
  return { ...load, durationMs: Math.max(endMs, load.users === undefined ? 0 : profileDuration(load.users)) }
}
