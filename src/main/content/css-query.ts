import { compile, selectAll } from 'css-select'
import { isTag, isText, type AnyNode, type Element } from 'domhandler'
import { pageOf, type MarkupQuery } from './markup.ts'

/** Elements whose white space is part of their value. */
const VERBATIM = /^(?:textarea|pre|script|style)$/
/** Elements that separate the words around them. */
const BLOCK = /^(?:br|hr|p|div|li|d[dt]|t[dhr]|h[1-6]|option|pre|blockquote|section|article|header|footer)$/

/** Throws if the selector is invalid. Elements without the attribute are no matches. */
export function cssQuery(selector: string, attribute: string | undefined): MarkupQuery {
  // The library would complete such a selector with `*`.
  if (/(?<!\\)[>+~]$/.test(selector)) throw new Error('Expected a selector after the combinator')
  const matches = compile<AnyNode, Element>(selector)
  const valuesOf = (elements: Element[]): string[] =>
    attribute === undefined
      ? elements.map(shownText)
      : elements.flatMap(({ attribs }) => attribs[attribute] ?? attribs[attribute.toLowerCase()] ?? [])
  return (markup, within) => {
    const item = within as Element | undefined
    const page = pageOf(markup)
    let found: Element[] | undefined
    const nodes = () => (found ??= selectAll<AnyNode, Element>(matches, item ?? page.tree()))
    const copies = item === undefined ? page.findCopies(selector, matches) : null
    const lacksText = attribute === undefined && copies?.some(({ name }) => name === 'form')
    const inside = valuesOf(copies === null || lacksText ? nodes() : copies)
    const values = inside.length === 0 && item !== undefined && matches(item) ? valuesOf([item]) : inside
    return { values, exists: values.length > 0, nodes }
  }
}

function shownText({ name, children }: Element): string {
  const text = children.map(textOf).join('')
  return VERBATIM.test(name) ? text : text.replace(/[ \t\n\f\r\xa0]+/g, ' ').trim()
}

function textOf(node: AnyNode): string {
  if (isText(node)) return node.data
  if (!isTag(node) || node.name === 'script' || node.name === 'style') return ''
  const text = node.children.map(textOf).join('')
  return BLOCK.test(node.name) ? ` ${text} ` : text
}
