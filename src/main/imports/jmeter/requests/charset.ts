import { charsetNamed as knownCharset, isUtf16 } from '../../../../shared/task/request/charset.ts'
import { loadCodec } from '../../../content/encode-text.ts'

/** The character sets that a plan can name for the content of its requests. */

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
