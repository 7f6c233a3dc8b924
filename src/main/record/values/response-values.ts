import { escaped } from '../../imports/common/extractions.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { beganDuring } from '../../imports/formats/har-overlaps.ts'
import { assignedName, ownSources } from './own-objects.ts'
import type { EnteredValues } from './entered-values.ts'
import type { Answer } from '../traffic/recorded-request.ts'
import { isAsRecorded, placeName, type PlaceValue, type Step } from '../traffic/recorded-step.ts'
import { newIdSources } from './new-ids.ts'
import { partAt, type Place } from '../traffic/request-places.ts'
import { isOfUser } from './json-sources.ts'
import { extracted, yieldsValue, isDistinct, isLong, sourcesOf } from './sources.ts'
import { source, type Searched, type Source } from './source.ts'
import { isWord } from '../traffic/text.ts'
import { isIdPlace, occursIn, textAreaSources } from './text-sources.ts'

/** A value in an earlier response: where it is, and what it was in the replay. */
interface Found {
  step: Step
  expression: string
  live: string
}

/** A source in the response to an earlier step. */
interface Candidate extends Source {
  from: Step
  /** Number of that step. */
  at: number
  /** Whether the source yields the id of an object that this step saved. */
  isNew: boolean
}

/** Maximum total length of the responses that are searched for a short value. */
const MAX_SEARCHED = 2 * 2 ** 20
/** Longest response that `isRewritten` searches for a random value, in characters. */
const MAX_OF_RANDOM = 500
/** A request that took longer than this may be a long poll, ms. */
const LONG_POLL_MS = 1000
/** The rank of an id found in the response to a save. */
const SAVED = 2
/** Matches any user name. The backslash is doubled, because the pattern is part of a quoted expression. */
const ANY_NAME = '[\\\\w.@%-]+'
const SERVER = /https?(?::\/\/|%3A%2F%2F)[\w.-]+(?:(?::|%3A)\d+)?/gi
/** At most this many words of one value are searched for. */
const MAX_WORDS = 100
/** Minimum length of a text area's prefilled text for it to be matched within a longer value. */
const MIN_KEPT = 4
/** Only this many of the latest pages with a text area are searched for the one that a request sends. */
const MAX_OPEN_FORMS = 10

/** Finds the values of requests in the responses to earlier ones. */
export class ResponseValues {
  readonly #steps: readonly Step[]
  readonly #entered: EnteredValues
  /** Finds the name of the recorded user in an expression. */
  readonly #ownName: RegExp | null
  /** Dynamic values, keyed by their recorded text, so that the same value is always extracted from the same place. */
  readonly #known = new Map<string, Found>()
  readonly #names = new Set<string>()
  /** The steps whose recorded response contains a text. */
  readonly #holders = new Map<string, Step[]>()
  /** By text: whether it is a token. Cached, because the same values are looked up for many requests. */
  readonly #tokens = new Map<string, boolean>()
  /** For each field and value: how many searches in a row have found that it is fixed. */
  readonly #timesFixed = new Map<string, number>()

  constructor(steps: readonly Step[], entered: EnteredValues) {
    this.#steps = steps
    this.#entered = entered
    const written = escaped(JSON.stringify(escaped(entered.ownName)).slice(1, -1))
    this.#ownName = written === '' ? null : new RegExp(`(?<![a-z\\d])${written}(?![a-z\\d])`, 'gi')
  }

  /** Null if no earlier response contains the value, or if it is the same for everybody. */
  valueOf(place: Place, step: Step): PlaceValue | null {
    const text = place.value
    // These values are so common that their source cannot be identified.
    if (text === '0' || (place.where === 'json' && /^(?:null|true|false)$/.test(place.raw))) return null
    const key = `${place.where} ${place.name} ${place.before} ${text}`
    const times = this.#timesFixed.get(key) ?? 0
    if (times >= maxSearches(place)) return this.#assigned(place, step)
    const value = this.#valueIn(place, step) ?? this.#assigned(place, step) ?? this.#ofSameAddress(place, step)
    this.#timesFixed.set(key, value === null ? times + 1 : 0)
    return value
  }

  #assigned(place: Place, step: Step): PlaceValue | null {
    const holders = this.#holdersOf(place.value)
    for (const from of holders.toReversed()) {
      const found = from === step ? null : assignedName(place, from, from === holders[0])
      if (found !== null) return { ...this.#extracted(place, { step: from, ...found }), isAssigned: true }
    }
    return null
  }

