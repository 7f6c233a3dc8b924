import type { ScriptValues } from './values.ts'
import { withVariables } from '../common/check-variables.ts'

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
  if (known !== null) return value === null ? null : holds(known, operator, value)
  const bound = value ?? templateOf(other!)
  if (bound === null) return null
  const isBare = bare !== undefined || (other !== undefined && /^-?\d+(?:\.\d+)?$/.test(bound))
  const subject = templateOf(compared)?.slice(2, -2) ?? `step.${values.nameOf(compared)}`
  return `${subject} ${operator} ${isBare ? bound : JSON.stringify(bound)}`
}

function holds(value: string, operator: string, other: string): boolean {
  if (operator === '==' || operator === '!=') return (value === other) === (operator === '==')
  const difference = Number(value) - Number(other)
  return difference === 0 ? operator.endsWith('=') : operator.startsWith('<') ? difference < 0 : difference > 0
}
