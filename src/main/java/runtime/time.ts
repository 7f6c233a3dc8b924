// java.time. Its six classes of dates and times are one `Temporal`, and differ in the parts that they have.
import type { ParsedDate } from './date-patterns.ts'
import { checkedPattern, formatMoment, fractionMillis, parseMoment, patternLetters } from './date-patterns.ts'
import { javaClass, javaEnum, objectType, stateOf } from './dispatch.ts'
import { raise, unsupported } from './errors.ts'
import type { Fields, Moment } from './moments.ts'
import {
  DAY,
  dayOfYear,
  epochOf,
  fieldsAt,
  fixedOffset,
  isValidDate,
  MILLIS_IN,
  momentAt,
  momentOf,
  monthLength,
  MONTHS_IN,
  offsetId,
  shiftedBy,
  startOf,
  systemZone,
  wallOf,
  weekday,
  WITHOUT_SUMMER,
} from './moments.ts'
import { Instance } from './values.ts'

/** Date, time of day, offset, and a point on the time line (epoch). */
const PARTS = {
  Instant: 'e',
  LocalDate: 'd',
  LocalTime: 't',
  LocalDateTime: 'dt',
  OffsetDateTime: 'dtoe',
  ZonedDateTime: 'dtoe',
}
type Kind = keyof typeof PARTS

export interface Temporal extends Moment {
  kind: Kind
}

/** A pattern, or the ISO form of a class, perhaps with a shorter form that it also accepts. */
type Formatter = ({ pattern: string } | { iso: Kind; orLess?: Kind }) & { zone?: string }

const has = (kind: Kind, part: string): boolean => PARTS[kind].includes(part)
const having = (t: Temporal, parts: string): Temporal => (has(t.kind, parts) ? t : unsupported(`this use of ${t.kind}`))
const timeOfDay = (wall: number): number => wall - startOf(wall, DAY)
export const instantAt = (time: number): Temporal => ({ kind: 'Instant', ...momentAt(time, 'Z') })

/** Drops the parts that the class lacks. */
function temporal(kind: Kind, moment: Moment): Temporal {
  const { wall, offset, zone } = moment
  if (kind === 'Instant') return instantAt(epochOf(moment))
  if (has(kind, 'o')) return { kind, wall, offset, zone: kind === 'ZonedDateTime' ? zone : offsetId(offset) }
  return {
    kind,
    wall: (has(kind, 'd') ? startOf(wall, DAY) : 0) + (has(kind, 't') ? timeOfDay(wall) : 0),
    offset: 0,
    zone: 'Z',
  }
}

const withWall = (t: Temporal, wall: number): Temporal => temporal(t.kind, momentOf(wall, t.zone, t.offset))
const inZone = (kind: Kind, t: Temporal, zone: string): Temporal =>
  temporal(kind, has(t.kind, 'e') ? momentAt(epochOf(t), zone) : momentOf(having(t, 'dt').wall, zone))
const distance = (a: Temporal, b: Temporal): number =>
  a.kind === b.kind ? epochOf(b) - epochOf(a) : unsupported(`comparing ${a.kind} and ${b.kind}`)

/** The last field is nanoseconds. */
function validWall(values: number[]): number {
  const fields = values.map((value, at) => (at === 6 ? fractionMillis(String(value).padStart(9, '0')) : value))
  return isValidDate(fields) ? wallOf(fields) : raise('DateTimeException', 'Invalid date or time')
}

function countingIn(t: Temporal, unit: string): Temporal {
  const millis = MILLIS_IN[unit] ?? Infinity
  return t.kind === 'Instant' && millis <= DAY ? t : having(t, millis < DAY ? 't' : 'd')
}

const plus = (t: Temporal, amount: bigint | number, unit: string): Temporal =>
  temporal(t.kind, shiftedBy(countingIn(t, unit), Number(amount), unit))

/** `toString` leaves out zero seconds, and a formatter the zeros at the end of a fraction. */
function isoText({ kind, wall, offset, zone }: Temporal, zeros: RegExp): string {
  const text = new Date(wall).toISOString()
  if (kind === 'Instant') return text.replace('.000', '')
  if (kind === 'LocalDate') return text.slice(0, 10)
  const local = text.slice(kind === 'LocalTime' ? 11 : 0, -1).replace(zeros, '')
  return has(kind, 'o') ? local + offsetId(offset) + (zone === offsetId(offset) ? '' : `[${zone}]`) : local
}

const LETTERS_OF = Object.entries({ d: /[yYMdDE]/, t: /[aHhkKmsS]/, o: /[XxZz]/ })

