import { isUtf8 } from 'node:buffer'
import { createRequire } from 'node:module'
import { inputError, problem, TranslatableError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/expressions.ts'
import { charsetOfXml, isUtf16, sentCharset, type Charset } from '../../shared/task/request/charset.ts'
import { encodingError, lineAt, UNREADABLE } from '../../shared/text-encoding.ts'
import type * as Codecs from './charset-codec.ts'

/** Writes the texts of requests in the charset that they declare. */

/** A text has a character that its charset lacks. It is not named, because it may be a part of a secret. */
export class UnwritableText extends TranslatableError {}

export function loadCodec(charset: Charset): Codecs.Codec | null {
  const { codecOf } = createRequire(import.meta.url)('./charset-codec.ts') as typeof Codecs
  return codecOf(charset)
}

/**
 * Returns how to encode a body; null for UTF-8. Throws AppError `bad-input` for a charset that cannot be written.
 * The encoder throws {@link UnwritableText}.
 * @param start of the body, which may be an XML declaration.
 */
export function textEncoder(contentType: string, start = ''): ((text: string) => Buffer) | null {
  const charset = sentCharset(contentType, start)
  // With NUL, the text already consists of the bytes of UTF-16 or of binary data.
  if (charset === null || start.includes('\0')) return null
  const codec = loadCodec(charset)
  if (codec === null)
    throw inputError([
      problem('request.headers', msg('charset.unwritable', { name: charset.label }), msg('charset.sendBytes')),
    ])
  if (isUtf16(charset)) return (text) => codec.encode(text)
  const type = charsetOfXml(start) === null ? contentType : 'xml'
  const escape = escapeFor(type, charset)
  const written = new Map<string, string>()
  const writable = (character: string): string => {
    if (!written.has(character))
      written.set(character, codec.encode(character)[0] === 0x3f ? escape(character) : character)
    return written.get(character)!
  }
  const encode = (text: string): Buffer => codec.encode(text.replace(/\P{ASCII}/gu, writable))
  if (!/xml/i.test(type)) return encode
  // A reference is no escape within CDATA.
  const outside = (character: string): string =>
    writable(character) === character ? character : `]]>${character}<![CDATA[`
  return (text) => encode(text.replace(/<!\[CDATA\[[^]*?\]\]>/g, (section) => section.replace(/\P{ASCII}/gu, outside)))
}

/** How to write a character that the charset lacks. In forms, browsers use the references of HTML. */
function escapeFor(contentType: string, { label }: Charset): (character: string) => string {
  if (/json/i.test(contentType))
    return (character) => character.replace(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
  if (/xml|html|urlencoded/i.test(contentType)) return (character) => `&#${character.codePointAt(0)};`
  return () => {
    throw new UnwritableText(msg('charset.lacks', { name: label }))
  }
}

/** Like {@link textEncoder}, for the parts of a form, in which UTF-16 is not possible. */
export function partEncoder(contentType: string, start = ''): ((text: string) => Buffer) | null {
  const charset = sentCharset(contentType, start)
  return charset === null || isUtf16(charset) ? null : textEncoder(contentType, start)
}

/** Returns how to percent-encode the names and values of a form; null for UTF-8. */
export function fieldEncoder(contentType: string): ((text: string) => string) | null {
  const encode = partEncoder(contentType)
  if (encode === null) return null
  return (text) => percentEncoded(encode(text), /[^\w.~-]/g)
}

/** @param unsafe matches the bytes to encode. */
export function percentEncoded(bytes: Buffer, unsafe: RegExp): string {
  return bytes
    .toString('latin1')
    .replace(unsafe, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`)
}

/**
 * The text of a body file, in which variables can be replaced. Null if it must be sent as bytes to stay as it is. Throws
 * AppError `bad-input` if it has variables, but is not in the charset that its request declares.
 */
export function textOfBody(bytes: Buffer, name: string, contentType: string): string | null {
  const charset = sentCharset(contentType, bytes.toString('latin1', 0, 200))
  if (charset === null) return isUtf8(bytes) ? bytes.toString('utf8') : null
  const codec = loadCodec(charset)
  const text = codec?.decode(bytes)
  if (text === undefined || text.includes('\0')) return null
  // Some characters have two codes, of which only one is written.
  if (!text.includes('{{')) return codec!.encode(text).equals(bytes) ? text : null
  const place = text.indexOf(UNREADABLE)
  if (place >= 0) throw encodingError(name, charset.label, lineAt(text, place), msg('charset.saveAsDeclared'))
  return text
}

/** Percent-encodes as Java's `URLEncoder` does. */
export function formEncoded(bytes: Buffer): string {
  return percentEncoded(bytes, /[^\w.* -]/g).replaceAll(' ', '+')
}
