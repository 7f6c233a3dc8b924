import { namedScenarios } from '../parts.ts'
import { transactionsIn } from '../steps/flow.ts'
import { fileParts } from '../steps/steps.ts'
import type { TaskSpec } from '../task.ts'
import { formatTolerance, tolerancesIn } from '../thresholds/tolerance.ts'

/** The scenarios, steps and transactions of a task. Those of a script are only known while it runs. */
export function partNames(task: TaskSpec): string[] {
  const scenarios = namedScenarios(task)
  return [
    ...scenarios.map(([name]) => name),
    ...[task, ...scenarios.map(([, scenario]) => scenario)].flatMap(({ steps = [], flow = [] }) => [
      ...steps.map(({ name }) => name),
      ...transactionsIn(flow),
      ...fileParts(steps),
    ]),
  ]
}

/** Gives what is left of a task the tolerances of the whole one, except for those of the parts that are gone. */
export function withTolerancesOf(whole: TaskSpec, left: TaskSpec): TaskSpec {
  if (whole.tolerances === undefined || left === whole) return left
  const gone = new Set<string | undefined>(partNames(whole)).difference(new Set(partNames(left)))
  const kept = tolerancesIn(whole.tolerances).filter(({ name }) => !gone.has(name))
  return { ...left, tolerances: kept.map(formatTolerance) }
}
