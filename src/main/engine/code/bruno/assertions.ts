import * as chai from 'chai'
import { isDeepStrictEqual } from 'node:util'
import { compileFunction } from 'node:vm'
import { cached } from '../../../../shared/cached.ts'
import { codeText } from '../variable-texts.ts'
import { requireLibrary, sdk } from '../libraries.ts'

/** Bruno's block `assert`, the expressions in it, and what Bruno adds to Chai. */

const { expect } = chai
const MAX_EXPRESSIONS = 2000
const compiled = cached(
  (expression) => compileFunction(`with (this) return (${expression.replace(/;\s*$/, '')}\n)`),
  MAX_EXPRESSIONS,
)

/** @param scope has all names that the expression can use. */
export function evaluateIn(scope: object, expression: string): unknown {
  return compiled(expression).call(scope)
}

const isJson = (value: unknown): boolean =>
  Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]'

type Subject = Chai.Assertion
type Operand = { text: () => string; value: () => never; list: () => never[] }

function holdsForText(actual: unknown, method: 'startsWith' | 'endsWith', part: unknown): void {
  const words = method === 'startsWith' ? 'start with' : 'end with'
  chai.assert(codeText(actual)[method](codeText(part)), `expected ${codeText(actual)} to ${words} ${codeText(part)}`)
}

const patternOf = ({ text }: Operand): RegExp => new RegExp(text().replace(/^\/(.*)\/$/s, '$1'))

const OPERATORS: Readonly<Record<string, (subject: Subject, operand: Operand, actual: unknown) => unknown>> = {
  eq: (it, { value }) => it.to.equal(value()),
  neq: (it, { value }) => it.to.not.equal(value()),
  gt: (it, { value }) => it.to.be.above(value()),
  gte: (it, { value }) => it.to.be.at.least(value()),
  lt: (it, { value }) => it.to.be.below(value()),
  lte: (it, { value }) => it.to.be.at.most(value()),
  in: (it, { list }) => it.to.be.oneOf(list()),
  notIn: (it, { list }) => it.to.not.be.oneOf(list()),
  between: (it, { list }) => it.to.be.within(list()[0]!, list()[1]!),
  contains: (it, { value }) => it.to.include(value()),
  notContains: (it, { value }) => it.to.not.include(value()),
  length: (it, { value }) => it.to.have.lengthOf(value()),
  matches: (it, operand, actual) => (actual === undefined ? it.to.exist : it.to.match(patternOf(operand))),
  notMatches: (it, operand, actual) => actual === undefined || it.to.not.match(patternOf(operand)),
  startsWith: (_, { value }, actual) => holdsForText(actual, 'startsWith', value()),
  endsWith: (_, { value }, actual) => holdsForText(actual, 'endsWith', value()),
  isEmpty: (it) => it.to.be.empty,
  isNotEmpty: (it) => it.to.not.be.empty,
  isNull: (it) => it.to.be.null,
  isUndefined: (it) => it.to.be.undefined,
  isDefined: (it) => it.to.not.be.undefined,
  isTruthy: (it) => it.to.be.true,
  isFalsy: (it) => it.to.be.false,
  isJson: (_, __, actual) => chai.assert(isJson(actual), `expected ${codeText(actual)} to be JSON`),
  isNumber: (it) => it.to.be.a('number'),
  isString: (it) => it.to.be.a('string'),
  isBoolean: (it) => it.to.be.a('boolean'),
  isArray: (it) => it.to.be.an('array'),
}

/**
 * Throws unless the assertion holds.
 * @param condition an operator and its operand. Without an operator, it is the expected value.
 * @param fill replaces variables.
 */
