import type { SearchPreview } from '../preparation.ts'
import type { TaskSpec } from '../task.ts'
import { shownUnit } from '../workload/visit-length.ts'
import { ownTerms, searchPlan, type SearchBy, type SearchPlan } from './search-plan.ts'
import { allThresholds } from '../scenarios/enabled-spec.ts'

export function searchPreview(spec: TaskSpec): SearchPreview {
  const start = (by: SearchBy): SearchPreview[SearchBy] => {
    const plan = searchPlan(spec, by)
    return { level: plan.level, thresholds: goalsOf(plan) }
  }
  return { by: ownTerms(spec), unit: shownUnit(spec), users: start('users'), rate: start('rate') }
}

/** The thresholds of a search: those of the task, then those of its scenarios. */
export function goalsOf({ spec }: SearchPlan): string[] {
  return allThresholds(spec)
}
