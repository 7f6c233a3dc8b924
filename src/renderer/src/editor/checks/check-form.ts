import {
  formatAnswerLimit,
  isAnswerTime,
  parseCheck,
  type Check,
  type ValueComparison,
} from '../../../../shared/task/expressions/check.ts'
import { GRPC_STATUSES } from '../../../../shared/task/protocol.ts'
import { formatJsonPath } from '../../../../shared/task/expressions/json-path.ts'
import { formatJsonTest, isJsonTest } from '../../../../shared/task/expressions/json-test.ts'
import { formatBytes, formatTime } from '../../../../shared/quantity.ts'
import { hasVariables } from '../../../../shared/task/expressions/template-text.ts'
import { selectorDetail, selectorText } from './selector-form.ts'

/** A check as form fields. `name` is the header, path, selector or figure. The subject `text` is an expression typed by hand. */
export interface CheckRow {
  subject: CheckSubject
  name: string
  operator: string
  value: string
  /** The attribute or namespaces of a selector. */
  detail?: string
}

export type CheckSubject =
  | 'status'
  | 'duration'
  | 'body'
  | 'json'
  | 'css'
  | 'xpath'
  | 'header'
  | 'size'
  | 'stream'
  | 'grpc-status'
  | 'text'

export const CHECK_SUBJECTS: readonly CheckSubject[] = [
  'status',
  'duration',
  'json',
  'css',
  'xpath',
  'body',
  'header',
  'size',
  'stream',
  'grpc-status',
  'text',
]

const COMPARISONS = ['<', '<=', '>', '>=', '==', '!=']
const TEXTS = ['contains', 'not contains', '==', '!=', 'matches', 'not matches']
const VALUES = [
  '==',
  '!=',
  '<',
  '<=',
  '>',
  '>=',
  'contains',
  'not contains',
  'matches',
  'not matches',
  'exists',
  'not exists',
]

/** The comparisons of each subject, the most common first. */
export const CHECK_OPERATORS: Record<CheckSubject, readonly string[]> = {
  status: ['in', ...COMPARISONS],
  duration: COMPARISONS,
  body: TEXTS,
  json: [...VALUES, 'is', 'is not', 'length', 'includes', 'not includes'],
  css: VALUES,
  xpath: VALUES,
  header: [...TEXTS, 'exists', 'not exists'],
  size: COMPARISONS,
  stream: COMPARISONS,
  'grpc-status': ['==', '!=', 'in'],
  text: [''],
}

const FIRST_VALUES: Record<CheckSubject, string> = {
  status: '200-299',
  duration: '500ms',
  body: '',
  json: 'true',
  css: '',
  xpath: '',
  header: '',
  size: '10kb',
  stream: '1s',
  'grpc-status': 'OK',
  text: 'status == 200',
}

const FIRST_NAMES: Partial<Record<CheckSubject, string>> = { header: 'content-type', json: '$.ok', stream: 'firstText' }

export function newCheck(subject: CheckSubject): CheckRow {
  return {
    subject,
    name: FIRST_NAMES[subject] ?? '',
    operator: CHECK_OPERATORS[subject][0] ?? '',
    value: FIRST_VALUES[subject],
  }
}

export function checkRow(expression: string): CheckRow {
  const parsed = parseCheck(expression)
  // A text with a line break stays an escaped expression, because a single-line field would drop the break.
  const asText: CheckRow = { subject: 'text', name: '', operator: '', value: expression }
  if (!parsed.ok || ('text' in parsed.check && /[\u0000-\u001f]/.test(parsed.check.text))) return asText
  const row = rowOf(parsed.check)
  if (!hasVariables(expression)) return row
  // Variables have quotes of their own, so the fields must give the very same text.
  const bare = { ...row, value: row.value.replace(/^"(.*)"$/, '$1') }
  return [row, bare].find((one) => checkText(one) === expression) ?? asText
}

/** Returns a check that the JSON value at `path` equals `value`. */
export function jsonCheck(path: string, value: string): CheckRow {
  return { subject: 'json', name: path, operator: '==', value }
}

/** Returns false for `exists` and `not exists`, which need no value. */
export function takesValue({ operator }: CheckRow): boolean {
  return !operator.endsWith('exists')
}

/** Returns the expression of a row. If the row is incomplete, the parser rejects the expression with a reason. */
export function checkText({ subject, name, operator, value, detail = '' }: CheckRow): string {
  switch (subject) {
    case 'text':
      return value
    case 'status':
    case 'grpc-status':
      return `${subject} ${operator} ${value}`
    case 'duration':
      return `duration ${operator} ${/^[\d.]+$/.test(value.trim()) ? `${value.trim()}ms` : value}`
    case 'stream':
      return `stream.${name} ${operator} ${isAnswerTime(name) && /^[\d.]+$/.test(value.trim()) ? `${value.trim()}ms` : value}`
    case 'size':
      return `size ${operator} ${/^\d+$/.test(value.trim()) ? `${value.trim()}b` : value}`
    case 'body':
      return `body ${operator} ${JSON.stringify(value)}`
    case 'json':
      return `${name} ${comparisonText(operator, value)}`
    case 'css':
    case 'xpath':
      return `${selectorText(subject, name, detail)} ${comparisonText(operator, value)}`
    case 'header':
      return `header ${name} ${operator}${operator.endsWith('exists') ? '' : ` ${JSON.stringify(value)}`}`
  }
}

function comparisonText(operator: string, value: string): string {
  if (operator.endsWith('exists')) return operator
  if (operator === 'length' && /^\s*\d/.test(value)) return `length == ${value}`
  return `${operator} ${/(contains|matches)$/.test(operator) ? JSON.stringify(value) : value}`
}

function comparedValue(check: ValueComparison): string {
  return 'text' in check ? check.text : 'value' in check ? (check.digits ?? JSON.stringify(check.value)) : ''
}

function rowOf(check: Check): CheckRow {
  if (check.subject === 'markup') {
    const { selector, operator } = check
    return {
      subject: selector.language,
      name: selector.query,
      detail: selectorDetail(selector),
      operator,
      value: comparedValue(check),
    }
  }
  const row = { subject: check.subject, name: '', operator: check.operator as string }
  switch (check.subject) {
    case 'status':
      return {
        ...row,
        value:
          check.operator === 'in'
            ? check.ranges
                .map(([from, to]) => (from === to ? String(from) : `${String(from)}-${String(to)}`))
                .join(', ')
            : String(check.value),
      }
    case 'grpc-status':
      return { ...row, value: check.codes.map((code) => GRPC_STATUSES[code]).join(', ') }
    case 'duration':
      return { ...row, value: formatTime(check.ms) }
    case 'stream':
      return { ...row, name: check.figure, value: formatAnswerLimit(check) }
    case 'size':
      return { ...row, value: formatBytes(check.bytes) }
    case 'json':
      return {
        ...row,
        name: formatJsonPath(check.path),
        value: isJsonTest(check) ? formatJsonTest(check).slice(check.operator.length + 1) : comparedValue(check),
      }
    case 'body':
      return { ...row, value: check.text }
    case 'header':
      return { ...row, name: check.name, value: 'text' in check ? check.text : '' }
  }
}
