// The classes of numbers, Boolean and Math.
import {
  areFloats,
  ARITHMETIC,
  negated,
  isIntegral,
  parseDouble,
  parseInteger,
  parseIntegral,
  totalOrder,
} from './arithmetic.ts'
import type { Rounding } from './decimal.ts'
import { Decimal, ROUNDINGS } from './decimal.ts'
import { javaClass, javaEnum, stateOf, valueType } from './dispatch.ts'
import { raise } from './errors.ts'
import type { JavaDouble, JavaNumber } from './values.ts'
import { decimalValue, double, doubleValue, float, intValue, longValue, unsupportedFor } from './values.ts'

const absolute = (n: JavaNumber): JavaNumber => (totalOrder(n, 0) < 0 ? negated(n) : n)
const rounded = (n: number): bigint => longValue(double(Math.round(n)))
const inRadix = (n: number | bigint, radix = 10): string => n.toString(radix >= 2 && radix <= 36 ? radix : 10)

javaClass(['java.lang.Number', 'java.lang.Byte'])
const numbers = valueType<JavaNumber>('Number')
numbers.java({
  'intValue(): int': intValue,
  'longValue(): long': longValue,
  'floatValue(): float': doubleValue,
  'doubleValue(): double': doubleValue,
  'compareTo(Number): int': totalOrder,
})
numbers.groovy({
  'toInteger(): int': intValue,
  'toLong(): long': longValue,
  'toFloat(): float': doubleValue,
  'toDouble(): double': (n) => Number(n.toString()),
  'toBigDecimal(): BigDecimal': decimalValue,
  'abs()': absolute,
  'plus(Number)': ARITHMETIC.plus,
  'minus(Number)': ARITHMETIC.minus,
  'multiply(Number)': ARITHMETIC.times,
  'intdiv(Number)': (a, b) =>
    isIntegral(a) && isIntegral(b) ? ARITHMETIC.divide(a, b) : raise('UnsupportedOperationException'),
})

javaClass(
  'java.lang.Integer',
  {
    'parseInt|valueOf|new(String?, int=): int': parseInteger,
    'valueOf|new(int): int': (n) => n,
    'toString(int, int=): String': inRadix,
    'toHexString(int): String': (n) => inRadix(n >>> 0, 16),
    'compare(int, int): int': totalOrder,
    'sum(int, int): int': ARITHMETIC.plus,
    'max(int, int): int': Math.max,
    'min(int, int): int': Math.min,
  },
  { MAX_VALUE: 2 ** 31 - 1, MIN_VALUE: -(2 ** 31) },
)
javaClass(
  'java.lang.Long',
  {
    'parseLong|valueOf|new(String?, int=): long': (text, radix) => parseIntegral(text, 64, radix),
    'valueOf|new(long): long': (n) => n,
    'toString(long, int=): String': inRadix,
    'toHexString(long): String': (n) => inRadix(BigInt.asUintN(64, n), 16),
    'compare(long, long): int': totalOrder,
  },
  { MAX_VALUE: 2n ** 63n - 1n, MIN_VALUE: -(2n ** 63n) },
)
javaClass(
  'java.lang.Double',
  {
    'parseDouble|valueOf|new(String?): double': parseDouble,
    'valueOf|new(double): double': (n) => n,
    'toString(double): String': (n) => double(n).toString(),
    'isNaN(double): boolean': Number.isNaN,
  },
  { MAX_VALUE: double(Number.MAX_VALUE) },
)
javaClass('java.lang.Float', {
  'parseFloat|valueOf|new(String?): float': parseDouble,
  'valueOf|new(double): float': (n) => n,
  'toString(float): String': String,
})
valueType<JavaDouble>('Double').groovy({
  'round(): long': ({ value }) => rounded(value),
  'round(int): double': ({ value }, places) => Math.floor(value * 10 ** places + 0.5) / 10 ** places,
})

