import type { AnyNode, MemberExpression } from 'acorn'
import { isFunction, parentOf, visitAll } from './syntax-tree.ts'

/** What the syntax of JavaScript allows at the place of an expression. */

/** Returns the function or module that can wait for an expression. There is none in parameters and class fields. */
export function waitingFunctionOf(node: AnyNode): AnyNode | undefined {
  for (let inner = node, outer = parentOf(node); ; inner = outer, outer = parentOf(outer)) {
    if (outer.type === 'Program') return outer
    if (outer.type === 'StaticBlock' || (outer.type === 'PropertyDefinition' && outer.value === inner)) return undefined
    if (!isFunction(outer)) continue
    // The body of a generator moves into a function of its own, where `super` does not exist.
    const isFixed = outer.generator && !outer.async && usesSuper(outer)
    return outer.body === inner && !isFixed ? outer : undefined
  }
}

const withSuper = new WeakMap<AnyNode, boolean>()

function usesSuper(node: AnyNode): boolean {
  if (!withSuper.has(node)) {
    withSuper.set(node, false)
    if (isMethod(node)) visitAll(node, ({ type }) => type === 'Super' && withSuper.set(node, true))
  }
  return withSuper.get(node)!
}

/** Whether a function is a method, a getter, a setter or the constructor of a class. */
export function isMethod(node: AnyNode): boolean {
  const parent = parentOf(node)
  return parent.type === 'MethodDefinition' || (parent.type === 'Property' && (parent.method || parent.kind !== 'init'))
}

/** Whether `new` can call a function. */
export function isConstructor(node: AnyNode): boolean {
  const parent = parentOf(node)
  if (parent.type === 'MethodDefinition') return parent.kind === 'constructor'
  return node.type !== 'ArrowFunctionExpression' && !isMethod(node)
}

/** Whether the function returns the result of a call, and does nothing after it. */
export function isTailCall(node: AnyNode, owner: AnyNode): boolean {
  if (node.type !== 'CallExpression' || !isFunction(owner) || owner.async || owner.generator) return false
  let inner: AnyNode = node
  while (passesOn(parentOf(inner), inner)) inner = parentOf(inner)
  if (inner === owner.body) return true
  if (parentOf(inner).type !== 'ReturnStatement') return false
  for (; inner !== owner; inner = parentOf(inner))
    if (inner.type === 'TryStatement' || inner.type === 'ForOfStatement') return false
  // `new` replaces a result that is not an object by `this`.
  return !isConstructor(owner) || !usesThis(owner)
}

const withThis = new WeakMap<AnyNode, boolean>()

function usesThis(node: AnyNode): boolean {
  if (!withThis.has(node)) {
    withThis.set(node, false)
    visitAll(node, ({ type }) => (type === 'ThisExpression' || type === 'Super') && withThis.set(node, true))
  }
  return withThis.get(node)!
}

function passesOn(outer: AnyNode, inner: AnyNode): boolean {
  if (outer.type === 'ConditionalExpression') return outer.test !== inner
  if (outer.type === 'LogicalExpression') return outer.right === inner
  return outer.type === 'SequenceExpression' ? outer.expressions.at(-1) === inner : outer.type === 'ChainExpression'
}

/** Whether only the value of a property is used. A method that is called, or a target, cannot be replaced by a value. */
export function canBeRead(node: MemberExpression): boolean {
  const whole = parentOf(node).type === 'ChainExpression' ? parentOf(node) : node
  const parent = parentOf(whole)
  switch (parent.type) {
    case 'CallExpression':
      return parent.callee !== whole
    case 'AssignmentPattern':
    case 'ForInStatement':
    case 'ForOfStatement':
      return parent.left !== whole
    case 'UnaryExpression':
      return parent.operator !== 'delete'
    case 'Property':
      return parentOf(parent).type !== 'ObjectPattern'
    default:
      return !/^(?:UpdateExpression|ArrayPattern|RestElement|TaggedTemplateExpression)$/.test(parent.type)
  }
}

/** Whether JavaScript reads an expression through its iterator. */
export function isIterated(node: AnyNode): boolean {
  const parent = parentOf(node)
  if (node.type === 'ArrayExpression') return false
  switch (parent.type) {
    case 'ForOfStatement':
      return parent.right === node && !parent.await
    case 'SpreadElement':
      return parentOf(parent).type !== 'ObjectExpression'
    case 'VariableDeclarator':
      return parent.init === node && parent.id.type === 'ArrayPattern'
    case 'YieldExpression':
      return parent.delegate
    default:
      return false
  }
}
