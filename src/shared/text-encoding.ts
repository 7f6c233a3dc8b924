import { inputError, problem, type AppError, type Problem } from './errors.ts'
import { msg } from './messages/en/common.ts'
import type { Text } from './messages/message.ts'

/** Turns the bytes of a file into text. A byte order mark counts first, then a stated encoding, then UTF-8. */

/** Named as in the WHATWG Encoding Standard. `row-scanner.ts` must be able to find the rows in each. */
export const ENCODINGS = [
  'utf-8',
  'utf-16le',
  'utf-16be',
  'windows-1252',
  'windows-1250',
  'windows-1251',
  'windows-1253',
  'windows-1254',
  'windows-1255',
  'windows-1256',
  'windows-1257',
  'windows-1258',
  'windows-874',
  'iso-8859-2',
  'iso-8859-15',
  'gbk',
  'big5',
  'shift_jis',
  'euc-jp',
  'euc-kr',
] as const
export type Encoding = (typeof ENCODINGS)[number]

export interface Decoding {
  encoding?: Encoding | undefined
  /** These are the first bytes of a file, which may end within a character. */
  isStart?: boolean
  /** What to do about bytes that do not fit. Default: to save the file as UTF-8. */
  hint?: Text
}

const MARKS: [bytes: number[], encoding: Encoding][] = [
  [[0xef, 0xbb, 0xbf], 'utf-8'],
  [[0xff, 0xfe], 'utf-16le'],
  [[0xfe, 0xff], 'utf-16be'],
]
/** Stands for bytes that do not fit in the result of {@link roughText}. */
export const UNREADABLE = '\ufffd'

/** Length of the byte order mark in bytes; 0 without one. */
export function markLength(bytes: Uint8Array): number {
  return markOf(bytes)?.[0].length ?? 0
}

export function encodingOf(bytes: Uint8Array, stated?: Encoding): Encoding {
  return markOf(bytes)?.[1] ?? stated ?? 'utf-8'
}

function markOf(bytes: Uint8Array): (typeof MARKS)[number] | undefined {
  return MARKS.find(([mark]) => mark.every((byte, i) => bytes[i] === byte))
}

/**
 * Returns the text without its byte order mark. Throws AppError `bad-input` if the bytes do not fit the encoding.
 * @param name of the file, for that error.
 */
export function decodeText(
  bytes: Uint8Array,
  name: string,
  { isStart = false, hint, ...stated }: Decoding = {},
): string {
  const encoding = encodingOf(bytes, stated.encoding)
  try {
    return strictDecoder(bytes, encoding).decode(bytes, { stream: isStart })
  } catch {
    const text = roughText(bytes, encoding)
    throw encodingError(name, encoding, lineAt(text, placeOfMisfit(text)), hint)
  }
}

/** Like {@link decodeText}, for a file that arrives in pieces. A call without a piece ends it. */
export function streamDecoder(name: string): (piece?: Uint8Array) => string {
  let encoding: Encoding | undefined
  let decoder: TextDecoder | undefined
  return (piece) => {
    try {
      if (piece === undefined) return decoder?.decode() ?? ''
      decoder ??= strictDecoder(piece, (encoding = encodingOf(piece)))
      return decoder.decode(piece, { stream: true })
    } catch {
      throw encodingError(name, encoding!, null)
    }
  }
}

function strictDecoder(start: Uint8Array, encoding: Encoding): TextDecoder {
  // Without this check, ASCII that is saved as UTF-16 without a byte order mark would pass as UTF-8.
  if (!encoding.startsWith('utf-16') && start.subarray(0, 2).includes(0)) throw new TypeError('Text begins with NUL.')
  return fatalDecoder(encoding)
}

/** A decoder that throws for bytes that do not fit. */
export function fatalDecoder(encoding: Encoding): TextDecoder {
  return new (encoding in MISREAD ? CheckedDecoder : TextDecoder)(encoding, { fatal: true })
}

/**
 * What Node makes of characters that it lacks, without an error: control characters for the syllables that Windows adds
 * to EUC-KR, such as 똠, and private ones for those of Hong Kong in Big5.
 */
const MISREAD: Record<string, RegExp> = { 'euc-kr': /[\x80-\x9f]/g, big5: /[\ue000-\uf8ff]/g }

class CheckedDecoder extends TextDecoder {
  override decode(...given: Parameters<TextDecoder['decode']>): string {
    const text = super.decode(...given)
    if (text.search(MISREAD[this.encoding]!) >= 0) throw new TypeError('The text has a character that Node lacks.')
    return text
  }
}

/** Like {@link decodeText}, but never throws. It is for finding ASCII in a file: its other text is never sent or saved. */
export function roughText(bytes: Uint8Array, stated?: Encoding): string {
  const encoding = encodingOf(bytes, stated)
  const text = new TextDecoder(encoding).decode(bytes)
  return encoding in MISREAD ? text.replace(MISREAD[encoding]!, UNREADABLE) : text
}

/** Where {@link roughText} has met the first bytes that do not fit, at or after `from`. */
export function placeOfMisfit(text: string, from = 0): number {
  return Math.max(from, text.indexOf(UNREADABLE, from))
}

/** Reads a file that the user has chosen in a screen. Throws like {@link decodeText}. */
export async function chosenText(file: File): Promise<string> {
  return decodeText(await file.bytes(), file.name)
}

/** @param line of the first bytes that do not fit; null if it is unknown. */
export function encodingError(
  name: string,
  encoding: string,
  line: number | null,
  hint: Text = msg('file.saveAsUtf8'),
): AppError {
  const place = line === null ? name : msg('file.atLine', { name, line: line.toLocaleString('en') })
  return inputError([problem('', msg('file.otherEncoding', { place, encoding: encoding.toUpperCase() }), hint)])
}

/** Whether bytes are UTF-8 with more than ASCII, although a code page is stated. Text in a code page hardly ever is. */
export function isMisstated(bytes: Uint8Array, stated: Encoding | undefined): boolean {
  if (encodingOf(bytes, stated).startsWith('utf-')) return false
  try {
    return fatalDecoder('utf-8').decode(bytes).length < bytes.length
  } catch {
    return false
  }
}

export function statedEncodingProblem(path: string, name: string, stated: Encoding): Problem {
  return problem(path, msg('file.isUtf8', { name, encoding: stated }), msg('file.removeEncoding'))
}

/** Whether the file could be read in another encoding. */
export function isEncodingProblem({ messages }: Pick<Problem, 'messages'>): boolean {
  return ['file.otherEncoding', 'file.isUtf8'].includes(messages?.message?.key ?? '')
}

/** Line number of a position in a text, from 1. */
export function lineAt(text: string, place: number): number {
  return (text.slice(0, place).match(/\r\n?|\n/g)?.length ?? 0) + 1
}
