import { isLongNumber, losesDigits, parseAsWritten } from '../../../shared/long-numbers.ts'
import { typeNameOf, valueNameOf, VALUE_TYPES } from '../../../shared/task/expressions/value-types.ts'
import { textOfValue } from '../json/json-reader.ts'

/**
 * Each field that a task uses, such as `item.id`, has a place of its own among the extracted values, and is written
 * together with `item`. So the JSON is parsed once, and a missing field is like any missing value.
 */
export type WriteFields = (values: (string | null)[]) => void

/** Undefined if no field of the value is used. @param names of all values, by their place. */
export function fieldWriter(names: readonly string[], owner: string): WriteFields | undefined {
  const fields = names.flatMap((name, place) =>
    name.startsWith(`${owner}.`) && valueNameOf(name) === name
      ? [{ place, typeAt: names.indexOf(typeNameOf(name)), keys: name.slice(owner.length + 1).split('.') }]
      : [],
  )
  if (fields.length === 0) return undefined
  const from = names.indexOf(owner)
  return (values) => {
    const root = parsed(values[from] ?? 'null')
    for (const { place, typeAt, keys } of fields) {
      const value = keys.reduce(memberOf, root)
      values[place] = value == null ? null : textOfValue(value)
      if (typeAt >= 0) values[typeAt] = typeOf(value)
    }
  }
}

function parsed(text: string): unknown {
  try {
    return losesDigits(text) ? parseAsWritten(text) : JSON.parse(text)
  } catch {
    return undefined
  }
}

function memberOf(value: unknown, key: string): unknown {
  const has = typeof value === 'object' && value !== null && !isLongNumber(value) && Object.hasOwn(value, key)
  return has ? (value as Record<string, unknown>)[key] : undefined
}

function typeOf(value: unknown): string | null {
  if (value === undefined) return null
  return value === null ? VALUE_TYPES.null : typeof value === 'string' ? VALUE_TYPES.string : VALUE_TYPES.json
}
