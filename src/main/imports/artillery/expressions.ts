import { lazyObject, peek } from '../common/accounting.ts'
import { member } from '../common/foreign.ts'

/** Splits a text of Artillery into text and expressions in braces: `/orders/{{ id }}`. */
export type Piece = string | { expression: string; written: string }

const EXPRESSION = /\{\{\{?\s*([^{}]{1,2000}?)\s*\}\}\}?/g

export function templatePieces(text: string): Piece[] {
  const pieces: Piece[] = []
  let from = 0
  for (const match of text.matchAll(EXPRESSION)) {
    if (match.index > from) pieces.push(text.slice(from, match.index))
    pieces.push({ expression: match[1]!, written: match[0] })
    from = match.index + match[0].length
  }
  if (from < text.length) pieces.push(text.slice(from))
  return pieces
}

/** Returns the expression if the whole text is a single `{{ … }}`, otherwise null. */
export function wholeExpression(text: string): string | null {
  const [first, ...others] = templatePieces(text.trim())
  return typeof first === 'object' && others.length === 0 ? first.expression : null
}

/** The variable names, such as `user.id`, that occur in any string inside a value. */
export function namesIn(value: unknown): Set<string> {
  const names = new Set<string>()
  eachText(value, (text) => {
    for (const piece of templatePieces(text)) if (typeof piece === 'object') names.add(piece.expression)
  })
  return names
}

/** The names of variables that are a whole string by themselves, as in `"{{ id }}"`. In JSON, they keep their type. */
export function wholeNamesIn(value: unknown): Set<string> {
  const names = new Set<string>()
  eachText(value, (text) => {
    const name = wholeExpression(text)
    if (name !== null) names.add(name)
  })
  return names
}

function eachText(value: unknown, visit: (text: string) => void): void {
  if (typeof value === 'string') visit(value)
  else if (typeof value === 'object' && value !== null)
    for (const [name, inner] of peek(() => Object.entries(value))) {
      if (name.includes('{{')) visit(name)
      eachText(inner, visit)
    }
}

/**
 * Replaces the expressions in all strings inside a value. A string that is a single expression takes the type of its
 * replacement.
 * @param replace returns undefined to keep an expression.
 */
export function replaced(value: unknown, replace: (expression: string) => unknown): unknown {
  if (typeof value === 'string') {
    const whole = wholeExpression(value)
    const found = whole === null ? undefined : replace(whole)
    if (found !== undefined) return found
    return templatePieces(value)
      .map((piece) => {
        if (typeof piece === 'string') return piece
        const inside = replace(piece.expression)
        return inside === undefined ? piece.written : typeof inside === 'string' ? inside : JSON.stringify(inside)
      })
      .join('')
  }
  if (Array.isArray(value)) return value.map((one) => replaced(one, replace))
  if (typeof value !== 'object' || value === null) return value
  return lazyObject(
    Object.keys(value).map((name) => [String(replaced(name, replace)), () => replaced(member(value, name), replace)]),
  )
}

/** Looks up a path such as `.name` or `[0].id` in a value. Returns undefined if the path does not exist. */
export function valueAt(value: unknown, path: string): unknown {
  return keysIn(path).reduce<unknown>(
    (inner, name) =>
      typeof inner === 'object' && inner !== null && Object.hasOwn(inner, name)
        ? (inner as Record<string, unknown>)[name]
        : undefined,
    value,
  )
}

export function keysIn(path: string): string[] {
  return [...path.matchAll(/\.?([^.[\]'"]+)|\[['"]?([^\]'"]+)['"]?\]/g)].map(([, name, index]) => name ?? index!)
}

/** `user.items[0]` → `user` and `.items[0]`. */
export function splitName(name: string): { base: string; path: string } {
  const [, base = name, path = ''] = /^([^.[\]]+)([^]*)$/.exec(name) ?? []
  return { base, path }
}
