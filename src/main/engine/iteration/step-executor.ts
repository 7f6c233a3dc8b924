import { msg } from '../../../shared/messages/en/engine.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { valueNameOf } from '../../../shared/task/expressions/value-types.ts'
import type { Exchange } from '../measure/checks.ts'
import { originText } from '../transport/common/compiled-request.ts'
import { LaneFailure } from '../transport/common/failure.ts'
import { CodeRequests } from './code-requests.ts'
import type { CompiledStep } from './compile-steps.ts'
import type { Flights } from './flights.ts'
import type { Holds } from './holds.ts'
import type { IterationLaneParts } from './lane-parts.ts'
import { PageLoader } from './page-loader.ts'
import { awaitsRetry, beginRetry, planRetry } from './retries.ts'
import type { Flight, FlightOwner } from './state/flight.ts'
import type { Stop } from './state/parallel-steps.ts'
import { endsIteration } from './state/step-failure.ts'
import type { CodeOfLane } from './step-code.ts'
import { StepResponses } from './step-responses.ts'
import { linkFailure, NO_SERVER, serverFailure } from './targets/step-links.ts'

/** Decides what follows a step. */
export interface StepFlow {
  /** @param stops whether its failure ends the iteration. @param dueAt when what follows is due; by default now. */
  stepOver(flight: Flight, pauseMs: number, stops: Stop, now: number, dueAt?: number): void
  /** The step is to be started again then. */
  retryAt(flight: Flight, at: number): void
  stepCancelled(flight: Flight): void
}

/**
 * Executes one step: its code before, its request, its code after, the files of its page, its retries and its hold, in
 * this order. It knows nothing of the steps before and after it.
 */
export class StepExecutor implements FlightOwner {
  readonly kind = 'step'
  readonly keepsRedirects: boolean
  /** Null if the task has no code. */
  readonly code: CodeOfLane | null
  readonly #parts: IterationLaneParts
  readonly #flights: Flights
  readonly #flow: StepFlow
  /** Null if no step loads the files of its page. */
  readonly #loader: PageLoader | null
  readonly #responses: StepResponses
  /** For each extracted value, the error message of a step that cannot be sent because the value is missing. */
  readonly #notSent: readonly Text[]

  constructor(parts: IterationLaneParts, flights: Flights, flow: StepFlow) {
    const { compiled, sink, decoder, files, createCode } = parts
    this.#parts = parts
    this.#flights = flights
    this.#flow = flow
    this.#notSent = compiled.names.map((name) => msg('extract.notSent', { name: valueNameOf(name) }))
    const pageOver = (page: Flight, now: number): void => this.#stepOver(page, now)
    this.#loader = files === undefined ? null : new PageLoader({ compiled, sink, decoder, flights, pageOver })
    const ofCode = new CodeRequests(flights, sink, decoder)
    this.code = createCode?.((...request) => ofCode.send(...request)) ?? null
    this.keepsRedirects = this.code?.readsRedirects === true
    this.#responses = new StepResponses(parts, this.#loader, this.code)
  }

  /** Begins the step of the flight, or its next attempt. */
  execute(flight: Flight, dueAt: number, now: number): void {
    if (awaitsRetry(flight)) {
      beginRetry(flight, dueAt)
      return this.#flights.send(flight)
    }
    this.#parts.compiled.relogin?.beforeStep(flight, now)
    flight.begin(dueAt)
    this.#parts.holds?.beforeStep(flight)
    if (this.code === null) this.#send(flight, now)
    else this.#startCode(this.code, flight)
  }

  sent(flight: Flight, sentAt: number, bytes: number): void {
    const { iteration } = flight
    this.#parts.sink.sent(flight, sentAt, bytes)
    if (iteration.sentAt === 0) iteration.sentAt = sentAt
    if (!flight.isMain) iteration.parallel!.sentAt ||= sentAt
  }

  wantsContent(flight: Flight, status: number): boolean {
    return this.#responses.wantsContent(flight, status)
  }

  follows(flight: Flight, status: number): boolean {
    return this.#responses.follows(flight, status)
  }

  responded(flight: Flight, exchange: Exchange, now: number): void {
    this.#responses.read(flight, exchange, now)
  }

  /** Names the link that has led to a server that cannot be reached. */
  explain(flight: Flight, problem: Text): Text {
    const { links } = this.#parts
    const server = flight.sentAt === 0 ? (links?.linkedServer(flight) ?? null) : null
    return server === null ? problem : linkFailure(server, links!.homeOf(flight), problem)
  }

  ended(flight: Flight, now: number): void {
    if (this.code === null) this.#responseOver(flight, now)
    else this.#finishCode(this.code, flight, now)
  }

