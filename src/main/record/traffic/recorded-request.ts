import { isUtf8 } from 'node:buffer'
import { CookieJar } from '../../../shared/cookies.ts'
import type { Exchange } from '../../engine/measure/checks.ts'
import { decoded } from '../../imports/common/bodies.ts'
import { list, member, record, text } from '../../imports/common/foreign.ts'
import {
  contentOf,
  mainSite,
  pairs,
  readHarEntry,
  siteOf,
  unsendable,
  type HarEntry,
} from '../../imports/formats/har-entries.ts'
import { basicHeader } from './credentials.ts'
import { JsonValues } from './json-leaves.ts'
import { Recent } from './response-cache.ts'
import { StaticFiles } from './static-files.ts'

/** A request of a recording, with the response that it got. */
export interface RecordedRequest {
  entry: HarEntry
  method: string
  url: URL
  /** ms since the epoch. */
  at: number
  durationMs: number
  headers: [name: string, value: string][]
  body: RecordedBody | null
  /** Whether it loaded a page. */
  isPage: boolean
  /** Whether the page requested the same path again as soon as it had the response, or had just done so. */
  isRenewed: boolean
  /** Id of its page in a HAR file. */
  page?: string | undefined
  response: Answer
  /** Whether only the beginning of the response was read, to save memory. */
  isShortened?: boolean
}

export interface RecordedBody {
  type: string
  /** With one character per byte if the body is not text. */
  text: string
  isBinary: boolean
}

/** A response in the form in which the engine extracts values from it. */
export interface Answer {
  readonly exchange: Exchange
  status: number
  /** Names in lower case. */
  headers: [name: string, value: string][]
  body: string
  readonly json: JsonValues
  /** Whether the body may contain HTML or a script: it is not JSON, or one of its strings contains such code. */
  readonly hasPage: boolean
}

/** A part of a page or of a script. */
const PAGE = /<\/|\);/

const exchanges = new Recent<Exchange>()
const documents = new Recent<JsonValues>()

export function answerOf(status: number, headers: readonly [string, string][], body: string): Answer {
  let hasPage: boolean | undefined
  return {
    get exchange() {
      return exchanges.of(this, body.length, () => exchangeOf(status, headers, body))
    },
    status,
    headers: headers.map(([name, value]) => [name.toLowerCase(), value]),
    body,
    get json() {
      return documents.of(this, body.length, () => new JsonValues(body))
    },
    get hasPage() {
      return (hasPage ??= isPageIn(this.json))
    },
  }
}

function isPageIn(json: JsonValues): boolean {
  return !json.isJson || json.leaves.some(({ value }) => typeof value === 'string' && PAGE.test(value))
}

function exchangeOf(status: number, headers: readonly [string, string][], body: string): Exchange {
  const lines = headers.map(([name, value]) => `${name}: ${Buffer.from(value, 'utf8').toString('latin1')}\r\n`)
  const head = Buffer.from(`HTTP/1.1 ${status}\r\n${lines.join('')}\r\n`, 'latin1')
  return { status, head, body: Buffer.from(body, 'utf8'), bytesReceived: 0, responseTimeMs: 0 }
}

export function headerOf({ headers }: Pick<Answer, 'headers'>, name: string): string | undefined {
  return headers.find(([other]) => other === name)?.[1]
}

/** Requests of these kinds are endless streams, or are sent by the browser itself. */
const BROWSER_ONLY = /^(?:eventsource|prefetch|websocket)$/

/** Whether it is a request of Socket.IO, which uses long polling until its WebSocket is open. */
export function isSocket({ url: { searchParams } }: Pick<HarEntry, 'url'>): boolean {
  return searchParams.has('EIO') && searchParams.has('transport')
}

/** A request of a HAR document, with its response and the messages of its WebSocket as they are written there. */
export interface RecordedEntry {
  entry: HarEntry
  response: Readonly<Record<string, unknown>>
  messages: readonly unknown[]
  /** Whether it is a static file. */
  isFile: boolean
}

export function recordedEntries(document: unknown): RecordedEntry[] {
  const { log } = record(document)
  const entries = list(member(log, 'entries')).flatMap((value) => {
    const entry = readHarEntry(value)
    const { response, _webSocketMessages } = record(value)
    return entry === null ? [] : [{ entry, response: record(response), messages: list(_webSocketMessages) }]
  })
  const typed = list(member(log, '_typed')).map((one) => text(record(one)['value']) ?? '')
  const files = new StaticFiles(entries, typed)
  return entries.map((one) => ({ ...one, isFile: files.has(one) }))
}

/** The requests that a load test sends: those to the site itself, without static files. */
export function sentEntries(entries: readonly RecordedEntry[]): RecordedEntry[] {
  const sent = entries.filter(
    ({ entry, isFile }) =>
      unsendable(entry) === null &&
      entry.status > 0 &&
      !isFile &&
      !BROWSER_ONLY.test(entry.resourceType) &&
      !isSocket(entry),
  )
  const site = mainSite(sent.map(({ entry }) => entry))
  return sent
    .filter(({ entry }) => siteOf(entry.url) === site)
    .toSorted((one, other) => (one.entry.startMs ?? 0) - (other.entry.startMs ?? 0))
}

