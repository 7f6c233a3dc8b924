import { isClosed } from '../load/load.ts'
import { workloadsIn } from '../scenarios/scenarios.ts'
import { IN_BACKGROUND, mayStay, UNTIL_END } from '../steps/hold.ts'
import type { TaskSpec } from '../task.ts'
import { meanOfVisit } from '../workload/visit-length.ts'

/** What `hold` means for the users of a capacity search. */

export function hasHold(task: TaskSpec): boolean {
  return workloadsIn(task).some(({ spec }) => spec.steps?.some(({ request }) => request.hold !== undefined))
}

/** Whether {@link mayStay} goes for all scenarios with users. A level then has no more requests once its users have arrived. */
export function onlyStays(task: TaskSpec): boolean {
  const withUsers = workloadsIn(task).filter(({ spec }) => isClosed(spec.load))
  return withUsers.length > 0 && withUsers.every(({ spec }) => mayStay(spec))
}

/** Whether each user must have a connection, whichever way it takes through its flow. @param spec without scenarios. */
export function connectsEachUser(spec: TaskSpec): boolean {
  if (!isClosed(spec.load)) return false
  if (spec.steps?.some(({ once, request }) => once === 'user' && request.hold === IN_BACKGROUND)) return true
  const { sum, isGuess } = meanOfVisit(spec, ({ request }) => Number(request.hold === UNTIL_END))
  return sum >= 1 && !isGuess
}
