// String, StringBuilder, Character and StringUtils. Regular expressions are in patterns.ts, and bytes in encodings.ts.
import { fromEnd, inBounds, selection } from './access.ts'
import { parseDouble, parseInteger, parseIntegral } from './arithmetic.ts'
import { itemsOf } from './containers.ts'
import { Decimal } from './decimal.ts'
import { javaClass, objectType, valueType } from './dispatch.ts'
import { decodeBytes } from './encodings.ts'
import { JavaError, raise, unsupported } from './errors.ts'
import { javaFormat } from './format.ts'
import { matcherOf } from './patterns.ts'
import { groovyText, javaText, javaTrim } from './text.ts'
import { arrayOf, char, Char, isA, unsupportedFor } from './values.ts'

const SPACE = String.raw`[\t-\r\x1c-\x20\u1680\u2000-\u2006\u2008-\u200a\u2028\u2029\u205f\u3000]`
const BLANK = new RegExp(`^${SPACE}*$`)
const OUTER_SPACE = new RegExp(`^${SPACE}+|(?<!${SPACE})${SPACE}+$`, 'g')

function substring(text: string, start: number, end = text.length): string {
  if (start < 0 || start > end || end > text.length)
    raise('StringIndexOutOfBoundsException', `begin ${start}, end ${end}, length ${text.length}`)
  return text.slice(start, end)
}

function difference(a: string, b: string): number {
  for (let at = 0; at < a.length && at < b.length; at++) if (a[at] !== b[at]) return a.charCodeAt(at) - b.charCodeAt(at)
  return a.length - b.length
}

/** What `indexOf` looks for. */
function needle(value: unknown): string {
  if (typeof value === 'string' || value instanceof Char) return value.toString()
  return typeof value === 'number' && value >= 0 ? String.fromCodePoint(value) : unsupportedFor('indexOf', value)
}

function parses(parse: () => unknown): boolean {
  try {
    parse()
    return true
  } catch (error) {
    if (error instanceof JavaError) return false
    throw error
  }
}

/** A single character never becomes two, as ß does in a text. */
const upper = (letter: string): string => (letter.toUpperCase().length === 1 ? letter.toUpperCase() : letter)
const lower = (letter: string): string => letter.toLowerCase().charAt(0)
const folded = (text: string): string => text.replace(/[A-Z\x80-\uffff]/g, (letter) => lower(upper(letter)))
const capitalized = (text: string): string => upper(text.charAt(0)) + text.slice(1)
const reversed = (text: string): string => [...text].reverse().join('')
const repeat = (text: string, times: number): string =>
  times < 0 ? raise('IllegalArgumentException', `count is negative: ${times}`) : text.repeat(times)
const valueOf = (value: unknown): string => (isA(value, 'char[]') ? groovyText(value) : javaText(value))
const linesOf = (text: string): string[] => (text ? text.replace(/(?:\r\n?|\n)$/, '').split(/\r\n?|\n/) : [])
const padding = (text = ' '): string => text || unsupported('empty padding')
const required = (text: string | null): string => text ?? raise('NullPointerException')
const joined = (between: string, items: unknown): string =>
  itemsOf(items)
    .map((item) => (item === null || isA(item, 'CharSequence') ? javaText(item) : unsupportedFor('String.join', item)))
    .join(between)

function tokens(text: string, separators = ' \t\n\r\f'): string[] {
  return [...separators]
    .reduce((parts, separator) => parts.flatMap((part) => part.split(separator)), [text])
    .filter(Boolean)
}

javaClass('java.lang.CharSequence')
javaClass('java.lang.String', {
  'new(CharSequence=): String': (text = '') => text,
  'new(byte[], Object=): String': decodeBytes,
  'new(char[]): String': valueOf,
  'valueOf(Object): String': valueOf,
  'format(String, Object...): String': javaFormat,
  'format(Locale, String, Object...): String': (_, format, values) => javaFormat(format, values),
  'join(CharSequence, Items): String': joined,
  'join(CharSequence, CharSequence...): String': joined,
})

/** These also serve StringBuilder. */
const sequences = valueType<{ toString: () => string }>('CharSequence')
sequences.java({
  'length(): int': (s) => s.toString().length,
  'isEmpty(): boolean': (s) => s.toString() === '',
  'charAt(int): char': (s, at) => Char.of(s.toString().charCodeAt(inBounds(at, s.toString().length, 'String'))),
  'substring|subSequence(int, int=): String': (s, start, end) => substring(s.toString(), start, end),
  'indexOf(Object, int=): int': (s, part, from) => s.toString().indexOf(needle(part), from),
  'lastIndexOf(Object, int=): int': (s, part, from = Infinity) =>
    from < 0 ? -1 : s.toString().lastIndexOf(needle(part), from),
})
sequences.groovy({
  'size(): int': (s) => s.toString().length,
  'asBoolean(): boolean': (s) => s.toString() !== '',
  'plus(Object?): String': (s, more) => s.toString() + groovyText(more),
})

