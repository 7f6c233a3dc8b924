import { RAW_TEXTS, tagFinder, type FindTags, type FoundTag } from './tag-finder.ts'

/**
 * Tells which *fields* the tree of a page would have: its `input`, `meta` and `form` elements. Each such tag becomes one
 * element, except in a few places where the tree builder drops tags or reads them by other rules.
 */

export interface FieldTag extends Pick<FoundTag, 'name' | 'start' | 'end'> {
  /** As it is written. */
  markup: string
  /** This and the next are also true where the tree builder has closed that element before its end tag. */
  isInTable: boolean
  isInTemplate: boolean
  /** Of a tag in a table: it is certainly in a cell. */
  isInCell: boolean
  /** It is a form in another form, or in a template. */
  mayBeDropped: boolean
}

const withEnds = (names: string): string[] => names.split(' ').flatMap((name) => [name, `/${name}`])
const TEXTS = [...RAW_TEXTS, 'noscript']
const RARE = ['col', 'desc', 'foreignobject', 'math', 'frameset', 'plaintext']
const NAMES = ['input', 'meta', ...withEnds('form svg select template table'), ...TEXTS, ...RARE]
const TABLE_PARTS = withEnds('td th tr tbody thead tfoot caption colgroup')
const AROUND_CELLS = new Set([...TABLE_PARTS, 'table', '/table', 'col'])
const FINDERS: FindTags[] = []

/**
 * Returns the tags in the order in which they are written; null if only the tree can tell.
 * @param seesCells without it, `isInCell` is false. It is optional because cells can be most of a page's tags.
 */
export function fieldTagsOf(page: string, scriptingEnabled: boolean, seesCells: boolean): FieldTag[] | null {
  if (page.includes('\0')) return null
  const walk = new Walk(page, seesCells)
  const findTags = (FINDERS[Number(scriptingEnabled) + 2 * Number(seesCells)] ??= tagFinder(
    seesCells ? [...NAMES, ...TABLE_PARTS] : NAMES,
    scriptingEnabled ? TEXTS : RAW_TEXTS,
  ))
  let isSure = true
  findTags(page, (tag) => (isSure = walk.take(tag)))
  return isSure && !walk.isInSvg ? walk.fields : null
}

/** Counts open elements. The tree builder may close one sooner, so a count can be too high, but never too low. */
class Walk {
  readonly fields: FieldTag[] = []
  readonly #page: string
  readonly #seesCells: boolean
  /** Of the outermost SVG that is open; -1 outside of any. */
  #svgStart = -1
  #tables = 0
  #isInSelect = false
  #isInCell = false
  #isInForm = false

  constructor(page: string, seesCells: boolean) {
    this.#page = page
    this.#seesCells = seesCells
  }

  get isInSvg(): boolean {
    return this.#svgStart >= 0
  }

  /** Returns false if only the tree can tell what the tag means. */
  take(tag: FoundTag): boolean {
    if (this.isInSvg) return this.#takeInSvg(tag)
    if (!this.#isInSelect) return this.#takeInHtml(tag)
    // A select drops most tags, also those that would start a raw text.
    this.#isInSelect = false
    return tag.name === '/select'
  }

  #takeInHtml(tag: FoundTag): boolean {
    const { name, templates } = tag
    // Only a cell or a caption can hold another table, so the end of that table leads back into it.
    if (this.#seesCells && AROUND_CELLS.has(name))
      this.#isInCell = templates === 0 && (name === 'td' || name === 'th' || name === '/table')
    switch (name) {
      case 'input':
      case 'meta':
        this.#addField(tag, false)
        break
      case 'form':
        this.#addField(tag, this.#isInForm || templates > 0)
        this.#isInForm = true
        break
      case '/form':
        if (templates === 0) this.#isInForm = false
        break
      case 'svg':
        if (!tag.selfClosing) this.#svgStart = tag.start
        break
      case 'select':
        this.#isInSelect = true
        break
      case 'table':
        this.#tables++
        break
      case '/table':
        // In a template, it cannot close a table around that.
        if (this.#tables > 0 && templates === 0) this.#tables--
        break
      case 'col':
        // A template that begins with a column drops all other tags.
        return templates === 0
      case 'math':
      case 'frameset':
      case 'plaintext':
        return false
    }
    return true
  }

  #addField({ name, start, end, templates }: FoundTag, mayBeDropped: boolean): void {
    this.fields.push({
      name,
      start,
      end,
      markup: this.#page.slice(start, end),
      isInTable: this.#tables > 0,
      isInTemplate: templates > 0,
      isInCell: this.#isInCell,
      mayBeDropped,
    })
  }

  /** Accepts only what SVG and HTML divide into the same tags, because a stray tag can end the SVG at any place. */
  #takeInSvg({ name, start, end, svgs }: FoundTag): boolean {
    const page = this.#page
    if (name === 'svg' || (name === '/svg' && svgs > 1)) return true
    if (name === '/svg') {
      const content = page.slice(this.#svgStart, start)
      this.#svgStart = -1
      return !content.includes('[CDATA[')
    }
    // SVG has no raw texts, and an element in its `title` or `desc` would be HTML.
    return (name === 'desc' || TEXTS.includes(name)) && page.startsWith(`</${name}>`, page.indexOf('<', end))
  }
}
