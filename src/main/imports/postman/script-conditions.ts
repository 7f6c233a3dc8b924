import { parseCheck } from '../../../shared/task/expressions/check.ts'
import { formatJsonPath } from '../../../shared/task/expressions/json-path.ts'
import { isOfKind, type JsonKind } from '../../../shared/task/expressions/json-test.ts'
import { OPPOSITE, type Comparison } from '../common/comparisons.ts'
import { isJson, text } from '../common/foreign.ts'
import { escaped } from '../common/extractions.ts'
import { patternText, statusOf, type Condition, type JsonValue, type ScriptValue } from './script-values.ts'

/** Conditions in scripts of Postman, as checks of a step. */

const MIRRORED: Readonly<Record<Comparison, Comparison>> = {
  '==': '==',
  '!=': '!=',
  '<': '>',
  '>': '<',
  '<=': '>=',
  '>=': '<=',
}

/**
 * A condition from two checks: `yes` passes if it is true, and `no` if it is false.
 * @param about the value that they check.
 */
function condition(yes: string | null, no: string | null, about?: ScriptValue): Condition | null {
  const sound = (check: string | null): string[] | null => (check !== null && parseCheck(check).ok ? [check] : null)
  const found: Condition = { is: 'condition', yes: sound(yes), no: sound(no) }
  if (found.yes === null && found.no === null) return null
  return about?.is === 'json' ? { ...found, also: { yes: furtherFor(yes, about), no: furtherFor(no, about) } } : found
}

/**
 * A check on a JSON value can pass where the script would fail. Returns the extra checks that prevent this, or null if
 * no check can.
 */
function furtherFor(check: string | null, { path, holder, isConverted }: JsonValue): string[] | null {
  const operator = check?.slice(formatJsonPath(path).length + 1) ?? ''
  if (isConverted && !/^(?:not )?(?:contains|matches) /.test(operator)) return null
  const passesIfMissing = /^(?:not|is not|!=) /.test(operator)
  return passesIfMissing && holder !== undefined && holder.steps.length > 0 ? [`${formatJsonPath(holder)} is set`] : []
}

/** Adds extra checks: `yes` for a test that expects the condition to be true, `no` for one that expects false. */
export function needing(found: Condition | null, yes: readonly string[], no: readonly string[]): Condition | null {
  return found && { ...found, also: alsoOf(found, { ...found, also: { yes, no } }) }
}

function alsoOf(...conditions: readonly Condition[]): NonNullable<Condition['also']> {
  const all = (side: 'yes' | 'no'): string[] | null =>
    conditions.some(({ also }) => also?.[side] === null) ? null : conditions.flatMap(({ also }) => also?.[side] ?? [])
  return { yes: all('yes'), no: all('no') }
}

/** The checks for a test that expects the condition to be true. Null if checks cannot express it exactly. */
export function checksFor({ yes, also }: Condition): string[] | null {
  return yes === null || also?.yes === null ? null : [...yes, ...(also?.yes ?? [])]
}

function certain(value: boolean): ScriptValue {
  return { is: 'fixed', value }
}

/** The subjects whose type never changes. */
const TYPES: Partial<Record<ScriptValue['is'], string>> = {
  status: 'number',
  reason: 'string',
  header: 'string',
  body: 'string',
}

/** @param operator as in JavaScript, for example `===`. */
export function compared(left: ScriptValue, written: string, right: ScriptValue): ScriptValue | null {
  const operator = written.replace(/^([=!]=)=$/, '$1') as Comparison
  if (!Object.hasOwn(OPPOSITE, operator)) return null
  if (left.is === 'fixed' && right.is === 'fixed') return knownComparison(left.value, written, right.value)
  if (left.is === 'fixed') return compared(right, written.length === 3 ? written : MIRRORED[operator], left)
  if (left.is === 'text' && right.is !== 'text' && right.is !== 'fixed')
    return compared(right, MIRRORED[operator], left)
  if (right.is !== 'fixed') return comparedWithVariable(left, operator, right)
  if (
    left.is === 'condition' &&
    !left.isTruthOnly &&
    typeof right.value === 'boolean' &&
    (operator === '==' || operator === '!=')
  )
    return right.value === (operator === '==') ? left : negated(left)
  const type = TYPES[left.is]
  if (written.length === 3 && type !== undefined && typeof (right.value ?? '') !== type) return null
  if (operator === '==' || operator === '!=') {
    const equal = specialEquality(left, right.value, written.length === 3)
    if (equal !== undefined) return equal === null || operator === '==' ? equal : negated(equal)
  }
  const [yes, no] = [comparison(left, operator, right.value), comparison(left, OPPOSITE[operator], right.value)]
  if (left.is !== 'length' || left.of.is !== 'json') return condition(yes, no, left.is === 'length' ? left.of : left)
  // In a script, an object has no length.
  const isNoObject = [`${formatJsonPath(left.of.path)} is not object`]
  return needing(condition(yes, no, left.of), isNoObject, isNoObject)
}

