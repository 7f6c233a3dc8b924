/**
 * Whether a regular expression has a lookaround or a back reference. Such expressions are refused, because they cannot
 * be matched in linear time, so a response could stall the generator.
 */
export function needsBacktracking(source: string): boolean {
  // Replaces other escaped characters first, so that `\\1` and `\(?=` count as plain text.
  return /\(\?<?[=!]|\\[1-9]|\\k</.test(source.replace(/\\[^1-9k]/g, '_'))
}
