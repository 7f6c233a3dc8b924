// `a.b` and `a[b]`.
import type { Conversion } from './casts.ts'
import { groovyCast, javaAssign } from './casts.ts'
import type { Bounds } from './containers.ts'
import { checkedKey, itemsOf, itemCount } from './containers.ts'
import { hasMethod, invoke } from './dispatch.ts'
import { raise, unsupported } from './errors.ts'
import { isA, isNull, JavaByte, javaTypeOf, unsupportedFor } from './values.ts'

const accessor = (prefix: string, name: string): string => prefix + name.charAt(0).toUpperCase() + name.slice(1)
const isForeign = (value: unknown): boolean => javaTypeOf(value) === 'Object'

export function javaProperty(owner: unknown, name: string, groovy = false): unknown {
  if (isNull(owner)) raise('NullPointerException', `Cannot get property '${name}' on null object`)
  if (name === 'length' && isA(owner, 'Array')) return itemCount(owner)
  for (const prefix of ['get', 'is']) {
    const getter = accessor(prefix, name)
    if (hasMethod(owner, getter)) return invoke(owner, getter, [], groovy)
  }
  if (groovy && isForeign(owner) && hasMethod(owner, 'get')) return invoke(owner, 'get', [name])
  return unsupported(`${javaTypeOf(owner)}.${name}`)
}

export function groovyProperty(owner: unknown, name: string): unknown {
  if (owner instanceof Map) return owner.get(name) ?? null
  if (!isA(owner, 'Collection') || name === 'empty' || name === 'class') return javaProperty(owner, name, true)
  // Up to Java 15, this reads the private field of an ArrayList. Later it asks each item.
  if (name === 'size') unsupported('List.size without ()')
  return itemsOf(owner)
    .filter((item) => !isNull(item))
    .map((item) => groovyProperty(item, name))
}

export const propertyPath =
  (read: (owner: unknown, name: string) => unknown) =>
  (owner: unknown, ...names: string[]): unknown => {
    for (const name of names) owner = read(owner, name)
    return owner
  }

export function setJavaProperty(owner: unknown, name: string, value: unknown): unknown {
  invoke(owner, accessor('set', name), [value])
  return value
}

export function setGroovyProperty(owner: unknown, name: string, value: unknown): unknown {
  const byKey = owner instanceof Map || (isForeign(owner) && !hasMethod(owner, accessor('set', name)))
  if (!byKey) return setJavaProperty(owner, name, value)
  invoke(owner, 'put', [name, value])
  return value
}

export function inBounds(index: number, length: number, of: '' | 'Array' | 'String' = ''): number {
  if (index >= 0 && index < length) return index
  const message =
    of === 'String' ? `String index out of range: ${index}` : `Index ${index} out of bounds for length ${length}`
  return raise(`${of}IndexOutOfBoundsException`, message)
}

/** Groovy counts a negative index from the end. */
export function fromEnd(index: number, length: number): number {
  if (index < -length)
    raise('ArrayIndexOutOfBoundsException', `Negative array index [${index}] too large for array size ${length}`)
  return index < 0 ? index + length : index
}

/** The part of a text or list that a range selects. */
export function selection(range: unknown[], length: number): { start: number; end: number; reversed: boolean } {
  if (range.length === 0) return { start: 0, end: 0, reversed: false }
  if (typeof range[0] !== 'number') unsupported('a range of letters as an index')
  const bounds = range as unknown as Bounds
  const [from, to] = [bounds.from, bounds.to].map((index) => (index < 0 ? index + length : index)) as [number, number]
  if (from > to) return { start: bounds.inclusive ? to : to + 1, end: from + 1, reversed: true }
  return { start: from, end: bounds.inclusive ? to + 1 : to, reversed: false }
}

function arrayIndex(array: unknown, index: unknown): number {
  return isA(array, 'Array') && typeof index === 'number'
    ? inBounds(index, itemCount(array), 'Array')
    : unsupportedFor('getAt', array, index)
}

export function arrayItem(array: unknown, index: unknown): unknown {
  const at = arrayIndex(array, index)
  return array instanceof Int8Array ? new JavaByte(array[at]!) : (array as unknown[])[at]
}

export function setArrayItem(
  array: unknown,
  index: unknown,
  value: unknown,
  convert: Conversion = javaAssign,
): unknown {
  return ((array as unknown[])[arrayIndex(array, index)] = convert(value, javaTypeOf(array).slice(0, -2)))
}

export function groovyItem(owner: unknown, index: unknown): unknown {
  if (owner instanceof Map) return owner.get(checkedKey(index)) ?? null
  return typeof index === 'string' ? groovyProperty(owner, index) : invoke(owner, 'getAt', [index])
}

export function setGroovyItem(owner: unknown, index: unknown, value: unknown): unknown {
  if (typeof index === 'string') setGroovyProperty(owner, index, value)
  else if (typeof index === 'number' && isA(owner, 'Array'))
    setArrayItem(owner, fromEnd(index, itemCount(owner)), value, groovyCast)
  else invoke(owner, 'putAt', [index, value])
  return value
}
