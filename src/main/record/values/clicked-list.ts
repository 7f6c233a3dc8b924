import { pageTree, type PageNode } from '../../content/page-tree.ts'
import { escaped } from '../../imports/common/extractions.ts'

/** A page can have several lists with links of the same form, such as the results of a search and a sidebar. */

interface Tag {
  name: string
  text: string
  at: number
}

interface Link {
  value: string
  at: number
  /** The elements around it, the link itself last. */
  tags: Tag[]
}

export interface ListPrefix {
  prefix: string
  /** Links of other lists are found too. */
  isMixed: boolean
}

interface Lists {
  /** The clicked one. */
  link: Link
  /** The links that are nested like it, and their values. */
  own: Link[]
  values: Set<string>
  /** The links with other values. */
  others: Link[]
}

const ASIDE = /^<(?:aside|nav|footer)\b|\b(?:id|class)=["'][^"']*\b(?:sidebar|widget|related|recent|popular|menu)/i
const LIST = /^(?:ul|ol|dl|table|section)$/

/**
 * What has to stand before a pattern for links, so that it finds only the list that has the clicked one. Empty if all
 * links are in that list, or if nothing tells the lists apart.
 * @param pattern begins with `href=`, and has the value as its only group.
 * @param maySkip allows matches without a group, which only an extraction without fields leaves out.
 */
export function listPrefix(page: string, pattern: string, clicked: string, maySkip: boolean): ListPrefix {
  // Most pages that are searched lack the link, and need not be parsed.
  const hasLink = page.matchAll(new RegExp(pattern, 'g')).some(([, value]) => value === clicked)
  const lists = hasLink ? listsIn(page, pattern, clicked) : null
  if (lists === null) return { prefix: '', isMixed: false }
  const { link, own, values, others } = lists
  const isMixed = isInSeveralLists(own, link)
  if (others.length === 0) return { prefix: '', isMixed }
  const fits = (prefix: string): boolean => {
    const found = new Set([...page.matchAll(new RegExp(prefix + pattern, 'g'))].flatMap(([, value]) => value ?? []))
    return found.size === values.size && found.isSubsetOf(values)
  }
  const prefix = [...markupBefore(link), ...(maySkip ? [skipping(page, own, others)] : [])].find(fits)
  return { prefix: prefix ?? '', isMixed: isMixed || prefix === undefined }
}

/** @param pattern for a start tag, with the value as its only group. */
export function hasOtherLists(page: string, pattern: string, clicked: string): boolean {
  const lists = listsIn(page, pattern, clicked)
  return lists !== null && (lists.others.length > 0 || isInSeveralLists(lists.own, lists.link))
}

function listsIn(page: string, pattern: string, clicked: string): Lists | null {
  const links = linksIn(page, pattern)
  const [link] = links.filter(({ value }) => value === clicked).toSorted((a, b) => asides(a) - asides(b))
  if (link === undefined) return null
  const own = links.filter((one) => kindOf(one) === kindOf(link))
  const values = new Set(own.map(({ value }) => value))
  return { link, own, values, others: links.filter(({ value }) => !values.has(value)) }
}

/** Within a template, a piece of a page keeps its rows and cells. `html` and `body`, whose classes say nothing of a list, go. */
const AROUND = '<template>'

function linksIn(page: string, pattern: string): Link[] {
  const [address, links] = [new RegExp(pattern), [] as Link[]]
  const visit = (node: PageNode, around: Tag[]): void => {
    if (!('tagName' in node)) return
    const { startOffset = 0, endOffset = 0 } = node.sourceCodeLocation?.startTag ?? {}
    const at = startOffset - AROUND.length
    const text = at < 0 ? '' : page.slice(at, endOffset - AROUND.length)
    const tags = text === '' ? around : [...around, { name: node.tagName, text, at }]
    const value = address.exec(text)?.[1]
    if (value !== undefined) links.push({ value, at, tags })
    for (const child of ('content' in node ? node.content : node).childNodes) visit(child, tags)
  }
  for (const node of pageTree(AROUND + page, true).nodes) visit(node, [])
  // The parser moves and repeats elements to mend a page.
  return [...new Map(links.toReversed().map((link) => [link.at, link])).values()].sort((a, b) => a.at - b.at)
}

const isAside = ({ text }: Tag): boolean => ASIDE.test(text)

function asides({ tags }: Link): number {
  return tags.filter(isAside).length
}

/** The links of one list are nested alike. */
function kindOf({ tags }: Link): string {
  return tags.map((tag) => (isAside(tag) ? `${tag.name}!` : tag.name)).join()
}

/** Whether links that are nested alike stand in several list elements, and another one has further items. */
function isInSeveralLists(links: readonly Link[], clicked: Link): boolean {
  const lists = Map.groupBy(links, ({ tags }) => tags.findLast(({ name }) => LIST.test(name)))
  const own = [...lists.values()].find((list) => list.includes(clicked))!
  // A card can have a list of its own, with links to its one item.
  const values = new Set(own.map(({ value }) => value))
  return values.size > 1 && links.some(({ value }) => !values.has(value))
}

/** Patterns for the start of the link, alone and with the element around it. */
function markupBefore({ tags }: Link): string[] {
  const startOf = ({ name, text }: Tag): string => {
    const [, word] = /\sclass=["']([a-z_-]+)["' ]/i.exec(text) ?? []
    return word === undefined ? `<${name}\\b[^<>]*` : `<${name}\\b[^<>]*class=["']${word}[^<>]*`
  }
  const [link, parent] = [tags.at(-1)!, tags.at(-2)]
  const own = startOf({ ...link, text: link.text.slice(0, link.text.indexOf('href=')) })
  return parent === undefined ? [own] : [own, `${startOf(parent)}>\\s*${own}`]
}

/** Alternatives that consume the page up to an element around the list, and from the next list on. */
function skipping(page: string, own: readonly Link[], others: readonly Link[]): string {
  const [first, last] = [own[0]!, own.at(-1)!]
  const [earlier, later] = [others.findLast(({ at }) => at < first.at), others.find(({ at }) => at > last.at)]
  // An attribute with a digit may be another one on the next page.
  const markAfter = (since: number, { tags }: Link): string | undefined =>
    tags.slice(0, -1).find(({ text, at }) => at > since && !/=.*\d/s.test(text) && page.indexOf(text) === at)?.text
  const [start, end] = [earlier && markAfter(earlier.at, first), later && markAfter(last.at, later)]
  return (start ? `^[\\s\\S]*?${escaped(start)}|` : '') + (end ? `${escaped(end)}[\\s\\S]*|` : '')
}
