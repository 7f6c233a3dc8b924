/**
 * Checks that depend on the type of a JSON value, which a comparison of texts cannot detect:
 *
 *     $.id is number · $.error is not set · $.items length > 0 · $.tags includes "new"
 */
export type JsonTest =
  | { operator: 'is' | 'is not'; kind: JsonKind }
  | { operator: 'length'; comparison: '==' | '!=' | '<' | '<=' | '>' | '>='; length: number }
  /** `isUntyped`: the part came from variables. */
  | { operator: 'includes' | 'not includes'; part: string | number | boolean | null; isUntyped?: true }

function typeOf(value: unknown): string {
  return value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value
}

/** `set`: anything but null. `truthy`: anything but null, false, 0 and "". */
export const JSON_KINDS = ['string', 'number', 'boolean', 'array', 'object', 'set', 'truthy'] as const
export type JsonKind = (typeof JSON_KINDS)[number]

export function isJsonTest(check: object): check is JsonTest {
  return 'kind' in check || 'length' in check || 'part' in check
}

export function formatJsonTest(test: JsonTest): string {
  if ('kind' in test) return `${test.operator} ${test.kind}`
  return 'part' in test ? `${test.operator} ${JSON.stringify(test.part)}` : `length ${test.comparison} ${test.length}`
}

export function isOfKind(value: unknown, kind: JsonKind): boolean {
  if (kind === 'set') return value !== null && value !== undefined
  return kind === 'truthy' ? Boolean(value) : typeOf(value) === kind
}

/** The number of characters, elements or members; null for other values. */
export function jsonLength(value: unknown): number | null {
  if (typeof value === 'string' || Array.isArray(value)) return value.length
  return typeOf(value) === 'object' ? Object.keys(value as object).length : null
}

/** Whether a string contains `part`, or an array has it as an element. */
export function includes(value: unknown, part: string | number | boolean | null): boolean {
  return typeof value === 'string' ? value.includes(String(part)) : Array.isArray(value) && value.includes(part)
}
