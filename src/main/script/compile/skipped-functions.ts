import type { AnyNode } from 'acorn'
import { methodsOfBuiltIn } from './built-in-modules.ts'
import { isWebpackLoader, loadedByWebpack, registerWebpackModule } from './bundled-modules.ts'
import type { FlowContext, ScriptValues } from './flow-context.ts'
import { requiredModule } from './source-module.ts'
import { forEachChild, parentOf } from './syntax-tree.ts'
import {
  BuiltInFunction,
  Factory,
  FunctionValue,
  LibraryValue,
  ObjectValue,
  type Value,
  type ValueSet,
} from './values.ts'

/**
 * A bundle that contains packages such as lodash is too large to analyse as a whole. But a function can only wait if it
 * can reach a function that waits, through its arguments, `this` or outer variables. So the bodies of a bundle's
 * functions are skipped at first. Each is analysed only once it turns out to reach such a function.
 */

const METHODS_OF_RESPONSES = methodsOfBuiltIn('k6/http')

/**
 * Skips the body of a function. One {@link LibraryValue} stands for whatever it returns, or stores in the objects and
 * variables that it can see. If that value is given a function that waits, the body is followed after all.
 */
export function skipBody(value: FunctionValue, context: FlowContext, followBody: () => void): void {
  const { node, module } = value
  // Never analyse the webpack loader. `bundled-modules.ts` models it instead.
  if (node.type === 'FunctionDeclaration' && node.id !== null && isWebpackLoader(node.id, module)) return
  const unknown = new LibraryValue(module)
  const isModule = registerWebpackModule(value, context)
  const { used, changed } = outerValues(node, isModule, unknown, context)
  value.closure = used
  value.returns.add(unknown)
  value.instance.elements.add(unknown)
  // The third argument of a module is the loader, which it does not change.
  for (const objects of [...changed, ...(isModule ? value.parameters.slice(0, 2) : [value.arguments.elements])])
    objects.forEach((object) => {
      if (object instanceof ObjectValue) object.elements.add(unknown)
    })

  const code = module.text.slice(node.start, node.end)
  if (METHODS_OF_RESPONSES.some((name) => code.includes(`.${name}(`))) followBody()
  else context.script.skipped!.push({ value, given: [value.arguments.elements, unknown.received], followBody })
}

/**
 * Returns the outer values that a function uses, and those that it may change. A value counts as changed unless the
 * function only calls it. Adds `unknown` to the outer variables that the function assigns.
 */
function outerValues(
  node: AnyNode,
  isModule: boolean,
  unknown: LibraryValue,
  context: FlowContext,
): { used: ValueSet[]; changed: ValueSet[] } {
  const { module } = context
  const scope = module.scopes.acquire(node as never, true)!
  const changed = new Set(usesThis(node) ? [context.self, context.base] : [])
  const used = new Set(changed)
  // A module of webpack gets other modules through its parameter, not through outer variables.
  for (const { identifier } of isModule ? scope.variables.flatMap(({ references }) => references) : [])
    used.add(loadedByWebpack(parentOf(identifier as AnyNode), context))
  for (const reference of scope.through) {
    const name = reference.identifier as AnyNode
    const parent = parentOf(name)
    const isImport = requiredModule(parent, module) !== undefined
    const values = loadedByWebpack(parent, context) ?? context.follow(isImport ? parent : name, context)
    used.add(values)
    if (reference.isWrite()) values?.add(unknown)
    else if (!('callee' in parent && parent.callee === name)) changed.add(values)
  }
  const known = (sets: typeof used): ValueSet[] => [...sets].filter((values) => values !== undefined)
  return { used: known(used), changed: known(changed) }
}

/** Inner functions have their own `this`, unless they are arrow functions. */
function usesThis(node: AnyNode): boolean {
  let isUsed = node.type === 'ThisExpression' || node.type === 'Super'
  forEachChild(node, (child) => {
    isUsed ||= child.type !== 'FunctionExpression' && child.type !== 'FunctionDeclaration' && usesThis(child)
  })
  return isUsed
}

/** Analyses the skipped functions that can reach a function that waits. Returns false if there are none. */
export function followSkipped(script: ScriptValues, waiting: ReadonlySet<FunctionValue>): boolean {
  const { skipped } = script
  if (skipped === null) return false
  const leading = leadingToWaits(
    skipped.flatMap(({ value, given }) => [value, ...given]),
    waiting,
  )
  const { needed = [], others = [] } = Object.groupBy(skipped, ({ value, given }) =>
    [...value.closure, ...given].some((values) => leading.has(values)) ? 'needed' : 'others',
  )
  script.skipped = others
  for (const { followBody } of needed) followBody()
  return needed.length > 0
}

type Part = Value | ValueSet

/** Returns the values and sets from which a function that waits can be reached, however indirectly. */
function leadingToWaits(roots: readonly Part[], waiting: ReadonlySet<Part>): Set<Part> {
  const owners = new Map<Part, Part[]>(roots.map((root) => [root, []]))
  const leading = new Set<Part>()
  for (const owner of owners.keys()) {
    if (owner instanceof BuiltInFunction || waiting.has(owner)) leading.add(owner)
    for (const part of partsOf(owner)) {
      if (!owners.has(part)) owners.set(part, [])
      owners.get(part)!.push(owner)
    }
  }
  for (const part of leading) for (const owner of owners.get(part)!) leading.add(owner)
  return leading
}

function partsOf(owner: Part): readonly Part[] {
  if (owner instanceof FunctionValue) return [owner.contents, owner.returns, ...owner.closure]
  if (owner instanceof Factory) return [owner.result]
  if (owner instanceof ObjectValue) return [owner.contents]
  return 'values' in owner ? owner.values : []
}