  /** The id in `/issues/5/comments` is the one that an earlier step has extracted for `/issues/5`. */
  #ofSameAddress(place: Place, step: Step): PlaceValue | null {
    if (place.where !== 'path' || place.within !== undefined || !/^\d+$/.test(place.value)) return null
    const address = addressUpTo(place, step)
    for (const earlier of this.#steps.slice(0, this.#steps.indexOf(step)).toReversed()) {
      const same = earlier.values.find(
        ({ place: other }) =>
          other.where === 'path' && other.value === place.value && addressUpTo(other, earlier) === address,
      )
      if (same?.origin === 'extracted') return { ...same, place }
    }
    return null
  }

  #valueIn(place: Place, step: Step): PlaceValue | null {
    const text = place.value
    let isFound = false
    for (const source of this.#found(place, step)) {
      isFound = true
      const { from, rank, beside, isByPlace } = source
      // The page of an object can get links to others, such as the next one.
      const opened = source.isOnlyIn === undefined ? null : this.#ofSameAddress(place, step)
      if (opened !== null) return opened
      const expression = this.#written(source)
      const live = this.#liveOf(source)
      if (live === null || (beside !== undefined && !this.#isSameThing(from.live!, beside))) continue
      // The text next to this value changed in the replay, so the value should have changed too. An id is the
      // exception, because some sites number objects separately for each user.
      if (live === text && source.entered !== undefined && !isIdPlace(place)) continue
      // The value was the same in the replay, and only its position in a list identifies it. Other users can have a
      // different element at that position, so do not extract it.
      if (live === text && isByPlace === true && !this.#isToken(text)) continue
      if (
        live === text &&
        !(
          rank < 3.5 &&
          (this.#isToken(text) ||
            source.entered !== undefined ||
            (source.isOwn === true && this.#entered.isLoggedIn) ||
            (source.isOnlyIn?.(from.live!.body) === true && this.#entered.isLoggedIn) ||
            (isByPlace !== true && this.#canChange(place, expression)))
        )
      )
        return null
      const known = this.#isToken(text) ? this.#known.get(text) : undefined
      // The value may be missing for other users, so the recorded one is the default.
      const mayBeMissing =
        live === text
          ? source.isOnlyIn !== undefined || source.mayBeMissing === true || /^\$.*\[/.test(expression)
          : this.#isRemembered(live, from)
      const staying = live === text ? source.staying : undefined
      const written = staying ?? (mayBeMissing ? `${expression} or ${JSON.stringify(text)}` : expression)
      const value =
        known?.live === live ? known : { step: from, expression: written, live, ...sourceOfEcho(place, from, live) }
      this.#known.set(text, value)
      return this.#extracted(place, value)
    }
    return isFound && this.#isToken(text) ? { place, origin: 'lost', live: text } : null
  }

  /**
   * Whether the replay has read a value that the recorded visit saved later on, such as the last page of its account.
   * Other accounts have another history, or none.
   */
  #isRemembered(live: string, from: Step): boolean {
    if (!isDistinct(live) || from.request.method !== 'GET') return false
    const fields = from.live!.json.leaves.filter(({ value }) => String(value).includes(live))
    return this.#steps
      .slice(this.#steps.indexOf(from) + 1)
      .flatMap(({ request, places }) => (request.method === 'GET' ? [] : places.places))
      .some((sent) => fields.some(({ path, value }) => path.at(-1) === sent.name && value === sent.value))
  }

  /**
   * Finds the prefilled text of a text area, such as the quotation in a reply. The user may have typed before and after
   * it. It is always extracted from the page, because it can differ between users.
   */
  keptText(place: Place, step: Step): PlaceValue | null {
    if (!/^(?:form|part)$/.test(place.where) || this.#entered.drawn.get(place.value) !== undefined) return null
    const before = this.#steps.indexOf(step)
    const pages = this.#holdersOf('</textarea').filter((from) => this.#steps.indexOf(from) < before)
    for (const from of pages.slice(-MAX_OPEN_FORMS).toReversed()) {
      const { response } = from.request
      const [source] = from.live === null || from.isLeftOut ? [] : textAreaSources(place, response.body)
      const text = source === undefined ? null : extracted(response, source.expression)
      if (text === null) continue
      // Browsers send line breaks as CRLF.
      const kept = [text, text.replace(/\r?\n/g, '\r\n')].find((one) => place.value.includes(one)) ?? ''
      const live = extracted(from.live!, source!.expression)
      if (kept.length < MIN_KEPT || live === null) return null
      const part = { ...partAt(place, place.value.indexOf(kept), kept), name: place.name }
      return this.#extracted(part, { step: from, expression: source!.expression, live })
    }
    return null
  }

  /** The value that a source extracts from the replayed response. */
  #liveOf({ from, expression, entered }: Source & { from: Step }): string | null {
    if (from.live === null) return null
    const written =
      entered === undefined ? expression : entered.expressionFor(literally(this.#entered.liveOf(entered.text)))
    return extracted(from.live, written)
  }

  /** The expression in the task. */
  #written({ expression, entered }: Source): string {
    const drawn = entered === undefined ? undefined : this.#entered.drawn.get(entered.text)
    return drawn === undefined ? expression : entered!.expressionFor(`{{draw.${drawn.name}}}`)
  }

  /** The parts of a value that can come from different responses: first tokens, then words that contain a digit. */
  partsOf(place: Place): Place[] {
    // A number or a time is one value.
    if (/^(?:-?\d+(?:[.,]\d+)?|\d{4}-\d\d-\d\d(?:[T ][\d:.]+(?:Z|[+-]\d\d:?\d\d)?)?)$/.test(place.value)) return []
    const tokens = [...place.value.matchAll(/[\w.~+/-]{8,}={0,2}/g)].filter(([word]) => this.#isToken(word))
    // Encoded characters such as `%60` are matched separately, so that their digits do not become part of an id.
    const ids = [...place.value.matchAll(/%[\da-f]{2}|[a-z\d]*\d[a-z\d]*/gi)]
    // An environment replaces the address of a server as a whole.
    const servers = [...place.value.matchAll(SERVER)]
    return [...tokens, ...ids]
      .filter(
        ({ index }) => !servers.some((server) => index >= server.index && index < server.index + server[0].length),
      )
      .filter(([word]) => word !== place.value && !word.startsWith('%'))
      .slice(0, MAX_WORDS)
      .map(({ 0: word, index }) => partAt(place, index, word))
  }

  /** Whether a response to an earlier request contains a text. @param since requests before this time are ignored. */
  has(text: string, step: Step, since: number): boolean {
    return this.#holdersOf(text).some(
      (from) => from.live !== null && from !== step && from.request.at >= since && !isLater(from, step),
    )
  }

  /** Whether a text is a reformatted random value from an earlier response, such as `abcd-efgh` for `ABCDEFGH`. */
  isRewritten(text: string, step: Step): boolean {
    if (!/^[\w.-]{8,200}$/.test(text)) return false
    const plain = lettersOf(text)
    return this.#steps.slice(0, this.#steps.indexOf(step)).some(({ request, live }) => {
      if (live === null || request.response.body.length > MAX_OF_RANDOM) return false
      const at = request.response.json.leaves.findIndex(
        ({ value }) => value !== text && lettersOf(String(value)) === plain,
      )
      return at >= 0 && live.json.leaves[at]?.value !== request.response.json.leaves[at]!.value
    })
  }

  /** Finds a number that is next to a token in the response, and that a header sends together with this token. */
  besideToken(part: Place, parts: readonly PlaceValue[]): PlaceValue | null {
    if (part.where !== 'header' || !/^\d+$/.test(part.value)) return null
    for (const { place, from } of parts) {
      const leaves = from?.step.request.response.json.leaves ?? []
      const token = leaves.find(({ value }) => value === place.value)
      const leaf = leaves.find(
        ({ path, value }) =>
          String(value) === part.value &&
          path.length === token?.path.length &&
          path.slice(0, -1).every((key, i) => key === token.path[i]),
      )
      if (leaf === undefined) continue
      const { expression } = source(1, { source: 'json', path: { steps: leaf.path }, which: 1 })
      const live = extracted(from!.step.live!, expression)
      if (live !== null) return this.#extracted(part, { step: from!.step, expression, live })
    }
    return null
  }

  /** A recorded value that has been found dynamic in another place. */
  known(place: Place): PlaceValue | null {
    const known = this.#known.get(place.value)
    return known === undefined || known.live === place.value ? null : this.#extracted(place, known)
  }

  /** A long id or token that another place extracts. It means the same thing here, whatever its field is called. */
  extractedElsewhere(place: Place, step: Step): PlaceValue | null {
    const known = isDistinct(place.value) ? this.#known.get(place.value) : undefined
    const isEarlier = known !== undefined && this.#steps.indexOf(known.step) < this.#steps.indexOf(step)
    return isEarlier && !known.step.isLeftOut ? this.#extracted(place, known) : null
  }

  /** Finds an id in earlier responses under any name, provided that it has changed in the replay. */
  anywhere(place: Place, step: Step): PlaceValue | null {
    if (!/\d/.test(place.value) || place.where === 'header') return null
    for (const source of this.#found(place, step, true)) {
      const live = this.#liveOf(source)
      if (live !== null && live !== place.value)
        return this.#extracted(place, { step: source.from, expression: this.#written(source), live })
    }
    return null
  }

  /**
   * Whether a value can change in a load test although it did not change in the replay. This applies to ids of saved
   * objects. It also applies to values that belong to the user, because the replay may have used the same account.
   */
  #canChange(place: Place, expression: string): boolean {
    const { name, before, value } = place
    if (expression.startsWith('header location ') && /\d/.test(value)) return true
    if (!this.#entered.isLoggedIn || value === '') return false
    return (
      // Each user can have their own object with this title, and so another id.
      (/^\$.*(?:id|key|slug)$/i.test(expression) && /\d/.test(value)) ||
      isOfUser(name === '' ? before : name) ||
      // A form sends its prefilled fields back, such as the id or title of the object that it edits.
      (/[\d\s]/.test(value) && expression.startsWith('input ')) ||
      (/\d/.test(value) && /^body "name=/.test(expression) && isIdPlace(place)) ||
      this.#entered.isOwn(value)
    )
  }

  /** Whether the list element is the one that the user created in the replay. */
  #isSameThing({ json }: Answer, { path, text }: NonNullable<Source['beside']>): boolean {
    return json.valueAt(path) === this.#entered.liveOf(text)
  }

  /** The sources of a value. Each is only checked when it is needed, because that reads the whole response. */
  *#found(place: Place, step: Step, isToken = this.#isToken(place.value)): Generator<Candidate> {
    for (const source of this.#candidates(place, step, isToken))
      if (yieldsValue(source.from.request.response, source, place.value)) yield source
  }

  /** Yields the most reliable sources first. Among equals, the latest response comes first. */
  *#candidates(place: Place, step: Step, isToken: boolean): Generator<Candidate> {
    const searched = {
      text: place.value,
      path: step.request.url.pathname,
      isToken,
      entered: this.#entered.drawn.texts,
      isEntered: (one: string) => this.#entered.has(one),
    }
    const holders = this.#searchedFor(place, step, isToken)
    // The page cannot have read a response that was still on its way. Such a source would only make the step wait.
    const open = holders.filter(({ request }) => !request.isPage && beganDuring(step.request.entry, request.entry))
    for (const some of [holders.filter((from) => !open.includes(from)), open])
      yield* this.#candidatesAmong(some, place, step, searched)
  }

  *#candidatesAmong(holders: readonly Step[], place: Place, step: Step, searched: Searched): Generator<Candidate> {
    const others: Candidate[] = []
    for (const from of holders.toReversed()) {
      const candidates = this.#candidatesIn(from, place, step, searched).toSorted(byCertainty)
      // No earlier response can have a better source than these, so the search usually ends here.
      yield* candidates.filter(({ rank }) => rank < SAVED)
      others.push(...candidates.filter(({ rank }) => rank >= SAVED))
    }
    yield* others.toSorted(byCertainty)
  }

  /** The earlier steps whose response can give the value, in their order. */
  #searchedFor(place: Place, step: Step, isToken: boolean): Step[] {
    const isField = (place.where === 'form' || place.where === 'part') && place.within === undefined
    const holding = new Set([
      ...this.#holdersOf(place.value),
      ...this.#holdersOf(isField ? `name="${place.name}"` : ''),
    ])
    const holders = this.#steps
      .slice(0, this.#steps.indexOf(step))
      .filter((from) => holding.has(from) && !from.isLeftOut && !isLater(from, step))
    return isToken ? holders : latestOf(holders)
  }

  #candidatesIn(from: Step, place: Place, step: Step, searched: Searched): Candidate[] {
    const at = this.#steps.indexOf(from)
    const { response, url } = from.request
    const sources = [
      ...sourcesOf(place, searched, response, url.pathname),
      ...newIdSources(place, step, from),
      ...ownSources(place, step, from),
    ]
    return sources.map((source) => {
      const isNew = isNewId(place, source, from)
      const expression = this.#forAnyUser(source, response, place.value)
      const staying = source.staying && {
        staying: this.#forAnyUser({ ...source, expression: source.staying }, response, place.value),
      }
      return { ...source, ...staying, expression, rank: isNew ? SAVED : source.rank, isNew, from, at }
    })
  }

  /** Replaces the user's name in an expression such as `/ada/([\w-]+)` by a pattern for any name. */
  #forAnyUser({ expression, entered }: Source, answer: Answer, text: string): string {
    if (this.#ownName === null || entered !== undefined || !/^(?:body|header) /.test(expression)) return expression
    const general = expression.replace(this.#ownName, ANY_NAME)
    return general !== expression && extracted(answer, general) === text ? general : expression
  }

  #holdersOf(text: string): readonly Step[] {
    if (text === '') return []
    return this.#holders.getOrInsertComputed(text, () =>
      this.#steps.filter(({ request: { response } }) => contains(response, text)),
    )
  }

  /** A text is a token if the responses that contained it in the recording do not contain it in the replay. */
  #isToken(text: string): boolean {
    const known = this.#tokens.get(text)
    if (known !== undefined) return known
    const sent = isLong(text) && !isWord(text) ? this.#holdersOf(text).filter(isAsRecorded) : []
    const isToken = isDistinct(text) || (sent.length > 0 && sent.every(({ live }) => !contains(live!, text)))
    // Do not cache the result while no response with the text has been replayed successfully.
    if (isDistinct(text) || sent.length > 0) this.#tokens.set(text, isToken)
    return isToken
  }

  #extracted(place: Place, from: Found): PlaceValue {
    return {
      place,
      origin: 'extracted',
      live: from.live,
      pieces: [{ variable: `step.${this.#nameOf(from, place)}` }],
      from,
      isGuess: !this.#isToken(place.value),
    }
  }

  #nameOf({ step, expression }: Found, place: Place): string {
    for (const [known, other] of step.extract) if (other === expression) return known
    const base = placeName(place)
    let free = base
    for (let n = 2; this.#names.has(free); n++) free = `${base}${n}`
    this.#names.add(free)
    step.extract.set(free, expression)
    return free
  }
}

