import type { ModelAnswer } from '../../../../shared/results/model-answer.ts'
import type { Failure } from './failure.ts'
import type { Holder } from './holder.ts'

/**
 * Inspects a response while it arrives, for protocols that need more than its end: gRPC messages, events of a stream.
 * Each exchange in flight has one; readers are reused. Times are `performance.now()` ms.
 */
export interface ResponseReader {
  /** What is wrong with the content so far; null while nothing is. */
  readonly failure: Failure | null
  /** When the first gRPC message was complete; 0: use the time of the response head as first byte. */
  readonly firstAt: number
  /** Result of a gRPC call, once the response has ended properly; null for every other protocol. */
  readonly outcome: GrpcOutcome | null
  /** Set if the stream stays open after the expected content. The reader then goes on counting its messages. */
  readonly holder: Holder | null
  /** The figures so far, if the response is the answer of a language model. */
  readonly answer?: ModelAnswer | null
  /** The status of a response that has reported an error in its content; otherwise 0. */
  readonly errorStatus?: number
  /** Such a stream expects no response at all. */
  readonly opensWhenSent?: boolean
  /** A request is being sent. @param n see Lane.send. */
  start(dueAt: number, sentAt: number, n: number): void
  /**
   * The response head has arrived. Returns true if it is all that was expected.
   * @param kept the content will be checked or sampled.
   */
  head(status: number, kept: boolean): boolean
  /** Whether it needs {@link encodedAs}, after {@link head}. */
  readonly isStream?: boolean
  /** Gets the values of Content-Encoding before the content, see `encodingIn`. */
  encodedAs?(encoding: string): void
  /**
   * Content has arrived. Returns true when the rest of the response does not matter: the expected content is there, or
   * the content is invalid (see {@link failure}).
   * @param begins true if the bytes start a new chunk. Without chunked encoding, each read counts as a chunk.
   */
  receive(bytes: Uint8Array, start: number, end: number, now: number, begins: boolean): boolean
  /** Trailer fields, or the fields of a response that consists of a head only. */
  trailers(field: (name: string) => string | undefined): void
  /** The response has ended. Returns what is wrong with it as a whole, or null. A held stream must not end. */
  end(isHeld?: boolean): Failure | null
  /** Whether the server may have ended the response because its time was up. */
  isOverdue?(now: number): boolean
  /** The time is up. Returns the failure, or null if the response counts as complete. */
  expire(timeout: Failure): Failure | null
  /** Returns the bytes that checks should see instead of the body, or null to use the body itself. */
  shown(): Buffer | null
}

/** Result of a gRPC call: its status from the trailers, and its messages. */
export interface GrpcOutcome {
  code: number
  /** Status with its name, such as `14 UNAVAILABLE: no connection`. */
  text: string
  messages: number
  /** Size of all messages, without their prefixes. */
  bytes: number
}
