import type { ScriptReply } from '../../script/host.ts'
import { utf8Of } from '../request/variable-places.ts'
import type { Failure } from '../transport/common/failure.ts'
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
    return STATUS_LINE.exec(this.head.statusLine)?.[2] ?? ''
  }

  get protocol(): ScriptReply['protocol'] {
    return this.head.statusLine.startsWith('HTTP/2') ? 'HTTP/2.0' : 'HTTP/1.1'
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
