import { basicHeader, type Credentials } from '../traffic/credentials.ts'
import { DrawnValues, idsIn, isSlug, type Drawn } from './drawn-values.ts'
import { namesSender } from './page-ids.ts'
import { placeName, type PlaceValue, type Step } from '../traffic/recorded-step.ts'
import { partAt, type Place } from '../traffic/request-places.ts'
import { placesOfWord, variableName } from '../traffic/text.ts'
import { isRandomText } from './sources.ts'
import { NOT_PASSWORD, type TypedValue, type TypedValues } from '../traffic/typed-values.ts'

/** The values that do not come from the site: what the user has entered, times, and ids that the page makes. */

/** Shortest typed text that is searched for within a longer value. */
const MIN_PART = 6
/** Shortest drawn text that is replaced within another typed text. */
const MIN_NAMED = 4
/** A timestamp counts as the request's own time if it differs from it by less than this, ms. */
const NEAR_MS = 60_000
/** These headers are kept, because sites can serve different pages to different browsers and languages. */
const OF_BROWSER = /^(?:user-agent|accept-language)$/i
const SEARCH = /^(?:q|s|query|search|keywords?|terms?|filter)$/i
const USER_FIELD = /^(?:user(?:name)?|e?mail|login|name)$/i
/** User names that also occur as ordinary words on a site, as in `/admin/orders`. */
const GENERAL_NAME = /^(?:.{0,2}|admin(?:istrator)?|root|user|test|guest|demo|me)$/i

export class EnteredValues {
  /** Texts that are always the same, by the name of their variable. */
  readonly texts = new Map<string, string>()
  readonly drawn = new DrawnValues()
  /** Whether the password has been sent. */
  isLoggedIn = false
  readonly #typed: TypedValues
  /** The typed texts, without carriage returns. */
  readonly #typedTexts: ReadonlySet<string>
  readonly #isShown: (text: string, at: number) => boolean
  readonly #namesNewPage: (text: string, at: number) => boolean
  readonly #isPublic: (place: Place, url: URL) => boolean
  readonly credentials: Credentials

  /**
   * @param credentials those of the other user; null to replay as the same user.
   * @param isShown whether a page showed a text before the given time. Such a text names an existing object.
   * @param namesNewPage whether a text is the name of a page that was created after the given time.
   * @param isPublic whether the user's name in a place belongs to an address that all users share.
   */
  constructor(
    typed: TypedValues,
    credentials: Credentials | null,
    isShown: (text: string, at: number) => boolean,
    namesNewPage: (text: string, at: number) => boolean,
    isPublic: (place: Place, url: URL) => boolean,
  ) {
    this.#typed = typed
    this.#typedTexts = new Set(typed.texts.map(({ value }) => withoutReturns(value)))
    this.#isShown = isShown
    this.#namesNewPage = namesNewPage
    this.#isPublic = isPublic
    this.credentials = credentials ?? { name: typed.user?.value ?? '', password: typed.password?.value ?? '' }
  }

  /** The name of the recorded user; empty if it is a common word such as `admin`. */
  get ownName(): string {
    const name = this.#typed.user?.value ?? ''
    return GENERAL_NAME.test(name) ? '' : name
  }

  /** Null if the user has not entered the value. */
  valueOf(place: Place, step: Step): PlaceValue | null {
    return this.#ofBrowser(place) ?? this.#credential(place, step) ?? this.#text(place, step)
  }

