import type { AnyNode, CallExpression, Expression, Function as FunctionNode, MemberExpression, Pattern } from 'acorn'
import { formatJsonPath, parseJsonPath } from '../../../shared/task/expressions/json-path.ts'
import { both, compared, either, negated, truth } from './script-conditions.ts'
import type { ScriptEffects } from './script-effects.ts'
import { expectedBy, expectedByCall, type Expected } from './script-expectations.ts'
import { calculated } from './script-numbers.ts'
import { calledOn, jsonBody, memberOf, propertyOf, sandboxCall } from './script-sandbox.ts'
import {
  known,
  Names,
  NOTHING,
  OPAQUE,
  textPartsOf,
  Untranslatable,
  type JsonValue,
  type ScriptValue,
  type TextPart,
} from './script-values.ts'

type FunctionValue = Extract<ScriptValue, { is: 'function' }>
type ReadBody = (body: FunctionNode['body'], names: Names) => ScriptValue

const MAX_NESTED = 40
/** Limits the work for functions that call each other many times. */
const MAX_EXPRESSIONS = 100_000
/** Methods that change nothing, and call no code of the script. */
const READING = /^(?:stringify|keys|toString|toFixed|join|slice|substring|trim|to(?:Upper|Lower)Case|toObject|all)$/

/** Variables are no properties of their scope, so `delete pm.environment.token` does nothing. */
const NO_VARIABLE = /^pm\.(?:variables|environment|globals|collectionVariables)\.(?!values$)\w+$/

/** Finds the values of expressions without executing them. Throws {@link Untranslatable} if one is not known. */
export class ScriptEvaluator {
  readonly #effects: ScriptEffects
  readonly #readBody: ReadBody
  #depth = 0
  #left = MAX_EXPRESSIONS

  constructor(effects: ScriptEffects, readBody: ReadBody) {
    this.#effects = effects
    this.#readBody = readBody
  }

