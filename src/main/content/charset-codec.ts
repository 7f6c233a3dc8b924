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
  // Like a browser, the library takes ASCII and ISO-8859-1 for the code page of Windows. Servers do not.
  const lastAdded =
    !encoding.startsWith('windows-') || /125\d|874/.test(label) ? 0 : /ascii|x3\.4/.test(label) ? 0xff : 0x9f
  const encode = (text: string): Buffer => {
    const bytes = Buffer.from(iconv.encode(text, name))
    if (lastAdded > 0)
      for (let i = 0; i < bytes.length; i++) if (bytes[i]! >= 0x80 && bytes[i]! <= lastAdded) bytes[i] = 0x3f
    return bytes
  }
  return { encode, decode: (bytes) => iconv.decode(bytes, name) }
}