  cancelled(flight: Flight): void {
    if (this.#parts.holds?.cancel(flight) === true) return
    if (this.code?.cancel(flight) === true) flight.iteration.isUnderway = true
    if (flight.loading !== null) flight.loading.isOver = true
    this.#flow.stepCancelled(flight)
  }

  #startCode(code: CodeOfLane, flight: Flight): void {
    code.before(flight, (isSkipped, isPlaceholder = false) => {
      const now = performance.now()
      if (this.#flights.mustStop(flight, now)) this.#flights.cancel(flight)
      else if (this.#stepOf(flight).isCode) this.#flowCodeOver(flight, now)
      else if (isSkipped) {
        this.#parts.sink.skipped?.(flight, isPlaceholder)
        this.#flow.stepOver(flight, 0, false, now)
      } else if (flight.failure === null) this.#send(flight, now)
      else this.#stepOver(flight, now)
    })
  }

  /** What follows is as late as the code was, so a delay of the thread stays part of the next response time. */
  #flowCodeOver(flight: Flight, now: number): void {
    const { failure, dueAt } = flight
    const { stopsIteration } = this.#stepOf(flight)
    this.#parts.sink.flowCodeEnded?.(flight, now)
    // Also with `continue`, because code has no row that would show the failure.
    if (failure !== null) flight.iteration.fail(failure, dueAt)
    this.#flow.stepOver(flight, 0, failure !== null && endsIteration(failure, stopsIteration), now, dueAt)
  }

  #send(flight: Flight, now: number): void {
    const { values } = flight
    const { needs, awaits, link, server, retries } = this.#stepOf(flight)
    const missing =
      needs.find((place) => values.get(place) === null) ?? awaits.find((place) => values.problemOf(place) !== null)
    if (missing !== undefined) {
      flight.user.noteMissing(missing)
      return this.#refuse(flight, values.problemOf(missing) ?? this.#notSent[missing]!, now)
    }
    const refusal = (link ?? server) === undefined ? null : this.#findServer(flight)
    if (refusal !== null) return this.#refuse(flight, refusal, now)
    retries?.begin(flight)
    this.#flights.send(flight)
  }

  #refuse(flight: Flight, message: Text, now: number): void {
    flight.failure = { kind: 'check', status: 0, message, hasNoResponse: true }
    this.#stepOver(flight, now)
  }

  /** Returns why the step cannot go to the server that its link or its values name, or null. */
  #findServer(flight: Flight): Text | null {
    const [links, { server, request }] = [this.#parts.links!, this.#stepOf(flight)]
    // Code can choose the server of a request, but not that of a WebSocket.
    const linked = flight.own === null || request.message !== null ? links.linkedServer(flight) : null
    if (linked === null && server === undefined) return null
    let built
    try {
      built = flight.own ?? links.builtFor(flight)
    } catch (error) {
      if (error instanceof LaneFailure) return error.failure.message
      throw error
    }
    if (linked !== null && originText(built) !== linked) return linkFailure(linked, links.homeOf(flight))
    flight.own = built.host === NO_SERVER ? null : built
    return flight.own === null ? serverFailure(server!.text(flight.n)) : null
  }

  #finishCode(code: CodeOfLane, flight: Flight, now: number): void {
    code.after(flight, now, (endedAt) => this.#responseOver(flight, endedAt))
  }

  #responseOver(flight: Flight, now: number): void {
    if (flight.loading === null) return this.#stepOver(flight, now)
    this.#loader!.loadNext(flight, now)
    this.#parts.sink.idle(now)
  }

  #stepOver(flight: Flight, now: number): void {
    const { sink, holds } = this.#parts
    const { failure, iteration } = flight
    const step = this.#stepOf(flight)
    iteration.isUnderway = true
    if (failure?.hasNoResponse === true) this.#responses.extractNothing(flight)
    sink.stepEnded(flight, now)
    flight.details.clear()
    if (awaitsRetry(flight)) {
      this.#flow.retryAt(flight, planRetry(flight, now))
      return sink.idle(now)
    }
    if (!flight.isMain) iteration.parallel!.took(now - flight.dueAt + (flight.attempts?.spentMs ?? 0))
    if (flight.attempts !== null) flight.attempts = flight.generated = null
    step.readPause?.(iteration, flight.seedNumber)
    const pauseMs = flight.isRefused ? 0 : step.thinkMs(flight.seedNumber)
    const stops = failure !== null && endsIteration(failure, step.stopsIteration)
    if (failure !== null && step.failsIteration) iteration.fail(failure, flight.dueAt)
    // What follows is due when the code has ended.
    const endedAt = this.code === null ? now : performance.now()
    if (holds === undefined || stops || flight.isRefused) this.#flow.stepOver(flight, pauseMs, stops, endedAt)
    else this.#hold(holds, flight, pauseMs, endedAt)
  }

  #hold(holds: Holds, flight: Flight, pauseMs: number, now: number): void {
    const goOn = (at: number): void => this.#flow.stepOver(flight, pauseMs, false, at)
    if (holds.afterStep(flight, now, goOn)) this.#parts.sink.idle(now)
    else goOn(now)
  }

  #stepOf({ step }: Flight): CompiledStep {
    return this.#parts.compiled.steps[step]!
  }
}