function comparedWithVariable(left: ScriptValue, operator: Comparison, right: ScriptValue): Condition | null {
  const template = templateIn(right)
  const subject = left.is === 'status' ? 'status' : subjectOf(left)
  if (template === undefined || subject === null) return null
  const value = left.is === 'status' ? template : JSON.stringify(template)
  return condition(`${subject} ${operator} ${value}`, `${subject} ${OPPOSITE[operator]} ${value}`, left)
}

/** A text with variables; undefined for other values, and if the checks of this step cannot know the variables yet. */
function templateIn(value: ScriptValue): string | undefined {
  if (value.is !== 'text') return undefined
  const texts = value.parts.map((part) => {
    if (typeof part === 'string') return part.includes('{{') ? null : part
    return 'variable' in part && part.isOfResponse !== true ? `{{${part.variable}}}` : null
  })
  return texts.includes(null) ? undefined : texts.join('')
}

/** Handles `typeof` tests and comparisons with null or undefined. Returns undefined for any other equality. */
function specialEquality(left: ScriptValue, value: unknown, isStrict: boolean): Condition | null | undefined {
  if (left.is === 'type') return typeOfIs(left.of, String(value))
  if (left.is === 'json' && !isStrict && (value === null || value === undefined)) {
    const isSet = ofKind(left, 'set')
    return isSet && negated(isSet)
  }
  // A missing header is undefined.
  if (left.is === 'header' && isStrict && value === null) return condition(null, existence(left, true))
  return undefined
}

/** `typeof value === name` */
function typeOfIs(value: ScriptValue, name: string): Condition | null {
  const there = presence(value)
  if (name === 'undefined') return there && negated(there)
  if (name === 'string' || name === 'number' || name === 'boolean') return ofKind(value, name)
  if (name !== 'object' || value.is !== 'json' || there === null) return null
  // Lists and null are objects as well.
  const others = ['string', 'number', 'boolean'].map((kind) => `${formatJsonPath(value.path)} is not ${kind}`)
  return needing({ ...there, no: null }, others, [])
}

/** Whether a value of the JSON body or a header is of this kind. */
export function ofKind(value: ScriptValue, kind: JsonKind): Condition | null {
  const subject = subjectOf(value)
  if (value.is === 'json') return condition(`${subject} is ${kind}`, `${subject} is not ${kind}`, value)
  if (value.is !== 'header') return null
  if (kind === 'truthy')
    return subject === null ? null : condition(`${subject} matches "."`, `${subject} not matches "."`)
  return isOfKind('', kind) ? presence(value) : null
}

/** Whether a text, a list or an object of the JSON body has this many characters, elements or members. */
export function ofLength(value: JsonValue, length: number): Condition | null {
  const subject = formatJsonPath(value.path)
  return condition(`${subject} length == ${length}`, `${subject} length != ${length}`, value)
}

function knownComparison(left: unknown, operator: string, right: unknown): ScriptValue | null {
  const [a, b] = [left as number, right as number]
  switch (operator) {
    case '===':
      return certain(a === b)
    case '!==':
      return certain(a !== b)
    case '==':
    case '!=':
      // Compares with `==`, as the script does, so that 1 equals '1'.
      return certain((a == b) === (operator === '=='))
    case '<':
      return certain(a < b)
    case '<=':
      return certain(a <= b)
    case '>':
      return certain(a > b)
    case '>=':
      return certain(a >= b)
  }
  return null
}

