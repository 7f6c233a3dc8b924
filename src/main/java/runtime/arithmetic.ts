// Arithmetic on numbers of any type: the wider of the two decides, and whole numbers overflow.
import { Decimal } from './decimal.ts'
import { raise, unsupported } from './errors.ts'
import { javaTrim } from './text.ts'
import type { JavaNumber } from './values.ts'
import {
  Char,
  decimalValue,
  double,
  doubleValue,
  float,
  intValue,
  isNumber,
  JavaDouble,
  JavaFloat,
  longValue,
  unsupportedFor,
} from './values.ts'

export type Numeric = JavaNumber | Char
export type Operation = (a: Numeric, b: Numeric) => JavaNumber

export const isNumeric = (value: unknown): value is Numeric => isNumber(value) || value instanceof Char
export const isIntegral = (n: Numeric): boolean => !(n instanceof JavaDouble || n instanceof Decimal)

function operation(
  name: string,
  ints: (a: number, b: number) => number,
  longs: (a: bigint, b: bigint) => bigint,
  doubles?: (a: number, b: number) => number,
  decimals?: (a: Decimal, b: Decimal) => Decimal,
): Operation {
  return (a, b) => {
    if (typeof a === 'number' && typeof b === 'number') return ints(a, b) | 0
    if (a instanceof JavaDouble || b instanceof JavaDouble)
      return double(doubles?.(doubleValue(a), doubleValue(b)) ?? unsupportedFor(name, a, b))
    if (a instanceof Decimal || b instanceof Decimal)
      return decimals?.(decimalValue(a), decimalValue(b)) ?? unsupportedFor(name, a, b)
    if (typeof a === 'bigint' || typeof b === 'bigint') return BigInt.asIntN(64, longs(longValue(a), longValue(b)))
    return ints(intValue(a), intValue(b)) | 0
  }
}

/** The left side alone decides the type of a shift. */
function shift(ints: (a: number, by: number) => number, longs: (a: bigint, by: bigint) => bigint): Operation {
  return (a, b) => {
    if (!isIntegral(a) || !isIntegral(b)) return unsupportedFor('shift', a, b)
    return typeof a === 'bigint' ? BigInt.asIntN(64, longs(a, longValue(b) & 63n)) : ints(intValue(a), intValue(b)) | 0
  }
}

const divisor = <T>(n: T): T => n || raise('ArithmeticException', '/ by zero')

export const ARITHMETIC = {
  plus: operation(
    'plus',
    (a, b) => a + b,
    (a, b) => a + b,
    (a, b) => a + b,
    (a, b) => a.plus(b),
  ),
  minus: operation(
    'minus',
    (a, b) => a - b,
    (a, b) => a - b,
    (a, b) => a - b,
    (a, b) => a.minus(b),
  ),
  times: operation(
    'times',
    Math.imul,
    (a, b) => a * b,
    (a, b) => a * b,
    (a, b) => a.times(b),
  ),
  divide: operation(
    'divide',
    (a, b) => a / divisor(b),
    (a, b) => a / divisor(b),
    (a, b) => a / b,
  ),
  mod: operation(
    'mod',
    (a, b) => a % divisor(b),
    (a, b) => a % divisor(b),
    (a, b) => a % b,
  ),
  bitAnd: operation(
    'bitAnd',
    (a, b) => a & b,
    (a, b) => a & b,
  ),
  bitOr: operation(
    'bitOr',
    (a, b) => a | b,
    (a, b) => a | b,
  ),
  bitXor: operation(
    'bitXor',
    (a, b) => a ^ b,
    (a, b) => a ^ b,
  ),
  shiftLeft: shift(
    (a, by) => a << by,
    (a, by) => a << by,
  ),
  shiftRight: shift(
    (a, by) => a >> by,
    (a, by) => a >> by,
  ),
  shiftRightUnsigned: shift(
    (a, by) => a >>> by,
    (a, by) => BigInt.asUintN(64, a) >> by,
  ),
}

export const negated = (n: Numeric): JavaNumber => (n instanceof JavaFloat ? float(-n.value) : ARITHMETIC.times(n, -1))

/** Whether Java computes with floats. Groovy always takes doubles. */
export function areFloats(a: Numeric, b: Numeric): boolean {
  return a instanceof JavaFloat ? b instanceof JavaFloat || isIntegral(b) : b instanceof JavaFloat && isIntegral(a)
}

