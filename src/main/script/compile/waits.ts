import type { AnyNode } from 'acorn'
import type { CallSite } from './call-site.ts'
import type { ScriptValues } from './flow-context.ts'
import { definitionOf, type SourceModule } from './source-module.ts'
import { AWAITING_METHODS } from './support.ts'
import { memberName, parentOf, propertyName } from './syntax-tree.ts'
import { BuiltInFunction, FunctionValue, ObjectValue, type Value, type ValueSet } from './values.ts'

/** Which functions and calls wait for responses. */
export interface Waits {
  functions: Set<FunctionValue>
  calls: Map<CallSite, WaitingCall>
  /** Calls that have to wait where this is impossible. */
  refused: { site: CallSite; obstacle: Obstacle }[]
  /** Libraries whose code was not analysed, but that are passed a function that waits. */
  concernedLibraries: SourceModule[]
  /** Whether a function that waits is stored under a computed key. */
  dependsOnComputedKeys: boolean
}

/**
 * How a call is rewritten:
 * - `await`: the call is awaited.
 * - `callback`: a built-in JavaScript method gets a callback that waits, so `$support.awaiting` replaces the method.
 * - `promise`: the callback of `new Promise` waits.
 * - `guard`: the call might wait in a place where `await` is impossible. `$support.now` throws an error if it does.
 */
export type WaitingCall = 'await' | 'callback' | 'promise' | 'guard'

/** Why `await` is not possible at a place. `name` names the method, or the caller of a callback, such as `sort`. */
export interface Obstacle {
  place: 'generator' | 'setter' | 'conversion' | 'callback' | 'parameter' | 'field' | 'pattern' | 'superclass'
  name: string
}

/** `certain`: the called function waits. `possible`: it may wait, e.g. because a function of the same name does. */
type Certainty = 'certain' | 'possible'

/** Built-in functions that cannot wait for their callback, each with the position of the callback among its arguments. */
const SYNCHRONOUS_FUNCTIONS = new Map([
  ['sort', 0],
  ['toSorted', 0],
  ['replace', 1],
  ['replaceAll', 1],
  ['parse', 1],
  ['stringify', 1],
  ['groupBy', 1],
])

const CONVERSIONS = /^(toJSON|toString|valueOf|Symbol\.\w+)$/

/** Functions that call back later, and ignore the result or accept a promise. */
const LATER = new Set(
  'then catch finally on once addEventListener setTimeout setInterval queueMicrotask bind push unshift set add'.split(
    ' ',
  ),
)

export function findWaits(script: ScriptValues): Waits {
  return new WaitFinder(script).find()
}

class WaitFinder {
  private readonly waiting = new Map<FunctionValue, Certainty>()
  private readonly calls = new Map<CallSite, WaitingCall>()
  private readonly refused = new Map<CallSite, Obstacle>()
  private readonly obstacles = new Map<FunctionValue, Obstacle>()
  private readonly sitesOf = new Map<Value, CallSite[]>()
  private readonly changed: Value[] = []
  private readonly script: ScriptValues

  constructor(script: ScriptValues) {
    this.script = script
    for (const value of script.functions) {
      const obstacle = obstacleOf(value)
      if (obstacle !== undefined) this.obstacles.set(value, obstacle)
    }
    for (const site of script.sites) {
      this.noteSynchronousCallbacks(site)
      for (const value of functionsAt(site)) {
        const sites = this.sitesOf.get(value)
        if (sites === undefined) this.sitesOf.set(value, [site])
        else sites.push(site)
        if (value instanceof BuiltInFunction && sites === undefined) this.changed.push(value)
      }
    }
  }

  /** Finds all functions that wait. It starts from those of k6, and works backwards through their callers. */
  find(): Waits {
    for (let value = this.changed.pop(); value !== undefined; value = this.changed.pop()) {
      for (const site of this.sitesOf.get(value) ?? []) this.examine(site)
    }
    const refused = [...this.refused].map(([site, obstacle]) => ({ site, obstacle }))
    const concernedLibraries = this.script.libraries
      .filter(({ received }) => this.waitsSomewhereIn(received.values))
      .map(({ module }) => module)
    const dependsOnComputedKeys = this.waitsSomewhereIn(this.script.underComputedKeys.values)
    return {
      functions: new Set(this.waiting.keys()),
      calls: this.calls,
      refused,
      concernedLibraries,
      dependsOnComputedKeys,
    }
  }

