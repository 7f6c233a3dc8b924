import { AppError, type Problem } from '../../../shared/errors.ts'
import { didYouMean } from '../../../shared/suggest.ts'
import { hasScenarios, scenarioTasks } from '../../../shared/task/scenarios.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import type { RunFlags } from './run-flags.ts'

/** Flags for tasks with several scenarios. */

const LOAD_FLAGS = [
  ['rate', '--rate'],
  ['connections', '--connections'],
  ['duration', '--duration'],
  ['requests', '--requests'],
  ['stage', '--stage'],
  ['ramp', '--ramp'],
  ['warmup', '--warmup'],
  ['arrivals', '--arrivals'],
  ['maxInFlight', '--max-in-flight'],
] as const satisfies [keyof RunFlags, string][]

export function hasLoadFlags(flags: RunFlags): boolean {
  return LOAD_FLAGS.some(([flag]) => flags[flag] !== undefined)
}

/** Reports flags for the load, because it is not clear which scenario they mean. */
export function refuseLoadFlags(flags: RunFlags, problems: Problem[]): void {
  for (const [flag, name] of LOAD_FLAGS)
    if (flags[flag] !== undefined)
      problems.push({
        path: name,
        message: 'This flag cannot be used here, because each scenario of the task has its own load.',
        hint: 'Set it in the scenarios of the task file, or choose one with --scenario.',
      })
}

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
