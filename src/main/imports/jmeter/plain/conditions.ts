import { textParts } from '../../../java/jmeter-text.ts'
import type { Expression, Language } from '../../../java/syntax.ts'
import { Evaluator } from './evaluator.ts'
import { languageNamed, onlyVariable, treeOf, type Fixed } from './source.ts'
import { notPlain, orNull, textOf, wholeOf, type Value } from './value.ts'

/** The conditions of If and While controllers that are constant, or compare one variable with a value. */

export type PlanCondition =
  /** `name` is the JMeter variable; `comparison` is the rest of the flow condition, such as `== 1`. */
  { name: string; comparison: string } | boolean

interface Comparison {
  subject: Value
  operator: string
  other: Value
  isOfTexts: boolean
}

/**
 * Returns null if a task cannot express the condition.
 * @param variableOf translates a variable that a request or a data set changes. The plan has only its initial value.
 */
export function readControllerCondition(
  written: string,
  values: { fixed: Fixed },
  variableOf: (name: string) => string | null,
): PlanCondition | null {
  const fixed: Fixed = (text) => (variableOf(onlyVariable(text) ?? '') === null ? values.fixed(text) : null)
  return orNull(() => {
    const flag = onlyVariable(written.trim()) === undefined ? null : fixed(written.trim())
    if (flag !== null && /^\w*$/.test(flag)) return flag === 'true' || (/^true$/i.test(flag) && notPlain())
    const { test, evaluator, language } = parsed(written, fixed)
    const whole = orNull(() => evaluator.value(test))
    if (whole?.text === 'true' || whole?.text === 'false') return whole.text === 'true'
    if (whole !== null) return { name: onlyVariable(whole.text) ?? notPlain(), comparison: '== "true"' }
    const { subject, operator, other, isOfTexts } = comparisonOf(test, evaluator, language)
    const name = onlyVariable(subject.text) ?? notPlain()
    if (name.endsWith('_matchNr')) return countCondition(name, `${operator} ${other.text}`)
    // For a variable without a value, `vars.get` gives null, and `${name}` stays as it is.
    if (other.known === (subject.origins?.[0]?.isInserted ? subject.text : null))
      return { name, comparison: operator === '!=' ? 'exists' : 'not exists' }
    const text = textParts(evaluator.used(other))
      .map((piece) =>
        typeof piece === 'string' ? piece : `{{${(piece.given === null && variableOf(piece.name)) || notPlain()}}}`,
      )
      .join('')
    if (isOfTexts || !('known' in other)) return { name, comparison: `${operator} ${JSON.stringify(text)}` }
    if (other.type !== 'boolean')
      return { name, comparison: `${operator} ${/^-?\d+(?:\.\d+)?$/.test(text) ? text : notPlain()}` }
    // JavaScript compares a string and a boolean as numbers: "0" == false.
    const isNumber = language === 'javascript' && subject.type === 'String'
    return { name, comparison: `${operator} ${isNumber ? Number(other.known) : `"${text}"`}` }
  })
}

/** Reads a condition such as `${count} % 10 == 0`. */
export function remainderIn(
  written: string,
): { name: string; divisor: number; isEqual: boolean; remainder: number } | null {
  return orNull(() => {
    const { test, evaluator } = parsed(written)
    if (test.kind !== 'binary' || !/^[=!]==?$/.test(test.operator)) notPlain()
    const { left, right, operator } = test
    if (left.kind !== 'binary' || left.operator !== '%' || left.left.kind !== 'pasted') notPlain()
    const name = onlyVariable(textOf(evaluator.value(left.left))) ?? notPlain()
    const [divisor, remainder] = [wholeOf(evaluator.value(left.right)), wholeOf(evaluator.value(right))]
    return divisor > 0 ? { name, divisor, isEqual: operator.startsWith('='), remainder } : null
  })
}

/** Unwraps a condition such as `${__jexl3("${a}" == "b")}`. A condition without such a call is JavaScript. */
function parsed(written: string, fixed?: Fixed): { test: Expression; evaluator: Evaluator; language: Language } {
  const [first, ...others] = textParts(written.trim())
  const call = typeof first === 'object' && first.given !== null && others.length === 0 ? first : undefined
  const inner = call && languageNamed(call.name.slice(2))
  const language = inner ?? 'javascript'
  const [only, ...more] = treeOf(inner ? (call.given![0] ?? '') : written, language, fixed) ?? []
  if (only?.kind !== 'expression' || more.length > 0) notPlain()
  return { test: only.value, evaluator: new Evaluator({ language, fixed }), language }
}

/** Reads a comparison that means the same in a task: of texts for equality, or of numbers. A constant becomes `other`. */
export function comparisonOf(test: Expression, evaluator: Evaluator, language: Language): Comparison {
  if (test.kind === 'unary' && test.operator === '!') {
    const inner = comparisonOf(test.operand, evaluator, language)
    return { ...inner, operator: { '==': '!=', '!=': '==' }[inner.operator] ?? notPlain() }
  }
  const isEquals = test.kind === 'call' && test.name === 'equals' && test.args.length === 1
  const {
    left,
    operator: sign,
    right,
  } = isEquals
    ? { left: test.target ?? notPlain(), operator: '===', right: test.args[0]! }
    : test.kind === 'binary' && /^(?:[=!]==?|[<>]=?)$/.test(test.operator)
      ? test
      : notPlain()
  const [a, b] = [evaluator.value(left), evaluator.value(right)]
  const [subject, other] = 'known' in a ? [b, a] : [a, b]
  const operator = sign.slice(0, 2).replace(/[<>]/, (one) => (subject === a ? one : one === '<' ? '>' : '<'))
  const texts = [a, b].filter(({ type }) => type === 'String' || type === 'status').length
  const converts = sign.length < 3 && (language === 'javascript' || language === 'jexl')
  const isIdentity =
    !isEquals &&
    (language === 'beanshell'
      ? left.kind !== 'string' || right.kind !== 'string'
      : language === 'groovy' && sign.length === 3)
  if (/[<>]/.test(sign) && (texts === 2 || other.type === 'null' || other.type === 'boolean')) notPlain()
  if (texts === 2 ? isIdentity : texts === 1 && other.type !== 'null' && !converts) notPlain()
  return { subject, operator, other, isOfTexts: texts === 2 }
}

/**
 * Turns a test of the match count, such as `${id_matchNr} == 0`, into a test of whether the list of matches is `[]`. Both
 * forms hold before the first extraction, so that a loop begins.
 */
function countCondition(name: string, comparison: string): PlanCondition | null {
  const at = ['== 0', '<= 0', '< 1', '!= 0', '> 0', '>= 1'].indexOf(comparison)
  return at === -1
    ? null
    : { name: name.replace(/_matchNr$/, ' all'), comparison: `not matches "${at < 3 ? '^.{3}' : '^.{2}$'}"` }
}
