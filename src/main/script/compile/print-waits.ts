import type { AnyNode, CallExpression } from 'acorn'
import type MagicString from 'magic-string'
import type { CallSite } from './call-site.ts'
import { functionAround, parentOf, visitAll } from './syntax-tree.ts'
import type { FunctionValue } from './values.ts'
import type { WaitingCall } from './waits.ts'

/**
 * Makes a call wait by inserting code around it, without changing line numbers. Inserted words start with a space,
 * because minified code may have none after `return`.
 */
export function printCall(code: MagicString, { node, module: { text } }: CallSite, kind: WaitingCall): void {
  if (node.type === 'ClassDeclaration' || node.type === 'ClassExpression') return
  if (kind === 'guard') {
    code.appendRight(node.start, ' $support.now(').prependLeft(node.end, ')')
    return
  }
  if (kind === 'promise') {
    const { callee } = node as CallExpression
    code.update(node.start, callee.end, '$support.promise')
    return
  }
  const parent = parentOf(node)
  const needsParentheses = isLeftOf(parent, node)
  code.appendRight(node.start, needsParentheses ? '(await ' : ' await ')
  if (needsParentheses) {
    code.prependLeft(node.end, ')')
    // `a?.b().c` short-circuits if `a` is undefined, but `(await a?.b()).c` would not.
    if (hasOptionalPart(node) && continuesChain(parent, node)) makeOptional(code, parent, node, text)
  }
  if (kind === 'callback') printCallback(code, node as CallExpression, text)
}

/** Turns `list.map(visit)` into `$support.awaiting(list).map(visit)`. */
function printCallback(code: MagicString, { callee }: CallExpression, text: string): void {
  if (callee.type !== 'MemberExpression' || callee.object.type === 'Super') return
  const { object } = callee
  const isList = object.type === 'SequenceExpression'
  code.appendRight(object.start, isList ? '$support.awaiting((' : '$support.awaiting(')
  code.prependLeft(object.end, isList ? '))' : ')')
  if (hasOptionalPart(object) && !callee.optional) makeOptional(code, callee, object, text)
}

/** Whether `await` needs parentheses, because what follows would be read as a part of the awaited expression. */
function isLeftOf(parent: AnyNode, node: AnyNode): boolean {
  switch (parent.type) {
    case 'MemberExpression':
      return parent.object === node
    case 'CallExpression':
    case 'NewExpression':
      return parent.callee === node
    case 'TaggedTemplateExpression':
      return parent.tag === node
    case 'BinaryExpression':
      return parent.operator === '**' && parent.left === node
    case 'ChainExpression':
      return isLeftOf(parentOf(parent), parent)
    default:
      return 'superClass' in parent && parent.superClass === node
  }
}

function continuesChain(parent: AnyNode, node: AnyNode): boolean {
  if (parent.type === 'MemberExpression') return parent.object === node && !parent.optional
  return parent.type === 'CallExpression' && parent.callee === node && !parent.optional
}

/** Whether an expression has `?.` in its chain of properties and calls. */
function hasOptionalPart(node: AnyNode): boolean {
  if (node.type === 'MemberExpression') return node.optional || hasOptionalPart(node.object)
  return node.type === 'CallExpression' && (node.optional || hasOptionalPart(node.callee))
}

function makeOptional(code: MagicString, parent: AnyNode, node: AnyNode, text: string): void {
  if (parent.type === 'MemberExpression' && !parent.computed) {
    code.appendRight(text.lastIndexOf('.', parent.property.start), '?')
  } else code.appendRight(text.indexOf(parent.type === 'MemberExpression' ? '[' : '(', node.end), '?.')
}

/** Makes a function async, so that it can wait. */
export function printFunction(code: MagicString, value: FunctionValue): void {
  const { node, kind, isConstructor, isAsync, module } = value
  if (kind === 'module' || isAsync || !('body' in node) || !('params' in node)) return
  const { body } = node
  if (kind === 'getter' || (isConstructor && node.type !== 'ArrowFunctionExpression')) {
    // Getters and constructors cannot be async, but they can return a promise.
    code.appendLeft(body.start + 1, ' return (async () => {')
    code.prependRight(body.end - 1, isConstructor ? '; return this })() ' : ' })() ')
    if (isConstructor) returnThis(code, node)
    return
  }
  const parent = parentOf(node)
  const isMethod = kind === 'method' && (parent.type === 'MethodDefinition' || parent.type === 'Property')
  if (!isMethod) code.appendRight(node.start, ' async ')
  else {
    const { key, computed } = parent
    code.appendRight(computed ? module.text.lastIndexOf('[', key.start) : key.start, ' async ')
  }
}

/** Turns a bare `return` in a constructor into `return this`, so that the result is still the new object. */
function returnThis(code: MagicString, constructor: AnyNode): void {
  visitAll(constructor, (node) => {
    if (node.type !== 'ReturnStatement' || node.argument || functionAround(node) !== constructor) return
    code.appendLeft(node.start + 'return'.length, ' this')
  })
}
