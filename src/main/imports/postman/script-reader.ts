import {
  parse,
  type AnyNode,
  type ArrowFunctionExpression,
  type Expression,
  type IfStatement,
  type Statement,
} from 'acorn'
import { checksFor, isOfSuccess, negated, truth } from './script-conditions.ts'
import { Names, ScriptEvaluator } from './script-evaluator.ts'
import type { Sandbox } from './script-sandbox.ts'
import { NOTHING, type Condition, type ScriptValue, type TextPart } from './script-values.ts'

/**
 * Analyses simple Postman scripts, which read values of the response, set variables and run tests. Nothing is executed.
 */

/** Code that changes variables, requests or results. Other code has no effect on the task. */
const ACTS =
  /\b(?:pm|postman)\s*(?:\.\s*\w+\s*)*\.\s*(?:set|unset|clear|sendRequest|setNextRequest|skipRequest|test|expect|add|upsert|remove|update|addHeader|addQueryParams|(?:set|clear)\w*Variable)\b|\bpm\.(?:request|response\.to)\b|\btests\s*\[|\b(?:expect|assert)\s*[.(]|\b(?:environment|globals)\s*(?:\.\w+|\[[^\]]*\])\s*=[^=]/

export interface ReadScript {
  /** The script's tests, as step checks. */
  checks: string[]
  /** Lines with code that was not understood. */
  lines: number[]
}

/** @param actions callbacks through which the script reads and sets variables and headers. */
export function readPostmanScript(text: string, actions: Omit<Sandbox, 'expect'>): ReadScript {
  const reader = new ScriptReader(text, actions)
  return reader.read()
}

class ScriptReader {
  readonly #text: string
  readonly #evaluator: ScriptEvaluator
  readonly #lines = new Set<number>()
  readonly #checks: { checks: readonly string[]; under: readonly string[]; line: number }[] = []
  /** The conditions of the current branch, as checks. */
  #under: readonly string[] = []
  #line = 1

  constructor(text: string, actions: Omit<Sandbox, 'expect'>) {
    this.#text = text
    const expect = (condition: Condition | boolean): boolean => this.#expect(condition)
    const set: Sandbox['set'] = (scope, name, parts, fixed) =>
      actions.set(
        scope,
        name,
        parts.map((part) => this.#guarded(part)),
        fixed,
      )
    this.#evaluator = new ScriptEvaluator({ ...actions, expect, set }, (body, names) => this.#body(body, names))
  }

  read(): ReadScript {
    const names = new Names()
    try {
      const program = parse(this.#text, {
        ecmaVersion: 'latest',
        locations: true,
        allowReturnOutsideFunction: true,
        allowAwaitOutsideFunction: true,
      })
      this.#statements(program.body as Statement[], names)
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error
      return { checks: [], lines: [(error as SyntaxError & { loc?: { line: number } }).loc?.line ?? 1] }
    }
    const certain = new Set(this.#checks.flatMap(({ checks, under }) => (under.length === 0 ? checks : [])))
    const checks = this.#checks.flatMap((one) => {
      if (one.under.every((check) => certain.has(check))) return one.checks
      this.#lines.add(one.line)
      return []
    })
    return { checks: [...new Set(checks)], lines: [...this.#lines].sort((a, b) => a - b) }
  }

  #expect(condition: Condition | boolean): boolean {
    if (typeof condition === 'boolean') return condition
    const checks = checksFor(condition)
    if (checks === null) return false
    this.#checks.push({ checks, under: this.#under, line: this.#line })
    return true
  }

  /** Under a condition such as `if (json.id) pm.environment.set('id', json.id)`, null counts as missing. */
  #guarded(part: TextPart): TextPart {
    if (typeof part === 'string' || !('extract' in part) || this.#under.length === 0) return part
    const path = /^(.*) as string$/.exec(part.extract)?.[1]
    const isGuarded = this.#under.some((check) => check.startsWith(`${path} `) && check !== `${path} exists`)
    return { extract: path !== undefined && isGuarded ? `${path} joined` : part.extract, isOptional: true }
  }

  /** The body of a function. */
  #body(node: ArrowFunctionExpression['body'], names: Names): ScriptValue | null {
    if (node.type === 'BlockStatement') return this.#statements(node.body, names)
    return this.#expression(node, names)
  }

  /** Returns the value of the `return` statement, if one is reached. */
  #statements(statements: readonly Statement[], names: Names): ScriptValue | null {
    for (const statement of statements)
      if (statement.type === 'FunctionDeclaration')
        names.declare(statement.id.name, { is: 'function', node: statement })
    const before = this.#under
    for (const statement of statements) {
      this.#line = statement.loc?.start.line ?? this.#line
      if (statement.type === 'ReturnStatement') {
        const value = statement.argument ? this.#expression(statement.argument, names) : NOTHING
        this.#under = before
        return value
      }
      this.#statement(statement, names)
    }
    this.#under = before
    return NOTHING
  }

  #statement(statement: Statement, names: Names): void {
    switch (statement.type) {
      case 'ExpressionStatement':
        this.#expression(statement.expression, names)
        return
      case 'VariableDeclaration':
        for (const { id, init } of statement.declarations)
          this.#evaluator.bind(id, init ? this.#expression(init, names) : NOTHING, names)
        return
      case 'BlockStatement':
        this.#statements(statement.body, new Names(names))
        return
      case 'IfStatement':
        return this.#if(statement, names)
      case 'TryStatement':
        this.#statements(statement.block.body, new Names(names))
        if (statement.handler) this.#leaveOut(statement.handler.body, names)
        if (statement.finalizer) this.#statements(statement.finalizer.body, new Names(names))
        return
      case 'FunctionDeclaration':
      case 'EmptyStatement':
        return
      case 'ThrowStatement':
        return this.#report(statement)
    }
    this.#leaveOut(statement, names)
  }

  /** Evaluates an expression, including its side effects. Reports it if they cannot be converted. */
  #expression(node: Expression, names: Names): ScriptValue | null {
    if (node.type === 'AssignmentExpression') return this.#assignment(node, names)
    if (node.type === 'SequenceExpression') return node.expressions.map((one) => this.#expression(one, names)).at(-1)!
    // `json.token && pm.environment.set('token', json.token)`
    if (node.type === 'LogicalExpression' && node.operator === '&&' && this.#acts(node.right)) {
      this.#branches(this.#evaluator.conditionOf(node.left, names), node.right, null, names)
      return NOTHING
    }
    const value = this.#evaluator.valueOf(node, names)
    if (value === null) this.#leaveOut(node, names)
    return value
  }

  #assignment(
    { operator, left, right }: Extract<Expression, { type: 'AssignmentExpression' }>,
    names: Names,
  ): ScriptValue | null {
    const value = operator === '=' ? this.#expression(right, names) : null
    if (left.type === 'Identifier') names.assign(left.name, value)
    else if (left.type === 'MemberExpression' && this.#source(left.object) === 'tests') {
      const condition = value === null ? null : truth(value)
      if (condition === null || !this.#expect(condition)) this.#report(left)
    } else this.#leaveOut(left, names)
    return value
  }

  #if({ test, consequent, alternate }: IfStatement, names: Names): void {
    const condition = this.#evaluator.conditionOf(test, names)
    this.#branches(condition, consequent, alternate ?? null, names)
    // An error that is thrown fails the test.
    if (typeof condition !== 'boolean')
      for (const last of [consequent, alternate].map(lastOf)) if (last?.type === 'ThrowStatement') this.#report(last)
    // After `if (!json.token) return`, the remaining code runs under the opposite condition.
    if (endsHere(consequent) && condition !== null && typeof condition !== 'boolean' && isOfSuccess(negated(condition)))
      this.#under = [...this.#under, ...(condition.no ?? [UNKNOWN])]
  }

  /** Reads the branch for a successful response. Code in the other branch is left out. */
  #branches(
    condition: Condition | boolean | null,
    yes: Statement | Expression,
    no: Statement | null,
    names: Names,
  ): void {
    if (typeof condition === 'boolean') {
      const taken = condition ? yes : no
      if (taken !== null) this.#branch(taken, [], names)
      return
    }
    const isYes = condition !== null && isOfSuccess(condition)
    const isNo = condition !== null && !isYes && isOfSuccess(negated(condition))
    const other = isYes ? no : yes
    // Leave out both branches if neither is the one for success, or if the other one has effects too.
    if ((!isYes && !isNo) || (other !== null && this.#acts(other))) {
      this.#leaveOut(yes, names)
      if (no !== null) this.#leaveOut(no, names)
    } else if (isYes) this.#branch(yes, condition.yes ?? [UNKNOWN], names)
    else if (no !== null) this.#branch(no, condition.no ?? [UNKNOWN], names)
  }

  #branch(node: Statement | Expression, under: readonly string[], names: Names): void {
    const before = this.#under
    this.#under = [...before, ...under]
    if (node.type === 'BlockStatement') this.#statements(node.body, new Names(names))
    else if (/(?:Statement|Declaration)$/.test(node.type)) this.#statements([node as Statement], new Names(names))
    else this.#expression(node as Expression, names)
    this.#under = before
  }

  /** Reports code that has an effect, and forgets the variables that it changes. */
  #leaveOut(node: AnyNode, names: Names): void {
    const text = this.#source(node)
    if (this.#acts(node)) this.#report(node)
    for (const [, name] of text.matchAll(
      /\b([A-Za-z_$][\w$]*)\s*(?:[-+*/%|&^?]{0,3}=(?![=>])|\+\+|--|\.(?:push|splice|set\w*|sort|reverse|shift|pop)\()/g,
    ))
      if (names.get(name!) !== undefined) names.assign(name!, null)
  }

  #report({ loc }: AnyNode): void {
    this.#lines.add(loc?.start.line ?? this.#line)
  }

  #acts(node: AnyNode): boolean {
    return ACTS.test(this.#source(node).replace(/\/\/[^\n]*|\/\*[^]*?\*\//g, ''))
  }

  #source({ start, end }: AnyNode): string {
    return this.#text.slice(start, end)
  }
}

/** Stands for a condition that no check expresses. */
const UNKNOWN = ''

function lastOf(branch: Statement | null | undefined): Statement | null | undefined {
  return branch?.type === 'BlockStatement' ? branch.body.at(-1) : branch
}

/** Whether a branch ends the script or the function. */
function endsHere(node: Statement): boolean {
  const last = lastOf(node)
  return last?.type === 'ReturnStatement' || last?.type === 'ThrowStatement'
}
