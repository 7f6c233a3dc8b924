import { findHeader } from '../../shared/task/request/header-name.ts'
import { namesLogout } from '../../shared/task/users/logout.ts'
import { escaped } from '../imports/common/extractions.ts'
import { occursIn } from './values/text-sources.ts'
import { basicLogin, type Credentials } from './traffic/credentials.ts'
import { hasErrors, reportsFailure } from './traffic/json-results.ts'
import { headerOf, type RecordedRequest } from './traffic/recorded-request.ts'
import { RequestPlaces, type Place } from './traffic/request-places.ts'
import { NOT_PASSWORD, PASSWORD, type TypedValue } from './traffic/typed-values.ts'

/**
 * Takes the logins that failed before a good one out of a recording. A wrong password must not be sent again, because
 * sites lock the account.
 */

export interface Logins {
  /** The visit as it would have been without them. */
  requests: RecordedRequest[]
  /** The failed logins, and the pages to which they have redirected. */
  failed: RecordedRequest[]
  /** The names and passwords that only they have sent. */
  mistyped: ReadonlySet<string>
}

/** A request with one password. */
interface Attempt extends Credentials {
  request: RecordedRequest
  /** Equal for attempts at the same login. */
  form: string
  /** The name of the password's field; null for HTTP Basic. */
  field: string | null
  places: readonly Place[]
  /** The requests that follow its redirects. */
  pages: RecordedRequest[]
}

/** @param passwords the inputs in password fields. */
export function withoutFailedLogins(requests: readonly RecordedRequest[], passwords: readonly TypedValue[]): Logins {
  const attempts = requests.flatMap((request) => attemptOf(request, requests, passwords) ?? [])
  const forms = [...Map.groupBy(attempts, ({ form }) => form).values()]
  const wrong = new Set(
    forms.flatMap((all, n) => all.filter((one, i) => hasFailed(one, all.slice(i + 1), requests, n === 0))),
  )
  const failed = new Set([...wrong].map(({ request }) => request))
  const rewritten = new Map<RecordedRequest, RecordedRequest>()
  for (const all of forms)
    for (const [i, good] of all.entries()) {
      if (wrong.has(good)) continue
      const before = all.slice(all.slice(0, i).findLastIndex((one) => !wrong.has(one)) + 1, i)
      if (before.length === 0) continue
      const { pages, tokens } = bridge(before, good, requests)
      for (const page of pages) failed.add(page)
      for (const [token, first] of tokens)
        for (const request of sendersOf(token, requests.slice(requests.indexOf(good.request))))
          rewritten.set(request, withValue(rewritten.get(request) ?? request, token, first))
    }
  const valuesOf = (some: Iterable<Attempt>): Set<string> =>
    new Set([...some].flatMap(({ name, password }) => [name, password]))
  return {
    requests: requests.flatMap((request) => (failed.has(request) ? [] : [rewritten.get(request) ?? request])),
    failed: requests.filter((request) => failed.has(request)),
    mistyped: valuesOf(wrong).difference(valuesOf(attempts.filter((one) => !wrong.has(one)))),
  }
}

/** Null without a password, and for a form with several, which registers a user or changes the password. */
function attemptOf(
  request: RecordedRequest,
  requests: readonly RecordedRequest[],
  passwords: readonly TypedValue[],
): Attempt | null {
  const { method, url, body, headers, at } = request
  const address = `${method} ${url.origin}${url.pathname.replace(/;.*/, '')}`
  const places = body === null ? [] : new RequestPlaces(request).places
  const fields = places.filter(
    ({ where, value }) => /^(?:form|part|json)$/.test(where) && !/^(?:true|false|)$/.test(value),
  )
  const typed = fields.length === 0 ? undefined : passwords.findLast((one) => one.at <= at + 50)?.value
  const [found, second] = fields.filter(
    ({ name, value }) => PASSWORD.test(name) || (value === typed && !NOT_PASSWORD.test(name)),
  )
  if (found === undefined) {
    const basic = basicLogin(findHeader(headers, 'authorization') ?? '')
    return basic && { ...basic, request, form: address, field: null, places: [], pages: [] }
  }
  if (second !== undefined) return null
  const i = fields.indexOf(found)
  const user = fields.find(({ name }) => /user|mail|login|account/i.test(name) && name !== found.name)
  const name = (user ?? fields[i - 1] ?? fields[i + 1])?.value ?? ''
  const pages = pagesAfter(request, requests)
  return { name, password: found.value, request, form: `${address} ${found.name}`, field: found.name, places, pages }
}

