import type { ReviewItem, ValueChoice } from '../../shared/contract/recording.ts'
import { MASK } from '../../shared/task/secrets/mask-spec.ts'
import type { Credentials } from './traffic/credentials.ts'
import type { ListedItem } from './listed-items.ts'
import { isHeaderId, mayBeMade } from './values/page-ids.ts'
import type { Answer } from './traffic/recorded-request.ts'
import { isAsRecorded, placeName, type PlaceValue, type Step } from './traffic/recorded-step.ts'
import type { Place } from './traffic/request-places.ts'
import { isDistinct } from './values/sources.ts'
import type { Piece } from './traffic/text.ts'
import { isIdPlace } from './values/text-sources.ts'

/** The values of a recording for review, and how each is written in the task. */

export interface Reviewed {
  items: ReviewItem[]
  /** The text for a value of a step; undefined: as recorded. */
  piecesOf: (value: PlaceValue) => readonly Piece[] | undefined
  /** Values that the user chose to take from the data file: the column and the recorded value. */
  columns: [name: string, value: string][]
  /** The lists of which the user chose to take any item. */
  anyItems: ListedItem[]
}

/** Columns of every user. */
export const OF_USERS: readonly string[] = ['name', 'password']
const MAX_SHOWN = 500
const MAX_ITEMS = 1000
const MAX_EXAMPLES = 3

/**
 * @param choices by id of the item. The items and their ids do not depend on the choices.
 * @param users the recorded user, and the user of the replay if that was another one.
 */
export function reviewOf(
  steps: readonly Step[],
  labels: readonly string[],
  choices: ReadonlyMap<string, ValueChoice>,
  users: readonly Credentials[],
  listed: readonly ListedItem[],
): Reviewed {
  const groups = groupsOf(steps, labels, listed)
  const clickedIn = (places: readonly Use[]): ListedItem | undefined =>
    listed.find(({ clicked }) => places.some(({ value }) => value === clicked))
  const anyItems = groups.flatMap((places, i) => (choices.get(String(i)) === 'any' ? (clickedIn(places) ?? []) : []))
  const pieces = new Map<PlaceValue, readonly Piece[] | undefined>()
  const columns = new Map<string, string>()
  const items = groups.map((places, i): ReviewItem => {
    const { value } = places[0]!
    const clicked = clickedIn(places)
    // The other values of an item follow its id.
    const followed = anyItems.find((item) => item !== clicked && item.variables.has(value))
    const list = (followed ?? clicked)?.list
    const choicesOfItem: ValueChoice[] = followed
      ? ['any']
      : [...choicesOf(value), ...(clicked ? ['any' as const] : [])]
    const as = (followed ? undefined : choices.get(String(i))) ?? choicesOfItem[0]!
    if (as === 'data') {
      const column = freeName(placeName(value.place), [...OF_USERS, ...columns.keys()])
      columns.set(column, value.place.value)
      for (const one of places) pieces.set(one.value, [{ variable: `users.${column}` }])
    } else if (as === 'fixed') for (const one of places) pieces.set(one.value, undefined)
    return {
      id: String(i),
      name: value.place.where === 'path' && (isId(value.place) || list) ? placeName(value.place) : value.place.name,
      value: value.origin === 'password' ? MASK : shortened(value.place.value),
      origin: value.origin,
      ...(isUnique(value) ? { example: shortened(value.live) } : {}),
      ...(mayDiffer(places, steps, users) ? { canBelongToUser: true } : {}),
      ...(value.from === undefined
        ? {}
        : { from: { step: steps.indexOf(value.from.step) + 1, expression: value.from.expression } }),
      ...(list && { listStep: steps.indexOf(list) + 1 }),
      ...(clicked && { listItems: listItemsOf(clicked) }),
      places: places.map(({ value: { place }, step, label }) => ({
        step,
        place: `${label}${place.name === '' ? '' : `: ${place.name}`}`,
      })),
      as,
      choices: choicesOfItem,
    }
  })
  for (const [value, variable] of anyItems.flatMap(({ variables }) => [...variables])) pieces.set(value, [{ variable }])
  return {
    items,
    anyItems,
    piecesOf: (value) => (pieces.has(value) ? pieces.get(value) : value.pieces),
    columns: [...columns],
  }
}

interface Use {
  value: PlaceValue
  /** Counted from 1. */
  step: number
  label: string
}

/** Whether a value that is sent as recorded is an id, of which each user may need their own. */
function mayDiffer(uses: readonly Use[], steps: readonly Step[], users: readonly Credentials[]): boolean {
  const { value, step: first } = uses[0]!
  if (value.origin === 'fixed' && mayBeMade(value.place, steps[first - 1]!, steps)) return true
  if (!isFixedId(value)) return false
  const login = steps.findIndex(({ values }) => values.some(({ origin }) => origin === 'password'))
  /** Whether it is unconfirmed that a step returns the same object for every user. */
  const isUnsure = ({ step }: Use): boolean =>
    users.length === 1 || (users.length > 1 && !showsSameThing(steps, step - 1, users[0]!.name))
  return login >= 0 && first > login + 1 && uses.some(isUnsure)
}

