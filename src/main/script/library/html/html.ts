import type { Document } from 'domhandler'
import { parsePage, type PageOptions } from '../../../content/html/parse-page.ts'
import type { HtmlModule, ModuleFactory } from '../../user-context.ts'
import { Selection } from './selection.ts'

/** `k6/html`. Pages are read as browsers do, so missing tags such as `<tbody>` are added. */
export const createHtml: ModuleFactory = () => MODULE

const AS_IN_K6: PageOptions = { scriptingEnabled: true, templateFragments: false }

/**
 * The page that was parsed last. Scripts often call `response.html()` several times, and parsing is slow.
 * Users can share a page, because k6 has no methods that change one.
 */
let last: { source: string; document: Document } | null = null

function parseHTML(text: string | null | undefined, url = ''): Selection {
  const source = String(text ?? '')
  if (last?.source !== source) last = { source, document: parsePage(source, AS_IN_K6).document }
  return new Selection([last.document], url)
}

const MODULE = { parseHTML, default: { parseHTML } } satisfies HtmlModule & { default: object }
