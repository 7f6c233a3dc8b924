import { wholeLoad } from '../../task/load/whole-load.ts'
import { hasScenarios, scenarioTasks } from '../../task/scenarios/scenarios.ts'
import type { TaskSpec } from '../../task/task.ts'
import { taskLoad } from '../../task/workload/task-load.ts'
import { planOf } from './run-view.ts'

/**
 * The corners of the planned number of virtual users, `[[ms, users], …]`, of a task or of one of its scenarios. The
 * last number applies until the end of the run. Empty if all load has a target rate.
 */
export function plannedUsers(spec: TaskSpec, scenario?: string): [number, number][] {
  const parts = hasScenarios(spec) ? scenarioTasks(spec).filter(({ name }) => name === (scenario ?? name)) : [{ spec }]
  const loads = parts.map((part) => taskLoad(part.spec).load).filter((load) => load.model === 'closed')
  if (loads.length === 0) return []
  const { users, plannedMs } = planOf(loads.length === 1 ? loads[0]! : wholeLoad(loads))
  const corners = users ?? [[0, loads.reduce((sum, { connections }) => sum + connections, 0)]]
  if (plannedMs === null || !hasScenarios(spec)) return corners
  // Other scenarios may go on.
  return [...corners, [plannedMs, corners.at(-1)?.[1] ?? 0], [plannedMs, 0]]
}
