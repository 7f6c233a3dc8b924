import { maskVariables } from '../masking.ts'

/** A JSON body that may contain variables, also outside of quotes. Keys and values keep their notation. */
export type JsonTree =
  /** Also an empty object, and a list of plain values. */
  { text: string } | { entries: [key: string, value: JsonTree][] } | { items: JsonTree[] }

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]:,]|[^\s"{}[\]:,]+/g
const MAX_DEPTH = 64

/** Null unless the text is an object or a list. */
export function readJsonTree(body: string): JsonTree | null {
  const { text, restore } = maskVariables(body)
  if (!/^\s*[{[]/.test(text)) return null
  const tokens = text.match(TOKEN) ?? []
  let at = 0
  const read = (depth: number): JsonTree | null => {
    const token = tokens[at++]
    if (token === undefined || depth > MAX_DEPTH || /^[}\]:,]$/.test(token)) return null
    if (token !== '{' && token !== '[') return { text: restore(token) }
    const [end, entries]: [string, [string, JsonTree][]] = [token === '{' ? '}' : ']', []]
    while (tokens[at] !== end) {
      if (entries.length > 0 && tokens[at++] !== ',') return null
      const key = token === '{' ? tokens[at++] : ''
      if (key === undefined || (token === '{' && tokens[at++] !== ':')) return null
      const value = read(depth + 1)
      if (value === null) return null
      entries.push([restore(key), value])
    }
    at++
    if (token === '{') return entries.length === 0 ? { text: '{}' } : { entries }
    const items = entries.map(([, value]) => value)
    return items.every((item) => 'text' in item) ? { text: writeJsonTree({ items }) } : { items }
  }
  const tree = read(0)
  return at === tokens.length ? tree : null
}

export function writeJsonTree(tree: JsonTree): string {
  if ('text' in tree) return tree.text
  if ('items' in tree) return `[${tree.items.map(writeJsonTree).join(',')}]`
  return `{${tree.entries.map(([key, value]) => `${key}:${writeJsonTree(value)}`).join(',')}}`
}
