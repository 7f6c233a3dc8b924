import type { Answer } from './recorded-request.ts'
import { isAsRecorded, type Step } from './recorded-step.ts'

/**
 * Checks whether an id refers to the same object when another user sends it. The status is not enough, because a page
 * for a missing object often has status 200 too.
 */

/** Results by response. Cached, because a response is compared once for each id in its request. */
const known = new WeakMap<Answer, boolean>()

/**
 * Whether a step's replayed response contains all words of the recorded one. A redirect is judged by its target page.
 * @param ownName the recorded user's name, which may be missing in the replay.
 */
export function showsSameThing(steps: readonly Step[], i: number, ownName: string): boolean {
  const { live, request } = steps[i]!
  const isRedirect = request.response.status >= 300 && request.response.status < 400
  if (live === null || !isAsRecorded(steps[i]!)) return false
  if (isRedirect) return i + 1 === steps.length || showsSameThing(steps, i + 1, ownName)
  const isSame = known.get(live) ?? hasWordsOf(request.response, live, ownName)
  known.set(live, isSame)
  return isSame
}

function hasWordsOf(recorded: Answer, live: Answer, ownName: string): boolean {
  const text = textOf(live)
  const own = wordsIn(ownName.toLowerCase())
  return [...wordsIn(textOf(recorded))].every((word) => own.has(word) || text.includes(word))
}

/** Skips letters next to digits, because they are parts of ids and tokens. */
function wordsIn(text: string): Set<string> {
  return new Set(text.match(/(?<![\p{L}\d])\p{L}{3,}(?![\p{L}\d])/gu))
}

/** The visible text of a response, in lower case. */
function textOf({ body, json }: Answer): string {
  const text = !json.isJson ? body : json.leaves.map(({ value }) => value).join(' ')
  return text
    .split(/<(?=script|style)/i)
    .map((part, i) => (i === 0 ? part : part.replace(/^[^]*?<\/(?:script|style)/i, '<')))
    .join('')
    .replace(/<[^<>]*>/g, ' ')
    .toLowerCase()
}
