import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { escaped } from '../../imports/common/extractions.ts'
import type { Credentials } from '../traffic/credentials.ts'
import type { DrawnValues } from './drawn-values.ts'
import { EnteredValues, timeOf } from './entered-values.ts'
import { namesNewObject } from './page-ids.ts'
import type { Play } from '../traffic/player.ts'
import { inPublicPath } from './public-paths.ts'
import { answerOf, type Answer, type RecordedRequest } from '../traffic/recorded-request.ts'
import {
  isAsRecorded,
  recordedRequest,
  refusalOf,
  sendsLogin,
  showsPageInstead,
  type PlaceValue,
  type Step,
} from '../traffic/recorded-step.ts'
import { partAt, RequestPlaces, type Place } from '../traffic/request-places.ts'
import { ResponseValues } from './response-values.ts'
import type { TypedValues } from '../traffic/typed-values.ts'

/**
 * Finds the dynamic values of a recording by replaying its requests in order, as another user. If the server returns a
 * different value in the replay, the task has to extract that value from the response.
 */

/** A request that takes this much longer than in the recording counts as a long poll, ms. */
const LONG_POLL_MS = 10_000
/** When a request fails, `#tryOthers` tries alternatives for at most this many of its values. */
const MAX_TRIES = 8
/** Statuses that say nothing about a name and a password. */
const IS_DOWN = /^(?:5\d\d|405|408|429)$/

export interface Correlation {
  steps: Step[]
  /** Requests that are left out, because they are long polls or need a value that the replay did not return. */
  lost: Step[]
  /** Typed texts that every iteration sends unchanged, keyed by variable name. */
  texts: ReadonlyMap<string, string>
  drawn: DrawnValues
}

/**
 * @param credentials the login for the replay; null to replay as the recorded user.
 * @param onStep called before each request, with the number of requests handled so far.
 */
export async function correlate(
  requests: readonly RecordedRequest[],
  typed: TypedValues,
  credentials: Credentials | null,
  play: Play,
  onStep?: (sent: number) => void,
): Promise<Correlation> {
  const entered = new EnteredValues(
    typed,
    credentials,
    (text, at) => isShown(requests, text, at),
    (text, at) => namesNewPage(requests, text, at),
    inPublicPath(requests, typed.user),
  )
  const playing = new Playing(requests, entered, play)
  for (const [i, step] of playing.steps.entries()) {
    onStep?.(i)
    await playing.playStep(step)
  }
  const { texts, drawn } = playing.entered
  for (const step of playing.steps) playing.complete(step)
  return {
    steps: playing.steps.filter(({ isLeftOut }) => !isLeftOut),
    lost: playing.steps.filter(({ isLeftOut }) => isLeftOut),
    texts,
    drawn,
  }
}

class Playing {
  readonly steps: Step[]
  readonly entered: EnteredValues
  readonly #responses: ResponseValues
  readonly #play: Play
  /** Values that the site has accepted in an earlier request, such as the token of the session. */
  readonly #accepted = new Set<string>()
  /** Whether the site has refused a request without the headers `Origin` and `Referer`. */
  #checksPage = false

  constructor(requests: readonly RecordedRequest[], entered: EnteredValues, play: Play) {
    this.entered = entered
    this.#play = play
    this.steps = requests.map((request) => ({
      request,
      places: new RequestPlaces(request),
      values: [],
      extract: new Map(),
      live: null,
      namesPage: false,
      isLeftOut: false,
    }))
    this.#responses = new ResponseValues(this.steps, entered)
  }

