import type { CookieJar } from '../../../../shared/cookies.ts'
import type { Exchange } from '../../measure/checks.ts'
import { splitRequest, type CompiledRequest } from '../../transport/common/compiled-request.ts'
import { ExchangeDetails } from '../../transport/common/exchange-details.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import type { PageLoad } from '../pages/page-load.ts'
import type { Iteration } from './iteration.ts'
import type { StepFailure } from './step-failure.ts'
import type { UserValues } from './user-values.ts'
import type { VirtualUser } from './virtual-user.ts'

/** Who has sent a request, and receives what becomes of it: the steps, the files of their pages, or their code. */
export interface FlightOwner {
  readonly kind: 'step' | 'file' | 'code'
  /** Whether `Flight.passed` is needed. */
  readonly keepsRedirects?: boolean
  /** Also called for each redirect. `flight.sentAt` is 0 for the first request. */
  sent(flight: Flight, sentAt: number, bytes: number): void
  /** Whether the head and the body of a response with this status are needed. By default they are. */
  wantsContent?(flight: Flight, status: number): boolean
  /** False if the head is enough. */
  wantsBody?(flight: Flight): boolean
  /** Whether to follow a redirect with this status. */
  follows(flight: Flight, status: number): boolean
  /** The last response has arrived. Its head and body are valid only during the call. */
  responded(flight: Flight, exchange: Exchange, now: number): void
  /** Can add to the message of a request that has got no response. */
  explain?(flight: Flight, problem: Text): Text
  /** The request has its response or its failure, and its connection is free. */
  ended(flight: Flight, now: number): void
  /** Called instead of {@link ended}. */
  cancelled(flight: Flight): void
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
 * One request of a virtual user, from when it is due until it has ended, with its redirects and retries. Each iteration
 * has one for its steps. Parallel steps, the files of pages and the requests of code take further ones from a pool. The
 * objects are reused, so sending allocates nothing.
 */
export class Flight {
  /** The index in the list of all flights. Lanes identify the request by this number. */
  readonly slot: number
  /** It is the one with which its iteration executes steps one after the other. */
  readonly isMain: boolean
  owner!: FlightOwner
  iteration!: Iteration
  /** Those of the iteration. A request of code can last longer, and the iteration then has other ones. */
  user!: VirtualUser
  n = 0
  /** Null if it is sent without cookies. */
  jar: CookieJar | null = null
  /** Only for a flight of the pool: it is in use. */
  isTaken = false
  /** The step that it sends, or for which it is sent. */
  step = 0
  /** Seeds its random values. */
  seedNumber = 0

  /** Like all times, `performance.now()` ms. */
  dueAt = 0
  /** When its first request was sent; 0: not yet. */
  sentAt = 0
  headAt = 0
  /** How long it has waited for `--max-rate`. For a file, also the files whose place it has taken. */
  waitedMs = 0
  /** Of the response; 0: none yet. */
  status = 0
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
  /** Bytes of all its responses. */
  received = 0
  /** The request that the last redirect asks for. That for a file begins here, as if its page had redirected to it. */
  redirect: CompiledRequest | null = null
  /** Number of redirects it has followed. */
  redirects = 0
  /** The responses that have redirected it. Only code reads them, so they are kept only for it. */
  passed: readonly PassedResponse[] = NONE_PASSED
  /** Tracks the loading of the page's files, once the step has received the page. */
  loading: PageLoad | null = null
  /** Of its last request. */
  readonly details = new ExchangeDetails()
  /** The secret values when the step was sent. Its response may replace them. */
  readonly sentSecrets: (string | null | undefined)[] = []

  constructor(slot: number, isMain = false) {
    this.slot = slot
    this.isMain = isMain
  }

  get isActive(): boolean {
    return this.isMain ? this.iteration.isActive : this.isTaken
  }

  get values(): UserValues {
    return this.user.values
  }

  /** From now on it belongs to this iteration. */
  join(iteration: Iteration): void {
    this.iteration = iteration
    this.user = iteration.user
    this.jar = iteration.user.jar
    this.n = this.seedNumber = iteration.n
    this.attempts = this.generated = null
  }

  moveTo({ step, seedNumber }: { step: number; seedNumber: number }): void {
    this.step = step
    this.seedNumber = seedNumber
  }

  /** Forgets the last request. */
  begin(dueAt: number): void {
    this.details.clear()
    this.dueAt = dueAt
    this.sentAt = this.headAt = this.waitedMs = 0
    this.status = this.received = this.redirects = 0
    this.isRefused = false
    this.failure = this.loading = null
    this.request = this.own = this.redirect = null
    this.generated = this.attempts = null
    this.passed = NONE_PASSED
  }

  /** The request in flight, without the added cookies. @param ofStep the request of the step, for its target. */
  sentRequest(ofStep: CompiledRequest): CompiledRequest {
    if (this.request !== null) return this.request
    if (ofStep.source === undefined) return ofStep
    return { ...ofStep, ...splitRequest(this.text), wire: Buffer.from(this.text, 'latin1') }
  }

  /** Fails the step if the variables in its think time give no duration. Returns the failure of the step. */
  checkPause(read: ((iteration: Iteration, seedNumber: number) => Text | null) | undefined): StepFailure | null {
    const message = this.failure === null && read !== undefined ? read(this.iteration, this.seedNumber) : null
    if (message !== null) this.failure = { kind: 'check', status: 0, message, hasNoResponse: false }
    return this.failure
  }

  /** Takes a wait for `--max-rate` out of its times. */
  leaveOut(waitedMs: number): void {
    this.waitedMs += waitedMs
    this.dueAt += waitedMs
    if (this.sentAt > 0) this.sentAt += waitedMs
    if (this.headAt > 0) this.headAt += waitedMs
  }
}
