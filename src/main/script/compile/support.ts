/**
 * Built-in functions cannot wait for their callbacks. Where a callback waits for a response, compiled code calls these
 * variants: `list.map(visit)` becomes `await $support.awaiting(list).map(visit)`.
 */

export { withOwnFields } from '../lazy-fields.ts'
export { ownerOf, repeatable } from './global-support.ts'

type Callback = (...args: unknown[]) => unknown
type AwaitingMethod = (list: readonly unknown[], callback: Callback, self: unknown) => Promise<unknown>

/** Array methods that await their callback. They skip empty slots wherever the built-in method does. */
const ARRAY_METHODS: Readonly<Record<string, AwaitingMethod>> = {
  async forEach(list, callback, self) {
    for (let i = 0, { length } = list; i < length; i++) if (i in list) await callback.call(self, list[i], i, list)
  },
  map,
  flatMap: async (list, callback, self) => (await map(list, callback, self)).flat(),
  async filter(list, callback, self) {
    const results: unknown[] = []
    for (let i = 0, { length } = list; i < length; i++) {
      const value = list[i]
      if (i in list && (await callback.call(self, value, i, list))) results.push(value)
    }
    return results
  },
  async some(list, callback, self) {
    for (let i = 0, { length } = list; i < length; i++)
      if (i in list && (await callback.call(self, list[i], i, list))) return true
    return false
  },
  async every(list, callback, self) {
    for (let i = 0, { length } = list; i < length; i++)
      if (i in list && !(await callback.call(self, list[i], i, list))) return false
    return true
  },
  async find(list, callback, self) {
    for (let i = 0, { length } = list; i < length; i++) {
      const value = list[i]
      if (await callback.call(self, value, i, list)) return value
    }
    return undefined
  },
  async findIndex(list, callback, self) {
    for (let i = 0, { length } = list; i < length; i++) if (await callback.call(self, list[i], i, list)) return i
    return -1
  },
  async findLast(list, callback, self) {
    for (let i = list.length - 1; i >= 0; i--) {
      const value = list[i]
      if (await callback.call(self, value, i, list)) return value
    }
    return undefined
  },
  async findLastIndex(list, callback, self) {
    for (let i = list.length - 1; i >= 0; i--) if (await callback.call(self, list[i], i, list)) return i
    return -1
  },
}

/** Names of the methods whose callbacks can wait, whatever object they are called on. */
export const AWAITING_METHODS: ReadonlySet<string> = new Set([
  ...Object.keys(ARRAY_METHODS),
  'reduce',
  'reduceRight',
  'from',
  'each',
])

/** Returns a proxy of the target whose methods wait for their callbacks. */
export function awaiting(target: unknown): unknown {
  if (target === null || target === undefined) return target
  return new Proxy(
    {},
    {
      get:
        (_, method: string) =>
        (...args: unknown[]) =>
          call(method, target, args),
    },
  )
}

async function call(method: string, target: unknown, args: readonly unknown[]): Promise<unknown> {
  const [callback, second] = args
  if (typeof callback === 'function' || typeof second === 'function') {
    if (Array.isArray(target)) {
      if (method === 'reduce' || method === 'reduceRight') return reduce(target, method === 'reduceRight', args)
      const own = ARRAY_METHODS[method]
      if (own !== undefined) return own(target, callback as Callback, second)
    }
    if (method === 'from' && target === Array) {
      const list = Array.from(callback as Iterable<unknown>)
      return map(list, (value, i) => (second as Callback).call(args[2], value, i), undefined)
    }
    if (method === 'each' && isSelection(target)) {
      for (let i = 0; i < target.size(); i++) if ((await (callback as Callback)(i, target.get(i))) === false) break
      return target
    }
    if (method === 'forEach' && (target instanceof Map || target instanceof Set)) {
      for (const [key, value] of target.entries()) await (callback as Callback).call(second, value, key, target)
      return undefined
    }
  }
  return callAndCheck(method, target as Record<string, Callback>, args)
}

/**
 * Calls a method of the script or of a library. Throws if a callback waits but the method returns no promise, because
 * the method has then used the callback's promises as if they were results.
 */
function callAndCheck(method: string, target: Record<string, Callback>, args: readonly unknown[]): unknown {
  let hasReturned = false
  let waits = false
  const checked = args.map((argument) => {
    if (typeof argument !== 'function') return argument
    return function (this: unknown, ...given: unknown[]): unknown {
      const result: unknown = (argument as Callback).apply(this, given)
      if (!hasReturned && result instanceof Promise) waits = true
      return result
    }
  })
  if (typeof target[method] !== 'function') throw new TypeError(`${method} is not a function`)
  const result = target[method](...checked)
  hasReturned = true
  if (waits && !(result instanceof Promise)) {
    throw new Error(`${method}() cannot wait for responses in its callback. Send the requests in a loop instead.`)
  }
  return result
}

/** Elements of an HTML page: a `Selection` of `k6/html`. */
function isSelection(target: unknown): target is { size(): number; get(index: number): unknown } {
  const { size, get } = (target ?? {}) as Record<string, unknown>
  return typeof size === 'function' && typeof get === 'function'
}

async function map(list: readonly unknown[], callback: Callback, self: unknown): Promise<unknown[]> {
  const results = new Array<unknown>(list.length)
  for (let i = 0, { length } = list; i < length; i++)
    if (i in list) results[i] = await callback.call(self, list[i], i, list)
  return results
}

async function reduce(list: readonly unknown[], fromEnd: boolean, args: readonly unknown[]): Promise<unknown> {
  const callback = args[0] as Callback
  const indexes = Object.keys(list).map(Number)
  if (fromEnd) indexes.reverse()
  if (args.length < 2 && indexes.length === 0) throw new TypeError('Reduce of empty array with no initial value')
  let result = args.length > 1 ? args[1] : list[indexes.shift()!]
  for (const i of indexes) result = await callback(result, list[i], i, list)
  return result
}

/** `new Promise(executor)` for an executor that waits: what it throws rejects the promise, as usual. */
export function promise(executor: (resolve: Callback, reject: Callback) => unknown): Promise<unknown> {
  return new Promise((resolve, reject) => {
    Promise.resolve(executor(resolve, reject)).catch(reject)
  })
}

/** Guards a call that might wait, in a place where `await` is impossible. Throws if it does return a promise. */
export function now(value: unknown): unknown {
  if (!(value instanceof Promise)) return value
  value.catch(() => undefined)
  throw new Error('This function waits for a response, which is not possible here. Call it before.')
}

/** `export * from …` */
export function exportAll(target: object, source: Readonly<Record<string, unknown>>): void {
  for (const name in source) {
    if (name === 'default' || name in target) continue
    Object.defineProperty(target, name, { enumerable: true, get: () => source[name] })
  }
}

/** `import.meta` */
export function importMeta(url: string): { url: string; resolve(path: string): string } {
  return { url, resolve: (path) => new URL(path, url).href }
}