/**
 * How often a value is searched for without success before it counts as fixed. Most URLs repeat the same words, such as
 * `/admin/` or `action=edit`, and forms the same settings. Ids have no limit: each use can mean another object.
 */
function maxSearches(place: Place): number {
  if (/^(?:path|query)$/.test(place.where) && /^\D+$/.test(place.value)) return 1
  return isIdPlace(place) || place.within !== undefined || place.where === 'json' ? Infinity : 3
}

/** The address of a request up to a segment of its path. */
function addressUpTo({ before, raw }: Place, { request: { url } }: Step): string {
  const part = `${before}${raw}/`
  return `${url.origin}${`${url.pathname}/`.split(part, 1)[0]}${part}`
}

function byCertainty(one: Candidate, other: Candidate): number {
  return (
    Math.floor(one.rank) - Math.floor(other.rank) ||
    // The first element of a list can be another one each time.
    Number(one.isByPlace === true) - Number(other.isByPlace === true) ||
    Number(other.isNew) - Number(one.isNew) ||
    Number(one.isInList === true) - Number(other.isInList === true) ||
    Number(one.isOfOther === true) - Number(other.isOfOther === true) ||
    other.at - one.at ||
    one.rank - other.rank
  )
}

function lettersOf(text: string): string {
  return text.replace(/[-_.]/g, '').toLowerCase()
}

