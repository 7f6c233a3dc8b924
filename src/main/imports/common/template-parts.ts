import { literally } from '../../../shared/task/expressions/template-text.ts'
import { encodeUrlText } from './foreign.ts'

/** Texts of other tools with their variables translated. */

/**
 * Literal text, or a task variable without braces. `value` is set if the variable is fixed; `examples` holds some of
 * its possible values.
 */
export type Part = string | { variable: string; value?: string; examples?: string }

/** Writes a text without any encoding, as in headers and bodies. */
export function templateOf(parts: readonly Part[]): string {
  return parts.map((part) => (typeof part === 'string' ? literally(part) : `{{${part.variable}}}`)).join('')
}

/**
 * Other tools insert values into a URL without encoding them. Here, path segments and parameter values are encoded,
 * unless the name or content of the variable suggests that it holds several parts of the URL.
 */
export function inUrl(parts: readonly Part[]): string {
  return parts
    .map((part, i) => {
      if (typeof part === 'string') return literally(encodeUrlText(part))
      const before = parts[i - 1]
      const isOne = typeof before === 'string' ? /[/=,;:._-]$/.test(before) : i > 0
      const known = part.value ?? part.examples
      const isLonger = known === undefined ? /path|ur[il]|link|query/i.test(part.variable) : /[/?&%]/.test(known)
      const isNamed = /^\w+\./.test(part.variable)
      return isNamed && (isLonger || (!isOne && part.value === undefined))
        ? `{{raw ${part.variable}}}`
        : `{{${part.variable}}}`
    })
    .join('')
}

/** Writes the content of a JSON string, without the quotes around it. */
export function jsonTextOf(parts: readonly Part[]): string {
  return templateOf(
    parts.map((part) => (typeof part === 'string' ? JSON.stringify(part.toWellFormed()).slice(1, -1) : part)),
  )
}

/** Builds `pick …` (without braces), which chooses a text at random. Returns null if the texts do not fit into it. */
export function pickOf(texts: readonly string[]): string | null {
  const words = texts.map(wordOf)
  return words.length === 0 || words.includes(null) || words.join(' ').length > 1000 ? null : `pick ${words.join(' ')}`
}

/** Quotes a text for use in a variable such as `{{pick …}}`. Returns null if it contains both kinds of quotes, or braces. */
export function wordOf(text: string): string | null {
  if (/^[\w.@/:+-]+$/.test(text)) return text
  const quote = ['"', "'"].find((one) => !text.includes(one) && !/[{}]/.test(text))
  return quote === undefined ? null : `${quote}${text}${quote}`
}

export type Encoding = 'base64' | 'base64url'

/** Encodes a text in Base64. If the text contains variables, returns a variable that encodes it during the run. */
export function encoded(pieces: readonly Part[], encoding: Encoding): Part {
  if (pieces.every((piece) => typeof piece === 'string')) return Buffer.from(pieces.join(''), 'utf8').toString(encoding)
  const words = pieces.map((piece) => (typeof piece === 'string' ? quoted(piece) : piece.variable))
  return { variable: `${encoding} ${words.join(' ')}` }
}

/** A variable for the hash of a text. @param name such as `sha256`. */
export function hashed(pieces: readonly Part[], name: string): Part {
  // In the double quotes of a hash, a backslash begins an escape.
  const text = (piece: string): string =>
    quoted(piece).replace(/'[^']*'|"[^"]*"/g, (word) =>
      word.startsWith('"') ? word.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('\r', '\\r') : word,
    )
  const words = pieces.map((piece) =>
    typeof piece === 'string' ? text(piece) : piece.variable.replace(/^.* .*$/s, '($&)'),
  )
  return { variable: `${name} ${words.join(' ') || '""'}` }
}

/** Quotes a text. One with both kinds of quotes is split into several quoted parts. */
function quoted(text: string): string {
  const quote = ['"', "'"].find((one) => !text.includes(one))
  if (quote !== undefined) return `${quote}${text}${quote}`
  return text
    .match(/"+|[^"]+/g)!
    .map((part) => (part.startsWith('"') ? `'${part}'` : `"${part}"`))
    .join(' ')
}
