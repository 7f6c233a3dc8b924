import { STATUS_CODES } from 'node:http'
import {
  DEFAULT_STATUS_CHECK,
  defaultCheckOf,
  formatCheck,
  parseCheck,
} from '../../../../shared/task/expressions/check.ts'
import { withLooseFilters } from '../../../java/json-filters.ts'
import { isJson } from '../../common/foreign.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import { escaped, jsonPathOf } from '../../common/extractions.ts'
import { isValidCheck } from '../../common/selectors.ts'
import type { PlanElement } from '../document/plan.ts'
import { planXPath } from './selectors.ts'
import { readsFiles, readsRedirects } from './sub-samples.ts'
import type { PlanValues } from '../variables/values.ts'
import { hasMarks, withVariables } from '../../common/check-variables.ts'

/** Assertions, as checks of a step. */

/** The bit flags in the `test_type` of a Response Assertion. */
const [CONTAINS, NOT, EQUALS, SUBSTRING, OR] = [2, 4, 8, 16, 32]
const SIZE_OPERATORS = ['==', '==', '!=', '>', '<', '>=', '<=']

interface AssertedValues extends Pick<PlanValues, 'number'> {
  /** See {@link PlanValues.asserted}. */
  text(written: string): string | null
}

/** The checks of all assertions in scope. Those that a task cannot express are reported. */
export function checksIn(scope: readonly PlanElement[], values: AssertedValues, notes: PlanNotes): string[] {
  let checks: string[] = []
  let ignoresStatus = false
  // JMeter begins with the outermost assertions.
  const levels = [...new Set(scope.map(({ parent }) => parent))].reverse()
  for (const element of levels.flatMap((level) => scope.filter(({ parent }) => parent === level))) {
    // *Ignore status* also makes good the assertions that have failed before.
    if (element.properties.flag('Assertion.assume_success')) [checks, ignoresStatus] = [[], true]
    checks.push(...validChecks(element, values, notes))
  }
  return [...new Set([...statusRule(checks, ignoresStatus), ...checks])]
}

function validChecks(element: PlanElement, values: AssertedValues, notes: PlanNotes): string[] {
  const written = checksOf(element, values)?.map((check) => check && withLooseFilters(withVariables(check)))
  if (written === undefined) return []
  // An assertion can also apply to a variable, or to redirects and the files of a page.
  const subject = element.properties.text('Assertion.scope')
  const parsed = written.map((check) =>
    check === null || /^(?:variable|children)$/.test(subject) || !isValidCheck(check) ? null : parseCheck(check),
  )
  // No sub-sample takes longer than the whole.
  const hasMore = element.type !== 'DurationAssertion' && (readsRedirects(element) || readsFiles(element))
  if (hasMore || parsed.some((one) => one?.ok !== true)) {
    notes.gap(element, 'verdict', 'unchecked')
    if (/^(?:Response|JSONPath)Assertion$/.test(element.type)) notes.needsCode(element.place)
  }
  return parsed.flatMap((one) => (one?.ok === true ? [formatCheck(one.check)] : []))
}

/** In a task, a check that names an error status accepts it. In JMeter, only *Ignore status* does. */
function statusRule(checks: readonly string[], ignoresStatus: boolean): string[] {
  if (defaultCheckOf({ checks }) !== null) return ignoresStatus ? ['status in 100-599'] : []
  const excludesErrors = checks.some((check) => /^status (?:==|in)(?:[ ,-]+[123]\d\d)+$/.test(check))
  return ignoresStatus || excludesErrors ? [] : [DEFAULT_STATUS_CHECK]
}