function format(formatter: Formatter, value: Temporal): string {
  const t = formatter.zone && has(value.kind, 'e') ? inZone('ZonedDateTime', value, formatter.zone) : value
  if ('iso' in formatter) {
    const kind = t.kind === formatter.orLess ? t.kind : formatter.iso
    return isoText(temporal(kind, having(t, PARTS[kind])), /\.?0{0,3}$/)
  }
  const used = patternLetters(formatter.pattern)
  for (const [part, letters] of LETTERS_OF) if (letters.test(used)) having(t, part)
  return formatMoment(formatter.pattern, t)
}

const ISO =
  /^(?:(\d{4})-(\d\d)-(\d\d))?(?:(?:^|(?!^)T)(\d\d):(\d\d)(?::(\d\d)(?:\.(\d{0,9}))?)?(Z|[+-][01]\d:[0-5]\d)?)?$/

function parseIso(kind: Kind, text: string): ParsedDate | undefined {
  const found = ISO.exec(text)
  if (!found)
    return /^[+-]|\d[tz]|\]$|[+-]\d\d(?::\d\d:\d\d)?$/.test(text) ? unsupported('this form of an ISO date') : undefined
  const [, year, , , hour, , second, fraction = '', zone] = found
  const parts = (year ? 'd' : '') + (hour ? 't' : '') + (zone ? 'oe' : '')
  if (parts !== (kind === 'Instant' && second ? 'dtoe' : PARTS[kind])) return undefined
  const fields = fieldsAt(0).map((otherwise, at) =>
    at === 6 ? fractionMillis(fraction) : Number(found[at + 1] ?? otherwise),
  )
  return { fields: fields as Fields, offset: fixedOffset(zone ?? '') }
}

function parsePattern(kind: Kind, pattern: string, text: string): ParsedDate | undefined {
  const used = patternLetters(pattern)
  if (kind !== 'LocalTime' && !/(?=.*y)(?=.*M).*d/.test(used)) return undefined
  if (kind !== 'LocalDate' && !/H|h.*a|a.*h/.test(used)) return undefined
  const parsed = parseMoment(pattern, text)
  if (parsed && parsed.fields[2] <= 31) parsed.fields[2] = Math.min(parsed.fields[2], monthLength(parsed.fields))
  return parsed
}

function parse(kind: Kind, text: string, formatter: Formatter = { iso: kind }): Temporal {
  if (formatter.zone || ('iso' in formatter && !has(formatter.iso, PARTS[kind])))
    unsupported(`reading ${kind} with this formatter`)
  const parsed =
    'iso' in formatter
      ? (parseIso(formatter.iso, text) ?? parseIso(formatter.orLess ?? formatter.iso, text))
      : parsePattern(kind, formatter.pattern, text)
  if (parsed?.fields[3] === 24) unsupported('the hour 24')
  if (!parsed || !isValidDate(parsed.fields) || (has(kind, 'e') && parsed.offset === undefined))
    raise('DateTimeParseException', `Text '${text}' could not be parsed`)
  return temporal(kind, momentOf(wallOf(parsed.fields), offsetId(parsed.offset ?? 0)))
}

type Signatures = Record<string, (...args: never[]) => unknown>

const ofFields = (kind: Kind, fields: number[], zone = 'Z'): Temporal =>
  temporal(kind, momentOf(validWall(fields), zone))

const STATICS: Partial<Record<Kind, Signatures>> = {
  Instant: {
    'ofEpochMilli(long)': (time: bigint) => instantAt(Number(time)),
    'ofEpochSecond(long)': (time: bigint) => instantAt(Number(time) * 1000),
  },
  LocalDate: {
    'of(int, int, int)': (...fields: number[]) => ofFields('LocalDate', fields),
    'ofEpochDay(long)': (day: bigint) => temporal('LocalDate', instantAt(Number(day) * DAY)),
  },
  LocalTime: { 'of(int, int, int=, int=)': (...fields: number[]) => ofFields('LocalTime', [1970, 1, 1, ...fields]) },
  LocalDateTime: {
    'of(int, int, int, int, int, int=, int=)': (...fields: number[]) => ofFields('LocalDateTime', fields),
  },
  ZonedDateTime: { 'of(LocalDateTime, ZoneId)': (t: Temporal, zone: string) => inZone('ZonedDateTime', t, zone) },
}

const UNITS = Object.keys({ ...MILLIS_IN, ...MONTHS_IN })
const titled = (unit: string): string => unit.charAt(0) + unit.slice(1).toLowerCase()

