import type { ArrowFunctionExpression, CallExpression, Expression, MemberExpression, Pattern, Super } from 'acorn'
import { formatJsonPath, parseJsonPath } from '../../../shared/task/expressions/json-path.ts'
import { both, compared, either, negated, truth } from './script-conditions.ts'
import { expectedBy, expectedByCall, type Expected } from './script-expectations.ts'
import { calledOn, memberOf, propertyOf, sandboxCall, type Sandbox } from './script-sandbox.ts'
import { calculated } from './script-numbers.ts'
import {
  asConverted,
  NOTHING,
  textPartsOf,
  type Condition,
  type JsonValue,
  type ScriptValue,
  type TextPart,
} from './script-values.ts'

/** The local variables of a script, and of the functions in it. */
export class Names {
  readonly #values = new Map<string, ScriptValue | null>()
  readonly #outer: Names | null

  constructor(outer: Names | null = null) {
    this.#outer = outer
  }

  declare(name: string, value: ScriptValue | null): void {
    this.#values.set(name, value)
  }

  /** Null: the value is unknown. Undefined: there is no such variable. */
  get(name: string): ScriptValue | null | undefined {
    return this.#values.has(name) ? this.#values.get(name) : this.#outer?.get(name)
  }

  /** An assignment without a declaration creates a global variable. */
  assign(name: string, value: ScriptValue | null): void {
    if (this.#values.has(name) || this.#outer === null) this.#values.set(name, value)
    else this.#outer.assign(name, value)
  }
}

const MAX_NESTED = 40

/** Finds the values of expressions without executing them. Null stands for whatever is unknown. */
export class ScriptEvaluator {
  readonly #sandbox: Sandbox
  /** Executes the body of a function, and returns its value. */
  readonly #execute: (node: ArrowFunctionExpression['body'], names: Names) => ScriptValue | null
  #depth = 0

  constructor(sandbox: Sandbox, execute: (node: ArrowFunctionExpression['body'], names: Names) => ScriptValue | null) {
    this.#sandbox = sandbox
    this.#execute = execute
  }

