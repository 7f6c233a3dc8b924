import type { AnyNode, CallExpression, NewExpression, TaggedTemplateExpression } from 'acorn'
import { loadedByWebpack } from './bundled-modules.ts'
import { valuesOfHelper } from './bundler-helpers.ts'
import { readProperty, type FlowContext } from './flow-context.ts'
import { valuesOfNativeMethod, valuesOfNativeObject, valuesOfNativeTool } from './native-calls.ts'
import { definitionOf, requiredModule } from './source-module.ts'
import { keyName } from './symbol-keys.ts'
import { elementsOf, Factory, FunctionValue, LibraryValue, ValueSet } from './values.ts'

type Call = CallExpression | NewExpression | TaggedTemplateExpression

/** Passes the arguments of a call to every function that it may call. Returns the possible results. */
export function valuesOfCall(node: Call, context: FlowContext): ValueSet | undefined {
  const required = requiredValues(node, context) ?? loadedByWebpack(node, context)
  if (required !== undefined) return required
  const ofHelper = node.type === 'CallExpression' ? valuesOfHelper(node, context) : undefined
  if (ofHelper !== undefined) return ofHelper

  const given = argumentsOf(node, context)
  const callee = calleeOf(node, context)
  const result = new ValueSet()
  passArguments(node, given, callee.targets, callee.object, result)
  passArguments(node, given, callee.sameNamed, undefined, result)
  const targets = ValueSet.union(callee.targets, valuesOfObjectCall(callee, given, result))
  const values = given.map((argument) => argument.values)
  valuesOfNative(node, callee, values, context)?.flowInto(result)

  const { module, caller, script } = context
  const place = node.type === 'CallExpression' && node.callee.type === 'Super' ? 'superclass' : context.place
  script.sites.push({ node, module, caller, place, ...callee, targets, arguments: values })
  return result
}

interface Argument {
  values: ValueSet | undefined
  /** Undefined after a spread (`...list`), whose length is not known. */
  position: number | undefined
}

function argumentsOf(node: Call, context: FlowContext): Argument[] {
  const nodes = node.type === 'TaggedTemplateExpression' ? [node.quasi, ...node.quasi.expressions] : node.arguments
  const spreadAt = nodes.findIndex(({ type }) => type === 'SpreadElement')
  return nodes.map((argument, i) => {
    const values = context.follow(argument, context)
    return {
      values: argument.type === 'SpreadElement' ? elementsOf(values) : values,
      position: spreadAt >= 0 && i >= spreadAt ? undefined : i,
    }
  })
}

function passArguments(
  { type }: Call,
  given: readonly Argument[],
  functions: ValueSet | undefined,
  object: ValueSet | undefined,
  result: ValueSet,
): void {
  functions?.forEach((target) => {
    if (target instanceof LibraryValue) {
      for (const { values } of given) values?.flowInto(target.received)
      result.add(target)
    }
    if (target instanceof Factory) target.result.flowInto(result)
    if (!(target instanceof FunctionValue)) return
    for (const { values, position } of given) target.accept(values, position)
    target.returns.flowInto(result)
    if (type !== 'NewExpression') return void object?.flowInto(target.self)
    if (target.kind === 'function') target.isConstructor = true
    result.add(target.instance)
  })
}

/** Follows values through `visit.call(…)`, `visit.apply(…)` and `visit.bind(…)`. Returns the functions that are called. */
function valuesOfObjectCall(
  { method, object }: Callee,
  [self, ...given]: readonly Argument[],
  result: ValueSet,
): ValueSet | undefined {
  if (object === undefined || (method !== 'call' && method !== 'apply' && method !== 'bind')) return undefined
  object.forEach((target) => {
    if (!(target instanceof FunctionValue)) return
    self?.values?.flowInto(target.self)
    if (method === 'apply') target.accept(elementsOf(given[0]?.values))
    else for (const { values, position } of given) target.accept(values, position && position - 1)
    if (method === 'bind' && given.length > 0) target.shiftArguments()
    else target.returns.flowInto(result)
  })
  if (method !== 'bind') return object
  object.flowInto(result)
  return undefined
}

interface Callee {
  targets: ValueSet | undefined
  sameNamed?: ValueSet | undefined
  object?: ValueSet | undefined
  method?: string | undefined
}

function calleeOf(node: Call, context: FlowContext): Callee {
  const callee = node.type === 'TaggedTemplateExpression' ? node.tag : node.callee
  if (callee.type === 'Super') return { targets: context.base }
  if (callee.type === 'MemberExpression') {
    const object = context.follow(callee.object, context)
    if (callee.computed) context.follow(callee.property, context)
    const method = keyName(callee, context.module)
    const { own, sameNamed } = readProperty(object, method, context)
    return { targets: own, sameNamed, object, method }
  }
  const isGlobal = callee.type === 'Identifier' && !context.module.variables.has(callee)
  return { targets: context.follow(callee, context), method: isGlobal ? callee.name : undefined }
}

/** Follows values through JavaScript's built-in functions. */
function valuesOfNative(
  node: Call,
  { method, object }: Callee,
  given: readonly (ValueSet | undefined)[],
  { module }: FlowContext,
): ValueSet | undefined {
  const isGlobal = (name: AnyNode): boolean => name.type === 'Identifier' && !module.variables.has(name)
  if (node.type === 'NewExpression') return isGlobal(node.callee) ? valuesOfNativeObject(node, given) : undefined
  if (node.type !== 'CallExpression') return undefined
  // Bundlers use short names: `var __defProp = Object.defineProperty`.
  const callee = definitionOf(node.callee, module) ?? node.callee
  if (callee.type !== 'MemberExpression') return undefined
  const ofTool = isGlobal(callee.object) ? valuesOfNativeTool(callee, given) : undefined
  return ofTool ?? valuesOfNativeMethod(method, object, given)
}

function requiredValues(node: Call, { module, script }: FlowContext): ValueSet | undefined {
  const specifier = requiredModule(node, module)
  const imported = specifier === undefined ? undefined : module.imports.get(specifier)
  if (imported === undefined) return undefined
  const values = script.modules.get(imported)!
  const isCommonJs = typeof imported !== 'string' && imported.isCommonJs
  return isCommonJs ? values.commonJs.property('exports') : ValueSet.of(values.exports)
}
