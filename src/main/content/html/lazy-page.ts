import { isTag, type Document, type Element, type ParentNode } from 'domhandler'
import { fieldTagsOf, type FieldTag } from './field-tags.ts'
import type { PageOptions, parsePage } from './parse-page.ts'

/** Such as `input[name="csrf"]`: it asks only for the attributes of an `input` or a `meta`. */
const FIELD_SELECTOR = /^(?:input|meta)(?:[#.][\w-]+|\[[\w-]+(?:[~|^$*]?=(?:[^\]"'\\\s]+|"[^"\\]*"|'[^'\\]*'))?\])*$/

interface Field {
  tag: FieldTag
  copy: Element
}

/** A page that builds its tree at the first question that needs it. Many tests only take a token from a form. */
export class LazyPage {
  readonly #source: string
  readonly #parse: typeof parsePage
  readonly #options: PageOptions
  #document: Document | undefined
  /** null: only the tree can tell. */
  #fields: Field[] | null | undefined

  /** @param parse `parsePage` or `parseUtf8`, whichever reads the source. */
  constructor(source: string, parse: typeof parsePage, options: PageOptions) {
    this.#source = source
    this.#parse = parse
    this.#options = options
  }

  tree(): Document {
    return (this.#document ??= this.#parse(this.#source, this.#options).document)
  }

  /**
   * Returns copies of the elements that a selector finds, which have another place than in the page. Returns null if
   * the tree must be searched. @param matches the compiled selector.
   */
  findCopies(selector: string, matches: (element: Element) => boolean): Element[] | null {
    if (this.#document !== undefined || !FIELD_SELECTOR.test(selector)) return null
    if (this.#fields === undefined) this.#fields = this.#readFields()
    if (this.#fields === null) return null
    const found = this.#fields.filter(({ copy }) => matches(copy))
    const mayBeHidden = this.#options.templateFragments && found.some(({ tag }) => tag.isInTemplate)
    // The tree builder moves a misplaced element out of a table, and so before the earlier ones in it.
    const mayBePassed = found.slice(0, -1).some(({ tag }) => tag.isInTable || tag.isInTemplate)
    return mayBeHidden || mayBePassed ? null : found.map(({ copy }) => copy)
  }

  /** Parses a page that has only the tags of the fields. */
  #readFields(): Field[] | null {
    const tags = fieldTagsOf(this.#source, this.#options.scriptingEnabled)
    if (tags === null) return null
    const { document } = this.#parse(tags.map(({ markup }) => markup).join(''), this.#options)
    const headAndBody = elementsIn(document).flatMap(elementsIn)
    return headAndBody.flatMap(elementsIn).map((copy, i) => ({ tag: tags[i]!, copy }))
  }
}

function elementsIn({ children }: ParentNode): Element[] {
  return children.filter(isTag)
}
