import { originalBytes } from '../body-text.ts'

/** Returns the bytes of a text (as UTF-8), an ArrayBuffer or one of its views. Throws TypeError for other values. */
export function bytesOf(value: unknown): Uint8Array {
  if (typeof value === 'string') return originalBytes(value) ?? Buffer.from(value)
  if (value instanceof ArrayBuffer) return new Uint8Array(value)
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
  throw new TypeError(`A text or an ArrayBuffer is expected, not ${value === null ? 'null' : typeof value}.`)
}

/** Returns an ArrayBuffer of exactly these bytes. */
export function arrayBufferOf(bytes: Uint8Array): ArrayBuffer {
  return new Uint8Array(bytes).buffer
}
