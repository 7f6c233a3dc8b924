import type { AnyNode, ForOfStatement, ReturnStatement } from 'acorn'
import type { Variable } from 'eslint-scope'
import type MagicString from 'magic-string'
import { BODY_PREFIX } from './compiled-script.ts'
import type { SourceModule } from './source-module.ts'
import { isFunction, memberName, parentOf, propertyName, yieldsToWait, type FunctionNode } from './syntax-tree.ts'
import { findToken, withLabels, wrap } from './text-edits.ts'
import { isConstructor, isMethod, waitingFunctionOf } from './wait-places.ts'

/**
 * Lets a function wait without changing what it is to its callers. Its body moves into an async arrow function, which
 * runs to its end at once unless a call waits. See `waiting/frame.ts`.
 */

type Around = readonly [before: string, after: string]

/** Goes around the body of an async function, or of a module with a top-level `await`. */
export const ASYNC_BODY: Around = ['const $_frame=new $support.Frame(true);try{', '}finally{$_frame.release()}']

export function printFunction(code: MagicString, node: FunctionNode, module: SourceModule, declarations: string): void {
  const [start, after] = aroundBody(code, node, module)
  const before = start + declarations
  const { body } = node
  if (body.type === 'BlockStatement') {
    const directive = body.body.findLast((statement) => 'directive' in statement)
    code.appendRight(directive?.end ?? body.start + 1, before).prependRight(body.end - 1, after)
  } else {
    const arrow = findToken(module.text, '=>', node.params.at(-1)?.end ?? node.start)
    code
      .appendLeft(arrow + 2, `{${before}return ${node.async ? '' : '$_frame.result='}(`)
      .prependLeft(node.end, `)${after}}`)
  }
}

function aroundBody(code: MagicString, node: FunctionNode, module: SourceModule): Around {
  if (node.async) return [ASYNC_BODY[0] + hoistRedeclared(code, node, module), ASYNC_BODY[1]]
  // `var a` keeps the value of a parameter `a`, but only in the same function.
  const kept = variablesOf(node, module)
    .filter(({ defs }) => defs[0]?.type === 'Parameter' && defs.some(({ type }) => type === 'Variable'))
    .map(({ name }) => name)
    .join()
  if (node.generator) {
    const star = findToken(module.text, '*', (isMethod(node) ? parentOf(node) : node).start)
    code.update(star, star + 1, ' ')
    const [save, restore] = kept === '' ? ['', ''] : [`const $_kept=[${kept}];`, `var[${kept}]=$_kept;`]
    return [
      `${save}return new $support.WaitingGenerator(function*(){let $_value;${restore}`,
      '}.apply(this,arguments))',
    ]
  }
  const inner = BODY_PREFIX + (nameOf(node)?.replace(/[^\w$]/g, '') ?? '')
  const instance = isConstructor(node) ? ',new.target&&(()=>this)' : ''
  const [before, after] = syncBody(inner, kept, instance)
  return [before + hoistRedeclared(code, node, module), after]
}

/** Goes around the body of a function or module that returns or throws at once, unless a call waits. */
export function syncBody(inner = BODY_PREFIX, kept = '', instance = ''): Around {
  return [
    `const $_frame=new $support.Frame(),${inner}=async(${kept})=>{try{`,
    `;$_frame.result=void 0}catch($error){$_frame.fail($error)}finally{return $_frame.end()}};return $_frame.leave(${inner}(${kept})${instance})`,
  ]
}

/** The name for stack traces. */
function nameOf(node: FunctionNode): string | undefined {
  const parent = parentOf(node)
  if (node.id) return node.id.name
  if (parent.type === 'ExportDefaultDeclaration') return 'default'
  if ('key' in parent && 'computed' in parent) return propertyName(parent)
  const target =
    parent.type === 'VariableDeclarator' ? parent.id : parent.type === 'AssignmentExpression' && parent.left
  if (target && target.type === 'MemberExpression') return memberName(target)
  return target && target.type === 'Identifier' ? target.name : undefined
}

function variablesOf(node: AnyNode, { scopes }: SourceModule): Variable[] {
  return scopes.acquire(node as never, true)!.variables
}

/**
 * A function body may declare a name twice, but the block that it becomes may not. Renames such function declarations,
 * and returns the code that gives them their names back.
 */
export function hoistRedeclared(code: MagicString, node: AnyNode, module: SourceModule): string {
  let hoisted = ''
  for (const { name, defs } of variablesOf(node, module)) {
    if (defs.length < 2) continue
    for (const [i, definition] of defs.entries()) {
      if (definition.type !== 'FunctionName') continue
      code.appendLeft((definition.name as AnyNode).end, `$declared${i}`)
      hoisted += `var ${name}=${name}$declared${i};`
    }
  }
  return hoisted
}

/** Where an async function can go on after an `await`, other than with its value. */
const RESUME_IN_TURN = 'if($_frame.isHeld())await $_frame.turn();$_frame.resume();'

const CONTROL_FLOW = new Set([
  'ReturnStatement',
  'TryStatement',
  'AwaitExpression',
  'YieldExpression',
  'ForOfStatement',
])

/** Tells the frame of a function where control leaves the function, and where it comes back. */
export function printControlFlow(code: MagicString, node: AnyNode, functions: ReadonlySet<AnyNode>): void {
  const owner = CONTROL_FLOW.has(node.type) ? waitingFunctionOf(node) : undefined
  if (owner === undefined || !functions.has(owner) || yieldsToWait(owner)) return
  if (node.type === 'ReturnStatement' && isFunction(owner)) printReturn(code, node, owner)
  else if (node.type === 'ForOfStatement' && node.await) printAsyncLoop(code, node)
  else if (node.type === 'TryStatement') {
    const resume = isFunction(owner) && !owner.async ? '$_frame.resume();' : RESUME_IN_TURN
    for (const block of [node.handler?.body, node.finalizer]) if (block) code.appendLeft(block.start + 1, resume)
  } else if (node.type === 'AwaitExpression' || node.type === 'YieldExpression') {
    const inTurn = ')&&await $_frame.turn(),$_frame.resume($_frame.value))'
    wrap(code, node, '($_frame.isHeld(', node.argument ? inTurn : ` $_frame.release()${inTurn}`)
    if (node.argument) wrap(code, node.argument, ' $_frame.release(', ')')
  }
}

function printReturn(code: MagicString, { start, argument }: ReturnStatement, owner: FunctionNode): void {
  if (owner.async) {
    // An async generator awaits what it returns.
    if (owner.generator && argument) wrap(code, argument, ' $_frame.release(', ')')
  } else if (argument) wrap(code, argument, ' $_frame.result=', '')
  else code.appendLeft(start + 'return'.length, ' $_frame.result=void 0')
}

/** `for await` waits before and after each round. */
function printAsyncLoop(code: MagicString, loop: ForOfStatement): void {
  code.appendRight(withLabels(loop).start, 'try{').prependRight(loop.end, `}finally{${RESUME_IN_TURN}}`)
  wrap(code, loop.right, ' $_frame.release(', ')')
  code.appendRight(loop.body.start, `try{${RESUME_IN_TURN}`).prependRight(loop.end, '}finally{$_frame.release()}')
}
