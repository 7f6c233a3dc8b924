/** The functions that compiled code needs for global names; see `print-globals.ts`. */

const OF_NODE = new Set(Object.getOwnPropertyNames(globalThis))

/**
 * Returns the object that holds a global variable, so that compiled code can assign to it. If there is no such
 * variable, assigning to the returned object throws a ReferenceError.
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
