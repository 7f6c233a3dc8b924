import type { AnyNode } from 'acorn'
import { literalText, nameOf } from './syntax-tree.ts'

/** What a script may read of `pm.request`, and so may sign. What it only logs, replaces or adds to does not count. */

const PARTS = ['url', 'body', 'headers']
const OF_METHOD: Readonly<Record<string, string[]>> = { getHeaders: ['headers'], toJSON: PARTS }
const WRITES = /^(?:add|append|prepend|upsert|remove|update|clear|has|isEmpty|mode|(?:add|remove)QueryParams)$/

/**
 * Returns some of `url`, `body` and `headers`, or `header NAME` for one that it asks for by its name.
 * @param node a name or a property. The request can have any name, as a parameter of a function.
 */
export function partsRead(name: string, node: AnyNode, path: readonly AnyNode[]): string[] {
  if (name !== 'request' && !PARTS.includes(name) && !Object.hasOwn(OF_METHOD, name)) return []
  const parent = path.at(-1)!
  const isTaken = node.type === 'MemberExpression' || path.at(-2)?.type === 'ObjectPattern'
  if (!isTaken || path.some(isLogging)) return []
  const member = parent.type === 'MemberExpression' && parent.object === node ? nameOf(parent) : null
  if (name === 'request') return member === null && parent.type !== 'VariableDeclarator' ? PARTS : []
  if (!PARTS.includes(name)) return OF_METHOD[name]!
  let [last, up] = [node, 1]
  for (let outer = parent; outer.type === 'MemberExpression' && outer.object === last; outer = path.at(-++up)!) {
    last = outer
    if (WRITES.test(nameOf(last) ?? '')) return []
  }
  const user = path.at(-up)!
  if (user.type === 'AssignmentExpression' && user.operator === '=' && user.left === last) return []
  const header =
    name === 'headers' && member === 'get' && user.type === 'CallExpression' && literalText(user.arguments[0])
  return [header ? `header ${header.toLowerCase()}` : name]
}

function isLogging(node: AnyNode): boolean {
  return (
    node.type === 'CallExpression' &&
    node.callee.type === 'MemberExpression' &&
    nameOf(node.callee.object) === 'console'
  )
}
