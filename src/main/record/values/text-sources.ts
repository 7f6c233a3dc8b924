import { decodeHTMLAttribute } from 'entities'
import { formatExtraction } from '../../../shared/task/expressions/extraction.ts'
import { escaped } from '../../imports/common/extractions.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { encodedPattern, placeOfText } from '../../engine/iteration/extraction/text-place.ts'
import { fieldsHolding } from '../../engine/iteration/extraction/html-values.ts'
import type { Answer } from '../traffic/recorded-request.ts'
import type { Place } from '../traffic/request-places.ts'
import { isOfUser, thingsIn } from './json-sources.ts'
import { ResponseCache } from '../traffic/response-cache.ts'
import { source, type Searched, type Source } from './source.ts'

/** Finds a value in HTML, in a script or in other text. */

/** At most this many fields with the same name are searched. */
export const MAX_FIELDS = 50
/** An expression contains at most this many characters of the text before a value. */
const MAX_BEFORE = 90
/** At most this many occurrences of a value are tried. */
const MAX_PLACES = 20
/** Maximum number of characters between a value and the text beside it. */
const MAX_BESIDE = 2000
/** Longest text before a value that can name it. */
const MAX_LEAD = 200
const WORD_BEFORE = /[\w-]*\W{1,4}$/
/** Matches the text between an id and the first string of the same record, as in `addRow(8, {"subject": "A trip"`. */
const IN_RECORD = /^["'\\]*,[^()<>}\]]{0,40}$/
/** A name such as `cid`, which is too short to say what it identifies. */
const ONE_LETTER_ID = /^[a-z]id$/
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i
/** The engine searches only the first MiB of a body. */
const SEARCHED = 2 ** 20

/** Where a body contains a text, as it is or encoded, such as `&amp;` or `%26` for `&`. */
interface Occurrence {
  at: number
  length: number
  isEncoded: boolean
}

export function textSources(place: Place, searched: Searched, answer: Answer): Source[] {
  const { text: value, isToken } = searched
  const { body } = answer
  const fields = isToken ? fieldsHolding(body, value, MAX_FIELDS) : []
  if (fields.length > 0) return fields.map((field) => source(4, field))
  const befores = place.before.length > 2 ? [place.before, place.before.replaceAll('/', '\\/')] : []
  const inLinks = [...new Set(befores)].flatMap((before) =>
    placesIn(body, before + value).flatMap((at) =>
      describedBy(5, body, { at: at + before.length, length: value.length, isEncoded: false }, before.length),
    ),
  )
  if (inLinks.length > 0) return inLinks
  if (!isToken) return [...idsOfUser(place, searched, body), ...namedSources(place, value, body)]
  return occurrencesOf(value, body).flatMap((one) =>
    /\w/.test(body[one.at - 1] ?? '') ? [] : describedBy(6, body, one, 6),
  )
}

/** The id of the user in a script of the page, such as `"owner":{"id":"10","name":"ada"}`. */
function idsOfUser({ name, within }: Place, { text: value, isEntered }: Searched, body: string): Source[] {
  if (within !== undefined || !isOfUser(name) || !/^\d+$/.test(value)) return []
  const ids = new RegExp(`([\\w-]+\\W{1,5}[\\w-]*id["']?\\W{1,3})${value}(?!\\w)([^{}]{0,60})`, 'gi')
  const own = [...body.slice(0, SEARCHED).matchAll(ids)].find(([, , after = '']) =>
    after.split(/[^\w@.-]+/).some((word) => isEntered(word)),
  )
  return own === undefined ? [] : [source(3.4, { source: 'body', pattern: `${escaped(own[1]!)}([\\w-]+)`, which: 1 })]
}

/** Finds a value after a related identifier, such as `set_draft_id("1")` for the field `_draft_saveid`. */
function namedSources({ name, within }: Place, value: string, body: string): Source[] {
  if (!/\d/.test(value) || !/^[\w-]+$/.test(value)) return []
  return thingsIn(name).flatMap((thing) => {
    if (thing.length < 3 || within !== undefined) return []
    // Searching for the value first is many times faster than searching for the identifier.
    const named = new RegExp(`(?<=([\\w-]*${thing}[\\w-]*id["']?\\W{1,3}))${escaped(value)}(?!\\w)`, 'i').exec(
      body.slice(0, SEARCHED),
    )
    if (named === null) return []
    return describedBy(5.5, body, { at: named.index, length: value.length, isEncoded: false }, named[1]!.length)
  })
}

/** Caches the position of each entered text in a response. */
const enteredPlaces = new ResponseCache<ReturnType<typeof placeOfText>>()

/** Finds a value near a text that the user entered, such as the id in the link to a newly saved item. */
export function besideSources(place: Place, { text: value, isToken, entered }: Searched, answer: Answer): Source[] {
  const { body } = answer
  if (!/\d/.test(value) || !/^[\w-]+$/.test(value)) return []
  const nameBefore = namesOf(place)
  const isAnyId =
    place.where !== 'path' && isIdPlace(place) && thingsIn(place.name).every((thing) => ONE_LETTER_ID.test(thing))
  // The value may follow an encoded character, but must not be the number in one, as in `&#39;`.
  const values = new RegExp(`(?<=^|\\W|%[\\dA-F]{2}|\\\\u[\\da-f]{4}|\\\\x[\\da-f]{2})(?<!&#)${value}(?!\\w)`, 'gi')
  return entered.flatMap((text) => {
    const at = enteredPlaces.of(answer, text, () => placeOfText(body, text, true))
    if (at === null) return []
    return (['before', 'after'] as const).flatMap((side): Source[] => {
      const [from, to] = side === 'before' ? [at.start - MAX_BESIDE, at.start] : [at.end, at.end + MAX_BESIDE]
      const around = body.slice(Math.max(0, from), to)
      const leads = [...around.matchAll(values)].flatMap(({ index }) => {
        const before = around.slice(Math.max(0, index - MAX_LEAD), index)
        const name = nameBefore(before)
        // The record can contain the text several times.
        const [toText = ''] = around.slice(index + value.length).split(text, 1)
        const isInRecord = isAnyId && side === 'before' && IN_RECORD.test(toText)
        const lead = name ?? (isToken || isInRecord ? WORD_BEFORE.exec(before)?.[0] : undefined)
        // A link often contains the id twice: in its address, and as its text.
        if (lead === undefined || containsWord(lead, value)) return []
        return [{ lead: withWholeOrigin(before, before.length - lead.length), isNamed: name !== undefined }]
      })
      const nearest = side === 'before' ? leads.toReversed() : leads
      const { lead } = nearest.find(({ isNamed }) => isNamed) ?? nearest[0] ?? {}
      if (lead === undefined) return []
      const pattern = `${forAnyOrigin(lead, (part) => escaped(part).replace(/\s+/g, '\\s+'))}([\\w-]+)`
      const expressionFor = (other: string): string =>
        formatExtraction({ source: 'body', pattern, which: 1, near: { side, text: other } })
      return [{ rank: 2.5, expression: expressionFor(literally(text)), entered: { text, expressionFor } }]
    })
  })
}

/** Whether a text contains a value as a whole word. Encoded characters such as `%3D` do not count. */
function containsWord(text: string, value: string): boolean {
  return new RegExp(`(?<![a-z\\d])${value}(?![a-z\\d])`, 'i').test(text.replace(/%[\da-f]{2}/gi, ' '))
}

/**
 * Returns a function that finds the name of a place at the end of a text: `id%3D` for `id=`, and `Order #` for
 * `/orders/5`.
 */
function namesOf(place: Place): (text: string) => string | undefined {
  const { where, name, before } = place
  const same = /[a-z]\W/i.test(before) ? new RegExp(`${encodedPattern(before)}$`) : null
  const things = thingsIn(where === 'path' ? before : name)
  const isId = isIdPlace(place)
  return (text) => {
    const written = same?.exec(text)?.[0]
    if (written !== undefined) return written
    const word = WORD_BEFORE.exec(text)?.[0] ?? ''
    return (isId && /id\W*$/i.test(word)) || thingsIn(word).some((thing) => things.includes(thing)) ? word : undefined
  }
}

/**
 * Finds an id that is the only one of its kind on a page: in a link such as `/accounts/12/payments`, or in a script's
 * settings such as `"uid":12`. Other users may get a different id there. The link can also be the only item of a list
 * that grows, so the recorded one is preferred as long as the page has it.
 * @param path of the request that sends the id.
 */
export function onlySources(place: Place, path: string, body: string): Source[] {
  if (!/^\d+$/.test(place.value)) return []
  const pattern = place.where === 'path' ? linkPattern(place, path, '(\\d+)') : settingPattern(place)
  if (pattern === null) return []
  const isOnlyIn = (other: string): boolean =>
    new Set([...other.matchAll(new RegExp(pattern, 'g'))].map(([, id]) => id)).size === 1
  if (!isOnlyIn(body)) return []
  const only = { ...source(3.4, { source: 'body', pattern, which: 1 }), isOnlyIn }
  if (place.where !== 'path') return [only]
  // A page with the recorded link is consumed without a group, so that the default applies. RE2 has no lookahead.
  const unlessRecorded = `^[\\s\\S]*?${linkPattern(place, path, place.value)}[\\s\\S]*|${pattern}`
  const expression = formatExtraction({ source: 'body', pattern: unlessRecorded, which: 1 })
  return [{ ...only, staying: `${expression} or ${JSON.stringify(place.value)}` }]
}

function linkPattern({ before, value }: Place, path: string, id: string): string | null {
  const at = path.indexOf(`/${before}${value}`) + before.length + 1
  if (at <= before.length) return null
  const [start, end] = [path.slice(0, at), path.slice(at + value.length)].map(escaped)
  return `["'=](?:https?://[^/"']+)?${start}${id}${end}["'?#\\s>]`
}

/** Null for a field that is only named `id`, because that can be the id of anything. */
function settingPattern({ name, within }: Place): string | null {
  return within === undefined && /^[a-z]\w*id$/i.test(name) ? `\\b${name}["']?:\\s*["']?(\\d+)\\b` : null
}

/** Whether a place may hold an id: it is a path segment, or its name ends in `id`. */
export function isIdPlace({ where, name }: Place): boolean {
  return where === 'path' || /id\]?$/i.test(name)
}

