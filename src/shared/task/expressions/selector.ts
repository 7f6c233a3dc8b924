import { refuse, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/expressions.ts'
import { show } from '../../suggest.ts'
import { IN_QUOTES, unquoteExpression } from './quotes.ts'

/**
 * Selects values in HTML or XML, for a check or an extraction:
 *
 *     css "h1" · css "#list a" @href
 *     xpath "//order/@id" · xpath "//m:price" xmlns:m="urn:shop"
 *
 * The text in quotes is validated when it is compiled, so that only tasks with selectors load their libraries.
 */
export type Selector =
  /** Without `attribute`, the values are the texts of the elements. */
  | { language: 'css'; query: string; attribute?: string }
  /** `namespaces`: URIs by prefix. */
  | { language: 'xpath'; query: string; namespaces: Record<string, string> }

export type ParsedSelector = { ok: true; selector: Selector; rest: string } | { ok: false; problem: Problem }

export const SELECTOR_EXAMPLES = { css: 'css "#list a" @href', xpath: 'xpath "//order/@id"' } as const

const QUOTED = new RegExp(String.raw`^(?:${IN_QUOTES})(?![^\s=!<>@])`)
const ATTRIBUTE = /^@([^\s"'=!<>{}]+)\s*/
const NAMESPACE = /xmlns:([\p{L}_][\p{L}\p{N}_.-]*)=(?:"([^"{]+)"|'([^"'{]+)')\s*/guy

/** Parses what follows the word `css` or `xpath`; `rest` is the text after the selector. */
export function parseSelector(language: Selector['language'], text: string): ParsedSelector {
  const quoted = QUOTED.exec(text)?.[0] ?? ''
  // Double quotes turn `\b` and `\f` into control characters. In CSS they begin escapes, such as `\f6` for ö.
  const query = (unquoteExpression(quoted) ?? '').replaceAll('\b', '\\b').replaceAll('\f', '\\f').trim()
  if (query === '')
    return refuse(
      msg('selector.needsQuotes', { language, value: show(text) }),
      msg('hint.exampleAfterColon', { example: SELECTOR_EXAMPLES[language] }),
    )
  const after = text.slice(quoted.length).trim()
  if (language === 'css') {
    const attribute = ATTRIBUTE.exec(after)?.[1]
    const selector = { language, query, ...(attribute !== undefined && { attribute }) }
    return { ok: true, selector, rest: after.replace(ATTRIBUTE, '') }
  }
  const namespaces = Object.fromEntries(
    [...after.matchAll(NAMESPACE)].map(([, prefix, double, single]) => [prefix!, double ?? single!]),
  )
  return { ok: true, selector: { language, query, namespaces }, rest: after.replace(NAMESPACE, '') }
}

/** Writes a selector in its canonical form. */
export function formatSelector(selector: Selector): string {
  const start = `${selector.language} ${JSON.stringify(selector.query)}`
  if (selector.language === 'css') return selector.attribute === undefined ? start : `${start} @${selector.attribute}`
  return [start, ...Object.entries(selector.namespaces).map(([prefix, uri]) => `xmlns:${prefix}="${uri}"`)].join(' ')
}
