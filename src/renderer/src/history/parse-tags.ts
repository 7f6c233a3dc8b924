/**
 * Parses tags written as `name=value, name`. A name without a value gets the value `true`.
 * @param former the tags before the edit. Any that are still in the text are kept whole, even if they contain commas.
 */
export function parseTags(text: string, former: Readonly<Record<string, string>>): Record<string, string> {
  const known = new Map(Object.entries(former).map((tag) => [tag.join('=').trim(), tag]))
  const parts = text.split(',')
  const tags: [string, string][] = []
  while (parts.length > 0) {
    const last = parts.findLastIndex((_, i) => known.has(joined(parts.slice(0, i + 1))))
    const pair = joined(parts.splice(0, Math.max(last + 1, 1)))
    if (pair !== '') tags.push(known.get(pair) ?? tagOf(pair))
  }
  return Object.fromEntries(tags)
}

function joined(parts: readonly string[]): string {
  return parts.join(',').trim()
}

function tagOf(pair: string): [string, string] {
  const at = pair.indexOf('=')
  return at === -1 ? [pair, 'true'] : [pair.slice(0, at).trim(), pair.slice(at + 1).trim()]
}
