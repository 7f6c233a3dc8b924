import type { AnyNode } from 'acorn'
import type MagicString from 'magic-string'
import { parentOf } from './syntax-tree.ts'

/**
 * Inserts code around an expression, inside what was inserted there before. If `before` starts with a word, it needs a
 * space: minified code may have none after `return`.
 */
export function wrap(code: MagicString, { type, start, end }: AnyNode, before: string, after: string): void {
  const isList = type === 'SequenceExpression'
  code.appendRight(start, isList ? `${before}(` : before).prependLeft(end, isList ? `)${after}` : after)
}

/** Returns the position of the next punctuation mark of this kind. Skips comments. */
export function findToken(text: string, token: string, from: number): number {
  let at = from
  while (at < text.length && !text.startsWith(token, at)) {
    if (text.startsWith('//', at)) at = text.indexOf('\n', at)
    else if (text.startsWith('/*', at)) at = text.indexOf('*/', at + 2) + 2
    else at++
  }
  return at
}

/** Returns a statement with its labels, which must stay directly before it. */
export function withLabels(statement: AnyNode): AnyNode {
  return parentOf(statement).type === 'LabeledStatement' ? withLabels(parentOf(statement)) : statement
}
