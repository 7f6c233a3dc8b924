import type { Assignment } from '../../../shared/cluster/cluster.ts'
import { peakRate } from '../../../shared/task/load/load.ts'
import { measure } from '../../../shared/cluster/split.ts'
import { wholeOf } from '../../../shared/task/scenarios/scenario-parts.ts'
import { processKindOf } from '../../../shared/task/running/local-files.ts'

/** The result is computed anew every second, and must hold until the next one has arrived. */
const AHEAD_MS = 2000
/** A smaller part of the limit counts as none, because a user would reserve a turn in the far future. */
const MIN_SHARE = 0.01

/** A run or a scenario that has not ended on this node. */
export type RateDemand = Pick<Assignment, 'runId' | 'spec' | 'load' | 'share'> & { elapsedMs: number }

/**
 * How many iterations per second the virtual users of each run may start on a node. The master keeps loads with a rate
 * below `maxRate`, and the runs with users get equal parts of the rest. Scenarios share a part if they share a process.
 */
export function rateForUsers(maxRate: number, runs: readonly RateDemand[]): number {
  let left = maxRate
  const withUsers = new Set<string>()
  for (const { runId, spec, load, share, elapsedMs } of runs) {
    if (load.model === 'open') left -= measure(share) * peakRate(load.profile, elapsedMs, elapsedMs + AHEAD_MS)
    else if (measure(share) > 0) withUsers.add((wholeOf(runId)?.id ?? runId) + processKindOf(spec))
  }
  return left < MIN_SHARE * maxRate ? 0 : left / Math.max(1, withUsers.size)
}
