// Lists, sets and arrays. Groovy's methods with closures are in closures.ts.
import { arrayItem, fromEnd, inBounds, selection } from './access.ts'
import { javaAssign, typedArray } from './casts.ts'
import { groovyEquals, javaEquals, naturalOrder } from './comparison.ts'
import { checkedKey, HashMap, itemsOf, KeySet, linkedSet, itemCount } from './containers.ts'
import { invoke, javaClass, objectType, valueType } from './dispatch.ts'
import { raise, unsupported } from './errors.ts'
import { groovyText, javaText } from './text.ts'
import { arrayOf, isA, javaTypeOf, marked, TYPE, unsupportedFor } from './values.ts'

export function writable(list: unknown): unknown[] {
  return Array.isArray(list) && !Object.isFrozen(list) ? list : unsupportedFor('change', list)
}

export function resizable(list: unknown): unknown[] {
  if (javaTypeOf(list) === 'FixedList') raise('UnsupportedOperationException')
  return isA(list, 'List') ? writable(list) : unsupportedFor('resize', list)
}

function add(collection: unknown, item: unknown): boolean {
  if (collection instanceof Set) return collection.size < collection.add(checkedKey(item)).size
  return resizable(collection).push(item) > 0
}

export function removeWhere(collection: unknown, test: (item: unknown) => boolean): boolean {
  if (collection instanceof Set)
    return itemsOf(collection).filter((item) => test(item) && collection.delete(item)).length > 0
  const list = resizable(collection)
  const kept = list.filter((item) => !test(item))
  if (kept.length === list.length) return false
  Object.assign(list, kept).length = kept.length
  return true
}

/** A new collection of the same kind as `model`. */
export function similar(model: unknown, items: unknown[]): unknown {
  if (model instanceof Set) return linkedSet(items)
  return isA(model, 'Array') ? typedArray(javaTypeOf(model).slice(0, -2), items) : items
}

function shuffle(list: unknown[], random?: unknown): void {
  for (let left = writable(list).length; left > 1; left--) {
    const at = random ? (invoke(random, 'nextInt', [left]) as number) : Math.floor(Math.random() * left)
    ;[list[left - 1], list[at]] = [list[at], list[left - 1]]
  }
}

function part(list: unknown[], start: number, end: number): unknown[] {
  if (start < 0 || end > list.length)
    raise('IndexOutOfBoundsException', start < 0 ? `fromIndex = ${start}` : `toIndex = ${end}`)
  return start > end
    ? raise('IllegalArgumentException', `fromIndex(${start}) > toIndex(${end})`)
    : list.slice(start, end)
}

function nonEmpty(collection: unknown, method: string): unknown[] {
  const items = itemsOf(collection)
  return items.length > 0
    ? items
    : raise('NoSuchElementException', `Cannot access ${method}() element from an empty List`)
}

const indexOf = (list: unknown[], item: unknown): number => list.findIndex((other) => javaEquals(item, other))
const contains = (all: unknown, item: unknown): boolean =>
  all instanceof Set ? all.has(item) : indexOf(itemsOf(all), item) >= 0
const hasEqual = (all: unknown, item: unknown): boolean => itemsOf(all).some((other) => groovyEquals(item, other))
const removeAt = (list: unknown[], at: number): unknown => resizable(list).splice(inBounds(at, list.length), 1)[0]
const flattened = (value: unknown): unknown[] => (isA(value, 'Items') ? itemsOf(value).flatMap(flattened) : [value])
const operand = (value: unknown): unknown[] =>
  isA(value, 'Collection') ? itemsOf(value) : isA(value, 'Array') ? unsupportedFor('operand', value) : [value]
const arrayOperand = (value: unknown): unknown[] => (isA(value, 'Items') ? itemsOf(value) : [value])

interface Cursor {
  source: unknown
  items: unknown[]
  size: number
  at: number
}

const cursor = (source: unknown): Cursor => ({ source, items: itemsOf(source), size: itemCount(source), at: 0 })

objectType<Cursor>('Iterator').java({
  'hasNext|asBoolean(): boolean': ({ at, items }) => at !== items.length,
  'next()': (it) => {
    if (itemCount(it.source) !== it.size) unsupported('changing a collection in a loop over it')
    return it.at < it.size ? it.items[it.at++] : raise('NoSuchElementException')
  },
})

const collections = valueType<unknown>('Collection')
collections.java({
  'size(): int': itemCount,
  'isEmpty(): boolean': (all) => itemCount(all) === 0,
  'contains(Object?): boolean': contains,
  'containsAll(Collection): boolean': (all, items) => itemsOf(items).every((item) => contains(all, item)),
  'add(Object?): boolean': add,
  'addAll(Items): boolean': (all, items) => itemsOf(items).filter((item) => add(all, item)).length > 0,
  'remove|removeElement(Object?): boolean': (all, item) => {
    if (all instanceof Set) return all.delete(item)
    const at = indexOf(itemsOf(all), item)
    return at >= 0 && resizable(all).splice(at, 1).length > 0
  },
  'removeAll(Collection): boolean': (all, items) => removeWhere(all, (item) => contains(items, item)),
  'clear(): void': (all) => removeWhere(all, () => true),
  'iterator(): Iterator': cursor,
  'toArray(): Object[]': (all) => arrayOf('Object', [...itemsOf(all)]),
  'toArray(Array)': (all, array) => {
    const copy = typedArray(javaTypeOf(array).slice(0, -2), itemsOf(all), javaAssign)
    if (itemCount(array) < itemCount(all)) return copy
    return Object.assign(writable(array), copy).fill(null, itemCount(all), itemCount(all) + 1)
  },
})
collections.groovy({ 'leftShift(Object?): this': add })

