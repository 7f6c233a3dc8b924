import type { AnyNode, Program, SwitchStatement } from 'acorn'
import { isBound, type Bound } from '../status-rule.ts'
import { boundBy, isFunction, literalText, nameOf, namesOfPattern, rootOf, walk } from './syntax-tree.ts'

/** Finds the expressions of a script that the engine has to watch, see `watched-text.ts`. Only the run shows what they do. */

/**
 * Where a comparison of the status may go: `asserted` into an assertion, or into a condition that decides on a failure. `test` into
 * `tests[…]`. `stored` into names. `returned` to the caller. `passed` to other
 * functions. `ignored` into a message, or into the choice of a branch.
 */
export type StatusUse = 'asserted' | 'test' | 'stored' | 'returned' | 'passed' | 'ignored'

/** What happens to two operands. `=` stands for every kind of equality, also with `not`, and for a search in a list. */
export type Relation = '=' | Bound | '/'

/**
 * `typeOf`: `typeof NAME`. `source`: the argument of `eval`. `logged`: a call of `console` that does nothing else.
 * `left`, `right`: the operands of a comparison that may be about the status.
 */
export type WatchedPlace = { start: number; end: number } & (
  | { kind: 'typeOf' | 'source' | 'logged' }
  | { kind: 'left' }
  | { kind: 'right'; relation: Relation; isPart: boolean }
  | { kind: StatusUse; reads: string[]; stores: string[] }
)

const STATUS = /^(?:code|status(?:Code|Text)?|getStatus\w*|responseCode)$/
const ASSERTS = /^(?:expect|should|assert|(?:not)?(?:deep)?(?:strict)?equal)$/i
const SEARCHES = /^(?:includes|indexOf|has|test|match)$/
const EQUALS = /^(?:deep)?(?:strict)?equal$/i
/** A script without these is a library, whose loops must stay fast. */
const OF_TESTS = /^(?:pm|insomnia|client|tests?|expect|assert|responseCode)$/
/** Calls of these read no status. */
const BUILT_IN = /^(?:pm|console|require|expect|assert|test|_|[A-Z]\w*|parse\w+|(?:en|de)code\w+|atob|btoa|set\w+)$/

/** @param words all names in the script. */
export function watchedPlaces(program: Program, words: ReadonlySet<string>): WatchedPlace[] {
  const places: WatchedPlace[] = []
  const flow = [...words].some((word) => OF_TESTS.test(word)) ? new StatusFlow(program) : null
  /** Operands are noted with their comparison, and listed when the walk has reached them. */
  const operands = new Map<AnyNode, WatchedPlace>()
  walk(program, [], (node, path) => {
    const { start, end } = node
    for (const [operand, place] of flow?.operandsOf(node, path) ?? []) operands.set(operand, place)
    const operand = operands.get(node)
    const use = flow?.useOf(node, path, operand?.kind === 'right')
    if (use !== undefined) places.push({ start, end, ...use })
    if (operand !== undefined) places.push(operand)
    const kind = kindOf(node, path.at(-1))
    if (kind !== undefined) places.push({ start, end, kind })
  })
  return places
}

function kindOf(node: AnyNode, parent: AnyNode | undefined): 'typeOf' | 'source' | 'logged' | undefined {
  const isOfEval = parent?.type === 'CallExpression' && rootOf(parent.callee) === 'eval' && parent.arguments[0] === node
  if (isOfEval && node.type !== 'SpreadElement') return 'source'
  if (node.type === 'UnaryExpression' && node.operator === 'typeof' && node.argument.type === 'Identifier')
    return 'typeOf'
  return node.type === 'CallExpression' && rootOf(node.callee) === 'console' && !hasEffect(node) ? 'logged' : undefined
}

function hasEffect(logging: AnyNode): boolean {
  let has = false
  walk(logging, [], (node) => {
    if (node.type !== 'CallExpression') has ||= /^(?:Await|Yield|Assignment)Expression$/.test(node.type)
    else if (node.callee.type === 'Identifier') has ||= !BUILT_IN.test(node.callee.name)
    else has ||= /^(?:set|send|put|push|update|add|upsert)/.test(nameOf(node.callee) ?? 'set')
  })
  return has
}

