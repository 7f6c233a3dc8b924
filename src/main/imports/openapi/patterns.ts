import { RegExpParser, type AST } from '@eslint-community/regexpp'

/**
 * Creates a text that matches the `pattern` of a schema. The pattern is never run as a whole, because a malicious one
 * could take forever.
 */

const MAX_CHARACTERS = 5000
const MAX_STEPS = 50_000
/** The first of these that a character class allows is used. */
const PREFERRED = 'aA1!'
const OTHERS = 'bcdefghijklmnopqrstuvwxyzBCDEFGHIJKLMNOPQRSTUVWXYZ234567890-_.+@#$%&*/:;,=?~^|\\"\'`()[]{}<> '.split('')

/** Undefined if the pattern is invalid, or if it only matches very long texts. */
export function textMatching(pattern: string, minLength: number): string | undefined {
  try {
    const unicode = /\\[pu]\{/i.test(pattern)
    const { alternatives } = new RegExpParser().parsePattern(pattern, 0, pattern.length, { unicode })
    const shortest = new Writer(unicode, 0).write(alternatives)
    const missing = Math.max(1, minLength) - shortest.length
    return missing <= 0 ? shortest : new Writer(unicode, missing).write(alternatives)
  } catch {
    return undefined
  }
}

class Writer {
  #text = ''
  #steps = 0
  /** The number of characters to add by repeating something more often than necessary. */
  #missing: number
  /** Set after a lookahead, which usually demands mixed characters, as in passwords. Cycles through `PREFERRED`. */
  #usesAllKinds = false
  readonly #flags: string

  constructor(unicode: boolean, missing: number) {
    this.#flags = unicode ? 'u' : ''
    this.#missing = missing
  }

  /** Throws if the text becomes too long. */
  write(alternatives: readonly AST.Alternative[]): string {
    const chosen = alternatives.find(({ raw }) => !/^\^?\$?$/.test(raw))
    for (const element of chosen?.elements ?? []) this.#add(element)
    return this.#text
  }

  #add(element: AST.Element): void {
    if (this.#text.length > MAX_CHARACTERS || (this.#steps += 1) > MAX_STEPS) throw new RangeError('too long')
    if (element.type === 'Character') this.#text += String.fromCodePoint(element.value)
    else if (element.type === 'Group' || element.type === 'CapturingGroup') this.write(element.alternatives)
    else if (element.type === 'Quantifier') this.#repeat(element)
    else if (element.type === 'Assertion') this.#usesAllKinds ||= element.kind === 'lookahead' && !element.negate
    else if (element.type === 'Backreference') this.write([element.resolved].flat()[0]?.alternatives ?? [])
    else this.#text += this.#characterOf(element)
  }

  #repeat({ element, min, max }: AST.Quantifier): void {
    for (let count = 0; count < min; count += 1) this.#add(element)
    for (let count = min; count < max && this.#missing > 0; count += 1) {
      const [length, missing] = [this.#text.length, this.#missing]
      this.#add(element)
      this.#missing = missing - (this.#text.length - length)
      if (this.#text.length === length) return
    }
  }

  #characterOf(set: AST.CharacterClass | AST.CharacterSet | AST.ExpressionCharacterClass): string {
    const turn = this.#usesAllKinds ? this.#text.length % PREFERRED.length : 0
    const [first] = set.type === 'CharacterClass' ? set.elements : []
    const own = first?.type === 'CharacterClassRange' ? first.min : first
    const candidates = [
      ...PREFERRED.slice(turn),
      ...PREFERRED.slice(0, turn),
      ...OTHERS,
      ...(own?.type === 'Character' ? [String.fromCodePoint(own.value)] : []),
    ]
    const allows = new RegExp(set.raw, this.#flags)
    return candidates.find((one) => allows.test(one)) ?? ''
  }
}
