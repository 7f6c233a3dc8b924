import { foreignContent, html, type Token } from 'parse5'
import { PartCache, valueAt } from './page-strings.ts'

/** Reads tags, from a page without carriage returns and NUL. */

export type Attributes = Record<string, string>

/** In place of a position: the page ends before the markup does. */
export const UNFINISHED = -1

const TAB = 0x09
const LINE_FEED = 0x0a
const FORM_FEED = 0x0c
const SPACE = 0x20
const QUOTE = 0x22
const APOSTROPHE = 0x27
const SLASH = 0x2f
const EQUALS = 0x3d
const GREATER_THAN = 0x3e

/** HTML ignores the case of ASCII letters only. */
function lowerCase(name: string): string {
  return name.replace(/[A-Z]+/g, (letters) => letters.toLowerCase())
}

const ATTRIBUTE_NAMES = new PartCache(lowerCase)
const TAG_NAMES = new PartCache((written) => {
  const name = lowerCase(written)
  return { name, id: html.getTagID(name) }
})

/** A token for parse5's tree builder. Most attributes are never needed, so they are only skipped until one is. */
export class Tag implements Token.TagToken {
  readonly type: Token.TagToken['type']
  tagName: string
  tagID: html.TAG_ID
  selfClosing = false
  ackSelfClosing = false
  location = null
  /** Some names of its attributes must be written as SVG has them, such as `viewBox`. */
  isSvg = false
  /** The position after the tag, or {@link UNFINISHED}. */
  readonly end: number
  readonly #page: string
  readonly #nameEnd: number
  #list: Token.Attribute[] | null = null
  #attributes: Attributes | null = null

  /** @param from the position of the name. */
  constructor(type: Token.TagToken['type'], page: string, from: number) {
    const nameEnd = endOfName(page, from, GREATER_THAN)
    const { name, id } = TAG_NAMES.get(page, from, nameEnd)
    this.type = type
    this.tagName = name
    this.tagID = id
    this.#page = page
    this.#nameEnd = nameEnd
    this.end = this.#readAttributes(null)
  }

  /** The tree builder reads this for a few tags, and changes names in it for MathML. */
  get attrs(): Token.Attribute[] {
    return (this.#list ??= Object.entries(this.#written()).map(([name, value]) => ({ name, value })))
  }

  /** They are read once, because a `<b>` without an end opens another element in each later paragraph. */
  attributes(): Attributes {
    if (this.#attributes === null && this.isSvg) {
      foreignContent.adjustTokenSVGAttrs(this)
      foreignContent.adjustTokenXMLAttrs(this)
    }
    return (this.#attributes ??= this.#list === null ? this.#written() : attributesOf(this.#list))
  }

  #written(): Attributes {
    const attributes = attributesOf([])
    this.#readAttributes(attributes)
    return attributes
  }

  /** Returns the position after the tag. @param found takes the attributes. Of two with one name, the first counts. */
  #readAttributes(found: Attributes | null): number {
    const page = this.#page
    let at = this.#nameEnd
    while (at < page.length) {
      const code = page.charCodeAt(at)
      if (code === GREATER_THAN) return at + 1
      if (code === SLASH || isSpace(code)) {
        at++
        this.selfClosing = code === SLASH && codeAt(page, at) === GREATER_THAN
        continue
      }
      const nameFrom = at
      // The first character belongs to the name even if it is `=`.
      const nameTo = endOfName(page, at + 1, EQUALS)
      at = afterSpaces(page, nameTo)
      let valueFrom = at
      let valueTo = at
      if (codeAt(page, at) === EQUALS) {
        valueFrom = afterSpaces(page, at + 1)
        const first = codeAt(page, valueFrom)
        if (first === QUOTE || first === APOSTROPHE) {
          valueTo = page.indexOf(first === QUOTE ? '"' : "'", ++valueFrom)
          if (valueTo < 0) return UNFINISHED
          at = valueTo + 1
        } else at = valueTo = endOfBareValue(page, valueFrom)
      }
      if (found !== null) found[ATTRIBUTE_NAMES.get(page, nameFrom, nameTo)] ??= valueAt(page, valueFrom, valueTo)
    }
    return UNFINISHED
  }
}

/** The object has no prototype, because an attribute can have any name. */
export function attributesOf(list: readonly Token.Attribute[]): Attributes {
  const attributes = Object.create(null) as Attributes
  for (const { name, value } of list) attributes[name] = value
  return attributes
}

/** Returns 0 after the end. A single read beyond it would make V8 compile slower code for all later ones. */
export function codeAt(page: string, at: number): number {
  return at < page.length ? page.charCodeAt(at) : 0
}

function isSpace(code: number): boolean {
  return code <= SPACE && (code === SPACE || code === LINE_FEED || code === TAB || code === FORM_FEED)
}

function afterSpaces(page: string, from: number): number {
  let at = from
  while (isSpace(codeAt(page, at))) at++
  return at
}

/** @param stop a character that ends the name, as a space, `/` and `>` do. */
function endOfName(page: string, from: number, stop: number): number {
  let at = from
  for (; at < page.length; at++) {
    const code = page.charCodeAt(at)
    if (code <= GREATER_THAN && (code === GREATER_THAN || code === stop || code === SLASH || isSpace(code))) break
  }
  return at
}

function endOfBareValue(page: string, from: number): number {
  let at = from
  while (at < page.length && page.charCodeAt(at) !== GREATER_THAN && !isSpace(page.charCodeAt(at))) at++
  return at
}
