import { charsetNamed as knownCharset, isUtf16 } from '../../../shared/task/request/charset.ts'
import type { DataEncoding } from '../../../shared/task/task.ts'
import { loadCodec } from '../../content/encode-text.ts'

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
  /** The Content-Type of the request names it, so the engine writes variables in it too. */
  isDeclared: boolean
}

/** Null for UTF-8, which is also the default. @param declared the encoding that the body declares. */
export function charsetNamed(name: string, declared?: string): Charset | null {
  const known = knownCharset(name || 'utf-8')
  if (known?.encoding === 'utf-8') return null
  const codec = known === null || isUtf16(known) ? null : loadCodec(known)
  return {
    name,
    encode: codec && ((text) => codec.encode(text)),
    isDeclared: codec !== null && known?.encoding === declared,
  }
}
