/** Converts the extractors of other tools, which find a value in a response, to the `extract` entries of a step. */

/** @param which the suffix that selects one of several matches, such as ` random`; empty for the first match. */
export function jsonExtraction(written: string, which: string): string {
  return `${jsonPathOf(written)}${which}`
}

/** JMeter also accepts `@.name =~ /pattern/i`, and a dot before a bracket. */
const PATTERN_OR_DOT = /(@[\w.]*)\s*=~\s*\/((?:[^/\\]|\\.)*)\/([ims]*)|(?<!\.)\.(?=\[)/g

const LITERAL = String.raw`'[^']*'|"[^"]*"|[\w.+-]+`
/** And `@.name in ['a', 'b']`, with its opposite `nin`. */
const IN_LIST = new RegExp(String.raw`(@[\w.]*)\s+(n?in)\s*\[((?:\s*(?:${LITERAL})\s*(?:,|(?=\])))+)\]`, 'gi')

function oneByOne(_: string, member: string, operator: string, list: string): string {
  const [compare, join] = operator.length === 2 ? ['==', ' || '] : ['!=', ' && ']
  return `(${list
    .match(new RegExp(LITERAL, 'g'))!
    .map((one) => `${member} ${compare} ${one}`)
    .join(join)})`
}

/** The path as in a task, for example `$.items[0].id`. JMeter accepts it without `$`. */
export function jsonPathOf(written: string): string {
  const path = written
    .trim()
    .replace(IN_LIST, oneByOne)
    .replace(PATTERN_OR_DOT, (_, member?: string, pattern?: string, flags?: string) =>
      member === undefined ? '' : `match(${member}, ${JSON.stringify(`${flags ? `(?${flags})` : ''}${pattern}`)})`,
    )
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

export function escaped(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&').replaceAll('\b', '\\x08')
}
