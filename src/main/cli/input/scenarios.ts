import { AppError } from '../../../shared/errors.ts'
import { didYouMean } from '../../../shared/suggest.ts'
import { hasScenarios, scenarioTasks } from '../../../shared/task/scenarios.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'

/**
 * The scenario that the user has chosen, as a task that begins at once; without a choice the whole task. Throws AppError
 * `bad-input` if there is no such scenario.
 */
export function chosenScenario(spec: TaskSpec, name: string | undefined): TaskSpec {
  if (name === undefined || !hasScenarios(spec)) return spec
  const scenarios = scenarioTasks(spec)
  const chosen = scenarios.find((scenario) => scenario.name === name)
  if (chosen === undefined)
    throw new AppError('bad-input', `The task has no scenario ${name}.`, {
      hint: didYouMean(
        name,
        scenarios.map((scenario) => scenario.name),
      ),
    })
  const { startAfter: _, ...load } = chosen.spec.load
  if (chosen.spec.script === undefined) return { ...chosen.spec, load }
  const { wholeThresholds: __, ...script } = chosen.spec.script
  return { ...chosen.spec, load, script }
}
