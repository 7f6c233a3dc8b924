import { Element, type AnyNode } from 'domhandler'
import {
  ancestorsOf,
  attributeOf,
  childElementsOf,
  childrenOf,
  elementsAfter,
  elementsBefore,
  find,
  isInside,
  matcher,
  nameOf,
  rootOf,
  nodeText,
} from './dom.ts'
import { innerHtml } from './render.ts'

/** The page of an element, through which it creates other elements and selections. */
export interface Page {
  /** URL of the page, for relative links. Empty if unknown. */
  url: string
  element(node: AnyNode): HtmlElement
  /** Returns a selection with this node. */
  select(node: AnyNode): object
}

const NAMESPACES: Record<string, string> = {
  svg: 'http://www.w3.org/2000/svg',
  math: 'http://www.w3.org/1998/Math/MathML',
}

/** A node of a page, with the methods of the DOM. In k6, values such as `textContent` are methods, too. */
export class HtmlElement {
  /** For questions about the name and the attributes. */
  readonly #nodeOrCopy: AnyNode
  readonly #page: Page
  readonly #original: (() => AnyNode) | undefined

  /** @param original returns the node in the tree of the page, if the given one may be a copy. */
  constructor(nodeOrCopy: AnyNode, page: Page, original?: () => AnyNode) {
    this.#nodeOrCopy = nodeOrCopy
    this.#page = page
    this.#original = original
  }

  get #node(): AnyNode {
    return this.#original?.() ?? this.#nodeOrCopy
  }

  /** Returns the parser's node behind an element. It is static to hide it from scripts. */
  static nodeOf(element: HtmlElement): AnyNode {
    return element.#node
  }

  static nodeOrCopyOf(element: HtmlElement): AnyNode {
    return element.#nodeOrCopy
  }

  static pageOf(element: HtmlElement): Page {
    return element.#page
  }

  selection(): object {
    return this.#page.select(this.#node)
  }

  nodeName(): string {
    return nameOf(this.#nodeOrCopy)
  }

  /** 1 for elements, 3 for texts, 8 for comments, 9 for the page. */
  nodeType(): number {
    return this.#node.nodeType
  }

  nodeValue(): string | undefined {
    return [3, 8].includes(this.#node.nodeType) ? nodeText(this.#node) : undefined
  }

  textContent(): string {
    return nodeText(this.#node)
  }

  innerHTML(): string {
    return innerHtml(this.#node)
  }

  id(): string {
    return attributeOf(this.#nodeOrCopy, 'id') ?? ''
  }

  className(): string | undefined {
    return attributeOf(this.#nodeOrCopy, 'class')
  }

  classList(): string[] {
    return (this.className() ?? '').split(/\s+/).filter(Boolean)
  }

  lang(): string | undefined {
    return attributeOf(this.#nodeOrCopy, 'lang')
  }

  getAttribute(name: string): string | undefined {
    return attributeOf(this.#nodeOrCopy, name)
  }

  getAttributeNode(name: string): object | undefined {
    return this.attributes()[name]
  }

  hasAttribute(name: string): boolean {
    return attributeOf(this.#nodeOrCopy, name) !== undefined
  }

  hasAttributes(): boolean {
    return Object.keys(this.attributes()).length > 0
  }

  attributes(): Record<string, { name: string; value: string; owner_element: HtmlElement }> {
    const values = this.#nodeOrCopy instanceof Element ? Object.entries(this.#nodeOrCopy.attribs) : []
    return Object.fromEntries(values.map(([name, value]) => [name, { name, value, owner_element: this }]))
  }

  parentNode(): HtmlElement | undefined {
    return this.#other(this.#node.parent)
  }

  parentElement(): HtmlElement | undefined {
    return this.#other(ancestorsOf(this.#node)[0])
  }

  childNodes(): HtmlElement[] {
    return this.#others(childrenOf(this.#node))
  }

  children(): HtmlElement[] {
    return this.#others(childElementsOf(this.#node))
  }

  childElementCount(): number {
    return childElementsOf(this.#node).length
  }

  hasChildNodes(): boolean {
    return childrenOf(this.#node).length > 0
  }

  firstChild(): HtmlElement | undefined {
    return this.#other(childrenOf(this.#node)[0])
  }

  lastChild(): HtmlElement | undefined {
    return this.#other(childrenOf(this.#node).at(-1))
  }

  firstElementChild(): HtmlElement | undefined {
    return this.#other(childElementsOf(this.#node)[0])
  }

  lastElementChild(): HtmlElement | undefined {
    return this.#other(childElementsOf(this.#node).at(-1))
  }

  previousSibling(): HtmlElement | undefined {
    return this.#other(this.#node.prev)
  }

  nextSibling(): HtmlElement | undefined {
    return this.#other(this.#node.next)
  }

  previousElementSibling(): HtmlElement | undefined {
    return this.#other(elementsBefore(this.#node)[0])
  }

  nextElementSibling(): HtmlElement | undefined {
    return this.#other(elementsAfter(this.#node)[0])
  }

  ownerDocument(): HtmlElement | undefined {
    return this.#other(rootOf(this.#node))
  }

  querySelector(selector: string): HtmlElement | undefined {
    return this.querySelectorAll(selector)[0]
  }

  querySelectorAll(selector: string): HtmlElement[] {
    return this.#others(find([this.#node], matcher(selector)))
  }

  getElementsByTagName(name: string): HtmlElement[] {
    return this.querySelectorAll(name)
  }

  getElementsByClassName(name: string): HtmlElement[] {
    return this.querySelectorAll(`.${name}`)
  }

  matches(selector: string): boolean {
    return matcher(selector)(this.#node)
  }

  contains(other: unknown): boolean {
    return other instanceof HtmlElement && isInside(other.#node, this.#node)
  }

  isSameNode(other: unknown): boolean {
    return other instanceof HtmlElement && other.#node === this.#node
  }

  isEqualNode(other: unknown): boolean {
    return other instanceof HtmlElement && other.innerHTML() === this.innerHTML()
  }

  namespaceURI(): string {
    return NAMESPACES[namespaceOf(this.#node)] ?? 'http://www.w3.org/1999/xhtml'
  }

  isDefaultNamespace(): boolean {
    return namespaceOf(this.#node) === ''
  }

  toString(): string {
    return this.#node instanceof Element ? '[object html.Node]' : `[object ${this.nodeName()}]`
  }

  #other(node: AnyNode | null | undefined): HtmlElement | undefined {
    return node === null || node === undefined ? undefined : this.#page.element(node)
  }

  #others(nodes: readonly AnyNode[]): HtmlElement[] {
    return nodes.map((node) => this.#page.element(node))
  }
}

/** Returns `svg` or `math` for a node in such an element, otherwise an empty string. */
function namespaceOf(node: AnyNode): string {
  const outer = [node, ...ancestorsOf(node)].map(nameOf)
  return outer.find((name) => name in NAMESPACES) ?? ''
}
