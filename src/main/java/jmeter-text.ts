/**
 * Splits a text into literal parts, variables and calls, by the rules of JMeter: arguments are not trimmed, and every comma
 * outside of a nested `${…}` ends one, even within brackets or quotes.
 */
export type TextPart = string | Reference

export interface Reference {
  name: string
  /** Null for a variable. */
  given: TextPart[][] | null
  /** From `${` to `}`. */
  written: string
  /** JMeter refuses a plan with this call. */
  isMalformed?: boolean
}

const FUNCTION_NAME = /^__[A-Za-z][A-Za-z\d]*$/
const MAX_LEVELS = 20

/** @param isEvaluated it is the argument of `__eval`. */
export function textParts(text: string, isEvaluated = false): TextPart[] {
  const parts = partsOf(text, 0)
  // Otherwise only a text with variables loses its backslashes.
  return isEvaluated || parts.some((part) => typeof part !== 'string') ? parts : [text]
}

function partsOf(text: string, level: number): TextPart[] {
  const parts: TextPart[] = []
  let literal = ''
  const lastBrace = text.lastIndexOf('}')
  for (let at = 0; at < text.length;) {
    if (text[at] === '\\') {
      literal += text.slice(/[$,\\]/.test(text[at + 1] ?? '') ? at + 1 : at, at + 2)
      at += 2
    } else if (at < lastBrace && text.startsWith('${', at)) {
      const reference = referenceAt(text, at, level)
      parts.push(literal, reference)
      literal = ''
      at += reference.written.length
    } else literal += text[at++]
  }
  return [...parts, literal].filter((part) => part !== '')
}

function referenceAt(text: string, start: number, level: number): Reference {
  const written = text.slice(start, text.indexOf('}', start) + 1)
  const bracket = written.indexOf('(')
  const called = written.slice(2, bracket).trimStart()
  if (!FUNCTION_NAME.test(called)) return { name: written.slice(2, -1).replace(/\\(.)/gs, '$1'), given: null, written }
  if (bracket < 0) return { name: called, given: [], written }
  const { texts, end } = argumentsAt(text, start + bracket + 1)
  const closing = /^\) *\}/.exec(text.slice(end))
  if (closing === null || level > MAX_LEVELS)
    return { name: called, given: [], written: text.slice(start), isMalformed: true }
  const given = texts.join() === '' ? [] : texts.map((one) => partsOf(one, level + 1))
  return { name: called, given, written: text.slice(start, end + closing[0].length) }
}

function argumentsAt(text: string, start: number): { texts: string[]; end: number } {
  const texts: string[] = []
  let [from, at, nested, brackets] = [start, start, 0, 0]
  for (; at < text.length; at++) {
    const sign = text[at]
    if (sign === '\\') at++
    else if (text.startsWith('${', at)) nested++
    else if (nested > 0) nested -= Number(sign === '}')
    else if (sign === '(') brackets++
    else if (sign === ')' && brackets-- === 0) break
    else if (sign === ',') {
      texts.push(text.slice(from, at))
      from = at + 1
    }
  }
  return { texts: [...texts, text.slice(from, at)], end: at }
}
