import type { AnyNode } from 'acorn'
import { PAGE_MS, type CodeWork, type ScriptWork } from './compiled-script.ts'
import { exportsOf } from './link-modules.ts'
import type { SourceModule } from './source-module.ts'
import { forEachChild, isFunction, memberName, parentOf, propertyName, type FunctionNode } from './syntax-tree.ts'
import { calledName, inside, isOwnFunction, MeanValues, valueOrigin, originOfExport } from './named-values.ts'
import type { Code, Context, Origin } from './named-values.ts'

/**
 * Reads from the text of a script how much an iteration sends, computes and pauses. The number of threads depends on
 * that, and is needed before the first response, because a user cannot leave its thread. In doubt, all work counts and
 * no pause does. Code whose work has no visible bound gets no figures.
 */

/** CPU time of one expression or statement, and of a call of `k6/crypto`. */
const NODE_MS = 0.00002
const HASH_MS = 0.02
/** The length of a list that is known only at run time. */
const USUAL_ITEMS = 10
/** Reading ends after so many nodes or nested calls, as with recursion. */
const MAX_STEPS = 30_000
const MAX_STEPS_OF_SCRIPT = 150_000
const MAX_CALL_DEPTH = 30

/** The methods of `k6/http`, httpx and gRPC. They are known by name, because scripts pass these objects around. */
const SENDS = /^(?:async)?(?:get|post|put|patch|del|delete|head|options|request|invoke)$|^(?:submitForm|clickLink)$/i
const PARSES_PAGE = /^(?:html|parseHTML|submitForm|clickLink)$/
const CALLS_PER_ITEM = /^(?:forEach|map|flatMap|filter|reduce|some|every|find|findIndex|sort|from)$/
const CALLS_ONCE = /^(?:group|describe|then)$/
/** The server or the arguments decide how much these cost. */
const OPEN_ENDED_MODULES = /^k6\/(?:.*\/)?(?:ws|websockets|sse|streams|webcrypto)$/
const OPEN_ENDED_NAMES = new Set(['Stream', 'setInterval', 'subtle'])

const NONE: CodeWork = { requests: 0, computeMs: 0, pauseMs: 0 }

type Call = Extract<AnyNode, { type: 'CallExpression' | 'NewExpression' }>
type Loop = Extract<AnyNode, { type: `${'For' | 'ForOf' | 'ForIn' | 'While' | 'DoWhile'}Statement` }>

class Unbounded extends Error {}

/** Undefined for CommonJS, which is mostly a bundle: its calls cannot be followed. @param modules the script last. */
export function scriptWork(modules: readonly SourceModule[]): ScriptWork | undefined {
  if (modules.some(({ isCommonJs }) => isCommonJs)) return undefined
  const reader = new WorkReader(modules)
  const init = reader.attempt(() =>
    sum(modules.map((module) => reader.of(module.program, { module, args: new Map() }))),
  )
  const { opensFiles } = reader
  const script = modules.at(-1)!
  const functions = exportsOf(script).flatMap(([name]): [string, CodeWork | null][] => {
    const origin = originOfExport({ from: script, name })
    return isOwnFunction(origin) ? [[name, reader.attempt(() => reader.of(origin.node.body, origin))]] : []
  })
  const variables = [...reader.values.variables]
  return { functions: Object.fromEntries(functions), initMs: init?.computeMs ?? null, opensFiles, variables }
}

