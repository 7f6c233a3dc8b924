import { english, mapText, type Text } from '../../../shared/messages/message.ts'

/** What can be a value in a text: something in quotes or brackets, or a word with a digit. */
const VALUE = /(?<!\w)'[^'\n]*'(?!\w)|"[^"\n]*"|\{[^{}\n]*\}|\[[^[\]\n]*\]|(?<![\w.@-])[\w.@-]*\d[\w.@-]*/g

interface Limits {
  /** How many texts that differ only in their values are kept as they are. */
  alike: number
  /** How many texts are kept at all. */
  most: number
}

/**
 * Keeps the number of different texts low, although code puts values into them. After the first few of a kind,
 * `expected 'a17' to equal 'paid'` becomes `expected … to equal 'paid'`.
 */
export class VaryingTexts<T> {
  readonly #limits: Limits
  readonly #known = new Map<string, T>()
  /** By the text without its values: how many such texts are kept, and the values that all of them have. */
  readonly #kinds = new Map<string, { count: number; common: readonly string[] }>()

  constructor(limits: Limits) {
    this.#limits = limits
  }

  /** What was created for exactly this text. */
  get(text: string): T | undefined {
    return this.#known.get(text)
  }

  /**
   * Returns what stands for the text; undefined if there is no room for another one.
   * @param create is called once for each text that is kept.
   * @param group texts of different groups are never alike.
   */
  add(text: Text, create: (kept: Text) => T, group = 0): T | undefined {
    const written = english(text)
    if (this.#known.has(written)) return this.#known.get(written)
    const key = `${group} ${written.replace(VALUE, '…')}`
    const { count = 0, common } = this.#kinds.get(key) ?? {}
    const withoutValues = (part: string): string => part.replace(VALUE, (one) => (common!.includes(one) ? one : '…'))
    const isExact = count < this.#limits.alike
    const name = isExact ? written : withoutValues(written)
    if (this.#known.has(name) || this.#known.size >= this.#limits.most) return this.#known.get(name)
    if (isExact) {
      const values: string[] = written.match(VALUE) ?? []
      this.#kinds.set(key, { count: count + 1, common: common?.filter((one) => values.includes(one)) ?? values })
    }
    const created = create(isExact ? text : mapText(text, withoutValues))
    this.#known.set(name, created)
    return created
  }
}
