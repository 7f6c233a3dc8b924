import { inputError, problem } from '../../errors.ts'
import { msg } from '../../messages/en/start.ts'
import type { ScenarioSpec, StepSpec, TaskSpec } from '../task.ts'
import { thresholdOf } from '../thresholds/threshold-parser.ts'
import { isLifecycleStep } from '../steps/steps.ts'
import { keepsUsers } from '../users/user-rows.ts'
import { scenariosOrTask } from '../parts.ts'

/**
 * Throws AppError `bad-input` for a threshold that would have no values: on a step of the setup or teardown, or on a login
 * that happens during an excluded ramp.
 */
export function requireMeasuredSteps(task: TaskSpec): void {
  for (const [, scenario] of scenariosOrTask(task)) {
    const outside = thresholdOn(scenario, isLifecycleStep)
    if (outside !== undefined)
      throw inputError([
        problem('thresholds', msg('start.thresholdOfSetup', { expression: outside }), msg('start.checkSetup')),
      ])
    const { load } = scenario
    if (load.excludeRamp !== true || load.ramp === undefined || !keepsUsers(load)) continue
    const expression = thresholdOfLogin(scenario)
    if (expression !== undefined)
      throw inputError([problem('thresholds', msg('start.thresholdOfLogin', { expression }), msg('start.measureRamp'))])
  }
}

/** A threshold on a step that users send only when they start. */
export function thresholdOfLogin(scenario: ScenarioSpec): string | undefined {
  return scenario.relogin ? undefined : thresholdOn(scenario, ({ once }) => once === 'user')
}

function thresholdOn(
  { steps = [], thresholds = [] }: ScenarioSpec,
  isMeant: (step: StepSpec) => boolean,
): string | undefined {
  return thresholds.find((expression) =>
    steps.some((step) => isMeant(step) && step.name === thresholdOf({ expression })?.step),
  )
}