/** Returns null if the element is not an assertion. A null entry stands for a check that a task cannot express. */
function checksOf(element: PlanElement, values: AssertedValues): (string | null)[] | null {
  const { type, properties } = element
  const textOf = (name: string): string | null => values.text(properties.text(name))
  switch (type) {
    case 'ResponseAssertion':
      return responseChecks(element, values)
    case 'DurationAssertion': {
      const ms = values.number(properties.text('DurationAssertion.duration'))
      return ms > 0 ? [`duration <= ${ms}ms`] : []
    }
    case 'SizeAssertion': {
      const field = properties.text('SizeAssertion.test_field') || properties.text('Assertion.test_field')
      const operator = SIZE_OPERATORS[values.number(properties.text('SizeAssertion.operator'), 1)] ?? '=='
      const isBody = field === '' || /response_(?:data|body|network_size)$/.test(field)
      return [isBody ? `size ${operator} ${values.number(properties.text('SizeAssertion.size'))}b` : null]
    }
    case 'XPathAssertion':
    case 'XPath2Assertion': {
      const query = textOf('XPath.xpath')
      const selector =
        query === null ? null : planXPath(query, properties.text('XPath.namespaces'), properties.flag('XPath.tolerant'))
      return [selector === null ? null : `${selector} ${properties.flag('XPath.negate') ? 'not exists' : 'exists'}`]
    }
    case 'JSONPathAssertion':
    case 'JMESPathAssertion':
      return jsonChecks(textOf(type === 'JSONPathAssertion' ? 'JSON_PATH' : 'JMES_PATH'), textOf('EXPECTED_VALUE'), {
        compares: properties.flag('JSONVALIDATION'),
        isNull: properties.flag('EXPECT_NULL'),
        isInverted: properties.flag('INVERT'),
        isPattern: properties.flag('ISREGEX', true),
      })
  }

  return /Assertion$/.test(type) ? [null] : null
}

interface JsonRule {
  compares: boolean
  isNull: boolean
  isInverted: boolean
  isPattern: boolean
}

function jsonChecks(path: string | null, expected: string | null, rule: JsonRule): (string | null)[] {
  if (path === null) return [null]
  const place = jsonPathOf(path)
  const matches = (pattern: string): string =>
    `${place} ${rule.isInverted ? 'not ' : ''}matches ${JSON.stringify(`^(?:${pattern})$`)}`
  if (!rule.compares) return [`${place} ${rule.isInverted ? 'not exists' : 'exists'}`]
  if (rule.isNull) return [`${place} ${rule.isInverted ? '!=' : '=='} null`]
  if (expected === null) return [null]
  const isText = !/^(?:-?\d+(?:\.\d+)?|true|false)$/.test(expected) && /^[\w @/:,-]*$/.test(expected)
  // A pattern is compared with the text of the value, whatever its type.
  if (rule.isPattern && !isText) return [matches(expected)]
  const value = rule.isPattern ? expected : jsonValue(expected)
  if (typeof value === 'object' && value !== null) return [null]
  const equals = `${place} ${rule.isInverted ? '!=' : '=='} ${JSON.stringify(value)}`
  if (!Number.isInteger(value)) return [equals]
  // In JMeter, 5 is not 5.0, which only a pattern can tell. Two checks cannot say that either fails.
  if (rule.isInverted || !Number.isSafeInteger(value)) return [null]
  return [equals, matches(`${value as number}${/[.e]/i.test(expected) ? '\\.0' : ''}`)]
}

/** Parses JSON. Anything else, such as text without quotes, counts as a string. */
function jsonValue(written: string): unknown {
  return isJson(written) ? (JSON.parse(written) as unknown) : written
}

function responseChecks({ properties }: PlanElement, values: AssertedValues): (string | null)[] {
  const kind = values.number(properties.text('Assertion.test_type'), CONTAINS)
  const name = properties.has('Asserion.test_strings') ? 'Asserion.test_strings' : 'Assertion.test_strings'
  const patterns = properties.texts(name).map((one) => values.text(one))
  const known = patterns.filter((one) => one !== null)
  const field = properties.text('Assertion.test_field').replace('Assertion.', '')
  // Every response contains an empty text.
  if (known.every((one) => one === '') && known.length === patterns.length) return []
  const isPart = (kind & (CONTAINS | SUBSTRING)) !== 0 && (kind & (NOT | OR)) === 0
  const asked = isPart ? known.filter((one) => one !== '') : known
  return patterns.length === known.length ? checksOfField(field, asked, kind) : [null]
}

function checksOfField(field: string, patterns: string[], kind: number): (string | null)[] {
  const isAny = (kind & OR) !== 0 && patterns.length > 1
  const not = (kind & NOT) !== 0
  switch (field) {
    case 'response_code':
      return statusChecks(patterns, kind)
    case 'response_message': {
      const codes = patterns.map((one) => Object.keys(STATUS_CODES).find((code) => STATUS_CODES[code] === one.trim()))
      return codes.includes(undefined) ? [null] : statusChecks(codes as string[], kind)
    }
    case 'response_headers':
      return isAny ? [null] : patterns.map((one) => headerCheck(one, kind))
    case '':
    case 'response_data':
    case 'response_data_as_document':
      // "Not A or not B" cannot be written as a check.
      if (isAny)
        return not
          ? [null]
          : [`body matches ${JSON.stringify(patterns.map((one) => `(?:${patternOf(one, kind)})`).join('|'))}`]
      return patterns.map((one) => textCheck('body', one, kind))
  }
  return [null]
}