/** The methods that give another value of the same class. */
const CHANGES: Signatures = {
  'plus(long, ChronoUnit)': plus,
  'minus(long, ChronoUnit)': (t: Temporal, amount: bigint, unit: string) => plus(t, -amount, unit),
  'plus(Duration)': (t: Temporal, millis: number) => plus(t, millis, 'MILLIS'),
  'minus(Duration)': (t: Temporal, millis: number) => plus(t, -millis, 'MILLIS'),
  'truncatedTo(ChronoUnit)': (t: Temporal, unit: string) =>
    MILLIS_IN[unit]! <= DAY ? withWall(t, startOf(t.wall, MILLIS_IN[unit]!)) : unsupported(`truncating to ${unit}`),
  'withZoneSameInstant|withOffsetSameInstant(ZoneId)': (t: Temporal, zone: string) =>
    inZone(t.kind, having(t, 'o'), zone),
}
for (const unit of UNITS) {
  CHANGES[`plus${titled(unit)}(long)`] = (t: Temporal, amount: bigint) => plus(t, amount, unit)
  CHANGES[`minus${titled(unit)}(long)`] = (t: Temporal, amount: bigint) => plus(t, -amount, unit)
}

const temporals = objectType<Temporal>('Temporal')

for (const [at, name] of ['Year', 'Month', 'DayOfMonth', 'Hour', 'Minute', 'Second', 'Nano'].entries()) {
  const fieldsOf = (t: Temporal): number[] =>
    fieldsAt(having(t, at < 3 ? 'd' : 't').wall).with(6, (timeOfDay(t.wall) % 1000) * 1e6)
  temporals.java({ [`get${name === 'Month' ? 'MonthValue' : name}(): int`]: (t: Temporal) => fieldsOf(t)[at] })
  CHANGES[`with${name}(int)`] = (t: Temporal, value: number) => {
    const fields = fieldsOf(t).with(at, value)
    return withWall(t, validWall(at < 2 ? fields.with(2, Math.min(fields[2]!, monthLength(fields))) : fields))
  }
}

const giving = (result: string, table: Signatures): object =>
  Object.fromEntries(Object.entries(table).map(([signature, body]) => [`${signature}: ${result}`, body]))

for (const kind of Object.keys(PARTS) as Kind[]) {
  objectType<Temporal>(kind).java(giving(kind, CHANGES))
  temporals.java({ [`to${kind}(): ${kind}`]: (t: Temporal) => temporal(kind, having(t, PARTS[kind])) })
  const statics = giving(kind, {
    'now(ZoneId=)': (zone?: string) => temporal(kind, momentAt(Date.now(), zone)),
    'parse(CharSequence, DateTimeFormatter=)': (text: string, formatter?: Formatter) => parse(kind, text, formatter),
    'ofInstant(Instant, ZoneId)': (t: Temporal, zone: string) => inZone(kind, t, zone),
    ...STATICS[kind],
  })
  javaClass(`java.time.${kind}`, statics)
}

const DAYS = ['MONDAY', 'TUESDAY', 'WEDNESDAY', 'THURSDAY', 'FRIDAY', 'SATURDAY', 'SUNDAY']
const toText = (t: Temporal): string => isoText(t, /(?::00)?\.000$/)
const seconds = (millis: number): bigint => BigInt(Math.floor(millis / 1000))

temporals.java({
  'toString(): String': toText,
  'format(DateTimeFormatter): String': (t, formatter: Formatter) => format(formatter, t),
  'equals(Temporal): boolean': (a, b: Temporal) => a.kind === b.kind && toText(a) === toText(b),
  'isBefore(Temporal): boolean': (a, b: Temporal) => distance(a, b) > 0,
  'isAfter(Temporal): boolean': (a, b: Temporal) => distance(a, b) < 0,
  'isEqual(Temporal): boolean': (a, b: Temporal) => distance(a, b) === 0,
  'getDayOfWeek(): DayOfWeek': (t) => DAYS.at(weekday(having(t, 'd').wall) - 1),
  'getDayOfYear(): int': (t) => dayOfYear(having(t, 'd').wall),
  'lengthOfMonth(): int': (t) => monthLength(fieldsAt(having(t, 'd').wall)),
  'toEpochMilli(): long': (t) => BigInt(epochOf(having(t, 'e'))),
  'toEpochSecond|getEpochSecond(): long': (t) => seconds(epochOf(having(t, 'e'))),
  'toEpochSecond(ZoneOffset): long': (t, zone: string) => seconds(inZone('Instant', t, zone).wall),
  'toInstant(ZoneOffset): Instant': (t, zone: string) => inZone('Instant', t, zone),
  'atZone(ZoneId): ZonedDateTime': (t, zone: string) => inZone('ZonedDateTime', t, zone),
  'atOffset(ZoneOffset): OffsetDateTime': (t, zone: string) => inZone('OffsetDateTime', t, zone),
})
temporals.groovy({ 'format(String): String': (t, pattern) => format({ pattern }, t) })
objectType<Temporal>('LocalDate').java({
  'toEpochDay(): long': ({ wall }) => BigInt(wall / DAY),
  'atStartOfDay(): LocalDateTime': (t) => temporal('LocalDateTime', t),
  'atStartOfDay(ZoneId): ZonedDateTime': ({ wall }, zone: string) => temporal('ZonedDateTime', momentOf(wall, zone)),
  'atTime(int, int, int=, int=): LocalDateTime': ({ wall }, ...time) =>
    ofFields('LocalDateTime', [...fieldsAt(wall).slice(0, 3), ...(time as number[])]),
})