/** Which expressions of a script may hold the status, or something that follows from it. */
class StatusFlow {
  readonly #bound = new Set<string>()
  readonly #carriers = new Set<string>()
  readonly #parameters = new Set<string>()

  constructor(program: Program) {
    const bindings: AnyNode[] = []
    walk(program, [], (node) => {
      const parameters = 'params' in node ? node.params.flatMap(namesOfPattern) : []
      for (const name of parameters) this.#parameters.add(name)
      for (const name of [...boundBy(node), ...parameters]) this.#bound.add(name)
      if (boundBy(node).length > 0) bindings.push(node)
    })
    // Twice, because a function may use what is declared below it.
    for (const node of [...bindings, ...bindings])
      if (this.#scan(node, true).mayCarry) for (const name of boundBy(node)) this.#carriers.add(name)
  }

  operandsOf(node: AnyNode, path: readonly AnyNode[]): [AnyNode, WatchedPlace][] {
    const [relation, left, ...rights] = comparisonIn(node) ?? []
    // A call around a part of `a?.b.includes(c)` would end its chain.
    const isInChain =
      left?.start === node.start &&
      node.type === 'CallExpression' &&
      path.some(({ type }) => type === 'ChainExpression')
    if (relation === undefined || isInChain) return []
    if (!this.#comparesParameters(node) && ![left!, ...rights].some((one) => this.#scan(one, false).mayCarry)) return []
    const isPart = path.at(-1)?.type === 'LogicalExpression'
    return [left!, ...rights].map((one, i) => {
      const { start, end } = one
      return [one, i === 0 ? { start, end, kind: 'left' } : { start, end, kind: 'right', relation, isPart }]
    })
  }

  useOf(
    node: AnyNode,
    path: readonly AnyNode[],
    isCompared: boolean,
  ): { kind: StatusUse; reads: string[]; stores: string[] } | undefined {
    const use = useByPlace(node, path)
    if (use === undefined) return undefined
    const { mayCarry, asserts, reads } = this.#scan(node, false, path)
    const stores = use === 'stored' ? boundBy(path.at(-1)!) : []
    // The result of a test is always watched, so that an earlier reading of the status is not taken for it.
    const caller = path[path.findLastIndex(isFunction) - 1]
    const isResult = use === 'returned' && caller?.type === 'CallExpression' && nameOf(caller.callee) === 'test'
    if (!mayCarry && !isCompared && !(isResult && !asserts)) return undefined
    return { kind: asserts && (use === 'passed' || use === 'returned') ? 'asserted' : use, reads, stores }
  }

  /** @param isWhole includes the functions, branches and messages within it. */
  #scan(whole: AnyNode, isWhole: boolean, around: readonly AnyNode[] = []) {
    const found = { mayCarry: false, asserts: false, reads: [] as string[] }
    walk(whole, around.slice(-2), (node, path) => {
      if (!isWhole && (isFunction(node) || (node !== whole && useByPlace(node, path) === 'ignored'))) return false
      if (node.type === 'CallExpression') found.mayCarry ||= this.#isForeign(node.callee, node.arguments[0])
      found.mayCarry ||= this.#comparesParameters(node)
      if (node.type !== 'Identifier') return true
      const parent = path.at(-1)
      const isProperty = parent?.type === 'MemberExpression' && parent.property === node && !parent.computed
      const isCarrier = !isProperty && this.#carriers.has(node.name)
      if (isCarrier) found.reads.push(node.name)
      found.mayCarry ||= isCarrier || STATUS.test(node.name)
      found.asserts ||= ASSERTS.test(node.name)
      return true
    })
    return found
  }

  /** A helper may get both the status and the one that is wanted. */
  #comparesParameters(node: AnyNode): boolean {
    const [relation, ...operands] = comparisonIn(node) ?? []
    return relation === '=' && operands.every((one) => one.type === 'Identifier' && this.#parameters.has(one.name))
  }

  /** Whether a call may execute code of the task that stands elsewhere. */
  #isForeign(callee: AnyNode, first: AnyNode | undefined): boolean {
    const root = rootOf(callee)
    if (root === 'require') return literalText(first)?.startsWith('.') === true
    return root !== null && !this.#bound.has(root) && !BUILT_IN.test(root)
  }
}

