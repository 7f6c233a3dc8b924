import { randomBytes } from 'node:crypto'
import { brotliCompressSync, deflateSync, gzipSync, zstdCompressSync } from 'node:zlib'
import { multipartBody, partHead } from '../../../content/multipart.ts'
import { originalBytes } from '../../body-text.ts'
import { escapeField } from '../../escape-field.ts'
import type { ScriptHost } from '../../host.ts'
import { bytesOf } from '../../library/bytes.ts'
import { OTHER_ERROR, RequestError } from './failures.ts'

/** What `http.file()` returns: a file in a form. */
export class FileData {
  data: string | ArrayBuffer
  filename: string
  content_type: string

  constructor(data: unknown, filename = String(Date.now()), contentType = 'application/octet-stream') {
    if (typeof data !== 'string' && !(data instanceof ArrayBuffer)) {
      throw new Error('http.file() needs a text or an ArrayBuffer, for example open("photo.jpg", "b").')
    }
    this.data = data
    this.filename = filename
    this.content_type = contentType
  }
}

export interface EncodedBody {
  data: string | Uint8Array | null
  /** Set only if the script gave the body as an object with form fields. */
  contentType: string | null
}

const NO_BODY: EncodedBody = { data: null, contentType: null }

/** Encodes what the script gave as the body: text, bytes, or an object with the fields of a form. */
export function encodeBody(body: unknown, host: Pick<ScriptHost, 'log'>): EncodedBody {
  if (body === null || body === undefined) return NO_BODY
  if (typeof body === 'string') return { data: originalBytes(body) ?? body, contentType: null }
  if (body instanceof ArrayBuffer || ArrayBuffer.isView(body)) return { data: bytesOf(body), contentType: null }
  if (typeof body !== 'object' || Array.isArray(body)) {
    const type = Array.isArray(body) ? 'an array' : `a ${typeof body}`
    throw new RequestError(OTHER_ERROR, `The body of a request cannot be ${type}; write JSON.stringify(…) for JSON.`)
  }
  const fields = Object.entries(body)
  const hasFile = fields.some(([, value]) => value instanceof FileData)
  for (const [name, value] of fields) {
    // Only a form without files repeats a field for each element of an array.
    if (Array.isArray(value) && !hasFile ? value.some(isNested) : isNested(value) && !(value instanceof FileData))
      host.log(
        'warn',
        `The form field "${name}" is sent empty, because it holds an object or an array. Convert it to text, e.g. with JSON.stringify(…).`,
      )
  }
  if (hasFile) return encodeMultipart(fields)
  return { data: encodeForm(fields), contentType: 'application/x-www-form-urlencoded' }
}

function isNested(value: unknown): boolean {
  return typeof value === 'object' && value !== null
}

/** URL-encodes form fields, sorted by name as in k6. */
export function encodeForm(fields: [name: string, value: unknown][]): string {
  return fields
    .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))
    .flatMap(([name, value]) => (Array.isArray(value) ? value : [value]).map((one) => [name, fieldText(one)]))
    .map((pair) => pair.map(escapeField).join('='))
    .join('&')
}

function encodeMultipart(fields: [name: string, value: unknown][]): EncodedBody {
  const parts = fields.map(([name, value]) =>
    value instanceof FileData
      ? {
          head: partHead({ name, filename: value.filename, contentType: value.content_type }, quoted),
          content: bytesOf(value.data),
        }
      : { head: partHead({ name }, quoted), content: bytesOf(fieldText(value)) },
  )
  const { bytes, contentType } = multipartBody(parts, randomBytes(30).toString('hex'))
  return { data: bytes, contentType }
}

/** Escapes a name as k6 does. */
function quoted(text: string): string {
  return text.replace(/["\\]/g, '\\$&').replace(/\r/g, '%0D').replace(/\n/g, '%0A')
}

const COMPRESSIONS: Readonly<Record<string, (data: Uint8Array) => Uint8Array>> = {
  gzip: gzipSync,
  deflate: deflateSync,
  br: brotliCompressSync,
  zstd: zstdCompressSync,
}

/** @param algorithms as in `params.compression`: `gzip`, or several such as `gzip, br`. */
export function compressBody(body: string | Uint8Array, algorithms: string[]): Uint8Array {
  return algorithms.reduce<Uint8Array>(
    (data, name) => {
      const compress = Object.hasOwn(COMPRESSIONS, name) ? COMPRESSIONS[name]! : null
      if (compress !== null) return compress(data)
      throw new RequestError(OTHER_ERROR, `The compression "${name}" is unknown; use gzip, deflate, br or zstd.`)
    },
    typeof body === 'string' ? Buffer.from(body) : body,
  )
}

/** Returns the text of a form field. As in k6, null and nested values are empty, and numbers have the format of Go. */
function fieldText(value: unknown): string {
  if (value === undefined || typeof value === 'object') return ''
  return typeof value === 'number' ? numberText(value) : `${value as string}`
}

function numberText(value: number): string {
  if (Object.is(value, -0)) return '-0'
  const size = Math.abs(value)
  if (size === Infinity) return value > 0 ? '+Inf' : '-Inf'
  const isPlain = Number.isInteger(value) ? size <= 2 ** 53 : size >= 1e-4 && size < 1e6
  return isPlain ? String(value) : value.toExponential().replace(/(?<=e[+-])\d$/, '0$&')
}