export function recordedRequests(entries: readonly RecordedEntry[]): RecordedRequest[] {
  const set = new Set(entries.flatMap(cookiesSet))
  const alike = Map.groupBy(entries, ({ entry }) => entry.name)
  return sentEntries(entries).map((one) => ({
    ...requestOf(one, set),
    isRenewed: alike.get(one.entry.name)!.some(({ entry }) => renews(entry, one.entry) || renews(one.entry, entry)),
  }))
}

/** A page renews a long poll within this time, ms. */
const RENEWED_WITHIN_MS = 500

function renews({ startMs }: HarEntry, earlier: HarEntry): boolean {
  if (startMs === null || earlier.startMs === null || startMs <= earlier.startMs) return false
  return Math.abs(startMs - earlier.startMs - earlier.durationMs) < RENEWED_WITHIN_MS
}

/**
 * The names of the cookies that a response sets to a value. Cookies that it only deletes, as at logout, do not count,
 * because a script may have set them.
 */
function cookiesSet({ entry: { url, startMs, durationMs, setsCookies }, response }: RecordedEntry): string[] {
  const jar = new CookieJar()
  const headers = pairs(response['headers']).filter(([name]) => /^set-cookie$/i.test(name))
  const fields = headers.flatMap(([, value]) => value.split('\n'))
  // Some programs record cookies only separately.
  const written = fields.length > 0 ? fields : pairs(response['cookies']).map((pair) => pair.join('='))
  const site = { secure: true, host: url.hostname, path: url.pathname }
  for (const field of written) jar.set(field, site, (startMs ?? 0) + durationMs)
  return setsCookies.filter((name) => !/^(?:"")?$/.test(jar.valueOf(name) ?? ''))
}

/** @param set names of the cookies that the site sets. */
function requestOf({ entry, response }: RecordedEntry, set: ReadonlySet<string>): Omit<RecordedRequest, 'isRenewed'> {
  const content = record(response['content'])
  const written = text(content['text']) ?? ''
  const isEncoded = text(content['encoding']) === 'base64'
  // 304: the browser had the page in its cache. A load test gets the full page.
  const status = entry.status === 304 ? 200 : entry.status
  const { url, login } = withoutLogin(entry.url)
  return {
    entry,
    method: entry.method,
    url,
    at: entry.startMs ?? 0,
    durationMs: entry.durationMs,
    headers: [
      ...login.filter(() => !entry.headers.some(([name]) => /^authorization$/i.test(name))),
      ...entry.headers,
    ].flatMap(([name, value]): [string, string][] => {
      const kept = /^cookie$/i.test(name) ? cookiesOfPage(value, set) : value
      return kept === '' && value !== '' ? [] : [[name, kept]]
    }),
    page: entry.page,
    body: bodyOf(entry),
    isShortened: content['_isShortened'] === true,
    isPage: entry.resourceType === 'document' || (entry.resourceType === '' && entry.answerType === 'text/html'),
    response: answerOf(
      status,
      pairs(response['headers']),
      isEncoded ? Buffer.from(written, 'base64').toString('utf8') : written,
    ),
  }
}

/** Moves credentials from the URL to an `Authorization` header. Browsers send that header, but it is not recorded. */
function withoutLogin(recorded: URL): { url: URL; login: [string, string][] } {
  if (recorded.username === '') return { url: recorded, login: [] }
  const [name = '', password = ''] = [recorded.username, recorded.password].map(
    (part) => decoded(part.replaceAll('+', '%2B')) ?? part,
  )
  const url = new URL(recorded)
  url.username = ''
  url.password = ''
  return { url, login: [['Authorization', basicHeader({ name, password })]] }
}

/** Cookies of third-party analytics. */
const STATISTICS = /^(?:_ga|_gid|_gat|_gcl|_pk_|_hj|_fbp|__utm|mp_|ajs_|amplitude)/

/** Keeps the cookies that scripts of the page have set. Those from responses are handled during the run. */
function cookiesOfPage(header: string, set: ReadonlySet<string>): string {
  return header
    .split(/;\s*/)
    .filter((cookie) => !set.has(cookie.replace(/=[^]*$/, '')) && !STATISTICS.test(cookie))
    .join('; ')
}

function bodyOf({ post }: HarEntry): RecordedRequest['body'] {
  if (post === null) return null
  const type = text(post['mimeType']) ?? ''
  const { written, isBase64 } = contentOf(post)
  if (isBase64 && written !== undefined) {
    const bytes = Buffer.from(written, 'base64')
    const isBinary = !isUtf8(bytes)
    return { type, text: bytes.toString(isBinary ? 'latin1' : 'utf8'), isBinary }
  }
  if (written !== undefined && written !== '') return { type, text: written, isBinary: false }
  const params = pairs(post['params'])
  return params.length === 0 ? null : { type, text: new URLSearchParams(params).toString(), isBinary: false }
}
