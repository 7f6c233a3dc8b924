import type { ReviewItem, ValueChoice } from '../../shared/contract/recording.ts'
import { MASK } from '../../shared/task/secrets/mask-spec.ts'
import type { Credentials } from './credentials.ts'
import { placeName, type PlaceValue, type Step } from './recorded-step.ts'
import type { Place } from './request-places.ts'
import { showsSameThing } from './same-things.ts'
import { isDistinct } from './sources.ts'
import type { Piece } from './text.ts'
import { isIdPlace } from './text-sources.ts'

/** The values of a recording for review, and how each is written in the task. */

export interface Reviewed {
  items: ReviewItem[]
  /** The text for a value of a step; undefined: as recorded. */
  piecesOf: (value: PlaceValue) => readonly Piece[] | undefined
  /** Values that the user chose to take from the data file: the column and the recorded value. */
  columns: [name: string, value: string][]
}

/** Columns of every user. */
export const OF_USERS: readonly string[] = ['name', 'password']
const MAX_SHOWN = 500
const MAX_ITEMS = 1000

/**
 * @param choices by id of the item. The items and their ids do not depend on the choices.
 * @param users the recorded user, and the user of the replay if that was another one.
 */
export function reviewOf(
  steps: readonly Step[],
  labels: readonly string[],
  choices: ReadonlyMap<string, ValueChoice>,
  users: readonly Credentials[],
): Reviewed {
  const login = steps.findIndex(({ values }) => values.some(({ origin }) => origin === 'password'))
  /** Whether it is unconfirmed that a step returns the same object for every user. */
  const isUnsure = (step: number): boolean =>
    users.length === 1 || (users.length > 1 && !showsSameThing(steps, step - 1, users[0]!.name))
  const groups = Map.groupBy(
    steps.flatMap((step, i) =>
      step.values.filter(isReviewed).map((value) => ({ value, step: i + 1, label: labels[i]! })),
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
  const pieces = new Map<PlaceValue, readonly Piece[] | undefined>()
  const columns = new Map<string, string>()
  const items = [...groups.values()].slice(0, MAX_ITEMS).map((places, i): ReviewItem => {
    const { value } = places[0]!
    const choicesOfItem = choicesOf(value)
    const as = choices.get(String(i)) ?? choicesOfItem[0]!
    if (as === 'data') {
      const column = freeName(placeName(value.place), [...OF_USERS, ...columns.keys()])
      columns.set(column, value.place.value)
      for (const one of places) pieces.set(one.value, [{ variable: `users.${column}` }])
    } else if (as === 'fixed') for (const one of places) pieces.set(one.value, undefined)
    return {
      id: String(i),
      name: value.place.where === 'path' && isId(value.place) ? placeName(value.place) : value.place.name,
      value: value.origin === 'password' ? MASK : shortened(value.place.value),
      origin: value.origin,
      ...(login >= 0 && places[0]!.step > login + 1 && isFixedId(value) && places.some(({ step }) => isUnsure(step))
        ? { canBelongToUser: true }
        : {}),
      ...(value.from === undefined
        ? {}
        : { from: { step: steps.indexOf(value.from.step) + 1, expression: value.from.expression } }),
      places: places.map(({ value: { place }, step, label }) => ({
        step,
        place: `${label}${place.name === '' ? '' : `: ${place.name}`}`,
      })),
      as,
      choices: choicesOfItem,
    }
  })
  return { items, piecesOf: (value) => (pieces.has(value) ? pieces.get(value) : value.pieces), columns: [...columns] }
}

/** Headers, names of fields and words of a path rarely differ for each user. */
function isReviewed({ origin, place }: PlaceValue): boolean {
  return (
    origin !== 'fixed' ||
    (place.value !== '' && !/^(?:header|key)$/.test(place.where) && (place.where !== 'path' || isId(place)))
  )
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
