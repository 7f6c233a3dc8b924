import type { AnyNode, CallExpression, NewExpression } from 'acorn'
import type MagicString from 'magic-string'
import { memberName, parentOf } from './syntax-tree.ts'
import { wrap } from './text-edits.ts'

/** Functions that see only the own properties of their arguments, or let another object stand for them. */
const LISTING =
  /^(?:Object\.(?:assign|create|entries|getOwnProperty\w+|hasOwn|keys|values)|Reflect\.(?:ownKeys|getOwn\w+)|Proxy(?:\.revocable)?|(?:hasOwnProperty|propertyIsEnumerable)\.call)$/
/** Expressions whose value cannot be a response. */
const PLAIN = new Set(['Literal', 'ObjectExpression', 'ArrayExpression', 'SpreadElement'])

/** Finds the expressions whose fields a module lists or copies, such as `x` in `{ ...x }` and `Object.keys(x)`. */
export function copiedValues(nodes: readonly AnyNode[]): AnyNode[] {
  const found: AnyNode[] = []
  for (const node of nodes) {
    if (node.type === 'SpreadElement' && parentOf(node).type === 'ObjectExpression') found.push(node.argument)
    else if (node.type === 'ForInStatement') found.push(node.right)
    else if (node.type === 'VariableDeclarator' && node.init && hasRest(node.id)) found.push(node.init)
    else if (node.type === 'AssignmentExpression' && hasRest(node.left)) found.push(node.right)
    else if (node.type === 'CallExpression' || node.type === 'NewExpression') found.push(...listedBy(node))
  }
  return found.filter(({ type }) => !PLAIN.has(type))
}

/** Makes the fields of a response ordinary properties, if the expression is one. See `lazy-fields.ts`. */
export function printCopy(code: MagicString, node: AnyNode): void {
  wrap(code, node, ' $support.withOwnFields(', ')')
}

function hasRest(pattern: AnyNode): boolean {
  return pattern.type === 'ObjectPattern' && pattern.properties.at(-1)?.type === 'RestElement'
}

function listedBy({ callee, arguments: given }: CallExpression | NewExpression): AnyNode[] {
  const name = callee.type === 'MemberExpression' ? `${lastName(callee.object)}.${lastName(callee)}` : lastName(callee)
  if (!LISTING.test(name)) return []
  return name === 'Object.assign' ? given : given.slice(0, 1)
}

function lastName(node: AnyNode): string {
  if (node.type === 'Identifier') return node.name
  return node.type === 'MemberExpression' ? (memberName(node) ?? '') : ''
}
