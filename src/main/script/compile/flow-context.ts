import type { AnyNode } from 'acorn'
import type { Variable } from 'eslint-scope'
import type { CallPlace, CallSite } from './call-site.ts'
import type { SourceModule } from './source-module.ts'
import { elementsOf, LibraryValue, ObjectValue, ValueSet, type FunctionValue } from './values.ts'

/** The position in the code that is being analysed, and what is known there. */
export interface FlowContext {
  module: SourceModule
  /** The function around the code. */
  caller: FunctionValue
  place: CallPlace
  /** The values of `this`. */
  self: ValueSet | undefined
  /** The classes that `super` refers to. */
  base: ValueSet | undefined
  /** The function that `arguments` refers to. */
  functionOfArguments: FunctionValue
  own: ModuleValues
  script: ScriptValues
  /** Analyses a syntax node. Returns the possible values of an expression, or undefined if it is plain data. */
  follow(node: AnyNode | null | undefined, context: FlowContext): ValueSet | undefined
}

/** What is known about all modules of the script. */
export interface ScriptValues {
  sites: CallSite[]
  functions: FunctionValue[]
  /** The names of all properties with a getter. */
  getterNames: ReadonlySet<string>
  variables: Map<Variable, ValueSet>
  /** `globalThis`, whose properties are the global variables. */
  global: ObjectValue
  /** Keyed by module, or by specifier for built-in modules. */
  modules: Map<SourceModule | string, ModuleValues>
  /** The libraries whose code is not analysed. */
  libraries: LibraryValue[]
  /** What the script's own code stores under computed keys, as in `actions[name] = visit`. */
  underComputedKeys: ValueSet
  /** A response of `k6/http`. Its methods have rare names, so they are also recognised in bundles. */
  response: ObjectValue
  /** Functions in bundles whose bodies have not been analysed yet. Null if skipping is turned off. */
  skipped: SkippedFunction[] | null
}

export interface SkippedFunction {
  value: FunctionValue
  /** The arguments of all calls to this function, and of calls to anything that it returns. */
  given: ValueSet[]
  followBody: () => void
}

/** The values that a module exports. */
export class ModuleValues {
  readonly exports: ObjectValue
  /** The object `module` of CommonJS. */
  readonly commonJs = new ObjectValue()
  /** In a bundle of webpack: the exports of its modules, by id. */
  readonly bundled = new ObjectValue()
  /** Everything that the script stores in properties, by name. Undefined for libraries and bundles. */
  readonly names: ObjectValue | undefined

  constructor(exports: ObjectValue, names?: ObjectValue) {
    this.exports = exports
    this.names = names
  }
}

export function valuesOfVariable(variable: Variable, { script }: FlowContext): ValueSet {
  let values = script.variables.get(variable)
  if (values === undefined) script.variables.set(variable, (values = new ValueSet()))
  return values
}

export interface PropertyValues {
  /** The values of the property, as far as the object is known. */
  own: ValueSet | undefined
  /** Values that other objects of the script have under the same name. */
  sameNamed: ValueSet | undefined
}

/** Reads a property. Without a name, it can be any property of the object. */
export function readProperty(
  object: ValueSet | undefined,
  name: string | undefined,
  { own: { names }, script }: FlowContext,
): PropertyValues {
  const sameNamed =
    name === undefined ? names?.elements : (names?.property(name) ?? script.response.knownProperty(name))
  if (name === undefined || object === undefined) return { own: elementsOf(object), sameNamed }
  const own = new ValueSet()
  object.forEach((value) => {
    if (value instanceof LibraryValue) own.add(value)
    if (value instanceof ObjectValue && !value.isNative) value.property(name).flowInto(own)
  })
  return { own, sameNamed }
}

export function writeProperty(
  object: ValueSet | undefined,
  name: string | undefined,
  values: ValueSet,
  { own: { names }, script }: FlowContext,
): void {
  const write = (target: ObjectValue): void =>
    values.flowInto(name === undefined ? target.elements : target.property(name))
  if (names !== undefined) values.flowInto(name === undefined ? script.underComputedKeys : names.property(name))
  object?.forEach((value) => {
    if (value instanceof ObjectValue) write(value)
    if (value instanceof LibraryValue) values.flowInto(value.received)
  })
}

/** The key under which a getter function is stored. The property's own name holds what the getter returns. */
export function getterName(name: string): string {
  return `get ${name}`
}

/** Notes that reading a property calls its getter, if there is one. */
export function noteGetter(
  node: AnyNode,
  object: ValueSet | undefined,
  name: string | undefined,
  context: FlowContext,
): void {
  const { module, caller, place, script } = context
  if (name === undefined || !script.getterNames.has(name)) return
  const { own: targets, sameNamed } = readProperty(object, getterName(name), context)
  script.sites.push({ node, module, caller, place, targets, sameNamed, object, arguments: [] })
}