  valueOf(node: Expression | Super, names: Names): ScriptValue | null {
    if (this.#depth >= MAX_NESTED) return null
    this.#depth += 1
    try {
      return this.#valueOf(node, names)
    } finally {
      this.#depth -= 1
    }
  }

  conditionOf(node: Expression, names: Names): Condition | boolean | null {
    const value = this.valueOf(node, names)
    return value === null ? null : truth(value)
  }

  #valueOf(node: Expression | Super, names: Names): ScriptValue | null {
    switch (node.type) {
      case 'Literal':
        return { is: 'fixed', value: node.regex === undefined ? node.value : regularExpression(node.regex) }
      case 'TemplateLiteral':
        return joined(
          node.quasis.flatMap(({ value }, i) => [
            { is: 'fixed', value: value.cooked ?? '' } as const,
            ...(i < node.expressions.length ? [this.valueOf(node.expressions[i]!, names)] : []),
          ]),
        )
      case 'Identifier':
        return this.#named(node.name, names)
      case 'MemberExpression':
        return this.#member(node, names)
      case 'CallExpression':
        return this.#call(node, names)
      case 'NewExpression':
        return node.callee.type === 'Identifier'
          ? sandboxCall(this.#sandbox, `new ${node.callee.name}`, this.#given(node.arguments, names))
          : null
      case 'ChainExpression':
        return optionalMember(this.valueOf(node.expression, names))
      case 'ParenthesizedExpression':
        return this.valueOf(node.expression, names)
      case 'AwaitExpression':
        return this.valueOf(node.argument, names)
      case 'ArrowFunctionExpression':
      case 'FunctionExpression':
        return { is: 'function', node }
      case 'ArrayExpression':
        return fixedList(node.elements.map((one) => (one === null ? null : this.#argument(one, names))))
      case 'ObjectExpression':
        return this.#object(node, names)
      case 'UnaryExpression':
        return this.#unary(node.operator, node.argument, names)
      case 'LogicalExpression':
        return this.#logical(node.operator, node.left, node.right, names)
      case 'ConditionalExpression': {
        const condition = this.conditionOf(node.test, names)
        return typeof condition === 'boolean' ? this.valueOf(condition ? node.consequent : node.alternate, names) : null
      }
      case 'BinaryExpression':
        return node.left.type === 'PrivateIdentifier'
          ? null
          : this.#binary(node.operator, this.valueOf(node.left, names), this.valueOf(node.right, names))
    }
    return null
  }

  #named(name: string, names: Names): ScriptValue | null {
    const local = names.get(name)
    if (local !== undefined) return local
    if (name === 'undefined') return NOTHING
    return propertyOf(this.#sandbox, name) ?? { is: 'api', name }
  }

  #member(node: MemberExpression, names: Names): ScriptValue | null {
    const of = this.valueOf(node.object, names)
    const key = this.#key(node, names)
    if (of === null || key === null) return null
    if (of.is === 'api') return propertyOf(this.#sandbox, `${of.name}.${String(key)}`, key)
    if (of.is === 'expectation') return this.#expected(expectedBy(of, String(key)))
    return memberOf(of, key)
  }

  /** The name or number after a dot or in brackets. A negative number counts from the end: -1 is the last element. */
  #key({ property, computed }: MemberExpression, names: Names): string | number | null {
    if (property.type === 'PrivateIdentifier') return null
    if (!computed && property.type === 'Identifier') return property.name
    const value = this.valueOf(property, names)
    if (value?.is === 'length') return value.minus > 0 ? -value.minus : null
    return value?.is === 'fixed' && (typeof value.value === 'string' || typeof value.value === 'number')
      ? value.value
      : null
  }

  #call(node: CallExpression, names: Names): ScriptValue | null {
    const { callee } = node
    const given = this.#given(node.arguments, names)
    if (callee.type === 'MemberExpression') {
      const of = this.valueOf(callee.object, names)
      const method = this.#key(callee, names)
      if (of === null || method === null) return null
      if (of.is === 'api') return this.#sandboxCall(`${of.name}.${method}`, given, names)
      // `pm.expect(() => { json = pm.response.json() }).to.not.throw()`
      if (of.is === 'expectation' && of.subject.is === 'function' && method === 'throw' && of.isNegated)
        return this.#callFunction(of.subject, [], names) && of
      if (of.is === 'expectation')
        return given.includes(null) ? null : this.#expected(expectedByCall(of, String(method), given as ScriptValue[]))
      const [first] = given
      if (method === 'find' && of.is === 'json' && first?.is === 'function') return this.#found(of, first, names)
      // These methods change the list, so its value is unknown afterwards.
      if ((method === 'shift' || method === 'pop') && of.is === 'fixed' && callee.object.type === 'Identifier')
        names.assign(callee.object.name, null)
      return calledOn(of, String(method), given)
    }
    const called = this.valueOf(callee, names)
    if (called?.is === 'api') return this.#sandboxCall(called.name, given, names)
    return called?.is === 'function' ? this.#callFunction(called, given, names) : null
  }

  /** The first element of a list that fulfils a condition, as a JSON path. */
  #found(
    list: Extract<ScriptValue, { is: 'json' }>,
    test: Extract<ScriptValue, { is: 'function' }>,
    names: Names,
  ): ScriptValue | null {
    const value = this.#callFunction(test, [{ is: 'json', path: { steps: [] } }], names)
    const condition = value === null ? null : truth(value)
    if (condition === null || typeof condition === 'boolean' || condition.yes === null) return null
    const conditions = condition.yes.map((check) => filterOf(check.replace(/^\$/, '@')))
    const parsed = parseJsonPath(`${formatJsonPath(list.path)}[?(${conditions.join(' && ')})]`)
    return parsed.ok && parsed.rest === '' ? { is: 'json', path: parsed.path } : null
  }

  #sandboxCall(name: string, given: readonly (ScriptValue | null)[], names: Names): ScriptValue | null {
    const [, test] = given
    if (name !== 'pm.test' || test?.is !== 'function') return sandboxCall(this.#sandbox, name, given)
    this.#callFunction(test, [], names)
    return NOTHING
  }

  /** Executes a function of the script. */
  #callFunction(
    { node }: Extract<ScriptValue, { is: 'function' }>,
    given: readonly (ScriptValue | null)[],
    names: Names,
  ): ScriptValue | null {
    if (this.#depth >= MAX_NESTED / 2) return null
    const inner = new Names(names)
    node.params.forEach((parameter, i) => this.bind(parameter, i < given.length ? given[i]! : NOTHING, inner))
    return this.#execute(node.body, inner)
  }

  /** Binds a value to a name, or destructures it as in `{ token } = json`. */
  bind(pattern: Pattern, value: ScriptValue | null, names: Names): void {
    switch (pattern.type) {
      case 'Identifier':
        return names.declare(pattern.name, value)
      case 'AssignmentPattern':
        return this.bind(
          pattern.left,
          value?.is === 'fixed' && value.value === undefined ? this.valueOf(pattern.right, names) : value,
          names,
        )
      case 'ArrayPattern':
        return pattern.elements.forEach((one, i) => {
          if (one !== null) this.bind(one, value && memberOf(value, i), names)
        })
      case 'ObjectPattern':
        for (const property of pattern.properties)
          if (property.type === 'RestElement') this.bind(property.argument, null, names)
          else {
            const key = property.key.type === 'Identifier' && !property.computed ? property.key.name : null
            this.bind(property.value, key === null || value === null ? null : memberOf(value, key), names)
          }
    }
  }

  #expected(found: Expected | null): ScriptValue | null {
    if (found === null) return null
    return found.condition === null || this.#sandbox.expect(found.condition) ? found.next : null
  }

