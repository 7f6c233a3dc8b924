import type { Text } from '../../../../shared/messages/message.ts'
import type { ErrorKind } from '../../../../shared/errors.ts'
import type { Exchange, CheckFailure } from '../../measure/checks.ts'
import { splitRequest, type CompiledRequest } from '../../transport/common/compiled-request.ts'
import type { CookieJar } from '../../../../shared/cookies.ts'
import type { FileCache } from '../pages/file-cache.ts'
import type { FileRequest, PageLoad } from '../pages/page-load.ts'
import type { ParallelStep, ParallelSteps, Stop } from './parallel-steps.ts'
import { lacksResponse } from '../../../../shared/results/counting/totals/answers.ts'
import type { UserValues } from './user-values.ts'
import type { VirtualUser } from './virtual-user.ts'
import type { StreamTotal } from '../../../../shared/results/counting/totals/stream-total.ts'
import { numberInTurn } from '../../request/random-values.ts'
import type { AnsweredChallenge } from '../../transport/common/answered-challenge.ts'
import type { MetricKind } from '../../../../shared/results/counting/totals/metric-totals.ts'
import type { OwnMetricType } from '../../../../shared/task/metric-types.ts'
import type { Extractor } from '../extraction/extractor.ts'
import { isTimeout } from '../../transport/common/failure.ts'
import type { SetupScope } from '../../../../shared/task/values/setup-variables.ts'
import { ExchangeDetails } from '../../transport/common/exchange-details.ts'

/** Why a step failed. `status` is 0 unless the status itself was wrong, see ErrorTally. */
export interface StepFailure {
  kind: ErrorKind
  status: number
  message: Text
  hasNoResponse: boolean
  /** A value to extract was not found. */
  lacksValue?: boolean
  /** Code has demanded that the iteration ends. */
  isFatal?: boolean
  /** Code has demanded that the iteration goes on. */
  goesOn?: boolean
  /** No check or test has failed, except for the default check of the status. */
  isUntested?: boolean
  /** A test, an exception, or a request of the step's code. */
  isOfCode?: boolean
}

/** Whether the request of the step itself has timed out. */
export function hasTimedOut(failure: StepFailure): boolean {
  return failure.isOfCode !== true && isTimeout(failure)
}

/** Whether a request has a response time: it got a response, or timed out. */
export function hasTime(failure: StepFailure | null): boolean {
  return failure === null || !failure.hasNoResponse || hasTimedOut(failure)
}

export function endsIteration(
  { hasNoResponse, lacksValue, isFatal, goesOn }: StepFailure,
  stops: Stop | 'if-missing',
): Stop {
  if (goesOn === true) return false
  return (stops === 'if-missing' ? hasNoResponse || lacksValue === true : stops) || isFatal === true
}

/** By default, a request of code has the cookies of its user, and follows redirects. */
export interface SendingHabits {
  hasCookies?: boolean
  follows?: boolean
}

/** Receives what becomes of a request that code has sent. */
export interface CodeRequest extends SendingHabits {
  /** Head and body are valid only during the call. */
  responded(exchange: Exchange): void
  ended(failure: StepFailure | null): void
  /** False if its script has ended or was cancelled. */
  isAwaited(): boolean
}

/** Code has set or removed a variable. */
export interface VariableChange {
  scope: SetupScope
  name: string
  /** Null if it has no value any more. */
  text: string | null
  /** The value is no string, and the text is its JSON. */
  isJson: boolean
  isDate: boolean
  /** Such as `Map`, if the value has no text. */
  lostKind?: string | undefined
}

/** A refresh or a new login in the middle of an iteration. */
export interface Interruption {
  /** The step or the group of parallel steps with which the iteration continues. */
  step: number
  /** `due`: nothing was sent yet. `resumed`: {@link step} is executed again. */
  phase: 'due' | 'refresh' | 'login' | 'resumed'
  /** How many steps of this phase have begun. */
  done: number
  /** A refresh has renewed the login. */
  isRefreshed: boolean
  /** The requests to send again; empty if the login was too old before any was sent. */
  refused: ParallelStep[]
}

