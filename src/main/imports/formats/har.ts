import { msg } from '../../../shared/messages/en/imports.ts'
import { formatDuration } from '../../../shared/duration.ts'
import { findHeader } from '../../../shared/task/request/header-name.ts'
import type { RequestSpec } from '../../../shared/task/task.ts'
import { assemble, nameFrom, withinLimit, type FoundRequest } from '../common/assemble.ts'
import { decoded, parseFormFields, formOf, multipartForm, multipartSpecs, urlEncodedForm } from '../common/bodies.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { isJson, list, member, moveRequest, record, text, type Foreign } from '../common/foreign.ts'
import { ImportHeaders } from '../common/headers.ts'
import { ImportNotes, refusal, type Found, type ImportOptions, type PlainReason } from '../common/notes.ts'
import { requestLabels } from '../common/request-labels.ts'
import { labelIn, Selection } from '../common/selection.ts'
import {
  contentOf,
  isStatic,
  mainSite,
  MAX_PAUSE_MS,
  pairs,
  pauseOf,
  readHarEntry,
  siteOf,
  unsendable,
  type HarEntry,
} from './har-entries.ts'
import { gapsBetween } from './har-overlaps.ts'
import { pageRounds, pageTriggers } from './har-pages.ts'

/**
 * Converts a recording of a browser or a proxy (HAR 1.2) to requests in the order in which they were sent, with the
 * pauses between them. Static files and other sites are left out unless they are selected.
 */

/** With these headers the server would respond with 304 Not Modified, which is not what should be measured. */
const CONDITIONAL = new Set(['if-none-match', 'if-modified-since'])

/** Throws AppError `bad-input`. */
export function parseHar(document: unknown, options: ImportOptions): Found {
  const entries = member(record(document)['log'], 'entries')
  if (!Array.isArray(entries)) throw refusal(msg('har.invalid'), msg('har.export'))
  const notes = new ImportNotes()
  const read = list(entries)
    .map((value, index) => readHarEntry(value) ?? unreadable(value, index, notes))
    .filter((entry) => entry !== null)
  // Fiddler and Safari do not write the entries in order. If one has no time, the order of the file is kept.
  if (read.every(({ startMs }) => startMs !== null))
    read.sort((one, other) => (one.startMs ?? 0) - (other.startMs ?? 0))
  const chosen = choose(read, options, notes)
  const pages = pageTriggers(document, chosen)
  const rounds = pageRounds(chosen, pages)
  const kept = rounds.flat()
  const numbers = rounds.flatMap((round, n) => round.map(() => n))
  const labels = requestLabels(kept)
  const requests = kept.map((entry, i): FoundRequest => ({
    name: labels[i]!,
    trigger: pages[i],
    round: numbers[i]!,
    request: requestOf(entry, kept, options, notes, (what) =>
      notes.skip({ what, element: entry, step: labels[i] }, 'no-body'),
    ),
    // The visit went on after this refusal, such as a 401 before the login.
    ...(entry.status >= 400 && entry.status < 500 ? { checks: [`status in 200-399,${entry.status}`] } : {}),
  }))
  if (options.thinkTime !== false) addPauses(requests, rounds, notes)
  const [page] = list(member(record(document)['log'], 'pages'))
  const title = text(record(page)['title'])
  const name = title === undefined || /^https?:/.test(title) ? kept[0]?.url.host : title
  return {
    spec: assemble(requests, nameFrom(name), notes),
    notes,
    requests: read.map(labelIn(read)),
    chosen: chosen.map(labelIn(read)),
  }
}

function unreadable(value: unknown, index: number, notes: ImportNotes): null {
  notes.skip(text(record(record(value)['request'])['url']) ?? msg('har.entry', { number: index + 1 }), 'no-request')
  return null
}

function choose(entries: readonly HarEntry[], { select }: ImportOptions, notes: ImportNotes): HarEntry[] {
  const selection = new Selection(select)
  const sendable = entries.filter((entry) => keepsEntry(entry, unsendable(entry), notes))
  const site = mainSite(sendable.filter((entry) => !isStatic(entry)))
  const kept = sendable.filter((entry) => {
    if (!selection.isEmpty)
      return keepsEntry(
        entry,
        selection.takes({ ...entry, url: `${entry.url.origin}${entry.path}` }) ? null : 'not-selected',
        notes,
      )
    return keepsEntry(
      entry,
      site !== null && siteOf(entry.url) !== site ? 'other-host' : isStatic(entry) ? 'static' : null,
      notes,
    )
  })
  selection.requireMatches(sendable.map((entry) => ({ ...entry, url: entry.written })))
  return withinLimit(kept, ({ name }) => name, notes)
}