javaClass(
  'java.lang.Boolean',
  {
    'parseBoolean|valueOf|new(String?): boolean': (text) => text?.toLowerCase() === 'true',
    'valueOf|new(boolean): boolean': (value) => value,
    'toString(boolean): String': String,
  },
  { TRUE: true, FALSE: false },
)
const booleans = valueType<boolean>('Boolean')
booleans.java({ 'booleanValue(): boolean': (a) => a, 'compareTo(boolean): int': (a, b) => Number(a) - Number(b) })
booleans.groovy({
  'toBoolean(): boolean': (a) => a,
  'and(boolean): boolean': (a, b) => a && b,
  'or(boolean): boolean': (a, b) => a || b,
  'xor(boolean): boolean': (a, b) => a !== b,
})

const roundingOf = (mode: unknown): Rounding =>
  (typeof mode === 'number' ? ROUNDINGS[mode] : stateOf<Rounding>(mode, 'RoundingMode')) ??
  unsupportedFor('RoundingMode', mode)

javaEnum('java.math.RoundingMode', ROUNDINGS)
javaClass(
  'java.math.BigDecimal',
  {
    'new(String): BigDecimal': (text) => Decimal.parse(text),
    'new|valueOf(long): BigDecimal': decimalValue,
    'new(double): BigDecimal': (n) => Decimal.exactly(n),
    'valueOf(double): BigDecimal': (n) => decimalValue(double(n)),
  },
  {
    ZERO: new Decimal(0n),
    ONE: new Decimal(1n),
    TEN: new Decimal(10n),
    ...Object.fromEntries(ROUNDINGS.map((name, at) => [`ROUND_${name}`, at])),
  },
)
const decimals = valueType<Decimal>('BigDecimal')
decimals.java({
  'add(BigDecimal): BigDecimal': (a, b) => a.plus(b),
  'subtract(BigDecimal): BigDecimal': (a, b) => a.minus(b),
  'multiply(BigDecimal): BigDecimal': (a, b) => a.times(b),
  'divide(BigDecimal): BigDecimal': (a, b) =>
    a.exactlyOver(b) ??
    raise('ArithmeticException', 'Non-terminating decimal expansion; no exact representable decimal result.'),
  'divide(BigDecimal, Object): BigDecimal': (a, b, mode) => a.over(b, a.scale, roundingOf(mode)),
  'divide(BigDecimal, int, Object): BigDecimal': (a, b, scale, mode) => a.over(b, scale, roundingOf(mode)),
  'setScale(int, Object=): BigDecimal': (a, scale, mode) =>
    a.withScale(scale, mode === undefined ? mode : roundingOf(mode)),
  'abs(): BigDecimal': absolute,
  'negate(): BigDecimal': (a) => a.negated(),
  'stripTrailingZeros(): BigDecimal': (a) => a.stripped(),
  'toPlainString(): String': (a) => a.plain(),
})
decimals.groovy({ 'round(int=): BigDecimal': (a, places = 0) => a.withScale(places, 'HALF_UP') })

javaClass(
  'java.lang.Math',
  {
    'abs(int): int': absolute,
    'abs(long): long': absolute,
    'abs(float): float': (n) => Math.abs(doubleValue(n)),
    'abs(double): double': Math.abs,
    'max(int, int): int': Math.max,
    'max(long, long): long': (a, b) => (a > b ? a : b),
    'max(Number, Number)': (a, b) => (areFloats(a, b) ? float : double)(Math.max(doubleValue(a), doubleValue(b))),
    'min(int, int): int': Math.min,
    'min(long, long): long': (a, b) => (a < b ? a : b),
    'min(Number, Number)': (a, b) => (areFloats(a, b) ? float : double)(Math.min(doubleValue(a), doubleValue(b))),
    // A whole number goes to the method for floats.
    'round(long): int': (n) => intValue(double(Math.fround(Number(n)))),
    'round(float): int': (n) => intValue(double(Math.round(doubleValue(n)))),
    'round(double): long': rounded,
    'floorMod(int, int): int': (a, b) => ((intValue(ARITHMETIC.mod(a, b)) + b) % b) | 0,
    'floor(double): double': Math.floor,
    'ceil(double): double': Math.ceil,
    'sqrt(double): double': Math.sqrt,
    'pow(double, double): double': Math.pow,
    'random(): double': () => Math.random(),
  },
  { PI: double(Math.PI), E: double(Math.E) },
)