  /** The parts of a longer value that do not come from the site: typed texts, the user's name, times and ids. */
  partsOf(place: Place, { request: { at } }: Step): Place[] {
    // Texts that are longer than the value are skipped, because encoding never shortens a text.
    const typed = this.#typed.texts.filter(
      ({ at: typedAt, value }) => typedAt <= at + 50 && value.length <= place.value.length,
    )
    const texts = typed.flatMap(({ value }) =>
      value.length >= MIN_PART || typed.some((other) => areJoined(value, other.value, place.value))
        ? writingsOf(value)
        : [],
    )
    const names = this.isLoggedIn && this.ownName !== '' ? [this.ownName] : []
    const login = place.encoding === undefined ? [] : [this.#typed.user?.value ?? '', this.#typed.password?.value ?? '']
    const words = [...new Set([...texts, ...names, ...login])]
      .filter(Boolean)
      .flatMap((text) => placesOfWord(place.value, text).map((start) => partAt(place, start, text)))
    // The time in ms. Some pages append random digits to it.
    const times = [...place.value.matchAll(/(?<!\d)\d{13}/g)].map(({ 0: ms, index }) => partAt(place, index, ms))
    const ids = [...idsIn(place.value), ...this.drawn.idsWithin(place.value)].map(({ id, at: start }) =>
      partAt(place, start, id),
    )
    return [...words, ...times.filter((time) => timeOf(time, at) !== null), ...ids]
  }

  /**
   * Finds text that the user added at the start or end of a prefilled field. Each iteration generates such text anew.
   */
  typedBeside({ within, at, value, name }: Place, { request: { method } }: Step): PlaceValue[] {
    if (method === 'GET') return []
    const sides = [within!.value.slice(0, at), within!.value.slice(at! + value.length)]
    return sides.flatMap((side, i) => {
      const text = side.trim()
      const isTyped = this.#typed.texts.some((one) => withoutReturns(one.value).includes(withoutReturns(text)))
      const user = { recorded: this.ownName, live: this.credentials.name }
      const drawn = isTyped ? (this.drawn.get(text) ?? this.drawn.addText(text, variableName(name), user)) : undefined
      const start = side.indexOf(text) + (i === 0 ? 0 : at! + value.length)
      return drawn === undefined ? [] : [drawnValue({ ...partAt(within!, start, text), name }, drawn)]
    })
  }

  /** Whether a value contains the name of the user, or is the slug of a typed text. */
  isOwn(value: string): boolean {
    return (
      (this.ownName !== '' && value.split(/[^\w@.-]+/).includes(this.ownName)) ||
      this.#typed.texts.some((one) => isSlug(value, one.value))
    )
  }

  /** The text that the replay sends in place of an entered text. */
  liveOf(text: string): string {
    return this.drawn.get(text)?.live ?? (text === this.#typed.user?.value ? this.credentials.name : text)
  }

  /** Whether the user has entered exactly this text. */
  has(text: string): boolean {
    return this.#typedTexts.has(withoutReturns(text)) || text === this.#typed.user?.value
  }

  /**
   * A value that the page generates anew each time: an id or a slug.
   * @param isAnswered whether a response since the given time contains the value.
   * @param isMade whether its use shows that the page has made the value, however it looks.
   */
  madeByPage(
    place: Place,
    { request: { method, at } }: Step,
    isAnswered: (since: number) => boolean,
    isMade: () => boolean,
  ): PlaceValue | null {
    // A new value in a search or a filter would find nothing, without an error.
    if (method === 'GET' && place.where === 'query' && !OF_NEW.test(place.name) && !OF_VISIT.test(place.name))
      return null
    const text = this.#typed.texts.find((one) => one.at <= at + 50 && isSlug(place.value, one.value))
    if (isAnswered(text?.at ?? 0)) return null
    const name = placeName(place)
    if (text !== undefined) return drawnValue(place, this.drawn.addSlug(place.value, name))
    const isNew = namesSender(place) || (method !== 'GET' && place.within === undefined && (isNewId(place) || isMade()))
    const drawn = this.drawn.addId(place.value, name) ?? (isNew ? this.drawn.addRandom(place.value, name) : undefined)
    return drawn === undefined ? null : drawnValue(place, drawn)
  }

  /** Looks up an id that the page generated. It may only have been recognized in a later request. */
  madeId(place: Place): PlaceValue | null {
    const known = this.drawn.get(place.value)
    return known?.origin === 'random' ? drawnValue(place, known) : null
  }

  /** Moves `User-Agent` and `Accept-Language` to variables, because all requests send them. */
  #ofBrowser(place: Place): PlaceValue | null {
    if (place.where !== 'header' || !OF_BROWSER.test(place.name)) return null
    const variable = `vars.${this.#keepText(variableName(place.name), place.value)}`
    return { place, origin: 'fixed', live: place.value, pieces: [{ variable }] }
  }