function pagesAfter(request: RecordedRequest, requests: readonly RecordedRequest[]): RecordedRequest[] {
  const target = redirectOf(request)?.href.replace(/#.*/s, '')
  const later = target === undefined ? [] : requests.slice(requests.indexOf(request) + 1)
  const page = later.find(({ method, url, isPage }) => url.href === target || (isPage && method !== 'GET'))
  return page?.method === 'GET' ? [page, ...pagesAfter(page, requests)] : []
}

function redirectOf({ response, url }: RecordedRequest): URL | null {
  const location = response.status < 300 ? undefined : headerOf(response, 'location')
  return location === undefined ? null : URL.parse(location, url.href)
}

/**
 * Judges an attempt by a later one, because sites refuse a login in many ways, also with status 200.
 * @param isFirstForm whether it is the first form with a password, and so most likely the login.
 */
function hasFailed(
  attempt: Attempt,
  later: readonly Attempt[],
  requests: readonly RecordedRequest[],
  isFirstForm: boolean,
): boolean {
  const { request, field } = attempt
  const { status } = request.response
  if (field === null && status !== 401) return false
  const accepted = later.filter((one) => one.request.response.status < 400)
  if (accepted.length === 0 || isFirstPart(attempt, accepted[0]!)) return false
  if (status >= 400) return true
  const between = ({ request: end }: Attempt): RecordedRequest[] =>
    requests
      .slice(requests.indexOf(request) + 1, requests.indexOf(end))
      .filter((one) => !later.some((other) => other.request === one) && !attempt.pages.includes(one))
  const beforeLogout = accepted.filter((one) => !between(one).some(({ url }) => namesLogout(url.pathname + url.search)))
  if (beforeLogout.some((one) => isRefused(attempt, one) && !isRefused(one, attempt))) return true
  // No known sign of a refusal: the user has corrected the entry, and done nothing else.
  const last = beforeLogout.at(-1)
  if (!isFirstForm || last === undefined || isSameLogin(attempt, last) || isRefused(last, attempt)) return false
  return attempt.name === last.name
    ? between(last).every(({ method }) => method === 'GET')
    : between(last).length === 0 && shapeOf(request) !== shapeOf(last.request)
}

function isSameLogin(one: Credentials, other: Credentials): boolean {
  return one.name === other.name && one.password === other.password
}

/** Whether the site has answered the right password by asking for more, such as a one-time code. */
function isFirstPart(attempt: Attempt, next: Attempt): boolean {
  const isNew = (place: Place): boolean => place.value !== '' && !counterpart(place, attempt)?.value
  return isSameLogin(attempt, next) && (attempt.field === null || next.places.some(isNew))
}

function counterpart({ where, name, before }: Place, { places }: Attempt): Place | undefined {
  return places.find((other) => other.where === where && other.name === name && other.before === before)
}

const REFUSAL = /wrong|incorrect|invalid|denied|unauthori[sz]ed|\bfail(?:s|ed|ure)?\b(?!")|错误|失败/i
/** A longer response has such words by chance, characters. */
const MAX_OF_REFUSAL = 2000

/** Whether the response to an attempt has a sign of a refusal that the response to the other one lacks. */
function isRefused(attempt: Attempt, other: Attempt): boolean {
  const [own, others] = [signsOf(attempt), signsOf(other)]
  return own.some((has, i) => has && !others[i]) || reportsFailure(other.request.response, attempt.request.response)
}

function signsOf({ request, pages, field }: Attempt): boolean[] {
  const { body } = (pages.at(-1) ?? request).response
  const target = redirectOf(request)
  return [
    hasErrors(request.response),
    request.response.body.length <= MAX_OF_REFUSAL && REFUSAL.test(request.response.body),
    new RegExp(`<input\\b[^<>]*\\bname=["']?${escaped(field!)}["'\\s>]`, 'i').test(body),
    target !== null && /error|fail/i.test(target.pathname + target.search),
  ]
}

/** The status and the names of the fields of a response. */
function shapeOf({ response: { status, json } }: RecordedRequest): string {
  return [status, ...new Set(json.leaves.map(({ path }) => path[0]))].join()
}

/** Shorter values occur in responses and requests by chance. */
const MIN_TOKEN = 8

/**
 * Lets the good attempt follow the page that the first failed one came from. A refusal often brings a new token. The good
 * attempt then sends the token of that first page instead.
 * @returns the pages after the failed attempts that are not needed, and the first token for each new one.
 */
function bridge(
  failed: readonly Attempt[],
  good: Attempt,
  requests: readonly RecordedRequest[],
): { pages: RecordedRequest[]; tokens: [token: string, first: string][] } {
  const earlier = requests.slice(0, requests.indexOf(failed[0]!.request))
  const pages = failed.flatMap((one) => one.pages)
  const refusals = [...failed.map(({ request }) => request), ...pages]
  const others = requests.slice(0, requests.indexOf(good.request)).filter((one) => !refusals.includes(one))
  const tokens = good.places
    .filter(({ value }) => value.length >= MIN_TOKEN && value !== good.name && value !== good.password)
    .filter(({ value }) => refusals.some((one) => gives(one, value)) && !others.some((one) => gives(one, value)))
    .map((place): [string, string] => [place.value, counterpart(place, failed[0]!)?.value ?? ''])
  const known = tokens.filter(([, first]) => first !== '' && earlier.some((one) => gives(one, first)))
  const lacking = tokens.filter((token) => !known.includes(token))
  const needsPage = earlier.length === 0 || lacking.some(([token]) => pages.some((one) => gives(one, token)))
  if (!needsPage) return { pages, tokens: known }
  const kept = failed.at(-1)!.pages
  return {
    pages: pages.filter((page) => !kept.includes(page)),
    tokens: known.filter(([token]) => !kept.some((one) => gives(one, token))),
  }
}

function gives({ response: { body, headers } }: RecordedRequest, value: string): boolean {
  return occursIn(body, value) || headers.some(([, field]) => occursIn(field, value))
}

/** The requests up to the first one whose response has the token. Later ones can take it from there. */
function sendersOf(token: string, requests: readonly RecordedRequest[]): readonly RecordedRequest[] {
  const at = requests.findIndex((request) => gives(request, token))
  return at < 0 ? requests : requests.slice(0, at + 1)
}

/** How a request can write a value, if not as it is. */
const inForm = (text: string): string => new URLSearchParams([['', text]]).toString().slice(1)
const inUrl = (text: string): string => encodeURIComponent(text.toWellFormed())
const inJson = (text: string): string => JSON.stringify(text).slice(1, -1)

function withValue(request: RecordedRequest, old: string, value: string): RecordedRequest {
  const replaced = (text: string, ...writings: (typeof inForm)[]): string => {
    const write = [...writings, String].find((one) => text.includes(one(old)))
    return write === undefined ? text : text.replaceAll(write(old), () => write(value))
  }
  const { url, headers, body } = request
  const inBody = /urlencoded/i.test(body?.type ?? '') ? [inForm, inUrl] : [inJson]
  return {
    ...request,
    url: new URL(url.origin + replaced(url.pathname + url.search, inUrl, inForm)),
    headers: headers.map(([name, field]) => [name, replaced(field)]),
    body: body && { ...body, text: replaced(body.text, ...inBody) },
  }
}
