/** Helpers for the generated pages. */

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`
  return [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line)].join('\n')
}

export function code(text: unknown): string {
  return `\`${String(text)}\``
}

/** Escapes a text of the product, except for its parts in backticks. */
export function plain(text: string): string {
  return text.replace(/`[^`]*`|[\\<*_[]/g, (found) => (found.length === 1 ? `\\${found}` : found))
}

/** Throws if there is no description, so that nothing new enters the product without one. */
export function described(name: string, description: string | undefined): string {
  if (!description) throw new Error(`${name} has no description`)
  return plain(description)
}
