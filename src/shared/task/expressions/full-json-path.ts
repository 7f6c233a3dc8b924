import { parseJsonPath, type ParsedJsonPath } from './json-path.ts'
import { hasOwnEscape, IN_QUOTES, unquotePattern } from './quotes.ts'

const SHORTHAND = /\s*\.\.?(?:\*|[A-Za-z_\P{ASCII}](?:[\w-]|[^\s\p{ASCII}])*)/uy
/** A bracket up to its end or its first filter: names, indexes, slices, wildcards and variables. */
const BRACKET = new RegExp(String.raw`\s*(?:\.\.)?\[(?!\s*\])(?:${IN_QUOTES}|[\s\d:,*-]|\{\{[^{}]+\}\})*[?\]]`, 'y')
const STRING_OR_BRACKET = new RegExp(String.raw`${IN_QUOTES}|[[\]]`, 'g')
const STRING_IN_PLACE = new RegExp(String.raw`(,\s*)?(${IN_QUOTES})(\s*\))?`, 'g')

/**
 * Parses any JSONPath of RFC 9535 at the start of a text. A path outside of the subset of {@link parseJsonPath} is kept
 * as its `query`. Only its end is found here; it is validated when it is compiled.
 */
export function parseFullJsonPath(text: string): ParsedJsonPath {
  const simple = parseJsonPath(text)
  let end = 1
  for (let next = segmentEnd(text, end); next !== null; next = segmentEnd(text, end)) end = next
  const rest = text.slice(end)
  if (/^[.[]/.test(rest) || (simple.ok && simple.rest.length <= rest.length)) return simple
  return { ok: true, path: { steps: [], query: withPlainPatterns(text.slice(0, end)) }, rest }
}

/** Only `match()` and `search()` have a second argument. It is written like any other pattern of a task. */
function withPlainPatterns(query: string): string {
  return query.replace(STRING_IN_PLACE, (whole, before: string | undefined, quoted: string, after?: string) =>
    before && after && hasOwnEscape(quoted) ? before + JSON.stringify(unquotePattern(quoted)) + after : whole,
  )
}

/** Null if no complete segment starts here. */
function segmentEnd(text: string, start: number): number | null {
  SHORTHAND.lastIndex = BRACKET.lastIndex = STRING_OR_BRACKET.lastIndex = start
  if (SHORTHAND.test(text)) return SHORTHAND.lastIndex
  if (!BRACKET.test(text)) return null
  let depth = 0
  for (const { 0: token, index } of text.matchAll(STRING_OR_BRACKET)) {
    if (token === '[') depth++
    else if (token === ']' && --depth === 0) return index + 1
  }
  return null
}
