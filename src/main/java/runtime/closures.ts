// Groovy's methods that take a closure.
import { removeWhere, similar, writable } from './collections.ts'
import { groovyEquals, groovyOrder, groovyTruth } from './comparison.ts'
import type { Entry } from './containers.ts'
import { checkedKey, filled, itemsOf, looped, TreeMap } from './containers.ts'
import { stateOf, valueType } from './dispatch.ts'
import { raise } from './errors.ts'
import { GROOVY } from './operators.ts'
import type { AnyMap, Closure } from './values.ts'
import { intValue, isNumber, unsupportedFor } from './values.ts'

/** A closure with several parameters gets the key and value of an entry, or the items of a list. */
function pass(closure: Closure | undefined, item: unknown): unknown {
  if (!closure) return item
  if (closure.length < 2) return closure(item) ?? null
  const entry = stateOf<Entry>(item, 'Entry')
  const parts: unknown = entry ? [entry.key, entry.value] : item
  return Array.isArray(parts) && parts.length === closure.length
    ? (closure(...(parts as unknown[])) ?? null)
    : unsupportedFor('Closure.call', item)
}

const passing =
  (closure: Closure | undefined) =>
  (item: unknown): unknown =>
    pass(closure, item)
const testing =
  (closure: Closure | undefined) =>
  (item: unknown): boolean =>
    groovyTruth(pass(closure, item))
const collected = (all: unknown, closure: Closure | undefined): unknown[] => Array.from(looped(all), passing(closure))
const selected = (all: unknown, closure: Closure | undefined): unknown[] =>
  looped(all).filter(testing(closure)).toArray()

/** For a closure that gets one more value beside the item: an index, or the result so far. */
function beside(closure: Closure, item: unknown): unknown[] {
  if (closure.length === 2) return [item]
  const entry = stateOf<Entry>(item, 'Entry')
  return entry && closure.length === 3 ? [entry.key, entry.value] : unsupportedFor('Closure.call', item)
}

/** A closure with two parameters compares; one with a single parameter gives what is compared. */
function ordering(closure: Closure | undefined): (a: unknown, b: unknown) => number {
  if (closure?.length !== 2) return (a, b) => groovyOrder(pass(closure, a), pass(closure, b))
  return (a, b) => {
    const order = closure(a, b)
    return isNumber(order) ? intValue(order) : unsupportedFor('order', order)
  }
}

function extreme(all: unknown, closure: Closure | undefined, sign: number): unknown {
  const order = ordering(closure)
  const items = itemsOf(all)
  // The versions of Groovy differ in whether null is the least.
  if (sign < 0 && items.includes(null)) unsupportedFor('min', null)
  return items.length > 0 ? items.reduce((best, item) => (order(item, best) * sign > 0 ? item : best)) : null
}

function repeated(closure: Closure | undefined): (item: unknown) => boolean {
  const seen: unknown[] = []
  return (item) => {
    const key = closure?.length === 2 ? unsupportedFor('unique', closure) : pass(closure, item)
    if (seen.some((other) => groovyEquals(key, other))) return true
    seen.push(key)
    return false
  }
}

function pairsOf(value: unknown): [unknown, unknown][] {
  if (value instanceof Map) return [...(value as AnyMap)]
  const entry = stateOf<Entry>(value, 'Entry')
  if (entry) return [[entry.key, entry.value]]
  return Array.isArray(value) && value.length === 2 ? [value as [unknown, unknown]] : unsupportedFor('entry', value)
}

const mapFrom = (entries: unknown[], map: AnyMap = new Map()): AnyMap => filled(map, entries.flatMap(pairsOf))

valueType<unknown>('Sequence').groovy({
  'each(Closure)': (all, closure) => {
    for (const item of looped(all)) pass(closure, item)
    return all
  },
  'eachWithIndex(Closure)': (all, closure) => {
    looped(all).forEach((item, at) => closure(...beside(closure, item), at))
    return all
  },
  'collect(Closure=): List': collected,
  'find(Closure=)': (all, closure) => looped(all).find(testing(closure)),
  'findAll(Closure=)': (all, closure) =>
    all instanceof Set ? similar(all, selected(all, closure)) : selected(all, closure),
  'findIndexOf(Closure): int': (all, closure) => itemsOf(all).findIndex(testing(closure)),
  'any(Closure=): boolean': (all, closure) => looped(all).some(testing(closure)),
  'every(Closure=): boolean': (all, closure) => looped(all).every(testing(closure)),
  'inject(Object?, Closure)': (all, start, closure) =>
    looped(all).reduce((sum, item) => closure(sum, ...beside(closure, item)), start),
})

for (const type of ['Items', 'Map']) {
  valueType<unknown>(type).groovy({
    'forEach(Closure): void': collected,
    'count(Closure): int': (all, closure) => selected(all, closure).length,
    'max(Closure=)': (all, closure) => extreme(all, closure, 1),
    'min(Closure=)': (all, closure) => extreme(all, closure, -1),
    'collectEntries(Closure=): Map': (all, closure) => mapFrom(collected(all, closure)),
  })
}

valueType<unknown>('Items').groovy({
  'count(Object?): int': (all, value) => itemsOf(all).filter((item) => groovyEquals(item, value)).length,
  'sum(Closure=)': (all, closure) =>
    itemsOf(all).length > 0 ? collected(all, closure).reduce((a, b) => GROOVY.plus(a, b)) : null,
  'groupBy(Closure): Map': (all, closure) => Map.groupBy(looped(all), (item) => checkedKey(pass(closure, item))),
  'sort(Closure=)': (all, closure) => writable(itemsOf(all)).sort(ordering(closure)),
})
valueType<unknown>('Collection').groovy({
  'sort(boolean, Closure=)': (all, inPlace, closure) =>
    (inPlace ? writable(itemsOf(all)) : [...itemsOf(all)]).sort(ordering(closure)),
  'toSorted(Closure=): List': (all, closure) => itemsOf(all).toSorted(ordering(closure)),
  'unique(Closure=): this': (all, closure) => removeWhere(all, repeated(closure)),
  'removeAll|removeIf(Closure): boolean': (all, closure) => removeWhere(all, testing(closure)),
})
valueType<AnyMap>('Map').groovy({
  'findAll(Closure): Map': (map, closure) =>
    mapFrom(selected(map, closure), map instanceof TreeMap ? new TreeMap() : new Map()),
  'sort(): Map': (map) => filled(new TreeMap(), map),
  'sort(Closure): Map': (map, closure) => mapFrom(itemsOf(map).sort(ordering(closure))),
})

function count(from: number, to: number, closure: Closure): void {
  if (to < from) raise('RuntimeException', `Cannot count from ${from} to ${to}`)
  for (let n = from; n <= to; n++) closure(n)
}

valueType<number>('Integer').groovy({ 'upto(int, Closure): void': count })
valueType<number>('Number').groovy({
  'times(Closure): void': (n, closure) => intValue(n) > 0 && count(0, intValue(n) - 1, closure),
})
