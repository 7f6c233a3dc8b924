import type { DataEncoding } from '../../../shared/task/task.ts'

/** The character sets that a plan can name, for its data files and for the content of its requests. */

const ENCODINGS: Readonly<Record<string, DataEncoding>> = {
  'utf-8': 'utf-8',
  utf8: 'utf-8',
  'utf-16': 'utf-16le',
  'iso-8859-1': 'windows-1252',
  cp1250: 'windows-1250',
  cp1251: 'windows-1251',
  cp1252: 'windows-1252',
  ms932: 'shift_jis',
  'windows-31j': 'shift_jis',
  'windows-1252': 'windows-1252',
  'windows-1250': 'windows-1250',
  'windows-1251': 'windows-1251',
  gbk: 'gbk',
  gb2312: 'gbk',
  big5: 'big5',
  shift_jis: 'shift_jis',
  'euc-kr': 'euc-kr',
}

/** Looks up a Java charset name. Returns undefined if it is unknown. */
export function encodingNamed(name: string): DataEncoding | undefined {
  const key = name.trim().toLowerCase()
  return Object.hasOwn(ENCODINGS, key) ? ENCODINGS[key] : undefined
}

/** The *Content encoding* of a sampler, if it is not UTF-8. */
export interface Charset {
  /** As the plan writes it. */
  name: string
  /** Null if texts cannot be converted to it. */
  encode: ((text: string) => Buffer) | null
}

const QUESTION_MARK = [0x3f]
const tables = new Map<DataEncoding, Map<string, number[]>>()

/** Null for UTF-8, which is also the default. */
export function charsetNamed(name: string): Charset | null {
  const encoding = name === '' ? 'utf-8' : encodingNamed(name)
  if (encoding === 'utf-8') return null
  if (encoding === undefined || encoding.startsWith('utf')) return { name, encode: null }
  // As in Java, characters that the set does not have become question marks.
  const bytesOf = (character: string): number[] =>
    character < '\x80' ? [character.charCodeAt(0)] : (tableOf(encoding).get(character) ?? QUESTION_MARK)
  return { name, encode: (text) => Buffer.from(Array.from(text, bytesOf).flat()) }
}

/** Maps characters to their bytes. Node has no encoder for these sets, so the table is built by decoding all sequences. */
function tableOf(encoding: DataEncoding): Map<string, number[]> {
  const known = tables.get(encoding)
  if (known !== undefined) return known
  const table = new Map<string, number[]>()
  const decoder = new TextDecoder(encoding)
  const add = (...bytes: number[]): boolean => {
    const character = decoder.decode(Uint8Array.from(bytes))
    const isOne = character.length === 1 && character !== '\ufffd'
    if (isOne && !table.has(character)) table.set(character, bytes)
    return isOne
  }
  for (let first = 0x80; first <= 0xff; first++)
    if (!add(first)) for (let second = 0x40; second <= 0xfe; second++) add(first, second)
  tables.set(encoding, table)
  return table
}
