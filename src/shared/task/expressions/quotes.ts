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
  return /^'(?:[^'\\]|\\[^])*'$/.test(text) ? text.slice(1, -1).replace(/\\(['\\])/g, '$1') : null
}

/**
 * Like {@link unquote}, but accepts backslashes as people write them in regular expressions: "\d+" is not a valid JSON
 * string.
 */
export function unquoteExpression(text: string): string | null {
  return unquote(text) ?? (/^"[^"]*"$/.test(text) ? text.slice(1, -1) : null)
}
