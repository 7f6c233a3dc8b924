import { foreignContent, html, type Token } from 'parse5'
import { endOfTagName, readAttributes } from './markup-ends.ts'
import { PartCache, valueAt } from './page-strings.ts'

/** Reads tags, from a page without carriage returns and NUL. */

export type Attributes = Record<string, string>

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
  /** The position after the tag, or `UNFINISHED`. */
  readonly end: number
  readonly #page: string
  readonly #nameEnd: number
  #list: Token.Attribute[] | null = null
  #attributes: Attributes | null = null

  /** @param from the position of the name. */
  constructor(type: Token.TagToken['type'], page: string, from: number) {
    const nameEnd = endOfTagName(page, from)
    const { name, id } = TAG_NAMES.get(page, from, nameEnd)
    this.type = type
    this.tagName = name
    this.tagID = id
    this.#page = page
    this.#nameEnd = nameEnd
    this.end = readAttributes(page, nameEnd, this, null)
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

  /** Of two attributes with one name, the first counts. */
  #written(): Attributes {
    const attributes = attributesOf([])
    const page = this.#page
    readAttributes(page, this.#nameEnd, this, (nameFrom, nameTo, valueFrom, valueTo) => {
      attributes[ATTRIBUTE_NAMES.get(page, nameFrom, nameTo)] ??= valueAt(page, valueFrom, valueTo)
    })
    return attributes
  }
}

/** The object has no prototype, because an attribute can have any name. */
export function attributesOf(list: readonly Token.Attribute[]): Attributes {
  const attributes = Object.create(null) as Attributes
  for (const { name, value } of list) attributes[name] = value
  return attributes
}