function comparisonIn(node: AnyNode): [Relation, ...AnyNode[]] | undefined {
  if (node.type === 'BinaryExpression') {
    const { operator, left, right } = node
    if (operator === '/') return right.type === 'Literal' && right.value === 100 ? ['/', left, right] : undefined
    return isBound(operator) ? [operator, left, right] : /^[!=]==?$/.test(operator) ? ['=', left, right] : undefined
  }
  // Without such a case, it only chooses a branch.
  if (node.type === 'SwitchStatement')
    return decidesOnFailure(node)
      ? ['=', node.discriminant, ...node.cases.flatMap(({ test }) => test ?? [])]
      : undefined
  if (node.type !== 'CallExpression' || node.arguments.some(({ type }) => type === 'SpreadElement')) return undefined
  const {
    callee,
    arguments: [first, second],
  } = node
  const name = nameOf(callee) ?? ''
  if (second !== undefined) return EQUALS.test(name) || name === 'includes' ? ['=', first!, second] : undefined
  const isSearch = first !== undefined && callee.type === 'MemberExpression' && SEARCHES.test(name)
  return isSearch && callee.object.type !== 'Super' ? ['=', callee.object, first] : undefined
}

function decidesOnFailure({ cases }: SwitchStatement): boolean {
  return cases.some(({ consequent }) => consequent.some(failsAtOnce))
}

/** What happens to the value of an expression. Undefined if it is only a part of another. */
function useByPlace(node: AnyNode, path: readonly AnyNode[]): StatusUse | undefined {
  const parent = path.at(-1)
  if (parent === undefined) return undefined
  const isAt = (key: string): boolean => Reflect.get(parent, key) === node
  if (parent.type === 'IfStatement' && isAt('test'))
    return failsAtOnce(parent.consequent) || failsAtOnce(parent.alternate) ? 'asserted' : 'ignored'
  if (parent.type === 'SwitchStatement' && isAt('discriminant'))
    return decidesOnFailure(parent) ? 'asserted' : 'ignored'
  if (parent.type === 'SwitchCase' && isAt('test'))
    return decidesOnFailure(path.at(-2) as SwitchStatement) ? 'asserted' : 'ignored'
  if (parent.type === 'ConditionalExpression')
    return isAt('test') && ![parent.consequent, parent.alternate].some(({ type }) => type === 'Literal')
      ? 'ignored'
      : undefined
  if (isAt('test') || isMessage(node, parent)) return 'ignored'
  if (parent.type === 'LogicalExpression')
    return isAt('left') && path.at(-2)?.type === 'ExpressionStatement' ? 'ignored' : undefined
  if (parent.type === 'ReturnStatement' || (isFunction(parent) && isAt('body') && node.type !== 'BlockStatement'))
    return 'returned'
  if (parent.type === 'ExpressionStatement') return node.type === 'AssignmentExpression' ? undefined : 'passed'
  if (parent.type === 'AssignmentExpression' && isAt('right'))
    return parent.left.type === 'MemberExpression' && rootOf(parent.left) === 'tests' ? 'test' : 'stored'
  return parent.type === 'VariableDeclarator' && isAt('init') ? 'stored' : undefined
}

function isMessage(node: AnyNode, parent: AnyNode): boolean {
  if (node.type === 'TemplateLiteral')
    return parent.type !== 'TaggedTemplateExpression' && node.quasis.some(({ value }) => value.raw !== '')
  const hasText = (one: AnyNode): boolean =>
    one.type === 'BinaryExpression' ? one.operator === '+' && [one.right, one.left].some(hasText) : !!literalText(one)
  return node.type === 'BinaryExpression' && Reflect.get(parent, 'operator') !== '+' && hasText(node)
}

function failsAtOnce(statement: AnyNode | null | undefined): boolean {
  if (statement?.type === 'BlockStatement') return statement.body.some(failsAtOnce)
  if (statement?.type === 'ReturnStatement')
    return statement.argument?.type === 'Literal' && statement.argument.value === false
  if (statement?.type !== 'ExpressionStatement') return statement?.type === 'ThrowStatement'
  return statement.expression.type === 'CallExpression' && nameOf(statement.expression.callee) === 'fail'
}
