import { fieldEncoder, partEncoder, UnwritableText } from '../../content/encode-text.ts'
import { encodeFormField } from '../../../shared/task/request/form-text.ts'
import { errorReason } from '../../../shared/errors.ts'
import { LaneFailure } from '../transport/common/failure.ts'

/**
 * Encodes the value of a variable for the place where it is inserted. The result is binary text, one character per
 * byte, so its length can be used for Content-Length and it can be sent unchanged.
 */
export type Place = (value: string) => string

const UNRESERVED = /^[\w.~-]*$/
const ASCII = /^[\0-\x7f]*$/
const CONTROL = /[\0-\x1f\x7f]/g
const HAS_CONTROL = /[\0-\x1f\x7f]/
const JSON_PLAIN = /^[\x20-\x21\x23-\x5b\x5d-\x7e]*$/

/** For values that need no encoding anywhere. */
export function asIs(value: string): string {
  return value
}

/** Encodes a text as UTF-8. */
export function binary(value: string): string {
  return ASCII.test(value) ? value : Buffer.from(value, 'utf8').toString('latin1')
}

/** The inverse of {@link binary}. */
export function utf8Of(bytes: string): string {
  return ASCII.test(bytes) ? bytes : Buffer.from(bytes, 'latin1').toString('utf8')
}

/** Path and query: characters that could end a segment or a parameter are percent-encoded. */
export function inUrl(value: string): string {
  return UNRESERVED.test(value) ? value : encodeURIComponent(value.toWellFormed())
}

/** Matches characters that a URL cannot contain (RFC 3986 §2). Existing percent-encoding does not match. */
const NOT_IN_URL = /%(?![\da-f]{2})|[^\w.~!$&'()*+,;=:@/?%[\]-]+/gi

/** The beginning of a link that names a server. */
export const LINKED_SERVER: RegExp = /^(?:(?:http|ws)s?:\/\/[^/?#]*|\/\/[\w-]+[.:][^/?#]*)/i

/**
 * Path and query as written: only characters that a URL cannot contain are percent-encoded, so the value cannot end the
 * request line. If the value starts the path and is a full URL, only its path and query are used.
 * @param before the path before the value.
 */
export function rawInUrl(before: string): Place {
  const encoded = (value: string): string => value.toWellFormed().replace(NOT_IN_URL, encodeURIComponent)
  return before === '/' ? (value) => encoded(value.replace(LINKED_SERVER, '').replace(/^\/+|#[^]*$/g, '')) : encoded
}

/** Header values: characters that could end the line are percent-encoded. */
function inHeader(value: string): string {
  return binary(
    HAS_CONTROL.test(value)
      ? value.replace(CONTROL, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`)
      : value,
  )
}

/**
 * Returns how to encode a variable in a header. A semicolon ends a cookie, so a value used as a single cookie is
 * encoded; a variable that provides the whole Cookie field is not.
 * @param name in lower case. @param before the text of the header before the variable.
 */
export function placeInHeader(name: string, before: string): Place {
  return name === 'cookie' && before.includes('=', before.lastIndexOf(';') + 1) ? inCookie : inHeader
}

/**
 * Valid cookie values (RFC 6265 §4.1.1). These are sent unchanged, so that a value set by a server is returned as it
 * was.
 */
const COOKIE_VALUE = /^(?:[\x21\x23-\x2b\x2d-\x3a\x3c-\x5b\x5d-\x7e]*|"[\x21\x23-\x2b\x2d-\x3a\x3c-\x5b\x5d-\x7e]*")$/

/** The value of one cookie: percent-encoded if necessary, as scripts and servers commonly do. */
function inCookie(value: string): string {
  return COOKIE_VALUE.test(value) ? value : encodeURIComponent(value.toWellFormed())
}

/** Inside a JSON string. */
export function inJsonString(value: string): string {
  return JSON_PLAIN.test(value) ? value : binary(JSON.stringify(value).slice(1, -1))
}

/** Escapes a value for an XML element or attribute. Includes line breaks, which a parser could turn into spaces. */
function inXml(value: string): string {
  return binary(value.replace(/[&<>"'\t\n\r]/g, (character) => `&#${character.charCodeAt(0)};`))
}

/**
 * Encodes a value inside a CDATA section. Splits the section wherever the value could form `]]>`, and around carriage
 * returns, which CDATA does not preserve.
 */
function inCdata(value: string): string {
  return binary(
    value
      .replace(/(^|\])>|\]$/g, (match) => (match === ']' ? `]${NEXT_CDATA}` : `${match.slice(0, -1)}${NEXT_CDATA}>`))
      .replaceAll('\r', ']]>&#13;<![CDATA['),
  )
}

const NEXT_CDATA = ']]><![CDATA['

/**
 * Returns how to encode a variable in a body, from the content type and the text before the variable.
 * @param contentType '' if not given.
 */
export function placeInBody(contentType: string, before: string): Place {
  const type = contentType.toLowerCase()
  if (type.startsWith('multipart/')) return placeInPart(before)
  if (type.includes('x-www-form-urlencoded')) return fieldEncoder(type) ?? encodeFormField
  if (/\bxml\b/.test(type) || (type === '' && /^\s*<[?!a-z]/i.test(before)))
    return before.lastIndexOf('<![CDATA[') > before.lastIndexOf(']]>') ? inCdata : inXml
  // One JSON document, or one per line (ndjson, jsonl, json-seq). gRPC messages are written as JSON and encoded
  // afterwards.
  if (/json|^application\/grpc/.test(type) || (type === '' && /^\s*[[{]/.test(before)))
    return isWithinString(before) ? inJsonString : binary
  return binary
}

/** In a multipart body, each part declares its own content type in its headers. */
function placeInPart(before: string): Place {
  const part = before.slice(before.lastIndexOf('\r\nContent-Disposition:') + 2)
  const end = part.indexOf('\r\n\r\n')
  if (end === -1 && /name="[^"]*$/.test(part)) return inFileName
  const type = /^content-type: *([^\r\n]*)/im.exec(part.slice(0, end))?.[1] ?? ''
  const start = part.slice(end + 4)
  const place = placeInBody(type, start)
  const recode = recoding(partEncoder(type, start))
  return (value) => recode(place(value))
}

/** Converts binary text from UTF-8 to the charset of `encode`, if there is one. Throws LaneFailure `other`. */
export function recoding(encode: ((text: string) => Buffer) | null): Place {
  if (encode === null) return asIs
  return (bytes) => {
    try {
      return encode(utf8Of(bytes)).toString('latin1')
    } catch (error) {
      throw error instanceof UnwritableText ? new LaneFailure('other', errorReason(error)) : error
    }
  }
}

/** Escapes like browsers do. Also escapes backslashes, with which many servers would not find the closing quote. */
function inFileName(value: string): string {
  return inHeader(value.replace(/["\\]/g, encodeURIComponent))
}

/** Whether a JSON text ends inside a string. */
export function isWithinString(json: string): boolean {
  let open = false
  for (let at = 0; at < json.length; at++) {
    if (json[at] === '\\' && open) at++
    else if (json[at] === '"') open = !open
  }
  return open
}
