import type { Failure } from './failure.ts'

export interface OpenConnection {
  /** The lane reports nothing more afterwards. */
  close(): void
  /** Only for a WebSocket: closes it as lost, which also fails the steps that wait on it. */
  lose?(failure: Failure): void
  /** Only for a WebSocket: drops the messages that it keeps for later steps. */
  dropMessages?(): void
}

/**
 * Takes over a stream or a WebSocket that stays open after its request has ended. The number of that request may be
 * used again by then, so the lane reports to this object instead of its sink.
 */
export interface Holder {
  /** Called before the response is reported. */
  opened(connection: OpenConnection): void
  /** A message has arrived, also before {@link opened}. */
  message(now: number): void
  /** Bytes that belong to no response. */
  received(bytes: number, now: number): void
  /** @param isReported a request fails for it, so it is no further error. */
  lost(failure: Failure, isReported?: boolean): void
}
