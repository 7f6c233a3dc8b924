import { msg } from '../../../shared/messages/en/script.ts'
import { TranslatableError } from '../../../shared/errors.ts'
import type { EventLoop } from './event-loop.ts'

/**
 * How a blocking call tells its caller to wait. It returns a promise, and notes a {@link Wait} here. Compiled code looks
 * at this note after its calls (`frame.ts`). A note that is still here when other code of the script runs means that a
 * wait was missed.
 */

export interface WaitingUser {
  /** Ends the iteration and the run. */
  abort(reason: string): never
  /** Returns the message of an error, with its line in the script. */
  describe(error: unknown): string
}

export interface Wait {
  user: WaitingUser
  /** What the call has returned in place of its result, or {@link ANY_RESULT}. */
  placeholder: unknown
  /** Settles when the caller may go on. */
  promise: Promise<unknown>
  /** The function of the script that waits, or null for a function of k6. */
  callee: { receiver: Receiver } | null
}

/** Who gets the result of a function that has waited: compiled code, a function such as `group()`, or the event loop. */
export type Receiver = 'script' | 'built-in' | 'event-loop'

/** The call has returned its real result already, such as the promise of an async function. */
export const ANY_RESULT: unique symbol = Symbol('any result')

/** One state serves all users of a thread: a wait is taken over before control returns to the event loop. */
export const current: {
  wait: Wait | null
  hasCaller: boolean
  /** That of the user whose code is running. Only valid with `hasCaller`. */
  loop: EventLoop | null
} = { wait: null, hasCaller: false, loop: null }

/** Marks the promise that a function of k6 is about to return as one that the script has to wait for. */
export function blocking<T>(user: WaitingUser, promise: Promise<T>): Promise<T> {
  expectNoWait()
  if (current.hasCaller) current.wait = { user, placeholder: promise, promise, callee: null }
  return promise
}

export function isWaiting(): boolean {
  return current.wait !== null
}

/** Ends the run if the script has gone on without waiting. A `catch` in the script cannot prevent that. */
export function expectNoWait(): void {
  if (current.wait !== null) missed(current.wait)
}

export function missed({ user, promise }: Wait): never {
  current.wait = null
  promise.catch(() => undefined)
  return user.abort(user.describe(new TranslatableError(msg('compile.missedWait'))))
}

/** Calls a function of the script for an iteration or an event. If the function waits, the result is a promise. */
export function callScript<T, R>(loop: EventLoop | null, execute: (argument: T) => R, argument?: T): R {
  expectNoWait()
  const { hasCaller } = current
  current.hasCaller = true
  current.loop = loop
  try {
    const result = execute(argument as T)
    if (result instanceof Promise || current.wait?.placeholder === ANY_RESULT) current.wait = null
    return result
  } finally {
    current.hasCaller = hasCaller
    expectNoWait()
  }
}

/** Follows an assignment. A setter has no result, so it is enough to wait for its end. */
export function assigned(value: unknown): unknown {
  if (current.wait !== null) current.wait.placeholder = ANY_RESULT
  return value
}

/** Follows `new`. Promises and streams call the script from their constructors, and do not need the result. */
export function constructed(value: unknown): unknown {
  const { wait } = current
  if (wait === null || wait.placeholder === value || wait.placeholder === ANY_RESULT) return value
  if (!(value instanceof Promise || value instanceof ReadableStream)) return value
  const { promise } = wait
  wait.placeholder = ANY_RESULT
  wait.promise = promise.catch(() => undefined)
  if (value instanceof ReadableStream) return value
  // What the executor throws rejects the promise.
  return new Promise((resolve, reject) => {
    value.then(resolve, reject)
    promise.catch(reject)
  })
}

/** Follows `super()`. If the superclass waits before it has created the object, `this` would be a promise. */
export function inherited(value: unknown): unknown {
  if (value instanceof Promise) expectNoWait()
  return value
}
