import { ref, shallowRef } from 'vue'
import type { TryResult, TryStep } from '../../../../shared/contract/contract.ts'
import { asAppError, type AppError } from '../../../../shared/errors.ts'
import type { TaskSpec } from '../../../../shared/task/task.ts'
import { refusedHost } from '../../composables/use-allow-host.ts'
import { useTasks } from '../../stores/tasks.ts'
import { createReads } from '../../stores/reads.ts'
import type { StepForm } from '../steps/step-form.ts'
import { isFailure } from './tried-response.ts'

/** The result of a test iteration, or why there is none. */
export interface Attempt {
  at: number
  result: TryResult | null
  error: AppError | null
  /** Set if a public host needs the user's permission. `send` allows the host for this one request and retries. */
  ask?: { host: string; send: () => Promise<void> }
}

/** Sends single test iterations and holds the result of the last one. */
export function useAttempt() {
  const tasks = useTasks()
  const attempt = shallowRef<Attempt | null>(null)
  const trying = ref(false)
  const reads = createReads()

  /**
   * @param id the id of the stored task, which holds the secrets that are masked in the spec.
   * @param scenario the name of the scenario to try.
   * @param allow public hosts that the user has allowed for this one request.
   */
  async function tryOnce(
    spec: TaskSpec,
    id: string | null,
    scenario: string | undefined,
    allow: string[] = [],
  ): Promise<void> {
    const at = Date.now()
    reads.outdate()
    trying.value = true
    await reads.read(
      tasks.tryOnce(spec, id, scenario, allow),
      (result) => show({ at, result, error: null }),
      (thrown) => {
        const error = asAppError(thrown)
        const host = error.code === 'target-not-allowed' ? refusedHost(error, spec.request.url) : null
        const again = (): Promise<void> => tryOnce(spec, id, scenario, [...allow, host!])
        show({
          at: Date.now(),
          result: null,
          error,
          ...(host === null || allow.includes(host) ? {} : { ask: { host, send: again } }),
        })
      },
    )
  }

  function show(ended: Attempt | null): void {
    attempt.value = ended
    trying.value = false
  }

  /** Removes the result, and ignores one that has not arrived yet. */
  function forgetAttempt(): void {
    reads.outdate()
    show(null)
  }

  return { attempt, trying, tryOnce, forgetAttempt }
}

/** A response to one request. `name`, `method`, `url`, `extracted` and `code` are known for steps. */
export type TriedResponse = Omit<TryResult, 'lane' | 'steps'> &
  Partial<Pick<TryStep, 'name' | 'method' | 'url' | 'extracted' | 'recorded' | 'code' | 'retryInMs'>>

/**
 * Returns the responses of the step at an index. A flow can execute a step several times, or not at all. A step that
 * was renamed after the attempt is found by its index.
 */
export function resultsOf(result: TryResult, steps: readonly StepForm[], index: number): TriedResponse[] {
  if (result.steps === undefined) return index === 0 ? [result] : []
  const name = steps[index]?.name
  const tried = result.steps.filter(({ code }) => !code?.isOfFlow)
  const found = tried.filter((step) => step.name === name)
  if (found.length > 0 || tried.length !== steps.length) return found
  return tried.slice(index, index + 1).filter((former) => !steps.some((step) => step.name === former.name))
}

/** Returns the index of the first step that failed; -1 if there is none. */
export function failedStep(result: TryResult, steps: readonly StepForm[]): number {
  const failed = result.steps?.find((step) => isFailure(step) && !step.code?.isOfFlow)
  return failed === undefined ? -1 : steps.findIndex((step) => step.name === failed.name)
}
