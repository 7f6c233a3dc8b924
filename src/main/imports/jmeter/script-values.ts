import { randomRange, type Range } from './random-numbers.ts'

/**
 * Translates simple Groovy, Java, BeanShell and JavaScript expressions to JMeter's `${…}` syntax, without executing
 * them: `"user" + new Random().nextInt(100)` becomes `user${__Random(0,99)}`.
 */

/** What the script has defined before, by name. */
export interface Locals {
  /** Variables, with the text that they stand for. */
  texts: ReadonlyMap<string, string>
  /** Lists of fixed texts. */
  lists: ReadonlyMap<string, readonly string[]>
  /** Functions that only return an expression. */
  functions: ReadonlyMap<string, { names: readonly string[]; value: string }>
}

const NOTHING: Locals = { texts: new Map(), lists: new Map(), functions: new Map() }

const QUOTED = String.raw`(?:"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')`
const NOW = String.raw`(?:new (?:java\.util\.)?Date\(\)|(?:java\.time\.)?(?:LocalDate|LocalDateTime|ZonedDateTime|Instant)\.now\(\))`
const MAX_CHARACTERS = 5000
const MAX_LEVELS = 20
const LETTERS = 'abcdefghijklmnopqrstuvwxyz'

/** Each rule translates a whole expression. The quotes are removed from its arguments. */
const RULES: readonly (readonly [string, (...given: string[]) => string | null])[] = [
  [String.raw`vars\.get\((${QUOTED})\)`, (name) => `\${${name}}`],
  [String.raw`props\.get\((${QUOTED})\)`, (name) => `\${__P(${name})}`],
  [String.raw`System\.getenv\((${QUOTED})\)`, (name) => `\${__env(${name})}`],
  [String.raw`(?:java\.util\.)?UUID\.randomUUID\(\)`, () => '${__UUID()}'],
  [String.raw`System\.currentTimeMillis\(\)|${NOW}\.(?:getTime\(\)|time|toEpochMilli\(\))`, () => '${__time()}'],
  [String.raw`System\.currentTimeMillis\(\)\s*/\s*1000L?|${NOW}\.getEpochSecond\(\)`, () => '${__time(/1000,)}'],
  [String.raw`(?:java\.time\.)?LocalDate\.now\(\)`, () => '${__time(yyyy-MM-dd)}'],
  [String.raw`(?:java\.time\.)?Instant\.now\(\)`, () => "${__time(yyyy-MM-dd'T'HH:mm:ss.SSS'Z')}"],
  [String.raw`${NOW}\.format\((${QUOTED})\)`, (format) => dateText(format)],
  [
    String.raw`${NOW}\.format\((?:java\.time\.format\.)?DateTimeFormatter\.ofPattern\((${QUOTED})\)\)`,
    (format) => dateText(format),
  ],
  [String.raw`new (?:java\.text\.)?SimpleDateFormat\((${QUOTED})\)\.format\(${NOW}\)`, (format) => dateText(format)],
  [
    String.raw`\(?${NOW}\s*(?:\+\s*|\.plus\(|\.plusDays\()(\d+)\)?\)?\.format\((${QUOTED})\)`,
    (days, format) => dateText(format, `P${days}D`),
  ],
  [
    String.raw`\(?${NOW}\s*(?:-\s*|\.minus\(|\.minusDays\()(\d+)\)?\)?\.format\((${QUOTED})\)`,
    (days, format) => dateText(format, `-P${days}D`),
  ],
  [
    String.raw`(?:org\.apache\.commons\.lang3?\.)?RandomStringUtils\.randomNumeric\((\d+)\)`,
    (length) => `\${__RandomString(${length},0123456789)}`,
  ],
  [
    String.raw`(?:org\.apache\.commons\.lang3?\.)?RandomStringUtils\.randomAlphabetic\((\d+)\)`,
    (length) => `\${__RandomString(${length},${LETTERS}${LETTERS.toUpperCase()})}`,
  ],
  [
    String.raw`(?:org\.apache\.commons\.lang3?\.)?RandomStringUtils\.randomAlphanumeric\((\d+)\)`,
    (length) => `\${__RandomString(${length})}`,
  ],
]
const PATTERNS = RULES.map(([pattern, write]) => ({ pattern: new RegExp(`^(?:${pattern})$`), write }))
const LITERAL = new RegExp(`^${QUOTED}$`)
const AROUND =
  /^(?:String\.valueOf|Integer\.toString|Long\.toString)\(([^]*)\)$|^\(([^]*)\)$|^([^]*)\.toString\(\)$|^([^]*?)\s+as\s+String$/

