import { namesLogin } from '../../../shared/task/secrets/issued-tokens.ts'
import type { Exchange } from '../measure/checks.ts'
import type { ContentDecoder } from '../measure/content-decoder.ts'
import { pathPattern } from '../measure/url-pattern.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import type { Flights } from './flights.ts'
import type { Flight, FlightOwner } from './state/flight.ts'
import type { IterationSink } from './state/iteration-sink.ts'
import type { CodeRequest } from './step-code.ts'
import { keepResponseTokens } from './state/user-tokens.ts'

/** Sends the requests that code makes besides that of its step. They may go to any allowed host, like a redirect. */
export class CodeRequests implements FlightOwner {
  readonly kind = 'code'
  readonly #flights: Flights
  readonly #sink: IterationSink
  readonly #decoder: ContentDecoder | undefined
  /** By slot: who gets the answer, and the step whose code has asked. */
  readonly #asked = new Map<number, { answer: CodeRequest; ofStep: Flight }>()

  constructor(flights: Flights, sink: IterationSink, decoder: ContentDecoder | undefined) {
    this.#flights = flights
    this.#sink = sink
    this.#decoder = decoder
  }

  send(ofStep: Flight, own: CompiledRequest, answer: CodeRequest): void {
    const now = performance.now()
    if (this.#flights.isClosed || this.#flights.mustStop(ofStep, now)) return this.#flights.cancel(ofStep)
    const flight = this.#flights.take(this, ofStep.iteration, ofStep)
    this.#asked.set(flight.slot, { answer, ofStep })
    ofStep.iteration.isUnderway = true
    flight.begin(now)
    flight.own = own
    if (answer.hasCookies === false) flight.jar = null
    this.#flights.send(flight)
  }

  sent(flight: Flight, sentAt: number, bytes: number): void {
    this.#sink.codeSent?.(flight, sentAt, bytes)
  }

  follows({ slot }: Flight): boolean {
    return this.#asked.get(slot)!.answer.follows !== false
  }

  responded(flight: Flight, exchange: Exchange): void {
    this.#decoder?.decode(exchange)
    flight.status = exchange.status
    const path = pathPattern(flight.own!.path)
    keepResponseTokens(flight.user, path, exchange, namesLogin(path))
    this.#asked.get(flight.slot)!.answer.responded(exchange)
  }

  ended(flight: Flight, now: number): void {
    const { answer, ofStep } = this.#asked.get(flight.slot)!
    this.#sink.codeEnded?.(flight, now, ofStep)
    this.#release(flight)
    answer.ended(flight.failure)
    this.#sink.idle(now)
  }

  cancelled(flight: Flight): void {
    const { answer, ofStep } = this.#asked.get(flight.slot)!
    this.#release(flight)
    if (answer.isAwaited()) this.#flights.cancel(ofStep)
  }

  #release(flight: Flight): void {
    this.#asked.delete(flight.slot)
    this.#flights.release(flight)
  }
}
