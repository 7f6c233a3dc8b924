import { parse, type Expression, type Function as FunctionNode, type IfStatement, type Statement } from 'acorn'
import { truth } from './script-conditions.ts'
import type { ScriptEffects } from './script-effects.ts'
import { ScriptEvaluator } from './script-evaluator.ts'
import { known, Names, NOTHING, OPAQUE, Untranslatable, type ScriptValue } from './script-values.ts'

/**
 * Reads the statements of a simple Postman script, which takes values from the response, sets variables and runs tests.
 * Nothing is executed. Throws {@link Untranslatable} at the first statement that is not understood exactly.
 */
export function readPostmanScript(text: string, effects: ScriptEffects): void {
  new ScriptReader(effects).body(programOf(text), new Names(null, effects.guard, true))
}

function programOf(text: string): Statement[] {
  try {
    const options = { allowReturnOutsideFunction: true, allowAwaitOutsideFunction: true }
    return parse(text, { ecmaVersion: 'latest', ...options }).body as Statement[]
  } catch {
    throw new Untranslatable()
  }
}

/** The value of `return`, or null if the next statement follows. */
type Ending = ScriptValue | null

class ScriptReader {
  readonly #effects: ScriptEffects
  readonly #evaluator: ScriptEvaluator
  readonly #testNames = new Set<unknown>()

  constructor(effects: ScriptEffects) {
    this.#effects = effects
    this.#evaluator = new ScriptEvaluator(effects, (body, names) => this.#function(body, names))
  }

  /** The statements of a script or a function. A condition for an early `return` ends with them. */
  body(statements: readonly Statement[], names: Names): ScriptValue {
    const outer = this.#effects.guard
    return this.#effects.under([], () => {
      const value = this.#statements(statements, names) ?? NOTHING
      return known(value === NOTHING || this.#effects.guard.length === outer.length ? value : null)
    })
  }

  #function(body: FunctionNode['body'], names: Names): ScriptValue {
    return body.type === 'BlockStatement' ? this.body(body.body, names) : this.#expression(body, names)
  }

  #statements(statements: readonly Statement[], names: Names): Ending {
    for (const node of statements)
      if (node.type === 'FunctionDeclaration') names.declare(node.id.name, { is: 'function', node, names })
    for (const statement of statements) {
      const ending = this.#statement(statement, names)
      if (ending !== null) return ending
    }
    return null
  }

  #statement(statement: Statement, names: Names): Ending {
    switch (statement.type) {
      case 'ExpressionStatement':
        this.#expression(statement.expression, names)
        return null
      case 'VariableDeclaration':
        for (const { id, init } of statement.declarations) {
          const value = init ? this.#expression(init, names) : NOTHING
          if (statement.kind === 'var' && id.type === 'Identifier' && names.isInFunction(id.name)) {
            if (init) this.#assign(id.name, value, names)
          } else this.#evaluator.bind(id, value, names)
        }
        return null
      case 'ReturnStatement':
        return statement.argument ? this.#expression(statement.argument, names) : NOTHING
      case 'BlockStatement':
        return this.#statements(statement.body, new Names(names, this.#effects.guard))
      case 'IfStatement':
        return this.#if(statement, names)
      case 'TryStatement': {
        const { block, handler, finalizer } = statement
        if (!handler || finalizer) break
        const ending = this.#effects.caught(() => this.#statement(block, names))
        const inner = new Names(names, null)
        if (handler.param) this.#evaluator.bind(handler.param, OPAQUE, inner)
        this.#effects.under(null, () => this.#statement(handler.body, inner))
        return ending
      }
      case 'FunctionDeclaration':
      case 'EmptyStatement':
        return null
    }
    throw new Untranslatable()
  }

  #expression(node: Expression, names: Names): ScriptValue {
    if (node.type !== 'AssignmentExpression') return this.#evaluator.valueOf(node, names)
    const { operator, left, right } = node
    const value = known(operator === '=' ? this.#expression(right, names) : null)
    if (left.type === 'Identifier') this.#assign(left.name, value, names)
    else if (left.type === 'MemberExpression' && left.object.type === 'Identifier' && left.object.name === 'tests') {
      if (left.computed) this.#evaluator.shown(left.property, names)
      // A later test with the same name replaces the earlier one.
      const { property } = left
      const name =
        property.type === 'Literal' ? property.value : !left.computed && 'name' in property ? property.name : {}
      if (this.#testNames.has(name)) throw new Untranslatable()
      this.#testNames.add(name)
      this.#effects.test(() => this.#effects.expect(known(truth(value))))
    } else throw new Untranslatable()
    return value
  }

  /** A name without a declaration is known only in its block. A script that uses it elsewhere is executed. */
  #assign(name: string, value: ScriptValue, names: Names): void {
    const owner = names.ownerOf(name) ?? names
    if (owner.guard !== this.#effects.guard) this.#effects.requireCertain()
    owner.declare(name, value)
  }

  #if({ test, consequent, alternate }: IfStatement, names: Names): Ending {
    const condition = known(truth(this.#evaluator.valueOf(test, names)))
    const branch = (node: Statement | null | undefined): Ending => (node ? this.#statement(node, names) : null)
    if (typeof condition === 'boolean') return branch(condition ? consequent : alternate)
    const yes = this.#effects.under(condition.yes, () => this.#onlyReturns(() => branch(consequent)))
    const no = this.#effects.under(condition.no, () => this.#onlyReturns(() => branch(alternate)))
    // After `if (!json.token) return`, the rest is executed under the opposite condition.
    if (yes !== no) this.#effects.continueUnder(yes ? condition.no : condition.yes)
    return yes && no ? NOTHING : null
  }

  /** Whether a branch ends with `return`. It may neither return a value, nor return only sometimes. */
  #onlyReturns(branch: () => Ending): boolean {
    const { guard } = this.#effects
    const ending = branch()
    if ((ending ?? NOTHING) !== NOTHING || guard !== this.#effects.guard) throw new Untranslatable()
    return ending !== null
  }
}
