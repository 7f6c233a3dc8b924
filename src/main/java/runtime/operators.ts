// The operators of Groovy and of BeanShell.
import {
  arrayItem,
  groovyItem,
  groovyProperty,
  javaProperty,
  propertyPath,
  setArrayItem,
  setGroovyItem,
  setGroovyProperty,
  setJavaProperty,
} from './access.ts'
import type { Numeric, Operation } from './arithmetic.ts'
import { areFloats, ARITHMETIC, negated, groovyPower, groovyQuotient, isNumeric, numericOrder } from './arithmetic.ts'
import { asType, groovyCast, javaAssign, javaCast } from './casts.ts'
import { groovyEquals, groovyOrder, groovyTruth, javaEquals, relations } from './comparison.ts'
import { itemsOf, looped } from './containers.ts'
import { Decimal } from './decimal.ts'
import { hasMethod, invoke } from './dispatch.ts'
import { unsupported } from './errors.ts'
import { matcherOf } from './patterns.ts'
import { groovyText, javaText } from './text.ts'
import type { Closure } from './values.ts'
import {
  char,
  Char,
  doubleValue,
  float,
  Instance,
  JavaDouble,
  isA,
  isNull,
  isNumber,
  javaTypeOf,
  unsupportedFor,
} from './values.ts'

type Binary = (a: unknown, b: unknown) => unknown

/** On other values than numbers, an operator of Groovy calls a method. */
const orMethod =
  (method: string, numbers: Operation, accepts: typeof isNumeric = isNumber): Binary =>
  (a, b) =>
    accepts(a) && accepts(b) ? numbers(a, b) : invoke(a, method, [b])

const groovyPlus = orMethod('plus', ARITHMETIC.plus, isNumeric)

function groovyStep(value: unknown, by: number): unknown {
  if (value instanceof Char) return Char.of(value.code + by)
  return isNumber(value) ? ARITHMETIC.plus(value, by) : invoke(value, by > 0 ? 'next' : 'previous', [])
}

function isIn(value: unknown, container: unknown): boolean {
  if (isA(container, 'CharSequence')) return !isNull(value) && javaText(container) === javaText(value)
  if (isNumber(container) && isNumber(value)) return groovyEquals(value, container)
  if (container instanceof Map) return groovyTruth(groovyItem(container, value))
  if (isA(container, 'Items')) return itemsOf(container).some((item) => javaEquals(value, item))
  if (isA(container, 'Pattern')) return regexMatch(value, container)
  if (typeof container === 'function') return groovyTruth((container as Closure)(value))
  if (hasMethod(container, 'containsKey')) return groovyTruth(groovyItem(container, value))
  return javaEquals(container, value)
}

function regexMatch(text: unknown, pattern: unknown): boolean {
  return !isNull(text) && !isNull(pattern) && matcherOf(pattern, groovyText(text)).matches()
}

export const GROOVY = {
  plus(a: unknown, b: unknown): unknown {
    const joins = typeof a === 'string' || (typeof b === 'string' && (isNull(a) || isNumber(a)))
    return joins ? groovyText(a) + groovyText(b) : groovyPlus(a, b)
  },
  minus: orMethod('minus', ARITHMETIC.minus, isNumeric),
  times: orMethod('multiply', ARITHMETIC.times, isNumeric),
  divide: orMethod('div', groovyQuotient, isNumeric),
  mod: orMethod('mod', ARITHMETIC.mod),
  power: orMethod('power', groovyPower),
  bitAnd: orMethod('and', ARITHMETIC.bitAnd),
  bitOr: orMethod('or', ARITHMETIC.bitOr),
  bitXor: orMethod('xor', ARITHMETIC.bitXor),
  shiftLeft: orMethod('leftShift', ARITHMETIC.shiftLeft),
  shiftRight: orMethod('rightShift', ARITHMETIC.shiftRight),
  shiftRightUnsigned: orMethod('rightShiftUnsigned', ARITHMETIC.shiftRightUnsigned),
  negate: (a: unknown): unknown => (isNumber(a) ? negated(a) : invoke(a, 'negative', [])),
  bitNot: (a: unknown): unknown => (isNumber(a) ? ARITHMETIC.bitXor(a, -1) : invoke(a, 'bitwiseNegate', [])),
  increment: (a: unknown): unknown => groovyStep(a, 1),
  decrement: (a: unknown): unknown => groovyStep(a, -1),
  equals: groovyEquals,
  compare: (a: unknown, b: unknown): number => Math.sign(groovyOrder(a, b)),
  ...relations(groovyOrder),
  truth: groovyTruth,
  text: groovyText,
  getAt: groovyItem,
  putAt: setGroovyItem,
  property: propertyPath(groovyProperty),
  setProperty: setGroovyProperty,
  iterate: looped,
  cast: groovyCast,
  assign: groovyCast,
  asType,
  isIn,
  regexMatch,
  regexFind: (text: unknown, pattern: unknown): unknown =>
    new Instance('Matcher', matcherOf(pattern, groovyText(text))),
  spread: (items: unknown, each: Closure): unknown =>
    isNull(items) ? null : itemsOf(items).map((item) => (isNull(item) ? null : each(item))),
}

