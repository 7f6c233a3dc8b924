import { msg } from '../../../shared/messages/en/holds.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { namesLogin } from '../../../shared/task/secrets/issued-tokens.ts'
import type { Exchange } from '../measure/checks.ts'
import { pathPattern } from '../measure/url-pattern.ts'
import { withBodyLimit } from '../measure/unread-body.ts'
import type { ContentDecoder } from '../measure/content-decoder.ts'
import { originText, type CompiledRequest } from '../transport/common/compiled-request.ts'
import { LaneFailure, timeoutsOf } from '../transport/common/failure.ts'
import { headerValues } from '../transport/common/response-head.ts'
import type { GrpcOutcome } from '../transport/common/response-reader.ts'
import type { StreamSink } from '../transport/streams/stream-reader.ts'
import type { CodeOfLane } from './step-code.ts'
import type { CompiledStep, CompiledSteps } from './compile-steps.ts'
import type { Iteration, IterationSink } from './state/iteration.ts'
import type { PageLoader } from './page-loader.ts'
import { canFollow, followRedirect, isRedirect } from './targets/redirects.ts'
import { storeStepCookies } from './step-cookies.ts'
import { keepResponseTokens, keepValueTokens } from './state/user-tokens.ts'

const NO_RESPONSE: Exchange = { n: 0, status: 0, head: null, body: null, bytesReceived: 0, responseTimeMs: 0 }

export interface StepResponsesParts {
  compiled: CompiledSteps
  options: { readonly timeoutMs: number }
  sink: IterationSink
  /** Decodes bodies that steps examine; without it the sink decodes them. */
  decoder?: ContentDecoder
}

/** One response, as the lane of the target reports it. */
export interface StepResponse {
  headAt: number
  now: number
  status: number
  bytes: number
  head: Buffer | null
  body: Buffer | null
  grpc?: GrpcOutcome | null | undefined
}

type Redirect = Pick<StepResponse, 'status' | 'body'> & { head: Buffer }

/**
 * Reads the responses to steps: stores cookies, prepares redirects, runs checks, extracts values and finds the files of
 * pages. Stores the results in the iteration, which `IterationLane` then continues.
 */
export class StepResponses {
  readonly #parts: StepResponsesParts
  readonly #loader: PageLoader | null
  readonly #code: CodeOfLane | null
  readonly #exchange: Exchange = { n: 0, status: 0, head: null, body: null, bytesReceived: 0, responseTimeMs: 0 }

  constructor(parts: StepResponsesParts, loader: PageLoader | null, code: CodeOfLane | null) {
    this.#code = code
    this.#parts = parts
    this.#loader = loader
  }

