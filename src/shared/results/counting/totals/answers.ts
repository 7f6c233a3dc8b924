import type { ErrorKind } from '../../../errors.ts'
import type { Translatable } from '../../../messages/message.ts'
import { isLoss } from './error-causes.ts'

/**
 * Returns the number of iterations that received a response, successful or not.
 *
 * Normally these are the completed iterations, minus those with errors such as a timeout or a refused connection.
 * Failed checks, script errors and lost connections are not subtracted. Counting statuses would not be enough, because TCP responses have
 * none.
 *
 * The statuses are needed in two cases: when iterations with steps continue after a failure and so fail several times,
 * and when no iteration has completed yet.
 */
export function answersOf(
  { completed, failed }: { completed: number; failed: number },
  errors: readonly (Translatable & { kind: ErrorKind; count: number })[],
  statuses: Readonly<Record<string, number>>,
): number {
  const left = completed - unansweredRequests(errors.filter((error) => !isLoss(error)))
  const answered = Object.values(statuses).reduce((sum, count) => sum + count, 0)
  const failures = errors.reduce((sum, { count }) => sum + count, 0)
  if (completed === 0) return answered
  return Math.min(completed, Math.max(failures > failed ? 0 : completed - failed, left, answered))
}

/** Whether a failure of this kind means that a request got no usable response. */
export function lacksResponse(kind: ErrorKind): boolean {
  return kind !== 'check' && kind !== 'script'
}

/** The iterations of a tally, or of the point of a second. */
interface Completions {
  completed: number
  failed: number
  unanswered?: number | undefined
  errors: readonly { kind: ErrorKind; count: number }[]
}

/**
 * The completed iterations that did not fail for lack of a response. Where they were not counted, they are derived from
 * the errors, which is exact if an iteration ends with its first failure.
 */
export function answeredIn({ completed, failed, unanswered, errors }: Completions): number {
  if (unanswered !== undefined) return completed - unanswered
  return completed - Math.min(failed, unansweredRequests(errors))
}

/** What a second has to store so that {@link answeredIn} returns `answered` for it. */
export function unansweredField(second: Completions, answered: number): { unanswered?: number } {
  return answeredIn(second) === answered ? {} : { unanswered: second.completed - answered }
}

/** How many of these failures are requests without a response. */
export function unansweredRequests(errors: Completions['errors']): number {
  return errors.reduce((sum, { kind, count }) => (lacksResponse(kind) ? sum + count : sum), 0)
}