const EXTRA_DIGITS = 10

/** Groovy's `/` gives a BigDecimal. An endless one is rounded twice: to a number of digits, then of places. */
export function groovyQuotient(left: Numeric, right: Numeric): JavaNumber {
  if (left instanceof JavaDouble || right instanceof JavaDouble) return ARITHMETIC.divide(left, right)
  const a = decimalValue(left)
  const b = decimalValue(right)
  const exact = a.exactlyOver(b)
  if (exact) return exact
  const digits = Math.max(a.precision, b.precision) + EXTRA_DIGITS
  const longer = a.over(b, a.scale - b.scale + b.precision + digits + 1, 'DOWN')
  const rounded = longer.withScale(longer.scale - longer.precision + digits, 'HALF_UP')
  return rounded.withScale(Math.min(rounded.scale, Math.max(a.scale, b.scale, EXTRA_DIGITS)), 'HALF_UP')
}

export function groovyPower(a: Numeric, b: Numeric): JavaNumber {
  if (typeof b === 'number' && b >= 0 && !(a instanceof JavaDouble)) {
    if (b > 1000) unsupported(`a power of ${b}`)
    if (a instanceof Decimal) return new Decimal(a.digits ** BigInt(b), a.scale * b)
    const result = longValue(a) ** BigInt(b)
    if (BigInt.asIntN(typeof a === 'bigint' ? 64 : 32, result) !== result) unsupported('BigInteger')
    return typeof a === 'bigint' ? result : Number(result)
  }
  const result = double(doubleValue(a) ** doubleValue(b))
  return [intValue(result), longValue(result)].find((whole) => Number(whole) === result.value) ?? result
}

const order = <T>(a: T, b: T): number => (a < b ? -1 : a > b ? 1 : a === b ? 0 : NaN)

/** -1, 0 or 1, as Java's `<` and `==` see it; NaN if a side is NaN. */
export function numericOrder(a: Numeric, b: Numeric): number {
  if (typeof a === 'number' && typeof b === 'number') return order(a, b)
  if (a instanceof JavaDouble || b instanceof JavaDouble) return order(doubleValue(a), doubleValue(b))
  if (a instanceof Decimal || b instanceof Decimal) return decimalValue(a).minus(decimalValue(b)).sign
  return order(longValue(a), longValue(b))
}

/** As `compareTo` sees it: -0.0 is less than 0.0, and NaN is the greatest. */
export function totalOrder(a: Numeric, b: Numeric): number {
  const rank = (n: Numeric): number =>
    n instanceof JavaDouble ? Number(Number.isNaN(n.value)) - Number(Object.is(n.value, -0)) : 0
  return numericOrder(a, b) || Math.sign(rank(a) - rank(b))
}

const notANumber = (text: string): never => raise('NumberFormatException', `For input string: "${text}"`)

export function parseIntegral(text: string | null, bits: 32 | 64, radix = 10): bigint {
  if (text === null) raise('NumberFormatException', 'Cannot parse null string')
  if (!/^[+-]?[\da-z]+$/i.test(text) || radix < 2)
    return /(?!\d)\p{Nd}/u.test(text) ? unsupported('digits outside ASCII') : notANumber(text)
  let value = 0n
  const sign = text.startsWith('-') ? -1 : 1
  for (const letter of text.replace(/^[+-]/, '')) {
    const digit = parseInt(letter, radix)
    value = Number.isNaN(digit) ? notANumber(text) : value * BigInt(radix) + BigInt(sign * digit)
    if (BigInt.asIntN(bits, value) !== value) notANumber(text)
  }
  return value
}

export function parseInteger(text: string | null, radix = 10): number {
  return radix === 10 && text !== null && /^\d{1,9}$/.test(text) ? Number(text) : Number(parseIntegral(text, 32, radix))
}

export function parseDouble(written: string | null): number {
  const text = javaTrim(written ?? raise('NullPointerException'))
  if (/^[+-]?(?:NaN|Infinity|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?[dDfF]?)$/.test(text)) return parseFloat(text)
  if (/^[+-]?0x.*p/i.test(text)) unsupported('a hexadecimal double')
  return text ? notANumber(text) : raise('NumberFormatException', 'empty String')
}
