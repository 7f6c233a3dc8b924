import type { AnyNode } from 'acorn'
import { ANY } from './code-uses.ts'
import { boundBy, nameOf, namesOfPattern } from './syntax-tree.ts'

/** Finds the global names that a script may change. The others can bypass the proxy of its user. */

const GLOBAL_OBJECT = new Set<unknown>(['globalThis', 'global'])
/** They execute a text. The `constructor` of a function is `Function`. */
const COMPILERS = new Set<unknown>(['eval', 'Function', 'constructor'])

/** The names that a node may declare, assign or delete; {@link ANY} if they are not written in it. */
export function changedBy(node: AnyNode, path: readonly AnyNode[]): string[] {
  if (node.type === 'ForInStatement' || node.type === 'ForOfStatement')
    return node.left.type === 'VariableDeclaration' ? [] : namesOfPattern(node.left)
  if (node.type === 'UpdateExpression' || (node.type === 'UnaryExpression' && node.operator === 'delete'))
    return node.argument.type === 'Identifier' ? [node.argument.name] : []
  const name = nameOf(node)
  // In any function, `this` may be the global object.
  const isGlobalObject = node.type === 'ThisExpression' || GLOBAL_OBJECT.has(name)
  if (!isGlobalObject && !COMPILERS.has(name)) return boundBy(node)
  const parent = path.at(-1)!
  // An operator such as `===` or `instanceof` passes nothing on.
  if (parent.type === 'BinaryExpression' || isOnlyKey(node, path)) return []
  const member = parent.type === 'MemberExpression' && parent.object === node ? nameOf(parent) : null
  return [member !== null && (isGlobalObject || member === 'name') ? member : ANY]
}

/** A key in a class or an object reads nothing, unlike one in a pattern. In `a.b`, the whole expression counts for `b`. */
function isOnlyKey(node: AnyNode, path: readonly AnyNode[]): boolean {
  const parent = path.at(-1)!
  if (!('computed' in parent) || parent.computed) return false
  if (parent.type === 'MemberExpression') return parent.property === node
  return parent.key === node && parent.value !== node && path.at(-2)!.type !== 'ObjectPattern'
}