/** A short value can occur in many long responses. Then only the latest of them are searched. */
function latestOf(holders: readonly Step[]): Step[] {
  let length = 0
  const first = holders.findLastIndex(({ request }) => (length += request.response.body.length) > MAX_SEARCHED)
  return holders.slice(first < 0 ? 0 : Math.min(first + 1, holders.length - 1))
}

/** Whether the first step is a long poll whose response arrived only after the second step was sent. */
function isLater({ request: { at, durationMs, isPage } }: Step, { request }: Step): boolean {
  return !isPage && durationMs > LONG_POLL_MS && at + durationMs > request.at
}

/**
 * Whether a source is the new id in the response to a save. It is more reliable than later lists, which can begin with
 * other elements or be incomplete.
 */
function isNewId({ where }: Place, { expression, entered }: Source, { request, values }: Step): boolean {
  if (request.method === 'GET') return false
  if (entered !== undefined) return values.some(({ place }) => place.value === entered.text)
  if (expression.startsWith('header location ')) return true
  return where === 'path' && request.method === 'POST' && expression.startsWith('$') && !/\[\d/.test(expression)
}

function contains({ body, headers }: Answer, text: string): boolean {
  return occursIn(body, text) || headers.some(([, value]) => occursIn(value, text))
}

/**
 * If a page only repeats a name from its own query, returns where its request got that name. Otherwise each step would
 * depend on the one before it, and none could be removed or made conditional.
 * @param live the value that the page had in the replay.
 */
function sourceOfEcho({ name, value }: Place, page: Step, live: string): PlaceValue['from'] {
  // Numbers, and values that the replay has not changed, can be equal by chance.
  if (live === value || !/\p{L}/u.test(value)) return undefined
  return page.values.find(
    ({ place, live: sent }) => place.where === 'query' && place.name === name && place.value === value && sent === live,
  )?.from
}