  #given(nodes: CallExpression['arguments'], names: Names): (ScriptValue | null)[] {
    return nodes.map((one) => this.#argument(one, names))
  }

  #argument(node: CallExpression['arguments'][number], names: Names): ScriptValue | null {
    return node.type === 'SpreadElement' ? null : this.valueOf(node, names)
  }

  #object(node: Extract<Expression, { type: 'ObjectExpression' }>, names: Names): ScriptValue | null {
    const members = new Map<string, ScriptValue | null>()
    for (const property of node.properties) {
      if (property.type !== 'Property' || property.computed || property.kind !== 'init') return null
      const { key } = property
      const name = key.type === 'Identifier' ? key.name : key.type === 'Literal' ? String(key.value) : null
      if (name === null || name === '__proto__') return null
      members.set(name, this.valueOf(property.value, names))
    }
    const known = [...members].flatMap(([name, value]) => (value?.is === 'fixed' ? [[name, value.value] as const] : []))
    return known.length === members.size ? { is: 'fixed', value: Object.fromEntries(known) } : { is: 'object', members }
  }

  #unary(operator: string, argument: Expression, names: Names): ScriptValue | null {
    const value = this.valueOf(argument, names)
    if (operator === 'typeof') {
      if (value === null) return null
      return value.is === 'fixed' ? { is: 'fixed', value: typeof value.value } : { is: 'type', of: value }
    }
    if (operator === 'void') return NOTHING
    if (value === null) return null
    if (operator === '!') {
      const condition = truth(value)
      if (condition === null) return null
      return typeof condition === 'boolean' ? { is: 'fixed', value: !condition } : negated(condition)
    }
    if (operator === '+') return calculated(value, '*', { is: 'fixed', value: 1 })
    return operator === '-' && value.is === 'fixed' ? { is: 'fixed', value: -Number(value.value) } : null
  }

  #logical(operator: string, left: Expression, right: Expression, names: Names): ScriptValue | null {
    const first = this.valueOf(left, names)
    const condition = first === null ? null : truth(first)
    if (typeof condition === 'boolean') return condition === (operator === '&&') ? this.valueOf(right, names) : first
    const second = this.valueOf(right, names)
    if (first === null || second === null) return null
    if (operator !== '&&' && first.is !== 'condition') {
      if (second.is === 'fixed') {
        // `json.token || ''` is the token.
        if (!second.value) return asConverted(first)
        const [text] = textPartsOf(second) ?? []
        return typeof text === 'string' ? { is: 'default', of: first, text } : null
      }
      const values = [first, second].flatMap((one) => (one.is === 'either' ? one.values : [one]))
      if (values.every(({ is }) => is === 'json')) return { is: 'either', values }
    }
    // `json && json.token` is the token.
    if (operator === '&&' && second.is === 'json' && isInside(second, first)) return optionalMember(second)
    if (operator === '&&' && first.is === 'match' && second.is === first.of.is && 'pattern' in second) return second
    const other = truth(second)
    if (condition === null || other === null) return null
    const found = operator === '&&' ? both(condition, other) : either(condition, other)
    if (typeof found !== 'boolean') return found
    // `isGood || 'text'` is either true or the text. Which one is known only during the run.
    return second.is === 'fixed' && typeof second.value === 'boolean' ? second : null
  }

  #binary(operator: string, left: ScriptValue | null, right: ScriptValue | null): ScriptValue | null {
    if (left === null || right === null) return null
    if (/^(?:[=!]==?|[<>]=?)$/.test(operator)) return compared(left, operator, right)
    if (operator === 'in') return left.is === 'fixed' ? calledOn(right, 'hasOwnProperty', [left]) : null
    const isJoined = operator === '+' && !mayAddNumbers(left, right)
    return calculated(left, operator, right) ?? (isJoined ? joined([left, right]) : null)
  }
}

