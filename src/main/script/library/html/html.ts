import { LazyPage } from '../../../content/html/lazy-page.ts'
import { parsePage, parseUtf8, type PageOptions } from '../../../content/html/parse-page.ts'
import { PARSE_UTF8, type HtmlModule, type ModuleFactory } from '../../user-context.ts'
import { Selection } from './selection.ts'

/** `k6/html`. Pages are read as browsers do, so missing tags such as `<tbody>` are added. */
export const createHtml: ModuleFactory = () => MODULE

const AS_IN_K6: PageOptions = { scriptingEnabled: true, templateFragments: false }

/**
 * The page that was parsed last. Scripts often call `response.html()` several times, and parsing is slow.
 * Users can share a page, because k6 has no methods that change one.
 */
let last: { source: string; parse: typeof parsePage; page: LazyPage } | null = null

function selectionOf(source: string, parse: typeof parsePage, url: string): Selection {
  if (last?.source !== source || last.parse !== parse)
    last = { source, parse, page: new LazyPage(source, parse, AS_IN_K6) }
  return Selection.ofPage(last.page, url)
}

function parseHTML(text: string | null | undefined, url = ''): Selection {
  return selectionOf(String(text ?? ''), parsePage, url)
}

const MODULE = {
  parseHTML,
  [PARSE_UTF8]: (bytes, url) => selectionOf(bytes, parseUtf8, url),
  default: { parseHTML },
} satisfies HtmlModule & { default: object }
