import { targetAt } from '../../../../shared/charts/plan-line.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import { planBorders, type LoadProfile } from '../../../../shared/task/load/load.ts'
import { sumOfProfiles } from '../../../../shared/task/load/parent-load.ts'
import { PERIOD_SECONDS, type RatePeriod } from '../../../../shared/format.ts'

/** Changes a rate by a fraction, such as -0.1, but by enough that the change is not lost in rounding. */
export function steppedRate(rate: number, share: number, period: RatePeriod = 's'): number {
  const seconds = PERIOD_SECONDS[period]
  const digit = Math.min(10 ** (Math.floor(Math.log10(rate * seconds)) - 1), 1) / seconds
  return rate + Math.sign(share) * Math.max(rate * Math.abs(share), digit)
}

type Planned = Pick<RunView, 'plan' | 'scenarios'>

/** Returns the planned rate over time. If only some scenarios of a run have a rate, returns the sum of those rates. */
export function ratePlan({ plan, scenarios = [] }: Planned): RunView['plan'] {
  const rates = scenarios.flatMap((scenario) => (scenario.plan.length === 0 ? [] : [profileOf(scenario.plan)]))
  return plan.length > 0 || rates.length === 0 ? plan : planBorders(sumOfProfiles(rates))
}

function profileOf(plan: RunView['plan']): LoadProfile {
  return {
    startRate: plan[0]?.[1] ?? 0,
    pieces: plan.slice(1).map(([ms, target], i) => ({ durationMs: ms - (plan[i]?.[0] ?? 0), target })),
  }
}

/** The planned rate at this moment. Before the start, the highest planned rate. */
export function plannedNow(view: Planned & Pick<RunView, 'elapsedMs'>): number {
  const plan = ratePlan(view)
  const { elapsedMs } = view
  const highest = Math.max(0, ...plan.map(([, rate]) => rate))
  return elapsedMs === 0 ? highest : (targetAt(plan, elapsedMs) ?? highest)
}

/** The range of a rate slider: from one step to `max`, which leaves room to at least double the highest rate. */
export function sliderScale(highest: number): { max: number; step: number } {
  const wanted = Math.max(highest, 1) * 2
  const unit = 10 ** Math.floor(Math.log10(wanted))
  const max = ([1, 2, 3, 4, 5, 6, 8].find((n) => n * unit >= wanted) ?? 10) * unit
  return { max, step: unit >= 100 ? unit / 100 : unit >= 10 ? 1 : 0.1 }
}
