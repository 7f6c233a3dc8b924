/** Writes Markdown for comments on pull requests. */

export const EMOJI = { ok: '✅', bad: '❌', warn: '⚠️', plain: '⬜', pending: '⬜' } as const

export function paragraphs(parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('\n\n')
}

/** @param align of all columns but the first. */
export function markdownTable(
  heads: readonly string[],
  rows: readonly (readonly string[])[],
  align: '---' | '---:' = '---:',
): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`
  return [line(heads), line(heads.map((_, i) => (i === 0 ? '---' : align))), ...rows.map(line)].join('\n')
}

/** Escapes text from outside, so that it cannot contain markup, mention users, or break a table. */
export function plain(text: string, maxChars = 500): string {
  return text
    .replace(/\p{Cc}+/gu, ' ')
    .replace(/[\\`*_{}[\]<>#|~&]/g, '\\$&')
    .replace(/@/g, '@\u200b')
    .slice(0, maxChars)
}

export function code(text: string): string {
  return `\`${text.replace(/[`|\r\n]/g, ' ')}\``
}
