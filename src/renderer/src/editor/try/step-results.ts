import type { TryResult, TryStep } from '../../../../shared/contract/contract.ts'
import type { StepForm } from '../steps/step-form.ts'

/** A response to one request. `method`, `url` and `extracted` are known for steps. */
export type TriedResponse = Omit<TryResult, 'lane' | 'steps'> & Partial<Pick<TryStep, 'method' | 'url' | 'extracted'>>

/**
 * Returns the responses of the step at an index. A flow can execute a step several times, or not at all. A step that
 * was renamed after the attempt is found by its index.
 */
export function resultsOf(result: TryResult, steps: readonly StepForm[], index: number): TriedResponse[] {
  if (result.steps === undefined) return index === 0 ? [result] : []
  const name = steps[index]?.name
  const found = result.steps.filter((step) => step.name === name)
  if (found.length > 0 || result.steps.length !== steps.length) return found
  return result.steps.slice(index, index + 1).filter((former) => !steps.some((step) => step.name === former.name))
}

/** Returns the index of the first step that failed; -1 if there is none. */
export function failedStep(result: TryResult, steps: readonly StepForm[]): number {
  const failed = result.steps?.find((step) => !step.ok)
  return failed === undefined ? -1 : steps.findIndex((step) => step.name === failed.name)
}
