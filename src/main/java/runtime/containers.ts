/// <reference lib="esnext.iterator" />
// Maps and sets in Java's order, ranges, and how to loop over any of them.
import { hasMethod, invoke } from './dispatch.ts'
import { raise, unsupported } from './errors.ts'
import type { AnyMap } from './values.ts'
import { Char, Instance, isNull, JavaByte, javaTypeOf, marked, TYPE, unsupportedFor } from './values.ts'

/** JavaScript compares other keys by identity, and Java by content. */
export function checkedKey(key: unknown): unknown {
  return typeof key !== 'object' || key === null || key instanceof Char ? (key ?? null) : unsupportedFor('key', key)
}

export function hashCode(value: unknown): number {
  if (value === null) return 0
  if (typeof value === 'number') return value
  if (typeof value === 'boolean') return value ? 1231 : 1237
  if (typeof value === 'bigint') return Number(BigInt.asIntN(32, value ^ (value >> 32n)))
  if (value instanceof Char) return value.code
  if (typeof value !== 'string') return unsupportedFor('hashCode', value)
  let hash = 0
  for (let at = 0; at < value.length; at++) hash = (Math.imul(hash, 31) + value.charCodeAt(at)) | 0
  return hash
}

abstract class OrderedMap extends Map<unknown, unknown> {
  protected abstract ordered(entries: [unknown, unknown][]): [unknown, unknown][]

  override entries(): MapIterator<[unknown, unknown]> {
    return this.ordered([...super.entries()]).values()
  }

  override [Symbol.iterator](): MapIterator<[unknown, unknown]> {
    return this.entries()
  }

  override keys(): MapIterator<unknown> {
    return this.entries().map(([key]) => key)
  }

  override values(): MapIterator<unknown> {
    return this.entries().map(([, value]) => value)
  }
}

const LOAD_FACTOR = 0.75
/** Java turns a fuller bucket into a tree, which has another order. */
const MAX_BUCKET = 8
const powerOfTwo = (least: number): number => 2 ** Math.ceil(Math.log2(Math.max(1, least)))

export class HashMap extends OrderedMap {
  readonly [TYPE] = 'HashMap'
  /** 0 while neither the script nor a first entry has decided it. */
  buckets: number
  #used = false

  constructor(capacity?: number) {
    super()
    this.buckets = capacity === undefined ? 0 : powerOfTwo(capacity)
  }

  /** `putAll` sizes a new map for what it copies. */
  expect(count: number): void {
    if (count > 0 && !this.#used) this.buckets = Math.max(this.buckets, powerOfTwo(count / LOAD_FACTOR))
  }

  override set(key: unknown, value: unknown): this {
    super.set(key, value)
    this.#used = true
    this.buckets ||= 16
    if (this.size > this.buckets * LOAD_FACTOR) this.buckets *= 2
    return this
  }

  protected ordered(entries: [unknown, unknown][]): [unknown, unknown][] {
    const buckets: [unknown, unknown][][] = []
    for (const entry of entries) {
      const hash = hashCode(entry[0])
      const bucket = (buckets[(hash ^ (hash >>> 16)) & (this.buckets - 1)] ??= [])
      if (bucket.push(entry) > MAX_BUCKET) unsupported('the order of a HashMap with many colliding keys')
    }
    return buckets.flat()
  }
}

export class TreeMap extends OrderedMap {
  readonly [TYPE] = 'TreeMap'

  override set(key: unknown, value: unknown): this {
    return super.set(key ?? raise('NullPointerException'), value)
  }

  protected ordered(entries: [unknown, unknown][]): [unknown, unknown][] {
    return entries.sort(([a], [b]) => invoke(a, 'compareTo', [b], false) as number)
  }
}

/** As in Java, a set is the keys of a map. The type `Set` is that of `keySet()`, to which nothing can be added. */
export class KeySet extends Set<unknown> {
  readonly [TYPE]: string
  readonly map: AnyMap

  constructor(type: string, map: AnyMap, items: Iterable<unknown> = []) {
    super()
    this[TYPE] = type
    this.map = map
    for (const item of items) this.add(item)
  }

  override get size(): number {
    return this.map.size
  }

  override has(item: unknown): boolean {
    return this.map.has(item)
  }

  override add(item: unknown): this {
    if (this[TYPE] === 'Set') raise('UnsupportedOperationException')
    this.map.set(checkedKey(item), true)
    return this
  }

  override delete(item: unknown): boolean {
    return this.map.delete(item)
  }

  override clear(): void {
    this.map.clear()
  }

  override [Symbol.iterator](): SetIterator<unknown> {
    return this.map.keys()
  }
}

export const linkedSet = (items: unknown[]): Set<unknown> => new Set(items.map(checkedKey))

export function filled(map: AnyMap, entries: Iterable<readonly [unknown, unknown]>): AnyMap {
  if (map instanceof HashMap && entries instanceof Map) map.expect(entries.size)
  for (const [key, value] of entries) map.set(checkedKey(key), value ?? null)
  return map
}

export interface Entry {
  key: unknown
  value: unknown
}

export interface Bounds {
  from: number
  to: number
  inclusive: boolean
}

const MAX_RANGE = 1_000_000

/** A range is a list that cannot change. As an index its bounds count, since `1..-1` then goes up to the end. */
export function rangeOf(first: unknown, last: unknown, inclusive: boolean): readonly unknown[] {
  const letters = typeof first === 'string' && typeof last === 'string' && first.length === 1 && last.length === 1
  const [from, to] = letters ? [first.charCodeAt(0), last.charCodeAt(0)] : [first, last]
  if (typeof from !== 'number' || typeof to !== 'number') return unsupportedFor('range', first, last)
  const length = Math.abs(to - from) + Number(inclusive)
  if (length > MAX_RANGE) unsupported(`a range of more than ${MAX_RANGE} values`)
  const codes = Array.from({ length }, (_, at) => (to < from ? from - at : from + at))
  const items = letters ? codes.map((code) => String.fromCharCode(code)) : Object.assign(codes, { from, to, inclusive })
  return Object.freeze(marked('Range', items))
}

/** What a loop of Groovy visits. A list is not copied. */
export function itemsOf(value: unknown): unknown[] {
  if (Array.isArray(value)) return value
  if (isNull(value)) return []
  if (typeof value === 'string') return value.split('')
  if (value instanceof Set) return [...(value as Set<unknown>)]
  if (value instanceof Int8Array) return Array.from(value, (byte) => new JavaByte(byte))
  if (value instanceof Map) {
    const map: AnyMap = value
    return Array.from(map, ([key, value]) => new Instance<Entry>('Entry', { key, value }))
  }
  return value instanceof Instance && hasMethod(value, 'toList')
    ? (invoke(value, 'toList', []) as unknown[])
    : unsupportedFor('iterator', value)
}

export function itemCount(value: unknown): number {
  if (value instanceof Map || value instanceof Set) return value.size
  if (javaTypeOf(value) === 'MapView') return invoke(value, 'size', []) as number
  return typeof value === 'string' || value instanceof Int8Array ? value.length : itemsOf(value).length
}

/** Java mostly throws when a collection changes during a loop, but not always. */
export function* looped(value: unknown): Generator<unknown> {
  const items = itemsOf(value)
  const { length } = items
  const canChange = !(value instanceof Instance) || value.javaType === 'MapView'
  for (const item of items) {
    yield item
    if (canChange && itemCount(value) !== length) unsupported('changing a collection in a loop over it')
  }
}
