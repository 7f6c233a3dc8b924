import type { FunctionName } from '../../../java/jmeter-names.ts'
import { JavaError, Unsupported } from '../../../java/runtime/errors.ts'
import { callJava, callStatic } from './java-object.ts'
import { wholeNumber } from './thread-objects.ts'

const ALIASES = new Map(Object.entries({ YMD: 'yyyyMMdd', HMS: 'HHmmss', YMDHMS: 'yyyyMMdd-HHmmss' }))

export const TIME_FUNCTIONS = {
  __time(pattern = '') {
    if (/^(?:\/\d+)?$/.test(pattern)) return String(BigInt(Date.now()) / BigInt(pattern.slice(1) || 1))
    return formatted(now(), ALIASES.get(pattern) ?? pattern)
  },
  __timeShift(...given) {
    const [pattern = '', date = '', shift = '', locale] = given.map((one) => one.trim())
    if (given.length === 5) checkLocale(locale, pattern)
    // JMeter ignores a date or a shift that it cannot read.
    const start = (date && unlessInvalid(() => parsed(date, pattern))) || now()
    const time = unlessInvalid(() => callJava(start, 'plus', callStatic('Duration', 'parse', shift || 'PT0S'))) ?? start
    return pattern === '' ? String(callJava(callJava(time, 'toInstant'), 'toEpochMilli')) : formatted(time, pattern)
  },
  __dateTimeConvert: (date, from, to) =>
    unlessInvalid(() => {
      const lacks = ([letters]: Field): boolean => !hasField(from, letters) && hasField(to, letters)
      if (from !== '' && FIELDS.slice(0, -1).some(lacks)) return ''
      const time = parsed(date, from)
      return formatted(hasField(from, ZONE) ? callJava(time, 'withZoneSameInstant', localZone()) : time, to)
    }) ?? '',
  __RandomDate(written, first, last, locale) {
    const pattern = written.trim() || 'yyyy-MM-dd'
    checkLocale(locale, pattern)
    const dayOf = (time: unknown): number => Number(callJava(callJava(time, 'toLocalDate'), 'toEpochDay'))
    const start = first.trim() === '' ? now() : parsed(first.trim(), pattern)
    const days = dayOf(parsed(last.trim(), pattern)) - dayOf(start)
    if (days === 0) throw new JavaError('IllegalArgumentException', 'bound must be greater than origin')
    return days < 0 ? '' : formatted(callJava(start, 'plusDays', Math.floor(Math.random() * days)), pattern)
  },
} satisfies Partial<Record<FunctionName, (...given: string[]) => string>>

const now = (): unknown => callStatic('ZonedDateTime', 'now')
const localZone = (): unknown => callStatic('ZoneId', 'systemDefault')
const formatterOf = (pattern: string): unknown => callStatic('DateTimeFormatter', 'ofPattern', pattern)
const formatted = (time: unknown, pattern: string): string => callJava(time, 'format', formatterOf(pattern)) as string
const hasField = (pattern: string, letters: RegExp): boolean => letters.test(pattern.replace(/'[^']*'/g, ''))

/** What a date gets if its pattern has none of the letters. Without a text, it is that of the present. */
type Field = [letters: RegExp, pattern: string, text?: string]

const ZONE = /[XxZzV]/
const FIELDS: Field[] = [
  [/[yuY]/, 'yyyy'],
  [/[MLD]/, 'MM', '01'],
  [/[dD]/, 'dd', '01'],
  [/[HhKk]/, 'HH', '00'],
  [ZONE, 'XXX'],
]

/** Without a pattern, the text is milliseconds since 1970. */
function parsed(text: string, pattern: string): unknown {
  if (pattern === '') return callJava(callStatic('Instant', 'ofEpochMilli', wholeNumber(text)), 'atZone', localZone())
  const missing = FIELDS.filter(([letters]) => !hasField(pattern, letters))
  const whole = [text, ...missing.map(([, field, value]) => value ?? formatted(now(), field))].join(' ')
  const formatter = formatterOf([pattern, ...missing.map(([, field]) => field)].join(' '))
  return callStatic('ZonedDateTime', 'parse', whole, formatter)
}

function unlessInvalid<T>(read: () => T): T | null {
  try {
    return read()
  } catch (error) {
    if (error instanceof JavaError) return null
    throw error
  }
}

function checkLocale(locale: string | undefined, pattern: string): void {
  if (!/^\s*(?:en|$)/.test(locale ?? '') && hasField(pattern, /MMM|[EaY]/))
    throw new Unsupported(`the locale ${locale}`)
}
