import type { StepPlace } from '../../results/more-steps.ts'
import type { StepPoint, Summary } from '../../results/summary.ts'
import type { JudgedThreshold } from '../../results/counting/figures/evidence.ts'
import { parseThreshold } from '../../task/thresholds/threshold-parser.ts'
import { EACH_TRANSACTION, formatThreshold, type Threshold } from '../../task/thresholds/threshold.ts'
import { slowerThan, timedIn, timesIn } from '../../results/counting/series/second-times.ts'
import { sum } from '../evidence/statistics.ts'

/** Responses, and how much of a goal's budget they have used. Unlike percentiles, this can be added up. */
export interface Usage {
  count: number
  /** The slow or failed ones. For a mean, the sum of all times as a multiple of the limit. */
  used: number
}

/** A threshold that can be judged for any set of seconds. It is missed if `used` exceeds `budget` times `count`. */
export interface GoalMeasure {
  goal: JudgedThreshold
  /** Empty for the whole run. */
  place: StepPlace
  budget: number
  usageIn: (second: StepPoint) => Usage
}

/** One for each part of the run that a threshold applies to. Empty if the seconds of a run lack its figure. */
export function measuresOf(goal: JudgedThreshold, summary: Summary): GoalMeasure[] {
  const parsed = parseThreshold(goal.expression)
  // The result of a window says itself when it was missed.
  if (!parsed.ok || goal.value === null || goal.window !== undefined) return []
  const { threshold } = parsed
  const measure = measureOf(threshold)
  if (measure === null) return []
  const { scenarios } = summary
  const parts = scenarios?.map(({ name, steps }, scenario) => ({ name, steps, place: { scenario } })) ?? [
    { name: undefined, steps: summary.steps, place: {} },
  ]
  const own = parts.filter(({ name }) => name === (goal.scenario ?? name))
  if (threshold.step === undefined)
    return [{ ...measure, goal, place: goal.scenario === undefined ? {} : own[0]!.place }]
  const named = goal.scenario === undefined ? parts.find(({ name }) => name === threshold.step) : undefined
  if (named !== undefined) return [{ ...measure, goal, place: named.place }]
  return own.flatMap(({ name: scenario, steps, place }) =>
    steps.flatMap(({ name, transaction }, step) => {
      const isCovered =
        threshold.step === EACH_TRANSACTION && (transaction === true || name === goal.worst?.transaction)
      if (name !== threshold.step && !isCovered) return []
      const expression = formatThreshold({ ...threshold, step: name })
      const ok = goal.ok || (goal.worst?.transaction ?? name) !== name
      return [
        { ...measure, goal: { ...goal, expression, ok, ...(scenario && { scenario }) }, place: { ...place, step } },
      ]
    }),
  )
}

function measureOf(threshold: Threshold): Pick<GoalMeasure, 'budget' | 'usageIn'> | null {
  const { operator, limit, status } = threshold
  if (!operator.startsWith('<') || status !== undefined) return null
  if (threshold.metric === 'errors')
    return { budget: limit / 100, usageIn: ({ completed, failed }) => ({ count: completed, used: failed }) }
  if (threshold.metric !== 'response' || threshold.stat === 'min') return null
  const { stat } = threshold
  const usedIn = (second: StepPoint): number =>
    stat === 'mean' ? sum(timesIn(second).map(({ ms, count }) => (ms * count) / limit)) : slowerThan(limit, second)
  return {
    budget: stat === 'mean' ? 1 : stat === 'max' ? 0 : (100 - stat) / 100,
    usageIn: (second) => ({ count: timedIn(second), used: usedIn(second) }),
  }
}
