/** Converts the extractors of other tools, which find a value in a response, to the `extract` entries of a step. */

/** @param which the suffix that selects one of several matches, such as ` random`; empty for the first match. */
export function jsonExtraction(written: string, which: string): string {
  return `${jsonPathOf(written)}${which}`
}

/** The path as in a task, for example `$.items[0].id`. JMeter accepts it without `$`. */
export function jsonPathOf(written: string): string {
  const path = written.trim().replace(/(?<!\.)\.(?=\[)/g, '')
  return path.startsWith('$') ? path : `$${path.startsWith('[') ? '' : '.'}${path}`
}

/** Makes all groups of a regular expression non-capturing except one, by number or name. 0 takes the whole match. */
export function onlyGroup(expression: string, group: number | string): string {
  let number = 0
  return expression.replace(
    /\\[^]|\[(?:\\[^]|[^\]\\])*\]|\((?:(?!\?)|\?P?<(\w+)>)/g,
    (piece: string, name: string | undefined) => {
      if (!piece.startsWith('(')) return piece
      number += 1
      return group === number || group === name ? '(' : '(?:'
    },
  )
}

/**
 * Converts a CSS or XPath selector to an extraction. Two kinds are supported: an input or meta tag selected by name,
 * and a bare tag name, whose attribute or text is then found with a regular expression.
 */
export function tagExtraction(selector: string, attribute: string, which: string): string | null {
  const [, any] = /^(?:\/\/)?([a-z][a-z0-9]*)(?:\/text\(\))?$/i.exec(selector.trim()) ?? []
  if (any !== undefined) {
    const rest = attribute === '' ? '[^>]*>([^<]*)' : `(?:[^>]*\\s)?${attribute}\\s*=\\s*["']([^"']*)`
    return `body ${JSON.stringify(`(?i)<${any}\\b${rest}`)}${which}`
  }
  const [, tag, conditions = ''] = /^(?:\/\/|[\w\s>]*\s)?(input|meta)((?:\[[^\]]*\])+)$/i.exec(selector.trim()) ?? []
  const [, name] = /[[@\s]name\s*=\s*["']?([\w.:-]+)/.exec(conditions) ?? []
  const wanted = tag?.toLowerCase() === 'input' ? 'value' : 'content'
  return name === undefined || attribute.toLowerCase() !== wanted ? null : `${tag!.toLowerCase()} ${name}${which}`
}

export function escaped(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
}
