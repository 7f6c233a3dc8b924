import type { Document } from 'domhandler'
import { Token, TokenizerMode } from 'parse5'
import { WITH_FRAGMENTS, WITHOUT_FRAGMENTS } from './light-nodes.ts'
import { closingOfComment, codeAt, endOfRawText, isLetter, UNFINISHED } from './markup-ends.ts'
import { copyOf, textAt, tokensOf } from './page-strings.ts'
import { Tag } from './tag.ts'
import { TreeBuilder } from './tree-builder.ts'

/**
 * Builds the same tree as `parse()` of parse5. Its tokenizer passes each character through a state machine, and makes a
 * token of each word. The scanner here jumps from one piece of markup to the next instead. It stops at NUL, at
 * `<plaintext>` and at markup that has no end, and leaves the rest of the page to that tokenizer.
 */

export interface PageOptions {
  /** As in a browser that runs scripts, the content of `<noscript>` is text. */
  scriptingEnabled: boolean
  /** The content of a `<template>` is a fragment below it. Otherwise it is its ordinary children. */
  templateFragments: boolean
}

export interface ParsedPage {
  document: Document
  /** How many characters were left to parse5's tokenizer. */
  unscanned: number
}

export function parsePage(source: string, options: PageOptions): ParsedPage {
  const bytes = Buffer.from(source)
  // UTF-8 cannot express half of a surrogate pair, and has a replacement character there.
  if (bytes.includes('\ufffd') && !source.isWellFormed()) return finish(builderFor(options), source)
  return parseUtf8(bytes.toString('latin1'), options)
}

/** @param bytes valid UTF-8, with one character per byte. */
export function parseUtf8(bytes: string, options: PageOptions): ParsedPage {
  const builder = builderFor(options)
  const page = bytes.includes('\r') ? bytes.replace(/\r\n?/g, '\n') : bytes
  const nul = page.indexOf('\0')
  const scanned = scan(nul < 0 ? page : page.slice(0, nul), builder)
  return finish(builder, copyOf(page, scanned, page.length))
}

function builderFor({ scriptingEnabled, templateFragments }: PageOptions): TreeBuilder {
  return new TreeBuilder({ scriptingEnabled, treeAdapter: templateFragments ? WITH_FRAGMENTS : WITHOUT_FRAGMENTS })
}

function finish(builder: TreeBuilder, rest: string): ParsedPage {
  // Also if nothing is left, because the tokenizer reports the end of the page.
  builder.tokenizer.write(rest, true)
  return { document: builder.document, unscanned: rest.length }
}

const { START_TAG, END_TAG, COMMENT } = Token.TokenType
const EXCLAMATION_MARK = 0x21
const SLASH = 0x2f
const LESS_THAN = 0x3c
const QUESTION_MARK = 0x3f

/** Returns the position at which the builder's tokenizer must go on. */
function scan(page: string, builder: TreeBuilder): number {
  let at = 0
  while (at < page.length) {
    const start = nextMarkup(page, at)
    if (start > at) builder.onText(page, at, start, textAt)
    if (start === page.length) return start
    at = readMarkup(page, start, builder)
    if (at === UNFINISHED) return start
    // After the start tag of a script, a style or the like, the builder asks for another state.
    if (builder.tokenizer.state === TokenizerMode.DATA) continue
    const end = readRawText(page, at, builder)
    if (end === UNFINISHED) return at
    at = end
  }
  return at
}

/** Returns the length of the page if no markup follows. As in `a < b`, not every `<` starts some. */
function nextMarkup(page: string, from: number): number {
  for (let at = from; ; at++) {
    if (codeAt(page, at) !== LESS_THAN) at = page.indexOf('<', at)
    if (at < 0) return page.length
    const code = codeAt(page, at + 1)
    if (isLetter(code) || code === SLASH || code === EXCLAMATION_MARK || code === QUESTION_MARK) return at
  }
}

/** Like the other `read` functions, returns the position after what it has read, or {@link UNFINISHED}. */
function readMarkup(page: string, start: number, builder: TreeBuilder): number {
  const isEnd = page.charCodeAt(start + 1) === SLASH
  const name = start + (isEnd ? 2 : 1)
  if (!isLetter(codeAt(page, name))) return readDeclaration(page, start, builder)
  const closed = isEnd ? builder.closeCurrent(page, name) : null
  if (closed !== null) return closed
  const tag = new Tag(isEnd ? END_TAG : START_TAG, page, name)
  if (tag.end === UNFINISHED) return UNFINISHED
  if (isEnd) builder.onEndTag(tag)
  else {
    builder.tokenizer.lastStartTagName = tag.tagName
    builder.onStartTag(tag)
  }
  return tag.end
}

/** Reads markup that is no tag. */
function readDeclaration(page: string, start: number, builder: TreeBuilder): number {
  if (page.startsWith('<!--', start)) return readComment(page, start + '<!--'.length, builder)
  if (builder.tokenizer.inForeignNode && page.startsWith('<![CDATA[', start))
    return readCdata(page, start + '<![CDATA['.length, builder)
  const close = page.indexOf('>', start)
  if (close < 0) return UNFINISHED
  // A doctype, something like `<?xml … ?>` that becomes a comment, or `</>`, which is dropped.
  for (const token of tokensOf(copyOf(page, start, close + 1))) builder._processToken(token)
  return close + 1
}

function readComment(page: string, from: number, builder: TreeBuilder): number {
  const end = closingOfComment(page, from)
  if (end === null) return UNFINISHED
  builder.onComment({ type: COMMENT, data: copyOf(page, from, end.index), location: null })
  return end.index + end[0].length
}

function readCdata(page: string, from: number, builder: TreeBuilder): number {
  const to = page.indexOf(']]>', from)
  if (to < 0) return UNFINISHED
  if (to > from) builder.onText(page, from, to, copyOf)
  return to + ']]>'.length
}

/** Reads the content of an element that cannot contain tags, up to its end tag. */
function readRawText(page: string, from: number, builder: TreeBuilder): number {
  const { tokenizer } = builder
  const { state } = tokenizer
  if (state === TokenizerMode.PLAINTEXT) return UNFINISHED
  const to = endOfRawText(page, from, tokenizer.lastStartTagName)
  if (to === UNFINISHED) return UNFINISHED
  if (to > from) builder.onText(page, from, to, state === TokenizerMode.RCDATA ? textAt : copyOf)
  tokenizer.state = TokenizerMode.DATA
  return to
}
