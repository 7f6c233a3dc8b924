import { callScript, current, isWaiting } from './current-wait.ts'
import { runSteps, type Steps } from './frame.ts'
import { mayWait } from './iterators.ts'

/**
 * The built-in functions of JavaScript cannot wait for their callbacks, so compiled code calls variants that can:
 * `list.map(visit)` becomes `$support.awaiting(list).map(visit)`.
 */

type Callback = (this: unknown, ...args: unknown[]) => unknown
type Methods = Record<string, Callback>
type Variant = (self: never, args: unknown[], native: Callback) => Steps

/** By the built-in function that they replace. */
const VARIANTS = new Map<unknown, Callback>()
/** The position of the callback, by the name of the method. */
export const CALLBACK_POSITIONS = new Map<string, number>()

/** Has the methods of {@link CALLBACK_POSITIONS}, and calls their variants on its target. */
class Forwarder {
  readonly target: Methods

  constructor(target: unknown) {
    this.target = target as Methods
  }
}

const WITH_FUNCTIONS = new Set<unknown>([Array, Object, Map, JSON])

/** Returns the object on which to call a method. For `forEach.call(…)` and the like, that is the variant itself. */
export function awaiting(target: unknown, method: string): unknown {
  if (!CALLBACK_POSITIONS.has(method)) return VARIANTS.get(target) ?? target
  // Other objects are not touched, because a proxy would notice it.
  const isBuiltIn =
    Array.isArray(target) ||
    typeof target === 'string' ||
    target instanceof Map ||
    target instanceof Set ||
    target instanceof Promise ||
    target instanceof URLSearchParams ||
    ArrayBuffer.isView(target) ||
    WITH_FUNCTIONS.has(target)
  return isBuiltIn && VARIANTS.has((target as Methods)[method]) ? new Forwarder(target) : target
}

function register(owner: object, name: string, position: number, variantOf: (native: Callback) => Callback): void {
  const native = (owner as Methods)[name]
  if (native === undefined) return
  VARIANTS.set(native, variantOf(native))
  CALLBACK_POSITIONS.set(name, position)
  Reflect.set(Forwarder.prototype, name, function (this: Forwarder, ...args: unknown[]) {
    return VARIANTS.get(this.target[name])!.apply(this.target, args)
  })
}

function add(owner: object, names: string, position: number, variant: Variant = repeating(position)): void {
  const variantOf = (native: Callback): Callback =>
    function (...args) {
      const callsScript = typeof args[position] === 'function' || (variant === from && mayWait(args[0]))
      const lacksList = position === 0 && (this === undefined || this === null)
      return callsScript && !lacksList ? runSteps(variant(this as never, args, native)) : native.apply(this, args)
    }
  for (const name of names.split(' ')) register(owner, name, position, variantOf)
}

const INTERRUPTED = new Error('The callback waits.')

/**
 * For functions that change nothing before their last callback, such as `sort()` and `replace()`. When the callback
 * waits, the function is interrupted. It is then started again, and gets the known results without new callbacks.
 */
function repeating(position: number): Variant {
  return function* (self, args, native) {
    const callback = args[position] as Callback
    const results: unknown[] = []
    let next: number
    args[position] = function (this: unknown, ...given: unknown[]): unknown {
      if (next === results.length) results[next] = callback.apply(this, given)
      if (isWaiting()) throw INTERRUPTED
      return results[next++]
    }
    for (;;) {
      next = 0
      try {
        return native.apply(self, args)
      } catch (error) {
        if (error !== INTERRUPTED) throw error
      }
      results[next] = yield results[next]
    }
  }
}

/** The length of an object that is used as an array. */
function lengthOf({ length }: ArrayLike<unknown>): number {
  return Math.min(Math.max(0, Math.trunc(length) || 0), Number.MAX_SAFE_INTEGER)
}

/** Calls back for each element that is not an empty slot, until `take` returns true. Returns whether it did. */
function* visit(
  self: unknown,
  [callback, that]: unknown[],
  take: (result: unknown, value: unknown, index: number) => unknown,
  length = lengthOf(self as unknown[]),
): Steps<boolean> {
  const list = Object(self) as unknown[]
  for (let i = 0; i < length; i++) {
    if (!(i in list)) continue
    const value = list[i]
    const result = (callback as Callback).call(that, value, i, list)
    if (take(isWaiting() ? yield result : result, value, i) === true) return true
  }
  return false
}

/** Subclasses of Array get results of their own class. */
function emptyLike(list: unknown[]): unknown[] {
  return Array.isArray(list) && list.constructor !== Array ? list.slice(0, 0) : []
}

function* map(list: unknown[], args: unknown[]): Steps<unknown[]> {
  const results = emptyLike(list)
  const length = (results.length = lengthOf(list))
  yield* visit(list, args, (result, _, i) => void (results[i] = result), length)
  return results
}

function* filter(list: unknown[], args: unknown[]): Steps {
  const kept = emptyLike(list)
  yield* visit(list, args, (result, value) => void (result && kept.push(value)))
  return kept
}

