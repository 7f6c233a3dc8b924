import type { TLSSocket } from 'node:tls'
import type { Text } from '../../../../shared/messages/message.ts'
import type { ErrorKind } from '../../../../shared/errors.ts'
import type { Resolve } from '../../../../shared/task/request/allowed-hosts.ts'
import type { AnsweredChallenge } from './answered-challenge.ts'
import type { TlsSettings } from './compiled-request.ts'
import type { LaneFailure } from './failure.ts'
import type { GrpcOutcome } from './response-reader.ts'
import type { UserConnections } from './user-connections.ts'
import type { StreamCounter } from '../../../../shared/results/counting/totals/stream-total.ts'
import type { LaneName } from './lane-choice.ts'
import type { ExchangeDetails } from './exchange-details.ts'
import type { RequestTurns } from '../../schedule/request-turns.ts'
import type { Holder } from './holder.ts'
import type { Tracer } from './traceparent.ts'
import type { TransportSpec } from '../../../../shared/task/task.ts'

/**
 * A lane is one way to send iterations over the network, such as raw HTTP/1.1 or WebSocket. It lives in one engine
 * thread and owns its connections. It sends each iteration immediately; the caller decides when to send, and records
 * and counts the results.
 *
 * The hot path creates no closures, promises, timers or strings per request: the lane reuses one object per exchange.
 * All times are `performance.now()` of the thread, ms with fractions.
 */
export interface Lane {
  /**
   * Sends one iteration on an idle connection, or queues it until one is free (and opens connections within the
   * limits). Returns false if the limit of waiting and in-flight iterations is reached; the caller then counts it as
   * dropped.
   * @param dueAt due time.
   * @param n number of the iteration (1, 2, …), for requests that differ between iterations.
   * @param spentMs shortens the timeout of this iteration, or lengthens it if negative.
   */
  send(dueAt: number, n?: number, spentMs?: number): boolean
  /** Opens connections before the start, best effort; resolves when they are open or have failed. */
  warm(connections: number): Promise<void>
  /** Called every 20–50 ms with the current time: handles timeouts and opens further connections. */
  tick(now: number): void
  /** Ends everything in flight (reported as `cancelled`) and waiting (reported as `dropped`). */
  cancel(now: number): void
  /**
   * Called again and again before {@link cancel}, to let iterations end with their `cleanup` steps. Returns whether to wait for
   * that. @param sinceMs how long ago their time was over.
   */
  windDown?(now: number, sinceMs: number): boolean
  /** Closes idle connections; nothing may be sent afterwards. */
  close(): void
  /** Iterations that were sent and have not ended. */
  readonly inFlight: number
  /** Iterations waiting for a connection. */
  readonly queued: number
  /** Open connections. */
  readonly connections: number
  /** Streams that stay open for their `Holder`. */
  readonly held?: number
  /** Number of virtual users that are pausing between iterations; undefined means none. */
  readonly pausing?: number
  /** While all users pause and nothing is in flight: until when ticks may be rare, such as the end of a pause. */
  readonly idleUntil?: number | undefined
  /** Number of virtual users whose `once: leave` steps have not ended; undefined without such steps. */
  readonly leaving?: number | undefined
  /** Lets all users leave, after the last iteration. @param isOverdue gives up on those that are not done. */
  dismiss?(now: number, isOverdue: boolean): void
  /** Closed model: stops the users beyond `wanted`. Returns how many stopped users are still in an iteration. */
  keepUsers?(wanted: number, now: number): number
  /** Tells the lane when its load begins, on the thread's clock. */
  setLoadStart?(at: number): void
  /** With a rate: a dropped iteration uses up no number. */
  readonly numbersOnlyStarted?: boolean
}

