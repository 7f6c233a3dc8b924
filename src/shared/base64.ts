/** Converts bytes to base64 text for JSON, in browsers and in Node.js. */

const CHUNK = 0x2000

/** The Buffer of Node.js, which encodes many times as fast. Browsers have none. */
interface WithBuffer {
  Buffer?: { from(bytes: Uint8Array): { toString(encoding: 'base64'): string } }
}

export function toBase64(bytes: Uint8Array): string {
  const { Buffer: native } = globalThis as WithBuffer
  if (native !== undefined) return native.from(bytes).toString('base64')
  let text = ''
  // Convert in chunks, because a call can take only a limited number of arguments. `apply` is 8 times faster than
  // spreading a typed array (12 KB in 0.4 ms).
  for (let at = 0; at < bytes.length; at += CHUNK)
    text += String.fromCharCode.apply(null, bytes.subarray(at, at + CHUNK) as unknown as number[])
  return btoa(text)
}

/** Throws if the text is not base64. */
export function fromBase64(text: string): Uint8Array {
  const chars = atob(text)
  const bytes = new Uint8Array(chars.length)
  for (let i = 0; i < chars.length; i++) bytes[i] = chars.charCodeAt(i) // `Uint8Array.from` takes 18 times as long
  return bytes
}

const MARK = '$bytes'

/** Serializes a value as JSON, including its byte arrays. */
export function bytesToJson(value: unknown): string {
  return JSON.stringify(value, (_key, part: unknown) =>
    part instanceof Uint8Array ? { [MARK]: toBase64(part) } : part,
  )
}

/** Parses text from {@link bytesToJson}. Does not use a reviver, which JSON.parse would call for every value. */
export function bytesFromJson(json: string): unknown {
  return unmarked(JSON.parse(json))
}

function unmarked(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (isMarked(value)) return fromBase64(value[MARK])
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
