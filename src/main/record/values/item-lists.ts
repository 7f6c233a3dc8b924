import { formatExtraction, type Extraction } from '../../../shared/task/expressions/extraction.ts'
import { ALL } from '../../../shared/task/expressions/json-path.ts'
import { namesLogout } from '../../../shared/task/users/logout.ts'
import { escaped } from '../../imports/common/extractions.ts'
import { hasOtherLists, listPrefix } from './clicked-list.ts'
import { leavesIn, type JsonKey, type Leaf } from '../traffic/json-leaves.ts'
import { isNamedLike } from './json-sources.ts'
import type { PlaceValue, Step } from '../traffic/recorded-step.ts'
import type { Place } from '../traffic/request-places.ts'
import { extracted, isDistinct } from './sources.ts'
import { isIdPlace } from './text-sources.ts'

/** Finds the list from which a request has taken an id: a JSON array, links of the same form, or fields of the same name. */

/** A way to extract a random item of a list. */
export interface ItemList {
  /** The extraction with its fields, by what follows its name: `''`, `.slug`. */
  extract: [suffix: string, expression: string][]
  /** The values of the recorded item that requests can send, the id first. */
  fields: { suffix: string; value: string; fits: (value: PlaceValue) => boolean }[]
  /** Texts by which responses can name the recorded item. */
  titles: string[]
  /** The values of all items in the recording. */
  offered: string[]
  /** The extraction also finds the items of other lists of the page. */
  isMixed?: boolean
}

/** @param step the one that sends the value. @param from the earlier one whose response is searched. */
export function itemListIn(from: Step, value: PlaceValue, step: Step): ItemList | null {
  const { response } = from.request
  if (from.live === null || !response.body.includes(value.place.raw.replaceAll('"', ''))) return null
  if (response.json.isJson) return jsonList(from, value.place)
  if (value.place.where === 'form' || value.place.where === 'part') return fieldList(from, value.place)
  for (const varying of varyingWith(value, step)) {
    const found = linkList(from, varying, step)
    if (found !== null) return found
  }
  return null
}

/** The different values of an extraction in the recording and in the replay; null unless both have several. */
function choicesIn({ request, live }: Step, extraction: Extraction, recorded: string): [string[], string[]] | null {
  const [before, now] = [request.response, live!].map((answer) => {
    const all = extracted(answer, formatExtraction({ ...extraction, which: 'all' } as Extraction)) ?? '[]'
    return [...new Set(leavesIn(JSON.parse(all)).map(({ value }) => String(value)))]
  })
  const isListed = before!.includes(recorded) || extraction.source === 'json'
  return isListed && before!.length > 1 && now!.length > 1 ? [before!, now!] : null
}

/** Fields that a request sends along with the id of an item. Others, such as a quantity, can be equal by chance. */
const OF_ITEM = /slug|sku|code|name|title|version|price/i

function jsonList(from: Step, place: Place): ItemList | null {
  const { json } = from.request.response
  const isLike = (leaf: Leaf, other: Place): boolean => isNamedLike(leaf, json, other, from.request.url.pathname)
  const depthOf = ({ path }: Leaf): number => path.length - path.findLastIndex(Number.isInteger)
  const [leaf] = json
    .with(place.value)
    .filter((one) => json.isOneOfMany(one.path) && (isDistinct(place.value) || isLike(one, place)))
    .toSorted((one, other) => depthOf(one) - depthOf(other))
  if (leaf === undefined) return null
  const element = leaf.path.slice(0, leaf.path.findLastIndex(Number.isInteger) + 1)
  const anyOf = (path: readonly JsonKey[]): Extraction => ({
    source: 'json',
    path: { steps: path.map((key) => (typeof key === 'number' ? ALL : key)) },
    which: 'random',
  })
  const suffixOf = (path: readonly JsonKey[]): string => path.map((key) => `.${key}`).join('')
  const countOf = (path: readonly JsonKey[]): number =>
    from.live!.json.leaves.filter((one) => one.value !== null && isSamePlace(one.path, path)).length
  const id = leaf.path.slice(element.length)
  const choices = /^(?:\.[\w-]+)*$/.test(suffixOf(id)) ? choicesIn(from, anyOf(leaf.path), place.value) : null
  if (choices === null) return null
  const own = leavesIn(json.valueAt(element)).filter(({ path }) => path.length === 1 && path[0] !== id.join('.'))
  const others = own.filter(({ path }) => /^[\w-]+$/.test(String(path[0]))).slice(0, MAX_FIELDS)
  return {
    // Only elements that have the id, because a list can also hold headings or adverts.
    extract: [['', formatExtraction(id.length === 0 ? anyOf(element) : withField(anyOf(element), id))]],
    fields: [
      { suffix: suffixOf(id), value: place.value, fits: () => false },
      ...others.map(({ path, value }) => ({
        suffix: suffixOf(path),
        value: String(value),
        fits: ({ place: other, from: source }: PlaceValue) =>
          (source?.step === from || isIdPlace(other) || OF_ITEM.test(other.name)) &&
          isLike({ path: [...element, ...path], value }, other) &&
          countOf([...element, ...path]) >= countOf(leaf.path),
      })),
    ],
    titles: own.flatMap(({ value }) => (typeof value === 'string' ? [value] : [])),
    offered: choices[0],
  }
}

const MAX_FIELDS = 100

function isSamePlace(one: readonly JsonKey[], other: readonly JsonKey[]): boolean {
  return one.length === other.length && one.every((key, i) => typeof key === 'number' || key === other[i])
}