function* flatMap(list: unknown[], args: unknown[]): Steps {
  const results = emptyLike(list)
  yield* visit(list, args, (result) => (Array.isArray(result) ? result : [result]).forEach((one) => results.push(one)))
  return results
}

function* find(self: unknown, [callback, that]: unknown[], { name }: Callback): Steps {
  const list = Object(self) as unknown[]
  const [fromEnd, wantsIndex] = [name.includes('Last'), name.endsWith('Index')]
  for (let n = 0, length = lengthOf(list); n < length; n++) {
    const i = fromEnd ? length - 1 - n : n
    const value = list[i]
    const result = (callback as Callback).call(that, value, i, list)
    if (isWaiting() ? yield result : result) return wantsIndex ? i : value
  }
  return wantsIndex ? -1 : undefined
}

function* reduce(self: unknown, args: unknown[], { name }: Callback): Steps {
  const list = Object(self) as unknown[]
  const callback = args[0] as Callback
  let [result, hasResult] = [args[1], args.length > 1]
  for (let n = 0, length = lengthOf(list); n < length; n++) {
    const i = name === 'reduce' ? n : length - 1 - n
    if (!(i in list)) continue
    result = hasResult ? callback(result, list[i], i, list) : list[i]
    if (isWaiting()) result = yield result
    hasResult = true
  }
  if (!hasResult) throw new TypeError('Reduce of empty array with no initial value')
  return result
}

/** Reads each value only after the callback for the previous one, which may change the source. */
function* mapValues(source: Iterable<unknown>, callback: (value: unknown, index: number) => unknown): Steps<unknown[]> {
  const iterator = (yield source[Symbol.iterator]()) as Iterator<unknown>
  const results: unknown[] = []
  for (;;) {
    let step = iterator.next()
    if (isWaiting()) step = (yield step) as typeof step
    if (step.done) return results
    try {
      const result = callback(step.value, results.length)
      results.push(isWaiting() ? yield result : result)
    } catch (error) {
      yield iterator.return?.()
      throw error
    }
  }
}

function* elementsOf(list: ArrayLike<unknown>): Generator {
  for (let i = 0, length = lengthOf(list); i < length; i++) yield list[i]
}

function* from(self: unknown, [given, callback, that]: unknown[], native: Callback): Steps {
  const source = given as unknown[]
  const values = yield* mapValues(source[Symbol.iterator] == null ? elementsOf(source) : source, (value, i) =>
    callback === undefined ? value : (callback as Callback).call(that, value, i),
  )
  return self === Array ? values : native.call(self, values)
}

function* groupBy(self: unknown, [source, callback]: unknown[], native: Callback): Steps {
  const list: unknown[] = []
  const keys = yield* mapValues(source as unknown[], (value, i) => (callback as Callback)((list[i] = value), i))
  return native.call(self, list, (_: unknown, i: number) => keys[i])
}

function* forEachEntry(self: Map<unknown, unknown>, [callback, that]: unknown[]): Steps<void> {
  for (const [key, value] of self.entries()) yield (callback as Callback).call(that, value, key, self)
}

/** Returns the callback of a promise as one that does not interrupt a blocking call of the current user. */
export function asJob(callback: unknown): Callback | undefined {
  if (typeof callback !== 'function') return undefined
  const loop = current.hasCaller ? current.loop : null
  return (...args) => {
    const run = (): unknown => callScript(loop, () => (callback as Callback)(...args))
    return loop?.isBusy === true ? loop.turn('job').then(run) : run()
  }
}

function withJobs(native: Callback): Callback {
  return function (first, second) {
    return native.call(this, asJob(first), asJob(second))
  }
}

export const PROMISE_METHODS: readonly string[] = ['then', 'catch', 'finally']
const FINDING = 'find findIndex findLast findLastIndex'
const TYPED_ARRAY = Object.getPrototypeOf(Uint8Array.prototype) as object

for (const owner of [Array.prototype, TYPED_ARRAY]) {
  add(owner, 'forEach', 0, function* (list, args) {
    yield* visit(list, args, () => false)
  })
  add(owner, 'some', 0, (list, args) => visit(list, args, Boolean))
  add(owner, 'every', 0, function* (list, args) {
    return !(yield* visit(list, args, (result) => !result))
  })
  add(owner, FINDING, 0, find)
  add(owner, 'reduce reduceRight', 0, reduce)
  add(owner, 'sort toSorted', 0)
}
add(Array.prototype, 'map', 0, map)
add(Array.prototype, 'filter', 0, filter)
add(Array.prototype, 'flatMap', 0, flatMap)
add(TYPED_ARRAY, 'map filter', 0)
add(Array, 'from', 1, from)
add(String.prototype, 'replace replaceAll', 1)
add(JSON, 'parse stringify', 1)
for (const owner of [Object, Map]) add(owner, 'groupBy', 1, groupBy)
for (const { prototype } of [Map, Set, URLSearchParams]) add(prototype, 'forEach', 0, forEachEntry)
for (const name of PROMISE_METHODS) register(Promise.prototype, name, 0, withJobs)
