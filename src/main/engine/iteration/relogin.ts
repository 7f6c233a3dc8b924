import { parseDuration } from '../../../shared/duration.ts'
import { msg } from '../../../shared/messages/en/flow.ts'
import { parseCheck } from '../../../shared/task/expressions/check.ts'
import type { ReloginSpec, StepSpec } from '../../../shared/task/task.ts'
import { Checks } from '../measure/checks.ts'
import type { Interruption, Iteration } from './iteration.ts'

/**
 * Interrupts an iteration whose login has expired: the user repeats its `once: user` steps, and continues where it was.
 * A step gets only one new login, so wrong credentials still fail.
 */
export class Relogin {
  readonly #logins: readonly number[]
  /** By step: the statuses that mean that the login has expired. */
  readonly #statuses: readonly (readonly number[])[]
  readonly #afterMs: number

  /** @param logins indexes of the `once: user` steps; at least one. */
  constructor({ status = [], after }: ReloginSpec, steps: readonly StepSpec[], logins: readonly number[]) {
    this.#logins = logins
    this.#statuses = steps.map((step) => (step.once !== undefined ? [] : unexpectedBy(step, [status].flat())))
    this.#afterMs = after === undefined ? Infinity : parseDuration(after)!
  }

  /** Called before each step. Replaces it with the login if the last one is too old. */
  beforeStep(iteration: Iteration, now: number): void {
    const { user, whole, interruption } = iteration
    if (whole !== null || iteration.isLeaving) return
    if (user.isPrepared && interruption === null && now - user.loggedInAt >= this.#afterMs) {
      interrupt(iteration)
      iteration.step = this.next(iteration)!
    }
    if (iteration.step === this.#logins[0]) user.loggedInAt = now
  }

  isRefusal({ step, file, ofCode }: Iteration, status: number): boolean {
    return file === null && ofCode === null && this.#statuses[step]!.includes(status)
  }

  /** Plans a new login, or fails the step if it has just had one. */
  refused(request: Iteration, status: number): void {
    const iteration = request.whole ?? request
    const { done, refused } = iteration.interruption ?? interrupt(iteration)
    if (done > 0) {
      request.failure = {
        kind: 'check',
        status,
        message: msg('relogin.refusedAgain', { status }),
        hasNoResponse: false,
      }
    } else {
      request.isRefused = true
      refused.push({ step: request.step, seedNumber: request.seedNumber })
    }
  }

  /** The next step of an interrupted iteration; undefined if the usual order applies. */
  next(iteration: Iteration): number | undefined {
    const { interruption, user } = iteration
    if (interruption === null) return undefined
    const done = interruption.done++
    if (done === 0) {
      iteration.relogins++
      // If the login fails, the next iteration begins with it.
      user.isPrepared = false
      user.jar?.clear()
    }
    if (done < this.#logins.length) return this.#logins[done]
    if (done > this.#logins.length) {
      iteration.interruption = null
      return undefined
    }
    user.isPrepared = true
    return interruption.step
  }
}

function interrupt(iteration: Iteration): Interruption {
  return (iteration.interruption = { step: iteration.step, done: 0, refused: [] })
}

/** Leaves out the statuses that a check of the step names and accepts, such as `status == 302`. */
function unexpectedBy({ checks = [] }: StepSpec, statuses: readonly number[]): number[] {
  const isExpected = (status: number, text: string): boolean => {
    const parsed = parseCheck(text)
    return (
      parsed.ok &&
      parsed.check.subject === 'status' &&
      text.includes(String(status)) &&
      !new Checks([parsed.check]).refusesStatus(status)
    )
  }
  return statuses.filter((status) => !checks.some((text) => isExpected(status, text)))
}