  /** Whether one of the values waits, or an object among them contains a function that does, however deep. */
  private waitsSomewhereIn(values: readonly Value[]): boolean {
    const all = new Set(values)
    for (const value of all) {
      if (
        value instanceof BuiltInFunction
          ? value.kind === 'waits'
          : value instanceof FunctionValue && this.waiting.has(value)
      ) {
        return true
      }
      if (value instanceof ObjectValue) for (const inner of value.contents.values) all.add(inner)
    }
    return false
  }

  private noteSynchronousCallbacks(site: CallSite): void {
    const name = synchronousFunction(site)
    // In `text.replace('x', value)`, the value is usually text. If it is a function that waits, the call fails at run time.
    if (name === undefined || !hasPlainCallback(site)) return
    for (const value of valuesIn(callbacksOf(site), false)) {
      if (value instanceof FunctionValue) this.obstacles.set(value, { place: 'callback', name })
    }
  }

  private examine(site: CallSite): void {
    const callback = this.certaintyOfCallbacks(site)
    if (callback !== undefined && site.method === 'Promise') {
      this.calls.set(site, 'promise')
      return
    }
    const certainty = stronger(callback, this.certaintyOfCall(site))
    if (certainty === undefined) return
    const obstacle = site.place === 'body' ? this.obstacles.get(site.caller) : { place: site.place, name: '' }
    if (obstacle === undefined) {
      this.calls.set(site, callback === undefined ? 'await' : 'callback')
      this.mark(site.caller, certainty)
    } else if (certainty === 'certain' || callback !== undefined) this.refused.set(site, obstacle)
    else if (site.place !== 'pattern') this.calls.set(site, 'guard')
  }

  private mark(caller: FunctionValue, certainty: Certainty): void {
    const known = this.waiting.get(caller)
    if (known === 'certain' || known === certainty) return
    this.waiting.set(caller, certainty)
    this.changed.push(caller)
  }

  /** Whether the called function waits. */
  private certaintyOfCall(site: CallSite): Certainty | undefined {
    const promiseIsUnused = isPromiseUnused(site.node)
    const ofTargets = this.certaintyOf(site.targets?.values ?? [], promiseIsUnused)
    if (ofTargets === 'certain') return 'certain'
    const ofCallbacks = callsBack(site) ? this.certaintyOf(valuesIn(site.arguments, true), false) : undefined
    const ofSameName = isNative(site.object)
      ? undefined
      : this.certaintyOf(site.sameNamed?.values ?? [], promiseIsUnused)
    return stronger(ofTargets ?? ofCallbacks, ofSameName && 'possible')
  }

  /** Whether a callback that is passed to a built-in JavaScript function waits. */
  private certaintyOfCallbacks(site: CallSite): Certainty | undefined {
    const { node, method, targets } = site
    if (method === undefined || LATER.has(method) || hasFunction(targets)) return undefined
    const isMethod = node.type === 'CallExpression' && node.callee.type === 'MemberExpression'
    if (!isMethod && method !== 'Promise') return undefined
    const certainty = this.certaintyOf(valuesIn(callbacksOf(site), false), method === 'forEach')
    return certainty && (AWAITING_METHODS.has(method) ? certainty : 'possible')
  }

  private certaintyOf(values: readonly Value[], promiseIsUnused: boolean): Certainty | undefined {
    let certainty: Certainty | undefined
    for (const value of values) {
      if (value instanceof BuiltInFunction && value.kind === 'waits') return 'certain'
      if (!(value instanceof FunctionValue)) continue
      // Calls of async functions are not awaited, because the script handles their promise. The exception is an async
      // function that has no `await` and whose promise is unused: k6 runs it to its end before the caller continues.
      if (value.isAsync && (value.awaits || !promiseIsUnused)) continue
      certainty = stronger(certainty, this.waiting.get(value))
    }
    return certainty
  }
}

/** Returns the name of a function that needs the result of its callback at once. */
function synchronousFunction({ method, targets, sameNamed, object }: CallSite): string | undefined {
  for (const value of targets?.values ?? []) {
    if (value instanceof BuiltInFunction && value.kind === 'callsAtOnce') return value.name
  }
  if (method === undefined || !SYNCHRONOUS_FUNCTIONS.has(method) || hasFunction(targets)) return undefined
  return hasFunction(sameNamed) && !isNative(object) ? undefined : method
}

