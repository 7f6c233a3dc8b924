import { msg } from './messages/en/common.ts'
import type { Text } from './messages/message.ts'
import { distance } from 'fastest-levenshtein'

/** Helpers for error messages: suggest similar names, and quote untrusted values. */

/** The known name that was probably meant. Null if every name differs in more than about a third of the letters. */
export function nearest(word: string, known: readonly string[]): string | null {
  const lower = word.slice(0, 64).toLowerCase()
  let best: string | null = null
  let bestDistance = Math.ceil(lower.length / 3) + 1
  for (const name of known) {
    // If two names are equally similar, prefer the one of similar length: "mena" is "mean", not "min".
    const d = distance(lower, name.toLowerCase()) + Math.abs(name.length - lower.length) / 100
    if (d < bestDistance) [best, bestDistance] = [name, d]
  }
  return best
}

/** Returns `Did you mean "duration"?`, or the list of known names if none is similar. */
export function didYouMean(word: string, known: readonly string[]): Text {
  const name = nearest(word, known)
  return name === null ? msg('hint.known', { known: known.join(', ') }) : msg('hint.didYouMean', { name })
}

/** Formats an untrusted value for a message: quoted, with control characters escaped, at most 60 characters. */
export function show(value: unknown): Text {
  if (typeof value === 'string') return JSON.stringify(value.length > 60 ? `${value.slice(0, 57)}…` : value)
  if (value === null || typeof value === 'number' || typeof value === 'boolean' || value === undefined)
    return String(value)
  if (Array.isArray(value)) return msg('value.list')
  return typeof value === 'object' ? msg('value.object') : msg('value.ofType', { type: typeof value })
}
