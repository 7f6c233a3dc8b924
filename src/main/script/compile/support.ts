/** What compiled code calls as `$support`. */

export { withoutBody, withOwnFields } from '../lazy-fields.ts'
export { awaiting } from '../waiting/callbacks.ts'
export { assigned, constructed, expectNoWait, inherited, isWaiting } from '../waiting/current-wait.ts'
export { Frame } from '../waiting/frame.ts'
export { spreadValues, Loop, WaitingGenerator } from '../waiting/iterators.ts'
export { importMeta } from './file-url.ts'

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

const OF_NODE = new Set(Object.getOwnPropertyNames(globalThis))

/**
 * Returns the object that holds a global variable, so that compiled code can assign to it (`print-globals.ts`). If
 * there is no such variable, assigning to the returned object throws a ReferenceError.
 * @param own the `globalThis` of the virtual user.
 */
export function globalOwner(own: object, name: string): object {
  if (name in own || OF_NODE.has(name)) return own
  // Some libraries store variables in the thread's global object, which they get from `Function('return this')()`.
  if (name in globalThis) return globalThis
  const refuse = (): never => {
    throw new ReferenceError(`${name} is not defined`)
  }
  return Object.defineProperty({}, name, { get: refuse, set: refuse })
}

/**
 * Defines properties of built-in objects such as `Array.prototype`. Each virtual user executes the same definition on
 * the same object, so the property must stay configurable.
 */
export const repeatable = { defineProperty, defineProperties }

function defineProperty(target: object, key: PropertyKey, descriptor: PropertyDescriptor): object {
  const configurable = Object.getOwnPropertyDescriptor(target, key)?.configurable ?? true
  return Object.defineProperty(target, key, { ...descriptor, configurable })
}

function defineProperties(target: object, descriptors: PropertyDescriptorMap): object {
  for (const key of Reflect.ownKeys(descriptors)) defineProperty(target, key, descriptors[key]!)
  return target
}
