import { compile } from 'css-select'
import { Comment, Element, hasChildren, isTag, Text, type AnyNode } from 'domhandler'

/** Queries on the nodes of a page. Lists of nodes contain each node once. */

type Predicate = (node: AnyNode) => boolean

/** Cache of compiled selectors. Scripts use only a few, but apply them to every response. */
const COMPILED = new Map<string, Predicate>()
const MAX_COMPILED = 500

/** Pseudo-classes that k6's selectors support in addition to standard CSS. */
const PSEUDO_CLASSES = {
  containsown: (element: Element, text: string | null | undefined) =>
    ownTextOf(element)
      .toLowerCase()
      .includes((text ?? '').replace(/^(["'])(.*)\1$/s, '$2').toLowerCase()),
  'text-matches': (element: Element, pattern: string | null | undefined) =>
    new RegExp(pattern ?? '').test(nodeText(element)),
}

/** In k6, `:contains()` ignores the case of letters, and `:matches()` takes a regular expression for the text. */
function withOwnPseudoClasses(selector: string): string {
  return selector.replaceAll(':contains(', ':icontains(').replaceAll(':matches(', ':text-matches(')
}

function ownTextOf(element: Element): string {
  return element.children.map((child) => (child instanceof Text ? child.data : '')).join('')
}

/** Returns a function that tests nodes against a CSS selector. As in k6, an invalid selector matches nothing. */
export function matcher(selector: string): Predicate {
  const known = COMPILED.get(selector)
  if (known !== undefined) return known
  let test: Predicate
  try {
    const matches = compile<AnyNode, Element>(withOwnPseudoClasses(selector), { pseudos: PSEUDO_CLASSES })
    test = (node) => isTag(node) && matches(node)
  } catch {
    test = () => false
  }
  if (COMPILED.size < MAX_COMPILED) COMPILED.set(selector, test)
  return test
}

export function unique<T>(nodes: Iterable<T>): T[] {
  return [...new Set(nodes)]
}

export function childrenOf(node: AnyNode): AnyNode[] {
  return hasChildren(node) ? node.children : []
}

export function childElementsOf(node: AnyNode): Element[] {
  return childrenOf(node).filter((child) => child instanceof Element)
}

/** Returns the descendants of these nodes that pass `test`, in document order. */
export function find(nodes: readonly AnyNode[], test: Predicate): Element[] {
  const found: Element[] = []
  for (const root of nodes) {
    let node: AnyNode | null = childrenOf(root)[0] ?? null
    while (node !== null) {
      if (isTag(node)) {
        if (test(node)) found.push(node)
        node = node.children.length > 0 ? node.children[0]! : nodeAfter(node, root)
      } else node = nodeAfter(node, root)
    }
  }
  return nodes.length > 1 ? unique(found) : found
}

/** The node in `root` that follows a node and all its descendants. */
function nodeAfter(node: AnyNode, root: AnyNode): AnyNode | null {
  for (let one = node; one !== root; one = one.parent!) if (one.next !== null) return one.next
  return null
}

/** Elements around a node, the nearest first. */
export function ancestorsOf(node: AnyNode): Element[] {
  return chain(node, (one) => one.parent)
}

export function elementsAfter(node: AnyNode): Element[] {
  return chain(node, (one) => one.next)
}

/** Elements before a node, the nearest first. */
export function elementsBefore(node: AnyNode): Element[] {
  return chain(node, (one) => one.prev)
}

function chain(node: AnyNode, step: (node: AnyNode) => AnyNode | null): Element[] {
  const found: Element[] = []
  for (let one = step(node); one !== null; one = step(one)) if (one instanceof Element) found.push(one)
  return found
}

export function isInside(node: AnyNode, outer: AnyNode): boolean {
  for (let one = node.parent; one !== null; one = one.parent) if (one === outer) return true
  return false
}

export function rootOf(node: AnyNode): AnyNode {
  let root = node
  while (root.parent !== null) root = root.parent
  return root
}

export function nodeText(node: AnyNode): string {
  return node instanceof Text ? node.data : childrenOf(node).map(nodeText).join('')
}

export function attributeOf(node: AnyNode | undefined, name: string): string | undefined {
  return node instanceof Element && Object.hasOwn(node.attribs, name) ? node.attribs[name] : undefined
}

/** `h1`, `#text`, `#comment` or `#document`. */
export function nameOf(node: AnyNode | undefined): string {
  if (node === undefined) return ''
  if (node instanceof Element) return node.name
  if (node instanceof Text) return '#text'
  if (node instanceof Comment) return '#comment'
  return node.parent === null ? '#document' : 'html'
}
