import { expressionPieces } from './expressions.ts'
import type { PlanValues } from './values.ts'
import { hasVariables } from '../../../shared/task/expressions/template-text.ts'

/** Conditions of If and While controllers. Only comparisons of one variable with a value are supported. */

export type PlanCondition =
  /** `name` is the JMeter variable; `comparison` is the rest of the flow condition, such as `== 1`. */
  { name: string; comparison: string } | boolean

const LANGUAGES = new Set(['jexl', 'jexl2', 'jexl3', 'groovy', 'javaScript', 'BeanShell'])
const VARIABLE = String.raw`(?:\$\{([^{}]+)\}|vars\.get\(\s*["']([^"']+)["']\s*\))`
const COMPARISON = new RegExp(
  String.raw`^\s*(["']?)${VARIABLE}\1\s*(===?|!==?|<=?|>=?)\s*(?:"([^"]*)"|'([^']*)'|(-?\d+(?:\.\d+)?|true|false|null)|${VARIABLE})\s*;?\s*$`,
)
const EQUALS = new RegExp(String.raw`^\s*(!?)\s*(["']?)${VARIABLE}\2\.equals\(\s*["']([^"']*)["']\s*\)\s*$`)

/**
 * Returns null if a task cannot express the condition.
 * @param variableOf translates a variable that a request or a data set changes. The plan has only its initial value.
 */
export function readControllerCondition(
  written: string,
  values: PlanValues,
  variableOf: (name: string) => string | null,
): PlanCondition | null {
  const { text, language } = unwrapped(written.trim())
  const fixed = values.fixed(text)?.trim()
  if (fixed === 'true' || fixed === 'false') return fixed === 'true'
  const compared = comparisonIn(text, language === 'javaScript')
  if (compared === null) return null
  if (compared.name.endsWith('_matchNr')) return countCondition(compared)
  const known = variableOf(compared.name) !== null ? null : values.fixed(`\${${compared.name}}`)
  if (typeof compared.value === 'string' && compared.value.includes('${')) {
    const value = otherValue(compared.value, values, variableOf)
    if (value === null || (known !== null && hasVariables(value))) return null
    compared.value = /^-?(?:0|[1-9]\d{0,14})(?:\.\d+)?$/.test(value) && known === null ? Number(value) : value
  }
  return known === null ? { name: compared.name, comparison: comparisonText(compared) } : holds(known, compared)
}

/** Translates the right side of a comparison. Null if one of its variables is unknown. */
function otherValue(text: string, values: PlanValues, variableOf: (name: string) => string | null): string | null {
  const texts = expressionPieces(text).map((piece) => {
    if (typeof piece === 'string') return piece
    if ('call' in piece) return values.fixed(piece.written)
    const variable = variableOf(piece.variable)
    return variable !== null ? `{{${variable}}}` : values.fixed(`\${${piece.variable}}`)
  })
  return texts.includes(null) ? null : texts.join('')
}

interface Comparison {
  name: string
  operator: string
  /** Null if the comparison only tests whether the variable has a value. */
  value: string | number | boolean | null
}

/**
 * Turns a test of the match count, such as `${id_matchNr} == 0`, into a test of whether the list of matches is `[]`. Both
 * forms hold before the first extraction, so that a loop begins.
 */
function countCondition({ name, operator, value }: Comparison): PlanCondition | null {
  const at = ['== 0', '<= 0', '< 1', '!= 0', '> 0', '>= 1'].indexOf(`${operator} ${value}`)
  return at === -1
    ? null
    : { name: name.replace(/_matchNr$/, ' all'), comparison: `not matches "${at < 3 ? '^.{3}' : '^.{2}$'}"` }
}

/** Unwraps a condition such as `${__jexl3("${a}" == "b")}`. A condition without such a call is JavaScript. */
function unwrapped(text: string): { text: string; language: string } {
  const [first, ...others] = expressionPieces(text)
  return typeof first === 'object' && 'call' in first && others.length === 0 && LANGUAGES.has(first.call)
    ? { text: first.given[0] ?? '', language: first.call }
    : { text, language: 'javaScript' }
}

function comparisonIn(text: string, isJavaScript: boolean): Comparison | null {
  const [, flag] = /^\s*\$\{([^{}()]+)\}\s*$/.exec(text) ?? []
  if (flag !== undefined) return { name: flag.trim(), operator: '==', value: 'true' }
  const equal = EQUALS.exec(text)
  if (equal !== null) {
    const [, negated, , braces, get, value = ''] = equal
    return { name: (braces ?? get)!.trim(), operator: negated === '!' ? '!=' : '==', value }
  }
  const match = COMPARISON.exec(text)
  if (match === null) return null
  const [, quote, braces, get, operator = '', double, single, bare, otherBraces, otherGet] = match
  const other = otherBraces ?? otherGet
  if (other !== undefined)
    return { name: (braces ?? get)!.trim(), operator: operator.slice(0, 2), value: `\${${other}}` }
  // JavaScript compares a string and a boolean as numbers: "0" == false.
  if (isJavaScript && quote !== '' && operator.length === 2 && (bare === 'true' || bare === 'false'))
    return { name: (braces ?? get)!.trim(), operator, value: Number(bare === 'true') }
  const value = double ?? single ?? (bare === 'null' ? null : bare === 'true' || bare === 'false' ? bare : Number(bare))
  // JMeter leaves an unset variable unexpanded, so a comparison with `${name}` tests for a missing value.
  const isMissing = value === null || value === '' || String(value).replace(/^\\/, '') === `\${${braces ?? get}}`
  return { name: (braces ?? get)!.trim(), operator: operator.slice(0, 2), value: isMissing ? null : value }
}

function comparisonText({ operator, value }: Comparison): string {
  if (value === null) return operator === '!=' ? 'exists' : 'not exists'
  return `${operator} ${JSON.stringify(value)}`
}

function holds(known: string, { operator, value }: Comparison): boolean {
  if (value === null) return (known === '') === (operator === '==')
  if (operator === '==' || operator === '!=') return (known === String(value)) === (operator === '==')
  const difference = Number(known) - Number(value)
  return operator.startsWith('<')
    ? difference < 0 || (operator === '<=' && difference === 0)
    : difference > 0 || (operator === '>=' && difference === 0)
}
