import type { Element } from 'domhandler'
import { foreignContent, html, InsertionMode, Parser, Token } from 'parse5'
import type { Htmlparser2TreeAdapterMap } from 'parse5-htmlparser2-tree-adapter'
import { appendChild, appendText, createElement, type ReadText } from './light-nodes.ts'
import { codeAt } from './markup-ends.ts'
import { Tag } from './tag.ts'
import { MAX_PAGE_DEPTH } from '../../../shared/input-limits.ts'

const { CHARACTER, END_TAG, WHITESPACE_CHARACTER } = Token.TokenType
const { IN_BODY, IN_CELL, IN_CAPTION, IN_TEMPLATE, TEXT, IN_SELECT, IN_SELECT_IN_TABLE } = InsertionMode
const LINE_FEED = 0x0a
const AMPERSAND = 0x26
const GREATER_THAN = 0x3e
/** Each paragraph opens all earlier `<b>` and the like again that were left open, which can square the size of a page. */
const MAX_REOPENED = 100_000
/** Leaves room for a body, a row, a cell and its content. What does not fit into its cell would move before the table. */
const MAX_TABLE_DEPTH = MAX_PAGE_DEPTH - 4

/** In the body, the end tag of the innermost open element does nothing but close it, if it is one of these. */
const SIMPLY_CLOSED = idsOf(
  'div span p li ul ol dl dd dt h1 h2 h3 h4 h5 h6 pre label button section article nav header footer figure sub sup',
).add(html.TAG_ID.UNKNOWN)

function idsOf(names: string): Set<html.TAG_ID> {
  return new Set(names.split(' ').map(html.getTagID))
}

/** Other characters have several bytes in the page. */
function isAsciiAt(name: string, page: string, from: number): boolean {
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i)
    if (code > 0x7f || code !== page.charCodeAt(from + i)) return false
  }
  return true
}

/** A carriage return can come from a character reference. */
const SPACES_OR_WORD = /([ \n\t\f\r]+)|[^ \n\t\f\r]+/y

/**
 * parse5's tree builder, which mends pages as browsers do, with short cuts that leave attributes and texts unread.
 * parse5 calls this class internal. So a test fails when its code changes, and these methods must be compared with it.
 */
export class TreeBuilder extends Parser<Htmlparser2TreeAdapterMap> {
  #reopened = 0

  /** At the greatest depth, an element is put beside the innermost one instead of into it, as in a browser. */
  override onStartTag(token: Token.TagToken): void {
    const depth = token.tagID === html.TAG_ID.TABLE ? MAX_TABLE_DEPTH : MAX_PAGE_DEPTH
    if (this.openElements.stackTop + 1 >= depth) this.#closeInnermost(depth)
    super.onStartTag(token)
  }

