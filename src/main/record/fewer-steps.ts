import { decoded } from '../imports/common/bodies.ts'
import { escaped } from '../imports/common/extractions.ts'
import { headerOf, type Answer, type RecordedRequest } from './traffic/recorded-request.ts'
import type { Step } from './traffic/recorded-step.ts'

/** If a visit has more requests than a task can have steps, some GET requests are left out. */

/** At most this many requests are replayed to find out which of them return values that others need. */
export const MAX_SENT = 1000

/**
 * Keeps the most important requests, in their original order.
 * @param givesValue whether a later request needs a value from it.
 */
export function mostNeeded<T extends { request: RecordedRequest }>(
  steps: readonly T[],
  max: number,
  givesValue: (step: T) => boolean = () => false,
): T[] {
  const known = new Set<string>()
  const needs = steps.map((step, i) => {
    const { method, url, isPage, response } = step.request
    const isRepeated = known.has(url.pathname)
    known.add(url.pathname)
    const isNeeded = method !== 'GET' || headerOf(response, 'set-cookie') !== undefined || givesValue(step)
    return { step, i, need: isNeeded ? 3 : isPage ? 2 : isRepeated ? 0 : 1 }
  })
  const left = needs.toSorted((one, other) => other.need - one.need || one.i - other.i).slice(0, max)
  return left.toSorted((one, other) => one.i - other.i).map(({ step }) => step)
}

/** How many requests for elements of the same list are kept. */
const MAX_OF_ROW = 3

/**
 * Some pages request each element of a list separately. Keeps only the first few of these requests, because the list
 * may be shorter during the run.
 */
export function withoutRows(steps: readonly Step[]): Step[] {
  const lists = new Lists()
  const counts = new Map<string, number>()
  return steps.filter(({ request: { method, url, isPage, response }, extract }) => {
    const parts = `${url.pathname}${url.search}`.split(/[/?&=]/)
    const isAlone = method !== 'GET' || isPage || extract.size > 0
    const at = isAlone ? -1 : parts.findIndex((part) => part.length > 1 && lists.have(decoded(part) ?? part))
    lists.add(response)
    if (method !== 'GET') counts.clear()
    if (at < 0) return true
    const row = parts.with(at, '').join('/')
    counts.set(row, (counts.get(row) ?? 0) + 1)
    return counts.get(row)! <= MAX_OF_ROW
  })
}

/**
 * How many characters of the latest responses are searched for lists. Pages request the elements soon after the list.
 */
const MAX_OF_LISTS = 2 * 2 ** 20

/** The lists in the latest JSON responses. */
class Lists {
  readonly #responses: Answer[] = []
  #length = 0

  add(response: Answer): void {
    if (!/^\s*[{[]/.test(response.body) || !response.body.includes('[')) return
    this.#responses.push(response)
    this.#length += response.body.length
    while (this.#length > MAX_OF_LISTS && this.#responses.length > 1)
      this.#length -= this.#responses.shift()!.body.length
  }

  have(text: string): boolean {
    // Search the raw text first, so that most bodies need not be parsed.
    const value = new RegExp(`[:[,]\\s*"?${escaped(text)}"?\\s*[,\\]}]`)
    return this.#responses.some(
      (one) => value.test(one.body) && one.json.with(text).some(({ path }) => path.some(Number.isInteger)),
    )
  }
}

/** Whether a background request now gets 404 or 410, and no other step needs its response. */
export function isGone({ request: { method, isPage, response }, extract, live }: Step): boolean {
  return (
    method === 'GET' &&
    !isPage &&
    extract.size === 0 &&
    response.status < 400 &&
    /^4(?:04|10)$/.test(String(live?.status))
  )
}