  /** Whether the head and the body of a response with this status are needed. */
  wantsContent(iteration: Iteration, status: number): boolean {
    const { compiled, sink } = this.#parts
    // Cookies of the last response are not needed.
    return (
      this.#code !== null ||
      (compiled.cookies && compiled.mayContinue(iteration.step)) ||
      this.#stepOf(iteration).readsResponse ||
      this.#stepOf(iteration).request.stream?.isHeld === true ||
      this.#stepOf(iteration).retries?.wantsHead(status, this.#stepOf(iteration).request) === true ||
      (compiled.follow && isRedirect(status) && this.#stepOf(iteration).followsRedirects) ||
      sink.wantsContent(iteration, status)
    )
  }

  read(iteration: Iteration, { headAt, now, status, bytes, head, body, grpc = null }: StepResponse): void {
    const { compiled, sink } = this.#parts
    iteration.received += bytes
    iteration.stepHeadAt = headAt
    if (head !== null && iteration.jar !== null && grpc === null)
      storeStepCookies(iteration, this.#stepOf(iteration), head.toString('latin1'))
    const isRefusal = compiled.relogin?.isRefusal(iteration, status, grpc) === true
    const follows =
      !isRefusal &&
      isRedirect(status) &&
      (iteration.ofCode === null
        ? compiled.follow && this.#stepOf(iteration).followsRedirects
        : iteration.ofCode.follows !== false)
    if (follows && head !== null && this.#follow(iteration, { status, head, body }, now)) return
    const exchange = this.#exchange
    compiled.enter?.(iteration)
    exchange.n = iteration.n
    exchange.status = status
    exchange.head = head
    exchange.body = body
    exchange.grpc = grpc
    exchange.encodedBytes = exchange.unconverted = null
    exchange.bytesReceived = iteration.received
    exchange.responseTimeMs = now - iteration.stepDueAt
    if (iteration.file !== null) {
      this.#parts.decoder?.decode(exchange)
      return this.#loader!.responded(iteration, exchange)
    }
    if (iteration.ofCode !== null) {
      this.#parts.decoder?.decode(exchange)
      iteration.stepStatus = status
      const path = pathPattern(iteration.own!.path)
      keepResponseTokens(iteration.user, path, exchange, namesLogin(path))
      return iteration.ofCode.responded(exchange)
    }
    if (isRefusal || this.#stepOf(iteration).retries?.refuses(iteration, exchange) === true) {
      if (isRefusal) compiled.relogin!.refused(iteration, status, grpc)
      sink.responded(iteration, exchange, now, iteration.failure)
      if (iteration.failure !== null) this.extractNothing(iteration)
      return
    }
    const { name, login, readsBody, checks, embedded, readPause } = this.#stepOf(iteration)
    const undecoded = readsBody ? (this.#parts.decoder?.decode(exchange) ?? null) : null
    if (undecoded !== null && !checks.refusesStatus(status)) {
      iteration.failure = { kind: 'protocol', status: 0, message: undecoded, hasNoResponse: true }
      return
    }
    if (this.#code !== null) keepResponseTokens(iteration.user, name, exchange, login !== null)
    const wrong = sink.judge(iteration, exchange)
    const missing = this.#extract(iteration, exchange)
    const unfit = sink.metrics?.ofStep(iteration, this.#stepOf(iteration).extracts) ?? null
    const isHeld = this.#stepOf(iteration).request.stream?.isHeld === true
    const message = (isHeld ? unfitToHold(exchange) : null) ?? missing ?? unfit
    const failure = wrong ?? (message === null ? null : { status: 0, message })
    if (failure !== null)
      iteration.failure = { kind: 'check', ...failure, hasNoResponse: false, lacksValue: missing !== null }
    if (this.#code === null) sink.responded(iteration, exchange, now, iteration.checkPause(readPause))
    else this.#code.responded(iteration, exchange, now)
    if (embedded !== null) iteration.loading = this.#loader!.filesOf(iteration, exchange)
  }

  /**
   * For a step that has failed without a response to extract from. Its values count as not found, because later steps
   * would otherwise send those of an earlier repetition.
   */
  extractNothing(iteration: Iteration): void {
    this.#parts.compiled.enter?.(iteration)
    this.#extract(iteration, NO_RESPONSE)
  }

  /** Extracts all values. Returns the error message of the first one that was not found, or null. */
  #extract(iteration: Iteration, exchange: Exchange): Text | null {
    let failure: Text | null = null
    const { extracts, login } = this.#stepOf(iteration)
    for (const { extractor, place } of extracts) {
      const found = extractor.find(exchange, iteration.jar, iteration.seedNumber, iteration.n)
      if (found === null) {
        const mayBeUnread = extractor.readsBody && exchange.unread != null
        const problem = mayBeUnread ? withBodyLimit(extractor.notFound, exchange) : extractor.failure
        if (problem === null) continue
        failure ??= problem
        if (iteration.values.get(place) !== null) iteration.noteMissing(place)
      } else keepValueTokens(iteration.user, extractor.name, found, login?.includes(place) === true)
      iteration.values.set(place, found)
    }
    return failure
  }

  /** Returns true when the response is a redirect, including one that cannot be followed. */
  #follow(iteration: Iteration, response: Redirect, now: number): boolean {
    const { status, head } = response
    const location = headerValues(head.toString('latin1'), 'location')[0]
    if (location === undefined) return false
    try {
      const sent = iteration.sentRequest(this.#stepOf(iteration).request)
      if (!canFollow(sent, status)) return false
      if (this.#code?.readsRedirects === true && iteration.file === null) this.#keep(iteration, sent, response)
      iteration.redirect = followRedirect(sent, status, location, iteration.redirects++)
      const { timeoutMs } = this.#parts.options
      if (now - iteration.stepSentAt > timeoutMs) {
        const { kind, message } = timeoutsOf(timeoutMs).wholeResponse
        throw new LaneFailure(kind, message)
      }
    } catch (error) {
      if (!(error instanceof LaneFailure)) throw error
      iteration.redirect = null
      iteration.failure = { ...error.failure, status: 0, hasNoResponse: true }
    }
    return true
  }

  /** The lane uses its buffers again. */
  #keep(iteration: Iteration, sent: CompiledRequest, { status, head, body }: Redirect): void {
    const exchange = { ...NO_RESPONSE, status, head: Buffer.from(head), body: body && Buffer.from(body) }
    this.#parts.decoder?.decode(exchange)
    iteration.passed = [...iteration.passed, { url: originText(sent) + sent.path + (sent.fragment ?? ''), exchange }]
  }

  #stepOf({ step }: Iteration): CompiledStep {
    return this.#parts.compiled.steps[step]!
  }
}

/** The default check accepts a redirect, such as one to the login page. The events of a compressed stream go unnoticed. */
function unfitToHold({ status, head }: Exchange): Text | null {
  if (status >= 300) return status < 400 ? msg('hold.redirected', { status }) : null
  const encoding = headerValues(head?.toString('latin1') ?? '', 'content-encoding').find((one) => one !== 'identity')
  return encoding === undefined ? null : msg('hold.compressed', { encoding: encoding.slice(0, 20) })
}

/** Records what lanes measure of streams, for the step that reads them. */
export function streamSinkOf(sink: IterationSink, iterations: readonly Iteration[]): StreamSink {
  return { streamCounters: (_, slot) => sink.streamTotals?.(iterations[slot]!) ?? [] }
}
