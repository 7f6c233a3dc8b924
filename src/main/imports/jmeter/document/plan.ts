import { shorten } from '../../common/notes.ts'
import type { XmlNode } from './xml.ts'

/**
 * Reads the tree of a JMeter plan. In the file, each element is followed by a `hashTree` with the elements under it.
 * All versions since 2.1 write it like this.
 */
export class PlanElement {
  /** The class without its package: `HTTPSamplerProxy`. */
  readonly type: string
  readonly name: string
  readonly isEnabled: boolean
  readonly properties: Properties
  readonly parent: PlanElement | null
  readonly children: readonly PlanElement[]

  constructor(node: XmlNode, content: XmlNode | undefined, parent: PlanElement | null) {
    const { testclass = '' } = node.attributes
    this.type = (node.tag === 'Sampler' && testclass !== '' ? testclass : node.tag).replace(/^.*\./s, '')
    this.name = (node.attributes['testname'] ?? '').trim() || this.type
    this.isEnabled = node.attributes['enabled'] !== 'false'
    this.properties = new Properties(node)
    this.parent = parent
    this.children = content === undefined ? [] : elementsIn(content, this)
  }

  /** Where the element is in the plan, for notes. */
  get place(): string {
    const { parent } = this
    return parent === null || parent.parent === null ? this.name : `${shorten(parent.name, 120)} / ${this.name}`
  }

  /** The elements under this one that are enabled, at any depth, in the order of the plan. */
  *all(): Generator<PlanElement> {
    for (const child of this.children.filter(({ isEnabled }) => isEnabled)) {
      yield child
      yield* child.all()
    }
  }
}

/** Creates a synthetic element with the given settings. */
export function elementWith(type: string, settings: Readonly<Record<string, string>>): PlanElement {
  const children = Object.entries(settings).map(([name, text]): XmlNode => ({
    tag: 'stringProp',
    attributes: { name },
    children: [],
    text,
  }))
  return new PlanElement({ tag: type, attributes: {}, children, text: '' }, undefined, null)
}

/** The elements at the top of a plan. */
export function elementsOf(document: XmlNode): PlanElement[] {
  return document.children.filter(({ tag }) => tag === 'hashTree').flatMap((tree) => elementsIn(tree, null))
}

function elementsIn(tree: XmlNode, parent: PlanElement | null): PlanElement[] {
  const nodes = tree.children
  return nodes.flatMap((node, i) => {
    if (node.tag === 'hashTree') return []
    const next = nodes[i + 1]
    return [new PlanElement(node, next?.tag === 'hashTree' ? next : undefined, parent)]
  })
}

/** The settings that the import has read, see `unread.ts`. */
const read = new WeakSet<XmlNode>()

/** The settings of an element. A missing one counts as empty. */
export class Properties {
  readonly #node: XmlNode

  constructor(node: XmlNode) {
    this.#node = node
  }

  /** The `name` attribute, which the elements of a list have. */
  get name(): string {
    return this.#node.attributes['name'] ?? ''
  }

  text(name: string): string {
    this.#read(name)
    return this.peek(name)
  }

  /** Like `text`, but the setting does not count as read. */
  peek(name: string): string {
    const found = this.#find(name)
    return found === undefined ? '' : textOf(found)
  }

  has(name: string): boolean {
    return this.#find(name) !== undefined
  }

  flag(name: string, otherwise = false): boolean {
    const written = this.text(name).trim().toLowerCase()
    return written === '' ? otherwise : written === 'true'
  }

  /** An element inside this one, such as the arguments of a sampler. */
  inner(name: string): Properties | null {
    const found = this.#find(name)
    return found === undefined ? null : new Properties(found)
  }

  /** The enabled elements of a list. */
  items(name: string): Properties[] {
    return (this.#find(name)?.children ?? [])
      .filter((node) => node.tag === 'elementProp' && node.attributes['enabled'] !== 'false')
      .map((node) => new Properties(node))
  }

  /** The texts of a list. */
  texts(name: string): string[] {
    return (this.#read(name)?.children ?? []).map(textOf)
  }

  /** A list of lists of texts. */
  rows(name: string): string[][] {
    return (this.#read(name)?.children ?? []).map((row) => row.children.map(textOf))
  }

  /** All texts of the element, one per line. */
  allText(): string {
    const textsIn = (node: XmlNode): string[] => [node.text, ...node.children.flatMap(textsIn)]
    return textsIn(this.#node)
      .filter((text) => text.trim() !== '')
      .join('\n')
  }

  /** The texts that JMeter evaluates: all but the comment. They do not count as read. */
  settingTexts(): string[] {
    const textsIn = (node: XmlNode): string[] =>
      /\.(?:comments|desc)$/.test(nameOf(node) ?? '') ? [] : [node.text, ...node.children.flatMap(textsIn)]
    return textsIn(this.#node)
  }

  /** Counts settings as read which have no effect in this place. Without names, all of them. */
  ignore(...names: string[]): void {
    if (names.length === 0) read.add(this.#node)
    for (const name of names) this.#read(name)
  }

  /** Whether any setting was read. `has` and `allText` do not count. */
  get wasRead(): boolean {
    const hasRead = (node: XmlNode): boolean => read.has(node) || node.children.some(hasRead)
    return hasRead(this.#node)
  }

  /** The settings that were not read, at any depth. The texts of a list have the name of the list. */
  unread(): [name: string, value: string][] {
    const under = (parent: XmlNode, list: string): [string, string][] =>
      parent.children.flatMap((node) => {
        if (read.has(node) || (node.tag === 'elementProp' && node.attributes['enabled'] === 'false')) return []
        const name = parent.tag === 'collectionProp' ? list : (nameOf(node) ?? node.tag)
        return /^(?:element|collection)Prop$/.test(node.tag) ? under(node, name) : [[name, textOf(node).trim()]]
      })
    return read.has(this.#node) ? [] : under(this.#node, '')
  }

  #read(name: string): XmlNode | undefined {
    const found = this.#node.children.filter((node) => nameOf(node) === name)
    for (const node of found) read.add(node)
    return found.at(-1)
  }

  /** As in JMeter, the last of several settings with one name applies. */
  #find(name: string): XmlNode | undefined {
    return this.#node.children.findLast((node) => nameOf(node) === name)
  }
}

/** Some classes store the name and the value of a property in child elements instead of attributes. */
function nameOf(node: XmlNode): string | undefined {
  return node.attributes['name'] ?? node.children.find(({ tag }) => tag === 'name')?.text
}

function textOf(node: XmlNode): string {
  return node.children.find(({ tag }) => tag === 'value')?.text ?? node.text
}
