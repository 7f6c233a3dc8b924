import type { AnyNode } from 'acorn'
import { definitionOf, type SourceModule } from './source-module.ts'
import { functionAround, memberName, parentOf } from './syntax-tree.ts'

const LIBRARY = /^https?:|(?:^|[/\\])node_modules[/\\]/
const CHANGES = /^(?:push|pop|shift|unshift|splice|set|delete|clear)$/
/** Their methods change nothing that the script can read. */
const WITHOUT_VALUES = /^(?:Counter|Gauge|Rate|Trend|SharedArray|RegExp)$/

/**
 * Whether a user may keep something from one iteration for a later one: a function changes a variable of a module, or
 * the object in it. Libraries do not count, because what they keep is a cache.
 */
export function keepsValues(modules: readonly SourceModule[]): boolean {
  return modules.some((module) => {
    if (LIBRARY.test(module.file)) return false
    return module.scopes.scopes.some(({ references }) =>
      references.some((reference) => {
        const name = reference.identifier as AnyNode
        const declared = reference.resolved?.identifiers[0] as AnyNode | undefined
        const isOfModule = reference.resolved === null || (declared !== undefined && !functionAround(declared))
        return isOfModule && functionAround(name) !== undefined && (reference.isWrite() || isChanged(name, module))
      }),
    )
  })
}

function isChanged(name: AnyNode, module: SourceModule): boolean {
  let [node, parent] = [name, parentOf(name)]
  while (parent.type === 'MemberExpression' && parent.object === node) [node, parent] = [parent, parentOf(parent)]
  if (parent.type === 'AssignmentExpression') return parent.left === node
  if (parent.type !== 'CallExpression') return parent.type === 'UpdateExpression'
  const { callee, arguments: given } = parent
  if (callee.type !== 'MemberExpression') return false
  if (callee !== node) return given[0] === node && memberName(callee) === 'assign'
  const value = definitionOf(name, module)
  if (value?.type === 'NewExpression') {
    const type = value.callee.type === 'MemberExpression' ? value.callee.property : value.callee
    return !(type.type === 'Identifier' && WITHOUT_VALUES.test(type.name))
  }
  return value != null && CHANGES.test(memberName(callee) ?? '')
}
