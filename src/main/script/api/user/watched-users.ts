import type { ScriptHost } from '../../host.ts'
import { describeError, type ScriptFiles } from './script-error.ts'

export interface WatchedUser {
  readonly host: ScriptHost
  readonly shared: ScriptFiles
  /** An iteration is in progress, but no call or timer is pending. */
  readonly isWaitingForNothing: boolean
  /** `isWaitingForNothing` was true at the last check, and the user has done nothing since. */
  isIdle: boolean
  readonly runsAlone: boolean
  waitFor<T>(promise: Promise<T>): Promise<T>
  fail(error: unknown): void
  endIteration(): void
}

const users = new Set<WatchedUser>()
/** Promises that the script has handled after they were reported as unhandled. */
const handledLater = new WeakSet<Promise<unknown>>()
const IDLE_MS = 1000
let latestUser: WatchedUser | null = null

/** Watches a user for iterations that cannot end, and for stray errors. */
export function watchUser(user: WatchedUser): void {
  if (latestUser === null) {
    setInterval(endIdleIterations, IDLE_MS).unref()
    process.on('unhandledRejection', reportRejection)
    process.on('rejectionHandled', (promise) => handledLater.add(promise))
  }
  latestUser = user
  users.add(user)
}

export function unwatchUser(user: WatchedUser): void {
  users.delete(user)
}

/**
 * Fails iterations that wait for a promise which nothing can resolve, as k6 does. An iteration counts as stuck if it had
 * no pending call or timer for a whole interval.
 */
export function endIdleIterations(): void {
  for (const user of users) {
    if (!user.isWaitingForNothing) continue
    if (user.isIdle) {
      user.fail('The function did not finish, because it waits for a promise that is never resolved.')
      user.endIteration()
    } else user.isIdle = true
  }
}

/**
 * Handles an error from an async function that the script did not await. Before and after the load phase, as in
 * `setup()`, the error fails the script. During the load it is only logged, because it cannot be traced to a user.
 * Every unhandled rejection is treated this way, because the stack trace does not always name the script, for example
 * after `.then(JSON.parse)`.
 */
export function reportRejection(reason: unknown, promise: Promise<unknown>): void {
  if (latestUser === null) throw reason
  if (latestUser.runsAlone && users.has(latestUser)) return void failUnlessHandled(latestUser, reason, promise)
  const { place, message, stack } = describeError(reason, latestUser.shared)
  latestUser.host.log('error', `${place}: ${message} (in an async function that was called without await)${stack}`)
}

/** As in k6, the script may still handle the promise after its current requests and pauses. */
async function failUnlessHandled(user: WatchedUser, reason: unknown, promise: Promise<unknown>): Promise<void> {
  await user.waitFor(Promise.resolve())
  if (handledLater.has(promise)) return
  user.fail(reason)
  user.endIteration()
}
