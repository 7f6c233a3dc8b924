import { isUtf8 } from 'node:buffer'
import { types } from 'node:util'

/** What is sent for a value that code has made. A value that has no text or bytes of its own is refused. */

/** The bytes of a `Buffer`, of any other view or of an `ArrayBuffer`, without a copy. */
export function bytesIn(value: unknown): Buffer | undefined {
  if (ArrayBuffer.isView(value)) return Buffer.from(value.buffer, value.byteOffset, value.byteLength)
  return types.isAnyArrayBuffer(value) ? Buffer.from(value) : undefined
}

/** Such as `Object` or `Map`. The instances of a class of the user are an `Object` too. */
export function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice(8, -1)
}

export function refusedValue(value: unknown, place: string, advice: string): TypeError {
  if (value instanceof Promise) return new TypeError(`${place} gets a promise instead of its result; add await`)
  const type = value == null ? String(value) : `a value of the type ${Buffer.isBuffer(value) ? 'Buffer' : tagOf(value)}`
  return new TypeError(`${place} gets ${type}, which cannot be sent; ${advice}`)
}

/** Such as a number, a `URL` or a hash of CryptoJS. */
function hasOwnText(value: unknown): value is { toString(): string } {
  if (typeof value !== 'object') return !/^(?:undefined|function|symbol)$/.test(typeof value)
  return typeof value?.toString === 'function' && value.toString !== Object.prototype.toString && !Array.isArray(value)
}

/** For a name, a value or an address. */
export function sentText(value: unknown, place: string): string {
  if (typeof value === 'string') return value
  const bytes = bytesIn(value)
  if (bytes === undefined ? hasOwnText(value) : isUtf8(bytes)) return String(bytes ?? value)
  throw refusedValue(value, place, bytes ? "write Buffer.from(value).toString('base64')" : 'give it a text')
}

/** For a body or a part. Lists and plain objects become JSON. */
export function sentContent(value: unknown, place: string): string | Buffer {
  const bytes = bytesIn(value)
  if (bytes !== undefined) return bytes
  if (value instanceof URL || typeof value === 'bigint' || (hasOwnText(value) && !('toJSON' in Object(value))))
    return value.toString()
  const advice = 'give it a text, a plain object or bytes'
  if (typeof value !== 'object' || value === null) throw refusedValue(value, place, advice)
  return JSON.stringify(value, function (this: Record<string, unknown>, key, json: unknown) {
    const isLost = typeof json === 'object' && !/^(?:Object|Array|Null|String|Number|Boolean)$/.test(tagOf(json))
    if (!isLost && !Buffer.isBuffer(this[key])) return json
    throw key === ''
      ? refusedValue(json, place, advice)
      : refusedValue(this[key], `${key} in ${place}`, 'JSON lacks it')
  })
}
