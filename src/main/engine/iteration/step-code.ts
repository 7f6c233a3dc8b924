import type { Exchange } from '../measure/checks.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import type { CompiledSteps } from './compile-steps.ts'
import type { StepFailure } from './state/step-failure.ts'
import type { Flight } from './state/flight.ts'
import type { IterationSink } from './state/iteration-sink.ts'
import type { StepRequests } from './step-requests.ts'
import type { FlowWaits } from './flow/flow-waits.ts'
import type { StepsWorkload } from '../../../shared/task/workload.ts'

/**
 * What an `IterationLane` needs of the code around its steps. `then` continues the iteration. It is called at once if no
 * script waits, and never if the iteration is cancelled.
 */
export interface CodeOfLane {
  /** Whether code reads `flight.passed`. */
  readonly readsRedirects: boolean
  /** Called when an iteration begins, with its own flight. A new user first executes the shared code. */
  begin(flight: Flight, then: () => void): void
  /** Afterwards `flight.own` is the request if code has made one, and `flight.failure` is set if none must be sent. */
  before(flight: Flight, then: (isSkipped: boolean, isPlaceholder?: boolean) => void): void
  /** Takes the place of `IterationSink.responded`, which is called when the scripts have ended. */
  responded(flight: Flight, exchange: Exchange, now: number): void
  /** Called when the exchange of the step is over. `then` gets the time at which the step has ended. */
  after(flight: Flight, now: number, then: (endedAt: number) => void): void
  /** The step that code has chosen, −1 to end the iteration, or undefined for the usual order. */
  next(flight: Flight): number | undefined
  /** Ends the scripts of an iteration. A response that has arrived is still counted. Returns whether any had begun. */
  cancel(flight: Flight): boolean
  close(): void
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

/** What the code needs of its lane. */
export interface LaneOfCode {
  spec: StepsWorkload
  compiled: CompiledSteps
  requests: StepRequests
  sink: IterationSink
  waits: FlowWaits | undefined
  /** Sends a request of the code of this step. */
  send: (flight: Flight, request: CompiledRequest, answer: CodeRequest) => void
}

export type CreateCode = (lane: LaneOfCode) => CodeOfLane