  valueOf(node: AnyNode, names: Names): ScriptValue {
    this.#depth += 1
    this.#left -= 1
    try {
      return known(this.#depth > MAX_NESTED || this.#left < 0 ? null : this.#valueOf(node, names))
    } finally {
      this.#depth -= 1
    }
  }

  /** Reads a value that is only shown, in the log or as the name of a test. It need not be known if it has no effect. */
  shown(node: AnyNode, names: Names): void {
    try {
      this.valueOf(node, names)
    } catch (error) {
      if (!(error instanceof Untranslatable)) throw error
      for (const part of known(this.#left < 0 ? null : partsOf(node))) this.shown(part, names)
    }
  }

  #valueOf(node: AnyNode, names: Names): ScriptValue | null {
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
        return names.get(node.name) ?? (node.name === 'undefined' ? NOTHING : propertyOf(this.#effects, node.name))
      case 'MemberExpression':
        return this.#member(node, names)
      case 'CallExpression':
        return this.#call(node, names)
      case 'NewExpression':
        return node.callee.type === 'Identifier'
          ? sandboxCall(this.#effects, `new ${node.callee.name}`, this.#given(node.arguments, names))
          : null
      case 'ChainExpression':
        return this.valueOf(node.expression, names)
      case 'AwaitExpression':
        return this.valueOf(node.argument, names)
      case 'ArrowFunctionExpression':
      case 'FunctionExpression':
        return { is: 'function', node, names }
      case 'ArrayExpression':
        return fixedList(node.elements.map((one) => this.valueOf(known(one), names)))
      case 'ObjectExpression':
        return this.#object(node, names)
      case 'UnaryExpression':
        return this.#unary(node.operator, node.argument, names)
      case 'LogicalExpression':
        return this.#logical(node.operator, node.left, node.right, names)
      case 'ConditionalExpression': {
        const condition = truth(this.valueOf(node.test, names))
        return typeof condition === 'boolean' ? this.valueOf(condition ? node.consequent : node.alternate, names) : null
      }
      case 'BinaryExpression':
        return binary(node.operator, this.valueOf(node.left, names), this.valueOf(node.right, names))
    }
    return null
  }

  #member(node: MemberExpression, names: Names): ScriptValue | null {
    const of = this.#holder(node, names)
    const key = known(this.#key(node, names))
    if (of.is === 'api') return propertyOf(this.#effects, `${of.name}.${key}`)
    if (of.is === 'expectation') return this.#expected(expectedBy(of, String(key)))
    return node.optional && of === NOTHING ? NOTHING : memberOf(of, key)
  }

  /** The value before the dot. The script throws if it is missing. */
  #holder(node: MemberExpression, names: Names): ScriptValue {
    const of = this.valueOf(node.object, names)
    if (!isOptional(node)) this.#needSet(of)
    return of
  }

  #needSet(value: ScriptValue): void {
    if (value.is === 'json' && value.path.steps.length > 0) this.#effects.need(`${formatJsonPath(value.path)} is set`)
  }

  /** The name or number after a dot or in brackets. A negative number counts from the end: -1 is the last element. */
  #key({ property, computed }: MemberExpression, names: Names): string | number | null {
    if (property.type === 'PrivateIdentifier') return null
    if (!computed && property.type === 'Identifier') return property.name
    const value = this.valueOf(property, names)
    if (value.is === 'length') return value.minus > 0 ? -value.minus : null
    if (value.is !== 'fixed') return null
    return typeof value.value === 'string' || (typeof value.value === 'number' && value.value >= 0) ? value.value : null
  }

  #call(node: CallExpression, names: Names): ScriptValue | null {
    const { callee } = node
    if (callee.type !== 'MemberExpression') {
      const called = this.valueOf(callee, names)
      if (called.is === 'api') return this.#sandboxCall(called.name, node, names)
      return called.is === 'function' ? this.#callFunction(called, this.#given(node.arguments, names)) : null
    }
    const of = this.#holder(callee, names)
    const method = String(known(this.#key(callee, names)))
    if (of.is === 'api') return this.#sandboxCall(`${of.name}.${method}`, node, names)
    const given = this.#given(node.arguments, names)
    // `pm.expect(() => { json = pm.response.json() }).to.not.throw()`
    if (of.is === 'expectation' && of.subject.is === 'function' && method === 'throw' && of.isNegated)
      return this.#callFunction(of.subject, []) && of
    if (of.is === 'expectation') return this.#expected(expectedByCall(of, method, given))
    if (of.is === 'response' && method === 'json') return jsonBody(this.#effects)
    if (of.is === 'json' && method === 'find' && given[0]?.is === 'function') return this.#found(of, given[0])
    // These methods change their object, which the script could use again.
    if (/^(?:shift|pop|add|subtract)$/.test(method) && callee.object.type !== 'CallExpression') return null
    return calledOn(of, method, given)
  }

  /** The first element of a list that fulfils a condition, as a JSON path. */
  #found(list: JsonValue, test: FunctionValue): ScriptValue | null {
    // The paths of the element and of the body could not be told apart, so the function sees no other JSON.
    const names = test.names.without((value) => value.is === 'json')
    const element: ScriptValue = { is: 'json', path: { steps: [] } }
    const condition = this.#effects.under(null, () => truth(this.#callFunction({ ...test, names }, [element])))
    if (condition === null || typeof condition === 'boolean' || condition.yes === null) return null
    const conditions = condition.yes.map((check) => filterOf(check.replace(/^\$/, '@')))
    const parsed = parseJsonPath(`${formatJsonPath(list.path)}[?(${conditions.join(' && ')})]`)
    // A filter knows no variables.
    return parsed.ok && parsed.rest === '' && !conditions.join().includes('{{')
      ? { is: 'json', path: parsed.path }
      : null
  }

  #sandboxCall(name: string, { arguments: nodes }: CallExpression, names: Names): ScriptValue | null {
    if (/^console\.(?:log|info|warn|error|debug)$/.test(name)) {
      for (const node of nodes) this.shown(node, names)
      return NOTHING
    }
    const [first, second] = nodes
    if (first === undefined || second === undefined || (name !== 'pm.test' && name !== 'pm.expect'))
      return sandboxCall(this.#effects, name, this.#given(nodes, names))
    this.shown(name === 'pm.test' ? first : second, names)
    if (name === 'pm.expect') return sandboxCall(this.#effects, name, [this.valueOf(first, names)])
    const test = this.valueOf(second, names)
    if (test.is !== 'function' || test.node.params.length > 0) return null
    return this.#effects.test(() => this.#callFunction(test, [])) && NOTHING
  }

  #callFunction({ node, names }: FunctionValue, given: readonly ScriptValue[]): ScriptValue {
    const inner = new Names(names, this.#effects.guard, true)
    node.params.forEach((parameter, i) => this.bind(parameter, given[i] ?? NOTHING, inner))
    return this.#readBody(known(node.generator ? null : node.body), inner)
  }

  /** Binds a value to a name, or destructures it as in `{ token } = json`. */
  bind(pattern: Pattern, value: ScriptValue, names: Names): void {
    if (pattern.type === 'Identifier') return names.declare(pattern.name, value)
    this.#needSet(value)
    if (pattern.type === 'ArrayPattern')
      return pattern.elements.forEach((one, i) => one && this.bind(one, known(memberOf(value, i)), names))
    for (const property of known(pattern.type === 'ObjectPattern' ? pattern.properties : null)) {
      if (property.type !== 'Property' || property.key.type !== 'Identifier' || property.computed)
        throw new Untranslatable()
      const { name } = property.key
      const member = value.is === 'api' ? propertyOf(this.#effects, `${value.name}.${name}`) : memberOf(value, name)
      this.bind(property.value, known(member), names)
    }
  }

  #expected(found: Expected | null): ScriptValue | null {
    if (found !== null && found.condition !== null) this.#effects.expect(found.condition)
    return found?.next ?? null
  }

  #given(nodes: CallExpression['arguments'], names: Names): ScriptValue[] {
    return nodes.map((one) => this.valueOf(one, names))
  }

  #object(node: Extract<Expression, { type: 'ObjectExpression' }>, names: Names): ScriptValue | null {
    const members = new Map<string, ScriptValue>()
    for (const property of node.properties) {
      if (property.type !== 'Property' || property.computed || property.kind !== 'init') return null
      const { key } = property
      const name = key.type === 'Identifier' ? key.name : key.type === 'Literal' ? String(key.value) : null
      if (name === null || name === '__proto__') return null
      members.set(name, this.valueOf(property.value, names))
    }
    const fixed = [...members].flatMap(([name, value]) => (value.is === 'fixed' ? [[name, value.value] as const] : []))
    return fixed.length === members.size ? { is: 'fixed', value: Object.fromEntries(fixed) } : { is: 'object', members }
  }

  #unary(operator: string, argument: Expression, names: Names): ScriptValue | null {
    const value = this.valueOf(argument, names)
    if (operator === 'typeof')
      return value.is === 'fixed' ? { is: 'fixed', value: typeof value.value } : { is: 'type', of: value }
    if (operator === '!') {
      const condition = known(truth(value))
      return typeof condition === 'boolean' ? { is: 'fixed', value: !condition } : negated(condition)
    }
    if (operator === 'delete') return value.is === 'api' && NO_VARIABLE.test(value.name) ? OPAQUE : null
    if (operator === '+') return calculated(value, '*', { is: 'fixed', value: 1 })
    return operator === '-' && value.is === 'fixed' ? { is: 'fixed', value: -Number(value.value) } : null
  }

  #logical(operator: string, left: Expression, right: Expression, names: Names): ScriptValue | null {
    const first = this.valueOf(left, names)
    if (operator === '??') {
      if (first.is === 'fixed')
        return first.value === null || first.value === undefined ? this.valueOf(right, names) : first
      const second = this.#effects.under(null, () => this.valueOf(right, names))
      const [text] = (second.is === 'fixed' && first.is !== 'default' && textPartsOf(second)) || []
      return typeof text === 'string' ? { is: 'default', of: first, text } : null
    }
    const isAnd = operator === '&&'
    const condition = known(truth(first))
    if (typeof condition === 'boolean') return condition === isAnd ? this.valueOf(right, names) : first
    const second = this.#effects.under(isAnd ? condition.yes : condition.no, () => this.valueOf(right, names))
    // `json && json.token` is the token.
    if (isAnd && second.is === 'json' && isInside(second, first)) return second
    if (isAnd && first.is === 'match' && second.is === first.of.is && 'pattern' in second) return second
    const found = isAnd ? both(condition, known(truth(second))) : either(condition, known(truth(second)))
    if (typeof found === 'boolean') return OPAQUE
    return first.is === 'condition' && second.is === 'condition' ? found : { ...found, isTruthOnly: true }
  }
}