function textCheck(subject: string, text: string, kind: number): string {
  const not = (kind & NOT) !== 0
  if ((kind & EQUALS) !== 0) return `${subject} ${not ? '!=' : '=='} ${JSON.stringify(text)}`
  const isPlain = (kind & SUBSTRING) !== 0 || ((kind & CONTAINS) !== 0 && escaped(text) === text)
  return isPlain
    ? `${subject} ${not ? 'not ' : ''}contains ${JSON.stringify(text)}`
    : `${subject} ${not ? 'not ' : ''}matches ${JSON.stringify(patternOf(text, kind))}`
}

function patternOf(text: string, kind: number): string {
  if ((kind & EQUALS) !== 0) return `^${escaped(text)}$`
  if ((kind & SUBSTRING) !== 0) return escaped(text)
  return (kind & CONTAINS) !== 0 ? text : `^(?:${text})$`
}

/** Converts an assertion on the status line or a header: `HTTP/1.1 200 OK`, `Content-Type: application/json`. */
function headerCheck(text: string, kind: number): string | null {
  const [, first, last] = /^(?:HTTP\/[\d.]+ ([1-5]\d\d)\b[\w -]*|([1-5]\d\d) [a-z][\w -]*)$/i.exec(text.trim()) ?? []
  const status = first ?? last
  if (status !== undefined) return `status ${kind & NOT ? '!=' : '=='} ${status}`
  const [, name, value = ''] = /^\^?([\w-]+):\s*(?:\\s[*+]?)?([^]*)$/.exec(text.trim()) ?? []
  if (name === undefined) {
    if (/^[A-Z][\w-]+$/.test(text)) return `header ${text} ${kind & NOT ? 'not exists' : 'exists'}`
    return (kind & (CONTAINS | SUBSTRING)) !== 0 && !text.includes('\n') ? textCheck('header *', text, kind) : null
  }
  return value === ''
    ? `header ${name} ${kind & NOT ? 'not exists' : 'exists'}`
    : textCheck(`header ${name}`, value, kind & ~EQUALS)
}

/** All status codes. A pattern is tested against each, and the matches are written as ranges. */
const STATUSES = Array.from({ length: 500 }, (_, i) => 100 + i)
const MAX_RANGES = 20

function statusChecks(patterns: string[], kind: number): (string | null)[] {
  const isAny = (kind & OR) !== 0
  const not = (kind & NOT) !== 0
  if (patterns.some(hasMarks))
    return isAny && patterns.length > 1 ? [null] : patterns.map((one) => `status ${not ? '!=' : '=='} ${one}`)
  const tests = patterns.map((one) => regexOf(patternOf(one.trim(), kind)))
  if (tests.includes(null)) return [null]
  const fits = (status: number): boolean => {
    const hits = tests.filter((test) => test!.test(String(status)) !== not)
    return isAny ? hits.length > 0 : hits.length === tests.length
  }
  const others = STATUSES.filter((status) => !fits(status))
  if (others.length === 1) return [`status != ${others[0]}`]
  const ranges = rangesOf(STATUSES.filter(fits))
  if (ranges.length === 0 || ranges.length > MAX_RANGES) return [null]
  return [ranges.length === 1 && /^\d+$/.test(ranges[0]!) ? `status == ${ranges[0]}` : `status in ${ranges.join(',')}`]
}

/** Null if only Java understands the pattern. */
function regexOf(pattern: string): RegExp | null {
  try {
    return new RegExp(pattern)
  } catch {
    return null
  }
}

/** Groups sorted numbers into ranges, such as `200-299` and `304`. */
function rangesOf(numbers: readonly number[]): string[] {
  const ranges: [from: number, to: number][] = []
  for (const one of numbers) {
    const last = ranges.at(-1)
    if (last?.[1] === one - 1) last[1] = one
    else ranges.push([one, one])
  }
  return ranges.map(([from, to]) => (from === to ? String(from) : `${from}-${to}`))
}
