import type { AnyNode, ForInStatement, ForOfStatement, Literal } from 'acorn'
import { valueOfBuiltIn, withMethodsOf } from './built-in-modules.ts'
import { assign } from './flow-assignments.ts'
import { valuesOfCall } from './flow-calls.ts'
import { ModuleValues, noteGetter, readProperty, valuesOfVariable } from './flow-context.ts'
import type { FlowContext, ScriptValues } from './flow-context.ts'
import { classOf, functionOf, instancesOf, objectOf } from './flow-functions.ts'
import { isBundle, isLibrary } from './library.ts'
import { importsOnlyTypes, type SourceModule } from './source-module.ts'
import { declaredNames, exportName, forEachChild } from './syntax-tree.ts'
import { keyName } from './symbol-keys.ts'
import { elementsOf, FunctionValue, LibraryValue, limitSteps, ObjectValue, ValueSet } from './values.ts'

/** Step limit of the analysis, reached after a few seconds. Typical scripts need a hundredth of it. */
const MAX_STEPS = 3_000_000

export interface FlowOptions {
  maxSteps?: number
  /**
   * Where the analysis expects to find `value` after `actions[name] = value`: only in `actions`, or in any property of
   * any object. `any-object` also covers objects that the analysis does not know, but can be very slow.
   */
  computedKeys?: 'same-object' | 'any-object'
  /** See `skipped-functions.ts`. */
  skipsFunctions?: boolean
}

/**
 * Follows functions through variables, parameters, properties and results, to find out which functions each call can
 * reach. A call of a method also reaches methods of other objects with the same name, in case its object is not known.
 *
 * Libraries that send no requests by themselves only have to be followed if they get functions that wait.
 *
 * Throws a TooComplexError for some large bundles.
 */
export function followValues(
  modules: readonly SourceModule[],
  followedLibraries: ReadonlySet<SourceModule>,
  { maxSteps = MAX_STEPS, computedKeys = 'any-object', skipsFunctions = false }: FlowOptions = {},
): ScriptValues {
  limitSteps(maxSteps)
  const names = new ObjectValue()
  const script: ScriptValues = {
    sites: [],
    functions: [],
    getterNames: new Set(modules.flatMap((module) => [...module.getterNames])),
    variables: new Map(),
    global: new ObjectValue(),
    modules: createModuleValues(modules, names),
    libraries: [],
    response: withMethodsOf('k6/http'),
    skipped: skipsFunctions ? [] : null,
    underComputedKeys: computedKeys === 'any-object' ? names.elements : new ValueSet(),
  }
  for (const module of modules) {
    const own = script.modules.get(module)!
    if (isLibrary(module) && !followedLibraries.has(module)) {
      const library = new LibraryValue(module)
      script.libraries.push(library)
      own.exports.elements.add(library)
      own.commonJs.elements.add(library)
      continue
    }
    const caller = new FunctionValue(module.program, module, 'module', false)
    script.functions.push(caller)
    if (module.isCommonJs) {
      const exports = own.commonJs.property('exports')
      exports.add(new ObjectValue())
      exports.flowInto(own.exports.property('default'))
      own.exports.inherit(exports)
    }
    follow(module.program, {
      module,
      caller,
      place: 'body',
      self: module.isCommonJs ? own.commonJs.property('exports') : undefined,
      base: undefined,
      functionOfArguments: caller,
      own,
      script,
      follow,
    })
  }
  return script
}

function createModuleValues(
  modules: readonly SourceModule[],
  names: ObjectValue,
): Map<SourceModule | string, ModuleValues> {
  const values = new Map<SourceModule | string, ModuleValues>()
  for (const module of modules) {
    const isOwnCode = !isLibrary(module) && !isBundle(module)
    values.set(module, new ModuleValues(new ObjectValue(), isOwnCode ? names : undefined))
    for (const specifier of module.imports.values()) {
      if (typeof specifier !== 'string' || values.has(specifier)) continue
      values.set(specifier, new ModuleValues(valueOfBuiltIn(specifier)))
      withMethodsOf(specifier, names)
    }
  }
  return values
}

type Handlers = {
  [Type in AnyNode['type']]?: (
    node: Extract<AnyNode, { type: Type }>,
    context: FlowContext,
  ) => ValueSet | undefined | void
}

function follow(node: AnyNode | null | undefined, context: FlowContext): ValueSet | undefined {
  if (!node) return undefined
  const handler = HANDLERS[node.type] as ((node: AnyNode, context: FlowContext) => ValueSet | undefined) | undefined
  if (handler !== undefined) return handler(node, context)
  forEachChild(node, (child) => follow(child, context))
  return undefined
}