/**
 * Reports an entry that is left out, and returns whether it is kept. The query is not shown, because it may contain
 * secrets.
 */
function keepsEntry(entry: HarEntry, reason: PlainReason | null, notes: ImportNotes): boolean {
  if (reason === null) return true
  const place =
    reason === 'other-host' || reason === 'websocket'
      ? `${entry.url.host}${entry.path}`
      : reason === 'local'
        ? entry.url.protocol
        : entry.path
  notes.skip(`${entry.method} ${place}`, reason)
  return false
}

function requestOf(
  entry: HarEntry,
  kept: readonly HarEntry[],
  { server }: ImportOptions,
  notes: ImportNotes,
  lacks: Lacks,
): RequestSpec {
  const headers = headersOf(entry, kept, notes)
  const body = bodyOf(entry, headers, lacks)
  const escaped = Object.entries(headers.toRecord()).map(
    ([name, value]) => [name, Array.isArray(value) ? value.map(literally) : literally(value)] as const,
  )
  const url = literally(withoutCredentials(entry.written))
  return moveRequest({ method: entry.method, url, headers: Object.fromEntries(escaped), ...body }, server)
}

/** Removes the credentials from the URL: browsers send them in the Authorization header, which is recorded as well. */
function withoutCredentials(url: string): string {
  return url.replace(/^(https?:\/\/)[^/?#@]*@/i, '$1')
}

function headersOf(entry: HarEntry, kept: readonly HarEntry[], notes: ImportNotes): ImportHeaders {
  const headers = new ImportHeaders(notes)
  const before = kept.slice(0, kept.indexOf(entry)).filter(({ url }) => siteOf(url) === siteOf(entry.url))
  const set = new Set(before.flatMap(({ setsCookies }) => setsCookies))
  for (const [name, value] of entry.headers) {
    const lower = name.toLowerCase()
    if (lower === 'host') notes.skip(name, 'automatic')
    else if (CONDITIONAL.has(lower)) notes.skip(name, 'conditional')
    else if (lower === 'cookie') addCookies(name, value, set, headers, notes)
    else headers.offerIfSound(name, value.trim())
  }
  return headers
}

/** Cookies that were set by an earlier response are left out, because each iteration gets its own. */
function addCookies(
  header: string,
  value: string,
  set: ReadonlySet<string>,
  headers: ImportHeaders,
  notes: ImportNotes,
): void {
  const cookies = value
    .split(';')
    .map((cookie) => cookie.trim())
    .filter((cookie) => cookie !== '')
  const isSet = (cookie: string): boolean => set.has(cookie.replace(/=.*$/s, ''))
  for (const cookie of cookies.filter(isSet)) notes.skip(`${header} ${cookie.replace(/=.*$/s, '')}`, 'jar')
  const own = cookies.filter((cookie) => !isSet(cookie))
  if (own.length > 0) headers.add(header, own.join('; '))
}

/** Reports a body or a file whose content was not recorded. */
type Lacks = (what: string) => void

type Sent = Pick<RequestSpec, 'body' | 'bodyBase64' | 'form' | 'multipart'>

function bodyOf(entry: HarEntry, headers: ImportHeaders, lacks: Lacks): Sent {
  const { method, path, post, bodySize } = entry
  if (post === null) {
    if (bodySize > 0) lacks(`${method} ${path}`)
    return {}
  }
  const type = text(post['mimeType']) ?? ''
  const { written, isBase64 } = contentOf(post)
  const isForm = list(post['params']).length > 0
  if ((written === undefined || written === '') && isForm) return recordedForm(type, post, headers, lacks)
  if (written === undefined || (written === '' && type === '')) {
    if (bodySize > 0) lacks(`${method} ${path}`)
    return {}
  }
  if (type !== '') headers.addDefault('Content-Type', type)
  if (isBase64) return { bodyBase64: written }
  if (/^multipart\//i.test(type)) for (const name of omittedFiles(written)) lacks(name)
  if (isBytes(written, entry)) return { bodyBase64: Buffer.from(written, 'latin1').toString('base64') }
  return (
    (/^application\/x-www-form-urlencoded\b/i.test(headers.get('content-type'))
      ? encodedForm(written, headers)
      : null) ?? { body: literally(written) }
  )
}

/**
 * Some recorders store a binary body as text, with one character per byte. Such a text has non-ASCII characters, yet
 * its length equals `Content-Length`.
 */
function isBytes(written: string, { headers }: HarEntry): boolean {
  const length = findHeader(headers, 'content-length')
  return Number(length) === written.length && /[\x80-\xff]/.test(written) && !/[^\0-\xff]/.test(written)
}

/** The names of files whose content is missing from a multipart body. Chrome records uploads this way. */
function omittedFiles(body: string): string[] {
  const empty = /; filename="([^"\r\n]{1,255})"\r\n(?:[^\r\n]+\r\n){0,8}\r\n\r\n--/g
  return Array.from(body.matchAll(empty), ([, name]) => name!)
}

/** Null if the body is not a form, or if the conversion would lose something. */
function encodedForm(written: string, headers: ImportHeaders): Sent | null {
  const form = formOf((parseFormFields(written) ?? []).map(([name, value]) => [name, literally(value)]))
  if (form !== null && headers.get('content-type') === 'application/x-www-form-urlencoded') headers.drop('Content-Type')
  return form === null ? null : { form }
}

function recordedForm(type: string, post: Foreign, headers: ImportHeaders, lacks: Lacks): Sent {
  if (!/^multipart\//i.test(type)) {
    const json = jsonIn(pairs(post['params']))
    if (json !== null) headers.addDefault('Content-Type', type === '' ? 'application/json' : type)
    if (json !== null) return { body: literally(json) }
    headers.addDefault('Content-Type', type === '' ? 'application/x-www-form-urlencoded' : type)
    // Some programs record the fields decoded, others as they were sent.
    const isEncoded = pairs(post['params']).every(
      ([name, value]) => /^[^\s&=]*$/.test(name) && /^(?:[\w.*+~!'()-]|%[0-9A-Fa-f]{2})*$/.test(value),
    )
    const written = urlEncodedForm(pairs(post['params']), isEncoded ? (one) => one : undefined)
    return encodedForm(written, headers) ?? { body: literally(written) }
  }
  const params = list(post['params']).map(record)
  for (const { fileName, value } of params) {
    const name = text(fileName)
    if (name && ['', '(binary)'].includes(text(value) ?? '')) lacks(name)
  }
  const parts = params.map(({ name, value, fileName, contentType }) => ({
    name: text(name) ?? '',
    value: text(value) ?? '',
    ...(text(fileName) === undefined ? {} : { filename: text(fileName)! }),
    ...(text(contentType) === undefined ? {} : { contentType: text(contentType)! }),
  }))
  const taskParts = multipartSpecs(parts)
  if (taskParts !== null) {
    headers.drop('Content-Type')
    return { multipart: taskParts.map((part) => ({ ...part, value: literally(part.value ?? '') })) }
  }
  const form = multipartForm(parts)
  headers.replace('Content-Type', form.contentType)
  return { body: literally(form.body) }
}

/**
 * Restores JSON that was sent with the content type of a form, which recorders split at `&` and `=`. Null for a real
 * form.
 */
function jsonIn(fields: readonly (readonly [name: string, value: string])[]): string | null {
  if (!/^\s*(?:[{[]|%7B|%5B)/i.test(fields[0]?.[0] ?? '')) return null
  const written = fields.map(([name, value]) => (value === '' ? name : `${name}=${value}`)).join('&')
  return [written, decoded(written)].find((one) => one !== null && isJson(one)) ?? null
}

/** Adds the time from the end of the previous requests to the start of the next one. */
function addPauses(requests: FoundRequest[], rounds: readonly (readonly HarEntry[])[], notes: ImportNotes): void {
  const pauses = gapsBetween(rounds).map(pauseOf)
  let last = -1
  for (const [i, pause] of pauses.entries()) {
    last += rounds[i]!.length
    if (pause !== null) requests[last]!.thinkTime = pause
  }
  if (pauses.some(Boolean)) notes.take('pauses', { most: formatDuration(MAX_PAUSE_MS) })
}
