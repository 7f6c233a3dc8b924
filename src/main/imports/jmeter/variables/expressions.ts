/**
 * Splits a text of JMeter into its parts: text, variables `${name}` and calls `${__name(first,second)}`.
 */
export type Piece = string | { variable: string } | { call: string; given: string[]; written: string }

/** Longer variables and calls stay text, so that no text takes quadratic time. */
const MAX_CHARACTERS = 10_000

export function expressionPieces(text: string): Piece[] {
  const pieces: Piece[] = []
  let literal = ''
  let at = 0
  while (at < text.length) {
    const start = text.indexOf('${', at)
    if (start === -1) break
    const end = isEscaped(text, start) ? null : endOf(text, start)
    literal += text.slice(at, end === null ? start + 2 : start)
    at = end ?? start + 2
    if (end === null) continue
    const piece = pieceOf(text.slice(start, end))
    if (literal !== '') pieces.push(literal)
    literal = ''
    pieces.push(piece)
  }
  literal += text.slice(at)
  if (literal !== '') pieces.push(literal)
  // JMeter removes backslashes only from texts with variables.
  return pieces.some((piece) => typeof piece !== 'string')
    ? pieces.map((piece) => (typeof piece === 'string' ? unescaped(piece) : piece))
    : pieces
}

function isEscaped(text: string, at: number): boolean {
  let from = at
  while (text[from - 1] === '\\') from -= 1
  return (at - from) % 2 === 1
}

function unescaped(text: string): string {
  return text.replace(/\\([$,\\])/g, '$1')
}

/** Position after the brace that closes the one at the start; null if there is none. */
function endOf(text: string, start: number): number | null {
  let [braces, brackets] = [0, 0]
  const isCall = text.startsWith('${__', start)
  for (let at = start; at < Math.min(text.length, start + MAX_CHARACTERS); at += 1) {
    const sign = text[at]
    if (sign === '\\') at += 1
    else if (sign === '{') braces += 1
    else if (isCall && sign === '(') brackets += 1
    else if (isCall && sign === ')') brackets -= 1
    else if (sign === '}' && --braces === 0) return brackets === 0 ? at + 1 : null
  }
  return null
}

/** @param written from `${` to `}`. */
function pieceOf(written: string): Piece {
  const [, call, inside] = /^\$\{\s*(__(?!jm__)\w+)\s*(?:\(([^]*)\))?\s*\}$/.exec(written) ?? []
  return call === undefined
    ? { variable: written.slice(2, -1).trim() }
    : { call: call.slice(2), given: inside === undefined ? [] : argumentsOf(inside), written }
}

/** Splits at commas, except inside of calls and after a backslash. */
function argumentsOf(text: string): string[] {
  const found: string[] = []
  let [from, level] = [0, 0]
  for (let at = 0; at < text.length; at += 1) {
    const sign = text[at]!
    if (sign === '\\') at += 1
    else if ('({'.includes(sign)) level += 1
    else if (')}'.includes(sign)) level -= 1
    else if (sign === ',' && level === 0) {
      found.push(text.slice(from, at))
      from = at + 1
    }
  }
  // Arguments with variables keep their backslashes, which are removed when they are parsed later.
  return [...found, text.slice(from)].map((one) => (one.includes('${') ? one.trim() : unescaped(one.trim())))
}
