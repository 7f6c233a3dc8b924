import { itemListIn, type ItemList } from './values/item-lists.ts'
import { thingsIn } from './values/json-sources.ts'
import type { Proposal } from './proposed-checks.ts'
import { isAsRecorded, placeName, type PlaceValue, type Step } from './traffic/recorded-step.ts'
import type { Place } from './traffic/request-places.ts'
import { isIdPlace } from './values/text-sources.ts'
import type { OwnObjects } from './writes.ts'

/** The items that the user has clicked in a list. The review offers to take any item of that list instead. */

export interface ListedItem {
  /** The step whose response has the list. */
  list: Step
  /** The first use of the id, and its step. */
  clicked: PlaceValue
  step: Step
  /** What `list` has to extract. */
  extract: [name: string, expression: string][]
  /** The variable for each value that belongs to the item. */
  variables: Map<PlaceValue, string>
  /** The recorded id and texts of the item. */
  texts: string[]
  /** The values of all items in the recording. */
  offered: string[]
  /** See `ItemList`. */
  isMixed: boolean
}

/** Limits of the search for a list: earlier steps, the length of their responses, and values. */
const MAX_STEPS_BACK = 50
const MAX_SEARCHED = 2 * 2 ** 20
const MAX_VALUES = 100
/** These links lead to other views of the same list. */
const OF_VIEW = /page|offset|start|limit|size|sort|order$|lang|token|^(?:_|v)$/i

/** @param rounds the steps, in groups that are sent at once. */
export function listedItems(rounds: readonly (readonly Step[])[], own: OwnObjects): ListedItem[] {
  const steps = rounds.flat()
  const items: ListedItem[] = []
  const searched = new Set<string>()
  const names = new Set(steps.flatMap(({ extract }) => [...extract.keys()]))
  for (const [i, step] of steps.entries())
    for (const clicked of own.has(step) ? [] : step.values.filter(canBeClicked)) {
      const key = `${clicked.place.before}${clicked.place.value}`
      if (searched.has(key) || searched.size >= MAX_VALUES || items.some(({ variables }) => variables.has(clicked)))
        continue
      searched.add(key)
      const earlier = rounds
        .slice(
          0,
          rounds.findIndex((round) => round.includes(step)),
        )
        .flat()
      const found = latestList(earlier.slice(-MAX_STEPS_BACK), clicked, step)
      if (found === null) continue
      let name = `any_${placeName(clicked.place).replace(/_?id$/i, '') || 'item'}`
      while (names.has(name)) name += '_'
      const variables = variablesOf(name, found, clicked, steps.slice(i))
      if (steps.slice(i).some((later) => asksForPart(later, variables))) continue
      names.add(name)
      const extract = found.extract.map(([suffix, expression]): [string, string] => [name + suffix, expression])
      const texts = [...new Set([...variables.keys()].map(({ place }) => place.value)), ...found.titles]
      const { list, offered, isMixed = false } = found
      items.push({ list, clicked, step, extract, variables, texts, offered, isMixed })
    }
  return items
}

function canBeClicked({ origin, place }: PlaceValue): boolean {
  const { where, name, value, before, within } = place
  if ((origin !== 'fixed' && origin !== 'extracted') || within !== undefined || !/^[^\s/]{1,200}$/.test(value))
    return false
  if (where === 'path') return /\d/.test(value) ? !/^v\d+$/.test(value) : value.includes('-') && before !== '/'
  return where === 'query'
    ? isIdPlace(place) || (/\d/.test(value) && !OF_VIEW.test(name))
    : where !== 'header' && isIdPlace(place)
}

function latestList(earlier: readonly Step[], value: PlaceValue, step: Step): (ItemList & { list: Step }) | null {
  let length = 0
  for (const list of earlier.toReversed()) {
    if (length > MAX_SEARCHED) break
    length += list.request.response.body.length
    const found = isAsRecorded(list) ? itemListIn(list, value, step) : null
    if (found !== null) return { ...found, list }
  }
  return null
}

/** Values that come from the responses about the item follow it by themselves. @param later from the click on. */
function variablesOf(
  name: string,
  { fields }: ItemList,
  clicked: PlaceValue,
  later: readonly Step[],
): Map<PlaceValue, string> {
  const values = later
    .flatMap((step) => step.values)
    .filter(({ origin, from }) => origin === 'fixed' || (from !== undefined && !later.includes(from.step)))
  return new Map(
    values.flatMap((value): [PlaceValue, string][] => {
      const field = fields.find(
        (one, i) =>
          one.value === value.place.value && (i === 0 ? isSameId(value.place, clicked.place) : one.fits(value)),
      )
      return field === undefined ? [] : [[value, `step.${name}${field.suffix}`]]
    }),
  )
}

/** Short ids of different kinds of objects are often equal. */
function isSameId(place: Place, clicked: Place): boolean {
  if (place.before === clicked.before || place.value.length >= 6) return true
  if (place.where === 'header' || !isIdPlace(place)) return false
  const [things, others] = [place, clicked].map(({ where, name, before }) => thingsIn(where === 'path' ? before : name))
  return things!.length === 0 || others!.length === 0 || things!.some((thing) => others!.includes(thing))
}

/** Whether an address has the recorded id of a part of the item, as in `/posts/3/comments/7`. Other items lack it. */
function asksForPart({ values }: Step, variables: ReadonlyMap<PlaceValue, string>): boolean {
  const path = values.filter(({ place }) => place.where === 'path')
  const at = path.findIndex((value) => variables.has(value))
  return (
    at >= 0 && path.slice(at).some((one) => one.origin === 'fixed' && !variables.has(one) && /\d/.test(one.place.value))
  )
}

/** A proposed check, without what holds only for the recorded items; null if nothing remains. */
export function forAnyItem<T extends Proposal>(proposal: T, items: readonly ListedItem[]): T | null {
  const { kind, check } = proposal
  const [, start, quoted] = /^((?:body|header location) contains )(".*")$/.exec(check) ?? []
  if (quoted === undefined || (kind !== 'success' && kind !== 'redirect')) return proposal
  const text = JSON.parse(quoted) as string
  const places = items
    .flatMap(({ texts }) => texts)
    .flatMap((one) => (one.length > 2 && text.includes(one) ? [text.indexOf(one)] : []))
  if (places.length === 0) return proposal
  const before = text.slice(0, Math.min(...places))
  return kind === 'redirect' && before.length > 1 ? { ...proposal, check: `${start}${JSON.stringify(before)}` } : null
}

/** An extraction whose pattern has the address of a recorded item, for the address of any. */
export function withAnyAddress(expression: string, items: readonly ListedItem[]): string {
  return /^(?:body|header) /.test(expression)
    ? items.reduce(
        (text, { clicked: { place } }) => text.replaceAll(`${place.before}${place.raw}/`, `${place.before}[^/]+/`),
        expression,
      )
    : expression
}
