import { withVariables } from '../common/check-variables.ts'
import type { ScriptValues } from './values.ts'

/** Translates the condition of a request (`ifTrue`), which is written in the language of the package filtrex. */

const TOKEN =
  /\s*(?:(\d+(?:\.\d+)?\b|"[^"\\\n]*")|(and|or|not)(?!\w)|([A-Za-z$_][\w.$]*)|'([^'\\]*)'|([=!<>]=|[-+*/%<>()]))\s*/gy
const WORDS: Readonly<Record<string, string>> = { and: '&&', or: '||', not: '!' }

/**
 * Returns a JavaScript expression over `vars`, or null for functions, lists and whatever is not valid. As in Artillery,
 * a dot is part of a name, and `true` and texts in single quotes are names too.
 */
export function ifTrueExpression(written: string): string | null {
  let [expression, read, depth, expectsValue] = ['', 0, 0, true]
  for (const [token, literal, word, plain, quoted, sign] of written.matchAll(TOKEN)) {
    const name = plain ?? quoted
    const operator = sign ?? WORDS[word ?? '']
    const isPrefix = operator === '(' || operator === '!' || (operator === '-' && expectsValue)
    if (expectsValue !== (operator === undefined || isPrefix)) return null
    depth += operator === '(' ? 1 : operator === ')' ? -1 : 0
    if (depth < 0) return null
    if (name !== undefined)
      expression += /^[\w$]+$/.test(plain ?? '') ? `vars.${name}` : `vars[${JSON.stringify(name)}]`
    else if (operator === '-' && isPrefix) expression += '- '
    else expression += literal ?? (isPrefix || operator === ')' ? operator : ` ${operator} `)
    expectsValue = operator !== undefined && operator !== ')'
    read += token.length
  }
  return read === written.length && depth === 0 && !expectsValue ? expression : null
}

/** Any text but an empty one, `0` and `false`. Regular expressions of tasks have no look-ahead. */
const TRUTHY = '^(?:[^0f]|0.|f.{0,3}$|f[^a]|fa[^l]|fal[^s]|fals[^e]|false.)'
const VARIABLE = /^(not\s+|!\s*)?([A-Za-z_][\w.]*)$/
const COMPARISON =
  /^([A-Za-z_][\w.]*)\s*(==|!=|<=|>=|<|>)\s*(?:"([^"]*)"|'([^']*)'|(-?\d+(?:\.\d+)?|true|false)|([A-Za-z_][\w.]*))$/

/**
 * Translates a request's `ifTrue`, which may be a variable or its comparison with a value. Returns a flow condition,
 * or true or false if the variable has a fixed value. Returns null for other expressions.
 * @param isCaptured whether a response changes this variable.
 */
export function readIfTrue(
  written: string,
  values: ScriptValues,
  isCaptured: (name: string) => boolean,
): string | boolean | null {
  const text = written
    .trim()
    .replace(/^\((.*)\)$/s, '$1')
    .trim()
  const fixedValue = (name: string): string | null => (isCaptured(name) ? null : values.fixed(`{{ ${name} }}`))
  const [, not, name] = VARIABLE.exec(text) ?? []
  if (name !== undefined) {
    const known = fixedValue(name)
    if (known !== null) return ['', '0', 'false'].includes(known) === (not !== undefined)
    const subject = values.compared(`{{ ${name} }}`, () => isCaptured(name))
    if (subject === null) return null
    return `${withVariables(subject).slice(2, -2)} ${not === undefined ? '' : 'not '}matches "${TRUTHY}"`
  }
  const [, compared, operator = '', double, single, bare, other] = COMPARISON.exec(text) ?? []
  if (compared === undefined) return null
  const templateOf = (one: string): string | null => {
    const marked = values.compared(`{{ ${one} }}`, () => isCaptured(one))
    return marked && withVariables(marked)
  }
  const value = other === undefined ? (bare ?? double ?? single ?? '') : fixedValue(other)
  const known = fixedValue(compared)
  if (known !== null) return value === null ? null : comparisonHolds(known, operator, value)
  const bound = value ?? templateOf(other!)
  if (bound === null) return null
  const isBare = bare !== undefined || (other !== undefined && /^-?\d+(?:\.\d+)?$/.test(bound))
  const subject = templateOf(compared)?.slice(2, -2) ?? `step.${values.nameOf(compared)}`
  return `${subject} ${operator} ${isBare ? bound : JSON.stringify(bound)}`
}

function comparisonHolds(value: string, operator: string, other: string): boolean {
  if (operator === '==' || operator === '!=') return (value === other) === (operator === '==')
  const difference = Number(value) - Number(other)
  return difference === 0 ? operator.endsWith('=') : operator.startsWith('<') ? difference < 0 : difference > 0
}