/** Returns the arguments that a built-in function may call. For example, `JSON.stringify()` does not call its first. */
function callbacksOf(site: CallSite): CallSite['arguments'] {
  const position = SYNCHRONOUS_FUNCTIONS.get(site.method ?? '')
  return position !== undefined && synchronousFunction(site) !== undefined ? [site.arguments[position]] : site.arguments
}

/** Whether the callback is an inline function, or a name that is declared as a function. */
function hasPlainCallback({ node, method, module }: CallSite): boolean {
  const position = SYNCHRONOUS_FUNCTIONS.get(method ?? '')
  if (position === undefined || node.type !== 'CallExpression') return true
  const argument = node.arguments[position]
  const written = argument?.type === 'Identifier' ? definitionOf(argument, module) : argument
  return written?.type.includes('Function') ?? false
}

function stronger(first: Certainty | undefined, second: Certainty | undefined): Certainty | undefined {
  return first === 'certain' || second === 'certain' ? 'certain' : (first ?? second)
}

/** Returns why a function cannot wait, judging by its kind. */
function obstacleOf({ node, kind, isAsync, isBundledModule }: FunctionValue): Obstacle | undefined {
  if (isBundledModule) return { place: 'conversion', name: 'require' }
  if ('generator' in node && node.generator && !isAsync) return { place: 'generator', name: '' }
  if (kind === 'setter') return { place: 'setter', name: '' }
  const parent = kind === 'module' ? undefined : parentOf(node)
  if (parent?.type !== 'Property' && parent?.type !== 'MethodDefinition') return undefined
  // JavaScript calls these methods by itself, for example JSON.stringify() calls toJSON().
  const name = propertyName(parent) ?? symbolName(parent.key)
  return name !== undefined && CONVERSIONS.test(name) ? { place: 'conversion', name } : undefined
}

/** Returns the name of a well-known symbol, e.g. `Symbol.iterator`. */
function symbolName(key: AnyNode): string | undefined {
  if (key.type !== 'MemberExpression' || key.object.type !== 'Identifier') return undefined
  return key.object.name === 'Symbol' ? `Symbol.${memberName(key)}` : undefined
}

/** Returns all functions that a call may execute. */
function functionsAt(site: CallSite): Set<Value> {
  const values = valuesIn([site.targets, site.sameNamed], false).concat(valuesIn(site.arguments, callsBack(site)))
  return new Set(values.filter((value) => !(value instanceof ObjectValue) || value instanceof FunctionValue))
}

function callsBack(site: CallSite): boolean {
  return site.targets?.values.some((value) => value instanceof BuiltInFunction && value.kind === 'callsBack') === true
}

/**
 * Returns the values of sets. Optionally includes the properties of objects, such as the functions passed to `check`.
 */
function valuesIn(sets: readonly (ValueSet | undefined)[], withContents: boolean): Value[] {
  const values = sets.flatMap((set) => set?.values ?? [])
  if (!withContents) return values
  return values.concat(values.flatMap((value) => (value instanceof ObjectValue ? value.contents.values : [])))
}

function hasFunction(values: ValueSet | undefined): boolean {
  return values?.values.some((value) => value instanceof FunctionValue || value instanceof BuiltInFunction) === true
}

/** Whether an object is certain to be an array, a Map or the like. */
function isNative(object: ValueSet | undefined): boolean {
  const values = object?.values ?? []
  return values.length > 0 && values.every((value) => value instanceof ObjectValue && value.isNative)
}

/** Whether the script does not look at the promise that a call returns, or only waits for it in `Promise.all([…])`. */
function isPromiseUnused(node: AnyNode): boolean {
  const parent = parentOf(node)
  // Minifiers join statements into expressions such as `login(), visit()` and `isNew && login()`.
  if (parent.type === 'SequenceExpression') return parent.expressions.at(-1) !== node || isPromiseUnused(parent)
  if (parent.type === 'UnaryExpression') return isPromiseUnused(parent)
  if (parent.type === 'LogicalExpression') return parent.right === node && isPromiseUnused(parent)
  if (parent.type === 'ConditionalExpression') return parent.test !== node && isPromiseUnused(parent)
  if (parent.type !== 'ArrayExpression') return parent.type === 'ExpressionStatement'
  const call = parentOf(parent)
  if (call.type !== 'CallExpression' || call.callee.type !== 'MemberExpression') return false
  const { object } = call.callee
  return object.type === 'Identifier' && object.name === 'Promise'
}
