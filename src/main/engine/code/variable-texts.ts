import { bytesIn, sentContent, sentText } from './sent-values.ts'

/** The texts that requests get for the values of code. */

/** Whether the text of a value is its JSON. */
export function isJsonValue(value: unknown): boolean {
  if (typeof value === 'number') return Number.isFinite(value)
  if (typeof value !== 'object') return typeof value !== 'string'
  return Array.isArray(value) || typeof value?.toString !== 'function' || value.toString === Object.prototype.toString
}

/**
 * Lists and plain objects are JSON. Others, such as a hash of CryptoJS, have a text of their own. Null: no value. Throws
 * a TypeError if no text can stand for the value.
 */
export function textOfVariable(value: unknown): string | null {
  if (typeof value === 'string') return value
  if (value == null) return null
  if (value instanceof Date) return value.toJSON()
  const content = isJsonValue(value) && bytesIn(value) === undefined ? sentContent(value, 'it') : sentText(value, 'it')
  return content as string
}

/** The text of a value that code has made. Objects such as the hashes of CryptoJS have a `toString` of their own. */
export function codeText(value: unknown): string {
  return String(value)
}

/** For what is only shown or searched for secrets. */
export function textIfAny(value: unknown): string | null {
  try {
    return textOfVariable(value)
  } catch {
    return null
  }
}
