import type { Exchange } from '../measure/checks.ts'
import type { ContentDecoder } from '../measure/content-decoder.ts'
import { originText, type CompiledRequest } from '../transport/common/compiled-request.ts'
import { LaneFailure, timeoutsOf } from '../transport/common/failure.ts'
import { headerValues } from '../transport/common/response-head.ts'
import type { GrpcOutcome } from '../transport/common/response-reader.ts'
import type { CompiledSteps } from './compile-steps.ts'
import type { Flight } from './state/flight.ts'
import { storeStepCookies } from './step-cookies.ts'
import { canFollow, followRedirect, isRedirect } from './targets/redirects.ts'

export const NO_RESPONSE: Exchange = { n: 0, status: 0, head: null, body: null, bytesReceived: 0, responseTimeMs: 0 }

export interface FlightResponseParts {
  compiled: CompiledSteps
  options: { readonly timeoutMs: number }
  decoder?: ContentDecoder
}

/** One response, as the lane of the target reports it. */
interface LaneResponse {
  headAt: number
  now: number
  status: number
  bytes: number
  head: Buffer | null
  body: Buffer | null
  grpc?: GrpcOutcome | null | undefined
}

type Redirect = Pick<LaneResponse, 'status' | 'body'> & { head: Buffer }

/** What happens with every response: its cookies are stored, and it leads to a redirect or goes to the owner of its flight. */
export class FlightResponses {
  readonly #parts: FlightResponseParts
  readonly #exchange: Exchange = { ...NO_RESPONSE }

  constructor(parts: FlightResponseParts) {
    this.#parts = parts
  }

  read(flight: Flight, { headAt, now, status, bytes, head, body, grpc = null }: LaneResponse): void {
    const { compiled } = this.#parts
    flight.received += bytes
    flight.headAt = headAt
    if (head !== null && grpc === null) {
      if (flight.jar !== null) storeStepCookies(flight, compiled.steps[flight.step]!, head.toString('latin1'))
      const follows = isRedirect(status) && flight.owner.follows(flight, status)
      if (follows && this.#follow(flight, { status, head, body }, now)) return
    }
    const exchange = this.#exchange
    compiled.enter?.(flight)
    exchange.n = flight.n
    exchange.status = status
    exchange.head = head
    exchange.body = body
    exchange.grpc = grpc
    exchange.answer = flight.details.answer
    exchange.isStream = compiled.steps[flight.step]!.request.stream !== undefined && flight.owner.kind === 'step'
    exchange.encodedBytes = exchange.unconverted = null
    exchange.bytesReceived = flight.received
    exchange.responseTimeMs = now - flight.dueAt
    flight.owner.responded(flight, exchange, now)
  }

  /** Returns true when the response is a redirect, including one that cannot be followed. */
  #follow(flight: Flight, response: Redirect, now: number): boolean {
    const { status, head } = response
    const location = headerValues(head.toString('latin1'), 'location')[0]
    if (location === undefined) return false
    try {
      const sent = flight.sentRequest(this.#parts.compiled.steps[flight.step]!.request)
      if (!canFollow(sent, status)) return false
      if (flight.owner.keepsRedirects === true) this.#keep(flight, sent, response)
      flight.redirect = followRedirect(sent, status, location, flight.redirects++)
      const { timeoutMs } = this.#parts.options
      if (now - flight.sentAt > timeoutMs) {
        const { kind, message } = timeoutsOf(timeoutMs).wholeResponse
        throw new LaneFailure(kind, message)
      }
    } catch (error) {
      if (!(error instanceof LaneFailure)) throw error
      flight.redirect = null
      flight.failure = { ...error.failure, status: 0, hasNoResponse: true }
    }
    return true
  }

  /** The lane uses its buffers again. */
  #keep(flight: Flight, sent: CompiledRequest, { status, head, body }: Redirect): void {
    const exchange = { ...NO_RESPONSE, status, head: Buffer.from(head), body: body && Buffer.from(body) }
    this.#parts.decoder?.decode(exchange)
    flight.passed = [...flight.passed, { url: originText(sent) + sent.path + (sent.fragment ?? ''), exchange }]
  }
}
