// Pattern, Matcher, and the methods of String that take a regular expression.
import { cached } from '../../../shared/cached.ts'
import { javaClass, objectType, stateOf, valueType } from './dispatch.ts'
import { raise, unsupported } from './errors.ts'
import { RegexTranslation } from './regex.ts'
import { groovyText } from './text.ts'
import type { Closure } from './values.ts'
import { arrayOf, unsupportedFor } from './values.ts'

interface Pattern {
  written: string
  /** With its flags in front. */
  full: string
}

const compiled = cached((pattern) => {
  const { source, groups, names, unsure } = new RegexTranslation(pattern)
  try {
    return { groups, names, unsure, anywhere: new RegExp(source, 'gu'), whole: new RegExp(`(?:${source})$`, 'yu') }
  } catch {
    return unsupported('an invalid regular expression')
  }
})

class Matcher {
  readonly regex: ReturnType<typeof compiled>
  readonly #text: string
  #found: RegExpExecArray | null = null
  #next = 0

  constructor(pattern: string, text: string) {
    this.regex = compiled(pattern)
    this.#text = text
  }

  #search(regex: RegExp, from: number): boolean {
    regex.lastIndex = from
    const found = (this.#found = regex.exec(this.#text))
    if (!found) return false
    if (found.index < from) unsupported('an empty match inside a surrogate pair')
    this.#next = found.index + (found[0].length || 1)
    return true
  }

  get found(): RegExpExecArray {
    return this.#found ?? raise('IllegalStateException', 'No match found')
  }

  get end(): number {
    return this.found.index + this.found[0].length
  }

  reset(): this {
    this.#found = null
    this.#next = 0
    return this
  }

  find(): boolean {
    return this.#search(this.regex.anywhere, this.#next)
  }

  matches(): boolean {
    return this.#search(this.regex.whole, 0)
  }

  group(group: number | string = 0): string | null {
    const { found } = this
    if (typeof group === 'string')
      group = this.regex.names.get(group) ?? raise('IllegalArgumentException', `No group with name <${group}>`)
    if (group < 0 || group >= found.length) raise('IndexOutOfBoundsException', `No group ${group}`)
    return found[group] ?? (this.regex.unsure.has(group) ? unsupported('an optional group inside a repetition') : null)
  }

  /** A match as Groovy sees it: its text, or a list if the pattern has groups. */
  item(): unknown {
    return this.regex.groups === 0 ? this.group() : this.found.map((_, group) => this.group(group))
  }

  pass(closure: Closure): unknown {
    return closure.length > 1 ? closure(...[this.item()].flat()) : closure(this.item())
  }

  all<T>(each: (match: Matcher) => T): T[] {
    const results: T[] = []
    for (this.reset(); this.find();) results.push(each(this))
    return results
  }

