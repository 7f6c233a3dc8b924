import { SEARCH_TAG } from '../../task/workload/task-load.ts'
import type { RunView } from '../run.ts'
import { rateUnit } from '../../task/steps/steps.ts'

/** What a run waits for after its planned end, when it starts no more iterations. Null before that, and once it has ended. */
export function awaitedAtEnd({ run, plannedMs, elapsedMs }: RunView): 'visits' | 'responses' | null {
  // The run of a search is extended level by level, so its planned end means nothing.
  if (run.endedAt !== null || plannedMs === null || elapsedMs <= plannedMs || SEARCH_TAG in run.tags) return null
  return rateUnit(run.spec) === 'iter/s' ? 'visits' : 'responses'
}