const lists = valueType<unknown[]>('List')
lists.groovy({
  'getAt(int)': (list, at) => list[fromEnd(at, list.length)],
  'putAt(int, Object?): void': (list, at, item) => {
    while (list.length <= at) resizable(list).push(null)
    writable(list)[fromEnd(at, list.length)] = item
  },
  'equals(List): boolean': groovyEquals,
  'removeAt(int)': removeAt,
  'removeLast()': (list) => resizable(nonEmpty(list, 'last')).pop(),
  // Since Groovy 2.5, the top of a stack is the start of the list.
  'pop()': (list) => resizable(nonEmpty(list, 'first')).shift(),
  'shuffle(Object=): void': shuffle,
  'plus(Object?): List': (list, more) => [...list, ...operand(more)],
  'minus(Object?): List': (list, less) => list.filter((item) => !hasEqual(operand(less), item)),
})
lists.java({
  'get(int)': (list, at) => list[inBounds(at, list.length)],
  'set(int, Object?)': (list, at, item) => writable(list).splice(inBounds(at, list.length), 1, item)[0],
  'add(int, Object?): void': (list, at, item) => resizable(list).splice(inBounds(at, list.length + 1), 0, item),
  'remove(int)': removeAt,
  'indexOf(Object?): int': indexOf,
  // In Java, a change of the part reaches the list.
  'subList(int, int): List': (list, start, end) => Object.freeze(part(list, start, end)),
})

valueType<unknown>('Array').groovy({
  'getAt(int)': (array, at) => arrayItem(array, fromEnd(at, itemCount(array))),
  'contains(Object?): boolean': hasEqual,
  'iterator(): Iterator': cursor,
  'plus(Object?): Object[]': (array, more) => arrayOf('Object', [...itemsOf(array), ...arrayOperand(more)]),
  'minus(Object?): Object[]': (array, less) =>
    arrayOf(
      'Object',
      itemsOf(array).filter((item) => !hasEqual(arrayOperand(less), item)),
    ),
})
valueType<unknown>('Indexed').groovy({
  'getAt(Range): List': (all, range) => {
    if (isA(all, 'Range')) unsupported('a part of a range')
    const { start, end, reversed } = selection(range, itemCount(all))
    const items = part(itemsOf(all), start, end)
    return reversed ? items.reverse() : items
  },
  'reverse()': (all) => similar(all, itemsOf(all).toReversed()),
})
valueType<unknown>('Items').groovy({
  'size(): int': itemCount,
  'join(String=): String': (all, between = '') => itemsOf(all).map(groovyText).join(between),
  'first|head()': (all) => nonEmpty(all, 'first')[0],
  'last()': (all) => nonEmpty(all, 'last').at(-1),
  'getAt(int)': (all, at) => itemsOf(all).at(at),
  'take(int)': (all, count) => similar(all, itemsOf(all).slice(0, Math.max(count, 0))),
  'drop(int)': (all, count) => similar(all, itemsOf(all).slice(Math.max(count, 0))),
  'flatten()': (all) => (all instanceof Set ? similar(all, flattened(all)) : flattened(all)),
  'toList(): List': (all) => [...itemsOf(all)],
  'toSet(): Set': (all) => new KeySet('HashSet', new HashMap(itemCount(all)), itemsOf(all)),
})

const capacityOf = (n: number | undefined): number | undefined =>
  n !== undefined && n < 0 ? raise('IllegalArgumentException') : n

javaClass(['java.lang.Iterable', 'java.util.Collection', 'java.util.Set', 'java.util.Iterator'])
javaClass('java.util.List', {
  'of(Object...): List': (items) => (items.includes(null) ? raise('NullPointerException') : Object.freeze(items)),
})
javaClass('java.util.ArrayList', {
  'new(int=): ArrayList': (capacity) => (capacityOf(capacity), []),
  'new(Collection): ArrayList': (items) => [...itemsOf(items)],
})
javaClass('java.util.LinkedList', {
  'new(Collection=): LinkedList': (items) => marked('LinkedList', [...itemsOf(items)]),
})
javaClass('java.util.LinkedHashSet', { 'new(Collection=): LinkedHashSet': (items) => linkedSet(itemsOf(items)) })
javaClass('java.util.HashSet', {
  'new(int=): HashSet': (capacity) => new KeySet('HashSet', new HashMap(capacityOf(capacity))),
  'new(Collection): HashSet': (items) =>
    new KeySet('HashSet', new HashMap(Math.max(itemCount(items) / 0.75, 16)), itemsOf(items)),
})
javaClass('java.util.Arrays', {
  // The list is a view: a change of one reaches the other.
  'asList(Array): List': (array) =>
    /^[a-z]/.test(javaTypeOf(array))
      ? unsupportedFor('Arrays.asList', array)
      : new Proxy(array as unknown[], {
          get: (items, key): unknown => (key === TYPE ? 'FixedList' : Reflect.get(items, key)),
        }),
  'asList(Object...): List': (items) => marked('FixedList', items),
  'toString(Array?): String': (array) => javaText(array && [...itemsOf(array)]),
  'sort(Array): void': (array) => writable(array).sort(naturalOrder),
})
javaClass('java.util.Collections', {
  'shuffle(List, Object=): void': shuffle,
  'sort(List): void': (list) => writable(list).sort(naturalOrder),
  'reverse(List): void': (list) => writable(list).reverse(),
  'synchronizedList(List): List': (list) => list,
})
