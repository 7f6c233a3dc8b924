import { runInNewContext } from 'node:vm'

/**
 * The variables of a script are created anew for each of its stages, but the built-in objects of a thread are not. In k6,
 * what one stage stores in `Array.prototype` or in the real global object is gone in the next.
 */

/** Classes of Node that k6 has too. Reading its other globals would load their modules. */
const OF_NODE = ['TextDecoder', 'TextEncoder', 'URL', 'URLSearchParams']
/** Stampede itself sets this property of `Error`. */
const IGNORED = 'stackTraceLimit'

/** Returns a function that tells whether any built-in object has changed since, or a timer is left. */
export function watchTraces(): () => boolean {
  const ofLanguage = runInNewContext('Object.getOwnPropertyNames(globalThis)') as string[]
  const names = [...ofLanguage.filter((name) => name !== 'globalThis' && name !== 'console'), ...OF_NODE]
  const before = stateOf(names)
  return () => {
    const after = stateOf(names)
    return after.length !== before.length || after.some((part, i) => !Object.is(part, before[i]))
  }
}

/** Lists all that can be reached from these globals, without calling getters. */
function stateOf(names: readonly string[]): unknown[] {
  const state: unknown[] = []
  const objects = new Set<object>()
  const add = (value: unknown): void => {
    state.push(value)
    if (Object(value) === value) objects.add(value as object)
  }
  for (const key of Reflect.ownKeys(globalThis)) add(key)
  for (const name of names) add(Reflect.get(globalThis, name))
  for (const hidden of withHiddenPrototypes()) add(Reflect.getPrototypeOf(hidden))
  add(process.getActiveResourcesInfo().filter((type) => type === 'Timeout').length)
  for (const object of objects) {
    add(Reflect.getPrototypeOf(object))
    add(Reflect.isExtensible(object))
    for (const key of Reflect.ownKeys(object)) {
      if (key === IGNORED) continue
      const property = Reflect.getOwnPropertyDescriptor(object, key) as Record<string, unknown>
      state.push(key, property['get'], property['set'], property['writable'], property['configurable'])
      add(property['value'])
    }
  }
  return state
}

/** Values whose prototypes no global leads to. */
function withHiddenPrototypes(): object[] {
  const iterators = [[], '', new Map(), new Set()].map((iterable) => iterable[Symbol.iterator]())
  return [...iterators, ''.matchAll(/./g), async () => {}, function* () {}, async function* () {}]
}