/** Sources for a `<select>` field: the preselected option, the first option, or the option with the chosen label. */
export function optionSources(
  { name }: Pick<Place, 'name'>,
  { text: value, entered, isEntered }: Searched,
  body: string,
): Source[] {
  if (!/^[\w.-]+$/.test(value) || !body.includes('<select')) return []
  const list = new RegExp(`<select[^>]*\\sname=(["'])${escaped(name)}\\1[^>]*>([^]*?)</select`, 'i').exec(body)
  if (list === null) return []
  const [, quote = '"', inList = ''] = list
  // A list with one option or with an entered text is specific to the user, such as their sender addresses.
  const isOwn =
    inList.split('<option').length === 2 ||
    decodeHTMLAttribute(inList)
      .split(/[^\w@.-]+/)
      .some(isEntered)
  const field = `name=${quote}${escaped(name)}${quote}[^>]*>`
  const [, sign = '"'] = /<option[^>]*?value=(["'])/i.exec(body) ?? []
  const held = `value=${sign}([^${sign}]*)${sign}`
  const options = [
    `(?:\\s*<option[^>]*>[^<]*(?:</option>)?)*?\\s*<option[^>]*${held}[^>]*selected`,
    `\\s*<option[^>]*${held}`,
  ]
  const byPlace = options.map((option, i) => ({
    ...source(1 + i / 10, { source: 'body', pattern: field + option, which: 1 }),
    isOwn,
  }))
  const [, label = ''] =
    new RegExp(`<option[^>]*value=${sign}${escaped(value)}${sign}[^>]*>([^<]*)<`).exec(inList) ?? []
  // A label that contains typed text changes in each iteration, so it cannot identify the option.
  if (label.trim() === '' || entered.some((text) => placeOfText(label, text) !== null)) return byPlace
  const pattern = `${field}[\\s\\S]*?<option[^>]*${held}[^>]*>\\s*${escaped(label.trim())}\\s*<`
  return [...byPlace, { ...source(1.2, { source: 'body', pattern, which: 1 }), mayBeMissing: true }]
}

/** The text in a text area of the page. */
export function textAreaSources({ name }: Pick<Place, 'name'>, body: string): Source[] {
  if (!body.includes('</textarea')) return []
  const field = `<textarea[^>]*\\sname=["']${escaped(name)}["']`
  // Most fields are not text areas, and this test is much faster than a failed extraction.
  if (!new RegExp(field).test(body)) return []
  const pattern = `${field}[^>]*>\\n?([^<]*)<`
  return [source(1, { source: 'body', pattern, which: 1, isDecoded: true })]
}

/** Finds a form field in HTML that is embedded in JSON or a script, where its quotes are escaped. */
export function escapedFieldSources({ name }: Pick<Place, 'name'>, value: string, body: string): Source[] {
  const [, quote] = new RegExp(`name=(\\\\+(?:"|u0022))${escaped(name)}\\1`).exec(body) ?? []
  if (quote === undefined) return []
  const [start, end] = [`name=${quote}${name}${quote}`, `value=${quote}`].map(escaped)
  const field = { source: 'body', pattern: `${start}[^<>]*?${end}(.*?)${escaped(quote)}`, which: 1 } as const
  // These expressions are slow, so fields other than ids are only extracted if they change in the replay.
  const rank = /id\W*$/i.test(name) ? 1 : 3.6
  return [source(rank, field), ...(/[^\w.-]/.test(value) ? [source(rank + 0.1, { ...field, isDecoded: true })] : [])]
}

/** Whether a body contains a text, as it is or encoded, such as `&amp;` or `%26` for `&`. */
export function occursIn(body: string, text: string): boolean {
  return body.includes(text) || (hasSigns(text) && placeOfText(body, text) !== null)
}

function occurrencesOf(text: string, body: string): Occurrence[] {
  const plain = placesIn(body, text).map((at) => ({ at, length: text.length, isEncoded: false }))
  if (plain.length > 0 || !hasSigns(text)) return plain
  const found = placeOfText(body.slice(0, SEARCHED), text)
  return found === null ? [] : [{ at: found.start, length: found.end - found.start, isEncoded: true }]
}

function placesIn(body: string, text: string): number[] {
  const places: number[] = []
  for (
    let at = body.indexOf(text);
    at >= 0 && at < SEARCHED && places.length < MAX_PLACES;
    at = body.indexOf(text, at + 1)
  )
    if (!/\w/.test(body[at + text.length] ?? '')) places.push(at)
  return places
}

/** Whether a text can be encoded in a body. Only texts that look like tokens are searched for in that form. */
function hasSigns(text: string): boolean {
  return text.length >= 8 && text.length < 10_000 && /^[^\s]*[+/=&'"<>][^\s]*$/.test(text)
}

/**
 * Builds expressions that find a value by the text before it, each using more of that text than the last. Numbers in
 * that text become wildcards.
 */
function describedBy(rank: number, body: string, { at, length: size, isEncoded }: Occurrence, min: number): Source[] {
  const end = body[at + size] ?? ''
  const toEnd = /[\w\s]/.test(end) || end === '' ? '([\\w-]+)' : `([^${escaped(end)}<>\\s]*)`
  // The same text can lead to something else, as in `/tickets/new`.
  const rest = UUID.test(body.slice(at, at + size)) ? '([\\w-]{36})' : toEnd
  const sources: Source[] = []
  for (let length = Math.max(min, 6); length <= MAX_BEFORE; length *= 2) {
    let from = Math.max(0, at - length)
    while (from > 0 && at - from < MAX_BEFORE && /\w/.test(body[from]!) && /\w/.test(body[from - 1]!)) from--
    const before = forAnyOrigin(withWholeOrigin(body.slice(0, at), from), (part) =>
      escaped(part)
        .replace(/\s+/g, '\\s+')
        .replace(/[\da-f]{8,}|\d+/g, (run) => (/\d/.test(run) ? '\\w+' : run)),
    )
    sources.push(
      source(rank + length / 1000, {
        source: 'body',
        pattern: before + rest,
        which: 1,
        ...(isEncoded ? { isDecoded: true } : {}),
      }),
    )
  }
  return sources
}

/** JSON can have a backslash before each slash. */
const ORIGIN = /https?:(?:\\?\/){2}[\w.:-]+(?=\\?\/)/g
const ANY_ORIGIN = 'https?:[\\\\/]+[\\w.:-]+'
const MAX_ORIGIN = 300

/** The end of a text from `start` on. If `start` is within an origin, the whole origin is included. */
function withWholeOrigin(text: string, start: number): string {
  const offset = Math.max(0, start - MAX_ORIGIN)
  const around = [...text.slice(offset).matchAll(ORIGIN)].find(
    ({ 0: origin, index }) => offset + index < start && start < offset + index + origin.length,
  )
  return text.slice(around === undefined ? start : offset + around.index)
}

/**
 * A pattern for a text, in which each origin matches any other. Links often contain the address of their server, and
 * expressions must also find values in other environments.
 * @param patternOf converts the other parts.
 */
function forAnyOrigin(text: string, patternOf: (part: string) => string): string {
  return text.split(ORIGIN).map(patternOf).join(ANY_ORIGIN)
}
