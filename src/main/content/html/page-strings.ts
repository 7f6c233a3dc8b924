import { Tokenizer, type Token } from 'parse5'

/**
 * Turns parts of a page into strings. None of them keeps the page in memory, however long a script holds it. A page is
 * UTF-8 with one character per byte: all markup is ASCII, and V8 creates and searches such a string much faster.
 */

/** V8 copies shorter substrings. Longer ones point into their parent. */
const MIN_SHARED_LENGTH = 13

const NOT_ASCII = /[^\0-\x7f]/

export function copyOf(page: string, from: number, to: number): string {
  const part = page.slice(from, to)
  return NOT_ASCII.test(part) ? Buffer.from(part, 'latin1').toString() : detached(part)
}

function detached(part: string): string {
  // To cut a joined string, V8 first writes it to new memory.
  return part.length < MIN_SHARED_LENGTH ? part : ` ${part}`.slice(1)
}

const SLOTS = 2048
const MAX_KEY_LENGTH = 40

/**
 * Remembers what short parts of pages mean, such as the names of tags. Unlike a Map, it needs no new string to look one
 * up, and it cannot grow: a part replaces an earlier one with the same hash.
 */
export class PartCache<T> {
  readonly #entries = Array<{ key: string; value: T } | null>(SLOTS).fill(null)
  readonly #read: (part: string) => T

  constructor(read: (part: string) => T) {
    this.#read = read
  }

  get(page: string, from: number, to: number): T {
    if (to - from > MAX_KEY_LENGTH) return this.#read(copyOf(page, from, to))
    let slot = 0
    for (let at = from; at < to; at++) slot = (slot * 37 + page.charCodeAt(at)) & (SLOTS - 1)
    const entry = this.#entries[slot]
    if (entry?.key.length === to - from && isAt(entry.key, page, from)) return entry.value
    const value = this.#read(copyOf(page, from, to))
    this.#entries[slot] = { key: detached(page.slice(from, to)), value }
    return value
  }
}

/** Faster than `startsWith` for a few characters. */
function isAt(part: string, page: string, from: number): boolean {
  for (let i = 0; i < part.length; i++) if (part.charCodeAt(i) !== page.charCodeAt(from + i)) return false
  return true
}

/** Lets parse5's tokenizer read a piece of markup on its own. */
export function tokensOf(markup: string): Token.Token[] {
  const tokens: Token.Token[] = []
  const add = (token: Token.Token): void => void tokens.push(token)
  const handler = {
    onCharacter: add,
    onWhitespaceCharacter: add,
    onNullCharacter: add,
    onStartTag: add,
    onEndTag: add,
    onComment: add,
    onDoctype: add,
    onEof() {},
    onParseError: null,
  }
  new Tokenizer({}, handler).write(markup, true)
  return tokens
}

/** All that decides what an ampersand means. In a value, `&copy=` stays as it is, while `&copy` becomes ©. */
const REFERENCE = /&#?[a-z\d]*[;=]?/iy

/** parse5 decodes each reference, so its many rules for a missing semicolon apply without being repeated here. */
const IN_TEXT = new PartCache((reference) =>
  tokensOf(reference)
    .map((token) => (token as Token.CharacterToken).chars)
    .join(''),
)
const IN_VALUE = new PartCache((reference) => (tokensOf(`<a b="${reference}">`)[0] as Token.TagToken).attrs[0]!.value)

/** A text with its character references decoded. */
export function textAt(page: string, from: number, to: number): string {
  return decoded(copyOf(page, from, to), IN_TEXT)
}

/** The value of an attribute with its character references decoded. */
export function valueAt(page: string, from: number, to: number): string {
  return decoded(copyOf(page, from, to), IN_VALUE)
}

function decoded(text: string, references: PartCache<string>): string {
  let result = ''
  let done = 0
  for (let at = text.indexOf('&'); at >= 0; at = text.indexOf('&', done)) {
    REFERENCE.lastIndex = at
    REFERENCE.test(text)
    const end = REFERENCE.lastIndex
    result += text.slice(done, at) + references.get(text, at, end)
    done = end
  }
  return done === 0 ? text : result + text.slice(done)
}
