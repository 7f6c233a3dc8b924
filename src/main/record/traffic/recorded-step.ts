import type { RequestSpec } from '../../../shared/task/task.ts'
import { escaped } from '../../imports/common/extractions.ts'
import { encoded } from '../../imports/common/template-parts.ts'
import { hasErrors, reportsFailure } from './json-results.ts'
import { headerOf, type Answer, type RecordedRequest } from './recorded-request.ts'
import { otherRedirect, redirectQuery, refusalIn } from './refusals.ts'
import type { Place, RequestPlaces } from './request-places.ts'
import { singular } from '../../imports/common/names.ts'
import { variableName, type Piece } from './text.ts'

/** A recorded request that becomes a step of the task, with its values and its response in the replay. */
export interface Step {
  request: RecordedRequest
  places: RequestPlaces
  values: PlaceValue[]
  /** Expressions by name, for later steps. */
  extract: Map<string, string>
  live: Answer | null
  /** How long the response took in the replay. */
  liveMs?: number
  /** Whether the site accepts the request only with the headers `Origin` and `Referer`. */
  namesPage: boolean
  /** The request is a long poll, or needs a value that the site did not return in the replay. */
  isLeftOut: boolean
}

/** Where a value comes from. `random`: an id that the page generates. `lost`: missing in the replay. */
export type Origin = 'fixed' | 'extracted' | 'user' | 'password' | 'typed' | 'time' | 'random' | 'lost'

export interface PlaceValue {
  place: Place
  origin: Origin
  /** The text in the task; undefined: as recorded. */
  pieces?: readonly Piece[]
  /** The value that was sent in the replay. */
  live: string
  /** For an extracted value: the step that it comes from, and the expression that extracts it. */
  from?: { step: Step; expression: string }
  /** True for a short value, which may have matched its source by chance. */
  isGuess?: boolean
  /** True for a name that the server has given to a new object. */
  isAssigned?: boolean
}

/** The request with its values. @param piecesOf returns the text for a value; undefined: as recorded. */
export function recordedRequest(
  { places, values, namesPage }: Step,
  piecesOf: (value: PlaceValue) => readonly Piece[] | undefined,
): RequestSpec {
  const byPlace = new Map(values.map((value) => [value.place, value]))
  const parts = new Map<Place, Set<Place>>()
  for (const { place: one } of values)
    for (let place = one; place.within !== undefined; place = place.within)
      parts.set(place.within, (parts.get(place.within) ?? new Set()).add(place))
  const textOf = (place: Place): readonly Piece[] | undefined => {
    const value = byPlace.get(place)
    const pieces = value === undefined ? joined(place, [...(parts.get(place) ?? [])], textOf) : piecesOf(value)
    return pieces === undefined || place.encoding === undefined ? pieces : [encoded(pieces, place.encoding)]
  }
  return places.write(textOf, namesPage)
}

/** Rebuilds a value with its dynamic parts replaced. Returns undefined if all parts stay as recorded. */
function joined(
  place: Place,
  parts: readonly Place[],
  textOf: (part: Place) => readonly Piece[] | undefined,
): readonly Piece[] | undefined {
  const texts = parts.toSorted((one, other) => one.at! - other.at!).map((part) => ({ part, pieces: textOf(part) }))
  if (texts.every(({ pieces }) => pieces === undefined)) return undefined
  let end = 0
  const written = texts.flatMap(({ part: { at = 0, raw }, pieces }) => {
    const before = place.value.slice(end, at)
    end = at + raw.length
    return [before, ...(pieces ?? [raw])]
  })
  return [...written, place.value.slice(end)].filter((piece) => piece !== '')
}

/** Any request can have the password in a header, so that does not count. */
export function sendsLogin({ values }: Step): boolean {
  return values.some(({ origin, place }) => origin === 'password' && place.where !== 'header')
}

/** A variable name for a place: its field name, or for example `order_id` for a number after `orders/`. */
export function placeName({ name, before }: Place): string {
  return variableName(name === '' ? `${singular(before.replace(/\W$/, ''))}_id` : name)
}

/**
 * Detects that the site refused the request in the replay, even with the recorded status. Returns its error text or the
 * target of its redirect; null if it was not refused.
 */
export function refusalOf(step: Step): string | null {
  if (step.live === null) return null
  return refusals.getOrInsertComputed(step.live, (live) => refusalNow(step, live))
}

/** Caches `refusalOf` per response, because searching a long page is slow. */
const refusals = new WeakMap<Answer, string | null>()

