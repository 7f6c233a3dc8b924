/** The source of a regular expression for a text in double or single quotes. */
export const IN_QUOTES = String.raw`"(?:[^"\\]|\\[^])*"|'(?:[^'\\]|\\[^])*'`

const QUOTED = new RegExp(`^(?:${IN_QUOTES})$`)
/** In a regular expression: a literal part, a class of characters, an escape, or a backspace. */
const PATTERN_PART = /\\Q[^]*?(?:\\E|$)|\[\^?\]?(?:\[:\w+:\]|\\[^]|[^\]\\])*\]|\\u[\da-fA-F]{4}|\\[^]|[\b]/g
const CHARACTER = /\\u[\da-fA-F]{4}|\\[^]|[\b]/g

export function isQuoted(text: string): boolean {
  return QUOTED.test(text)
}

/** Reads `"JSON text"`, `'text'` or bare words up to the end of the line. Null if the quotes are not closed. */
export function unquote(text: string): string | null {
  if (text.startsWith('"')) {
    try {
      return JSON.parse(text) as string
    } catch {
      return null
    }
  }
  if (!text.startsWith("'")) return text
  return isQuoted(text) ? text.slice(1, -1).replace(/\\(['\\])/g, '$1') : null
}

/** Like {@link unquote}, but what is no valid JSON string, such as "\d+", is taken as it is written. */
export function unquoteExpression(text: string): string | null {
  const asWritten = (): string => text.slice(1, -1).replace(/\\[^]/g, (escape) => (escape === '\\"' ? '"' : escape))
  return unquote(text) ?? (isQuoted(text) ? asWritten() : null)
}

/** Reads a regular expression, with or without quotes. `JSON.stringify` writes it so that every release reads the same. */
export function unquotePattern(text: string): string | null {
  const isJson = text.startsWith('"') && unquote(text) !== null
  // Only this way to write a backspace means one.
  const written = isJson ? text.replace(/\\u0008|\\[^]/g, (one) => (one === '\\u0008' ? '\\\\x08' : one)) : text
  // As in double quotes, an escape such as `\d` shows that backslashes are not doubled.
  const isAsWritten = text.startsWith("'") && isQuoted(text) && hasEscapeOfPattern(text)
  const pattern = isAsWritten
    ? text.slice(1, -1).replace(/\\[^]/g, (escape) => (escape === "\\'" ? "'" : escape))
    : unquoteExpression(written)
  return pattern === null ? null : plainPattern(pattern)
}

function hasEscapeOfPattern(quoted: string): boolean {
  return (quoted.match(/\\[^]/g) ?? []).some((escape) => !/[\\"'/bfnrtu]$/.test(escape))
}

/**
 * Double quotes, also those of YAML and JSON, turn `\b` into a backspace and `\u00e9` into its character. This gives both
 * the meaning that they have in a regular expression, whichever quotes they have passed.
 */
export function plainPattern(pattern: string): string {
  return pattern.replace(PATTERN_PART, (part) => {
    if (part.startsWith('\\Q')) return part
    return part.replace(CHARACTER, (one) => {
      if (one === '\b' || one === '\\b') return part.startsWith('[') ? '\\x08' : '\\b'
      if (one.length < 6) return one
      const code = Number.parseInt(one.slice(2), 16)
      return code < 0x80 ? `\\x${one.slice(4)}` : String.fromCharCode(code)
    })
  })
}

/** Whether a text in quotes has a backslash that JSON does not have, or a `\b`. */
export function hasOwnEscape(quoted: string): boolean {
  return /[\\\b]/.test(quoted.replace(/\\(?:[\\"'/fnrt]|u[\da-fA-F]{4})/g, ''))
}
