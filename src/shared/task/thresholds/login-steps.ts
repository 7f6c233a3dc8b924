import type { StepSpec } from '../task.ts'
import { thresholdOf } from './threshold-parser.ts'
import type { Threshold } from './threshold.ts'

/** The steps that each user executes once at its start, by name, each with the thresholds that name it. */
export function loginSteps({
  steps = [],
  thresholds = [],
}: {
  steps?: readonly StepSpec[] | undefined
  thresholds?: readonly string[] | undefined
}): Map<string, Threshold[]> {
  const parsed = thresholds.flatMap((expression) => thresholdOf({ expression }) ?? [])
  const names = steps.filter(({ once }) => once === 'user').map(({ name }) => name)
  return new Map(names.map((name) => [name, parsed.filter(({ step }) => step === name)]))
}
