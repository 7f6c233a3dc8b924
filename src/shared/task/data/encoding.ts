import type { DataEncoding } from '../task.ts'

/** Detects the character encoding of text files and decodes them. */

export const ENCODINGS = [
  'utf-8',
  'utf-16le',
  'utf-16be',
  'windows-1252',
  'windows-1250',
  'windows-1251',
  'gbk',
  'big5',
  'shift_jis',
  'euc-kr',
] as const satisfies readonly DataEncoding[]

/** Byte order marks. */
const MARKS: [bytes: number[], encoding: DataEncoding][] = [
  [[0xef, 0xbb, 0xbf], 'utf-8'],
  [[0xff, 0xfe], 'utf-16le'],
  [[0xfe, 0xff], 'utf-16be'],
]
/** A text counts as Chinese if at least this share of its non-ASCII characters are common Chinese characters. */
const COMMON_CHARACTER_SHARE = 0.5
/** The replacement character, which the decoder inserts for invalid bytes. */
const UNREADABLE = '\ufffd'

/** Length of the byte order mark in bytes; 0 without one. */
export function markLength(bytes: Uint8Array): number {
  return MARKS.find(([mark]) => mark.every((byte, i) => bytes[i] === byte))?.[0].length ?? 0
}

/**
 * Detects the encoding from the first bytes of a text: by its byte order mark, otherwise by trying. A few invalid bytes
 * in a UTF-8 text do not change the result. Null: unknown.
 * @param whole false if the bytes may end within a character.
 */
export function detectEncoding(bytes: Uint8Array, whole: boolean): DataEncoding | null {
  const marked = MARKS.find(([mark]) => mark.every((byte, i) => bytes[i] === byte))
  if (marked !== undefined) return marked[1]
  const isUtf8 = canBe('utf-8', bytes, whole)
  const wide = widthOf(bytes, isUtf8)
  if (wide !== null) return wide
  if (isUtf8) return 'utf-8'
  const { sound, broken } = readAsUtf8(bytes)
  // Pairs of GBK bytes are valid UTF-8 by chance now and then.
  if (sound < broken * 3 && isChinese(bytes) && canBe('gbk', bytes, whole)) return 'gbk'
  if (sound >= broken) return 'utf-8'
  return isWestern(bytes) ? 'windows-1252' : null
}

/** Decodes the text and removes its byte order mark. */
export function decode(bytes: Uint8Array, encoding: DataEncoding): string {
  return new TextDecoder(encoding).decode(bytes)
}

/** Decodes a text file of any supported encoding; falls back to UTF-8 if the encoding is unknown. */
export function decodeText(bytes: Uint8Array): string {
  return decode(bytes, detectEncoding(bytes, true) ?? 'utf-8')
}

/** Positions of the replacement characters in a text. */
export function unreadableIn(text: string): number[] {
  const places: number[] = []
  for (let at = text.indexOf(UNREADABLE); at >= 0; at = text.indexOf(UNREADABLE, at + 1)) places.push(at)
  return places
}

/**
 * Detects UTF-16 without a byte order mark: one byte of each ASCII character is 0, always at the same position in the
 * pair.
 */
function widthOf(bytes: Uint8Array, isUtf8: boolean): DataEncoding | null {
  const zeros = [0, 0] as [number, number]
  const length = Math.min(bytes.length, 4096) & ~1
  for (let i = 0; i < length; i++) if (bytes[i] === 0) zeros[i & 1]!++
  const max = Math.max(...zeros)
  if (length < 4 || max === 0 || max < Math.min(...zeros) * 2 || (isUtf8 && max <= length / 8)) return null
  return zeros[1] === max ? 'utf-16le' : 'utf-16be'
}

function canBe(encoding: DataEncoding, bytes: Uint8Array, whole: boolean): boolean {
  try {
    new TextDecoder(encoding, { fatal: true }).decode(bytes, { stream: !whole })
    return true
  } catch {
    return false
  }
}

/** Counts valid (`sound`) and invalid (`broken`) non-ASCII characters when the bytes are read as UTF-8. */
function readAsUtf8(bytes: Uint8Array): { sound: number; broken: number } {
  const text = decode(bytes, 'utf-8')
  const broken = unreadableIn(text).length
  return { sound: (text.match(/[^\0-\x7f]/g)?.length ?? 0) - broken, broken }
}

/** Looks for the 3,755 most common Chinese characters (level 1 of GB 2312): lead byte B0–D7, trail byte from A1 on. */
function isChinese(bytes: Uint8Array): boolean {
  let characters = 0
  let common = 0
  for (let i = 0; i < bytes.length; i++) {
    if (bytes[i]! < 0x80) continue
    characters++
    const [lead, trail] = [bytes[i]!, bytes[i + 1] ?? 0]
    if (lead >= 0xb0 && lead <= 0xd7 && trail >= 0xa1) common++
    if (trail >= 0x40) i++
  }
  return characters > 0 && common / characters >= COMMON_CHARACTER_SHARE
}

/**
 * In Western languages single accented letters stand among ASCII letters; longer sequences of non-ASCII bytes belong to
 * another alphabet.
 */
function isWestern(bytes: Uint8Array): boolean {
  let beyond = 0
  let inWords = 0
  for (let i = 0; i < bytes.length; i++) {
    if (bytes[i]! < 0x80) continue
    const from = i
    while (i < bytes.length && bytes[i]! >= 0x80) i++
    beyond += i - from
    if (i - from > 2) inWords += i - from
  }
  return inWords * 2 <= beyond
}
