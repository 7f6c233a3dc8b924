import { Element, Text, type ChildNode, type ParentNode } from 'domhandler'
import type { html, Token } from 'parse5'
import { adapter } from 'parse5-htmlparser2-tree-adapter'
import { attributesOf, Tag, type Attributes } from './tag.ts'

/**
 * Elements and texts that read their content from the page at its first use. They inherit from those of domhandler, on
 * which the selectors work, but skip their constructors, which are slow and would overwrite the getters.
 */

class LightElement {
  readonly type: string
  readonly name: string
  readonly namespace: html.NS
  parent: ParentNode | null = null
  prev: ChildNode | null = null
  next: ChildNode | null = null
  children: ChildNode[] = []
  readonly #source: Tag | Token.Attribute[]
  #attributes: Attributes | null = null

  constructor(name: string, namespace: html.NS, source: Tag | Token.Attribute[]) {
    this.type = name === 'script' || name === 'style' ? name : 'tag'
    this.name = name
    this.namespace = namespace
    this.#source = source
  }

  get attribs(): Attributes {
    const source = this.#source
    return (this.#attributes ??= source instanceof Tag ? source.attributes() : attributesOf(source))
  }
}
Object.setPrototypeOf(LightElement.prototype, Element.prototype)

/** How a part of the page becomes a text. */
export type ReadText = (page: string, from: number, to: number) => string

class LightText {
  readonly type = 'text'
  parent: ParentNode | null = null
  prev: ChildNode | null = null
  next: ChildNode | null = null
  /** The whole page as long as `#read` is set, and then the text. */
  #text: string
  #read: ReadText | null
  readonly #from: number
  readonly #to: number

  constructor(text: string, read: ReadText | null, from: number, to: number) {
    this.#text = text
    this.#read = read
    this.#from = from
    this.#to = to
  }

  get data(): string {
    if (this.#read !== null) this.data = this.#read(this.#text, this.#from, this.#to)
    return this.#text
  }

  set data(text: string) {
    this.#text = text
    this.#read = null
  }
}
Object.setPrototypeOf(LightText.prototype, Text.prototype)

export function createElement(name: string, namespace: html.NS, source: Tag | Token.Attribute[]): Element {
  return new LightElement(name, namespace, source) as unknown as Element
}

export function appendChild(parent: ParentNode, node: ChildNode): void {
  const { children } = parent
  node.parent = parent
  if (children.length === 0) {
    // Many elements have one child, and `push` would reserve room for 17.
    parent.children = [node]
    return
  }
  const last = children[children.length - 1]!
  last.next = node
  node.prev = last
  children.push(node)
}

/** Adds a text to the end of an element. @param text with `read`, the page from which to read it. */
export function appendText(parent: ParentNode, text: string, read: ReadText | null = null, from = 0, to = 0): void {
  const node = new LightText(text, read, from, to) as unknown as Text
  const last = parent.children.at(-1)
  if (last?.type === node.type) last.data += node.data
  else appendChild(parent, node)
}

/** As in the DOM, the content of a `<template>` is a fragment of its own, which selectors do not search. */
export const WITH_FRAGMENTS: typeof adapter = {
  ...adapter,
  createElement,
  appendChild,
  insertText: appendText,
  adoptAttributes({ attribs }, list) {
    for (const { name, value } of list) attribs[name] ??= value
  },
}

/** Makes the content of a `<template>` its ordinary children, as for other elements. */
export const WITHOUT_FRAGMENTS: typeof adapter = {
  ...WITH_FRAGMENTS,
  getTemplateContent: (template) => template as never,
  setTemplateContent() {},
}