  #credential(place: Place, step: Step): PlaceValue | null {
    const { user, password } = this.#typed
    if (place.where === 'header' && user !== null && password !== null) {
      // Drop this header. The task's `auth` setting replaces it.
      if (place.value === basicHeader({ name: user.value, password: password.value }))
        return { place, origin: 'password', live: basicHeader(this.credentials), pieces: [] }
    }
    const isOtherField = NOT_PASSWORD.test(place.name) || (place.name !== '' && place.name === user?.name)
    const mayBePassword = place.within !== undefined || (place.where !== 'path' && !isOtherField)
    if (password !== null && mayBePassword && isSameText(place.value, password.value))
      return { place, origin: 'password', live: this.credentials.password, pieces: [{ variable: 'users.password' }] }
    const isName =
      user !== null &&
      (isNamedAsUser(place, user) ||
        (this.isLoggedIn && this.ownName !== '') ||
        this.#isNameAtLogin(place, step) ||
        // As in `ada:token`.
        (place.within?.encoding !== undefined && place.at === 0))
    return isName && isSameText(place.value, user.value) && !this.#isPublic(place, step.request.url)
      ? { place, origin: 'user', live: this.credentials.name, pieces: [{ variable: 'users.name' }] }
      : null
  }

  /**
   * Whether a value that equals the user's name is the login name, whatever its field is called. This is assumed if the
   * request also contains the password, or was sent between typing the name and typing the password.
   */
  #isNameAtLogin(place: Place, { request: { at }, places: { places } }: Step): boolean {
    const { user, password } = this.#typed
    if (user === null || password === null || !isField(place)) return false
    const isLogin =
      places.some(({ value }) => isSameText(value, password.value)) || (at >= user.at - 50 && at <= password.at)
    // Prefer a field named like `user` or `email`: another field, such as the database, can have the same value.
    const isOther = places.some(
      (other) => isField(other) && isNamedAsUser(other, user) && isSameText(other.value, user.value),
    )
    return isLogin && !isOther
  }

  #text(place: Place, { request: { at, method } }: Step): PlaceValue | null {
    const known = this.drawn.get(place.value)
    if (known !== undefined) return drawnValue(place, known)
    // The latest text that was entered before the request.
    const entry = this.#typed.texts.findLast(
      ({ value, at: typedAt }) =>
        typedAt <= at + 50 &&
        (isSameText(place.value, value) || (place.within !== undefined && writingsOf(value).includes(place.value))),
    )
    if (entry === undefined) return null
    const name = variableName((place.within === undefined ? place.name : entry.name) || entry.name || place.name)
    const isSearch = method === 'GET' || SEARCH.test(name)
    const drawn =
      !isSameText(place.value, entry.value) ||
      this.#isShown(entry.value, entry.at) ||
      (isSearch && !this.#namesNewPage(entry.value, entry.at))
        ? undefined
        : this.drawn.addText(place.value, name, { recorded: this.ownName, live: this.credentials.name })
    if (drawn !== undefined) return drawnValue(place, drawn)
    const found = place.within === undefined ? this.#withNewTexts(place) : null
    if (found !== null) return found
    const variable = `vars.${this.#keepText(name, place.value)}`
    return { place, origin: 'typed', live: place.value, pieces: [{ variable }] }
  }

  /** A typed text that contains a drawn text, such as `(name=Miller)` in a search. */
  #withNewTexts(place: Place): PlaceValue | null {
    for (const text of this.drawn.texts.toSorted((one, other) => other.length - one.length)) {
      const [at] = text.length < MIN_NAMED ? [] : placesOfWord(place.value, text)
      if (at === undefined) continue
      const { name, live } = this.drawn.get(text)!
      const [before, after] = [place.value.slice(0, at), place.value.slice(at + text.length)]
      const pieces = [before, { variable: `draw.${name}` }, after].filter((piece) => piece !== '')
      return { place, origin: 'typed', live: `${before}${live}${after}`, pieces }
    }
    return null
  }

  #keepText(base: string, text: string): string {
    for (let n = 1; ; n++) {
      const name = n === 1 ? base : `${base}${n}`
      if (this.texts.has(name) && this.texts.get(name) !== text) continue
      this.texts.set(name, text)
      return name
    }
  }
}

