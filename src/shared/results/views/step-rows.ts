import { rateUnitOf } from '../counting/figures/iterations.ts'
import type { StepPlace } from '../more-steps.ts'
import type { RunView } from '../run.ts'
import type { Distribution, StepResult, SummaryWithoutPoints } from '../summary.ts'
import { mixedStatuses, type StatusShare } from './status-shares.ts'
import { failedShare, withHeld } from '../failed-requests.ts'

/** The results of a step or a transaction. A scenario that is a single request has a row without `step`. */
export interface StepRow {
  scenario?: string
  step?: string
  transaction?: true
  includesPauses?: true
  /** The name of the transaction that this is a part of. */
  within?: string
  place: StepPlace
  count: number
  /** Per second; null until it is known. */
  rate: number | null
  /** The period of the whole run, unless that is a second. */
  shownPer?: 'm' | 'h'
  failed: number
  /** The share of failures, 0–1. */
  errors: number | null
  times: Distribution
  /** Empty unless the responses had several statuses. */
  statuses: StatusShare[]
}

interface Scenario {
  name: string
  /** Null for a single request. */
  steps: readonly StepResult[] | null
  rate: number
}

/** The steps and transactions of all scenarios. Empty if the run has nothing but single requests. */
export function stepRowsOf(summary: SummaryWithoutPoints): StepRow[] {
  if (rateUnitOf(summary) === 'req/s') return []
  if (summary.scenarios === undefined) return withPeriod(rowsOf(summary.steps), summary.rate)
  const scenarios = summary.scenarios.map((one) => ({
    name: one.name,
    steps: rateUnitOf(one) === 'req/s' ? null : one.steps,
    rate: one.rate.achieved,
  }))
  return withPeriod(rowsOfScenarios(scenarios, summary.steps), summary.rate)
}

/** Like {@link stepRowsOf}, for the screen of a run. */
export function stepRowsOfView(view: Pick<RunView, 'steps' | 'scenarios' | 'totals'>): StepRow[] {
  if (view.scenarios === undefined) return withPeriod(rowsOf(view.steps), view.totals)
  const scenarios = view.scenarios.map(({ name, steps, totals }) => ({
    name,
    steps: steps.length === 0 && totals.requestRate === undefined ? null : steps,
    rate: totals.achievedRate,
  }))
  return scenarios.every(({ steps }) => steps === null)
    ? []
    : withPeriod(rowsOfScenarios(scenarios, view.steps), view.totals)
}

function withPeriod(rows: StepRow[], { shownPer }: Pick<StepRow, 'shownPer'>): StepRow[] {
  return shownPer === undefined ? rows : rows.map((row) => ({ ...row, shownPer }))
}

/** @param totals the results of each scenario as a whole. */
function rowsOfScenarios(scenarios: readonly Scenario[], totals: readonly StepResult[]): StepRow[] {
  return scenarios.flatMap(({ name, steps, rate }, scenario): StepRow[] => {
    if (steps !== null)
      return rowsOf(steps).map((row) => ({ ...row, scenario: name, place: { scenario, ...row.place } }))
    const total = totals[scenario]
    return total === undefined ? [] : [{ scenario: name, place: { scenario }, ...figuresOf(total), rate }]
  })
}

/** Transactions are moved to the end, because a script lists its groups among its requests. */
function rowsOf(steps: readonly StepResult[]): StepRow[] {
  return steps
    .map((result, step): StepRow => ({
      step: result.name,
      ...(result.transaction && { transaction: true }),
      ...(result.includesPauses && { includesPauses: true }),
      ...(result.within !== undefined && { within: result.within }),
      place: { step },
      ...figuresOf(result),
    }))
    .sort((a, b) => Number(a.transaction ?? false) - Number(b.transaction ?? false))
}

function figuresOf(result: StepResult): Omit<StepRow, 'place'> {
  const { requests: count, failed, perSecond: rate = null, responseTime: times } = result
  const errors = failedShare(withHeld({ requests: count, failed }, result.stream?.held))
  return { count, rate, failed, errors, times, statuses: mixedStatuses(result) }
}
