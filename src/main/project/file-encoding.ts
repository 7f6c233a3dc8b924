import { isUtf8 } from 'node:buffer'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/project.ts'
import { decodeText, detectEncoding } from '../../shared/task/data/encoding.ts'
import { loadCodec } from '../content/encode-text.ts'

const BOM = '\uFEFF'

/**
 * Encodes a text like the file that it replaces: with its encoding, byte order mark and line ends. UTF-8 is used if the
 * text could not be read again otherwise. Throws AppError `bad-input` if characters of the file would be lost.
 */
export function encodedLike(former: Buffer | null, text: string): Buffer {
  if (former === null) return Buffer.from(text)
  const encoding = detectEncoding(former, true) ?? 'utf-8'
  if (encoding === 'utf-8' && !isUtf8(former) && text.includes('\uFFFD'))
    throw new AppError('bad-input', msg('project.encodingUnknown'))
  const old = new TextDecoder(encoding, { ignoreBOM: true }).decode(former)
  const lines = old.includes('\r\n') && !text.includes('\r') ? text.replaceAll('\n', '\r\n') : text
  const marked = old.startsWith(BOM) && !lines.startsWith(BOM) ? BOM + lines : lines
  const bytes = encoding === 'utf-8' ? undefined : loadCodec({ label: encoding, encoding })?.encode(marked)
  return bytes !== undefined && decodeText(bytes) === lines ? bytes : Buffer.from(marked)
}