/** Field names of ids that pages generate: for new objects, and as idempotency keys. */
const OF_NEW = /^(?:_?id|u?uid|guid|key)$|idempot|(?:request|mutation|transaction|message|operation)[-_]?id$/i
/** Query parameters with generated values: visit ids, cache busters, and names that are checked for availability. */
const OF_VISIT =
  /^(?:_|[trv]|sid|cb|state|name)$|nonce|rand|cache|session|client|device|visitor|trace|correlation|slug/i
const MIN_RANDOM = 10
/** A long hexadecimal id. It can have too few letters for `isRandomText`. */
const HEXADECIMAL = /^(?=\d*[a-f])(?=[a-f]*\d)[\da-f]{16,}$/

function isNewId({ name, value }: Place): boolean {
  const isRandom = HEXADECIMAL.test(value) || isRandomText(value)
  return OF_NEW.test(name) && value.length >= MIN_RANDOM && /^[\w-]+$/.test(value) && isRandom
}

/** Whether a value contains two texts side by side, such as a first and a last name. */
function areJoined(one: string, other: string, value: string): boolean {
  return (
    one !== other &&
    one.length > 1 &&
    other.length > 1 &&
    [`${one} ${other}`, `${other} ${one}`, `${one}, ${other}`, `${other}, ${one}`].some(
      (both) => placesOfWord(value, both).length > 0,
    )
  )
}

function isField({ where }: Place): boolean {
  return /^(?:query|form|part|json)$/.test(where)
}

function isNamedAsUser({ name }: Place, user: TypedValue): boolean {
  return name === user.name || USER_FIELD.test(name)
}

function drawnValue(place: Place, { name, origin, live }: Drawn): PlaceValue {
  return { place, origin, live, pieces: [{ variable: `draw.${name}` }] }
}

/** The forms that a text can take: plain, or escaped for HTML, XML or JSON. */
function writingsOf(text: string): string[] {
  const html = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')
  const xml = html.replaceAll('>', '&gt;')
  return [...new Set([text, html, xml, xml.replaceAll('"', '&quot;'), JSON.stringify(text).slice(1, -1)])]
}

/** Ignores carriage returns, because browsers send the line breaks of a text area as CRLF. */
function isSameText(one: string, other: string): boolean {
  return other !== '' && withoutReturns(one) === withoutReturns(other)
}

function withoutReturns(text: string): string {
  return text.replaceAll('\r\n', '\n')
}

/** A variable for the current time, if the value is the time at which the request was recorded; otherwise null. */
export function timeOf(place: Place, at: number): PlaceValue | null {
  const { value } = place
  const isNear = (ms: number): boolean => Math.abs(ms - at) < NEAR_MS
  const now = Date.now()
  if (/^\d{13}$/.test(value) && isNear(Number(value)))
    return { place, origin: 'time', live: String(now), pieces: [{ variable: 'now' }] }
  if (/^\d{10}$/.test(value) && isNear(Number(value) * 1000))
    return { place, origin: 'time', live: String(Math.floor(now / 1000)), pieces: [{ variable: 'now s' }] }
  return /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(value) && isNear(Date.parse(value))
    ? { place, origin: 'time', live: new Date(now).toISOString(), pieces: [{ variable: 'now iso' }] }
    : null
}
