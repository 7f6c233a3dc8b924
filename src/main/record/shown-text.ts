import { formatJsonPath, ALL } from '../../shared/task/expressions/json-path.ts'
import { encodedPattern } from '../engine/iteration/extraction/text-place.ts'
import { literally } from '../../shared/task/expressions/template-text.ts'
import type { JsonKey } from './traffic/json-leaves.ts'
import { holds } from './proposed-checks.ts'
import type { Answer } from './traffic/recorded-request.ts'

/** How a response shows a text that the replay has made unique by random digits. */

export interface UniqueText {
  recorded: string
  live: string
  /** The random part of `live`. It survives escaping, Markdown and changes of case. */
  digits: string
}

export interface ShownText {
  /** What a check looks at, such as `body` or `$.items[*].title`. */
  subject: string
  /** The operator that finds the whole text; null if the site has changed it, so that only the digits can be found. */
  operator: '==' | 'contains' | null
  /** Whether it is an element of a list, and which; `some` if the place is unknown. */
  inList: 'first' | 'some' | null
}

/** Where pages list results. They repeat the search term in their title, headings and fields, but rarely here. */
const RESULTS = ['a', 'td', 'li']
/** Fields in which a response repeats its request. */
const OF_REQUEST =
  /^(?:q|s|self|next|prev|previous|first|last|message|msg)$|query|search|term|filter|param|url|href|link/i
/** A box with a message such as "… was created". Its text comes from the session, not from the saved object. */
const MESSAGE =
  /class=["'][^"'<>]*\b(?:alert|flash|toast|notice|success)\b[^"'<>]*["'](?:(?!<\/(?:div|p|li|ul)>)[^]){0,400}$/
/** How much of a page before a text says what kind of place it is in. */
const CONTEXT = 1500

/**
 * Null if the response does not show the text, or only repeats it.
 * @param isSearched whether the request has asked for the text. The response may then repeat it without having found it.
 * @param user the name of the user, which no path may contain.
 */
export function shownText(answer: Answer, text: UniqueText, isSearched: boolean, user: string): ShownText | null {
  if (!answer.body.includes(text.digits)) return null
  const found = answer.json.isJson ? inJson(answer, text, isSearched, user) : inPage(answer, text, isSearched)
  const has = (subject: string, operator: string, value: string): boolean =>
    holds(`${subject} ${operator} ${JSON.stringify(literally(value))}`, answer)
  const place = found.find(({ subject }) => has(subject, 'contains', text.digits))
  if (place === undefined) return null
  const operators = answer.json.isJson ? (['==', 'contains'] as const) : (['contains'] as const)
  return { ...place, operator: operators.find((one) => has(place.subject, one, text.live)) ?? null }
}

type Found = Omit<ShownText, 'operator'>

function inJson({ json }: Answer, { live, digits }: UniqueText, isSearched: boolean, user: string): Found[] {
  const isEcho = (path: JsonKey[]): boolean =>
    path.slice(path.findLastIndex(Number.isInteger) + 1).some((key) => OF_REQUEST.test(String(key)))
  return json.leaves
    .filter(({ path, value }) => String(value).includes(digits) && !(isSearched && isEcho(path)))
    .toSorted((one, other) => Number(other.value === live) - Number(one.value === live))
    .slice(0, 1)
    .map(({ path }) => {
      const steps = path.map((key) => (typeof key === 'number' || /\d/.test(key) || key === user ? ALL : key))
      const index = path.find(Number.isInteger)
      const isFirst = index === 0 && json.isOneOfMany(path)
      return { subject: formatJsonPath({ steps }), inList: index === undefined ? null : isFirst ? 'first' : 'some' }
    })
}

function inPage({ body }: Answer, { digits }: UniqueText, isSearched: boolean): Found[] {
  if (isSearched) return RESULTS.map((tag) => ({ subject: `css "${tag}"`, inList: 'some' }))
  const befores = [...body.matchAll(new RegExp(digits, 'g'))].map(({ index }) =>
    body.slice(Math.max(0, index - CONTEXT), index),
  )
  if (befores.some((before) => MESSAGE.test(before))) return []
  const isListed = befores.every((before) => /^<(?:li|tr|article)$/i.test(before.match(LIST_TAG)?.at(-1) ?? ''))
  return [{ subject: 'body', inList: isListed ? 'some' : null }]
}

const LIST_TAG = /<\/?(?:li|tr|article)\b/gi

/** Where a body has a text. For one that the site has rewritten, such as Markdown, its longest word stands in. */
export function placesOfRecorded(body: string, { recorded }: UniqueText): number[] {
  const words = (recorded.match(/[\p{L}\d]+/gu) ?? []).toSorted((one, other) => other.length - one.length)
  const stem = recorded.trim().replace(/(?:@[^\s@]+|\.\w{1,8})$/, '')
  for (const text of [stem, words[0] ?? '']) {
    const places = text === '' || text.length > MAX_SEARCHED ? [] : body.matchAll(new RegExp(encodedPattern(text), 'g'))
    const found = [...places].map(({ index }) => index)
    if (found.length > 0) return found
  }
  return []
}

/** A longer text would need a very large regular expression. */
const MAX_SEARCHED = 200

/**
 * Where the replay has added its text to a list that still has the recorded one. Null if it has not, because it has
 * replaced the recorded text, or the visit has deleted that.
 */
export function addedAt(recorded: Answer, live: Answer, text: UniqueText): 'start' | 'elsewhere' | null {
  const places = placesOfRecorded(live.body, text)
  if (places.length <= placesOfRecorded(recorded.body, text).length) return null
  const at = live.body.indexOf(text.digits)
  return places.filter((place) => place < at).length <= 1 && places.some((place) => place > at) ? 'start' : 'elsewhere'
}
