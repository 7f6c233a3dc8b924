import type { Text } from '../../../../shared/messages/message.ts'
import type { MetricKind } from '../../../../shared/results/counting/totals/metric-totals.ts'
import type { StreamCounter } from '../../../../shared/results/counting/totals/stream-total.ts'
import type { OwnMetricType } from '../../../../shared/task/metric-types.ts'
import type { SetupScope } from '../../../../shared/task/values/setup-variables.ts'
import type { CheckFailure, Exchange } from '../../measure/checks.ts'
import type { AnsweredChallenge } from '../../transport/common/answered-challenge.ts'
import type { Extractor } from '../extraction/extractor.ts'
import type { Flight } from './flight.ts'
import type { Iteration } from './iteration.ts'
import type { StepFailure } from './step-failure.ts'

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

/**
 * Receives the results of an `IterationLane`. Like `LaneSink`, but it also reports each step. A `Flight` tells
 * the step, and when it was due and sent.
 */
export interface IterationSink {
  /** Takes the values of custom metrics. Missing if the task has neither code nor `metrics`. */
  metrics?: MetricSink | undefined
  /** Called for a response that no step examines. Returns whether to collect it for an error sample. */
  wantsContent(flight: Flight, status: number): boolean
  /** A request is sent; `flight.iteration.sentAt` is 0 for the first one of an iteration. */
  sent(flight: Flight, sentAt: number, bytes: number): void
  /** The request of the step is sent again, see LaneSink.resent. */
  resent?(flight: Flight, bytes: number, challenge?: AnsweredChallenge): void
  /** See LaneSink.extraReply. */
  extraReply?(dueAt: number): void
  /** Where the measurements of the step's stream are recorded. */
  streamTotals?(flight: Flight): readonly StreamCounter[]
  /** Checks the response of the step. Returns why it failed, or null. */
  judge(flight: Flight, exchange: Exchange): CheckFailure | null
  /** The step got a response, which passed or failed. Head and body are valid only during the call. */
  responded(flight: Flight, exchange: Exchange, now: number, failure: StepFailure | null): void
  /**
   * The step has ended; `flight.failure` is set if it failed. Called after {@link responded}, or instead of it when
   * there was no response.
   */
  stepEnded(flight: Flight, now: number): void
  /**
   * A held connection is lost.
   * @param loss stands for the step that has opened it. @param countsAsIteration its user is between two, so none fails for it.
   */
  lost?(loss: Flight, now: number, countsAsIteration: boolean): void
  /** The step has waited on its connection until now. */
  heldUntil?(flight: Flight, now: number): void
  /** The last step of the iteration has ended. */
  ended(iteration: Iteration, now: number, isStopped?: boolean): void
  /** Cancelled after it had begun, at the end of the grace period or because sending is no longer allowed. */
  cancelled(iteration: Iteration): void
  /** A step with `cleanup` has failed, or cannot be executed. */
  cleanupMissed?(): void
  /** All parallel requests of the iteration have ended. {@link stepEnded} was called for each of them. */
  parallelEnded?(iteration: Iteration, responseMs: number, serviceMs: number): void
  /** A request for one of a page's files is sent. */
  fileSent?(file: Flight, sentAt: number, bytes: number): void
  /** A file of a page got a response; `file.failure` is set if its status is bad. */
  fileResponded?(file: Flight, status: number): void
  /** Called after {@link fileResponded}, or instead of it when there was no response. */
  fileEnded?(file: Flight, now: number): void
  /** A file could not be loaded, so the step has failed. Called once per page, before {@link stepEnded}. */
  pageFailed?(page: Flight, now: number): void
  /** Code has run a test. If it has failed, so does the step. */
  tested?(flight: Flight, name: string, problem: string | null): void
  /** A request of code is sent. `request.step` is the step of that code, and `request.own` the request. */
  codeSent?(request: Flight, sentAt: number, bytes: number): void
  /** A request of code has ended. It has a `failure` without a response, and otherwise a `status`. */
  codeEnded?(request: Flight, now: number, ofStep: Flight): void
  /** A script has kept the thread busy for this long, ms. */
  codeRan?(flight: Flight, busyMs: number): void
  /** A script has thrown its first exception. @param path see `CodePlace`. */
  threw?(flight: Flight, path: string, line: number | null): void
  /** Called instead of {@link stepEnded} if code has skipped the request of the step. */
  skipped?(flight: Flight, isPlaceholder: boolean): void
  /** Called instead of {@link stepEnded} for code of the flow; `flight.failure` is set if it failed. */
  flowCodeEnded?(flight: Flight, now: number): void
  /** Code writes to its log. `write` must be called with the text, or with the text without its secrets. */
  logged?(flight: Flight, text: string, write: (text: string) => void): void
  /** The secrets that the iteration holds between its steps. */
  heldSecrets?(iteration: Iteration): string[]
  /** Code has set a variable. */
  variableSet?(flight: Flight, name: string, value: string): void
  /** Like {@link variableSet}, with all that a setup passes on. */
  variableChanged?(flight: Flight, change: VariableChange): void
  /** Files of a host are not requested, because this machine may not send load to it. */
  hostRefused?(host: string): void
  /** Dropped before anything was sent. */
  dropped(iteration: Iteration): void
  connected(dnsMs: number, connectMs: number, tlsMs: number): void
  /** Like LaneSink.idle, but also called after every step. */
  idle(now: number): void
}

/** Takes what steps extract, and what code passes to `pm.metrics`. */
export interface MetricSink {
  /** Called for each value; set by the request log. */
  onValue: ((flight: Flight, kind: MetricKind, value: number) => void) | null
  /** Records what these extractors of the step have just found. Returns the message for the first wrong value, or null. */
  ofStep(flight: Flight, extracts: readonly { extractor: Extractor }[]): Text | null
  /** Throws a TypeError for a name or a value that cannot be used. */
  ofCode(flight: Flight, type: OwnMetricType, name: unknown, value: unknown): void
}
