import { Element, type AnyNode } from 'domhandler'
import { jsonIfValid } from '../../../../shared/if-valid.ts'
import type { LazyPage } from '../../../content/html/lazy-page.ts'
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
  nodeText,
  rootOf,
  unique,
} from './dom.ts'
import { HtmlElement, type Page } from './element.ts'
import { elementOf } from './element-types.ts'
import { encodeValues, formValues, formFieldValue, type FormValue } from './form-values.ts'
import { innerHtml } from './render.ts'

/** What a method accepts to choose nodes: a CSS selector, a selection or an element. */
type Target = string | Selection | HtmlElement
type Callback = (index: number, one: Selection) => unknown

/** The nodes of a selection in a page whose tree may not be built yet. */
interface DeferredNodes {
  /** Returns the nodes, for which it builds the tree. */
  build(): readonly AnyNode[]
  /** Copies of the nodes, which have only their attributes. */
  copies?: readonly AnyNode[]
  /** Set if the selection is the whole page. */
  page?: LazyPage
}

/** A selection of nodes on a page, with the jQuery-style methods that k6 offers. */
export class Selection {
  /** Address of the page, for relative links. */
  readonly url: string
  #source: readonly AnyNode[] | DeferredNodes
  /** The selection that this one was made from. */
  readonly #origin: Selection | null

  constructor(nodes: readonly AnyNode[] | DeferredNodes, url: string, origin: Selection | null = null) {
    this.#source = nodes
    this.url = url
    this.#origin = origin
  }

  static ofPage(page: LazyPage, url: string): Selection {
    return new Selection({ build: () => [page.tree()], page }, url)
  }

  size(): number {
    return this.#nodesOrCopies.length
  }

  find(target: Target): Selection {
    if (typeof target === 'string') return this.#findBySelector(target)
    return this.#with(nodesOf(target).filter((node) => this.#nodes.some((outer) => isInside(node, outer))))
  }

  single(selector: string): Selection {
    return this.find(selector).first()
  }

  add(target: Target): Selection {
    const root = this.#nodes.slice(0, 1).map(rootOf)
    const others = typeof target === 'string' ? find(root, matcher(target)) : nodesOf(target)
    return this.#with([...this.#nodes, ...others])
  }

  closest(target: Target): Selection {
    const test = testOf(target)
    return this.#map((node) => [node, ...ancestorsOf(node)].filter(test).slice(0, 1))
  }

  has(target: Target): Selection {
    const isWanted = testOf(target)
    return this.#with(this.#nodes.filter((node) => find([node], isWanted).length > 0))
  }

  filter(target: Target | Callback): Selection | Promise<Selection> {
    return this.#filter(target, true)
  }

  not(target: Target | Callback): Selection | Promise<Selection> {
    return this.#filter(target, false)
  }

  is(target: Target | Callback): boolean | Promise<boolean> {
    const matching = this.filter(target)
    return matching instanceof Promise ? matching.then((found) => found.size() > 0) : matching.size() > 0
  }

  children(selector?: string): Selection {
    return this.#map(childElementsOf, selector)
  }

  contents(): Selection {
    return this.#map(childrenOf)
  }

  parent(selector?: string): Selection {
    return this.#map((node) => ancestorsOf(node).slice(0, 1), selector)
  }

  parents(selector?: string): Selection {
    return this.#map(ancestorsOf, selector)
  }

  parentsUntil(end?: Target | null, selector?: string): Selection {
    return this.#map((node) => until(ancestorsOf(node), end), selector)
  }

  next(selector?: string): Selection {
    return this.#map((node) => elementsAfter(node).slice(0, 1), selector)
  }

  nextAll(selector?: string): Selection {
    return this.#map(elementsAfter, selector)
  }

  nextUntil(end?: Target | null, selector?: string): Selection {
    return this.#map((node) => until(elementsAfter(node), end), selector)
  }

  prev(selector?: string): Selection {
    return this.#map((node) => elementsBefore(node).slice(0, 1), selector)
  }

  prevAll(selector?: string): Selection {
    return this.#map(elementsBefore, selector)
  }

  prevUntil(end?: Target | null, selector?: string): Selection {
    return this.#map((node) => until(elementsBefore(node), end), selector)
  }

  siblings(selector?: string): Selection {
    return this.#map((node) => [...elementsBefore(node).reverse(), ...elementsAfter(node)], selector)
  }

  first(): Selection {
    return this.slice(0, 1)
  }