const strings = valueType<string>('String')
strings.java({
  'trim(): String': javaTrim,
  'strip(): String': (s) => s.replace(OUTER_SPACE, ''),
  'isBlank(): boolean': (s) => BLANK.test(s),
  'toUpperCase(Locale=): String': (s) => s.toUpperCase(),
  'toLowerCase(Locale=): String': (s) => s.toLowerCase(),
  'contains(CharSequence?): boolean': (s, part) => s.includes(required(part)),
  'startsWith(String?, int=): boolean': (s, part, at = 0) =>
    at >= 0 && at <= s.length && s.startsWith(required(part), at),
  'endsWith(String?): boolean': (s, part) => s.endsWith(required(part)),
  'contentEquals(CharSequence): boolean': (s, other) => s === other,
  'equalsIgnoreCase(String?): boolean': (s, other) => s.length === other?.length && folded(s) === folded(other),
  'compareTo(String): int': difference,
  'concat(String?): String': (s, more) => s + required(more),
  'repeat(int): String': repeat,
  'replace(CharSequence, CharSequence): String': (s, part, by) => s.replaceAll(part, () => by),
  'replace(char, char): String': (s, part, by) => s.replaceAll(part.toString(), by.toString()),
  'toCharArray(): char[]': (s) => arrayOf('char', s.split('').map(char)),
})
strings.groovy({
  'toInteger(): int': (s) => parseInteger(javaTrim(s)),
  'toLong(): long': (s) => parseIntegral(javaTrim(s), 64),
  'toFloat(): float': parseDouble,
  'toDouble(): double': parseDouble,
  'toBigDecimal(): BigDecimal': (s) => Decimal.parse(javaTrim(s)),
  'toBoolean(): boolean': (s) => /^(?:true|y|1)$/i.test(javaTrim(s)),
  'toCharacter(): char': (s) => char(substring(s, 0, 1)),
  'isInteger(): boolean': (s) => parses(() => parseInteger(javaTrim(s))),
  'isLong(): boolean': (s) => parses(() => parseIntegral(javaTrim(s), 64)),
  'isNumber|isBigDecimal(): boolean': (s) => parses(() => Decimal.parse(javaTrim(s))),
  'getAt(int): String': (s, at) => substring(s, fromEnd(at, s.length), fromEnd(at, s.length) + 1),
  'getAt(Range): String': (s, range) => {
    const part = selection(range, s.length)
    return (part.reversed ? reversed : String)(substring(s, part.start, part.end))
  },
  'minus(Object?): String': (s, part) =>
    isA(part, 'Pattern') ? matcherOf(part, s).replace('', 1) : s.replace(groovyText(part), ''),
  'multiply(int): String': repeat,
  'leftShift(Object?): StringBuffer': (s, more) => ({ text: s + javaText(more) }),
  'capitalize(): String': capitalized,
  'reverse(): String': reversed,
  'take(int): String': (s, count) => s.slice(0, Math.max(count, 0)),
  'drop(int): String': (s, count) => s.slice(Math.max(count, 0)),
  'takeRight(int): String': (s, count) => (count > 0 ? s.slice(-count) : ''),
  'dropRight(int): String': (s, count) => (count > 0 ? s.slice(0, -count) : s),
  'padLeft(int, String=): String': (s, width, fill) => s.padStart(width, padding(fill)),
  'padRight(int, String=): String': (s, width, fill) => s.padEnd(width, padding(fill)),
  'count(String): int': (s, part) => {
    let count = 0
    for (let at = 0; at <= s.length; at++) if (s.startsWith(part, at)) count++
    return count
  },
  'tokenize(String=): List': tokens,
  'split(): String[]': (s) => arrayOf('String', tokens(s)),
  'toList(): List': itemsOf,
  'readLines(): List': linesOf,
  'eachLine(Closure)': (s, closure) =>
    linesOf(s)
      .map((line, at) => (closure.length === 2 ? closure(line, at) : closure(line)))
      .at(-1),
})

interface Builder {
  text: string
}

