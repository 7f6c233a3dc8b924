// The calendar behind Date and java.time, to the millisecond. Temporal supplies the rules of named zones. The
// arithmetic stays on numbers, because scripts do it for each request, and Temporal takes two to five times as long.
import { cached } from '../../../shared/cached.ts'
import { unsupported } from './errors.ts'

export interface Moment {
  /** What a clock in the zone shows, as milliseconds since 1970. */
  wall: number
  /** Milliseconds ahead of UTC. */
  offset: number
  zone: string
}

export const DAY = 86_400_000
export const MILLIS_IN: Record<string, number> = {
  MILLIS: 1,
  SECONDS: 1000,
  MINUTES: 60_000,
  HOURS: 3_600_000,
  DAYS: DAY,
  WEEKS: 7 * DAY,
}
export const MONTHS_IN: Record<string, number> = { MONTHS: 1, YEARS: 12 }

/** Outside these, Java's classes have other calendars, zones and notations. */
const FIRST = Date.UTC(1900, 0)
const END = Date.UTC(10_000, 0)

const checked = (time: number): number =>
  time >= FIRST && time < END ? time : unsupported('a date outside 1900 to 9999')

let ownZone: string | undefined
export const systemZone = (): string => (ownZone ??= new Intl.DateTimeFormat().resolvedOptions().timeZone)

export function fixedOffset(zone: string): number | undefined {
  const found = /^(?:Z|UTC|GMT|(?:UTC|GMT)?([+-])([01]?\d)(?::?([0-5]\d)(?::(\d\d))?)?)$/.exec(zone)
  if (!found) return undefined
  const [, sign, hours = 0, minutes = 0, seconds = 0] = found
  return ((sign === '-' ? -1000 : 1000) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds))) | 0
}

export function offsetText(offset: number): string {
  if (offset % 60_000 !== 0) unsupported('an offset with seconds')
  return (offset < 0 ? '-' : '+') + new Date(Math.abs(offset)).toISOString().slice(11, 16)
}

export const offsetId = (offset: number): string => (offset === 0 ? 'Z' : offsetText(offset))

/** Of the short names of `TimeZone`, which `ZoneId` does not know. */
export const WITHOUT_SUMMER: ReadonlyMap<string, string> = new Map(
  Object.entries({ EST: '-05', MST: '-07', HST: '-10' }),
)

const rulesOf = cached((zone): ((time: number) => number) => {
  const fixed = fixedOffset(WITHOUT_SUMMER.get(zone) ?? zone)
  if (fixed !== undefined) return () => fixed
  if (zone === systemZone()) return (time) => (new Date(time).getTimezoneOffset() * -60_000) | 0
  const at = (time: number): Temporal.ZonedDateTime => new Temporal.ZonedDateTime(BigInt(time) * 1_000_000n, zone)
  try {
    // Unlike Temporal, Java knows a zone only in its exact spelling, and reads short names in its own way.
    if (at(0).timeZoneId === zone && /^(?:[CEW]ET|[CEMP]ST\d[CEMP]DT)$|\//.test(zone))
      return (time) => at(time).offsetNanoseconds / 1e6
  } catch {
    // Reported below.
  }
  return unsupported(`the time zone ${zone}`)
})

export function momentAt(time: number, zone: string = systemZone()): Moment {
  const offset = rulesOf(zone)(checked(time))
  return { wall: time + offset, offset, zone }
}

export const epochOf = ({ wall, offset }: Moment): number => wall - offset

/** Of an hour that occurs twice, java.time takes the first or keeps its offset, while Date takes the `later`. */
export function momentOf(wall: number, zone: string, prefer?: number | 'later'): Moment {
  const offsetAt = rulesOf(zone)
  const around = [offsetAt(checked(wall) - DAY), offsetAt(wall + DAY)]
  const valid = around.filter((offset) => offsetAt(wall - offset) === offset)
  const offset = valid.find((other) => other === prefer) ?? valid.at(prefer === 'later' ? -1 : 0) ?? around[0]!
  return momentAt(wall - offset, zone)
}

export type Fields = [
  year: number,
  month: number,
  day: number,
  hour: number,
  minute: number,
  second: number,
  milli: number,
]

export function fieldsAt(wall: number): Fields {
  const d = new Date(wall)
  return [
    d.getUTCFullYear(),
    d.getUTCMonth() + 1,
    d.getUTCDate(),
    d.getUTCHours(),
    d.getUTCMinutes(),
    d.getUTCSeconds(),
    d.getUTCMilliseconds(),
  ]
}

/** A field that is too large carries over. */
export const wallOf = ([year = 0, month = 1, ...rest]: number[]): number =>
  checked(year < 100 ? NaN : Date.UTC(year, month - 1, ...rest))
export const isValidDate = (fields: number[]): boolean =>
  fieldsAt(wallOf(fields)).every((value, at) => value === (fields[at] ?? 0))
export const monthLength = ([year = 0, month]: number[]): number => new Date(Date.UTC(year, month, 0)).getUTCDate()
export const startOf = (wall: number, unit: number): number => Math.floor(wall / unit) * unit
export const dayOfYear = (wall: number): number => Math.floor((wall - wallOf([fieldsAt(wall)[0]])) / DAY) + 1
/** Sunday is 0. */
export const weekday = (wall: number): number => new Date(wall).getUTCDay()

/** Units of a day and more keep the time of day. A day that the new month lacks becomes its last. */
export function shiftedBy(moment: Moment, amount: number, unit: string): Moment {
  const { wall, zone, offset } = moment
  const millis = MILLIS_IN[unit]
  if (millis)
    return millis < DAY
      ? momentAt(epochOf(moment) + amount * millis, zone)
      : momentOf(wall + amount * millis, zone, offset)
  const fields = fieldsAt(wall)
  fields[1] += amount * MONTHS_IN[unit]!
  fields[2] = Math.min(fields[2], monthLength(fields))
  return momentOf(wallOf(fields), zone, offset)
}