export function assertLikeBruno(
  scope: object,
  expression: string,
  condition: string,
  fill: (text: string) => string,
): void {
  const [first = '', ...rest] = condition.trim().split(' ')
  const [operator, written] = Object.hasOwn(OPERATORS, first) ? [first, rest.join(' ')] : ['eq', condition]
  const valueOf = (text: string): never => operandValue(scope, fill(text)) as never
  const operand: Operand = {
    text: () => fill(written),
    value: () => valueOf(written),
    list: () =>
      written
        .replace(/^\[(.*)\]$/s, '$1')
        .split(',')
        .map(valueOf),
  }
  const judge = (actual: unknown): unknown => OPERATORS[operator]!(expect(actual), operand, actual)
  let actual: unknown
  try {
    actual = evaluateIn(scope, expression)
  } catch (error) {
    throw withSafeModeVerdict(error, judge)
  }
  judge(actual)
}

export class StricterThanBruno extends Error {}

/** Bruno's safe mode takes an exception for the value, so `isDefined` passes for a field that is missing. */
function withSafeModeVerdict(error: unknown, judge: (actual: unknown) => unknown): unknown {
  const { name, message } = Object(error) as Error
  try {
    judge({ name, message })
    return new StricterThanBruno(`${message}; bru run passes this, because it takes the error for the value`)
  } catch {
    return error
  }
}

const WORDS: Readonly<Record<string, unknown>> = { true: true, false: false, null: null, undefined }

/** A number, one of four words, or the content of a template literal, with or without quotes. */
function operandValue(scope: object, written: string): unknown {
  const text = written.trim()
  if (text === '') return text
  if (!Number.isNaN(Number(text))) return Number(text) > Number.MAX_SAFE_INTEGER ? text : Number(text)
  if (Object.hasOwn(WORDS, text)) return WORDS[text]
  const content = text.replace(/^(["'])(.*)\1$/s, '$2')
  return /[\\`]|\$\{/.test(content) ? evaluateIn(scope, `\`${content}\``) : content
}

let isExtended = false

/** Postman has assertions of the same names for its requests and responses, which stay. This changes the whole thread. */
export function extendLikeBruno(): void {
  if (isExtended) return
  isExtended = true
  const { Assertion } = chai
  const subjectOf = (assertion: object): unknown => chai.util.flag(assertion, 'object')
  const judge = (assertion: Chai.AssertionStatic, holds: boolean, what: string): void =>
    assertion.assert(holds, `expected #{this} to ${what}`, `expected #{this} not to ${what}`, undefined)
  const unlessOfPostman = (check: (actual: unknown, ...values: unknown[]) => [boolean, string]) => (former: unknown) =>
    function (this: Chai.AssertionStatic, ...values: unknown[]): unknown {
      const actual = subjectOf(this)
      if (actual instanceof sdk.Response || actual instanceof sdk.Request)
        return Reflect.apply(former as () => unknown, this, values)
      return judge(this, ...check(actual, ...values))
    }
  Assertion.overwriteProperty('json', unlessOfPostman((actual) => [isJson(actual), 'be JSON']) as never)
  Assertion.overwriteMethod('jsonBody', unlessOfPostman(hasJsonBody) as never)
  for (const [name, method] of [['start', 'startsWith'] as const, ['end', 'endsWith'] as const])
    for (const alias of [`${name}With`, method])
      Assertion.addMethod(alias, function (this: Chai.AssertionStatic, part: string) {
        judge(this, codeText(subjectOf(this))[method](part), `${name} with ${part}`)
      })
}

function hasJsonBody(actual: unknown, ...values: unknown[]): [boolean, string] {
  const [first, expected] = values
  if (values.length === 0) return [typeof actual === 'object' && actual !== null, 'be a JSON body']
  if (typeof first === 'object') return [isDeepStrictEqual(actual, first), `deeply equal ${JSON.stringify(first)}`]
  const { has, get } = requireLibrary('lodash') as Record<'has' | 'get', (object: unknown, path: unknown) => unknown>
  if (values.length === 1) return [has(actual, first) === true, `have ${codeText(first)}`]
  return [isDeepStrictEqual(get(actual, first), expected), `have ${codeText(first)} with ${JSON.stringify(expected)}`]
}
