import iconv from 'iconv-lite'
import type { Charset } from '../../shared/task/request/charset.ts'

export interface Codec {
  /** Characters that the charset lacks become question marks. */
  encode(text: string): Buffer
  decode(bytes: Buffer): string
}

/** Null if the library cannot write this charset. Node itself can only read most charsets. */
export function codecOf({ label, encoding }: Charset): Codec | null {
  const name = [label, encoding].find((one) => iconv.encodingExists(one))
  if (name === undefined) return null
  return { encode: (text) => Buffer.from(iconv.encode(text, name)), decode: (bytes) => iconv.decode(bytes, name) }
}
