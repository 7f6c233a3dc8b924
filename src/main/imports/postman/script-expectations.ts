import { formatJsonPath, parseJsonPath } from '../../../shared/task/expressions/json-path.ts'
import { isOfKind, JSON_KINDS, type JsonKind } from '../../../shared/task/expressions/json-test.ts'
import {
  isOneOf,
  both,
  compared,
  containing,
  matching,
  needing,
  negated,
  ofKind,
  ofLength,
  presence,
  truth,
} from './script-conditions.ts'
import type { Condition, Expectation, JsonValue, ScriptValue } from './script-values.ts'

/**
 * Converts Chai assertions, such as `pm.expect(json.id).to.eql(5)` and `pm.response.to.have.status(200)`, to
 * conditions. Each function returns null if a task cannot express the assertion.
 */

/** Chain words that assert nothing by themselves. */
const FILLERS =
  /^(?:to|be|been|is|that|which|and|has|have|with|at|of|same|but|does|still|also|deep|own|nested|ordered|all|any|include|contain)$/

const JSON_BODY: ScriptValue = { is: 'json', path: { steps: [] } }

/** The statuses that words such as `pm.response.to.be.success` stand for. */
const STATUS_CLASSES: Readonly<Record<string, string>> = {
  info: '1xx',
  success: '2xx',
  redirection: '3xx',
  clientError: '4xx',
  serverError: '5xx',
  error: '4xx,5xx',
  ok: '200',
  accepted: '202',
  withoutContent: '204',
  badRequest: '400',
  unauthorized: '401',
  unauthorised: '401',
  forbidden: '403',
  notFound: '404',
  notAcceptable: '406',
  rateLimited: '429',
}

const COMPARISONS: Readonly<Record<string, string>> = {
  ...{ equal: '===', equals: '===', eq: '===', eql: '===', eqls: '===' },
  ...{ above: '>', gt: '>', greaterThan: '>', below: '<', lt: '<', lessThan: '<' },
  ...{ least: '>=', gte: '>=', greaterThanOrEqual: '>=', most: '<=', lte: '<=', lessThanOrEqual: '<=' },
}

/** The result of reading one link of a chain: the chain so far, and the condition that the link expects. */
export interface Expected {
  next: Expectation
  /** The condition that the chain expresses; null if the chain is not complete yet. */
  condition: Condition | boolean | null
}

/** Reads a word of a chain that is not called, such as `.to` or `.true`. Null if it cannot be expressed. */
export function expectedBy(chain: Expectation, word: string): Expected | null {
  if (FILLERS.test(word)) return { next: { ...chain, words: [...(chain.words ?? []), word] }, condition: null }
  if (word === 'not') return { next: { ...chain, isNegated: true }, condition: null }
  const next = nextSubject(chain.subject, word)
  if (next !== null) return { next: { ...chain, subject: next }, condition: null }
  return expected(chain, propertyCondition(chain.subject, word))
}

/** Reads a call in a chain, such as `.eql(5)`. Null if it cannot be expressed. */
export function expectedByCall(chain: Expectation, method: string, given: readonly ScriptValue[]): Expected | null {
  const { subject } = chain
  const [first] = given
  if (/^(?:property|ownProperty|nestedProperty)$/.test(method)) {
    const isNested = method === 'nestedProperty' || hasWord(chain, 'nested')
    const member = first?.is === 'fixed' ? (isNested ? memberAt : propertyAt)(subject, String(first.value)) : null
    if (member === null) return null
    const condition = given[1] === undefined ? presence(member) : equality(member, given[1])
    const found = expected(chain, condition)
    return found && { ...found, next: { ...chain, subject: member } }
  }
  if (method === 'key' || method === 'keys') return expected(chain, keysCondition(chain, given))
  // If a value is given, `not` is not a plain negation of the assertion on a header or a body member.
  if (subject.is === 'response' && chain.isNegated && given.length > 1) return null
  // `to.contain.oneOf` tests for containment, not equality, and is unsupported.
  if (method === 'oneOf' && hasWord(chain, 'include', 'contain')) return null
  return expected(chain, methodCondition(subject, method, given))
}

function hasWord({ words = [] }: Expectation, ...wanted: readonly string[]): boolean {
  return wanted.some((word) => words.includes(word))
}

