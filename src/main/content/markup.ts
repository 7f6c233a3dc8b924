import { isUtf8 } from 'node:buffer'
import type { Document } from 'domhandler'
import { parsePage, parseUtf8, type PageOptions } from './html/parse-page.ts'

/** A body in HTML or XML. */
export interface Markup {
  readonly body: Buffer
  /** Its Content-Type is that of HTML. */
  readonly hasHtmlType: boolean
  /** Set by {@link htmlOf}. */
  html?: Document
}

export interface Selected {
  /** In document order. */
  values: string[]
  /** Whether there is a match. For an XPath that computes a value: whether XPath takes it as true. */
  exists: boolean
  /** The selected nodes, in which another query of the same language can search. */
  nodes?: readonly object[]
}

/** Returns null if the body cannot be parsed. */
export type MarkupQuery = (markup: Markup, within?: object) => Selected | null

export function markupText({ body }: Markup): string {
  return body.toString().trimStart()
}

const WITHOUT_SCRIPTS: PageOptions = { scriptingEnabled: false, templateFragments: true }

/** The tree that a browser without JavaScript builds. */
export function htmlOf(markup: Markup): Document {
  if (markup.html !== undefined) return markup.html
  const bytes = isUtf8(markup.body) ? markup.body.toString('latin1').trimStart() : ''
  // Other characters at the start may be blanks, such as a byte order mark.
  const page = bytes.startsWith('<')
    ? parseUtf8(bytes, WITHOUT_SCRIPTS)
    : parsePage(markupText(markup), WITHOUT_SCRIPTS)
  return (markup.html = page.document)
}
