import type { AnyNode, CallExpression, ForOfStatement, MemberExpression, PropertyDefinition } from 'acorn'
import type MagicString from 'magic-string'
import { printControlFlow, printFunction } from './print-functions.ts'
import type { SourceModule } from './source-module.ts'
import { isFunction, memberName, parentOf, yieldsToWait } from './syntax-tree.ts'
import { withLabels, wrap } from './text-edits.ts'
import { waitingFunctionOf } from './wait-places.ts'
import type { Waits } from './waits.ts'

/** Inserts what a node needs in order to wait, without changing line numbers. Outer nodes must be printed first. */
export function printWaits(code: MagicString, node: AnyNode, module: SourceModule, waits: Waits): void {
  if (waits.iterated.has(node)) printIterated(code, node)
  if (waits.checks.has(node)) printCheck(code, node)
  if (waits.callbacks.has(node)) printCallback(code, node as CallExpression)
  if (isFunction(node) && waits.functions.has(node))
    printFunction(code, node, module, waits.chains.declarationsOf(node))
  if (node.type === 'PropertyDefinition') printField(code, node)
  waits.chains.print(code, node)
  printControlFlow(code, node, waits.functions)
}

/** Returns the code before and after an expression that may wait. `$_frame` is the `Frame` of its function. */
function checkAround(node: AnyNode): [before: string, after: string] {
  return yieldsToWait(waitingFunctionOf(node)!)
    ? ['($_value=', ',$support.isWaiting()?yield $_value:$_value)']
    : ['($_frame.waits(', ')?$_frame.resume(await $_frame.value):$_frame.value)']
}

function printCheck(code: MagicString, node: AnyNode): void {
  wrap(code, node, ...checkAround(node))
  if (node.type === 'NewExpression') wrap(code, node, '$support.constructed(', ')')
  else if (node.type === 'AssignmentExpression') wrap(code, node, '$support.assigned(', ')')
  else if (node.type === 'CallExpression' && node.callee.type === 'Super') wrap(code, node, '$support.inherited(', ')')
}

/** Turns `list.map(visit)` into `$support.awaiting(list, "map").map(visit)`. */
function printCallback(code: MagicString, { callee }: CallExpression): void {
  const member = callee as MemberExpression
  wrap(code, member.object, ' $support.awaiting(', `,"${memberName(member)}")`)
}

function printIterated(code: MagicString, node: AnyNode): void {
  const parent = parentOf(node)
  if (parent.type === 'ForOfStatement') return printLoop(code, parent)
  if (parent.type === 'YieldExpression') {
    const owner = waitingFunctionOf(node)!
    if (isFunction(owner) && !owner.async) wrap(code, node, ' $support.WaitingGenerator.delegate(', ')')
    return
  }
  const targets = parent.type === 'VariableDeclarator' && parent.id.type === 'ArrayPattern' ? parent.id.elements : null
  const limit = targets === null || targets.at(-1)?.type === 'RestElement' ? '' : `,${targets.length}`
  const [before, after] = checkAround(node)
  wrap(code, node, `${before}$support.spreadValues(`, `${limit})${after}`)
}

/** See `Loop`. */
function printLoop(code: MagicString, loop: ForOfStatement): void {
  const [before, after] = checkAround(loop)
  code.appendRight(withLabels(loop).start, 'for(const $_loop=new $support.Loop();$_loop.goesOn();)')
  wrap(code, loop.right, ' $_loop.isNew?$_loop.over(', `):$_loop.continueWith(${before}$_loop.pending${after})`)
}

/** Fields get their values when the constructor of the superclass returns. That is too early if it waits. */
function printField(code: MagicString, field: PropertyDefinition): void {
  const { value } = field
  const owner = parentOf(parentOf(field))
  if (!value || field.static || !('superClass' in owner && owner.superClass)) return
  const isConstant = isFunction(value) || value.type === 'Literal' || value.end - value.start === '[]'.length
  if (!isConstant) wrap(code, value, '($support.expectNoWait(),', ')')
}
