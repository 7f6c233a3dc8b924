import { english, type Text } from '../../../../shared/messages/message.ts'
import type { ModelAnswer } from '../../../../shared/results/model-answer.ts'
import type { Scrub } from '../../request/scrubber.ts'
import type { AnsweredChallenge } from '../../transport/common/answered-challenge.ts'
import type { LoggedErrorKind, RequestLine } from './formats.ts'
import { LogMasking } from './log-masking.ts'
import type { Measurement, Tags } from './k6-formats.ts'
import { measurementOf } from './k6-measurements.ts'
import { LogBatch, type LogFileSettings } from './log-batch.ts'

/** What a node asks its engine to log. It has no path: only the node itself knows the file. */
export interface LogSettings extends LogFileSettings {
  further?: LogFileSettings[]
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

/** Lines are passed on at the latest when the first of them is this old. */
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
  /** Set by a script, for the formats of k6. */
  tags: Tags | null = null
  status: number | null = null
  dueAt = 0
  sentAt = 0
  headAt = 0
  /** Set if a connection was opened for the request. A phase that did not occur is NaN or 0. */
  opening: { lookingUp: number; connecting: number; tlsHandshaking: number } | null = null
  bytesSent: number | null = 0
  bytesReceived: number | null = 0
  answer: ModelAnswer | null = null
}

/** Turns the requests of one thread into lines, and passes them on in batches. */
export class RequestLog {
  /** Why the recorder has refused the response that is being reported. */
  refusal: LoggedFailure | null = null
  /** As in the options of a script. k6's JSON lists them with each metric. */
  thresholds: unknown
  onClose: (() => void) | undefined
  readonly settings: LogSettings
  /** Whether a file has a format of k6. */
  readonly hasMeasurements: boolean
  readonly #masking: LogMasking
  readonly #batches: LogBatch[]
  readonly #inFlight: Map<unknown, LoggedRequest>[] = []
  #timer: NodeJS.Timeout | undefined
  /** Converts instants to the time of day. Read for each batch, because the thread's clock stops during a pause. */
  #origin = 0
  #time = { ms: 0, text: '' }
  #second = { start: 0, text: '' }
  #isClosed = false

  constructor({ settings, write }: LogTarget, scrub: Scrub) {
    this.settings = settings
    this.#masking = new LogMasking(scrub)
    this.#batches = [settings, ...(settings.further ?? [])].map((one, file) => new LogBatch(file, one, write))
    this.hasMeasurements = this.#batches.some((batch) => batch.format.measurements !== undefined)
  }

  /** Returns a map for requests in flight. Those that are still in it at the end are logged as cancelled. */
  inFlight<Key>(): Map<Key, LoggedRequest> {
    const requests = new Map<Key, LoggedRequest>()
    this.#inFlight.push(requests)
    return requests
  }

  ended(request: LoggedRequest, now: number, failure: LoggedFailure | null): void {
    if (this.#isClosed) return
    let line: RequestLine | undefined
    for (const batch of this.#batches) {
      if (failure === null && batch.failedOnly) continue
      this.#beginBatch()
      line ??= withAnswer(this.#lineOf(request, now, failure), request.answer)
      if (batch.format.write !== undefined) batch.add(batch.format.write(line, batch.node))
      // The WebSockets and gRPC calls of a script have metrics of their own.
      else if (request.tags === null || !/^(ws|grpc)s?:/i.test(request.url)) {
        const measurement = measurementOf(line, request.tags)
        if (measurement !== null) batch.measure({ ...measurement, time: this.#timeOf(now) }, this.thresholds)
      }
    }
  }

  /** Logs values that belong to no request. @param tags without secrets. */
  measured(values: Measurement['values'], tags: Tags, now: number): void {
    if (this.#isClosed) return
    this.#beginBatch()
    for (const batch of this.#batches)
      if (batch.format.measurements !== undefined && !batch.failedOnly)
        batch.measure({ time: this.#timeOf(now), values, tags }, this.thresholds)
  }

  cancelled(request: LoggedRequest): void {
    this.ended(request, performance.now(), CANCELLED)
  }

  /** Logs the attempt that got a challenge or no response. From then on, `request` stands for the next attempt. */
  resent(request: LoggedRequest, bytes: number, challenge?: AnsweredChallenge): void {
    const now = performance.now()
    if (challenge === undefined) this.ended(request, now, RESENT)
    else this.ended(Object.assign(new LoggedRequest(), request, challenge, { status: 401 }), challenge.endedAt, null)
    request.dueAt = challenge?.endedAt ?? now
    request.sentAt = now
    request.bytesSent = bytes
    request.opening = null
  }

  close(): void {
    for (const requests of this.#inFlight) for (const request of requests.values()) this.cancelled(request)
    this.onClose?.()
    this.flush()
    this.#isClosed = true
  }

  flush(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    for (const batch of this.#batches) batch.flush()
  }

  #beginBatch(): void {
    if (this.#timer !== undefined) return
    this.#origin = Date.now() - performance.now()
    this.#timer = setTimeout(() => this.flush(), BATCH_MS)
  }

  #lineOf(request: LoggedRequest, now: number, failure: LoggedFailure | null): RequestLine {
    const { run, scenario, stage } = this.settings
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

function withAnswer(line: RequestLine, answer: ModelAnswer | null): RequestLine {
  if (answer === null) return line
  const { firstText, tokenGap, textGap, tokensPerSecond, tokens, promptTokens } = answer
  return {
    ...line,
    first_text_ms: firstText && rounded(firstText),
    token_gap_ms: tokenGap && rounded(tokenGap),
    text_gap_ms: textGap && rounded(textGap),
    tokens_per_second: tokensPerSecond && rounded(tokensPerSecond),
    tokens,
    prompt_tokens: promptTokens,
  }
}

/** To the microsecond. */
function rounded(ms: number): number {
  return ms > 0 ? Math.round(ms * 1000) / 1000 : 0
}
