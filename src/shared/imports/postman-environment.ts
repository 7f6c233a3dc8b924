import { IMPORT_LIMITS } from '../input-limits.ts'
import { parseJson } from '../json-text.ts'

/**
 * Whether a document is a Postman environment or globals file, which contains variables for a collection but no
 * requests.
 */
export function isPostmanEnvironment(document: unknown): boolean {
  if (
    typeof document !== 'object' ||
    document === null ||
    'item' in document ||
    !('values' in document) ||
    !Array.isArray(document.values)
  )
    return false
  return (
    '_postman_variable_scope' in document ||
    (document.values.length > 0 &&
      document.values.every((one: { key?: unknown } | null) => typeof one?.key === 'string'))
  )
}

/** Like {@link isPostmanEnvironment}, for the text of a file. */
export function isPostmanEnvironmentText(text: string): boolean {
  if (!/^\s*\{/.test(text) || !text.includes('"values"')) return false
  try {
    return isPostmanEnvironment(parseJson(text, IMPORT_LIMITS))
  } catch {
    return false
  }
}
