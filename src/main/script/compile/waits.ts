import type { AnyNode, CallExpression, MemberExpression, NewExpression } from 'acorn'
import { CALLBACK_POSITIONS, PROMISE_METHODS } from '../waiting/callbacks.ts'
import { CutChains, optionalBefore } from './optional-chains.ts'
import { builtInMethods, callsBuiltIn, isData, knownFunction } from './plain-calls.ts'
import type { SourceModule } from './source-module.ts'
import { constantText, functionAround, isFunction, memberName, parentOf, propertyName } from './syntax-tree.ts'
import { canBeRead, isIterated, isTailCall, waitingFunctionOf } from './wait-places.ts'

/** Where the compiled script checks whether it has to wait. That is everywhere, unless it clearly cannot. */
export interface Waits {
  /** Functions and modules that can be suspended. */
  functions: Set<AnyNode>
  /** Calls, reads of getters and assignments to setters that are followed by a check. */
  checks: Set<AnyNode>
  /** Calls such as `list.map(visit)`, which may need a variant of a built-in method. */
  callbacks: Set<AnyNode>
  /** Expressions whose iterator may wait, such as `pages` in `[...pages]`. */
  iterated: Set<AnyNode>
  chains: CutChains
}

/** What a check depends on: a function, the accessors of a name (`get token`), or `iterator` for all iterators. */
type Cause = AnyNode | string

export function findWaits(modules: readonly SourceModule[]): Waits {
  const finder = new WaitFinder(builtInMethods(modules))
  for (const module of modules) for (const node of module.nodes) finder.examine(node, module)
  return finder.finish()
}

class WaitFinder {
  readonly #waits: Waits = {
    functions: new Set(),
    checks: new Set(),
    callbacks: new Set(),
    iterated: new Set(),
    chains: new CutChains(),
  }
  readonly #methods: ReadonlySet<string>
  readonly #mayWait = new Set<Cause>()
  readonly #effects = new Map<Cause, (() => void)[]>()

  constructor(methods: ReadonlySet<string>) {
    this.#methods = methods
  }

  examine(node: AnyNode, module: SourceModule): void {
    if (node.type === 'CallExpression' || node.type === 'NewExpression') this.#examineCall(node, module)
    else if (node.type === 'TaggedTemplateExpression') this.#add(node)
    else if (node.type === 'MemberExpression') this.#examineMember(node)
    // After an `await`, a function may have to wait for a blocking call of other code.
    else if (suspendsAsyncFunction(node)) this.#waits.functions.add(functionAround(node)!)
    if (isIterated(node)) this.#when('iterator', () => this.#add(node, this.#waits.iterated))
  }

  finish(): Waits {
    // The set grows while it is read.
    for (const cause of this.#mayWait) {
      if (typeof cause !== 'string') for (const role of rolesOf(cause)) this.#mayWait.add(role)
      for (const effect of this.#effects.get(cause) ?? []) effect()
    }
    const { functions, checks, chains } = this.#waits
    for (const node of checks) {
      if (functions.has(waitingFunctionOf(node)!)) chains.cutAfter(node)
      else checks.delete(node)
    }
    return this.#waits
  }

  #examineCall(node: CallExpression | NewExpression, module: SourceModule): void {
    const { callee } = node
    if (!callsBuiltIn(node, module, this.#methods)) this.#when(knownFunction(callee, module), () => this.#add(node))
    if (node.type === 'NewExpression' || callee.type !== 'MemberExpression' || callee.object.type === 'Super') return
    const useVariant = (): void => {
      this.#addCallback(node, callee)
      this.#add(node)
    }
    const name = memberName(callee) ?? ''
    if (PROMISE_METHODS.includes(name)) this.#addCallback(node, callee)
    if (name === 'from') this.#when('iterator', useVariant)
    if (/^(?:call|apply|bind)$/.test(name) && knownFunction(callee.object, module) === undefined) useVariant()
    const position = CALLBACK_POSITIONS.get(name)
    if (position === undefined) return
    for (const [i, given] of node.arguments.entries()) {
      const mayBeCallback = i === position || name === 'then' || given.type === 'SpreadElement'
      if (mayBeCallback && !isData(given)) this.#when(knownFunction(given, module), useVariant)
    }
  }

  #addCallback(node: AnyNode, callee: MemberExpression): void {
    if (optionalBefore(callee) !== undefined) {
      const owner = waitingFunctionOf(node)
      if (owner === undefined) return
      this.#waits.functions.add(owner)
      this.#waits.chains.cutAfter(callee.object)
    }
    this.#waits.callbacks.add(node)
  }

  #examineMember(node: MemberExpression): void {
    const name = memberName(node)
    if (name === undefined) return
    const parent = parentOf(node)
    if (parent.type === 'AssignmentExpression' && parent.left === node) {
      if (parent.operator === '=') this.#when(`set ${name}`, () => this.#add(parent))
    } else if (canBeRead(node)) this.#when(`get ${name}`, () => this.#add(node))
  }

  /** Has the effect if the cause may wait. An unknown cause always may. */
  #when(cause: Cause | undefined, effect: () => void): void {
    if (cause === undefined) return effect()
    this.#effects.getOrInsert(cause, []).push(effect)
  }

  #add(node: AnyNode, kind = this.#waits.checks): void {
    const around = functionAround(node)
    if (around !== undefined) this.#mayWait.add(around)
    const owner = waitingFunctionOf(node)
    if (owner === undefined) return
    kind.add(node)
    // A function that only returns the result of a call leaves the waiting to its caller.
    if (!isTailCall(node, owner)) this.#waits.functions.add(owner)
  }
}

function suspendsAsyncFunction(node: AnyNode): boolean {
  const { type } = node
  if (type !== 'AwaitExpression' && type !== 'YieldExpression' && !(type === 'ForOfStatement' && node.await))
    return false
  const around = functionAround(node)
  return around !== undefined && isFunction(around) && around.async
}

/** Returns how JavaScript may call a function without a call in the source: as a getter, a setter or an iterator. */
function rolesOf(node: AnyNode): string[] {
  if (isFunction(node) && node.generator) return ['iterator']
  const parent = parentOf(node)
  if (parent.type === 'AssignmentExpression' && parent.left.type === 'MemberExpression')
    return memberName(parent.left) === 'next' ? ['iterator'] : []
  if (parent.type !== 'Property' && parent.type !== 'MethodDefinition') return []
  const name = propertyName(parent)
  if (parent.kind === 'get' || parent.kind === 'set') return [`${parent.kind} ${name}`]
  if (name === 'next' || parent.computed) return ['iterator']
  return name === 'get' || name === 'set' ? describedNames(parentOf(parent)).map((one) => `${name} ${one}`) : []
}

/** Returns the texts in and beside a property descriptor. One of them is usually the name of the property. */
function describedNames(descriptor: AnyNode): string[] {
  if (descriptor.type !== 'ObjectExpression') return []
  const outer = parentOf(descriptor)
  return [
    ...descriptor.properties.map((property) =>
      property.type === 'Property' ? constantText(property.value) : undefined,
    ),
    ...(outer.type === 'CallExpression' ? outer.arguments.map(constantText) : []),
    outer.type === 'Property' ? propertyName(outer) : undefined,
  ].filter((name) => name !== undefined)
}
