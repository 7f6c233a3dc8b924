import { LimitError, tooDeep, tooLarge, type InputLimits } from './input-limits.ts'

/** Looks at a JSON text without building its values, which take up to a hundred times its memory. */

const QUOTE = 0x22
const HASH = 0x23
const APOSTROPHE = 0x27
const BACKSLASH = 0x5c
/** With this bit set, a square bracket has the code of the curly one. */
const CURLY = 0x20
const OPENING = 0x7b
const CLOSING = 0x7d

/**
 * `JSON.parse` for a text from outside. Throws its `SyntaxError`, or a {@link LimitError}.
 * @param path the place that a refusal names.
 */
export function parseJson(text: string, limits: InputLimits, path = ''): unknown {
  requireJsonWithin(text, limits, path)
  return JSON.parse(text)
}

/** Throws a {@link LimitError} at the first bracket that is too much. The syntax is left to the parser. */
export function requireJsonWithin(text: string, limits: InputLimits, path = ''): void {
  let depth = 0
  let collections = 0
  for (let at = nextBracket(text, 0); at >= 0; at = nextBracket(text, at + 1)) {
    if (!opensAt(text, at)) depth--
    else if (++depth > limits.depth) throw new LimitError(tooDeep(limits, path))
    else if (++collections > limits.collections) throw new LimitError(tooLarge(limits, path))
  }
}

/** The fields of a JSON object, with `0` in place of each object and list. Null if these fields are not JSON. */
export function topOfJson(text: string): Record<string, unknown> | null {
  let top = ''
  let depth = 0
  let from = 0
  for (let at = nextBracket(text, 0); at >= 0; at = nextBracket(text, at + 1)) {
    if (!opensAt(text, at)) {
      if (--depth === 1) from = at + 1
    } else if (++depth === 2) top += `${text.slice(from, at)}0`
  }
  try {
    return depth === 0 && /^\s*\{/.test(text) ? (JSON.parse(top + text.slice(from)) as Record<string, unknown>) : null
  } catch {
    return null
  }
}

function opensAt(text: string, at: number): boolean {
  return (text.charCodeAt(at) | CURLY) === OPENING
}

/** Skips strings. −1 at the end, and at the quotes and comments of YAML, in which brackets mean nothing. */
function nextBracket(text: string, from: number): number {
  for (let at = from; at < text.length; at++) {
    const code = text.charCodeAt(at)
    if (code === QUOTE) at = endOfString(text, at)
    else if ((code | CURLY) === OPENING || (code | CURLY) === CLOSING) return at
    else if (code === APOSTROPHE || code === HASH) break
  }
  return -1
}

/** The position of the closing quote, or the length of the text. */
function endOfString(text: string, start: number): number {
  for (let at = text.indexOf('"', start + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let before = at - 1
    while (text.charCodeAt(before) === BACKSLASH) before--
    if ((at - before) % 2 === 1) return at
  }
  return text.length
}
