// Casts, and the conversion of a value for a variable with a declared type.
import type { Numeric } from './arithmetic.ts'
import { isNumeric } from './arithmetic.ts'
import { groovyTruth } from './comparison.ts'
import { itemsOf, linkedSet } from './containers.ts'
import { Decimal } from './decimal.ts'
import { invoke } from './dispatch.ts'
import { raise, unsupported } from './errors.ts'
import { groovyText, javaText } from './text.ts'
import {
  arrayOf,
  BOXES,
  char,
  Char,
  decimalValue,
  double,
  doubleValue,
  float,
  intValue,
  isA,
  isNull,
  JavaByte,
  javaTypeOf,
  longValue,
} from './values.ts'

export type Conversion = (value: unknown, type: string) => unknown

/** From the narrowest type to the widest. */
const NUMBERS: Record<string, (n: Numeric) => unknown> = {
  Byte: (n) => new JavaByte(intValue(n)),
  Character: (n) => Char.of(intValue(n)),
  Integer: intValue,
  Long: longValue,
  Float: (n) => float(doubleValue(n)),
  Double: (n) => double(doubleValue(n)),
  BigDecimal: decimalValue,
}
const WIDTHS = Object.keys(NUMBERS)

function unchanged(value: unknown, type: string): unknown {
  if (isNull(value) && !(type in BOXES)) return null
  const actual = javaTypeOf(value)
  if (isA(value, BOXES[type] ?? type) || (type === 'Object[]' && /^[A-Z].*\]$/.test(actual))) return value
  // The classes of JMeter's objects are not known here.
  if (actual === 'Object' && !(type in BOXES || type in NUMBERS || type === 'String')) return value
  return unsupported(`${actual} as ${type}`)
}

export function typedArray(element: string, items: unknown[], convert: Conversion = groovyCast): unknown {
  const converted = items.map((item) => convert(item, element))
  return element === 'byte' ? Int8Array.from(converted as JavaByte[], intValue) : arrayOf(element, converted)
}

export function newArray(element: string, length: unknown): unknown {
  if (typeof length !== 'number' || length < 0) return unsupported(`an array of length ${javaText(length)}`)
  if (element === 'byte') return new Int8Array(length)
  const initial = element in BOXES ? groovyCast(0, element) : null
  return arrayOf(
    element,
    Array.from({ length }, () => initial),
  )
}

export function javaCast(value: unknown, type: string): unknown {
  const convert = type === 'BigDecimal' || value instanceof Decimal ? undefined : NUMBERS[BOXES[type] ?? type]
  return convert && isNumeric(value) ? convert(value) : unchanged(value, type)
}

/** Only widens a number, except an int that fits into a byte or a char. */
export function javaAssign(value: unknown, type: string): unknown {
  const result = javaCast(value, type)
  if (result === value || WIDTHS.indexOf(javaTypeOf(value)) <= WIDTHS.indexOf(javaTypeOf(result))) return result
  return intValue(result as Numeric) === value ? result : unchanged(value, type)
}

export function groovyCast(value: unknown, type: string): unknown {
  const box = BOXES[type] ?? type
  if (isA(value, box)) return value
  if (isNull(value) && box === type) return null
  if (box === 'Boolean') return groovyTruth(value)
  if (box === 'String') return isA(value, 'Array') ? groovyText(value) : javaText(value)
  const convert = NUMBERS[box]
  if (convert) {
    const number = typeof value === 'string' && value.length === 1 ? char(value) : value
    if (isNumeric(number)) return convert(number)
    if (box === 'Character') return unchanged(value, type)
    raise('ClassCastException', `Cannot cast ${javaTypeOf(value)} to ${type}`)
  }
  if (type.endsWith('[]') && isA(value, 'Items')) return typedArray(type.slice(0, -2), itemsOf(value))
  if (type === 'Set' && isA(value, 'List')) return linkedSet(itemsOf(value))
  if ((type === 'List' || type === 'ArrayList') && isA(value, 'Array')) return [...itemsOf(value)]
  return unchanged(value, type)
}

/** Groovy's `as`, which also parses texts. */
export function asType(value: unknown, type: string): unknown {
  const box = BOXES[type] ?? type
  if (isNull(value) || isA(value, box)) return groovyCast(value, type)
  if (typeof value === 'string' && box in NUMBERS) return invoke(value, `to${box}`, [])
  if (type === 'String') return groovyText(value)
  if ((type === 'List' || type === 'ArrayList') && (isA(value, 'Items') || typeof value === 'string'))
    return [...itemsOf(value)]
  return groovyCast(value, type)
}
