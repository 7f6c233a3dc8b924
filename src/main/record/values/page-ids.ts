import { isSecretHeader } from '../../../shared/task/secret-names.ts'
import { CONFIGURED } from './drawn-values.ts'
import { thingsIn } from './json-sources.ts'
import type { Step } from '../traffic/recorded-step.ts'
import type { Place } from '../traffic/request-places.ts'
import { isMadeOfWords } from '../traffic/words.ts'

/**
 * Knows the ids that a page makes by how the visit uses them. Their looks are no safe sign: many random ids have no
 * digit, or no capital letter.
 */

const ID_TEXT = /^[\w-]{6,64}$/
/** Shorter numbers are counted by somebody, and not random. */
const SHORT_NUMBER = /^-?\d{1,7}$/
const OWN_ID = /^(?:_?id|u?uid|guid|key)$/i

/** Whether a write gives this id to a new object, which later requests then address by it. No earlier response had it. */
export function namesNewObject(place: Place, step: Step, steps: readonly Step[]): boolean {
  const { value, within, where } = place
  const { method, response } = step.request
  if (!/^(?:POST|PUT|PATCH)$/.test(method) || response.status >= 400) return false
  if (within !== undefined || !ID_TEXT.test(value) || SHORT_NUMBER.test(value)) return false
  if (where === 'path' ? !isPutAt(value, step) : !isOwnIdField(place, step) || isInPath(value, step)) return false
  const at = steps.indexOf(step)
  // An earlier request may only have made sure that the id is free.
  const isOld = steps.slice(0, at).some((one) => isInPath(value, one) && one.request.response.status < 400)
  if (isOld) return false
  const later = steps.slice(at + 1).filter((one) => addresses(value, one))
  const isCreated = response.status === 201 || later.some(({ request }) => request.method === 'DELETE')
  const isWords = isMadeOfWords(value)
  // Settings are stored under fixed names in the same way: `PUT /settings/theme`, `{"key": "dark-mode"}`.
  if (where === 'path') return !isWords && (isCreated || step.places.places.some((one) => isIdOf(value, one)))
  if (!isWords) return isCreated || later.length > 0
  return isCreated && later.length > 0 && method === 'POST' && !/key/i.test(place.name)
}

/** Whether the page may have made an id that is not drawn, because it may also be a constant of its scripts. */
export function mayBeMade(place: Place, step: Step, steps: readonly Step[]): boolean {
  if (isHeaderId(place)) return true
  const { name, value } = place
  if (step.request.method !== 'POST' || !/^_?id$/i.test(name) || !ID_TEXT.test(value)) return false
  return steps.findIndex((one) => isInPath(value, one)) > steps.indexOf(step)
}

function isPutAt(value: string, { request: { method, url } }: Step): boolean {
  return method === 'PUT' && url.pathname.replace(/\/$/, '').endsWith(`/${value}`)
}

/** `id`, or `noteId` in a request to `/notes`. In contrast, `folderId` would name something that exists. */
function isOwnIdField({ where, name }: Place, { request: { url } }: Step): boolean {
  if (where === 'header' || CONFIGURED.test(name)) return false
  if (OWN_ID.test(name)) return true
  const subject = thingsIn(url.pathname).at(-1)
  return /(?:[-_]id|Id|ID)$/.test(name) && subject !== undefined && thingsIn(name).at(-1) === subject
}

function addresses(value: string, step: Step): boolean {
  return isInPath(value, step) || step.places.places.some((place) => isIdOf(value, place))
}

function isInPath(value: string, { places: { places } }: Step): boolean {
  return places.some((place) => place.where === 'path' && place.value.replace(/\.\w+$/, '') === value)
}

function isIdOf(value: string, place: Place): boolean {
  return place.value === value && place.where !== 'header' && /ids?(?:\[\d*\])?$/i.test(place.name)
}

/** Headers in which a page says which browser, tab or request it is. */
const OF_SENDER =
  /(?:^|[-_])(?:tab|window|browser|device|visitor|push|socket|connection|request|correlation)[-_]?(?:u?u?id|ref)$/i
/** Headers of the protocol, and those that describe the program. */
const DESCRIBES =
  /^(?:accept|content|if)-|^x-requested-with$|version|build|release|commit|revision|hash|agent|time|date/i

/** Whether a header has an id of the browser, the tab or the request. */
export function namesSender(place: Place): boolean {
  return isHeaderId(place) && OF_SENDER.test(place.name) && !CONFIGURED.test(place.name)
}

/** Whether a header has an id. It may be made by the page, or be a constant of its scripts. */
export function isHeaderId({ where, name, value, within }: Place): boolean {
  if (where !== 'header' || within !== undefined || isSecretHeader(name) || DESCRIBES.test(name)) return false
  if (!ID_TEXT.test(value) || SHORT_NUMBER.test(value)) return false
  return OF_SENDER.test(name) || !isMadeOfWords(value)
}