/** The attempts of one execution of a step with `retry`. */
export interface Attempts {
  /** How many were refused before the current one. */
  retries: number
  /** Set from a refusal until the next attempt begins. */
  waitMs: number | null
  /** When that wait ends. */
  dueAt: number
  /** The response times of the refused attempts together. */
  spentMs: number
  /**
   * The values that the first attempt has sent, by their place. A parallel step may change those of the user meanwhile.
   * Null once the last attempt has its response.
   */
  values: Map<number, string> | null
  /** That of the user before the step. */
  mustPrepare: boolean
}

/** A redirect, with its body decoded. */
export interface PassedResponse {
  url: string
  exchange: Exchange
}

const NONE_PASSED: readonly PassedResponse[] = []

/**
 * One iteration of a virtual user, with its current step. The object is reused, so starting an iteration allocates
 * nothing. Each parallel request has an `Iteration` object of its own, which refers to the main one and has the same
 * user.
 */
export class Iteration {
  /** The index in the IterationLane's list of iterations. The steps' lanes identify the iteration by this number. */
  readonly slot: number
  /** Set by {@link begin} and {@link join}. */
  user!: VirtualUser
  /** The iteration that this parallel request or file request belongs to; null otherwise. */
  whole: Iteration | null = null
  /** The parallel requests of the current step; null if it is a single one. */
  parallel: ParallelSteps | null = null
  /** Set only if this object loads a file of a page. The page's own iteration is then {@link whole}. */
  file: FileRequest | null = null
  /** Set only if this object sends a request of code. The iteration of that code is then {@link whole}. */
  ofCode: CodeRequest | null = null
  /** Tracks the loading of the page's files, once the step has received the page. */
  loading: PageLoad | null = null
  /** How many `once: user` steps have been executed in this iteration. */
  prepared = 0
  isActive = false
  /** It executes the `once: leave` steps of its user. */
  isLeaving = false
  n = 0
  /** Due time, and when the first request was sent (0: not yet), `performance.now()` ms. */
  dueAt = 0
  sentAt = 0
  failed = false
  /** When the latest request that has failed the iteration was due. */
  failureDueAt = -Infinity
  /** It began in the warm-up, and had a request after it. */
  isCarriedOver = false
  /** It has failed because a request got no response. */
  isUnanswered = false
  /** Whether at least one step has ended. */
  isUnderway = false
  /** Why a loop has stopped the iteration. */
  loopFailure: Text | null = null
  /** How a lost connection ends the iteration, before its next step. */
  lossStops: Stop = false
  /** A connection was lost, or a step with `hold` has got none, even if that has not failed the iteration. */
  lacksConnection = false
  interruption: Interruption | null = null
  relogins = 0
  refreshes = 0
  refusedRefreshes = 0
  missedPacing = false
  /** The pause before the next step, to which the flow adds its own. */
  pauseMs = 0
  /** When that pause began. */
  pausedAt = 0
  /** The rate limits that a failure has skipped. The user takes these turns after its last pause. */
  skippedTurns: readonly string[] | undefined

  step = 0
  /** Seeds the random values of the current step: `n`, or another number each time if steps can be repeated. */
  seedNumber = 0
  stepDueAt = 0
  /** When the first request of the step was sent; 0: not yet. */
  stepSentAt = 0
  stepHeadAt = 0
  /** How long the step has waited for `--max-rate`. For a file, also the files whose place it has taken. */
  waitedMs = 0
  /** Status of the step's response; 0: none yet. */
  stepStatus = 0
  failure: StepFailure | null = null
  /** A new login follows. The step is repeated after it, unless it is a refresh. */
  isRefused = false
  /** Only during a step with `retry`. */
  attempts: Attempts | null = null
  /** Path of the request in flight. */
  path = ''
  /** The current request without the user's cookies. Null if it is stored in `text`. See {@link sentRequest}. */
  request: CompiledRequest | null = null
  /** Used instead of `request` by the HTTP/1.1 lane: the same request as raw text. */
  text = ''
  /** The request that code has made: instead of that of the step, or with `pm.sendRequest`. */
  own: CompiledRequest | null = null
  /** With `retry`, or once code has seen the request: its times and UUIDs, which stay the same if it is built again. */
  generated: Map<unknown, unknown> | null = null
  /** The response has arrived, but code may still fail the step. {@link onJudged} is called when it has ended. */
  awaitsCode = false
  onJudged: (() => void) | null = null
  /** Bytes of all responses of the step. */
  received = 0
  /** The request that the last redirect asks for. */
  redirect: CompiledRequest | null = null
  /** Number of redirects the step has followed. */
  redirects = 0
  /** The responses that have redirected the step. Only code reads them, so they are kept only for it. */
  passed: readonly PassedResponse[] = NONE_PASSED
  /** Of the last request of the step. */
  readonly details = new ExchangeDetails()
  /** The secret values when the step was sent. Its response may replace them. */
  readonly sentSecrets: (string | null | undefined)[] = []
  /** By the name of the data. Null until a loop takes a row. */
  #rounds: Map<string, number> | null = null
  #newSeeds = 0