/** The check for a comparison with a known value; null if there is none. */
function comparison(left: ScriptValue, operator: Comparison, value: unknown): string | null {
  const isEquality = operator === '==' || operator === '!='
  const isMissing = value === undefined
  switch (left.is) {
    case 'status':
      return isMissing ? null : `status ${operator} ${Number(value)}`
    case 'reason': {
      const status = isEquality ? statusOf(String(value)) : null
      return status === null ? null : `status ${operator} ${status}`
    }
    case 'duration':
      return typeof value === 'number' ? `duration ${operator} ${value}ms` : null
    case 'size':
      return typeof value === 'number' ? `size ${operator} ${value}b` : null
    case 'match':
      return isEquality && value === null
        ? (matching(left.of, left.pattern)?.[operator === '!=' ? 'yes' : 'no']?.[0] ?? null)
        : null
    case 'length':
      return typeof value === 'number' ? lengthCheck(left.of, operator, value + left.minus) : null
    case 'json':
      if (isMissing) return isEquality ? existence(left, operator === '!=') : null
      return typeof value === 'object' && value !== null
        ? null
        : `${formatJsonPath(left.path)} ${operator} ${JSON.stringify(value)}`
    case 'header':
    case 'body':
      if (left.pattern !== undefined || !isEquality) return null
      if (value === null || isMissing) return existence(left, operator === '!=')
      return `${subjectOf(left)} ${operator} ${JSON.stringify(text(value) ?? '')}`
  }
  return null
}

function subjectOf(value: ScriptValue): string | null {
  if (value.is === 'json') return formatJsonPath(value.path)
  if (value.is === 'header' && value.pattern === undefined) return `header ${value.name.toLowerCase()}`
  return value.is === 'body' && value.pattern === undefined ? 'body' : null
}

function existence(value: ScriptValue, isThere: boolean): string | null {
  if (value.is === 'body' && value.pattern === undefined) return isThere ? 'size > 0b' : 'size == 0b'
  const subject = subjectOf(value)
  return subject === null ? null : `${subject} ${isThere ? '' : 'not '}exists`
}

function lengthCheck(of: ScriptValue, operator: Comparison, length: number): string | null {
  if (of.is === 'json') return `${formatJsonPath(of.path)} length ${operator} ${length}`
  // The size of a body is in bytes as they were sent, so it only says whether the text is empty.
  const isAboutEmpty = length === (operator === '>=' || operator === '<' ? 1 : 0)
  return of.is === 'body' && of.pattern === undefined && isAboutEmpty
    ? comparison({ is: 'size' }, operator, length)
    : null
}

/** Whether a text or a list contains a value. */
export function containing(whole: ScriptValue, part: ScriptValue): ScriptValue | null {
  if (whole.is === 'fixed' && Array.isArray(whole.value)) return isOneOf(part, whole.value as unknown[])
  const written = part.is === 'fixed' ? text(part.value) : templateIn(part)
  if (written === undefined) return null
  if (whole.is === 'fixed')
    return part.is === 'fixed' && typeof whole.value === 'string' ? certain(whole.value.includes(written)) : null
  const subject = subjectOf(whole)
  if (subject === null) return null
  if (whole.is === 'json' && !whole.isConverted) {
    const value = JSON.stringify(part.is === 'fixed' ? part.value : written)
    const found = condition(`${subject} includes ${value}`, `${subject} not includes ${value}`)
    // The script throws if the value is neither a string nor a list.
    return needing(found, [], [`${subject} length >= 0`, `${subject} is not object`])
  }
  const quoted = JSON.stringify(written)
  const found = condition(`${subject} contains ${quoted}`, `${subject} not contains ${quoted}`)
  return needing(found, [], whole.is === 'body' ? [] : [`${subject} exists`])
}

