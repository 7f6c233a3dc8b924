/**
 * Extracted values are kept as text. If `{{json …}}` needs to know what a value was in the response, its type is kept
 * beside it, like another extracted value. So it lasts as long as the value, and the setup passes it on in the same way.
 */

/** `string`: the text needs quotes. `json`: it is JSON already. `unknown`: none was kept, so it is a text. `null`: a null field. */
export const VALUE_TYPES = { string: 's', json: 'j', unknown: '', null: 'n' } as const

export type ValueType = (typeof VALUE_TYPES)['string' | 'json' | 'null']

/** No name in a task can end like this. */
const SUFFIX = ':type'

/** The name under which the type of a value is kept. */
export function typeNameOf(name: string): string {
  return name + SUFFIX
}

/** The inverse of {@link typeNameOf}. The name of a value is returned as it is. */
export function valueNameOf(name: string): string {
  return name.endsWith(SUFFIX) ? name.slice(0, -SUFFIX.length) : name
}

/** Longer numbers are taken for ids, because a JSON number would lose digits. */
const JSON_NUMBER = /^-?(?:0|[1-9]\d{0,14})(?:\.\d{1,15})?(?:[eE][+-]?\d{1,3})?$/

/** Whether a text is JSON other than a string. */
export function isJsonText(value: string): boolean {
  if (JSON_NUMBER.test(value) || value === 'true' || value === 'false' || value === 'null') return true
  if (!/^[{[]/.test(value)) return false
  try {
    JSON.parse(value)
    return true
  } catch {
    return false
  }
}