function binary(operator: string, left: ScriptValue, right: ScriptValue): ScriptValue | null {
  if (/^(?:[=!]==?|[<>]=?)$/.test(operator)) return compared(left, operator, right)
  if (operator === 'in') return left.is === 'fixed' ? calledOn(right, 'hasOwnProperty', [left]) : null
  const isJoined = operator === '+' && (isText(left) || isText(right))
  return isJoined ? joined([left, right]) : calculated(left, operator, right)
}

/** The type of a value of the JSON body, or of a variable that holds one, is not known. */
function isText(value: ScriptValue): boolean {
  if (value.is === 'fixed') return typeof value.value === 'string'
  if (value.is === 'text') return value.isText === true || value.parts.length > 1
  if (value.is === 'time') return !['ms', 's', 'seconds'].includes(value.time.format)
  return value.is === 'json' ? value.isConverted === true : ['header', 'body', 'cookie', 'letters'].includes(value.is)
}

/** The expressions within one that has no effect of its own; null for any other. */
function partsOf(node: AnyNode): readonly AnyNode[] | null {
  switch (node.type) {
    case 'TemplateLiteral':
      return node.expressions
    case 'BinaryExpression':
      return [node.left, node.right]
    case 'ArrayExpression':
      return node.elements.filter((one) => one !== null)
    case 'ObjectExpression':
      return node.properties.map((one) => (one.type === 'Property' && !one.computed ? one.value : one))
    case 'MemberExpression':
      return node.computed ? [node.object, node.property] : [node.object]
    case 'CallExpression': {
      const { callee } = node
      if (callee.type !== 'MemberExpression' || callee.computed || callee.property.type !== 'Identifier') return null
      return READING.test(callee.property.name) ? [callee.object, ...node.arguments] : null
    }
  }
  return null
}

/** Whether a member is read with optional chaining, as in `json.user?.id`, which does not throw. */
function isOptional(node: AnyNode): boolean {
  return node.type === 'MemberExpression' && (node.optional || isOptional(node.object))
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

function fixedList(values: readonly ScriptValue[]): ScriptValue | null {
  const fixed = values.flatMap((value) => (value.is === 'fixed' ? [value.value] : []))
  return fixed.length === values.length ? { is: 'fixed', value: fixed } : null
}

/** Joins values to one text. */
function joined(values: readonly ScriptValue[]): ScriptValue | null {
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
    : { is: 'text', parts, isText: true }
}