class WorkReader {
  readonly values = new MeanValues(() => this.#step())
  /** Whether the code that was read calls `open()` outside of a `SharedArray`. */
  opensFiles = false
  /** The methods of all classes and objects, by name. A constructor has the name of its class. */
  readonly #methods = new Map<string, Code<FunctionNode>[]>()
  #steps = 0
  #lastStep = 0
  /** The functions and lists that are being read, the innermost last. */
  #open: AnyNode[] = []

  constructor(modules: readonly SourceModule[]) {
    for (const module of modules)
      for (const node of module.nodes) {
        const name = isFunction(node) ? methodName(parentOf(node)) : undefined
        if (name === undefined) continue
        if (!this.#methods.has(name)) this.#methods.set(name, [])
        this.#methods.get(name)!.push({ module, args: new Map(), node: node as FunctionNode })
      }
  }

  attempt(read: () => CodeWork): CodeWork | null {
    this.#open = []
    this.#lastStep = Math.min(this.#steps + MAX_STEPS, MAX_STEPS_OF_SCRIPT)
    try {
      const work = read()
      return Object.values(work).every(Number.isFinite) ? work : null
    } catch (error) {
      if (error instanceof Unbounded || error instanceof RangeError) return null
      throw error
    }
  }

  /** The work of executing a node once. A function that is only defined costs nothing. */
  of(node: AnyNode | null | undefined, context: Context): CodeWork {
    if (node == null || isFunction(node)) return NONE
    this.#step()
    const of = (part: AnyNode | null | undefined): CodeWork => this.of(part, context)
    switch (node.type) {
      case 'ImportDeclaration':
        return NONE
      case 'Identifier':
        if (OPEN_ENDED_NAMES.has(node.name)) throw new Unbounded()
        return NONE
      case 'BlockStatement':
        return this.#ofStatements(node.body, context)
      case 'IfStatement':
      case 'ConditionalExpression':
        return sum([of(node.test), either([of(node.consequent), of(node.alternate)])])
      case 'LogicalExpression':
        return sum([of(node.left), perhaps(of(node.right))])
      case 'SwitchStatement':
        return sum([of(node.discriminant), either(node.cases.filter((one) => one.consequent.length > 0).map(of))])
      case 'CatchClause':
        return perhaps(of(node.body))
      case 'ForStatement':
      case 'ForOfStatement':
      case 'ForInStatement':
      case 'WhileStatement':
      case 'DoWhileStatement':
        return this.#ofLoop(node, context)
      case 'CallExpression':
      case 'NewExpression':
        return this.#ofCall(node, context)
      default:
        return sum([{ ...NONE, computeMs: NODE_MS }, ...childrenOf(node).map(of)])
    }
  }

  /** A branch that returns after requests of its own can be the usual one. Other early returns are for failures. */
  #ofStatements(statements: readonly AnyNode[], context: Context): CodeWork {
    return statements.reduceRight((rest, statement) => {
      const work = this.of(statement, context)
      if (statement.type !== 'IfStatement' || statement.alternate || !endsWithReturn(statement.consequent))
        return sum([work, rest])
      const { requests, pauseMs } = this.of(statement.consequent, context)
      return sum([work, requests > 0 ? { ...rest, pauseMs: Math.min(pauseMs, rest.pauseMs) } : rest])
    }, NONE)
  }

  #ofLoop(loop: Loop, context: Context): CodeWork {
    const before = 'right' in loop ? loop.right : 'init' in loop ? loop.init : null
    const parts = childrenOf(loop).filter((part) => part !== before)
    const round = sum([{ ...NONE, computeMs: NODE_MS }, ...parts.map((part) => this.of(part, context))])
    const rounds = 'right' in loop ? this.#lengthOf(loop.right, context) : this.#roundsOf(loop, context)
    // A loop that pauses costs the same per second, however long it goes on.
    if (rounds === null && round.pauseMs === 0) throw new Unbounded()
    return sum([this.of(before, context), times(round, rounds ?? USUAL_ITEMS)])
  }

