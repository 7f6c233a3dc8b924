import { significant } from '../format.ts'
import type { Summary } from '../results/summary.ts'
import { progressOf, reachedLevel, reachedUsers, type Progress } from '../results/views/reached-level.ts'
import { planBorders } from '../task/load/load.ts'
import { sumOfProfiles } from '../task/load/parent-load.ts'
import type { TaskSpec } from '../task/task.ts'
import { loadAfterEvents } from '../task/workload/changed-load.ts'
import { loadInResults, type ReachedLoad } from './load.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'

/** Reads the load from the task. A separate module, so that the script of a report need not bundle the code of tasks. */

/** Follows the plan of the task and its changes, but only as far as the run has come. */
export function reachedLoad(spec: TaskSpec, progress: Progress, isLive = false): ReachedLoad {
  const target = reachedLevel(plannedRate(spec, progress), progress, isLive)
  return {
    users: reachedUsers(spec, progress, isLive),
    rate: target && { ...target, amount: target.varies || isLive ? significant(target.amount) : target.amount },
  }
}

export function loadOfSummary(summary: Summary, spec: TaskSpec | null): ReachedLoad {
  return spec === null ? loadInResults(summary) : reachedLoad(spec, progressOf(summary))
}

function plannedRate(spec: TaskSpec, { events, elapsedMs }: Progress): [number, number][] {
  const profiles = workloadsIn(spec).flatMap((part) => {
    const own = events.filter(({ detail }) => (detail['scenario'] ?? part.name) === part.name)
    const load = loadAfterEvents(part.spec, own, elapsedMs)
    return load.model === 'open' ? [load.profile] : []
  })
  return profiles.length === 0 ? [] : planBorders(sumOfProfiles(profiles))
}
