import type { Syntax } from '../../../shared/task/expressions/expression-text.ts'

/** Joins the literals of a text with the values between them, so that no value can change the expression. */
export type Join = (values: readonly string[]) => string

type Escape = (value: string) => string

const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/

/** @param literals the texts around the values: one more than there are values. */
export function joinerOf(literals: readonly string[], syntax: Syntax): Join {
  if (syntax === 'xpath') return (values) => xpathWith(literals, values)
  const escapes = literals.slice(1).map((_, i) => ESCAPES[syntax](literals.slice(0, i + 1).join('0')))
  return (values) => values.reduce((text, value, i) => text + escapes[i]!(value) + literals[i + 1]!, literals[0]!)
}

/** Each returns how to escape a value, given the text before it. */
const ESCAPES: Record<Exclude<Syntax, 'xpath'>, (before: string) => Escape> = {
  text: () => (value) => value,
  pattern: inPattern,
  jsonpath: inJsonPath,
  // Escapes by code point are valid in names and in strings (CSS Syntax 3, §4.3.7).
  css: (before) => (value) =>
    /:nth-[\w-]+\([^()]*$/.test(before) && NUMBER.test(value)
      ? value
      : value.replace(/[^a-zA-Z\u0080-\uffff]/g, (character) => `\\${character.charCodeAt(0).toString(16)} `),
}

/** A value matches only itself, and a quantifier after it applies to all of it. */
function inPattern(before: string): Escape {
  const escape: Escape = (value) => value.replace(/[\\^$.*+?()[\]{}|-]/g, '\\$&')
  const open = before.replace(/\\Q[^]*?\\E|\\[^Q]|\[\^?\]?(?:\\[^]|[^\]\\])*\]/g, '')
  if (open.includes('\\Q')) return (value) => `\\E${escape(value)}\\Q`
  return open.includes('[') || /\{[\d,]*$/.test(open) ? escape : (value) => `(?:${escape(value)})`
}

/** In quotes a value is a part of the string. Without them it is a number, a boolean, or else a string of its own. */
function inJsonPath(before: string): Escape {
  const quote = /["']/.exec(before.replace(/^(?:[^"']|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')*/, ''))?.[0]
  if (quote === undefined)
    return (value) => (NUMBER.test(value) || value === 'true' || value === 'false' ? value : JSON.stringify(value))
  const escape: Escape = (value) => JSON.stringify(value).slice(1, -1)
  return quote === '"' ? escape : (value) => escape(value).replaceAll('\\"', '"').replaceAll("'", "\\'")
}

/** Strings of XPath 1.0 have no escapes, so each string that contains a value is written anew. */
function xpathWith(literals: readonly string[], values: readonly string[]): string {
  let next = 0
  return literals.join('\0').replace(/"[^"]*"|'[^']*'|\0/g, (token) => {
    const filled = token.replaceAll('\0', () => values[next++] ?? '')
    if (token === '\0') return NUMBER.test(filled) ? filled : xpathString(filled)
    return xpathString(filled.slice(1, -1))
  })
}

function xpathString(text: string): string {
  return text.includes('"') ? `concat("${text.replaceAll('"', `", '"', "`)}")` : `"${text}"`
}
