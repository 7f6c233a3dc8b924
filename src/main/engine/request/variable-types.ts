import { DRAWN, parseTemplate, type Variable } from '../../../shared/task/expressions/template-text.ts'
import { isNumeric } from '../../../shared/task/expressions/generated-values.ts'
import { isJsonText, typeNameOf, VALUE_TYPES, type ValueType } from '../../../shared/task/expressions/value-types.ts'
import { binary, inJsonString, isWithinString, type Place } from './variable-places.ts'
import type { VariableValue } from './random-values.ts'
import { jsonCellOf, nameAmongValues, type AddedValue, type ValueSources } from './variables.ts'

/** The types of variables, which are the same for `{{json …}}` and for code. */

/** Returns the type of the text that a value has in iteration `n`. */
export type TypeOf = (text: string, n: number) => ValueType

const TEXT: TypeOf = () => VALUE_TYPES.string
const OF_JSON: TypeOf = () => VALUE_TYPES.json

/** A variable that stands alone passes on its type, and a list or an object that is written as JSON is that. */
export function typeOfTemplate(template: string, sources: ValueSources): TypeOf {
  const parsed = parseTemplate(template)
  const [first, ...others] = parsed.ok ? parsed.parts : [template]
  if (typeof first === 'object' && others.length === 0)
    return 'json' in first ? OF_JSON : typeOfVariable(first, sources)
  if (typeof first !== 'string' || !/^\s*[[{]/.test(first)) return TEXT
  return (text) => (isJsonText(text.trim()) ? VALUE_TYPES.json : VALUE_TYPES.string)
}

function typeOfVariable(variable: Variable | AddedValue, sources: ValueSources): TypeOf {
  const name = nameAmongValues(variable, sources)
  const kept = name === null ? undefined : sources.step?.(typeNameOf(name))
  if (kept !== undefined) return () => (kept() || VALUE_TYPES.string) as ValueType
  if (variable.kind === 'pick') {
    const typed = new Set(variable.values.filter((one) => isJsonText(one) && variable.texts?.includes(one) !== true))
    return (text) => (typed.has(text) ? VALUE_TYPES.json : VALUE_TYPES.string)
  }
  if (variable.kind !== 'data') return isNumeric(variable) ? OF_JSON : TEXT
  if (variable.data === DRAWN) return typeOfTemplate(sources.draw?.[variable.column] ?? '', sources)
  const cell = jsonCellOf({ ...variable, json: true }, sources)
  if (cell === null) return TEXT
  return (_, n) => {
    const json = cell.text(n)
    return json === 'null'
      ? VALUE_TYPES.null
      : json === '' || json.startsWith('"')
        ? VALUE_TYPES.string
        : VALUE_TYPES.json
  }
}

/**
 * What `{{json …}}` inserts, and how.
 * @param value of the variable. @param before the JSON text before it.
 */
export function asJson(
  variable: Variable | AddedValue,
  value: VariableValue,
  before: string,
  sources: ValueSources,
): [VariableValue, Place] {
  if (isWithinString(before)) return [value, inJsonString]
  const cell = jsonCellOf(variable, sources)
  if (cell !== null) return [cell, binary]
  const typeOf = typeOfVariable(variable, sources)
  const text = (n: number): string => {
    const plain = value.text(n)
    return jsonOfType(plain, typeOf(plain, n))
  }
  return [{ text }, binary]
}

export function jsonOfType(text: string, type: ValueType): string {
  return type === VALUE_TYPES.null ? 'null' : type === VALUE_TYPES.json ? text : JSON.stringify(text)
}
