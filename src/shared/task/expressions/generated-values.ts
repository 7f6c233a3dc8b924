import { msg } from '../../messages/en/task.ts'
import type { Text } from '../../messages/message.ts'
import { parseDuration } from '../../duration.ts'
import { nearest, show } from '../../suggest.ts'
import { parseDateFormat } from './date-format.ts'

/** Variables whose values are generated in each iteration. */
export type Generated =
  | { kind: 'seq' | 'uuid' }
  /** With `digits`, numbers are padded with leading zeros to that length. */
  | { kind: 'int'; from: number; to: number; digits?: number }
  /** `texts`: the values that are texts only because they are written in quotes. */
  | { kind: 'pick'; values: string[]; texts?: string[] }
  | { kind: 'digits'; length: number }
  /** Without `characters`: letters and digits. */
  | { kind: 'string'; length: number; characters?: string }
  | Words
  | { kind: 'now'; format: 'ms' | 's' | 'iso' }
  /** A time between two offsets from now, in ms. If they differ, it is random, in whole steps of `stepMs`. */
  | { kind: 'date'; fromMs: number; toMs: number; stepMs: number; format: string }

/** A prompt for a language model, with a number of words in a range. */
export interface Words {
  kind: 'words'
  from: number
  to: number
  /** The text is always the same. */
  shared?: true
}

/** Whether a variable always gives a number. With leading zeros it is a text. */
export function isNumeric(variable: { kind: string; digits?: number; format?: string }): boolean {
  const { kind, digits, format } = variable
  if (kind === 'now' || kind === 'date') return format === 'ms' || format === 's'
  return kind === 'seq' || (kind === 'int' && digits === undefined)
}

export type ParsedGenerated = { ok: true; part: Generated } | Refusal

interface Refusal {
  ok: false
  message: Text
  hint: Text
}

/** One example of each generated variable, for suggestions. */
export const GENERATED_EXAMPLES: string[] = [
  'uuid',
  'seq',
  'now',
  'int 1 5',
  'pick red green',
  'string 8',
  'digits 6',
  'date +1d yyyy-MM-dd',
  'words 500',
]

/** The example of the generated variable whose name is most similar to `word`; null if none is similar. */
export function exampleOf(word: string): string | null {
  const names = GENERATED_EXAMPLES.map((example) => example.split(' ', 1)[0]!)
  const near = nearest(word, names)
  return near === null ? null : GENERATED_EXAMPLES[names.indexOf(near)]!
}