  #expanded(replacement: string): string {
    return replacement.replace(
      /\\(.)|\$(\d+)|\$\{(\w+)\}|[\\$]/gs,
      (_, literal?: string, digits?: string, name?: string) => {
        if (name) return this.group(name) ?? ''
        if (!digits) return literal ?? raise('IllegalArgumentException', 'Illegal group reference')
        let length = 1
        while (length < digits.length && Number(digits.slice(0, length + 1)) <= this.regex.groups) length++
        return (this.group(Number(digits.slice(0, length))) ?? '') + digits.slice(length)
      },
    )
  }

  replace(replacement: string | Closure, times: number): string {
    let result = ''
    let from = 0
    for (this.reset(); times-- > 0 && this.find(); from = this.end) {
      result += this.#text.slice(from, this.found.index)
      result += typeof replacement === 'string' ? this.#expanded(replacement) : groovyText(this.pass(replacement))
    }
    return result + this.#text.slice(from)
  }

  split(limit = 0): string[] {
    const parts: string[] = []
    let from = 0
    while (parts.length !== limit - 1 && this.find()) {
      if (this.end > 0) parts.push(this.#text.slice(from, this.found.index))
      from = this.end
    }
    parts.push(this.#text.slice(from))
    if (limit === 0 && from > 0) while (parts.at(-1) === '') parts.pop()
    return arrayOf('String', parts)
  }
}

export function matcherOf(pattern: unknown, text: string): Matcher {
  const full = typeof pattern === 'string' ? pattern : stateOf<Pattern>(pattern, 'Pattern')?.full
  return new Matcher(full ?? unsupportedFor('Pattern', pattern), text)
}

const FLAGS = { i: 2, m: 8, s: 32 }

function compile(written: string, flags = 0): Pattern {
  if (flags & ~(FLAGS.i | FLAGS.m | FLAGS.s)) unsupported(`the flags ${flags} of a Pattern`)
  const full = Object.entries(FLAGS).reduce(
    (text, [letter, bit]) => (flags & bit ? `(?${letter})${text}` : text),
    written,
  )
  compiled(full)
  return { written, full }
}

javaClass(
  'java.util.regex.Pattern',
  {
    'compile(String, int=): Pattern': compile,
    'matches(String, CharSequence): boolean': (pattern, text) => new Matcher(pattern, text).matches(),
    'quote(String): String': (text) => `\\Q${text.replaceAll('\\E', '\\E\\\\E\\Q')}\\E`,
  },
  { CASE_INSENSITIVE: FLAGS.i, MULTILINE: FLAGS.m, DOTALL: FLAGS.s },
)
objectType<Pattern>('Pattern').java({
  'matcher(CharSequence): Matcher': ({ full }, text) => new Matcher(full, text),
  'split(CharSequence, int=): String[]': ({ full }, text, limit) => new Matcher(full, text).split(limit),
  'pattern|toString(): String': ({ written }) => written,
})

javaClass('java.util.regex.Matcher', { 'quoteReplacement(String): String': (text) => text.replace(/[\\$]/g, '\\$&') })
const matchers = objectType<Matcher>('Matcher')
matchers.java({
  'find(): boolean': (m) => m.find(),
  'matches(): boolean': (m) => m.matches(),
  'reset(): this': (m) => m.reset(),
  'group(int=)': (m, group) => m.group(group),
  'group(String)': (m, name) => m.group(name),
  'groupCount(): int': (m) => m.regex.groups,
  'start(): int': (m) => m.found.index,
  'end(): int': (m) => m.end,
  'replaceAll(String): String': (m, by) => m.replace(by, Infinity),
  'replaceFirst(String): String': (m, by) => m.replace(by, 1),
})
matchers.groovy({
  'asBoolean(): boolean': (m) => m.reset().find(),
  'getCount(): int': (m) => m.all(Boolean).length,
  'size(): long': (m) => BigInt(m.all(Boolean).length),
  'toList(): List': (m) => m.all(() => m.item()),
  'getAt(int)': (m, index) => {
    const count = m.all(Boolean).length
    if (index < -count || index >= count)
      raise('IndexOutOfBoundsException', `index is out of range ${-count}..${count - 1} (index = ${index})`)
    m.reset()
    for (let left = (index + count) % count; left >= 0; left--) m.find()
    return m.item()
  },
})

const strings = valueType<string>('String')
strings.java({
  'matches(Object): boolean': (s, pattern) => matcherOf(pattern, s).matches(),
  'split(String, int=): String[]': (s, pattern, limit) => new Matcher(pattern, s).split(limit),
  'replaceAll(Object, String): String': (s, pattern, by) => matcherOf(pattern, s).replace(by, Infinity),
  'replaceFirst(Object, String): String': (s, pattern, by) => matcherOf(pattern, s).replace(by, 1),
})
strings.groovy({
  'bitwiseNegate(): Pattern': (s) => compile(s),
  'replaceAll(Object, Closure): String': (s, pattern, by) => matcherOf(pattern, s).replace(by, Infinity),
  'replaceFirst(Object, Closure): String': (s, pattern, by) => matcherOf(pattern, s).replace(by, 1),
  'findAll(Object, Closure=): List': (s, pattern, each) =>
    matcherOf(pattern, s).all((m) => (each ? m.pass(each) : m.group())),
  'find(Object, Closure=)': (s, pattern, each) => {
    const m = matcherOf(pattern, s)
    if (!m.find()) return null
    return each ? groovyText(m.pass(each)) : m.group()
  },
})
