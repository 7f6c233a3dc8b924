/**
 * Whether a regular expression has a lookaround or a back reference. Such expressions are refused, because they cannot
 * be matched in linear time, so a response could stall the generator.
 */
export function needsBacktracking(source: string): boolean {
  // Matches escaped characters too, so that `\\1` and `\(?=` are not misread.
  return (source.match(/\\k<|\\[^]|\(\?<?[=!]/g) ?? []).some((found) => /^(?:\(|\\[1-9]|\\k<)/.test(found))
}