const isPrimitive = (value: unknown): value is Numeric => isNumeric(value) && !(value instanceof Decimal)

function onPrimitives<T>(name: string, numbers: (a: Numeric, b: Numeric) => T): (a: unknown, b: unknown) => T {
  return (a, b) => {
    if (!isPrimitive(a) || !isPrimitive(b)) return unsupportedFor(name, a, b)
    if (!areFloats(a, b)) return numbers(a, b)
    const result = numbers(float(doubleValue(a)), float(doubleValue(b)))
    return result instanceof JavaDouble ? (float(result.value) as T) : result
  }
}

const PRIMITIVES = Object.fromEntries(
  Object.entries(ARITHMETIC).map(([name, numbers]): [string, Binary] => [name, onPrimitives(name, numbers)]),
) as Record<keyof typeof ARITHMETIC, Binary>

const primitiveOrder = onPrimitives('compare', numericOrder)

/** Unlike Java, BeanShell widens both sides of a shift. */
const widened =
  (shift: Binary): Binary =>
  (a, b) =>
    shift(typeof b === 'bigint' ? javaAssign(a, 'long') : a, b)

/** Java's `==`. Whether two equal texts are one object depends on where they came from. */
export function identical(a: unknown, b: unknown): boolean {
  if (isNull(a) || isNull(b)) return isNull(a) && isNull(b)
  if (isPrimitive(a) && isPrimitive(b)) return primitiveOrder(a, b) === 0
  if (isPrimitive(a) || isPrimitive(b) || (typeof a === 'boolean') !== (typeof b === 'boolean'))
    return unsupportedFor('==', a, b)
  if (a instanceof Instance && hasMethod(a, 'name')) return javaEquals(a, b)
  return typeof a === 'string' && a === b
    ? unsupported('== between equal texts, which compares objects; use equals()')
    : a === b
}

export const BEANSHELL = {
  ...PRIMITIVES,
  plus: (a: unknown, b: unknown): unknown =>
    typeof a === 'string' || typeof b === 'string' ? javaText(a) + javaText(b) : PRIMITIVES.plus(a, b),
  shiftLeft: widened(PRIMITIVES.shiftLeft),
  shiftRight: widened(PRIMITIVES.shiftRight),
  shiftRightUnsigned: widened(PRIMITIVES.shiftRightUnsigned),
  negate: (a: unknown): unknown => PRIMITIVES.times(a, -1),
  bitNot: (a: unknown): unknown => PRIMITIVES.bitXor(a, -1),
  increment: (a: unknown): unknown => javaCast(PRIMITIVES.plus(a, 1), javaTypeOf(a)),
  decrement: (a: unknown): unknown => javaCast(PRIMITIVES.minus(a, 1), javaTypeOf(a)),
  equals: identical,
  ...relations(primitiveOrder),
  truth: (value: unknown): boolean => (typeof value === 'boolean' ? value : unsupportedFor('condition', value)),
  text: javaText,
  getAt: arrayItem,
  putAt: setArrayItem,
  property: propertyPath(javaProperty),
  setProperty: setJavaProperty,
  iterate(value: unknown): Iterable<unknown> {
    if (typeof value === 'string') return value.split('').map(char)
    return isA(value, 'Items') ? looped(value) : unsupportedFor('iterator', value)
  },
  cast: javaCast,
  assign: javaAssign,
}
