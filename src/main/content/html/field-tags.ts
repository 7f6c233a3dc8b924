import { RAW_TEXTS, tagFinder, type FoundTag } from './tag-finder.ts'

/**
 * Tells which `input` and `meta` elements the tree of a page would have. Each such tag becomes one element,
 * except in a few places where the tree builder drops tags or reads them by other rules.
 */

export interface FieldTag {
  /** As it is written. */
  markup: string
  /** This and the next are also true where the tree builder has closed that element before its end tag. */
  isInTable: boolean
  isInTemplate: boolean
}

const TEXTS = [...RAW_TEXTS, 'noscript']
const COUNTED = ['svg', 'select', 'template', 'table'].flatMap((name) => [name, `/${name}`])
const NAMES = ['input', 'meta', ...TEXTS, ...COUNTED, 'col', 'desc', 'foreignobject', 'math', 'frameset', 'plaintext']
const findWithScripting = tagFinder(NAMES, TEXTS)
const findWithoutScripting = tagFinder(NAMES)

/** Returns the tags in the order in which they are written; null if only the tree can tell. */
export function fieldTagsOf(page: string, scriptingEnabled: boolean): FieldTag[] | null {
  if (page.includes('\0')) return null
  const walk = new Walk(page)
  const findTags = scriptingEnabled ? findWithScripting : findWithoutScripting
  let isSure = true
  findTags(page, (tag) => (isSure = walk.take(tag)))
  return isSure && !walk.isInSvg ? walk.fields : null
}

/** Counts open elements. The tree builder may close one sooner, so a count can be too high, but never too low. */
class Walk {
  readonly fields: FieldTag[] = []
  readonly #page: string
  #svgs = 0
  #svgStart = 0
  #templates = 0
  #tables = 0
  #isInSelect = false

  constructor(page: string) {
    this.#page = page
  }

  get isInSvg(): boolean {
    return this.#svgs > 0
  }

  /** Returns false if only the tree can tell what the tag means. */
  take(tag: FoundTag): boolean {
    if (this.isInSvg) return this.#takeInSvg(tag)
    if (!this.#isInSelect) return this.#takeInHtml(tag)
    // A select drops most tags, also those that would start a raw text.
    this.#isInSelect = false
    return tag.name === '/select'
  }

  #takeInHtml({ name, start, end, selfClosing }: FoundTag): boolean {
    switch (name) {
      case 'input':
      case 'meta':
        this.fields.push({
          markup: this.#page.slice(start, end),
          isInTable: this.#tables > 0,
          isInTemplate: this.#templates > 0,
        })
        break
      case 'svg':
        if (!selfClosing) this.#svgs = 1
        this.#svgStart = start
        break
      case 'select':
        this.#isInSelect = true
        break
      case 'template':
        this.#templates++
        break
      case '/template':
        if (this.#templates > 0) this.#templates--
        break
      case 'table':
        this.#tables++
        break
      case '/table':
        // In a template, it cannot close a table around that.
        if (this.#tables > 0 && this.#templates === 0) this.#tables--
        break
      case 'col':
        // A template that begins with a column drops all other tags.
        return this.#templates === 0
      case 'math':
      case 'frameset':
      case 'plaintext':
        return false
    }
    return true
  }

  /** Accepts only what SVG and HTML divide into the same tags, because a stray tag can end the SVG at any place. */
  #takeInSvg({ name, start, end, selfClosing }: FoundTag): boolean {
    const page = this.#page
    if (name === 'svg') {
      if (!selfClosing) this.#svgs++
      return true
    }
    if (name === '/svg') return --this.#svgs > 0 || !page.slice(this.#svgStart, start).includes('[CDATA[')
    // SVG has no raw texts, and an element in its `title` or `desc` would be HTML.
    return (name === 'desc' || TEXTS.includes(name)) && page.startsWith(`</${name}>`, page.indexOf('<', end))
  }
}
