/** JSON that can hold byte arrays, as base64. */

const MARK = '$bytes'

/** Serializes a value as JSON, including its byte arrays. */
export function bytesToJson(value: unknown): string {
  return JSON.stringify(value, (_key, part: unknown) =>
    part instanceof Uint8Array ? { [MARK]: part.toBase64() } : part,
  )
}

/** Parses text from {@link bytesToJson}. Does not use a reviver, which JSON.parse would call for every value. */
export function bytesFromJson(json: string): unknown {
  return unmarked(JSON.parse(json))
}

function unmarked(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (isMarked(value)) return Uint8Array.fromBase64(value[MARK])
  const parts = value as Record<string, unknown>
  for (const name of Object.keys(parts)) {
    const part = unmarked(parts[name])
    if (part !== parts[name]) parts[name] = part
  }
  return value
}

function isMarked(part: object): part is { [MARK]: string } {
  return MARK in part && Object.hasOwn(part, MARK) && typeof part[MARK] === 'string'
}