function expected(chain: Expectation, condition: Condition | boolean | null): Expected | null {
  if (condition === null) return null
  const wanted = !chain.isNegated ? condition : typeof condition === 'boolean' ? !condition : negated(condition)
  return { next: chain, condition: wanted }
}

/** Words that select a part of the subject. */
function nextSubject(subject: ScriptValue, word: string): ScriptValue | null {
  if (word === 'length' || word === 'lengthOf') return { is: 'length', of: subject, minus: 0 }
  if (subject.is !== 'response') return null
  if (word === 'responseTime') return { is: 'duration' }
  return word === 'responseSize' ? { is: 'size' } : null
}

function propertyCondition(subject: ScriptValue, word: string): Condition | boolean | null {
  if (subject.is === 'response') {
    const ranges = Object.hasOwn(STATUS_CLASSES, word) ? STATUS_CLASSES[word]! : null
    if (ranges !== null) return statusCondition(ranges)
    if (word === 'json') return presence(JSON_BODY)
    return word === 'withBody' ? presence({ is: 'body' }) : null
  }
  switch (word) {
    case 'ok':
      return truth(subject)
    case 'exist':
    case 'exists':
      return kindCondition(subject, 'set')
    case 'true':
    case 'false':
      return equality(subject, { is: 'fixed', value: word === 'true' })
    case 'null':
      return equality(subject, { is: 'fixed', value: null })
    case 'undefined':
      return equality(subject, { is: 'fixed', value: undefined })
    case 'empty': {
      if (subject.is === 'json') return ofLength(subject, 0)
      const filled = truth({ is: 'length', of: subject, minus: 0 })
      return filled === null || typeof filled === 'boolean' ? null : negated(filled)
    }
  }
  return null
}

function methodCondition(
  subject: ScriptValue,
  method: string,
  given: readonly ScriptValue[],
): Condition | boolean | null {
  const [first, second] = given
  if (subject.is === 'response') return responseCondition(method, given)
  if (first === undefined) return null
  // Chai compares lists and objects in several ways.
  if (subject.is === 'fixed' && typeof subject.value === 'object') return null
  if (Object.hasOwn(COMPARISONS, method)) return conditionOf(compared(subject, COMPARISONS[method]!, first))
  switch (method) {
    case 'a':
    case 'an':
      return typeCondition(subject, first)
    case 'include':
    case 'includes':
    case 'contain':
    case 'contains':
      return conditionOf(containing(subject, first))
    case 'string': {
      const found = conditionOf(containing(subject, first))
      if (subject.is !== 'json' || subject.isConverted || typeof found === 'boolean') return found
      const isText = [`${formatJsonPath(subject.path)} is string`]
      return needing(found, isText, isText)
    }
    case 'match':
    case 'matches':
      return first.is === 'fixed' && first.value instanceof RegExp ? conditionOf(matching(subject, first.value)) : null
    case 'oneOf':
      return first.is === 'fixed' && Array.isArray(first.value)
        ? conditionOf(isOneOf(subject, first.value as unknown[]))
        : null
    case 'status':
      return subject.is === 'status' ? equality(subject, first) : null
    case 'length':
    case 'lengthOf':
      return conditionOf(compared({ is: 'length', of: subject, minus: 0 }, '===', first))
    case 'within':
      return second === undefined
        ? null
        : allOf(conditionOf(compared(subject, '>=', first)), conditionOf(compared(subject, '<=', second)))
  }
  return null
}

function responseCondition(method: string, given: readonly ScriptValue[]): Condition | boolean | null {
  const [first, second] = given
  const [name, value] = given.map((one) => (one.is === 'fixed' ? one.value : null))
  switch (method) {
    case 'status':
    case 'statusCode':
    case 'statusReason':
      return first === undefined ? null : equality({ is: typeof name === 'number' ? 'status' : 'reason' }, first)
    case 'header': {
      if (typeof name !== 'string') return null
      const header: ScriptValue = { is: 'header', name }
      return second === undefined ? presence(header) : equality(header, second)
    }
    case 'body':
      if (first === undefined) return presence({ is: 'body' })
      return name instanceof RegExp ? conditionOf(matching({ is: 'body' }, name)) : equality({ is: 'body' }, first)
    case 'jsonBody': {
      if (first === undefined) return presence(JSON_BODY)
      const member = typeof name === 'string' ? memberAt(JSON_BODY, name) : null
      if (member === null) return null
      return second === undefined ? presence(member) : value === null ? null : equality(member, second)
    }
  }
  return null
}

