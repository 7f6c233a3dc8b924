import { tokenizer, tokTypes, type Comment, type Token as AcornToken } from 'acorn'
import type { Token } from '../fields/json-text.ts'

/**
 * Splits a script into tokens for syntax highlighting. After a syntax error, such as an unfinished string, it continues
 * on the next line.
 */
export function colourScript(text: string): Token[] {
  const tokens: Token[] = []
  let at = 0
  const add = (start: number, end: number, kind: Token['kind']): void => {
    if (start > at) tokens.push({ text: text.slice(at, start), kind: 'plain' })
    if (end > start) tokens.push({ text: text.slice(start, end), kind })
    at = Math.max(at, start, end)
  }
  while (at < text.length) {
    const from = at
    try {
      readTokens(text.slice(from), (start, end, kind) => add(from + start, from + end, kind))
      break
    } catch {
      const newline = text.indexOf('\n', at)
      const next = newline === -1 ? text.length : newline + 1
      add(next, next, 'plain')
    }
  }
  add(text.length, text.length, 'plain')
  return tokens
}

/** Calls `add` for each token that has a colour. Throws at a syntax error. */
function readTokens(text: string, add: (start: number, end: number, kind: Token['kind']) => void): void {
  const comments: Comment[] = []
  const read = tokenizer(text, {
    ecmaVersion: 'latest',
    sourceType: 'module',
    allowHashBang: true,
    onComment: comments,
  })
  const addComments = (): void => comments.splice(0).forEach(({ start, end }) => add(start, end, 'comment'))
  for (;;) {
    const token = read.getToken()
    addComments()
    if (token.type === tokTypes.eof) return
    const kind = kindOf(token)
    if (kind !== 'plain') add(token.start, token.end, kind)
  }
}

/** Contextual keywords, which acorn reports as plain names. */
const WORDS = new Set(['async', 'await', 'from', 'let', 'of', 'static', 'yield'])
const STRINGS = new Set([
  tokTypes.string,
  tokTypes.template,
  tokTypes.invalidTemplate,
  tokTypes.backQuote,
  tokTypes.regexp,
])

function kindOf({ type, value }: AcornToken & { value?: unknown }): Token['kind'] {
  if (STRINGS.has(type)) return 'string'
  if (type === tokTypes.num) return 'number'
  if (type.keyword !== undefined || (type === tokTypes.name && WORDS.has(String(value)))) return 'keyword'
  return type === tokTypes.name && value === '__ENV' ? 'variable' : 'plain'
}
