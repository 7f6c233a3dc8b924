import { contentTypeOf } from '../../../shared/task/request/charset.ts'
import { formText } from '../../../shared/task/request/form-text.ts'
import type { RequestSpec, PartSpec } from '../../../shared/task/task.ts'
import { fieldEncoder, partEncoder, textEncoder } from '../../content/encode-text.ts'
import { multipartBody, partHead } from '../../content/multipart.ts'
import { placeholderFor } from '../transport/common/upload.ts'

/** The body of a request. `contentType` is null when the kind of body does not imply one. */
export interface RequestBody {
  bytes: Buffer
  contentType: string | null
}

/** Returns null when there is no body. @param seed of the run: multipart boundaries are the same on every node. */
export function requestBodyOf(
  { headers, body, bodyBase64, upload, form, multipart }: Omit<RequestSpec, 'method' | 'url'>,
  seed: number,
): RequestBody | null {
  const type = contentTypeOf(headers)
  if (form !== undefined)
    return {
      bytes: Buffer.from(formText(form, fieldEncoder(type) ?? undefined), 'latin1'),
      contentType: 'application/x-www-form-urlencoded',
    }
  if (upload !== undefined) return { bytes: placeholderFor(upload), contentType: null }
  if (multipart !== undefined) return bodyOfParts(multipart, seed)
  if (bodyBase64 !== undefined) return { bytes: Buffer.from(bodyBase64, 'base64'), contentType: null }
  return body === undefined
    ? null
    : { bytes: textEncoder(type, body)?.(body) ?? Buffer.from(body, 'utf8'), contentType: null }
}

function bodyOfParts(parts: readonly PartSpec[], seed: number): RequestBody {
  const contents = parts.map(({ value = '', base64, upload, contentType = '' }) =>
    upload !== undefined
      ? placeholderFor(upload)
      : base64 === undefined
        ? (partEncoder(contentType, value)?.(value) ?? Buffer.from(value, 'utf8'))
        : Buffer.from(base64, 'base64'),
  )
  const written = parts.map((part, index) => ({ head: headOf(part), content: contents[index]! }))
  return multipartBody(written, boundaryFor(contents, seed))
}

/** Returns a boundary that occurs in none of the contents. */
function boundaryFor(contents: readonly Buffer[], seed: number): string {
  for (let attempt = 0; ; attempt++) {
    const boundary = `stampede-${[0x9e3779b1, 0x85ebca6b].map((factor) => (Math.imul(seed + attempt + 1, factor) >>> 0).toString(16).padStart(8, '0')).join('')}`
    if (!contents.some((content) => content.includes(boundary))) return boundary
  }
}

function headOf(part: PartSpec): string {
  const isFile = (part.base64 ?? part.upload) !== undefined
  return partHead(isFile ? { ...part, contentType: part.contentType ?? 'application/octet-stream' } : part)
}