/** Receives the results of a lane. Each engine thread has one, the recorder. */
export interface LaneSink {
  /**
   * Called once per response when its status is known. Returns whether to collect head and body (≤
   * `maxBodyBytes`) for {@link done}; otherwise they are only counted. `n` is the number given to Lane.send, here and
   * below.
   */
  wantsContent(status: number, n: number): boolean
  /** Called after {@link wantsContent} returned true. Returns false to collect only the head. */
  wantsBody?(n: number): boolean
  /** An iteration is sent: service time counts from this moment. */
  sent(dueAt: number, sentAt: number, bytes: number, n: number): void
  /**
   * An iteration sends a further request, because it follows a redirect. This counts as a request, not as an iteration.
   */
  redirected?(bytes: number, server: string): void
  /** The redirects of an iteration have led from a server to this URL. */
  redirectsEnded?(dueAt: number, from: string, url: string, n: number): void
  /**
   * A request is sent again on another connection, because the server closed the first one without a response or said
   * that it had not processed the request. With `challenge`, it is sent again to answer that.
   */
  resent?(dueAt: number, bytes: number, n: number, challenge?: AnsweredChallenge): void
  /** A WebSocket message would have counted as the reply to a request that already has one. */
  extraReply?(dueAt: number): void
  /** Returns the object that an HTTP lane fills in just before {@link done} or {@link failed}. */
  detailsOf?(n: number): ExchangeDetails | undefined
  /**
   * A response is complete.
   * @param headAt when the head was complete.
   * @param now when the last byte was read.
   * @param head the raw head. Like `body`, it is null unless {@link wantsContent} returned true, and is valid only
   * during the call.
   * @param grpc result of a gRPC call. If set, `head` ends with the trailers, and `body` is the last message as JSON.
   */
  done(
    dueAt: number,
    sentAt: number,
    headAt: number,
    now: number,
    status: number,
    bytesReceived: number,
    head: Buffer | null,
    body: Buffer | null,
    n: number,
    grpc?: GrpcOutcome | null,
  ): void
  /** Called when a request for a stream is sent. Returns what counts its pieces and their times. */
  streamCounters?(dueAt: number, n: number): readonly StreamCounter[]
  /** When the request was sent whose redirects have led to this one; 0 if it is the first. */
  firstSentAt?(n: number): number
  /** Called when a request with `hold` is sent. Without a holder, its connection is closed after the response. */
  holderFor?(n: number): Holder | undefined
  /** The iteration failed. `sentAt` is 0 when it was never sent (no connection); it still counts as started. */
  failed(
    dueAt: number,
    sentAt: number,
    now: number,
    kind: ErrorKind,
    message: Text,
    bytesReceived: number,
    n: number,
  ): void
  /** Cancelled in flight at the end of the grace period. */
  cancelled(dueAt: number, sentAt: number, n: number): void
  /** Still waiting when the run ended; never sent. */
  dropped(dueAt: number, n: number): void
  /**
   * A connection was opened; durations in ms, NaN for phases that did not occur.
   * @param address of the server, if the lane knows it.
   */
  connected(dnsMs: number, connectMs: number, tlsMs: number, address?: string): void
  /**
   * Called once after each `done` or `failed`, when the iteration's connection is free again. Never called after
   * `cancelled` or `dropped`. The closed model uses it to start the next iteration, and the open model to start the
   * arrivals that are due.
   */
  idle(now: number): void
}

/** Whether this machine may send load to a host. @param host a name or an address, in lower case. */
export type MayReach = (host: string, resolve: Resolve) => Promise<boolean>

export interface LaneOptions {
  /** Called after each TLS handshake with the target. */
  secured?: (socket: TLSSocket) => void
  /** Limit of open connections. May be changed while the lane runs; connections already open above it stay open. */
  maxConnections: number
  /** Limit of waiting and in-flight iterations. May be changed, too. */
  maxInFlight: number
  timeoutMs: number
  /** Timeouts are noticed late by at most 1 % of this time; by default `timeoutMs`. For requests with own timeouts. */
  watchMs?: number
  keepAlive: boolean
  /**
   * Returns the connections of the virtual user that sends iteration `n`. A connection then carries only the requests of
   * its user, unless `maxConnections` is too low for all users. By default all iterations share the connections.
   */
  connectionsOf?: ((n: number) => UserConnections) | undefined
  /** Adds the certificate of the user of iteration `n`, for a lane that all users share. Throws LaneFailure. */
  certifiedFor?: ((tls: TlsSettings, n: number) => TlsSettings) | undefined
  /** The task's settings, for all that has no option here. A lane reads what it needs once, when it is created. */
  transport?: Partial<Omit<TransportSpec, 'timeout' | 'keepAlive'>>
  /** HTTP/2 and gRPC: limit of concurrent requests on a connection. */
  maxStreams?: number
  /** Limit of a collected body, bytes; the rest is only counted. */
  maxBodyBytes: number
  /**
   * Called before a waiting iteration is sent. Returns false when sending is no longer allowed; then everything that
   * waits is `dropped`. By default sending is allowed.
   */
  maySend?: (now: number) => boolean
  /** For the lanes of steps, scripts and redirects: the turns that `--max-rate` gives to their requests. */
  turns?: RequestTurns | undefined
  /** The sink executes code between a response and the next request, so the time of that response is out of date. */
  executesCode?: boolean
  /** Adds `traceparent` to HTTP requests and gRPC calls. */
  tracer?: Tracer | undefined
  /** Is told which protocols the run uses. */
  noteLane?: ((lane: LaneName) => void) | undefined
  /**
   * For targets that became known during the run: called before the first connection is opened, and again whenever the
   * name is looked up. By default every host is allowed.
   */
  mayReach?: MayReach
  /** Takes the place of `mayReach` for a name that was admitted before the run, because its addresses can change. */
  mayStillReach?: MayReach
  /** Returns the failure for a host that is not allowed. By default it says that a redirect leads there. */
  forbidden?: (host: string) => LaneFailure
  /** Limit of connections opened per turn of the event loop, so that a stall does not cause a burst of connects. */
  connectsPerTurn: number
}

/** How long a run waits for its first connections, ms. A target that accepts none must not delay the start. */
export const WARM_LIMIT_MS = 1000
