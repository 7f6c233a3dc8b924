import { english, mapText, texts, type Text } from '../../../shared/messages/message.ts'
import type { ErrorKind } from '../../../shared/errors.ts'
import { errorKey } from '../../../shared/results/counting/totals/error-groups.ts'
import type { FoundNames } from '../../../shared/results/counting/totals/found-names.ts'
import { Histogram } from '../../../shared/results/histogram.ts'
import { ITERATION_DURATION } from '../../../shared/results/counting/figures/iterations.ts'
import type { MetricKind } from '../../../shared/results/counting/totals/metric-totals.ts'
import type { ErrorSample, ScriptFailure, Tally } from '../../../shared/results/sample.ts'
import type { Scrub } from '../request/scrubber.ts'
import type { AnsweredChallenge } from '../transport/common/answered-challenge.ts'
import type { LaneSink } from '../transport/common/lane.ts'
import { statusText } from '../transport/common/response-head.ts'
import type { GrpcOutcome } from '../transport/common/response-reader.ts'
import type { Checks, Exchange, CheckFailure } from './checks.ts'
import { ContentDecoder } from './content-decoder.ts'
import { ErrorSampler, type FailedRequest } from './error-sampler.ts'
import { LiveTally } from './tally.ts'
import { recordDuration } from '../../../shared/task/load/duration-trend.ts'
import { isTimeout } from '../transport/common/failure.ts'
import type { StreamCounter } from '../../../shared/results/counting/totals/stream-total.ts'
import type { LogBuffer } from './log-buffer.ts'
import type { WithLog } from '../../../shared/results/run-log.ts'
import { ExchangeDetails } from '../transport/common/exchange-details.ts'
import type { EndedRequest } from './tracing/slow-request.ts'
import { MAX_SERVERS, type WithServers } from '../../../shared/environments/reached-servers.ts'

/** Arrivals with a smaller delay count as on time, µs. */
const NOTICEABLE_US = 1000

const MAX_CACHED_MESSAGES = 200

export interface RecorderOptions {
  checks: Checks
  /** Number of checks of each step, in order, for a task with steps. `checks` is then not used. */
  steps?: readonly number[]
  /** For a script or code in steps: the names that it has used so far. `checks` is then not used. */
  names?: FoundNames
  /** For a script: counters of dropped iterations that its thresholds name, such as `dropped_iterations{env:test}`. */
  droppedMetrics?: readonly MetricKind[]
  method: string
  /** As shown in error samples; secrets are already masked. */
  url: string
  /** True if responses are streams, whose chunks are counted. */
  streams?: boolean
  /** Iterations and requests due before this instant of the run are counted separately, ms. */
  warmupMs: number
  /** Removes secrets from text sent by the target; by default nothing is removed. */
  scrub?: Scrub
  /** The secrets in the data rows of iteration `n`. */
  rowSecrets?: (n: number) => string[]
  /** Removes secrets from the messages of failures. Default: `scrub`. */
  scrubMessage?: Scrub
}

/** An iteration that can send several requests. */
interface RecordedIteration {
  dueAt: number
  isCarriedOver: boolean
  failureDueAt: number
  isUnanswered: boolean
}

/** Iterations that are dropped in bulk are split into this many groups. One delay is recorded for each group. */
const LATENESS_PARTS = 32

/**
 * Records all results of one thread. Every iteration is planned once, then started or dropped; every started one is
 * completed or cancelled. All times are `performance.now()` of the thread.
 */
