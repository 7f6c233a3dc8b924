import { Parser, type AnyNode, type Declaration, type Identifier, type Pattern, type Program } from 'acorn'

export interface ParsedText {
  program: Program
  /** The module has no `import` or `export`: it uses `require` and `module.exports`. */
  isCommonJs: boolean
  /** Where the text leaves out a semicolon. */
  missingSemicolons: number[]
  /** All nodes of the program, each before its children. */
  nodes: AnyNode[]
  /** There is an `await` outside of functions. */
  awaits: boolean
}

/** After the types are removed, `export { Item }` can name something that is not declared. */
export class StrippedParser extends Parser {
  checkLocalExport(): void {}
}

/** Parses JavaScript, and gives each node its parent. Throws the SyntaxError of the parser. */
export function parseText(text: string, hadTypes = false): ParsedText {
  const missingSemicolons: number[] = []
  const options = {
    ecmaVersion: 'latest',
    ranges: true,
    allowReturnOutsideFunction: true,
    onInsertedSemicolon: (position: number) => missingSemicolons.push(position),
  } as const
  let program: Program
  let isCommonJs = false
  try {
    program = (hadTypes ? StrippedParser : Parser).parse(text, { ...options, sourceType: 'module' })
    isCommonJs = !program.body.some(({ type }) => type.startsWith('Import') || type.startsWith('Export'))
  } catch (error) {
    // Old libraries use syntax that modules do not allow, such as octal numbers.
    if (/^\s*(import|export)\b/m.test(text)) throw error
    missingSemicolons.length = 0
    program = Parser.parse(text, { ...options, sourceType: 'script' })
    isCommonJs = true
  }
  const nodes: AnyNode[] = []
  let awaits = false
  visitAll(program, (node, parent) => {
    ;(node as Linked).parent = parent
    nodes.push(node)
    const isAwait = node.type === 'AwaitExpression' || (node.type === 'ForOfStatement' && node.await)
    if (isAwait && functionAround(node) === undefined) awaits = true
  })
  if (!isCommonJs) Object.assign(program, { generator: true, async: awaits })
  return { program, isCommonJs, missingSemicolons, nodes, awaits }
}

type Linked = AnyNode & { parent?: AnyNode }

/** Calls `visit` for all descendants of `root`, each before its children. */
export function visitAll(root: AnyNode, visit: (node: AnyNode, parent: AnyNode) => void): void {
  forEachChild(root, (child) => {
    visit(child, root)
    visitAll(child, visit)
  })
}

export type FunctionNode = Extract<AnyNode, { params: unknown }>

export function isFunction(node: AnyNode): node is FunctionNode {
  const { type } = node
  return type === 'FunctionExpression' || type === 'ArrowFunctionExpression' || type === 'FunctionDeclaration'
}

/** Whether code waits with `yield` in place of `await`. An ES module counts as a generator, because it becomes one. */
export function yieldsToWait(owner: AnyNode): boolean {
  return 'generator' in owner && owner.generator && !owner.async
}

export function parentOf(node: AnyNode): AnyNode {
  return (node as Linked).parent!
}

/** Returns the function that contains a node. */
export function functionAround(node: AnyNode): AnyNode | undefined {
  let around: AnyNode | undefined = parentOf(node)
  while (around !== undefined && !isFunction(around)) around = parentOf(around)
  return around
}

/** Returns the line breaks of a text that is removed, so that the following lines keep their numbers. */
export function lineBreaksIn(text: string): string {
  return text.replace(/[^\n]/g, '')
}

/** Calls the function for the direct children of a node, in the order of the text. */
function forEachChild(node: AnyNode, visit: (child: AnyNode) => void): void {
  // Much faster than Object.entries().
  for (const key in node) {
    const value: unknown = node[key as keyof AnyNode]
    if (typeof value !== 'object' || value === null || key === 'parent' || key === 'range') continue
    if (Array.isArray(value)) {
      for (const item of value) if (isNode(item)) visit(item)
    } else if (isNode(value)) visit(value)
  }
}

function isNode(value: unknown): value is AnyNode {
  return typeof (value as AnyNode | null)?.type === 'string'
}

/** Returns the name of a property, or undefined if it is computed or a number. */
export function propertyName(node: { key: AnyNode; computed: boolean }): string | undefined {
  return nameOfKey(node.key, node.computed)
}

/** Returns the name after the dot, or the text in brackets. Undefined for computed names and numbers. */
export function memberName(node: { property: AnyNode; computed: boolean }): string | undefined {
  return nameOfKey(node.property, node.computed)
}

function nameOfKey(key: AnyNode, computed: boolean): string | undefined {
  if (key.type === 'PrivateIdentifier') return `#${key.name}`
  return key.type === 'Identifier' && !computed ? key.name : constantText(key)
}

/** Returns the value of a string literal or a template without expressions; undefined for any other node. */
export function constantText(node: AnyNode | null | undefined): string | undefined {
  if (node?.type === 'Literal') return typeof node.value === 'string' ? node.value : undefined
  const isPlain = node?.type === 'TemplateLiteral' && node.expressions.length === 0
  return isPlain ? (node.quasis[0]!.value.cooked ?? undefined) : undefined
}

/** Returns the name of an import or export. */
export function exportName(node: { type: string; name?: string; value?: unknown }): string {
  return node.name ?? String(node.value)
}

/** Returns the variables that a declaration declares. */
export function declaredNames(node: Declaration): Identifier[] {
  if (node.type !== 'VariableDeclaration') return [node.id]
  const names: Identifier[] = []
  const collect = (pattern: Pattern | null): void => {
    if (pattern?.type === 'Identifier') names.push(pattern)
    else if (pattern?.type === 'AssignmentPattern') collect(pattern.left)
    else if (pattern?.type === 'RestElement') collect(pattern.argument)
    else if (pattern?.type === 'ArrayPattern') pattern.elements.forEach(collect)
    else if (pattern?.type === 'ObjectPattern') {
      for (const property of pattern.properties) collect(property.type === 'Property' ? property.value : property)
    }
  }
  for (const { id } of node.declarations) collect(id)
  return names
}
