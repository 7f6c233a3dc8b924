import { CLOSE_ARRAY, NOT_JSON, OPEN_ARRAY, skipSpace, skipValue } from './json-skip.ts'

/** The items of a JSON array as they are written, so numbers keep their digits. Null if the text is not an array. */
export function jsonItems(text: string): string[] | null {
  const bytes = Buffer.from(text.trim())
  const end = bytes[0] === OPEN_ARRAY ? skipValue(bytes, 0) : NOT_JSON
  if (end !== bytes.length) return null
  const items: string[] = []
  for (let at = skipSpace(bytes, 1); at < end && bytes[at] !== CLOSE_ARRAY;) {
    const itemEnd = skipValue(bytes, at)
    items.push(bytes.toString('utf8', at, itemEnd))
    at = skipSpace(bytes, skipSpace(bytes, itemEnd) + 1)
  }
  return items
}
