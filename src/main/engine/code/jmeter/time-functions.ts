import type { FunctionName } from '../../../java/jmeter-names.ts'
import { formatMoment, parseMoment } from '../../../java/runtime/date-patterns.ts'
import { JavaError, Unsupported } from '../../../java/runtime/errors.ts'
import { DAY, epochOf, isValidDate, momentAt, momentOf, monthLength, offsetId } from '../../../java/runtime/moments.ts'
import { systemZone, wallOf, type Moment } from '../../../java/runtime/moments.ts'
import { wholeOrNull } from './thread-objects.ts'

const ALIASES = new Map(Object.entries({ YMD: 'yyyyMMdd', HMS: 'HHmmss', YMDHMS: 'yyyyMMdd-HHmmss' }))
const DURATION = /^([-+]?)P(?:([-+]?\d+)D)?(?:T(?=.)(?:([-+]?\d+)H)?(?:([-+]?\d+)M)?(?:([-+]?\d+(?:\.\d*)?)S)?)?$/i
/** Year, month, day and time of day in a pattern. */
const FIELDS = [/[yuY]/, /M/, /d/, /[HhmsSa]/]

export const TIME_FUNCTIONS = {
  __time(pattern = '') {
    if (/^(?:\/\d+)?$/.test(pattern)) return String(BigInt(Date.now()) / BigInt(pattern.slice(1) || 1))
    return formatMoment(ALIASES.get(pattern) ?? pattern, momentAt(Date.now()))
  },
  /** JMeter ignores a date or a shift that it cannot read. */
  __timeShift(...given) {
    const [pattern = '', date = '', shift = '', locale] = given.map((one) => one.trim())
    if (given.length === 5) checkLocale(locale, pattern)
    const now = momentAt(Date.now())
    const start = parsed(date, pattern, offsetId(now.offset)) ?? now
    const [, sign, days = 0, hours = 0, minutes = 0, seconds = 0] = DURATION.exec(shift) ?? []
    const distance = ((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds)
    const time = epochOf(start) + Math.round(distance * (sign === '-' ? -1000 : 1000))
    return pattern === '' ? String(time) : formatMoment(pattern, momentAt(time, start.zone))
  },
  __dateTimeConvert(date, from, to) {
    const moment = parsed(date, from, systemZone())
    const lacksField = from !== '' && FIELDS.some((letters) => hasField(to, letters) && !hasField(from, letters))
    return moment === null || lacksField ? '' : formatMoment(to, momentAt(epochOf(moment)))
  },
  __RandomDate(written, first, last, locale) {
    const pattern = written.trim() || 'yyyy-MM-dd'
    checkLocale(locale, pattern)
    const dayOf = (moment: Moment | null): number => Math.floor((moment?.wall ?? 0) / DAY)
    const start = dayOf(first.trim() === '' ? momentAt(Date.now()) : parsed(first.trim(), pattern, 'Z'))
    const days = dayOf(parsed(last.trim(), pattern, 'Z')) - start
    if (days === 0) throw new JavaError('IllegalArgumentException', 'bound must be greater than origin')
    return days < 0 ? '' : formatMoment(pattern, momentAt((start + Math.floor(Math.random() * days)) * DAY, 'Z'))
  },
} satisfies Partial<Record<FunctionName, (...given: string[]) => string>>

function hasField(pattern: string, letters: RegExp): boolean {
  return letters.test(pattern.replace(/'[^']*'/g, ''))
}

/** Without a pattern, the text is milliseconds since 1970. @param zone for a date without an offset. */
function parsed(text: string, pattern: string, zone: string): Moment | null {
  if (pattern === '' || text === '') return wholeOrNull(text) === null ? null : momentAt(Number(text))
  const { fields, offset } = parseMoment(pattern, text) ?? {}
  if (fields === undefined) return null
  if (!hasField(pattern, /[yu]/)) fields[0] = new Date().getFullYear()
  if (fields[2] <= 31) fields[2] = Math.min(fields[2], monthLength(fields))
  return isValidDate(fields) ? momentOf(wallOf(fields), offset === undefined ? zone : offsetId(offset)) : null
}

function checkLocale(locale: string | undefined, pattern: string): void {
  if (!/^\s*(?:en|$)/.test(locale ?? '') && hasField(pattern, /MMM|[EaY]/))
    throw new Unsupported(`the locale ${locale}`)
}
