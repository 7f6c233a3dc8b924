import { createRequire } from 'node:module'
import type * as Entities from 'entities'

/**
 * Character references of HTML. Their tables take 20 ms to unpack, so only threads that need them load them. They do so
 * before the run, in which it would hold up the responses of all users.
 */

let decoding: Pick<typeof Entities, 'decodeHTMLAttribute'> | undefined
let encoding: Pick<typeof Entities, 'encodeHTML'> | undefined

export function loadDecoding(): NonNullable<typeof decoding> {
  return (decoding ??= createRequire(import.meta.url)('entities/decode') as typeof Entities)
}

export function loadEncoding(): NonNullable<typeof encoding> {
  return (encoding ??= createRequire(import.meta.url)('entities') as typeof Entities)
}

export function decodeAttribute(text: string): string {
  return text.includes('&') ? loadDecoding().decodeHTMLAttribute(text) : text
}

/** Writes all characters that have a name, and all beyond ASCII, as references. */
export function encodeHtml(text: string): string {
  return loadEncoding().encodeHTML(text)
}
