import type { ModuleFactory } from '../user-context.ts'
import { arrayBufferOf, bytesOf } from './bytes.ts'
import { withDefault } from './exports.ts'

/** `k6/encoding`. Has no state, so all users share one object. */
export const createEncoding: ModuleFactory = () => ENCODING

const ENCODING = withDefault({ b64encode, b64decode })

const VALID: Record<string, RegExp> = {
  std: /^[A-Za-z0-9+/]*={0,2}$/,
  rawstd: /^[A-Za-z0-9+/]*$/,
  url: /^[\w-]*={0,2}$/,
  rawurl: /^[\w-]*$/,
}

function b64encode(input: unknown, encoding = 'std'): string {
  return base64(bytesOf(input), encoding)
}

/** Returns a text if `format` is "s", else an ArrayBuffer. */
function b64decode(input: unknown = '', encoding = 'std', format?: string): string | ArrayBuffer {
  const text = String(input).replace(/[\r\n]/g, '')
  const kind = encoding in VALID ? encoding : 'std'
  const isWhole = kind.startsWith('raw') ? text.length % 4 !== 1 : text.length % 4 === 0
  if (!isWhole || !VALID[kind]!.test(text)) {
    throw new Error(`The text is not valid base64 in the encoding "${kind}": "${text.slice(0, 40)}".`)
  }
  const bytes = Buffer.from(text, 'base64')
  return format === 's' ? bytes.toString() : arrayBufferOf(bytes)
}

/** Encodes as base64 in the variant `std` or `url` (URL-safe). `rawstd` and `rawurl` omit the `=` padding. */
export function base64(bytes: Uint8Array, encoding: string): string {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const text = buffer.toString(encoding.endsWith('url') ? 'base64url' : 'base64')
  if (encoding === 'url') return text.padEnd(Math.ceil(text.length / 4) * 4, '=')
  return encoding === 'rawstd' ? text.replace(/=+$/, '') : text
}