function withField(extraction: Extraction, field: readonly JsonKey[]): Extraction {
  if (extraction.source !== 'json') return extraction
  const filter = { where: [{ path: { steps: [...field] }, operator: null, value: null }] }
  return { ...extraction, path: { steps: extraction.path.steps.with(-1, filter) } }
}

/** Each row of the page has a form with the id, such as "Add to cart". */
function fieldList(from: Step, { name, value }: Place): ItemList | null {
  const extraction = { source: 'input', name, which: 'random' } as const
  const [offered] = choicesIn(from, extraction, value) ?? []
  const fields = [{ suffix: '', value, fits: () => false }]
  if (offered === undefined) return null
  const field = `^(?=<[^<>]*\\sname=["']?${escaped(name)}["'\\s/>])<[^<>]*\\svalue=["']?([^"'\\s>]*)`
  const isMixed = hasOtherLists(from.request.response.body, field, value)
  return { extract: [['', formatExtraction(extraction)]], fields, titles: [], offered, isMixed }
}

/** The parts of an address that can differ between its links: the value alone, or with a neighbour, as in `/t/a-trip/12`. */
function varyingWith(value: PlaceValue, { values }: Step): Place[][] {
  const { place } = value
  const path = values.flatMap((one) => (one.place.where === 'path' && one.place.within === undefined ? one.place : []))
  const at = path.indexOf(place)
  const neighbours = at < 0 ? [] : [path[at + 1], path[at - 1]].flatMap((one) => one ?? [])
  return [[place], ...neighbours.filter((one) => /[\d-]/.test(one.value)).map((one) => [place, one])]
}

/** Links with these words are commands beside the items. */
const COMMAND = /^(?:new|add|create|edit|delete|remove|search|all|import|export|settings|feed|rss)$/i

function linkList(from: Step, varying: readonly Place[], step: Step): ItemList | null {
  const [place, neighbour] = varying as [Place, Place?]
  const isNumber = ({ value }: Place): boolean => /^\d+$/.test(value)
  const decoding = isNumber(place) ? {} : { isDecoded: true as const }
  for (const word of ['[\\w.~%-]+', '[\\w.~%]+-[\\w.~%-]+']) {
    const shapeOf = (one: Place): string => (isNumber(one) ? '\\d+' : one === place ? word : '[\\w.~%-]+')
    const patternWith = (groups: readonly Place[]): string =>
      linkPattern(step, (one) =>
        !varying.includes(one) ? null : groups.includes(one) ? `(${shapeOf(one)})` : shapeOf(one),
      )
    const { body } = from.request.response
    const { prefix, isMixed } = listPrefix(body, patternWith([place]), place.raw, neighbour === undefined)
    const extraction = { source: 'body', pattern: prefix + patternWith([place]), which: 'random', ...decoding } as const
    const choices = choicesIn(from, extraction, place.value)
    if (choices === null || choices.flat().some((one) => COMMAND.test(one) || namesLogout(one))) continue
    const recorded = linkPattern(step, (one) => (varying.includes(one) ? escaped(one.raw) : null))
    const [, title = ''] = new RegExp(`${recorded}[^<>]*>(?:\\s*<[^<>]*>){0,5}([^<>]*)`).exec(body) ?? []
    const [titles, [offered]] = [[title.trim()], choices]
    if (neighbour === undefined)
      return {
        extract: [['', formatExtraction(extraction)]],
        fields: [{ suffix: '', value: place.value, fits: () => false }],
        titles,
        offered,
        isMixed,
      }
    const inOrder = step.places.places.filter((one) => varying.includes(one))
    const suffixOf = (one: Place): string => (one === place ? '.id' : isNumber(one) ? '.number' : '.slug')
    return {
      extract: [
        ['', formatExtraction({ source: 'body', pattern: prefix + patternWith(varying), which: 'random' })],
        ...inOrder.map((one, i): [string, string] => [
          suffixOf(one),
          `group ${i + 1}${isNumber(one) ? '' : ' decoded'}`,
        ]),
      ],
      fields: varying.map((one) => ({
        suffix: suffixOf(one),
        value: one.value,
        fits: (other) => other.place.where === 'path' && other.place.before === one.before,
      })),
      titles,
      offered,
      isMixed,
    }
  }
  return null
}

/**
 * A pattern for links to the address of a step, on any server.
 * @param patternOf null for a place that is as in the step.
 */
function linkPattern({ places, values }: Step, patternOf: (place: Place) => string | null): string {
  const isFixed = (place: Place): boolean => values.some((one) => one.place === place && one.origin === 'fixed')
  const written = (place: Place): string => patternOf(place) ?? (isFixed(place) ? escaped(place.raw) : `[^/&"'<>]*`)
  const [path, query] = ['path', 'query'].map((where) => places.places.filter((place) => place.where === where))
  const last = query!.findLastIndex((place) => patternOf(place) !== null)
  const fields = query!.slice(0, last + 1).map((place) => escaped(place.before) + written(place))
  // A relative link begins after the folder of its page, and before the first part that varies.
  const varies = path!.findIndex((place) => patternOf(place) !== null)
  const split = Math.max(0, varies < 0 ? path!.length - 1 : varies - 1)
  const [folder, rest] = [path!.slice(0, split).map((place) => `${written(place)}/`), path!.slice(split).map(written)]
  const start = `href=["'](?:(?:https?://[^/"']+)?/${folder.join('')}|[./]*)${rest.join('/')}/?`
  return last < 0 ? `${start}["'?#]` : `${start}\\?${fields.join('(?:&amp;|[&;])')}["'&;#]`
}
