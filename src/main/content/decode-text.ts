import { isAscii, isUtf8 } from 'node:buffer'
import { charsetNamed, charsetOfType, charsetOfXml, isUtf16, type Charset } from '../../shared/task/request/charset.ts'

/** A declaration is looked for in this many bytes. */
const START_BYTES = 4096
const META = /<meta\s[^>]*?charset\s*=\s*["']?([\w.:-]+)/i

/** The results of {@link utf8Converter}, which still have the declaration of their former charset. */
const converted = new WeakSet<Buffer>()

/**
 * Returns a function that converts bodies of this Content-Type to UTF-8. As in browsers, a byte order mark counts
 * first, then the header, then the XML declaration or a meta tag. Most bodies are returned as they are.
 */
export function utf8Converter(contentType: string): (body: Buffer) => Buffer {
  const ofType = charsetOfType(contentType)
  const isText = ofType !== null || /^$|text|xml|json|script/i.test(contentType)
  if (!isText) return (body) => body
  const mayDeclare = !/json/i.test(contentType)
  return (body) => {
    const charset = charsetOfMark(body) ?? ofType ?? (mayDeclare ? charsetInside(body) : null)
    if (charset === null || readsAsUtf8(body, charset) || converted.has(body)) return body
    // Streaming leaves out a character that the limit of the body has cut in half.
    const text = Buffer.from(new TextDecoder(decoderFor(body, charset)).decode(body, { stream: true }))
    converted.add(text)
    return text
  }
}

function charsetOfMark(body: Buffer): Charset | null {
  if (body[0] === 0xff && body[1] === 0xfe) return charsetNamed('utf-16le')
  if (body[0] === 0xfe && body[1] === 0xff) return charsetNamed('utf-16be')
  return body[0] === 0xef && body[1] === 0xbb && body[2] === 0xbf ? charsetNamed('utf-8') : null
}

function charsetInside(body: Buffer): Charset | null {
  // ISO-2022-JP consists of ASCII bytes and escape sequences.
  if (isAscii(body) && !body.includes(0x1b)) return null
  const start = body.toString('latin1', 0, START_BYTES)
  if (!/^\s*</.test(start)) return null
  const tags = start.replace(/<!--[^]*?(?:-->|$)|<!\[CDATA\[[^]*?(?:\]\]>|$)/g, '')
  const charset = charsetOfXml(start) ?? charsetNamed(META.exec(tags)?.[1])
  return charset === null || isUtf16(charset) ? null : charset
}

function readsAsUtf8(body: Buffer, charset: Charset): boolean {
  if (charset.encoding === 'utf-8') return charsetOfMark(body) === null
  // Servers add ISO-8859-1 as a default, also to UTF-8. Real Western text is practically never valid UTF-8.
  if (charset.encoding === 'windows-1252') return isUtf8(body)
  return !isUtf16(charset) && charset.encoding !== 'iso-2022-jp' && isAscii(body)
}

function decoderFor(body: Buffer, { label, encoding }: Charset): string {
  if (label === 'utf-16' && body[0] === 0) return 'utf-16be'
  return encoding === 'gbk' ? 'gb18030' : encoding
}
