import type { SearchPreview } from '../preparation.ts'
import type { TaskSpec } from '../task.ts'
import { shownUnit } from '../workload/visit-length.ts'
import { ownTerms, searchPlan, type SearchBy } from './search-plan.ts'
import { writtenThresholds } from '../scenarios/enabled-spec.ts'

export function searchPreview(spec: TaskSpec): SearchPreview {
  const start = (by: SearchBy): SearchPreview[SearchBy] => {
    const plan = searchPlan(spec, by)
    return { level: plan.level, thresholds: writtenThresholds(plan.spec) }
  }
  return { by: ownTerms(spec), unit: shownUnit(spec), users: start('users'), rate: start('rate') }
}