function refusalNow(step: Step, live: Answer): string | null {
  const { method, response } = step.request
  // A login is not searched for error texts: its response can mention earlier failed logins, or greet the user.
  const saves = method !== 'GET' && !sendsLogin(step)
  const [recorded, now] = redirectsOf(step)
  if (recorded !== undefined && now !== undefined) return otherRedirect(recorded, now, saves)
  return live.status >= 300 || response.status >= 300 ? null : refusalIn(response, live, saves)
}

/** The redirect targets in the recording and in the replay. */
function redirectsOf({ request: { response, url }, live }: Step): (URL | undefined)[] {
  return [response, live].map((answer) => {
    const location = answer === null ? undefined : headerOf(answer, 'location')
    return location === undefined ? undefined : (URL.parse(location, url.href) ?? undefined)
  })
}

/** The query parameter that identifies the redirect after a form was saved; null if there is none. */
export function redirectQueryOf(step: Step): string | null {
  const { method, url } = step.request
  const [recorded, now] = redirectsOf(step)
  return method === 'GET' || recorded === undefined || now === undefined ? null : redirectQuery(url, recorded, now)
}

/**
 * Whether the replayed response is like the recorded one: the same status, and no new error or refusal. A request that
 * failed in the recording may also succeed now.
 */
export function isAsRecorded(step: Step): boolean {
  if (step.live === null) return false
  return asRecorded.getOrInsertComputed(step.live, (live) => isLike(step, live))
}

/** Caches `isAsRecorded` per response, because it is needed again for every value that is searched for. */
const asRecorded = new WeakMap<Answer, boolean>()

function isLike(step: Step, live: Answer): boolean {
  const { response } = step.request
  if (response.status >= 400) return live.status < 400 || live.status === response.status
  return (
    isSameStatus(live.status, response.status) &&
    hasErrors(live) === hasErrors(response) &&
    !reportsFailure(response, live) &&
    refusalOf(step) === null
  )
}

/**
 * Detects a harmless difference: a page redirects in the recording but not in the replay, or the reverse, and the later
 * steps still succeed. This happens when a site treats a user's first visit differently.
 */
export function isOtherWay(steps: readonly Step[], i: number): boolean {
  const { request, live } = steps[i]!
  const [later, status] = [steps.slice(i + 1), live?.status ?? 0]
  const next = later.find((step) => step.request.isPage)
  return (
    request.method === 'GET' &&
    (request.response.status === 200 ? isRedirect(status) : isRedirect(request.response.status) && status === 200) &&
    next !== undefined &&
    isAsRecorded(next) &&
    later.every((step) => step.request.method === 'GET' || isAsRecorded(step))
  )
}

function isRedirect(status: number): boolean {
  return status >= 300 && status < 400
}

/** 200, 201 and 204 count as equal: a request can update an object in one run and create it in another. */
function isSameStatus(one: number, other: number): boolean {
  const isSaved = (status: number): boolean => status === 200 || status === 201 || status === 204
  return one === other || (isSaved(one) && isSaved(other))
}

/** Whether the recording lacks a body that the replay has got. It may have ended before the browser had read it. */
export function lacksBody({ request: { response }, live }: Step): boolean {
  return response.status === 200 && response.body === '' && live?.status === 200 && live.body !== ''
}

/** A site can refuse a form with a page that says why, instead of the redirect to the next page. */
export function showsPageInstead({ request: { response }, live }: Step): boolean {
  return live?.status === 200 && response.status >= 300 && response.status < 400
}

/**
 * The path to which both the recorded and the replayed response redirect, cut before the first id or user name. Null if
 * they do not redirect, or to different pages.
 */
export function redirectOf(step: Step, user = ''): string | null {
  const {
    request: { response },
    live,
  } = step
  const [recorded, now] = redirectsOf(step).map((page) => page?.pathname)
  if (recorded !== now || recorded === undefined) return null
  const name = user === '' ? '' : `|(?<![a-z\\d])${escaped(encodeURI(user))}(?![a-z\\d])`
  const ofUser = recorded.search(new RegExp(`(?<=/)\\d+(?=/|$)${name}`, 'i'))
  const path = ofUser < 0 ? recorded : recorded.slice(0, ofUser)
  // A relative address contains only the end of the path.
  const written = [response, live!].map((answer) => headerOf(answer, 'location')!)
  const common = [path, path.split('/').at(-1)!].find((text) => written.every((location) => location.includes(text)))
  return common === undefined || common.length < 2 ? null : common
}
