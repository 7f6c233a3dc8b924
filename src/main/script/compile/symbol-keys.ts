import type { AnyNode } from 'acorn'
import type { SourceModule } from './source-module.ts'
import { constantText, memberName, parentOf, propertyName } from './syntax-tree.ts'

/**
 * Names the keys of properties for the analysis, including symbols: after `const Send = Symbol.for('send')`, the key of
 * `api[Send]` is called `Symbol(send)`. A method without a known name could be the target of any method call, so one
 * such method that sends a request would make the whole script wait.
 */

type Keyed = { computed: boolean } & ({ key: AnyNode } | { property: AnyNode })

/** Returns undefined if the key is only known when the script runs. */
export function keyName(node: Keyed, module: SourceModule): string | undefined {
  const [name, key] = 'key' in node ? [propertyName(node), node.key] : [memberName(node), node.property]
  return name ?? symbolName(constantValue(key, module) ?? key, module)
}

/**
 * Returns the initializer of a variable that is never reassigned. Exported variables are left out, because the analysis
 * would not derive the same key name in the modules that import them.
 */
function constantValue(node: AnyNode, { variables }: SourceModule): AnyNode | null | undefined {
  const variable = variables.get(node)
  const definition = variable?.defs[0]
  if (definition?.type !== 'Variable' || variable!.references.filter((one) => one.isWrite()).length > 1)
    return undefined
  const places = [definition.parent, ...variable!.references.map(({ identifier }) => identifier)] as AnyNode[]
  return places.some((place) => parentOf(place).type.startsWith('Export'))
    ? undefined
    : (definition.node.init as AnyNode)
}

/**
 * Returns the key name for `Symbol('send')` or `Symbol.for('send')`. Symbols with the same description count as one.
 */
function symbolName(node: AnyNode, { variables }: SourceModule): string | undefined {
  if (node.type !== 'CallExpression') return undefined
  const { callee } = node
  const root = callee.type === 'MemberExpression' && memberName(callee) === 'for' ? callee.object : callee
  const description = constantText(node.arguments[0])
  const isSymbol = root.type === 'Identifier' && root.name === 'Symbol' && !variables.has(root)
  return isSymbol && description !== undefined ? `Symbol(${description})` : undefined
}