/** Whether a value is one of several. Statuses become `status in …`, other values a regular expression. */
export function isOneOf(value: ScriptValue, choices: readonly unknown[]): ScriptValue | null {
  if (value.is === 'fixed') return certain(choices.includes(value.value))
  const statuses = choices.map((one) => (value.is === 'reason' ? statusOf(String(one)) : one)) as number[]
  if ((value.is === 'status' || value.is === 'reason') && statuses.every(Number.isInteger))
    return condition(`status in ${statuses.join(',')}`, statuses.length === 1 ? `status != ${statuses[0]}` : null)
  const subject = subjectOf(value)
  if (subject === null || !choices.every((one) => typeof one === 'string' || typeof one === 'number')) return null
  const pattern = JSON.stringify(`^(?:${choices.map((one) => escaped(String(one))).join('|')})$`)
  const found = condition(`${subject} matches ${pattern}`, `${subject} not matches ${pattern}`, value)
  // The expression cannot distinguish 1 from "1".
  if (value.is !== 'json' || value.isConverted || !choices.some((one) => isJson(String(one)))) return found
  const [kind, ...others] = new Set(choices.map((one) => typeof one))
  return others.length === 0 ? needing(found, [`${subject} is ${kind}`], []) : null
}

export function matching(value: ScriptValue, pattern: RegExp): Condition | null {
  const subject = subjectOf(value)
  const quoted = JSON.stringify(patternText(pattern))
  if (subject === null) return null
  const found = condition(`${subject} matches ${quoted}`, `${subject} not matches ${quoted}`, value)
  if (value.is !== 'json' || value.isConverted) return found
  // Checks match lists and objects as JSON text, whereas scripts see `1,2` and `[object Object]`.
  return needing(found, [`${subject} is not object`, `${subject} is not array`], [`${subject} is not array`])
}

/** The condition that a value is truthy in JavaScript. */
export function truth(value: ScriptValue): Condition | boolean | null {
  switch (value.is) {
    case 'condition':
      return value
    case 'fixed':
      return Boolean(value.value)
    case 'text':
      return value.parts.some((part) => typeof part === 'string' && part !== '') || null
    case 'response':
    case 'status':
    case 'reason':
    case 'duration':
      return true
    case 'length':
      return value.minus === 0 ? asCondition(compared(value, '>', { is: 'fixed', value: 0 })) : null
    case 'header':
    case 'body':
      if (value.pattern !== undefined) return groupFound(value, value.pattern)
      return value.is === 'body' ? presence(value) : ofKind(value, 'truthy')
    case 'json':
      return ofKind(value, 'truthy')
    case 'match':
      return matching(value.of, value.pattern)
    case 'cookie':
      return { is: 'condition', yes: [`cookie ${value.name}`], no: null, also: { yes: null, no: null } }
  }
  return presence(value)
}

/** `found[1]` after `found = text.match(…)`. A group that matches an empty text counts as found. */
function groupFound(value: Extract<ScriptValue, { is: 'header' | 'body' }>, pattern: string): Condition | null {
  const subject = value.is === 'body' ? 'body' : `header ${value.name.toLowerCase()}`
  return condition(`${subject} matches ${JSON.stringify(pattern)}`, `${subject} not matches ${JSON.stringify(pattern)}`)
}

/** Whether a value exists. */
export function presence(value: ScriptValue): Condition | null {
  return condition(existence(value, true), existence(value, false), value)
}

function asCondition(value: ScriptValue | null): Condition | boolean | null {
  return value === null ? null : truth(value)
}

export function negated({ yes, no, also }: Condition): Condition {
  return { is: 'condition', yes: no, no: yes, ...(also && { also: { yes: also.no, no: also.yes } }) }
}

export function both(a: Condition | boolean, b: Condition | boolean): Condition | boolean {
  if (typeof a === 'boolean') return a && b
  if (typeof b === 'boolean') return b && a
  return {
    is: 'condition',
    yes: a.yes === null || b.yes === null ? null : [...new Set([...a.yes, ...b.yes])],
    no: a.no === null || b.no === null ? null : anyStatus(a.no, b.no),
    also: alsoOf(a, b),
  }
}

export function either(a: Condition | boolean, b: Condition | boolean): Condition | boolean {
  const opposite = (one: Condition | boolean): Condition | boolean => (typeof one === 'boolean' ? !one : negated(one))
  return opposite(both(opposite(a), opposite(b)))
}

/** Combines two checks with "or". This is only possible if both are status ranges. */
function anyStatus(a: readonly string[], b: readonly string[]): string[] | null {
  const ranges = [a, b].map((checks) =>
    checks.length === 1 ? /^status (?:==|in) ([\d,x-]+)$/.exec(checks[0]!)?.[1] : undefined,
  )
  return ranges.includes(undefined) ? null : [`status in ${ranges.join(',')}`]
}
