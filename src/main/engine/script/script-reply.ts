import type { TLSSocket } from 'node:tls'
import type { GoodRequest, ScriptReply } from '../../script/host.ts'
import { utf8Of } from '../request/variable-places.ts'
import type { Failure } from '../transport/common/failure.ts'
import { statusText } from '../transport/common/response-head.ts'
import { bytesOf, dropBody, utf8BytesOf, type KeptBody } from './kept-body.ts'

/** How long it took to open the connection of a request, ms. */
export interface OpeningTimes {
  lookingUp: number
  connecting: number
  tlsHandshaking: number
}

export const KEPT_CONNECTION: OpeningTimes = { lookingUp: 0, connecting: 0, tlsHandshaking: 0 }

/** Durations in whole µs, because V8 stores small integers without allocating an object. */
export interface ReplyTimes {
  /** From the call in the script until the request was sent. */
  untilSent: number
  /** Time until the response head was complete. `receiving` is the time from then to the end of the response. */
  waiting: number
  receiving: number
  opening: OpeningTimes
}

/** Where a response came from. */
export interface Origin {
  address: string
  port: number
  /** Of the latest connection. */
  tls?: ScriptReply['tls']
}

export function tlsOf(socket: TLSSocket): ScriptReply['tls'] {
  const version = (socket.getProtocol() ?? '').replace(/v1$/, 'v1.0').replace('TLSv', 'tls')
  return { version, cipherSuite: socket.getCipher().standardName }
}

function protocolOf(statusLine: string): ScriptReply['protocol'] {
  if (statusLine.startsWith('HTTP/2')) return 'HTTP/2.0'
  return statusLine.startsWith('HTTP/1.0') ? 'HTTP/1.0' : 'HTTP/1.1'
}

/** The tags of k6 that describe how a response has arrived. */
export function connectionTags(head: Buffer, origin: Origin | null): Record<string, string> {
  const proto = protocolOf(head.toString('latin1', 0, 8))
  return origin?.tls === undefined ? { proto } : { proto, tls_version: origin.tls.version }
}

/** HTTP/2 has no reason phrases, so k6 adds its own. These are the ones that differ from ours. */
const REASONS_OF_K6: Readonly<Record<number, string>> = {
  207: 'Multi-Status',
  208: 'Already Reported',
  226: 'IM Used',
  305: 'Use Proxy',
  413: 'Request Entity Too Large',
  414: 'Request URI Too Long',
  416: 'Requested Range Not Satisfiable',
  418: "I'm a teapot",
  422: 'Unprocessable Entity',
  506: 'Variant Also Negotiates',
  510: 'Not Extended',
}

const STATUS_LINE = /^HTTP\/(\S+) \d{3} ?([^\r\n]*)/

const SET_COOKIE = /\nset-cookie:/i

function fieldsOf(head: string): ScriptReply['headers'] {
  const isAscii = utf8Of(head) === head
  const fields: ScriptReply['headers'] = []
  for (let end = head.indexOf('\n'); end >= 0;) {
    const start = end + 1
    end = head.indexOf('\n', start)
    const colon = head.indexOf(':', start)
    const lineEnd = end < 0 ? head.length : end
    if (colon <= start || colon > lineEnd) continue
    const value = head.slice(colon + 1, lineEnd)
    fields.push([head.slice(start, colon), (isAscii ? value : utf8Of(value)).trim()])
  }
  return fields
}

/** The reply to a script. Most scripts look only at the status, so the rest is computed when it is needed. */
export class Reply implements ScriptReply {
  readonly status: number
  readonly error: Failure | null
  isCut = false
  good: GoodRequest | null = null
  private kept: KeptBody | null
  private readonly head: string
  private fields: ScriptReply['headers'] | null = null
  private readonly times: ReplyTimes
  private readonly origin: Origin

  /** @param head one character per byte; empty without a response. */
  constructor(
    status: number,
    head: string,
    body: KeptBody | null,
    error: Failure | null,
    times: ReplyTimes,
    origin: Origin,
  ) {
    this.status = status
    this.head = head
    this.kept = body
    this.error = error
    this.times = times
    this.origin = origin
  }

  get body(): Uint8Array | null {
    return this.kept === null ? null : bytesOf(this.kept)
  }

  get text(): string | undefined {
    return this.kept?.toString()
  }

  get utf8Bytes(): string | undefined {
    return this.kept === null ? undefined : utf8BytesOf(this.kept)
  }

  dropBody(): void {
    dropBody(this.kept)
    this.kept = null
  }

  get statusText(): string {
    if (this.protocol === 'HTTP/2.0') return REASONS_OF_K6[this.status] ?? statusText(this.status).slice('200 '.length)
    return STATUS_LINE.exec(this.head)?.[2] ?? ''
  }

  get protocol(): ScriptReply['protocol'] {
    return protocolOf(this.head)
  }

  get tls(): ScriptReply['tls'] {
    return this.status === 0 ? undefined : this.origin.tls
  }

  get headers(): [name: string, value: string][] {
    return (this.fields ??= fieldsOf(this.head))
  }

  get setsCookies(): boolean {
    return SET_COOKIE.test(this.head)
  }

  get timings(): ScriptReply['timings'] {
    const { untilSent, waiting, receiving, opening } = this.times
    const { lookingUp, connecting, tlsHandshaking } = opening
    return {
      blocked: Math.max(0, untilSent / 1000 - lookingUp - connecting - tlsHandshaking),
      lookingUp,
      connecting,
      tlsHandshaking,
      // Part of `waiting`: a request is written at once.
      sending: 0,
      waiting: waiting / 1000,
      receiving: receiving / 1000,
      duration: (waiting + receiving) / 1000,
    }
  }

  get remoteAddress(): string {
    return this.origin.address
  }

  get remotePort(): number {
    return this.origin.port
  }
}