const MAX_CHARACTERS = 10_000
const MAX_WORDS = 200_000
const DAY_MS = 86_400_000
const FARTHEST_MS = 365_250 * DAY_MS
const STEPS_MS = [DAY_MS, 3_600_000, 60_000, 1000]
/** A word ends at a space outside of quotes. */
const WORDS = /(?:[^\s'"]|'[^']*'|"[^"]*")+/g

/** Splits `pick red "dark blue"` into words. */
export function wordsOf(text: string): string[] {
  return text.match(WORDS) ?? []
}

/** A word without the quotes around it. */
export function unquoted(word: string): string {
  return /^(?:'([^']*)'|"([^"]*)")$/.exec(word)?.slice(1).join('') ?? word
}

/** Returns null if the first word is not the name of a generated variable. */
export function parseGenerated([name, ...rest]: readonly string[]): ParsedGenerated | null {
  switch (name) {
    case 'uuid':
    case 'seq':
      return rest.length === 0
        ? accept({ kind: name })
        : refuse(
            msg('variable.nothingAfter', { variable: `{{${name}}}` }),
            msg('hint.writePlain', { text: `{{${name}}}` }),
          )
    case 'int':
      return parseInteger(rest)
    case 'pick':
      return rest.length > 0
        ? accept({ kind: 'pick', values: rest })
        : refuse(msg('variable.pickEmpty'), msg('variable.pickExample'))
    case 'string':
    case 'digits':
      return parseRandomText(name, rest)
    case 'words':
      return parseWords(rest)
    case 'now':
      return parseNow(rest)
    case 'date':
      return parseDate(rest)
    default:
      return null
  }
}

function parseInteger(bounds: string[]): ParsedGenerated {
  const [from, to] = bounds.map((bound) => (/^-?\d{1,15}$/.test(bound) ? Number(bound) : NaN))
  if (bounds.length !== 2 || from === undefined || to === undefined || Number.isNaN(from + to))
    return refuse(msg('variable.intNumbers'), msg('variable.intExample'))
  const [first = ''] = bounds
  return from <= to
    ? accept({ kind: 'int', from, to, ...(/^0\d/.test(first) ? { digits: first.length } : {}) })
    : refuse(
        msg('variable.intReversed', { variable: `{{int ${from} ${to}}}` }),
        msg('hint.writePlain', { text: `{{int ${to} ${from}}}` }),
      )
}

function parseRandomText(kind: 'string' | 'digits', rest: string[]): ParsedGenerated {
  const [written = '', given, ...others] = rest
  const length = others.length === 0 && /^\d{1,9}$/.test(written) ? Number(written) : 0
  const isPlain = given === undefined
  if (length >= 1 && length <= MAX_CHARACTERS && (isPlain || (kind === 'string' && given !== '')))
    return accept(isPlain ? { kind, length } : { kind: 'string', length, characters: charactersOf(given) })
  return refuse(
    msg('variable.lengthInvalid', { variable: `{{${kind}}}`, most: MAX_CHARACTERS.toLocaleString('en') }),
    kind === 'string' ? msg('variable.stringExample') : msg('variable.digitsExample'),
  )
}

function parseWords(rest: string[]): ParsedGenerated {
  const [, least, most = least, shared] = /^(\d+)(?: (\d+)| (shared))?$/.exec(rest.join(' ')) ?? []
  const [from, to] = [Number(least), Number(most)]
  if (!(Math.min(from, to) >= 1 && Math.max(from, to) <= MAX_WORDS))
    return refuse(
      msg('variable.lengthInvalid', { variable: '{{words}}', most: MAX_WORDS.toLocaleString('en') }),
      msg('variable.wordsExample'),
    )
  return from <= to
    ? accept({ kind: 'words', from, to, ...(shared !== undefined && { shared: true }) })
    : refuse(
        msg('variable.intReversed', { variable: `{{words ${from} ${to}}}` }),
        msg('hint.writePlain', { text: `{{words ${to} ${from}}}` }),
      )
}

/** Writes out ranges: `a-f0-9_` becomes `abcdef0123456789_`. */
function charactersOf(written: string): string {
  return written.replace(/[a-z]-[a-z]|[A-Z]-[A-Z]|\d-\d/g, (range) => {
    const [from, to] = [range.charCodeAt(0), range.charCodeAt(2)]
    return from > to ? range : String.fromCharCode(...Array.from({ length: to - from + 1 }, (_, i) => from + i))
  })
}

function parseNow(formats: string[]): ParsedGenerated {
  const format = formats.length === 0 ? 'ms' : formats.length === 1 ? formats[0] : ''
  if (format === 'ms' || format === 's' || format === 'iso') return accept({ kind: 'now', format })
  return refuse(msg('variable.timeFormat', { variable: `{{now ${formats.join(' ')}}}` }), msg('variable.nowExample'))
}

/** Parses up to two offsets from now and a format. */
function parseDate(words: string[]): ParsedGenerated {
  const distances = words.slice(0, 2).filter((word, i) => /^[+-]/.test(word) && (i === 0 || /^[+-]/.test(words[0]!)))
  const [format = 'iso', ...others] = words.slice(distances.length)
  if (others.length > 0) return refuse(msg('date.tooMany', { value: show(others.join(' ')) }), msg('date.quoteExample'))
  const read = distances.map(distanceOf)
  const wrong = read.indexOf(null)
  if (wrong >= 0) return refuse(msg('date.distanceInvalid', { value: show(distances[wrong]) }), msg('date.example'))
  const [fromMs = 0, toMs = fromMs] = read as number[]
  if (fromMs > toMs)
    return refuse(
      msg('variable.intReversed', { variable: `{{date ${distances.join(' ')}}}` }),
      msg('hint.writePlain', { text: `{{date ${distances.toReversed().join(' ')}}}` }),
    )
  if (/^\d+[dhms]/.test(format))
    return refuse(
      msg('date.distanceInvalid', { value: show(format) }),
      msg('hint.writePlain', { text: `{{date +${format}}}` }),
    )
  const parsed = parseDateFormat(format)
  if (!parsed.ok) return parsed
  const stepMs = STEPS_MS.find((step) => fromMs % step === 0 && toMs % step === 0) ?? 1
  return accept({ kind: 'date', fromMs, toMs, stepMs, format })
}

/** Reads `+1d`, `-2h30m`, in ms; null: invalid or more than 1,000 years. */
function distanceOf(text: string): number | null {
  const [, sign, days = '0', rest = ''] = /^([+-])(?:(\d{1,6})d)?((?:\d+(?:h|m|s|ms))*)$/.exec(text) ?? []
  const time = rest === '' ? 0 : parseDuration(rest)
  if (sign === undefined || text.length < 3 || time === null) return null
  const ms = Number(days) * DAY_MS + time
  return ms > FARTHEST_MS ? null : sign === '-' ? 0 - ms : ms
}

function accept(part: Generated): ParsedGenerated {
  return { ok: true, part }
}

function refuse(message: Text, hint: Text): Refusal {
  return { ok: false, message, hint }
}
