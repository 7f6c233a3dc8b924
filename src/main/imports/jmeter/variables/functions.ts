import { parseDateFormat } from '../../../../shared/task/expressions/date-format.ts'
import { wordOf } from '../../common/template-parts.ts'

/** Translates JMeter functions, such as `${__Random(1,10)}`, to task variables. */

/** A fixed text, or a variable of the task without its braces. */
export type FunctionValue = { text: string } | { variable: string }

/** Where a function is used. */
export interface FunctionContext {
  plan: string
  group: string
  sampler: string
  /** The variable with the number of the virtual user, from 1. */
  userNumber: () => string
}

const LETTERS = 'abcdefghijklmnopqrstuvwxyz'
const TIME_FORMATS: Readonly<Record<string, string>> = { YMD: 'yyyyMMdd', HMS: 'HHmmss', YMDHMS: 'yyyyMMdd-HHmmss' }
/** An ISO 8601 duration: `P2D`, `-PT1H30M`. */
const SHIFT = /^([+-]?)P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)S)?)?$/i

/**
 * Null if a task has no equivalent.
 * @param given the arguments; null for one whose value is only known during the run.
 */
export function functionValue(
  name: string,
  given: readonly (string | null)[],
  at: FunctionContext,
): FunctionValue | null {
  const [first = '', second = '', third = '', fourth = ''] = given.map((one) => one ?? undefined)
  if (given.includes(null)) return null
  // A task has the names of months and days only in English.
  const hasLocale = name === 'RandomDate' || (name === 'timeShift' && given.length === 5)
  if (hasLocale && !/^\s*(?:en|$)/.test(fourth) && /MMM|E/.test(first)) return null
  switch (name) {
    case 'Random':
      return isTaskInteger(first) && isTaskInteger(second) && Number(first) <= Number(second)
        ? { variable: `int ${Number(first)} ${Number(second)}` }
        : null
    case 'RandomString':
      return isTaskInteger(first) && Number(first) > 0 ? { variable: randomText(Number(first), second) } : null
    case 'chooseRandom':
      return pick(given.slice(0, -1) as string[])
    case 'UUID':
      return { variable: 'uuid' }
    case 'time':
      return timeOf(first)
    case 'timeShift':
      return shifted(first.trim(), second.trim(), third.trim())
    case 'RandomDate':
      return randomDate(first || 'yyyy-MM-dd', second, third)
    case 'threadNum':
      return { variable: at.userNumber() }
    // JMeter computes how many users a throughput timer needs. The import uses the upper limit, the third argument.
    case 'tstFeedback':
      return { text: third }
    case 'threadGroupName':
      return { text: at.group }
    case 'samplerName':
      return { text: at.sampler }
    case 'TestPlanName':
      return { text: at.plan }
    case 'setProperty':
    case 'log':
    case 'logn':
      return { text: '' }
    case 'base64Encode':
      return { text: Buffer.from(first, 'utf8').toString('base64') }
    case 'urlencode':
      return { text: encodeURIComponent(first.toWellFormed()) }
    case 'changeCase':
      return { text: /^LOWER/i.test(second) ? first.toLowerCase() : first.toUpperCase() }
    case 'intSum':
    case 'longSum':
      return {
        text: String(given.filter((one) => isTaskInteger(one ?? '')).reduce((sum, one) => sum + Number(one), 0)),
      }
    case 'env':
      return /^\w+$/.test(first) && fourth === '' ? { variable: `env.${first}` } : null
  }
  return null
}

/** Reads `__digest(algorithm,text,salt,upper,name)` and the plugins' `__MD5(text,name)`. Null for anything else. */
export function digestOf(
  call: string,
  given: readonly string[],
  fixed: (text: string) => string | null,
): { name: string; text: string } | null {
  if (call !== 'digest' && call !== 'MD5') return null
  const [algorithm = '', text = '', salt = '', upper = ''] = call === 'MD5' ? ['MD5', given[0]] : given
  const name = fixed(algorithm)?.toLowerCase().replace('-', '') ?? ''
  const isUpper = fixed(upper)?.toLowerCase() === 'true'
  return /^(?:md5|sha(?:1|256|384|512))$/.test(name)
    ? { name: isUpper ? `${name}-upper` : name, text: text + salt }
    : null
}

/** @param characters the characters to choose from; empty for letters and digits. */
function randomText(length: number, characters: string): string {
  if (characters === '') return `string ${length}`
  if ([...characters].toSorted().join('') === '0123456789') return `digits ${length}`
  const ranges = characters
    .replace(LETTERS, 'a-z')
    .replace(LETTERS.toUpperCase(), 'A-Z')
    .replace(/0123456789|1234567890/, '0-9')
  const word = wordOf(ranges)
  return word === null || /^(?:a-z|A-Z|0-9){3}$/.test(ranges) ? `string ${length}` : `string ${length} ${word}`
}

/** Whether a text is a whole number that a task holds exactly. */
export function isTaskInteger(text: string): boolean {
  return /^-?\d{1,15}$/.test(text)
}

