import type { Scope } from './checks/threshold-choices.ts'
import type { ScenarioForm, ScenariosForm } from './scenarios/scenario-form.ts'
import { metricsOfCode } from './step-code/code-names.ts'
import { metricsOf } from './steps/value-metrics.ts'

/** The metrics that the steps and the code of a scenario record. Without one, those of the whole task. */
export function metricScopes(task: ScenariosForm, scenario?: ScenarioForm): Scope[] {
  const workloads = scenario === undefined && task.scenarios.length > 0 ? task.scenarios : [scenario]
  const metrics = new Map(
    workloads.flatMap((one) => [
      ...metricsOf(one ?? task, (scenario ?? task).thresholds),
      ...metricsOfCode(task, one).map(({ name, type }) => [name, type] as const),
    ]),
  )
  return [...metrics].map(([name, kind]) => ({ kind, name }))
}
