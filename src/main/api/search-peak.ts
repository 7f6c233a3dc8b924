import type { CapacityInput } from '../../shared/contract/contract.ts'
import type { PreparedTask } from '../../shared/task/running/prepared-task.ts'
import { searchPlan } from '../../shared/task/running/search-plan.ts'
import { LevelLoads } from '../../shared/capacity/level-loads.ts'

/** Levels follow each other without a break, so a search stays near its peak for longer than one level, ms. */
const NEAR_PEAK_MS = 120_000

/** Adds the highest load that is known before a search: that at its ceiling, or else at its first level. */
export function withSearchPeak(
  task: PreparedTask,
  { by, fromRate, ceiling }: Pick<CapacityInput, 'by' | 'fromRate' | 'ceiling'>,
): PreparedTask {
  const loads = new LevelLoads(searchPlan(task.spec, by))
  const { first, highest } = loads.range(fromRate, ceiling)
  return { ...task, searchPeak: loads.specAt(Math.min(ceiling ?? first, highest), NEAR_PEAK_MS) }
}
