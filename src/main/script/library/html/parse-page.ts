import type { Document } from 'domhandler'
import { Parser, Tokenizer } from 'parse5'
import { adapter, type Htmlparser2TreeAdapterMap } from 'parse5-htmlparser2-tree-adapter'

/** Makes the content of a `<template>` its ordinary children, as for other elements. */
export const treeAdapter: typeof adapter = {
  ...adapter,
  getTemplateContent: (template) => template as never,
  setTemplateContent() {},
}

/** In framesets and in the column groups of templates, the parser keeps the spaces of a text but drops its words. */
const SEPARATES_SPACES = /<(?:frameset|col)/i

/** Builds the same tree as `parse()` of parse5. */
export function parsePage(source: string): Document {
  const parser = new Parser<Htmlparser2TreeAdapterMap>({ treeAdapter })
  if (!SEPARATES_SPACES.test(source)) parser.tokenizer = new SkippingTokenizer(parser.options, parser)
  parser.tokenizer.write(source, true)
  return parser.document
}

const [NULL, RETURN, SPACE, QUOTE, AMPERSAND, LESS_THAN] = [0, 0x0d, 0x20, 0x22, 0x26, 0x3c]

/**
 * parse5 passes each character through its state machine, and makes a token of each word and each space. This tokenizer
 * takes all ordinary characters of a text, a script, a style or a value at once. It does not count lines.
 */
class SkippingTokenizer extends Tokenizer {
  protected override _stateData(code: number): void {
    super._stateData(code)
    this.#skipTo(LESS_THAN, code)
  }

  protected override _stateScriptData(code: number): void {
    super._stateScriptData(code)
    this.#skipTo(LESS_THAN, code)
  }

  protected override _stateRawtext(code: number): void {
    super._stateRawtext(code)
    this.#skipTo(LESS_THAN, code)
  }

  protected override _stateAttributeValueDoubleQuoted(code: number): void {
    super._stateAttributeValueDoubleQuoted(code)
    this.#skipTo(QUOTE, code)
  }

  /** @param last the character just read. Spaces at the start of a text must stay a token of their own. */
  #skipTo(end: number, last: number): void {
    if (last <= SPACE || last === end || last === AMPERSAND) return
    const { preprocessor } = this
    const { html } = preprocessor
    let at = preprocessor.pos + 1
    for (; at < html.length; at++) {
      const code = html.charCodeAt(at)
      if (code === end || code === AMPERSAND || code === RETURN || code === NULL) break
    }
    preprocessor.pos = at - 1
    this.runEnd = at
  }
}
