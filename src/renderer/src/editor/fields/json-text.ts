import { formatJsonPath } from '../../../../shared/task/expressions/json-path.ts'

/** A syntax error in a JSON text. */
export interface JsonFault {
  /** Line number, from 1. */
  line: number
  /** `comma`: a trailing comma before a closing bracket, which can be removed. */
  kind: 'comma' | 'syntax'
  /** Offset in the text. */
  at: number
}

/** A variable can stand for a whole JSON value or for part of a string. */
const VARIABLES = /\{\{[^{}]*\}\}/g

/** Returns null for valid JSON and for an empty text. */
export function jsonFault(text: string): JsonFault | null {
  if (text.trim() === '') return null
  try {
    JSON.parse(text.replace(VARIABLES, (variable) => '0'.padEnd(variable.length)))
    return null
  } catch (error) {
    return locate(text, error instanceof Error ? error.message : '')
  }
}

/** Removes the comma that {@link jsonFault} found. */
export function withoutComma(text: string, fault: JsonFault): string {
  return text.slice(0, fault.at) + text.slice(fault.at + 1)
}

export function looksLikeJson(text: string): boolean {
  return /^\s*[[{"]/.test(text)
}

function locate(text: string, message: string): JsonFault {
  const at = Math.min(Number(/position (\d+)/.exec(message)?.[1] ?? text.length), text.length)
  const comma = /,(\s*)$/.exec(text.slice(0, at))
  const trailing = comma !== null && /[\]}]/.test(text.charAt(at))
  const offset = trailing ? at - (comma[1]?.length ?? 0) - 1 : at
  return { line: text.slice(0, offset).split('\n').length, kind: trailing ? 'comma' : 'syntax', at: offset }
}

export interface Token {
  text: string
  kind: 'key' | 'string' | 'number' | 'keyword' | 'comment' | 'variable' | 'plain'
}

const CHARACTERS = String.raw`(?:[^"\\\n]|\\.)*`
/** Quotes within a variable do not end the string around it. */
const WITH_VARIABLES = String.raw`(?:\{\{[^{}]*\}\}|(?!\{\{[^{}]*\}\})[^"\\\n]|\\.)*`
const PLAIN_TOKENS = tokensWith(CHARACTERS)
const TOKENS = tokensWith(WITH_VARIABLES)
const VALUES = new RegExp(String.raw`"${WITH_VARIABLES}"|\{\{[^{}]*\}\}|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?`, 'g')

/** @param characters pattern of the text between the quotes of a string. */
function tokensWith(characters: string): RegExp {
  const others = String.raw`\{\{[^{}]*\}\}|-?\b\d+(?:\.\d+)?(?:[eE][+-]?\d+)?\b|\b(?:true|false|null)\b`
  return new RegExp(String.raw`("${characters}"?)(\s*:)?|${others}`, 'g')
}

/**
 * Splits JSON into tokens for syntax highlighting. Joining the tokens gives the original text.
 * @param variables if false, `{{…}}` is treated as plain text.
 */
export function jsonTokens(text: string, variables = true): Token[] {
  return pieces(text, variables ? TOKENS : PLAIN_TOKENS, ([all, string, colon]) => {
    if (string === undefined) return [{ text: all, kind: all.startsWith('{{') ? 'variable' : 'number' }]
    const kind = colon === undefined ? 'string' : 'key'
    return [
      ...(variables ? variableTokens(string, kind) : [{ text: string, kind } as const]),
      ...(colon === undefined ? [] : [{ text: colon, kind: 'plain' as const }]),
    ]
  })
}

/** Splits a text into its variables and the text between them. */
export function variableTokens(text: string, kind: Token['kind'] = 'plain'): Token[] {
  return pieces(text, VARIABLES, ([all]) => [{ text: all, kind: 'variable' }], kind)
}

/** Splits a text that may be JSON or anything else. */
export function textTokens(text: string): Token[] {
  return looksLikeJson(text) ? jsonTokens(text) : variableTokens(text)
}

/** Indents valid JSON by two spaces. Numbers and variables stay as written. */
export function formatJson(text: string): string {
  const originals: string[] = []
  const bare = text.replace(VALUES, (part) =>
    part.startsWith('"') && !part.includes('{{') ? part : `"\\u0000${String(originals.push(part) - 1)}\\u0000"`,
  )
  return JSON.stringify(JSON.parse(bare), null, 2).replace(
    /"\\u0000(\d+)\\u0000"/g,
    (_, index) => originals[Number(index)] ?? '',
  )
}

function pieces(
  text: string,
  pattern: RegExp,
  tokensOf: (match: RegExpExecArray) => Token[],
  between: Token['kind'] = 'plain',
): Token[] {
  const tokens: Token[] = []
  let end = 0
  for (const match of text.matchAll(pattern)) {
    if (match.index > end) tokens.push({ text: text.slice(end, match.index), kind: between })
    tokens.push(...tokensOf(match))
    end = match.index + match[0].length
  }
  return end < text.length ? [...tokens, { text: text.slice(end), kind: between }] : tokens
}

/** A piece of a JSON text. A value also has its path. */
export interface Piece extends Token {
  path?: string
}

interface Level {
  /** The current key or index. Null in an object before its first key. */
  at: string | number | null
  list: boolean
}

/** Splits valid JSON into tokens, each value with its path. Numbers stay as written, so no digits are lost. */
export function jsonPieces(text: string): Piece[] {
  const levels: Level[] = []
  return jsonTokens(text, false).flatMap((token): Piece[] => {
    if (token.kind === 'key') {
      const level = levels.at(-1)
      if (level !== undefined) level.at = JSON.parse(token.text) as string
      return [token]
    }
    if (token.kind !== 'plain') return [{ ...token, path: formatJsonPath({ steps: levels.map(({ at }) => at) }) }]
    for (const sign of token.text) follow(levels, sign)
    return [token]
  })
}

function follow(levels: Level[], sign: string): void {
  if (sign === '{' || sign === '[') levels.push({ at: sign === '[' ? 0 : null, list: sign === '[' })
  if (sign === '}' || sign === ']') levels.pop()
  const level = levels.at(-1)
  if (sign === ',' && level?.list === true) level.at = Number(level.at) + 1
}
