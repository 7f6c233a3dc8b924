import { allNodes, type Node, type Statement } from '../../../java/syntax.ts'
import { scriptSettingsOf } from '../code/element-code.ts'
import type { PlanElement } from '../document/plan.ts'
import { dottedName, languageNamed, referencesIn, treeOf } from '../code/source.ts'
import { isScript } from '../document/element-kinds.ts'

/** The variables and properties that scripts name. It needs only their syntax, so also works without a translation. */

export interface ScriptNames {
  reads: string[]
  /** Of a computed name such as `"id_" + i`, the beginning: `id`. */
  writes: string[]
  /** The variables that it sets, each with its text if that is literal. */
  puts: [name: string, text: string | undefined][]
  propertyWrites: string[]
  /** The beginnings of the computed names of properties that it sets. An empty one can be any. */
  computedProperties: string[]
  /** What it calls. A property stands for its getter, or for its setter if it is assigned. */
  methods: string[]
  /** It uses `vars` or `props` for more than `get`. */
  mayWrite: boolean
  /** It may set variables that it does not name. */
  writesAny: boolean
  /** It cannot be parsed, so the lists hold all its words. */
  isGuessed?: true
}

const CALLS = {
  reads: /(?:^|\.)vars\.get(?:Object)?$/,
  writes: /(?:^|\.)vars\.put(?:Object|All)?$/,
  propertyWrites: /(?:^|\.)(?:props\.put|setProperty)$/,
  manyProperties: /(?:^|\.)props\.(?:load|putAll)$/,
}

/**
 * Those of the script or the condition of an element, and of the functions in its texts.
 * @param script replaces that of the element, which may be in a file.
 */
export function scriptNamesOf(element: PlanElement, script?: string): ScriptNames[] {
  const texts = [element.name, ...element.properties.settingTexts()]
  const found = texts
    .flatMap((text) => referencesIn(text))
    .flatMap(({ name, given, written }) => {
      const language = languageNamed(name.slice(2))
      return language && given ? namesIn(treeOf(given[0] ?? [], language), written) : []
    })
  if (element.type === 'IfController')
    for (const text of texts) found.push(namesIn(treeOf(text, 'javascript') ?? [], text))
  if (!isScript(element)) return found
  const { text, language } = scriptSettingsOf(element)
  const known = languageNamed(language)
  return [...found, namesIn(known ? treeOf(script ?? text, known) : null, script ?? text)]
}

/** @param tree null if the script cannot be parsed. Then any of its words may be read or written. */
function namesIn(tree: Statement[] | null, text: string): ScriptNames {
  if (tree === null) {
    const words = [...new Set(text.match(/[\p{L}\d_.-]+/gu))]
    const methods = words
      .flatMap((word) => word.split('.'))
      .flatMap((name) => [name, accessor('get', name), accessor('set', name)])
    const mayWrite = methods.includes('vars') || methods.includes('props')
    const names = { reads: words, writes: words, puts: [], propertyWrites: words, computedProperties: [] }
    return { methods, mayWrite, ...names, writesAny: true, isGuessed: true }
  }
  const nodes = allNodes(tree)
  const keys = (call: RegExp): Node[] =>
    nodes.flatMap((node) => (node.kind === 'call' && call.test(dottedName(node)) ? node.args.slice(0, 1) : []))
  const properties = [...keys(CALLS.propertyWrites), ...nodes.flatMap(assignedProperty)]
  const read = new Set<Node | null>(
    nodes.flatMap((node) => (node.kind === 'call' && node.name.startsWith('get') ? [node.target] : [])),
  )
  return {
    methods: nodes.flatMap(methodOf),
    mayWrite: nodes.some((node) => node.kind === 'name' && ['vars', 'props'].includes(node.name) && !read.has(node)),
    reads: keys(CALLS.reads).flatMap(beginningOf),
    writes: keys(CALLS.writes)
      .flatMap(beginningOf)
      .map((name) => name.replace(/_$/, '')),
    puts: nodes.flatMap(putOf),
    propertyWrites: properties.filter(isLiteral).flatMap(beginningOf),
    computedProperties: [
      ...properties.filter((key) => !isLiteral(key)).map((key) => beginningOf(key)[0] ?? ''),
      ...keys(CALLS.manyProperties).map(() => ''),
    ],
    writesAny: keys(CALLS.writes).some((key) => beginningOf(key).length === 0),
  }
}

function putOf(node: Node): ScriptNames['puts'] {
  const [name, value] = node.kind === 'call' && CALLS.writes.test(dottedName(node)) ? node.args : []
  if (name === undefined || value === undefined || !isLiteral(name)) return []
  return [[beginningOf(name)[0]!, isLiteral(value) ? beginningOf(value)[0] : undefined]]
}

/** The name in `props['name'] = …` and `props.name = …`. */
function assignedProperty(node: Node): Node | [] {
  const place = node.kind === 'assign' ? node.target : null
  if ((place?.kind !== 'index' && place?.kind !== 'property') || dottedName(place.target) !== 'props') return []
  return place.kind === 'index' ? place.index : { ...place, kind: 'string', quote: '"', parts: [place.name] }
}

function isLiteral(node: Node): boolean {
  return node.kind === 'string' && node.parts.length === 1 && typeof node.parts[0] === 'string'
}

function methodOf(node: Node): string | [] {
  if (node.kind === 'assign' && node.target.kind === 'property') return accessor('set', node.target.name)
  return node.kind === 'property' ? accessor('get', node.name) : node.kind === 'call' ? node.name : []
}

function accessor(kind: 'get' | 'set', property: string): string {
  return kind + property.charAt(0).toUpperCase() + property.slice(1)
}

/** The literal text with which an expression begins, if any. */
function beginningOf(node: Node): string[] {
  if (node.kind === 'binary' && node.operator === '+') return beginningOf(node.left)
  return node.kind === 'string' && typeof node.parts[0] === 'string' ? [node.parts[0]] : []
}
