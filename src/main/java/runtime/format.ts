// String.format and DecimalFormat, as Java prints them in English.
import { isIntegral } from './arithmetic.ts'
import type { Rounding } from './decimal.ts'
import { Decimal } from './decimal.ts'
import { javaClass, javaEnum, objectType } from './dispatch.ts'
import { raise, unsupported } from './errors.ts'
import { javaText } from './text.ts'
import type { JavaNumber } from './values.ts'
import { Char, decimalValue, isNumber, JavaByte, JavaDouble, javaTypeOf, longValue } from './values.ts'

javaEnum('java.util.Locale', ['US', 'ENGLISH', 'ROOT'])

const withCommas = (number: string): string =>
  number.replace(/\d+/, (whole) => whole.replace(/\B(?=(?:\d{3})+$)/g, ','))
const widened = (n: JavaNumber): JavaNumber => (n instanceof JavaDouble ? new JavaDouble(n.value) : n)
const isEndless = (n: JavaNumber): boolean => n instanceof JavaDouble && !Number.isFinite(n.value)
/** A negative number keeps its sign when it is rounded to zero. */
const signOf = (n: JavaNumber): string => (n.toString().startsWith('-') ? '-' : '')

function converted(value: unknown, conversion: string, precision: number | undefined): string {
  if (conversion === 'b') return String(value !== null && value !== false).slice(0, precision)
  if (conversion === 's' || value === null) return javaText(value).slice(0, precision)
  if (conversion === 'c' && value instanceof Char) return value.toString()
  if (conversion === 'c' && typeof value === 'number') return String.fromCodePoint(value)
  if (conversion === 'c' || !isNumber(value) || isIntegral(value) === (conversion === 'f')) {
    raise(
      'IllegalArgumentException',
      `${conversion} != java.${value instanceof Decimal ? 'math' : 'lang'}.${javaTypeOf(value)}`,
    )
  }
  if (conversion === 'd' || isEndless(value)) return value.toString()
  if (conversion === 'f')
    return (
      signOf(value) +
      decimalValue(widened(value))
        .withScale(precision ?? 6, 'HALF_UP')
        .plain()
        .replace('-', '')
    )
  const bits = typeof value === 'bigint' ? 64 : value instanceof JavaByte ? 8 : 32
  return BigInt.asUintN(bits, longValue(value)).toString(conversion === 'x' ? 16 : 8)
}

const SPECIFIER = /%(?:([1-9]\d*)\$)?([-+0,]*)(\d*)(?:\.(\d+))?(.?)/gs
const VALID =
  /^%(?:\d+\$)?(?:(?:-?[1-9]\d*)?(?:c|(?:\.\d+)?[sSbB])|(?:[-0]?[1-9]\d*)?[xXo]|\+?,?(?:[-0]?,?[1-9]\d*)?(?:d|(?:\.\d+)?f))$/

export function javaFormat(format: string, values: unknown[]): string {
  let next = 0
  return format.replace(
    SPECIFIER,
    (all, index: string | undefined, flags: string, width: string, precision: string | undefined, letter: string) => {
      if (all === '%%' || all === '%n') return all === '%%' ? '%' : '\n'
      if (!VALID.test(all)) unsupported(`the format ${all}`)
      const at = index ? Number(index) - 1 : next++
      if (at >= values.length) raise('IllegalArgumentException', `Format specifier '${all}'`)
      let text = converted(values[at], letter.toLowerCase(), precision ? Number(precision) : undefined)
      const hasDigits = !/^-?[nNI]/.test(text)
      if (letter < 'a') text = text.toUpperCase()
      if (flags.includes(',')) text = withCommas(text)
      if (flags.includes('+') && /^[\dI]/.test(text)) text = `+${text}`
      if (flags.includes('0') && hasDigits)
        return text.replace(/^[+-]?/, (sign) => sign + '0'.repeat(Math.max(0, Number(width) - text.length)))
      return flags.includes('-') ? text.padEnd(Number(width)) : text.padStart(Number(width))
    },
  )
}

interface DecimalFormat {
  commas: boolean
  minWhole: number
  minPlaces: number
  maxPlaces: number
  rounding: Rounding
}

javaClass('java.text.DecimalFormat', {
  'new(String): DecimalFormat': (pattern): DecimalFormat => {
    const [, commas, zeros = '', fixed = '', optional = ''] =
      /^(?=[#0]|\.0)((?:#+,)+(?=[#0]{3}(?:\.|$)))?#*(0*)(?:\.(?=.)(0*)(#*))?$/.exec(pattern) ??
      unsupported(`the format ${pattern}`)
    const minWhole = optional && !pattern.includes('0') ? 1 : zeros.length
    return {
      commas: Boolean(commas),
      minWhole,
      minPlaces: fixed.length,
      maxPlaces: (fixed + optional).length,
      rounding: 'HALF_EVEN',
    }
  },
})
objectType<DecimalFormat>('DecimalFormat').java({
  'setRoundingMode(RoundingMode): void': (format, rounding: Rounding) => (format.rounding = rounding),
  'format(Number): String': ({ commas, minWhole, minPlaces, maxPlaces, rounding }, n) => {
    if (isEndless(n)) unsupported(`formatting ${n.toString()}`)
    let value = decimalValue(widened(n))
    // The binary value decides what looks like a tie.
    if (n instanceof JavaDouble && value.scale > maxPlaces && rounding.startsWith('HALF'))
      value = Decimal.exactly(n.value)
    const digits = value.withScale(maxPlaces, rounding).stripped(minPlaces).plain()
    const text = digits.replace(/^-?0*(\d*)/, (_, whole: string) =>
      (commas ? withCommas : String)(whole.padStart(minWhole, '0')),
    )
    return signOf(n) + (text || '0')
  },
})
