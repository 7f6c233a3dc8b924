import { problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/task.ts'
import { english } from '../../messages/message.ts'
import { EXPRESSIONS } from '../masking.ts'
import { parseCheck } from '../expressions/check.ts'
import { mapExpectationTexts, parseExpectation } from '../expressions/expect.ts'
import { parseExpressionText, textsOf } from '../expressions/expression-text.ts'
import { parseExtraction } from '../expressions/extraction.ts'
import { mapCheck, mapComparison, mapExtraction } from '../expressions/map-texts.ts'
import {
  hasVariables,
  parseTemplate,
  variablesIn,
  type KnownNames,
  type Variable,
} from '../expressions/template-text.ts'
import type { TaskSpec } from '../task.ts'
import { codeValues, providedValues } from '../steps/code-values.ts'
import { conditionsIn } from '../steps/flow-problems.ts'
import { isField, fieldOwner } from '../expressions/field-names.ts'

/** Finds and validates the variables in the checks, extractions, conditions and expectations of a task. */

type WithExpressions = { [Field in 'request' | 'checks' | 'steps' | 'flow' | 'code']?: TaskSpec[Field] | undefined }

interface PlacedText {
  path: string
  text: string
  /** Indexes of the steps whose responses it examines; none for a condition. */
  steps: number[]
  /** Extracted values that it can use, besides those that its steps can use. */
  further: string[]
  /** It means nothing as plain text, like the left side of a condition. */
  needsValue?: boolean
}

function placedTexts(workload: WithExpressions): PlacedText[] {
  const { request, checks = [], steps = [], flow = [] } = workload
  const ofSteps = steps.flatMap(({ request: sent, checks: own = [], extract = {} }, i) => [
    ...textsOfExpect(sent, `steps[${i}].request.expect`, [i]),
    ...own.flatMap((check, k) => textsOfCheck(check, `steps[${i}].checks[${k}]`, [i])),
    ...Object.entries(extract).flatMap(([name, expression], k) => {
      const parsed = hasVariables(expression) ? parseExtraction(expression) : null
      const place = { path: `steps[${i}].extract.${name}`, steps: [i], further: Object.keys(extract).slice(0, k) }
      return parsed?.ok === true
        ? textsOf(parsed.extraction, mapExtraction).map(({ text }) => ({ ...place, text }))
        : []
    }),
  ])
  const ofFlow = conditionsIn(flow, steps, codeValues(workload)).flatMap(({ condition, path, values }) => {
    const place = { path, steps: [], further: [...values.sometimes] }
    return [
      ...(condition.isVariable ? [{ ...place, text: `{{${condition.name}}}`, needsValue: true }] : []),
      ...textsOf(condition.comparison, mapComparison).map(({ text }) => ({ ...place, text })),
    ]
  })
  return [
    ...checks.flatMap((check, k) => textsOfCheck(check, `checks[${k}]`, [...steps.keys()])),
    ...(steps.length === 0 ? textsOfExpect(request, 'request.expect', []) : []),
    ...ofSteps,
    ...ofFlow,
  ]
}

function textsOfExpect(request: WithExpressions['request'], path: string, steps: number[]): PlacedText[] {
  const expression = request?.expect ?? ''
  const parsed = hasVariables(expression) ? parseExpectation(expression) : null
  if (parsed?.ok !== true) return []
  return textsOf(parsed.expectation, mapExpectationTexts).map(({ text }) => ({ path, text, steps, further: [] }))
}

function textsOfCheck(expression: string, path: string, steps: number[]): PlacedText[] {
  const parsed = hasVariables(expression) ? parseCheck(expression) : null
  if (parsed?.ok !== true) return []
  const needsValue = parsed.check.subject === 'status'
  return textsOf(parsed.check, mapCheck).map(({ text }) => ({ path, text, steps, further: [], needsValue }))
}

export function expressionVariables(workload: WithExpressions): Variable[] {
  return placedTexts(workload).flatMap(({ text }) => variablesIn(parseExpressionText(text).parts))
}

/** The names of the extracted values that a text needs from earlier steps. */
export function stepValuesIn({ text, further = [] }: { text: string; further?: readonly string[] }): string[] {
  return variablesIn(parseExpressionText(text).parts).flatMap((variable) =>
    variable.kind === 'step' && !further.includes(fieldOwner(variable.name)) ? [variable.name] : [],
  )
}

/** The names of the extracted values that the checks and extractions of these steps need from earlier steps. */
export function valuesNeeded(workload: WithExpressions): string[] {
  return placedTexts(workload).flatMap(stepValuesIn)
}

/** The names of all values that steps, loops and code provide. */
export function extractedNames(workload: WithExpressions): string[] {
  return [...providedValues(workload), ...codeValues(workload)].filter((name) => !isField(name))
}

/**
 * Reports braces that name no value, and values that are used before they are extracted.
 * @param before the extracted values that each step can use.
 */
export function expressionProblems(
  spec: WithExpressions,
  known: KnownNames,
  before: readonly Pick<KnownNames, 'step' | 'maybe'>[],
): Problem[] {
  const extracted = extractedNames(spec)
  return placedTexts(spec).flatMap((placed) => {
    const needed = stepValuesIn(placed).filter((name) => extracted.includes(fieldOwner(name)))
    const scopes = placed.steps.length === 0 ? [{}] : placed.steps.map((i) => before[i])
    const wrong = [
      ...(placed.needsValue === true ? [parseTemplate(placed.text, { ...known, step: extracted })] : []),
      ...needed.flatMap((name) => scopes.map((scope) => parseTemplate(`{{step.${name}}}`, { ...known, ...scope }))),
    ].find((parsed) => !parsed.ok)
    return wrong === undefined
      ? bracesProblems(placed, { ...known, step: extracted })
      : [problem(placed.path, wrong.message, wrong.hint)]
  })
}

function bracesProblems({ path, text }: PlacedText, known: KnownNames): Problem[] {
  const { unreplaced } = parseExpressionText(text, known)
  // A variable that lacks a closing brace.
  const open = /\{\{\s*[\w-]+\.[\w.-]+\}?/.exec(text.replace(EXPRESSIONS, ''))?.[0]
  const first = unreplaced[0] ?? (open && { written: open, hint: msg('variable.closeBraces') })
  if (!first) return []
  const braces = msg('variable.literalBraces')
  const hint = english(first.hint).includes(english(braces))
    ? first.hint
    : msg('text.sentences', { first: first.hint, second: braces })
  return [problem(path, msg('variable.noValue', { variable: first.written }), hint)]
}