javaEnum('java.time.DayOfWeek', DAYS)
objectType<string>('DayOfWeek').java({
  'toString(): String': (day) => day,
  'getValue(): int': (day) => DAYS.indexOf(day) + 1,
})
javaEnum('java.time.temporal.ChronoUnit', UNITS)
objectType<string>('ChronoUnit').java({
  'between(Temporal, Temporal): long': (unit, a: Temporal, b: Temporal) => {
    const millis = MILLIS_IN[unit] ?? unsupported(`counting ${unit}`)
    const clockChange = millis < DAY ? 0 : momentAt(epochOf(b), a.zone).offset - a.offset
    return BigInt(Math.trunc((distance(countingIn(a, unit), b) + clockChange) / millis))
  },
})

const DURATION =
  /^([+-]?)P(?=.)(?:([+-]?\d+)D)?(?:T(?=.)(?:([+-]?\d+)H)?(?:([+-]?\d+)M)?(?:([+-]?\d+)(?:[.,](\d{0,9}))?S)?)?$/i

function parseDuration(text: string): number {
  const [, sign, d = 0, h = 0, m = 0, s = '0', fraction = ''] =
    DURATION.exec(text) ?? raise('DateTimeParseException', 'Text cannot be parsed to a Duration')
  const whole = ((Number(d) * 24 + Number(h)) * 60 + Number(m)) * 60 + Number(s)
  return (sign === '-' ? -1 : 1) * (whole * 1000 + (s.startsWith('-') ? -1 : 1) * fractionMillis(fraction))
}

const durations = objectType<number>('Duration')
const DURATIONS: Signatures = {
  'parse(CharSequence)': parseDuration,
  'between(Temporal, Temporal)': (a: Temporal, b: Temporal) => distance(countingIn(a, 'MILLIS'), b),
}
for (const [unit, size] of Object.entries(MILLIS_IN).filter(([, size]) => size <= DAY)) {
  DURATIONS[`of${titled(unit)}(long)`] = (amount: bigint) => Number(amount) * size
  durations.java({
    [`to${titled(unit)}(): long`]: (millis: number) => (size === 1 ? BigInt(millis) : seconds(millis) / seconds(size)),
  })
}
durations.java({ 'getSeconds(): long': seconds, 'equals(Object?): boolean': (a, b) => a === stateOf(b, 'Duration') })
javaClass('java.time.Duration', giving('Duration', DURATIONS))

function zoneId(written: string): string {
  if (WITHOUT_SUMMER.has(written)) unsupported(`the time zone ${written}`)
  const { offset } = momentAt(0, written)
  const prefix = /^(UTC|GMT|)[+-]/.exec(written)?.[1]
  return prefix === undefined ? written : prefix + (prefix && !offset ? '' : offsetId(offset))
}

objectType<string>('ZoneId').java({ 'getId|toString(): String': (zone) => zone })
objectType<string>('ZoneOffset')
javaClass('java.time.ZoneId', { 'of(String): ZoneId': zoneId, 'systemDefault(): ZoneId': systemZone })
javaClass(
  'java.time.ZoneOffset',
  {
    'of(String): ZoneOffset': (id) =>
      /^[Z+-]/.test(id) ? zoneId(id) : raise('DateTimeException', `Invalid ID for ZoneOffset: ${id}`),
    'ofHours(int): ZoneOffset': (hours) => zoneId(hours < 0 ? String(hours) : `+${hours}`),
  },
  { UTC: new Instance('ZoneOffset', 'Z') },
)

const iso = (kind: Kind, orLess?: Kind): Instance => new Instance('DateTimeFormatter', { iso: kind, orLess })

javaClass(
  'java.time.format.DateTimeFormatter',
  { 'ofPattern(String, Locale=): DateTimeFormatter': (pattern) => ({ pattern: checkedPattern(pattern) }) },
  {
    ISO_INSTANT: iso('Instant'),
    ISO_LOCAL_DATE: iso('LocalDate'),
    ISO_LOCAL_TIME: iso('LocalTime'),
    ISO_LOCAL_DATE_TIME: iso('LocalDateTime'),
    ISO_OFFSET_DATE_TIME: iso('OffsetDateTime'),
    ISO_ZONED_DATE_TIME: iso('ZonedDateTime'),
    ISO_DATE_TIME: iso('ZonedDateTime', 'LocalDateTime'),
  },
)
objectType<Formatter>('DateTimeFormatter').java({
  'format(Temporal): String': format,
  'withZone(ZoneId): DateTimeFormatter': (formatter, zone: string) => ({ ...formatter, zone }),
})