/** One of several values at random. */
export function pick(values: readonly string[]): FunctionValue | null {
  const words = values.map(wordOf)
  return words.length === 0 || words.includes(null) ? null : { variable: `pick ${words.join(' ')}` }
}

/** Without a format, milliseconds since 1970; `/1000` for seconds. */
function timeOf(format: string): FunctionValue | null {
  if (format === '') return { variable: 'now' }
  if (format === '/1000') return { variable: 'now s' }
  return dateOf(TIME_FORMATS[format] ?? format, '')
}

/** JMeter ignores a date or a shift that it cannot read. */
function shifted(pattern: string, date: string, written: string): FunctionValue | null {
  const shift = /^[+-]?P/i.test(written) ? written.replace(/^(PT?)-(\d+[DHMS])$/i, '-$1$2') : ''
  return meansNow(date, pattern) ? dateOf(pattern, shift) : fixedDate(pattern, date, shift)
}

function meansNow(date: string, pattern: string): boolean {
  return date === '' || (!/\d/.test(date) && /^$|[ydHms]/.test(pattern))
}

/** `__timeShift` from now by a random number of days, as a date without a time. @param shift as it is written. */
export function randomShift([pattern, date]: readonly (string | null)[], shift = ''): FunctionValue | null {
  const [, sign, min, max] = /^(-?)P\$\{__Random\((\d+),\s*(\d+),?\)\}D$/.exec(shift.trim()) ?? []
  if (!pattern || typeof date !== 'string' || !meansNow(date, pattern) || !(Number(min) <= Number(max))) return null
  if (!/^[yMd./-]+$/.test(pattern) || !parseDateFormat(pattern).ok) return null
  return { variable: `date ${sign === '-' ? `-${max}d -${min}d` : `+${min}d +${max}d`} ${pattern}` }
}

/** @param shift as `P2D` or `-PT1H30M`. */
function dateOf(pattern: string, shift: string): FunctionValue | null {
  const [, sign = '', days, hours, minutes, seconds] = SHIFT.exec(shift) ?? []
  const distance = [days && `${days}d`, hours && `${hours}h`, minutes && `${minutes}m`, seconds && `${seconds}s`]
    .filter(Boolean)
    .join('')
  if (shift !== '' && distance === '') return null
  const moved = distance === '' ? '' : `${sign || '+'}${distance} `
  const format = pattern === '' ? 'ms' : inUtc(pattern)
  if (!parseDateFormat(format).ok || format.includes('"')) return null
  return { variable: `date ${moved}${/\s/.test(format) ? `"${format}"` : format}` }
}

/** Shifts a date that is written in the plan. */
function fixedDate(pattern: string, date: string, shift: string): FunctionValue | null {
  const at = timeIn(date, pattern)
  const format = parseDateFormat(inUtc(pattern))
  const [, sign, days = 0, hours = 0, minutes = 0, seconds = 0] = SHIFT.exec(shift) ?? []
  if (!format.ok || at === null || (shift !== '' && sign === undefined)) return null
  const distance = (((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000
  return { text: format.format(at + (sign === '-' ? -distance : distance)) }
}

/** A random date between two dates, written as days from today. A missing date means today. */
function randomDate(pattern: string, first: string, last: string): FunctionValue | null {
  const times = [first, last].map((date) => (date === '' ? Date.now() : timeIn(date, pattern)))
  if (times.includes(null) || !parseDateFormat(pattern).ok || pattern.includes('"')) return null
  const [from, to] = times.map((time) => Math.round((time! - Date.now()) / 86_400_000)) as [number, number]
  const distances = [from, to].map((days) => `${days < 0 ? '-' : '+'}${Math.abs(days)}d`).join(' ')
  return from > to ? null : { variable: `date ${distances} ${/\s/.test(pattern) ? `"${pattern}"` : pattern}` }
}

/** Reads a date; null if it does not have the fields of the pattern. */
function timeIn(date: string, pattern: string): number | null {
  const fields: string[] = pattern.match(/yyyy|MM|dd|HH|mm|ss/g) ?? []
  const numbers = date.match(/\d+/g) ?? []
  const read = (field: string, otherwise: number): number => Number(numbers[fields.indexOf(field)] ?? otherwise)
  return fields.length === numbers.length
    ? Date.UTC(read('yyyy', 1970), read('MM', 1) - 1, read('dd', 1), read('HH', 0), read('mm', 0), read('ss', 0))
    : null
}

/** Task dates are always in UTC, so time zone fields in the pattern become literal text. */
function inUtc(pattern: string): string {
  return pattern
    .split(/('[^']*')/)
    .map((piece, i) =>
      i % 2 === 1
        ? piece
        : piece
            .replace(/[uY]{4}/g, 'yyyy')
            .replace(/S+/g, 'SSS')
            .replace(/Z+/g, "'+0000'")
            .replace(/X+/g, "'Z'"),
    )
    .join('')
}
