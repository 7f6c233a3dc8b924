// The patterns of SimpleDateFormat (`old`) and DateTimeFormatter. Scripts have them in English.
import { cached } from '../../../shared/cached.ts'
import { unsupported } from './errors.ts'
import type { Fields, Moment } from './moments.ts'
import { DAY, dayOfYear, fieldsAt, fixedOffset, offsetText, weekday } from './moments.ts'

const MONTHS = 'January February March April May June July August September October November December'.split(' ')
const WEEKDAYS = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ')
/** The letters of `Fields`. */
const LETTERS = 'yMdHmsS'

/** Literal text, or a letter that is written `count` times. */
type Token = string | { letter: string; count: number }

const tokenizer = (known: RegExp, old: boolean): ((pattern: string) => Token[]) =>
  cached((pattern) =>
    Array.from(pattern.matchAll(/''|'((?:[^']|'')+)'|([a-zA-Z])\2*|./gs), ([all, quoted, letter]): Token => {
      if (quoted || all === "''") return (quoted ?? all).replaceAll("''", "'")
      if (!known.test(all)) unsupported(`${all} in a date pattern`)
      return letter ? { letter: letter === 'u' && !old ? 'y' : letter, count: all.length } : all
    }),
  )

const oldTokens = tokenizer(/^(?:[yYMdDEuaHhkKmsSZ]+|[Xz]{1,3}|[^a-zA-Z'])$/, true)
const newTokens = tokenizer(/^(?:[yYuME]{1,4}|[dHhkKms]{1,2}|a|S{1,9}|[DXxZz]{1,3}|[^a-zA-Z'[\]{}#])$/, false)

/** Throws for a letter that we lack. */
export function checkedPattern(pattern: string, old = false): string {
  ;(old ? oldTokens : newTokens)(pattern)
  return pattern
}

/** The languages whose names Node and Java have alike. */
const LANGUAGES = /^(?:de|es|fr|it|ja|ko|pl|pt|ru|sv|tr|zh)(?:_(?:BR|CN|DE|ES|FR|IT|JP|KR|PL|RU|SE|TR))?$/

/** The months or the days of the week, for a token such as `MMM`. An empty locale is English. */
function namesOf(letter: string, count: number, locale: string): string[] {
  if (locale !== '') return localNames(`${locale} ${letter} ${count > 3 ? 'long' : 'short'}`)
  return (letter === 'E' ? WEEKDAYS : MONTHS).map((name) => (count > 3 ? name : name.slice(0, 3)))
}

const localNames = cached((key) => {
  const [locale = '', letter, width] = key.split(' ') as [string, string, 'long' | 'short']
  if (!LANGUAGES.test(locale)) unsupported(`the locale ${locale}`)
  const formatOf = (options: Intl.DateTimeFormatOptions): Intl.DateTimeFormat =>
    new Intl.DateTimeFormat(locale.replace('_', '-'), { ...options, timeZone: 'UTC' })
  const type = letter === 'E' ? 'weekday' : 'month'
  return (letter === 'E' ? WEEKDAYS : MONTHS).map((_, at) => {
    // This year begins on a Sunday. A name can have another form within a date than alone.
    const time = letter === 'E' ? Date.UTC(2023, 0, 1 + at) : Date.UTC(2023, at)
    const parts = formatOf({ [type]: width, day: 'numeric', ...(letter === 'E' && { month: 'long' }) }).formatToParts(
      time,
    )
    const name = parts.find((part) => part.type === type)!.value
    return /^\d+$/.test(name) ? formatOf({ month: width }).format(time) : name
  })
})

export const patternLetters = (pattern: string): string =>
  newTokens(pattern)
    .map((token) => (typeof token === 'string' ? '' : token.letter))
    .join('')

const NUMBERS: Record<string, (fields: Fields, wall: number) => number> = {
  // The year of the week, which begins on Sunday.
  Y: (_, wall) => fieldsAt(wall + (6 - weekday(wall)) * DAY)[0],
  D: (_, wall) => dayOfYear(wall),
  u: (_, wall) => weekday(wall) || 7,
  h: (fields) => fields[3] % 12 || 12,
  k: (fields) => fields[3] || 24,
  K: (fields) => fields[3] % 12,
}

/** English abbreviates the zones of the United States alike in Java and in JavaScript. */
const OF_USA =
  /^(?:America\/(?:New_York|Chicago|Denver|Los_Angeles|Phoenix|Anchorage)|US\/(?:Eastern|Central|Mountain|Pacific))$/
const zoneNames = cached((timeZone) => new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'short' }))

function zoneText({ zone, offset, wall }: Moment, letter: string, count: number, old: boolean): string {
  if (letter === 'z' && OF_USA.test(zone))
    return zoneNames(zone)
      .formatToParts(wall - offset)
      .at(-1)!.value
  if (letter === 'z')
    return /^(?:Z|UTC|GMT|[EMH]ST)$/.test(zone) ? zone : unsupported(`the short name of the time zone ${zone}`)
  if (letter === 'X' && offset === 0) return 'Z'
  const text = offsetText(offset)
  if (letter === 'Z' || count === 2) return text.replace(':', '')
  return count === 3 ? text : text.replace(old ? /:.*/ : /:(?:00)?/, '')
}

export function formatMoment(pattern: string, moment: Moment, old = false, locale = ''): string {
  const fields = fieldsAt(moment.wall)
  const textOf = (token: Token): string => {
    if (typeof token === 'string') return token
    const { letter, count } = token
    if (letter === 'E') return namesOf(letter, count, locale)[weekday(moment.wall)]!
    if (letter === 'M' && count > 2) return namesOf(letter, count, locale)[fields[1] - 1]!
    if (locale !== '' && 'aY'.includes(letter)) unsupported(`${letter} in a date of the locale ${locale}`)
    if (letter === 'a') return fields[3] < 12 ? 'AM' : 'PM'
    if ('XxZz'.includes(letter)) return zoneText(moment, letter, count, old)
    const digits = String(NUMBERS[letter]?.(fields, moment.wall) ?? fields[LETTERS.indexOf(letter)])
    if (letter === 'S' && !old) return digits.padStart(3, '0').padEnd(count, '0').slice(0, count)
    return 'yY'.includes(letter) && count === 2 ? digits.slice(2) : digits.padStart(count, '0')
  }
  return (old ? oldTokens : newTokens)(pattern).map(textOf).join('')
}

export interface ParsedDate {
  /** Not checked for their ranges. Those that the pattern lacks are from 1970-01-01T00:00. */
  fields: Fields
  offset?: number | undefined
}

export function fractionMillis(digits: string): number {
  return Number(digits.slice(3))
    ? unsupported('a time finer than milliseconds')
    : Number(digits.padEnd(3, '0').slice(0, 3))
}

function formOf(token: Token, next: Token | undefined, old: boolean, locale: string): string {
  if (typeof token === 'string') return RegExp.escape(token)
  const { letter, count } = token
  if (letter === 'E' ? old : letter === 'M' && count > 2)
    return namesOf(letter, count, locale)
      .map((text) => RegExp.escape(text))
      .join('|')
  if (letter === 'a') return '[AP]M'
  if (letter === 'Z') return '[+-]\\d{4}'
  if (letter === 'z' && old) return '(?:UTC|GMT)(?![+-])'
  if (letter === 'X') return `Z|[+-]\\d\\d${[old ? '' : '(?:\\d\\d)?', '\\d\\d', ':\\d\\d'][count - 1]}`
  if (!`${LETTERS}h`.includes(letter) || (old && letter === 'y' && count < 3))
    unsupported(`reading ${letter.repeat(count)} in a date`)
  return (old ? typeof next === 'object' : count > 1 || letter === 'S') ? `\\d{${count}}` : '\\d+'
}

const readers = [false, true].map((old) =>
  cached((key) => {
    const [locale = '', pattern = ''] = key.split(/ (.*)/s)
    const tokens = (old ? oldTokens : newTokens)(pattern)
    const forms = tokens.map((token, at) => `(${formOf(token, tokens[at + 1], old, locale)})`)
    return { tokens, regex: new RegExp(`^${forms.join('')}${old ? '' : '$'}`) }
  }),
)

/** Undefined if the text does not fit the pattern. */
export function parseMoment(pattern: string, text: string, old = false, locale = ''): ParsedDate | undefined {
  const { tokens, regex } = readers[Number(old)]!(`${locale} ${pattern}`)
  const found = regex.exec(text)
  if (!found) return undefined
  const parts = Object.fromEntries(
    tokens.map((token, at) => [typeof token === 'string' ? '' : token.letter, found[at + 1]]),
  )
  const fields = fieldsAt(0).map((otherwise, at) => Number(parts[LETTERS[at]!] ?? otherwise)) as Fields
  const { y, M, d, E, h, a, S, X, Z, z } = parts
  if ((a && !h) || (E && !d) || (!old && Number(h) > 12)) unsupported(`reading this date as ${pattern}`)
  if (y?.length === 2 && !old) fields[0] += 2000
  if (Number.isNaN(fields[1])) fields[1] = ([3, 4].flatMap((count) => namesOf('M', count, locale)).indexOf(M!) % 12) + 1
  if (h) fields[3] = (h === '12' ? 0 : Number(h)) + (a === 'PM' ? 12 : 0)
  if (S && !old) fields[6] = fractionMillis(S)
  const zone = X ?? Z ?? z
  return { fields, offset: zone ? (fixedOffset(zone) ?? unsupported(`the offset ${zone}`)) : undefined }
}
