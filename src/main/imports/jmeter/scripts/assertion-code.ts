import { jsonPathOf } from '../../common/extractions.ts'
import { arrowFunction, quoted } from '../code/written-code.ts'
import type { PlanElement } from '../document/plan.ts'
import { isValidRegex, selector } from './extractor-code.ts'
import { lines, settingsCode, type PlanCode } from './plan-code.ts'
import { PlanNotes } from '../document/plan-notes.ts'
import { checksIn } from '../elements/assertions.ts'
import { readsFiles, samplesCall } from '../elements/sub-samples.ts'

/** A step checks its response before its code runs. So an assertion that depends on code has to be code too. */

/** By the bits of `test_type`. */
const RULES = new Map([
  [2, 'contains'],
  [8, 'equals'],
  [16, 'substring'],
])
const [NOT, OR] = [4, 32]

const FIELDS = new Map([
  ['', 'prev.getResponseDataAsString'],
  ['response_data', 'prev.getResponseDataAsString'],
  ['response_code', 'prev.getResponseCode'],
  ['response_message', 'prev.getResponseMessage'],
  ['response_headers', 'prev.getResponseHeaders'],
  ['request_headers', 'prev.getRequestHeaders'],
  ['sample_label', 'prev.getUrlAsString'],
])

/** Whether it has values of the run, or no check can express it. */
export function needsCode(element: PlanElement, { parts: { values } }: PlanCode): boolean {
  const notes = new PlanNotes()
  checksIn([element], { text: (text) => values.fixed(text), number: (...given) => values.number(...given) }, notes)
  return notes.forCode.size > 0
}

/** Null if code cannot test it. */
export function assertionCode(element: PlanElement, plan: PlanCode): string | null {
  const { type, name, properties } = element
  const fails =
    type === 'ResponseAssertion'
      ? textFails(element, plan)
      : type === 'JSONPathAssertion'
        ? jsonFails(element, plan)
        : null
  if (fails === null) return null
  if (readsFiles(element)) plan.parts.notes.gap(element, 'verdict', 'unchecked')
  const samples = samplesCall(element)
  const statements = lines(
    properties.flag('Assertion.assume_success') ? plan.call('prev.setSuccessful', 'true') : '',
    plan.call(
      'AssertionResult.setFailure',
      samples === null ? fails : `${plan.call(samples)}.some((prev) => ${fails})`,
    ),
  )
  return plan.call('assertion', quoted(name), arrowFunction(statements))
}

function textFails(element: PlanElement, plan: PlanCode): string | null {
  const { properties } = element
  const field = FIELDS.get(properties.text('Assertion.test_field').replace('Assertion.', ''))
  if (field === undefined) return null
  const kind = plan.parts.values.number(properties.text('Assertion.test_type'), 2)
  const [, rule = 'matches'] = [...RULES].find(([bit]) => (kind & bit) !== 0) ?? []
  const patterns = ['Asserion', 'Assertion'].flatMap((prefix) => properties.texts(`${prefix}.test_strings`))
  const isRegex = rule === 'matches' || rule === 'contains'
  if (isRegex && patterns.some((one) => one !== '' && !isValidRegex(one))) return null
  if (field === FIELDS.get('request_headers')) plan.noteRequestHeaders(element)
  return `!${plan.call(
    'textFits',
    properties.text('Assertion.scope') === 'variable' ? plan.variable(element, 'Scope.variable') : plan.call(field),
    quoted(rule),
    `[${patterns.map((one) => plan.text(element, one)).join(', ')}]`,
    ...settingsCode({ not: (kind & NOT) !== 0 && 'true', any: (kind & OR) !== 0 && 'true' }),
  )}`
}

function jsonFails(element: PlanElement, plan: PlanCode): string | null {
  const { properties } = element
  const [path] = selector(properties.text('JSON_PATH'), jsonPathOf) ?? []
  if (path === undefined) return null
  const rule = quoted(properties.flag('ISREGEX', true) ? 'matches' : 'equals')
  const expected = plan.text(element, properties.text('EXPECTED_VALUE'))
  // JMeter compares lists and objects as values.
  const text = properties.flag('JSONVALIDATION') ? properties.text('EXPECTED_VALUE') : ''
  if (text !== '' && (properties.flag('ISREGEX', true) ? !isValidRegex(text) : /^\s*[[{"]/.test(text))) return null
  const compared = [rule, properties.flag('EXPECT_NULL') ? 'null' : expected]
  const given = [plan.text(element, path), ...(properties.flag('JSONVALIDATION') ? compared : [])]
  return (properties.flag('INVERT') ? '' : '!') + plan.call('jsonFits', plan.call(FIELDS.get('')!), ...given)
}
