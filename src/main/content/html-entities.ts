import { createRequire } from 'node:module'
import type * as Entities from 'entities'

/** Character references of HTML. Their tables take 20 ms to unpack, so only threads that meet one load them. */

let decoding: Pick<typeof Entities, 'decodeHTMLAttribute'> | undefined
let encoding: Pick<typeof Entities, 'encodeHTML'> | undefined

export function decodeAttribute(text: string): string {
  if (!text.includes('&')) return text
  decoding ??= createRequire(import.meta.url)('entities/decode') as typeof Entities
  return decoding.decodeHTMLAttribute(text)
}

/** Writes all characters that have a name, and all beyond ASCII, as references. */
export function encodeHtml(text: string): string {
  encoding ??= createRequire(import.meta.url)('entities') as typeof Entities
  return encoding.encodeHTML(text)
}