function splice(builder: Builder, start: number, end: number, by = ''): void {
  substring(builder.text, start, Math.min(end, builder.text.length))
  builder.text = builder.text.slice(0, start) + by + builder.text.slice(end)
}

for (const type of ['StringBuilder', 'StringBuffer']) {
  javaClass(`java.lang.${type}`, {
    [`new(CharSequence=): ${type}`]: (text = '') => ({ text }),
    [`new(int): ${type}`]: () => ({ text: '' }),
  })
  const builders = objectType<Builder>(type)
  builders.java({
    'toString(): String': ({ text }) => text,
    'append(Object?): this': (b, value) => (b.text += valueOf(value)),
    'insert(int, Object): this': (b, at, value) => splice(b, at, at, valueOf(value)),
    'replace(int, int, String): this': splice,
    'delete(int, int): this': splice,
    'deleteCharAt(int): this': (b, at) => splice(b, inBounds(at, b.text.length, 'String'), at + 1),
    'setLength(int): void': (b, length) => (b.text = substring(b.text.padEnd(length, '\0'), 0, length)),
    'reverse(): this': (b) => (b.text = reversed(b.text)),
  })
  builders.groovy({ 'leftShift(Object?): this': (b, value) => (b.text += javaText(value)) })
}

const matching =
  (kind: RegExp) =>
  (letter: Char): boolean =>
    kind.test(letter.toString())

javaClass('java.lang.Character', {
  'isDigit(char): boolean': matching(/\p{Nd}/u),
  'isLetter(char): boolean': matching(/\p{L}/u),
  'isLetterOrDigit(char): boolean': matching(/[\p{L}\p{Nd}]/u),
  'isUpperCase(char): boolean': matching(/\p{Uppercase}/u),
  'isLowerCase(char): boolean': matching(/\p{Lowercase}/u),
  'isWhitespace(char): boolean': matching(BLANK),
  'toUpperCase(char): char': (letter) => char(upper(letter.toString())),
  'toLowerCase(char): char': (letter) => char(lower(letter.toString())),
  'toString(char): String': javaText,
  'getNumericValue(char): int': (letter) =>
    letter.code > 127
      ? unsupported('digits outside ASCII')
      : '0123456789abcdefghijklmnopqrstuvwxyz'.indexOf(lower(letter.toString())),
})
valueType<Char>('Character').java({ 'compareTo(char): int': (a, b) => a.code - b.code })

const before = (text: string, at: number): string => (at < 0 ? text : text.slice(0, at))
const after = (text: string, at: number, mark: string): string => (at < 0 ? '' : text.slice(at + mark.length))

javaClass(['org.apache.commons.lang3.StringUtils', 'org.apache.commons.lang.StringUtils'], {
  'isEmpty(CharSequence?): boolean': (s) => !s,
  'isNotEmpty(CharSequence?): boolean': Boolean,
  'isBlank(CharSequence?): boolean': (s) => BLANK.test(s ?? ''),
  'isNotBlank(CharSequence?): boolean': (s) => !BLANK.test(s ?? ''),
  'equals(String?, String?): boolean': (a, b) => a === b,
  'contains(String?, String?): boolean': (s, part) => s !== null && part !== null && s.includes(part),
  'countMatches(String?, String?): int': (s, part) => (s && part ? s.split(part).length - 1 : 0),
  'trim(String?)': (s) => s && javaTrim(s),
  'capitalize(String?)': (s) => s && capitalized(s),
  'leftPad(String?, int, Object=)': (s, width, fill = ' ') => s?.padStart(width, needle(fill) || ' '),
  'rightPad(String?, int, Object=)': (s, width, fill = ' ') => s?.padEnd(width, needle(fill) || ' '),
  'repeat(String?, int)': (s, times) => s?.repeat(Math.max(times, 0)),
  'join(Items, String): String': (items, between) =>
    itemsOf(items)
      .map((item) => javaText(item ?? ''))
      .join(between),
  'substringBefore(String?, String)': (s, mark) => s && before(s, s.indexOf(mark)),
  'substringBeforeLast(String?, String)': (s, mark) => s && before(s, s.lastIndexOf(mark)),
  'substringAfter(String?, String)': (s, mark) => s && after(s, s.indexOf(mark), mark),
  'substringAfterLast(String?, String)': (s, mark) => s && after(s, s.lastIndexOf(mark), mark),
  'substringBetween(String?, String, String=)': (s, open, close = open) => {
    const rest = s?.includes(open) ? after(s, s.indexOf(open), open) : undefined
    return rest?.includes(close) ? before(rest, rest.indexOf(close)) : null
  },
})
