import type { ClassDeclaration, ClassExpression, Function, ObjectExpression } from 'acorn'
import type { AnonymousClassDeclaration, AnyNode, MethodDefinition, PropertyDefinition } from 'acorn'
import { isWebpackModule } from './bundled-modules.ts'
import { assign } from './flow-assignments.ts'
import { getterName, writeProperty, type FlowContext } from './flow-context.ts'
import { skipBody } from './skipped-functions.ts'
import { keyName } from './symbol-keys.ts'
import { FunctionValue, LibraryValue, ObjectValue, ValueSet, type FunctionKind } from './values.ts'

/** Creates the value of a function and follows the values in its body. */
export function functionOf(node: Function, kind: FunctionKind, context: FlowContext): FunctionValue {
  const value = new FunctionValue(node as AnyNode, context.module, kind, node.async)
  const inner: FlowContext = { ...context, caller: value, place: 'body' }
  if (node.type !== 'ArrowFunctionExpression') {
    inner.functionOfArguments = value
    if (kind === 'function' || kind === 'constructor' || isWebpackModule(node as AnyNode, context))
      inner.self = value.self
  }
  for (const { type } of node.params) {
    if (type === 'RestElement') value.rest = new ObjectValue(true)
    else value.parameters.push(new ValueSet())
  }
  const isSkipped = context.script.skipped !== null && context.own.names === undefined
  if (isSkipped) skipBody(value, inner, () => followBody(node, inner))
  else followBody(node, inner)
  return value
}

function followBody(node: Function, context: FlowContext): void {
  const value = context.caller
  const inParameters: FlowContext = { ...context, place: 'parameter' }
  for (const [i, parameter] of node.params.entries())
    assign(parameter, value.parameters[i] ?? ValueSet.of(value.rest), inParameters)
  const result = context.follow(node.body, context)
  if (node.expression) result?.flowInto(value.returns)
  context.script.functions.push(value)
}

export function objectOf(node: ObjectExpression, context: FlowContext): ValueSet {
  const object = new ObjectValue()
  const self = ValueSet.of(object)
  for (const property of node.properties) {
    if (property.type === 'SpreadElement') object.inherit(context.follow(property.argument, context))
    else if (property.method || property.kind !== 'init') addMethod(property, self, { ...context, self })
    else {
      if (property.computed) context.follow(property.key, context)
      const values = context.follow(property.value, context)
      const name = keyName(property, context.module)
      if (name === 'key' && property.value.type === 'Literal') object.key = String(property.value.value)
      if (values !== undefined) writeProperty(self, name, values, context)
    }
  }
  return self
}

/** Adds a method, getter or setter to an object. */
function addMethod(
  node: { key: AnyNode; value: AnyNode; computed: boolean; kind: string },
  owner: ValueSet,
  context: FlowContext,
): void {
  const kinds: Record<string, FunctionKind> = { get: 'getter', set: 'setter' }
  const kind = kinds[node.kind] ?? 'method'
  if (node.computed) context.follow(node.key, context)
  const method = functionOf(node.value as Function & AnyNode, kind, context)
  const name = keyName(node, context.module)
  if (kind === 'method') writeProperty(owner, name, ValueSet.of(method), context)
  if (kind === 'getter' && name !== undefined) {
    writeProperty(owner, getterName(name), ValueSet.of(method), context)
    writeProperty(owner, name, method.returns, context)
  }
}

/** Returns the constructor of a class, and follows the values in its methods. */
export function classOf(
  node: ClassDeclaration | ClassExpression | AnonymousClassDeclaration,
  context: FlowContext,
): ValueSet {
  const base = context.follow(node.superClass, context)
  const inner: FlowContext = { ...context, base }
  const constructor = node.body.body.find(
    (member): member is MethodDefinition => member.type === 'MethodDefinition' && member.kind === 'constructor',
  )
  const value = constructor ? functionOf(constructor.value, 'constructor', inner) : implicitConstructor(node, inner)
  const [classes, instances] = [ValueSet.of(value), ValueSet.of(value.instance)]
  if (node.id) assign(node.id, classes, context)
  value.inherit(base)
  value.instance.inherit(instancesOf(base))
  base?.forEach((superclass) => {
    if (superclass instanceof LibraryValue) superclass.received.add(value.instance)
  })

  for (const member of node.body.body) {
    if (member === constructor) continue
    const self = member.type === 'StaticBlock' || member.static ? classes : instances
    if (member.type === 'MethodDefinition') addMethod(member, self, { ...inner, self })
    else if (member.type === 'PropertyDefinition') addField(member, self, { ...inner, self, place: 'field' })
    else for (const statement of member.body) context.follow(statement, { ...inner, self, place: 'field' })
  }
  return classes
}

function addField(node: PropertyDefinition, owner: ValueSet, context: FlowContext): void {
  if (node.computed) context.follow(node.key, context)
  const values = context.follow(node.value, context)
  if (values !== undefined) writeProperty(owner, keyName(node, context.module), values, context)
}

/** A class without a constructor calls that of its superclass. */
function implicitConstructor(
  node: ClassDeclaration | ClassExpression | AnonymousClassDeclaration,
  context: FlowContext,
) {
  const { module, base, script } = context
  const value = new FunctionValue(node, module, 'constructor', false)
  if (base !== undefined) {
    value.rest = new ObjectValue(true)
    base.forEach((superclass) => {
      if (superclass instanceof FunctionValue) superclass.accept(value.rest!.elements)
    })
    // A class with fields cannot await `super()`: the fields would be initialized before that constructor has finished.
    const hasFields = node.body.body.some((member) => member.type === 'PropertyDefinition' && !member.static)
    const place = hasFields ? 'superclass' : 'body'
    script.sites.push({ node, module, caller: value, place, targets: base, arguments: [] })
  }
  script.functions.push(value)
  return value
}

/** Returns the objects that classes create. */
export function instancesOf(classes: ValueSet | undefined): ValueSet | undefined {
  if (classes === undefined) return undefined
  const instances = new ValueSet()
  classes.forEach((value) => {
    if (value instanceof FunctionValue) instances.add(value.instance)
  })
  return instances
}
