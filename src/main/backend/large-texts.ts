import { createHash } from 'node:crypto'

/** The key under which a large text is stored. Equal texts get the same key, so they are stored only once. */
export function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('base64url')
}

/** More than the largest task can contain. */
const MAX_CHARACTERS = 2 ** 26

/** A cache of the texts used last, by hash, because a run asks for the same ones repeatedly. */
export class RecentTexts {
  readonly #texts = new Map<string, string>()
  #characters = 0

  get(hash: string): string | null {
    const text = this.#texts.get(hash)
    if (text === undefined) return null
    this.#texts.delete(hash)
    this.#texts.set(hash, text)
    return text
  }

  add(hash: string, text: string): void {
    if (this.#texts.has(hash)) return
    this.#texts.set(hash, text)
    this.#characters += text.length
    for (const [oldest, { length }] of this.#texts) {
      if (this.#characters <= MAX_CHARACTERS) return
      this.#texts.delete(oldest)
      this.#characters -= length
    }
  }
}
