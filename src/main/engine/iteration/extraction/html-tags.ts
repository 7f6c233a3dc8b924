import { decodeAttribute } from '../../../content/html-entities.ts'

/**
 * Reads start tags and their attributes from HTML. Recognises tags as the HTML standard does, so text in comments,
 * scripts and attributes is never taken for a tag. Every part is examined once, even in broken pages. A complete parser
 * (htmlparser2, parse5) takes more than four times as long.
 */

/** The content of these elements is text up to their closing tag. */
const TEXTS = ['script', 'style', 'textarea', 'title', 'xmp', 'iframe', 'noembed', 'noframes']
const COMMENT_END = /--!?>/g
const ATTRIBUTE = /[\s/]*([^\s/>][^\s/>=]*)(?:\s*=\s*(["']|[^\s>"'][^\s>]*)?)?/y
const TAG_END = /[\s/]*>/y
const [QUOTE, APOSTROPHE, EQUALS, CLOSE] = [0x22, 0x27, 0x3d, 0x3e]

/**
 * Receives the name of a tag in lower case and its decoded attributes; if an attribute is repeated, the first one
 * counts. Returns false to stop.
 */
export type VisitTag = (name: string, attributes: ReadonlyMap<string, string>) => boolean

/** Returns a function that visits the start tags with these names in a page, in order; by default all tags. */
export function tagReader(names?: readonly string[]): (html: string, visit: VisitTag) => void {
  const known = names === undefined ? '[a-z][^\\s/>]*' : [...new Set([...names, ...TEXTS])].join('|')
  const tag = new RegExp(`<(${known})(?=[\\s/>])`, 'iy')
  const isWanted = (name: string): boolean => names?.includes(name) ?? true
  return (html, visit) => {
    for (let at = html.indexOf('<'); at >= 0; at = html.indexOf('<', at)) {
      tag.lastIndex = at
      const name = tag.exec(html)?.[1]?.toLowerCase()
      if (name !== undefined && isWanted(name)) {
        const attributes = new Map<string, string>()
        at = readAttributes(html, tag.lastIndex, attributes)
        if (at < 0 || !visit(name, attributes)) return
      } else {
        at = endOfTag(html, at)
      }
      if (at >= 0 && name !== undefined && TEXTS.includes(name)) at = closingTag(html, name, at)
      if (at < 0) return
    }
  }
}

/** Returns the end of a tag, comment or declaration; −1: it is not closed. */
function endOfTag(html: string, from: number): number {
  if (html.startsWith('<!--', from)) {
    COMMENT_END.lastIndex = from + 2
    return COMMENT_END.test(html) ? COMMENT_END.lastIndex : -1
  }
  if (!/[a-z!?/]/i.test(html.charAt(from + 1))) return from + 1
  let before = 0
  for (let at = from + 1; at < html.length; at++) {
    const character = html.charCodeAt(at)
    if (character === CLOSE) return at + 1
    // Quotes have a meaning only around a whole value.
    if (before === EQUALS && (character === QUOTE || character === APOSTROPHE)) {
      at = html.indexOf(html.charAt(at), at + 1)
      if (at < 0) return -1
    }
    if (character > 0x20) before = character
  }
  return -1
}

/** Reads the attributes of a tag. Returns the end of the tag; −1: it is not closed. */
function readAttributes(html: string, from: number, into: Map<string, string>): number {
  for (let at = from; ;) {
    TAG_END.lastIndex = at
    if (TAG_END.test(html)) return TAG_END.lastIndex
    ATTRIBUTE.lastIndex = at
    const match = ATTRIBUTE.exec(html)
    if (match === null) return -1
    at = ATTRIBUTE.lastIndex
    let value = match[2] ?? ''
    if (value === '"' || value === "'") {
      const end = html.indexOf(value, at)
      if (end < 0) return -1
      value = html.slice(at, end)
      at = end + 1
    }
    const name = match[1]!.toLowerCase()
    if (!into.has(name)) into.set(name, decodeAttribute(value))
  }
}

/** Returns the start of the next closing tag; −1: there is none. */
function closingTag(html: string, element: string, from: number): number {
  const closing = new RegExp(`</${element}[\\s/>]`, 'gi')
  closing.lastIndex = from
  return closing.exec(html)?.index ?? -1
}
