import type { CookieJar } from '../../../../shared/cookies.ts'
import type { ScriptMetric, ScriptTags, SocketEvents, SocketReply, SocketRequest } from '../../host.ts'
import { cookieField, ScriptCookieJar, storeCookies } from '../http/cookies.ts'
import { appendCookies, mergedHeaders, nameTag, setHeader } from '../http/prepare-call.ts'
import { joinedTags } from '../user/tags.ts'
import type { User } from '../user/virtual-user.ts'

const TIMEOUT_MS = 60_000

const counter = (name: string): ScriptMetric => ({ name, type: 'counter', isTime: false })
const time = (name: string): ScriptMetric => ({ name, type: 'trend', isTime: true })

/** The metrics that k6 has for WebSockets. */
export const METRICS = {
  sessions: counter('ws_sessions'),
  sent: counter('ws_msgs_sent'),
  received: counter('ws_msgs_received'),
  connecting: time('ws_connecting'),
  duration: time('ws_session_duration'),
  ping: time('ws_ping'),
}

/** A WebSocket that a script wants to open. */
export interface SocketCall {
  request: SocketRequest
  /** `params.jar`; null: the jar of the user. */
  jar: CookieJar | null
  /** Tags for all metrics of this WebSocket. */
  tags: ScriptTags | null
}

/** Reads the parameters of `ws.connect()` and `new WebSocket()`. */
export function prepareSocket(user: User, url: string, params: unknown, protocols: string[] = []): SocketCall {
  const { headers, tags, jar, compression } = (params ?? {}) as Record<string, unknown>
  const algorithm = compression === undefined ? '' : `${compression as string}`.trim()
  if (algorithm !== '' && algorithm !== 'deflate') {
    throw new Error(`unsupported compression algorithm '${algorithm}', supported algorithm is 'deflate'`)
  }
  const call: SocketCall = {
    jar: ScriptCookieJar.jarOf(jar),
    tags: joinedTags({ ...user.tags, url }, tags),
    request: {
      url,
      headers: [...mergedHeaders(user.http.headers, { data: null, contentType: null }, headers)],
      compresses: algorithm !== '',
      name: nameTag(tags) ?? nameTag(user.tags),
      timeoutMs: TIMEOUT_MS,
    },
  }
  const own = call.request.headers
  if (protocols.length > 0) setHeader(own, 'Sec-WebSocket-Protocol', protocols.join(', '))
  const cookies = URL.canParse(url) ? cookieField(siteUrl(url), null, call.jar ?? user.jar) : ''
  if (cookies !== '') appendCookies(own, cookies)
  return call
}

export async function connect(
  user: User,
  { request, jar, tags }: SocketCall,
  events: SocketEvents,
): Promise<SocketReply> {
  const startedAt = performance.now()
  const reply = await user.host.connect(request, events)
  user.host.record(METRICS.sessions, 1, tags)
  user.host.record(METRICS.connecting, performance.now() - startedAt, tags)
  if (reply.status !== 0) storeCookies(user, jar, siteUrl(request.url), reply)
  return reply
}

/** Converts a WebSocket URL to an HTTP URL, because both use the same cookies. */
function siteUrl(url: string): string {
  return url.replace(/^ws/i, 'http')
}

/** Measures how long it takes until the pong to a ping arrives. */
export class Pings {
  readonly #user: User
  readonly #tags: ScriptTags | null
  readonly #sentAt = new Map<string, number>()
  #count = 0

  constructor(user: User, tags: ScriptTags | null) {
    this.#user = user
    this.#tags = tags
  }

  /** Returns the content of the next ping. */
  next(): string {
    const id = String(this.#count++)
    this.#sentAt.set(id, performance.now())
    return id
  }

  answered(id: string): void {
    const sentAt = this.#sentAt.get(id)
    if (sentAt === undefined) return
    this.#sentAt.delete(id)
    this.#user.host.record(METRICS.ping, performance.now() - sentAt, this.#tags)
  }
}

const CLOSE_NAMES: Readonly<Record<number, string>> = {
  1000: 'normal',
  1001: 'going away',
  1002: 'protocol error',
  1003: 'unsupported data',
  1005: 'no status',
  1006: 'abnormal closure',
  1007: 'invalid payload data',
  1008: 'policy violation',
  1009: 'message too big',
  1010: 'mandatory extension missing',
  1011: 'internal server error',
}

/** Describes in the words of k6 why a WebSocket was closed. Null if this is no error. */
export function closeError(code: number, reason: string): string | null {
  if (code === 1000 || code === 1001) return null
  const name = CLOSE_NAMES[code] === undefined ? '' : ` (${CLOSE_NAMES[code]})`
  const text = code === 1006 && reason === '' ? 'unexpected EOF' : reason
  return `websocket: close ${code}${name}${text === '' ? '' : `: ${text}`}`
}
