// Date, SimpleDateFormat, Calendar and the clocks of System.
import { checkedPattern, formatMoment, parseMoment } from './date-patterns.ts'
import { javaClass, objectType, stateOf } from './dispatch.ts'
import { raise, unsupported } from './errors.ts'
import {
  dayOfYear,
  epochOf,
  fieldsAt,
  momentAt,
  momentOf,
  shiftedBy,
  startOf,
  systemZone,
  wallOf,
  weekday,
  DAY,
} from './moments.ts'
import type { Temporal } from './time.ts'
import { instantAt } from './time.ts'

interface Time {
  time: number
}

interface Calendar extends Time {
  zone: string
  /** Fields that were set. They carry over only when the calendar is read, so February 31 may exist in between. */
  pending?: number[] | undefined
}

const format = (pattern: string, time: number, zone?: string): string =>
  formatMoment(pattern, momentAt(time, zone), true)
const plusDays = ({ time }: Time, days: number): Time => ({ time: epochOf(shiftedBy(momentAt(time), days, 'DAYS')) })
const midnight = ({ time }: Time): number => startOf(momentAt(time).wall, DAY)
const timeOf = (wall: number, zone = systemZone()): number => epochOf(momentOf(wall, zone, 'later'))

function parse(pattern: string, text: string, zone?: string): Time {
  const parsed = parseMoment(pattern, text, true)
  // SimpleDateFormat also accepts much that does not fit exactly.
  if (!parsed)
    return /\d/.test(text)
      ? unsupported(`a date that does not fit ${pattern}`)
      : raise('ParseException', `Unparseable date: "${text}"`)
  const wall = wallOf(parsed.fields)
  return { time: parsed.offset === undefined ? timeOf(wall, zone) : wall - parsed.offset }
}

javaClass('java.lang.System', {
  'currentTimeMillis(): long': () => BigInt(Date.now()),
  'nanoTime(): long': () => process.hrtime.bigint(),
  'lineSeparator(): String': () => '\n',
})

/** `ZoneId.SHORT_IDS`, without those that are offsets. */
const SHORT_ZONES = new Map(
  `ACT Australia/Darwin, AET Australia/Sydney, AGT America/Argentina/Buenos_Aires, ART Africa/Cairo, AST America/Anchorage,
  BET America/Sao_Paulo, BST Asia/Dhaka, CAT Africa/Harare, CNT America/St_Johns, CST America/Chicago, CTT Asia/Shanghai,
  EAT Africa/Addis_Ababa, ECT Europe/Paris, IET America/Indiana/Indianapolis, IST Asia/Kolkata, JST Asia/Tokyo,
  MIT Pacific/Apia, NET Asia/Yerevan, NST Pacific/Auckland, PLT Asia/Karachi, PNT America/Phoenix, PRT America/Puerto_Rico,
  PST America/Los_Angeles, SST Pacific/Guadalcanal, VST Asia/Ho_Chi_Minh`
    .split(/,\s+/)
    .map((pair) => pair.split(' ') as [string, string]),
)

/** Java takes GMT for a name that it does not know, such as `PDT`. One that it may know, and we do not, is refused. */
function timeZone(name: string): string {
  const isUnknown = /^(?:Z$|(?:UTC)?[+-]|[A-Z]DT$|[A-Z]{2}[DS]T$)/.test(name)
  return momentAt(0, isUnknown ? 'GMT' : (SHORT_ZONES.get(name) ?? name)).zone
}

objectType<string>('TimeZone')
javaClass('java.util.TimeZone', { 'getTimeZone(String): TimeZone': timeZone, 'getDefault(): TimeZone': systemZone })

javaClass('java.util.Date', {
  'new(long=): Date': (time) => ({ time: Number(time ?? Date.now()) }),
  'from(Instant): Date': (instant: Temporal) => ({ time: epochOf(instant) }),
  'parse(String, String): Date': parse,
})
const dates = objectType<Time>('Date')
dates.java({
  'getTime(): long': ({ time }) => BigInt(time),
  'setTime(long): void': (date, time) => (date.time = Number(time)),
  'before(Date): boolean': (a, b: Time) => a.time < b.time,
  'after(Date): boolean': (a, b: Time) => a.time > b.time,
  'compareTo(Date): int': (a, b: Time) => Math.sign(a.time - b.time),
  'equals(Object?): boolean': (a, b) => a.time === stateOf<Time>(b, 'Date')?.time,
  'toInstant(): Instant': ({ time }) => instantAt(time),
  'toString(): String': ({ time }) => format('EEE MMM dd HH:mm:ss zzz yyyy', time),
})
dates.groovy({
  'format(String, TimeZone=): String': ({ time }, pattern, zone?: string) => format(pattern, time, zone),
  'plus(int): Date': plusDays,
  'minus(int): Date': (date, days) => plusDays(date, -days),
  'minus(Date): int': (a, b: Time) => (midnight(a) - midnight(b)) / DAY,
  'next(): Date': (date) => plusDays(date, 1),
  'previous(): Date': (date) => plusDays(date, -1),
  'clearTime(): this': (date) => (date.time = timeOf(midnight(date))),
})

