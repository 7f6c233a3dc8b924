import { msg } from '../../messages/en/task.ts'
import type { Text } from '../../messages/message.ts'
import { EXPRESSIONS } from '../masking.ts'
import { parseTemplate, variablesIn, type KnownNames, type TemplatePart } from './template-text.ts'

/**
 * Variables in the texts of checks, conditions, extractions and expectations. Unlike in a request, a lone `{{` is text.
 */
export interface ExpressionText {
  parts: TemplatePart[]
  /** The braces that name no value, for which the task is refused. */
  unreplaced: { written: string; hint: Text }[]
}

/** The language of a text in an expression. It decides how values are escaped. */
export type Syntax = 'text' | 'pattern' | 'jsonpath' | 'css' | 'xpath'

/** Returns an expression in which `change` was applied to each text that can contain variables. */
export type MapTexts<T> = (expression: T, change: (text: string, syntax: Syntax) => string) => T

/** These get a new value in each place, or are known only while a request is built. */
const UNREPEATABLE = new Set(['uuid', 'int', 'pick', 'string', 'digits', 'words', 'now', 'body', 'path'])

/** Without `known`, any name is accepted. */
export function parseExpressionText(text: string, known?: KnownNames): ExpressionText {
  const { parts, unreplaced }: ExpressionText = { parts: [], unreplaced: [] }
  let from = 0
  for (const { 0: written, 1: content = '', index } of text.matchAll(EXPRESSIONS)) {
    const parsed = parseTemplate(written, known)
    if (!parsed.ok) {
      unreplaced.push({ written, hint: parsed.hint })
    } else if (content.trim() === 'date' || variablesIn(parsed.parts).some(({ kind }) => UNREPEATABLE.has(kind))) {
      unreplaced.push({ written, hint: msg('variable.useDraw') })
    } else {
      parts.push(text.slice(from, index), ...parsed.parts)
      from = index + written.length
    }
  }
  return { parts: [...parts, text.slice(from)].filter((part) => part !== ''), unreplaced }
}

/** The texts of an expression that can contain variables. */
export function textsOf<T>(expression: T, mapTexts: MapTexts<T>): { text: string; syntax: Syntax }[] {
  const texts: { text: string; syntax: Syntax }[] = []
  mapTexts(expression, (text, syntax) => {
    texts.push({ text, syntax })
    return text
  })
  return texts
}
