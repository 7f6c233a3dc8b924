import { isDeepStrictEqual } from 'node:util'

/**
 * What Postman adds to lists and texts with Sugar.js 1.4. These are the methods whose names other objects have too, so
 * that an import cannot tell them from the text of a script. It names all others (`imports/postman/missing-api.ts`).
 */

type List = unknown[]
type Callback = (this: unknown, ...values: unknown[]) => unknown
type Test = (one: unknown, i: number, all: List) => boolean

const isPlain = (value: unknown): value is Record<string, unknown> =>
  Object.prototype.toString.call(value) === '[object Object]'
const isEqual = (a: unknown, b: unknown): boolean => a === b || isDeepStrictEqual(a, b)

/** A function, a pattern, the fields that an element must have, or its value. */
function matcher(wanted: unknown): Test {
  if (typeof wanted === 'function') return (one, i, all) => one === wanted || Boolean((wanted as Callback)(one, i, all))
  if (wanted instanceof RegExp) return (one) => wanted.test(String(one))
  if (!isPlain(wanted)) return (one) => isEqual(one, wanted)
  const fields = Object.entries(wanted).map(([name, value]) => [name, matcher(value)] as const)
  return (one, i, all) =>
    typeof one === 'object' && one !== null && fields.every(([name, test]) => test(Reflect.get(one, name), i, all))
}

/** The values of the elements by a function, or by the name of a field or a method. */
function mapped(list: List, by: unknown): List {
  return list.map((one, i) => {
    if (by == null || by === '') return one
    if (typeof by === 'function') return (by as Callback).call(one, one, i, list)
    const member = (one as Record<string, unknown>)[by as string]
    return typeof member === 'function' ? (member as Callback).call(one) : member
  })
}

function unique(list: List, by?: unknown): List {
  const keys = mapped(list, by)
  return list.filter((_, i) => keys.findIndex((key) => isEqual(key, keys[i])) === i)
}

function extreme(list: List, by: unknown, isAll: unknown, sign: number): unknown {
  const keys = mapped(list, by) as number[]
  if (keys.includes(undefined!)) throw new TypeError('Cannot compare with undefined')
  const best = keys.reduce((edge, key) => (sign * key > sign * edge ? key : edge), keys[0]!)
  const found = list.filter((_, i) => keys[i] === best)
  return isAll ? found : found[0]
}

const sum = (list: List, by?: unknown): number =>
  list.length === 0 ? 0 : (mapped(list, by) as number[]).reduce((a, b) => a + b)

function compact(list: List, isAll?: unknown): List {
  return list.flatMap((one) => {
    if (Array.isArray(one)) return [compact(one)]
    return (isAll ? Boolean(one) : one != null && !Number.isNaN(one)) ? [one] : []
  })
}

function insert(list: List, added: unknown, at?: unknown): List {
  list.splice(Number.isNaN(Number(at)) ? list.length : Number(at), 0, ...[added].flat())
  return list
}

function exclude(list: List, ...unwanted: List): List {
  const tests = unwanted.map(matcher)
  return list.filter((one, i) => !tests.some((test) => test(one, i, list)))
}

const isAmong = (others: List, one: unknown): boolean => others.flat().some((other) => isEqual(one, other))

const OF_LISTS: Readonly<Record<string, (list: List, ...values: never[]) => unknown>> = {
  each(list, visit: Callback, from: number = 0, wraps: boolean = false) {
    const start = from < 0 ? list.length + from : from
    for (let i = start, end = list.length + (wraps ? start : 0); i < end; i++) {
      const at = wraps ? i % list.length : i
      if (visit.call(list, list[at], at, list) === false) break
    }
    return list
  },
  first: (list, n?: number) => (n === undefined ? list[0] : list.slice(0, Math.max(0, n))),
  last: (list, n?: number) => (n === undefined ? list.at(-1) : list.slice(Math.max(0, list.length - n))),
  from: (list, start?: number) => list.slice(start),
  to: (list, end?: number) => list.slice(0, end),
  isEmpty: (list) => compact(list).length === 0,
  count: (list, wanted?: unknown) => (wanted === undefined ? list : list.filter(matcher(wanted))).length,
  findAll: (list, wanted: unknown, from: number = 0) => list.slice(from).filter(matcher(wanted)),
  all: (list, wanted: unknown) => list.every(matcher(wanted)),
  any: (list, wanted: unknown) => list.some(matcher(wanted)),
  none: (list, wanted: unknown) => !list.some(matcher(wanted)),
  sum,
  average: (list, by?: unknown) => (list.length === 0 ? 0 : sum(list, by) / list.length),
  min: (list, by?: unknown, isAll?: unknown) => extreme(list, by, isAll, -1),
  max: (list, by?: unknown, isAll?: unknown) => extreme(list, by, isAll, 1),
  clone: (list) => [...list],
  compact,
  unique,
  flatten: (list, depth?: number) => list.flat(depth || Infinity),
  add: insert,
  insert,
  include: (list, added: unknown, at?: unknown) => insert([...list], added, at),
  exclude,
  remove(list, ...unwanted: List) {
    list.splice(0, list.length, ...exclude(list, ...unwanted))
    return list
  },
  union: (list, ...others: List) => unique(list.concat(...others)),
  intersect: (list, ...others: List) => unique(list.filter((one) => isAmong(others, one))),
  subtract: (list, ...others: List) => list.filter((one) => !isAmong(others, one)),
}

function insertText(text: string, added: string, at: number = text.length): string {
  return text.slice(0, at) + added + text.slice(at)
}

const OF_TEXTS: Readonly<Record<string, (text: string, ...values: never[]) => unknown>> = {
  each(text, first?: string | RegExp | Callback, second?: Callback) {
    const [sought, visit] = typeof first === 'function' ? [undefined, first] : [first, second]
    const pattern =
      sought instanceof RegExp
        ? new RegExp(sought.source, `${sought.flags.replace('g', '')}g`)
        : new RegExp(sought ? RegExp.escape(sought) : '[^]', 'gi')
    const found: List = text.match(pattern) ?? []
    if (visit !== undefined) for (const [i, one] of found.entries()) found[i] = visit.call(text, one, i, found) || one
    return found
  },
  first: (text, n: number = 1) => text.slice(0, Math.max(0, n)),
  last: (text, n: number = 1) => text.slice(Math.max(0, text.length - n)),
  from: (text, start?: number) => text.slice(start),
  to: (text, end?: number) => text.slice(0, end),
  add: insertText,
  insert: insertText,
  remove: (text, part: string | RegExp) => text.replace(part, ''),
  reverse: (text) => text.split('').reverse().join(''),
  compact: (text) => text.trim().replace(/\s+/g, (space) => (space === '\u3000' ? space : ' ')),
  shift: (text, n: number = 0) => text.replace(/[^]/g, (one) => String.fromCharCode(one.charCodeAt(0) + n)),
  isBlank: (text) => text.trim() === '',
}

/** This changes the whole thread. */
export function addSugar(): void {
  for (const [prototype, methods] of [
    [Array.prototype, OF_LISTS],
    [String.prototype, OF_TEXTS],
  ] as const)
    for (const [name, method] of Object.entries(methods))
      if (!Object.hasOwn(prototype, name))
        Object.defineProperty(prototype, name, {
          value(this: never, ...values: never[]): unknown {
            return (method as (...all: never[]) => unknown)(this, ...values)
          },
          writable: true,
          configurable: true,
        })
}
