import { MASK } from '../masking.ts'

/** Finds known secrets in a text, also if they are escaped or encoded. */

/** Shorter secrets are not searched for, because they would match unrelated text. */
export const SHORTEST_SECRET = 4
const SHORTEST_BASE64 = 8
/** Characters that no encoding changes. */
const PLAIN = /^[\w.~-]$/
const NAMES: Record<string, string> = { '&': 'amp', '<': 'lt', '>': 'gt', '"': 'quot', "'": 'apos' }
/** A secret is found by its first characters. If a text is cut off before this many, the secret is not found. */
const BEGINNING = 4
const LONGEST_ESCAPE = 20

export function containsSecret(text: string, secrets: readonly Spellings[]): boolean {
  return secrets.some((spellings) => spellings.maskIn(text, false) !== text)
}

/** Creates matchers for the secrets, longest first, so that a secret that contains another one is masked whole. */
export function spellingsOf(secrets: readonly string[]): Spellings[] {
  const texts = secrets
    .filter(({ length }) => length >= SHORTEST_SECRET)
    .flatMap((secret) => [secret, ...inBase64(secret)])
  return [...new Set(texts)].sort((a, b) => b.length - a.length).map((secret) => new Spellings(secret))
}

/** How a secret looks inside a longer base64 text, at each of the three possible offsets. Characters that also encode neighbouring bytes are left out. */
function inBase64(secret: string): string[] {
  const bytes = new TextEncoder().encode(secret)
  const shared = [0, 1, 2].map((before) => {
    const text = new TextEncoder().encode(' '.repeat(before) + secret).toBase64()
    return text.slice(Math.ceil((before * 8) / 6), Math.floor(((before + bytes.length) * 8) / 6))
  })
  return [...shared, ...shared.map((text) => text.replaceAll('+', '-').replaceAll('/', '_'))].filter(
    ({ length }) => length >= SHORTEST_BASE64,
  )
}

/**
 * Finds one secret in text that a server echoed: unchanged, or with any of its characters escaped for HTML, XML, JSON or
 * a URL.
 */
export class Spellings {
  readonly #secret: string
  readonly #characters: RegExp[]
  readonly #beginning: RegExp

  constructor(secret: string) {
    const patterns = [...secret].map(patternOf)
    this.#secret = secret
    this.#characters = patterns.map((pattern) => new RegExp(pattern, 'y'))
    this.#beginning = new RegExp(patterns.slice(0, BEGINNING).join(''), 'g')
  }

  /** @param isCut the text may end in the middle of the secret; the part that is there is masked then. */
  maskIn(text: string, isCut: boolean): string {
    const rest = text.includes(this.#secret) ? text.replaceAll(this.#secret, MASK) : text
    let clean = ''
    let from = 0
    this.#beginning.lastIndex = 0
    for (let found = this.#beginning.exec(rest); found !== null; found = this.#beginning.exec(rest)) {
      const end = this.#endIn(rest, found.index, isCut)
      this.#beginning.lastIndex = end ?? found.index + 1
      if (end === null) continue
      clean += rest.slice(from, found.index) + MASK
      from = end
    }
    return clean + rest.slice(from)
  }

  /** The end of the secret that begins at `start`; null if the text there is a different one. */
  #endIn(text: string, start: number, isCut: boolean): number | null {
    let [before, at] = [start, start]
    for (const character of this.#characters) {
      character.lastIndex = at
      // Also try one position earlier: the first character of a truncated escape sequence may have matched by itself.
      if (!character.test(text))
        return isCut && (isHalfCharacter(text, at) || isHalfCharacter(text, before)) ? text.length : null
      ;[before, at] = [at, character.lastIndex]
    }
    return at
  }
}

/** Whether the text ends at `from`, or in the middle of an escape sequence that begins there. */
function isHalfCharacter(text: string, from: number): boolean {
  return text.length - from < LONGEST_ESCAPE && /^([%&\\][\w#;&%\\]*|[\u0080-\u00ff\ufffd]*)$/.test(text.slice(from))
}

/**
 * A pattern for a character in any encoding, even if it was encoded several times. Escaped forms come first, because
 * some begin with the character itself.
 */
function patternOf(character: string): string {
  const literal = character.replace(/[\\^$.*+?()[\]{}|/-]/g, '\\$&')
  if (PLAIN.test(character)) return literal
  const code = character.codePointAt(0)!
  const bytes = new TextEncoder().encode(character)
  const name = NAMES[character]
  const ways = [
    [...bytes].map((byte) => `%(?:25){0,3}${hexPattern(byte, 2)}`).join(''),
    `\\\\{0,4}(?:&|u0026)(?:amp;){0,3}(?:#0{0,4}${code}|#[xX]0{0,4}${hexPattern(code, 1)}${name === undefined ? '' : `|${name}`});?`,
    [...Array(character.length).keys()]
      .map((index) => `\\\\{1,4}u${hexPattern(character.charCodeAt(index), 4)}`)
      .join(''),
    `\\\\{1,4}${literal}`,
    ...(character === ' ' ? ['\\+'] : []),
    ...(character === '\n' ? ['\\\\{1,4}n'] : []),
    ...(code > 0x7f ? [String.fromCharCode(...bytes).replace(/[\\^$.*+?()[\]{}|/-]/g, '\\$&')] : []),
    literal,
  ]
  return `(?:${ways.join('|')})`
}

/** Matches a number in hexadecimal digits of either case. */
export function hexPattern(value: number, digits: number): string {
  return value
    .toString(16)
    .padStart(digits, '0')
    .replace(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`)
}
