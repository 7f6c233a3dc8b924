import type { AnyNode, ObjectExpression } from 'acorn'
import type { FlowContext } from './flow-context.ts'
import { definitionOf, type SourceModule } from './source-module.ts'
import { parentOf, visitAll } from './syntax-tree.ts'
import { ObjectValue, ValueSet, type FunctionValue } from './values.ts'

/**
 * In a bundle, each CommonJS module is a function, and one loader calls all of them. Following that loader would mix up
 * the exports of all modules, so the analysis gives each function its own `module` and `exports`.
 */

/** The modules of webpack: an object with their functions, keyed by id, and the function that loads one. */
interface WebpackModules {
  table: ObjectExpression
  loader: Extract<AnyNode, { type: 'FunctionDeclaration' }>
}

/** The loader's call `table[id](module, module.exports, loader)`. */
const CALLS_MODULE = /^[\w$]+\[[\w$]+\](\.call)?\(([\w$]+\.exports,\s*)?([\w$]+),\s*\3\.exports,\s*[\w$]+\)$/
const found = new WeakMap<SourceModule, WebpackModules | null>()

function webpackModulesOf(module: SourceModule): WebpackModules | null {
  if (found.has(module)) return found.get(module)!
  found.set(module, null)
  visitAll(module.program, (node) => {
    if (node.type !== 'CallExpression' || node.arguments.length < 3) return
    if (!CALLS_MODULE.test(module.text.slice(node.start, node.end))) return
    let name: AnyNode = node.callee
    while (name.type === 'MemberExpression') name = name.object
    const [table, loader] = [definitionOf(name, module), definitionOf(node.arguments.at(-1)!, module)]
    // A package can itself be a bundle. The largest table is the outer one.
    if (
      table?.type === 'ObjectExpression' &&
      loader?.type === 'FunctionDeclaration' &&
      lengthOf(table) > lengthOf(found.get(module)?.table)
    )
      found.set(module, { table, loader })
  })
  return found.get(module)!
}

function lengthOf(node: AnyNode | undefined): number {
  return node === undefined ? 0 : node.end - node.start
}

/** Returns the id of a module of webpack, or undefined for any other function. */
function idOf(node: AnyNode, module: SourceModule): string | undefined {
  const property = parentOf(node)
  if (property.type !== 'Property' || parentOf(property) !== webpackModulesOf(module)?.table) return undefined
  return property.key.type === 'Literal' ? String(property.key.value) : undefined
}

/**
 * Whether a function is a webpack module. Webpack writes these as methods, but calls each with its exports as `this`.
 */
export function isWebpackModule(node: AnyNode, { module, script }: FlowContext): boolean {
  return script.skipped !== null && idOf(node, module) !== undefined
}

/** Whether a name is `__webpack_require__`: the loader itself, or the third parameter of a module. */
export function isWebpackLoader(name: AnyNode, module: SourceModule): boolean {
  const definition = module.variables.get(name)?.defs[0]
  if (definition?.type === 'FunctionName') return definition.node === webpackModulesOf(module)?.loader
  if (definition?.type !== 'Parameter' || definition.node.params[2] !== definition.name) return false
  return idOf(definition.node as AnyNode, module) !== undefined
}

/** Returns the result of a call such as `__webpack_require__(543)`, or undefined for any other node. */
export function loadedByWebpack(node: AnyNode, { module, own, script }: FlowContext): ValueSet | undefined {
  if (script.skipped === null || node.type !== 'CallExpression') return undefined
  const [id] = node.arguments
  if (id?.type !== 'Literal' || !isWebpackLoader(node.callee, module)) return undefined
  return own.bundled.property(String(id.value))
}

/** If the function is a webpack module, records its exports under its id for the loader, and returns true. */
export function registerWebpackModule(value: FunctionValue, context: FlowContext): boolean {
  const id = idOf(value.node, context.module)
  if (id === undefined) return false
  exportsOf(value, 0).flowInto(context.own.bundled.property(id))
  value.accept(context.follow(webpackModulesOf(context.module)!.loader.id, context), 2)
  return true
}

/**
 * Simulates a call of a bundled module's function, and returns its exports.
 * @param position index of the parameter `module`. The first two parameters are `module` and `exports`, in either
 * order.
 */
export function exportsOf(value: FunctionValue, position: 0 | 1): ValueSet {
  const module = new ObjectValue()
  const exports = module.property('exports')
  exports.add(new ObjectValue())
  value.isBundledModule = true
  value.accept(ValueSet.of(module), position)
  value.accept(exports, 1 - position)
  exports.flowInto(value.self)
  return exports
}
