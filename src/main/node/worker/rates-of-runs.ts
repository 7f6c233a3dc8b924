import type { Assignment } from '../../../shared/cluster/cluster.ts'
import { peakRate } from '../../../shared/task/load/load.ts'
import { measure } from '../../../shared/cluster/split.ts'
import { parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import { iterationRequests } from '../../../shared/task/workload/iteration-requests.ts'
import { processKindOf } from '../../../shared/task/running/local-files.ts'

/** The result is computed anew every second, and must hold until the next one has arrived. */
const AHEAD_MS = 2000
/** A smaller part of the limit counts as none, because a user would reserve a turn in the far future. */
const MIN_SHARE = 0.01

/** A run or a scenario that has not ended on this node. */
export type RateDemand = Pick<Assignment, 'runId' | 'spec' | 'load' | 'share'> & { elapsedMs: number }

/**
 * How many requests per second each run may send on a node, by its id. The master keeps what is known of the loads with a
 * rate below `maxRate`, and they get that first. Runs with virtual users, and those whose iterations may send more, get
 * equal parts of the rest. Scenarios with users share a part if they share a process. Other runs need no limit.
 */
export function ratesOfRuns(maxRate: number, runs: readonly RateDemand[]): Map<string, number> {
  const limited = runs.filter(({ load, spec }) => load.model === 'closed' || !iterationRequests(spec).isExact)
  const parts = new Set(limited.filter(({ share }) => measure(share) > 0).map(partOf))
  const left = runs.reduce((rest, run) => rest - knownRate(run), maxRate)
  const part = left < MIN_SHARE * maxRate ? 0 : left / Math.max(1, parts.size)
  return new Map(limited.map((run) => [run.runId, Math.min(maxRate, knownRate(run) + part)]))
}

function knownRate({ spec, load, share, elapsedMs }: RateDemand): number {
  if (load.model === 'closed') return 0
  return measure(share) * peakRate(load.profile, elapsedMs, elapsedMs + AHEAD_MS) * iterationRequests(spec).least
}

function partOf({ runId, spec, load }: RateDemand): string {
  return load.model === 'open' ? runId : (parentOfPart(runId)?.id ?? runId) + processKindOf(spec)
}
