import type { AnyNode } from 'acorn'
import type { Variable } from 'eslint-scope'
import { exportsOf, importedBy, type Imported } from './link-modules.ts'
import { definitionOf, type SourceModule } from './source-module.ts'
import { isFunction, memberName, propertyName, type FunctionNode } from './syntax-tree.ts'

/** Finds out what the names in a script stand for, as far as its text shows that. */

/** Where code is read: in its module, with the arguments of the functions around it. Null: none was given. */
export interface Context {
  module: SourceModule
  args: ReadonlyMap<Variable | undefined, Code | null>
}

export interface Code<Node = AnyNode> extends Context {
  node: Node
}

/** Code of the script, or an export of a module. */
export type Origin = Code | Imported

/** Names can refer to each other in a circle. */
const MAX_DEPTH = 20
const KEEP_VALUE = new Set(['Number', 'parseInt', 'parseFloat', 'floor', 'ceil', 'round', 'trunc', 'abs'])

const exportsOfModules = new WeakMap<SourceModule, Map<string | undefined, string | Imported>>()
const changedVariables = new WeakMap<Variable, boolean>()

/** Follows variables, arguments, imports and properties to the code that gives an expression its value. */
export function valueOrigin(node: AnyNode, { module, args }: Context, depth = 0): Origin {
  const itself = { node, module, args }
  if (depth > MAX_DEPTH) return itself
  if (node.type === 'Identifier') {
    const imported = importedBy(module, node)
    if (imported !== undefined) return originOfExport(imported, depth + 1)
    const variable = module.variables.get(node)
    if (variable === undefined || isChanged(variable)) return itself
    const given = args.get(variable)
    const definition = given?.node ?? definitionOf(node, module)
    return definition == null ? itself : valueOrigin(definition, given ?? itself, depth + 1)
  }
  if (node.type !== 'MemberExpression') return itself
  const [owner, name] = [valueOrigin(node.object, itself, depth + 1), memberName(node)]
  if ('from' in owner) return originOfExport({ from: owner.from, name: name ?? '' }, depth + 1)
  const properties = owner.node.type === 'ObjectExpression' && name !== undefined ? owner.node.properties : []
  const found = properties.findLast((one) => one.type === 'Property' && propertyName(one) === name)
  return found?.type === 'Property' ? valueOrigin(found.value, owner, depth + 1) : itself
}

export function originOfExport(imported: Imported, depth = 0): Origin {
  const { from: module, name } = imported
  if (typeof module === 'string' || depth > MAX_DEPTH) return imported
  if (!exportsOfModules.has(module)) exportsOfModules.set(module, new Map(exportsOf(module)))
  const value = exportsOfModules.get(module)!.get(name)
  if (typeof value !== 'string') return value === undefined ? imported : originOfExport(value, depth + 1)
  const node =
    value === '$default'
      ? module.program.body.find((one) => one.type === 'ExportDefaultDeclaration')?.declaration
      : module.scopes.scopes.find(({ type }) => type === 'module')?.set.get(value)?.identifiers[0]
  return node === undefined ? imported : valueOrigin(node as AnyNode, { module, args: new Map() }, depth + 1)
}

function isChanged(variable: Variable): boolean {
  if (!changedVariables.has(variable))
    changedVariables.set(
      variable,
      variable.references.some((use) => use.isWrite() && use.init !== true),
    )
  return changedVariables.get(variable)!
}

export function isOwnFunction(origin: Origin): origin is Code<FunctionNode> {
  return 'node' in origin && isFunction(origin.node)
}

/** The name by which a function is known: that of its export, its property or its variable. '' if it is computed. */
export function calledName(origin: Origin): string {
  if ('from' in origin) return origin.name ?? ''
  const { node } = origin
  return (node.type === 'MemberExpression' ? memberName(node) : 'id' in node ? nameOf(node.id) : nameOf(node)) ?? ''
}

function nameOf(node: AnyNode | null | undefined): string | undefined {
  return node?.type === 'Identifier' ? node.name : undefined
}