/** Without `any`, `include` or `contain`, an object must have no other members. */
function keysCondition(chain: Expectation, given: readonly ScriptValue[]): Condition | boolean | null {
  const { subject } = chain
  const names = given.flatMap((one) => (one.is === 'fixed' ? [one.value].flat() : [null]))
  if (subject.is !== 'json' || names.length === 0 || !names.every((name) => typeof name === 'string')) return null
  const each = names.map((name) => presence(memberNamed(subject, name)))
  const all = (conditions: readonly (Condition | null)[]): Condition | boolean | null =>
    conditions.reduce<Condition | boolean | null>(allOf, true)
  if (hasWord(chain, 'any')) {
    const none = all(each.map((one) => one && negated(one)))
    return typeof none === 'boolean' ? null : none && negated(none)
  }
  return all(hasWord(chain, 'include', 'contain') ? each : [...each, ofLength(subject, names.length)])
}

function typeCondition(subject: ScriptValue, type: ScriptValue): Condition | boolean | null {
  const name = type.is === 'fixed' ? String(type.value).toLowerCase() : ''
  if (name === 'null' || name === 'undefined') return propertyCondition(subject, name)
  const kind = JSON_KINDS.find((one) => one === name && one !== 'set' && one !== 'truthy')
  return kind === undefined ? null : kindCondition(subject, kind)
}

/** A sample value for each subject whose type never changes. */
const EXAMPLES: Partial<Record<ScriptValue['is'], unknown>> = {
  status: 0,
  duration: 0,
  size: 0,
  reason: '',
  response: {},
}

function kindCondition(subject: ScriptValue, kind: JsonKind): Condition | boolean | null {
  if (subject.is === 'fixed') return isOfKind(subject.value, kind)
  if (subject.is === 'body' && subject.pattern === undefined) return isOfKind('', kind)
  return Object.hasOwn(EXAMPLES, subject.is) ? isOfKind(EXAMPLES[subject.is], kind) : ofKind(subject, kind)
}

/** The value at a path such as `data.items[0]`. */
function memberAt(subject: ScriptValue, path: string): ScriptValue | null {
  if (subject.is !== 'json') return null
  const start = formatJsonPath(subject.path)
  const parsed = parseJsonPath(`${start}${path.startsWith('[') ? '' : '.'}${path}`)
  return parsed.ok && parsed.rest === ''
    ? { is: 'json', path: parsed.path, holder: subject.path }
    : memberNamed(subject, path)
}

/** The member with this name, even if the name contains dots. */
function propertyAt(subject: ScriptValue, name: string): ScriptValue | null {
  if (subject.is === 'response') return name === 'status' ? { is: 'reason' } : name === 'code' ? { is: 'status' } : null
  return subject.is === 'json' ? memberNamed(subject, name) : null
}

function memberNamed({ path }: JsonValue, name: string): JsonValue {
  return { is: 'json', path: { steps: [...path.steps, name] }, holder: path }
}

function equality(subject: ScriptValue, value: ScriptValue): Condition | boolean | null {
  return conditionOf(compared(subject, '===', value))
}

function conditionOf(value: ScriptValue | null): Condition | boolean | null {
  return value === null ? null : truth(value)
}

function statusCondition(ranges: string): Condition {
  const isOne = /^\d{3}$/.test(ranges)
  const others = ['1', '2', '3', '4', '5']
    .filter((digit) => !ranges.includes(`${digit}xx`))
    .map((digit) => `${digit}xx`)
  return {
    is: 'condition',
    yes: [isOne ? `status == ${ranges}` : `status in ${ranges}`],
    no: [isOne ? `status != ${ranges}` : `status in ${others.join(',')}`],
  }
}

function allOf(a: Condition | boolean | null, b: Condition | boolean | null): Condition | boolean | null {
  return a === null || b === null ? null : both(a, b)
}