/** Null if the expression cannot be translated. */
export function textOfExpression(code: string, locals: Locals = NOTHING, level = 0): string | null {
  if (code.length > MAX_CHARACTERS || level > MAX_LEVELS) return null
  const written = code.trim()
  const range = /["']/.test(written) ? null : randomRange(withNumbers(written, locals))
  if (range !== null) return randomText(range)
  const terms = termsOf(written)
  if (terms === null) return null
  if (terms.length > 1) return sumOf(terms, locals, level + 1)
  if (LITERAL.test(written)) return textOfLiteral(written, locals)
  if (/^-?\d+(?:\.\d+)?$/.test(written)) return written
  const known = locals.texts.get(written) ?? elementOf(written, locals)
  if (known !== undefined) return known
  const called = calledFunction(written, locals)
  if (called !== null) return textOfExpression(called, locals, level + 1)
  for (const { pattern, write } of PATTERNS) {
    const match = pattern.exec(written)
    if (match !== null) return write(...match.slice(1).flatMap((one) => (one === undefined ? [] : [unquoted(one)])))
  }
  const inside = AROUND.exec(written)
    ?.slice(1)
    .find((one) => one !== undefined)
  return inside === undefined || termsOf(inside) === null ? null : textOfExpression(inside, locals, level + 1)
}

/** Replaces numeric variables and lengths of lists by their values. */
function withNumbers(code: string, { texts, lists }: Locals): string {
  return code
    .replace(/\b(\w+)\.(?:length|size)(?:\(\))?/g, (whole, name: string) => String(lists.get(name)?.length ?? whole))
    .replace(/(?<![\w.])[a-z_]\w*(?![\w(.])/gi, (name) =>
      /^\d+$/.test(texts.get(name) ?? '') ? texts.get(name)! : name,
    )
}

/** Translates a list access: a fixed index, or a random one as in `names[new Random().nextInt(names.size())]`. */
function elementOf(code: string, locals: Locals): string | undefined {
  const [, name = '', index, got] = /^(\w+)(?:\[([^]+)\]|\.get\(([^]+)\))$/.exec(code) ?? []
  const list = locals.lists.get(name)
  const written = (index ?? got ?? '').trim()
  if (list === undefined) return undefined
  if (/^\d+$/.test(written)) return list[Number(written)]
  const drawn = locals.texts.get(written)
  const range = randomRange(withNumbers(written, locals))
  const isAny =
    drawn === randomText({ min: 0, max: list.length - 1 }) || (range?.min === 0 && range.max === list.length - 1)
  return isAny ? `\${__chooseRandom(${list.map((one) => one.replace(/[\\,]/g, '\\$&')).join(',')},)}` : undefined
}

/** Inlines a call of one of the script's functions: returns its expression with the arguments filled in. */
function calledFunction(code: string, { functions }: Locals): string | null {
  const [, name = '', given = ''] = /^(\w+)\(([^()"']*)\)$/.exec(code) ?? []
  const called = functions.get(name)
  const values = given.split(',')
  if (called === undefined || values.length !== Math.max(1, called.names.length)) return null
  return called.value.replace(/(?<![\w.])[a-z_]\w*(?!\w)/gi, (word) => {
    const at = called.names.indexOf(word)
    return at === -1 ? word : `(${values[at]!.trim()})`
  })
}

/** Translates `+`, which either joins strings or adds a constant to a random number. */
function sumOf(terms: readonly string[], locals: Locals, level: number): string | null {
  const texts = terms.map((term) => textOfExpression(term, locals, level))
  if (texts.includes(null)) return null
  if (terms.some((term) => LITERAL.test(term.trim()) || /\.toString\(\)$|\bvars\.get\(/.test(term.trim())))
    return texts.join('')
  const [first = '', second = '', ...others] = texts as string[]
  const [, min, max] = /^\$\{__Random\((\d+),(\d+)\)\}$/.exec(first) ?? []
  return others.length > 0 || min === undefined || !/^\d+$/.test(second)
    ? null
    : randomText({ min: Number(min) + Number(second), max: Number(max) + Number(second) })
}

/** Splits at `+` outside of quotes and brackets; null if these are not balanced. */
function termsOf(code: string): string[] | null {
  const terms: string[] = []
  let [from, level] = [0, 0]
  for (let at = 0; at < code.length; at += 1) {
    const sign = code[at]!
    if (sign === '"' || sign === "'") {
      const end = endOfQuote(code, at)
      if (end === null) return null
      at = end
    } else if ('([{'.includes(sign)) level += 1
    else if (')]}'.includes(sign) && --level < 0) return null
    else if (sign === '+' && level === 0) {
      terms.push(code.slice(from, at))
      from = at + 1
    }
  }
  return level === 0 ? [...terms, code.slice(from)] : null
}

export function endOfQuote(code: string, start: number): number | null {
  for (let at = start + 1; at < code.length; at += 1) {
    if (code[at] === '\\') at += 1
    else if (code[at] === code[start]) return at
  }
  return null
}

/** In double quotes, Groovy inserts variables of the script: `"user-${id}"`. */
function textOfLiteral(written: string, locals: Locals): string {
  const text = unquoted(written)
  return written.startsWith('"')
    ? text.replace(/\$\{(\w+)\}/g, (whole, name: string) => locals.texts.get(name) ?? whole)
    : text
}

export function unquoted(written: string): string {
  return LITERAL.test(written)
    ? written.slice(1, -1).replace(/\\(.)/gs, (_, sign: string) => ({ n: '\n', t: '\t', r: '\r' })[sign] ?? sign)
    : written
}

function dateText(format = '', shift?: string): string {
  const pattern = format.replaceAll(',', '\\,')
  return shift === undefined ? `\${__time(${pattern})}` : `\${__timeShift(${pattern},,${shift},,)}`
}

function randomText({ min, max }: Range): string {
  return `\${__Random(${min},${max})}`
}
