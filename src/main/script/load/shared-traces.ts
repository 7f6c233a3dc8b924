import { runInNewContext } from 'node:vm'
import { mentions, type ScriptSpec } from '../../../shared/task/script.ts'
import { builtInModulesOf } from '../api/program.ts'
import { compiledOf } from './compiled-scripts.ts'

/**
 * The variables of a script are created anew for each of its stages, but the built-in objects of a thread are not. In k6,
 * what one stage stores in `Array.prototype` or in the real global object is gone in the next.
 */

/** Classes of Node that k6 has too. Reading its other globals would load their modules. */
const OF_NODE = ['TextDecoder', 'TextEncoder', 'URL', 'URLSearchParams']
/** Stampede itself sets these properties of `Error`. */
const IGNORED = new Set<unknown>(['stackTraceLimit', 'prepareStackTrace'])

/** With these, a script can change a class that no module exports, such as that of responses. */
const REACHES_PROTOTYPES = /getPrototypeOf|__proto__|\.constructor\b/

/** Returns a function that tells whether the script may have changed a built-in object or module since, or left a timer. */
export async function watchTraces(script: ScriptSpec): Promise<() => boolean> {
  // Many parts of a module are the same for all users, so those of another user show the changes.
  const modules = mentions(script, REACHES_PROTOTYPES) ? null : await builtInModulesOf(await compiledOf(script))
  if (modules === null) return () => true
  const ofLanguage = runInNewContext('Object.getOwnPropertyNames(globalThis)') as string[]
  const names = [...ofLanguage.filter((name) => name !== 'globalThis' && name !== 'console'), ...OF_NODE]
  const before = stateOf(names, modules)
  return () => {
    const after = stateOf(names, modules)
    return after.length !== before.length || after.some((part, i) => !Object.is(part, before[i]))
  }
}

/** Lists all that can be reached from these globals and modules, without calling getters. */
function stateOf(names: readonly string[], modules: readonly object[]): unknown[] {
  const state: unknown[] = []
  const objects = new Set<object>()
  const add = (value: unknown): void => {
    state.push(value)
    if (Object(value) === value) objects.add(value as object)
  }
  for (const key of Reflect.ownKeys(globalThis)) add(key)
  for (const name of names) add(Reflect.get(globalThis, name))
  modules.forEach(add)
  for (const hidden of withHiddenPrototypes()) add(Reflect.getPrototypeOf(hidden))
  add(process.getActiveResourcesInfo().filter((type) => type === 'Timeout').length)
  for (const object of objects) {
    add(Reflect.getPrototypeOf(object))
    add(Reflect.isExtensible(object))
    for (const key of Reflect.ownKeys(object)) {
      if (IGNORED.has(key)) continue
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
