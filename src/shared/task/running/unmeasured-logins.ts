import { inputError, problem } from '../../errors.ts'
import { msg } from '../../messages/en/start.ts'
import type { ScenarioSpec, TaskSpec } from '../task.ts'
import { thresholdOf } from '../thresholds/threshold-parser.ts'
import { keepsUsers } from '../users/user-rows.ts'
import { scenariosOrTask } from '../parts.ts'

/** Throws AppError `bad-input` for a threshold on a login that happens during an excluded ramp. It would have no values. */
export function requireMeasuredLogins(task: TaskSpec): void {
  for (const [, scenario] of scenariosOrTask(task)) {
    const { load } = scenario
    if (load.excludeRamp !== true || load.ramp === undefined || !keepsUsers(load)) continue
    const expression = thresholdOfLogin(scenario)
    if (expression !== undefined)
      throw inputError([problem('thresholds', msg('start.thresholdOfLogin', { expression }), msg('start.measureRamp'))])
  }
}

/** A threshold on a step that users send only when they start. */
export function thresholdOfLogin({ steps = [], relogin, thresholds = [] }: ScenarioSpec): string | undefined {
  if (relogin) return undefined
  return thresholds.find((one) =>
    steps.some(({ name, once }) => once === 'user' && name === thresholdOf({ expression: one })?.step),
  )
}
