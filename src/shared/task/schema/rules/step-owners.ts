import { hasScenarios, mapScenarios, namedScenarios } from '../../parts.ts'
import { transactionsIn } from '../../steps/flow.ts'
import type { TaskSpec } from '../../task.ts'
import { ownMetricsOf } from '../../thresholds/own-metrics.ts'
import { parseThreshold } from '../../thresholds/threshold-parser.ts'

/** The only scenario with the step or transaction that a threshold of its task names. Scenarios and metrics come first. */
export function scenarioOfStep(task: TaskSpec, expression: string): string | undefined {
  const parsed = parseThreshold(expression)
  const step = parsed.ok ? parsed.threshold.step : undefined
  const scenarios = namedScenarios(task)
  if (step === undefined || scenarios.some(([name]) => name === step)) return undefined
  const owners = scenarios.filter(
    ([, { steps = [], flow = [] }]) => steps.some(({ name }) => name === step) || transactionsIn(flow).includes(step),
  )
  return owners.length === 1 && !ownMetricsOf(task).some(({ name }) => name === step) ? owners[0]![0] : undefined
}

/** Moves each threshold on a step from the task to the scenario of that step, which has its figures. */
export function withThresholdsAtSteps(task: TaskSpec): TaskSpec {
  if (!hasScenarios(task)) return task
  const byOwner = Map.groupBy(task.thresholds, (expression) => scenarioOfStep(task, expression))
  const thresholds = byOwner.get(undefined) ?? []
  if (thresholds.length === task.thresholds.length) return task
  return mapScenarios({ ...task, thresholds }, (scenario, name) =>
    byOwner.has(name)
      ? { ...scenario, thresholds: [...new Set([...(scenario.thresholds ?? []), ...byOwner.get(name)!])] }
      : scenario,
  )
}
