import type { CapacityInput } from '../../shared/contract/contract.ts'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/capacity.ts'
import type { PreparedTask } from '../../shared/task/running/prepared-task.ts'
import { searchPlan } from '../../shared/task/running/search-plan.ts'
import { LevelLoads } from '../../shared/capacity/level-loads.ts'

/** Levels follow each other without a break, so a search stays near its peak for longer than one level, ms. */
const NEAR_PEAK_MS = 120_000

/**
 * Adds the highest load that is known before a search: the last of a sweep, that at its ceiling, or else at its first level.
 * Throws AppError `bad-input` if these cannot be sent.
 */
export function withSearchPeak(
  task: PreparedTask,
  { by, fromRate, levels, ceiling }: Pick<CapacityInput, 'by' | 'fromRate' | 'ceiling' | 'levels'>,
): PreparedTask {
  const loads = new LevelLoads(searchPlan(task.spec, by))
  if (levels !== undefined) {
    if ((fromRate ?? ceiling) !== undefined) throw new AppError('bad-input', msg('sweep.withRange'))
    loads.requireLevels(levels)
  }
  const { first, highest } = loads.range(levels?.at(-1) ?? fromRate, ceiling)
  return { ...task, searchPeak: loads.specAt(Math.min(ceiling ?? first, highest), NEAR_PEAK_MS) }
}
