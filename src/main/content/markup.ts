import { isUtf8 } from 'node:buffer'
import { LazyPage } from './html/lazy-page.ts'
import { parsePage, parseUtf8, type PageOptions } from './html/parse-page.ts'

/** A body in HTML or XML. */
export interface Markup {
  readonly body: Buffer
  /** Its Content-Type is that of HTML. */
  readonly hasHtmlType: boolean
  /** Set by {@link pageOf}. */
  page?: LazyPage
}

export interface Selected {
  /** In document order. */
  values: string[]
  /** Whether there is a match. For an XPath that computes a value: whether XPath takes it as true. */
  exists: boolean
  /** Returns the selected nodes, in which another query of the same language can search. */
  nodes?(): readonly object[]
}

/** Returns null if the body cannot be parsed. */
export type MarkupQuery = (markup: Markup, within?: object) => Selected | null

export function markupText({ body }: Markup): string {
  return body.toString().trimStart()
}

const WITHOUT_SCRIPTS: PageOptions = { scriptingEnabled: false, templateFragments: true }

/** The page as a browser without JavaScript reads it. */
export function pageOf(markup: Markup): LazyPage {
  if (markup.page !== undefined) return markup.page
  const bytes = isUtf8(markup.body) ? markup.body.toString('latin1').trimStart() : ''
  // Other characters at the start may be blanks, such as a byte order mark.
  return (markup.page = bytes.startsWith('<')
    ? new LazyPage(bytes, parseUtf8, WITHOUT_SCRIPTS)
    : new LazyPage(markupText(markup), parsePage, WITHOUT_SCRIPTS))
}
