import { rateUnitOf } from '../../results/counting/figures/iterations.ts'
import type { ScenarioSummary } from '../../results/summary.ts'

/** A scenario may begin this long before the end of the one that it follows. */
const OVERLAP_MS = 1000

/** The ends of the scenarios after which only others begin, with different requests, in ms of the run. */
export function handoversOf(scenarios: readonly ScenarioSummary[]): number[] {
  const all = scenarios.map((one) => ({ ...periodOf(one), work: workOf(one) }))
  return all.flatMap(({ toMs, work }) => {
    const later = all.filter((one) => one.toMs > toMs)
    return later.length > 0 && later.every((one) => one.fromMs > Math.max(0, toMs - OVERLAP_MS) && one.work !== work)
      ? [toMs]
      : []
  })
}

function periodOf({ run: { plan = [], durationMs } }: ScenarioSummary): { fromMs: number; toMs: number } {
  const first = plan.findIndex(([, amount]) => amount > 0)
  return { fromMs: plan[first - 1]?.[0] ?? 0, toMs: Math.min(durationMs, plan.at(-1)?.[0] ?? Infinity) }
}

function workOf(scenario: ScenarioSummary): string {
  const { run, steps } = scenario
  const names = rateUnitOf(scenario) === 'req/s' ? [] : steps.map(({ name }) => name).sort()
  return JSON.stringify([run.method, run.target, names])
}
