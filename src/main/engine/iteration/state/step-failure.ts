import type { ErrorKind } from '../../../../shared/errors.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import { isTimeout } from '../../transport/common/failure.ts'
import type { Stop } from './parallel-steps.ts'

/** Why a step failed. `status` is 0 unless the status itself was wrong, see ErrorTally. */
export interface StepFailure {
  kind: ErrorKind
  status: number
  message: Text
  hasNoResponse: boolean
  /** A value to extract was not found. */
  lacksValue?: boolean
  /** By its status and its checks, the server has done what the request has asked for. */
  isAccepted?: boolean
  /** Code has demanded that the iteration ends. */
  isFatal?: boolean
  /** Code has demanded that the iteration goes on. */
  goesOn?: boolean
  /** No check or test has failed, except for the default check of the status. */
  isUntested?: boolean
  /** A test, an exception, or a request of the step's code. */
  isOfCode?: boolean
}

/** Whether the request of the step itself has timed out. */
export function hasTimedOut(failure: StepFailure): boolean {
  return failure.isOfCode !== true && isTimeout(failure)
}

/** Whether a request has a response time: it got a response, or timed out. */
export function hasTime(failure: StepFailure | null): boolean {
  return failure === null || !failure.hasNoResponse || hasTimedOut(failure)
}

export function endsIteration(
  { hasNoResponse, lacksValue, isFatal, goesOn }: StepFailure,
  stops: Stop | 'if-missing',
): Stop {
  if (goesOn === true) return false
  return (stops === 'if-missing' ? hasNoResponse || lacksValue === true : stops) || isFatal === true
}
