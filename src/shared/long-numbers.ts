/** Ids in JSON often have more digits than a number of JavaScript can hold. These functions keep all of them. */

const { rawJSON, isRawJSON } = JSON as unknown as {
  rawJSON(this: void, text: string): object
  isRawJSON(this: void, value: unknown): boolean
}

export { rawJSON }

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
    isRoundedInteger(value, source) ? keep(source) : value,
  )
}

/** @param source the text from which `JSON.parse` has made the value. */
export function isRoundedInteger(value: unknown, source: string): boolean {
  return typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(source)
}

/** Whether a JSON text may contain a number that JavaScript writes differently, such as `10.50` or `1e3`. */
export function losesDigits(json: string): boolean {
  return /(?:^|[:,[])\s*(?:-0\b|-?(?:[\d.]{16}|0\.0{6}|\d+\.\d*0\b|[\d.]+[eE]))/.test(json)
}

/** Like {@link parseExactly}, but keeps the digits of all numbers, unless the text is too deeply nested. */
export function parseAsWritten(json: string): unknown {
  try {
    return JSON.parse(json, (_, value: unknown, { source = '' }: { source?: string } = {}) =>
      typeof value === 'number' && String(value) !== source ? rawJSON(source) : value,
    )
  } catch {
    return JSON.parse(json)
  }
}

/** Whether a value is a number that {@link parseExactly} or {@link parseAsWritten} has kept. */
export function isLongNumber(value: unknown): boolean {
  return isRawJSON(value)
}
