import type { Document } from 'domhandler'
import { parsePage } from './html/parse-page.ts'

/** A body in HTML or XML. */
export interface Markup {
  readonly text: string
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

/** The tree that a browser without JavaScript builds. */
export function htmlOf(markup: Markup): Document {
  return (markup.html ??= parsePage(markup.text, { scriptingEnabled: false, templateFragments: true }).document)
}
