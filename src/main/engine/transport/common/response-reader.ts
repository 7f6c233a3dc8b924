import type { Failure } from './failure.ts'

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
  /** A request is being sent. @param n see Lane.send. */
  start(dueAt: number, sentAt: number, n: number): void
  /** The response head has arrived. @param kept the content will be checked or sampled. */
  head(status: number, kept: boolean): void
  /**
   * Content has arrived. Returns true when the rest of the response does not matter: the expected content is there, or
   * the content is invalid (see {@link failure}).
   * @param begins true if the bytes start a new chunk. Without chunked encoding, each read counts as a chunk.
   */
  receive(bytes: Uint8Array, start: number, end: number, now: number, begins: boolean): boolean
  /** Trailer fields, or the fields of a response that consists of a head only. */
  trailers(field: (name: string) => string | undefined): void
  /** The response has ended. Returns what is wrong with it as a whole, or null. */
  end(): Failure | null
  /** Returns the bytes that checks should see instead of the body, or null to use the body itself. */
  shown(): Buffer | null
}

/**
 * A piece (event, chunk or message) of a streamed response has arrived. `ms` counts from the request for the first
 * piece, and from the previous piece for all others.
 */
export type PieceReceived = (dueAt: number, first: boolean, ms: number) => void

/** Result of a gRPC call: its status from the trailers, and its messages. */
export interface GrpcOutcome {
  code: number
  /** Status with its name, such as `14 UNAVAILABLE: no connection`. */
  text: string
  messages: number
  /** Size of all messages, without their prefixes. */
  bytes: number
}
