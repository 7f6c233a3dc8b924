import type { TLSSocket } from 'node:tls'
import type { ScriptReply } from '../../script/host.ts'
import { utf8Of } from '../request/variable-places.ts'
import type { Failure } from '../transport/common/failure.ts'
import { statusText } from '../transport/common/response-head.ts'
import { keepBody, type KeptBody } from './kept-body.ts'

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

/** The head of a response. Responses with the same head share it, so that it is read only once. */
export class ResponseHead {
  private readonly bytes: Buffer
  private read: { statusLine: string; fields: ScriptReply['headers'] } | null = null

  /** @param bytes as received; copied, because the lane uses them again. Empty without a response. */
  constructor(bytes: Buffer) {
    this.bytes = Buffer.from(bytes)
  }

  equals(bytes: Buffer): boolean {
    return this.bytes.equals(bytes)
  }

  get statusLine(): string {
    return this.content.statusLine
  }

  get fields(): ScriptReply['headers'] {
    return this.content.fields
  }

  private get content(): { statusLine: string; fields: ScriptReply['headers'] } {
    return (this.read ??= contentOf(this.bytes.toString('latin1')))
  }
}

const NO_HEAD = new ResponseHead(Buffer.alloc(0))

function contentOf(head: string): { statusLine: string; fields: ScriptReply['headers'] } {
  const [statusLine = '', ...lines] = head.split('\n')
  const fields: ScriptReply['headers'] = []
  for (const line of lines) {
    const colon = line.indexOf(':')
    if (colon > 0) fields.push([line.slice(0, colon), utf8Of(line.slice(colon + 1).trim())])
  }
  return { statusLine, fields }
}

/** The reply to a script. Most scripts look only at the status, so the rest is computed when it is needed. */
export class Reply implements ScriptReply {
  readonly status: number
  readonly error: Failure | null
  private readonly kept: KeptBody | null
  private readonly head: ResponseHead
  private readonly times: ReplyTimes
  private readonly origin: Origin

  /** @param head null without a response. @param body is copied. */
  constructor(
    status: number,
    head: ResponseHead | null,
    body: Buffer | null,
    error: Failure | null,
    times: ReplyTimes,
    origin: Origin,
  ) {
    this.status = status
    this.head = head ?? NO_HEAD
    this.kept = body === null ? null : keepBody(body)
    this.error = error
    this.times = times
    this.origin = origin
  }

  get body(): Uint8Array | null {
    return typeof this.kept === 'string' ? Buffer.from(this.kept) : this.kept
  }

  get text(): string | undefined {
    return this.kept?.toString()
  }

  get statusText(): string {
    if (this.protocol === 'HTTP/2.0') return REASONS_OF_K6[this.status] ?? statusText(this.status).slice('200 '.length)
    return STATUS_LINE.exec(this.head.statusLine)?.[2] ?? ''
  }

  get protocol(): ScriptReply['protocol'] {
    return protocolOf(this.head.statusLine)
  }

  get tls(): ScriptReply['tls'] {
    return this.status === 0 ? undefined : this.origin.tls
  }

  get headers(): [name: string, value: string][] {
    return this.head.fields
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
