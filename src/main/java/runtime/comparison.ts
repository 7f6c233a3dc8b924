// Equality, order and truth.
import type { Numeric } from './arithmetic.ts'
import { isNumeric, totalOrder } from './arithmetic.ts'
import { itemsOf, itemCount } from './containers.ts'
import { hasMethod, invoke } from './dispatch.ts'
import type { AnyMap } from './values.ts'
import { char, doubleValue, Instance, isA, isNull, isNumber, javaTypeOf, unsupportedFor } from './values.ts'

type Equality = (a: unknown, b: unknown) => boolean

function sameContent(a: unknown, b: unknown, lists: string, same: Equality): boolean {
  if (a instanceof Map && b instanceof Map)
    return a.size === b.size && [...(a as AnyMap)].every(([key, value]) => b.has(key) && same(value, b.get(key)))
  if (a instanceof Set && b instanceof Set)
    return a.size === b.size && itemsOf(a).every((item) => b.has(item) || itemsOf(b).some((other) => same(item, other)))
  if (isA(a, lists) && isA(b, lists)) {
    const others = itemsOf(b)
    return itemCount(a) === others.length && itemsOf(a).every((item, at) => same(item, others[at]))
  }
  if (!(a instanceof Instance && b instanceof Instance) || a.javaType !== b.javaType) return false
  return hasMethod(a, 'equals') ? invoke(a, 'equals', [b]) === true : unsupportedFor('equals', a, b)
}

/** `a.equals(b)`, for which 1 and 1L differ. */
export function javaEquals(a: unknown, b: unknown): boolean {
  if ((a ?? null) === (b ?? null)) return true
  if (typeof a !== 'object' || typeof b !== 'object') return false
  if (isNumber(a) && isNumber(b)) return javaTypeOf(a) === javaTypeOf(b) && a.toString() === b.toString()
  return sameContent(a, b, 'List', javaEquals)
}

/** Beside a number, Groovy takes a text of one character for its code: `'5' > 10`. */
function comparable(value: unknown): Numeric | undefined {
  if (typeof value === 'string') return value.length === 1 ? char(value) : undefined
  return isNumeric(value) ? value : undefined
}

export function groovyEquals(a: unknown, b: unknown): boolean {
  if ((a ?? null) === (b ?? null)) return true
  if (typeof a === typeof b && typeof a !== 'object') return false
  const x = comparable(a)
  const y = comparable(b)
  return x !== undefined && y !== undefined ? totalOrder(x, y) === 0 : sameContent(a, b, 'Indexed', groovyEquals)
}

export const naturalOrder = (a: unknown, b: unknown): number => invoke(a, 'compareTo', [b], false) as number

export function groovyOrder(a: unknown, b: unknown): number {
  if (isNull(a) || isNull(b)) return Number(isNull(b)) - Number(isNull(a))
  if (typeof a === 'string' && typeof b === 'string') return naturalOrder(a, b)
  const x = comparable(a)
  const y = comparable(b)
  return x !== undefined && y !== undefined ? totalOrder(x, y) : naturalOrder(a, b)
}

export function groovyTruth(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return Boolean(value)
  if (isNumeric(value)) return doubleValue(value) !== 0
  if (value instanceof Map || isA(value, 'Items')) return itemCount(value) > 0
  return !hasMethod(value, 'asBoolean') || invoke(value, 'asBoolean', []) === true
}

/** The four operators of an order. */
export function relations(
  order: (a: unknown, b: unknown) => number,
): Record<'less' | 'lessOrEqual' | 'greater' | 'greaterOrEqual', Equality> {
  return {
    less: (a, b) => order(a, b) < 0,
    lessOrEqual: (a, b) => order(a, b) <= 0,
    greater: (a, b) => order(a, b) > 0,
    greaterOrEqual: (a, b) => order(a, b) >= 0,
  }
}
