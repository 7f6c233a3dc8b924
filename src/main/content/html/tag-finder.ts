import { decodeAttribute } from './entities.ts'
import {
  closingOfComment,
  codeAt,
  endOfRawText,
  endOfTagName,
  isLetter,
  readAttributes,
  UNFINISHED,
} from './markup-ends.ts'

/**
 * Finds tags by their names, without the tree of the page. Text in comments, scripts and attributes is never taken for a
 * tag. One regular expression skips the text and the usual tags between them, and the time is linear also in broken pages.
 */

/** The content of these elements is text up to their end tag. */
export const RAW_TEXTS = ['script', 'style', 'textarea', 'title', 'xmp', 'iframe', 'noembed', 'noframes']

const SPACE = ' \\n\\t\\f\\r'
const VALUE = `"[^"]*"|'[^']*'|[^${SPACE}>"'][^${SPACE}>]*(?=[${SPACE}>])`
/** It can match a tag in only one way, so a failure is cheap. The limits here and below bound V8's stack for backtracking. */
const USUAL_TAG = `/?[a-z][^${SPACE}/>]*(?:[${SPACE}/]+[^${SPACE}/>=]+(?:=(?:${VALUE}))?){0,100}[${SPACE}/]*>`

const EXCLAMATION_MARK = 0x21
const SLASH = 0x2f
const QUESTION_MARK = 0x3f

export class FoundTag {
  /** In lower case. That of an end tag begins with `/`. */
  readonly name: string
  /** The position of its `<`. */
  readonly start: number
  /** The position after it. */
  readonly end: number
  /** How many `svg` and `template` elements are open before it. The tree builder may have closed some sooner. */
  readonly svgs: number
  readonly templates: number
  selfClosing = false
  readonly #page: string
  readonly #nameEnd: number

  constructor(page: string, start: number, svgs: number, templates: number) {
    this.#page = page
    this.svgs = svgs
    this.templates = templates
    // The first character is a letter, or the slash of an end tag.
    this.#nameEnd = endOfTagName(page, start + 2)
    this.name = page.slice(start + 1, this.#nameEnd).toLowerCase()
    this.start = start
    this.end = readAttributes(page, this.#nameEnd, this, null)
  }

  /** Returns the decoded values by their names in lower case. Of two with one name, the first counts. */
  attributes(): Map<string, string> {
    const page = this.#page
    const attributes = new Map<string, string>()
    readAttributes(page, this.#nameEnd, this, (nameFrom, nameTo, valueFrom, valueTo) => {
      const name = page.slice(nameFrom, nameTo).toLowerCase()
      if (!attributes.has(name)) attributes.set(name, decodeAttribute(page.slice(valueFrom, valueTo)))
    })
    return attributes
  }
}

/** Visits tags in the order in which they are written, until `visit` returns false. */
export type FindTags = (page: string, visit: (tag: FoundTag) => boolean) => void

/** @param names such as `svg` or `/svg`; by default those of all start tags. */
export function tagFinder(names?: readonly string[], rawTexts: readonly string[] = RAW_TEXTS): FindTags {
  const wanted = names === undefined ? null : new Set(names)
  const raw = new Set(rawTexts)
  const stops =
    wanted === null ? '[a-z]|/svg|/template' : `(?:${[...wanted.union(raw)].join('|')}|/?svg|/?template)[${SPACE}/>]`
  const skipped = new RegExp(`[^<]*(?:<(?!${stops})${USUAL_TAG}[^<]*){0,200}`, 'iy')
  return (page, visit) => {
    let svgs = 0
    let templates = 0
    for (let at = 0; at !== UNFINISHED;) {
      skipped.lastIndex = at
      skipped.test(page)
      at = skipped.lastIndex
      if (at === page.length) return
      if (!isLetter(codeAt(page, at + (codeAt(page, at + 1) === SLASH ? 2 : 1)))) {
        at = endOfOtherMarkup(page, at)
        continue
      }
      const tag = new FoundTag(page, at, svgs, templates)
      if (tag.end === UNFINISHED) return
      if ((wanted?.has(tag.name) ?? !tag.name.startsWith('/')) && !visit(tag)) return
      if (tag.name === 'svg' && !tag.selfClosing) svgs++
      else if (tag.name === '/svg' && svgs > 0) svgs--
      else if (tag.name === 'template') templates++
      else if (tag.name === '/template' && templates > 0) templates--
      // Only in SVG does a tag such as `<title/>` end its element.
      const hasRawText = raw.has(tag.name) && !(svgs > 0 && tag.selfClosing)
      at = hasRawText ? endOfRawText(page, tag.end, tag.name) : tag.end
    }
  }
}

/** Returns the position after a comment, a declaration, or a `<` that starts nothing. */
function endOfOtherMarkup(page: string, start: number): number {
  if (page.startsWith('<!--', start)) {
    const closing = closingOfComment(page, start + '<!--'.length)
    return closing === null ? UNFINISHED : closing.index + closing[0].length
  }
  const code = codeAt(page, start + 1)
  if (code !== EXCLAMATION_MARK && code !== SLASH && code !== QUESTION_MARK) return start + 1
  const close = page.indexOf('>', start)
  return close < 0 ? UNFINISHED : close + 1
}
