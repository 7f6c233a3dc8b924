import { unitPer, type ShownUnit } from '../../format.ts'
import { rateUnit } from '../../task/steps/steps.ts'
import type { RunTotals, RunView } from '../run.ts'

/** The units in which results are shown. */

export function unitOfView({ run, totals }: Pick<RunView, 'run' | 'totals'>): ShownUnit {
  return unitPer(rateUnit(run.spec), totals.shownPer)
}

export function unitOfTotals({ requestRate, shownPer }: Pick<RunTotals, 'requestRate' | 'shownPer'>): ShownUnit {
  return unitPer(requestRate === undefined ? 'req/s' : 'iter/s', shownPer)
}