const HANDLERS: Handlers = {
  Identifier: (node, context) => {
    const variable = context.module.variables.get(node)
    if (variable !== undefined) {
      const isArguments = variable.name === 'arguments' && variable.identifiers.length === 0
      return isArguments ? ValueSet.of(context.functionOfArguments.arguments) : valuesOfVariable(variable, context)
    }
    if (node.name === 'exports') return context.own.commonJs.property('exports')
    if (node.name === 'module') return ValueSet.of(context.own.commonJs)
    const { global } = context.script
    return node.name === 'globalThis' || node.name === 'global' ? ValueSet.of(global) : global.property(node.name)
  },
  ThisExpression: (_node, context) => context.self,
  Super: (_node, context) => instancesOf(context.base),

  // Expressions that pass on values
  ParenthesizedExpression: (node, context) => follow(node.expression, context),
  ChainExpression: (node, context) => follow(node.expression, context),
  ConditionalExpression: (node, context) => {
    follow(node.test, context)
    return ValueSet.union(follow(node.consequent, context), follow(node.alternate, context))
  },
  LogicalExpression: (node, context) => ValueSet.union(follow(node.left, context), follow(node.right, context)),
  SequenceExpression: (node, context) => node.expressions.map((item) => follow(item, context)).at(-1),
  AssignmentExpression: (node, context) => {
    const values = follow(node.right, context)
    assign(node.left, values, context)
    return values
  },
  AwaitExpression: (node, context) => {
    context.caller.awaits = true
    return follow(node.argument, context)
  },
  YieldExpression: (node, context) => {
    follow(node.argument, context)?.flowInto(context.caller.returns)
  },

  // Objects and properties
  ArrayExpression: (node, context) => {
    const array = new ObjectValue(true)
    for (const element of node.elements) {
      const values = follow(element, context)
      const added = element?.type === 'SpreadElement' ? elementsOf(values) : values
      added?.flowInto(array.elements)
    }
    return ValueSet.of(array)
  },
  SpreadElement: (node, context) => follow(node.argument, context),
  ObjectExpression: objectOf,
  MemberExpression: (node, context) => {
    const object = follow(node.object, context)
    if (node.computed) follow(node.property, context)
    const name = keyName(node, context.module)
    const { own, sameNamed } = readProperty(object, name, context)
    noteGetter(node, object, name, context)
    return ValueSet.union(own, sameNamed)
  },

  // Functions and classes
  FunctionDeclaration: (node, context) => {
    const value = ValueSet.of(functionOf(node, 'function', context))
    if (node.id !== null) assign(node.id, value, context)
    return value
  },
  FunctionExpression: (node, context) => {
    const value = ValueSet.of(functionOf(node, 'function', context))
    if (node.id) assign(node.id, value, context)
    return value
  },
  ArrowFunctionExpression: (node, context) => ValueSet.of(functionOf(node, 'function', context)),
  ClassDeclaration: classOf,
  ClassExpression: classOf,
  ReturnStatement: (node, context) => {
    follow(node.argument, context)?.flowInto(context.caller.returns)
  },

  // Calls
  CallExpression: valuesOfCall,
  NewExpression: valuesOfCall,
  TaggedTemplateExpression: valuesOfCall,

  // Declarations
  VariableDeclarator: (node, context) => assign(node.id, follow(node.init, context), context),
  ForInStatement: (node, context) => loop(node, context),
  ForOfStatement: (node, context) => {
    if (node.await) context.caller.awaits = true
    loop(node, context)
  },
  CatchClause: (node, context) => follow(node.body, context),
  LabeledStatement: (node, context) => follow(node.body, context),
  BreakStatement: () => undefined,
  ContinueStatement: () => undefined,

  // Modules
  ImportDeclaration: (node, context) => {
    if (importsOnlyTypes(node, context.module)) return
    const { exports } = importedValues(node.source, context)
    for (const specifier of node.specifiers) {
      if (specifier.type === 'ImportNamespaceSpecifier') assign(specifier.local, ValueSet.of(exports), context)
      else {
        const name = specifier.type === 'ImportDefaultSpecifier' ? 'default' : exportName(specifier.imported)
        assign(specifier.local, exports.property(name), context)
      }
    }
  },
  ExportAllDeclaration: (node, context) => {
    const { exports } = importedValues(node.source, context)
    if (node.exported) context.own.exports.property(exportName(node.exported)).add(exports)
    else context.own.exports.inherit(ValueSet.of(exports))
  },
  ExportDefaultDeclaration: (node, context) => {
    follow(node.declaration, context)?.flowInto(context.own.exports.property('default'))
  },
  ExportNamedDeclaration: (node, context) => {
    follow(node.declaration, context)
    for (const name of node.declaration ? declaredNames(node.declaration) : []) {
      follow(name, context)?.flowInto(context.own.exports.property(name.name))
    }
    for (const { local, exported } of node.specifiers) {
      const values = node.source
        ? importedValues(node.source, context).exports.property(exportName(local))
        : follow(local, context)
      values?.flowInto(context.own.exports.property(exportName(exported)))
    }
  },
}

function importedValues(source: Literal, { module, script }: FlowContext): ModuleValues {
  return script.modules.get(module.imports.get(String(source.value))!)!
}

function loop(node: ForInStatement | ForOfStatement, context: FlowContext): void {
  const elements = elementsOf(follow(node.right, context))
  const target = node.left.type === 'VariableDeclaration' ? node.left.declarations[0]!.id : node.left
  assign(target, elements, context)
  follow(node.body, context)
}
