import { endsCommand, isBlank, plainRun, UnclosedQuote, WordBuilder, type WordList } from './word-list.ts'

/**
 * Splits text into words like cmd.exe and the C runtime of Windows, in two steps. cmd removes carets: ^ before a line
 * break joins the lines, and ^ makes the next character literal, so that ^" does not start a quoted text. Then the
 * runtime splits at spaces outside quotes, where \" and "" are literal quotes inside quotes. Commands from "Copy as
 * cURL (cmd)" need both steps.
 */
export function cmdWords(text: string, from = 0): WordList {
  const words = new WordBuilder()
  const { characters, end } = withoutCarets(text, from)
  for (const name of text.slice(from, end).match(/%[A-Za-z_][\w]{0,60}%/g) ?? []) words.expansion(name)
  let quotedAt = -1
  for (let index = 0; index < characters.length; index += 1) {
    const { character, at } = characters[index] ?? { character: '', at: 0 }
    const slashes = backslashes(characters, index)
    const quote = characters[index + slashes]?.character === '"'
    if (slashes > 0) {
      words.add('\\'.repeat(quote ? Math.floor(slashes / 2) : slashes), at)
      index += slashes - 1
      if (!quote || slashes % 2 === 0) continue
      words.add('"', at)
      index += 1
    } else if (quote && quotedAt !== -1 && characters[index + 1]?.character === '"') {
      words.add('"', at)
      index += 1
    } else if (quote) {
      words.add('', at)
      quotedAt = quotedAt === -1 ? at : -1
    } else if (quotedAt === -1 && isBlank(character)) words.end()
    else words.add(character, at)
  }
  if (quotedAt !== -1) throw new UnclosedQuote('"', quotedAt)
  return words.finish(text, end)
}

interface Placed {
  character: string
  at: number
}

/** Removes carets as cmd does. Stops at the first operator outside quotes. */
function withoutCarets(text: string, from: number): { characters: Placed[]; end: number } {
  const characters: Placed[] = []
  let quoted = false
  for (let index = from; index < text.length; index += 1) {
    const character = text.charAt(index)
    if (character === '^' && !quoted) {
      const join = /^\^[ \t]*\r?\n/.exec(text.slice(index, index + 200))
      index += join === null ? 1 : join[0].length
      if (text.charAt(index) === '\r' && text.charAt(index + 1) === '\n') index += 1
      if (index < text.length) characters.push({ character: text.charAt(index), at: index })
      continue
    }
    if (character === '"') quoted = !quoted
    if (!quoted && character !== ';' && endsCommand(text, index, !isBlank(text.charAt(index - 1))))
      return { characters, end: index }
    characters.push({ character, at: index })
  }
  return { characters, end: text.length }
}

function backslashes(characters: readonly Placed[], index: number): number {
  let count = 0
  while (characters[index + count]?.character === '\\') count += 1
  return count
}

const POWERSHELL_ESCAPES: Record<string, string> = {
  n: '\n',
  r: '\r',
  t: '\t',
  '0': '\0',
  a: '\x07',
  b: '\b',
  f: '\f',
  v: '\v',
  e: '\x1b',
}
/** PowerShell accepts typographic quotes as quotes. */
const SINGLE = /['‘’]/
const DOUBLE = /["“”]/

/**
 * Splits text into words as PowerShell passes them to curl.exe: '…' with '' for a quote, "…" with "" or `" for a quote,
 * escapes with a backtick, and a backtick at the end of a line to join lines. Finally \" becomes a quote, as in the C
 * runtime of curl.exe.
 */
export function powershellWords(text: string, from = 0): WordList {
  const words = new WordBuilder()
  let index = from
  while (index < text.length) {
    const character = text.charAt(index)
    if (isBlank(character)) {
      words.end()
      index += 1
    } else if (character === '#' && !words.inWord) index = text.indexOf('\n', index) + 1 || text.length
    else if (endsCommand(text, index, words.inWord)) return finish(words.finish(text, index))
    else index = readPiece(text, index, words)
  }
  return finish(words.finish(text, text.length))
}

function readPiece(text: string, index: number, words: WordBuilder): number {
  const character = text.charAt(index)
  if (character === '`') return readBacktick(text, index, words)
  if (SINGLE.test(character)) return readSingle(text, index, words)
  if (DOUBLE.test(character)) return readDouble(text, index, words)
  if (character === '$') return readVariable(text, index, words)
  return plainRun(text, index, words)
}

function readBacktick(text: string, index: number, words: WordBuilder): number {
  const join = /^`[ \t]*\r?\n/.exec(text.slice(index, index + 200))
  if (join !== null) return index + join[0].length
  const next = text.charAt(index + 1)
  words.add(powershellEscape(next), index)
  return index + 2
}

/** Returns the text that a backtick and this character stand for in PowerShell. */
export function powershellEscape(character: string): string {
  return Object.hasOwn(POWERSHELL_ESCAPES, character) ? POWERSHELL_ESCAPES[character]! : character
}

function readSingle(text: string, index: number, words: WordBuilder): number {
  words.add('', index)
  let at = index + 1
  while (at < text.length) {
    const closing = SINGLE.test(text.charAt(at))
    if (closing && !SINGLE.test(text.charAt(at + 1))) return at + 1
    words.add(text.charAt(at), at)
    at += closing ? 2 : 1
  }
  throw new UnclosedQuote("'", index)
}

function readDouble(text: string, index: number, words: WordBuilder): number {
  words.add('', index)
  let at = index + 1
  while (at < text.length) {
    const character = text.charAt(at)
    const closing = DOUBLE.test(character)
    if (closing && !DOUBLE.test(text.charAt(at + 1))) return at + 1
    if (character === '`') at = readBacktick(text, at, words)
    else if (character === '$') at = readVariable(text, at, words)
    else {
      words.add(character, at)
      at += closing ? 2 : 1
    }
  }
  throw new UnclosedQuote('"', index)
}

function readVariable(text: string, index: number, words: WordBuilder): number {
  const name = /^\$(?:\([^)]{0,500}\)|\{[^}]{0,100}\}|(?:env:)?\w+)/i.exec(text.slice(index, index + 600))?.[0] ?? '$'
  if (name !== '$') words.expansion(name)
  words.add(name, index)
  return index + name.length
}

function finish(list: WordList): WordList {
  return { ...list, words: list.words.map(({ text, at }) => ({ text: text.replace(/\\"/g, '"'), at })) }
}