  last(): Selection {
    return this.slice(-1)
  }

  /** A negative position counts from the end. */
  eq(position: number): Selection {
    return this.#part((nodes) => {
      const node = nodes.at(position)
      return node === undefined ? [] : [node]
    })
  }

  slice(start: number, end?: number): Selection {
    return this.#part((nodes) => nodes.slice(start, end))
  }

  /** The selection before the last call that changed it, as in jQuery. */
  end(): Selection {
    return this.#origin ?? this.#with([])
  }

  text(): string {
    return this.#nodes.map(nodeText).join('')
  }

  /** The content of the first node. */
  html(): string {
    return this.#nodes.slice(0, 1).map(innerHtml).join('')
  }

  attr<T>(name: string, missing?: T): string | T | undefined {
    return attributeOf(this.#nodesOrCopies[0], name) ?? missing
  }

  data(name?: string): unknown {
    return name === undefined ? dataValues(this.#nodesOrCopies[0]) : dataOf(this.#nodesOrCopies[0], name)
  }

  val(): string | string[] | undefined {
    return formFieldValue(this.#nodesOrCopies[0])
  }

  serializeArray(): FormValue[] {
    const hasForm = this.#nodesOrCopies.some((node) => nameOf(node) === 'form')
    return formValues(hasForm ? this.#nodes : this.#nodesOrCopies)
  }

  serializeObject(): Record<string, string | string[] | undefined> {
    return Object.fromEntries(this.serializeArray().map(({ name, value }) => [name, value]))
  }

  serialize(): string {
    return encodeValues(this.serializeArray())
  }

  each(callback: (index: number, element: HtmlElement) => unknown): this | Promise<this> {
    requireFunction(callback, 'each')
    const done = inTurn(this.#nodesOrCopies, (_, i) => callback(i, this.#elementAt(i)))
    return done instanceof Promise ? done.then(() => this) : this
  }

  /** As in k6, a callback that throws adds no result. */
  map(callback: Callback): unknown[] | Promise<unknown[]> {
    requireFunction(callback, 'map')
    const results: unknown[] = []
    const done = inTurn(this.#nodesOrCopies, (_, i) => {
      try {
        const result = callback(i, this.eq(i))
        if (result instanceof Promise) return result.then((value) => results.push(value), ignore)
        results.push(result)
      } catch {
        // k6 ignores the error, and continues with the next element.
      }
      return undefined
    })
    return done instanceof Promise ? done.then(() => results) : results
  }

  /** Returns one element, or all. */
  get(position?: number): HtmlElement | HtmlElement[] | undefined {
    if (position === undefined) return this.#nodesOrCopies.map((_, i) => this.#elementAt(i))
    return this.#nodesOrCopies.at(position) === undefined ? undefined : this.#elementAt(position)
  }

  toArray(): Selection[] {
    return this.#nodesOrCopies.map((_, i) => this.eq(i))
  }

  /**
   * As in jQuery, returns the position of the first node among its siblings, or among the matches of a selector. Given
   * an element or a selection, returns its position in this selection.
   */
  index(target?: Target): number {
    const first = this.#nodes[0]
    if (target !== undefined && typeof target !== 'string') return this.#nodes.indexOf(nodesOf(target)[0]!)
    if (first === undefined) return -1
    return target === undefined
      ? elementsBefore(first).length
      : find([rootOf(first)], matcher(target)).indexOf(first as never)
  }

  /** Returns the parser's nodes behind a selection. It is static to hide it from scripts. */
  static nodesOf(selection: Selection): readonly AnyNode[] {
    return selection.#nodes
  }

  get #nodes(): readonly AnyNode[] {
    if ('build' in this.#source) this.#source = this.#source.build()
    return this.#source
  }

  /** For questions that depend neither on the place of a node nor on its content. */
  get #nodesOrCopies(): readonly AnyNode[] {
    return ('build' in this.#source ? this.#source.copies : undefined) ?? this.#nodes
  }

  #findBySelector(selector: string): Selection {
    const matches = matcher(selector)
    const build = () => find(this.#nodes, matches)
    const copies = 'build' in this.#source ? this.#source.page?.findCopies(selector, matches) : null
    return copies == null ? this.#with(build()) : new Selection({ build, copies }, this.url, this)
  }

  /** Selects nodes by their positions. */
  #part(pick: (nodes: readonly AnyNode[]) => readonly AnyNode[]): Selection {
    const build = () => pick(this.#nodes)
    const copies = 'build' in this.#source ? this.#source.copies : undefined
    return copies === undefined ? this.#with(build()) : new Selection({ build, copies: pick(copies) }, this.url, this)
  }

  #with(nodes: readonly AnyNode[]): Selection {
    return new Selection(nodes.length > 1 ? unique(nodes) : nodes, this.url, this)
  }

  #map(step: (node: AnyNode) => AnyNode[], selector?: string): Selection {
    const nodes = this.#nodes.flatMap(step)
    return this.#with(selector === undefined ? nodes : nodes.filter(matcher(selector)))
  }

  #filter(target: Target | Callback, isWanted: boolean): Selection | Promise<Selection> {
    if (typeof target !== 'function') {
      const test = testOf(target)
      return this.#with(this.#nodes.filter((node) => test(node) === isWanted))
    }
    const kept: AnyNode[] = []
    const done = inTurn(this.#nodes, (node, i) => {
      const keep = (result: unknown) => {
        if (Boolean(result) === isWanted) kept.push(node)
      }
      const result = target(i, this.#with([node]))
      return result instanceof Promise ? result.then(keep) : keep(result)
    })
    return done instanceof Promise ? done.then(() => this.#with(kept)) : this.#with(kept)
  }

  #elementAt(position: number): HtmlElement {
    const page: Page = { url: this.url, element: (one) => elementOf(one, page), select: (one) => this.#with([one]) }
    return elementOf(this.#nodesOrCopies.at(position)!, page, () => this.#nodes.at(position)!)
  }
}

function nodesOf(target: Selection | HtmlElement): readonly AnyNode[] {
  if (target instanceof Selection) return Selection.nodesOf(target)
  if (target instanceof HtmlElement) return [HtmlElement.nodeOf(target)]
  throw new TypeError(`A selector, a selection or an element is expected, not ${typeof target}.`)
}

function testOf(target: Target): (node: AnyNode) => boolean {
  if (typeof target === 'string') return matcher(target)
  const nodes = nodesOf(target)
  return (node) => nodes.includes(node)
}

/** Returns the elements before the first one that matches `end`, or all if there is none. */
function until(elements: AnyNode[], end: Target | null | undefined): AnyNode[] {
  const position = end === null || end === undefined ? -1 : elements.findIndex(testOf(end))
  return position < 0 ? elements : elements.slice(0, position)
}

function requireFunction(callback: unknown, method: string): void {
  if (typeof callback !== 'function') throw new TypeError(`The argument of ${method}() must be a function.`)
}

/** Calls a function for each node. Where it returns a promise, the next call waits for it. */
function inTurn(
  nodes: readonly AnyNode[],
  step: (node: AnyNode, position: number) => unknown,
  from = 0,
): Promise<void> | undefined {
  for (let i = from; i < nodes.length; i++) {
    const result = step(nodes[i]!, i)
    if (result instanceof Promise) return result.then(() => inTurn(nodes, step, i + 1))
  }
  return undefined
}

const ignore = () => undefined

/** Returns the value of `data-user-id` for `userId` or `user-id`. */
function dataOf(node: AnyNode | undefined, name: string): unknown {
  const written = name.replace(/(?<!^)[A-Z]/g, '-$&').toLowerCase()
  const value = attributeOf(node, `data-${written}`)
  return value === undefined ? undefined : typedAttribute(value)
}

/** Returns the values of all attributes that begin with `data-`, e.g. `{ userId: 7 }`. */
function dataValues(node: AnyNode | undefined): Record<string, unknown> | undefined {
  if (!(node instanceof Element) || Object.keys(node.attribs).length === 0) return undefined
  const values = Object.entries(node.attribs).flatMap(([name, value]) => {
    const key = /^data-(.+)/.exec(name)?.[1]?.replace(/-+(\w)/g, (_, letter: string) => letter.toUpperCase())
    return key === undefined ? [] : [[key, typedAttribute(value)] as const]
  })
  return Object.fromEntries(values)
}

/** Converts an attribute to its type. A number is converted only if it prints the same: `1.50` stays a string. */
function typedAttribute(text: string): unknown {
  if (/^[{[]/.test(text)) return jsonIfValid(text) ?? text
  if (text === '' || text === 'null' || text === 'undefined') return undefined
  if (text === 'true' || text === 'false') return text === 'true'
  return String(Number(text)) === text && text !== 'NaN' ? Number(text) : text
}