export class Recorder implements LaneSink {
  /** Called when a connection is free; set by the thread. */
  onIdle: (now: number) => void = () => {}
  /** What a script logs. It is reported with each second. */
  log: LogBuffer | undefined
  /** Called for each failure; set by the request log. */
  onFailure: ((kind: ErrorKind, message: Text) => void) | null = null
  /** Called before the results of a second are taken. */
  beforeDrain: ((isLast: boolean) => void) | null = null
  /** Iterations planned and not yet dropped, completed or cancelled. */
  outstanding = 0
  /** When the last request was sent. */
  lastSentAt = 0
  /** Set when a script has marked the run as failed. */
  failure: ScriptFailure | undefined
  /** Delay with which arrivals were passed to the lane, µs: the generator's own part of the schedule lag. */
  readonly lateness = new Histogram('growing')
  /** Removes secrets from the parts of an error sample. */
  readonly scrub: Scrub
  readonly #options: RecorderOptions
  readonly #servers = new Set<string>()
  readonly #main: LiveTally
  readonly #warmup: LiveTally | null
  readonly #sampler: ErrorSampler
  #samples: ErrorSample[] = []
  #drainedRequests = 0
  readonly #decoder: ContentDecoder
  readonly #cleanMessages = new Map<string, Text>()
  readonly #details = new ExchangeDetails()
  #startedAt = 0
  #warmupMs: number
  #warmupEndsAt = -Infinity
  /** Reused for all responses, so that checking allocates nothing. */
  readonly #exchange: Exchange = {
    n: 0,
    status: 0,
    head: null,
    body: null,
    bytesReceived: 0,
    responseTimeMs: 0,
    grpc: null,
    answer: null,
  }

  constructor(options: RecorderOptions) {
    this.#options = options
    this.scrub = options.scrub ?? ((text) => text)
    // The first use prepares the search for secrets, which must not delay the load.
    this.scrub(options.url)
    this.#sampler = new ErrorSampler(this.scrub)
    this.#decoder = new ContentDecoder(options.checks.maxBodyBytes)
    const { steps, names, warmupMs, streams = false } = options
    this.#exchange.isStream = streams
    const newTally = (): LiveTally =>
      new LiveTally(steps?.reduce((sum, count) => sum + count, 0) ?? options.checks.count, {
        streams,
        scrub: this.scrub,
        ...(steps === undefined ? {} : { steps }),
        ...(names === undefined ? {} : { names }),
      })
    this.#main = newTally()
    this.#warmupMs = warmupMs
    this.#warmup = warmupMs > 0 ? newTally() : null
  }

  /** Sets the start time of the run. */
  begin(startedAt: number): void {
    this.#startedAt = startedAt
    this.#warmupEndsAt = startedAt + this.#warmupMs
  }

  /** For a load that has not begun, and has got another start. @param warmupMs ms of the run. */
  moveWarmupEnd(warmupMs: number): void {
    this.#warmupEndsAt += warmupMs - this.#warmupMs
    this.#warmupMs = warmupMs
  }

  /** Moves the start after a pause. Iterations that have begun by `now` stay on their side of the warm-up's end. */
  moveStart(startedAt: number, now: number): void {
    this.#startedAt = startedAt
    if (this.#warmupEndsAt > now) this.#warmupEndsAt = Math.max(now, startedAt + this.#warmupMs)
  }

  /** An iteration is due and is passed to the lane at `now`. */
  planned(dueAt: number, now: number): void {
    const tally = this.tallyFor(dueAt)
    const late = micros(now - dueAt)
    tally.planned++
    this.outstanding++
    this.lateness.record(late)
    if (late >= NOTICEABLE_US) tally.late.record(late)
  }

  /** Like {@link planned} and {@link dropped}, for many iterations that were due evenly from `firstAt` to `lastAt`. */
  plannedAndDropped(count: number, firstAt: number, lastAt: number, now: number): void {
    const tally = this.tallyFor(firstAt)
    tally.planned += count
    this.#drop(tally, count)
    for (let part = 0; part < LATENESS_PARTS; part++) {
      const late = micros(now - firstAt - ((lastAt - firstAt) * (part + 0.5)) / LATENESS_PARTS)
      const inPart = Math.floor((count + part) / LATENESS_PARTS)
      this.lateness.recordMany(late, inPart)
      if (late >= NOTICEABLE_US) tally.late.recordMany(late, inPart)
    }
  }

  wantsContent(status: number): boolean {
    const { checks } = this.#options
    if (checks.needsContent) return true
    return checks.refusesStatus(status) && this.wantsSample(status, statusText(status))
  }

  /** Whether the response of a failed check with this message would be read. */
  wantsSample(status: number, message: string): boolean {
    return this.#sampler.reads(errorKey({ kind: 'check', status, message }), this.lastSentAt - this.#startedAt)
  }

  sent(dueAt: number, sentAt: number, bytes: number): void {
    const tally = this.tallyFor(dueAt)
    tally.started++
    tally.requests++
    tally.bytesSent += bytes
    tally.lag.record(micros(sentAt - dueAt))
    this.lastSentAt = sentAt
  }

  redirected(bytes: number, server: string): void {
    if (!`${this.#options.url}/`.startsWith(`${server}/`)) this.reached(server)
    // It is not known which iteration sent it, so a few requests around the end of the warm-up may be counted on
    // the wrong side.
    this.#sentFurther(this.tallyFor(this.lastSentAt), bytes)
  }

  redirectsEnded(dueAt: number, from: string, url: string, n: number): void {
    this.tallyFor(dueAt).redirected.count('', from, url, () => this.rowSecrets(n))
  }

  resent(dueAt: number, bytes: number, _n?: number, challenge?: AnsweredChallenge): void {
    const tally = this.tallyFor(dueAt)
    if (challenge === undefined) tally.resent++
    else tally.challenges++
    tally.bytesReceived += challenge?.bytesReceived ?? 0
    this.#sentFurther(tally, bytes)
  }

  extraReply(dueAt: number): void {
    this.tallyFor(dueAt).extraReplies++
  }

  /** An iteration sends a further request. */
  sentFurther(dueAt: number, sentAt: number, bytes: number): void {
    this.lastSentAt = sentAt
    this.#sentFurther(this.tallyFor(dueAt), bytes)
  }

  /** Records the time of an iteration that can send several requests. */
  iterationEnded(dueAt: number, now: number, isUnanswered: boolean): void {
    const tally = this.tallyFor(dueAt)
    if (isUnanswered) tally.unanswered++
    else recordDuration(tally.durations, this.runMs(dueAt), now - dueAt)
    tally.metrics.record(ITERATION_DURATION, now - dueAt, this.runMs(now))
  }

  /** Called for each request of an iteration. The first one after the warm-up carries the iteration over. */
  carryOver(iteration: RecordedIteration, requestDueAt: number): void {
    if (iteration.isCarriedOver || this.tallyFor(iteration.dueAt) === this.#main || requestDueAt < this.#warmupEndsAt)
      return
    iteration.isCarriedOver = true
    this.#main.carriedOver.started++
  }

  /** @param failsNow it ends with a failure that belongs to no request. */
  endCarriedOver({ isCarriedOver, failureDueAt, isUnanswered }: RecordedIteration, failsNow: boolean): void {
    if (!isCarriedOver) return
    const { carriedOver } = this.#main
    carriedOver.completed++
    if (!failsNow && failureDueAt < this.#warmupEndsAt) return
    carriedOver.failed++
    if (isUnanswered) carriedOver.unanswered++
  }

  cancelCarriedOver({ isCarriedOver }: RecordedIteration): void {
    if (isCarriedOver) this.#main.carriedOver.cancelled++
  }

  detailsOf(): ExchangeDetails {
    return this.#details
  }

  rowSecrets(n: number): string[] {
    return n > 0 ? (this.#options.rowSecrets?.(n) ?? []) : []
  }

  done(
    dueAt: number,
    sentAt: number,
    headAt: number,
    now: number,
    status: number,
    bytesReceived: number,
    head: Buffer | null,
    body: Buffer | null,
    n: number,
    grpc: GrpcOutcome | null = null,
  ): void {
    const exchange = this.#exchange
    exchange.n = n
    exchange.status = status
    exchange.head = head
    exchange.body = body
    exchange.grpc = grpc
    exchange.answer = this.#details.answer
    exchange.bytesReceived = bytesReceived
    exchange.responseTimeMs = now - dueAt
    const { checks } = this.#options
    if (checks.readsBody) {
      const wrong = this.#decoder.decode(exchange)
      if (wrong !== null && !checks.refusesStatus(status))
        return this.failed(dueAt, sentAt, now, 'protocol', wrong, bytesReceived)
    }
    const tally = this.tallyFor(dueAt)
    this.outstanding--
    tally.completed++
    tally.bytesReceived += bytesReceived
    tally.statuses[status]!++
    tally.response.record(micros(now - dueAt), status)
    tally.service.record(micros(now - sentAt))
    tally.firstByte.record(micros(headAt - sentAt))
    recordDuration(tally.durations, this.runMs(dueAt), now - dueAt)
    const failure = checks.judge(exchange, tally.checksPassed, tally.checksFailed)
    if (failure !== null) this.#fail(tally, failure, now, n)
    if (tally.tracing.record(0, '', now - dueAt, this.#details))
      this.#keep(n, { dueAt, sentAt, headAt, endedAt: now, status, grpcStatus: grpc?.code, failed: failure !== null })
    this.#details.clear()
  }

  streamCounters(dueAt: number): StreamCounter[] {
    const { pieces } = this.tallyFor(dueAt)
    return pieces === null ? [] : [pieces]
  }

  failed(dueAt: number, sentAt: number, now: number, kind: ErrorKind, message: Text, bytes: number, n = 0): void {
    const tally = this.tallyFor(dueAt)
    this.outstanding--
    if (sentAt === 0) tally.started++
    tally.completed++
    tally.failed++
    tally.bytesReceived += bytes
    const status = this.#details.errorStatus
    if (status === 0) tally.unanswered++
    else tally.statuses[status]!++
    if (status !== 0 || isTimeout({ kind, message })) {
      recordTimes(tally, dueAt, sentAt, now, status)
      if (tally.tracing.record(0, '', now - dueAt, this.#details))
        this.#keep(n, { dueAt, sentAt, headAt: 0, endedAt: now, status, failed: true })
    }
    const clean = this.cleaned(message)
    tally.errors.count(kind, 0, clean)
    this.sample(tally, kind, 0, clean, now, now - dueAt, null, null, this.#requestOf(n))
    this.#details.clear()
  }

  cancelled(dueAt: number, sentAt: number): void {
    const tally = this.tallyFor(dueAt)
    this.outstanding--
    if (sentAt === 0) tally.started++
    tally.cancelled++
  }

  dropped(dueAt: number): void {
    this.outstanding--
    this.#drop(this.tallyFor(dueAt), 1)
  }

  /** Counts iterations as planned and dropped, because the end of the load or a pause kept them from starting. */
  cutOff(count: number, inWarmup = false): void {
    const tally = (inWarmup ? this.#warmup : null) ?? this.#main
    tally.planned += count
    if (count > 0) this.#drop(tally, count)
  }

  connected(dnsMs: number, connectMs: number, tlsMs: number): void {
    const tally = this.#main
    if (dnsMs >= 0) tally.dns.record(micros(dnsMs))
    if (connectMs >= 0) tally.connect.record(micros(connectMs))
    if (tlsMs >= 0) tally.tls.record(micros(tlsMs))
  }

  idle(now: number): void {
    this.onIdle(now)
  }

  /** Notes a server to which a script, a redirect or a page has led. */
  reached(server: string): void {
    if (this.#servers.size < MAX_SERVERS) this.#servers.add(server)
  }

  /** Returns the results since the last call. */
  drain(
    isLast = false,
  ): { tally: Tally; warmup: Tally | null; errorSamples: ErrorSample[]; failure?: ScriptFailure } & WithLog &
    WithServers {
    this.beforeDrain?.(isLast)
    this.#drainedRequests = this.requests
    const errorSamples = this.#samples
    this.#samples = []
    const warmup = this.#warmup === null || this.#warmup.empty ? null : this.#warmup.drain()
    const { failure } = this
    return {
      tally: this.#main.drain(),
      warmup,
      errorSamples,
      ...this.log?.drain(),
      ...(this.#servers.size > 0 && { servers: [...this.#servers] }),
      ...(failure === undefined ? {} : { failure }),
    }
  }

  /** How many requests were sent, with those of the warm-up. */
  get requests(): number {
    return this.#drainedRequests + this.#main.requests + (this.#warmup?.requests ?? 0)
  }

  /** Converts an instant to ms since the start of the run. */
  runMs(now: number): number {
    return now - this.#startedAt
  }

  /** Returns the counters for an iteration or a request: those of the warm-up or of the run. */
  tallyFor(dueAt: number): LiveTally {
    return this.#warmup !== null && dueAt < this.#warmupEndsAt ? this.#warmup : this.#main
  }

  #keep(n: number, request: Omit<EndedRequest, 'atMs' | 'written' | 'secrets'>): void {
    const more = { atMs: this.runMs(request.dueAt), written: this.#options, secrets: this.rowSecrets(n) }
    this.tallyFor(request.dueAt).tracing.keep(0, '', this.#details, Object.assign(request, more))
  }

  #drop(tally: LiveTally, count: number): void {
    const { droppedMetrics } = this.#options
    tally.dropped += count
    if (droppedMetrics !== undefined) for (const kind of droppedMetrics) tally.metrics.record(kind, count, 0)
  }

  #sentFurther(tally: LiveTally, bytes: number): void {
    tally.requests++
    tally.bytesSent += bytes
  }

  #fail(tally: LiveTally, { status, message: said, isUntested }: CheckFailure, now: number, n: number): void {
    const message = this.cleaned(said)
    tally.failed++
    if (isUntested) tally.untested++
    tally.errors.count('check', status, message)
    const { head, body, responseTimeMs } = this.#exchange
    this.sample(tally, 'check', status, message, now, responseTimeMs, head, body, this.#requestOf(n))
  }

  #requestOf(n: number): FailedRequest {
    return { written: this.#options, details: this.#details, secrets: () => this.rowSecrets(n) }
  }

  /** Notes the answer of a failure that `tally` counts, and keeps the exchange as a sample if one is due. */
  sample(
    tally: LiveTally,
    kind: ErrorKind,
    status: number,
    message: Text,
    now: number,
    responseTimeMs: number,
    head: Buffer | null,
    body: Buffer | null,
    request: FailedRequest,
  ): void {
    this.onFailure?.(kind, message)
    const atMs = now - this.#startedAt
    const key = errorKey({ kind, status, message: english(message) })
    // The result has no samples of the warm-up.
    const seen = this.#sampler.examine(key, atMs, { head, body }, request, tally === this.#main, message)
    if (seen === null) return
    const { answer, shown } = seen
    if (answer !== undefined) tally.errors.answered(key, answer)
    if (shown !== undefined)
      this.#samples.push({
        kind,
        status,
        ...texts({ message }),
        atMs,
        responseTimeMs,
        ...shown,
        ...(answer && { answer }),
      })
  }

  /** Removes secrets from a message. The results are cached, because most failures have one of a few messages. */
  cleaned(message: Text): Text {
    const text = english(message)
    const known = this.#cleanMessages.get(text)
    if (known !== undefined) return known
    if (this.#cleanMessages.size >= MAX_CACHED_MESSAGES) this.#cleanMessages.clear()
    const clean = mapText(message, this.#options.scrubMessage ?? this.scrub)
    this.#cleanMessages.set(text, clean)
    return clean
  }
}

/** Records the times of a request. One that was never sent (`sentAt` is 0) has no service time. */
export function recordTimes(
  to: Pick<LiveTally, 'response' | 'service'>,
  dueAt: number,
  sentAt: number,
  now: number,
  status: number,
): void {
  to.response.record(micros(now - dueAt), status)
  if (sentAt > 0) to.service.record(micros(now - sentAt))
}

/** Whole µs, because histograms record integers. */
export function micros(ms: number): number {
  return ms > 0 ? Math.round(ms * 1000) : 0
}
