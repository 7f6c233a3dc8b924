// The operators of JEXL, which reads numbers in texts and widens instead of overflowing. What differs between JEXL 2
// and 3, such as `"1" + 1` and arithmetic with null, is unsupported.
import { arrayItem, groovyProperty, propertyPath, setGroovyItem, setGroovyProperty } from './access.ts'
import { ARITHMETIC, numericOrder, parseDouble, parseIntegral } from './arithmetic.ts'
import { javaEquals, naturalOrder, relations } from './comparison.ts'
import { itemsOf, looped, itemCount } from './containers.ts'
import { invoke } from './dispatch.ts'
import { raise, unsupported } from './errors.ts'
import { BEANSHELL } from './operators.ts'
import { matcherOf } from './patterns.ts'
import { javaText } from './text.ts'
import { double, doubleValue, isA, isNull, isNumber, JavaDouble, narrowest, unsupportedFor } from './values.ts'

type Binary = (a: unknown, b: unknown) => unknown

const isFraction = (value: unknown): boolean =>
  value instanceof JavaDouble || (typeof value === 'string' && /[.eE]/.test(value))
const looksNumeric = (value: unknown): boolean =>
  typeof value !== 'string' || /^\s*[+-]?[\d.]*(?:\de[+-]?\d+)?\s*$/i.test(value)

function whole(value: unknown): bigint {
  if (typeof value === 'string') return parseIntegral(value || '0', 64)
  return typeof value === 'number' || typeof value === 'bigint' ? BigInt(value) : unsupportedFor('number', value)
}

function fraction(value: unknown): JavaDouble {
  if (value instanceof JavaDouble) return value
  if (value === '') unsupported('an empty text as a fraction')
  return double(typeof value === 'string' ? parseDouble(value) : Number(whole(value)))
}

function arithmetic(name: keyof typeof ARITHMETIC, wholes: (a: bigint, b: bigint) => bigint): Binary {
  return (a, b) => {
    if ((name === 'divide' || name === 'mod') && fraction(b).value === 0) raise('ArithmeticException', '/ by zero')
    if (isFraction(a) || isFraction(b)) return ARITHMETIC[name](fraction(a), fraction(b))
    const result = narrowest(wholes(whole(a), whole(b)))
    return typeof a === 'bigint' || typeof b === 'bigint' ? BigInt(result) : result
  }
}

const sum = arithmetic('plus', (a, b) => a + b)

function order(a: unknown, b: unknown): number {
  if (isNull(a) || isNull(b)) return unsupportedFor('compare', a, b)
  if (a instanceof JavaDouble || b instanceof JavaDouble) return numericOrder(fraction(a), fraction(b))
  if (isNumber(a) || isNumber(b)) return numericOrder(whole(a), whole(b))
  return typeof a === 'string' || typeof b === 'string' ? naturalOrder(javaText(a), javaText(b)) : naturalOrder(a, b)
}

function truth(value: unknown): boolean {
  if (typeof value === 'boolean') return value
  if (typeof value === 'string') return value !== '' && value !== 'false'
  return isNumber(value) ? Boolean(doubleValue(value)) : unsupportedFor('condition', value)
}

function equals(a: unknown, b: unknown): boolean {
  if (isNull(a) || isNull(b)) return isNull(a) && isNull(b)
  return typeof a === 'boolean' || typeof b === 'boolean' ? truth(a) === truth(b) : a === b || order(a, b) === 0
}

export const JEXL = {
  ...BEANSHELL,
  plus(a: unknown, b: unknown): unknown {
    if (typeof a !== 'string' && typeof b !== 'string') return sum(a, b)
    const differs = isNull(a) || isNull(b) || (looksNumeric(a) && looksNumeric(b))
    return differs ? unsupportedFor('plus', a, b) : javaText(a) + javaText(b)
  },
  minus: arithmetic('minus', (a, b) => a - b),
  times: arithmetic('times', (a, b) => a * b),
  divide: arithmetic('divide', (a, b) => a / b),
  mod: arithmetic('mod', (a, b) => (a < 0n || b < 0n ? unsupportedFor('negative mod', a, b) : a % b)),
  bitAnd: (a: unknown, b: unknown): bigint => whole(a) & whole(b),
  bitOr: (a: unknown, b: unknown): bigint => whole(a) | whole(b),
  bitXor: (a: unknown, b: unknown): bigint => whole(a) ^ whole(b),
  bitNot: (a: unknown): bigint => ~whole(a),
  equals,
  ...relations(order),
  truth,
  getAt: (owner: unknown, index: unknown): unknown =>
    isA(owner, 'Array') ? arrayItem(owner, index) : invoke(owner, 'get', [index]),
  putAt: setGroovyItem,
  property: propertyPath(groovyProperty),
  setProperty: setGroovyProperty,
  iterate: (value: unknown): Iterable<unknown> =>
    isA(value, 'Items') ? looped(value) : unsupportedFor('iterator', value),
  empty: (value: unknown): boolean => itemCount(value) === 0,
  size: itemCount,
  matches(value: unknown, container: unknown): boolean {
    if (isNull(value) || isNull(container)) return equals(value, container)
    if (typeof container === 'string' || isA(container, 'Pattern'))
      return matcherOf(container, javaText(value)).matches()
    return container instanceof Map ? container.has(value) : itemsOf(container).some((item) => javaEquals(item, value))
  },
  startsWith: (a: unknown, b: unknown): unknown =>
    isNull(a) || isNull(b) ? equals(a, b) : invoke(a, 'startsWith', [javaText(b)]),
  endsWith: (a: unknown, b: unknown): unknown =>
    isNull(a) || isNull(b) ? equals(a, b) : invoke(a, 'endsWith', [javaText(b)]),
}