  async playStep(step: Step): Promise<void> {
    const values = step.places.places.flatMap((place) => this.#valuesOf(place, step))
    step.values = values.map((value) => this.#idOfAddress(value.place, values, step) ?? value)
    // Leave out a request that needs a value which the site did not return in the replay, unless it loads a page.
    step.isLeftOut = !step.request.isPage && step.values.some(isLost)
    if (step.isLeftOut && sendsLogin(step)) requireWorkingSite(this.steps)
    if (step.isLeftOut) return
    step.namesPage = this.#checksPage && step.request.method !== 'GET'
    const start = Date.now()
    await this.#send(step)
    const { method, isPage, durationMs } = step.request
    step.liveMs = Date.now() - start
    step.isLeftOut = method === 'GET' && !isPage && step.liveMs > durationMs + LONG_POLL_MS
    if (step.isLeftOut) return
    const passwords = step.values.filter(({ origin }) => origin === 'password')
    this.entered.isLoggedIn ||= passwords.length > 0
    // Any request can have the password in a header, so that only counts as a login if the status is 401.
    const isLogin = passwords.some(({ place }) => place.where !== 'header' || step.live?.status === 401)
    const isRefused =
      step.live?.status === 403 ||
      (!isLogin && (step.live?.status === 400 || showsPageInstead(step) || refusalOf(step) !== null))
    if (isAsRecorded(step) || (isRefused && (await this.#tryWithPage(step)))) {
      for (const { place } of step.values) this.#accepted.add(nameAndValue(place))
      return
    }
    if (step.live === null && (isLogin || step.request.isPage)) throw noAnswer(step.request)
    if (isLogin) {
      requireWorkingSite(step.values.some(isLost) ? this.steps : [step])
      throw new AppError('bad-input', msg('record.loginFailed', { user: this.entered.credentials.name }), {
        hint: msg('record.otherUser'),
      })
    }
    await this.#tryOthers(step)
  }

  /** Applies what later steps have shown. Some pages check that an id is unused before they use it. */
  complete(step: Step): void {
    step.values = step.values.map((value) =>
      value.origin === 'fixed'
        ? (this.entered.madeId(value.place) ?? this.#responses.extractedElsewhere(value.place, step) ?? value)
        : value,
    )
  }

  /** The value of a place as a whole, or else the values of its parts. */
  #valuesOf(place: Place, step: Step): PlaceValue[] {
    // Do not extract the whole value if it contains an id that the page generated: responses may just echo it.
    const hasOwnId = this.entered.drawn.idsWithin(place.value).some(({ id }) => id !== place.value)
    const kept = this.#responses.keptText(place, step)
    const whole = hasOwnId || kept !== null ? null : this.#valueOf(place, step)
    if (whole !== null) return [whole]
    const parts = kept === null ? [] : [kept, ...this.entered.typedBeside(kept.place, step)]
    for (const part of [...this.entered.partsOf(place, step), ...this.#responses.partsOf(place)]) {
      if (parts.some((other) => overlap(other.place, part))) continue
      const value = this.#responses.besideToken(part, parts) ?? this.#valueOf(part, step)
      if (value !== null) parts.push(value)
    }
    const encoded = encodedTextsIn(place)
      .filter((text) => !parts.some((other) => overlap(other.place, text)))
      .flatMap((text) => this.#valuesOf(text, step).filter(canBeEncoded))
    return parts.length + encoded.length === 0
      ? [{ place, origin: 'fixed', live: place.value }]
      : [...parts.toSorted((one, other) => one.place.at! - other.place.at!), ...encoded]
  }

  #valueOf(place: Place, step: Step): PlaceValue | null {
    return (
      this.entered.valueOf(place, step) ??
      this.entered.madeByPage(
        place,
        step,
        (since) => this.#responses.has(place.value, step, since),
        () => namesNewObject(place, step, this.steps) || this.#responses.isRewritten(place.value, step),
      ) ??
      this.#responses.valueOf(place, step) ??
      (place.within && this.#responses.extractedElsewhere(place, step)) ??
      timeOf(place, step.request.at)
    )
  }

  /**
   * Gives a field named `id` the same source as an equal id in the URL: in the body of `PUT /posts/5`, it means the
   * post, even if a user has the same id. The path can also be in the query, as in `?route=/posts/5`.
   */
  #idOfAddress(place: Place, values: readonly PlaceValue[], step: Step): PlaceValue | null {
    const { where, name, value, within } = place
    if (where === 'path' || within !== undefined || !/^_?id$/i.test(name)) return null
    const inPath = values.find((other) => other.place.where === 'path' && other.place.value === value)
    if (inPath !== undefined) return { ...inPath, place }
    const route = step.places.places.find((other) => other.where === 'query' && other.value.endsWith(`/${value}`))
    const found =
      route === undefined ? null : this.#valueOf(partAt(route, route.value.length - value.length, value), step)
    return found === null ? null : { ...found, place }
  }

  async #send(step: Step): Promise<void> {
    const answer = await this.#play(
      recordedRequest(step, ({ place, live }) => (live === place.value ? undefined : [live])),
    )
    const { isShortened, response } = step.request
    step.live = answer !== null && isShortened === true ? beginningOf(answer, response.body.length) : answer
  }

  /** Retries with `Origin` and `Referer`, which some sites require as protection against forged requests. */
  async #tryWithPage(step: Step): Promise<boolean> {
    if (step.namesPage || step.places.page.length === 0) return false
    const refused = step.live
    step.namesPage = true
    await this.#send(step)
    if (isAsRecorded(step)) return (this.#checksPage = true)
    step.namesPage = false
    step.live = refused
    return false
  }

  /**
   * Short values can match by chance. If a request fails, it is retried with one value switched at a time: from dynamic
   * to fixed, or from fixed to extracted.
   */
  async #tryOthers(step: Step): Promise<void> {
    const failed = step.live
    let tries = 0
    for (const [i, value] of step.values.entries()) {
      // Keep values that the site has accepted before: a wrong token could end the session.
      const other = this.#accepted.has(nameAndValue(value.place)) ? null : this.#otherWay(value, step)
      if (other === null || tries++ >= MAX_TRIES) continue
      step.values[i] = other
      await this.#send(step)
      if (isAsRecorded(step)) return this.entered.drawn.remove(value.place.value)
      step.values[i] = value
    }
    step.live = failed
  }

  #otherWay({ place, origin, isGuess = false }: PlaceValue, step: Step): PlaceValue | null {
    if (this.entered.drawn.get(place.value) !== undefined || (origin === 'user' && place.where === 'path') || isGuess)
      return { place, origin: 'fixed', live: place.value }
    return origin === 'fixed' ? (this.#responses.known(place) ?? this.#responses.anywhere(place, step)) : null
  }
}

/**
 * Whether a page before `until` showed exactly this text, for example as a link or a suggestion. One occurrence in the
 * response to a search does not count, because it only repeats the search term.
 */
function isShown(requests: readonly RecordedRequest[], text: string, until: number): boolean {
  const written = escaped(text).replace(/&/g, '&(?:amp;)?')
  const whole = new RegExp(`[>"']\\s*${written}\\s*[<"']`, 'g')
  const [start = ''] = text.split('&')
  return requests.some(({ at, url, response: { body } }) => {
    if (at >= until || !body.includes(start)) return false
    const isSearched = [...url.searchParams.values()].includes(text)
    return [...body.matchAll(whole)].length > Number(isSearched)
  })
}

function beginningOf({ status, headers, body }: Answer, length: number): Answer {
  // Copies the text, because a slice would keep the whole body in memory.
  return answerOf(status, headers, Buffer.from(body.slice(0, length)).toString())
}

function nameAndValue({ where, name, value }: Place): string {
  return `${where} ${name} ${value}`
}

function overlap(one: Place, other: Place): boolean {
  return one.at! < other.at! + other.raw.length && other.at! < one.at! + one.raw.length
}

function isLost({ origin }: PlaceValue): boolean {
  return origin === 'lost'
}

/**
 * Throws AppError `cannot-start` if the site is to blame for a login that failed, and not the password.
 * @param steps the login, and those that should have given it a value.
 */
function requireWorkingSite(steps: readonly Step[]): void {
  const down = steps.findLast((step) => IS_DOWN.test(String(step.live?.status)) && !isAsRecorded(step))
  if (down === undefined) return
  const message = msg('record.siteDown', { request: addressOf(down.request), status: String(down.live!.status) })
  throw new AppError('cannot-start', message, { hint: msg('record.checkSite') })
}

function noAnswer(sent: RecordedRequest): AppError {
  const request = addressOf(sent)
  return new AppError('cannot-start', msg('record.noAnswer', { request }), { hint: msg('record.checkAddress') })
}

function addressOf({ method, url }: RecordedRequest): string {
  return `${method} ${url.origin}${url.pathname}`
}

/** Text in Base64. Cookies can contain the padding as `%3D`. */
const ENCODED = /[\w+/-]{8,}(?:=|%3D){0,2}/gi
const CONTROL_CHARACTER = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f]/

/**
 * The readable texts that a value contains in Base64. Some pages join several values, such as a name and a token, and
 * encode them. The decoded text is a place within the longer value, and has parts of its own.
 */
function encodedTextsIn(place: Place): Place[] {
  if (place.encoding !== undefined) return []
  return [...place.value.matchAll(ENCODED)].flatMap(({ 0: raw, index }) => {
    const word = raw.replace(/%3D/gi, '=')
    const encoding = (['base64', 'base64url'] as const).find(
      (one) => Buffer.from(Buffer.from(word, one).toString('utf8'), 'utf8').toString(one) === word,
    )
    if (encoding === undefined) return []
    const value = Buffer.from(word, encoding).toString('utf8')
    return CONTROL_CHARACTER.test(value) ? [] : [{ ...partAt(place, index, raw), name: place.name, value, encoding }]
  })
}

/** Whether `{{base64 …}}` can contain a value. It accepts texts and named values, such as `step.token`, but no random ones. */
function canBeEncoded({ origin, pieces = [] }: PlaceValue): boolean {
  return origin !== 'fixed' && pieces.every((piece) => typeof piece === 'string' || /^\w+\./.test(piece.variable))
}

/** Words in a URL that open the editor of a page, as in `?do=edit` or `/page/create`. */
const OPENS_EDITOR = /^_?(?:edit|create|new|add)$/i
/** Words up to this length can be missing in an address. */
const SHORT_WORD = 3

/**
 * Whether a text names a page that was created after `since`, as an empty edit form for it shows. In a wiki, users
 * search for a page that does not exist yet, and follow the link that creates it. The new page's URL contains the
 * search text in another form.
 */
function namesNewPage(requests: readonly RecordedRequest[], text: string, since: number): boolean {
  return requests.some((request) => {
    if (request.at < since || request.method !== 'GET' || !isEmptyForm(request.response.body)) return false
    const values = new RequestPlaces(request).places.flatMap(({ where, value }) =>
      where === 'path' || where === 'query' ? [value] : [],
    )
    return values.some((value) => OPENS_EDITOR.test(value)) && values.some((value) => isAddressOf(value, text))
  })
}

function isEmptyForm(page: string): boolean {
  const texts = [...page.matchAll(/<textarea[^<>]*>([^<]*)/gi)]
  return texts.length > 0 && texts.every(([, text = '']) => text.trim() === '')
}

/** Whether a URL part stands for a title: `heather_on_the_slope` or `heather_slope` for `Heather on the slope`. */
function isAddressOf(value: string, text: string): boolean {
  const [inValue, inText] = [wordsOf(value), wordsOf(text)]
  const longWords = inText.filter(isLongWord).join(' ')
  return (
    longWords !== '' &&
    inValue.filter(isLongWord).join(' ') === longWords &&
    inValue.every((word) => inText.includes(word))
  )
}

function wordsOf(text: string): string[] {
  return text.toLowerCase().match(/[\p{L}\d]+/gu) ?? []
}

function isLongWord(word: string): boolean {
  return word.length > SHORT_WORD
}