  /** For `i < n` and `i <= n`. Null if the bound is not known. */
  #roundsOf({ type, test }: Extract<Loop, { test?: unknown }>, context: Context): number | null {
    if (type !== 'ForStatement' || test?.type !== 'BinaryExpression' || !/^<=?$/.test(test.operator)) return null
    const { right } = test
    if (right.type === 'MemberExpression' && memberName(right) === 'length')
      return this.#lengthOf(right.object, context)
    const bound = this.values.of(right, context)
    return bound !== null && bound >= 0 ? Math.max(1, bound) : null
  }

  #lengthOf(list: AnyNode | undefined, context: Context): number {
    const origin = list && valueOrigin(list, context)
    const node = origin !== undefined && 'node' in origin ? origin.node : undefined
    const items =
      node?.type === 'ArrayExpression' ? node.elements : node?.type === 'ObjectExpression' ? node.properties : []
    // An empty list is filled later.
    return items.length === 0 || items.some((item) => item?.type === 'SpreadElement') ? USUAL_ITEMS : items.length
  }

  #ofCall({ callee, arguments: args }: Call, context: Context): CodeWork {
    const origin = valueOrigin(callee, context)
    const name = calledName(origin)
    // Its function is executed once per run.
    if (name === 'SharedArray') return NONE
    const parts = sum([callee, ...args].map((part) => this.of(part, context)))
    if (isOwnFunction(origin)) return sum([parts, this.#ofFunction(origin, args, context)])
    const callbacks = sum(args.map((arg) => this.#ofFunctionsIn(valueOrigin(arg, context))))
    const list = callee.type === 'MemberExpression' && CALLS_PER_ITEM.test(name) ? callee.object : undefined
    const rounds = list === undefined ? 1 : this.#lengthOf(name === 'from' ? args[0] : list, context)
    const called = list !== undefined || CALLS_ONCE.test(name) ? times(callbacks, rounds) : perhaps(callbacks)
    return sum([parts, called, this.#ofOtherCall(origin, args, context)])
  }

  /** A call of a built-in function, or of one that is chosen at run time. */
  #ofOtherCall(origin: Origin, args: readonly AnyNode[], context: Context): CodeWork {
    const name = calledName(origin)
    if ('from' in origin)
      return this.#ofBuiltIn(name, typeof origin.from === 'string' ? origin.from : '', args, context)
    // As in `visits[i]()`.
    if (name === '' && origin.node.type === 'MemberExpression')
      return this.#ofFunctionsIn(valueOrigin(origin.node.object, origin))
    const builtIn = this.#ofBuiltIn(name, '', args, context)
    // A method that calls one of the same name wraps another object.
    const methods = (this.#methods.get(name) ?? []).filter(({ node }) => !this.#open.includes(node))
    const works = methods.map((method) => this.#ofFunction(method, args, context))
    return works.length === 0 ? builtIn : either(builtIn.requests > 0 ? [builtIn, ...works] : works)
  }

  /** @param from the built-in module, if the function is known to come from one. */
  #ofBuiltIn(name: string, from: string, args: readonly AnyNode[], context: Context): CodeWork {
    if (OPEN_ENDED_MODULES.test(from) || OPEN_ENDED_NAMES.has(name)) throw new Unbounded()
    if (name === 'open' && from === '') this.opensFiles = true
    const seconds = name === 'sleep' && from === 'k6' ? this.values.of(args[0], context) : 0
    const sends = SENDS.test(name) || (name === '' && from === 'k6/http')
    return {
      requests: name === 'batch' ? this.#lengthOf(args[0], context) : Number(sends),
      computeMs: PARSES_PAGE.test(name) ? PAGE_MS : from === 'k6/crypto' ? HASH_MS : NODE_MS,
      pauseMs: seconds !== null && seconds > 0 ? seconds * 1000 : 0,
    }
  }

  /** The work of calling a function, or one of those in a list or an object. */
  #ofFunctionsIn(origin: Origin): CodeWork {
    if ('from' in origin) return NONE
    const { node } = origin
    if (isFunction(node)) return this.#nested(node, () => this.of(node.body, origin))
    if (node.type !== 'ArrayExpression' && node.type !== 'ObjectExpression') return NONE
    const values = childrenOf(node).map((item) => valueOrigin(item.type === 'Property' ? item.value : item, origin))
    const works = this.#nested(node, () => values.map((value) => this.#ofFunctionsIn(value)))
    return either(works.filter(({ computeMs }) => computeMs > 0))
  }

  #ofFunction(called: Code<FunctionNode>, args: readonly AnyNode[], caller: Context): CodeWork {
    return this.#nested(called.node, () => this.of(called.node.body, inside(called, args, caller)))
  }

  #nested<T>(node: AnyNode, read: () => T): T {
    this.#step()
    if (this.#open.push(node) > MAX_CALL_DEPTH) throw new Unbounded()
    const result = read()
    this.#open.pop()
    return result
  }

  #step(): void {
    if (++this.#steps > this.#lastStep) throw new Unbounded()
  }
}

/** The name under which a function is called, if `holder` makes it a method. */
function methodName(holder: AnyNode): string | undefined {
  if (holder.type === 'MethodDefinition' && holder.kind === 'constructor') {
    const owner = parentOf(parentOf(holder))
    return 'id' in owner && owner.id?.type === 'Identifier' ? owner.id.name : undefined
  }
  const isMember =
    holder.type === 'MethodDefinition' || holder.type === 'Property' || holder.type === 'PropertyDefinition'
  return isMember ? propertyName(holder) : undefined
}

function endsWithReturn(node: AnyNode | undefined): boolean {
  return node?.type === 'BlockStatement' ? endsWithReturn(node.body.at(-1)) : node?.type === 'ReturnStatement'
}

function childrenOf(node: AnyNode): AnyNode[] {
  const children: AnyNode[] = []
  forEachChild(node, (child) => children.push(child))
  return children
}

function sum(works: readonly CodeWork[]): CodeWork {
  const total = { ...NONE }
  for (const { requests, computeMs, pauseMs } of works) {
    total.requests += requests
    total.computeMs += computeMs
    total.pauseMs += pauseMs
  }
  return total
}

/** The work of all alternatives, with the shortest of their pauses. */
function either(works: readonly CodeWork[]): CodeWork {
  const shortest = works.reduce((least, { pauseMs }) => Math.min(least, pauseMs), works[0]?.pauseMs ?? 0)
  return { ...sum(works), pauseMs: shortest }
}

function perhaps(work: CodeWork): CodeWork {
  return { ...work, pauseMs: 0 }
}

function times({ requests, computeMs, pauseMs }: CodeWork, count: number): CodeWork {
  return { requests: requests * count, computeMs: computeMs * count, pauseMs: pauseMs * count }
}
