import { isTag, type Document, type Element, type ParentNode } from 'domhandler'
import { FieldSelector } from './field-selector.ts'
import { fieldTagsOf, type FieldTag } from './field-tags.ts'
import type { PageOptions, parsePage } from './parse-page.ts'

type Matches = (element: Element) => boolean
type KnownSelectors = WeakMap<Matches, FieldSelector | null>

const KNOWN_SELECTORS: KnownSelectors = new WeakMap()

/** A page that builds its tree at the first question that needs it. Many tests only take a token from a form. */
export class LazyPage {
  readonly #source: string
  readonly #parse: typeof parsePage
  readonly #options: PageOptions
  readonly #known: KnownSelectors
  #document: Document | undefined
  /** The selector for which the page was scanned. */
  #scannedFor: FieldSelector | undefined
  /** null: only the tree can tell. */
  #fields: FieldTag[] | null = null
  #hasSeenCells = false

  /**
   * @param parse `parsePage` or `parseUtf8`, whichever reads the source.
   * @param known what earlier pages have shown about each selector.
   */
  constructor(source: string, parse: typeof parsePage, options: PageOptions, known: KnownSelectors = KNOWN_SELECTORS) {
    this.#source = source
    this.#parse = parse
    this.#options = options
    this.#known = known
  }

  tree(): Document {
    if (this.#document === undefined) this.#scannedFor?.wasteScan()
    return (this.#document ??= this.#parse(this.#source, this.#options).document)
  }

  /**
   * Returns copies of the elements that a selector finds, which have only their attributes: neither their place in the
   * page, nor the content of a form. Returns null if the tree must be searched. @param matches the compiled selector.
   */
  findCopies(selector: string, matches: Matches): Element[] | null {
    if (this.#document !== undefined) return null
    const wanted = this.#known.getOrInsertComputed(matches, () => FieldSelector.of(selector))
    if (wanted === null) return null
    if (this.#scannedFor === undefined) {
      if (!wanted.takeScan()) return null
      this.#scannedFor = wanted
      this.#scan()
    }
    const candidates = this.#fields && wanted.candidates(this.#source, this.#fields)
    if (candidates === null) return null
    const found = this.#copiesOf(candidates).filter(({ copy }) => matches(copy))
    const tags = found.map(({ tag }) => tag)
    if (tags.some((tag) => tag.mayBeDropped || (tag.isInTemplate && this.#options.templateFragments))) return null
    if (isInOrder(tags)) return found.map(({ copy }) => copy)
    if (this.#hasSeenCells) return null
    this.#hasSeenCells = true
    this.#scan()
    return this.findCopies(selector, matches)
  }

  #scan(): void {
    this.#fields = fieldTagsOf(this.#source, this.#options.scriptingEnabled, this.#hasSeenCells)
  }

  /** Parses a page that has only these tags. */
  #copiesOf(tags: readonly FieldTag[]): { tag: FieldTag; copy: Element }[] {
    const page = tags.map(({ name, markup }) => (name === 'form' ? `${markup}</form>` : markup)).join('')
    const headAndBody = elementsIn(this.#parse(page, this.#options).document).flatMap(elementsIn)
    return headAndBody.flatMap(elementsIn).map((copy, i) => ({ tag: tags[i]!, copy }))
  }
}

/** The tree builder moves an element between the cells of a table out of it, and so before the earlier ones in it. */
function isInOrder(tags: readonly FieldTag[]): boolean {
  const first = tags.findIndex(({ isInTable, isInTemplate }) => isInTable || isInTemplate)
  return tags.every((tag, i) => i <= first || !(tag.isInTemplate || (tag.isInTable && !tag.isInCell)))
}

function elementsIn({ children }: ParentNode): Element[] {
  return children.filter(isTag)
}
