/** What compiled code calls as `$support`. */

export { withoutBody, withOwnFields } from '../lazy-fields.ts'
export { awaiting } from '../waiting/callbacks.ts'
export { assigned, constructed, expectNoWait, inherited, isWaiting } from '../waiting/current-wait.ts'
export { Frame } from '../waiting/frame.ts'
export { spreadValues, Loop, WaitingGenerator } from '../waiting/iterators.ts'
export { importMeta } from './file-url.ts'
export { globalOwner, repeatable } from './global-support.ts'

/** Returns `exec.vu` with its iterations counted from the first one on this thread. Other objects stay as they are. */
export function countedHere(
  vu: { iterationInScenario: number; [FIRST_HERE]?: number } | undefined,
): object | undefined {
  return vu?.[FIRST_HERE] === undefined ? vu : { iterationInScenario: vu.iterationInScenario - vu[FIRST_HERE] }
}

/** See `optional-chains.ts`. @param name of the property that is read next; null before a call. */
export function chained(_reset: null, value: unknown, passed: unknown, name: string | null): unknown {
  if (value != null || passed == null) return value
  const found = value === null ? 'null' : 'undefined'
  throw new TypeError(
    name === null ? `${found} is not a function` : `Cannot read properties of ${found} (reading '${name}')`,
  )
}

/** In `exec.vu`: the first iteration of the scenario that the user has executed on this thread. */
export const FIRST_HERE: unique symbol = Symbol('first here')