/** Reads a member with optional chaining, as in `json.user?.id`, which cannot throw. */
function optionalMember(value: ScriptValue | null): ScriptValue | null {
  return value?.is === 'json' ? { ...value, holder: undefined } : value
}

function isInside({ path }: JsonValue, outer: ScriptValue): boolean {
  return outer.is === 'json' && outer.path.steps.every((step, i) => step === path.steps[i])
}

/** For each operator, the values that a JSON path filter has to exclude. */
const EXCLUDED: Readonly<Record<string, readonly string[]>> = {
  exists: [],
  'is set': ['null'],
  'is truthy': ['null', 'false', '0', '""'],
}

/** Converts a check to a JSON path filter expression. */
function filterOf(check: string): string {
  const [, path, operator] = /^(.*) (exists|is set|is truthy)$/.exec(check) ?? []
  return path === undefined ? check : [path, ...EXCLUDED[operator!]!.map((value) => `${path} != ${value}`)].join(' && ')
}

function regularExpression({ pattern, flags }: { pattern: string; flags: string }): RegExp | undefined {
  try {
    return new RegExp(pattern, flags)
  } catch {
    return undefined
  }
}

function fixedList(values: readonly (ScriptValue | null)[]): ScriptValue | null {
  const known = values.flatMap((value) => (value?.is === 'fixed' ? [value.value] : []))
  return known.length === values.length ? { is: 'fixed', value: known } : null
}

/** Whether `+` may add numbers, as in `json.page + 1`. The type of a value in a response is not known. */
function mayAddNumbers(left: ScriptValue, right: ScriptValue): boolean {
  const isNumber = (value: ScriptValue): boolean =>
    value.is === 'fixed' ? typeof value.value === 'number' : value.is === 'status' || value.is === 'random'
  const mayBeNumber = (value: ScriptValue): boolean =>
    isNumber(value) || ['json', 'either', 'default'].includes(value.is)
  return (isNumber(left) || isNumber(right)) && mayBeNumber(left) && mayBeNumber(right)
}

/** Joins values to one text. */
function joined(values: readonly (ScriptValue | null)[]): ScriptValue | null {
  const parts: TextPart[] = []
  for (const value of values) {
    const found = textPartsOf(value)
    if (found === null) return null
    for (const part of found) {
      const last = parts.at(-1)
      if (typeof part === 'string' && typeof last === 'string') parts[parts.length - 1] = last + part
      else parts.push(part)
    }
  }
  return parts.every((part) => typeof part === 'string')
    ? { is: 'fixed', value: parts.join('') }
    : { is: 'text', parts }
}
