import { DOMImplementation, DOMParser, onErrorStopParsing } from '@xmldom/xmldom'
import type { Document, Element, Node } from '@xmldom/xmldom'
import { isComment, isTag, isText, type AnyNode } from 'domhandler'
import { markupText, pageOf, type Markup } from './markup.ts'

/** A body as the DOM that XPath needs. */
export interface XPathDocument {
  root: Document
  isHtml: boolean
  /** The namespaces of each prefix that is declared anywhere in the document. */
  prefixes: Map<string, Set<string>>
}

const documents = new WeakMap<Markup, XPathDocument | null>()

/** Null if the body is neither HTML nor well-formed XML. */
export function documentOf(markup: Markup): XPathDocument | null {
  return documents.getOrInsertComputed(markup, () => parsed(markup)) ?? null
}

function parsed(markup: Markup): XPathDocument | null {
  const text = markupText(markup)
  const mayBeHtml = markup.hasHtmlType || /^<(?:!doctype\s+)?html\b/i.test(text)
  // Many services send XML with their server's default type, which is HTML.
  const xml = mayBeHtml && !text.startsWith('<?xml') ? null : parseXml(text)
  if (xml !== null) return indexed(xml, false)
  if (!mayBeHtml) return null
  const root = new DOMImplementation().createHTMLDocument(false)
  copyHtml(pageOf(markup).tree().children, root, root)
  return indexed(root, true)
}

/** The parser loads no DTD and expands no declared entity. A document that uses one is refused. */
function parseXml(text: string): Document | null {
  const parser = new DOMParser({
    locator: false,
    onError: onErrorStopParsing,
    // The default follows XML 1.1, and would change U+0085 and U+2028 in values.
    normalizeLineEndings: (source) => source.replace(/\r\n?/g, '\n'),
  })
  try {
    return parser.parseFromString(text, 'text/xml')
  } catch {
    return null
  }
}

/** HTML allows more names than the DOM, such as `@click`. XPath could not name them. */
const NAME = /^[a-z_][\w.-]*(?::[a-z_][\w.-]*)?$/i

function copyHtml(nodes: readonly AnyNode[], parent: Node, root: Document): void {
  for (const node of nodes) {
    if (isText(node)) parent.appendChild(root.createTextNode(node.data))
    else if (isComment(node)) parent.appendChild(root.createComment(node.data))
    else if (isTag(node)) {
      const element = root.createElement(NAME.test(node.name) ? node.name : 'unknown')
      for (const [name, value] of Object.entries(node.attribs)) if (NAME.test(name)) element.setAttribute(name, value)
      copyHtml(node.children, parent.appendChild(element), root)
    }
  }
}

type Numbered = Node & { position?: number }

/** Replaces the DOM's comparison, which searches among the siblings and so sorts a long list in quadratic time. */
function comparePosition(this: Numbered, other: Numbered): number {
  return other.position! < this.position! ? this.DOCUMENT_POSITION_PRECEDING : this.DOCUMENT_POSITION_FOLLOWING
}

function indexed(root: Document, isHtml: boolean): XPathDocument {
  const prefixes = new Map<string, Set<string>>()
  let position = 0
  const visit = (node: Numbered): void => {
    node.position = position++
    node.compareDocumentPosition = comparePosition
    if (node.prefix === 'xmlns')
      prefixes.set(node.localName!, (prefixes.get(node.localName!) ?? new Set<string>()).add(node.nodeValue!))
    if (node.nodeType === node.ELEMENT_NODE) for (const attribute of (node as Element).attributes) visit(attribute)
    for (let child = node.firstChild; child !== null; child = child.nextSibling) visit(child)
  }
  visit(root)
  return { root, isHtml, prefixes }
}
