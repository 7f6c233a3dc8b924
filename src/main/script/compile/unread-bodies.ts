import type { AnyNode, CallExpression, MemberExpression, ObjectExpression } from 'acorn'
import type { Variable } from 'eslint-scope'
import { importedBy } from './link-modules.ts'
import { isData } from './plain-calls.ts'
import { computesRequire, requiredModule, type SourceModule } from './source-module.ts'
import { isFunction, memberName, parentOf } from './syntax-tree.ts'
import { canBeRead } from './wait-places.ts'

/**
 * Finds the requests whose body a script can never read, as in `check(http.get(url), { ok: (r) => r.status === 200 })`.
 * The memory of such a body is used again at once; otherwise only a collection of the whole heap could tell that it is
 * free. A response that is used in any way not listed here keeps its body.
 */

const REQUESTS = new Set('get post put patch query del options request'.split(' '))
/** The fields of a response that lead neither to its body nor to the response itself. */
const OTHER_FIELDS = new Set(
  `status status_text proto url error error_code headers cookies timings request remote_ip remote_port tls_version
  tls_cipher_suite ocsp`.split(/\s+/),
)
/** The built-in modules whose functions must be the original ones. */
const TRUSTED = new Set<unknown>(['k6', 'k6/http'])
/** Members that lead to a prototype, whose getters could be replaced, or to the module itself. */
const REFLECTION = /^(?:getPrototypeOf|constructor|valueOf|default|__\w+__)$/

export function unreadRequests(modules: readonly SourceModule[]): ReadonlySet<AnyNode> {
  if (modules.some(mayInterfere)) return new Set()
  return new Set(modules.flatMap((module) => module.nodes.filter((node) => isUnreadRequest(node, module))))
}

/** Whether a module could replace `http.get`, `check` or a getter of responses, or use a variable unseen. */
function mayInterfere(module: SourceModule): boolean {
  if (computesRequire(module) || module.globalReferences.some(({ identifier }) => identifier.name === 'eval'))
    return true
  return module.nodes.some((node) => {
    if (node.type === 'MemberExpression') return REFLECTION.test(memberName(node) ?? '')
    if (node.type === 'ExportAllDeclaration' || node.type === 'ExportNamedDeclaration')
      return TRUSTED.has(node.source?.value)
    if (node.type !== 'Identifier') return TRUSTED.has(requiredModule(node, module))
    const parent = parentOf(node)
    if (parent.type.startsWith('Import') || wholeModule(node, module) === undefined) return false
    const isNamed = parent.type === 'MemberExpression' && parent.object === node && memberName(parent) !== undefined
    return !isNamed || !(isRead(parent) || isCalled(parent))
  })
}

function isUnreadRequest(node: AnyNode, module: SourceModule): boolean {
  return (
    node.type === 'CallExpression' && REQUESTS.has(calledIn('k6/http', node, module)) && ignoresBody(node, module, true)
  )
}

/** @param node an expression whose value may be a response. @param mayStore whether to follow it into a variable. */
function ignoresBody(node: AnyNode, module: SourceModule, mayStore: boolean): boolean {
  const parent = parentOf(node)
  switch (parent.type) {
    case 'ExpressionStatement':
      return true
    case 'MemberExpression':
      return parent.object === node && OTHER_FIELDS.has(memberName(parent) ?? '') && isRead(parent)
    case 'CallExpression': {
      const [value, checks] = parent.arguments
      const isChecked = value === node && calledIn('k6', parent, module) === 'check'
      return isChecked && checks?.type === 'ObjectExpression' && checksIgnoreBody(checks, module)
    }
    case 'VariableDeclarator':
      return mayStore && variableIgnoresBody(module.variables.get(parent.id), module)
    case 'AssignmentExpression': {
      const isStored = mayStore && parent.operator === '=' && parentOf(parent).type === 'ExpressionStatement'
      return isStored && variableIgnoresBody(module.variables.get(parent.left), module)
    }
    default:
      return false
  }
}

function checksIgnoreBody({ properties }: ObjectExpression, module: SourceModule): boolean {
  return properties.every((check) => {
    if (check.type !== 'Property' || check.kind !== 'init') return false
    const { value } = check
    return isFunction(value)
      ? value.params.slice(0, 1).every((first) => variableIgnoresBody(module.variables.get(first), module)) &&
          !usesArguments(value, module)
      : isData(value)
  })
}

const known = new WeakMap<Variable, boolean>()

function variableIgnoresBody(variable: Variable | undefined, module: SourceModule): boolean {
  if (variable === undefined || module.isCommonJs) return false
  if (known.has(variable)) return known.get(variable)!
  const isLocal = variable.defs.every(
    ({ type, parent }) =>
      type === 'Parameter' || (type === 'Variable' && !parentOf(parent as AnyNode).type.startsWith('Export')),
  )
  const ignores =
    isLocal &&
    variable.references.every((use) => use.isWriteOnly() || ignoresBody(use.identifier as AnyNode, module, false))
  known.set(variable, ignores)
  return ignores
}

function usesArguments(node: AnyNode, { scopes }: SourceModule): boolean {
  const scope = scopes.acquire(node as Parameters<typeof scopes.acquire>[0], true)
  return (scope?.set.get('arguments')?.references.length ?? 0) > 0
}

/** Returns the name of the function of a built-in module that is called; empty for any other call. */
function calledIn(builtIn: string, { callee }: CallExpression, module: SourceModule): string {
  if (callee.type === 'MemberExpression')
    return wholeModule(callee.object, module) === builtIn ? (memberName(callee) ?? '') : ''
  const imported = importedBy(module, callee)
  return imported?.from === builtIn ? (imported.name ?? '') : ''
}

/** Returns the trusted module if the node is the object with all of its functions, like `http`. */
function wholeModule(node: AnyNode, module: SourceModule): unknown {
  const { from, name = 'default' } = importedBy(module, node) ?? {}
  return TRUSTED.has(from) && name === 'default' ? from : undefined
}

function isRead(member: MemberExpression): boolean {
  const parent = parentOf(member)
  return canBeRead(member) && !(parent.type === 'AssignmentExpression' && parent.left === member)
}

function isCalled(member: MemberExpression): boolean {
  const parent = parentOf(member)
  return parent.type === 'CallExpression' || parent.type === 'TaggedTemplateExpression'
}
