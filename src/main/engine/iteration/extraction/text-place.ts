import { encodeHtml } from '../../../content/html/entities.ts'
import { hexPattern } from '../../../../shared/task/secrets/secret-spellings.ts'

/** Finds texts in HTML, scripts, JSON and URLs, where special characters can be encoded in several ways at once. */

interface Place {
  start: number
  end: number
}

/**
 * Returns where a text begins and ends in a body, or null if it is not found. With `last`, finds the last occurrence.
 * Whole words are preferred, so that "Order 1" is not taken from "Order 10".
 */
export function placeOfText(body: string, text: string, last = false): Place | null {
  if (text === '') return null
  let partial: Place | null = null
  for (const place of placesOf(body, text, last)) {
    if (!splitsWord(body, place.start) && !splitsWord(body, place.end)) return place
    partial ??= place
  }
  return partial
}

function splitsWord(body: string, at: number): boolean {
  if (at === 0 || !/^[a-z\d]{2}$/i.test(body.slice(at - 1, at + 1))) return false
  // An escaped character, such as `\u003e` or `%20`, ends with a letter or digit too.
  return !/(?:\\u[\da-f]{4}|(?:\\x|%)[\da-f]{2}|\\[nrt])$/i.test(body.slice(Math.max(0, at - 6), at))
}

/** Yields the literal occurrences of a text first, then the encoded ones. */
function* placesOf(body: string, text: string, backwards: boolean): Generator<Place> {
  let start = backwards ? body.lastIndexOf(text) : body.indexOf(text)
  while (start >= 0) {
    yield { start, end: start + text.length }
    if (backwards && start === 0) break
    start = backwards ? body.lastIndexOf(text, start - text.length) : body.indexOf(text, start + text.length)
  }
  // Skip the regular expression if the body lacks the longest word of the text, as most bodies do.
  const word = (text.match(/[a-z\d]+/gi) ?? []).reduce((one, other) => (other.length > one.length ? other : one), '')
  if (word === text || !body.includes(word)) return
  const matches = body.matchAll(new RegExp(encodedPattern(text), 'g'))
  for (const match of backwards ? [...matches].reverse() : matches)
    yield { start: match.index, end: match.index + match[0].length }
}

/** A regular expression that matches a text as it is, and encoded: `&` can be `&amp;`, `%26`, `\u0026` or `\x26`. */
export function encodedPattern(text: string): string {
  return text.replace(/\s+|[^a-z\d]/giu, (sign) => (/\s/.test(sign) ? SPACE : signPattern(sign)))
}

const SPACE = String.raw`(?:\s|\\+[nrt]|\+|%(?:25)*(?:20|0[AaDd])|&(?:amp;)*(?:nbsp|#32|#160);)+`

function signPattern(sign: string): string {
  const code = sign.codePointAt(0)!
  const units = sign.split('').map((unit) => String.raw`\\+u${hexPattern(unit.charCodeAt(0), 4)}`)
  const name = encodeHtml(sign).replace(/^&|;$/g, '')
  const bytes = [...Buffer.from(sign, 'utf8')].map((byte) => `%(?:25)*${hexPattern(byte, 2)}`)
  return `(?:${[
    // Within a script, a quote can have several backslashes.
    String.raw`\\{0,7}${code < 0x80 ? `\\${sign}` : sign}`,
    String.raw`\\*&(?:amp;)*(?:#0*${code}|#[xX]0*${hexPattern(code, 1)}|${name});`,
    units.join(''),
    bytes.join(''),
    ...(code < 0x100 ? [String.raw`\\+x${hexPattern(code, 2)}`] : []),
  ].join('|')})`
}
