/** Ids in JSON often have more digits than a number of JavaScript can hold. These functions keep all of them. */

const { rawJSON, isRawJSON } = JSON as unknown as {
  rawJSON(this: void, text: string): object
  isRawJSON(this: void, value: unknown): boolean
}

/** Whether a text may contain a number that loses digits when it is parsed. */
export function hasLongNumber(text: string): boolean {
  return /\d{16}|\de\+\d\d/.test(text)
}

/**
 * Like `JSON.parse`, but each integer that is too long becomes an object that `JSON.stringify` writes with all digits.
 * @param keep converts the digits of such an integer to another value instead.
 */
export function parseExactly(text: string, keep: (digits: string) => unknown = rawJSON): unknown {
  if (!hasLongNumber(text)) return JSON.parse(text)
  return JSON.parse(text, (_, value: unknown, { source = '' }: { source?: string } = {}) =>
    typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(source) ? keep(source) : value,
  )
}

/** Whether a value is an integer that {@link parseExactly} has kept. */
export function isLongNumber(value: unknown): boolean {
  return isRawJSON(value)
}
