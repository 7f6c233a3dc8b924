import { english, type Text } from '../../../../shared/messages/message.ts'
import type { Scrub } from '../../request/scrubber.ts'
import { LOG_FORMATS, type LogFormatName, type LoggedErrorKind, type RequestLine } from './formats.ts'
import { LogMasking } from './log-masking.ts'

/** What a node asks its engine to log. It has no path: only the node itself knows the file. */
export interface LogSettings {
  format: LogFormatName
  failedOnly: boolean
  run: string
  scenario: string | null
  /** Set for requests before or after the load, such as `setup`. They have no user and no iteration. */
  stage?: string
}

/** Receives whole lines of the request log. */
export type WriteLines = (lines: string) => void

export interface LogTarget {
  settings: LogSettings
  write: WriteLines
}

export interface LoggedFailure {
  kind: LoggedErrorKind
  message: Text
}

const NO_SECRETS: readonly string[] = []
const CANCELLED: LoggedFailure = { kind: 'cancelled', message: '' }
const RESENT: LoggedFailure = { kind: 'resent', message: '' }

/** Lines are passed on when they have this many characters, or when the first of them is this old. */
const BATCH_CHARACTERS = 100_000
const BATCH_MS = 500

/** A request until its line is written. Instants are `performance.now()`; 0: it has not happened. */
export class LoggedRequest {
  user: number | null = null
  iteration: number | null = null
  step: string | null = null
  method: string | null = null
  url = ''
  /** Secrets that only this iteration knows. */
  secrets: readonly string[] = NO_SECRETS
  status: number | null = null
  dueAt = 0
  sentAt = 0
  headAt = 0
  /** Set if a connection was opened for the request. A phase that did not occur is NaN or 0. */
  opening: { lookingUp: number; connecting: number; tlsHandshaking: number } | null = null
  bytesSent: number | null = 0
  bytesReceived: number | null = 0
}

/** Turns the requests of one thread into lines, and passes them on in batches. */
export class RequestLog {
  /** Why the recorder has refused the response that is being reported. */
  refusal: LoggedFailure | null = null
  readonly #target: LogTarget
  readonly #masking: LogMasking
  readonly #format: (line: RequestLine) => string
  readonly #inFlight: Map<unknown, LoggedRequest>[] = []
  #batch = ''
  #timer: NodeJS.Timeout | undefined
  /** Converts instants to the time of day. Read for each batch, because the thread's clock stops during a pause. */
  #origin = 0
  #time = { ms: 0, text: '' }
  #second = { start: 0, text: '' }
  #isClosed = false

  constructor(target: LogTarget, scrub: Scrub) {
    this.#target = target
    this.#masking = new LogMasking(scrub)
    this.#format = LOG_FORMATS[target.settings.format].write
  }

  /** Returns a map for requests in flight. Those that are still in it at the end are logged as cancelled. */
  inFlight<Key>(): Map<Key, LoggedRequest> {
    const requests = new Map<Key, LoggedRequest>()
    this.#inFlight.push(requests)
    return requests
  }

  ended(request: LoggedRequest, now: number, failure: LoggedFailure | null): void {
    if (this.#isClosed || (failure === null && this.#target.settings.failedOnly)) return
    if (this.#batch === '') {
      this.#origin = Date.now() - performance.now()
      this.#timer = setTimeout(() => this.#flush(), BATCH_MS)
    }
    this.#batch += this.#format(this.#lineOf(request, now, failure))
    if (this.#batch.length >= BATCH_CHARACTERS) this.#flush()
  }

  cancelled(request: LoggedRequest): void {
    this.ended(request, performance.now(), CANCELLED)
  }

  /** Logs the attempt that got no response. From then on, `request` stands for the next attempt. */
  resent(request: LoggedRequest, bytes: number): void {
    const now = performance.now()
    this.ended(request, now, RESENT)
    request.dueAt = request.sentAt = now
    request.bytesSent = bytes
    request.opening = null
  }

  close(): void {
    for (const requests of this.#inFlight) for (const request of requests.values()) this.cancelled(request)
    this.#flush()
    this.#isClosed = true
  }

  #flush(): void {
    clearTimeout(this.#timer)
    if (this.#batch !== '') this.#target.write(this.#batch)
    this.#batch = ''
  }

  #lineOf(request: LoggedRequest, now: number, failure: LoggedFailure | null): RequestLine {
    const { run, scenario, stage } = this.#target.settings
    const { step, dueAt, sentAt, headAt, opening, secrets } = request
    return {
      time: this.#timeOf(sentAt || dueAt),
      run,
      scenario,
      user: stage === undefined ? request.user : null,
      iteration: stage === undefined ? request.iteration : null,
      step: stage === undefined ? step : `${stage}: ${step}`,
      method: request.method,
      url: this.#masking.url(request.url, secrets),
      status: request.status,
      total_ms: rounded(now - dueAt),
      blocked_ms: rounded((sentAt || now) - dueAt),
      dns_ms: opening && (rounded(opening.lookingUp) || null),
      connect_ms: opening && (rounded(opening.connecting) || null),
      tls_ms: opening && (rounded(opening.tlsHandshaking) || null),
      waiting_ms: sentAt === 0 ? null : rounded((headAt || now) - sentAt),
      receiving_ms: headAt === 0 ? null : rounded(now - headAt),
      bytes_sent: request.bytesSent,
      bytes_received: request.bytesReceived,
      error_kind: failure && failure.kind,
      error: failure && (this.#masking.text(english(failure.message), secrets) || null),
    }
  }

  /** Cached, because `toISOString` costs as much as the rest of a line. */
  #timeOf(instant: number): string {
    const ms = Math.floor(this.#origin + instant)
    if (ms === this.#time.ms) return this.#time.text
    const start = Math.floor(ms / 1000) * 1000
    if (start !== this.#second.start) this.#second = { start, text: new Date(start).toISOString().slice(0, -4) }
    this.#time = { ms, text: `${this.#second.text}${String(ms - start).padStart(3, '0')}Z` }
    return this.#time.text
  }
}

/** To the microsecond. */
function rounded(ms: number): number {
  return ms > 0 ? Math.round(ms * 1000) / 1000 : 0
}
