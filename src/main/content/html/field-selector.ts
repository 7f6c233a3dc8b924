import type { FieldTag } from './field-tags.ts'

const PART = /([#.])([\w-]+)|\[([\w-]+)(?:([~|^$*]?=)(?:([^\]"'\\\s]+)|"([^"\\]*)"|'([^'\\]*)'))?\]/g
const OWN_ATTRIBUTES = new RegExp(`^(input|meta|form)?(?:${PART.source})*$`)
/** A page can write such a value in no other way, except with character references. */
const PLAIN_VALUE = /^[\w$.:[\]-]+$/

/**
 * A selector that asks only for an element's own attributes, and can be answered from the fields of a page: `input[type=hidden]`,
 * `form#login`, `[name=csrf]` or `#csrf`.
 */
export class FieldSelector {
  readonly #tagName: string | undefined
  /** Finds each place where a tag may have the wanted `name` or `id`. */
  readonly #key: RegExp | undefined
  #scans = 0
  #wastedScans = 0
  #pagesToSkip = 0

  /** Returns null for other selectors. */
  static of(selector: string): FieldSelector | null {
    const found = OWN_ATTRIBUTES.exec(selector)
    if (found === null) return null
    const [tagName, key] = [found[1], keyOf(selector)]
    return tagName === undefined && key === undefined ? null : new FieldSelector(tagName, key)
  }

  private constructor(tagName: string | undefined, key: RegExp | undefined) {
    this.#tagName = tagName
    this.#key = key
  }

  /** Returns the fields that may match; null if another element may. */
  candidates(page: string, fields: readonly FieldTag[]): FieldTag[] | null {
    const key = this.#key
    if (this.#tagName !== undefined)
      return fields.filter(
        ({ name, markup }) => name === this.#tagName && (key === undefined || markup.search(key) >= 0),
      )
    const found = new Set<FieldTag>()
    let at = 0
    for (const { index } of page.matchAll(key!)) {
      while (at < fields.length && fields[at]!.end <= index) at++
      const field = fields[at]
      if (field === undefined || index < field.start) return null
      found.add(field)
    }
    return [...found]
  }

  /** Tells whether to scan the next page for this selector, or to build its tree at once. */
  takeScan(): boolean {
    const isSkipped = this.#pagesToSkip > 0
    if (isSkipped) this.#pagesToSkip--
    else this.#scans++
    return !isSkipped
  }

  /**
   * Notes that a scanned page has needed its tree after all. The more scans are wasted for each useful one, the more
   * pages go without. Scans never stop altogether, because a script can use one selector for very different pages.
   */
  wasteScan(): void {
    this.#wastedScans++
    this.#pagesToSkip += Math.floor(this.#wastedScans / (this.#scans - this.#wastedScans + 2))
  }
}

function keyOf(selector: string): RegExp | undefined {
  for (const [, sign, word, attribute, operator, bare, quoted, inApostrophes] of selector.matchAll(PART)) {
    const name = sign === '#' ? 'id' : operator === '=' ? attribute : undefined
    const value = word ?? bare ?? quoted ?? inApostrophes ?? ''
    if ((name !== 'id' && name !== 'name') || !PLAIN_VALUE.test(value)) continue
    const written = `${RegExp.escape(value)}(?=[\\s"'>])|[^\\s"'>]{0,${value.length}}&`
    return new RegExp(`[\\s"'/]${name}\\s*=\\s*["']?(?:${written})`, 'gi')
  }
  return undefined
}
