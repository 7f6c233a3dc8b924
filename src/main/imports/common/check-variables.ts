import { literally } from '../../../shared/task/expressions/template-text.ts'
import type { Part } from './template-parts.ts'

/**
 * Variables in the assertions of other tools. While an assertion is converted, each is a word of letters and digits, which
 * neither quoting nor escaping changes.
 */
const MARK = /zqz([\da-f]+)zqz/g

/** Returns null if a part is unknown, or is a random value or a time, which no response can repeat. */
export function markedText(parts: readonly (Part | null)[]): string | null {
  const texts = parts.map((part) => {
    if (part === null || typeof part === 'string') return part
    return /^(?:seq|[^\s.]+\.\S+)$/.test(part.variable) ? `zqz${Buffer.from(part.variable).toString('hex')}zqz` : null
  })
  return texts.includes(null) ? null : texts.join('')
}

export function hasMarks(text: string): boolean {
  return text.search(MARK) >= 0
}

/** Turns the marks in a check into variables. Other braces stay text. */
export function withVariables(check: string): string {
  return check
    .replace(/\{\{[^{}]*\}\}/g, literally)
    .replace(MARK, (_, hex: string) => `{{${Buffer.from(hex, 'hex').toString()}}}`)
}
