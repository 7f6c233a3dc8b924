import type { RequestSpec } from '../task.ts'
import { writtenHeaderName } from './header-name.ts'
import { ENCODINGS, type Encoding } from '../../text-encoding.ts'

/** Finds the character set that a body declares. */

export interface Charset {
  /** As it is declared, in lower case. */
  label: string
  /** Its name in the Encoding Standard, which reads `iso-8859-1` as `windows-1252`, for example. */
  encoding: string
}

const UTF8: Charset = { label: 'utf-8', encoding: 'utf-8' }
/** Names in Java and Windows that the Encoding Standard lacks. */
const ALIASES = new Map(
  Object.entries({ cp932: 'shift_jis', cp936: 'gbk', cp949: 'euc-kr', cp950: 'big5', cp874: 'windows-874' }),
)

/** Java also writes `MS1252` for `cp1252`, and `ISO8859_1` or `EUC_KR` for the names with a hyphen. */
function standardLabel(label: string): string {
  const spelled = label.replace(/^ms(?=\d)/, 'cp').replace(/^(iso8859|euc)_/, '$1-')
  return ALIASES.get(spelled) ?? spelled
}

/** Null if the name is unknown. */
export function charsetNamed(name: string | undefined): Charset | null {
  if (name === undefined) return null
  const label = name.toLowerCase()
  try {
    return label === 'utf-8' ? UTF8 : { label, encoding: new TextDecoder(standardLabel(label)).encoding }
  } catch {
    return null
  }
}

/** The encoding for a file, by any of its names. Undefined if it is not one of {@link ENCODINGS}. */
export function encodingNamed(name: string): Encoding | undefined {
  const encoding = charsetNamed(name.trim())?.encoding
  // The Encoding Standard reads both with one decoder.
  return ENCODINGS.find((one) => one === (encoding === 'gb18030' ? 'gbk' : encoding))
}

export function isUtf16({ encoding }: Charset): boolean {
  return encoding.startsWith('utf-16')
}

/** As it is written, even if it is unknown. */
export function charsetNameIn(contentType: string): string | undefined {
  return /;\s*charset\s*=\s*["']?([\w.:-]+)/i.exec(contentType)?.[1]
}

export function charsetOfType(contentType: string): Charset | null {
  return charsetNamed(charsetNameIn(contentType))
}

/** The charset of an XML declaration. One that could be read as ASCII is not in UTF-16, whatever it says. */
export function charsetOfXml(start: string): Charset | null {
  const charset = charsetNamed(/^\s*<\?xml\s[^>]*?encoding\s*=\s*["']([\w.:-]+)/.exec(start)?.[1])
  return charset !== null && isUtf16(charset) ? UTF8 : charset
}

/** The charset in which a text is sent; null for UTF-8. The parts of a multipart body declare their own. */
export function sentCharset(contentType: string, text = ''): Charset | null {
  const charset = /^multipart\//i.test(contentType) ? null : (charsetOfType(contentType) ?? charsetOfXml(text))
  return charset?.encoding === 'utf-8' ? null : charset
}

/** Empty if the request has none. */
export function contentTypeOf(headers: RequestSpec['headers']): string {
  return String(headers[writtenHeaderName(headers, 'content-type') ?? ''] ?? '')
}
