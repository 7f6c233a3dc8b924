import { encodingOf, markLength, roughText } from '../../shared/text-encoding.ts'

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
