import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'
import { onTestFinished } from 'vitest'

/**
 * Replaces `setTimeout` of `node:timers/promises` for one test, because fake clocks replace only the global timers. Unlike
 * `vi.mock`, this also reaches the modules that an earlier file of the process has loaded.
 */
export function replaceSleep(sleep: (ms: number, signal?: AbortSignal) => Promise<void>): void {
  const use = (setTimeout: unknown): void => {
    Object.assign(timers, { setTimeout })
    syncBuiltinESMExports()
  }
  const real = timers.setTimeout
  use((ms = 1, value?: unknown, options?: { signal?: AbortSignal }) => sleep(ms, options?.signal).then(() => value))
  onTestFinished(() => use(real))
}
