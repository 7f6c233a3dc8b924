import { encodingOf, markLength, roughText, type Encoding } from '../../shared/text-encoding.ts'
import { loadCodec } from '../content/encode-text.ts'

const BOM = '\uFEFF'

/** Encodes a text like the file that it replaces: with its byte order mark, the encoding of that, and its line ends. */
export function encodedLike(former: Buffer | null, text: string): Buffer {
  if (former === null) return Buffer.from(text)
  const lines = roughText(former).includes('\r\n') && !text.includes('\r') ? text.replaceAll('\n', '\r\n') : text
  const marked = markLength(former) > 0 && !lines.startsWith(BOM) ? BOM + lines : lines
  const encoding = encodingOf(former)
  if (encoding === 'utf-8') return Buffer.from(marked)
  const bytes = Buffer.from(marked, 'utf16le')
  return encoding === 'utf-16le' ? bytes : bytes.swap16()
}

/** Like {@link encodedLike}, for a file whose task may state its encoding. Null if that lacks a character of the text. */
export function encodedRows(former: Buffer | null, text: string, stated: Encoding | undefined): Buffer | null {
  if (stated === undefined || stated === 'utf-8' || (former !== null && markLength(former) > 0))
    return encodedLike(former, text)
  const hasCr = former !== null && roughText(former, stated).includes('\r\n') && !text.includes('\r')
  const lines = hasCr ? text.replaceAll('\n', '\r\n') : text
  const bytes = loadCodec({ label: stated, encoding: stated })?.encode(lines)
  return bytes !== undefined && roughText(bytes, stated) === lines ? bytes : null
}