  override _reconstructActiveFormattingElements(): void {
    if (this.#reopened > MAX_REOPENED) return
    const before = this.openElements.stackTop
    super._reconstructActiveFormattingElements()
    this.#reopened += this.openElements.stackTop - before
  }

  override _appendElement(token: Token.TagToken, namespace: html.NS): void {
    this.#attach(token, namespace)
  }

  override _insertElement(token: Token.TagToken, namespace: html.NS): void {
    this.openElements.push(this.#attach(token, namespace), token.tagID)
  }

  /** parse5 would read all attributes of SVG, which are often half of a page, to correct their names. */
  override _processStartTag(token: Token.TagToken): void {
    if (!(token instanceof Tag) || !this.#prepareForSvg(token)) return super._processStartTag(token)
    token.isSvg = token.ackSelfClosing = true
    if (token.selfClosing) this._appendElement(token, html.NS.SVG)
    else this._insertElement(token, html.NS.SVG)
  }

  /**
   * Handles the usual end tag without a token: that of the innermost open element. Returns the position after it, or
   * null for any other tag. @param from the position of the name.
   */
  closeCurrent(page: string, from: number): number | null {
    const { insertionMode, openElements, activeFormattingElements } = this
    if ((insertionMode !== IN_BODY && insertionMode !== IN_CELL) || this.currentNotInHTML) return null
    const current = openElements.current as Element
    const nameEnd = from + current.name.length
    if (codeAt(page, nameEnd) !== GREATER_THAN || !isAsciiAt(current.name, page, from)) return null
    const { newest } = activeFormattingElements
    // A link, `<b>` or the like must also leave the list of elements that are opened again after a wrong end tag.
    if (newest !== null && 'element' in newest && newest.element === current)
      activeFormattingElements.removeEntry(newest)
    else if (!SIMPLY_CLOSED.has(openElements.currentTagId!)) return null
    this.skipNextNewLine = false
    openElements.pop()
    return nameEnd + 1
  }

  /** Takes all text between two pieces of markup at once. */
  onText(page: string, start: number, to: number, read: ReadText): void {
    let from = start
    // The line break after `<pre>` or `<textarea>` is dropped, also if it is written as a reference.
    if (this.skipNextNewLine && page.charCodeAt(from) !== AMPERSAND) {
      this.skipNextNewLine = false
      if (page.charCodeAt(from) === LINE_FEED && ++from === to) return
    }
    if (!this.skipNextNewLine && this.#prepareForAnyText())
      appendText(this.openElements.currentTmplContentOrNode, page, read, from, to)
    else this.#onWords(read(page, from, to))
  }

  /** Uses end tags, so that the state of tables and lists of options stays right. One start tag can open several elements. */
  #closeInnermost(depth: number): void {
    const { openElements } = this
    for (let left = openElements.stackTop + 2 - depth; left > 0; left--) {
      const tagName = (openElements.current as Element).name.toLowerCase()
      const tagID = html.getTagID(tagName)
      this.onEndTag({
        type: END_TAG,
        tagName,
        tagID,
        selfClosing: false,
        ackSelfClosing: false,
        attrs: [],
        location: null,
      })
    }
  }

  /** Returns false unless the tag is `<svg>` in the body, or an ordinary element in SVG. */
  #prepareForSvg(tag: Tag): boolean {
    if (this.currentNotInHTML) {
      const isInSvg = this.tokenizer.inForeignNode && (this.openElements.current as Element).namespace === html.NS.SVG
      if (!isInSvg || foreignContent.causesExit(tag)) return false
      foreignContent.adjustTokenSVGTagName(tag)
      return true
    }
    if (tag.tagID !== html.TAG_ID.SVG || (this.insertionMode !== IN_BODY && this.insertionMode !== IN_CELL))
      return false
    this._reconstructActiveFormattingElements()
    return true
  }

  /** Returns false where the content of a text decides where it goes, or whether a frameset may follow. */
  #prepareForAnyText(): boolean {
    if (this.tokenizer.inForeignNode) return !this.framesetOk
    switch (this.insertionMode) {
      case IN_BODY:
      case IN_CELL:
      case IN_CAPTION:
      case IN_TEMPLATE:
        if (this.framesetOk) return false
        this._reconstructActiveFormattingElements()
        return true
      case TEXT:
      case IN_SELECT:
      case IN_SELECT_IN_TABLE:
        return true
      default:
        return false
    }
  }

  /** Passes a text on as parse5's tokenizer does, with a token for each word and for the spaces between. */
  #onWords(text: string): void {
    for (let at = 0; at < text.length;) {
      SPACES_OR_WORD.lastIndex = at
      const [chars, spaces] = SPACES_OR_WORD.exec(text)!
      at += chars.length
      if (spaces === undefined) this.onCharacter({ type: CHARACTER, chars, location: null })
      else this.onWhitespaceCharacter({ type: WHITESPACE_CHARACTER, chars, location: null })
    }
  }

  #attach(token: Token.TagToken, namespace: html.NS): Element {
    const element = createElement(token.tagName, namespace, token instanceof Tag ? token : token.attrs)
    if (this.fosterParentingEnabled) this._attachElementToTree(element, null, this._getInsertionLocation())
    else appendChild(this.openElements.currentTmplContentOrNode ?? this.document, element)
    return element
  }
}