/** The context inside a function that is called with these arguments. */
export function inside(called: Code<FunctionNode>, given: readonly AnyNode[], caller: Context): Context {
  const { module, node } = called
  const args = new Map(called.args)
  for (const [index, parameter] of node.params.entries()) {
    const [name, fallback] = parameter.type === 'AssignmentPattern' ? [parameter.left, parameter.right] : [parameter]
    const value = given[index] ? { ...caller, node: given[index] } : fallback && { module, args, node: fallback }
    args.set(module.variables.get(name), value ?? null)
  }
  return { module, args }
}

/** Computes the mean values of numeric expressions, such as 2 for `1 + 2 * Math.random()`. */
export class MeanValues {
  /** The environment variables on which some value depends. They are taken to be unset. */
  readonly variables = new Set<string>()
  readonly #onStep: () => void

  /** @param onStep is called for each expression, and can end the work by throwing. */
  constructor(onStep: () => void) {
    this.#onStep = onStep
  }

  /** Null if it is not known. NaN stands for `undefined` as well. */
  of(expression: AnyNode | null | undefined, context: Context, depth = 0): number | null {
    if (expression == null) return NaN
    this.#onStep()
    const origin = valueOrigin(expression, context)
    if ('from' in origin || depth > MAX_DEPTH) return null
    const { node } = origin
    const of = (part: AnyNode | undefined): number | null => this.of(part, origin, depth + 1)
    switch (node.type) {
      case 'Literal':
        return Number(node.value)
      case 'Identifier':
        return origin.args.get(origin.module.variables.get(node)) === null ? NaN : null
      case 'MemberExpression':
        if (nameOf(node.object) !== '__ENV' || calledName(origin) === '') return null
        this.variables.add(calledName(origin))
        return NaN
      case 'UnaryExpression':
        return node.operator === '+' ? of(node.argument) : null
      case 'BinaryExpression':
        return calculate(node.operator, of(node.left), of(node.right))
      case 'LogicalExpression': {
        const left = node.operator === '&&' ? null : of(node.left)
        return Number.isNaN(left) || (left === 0 && node.operator === '||') ? of(node.right) : left
      }
      case 'ConditionalExpression':
        return Number.isNaN(of(node.test))
          ? of(node.alternate)
          : calculate('min', of(node.consequent), of(node.alternate))
      case 'CallExpression': {
        const called = valueOrigin(node.callee, origin)
        if (!isOwnFunction(called)) return valueOfCall(calledName(called), node.arguments, of)
        return this.of(resultOf(called.node), inside(called, node.arguments, origin), depth + 1)
      }
      default:
        return null
    }
  }
}

function valueOfCall(
  name: string,
  [first, second]: readonly AnyNode[],
  of: (argument: AnyNode | undefined) => number | null,
): number | null {
  if (name === 'random' && first === undefined) return 0.5
  if (name === 'randomIntBetween') return calculate('/', calculate('+', of(first), of(second)), 2)
  if (name === 'min' || name === 'max') return calculate(name, of(first), of(second))
  return KEEP_VALUE.has(name) ? of(first) : null
}

/** The expression that a function returns if it does nothing else, otherwise its body. */
function resultOf({ body }: FunctionNode): AnyNode | null | undefined {
  const first =
    body.type === 'BlockStatement' ? body.body.find(({ type }) => type !== 'VariableDeclaration') : undefined
  return first?.type === 'ReturnStatement' ? first.argument : body
}

const OPERATIONS: Record<string, (a: number, b: number) => number> = {
  '+': (a, b) => a + b,
  '-': (a, b) => a - b,
  '*': (a, b) => a * b,
  '/': (a, b) => a / b,
  '**': (a, b) => a ** b,
  min: Math.min,
  max: Math.max,
}

function calculate(operator: string, a: number | null, b: number | null): number | null {
  return a === null || b === null ? null : (OPERATIONS[operator]?.(a, b) ?? null)
}