  constructor(slot: number) {
    this.slot = slot
  }

  get values(): UserValues {
    return this.user.values
  }

  get jar(): CookieJar | null {
    return this.ofCode?.hasCookies === false ? null : this.user.jar
  }

  get cache(): FileCache | null {
    return this.user.cache
  }

  begin(user: VirtualUser, n: number, dueAt: number): void {
    this.#reset(user, n, dueAt)
    user.lastIteration = n
    user.beginIteration()
  }

  /** Stands for the step that has opened a lost connection, while the iteration of its user may be at another one. */
  static ofLoss(
    user: VirtualUser,
    whole: Iteration | null,
    step: number,
    failure: StepFailure,
    now: number,
  ): Iteration {
    const loss = Object.assign(new Iteration(-1), { user, whole, step, n: user.lastIteration, dueAt: now })
    loss.beginStep(now)
    loss.failure = failure
    return loss
  }

  /** The user keeps the values and cookies of its last iteration. */
  beginLeaving(user: VirtualUser, step: number, now: number): void {
    this.#reset(user, user.lastIteration, now)
    this.isLeaving = true
    this.step = step
    // Otherwise the first request would count as the start of an iteration.
    this.sentAt = now
  }

  #reset(user: VirtualUser, n: number, dueAt: number): void {
    this.isLeaving = false
    this.user = user
    user.slot = this.slot
    this.lossStops = this.lacksConnection = false
    this.isActive = true
    this.n = n
    this.dueAt = dueAt
    this.sentAt = 0
    this.failed = false
    this.failureDueAt = -Infinity
    this.isCarriedOver = false
    this.isUnanswered = false
    this.isUnderway = false
    this.loopFailure = null
    this.interruption = this.attempts = this.generated = null
    this.#rounds?.clear()
    this.relogins = this.refreshes = this.refusedRefreshes = this.#newSeeds = 0
    this.seedNumber = n
    this.prepared = 0
    this.pauseMs = 0
  }

  fail({ kind }: StepFailure, dueAt: number): void {
    this.failed = true
    this.failureDueAt = Math.max(this.failureDueAt, dueAt)
    this.isUnanswered ||= lacksResponse(kind)
  }

  /** Unlike a request without a response, the target has answered. */
  failByLoss(now: number): void {
    this.failed = true
    this.failureDueAt = now
  }

  /** @param pauseMs the think time of the step that has ended. */
  beginPause(now: number, pauseMs = 0): void {
    this.pausedAt = now
    this.pauseMs = pauseMs
  }

  /** A number that has seeded no step yet, for one that is sent outside of the usual order. */
  newSeedNumber(): number {
    return numberInTurn(this.n, -++this.#newSeeds)
  }

  takeRow(data: string, round?: number): void {
    this.#rounds ??= new Map()
    this.#rounds.set(data, round ?? (this.#rounds.get(data) ?? -1) + 1)
  }

  /** Which of its rows the iteration uses now, from 0. A login that interrupts a loop uses the row of the first login. */
  roundOf(data: string): number {
    const counted = this.user.countedRows?.get(data)
    // The iteration's own row is row `n`.
    if (counted !== undefined) return counted - this.n
    if (this.whole !== null) return this.whole.roundOf(data)
    return this.user.isPrepared ? (this.#rounds?.get(data) ?? 0) : 0
  }

  /** Called when an extracted value is lost, or is missing for a step. */
  noteMissing(place: number): void {
    this.user.noteMissing(place)
  }

  /**
   * Attaches this object to the iteration `whole`, as one of its parallel requests or as a request for a page's file.
   */
  join(whole: Iteration, { step, seedNumber }: ParallelStep, file: FileRequest | null = null): void {
    this.isActive = true
    this.whole = whole
    this.user = whole.user
    this.n = whole.n
    this.dueAt = whole.dueAt
    this.step = step
    this.seedNumber = seedNumber
    this.file = file
    this.ofCode = this.attempts = null
  }

  /** The request in flight, without the added cookies. @param ofStep the request of the step, for its target. */
  sentRequest(ofStep: CompiledRequest): CompiledRequest {
    if (this.request !== null) return this.request
    if (ofStep.source === undefined) return ofStep
    return { ...ofStep, ...splitRequest(this.text), wire: Buffer.from(this.text, 'latin1') }
  }

  /** Makes the parallel requests that have just ended take as long as the slowest, without code and rate limits. */
  leaveOutWaits(now: number): void {
    this.stepDueAt = now - this.parallel!.longestMs
    if (this.stepSentAt > 0) this.stepSentAt = Math.max(this.stepSentAt, this.stepDueAt)
  }

  /** Fails the step if the variables in its think time give no duration. Returns the failure of the step. */
  checkPause(read: ((iteration: Iteration) => Text | null) | undefined): StepFailure | null {
    const message = this.failure === null && read !== undefined ? read(this) : null
    if (message !== null) this.failure = { kind: 'check', status: 0, message, hasNoResponse: false }
    return this.failure
  }

  /** Takes a wait for `--max-rate` out of the times of the step. */
  leaveOut(waitedMs: number): void {
    this.waitedMs += waitedMs
    this.stepDueAt += waitedMs
    if (this.stepSentAt > 0) this.stepSentAt += waitedMs
    if (this.stepHeadAt > 0) this.stepHeadAt += waitedMs
  }

  beginStep(dueAt: number): void {
    this.details.clear()
    this.stepDueAt = dueAt
    this.stepSentAt = 0
    this.stepHeadAt = this.waitedMs = 0
    this.stepStatus = 0
    this.received = 0
    this.failure = null
    this.isRefused = false
    this.request = null
    this.own = null
    this.generated = this.attempts = null
    this.redirect = null
    this.redirects = 0
    this.passed = NONE_PASSED
    this.parallel = null
    this.loading = null
  }
}

/**
 * Receives the results of an `IterationLane`. Like `LaneSink`, but it also reports each step. The `iteration` argument
 * holds the current step, with the times when it was due and sent.
 */
export interface IterationSink {
  /** Takes the values of custom metrics. Missing if the task has neither code nor `metrics`. */
  metrics?: MetricSink | undefined
  /** Called for a response that no step examines. Returns whether to collect it for an error sample. */
  wantsContent(iteration: Iteration, status: number): boolean
  /** A request is sent; `iteration.sentAt` is 0 for the first one. */
  sent(iteration: Iteration, sentAt: number, bytes: number): void
  /** The request of the step is sent again, see LaneSink.resent. */
  resent?(iteration: Iteration, bytes: number, challenge?: AnsweredChallenge): void
  /** See LaneSink.extraReply. */
  extraReply?(dueAt: number): void
  /** Where the measurements of the step's stream are recorded. */
  streamTotals?(iteration: Iteration): StreamTotal[]
  /** Checks the response of the step. Returns why it failed, or null. */
  judge(iteration: Iteration, exchange: Exchange): CheckFailure | null
  /** The step got a response, which passed or failed. Head and body are valid only during the call. */
  responded(iteration: Iteration, exchange: Exchange, now: number, failure: StepFailure | null): void
  /**
   * The step has ended; `iteration.failure` is set if it failed. Called after {@link responded}, or instead of it when
   * there was no response.
   */
  stepEnded(iteration: Iteration, now: number): void
  /**
   * A held connection is lost.
   * @param loss see `Iteration.ofLoss`. @param countsAsIteration its user is between two, so none fails for it.
   */
  lost?(loss: Iteration, now: number, countsAsIteration: boolean): void
  /** The step has waited on its connection until now. */
  heldUntil?(iteration: Iteration, now: number): void
  /** The last step of the iteration has ended. */
  ended(iteration: Iteration, now: number, isStopped?: boolean): void
  /** Cancelled after it had begun, at the end of the grace period or because sending is no longer allowed. */
  cancelled(iteration: Iteration): void
  /** All parallel requests of the iteration have ended. {@link stepEnded} was called for each of them. */
  parallelEnded?(iteration: Iteration, now: number): void
  /** A request for one of a page's files is sent. `file.file` identifies the file. */
  fileSent?(file: Iteration, sentAt: number, bytes: number): void
  /** A file of a page got a response; `file.failure` is set if its status is bad. */
  fileResponded?(file: Iteration, status: number): void
  /** Called after {@link fileResponded}, or instead of it when there was no response. */
  fileEnded?(file: Iteration, now: number): void
  /** A file could not be loaded, so the step has failed. Called once per page, before {@link stepEnded}. */
  pageFailed?(page: Iteration, now: number): void
  /** Code has run a test. If it has failed, so does the step. */
  tested?(iteration: Iteration, name: string, problem: string | null): void
  /** A request of code is sent. `request.step` is the step of that code, and `request.own` the request. */
  codeSent?(request: Iteration, sentAt: number, bytes: number): void
  /** A request of code has ended. It has a `failure` without a response, and otherwise a `stepStatus`. */
  codeEnded?(request: Iteration, now: number): void
  /** A script has kept the thread busy for this long, ms. */
  codeRan?(iteration: Iteration, busyMs: number): void
  /** A script has thrown its first exception. @param path see `CodePlace`. */
  threw?(iteration: Iteration, path: string, line: number | null): void
  /** Called instead of {@link stepEnded} if code has skipped the request of the step. */
  skipped?(iteration: Iteration, isPlaceholder: boolean): void
  /** Called instead of {@link stepEnded} for code of the flow; `iteration.failure` is set if it failed. */
  flowCodeEnded?(iteration: Iteration, now: number): void
  /** Code writes to its log. `write` must be called with the text, or with the text without its secrets. */
  logged?(iteration: Iteration, text: string, write: (text: string) => void): void
  /** The secrets that the iteration holds between its steps. */
  heldSecrets?(iteration: Iteration): string[]
  /** Code has set a variable. */
  variableSet?(iteration: Iteration, name: string, value: string): void
  /** Like {@link variableSet}, with all that a setup passes on. */
  variableChanged?(iteration: Iteration, change: VariableChange): void
  /** Files of a host are not requested, because this machine may not send load to it. */
  hostRefused?(host: string): void
  /** Dropped before anything was sent. */
  dropped(iteration: Iteration): void
  connected(dnsMs: number, connectMs: number, tlsMs: number): void
  /** Like LaneSink.idle, but also called after every step. */
  idle(now: number): void
}

/** Notes when a request is sent, also in the iteration that it belongs to. */
export function reportSent(sink: IterationSink, iteration: Iteration, sentAt: number, bytes: number): void {
  const { whole } = iteration
  if (iteration.file !== null || iteration.ofCode !== null) {
    if (iteration.stepSentAt === 0) iteration.stepSentAt = sentAt
    if (iteration.file === null) return sink.codeSent?.(iteration, sentAt, bytes)
    return sink.fileSent?.(iteration, sentAt, bytes)
  }
  if (whole !== null) iteration.sentAt = whole.sentAt
  sink.sent(iteration, sentAt, bytes)
  if (iteration.stepSentAt === 0) iteration.stepSentAt = sentAt
  if (iteration.sentAt === 0) iteration.sentAt = sentAt
  if (whole === null) return
  whole.sentAt = iteration.sentAt
  if (whole.stepSentAt === 0) whole.stepSentAt = sentAt
}

/** Takes what steps extract, and what code passes to `pm.metrics`. */
export interface MetricSink {
  /** Called for each value; set by the request log. */
  onValue: ((iteration: Iteration, kind: MetricKind, value: number) => void) | null
  /** Records what these extractors of the step have just found. Returns the message for the first wrong value, or null. */
  ofStep(iteration: Iteration, extracts: readonly { extractor: Extractor }[]): Text | null
  /** Throws a TypeError for a name or a value that cannot be used. */
  ofCode(iteration: Iteration, type: OwnMetricType, name: unknown, value: unknown): void
}