/** The uses of each value that the review lists. */
function groupsOf(steps: readonly Step[], labels: readonly string[], listed: readonly ListedItem[]): Use[][] {
  const isListed = (value: PlaceValue): boolean => listed.some(({ variables }) => variables.has(value))
  const groups = Map.groupBy(
    steps.flatMap((step, i) =>
      step.values
        .filter((value) => isReviewed(value) || isListed(value))
        .map((value) => ({ value, step: i + 1, label: labels[i]! })),
    ),
    ({ value: { place, origin, from } }) =>
      JSON.stringify([
        origin === 'time' ? place.name : place.value,
        origin,
        // Recorded values can be equal by chance, such as numbers.
        origin === 'fixed' ? [place.where, place.name, place.before] : null,
        from === undefined ? null : [steps.indexOf(from.step), from.expression],
      ]),
  )
  return [...groups.values()].slice(0, MAX_ITEMS)
}

/** Headers, names of fields and words of a path rarely differ for each user. */
function isReviewed({ origin, place }: PlaceValue): boolean {
  return (
    origin !== 'fixed' ||
    (place.value !== '' && !/^(?:header|key)$/.test(place.where) && (place.where !== 'path' || isId(place))) ||
    isHeaderId(place)
  )
}

function isUnique({ origin, pieces = [] }: PlaceValue): boolean {
  const isDrawn = pieces.some((piece) => typeof piece !== 'string' && piece.variable.startsWith('draw.'))
  return origin === 'random' || (origin === 'typed' && isDrawn)
}

/** Whether a value is an id that the task sends as recorded. */
function isFixedId({ origin, place }: PlaceValue): boolean {
  return origin === 'fixed' && isIdPlace(place) && (/^[1-9]\d*$/.test(place.value) || isDistinct(place.value))
}

function isId({ value }: Place): boolean {
  return /\d/.test(value)
}

function choicesOf({ origin }: PlaceValue): ValueChoice[] {
  if (origin === 'user' || origin === 'password') return ['found']
  return origin === 'fixed' || origin === 'lost' ? ['fixed', 'data'] : ['found', 'fixed', 'data']
}

/** Long texts are cut. */
export function shortened(text: string): string {
  return text.length > MAX_SHOWN ? `${text.slice(0, MAX_SHOWN)}…` : text
}

function freeName(base: string, taken: readonly string[]): string {
  for (let n = 1; ; n++) {
    const name = n === 1 ? base : `${base}${n}`
    if (!taken.includes(name)) return name
  }
}

/** Results by response. Cached, because a response is compared once for each id in its request. */
const sameThings = new WeakMap<Answer, boolean>()

/**
 * Whether an id refers to the same object when another user sends it: the step's replayed response contains all words
 * of the recorded one. The status is not enough, because a page for a missing object often has status 200 too. A
 * redirect is judged by its target page.
 * @param ownName the recorded user's name, which may be missing in the replay.
 */
function showsSameThing(steps: readonly Step[], i: number, ownName: string): boolean {
  const { live, request } = steps[i]!
  const isRedirect = request.response.status >= 300 && request.response.status < 400
  if (live === null || !isAsRecorded(steps[i]!)) return false
  if (isRedirect) return i + 1 === steps.length || showsSameThing(steps, i + 1, ownName)
  return sameThings.getOrInsertComputed(live, () => hasWordsOf(request.response, live, ownName))
}

function hasWordsOf(recorded: Answer, live: Answer, ownName: string): boolean {
  const text = visibleText(live)
  const own = wordsIn(ownName.toLowerCase())
  return [...wordsIn(visibleText(recorded))].every((word) => own.has(word) || text.includes(word))
}

/** Skips letters next to digits, because they are parts of ids and tokens. */
function wordsIn(text: string): Set<string> {
  return new Set(text.match(/(?<![\p{L}\d])\p{L}{3,}(?![\p{L}\d])/gu))
}

/** The visible text of a response, in lower case. */
function visibleText({ body, json }: Answer): string {
  const text = !json.isJson ? body : json.leaves.map(({ value }) => value).join(' ')
  return text
    .split(/<(?=script|style)/i)
    .map((part, i) => (i === 0 ? part : part.replace(/^[^]*?<\/(?:script|style)/i, '<')))
    .join('')
    .replace(/<[^<>]*>/g, ' ')
    .toLowerCase()
}

function listItemsOf({ offered, isMixed }: ListedItem): NonNullable<ReviewItem['listItems']> {
  return { count: offered.length, examples: offered.slice(0, MAX_EXAMPLES), ...(isMixed && { isMixed }) }
}
