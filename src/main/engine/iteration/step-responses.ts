import type { Text } from '../../../shared/messages/message.ts'
import { statusMeantBy } from '../../../shared/task/protocol.ts'
import type { Exchange } from '../measure/checks.ts'
import { withBodyLimit } from '../measure/unread-body.ts'
import type { ContentDecoder } from '../measure/content-decoder.ts'
import type { CodeOfLane } from './step-code.ts'
import type { CompiledStep, CompiledSteps } from './compile-steps.ts'
import { NO_RESPONSE } from './flight-responses.ts'
import type { Flight } from './state/flight.ts'
import type { IterationSink } from './state/iteration-sink.ts'
import type { PageLoader } from './page-loader.ts'
import { isRedirect } from './targets/redirects.ts'
import { keepResponseTokens, keepValueTokens } from './state/user-tokens.ts'

export interface StepResponsesParts {
  compiled: CompiledSteps
  sink: IterationSink
  /** Decodes bodies that steps examine; without it the sink decodes them. */
  decoder?: ContentDecoder
}

/**
 * Judges the responses to steps: runs checks, extracts values and finds the files of pages. Stores the results in the
 * flight, which `StepExecutor` then continues.
 */
export class StepResponses {
  readonly #parts: StepResponsesParts
  readonly #loader: PageLoader | null
  readonly #code: CodeOfLane | null

  constructor(parts: StepResponsesParts, loader: PageLoader | null, code: CodeOfLane | null) {
    this.#code = code
    this.#parts = parts
    this.#loader = loader
  }

  /** Whether the head and the body of a response with this status are needed. */
  wantsContent(flight: Flight, status: number): boolean {
    const { compiled, sink } = this.#parts
    // Cookies of the last response are not needed.
    return (
      this.#code !== null ||
      (compiled.cookies && compiled.mayContinue(flight.step)) ||
      this.#stepOf(flight).readsResponse ||
      this.#stepOf(flight).retries?.wantsHead(status, this.#stepOf(flight).request) === true ||
      (compiled.follow && isRedirect(status) && this.#stepOf(flight).followsRedirects) ||
      sink.wantsContent(flight, status)
    )
  }

  /** A refusal of the login leads to a new one, even if it is a redirect. */
  follows(flight: Flight, status: number): boolean {
    const { follow, relogin } = this.#parts.compiled
    return follow && this.#stepOf(flight).followsRedirects && relogin?.isRefusal(flight, status) !== true
  }

  read(flight: Flight, exchange: Exchange, now: number): void {
    const { compiled, sink } = this.#parts
    const { status, grpc } = exchange
    const isRefusal = compiled.relogin?.isRefusal(flight, status, grpc) === true
    if (isRefusal || this.#stepOf(flight).retries?.refuses(flight, exchange) === true) {
      if (isRefusal) compiled.relogin!.refused(flight, status, grpc)
      sink.responded(flight, exchange, now, flight.failure)
      if (flight.failure !== null) this.extractNothing(flight)
      return
    }
    const { name, login, readsBody, checks, embedded, readPause } = this.#stepOf(flight)
    const undecoded = readsBody ? (this.#parts.decoder?.decode(exchange) ?? null) : null
    if (undecoded !== null && !checks.refusesStatus(status)) {
      flight.failure = { kind: 'protocol', status: 0, message: undecoded, hasNoResponse: true }
      return
    }
    if (this.#code !== null) keepResponseTokens(flight.user, name, exchange, login !== null)
    const wrong = sink.judge(flight, exchange)
    const missing = this.#extract(flight, exchange)
    const unfit = sink.metrics?.ofStep(flight, this.#stepOf(flight).extracts) ?? null
    const message = missing ?? unfit
    const failure = wrong ?? (message === null ? null : { status: 0, message })
    if (failure !== null)
      flight.failure = {
        kind: 'check',
        ...failure,
        hasNoResponse: false,
        lacksValue: missing !== null,
        isAccepted: wrong === null && isAccepted(exchange),
      }
    if (this.#code === null) sink.responded(flight, exchange, now, flight.checkPause(readPause))
    else this.#code.responded(flight, exchange, now)
    if (embedded !== null) flight.loading = this.#loader!.filesOf(flight, exchange)
  }

  /**
   * For a step that has failed without a response to extract from. Its values count as not found, because later steps
   * would otherwise send those of an earlier repetition.
   */
  extractNothing(flight: Flight): void {
    this.#parts.compiled.enter?.(flight)
    this.#extract(flight, NO_RESPONSE)
  }

  /** Extracts all values. Returns the error message of the first one that was not found, or null. */
  #extract(flight: Flight, exchange: Exchange): Text | null {
    let failure: Text | null = null
    const { extracts, login } = this.#stepOf(flight)
    for (const { extractor, place } of extracts) {
      const found = extractor.find(exchange, flight.jar, flight.seedNumber, flight.n)
      if (found === null) {
        const mayBeUnread = extractor.readsBody && exchange.unread != null
        const problem = mayBeUnread ? withBodyLimit(extractor.notFound, exchange) : extractor.failure
        if (problem === null) continue
        failure ??= problem
        if (flight.values.get(place) !== null) flight.user.noteMissing(place)
      } else {
        keepValueTokens(flight.user, extractor.name, found, login?.includes(place) === true)
        // What a user gets with its login is not of this iteration.
        if (flight.user.isPrepared) flight.iteration.ledger?.provided(place, isAccepted(exchange))
      }
      flight.values.set(place, found)
    }
    return failure
  }

  #stepOf({ step }: Flight): CompiledStep {
    return this.#parts.compiled.steps[step]!
  }
}

function isAccepted(exchange: Exchange): boolean {
  return exchange !== NO_RESPONSE && statusMeantBy(exchange) < 400
}