javaClass('java.text.DateFormat')
javaClass('java.text.SimpleDateFormat', {
  'new(String, Locale=): SimpleDateFormat': (pattern) => ({ pattern: checkedPattern(pattern, true) }),
})
objectType<{ pattern: string; zone?: string }>('SimpleDateFormat').java({
  'format(Date): String': ({ pattern, zone }, { time }: Time) => format(pattern, time, zone),
  'format(long): String': ({ pattern, zone }, time) => format(pattern, Number(time), zone),
  'parse(String): Date': ({ pattern, zone }, text) => parse(pattern, text, zone),
  'setTimeZone(TimeZone): void': (self, zone: string) => (self.zone = zone),
})

const FIELD = {
  YEAR: 1,
  MONTH: 2,
  WEEK_OF_YEAR: 3,
  DATE: 5,
  DAY_OF_MONTH: 5,
  DAY_OF_YEAR: 6,
  DAY_OF_WEEK: 7,
  HOUR: 10,
  HOUR_OF_DAY: 11,
  MINUTE: 12,
  SECOND: 13,
  MILLISECOND: 14,
}
/** By the number of a field. */
const UNITS = ',YEARS,MONTHS,WEEKS,,DAYS,DAYS,DAYS,,,HOURS,HOURS,MINUTES,SECONDS,MILLIS'.split(',')
/** In the order of `Fields`. */
const SETTABLE = [FIELD.YEAR, FIELD.MONTH, FIELD.DATE, FIELD.HOUR_OF_DAY, FIELD.MINUTE, FIELD.SECOND, FIELD.MILLISECOND]

const unknownField = (field: number): never => unsupported(`field ${field} of a Calendar`)
const placeOf = (field: number): number => (SETTABLE.includes(field) ? SETTABLE.indexOf(field) : unknownField(field))
const wallIn = (calendar: Calendar): number => momentAt(settled(calendar), calendar.zone).wall
const settled = (calendar: Calendar): number =>
  setTime(calendar, calendar.pending ? timeOf(wallOf(calendar.pending), calendar.zone) : calendar.time)

function setTime(calendar: Calendar, time: number): number {
  calendar.pending = undefined
  return (calendar.time = time)
}

function setField(calendar: Calendar, field: number, value: number): void {
  calendar.pending = (calendar.pending ?? fieldsAt(wallIn(calendar))).with(
    placeOf(field),
    value + Number(field === FIELD.MONTH),
  )
}

javaClass(
  'java.util.Calendar',
  { 'getInstance(TimeZone=): Calendar': (zone: string = systemZone()) => ({ time: Date.now(), zone }) },
  { ...FIELD, SUNDAY: 1, MONDAY: 2, TUESDAY: 3, WEDNESDAY: 4, THURSDAY: 5, FRIDAY: 6, SATURDAY: 7 },
)
objectType<Calendar>('Calendar').java({
  'getTime(): Date': (c) => ({ time: settled(c) }),
  'getTimeInMillis(): long': (c) => BigInt(settled(c)),
  'setTime(Date): void': (c, { time }: Time) => setTime(c, time),
  'setTimeInMillis(long): void': (c, time) => setTime(c, Number(time)),
  'add(int, int): void': (c, field, amount) =>
    setTime(c, epochOf(shiftedBy(momentAt(settled(c), c.zone), amount, UNITS[field] || unknownField(field)))),
  'set(int, int): void': setField,
  'set(int, int, int, int=, int=, int=): void': (c, ...values) =>
    values.forEach((value, at) => setField(c, SETTABLE[at]!, value!)),
  'get(int): int': (c, field) => {
    const wall = wallIn(c)
    if (field === FIELD.DAY_OF_YEAR) return dayOfYear(wall)
    if (field === FIELD.DAY_OF_WEEK) return weekday(wall) + 1
    return field === FIELD.HOUR
      ? fieldsAt(wall)[3] % 12
      : fieldsAt(wall)[placeOf(field)]! - Number(field === FIELD.MONTH)
  },
})
