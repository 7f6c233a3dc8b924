import { same, type Counts } from './interpreter.ts'

/** The rules of docs/reference/flow.md for the values that users pass. */

type Passed = Counts['passed']

export function countsOfQueue(passed: Passed): { put: number; taken: number; withoutValue: number } {
  const put = passed.filter((one) => 'put' in one).length
  const taken = passed.filter((one) => 'taken' in one && one.taken !== undefined).length
  return { put, taken, withoutValue: passed.length - put - taken }
}

/**
 * Throws unless each taken value was put, and was taken only once.
 * @param isOneUser the order is known then: it gets the oldest value, and gives up only if there is none.
 */
export function checkQueue(passed: Passed, isOneUser: boolean): void {
  const queue = isOneUser ? [] : passed.flatMap((one) => ('put' in one ? one.put : []))
  for (const one of passed) {
    if ('put' in one) {
      if (isOneUser) queue.push(one.put)
    } else if (isOneUser) same('taken value', one.taken, queue.shift())
    else if (one.taken !== undefined) {
      same(`${one.taken} was in the queue`, queue.includes(one.taken), true)
      queue.splice(queue.indexOf(one.taken), 1)
    }
  }
}
