import type { AnyNode } from 'acorn'
import { literalText, nameOf } from './syntax-tree.ts'

/** Finds out whether a script uses `pm.request` only in the ways for which `SimpleRequest` can stand in. */

/** The methods of the URL that only return a text. */
export const URL_TEXTS = ['toString', 'getHost', 'getRemote', 'getPath', 'getQueryString', 'getPathWithQuery'] as const

const READS = new Set(['method', 'body.raw', 'body.mode'])
const URL_CALLS = new Set(URL_TEXTS.map((name) => `url.${name}`))
const HEADER_CALLS = new Set(['headers.add', 'headers.upsert'])
/** Other ways to the request, or to the classes of its parts. */
const OTHER_WAYS = new Set<unknown>(['insomnia', '__proto__', 'getPrototypeOf'])
/** An expression within these may be assigned or deleted. */
const MAY_CHANGE = /^(?:Update|Unary)Expression$|^(?:Array|Object)Pattern$|^RestElement$|^ChainExpression$/

/** Whether this node may get hold of one of the request's objects, or change more than its headers. */
export function needsRequestObjects(node: AnyNode, path: readonly AnyNode[]): boolean {
  if (literalText(node) === 'postman-collection') return true
  const name = nameOf(node)
  const parent = path.at(-1)!
  if (OTHER_WAYS.has(name)) return true
  if (name === 'pm') return memberOf(node, parent) === null
  if (name !== 'request') return false
  if (node.type === 'MemberExpression') return nameOf(node.object) !== 'pm' || !isSimple(node, path)
  // In `a.request`, the whole expression decides.
  return parent.type !== 'MemberExpression' || parent.property !== node
}

function memberOf(node: AnyNode, parent: AnyNode): string | null {
  return parent.type === 'MemberExpression' && parent.object === node && !parent.computed ? nameOf(parent) : null
}

function isSimple(request: AnyNode, path: readonly AnyNode[]): boolean {
  const part = memberOf(request, path.at(-1)!)
  if (part === null) return false
  if (READS.has(part)) return isOnlyRead(path)
  const toMember = path.slice(0, -1)
  const [user, member] = toMember.slice(-2) as [AnyNode, AnyNode]
  const chain = `${part}.${memberOf(path.at(-1)!, member)}`
  if (READS.has(chain)) return isOnlyRead(toMember)
  if (user.type !== 'CallExpression' || user.callee !== member) return false
  return HEADER_CALLS.has(chain) || (URL_CALLS.has(chain) && user.arguments.length === 0)
}

/** @param path ends with the expression. */
function isOnlyRead(path: readonly AnyNode[]): boolean {
  const [node, parent] = [path.at(-1)!, path.at(-2)!]
  if (parent.type === 'Property') return path.at(-3)!.type === 'ObjectExpression'
  if (parent.type === 'BinaryExpression' || parent.type === 'LogicalExpression') return true
  return !MAY_CHANGE.test(parent.type) && Reflect.get(parent, 'left') !== node
}
