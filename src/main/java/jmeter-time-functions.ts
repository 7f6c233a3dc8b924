import type { FunctionName } from './jmeter-names.ts'
import { formatMoment, parseMoment } from './runtime/date-patterns.ts'
import { JavaError } from './runtime/errors.ts'
import { DAY, epochOf, isValidDate, momentAt, momentOf, monthLength, offsetId } from './runtime/moments.ts'
import { systemZone, wallOf, type Moment } from './runtime/moments.ts'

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
    const [pattern = '', date = '', shift = ''] = given.map((one) => one.trim())
    const locale = given.length === 5 ? localeIn(given[3]) : ''
    const now = momentAt(Date.now())
    const start = parsed(date, pattern, offsetId(now.offset), locale) ?? now
    const [, sign, days = 0, hours = 0, minutes = 0, seconds = 0] = DURATION.exec(shift) ?? []
    const distance = ((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds)
    const time = epochOf(start) + Math.round(distance * (sign === '-' ? -1000 : 1000))
    return pattern === '' ? String(time) : formatMoment(pattern, momentAt(time, start.zone), false, locale)
  },
  __dateTimeConvert(date, from, to) {
    const moment = parsed(date, from, systemZone())
    const lacksField = from !== '' && FIELDS.some((letters) => hasField(to, letters) && !hasField(from, letters))
    return moment === null || lacksField ? '' : formatMoment(to, momentAt(epochOf(moment)))
  },
  __RandomDate(written, first, last, writtenLocale) {
    const pattern = written.trim() || 'yyyy-MM-dd'
    const locale = localeIn(writtenLocale)
    const dayOf = (moment: Moment | null): number => Math.floor((moment?.wall ?? 0) / DAY)
    const start = dayOf(first.trim() === '' ? momentAt(Date.now()) : parsed(first.trim(), pattern, 'Z', locale))
    const days = dayOf(parsed(last.trim(), pattern, 'Z', locale)) - start
    if (days === 0) throw new JavaError('IllegalArgumentException', 'bound must be greater than origin')
    return days < 0
      ? ''
      : formatMoment(pattern, momentAt((start + Math.floor(Math.random() * days)) * DAY, 'Z'), false, locale)
  },
} satisfies Partial<Record<FunctionName, (...given: string[]) => string>>

function hasField(pattern: string, letters: RegExp): boolean {
  return letters.test(pattern.replace(/'[^']*'/g, ''))
}

/** Without a pattern, the text is milliseconds since 1970. @param zone for a date without an offset. */
function parsed(text: string, pattern: string, zone: string, locale = ''): Moment | null {
  if (pattern === '' || text === '') return /^[-+]?\d{1,18}$/.test(text) ? momentAt(Number(text)) : null
  const { fields, offset } = parseMoment(pattern, text, false, locale) ?? {}
  if (fields === undefined) return null
  if (!hasField(pattern, /[yu]/)) fields[0] = new Date().getFullYear()
  if (fields[2] <= 31) fields[2] = Math.min(fields[2], monthLength(fields))
  return isValidDate(fields) ? momentOf(wallOf(fields), offset === undefined ? zone : offsetId(offset)) : null
}

/** Empty for English. */
function localeIn(written = ''): string {
  return /^\s*(?:en|$)/.test(written) ? '' : written.trim()
}
