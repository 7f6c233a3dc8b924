import type { ScriptHost } from '../../host.ts'
import { describeError, isFromScript } from './script-error.ts'

export interface WatchedUser {
  readonly host: ScriptHost
  readonly shared: { readonly files: readonly string[] }
  /** An iteration is in progress, but no call or timer is pending. */
  readonly isWaitingForNothing: boolean
  /** `isWaitingForNothing` was true at the last check, and the user has done nothing since. */
  isIdle: boolean
  readonly runsAlone: boolean
  fail(error: unknown): void
  endIteration(): void
}

const users = new Set<WatchedUser>()
const IDLE_MS = 1000
let latestUser: WatchedUser | null = null

/** Watches a user for iterations that cannot end, and for stray errors. */
export function watchUser(user: WatchedUser): void {
  if (latestUser === null) {
    setInterval(endIdleIterations, IDLE_MS).unref()
    process.on('unhandledRejection', reportRejection)
  }
  latestUser = user
  users.add(user)
}

export function unwatchUser(user: WatchedUser): void {
  users.delete(user)
}

/**
 * Ends iterations that wait for a promise which nothing can resolve: no call and no timer was under way during a whole
 * interval. k6 ends them too.
 */
export function endIdleIterations(): void {
  for (const user of users) {
    if (!user.isWaitingForNothing) continue
    if (user.isIdle) {
      user.host.log('warn', 'An iteration was ended because it waited for a promise that is never resolved.')
      user.endIteration()
    } else user.isIdle = true
  }
}

/**
 * Handles an error of an async function that the script did not await. Before and after the load, it makes the script
 * fail. During the load it is only logged, because its user is unknown. Errors that do not come from the script are
 * rethrown.
 */
export function reportRejection(reason: unknown): void {
  if (latestUser === null || !isFromScript(reason, latestUser.shared.files)) throw reason
  if (latestUser.runsAlone && users.has(latestUser)) {
    latestUser.fail(reason)
    return latestUser.endIteration()
  }
  const { place, message } = describeError(reason, latestUser.shared.files)
  latestUser.host.log('error', `${place}: ${message} (in an async function that was called without await)`)
}
