import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { CompiledRequest, RequestSource } from '../common/compiled-request.ts'
import { renewalAt } from '../common/connector.ts'
import type { Dial } from '../common/dial.ts'
import { LaneFailure } from '../common/failure.ts'
import type { Failure } from '../common/failure.ts'
import { NOT_RESENT } from '../common/iteration-queue.ts'
import type { LaneOptions, LaneSink, Lane } from '../common/lane.ts'
import { PooledLane } from '../common/pooled-lane.ts'
import type { Address } from '../common/resolver.ts'
import type { ResponseReader } from '../common/response-reader.ts'
import { TimeoutWheel } from '../common/timeout-wheel.ts'
import { Http2Connection } from './http2-connection.ts'
import type { Http2Owner, Http2Traits, ActiveStream } from './http2-connection.ts'
import { Http2RequestEncoder, Http2Stream } from './http2-stream.ts'
import type { Http2Request } from './http2-stream.ts'
import { AddressSpread } from './address-spread.ts'
import type { LaneUser } from '../common/user-connections.ts'
import { streamReaders } from '../streams/decoding-reader.ts'
import { STREAMS_PER_CONNECTION } from '../../../../shared/task/running/connection-scope.ts'

/**
 * The raw HTTP/2 lane: over TLS with ALPN, or unencrypted with prior knowledge. Many requests share a connection;
 * `maxConnections` limits the concurrent iterations, as in the other lanes. Throws AppError `bad-input` for an unusable
 * certificate.
 */
export function createHttp2Lane(
  request: CompiledRequest,
  options: LaneOptions,
  sink: LaneSink,
  { firstStream = 1, newReader = streamReaders(request, sink) }: Http2LaneParts = {},
): Lane {
  return new Http2Lane(request, options, sink, firstStream, newReader)
}

export interface Http2LaneParts {
  /** Id of the first stream of a connection, see {@link Http2Traits}. */
  firstStream?: number
  /** Creates a reader that inspects responses as they arrive; null if none is needed. */
  newReader?: NewReader | null
}

type NewReader = () => ResponseReader

type User = LaneUser<Http2Connection>

const NOT_PROCESSED: Failure = { kind: 'reset', message: msg('http2Failure.reset', { code: 'REFUSED_STREAM' }) }

class Http2Lane extends PooledLane<Http2Connection> implements Http2Owner {
  held = 0
  private readonly target: CompiledRequest
  private readonly request: Http2Request
  private readonly encoder = new Http2RequestEncoder()
  /** Iterations whose request could not be built. */
  private readonly unsendable: { dueAt: number; n: number; failure: Failure }[] = []
  private readonly source: RequestSource | null
  private readonly newReader: NewReader | null
  private readonly traits: Http2Traits
  private readonly maxStreams: number
  /** Null if each user or request has a connection of its own, which spreads the load by itself. */
  private readonly spread: AddressSpread | null
  private readonly wheel: TimeoutWheel<ActiveStream>
  /** Finished streams for reuse. They stay in the timeout wheel, with no deadline. */
  private readonly spareStreams: ActiveStream[] = []
  /** Streams that a server returned unprocessed; they are sent before all others. */
  private readonly returnedStreams = new Set<ActiveStream>()
  private readonly expireConnection = (connection: Http2Connection): void => this.connectionExpired(connection)
  private readonly expireStream = (stream: ActiveStream): void => this.streamExpired(stream)

  constructor(
    request: CompiledRequest,
    options: LaneOptions,
    sink: LaneSink,
    firstStream: number,
    newReader: NewReader | null,
  ) {
    super({ ...request, alpn: ['h2'] }, options, sink)
    this.request = this.encoder.encode(request)
    this.target = request
    this.source = request.source ?? null
    this.newReader = newReader
    this.traits = { firstStream }
    this.wheel = new TimeoutWheel(options.watchMs ?? options.timeoutMs, performance.now())
    this.maxStreams = options.keepAlive ? (options.maxStreams ?? STREAMS_PER_CONNECTION) : 1
    this.queue.perConnection = this.maxStreams
    const isShared = this.userOf === null && this.maxStreams > 1
    this.spread = isShared ? new AddressSpread(this.pool, this.queue.connector, options) : null
  }

  get stranded(): number {
    return this.returnedStreams.size
  }

  get strandedUsers(): number {
    const { userOf, returnedStreams } = this
    if (userOf === null || returnedStreams.size === 0) return returnedStreams.size
    return new Set(this.strandedIterations().map(userOf)).size
  }

  tick(now: number): void {
    this.pool.sweep(now, this.expireConnection)
    this.wheel.sweep(now, this.expireStream)
    if (this.maxAgeMs !== Infinity) this.renew(now)
    this.queue.tick(now)
  }

  cancel(): void {
    for (const { dueAt, n } of this.unsendable.splice(0)) {
      this.inFlight--
      this.sink.cancelled(dueAt, 0, n)
    }
    const inFlight = this.wheel.items().filter(({ deadline }) => deadline !== Infinity)
    const abandoned = new Set(inFlight.map(({ connection }) => connection))
    for (const stream of inFlight) this.cancelStream(stream)
    for (const connection of this.pool.all()) {
      if (connection.phase === 'connecting') this.abandon(connection)
      else if (abandoned.has(connection)) this.pool.discard(connection)
    }
    this.queue.dropAll()
  }

  close(): void {
    this.closed = true
    this.queue.close()
    for (const connection of this.pool.all()) {
      if (connection.phase === 'connecting') this.abandon(connection)
      else if (connection.active === 0) this.pool.discard(connection)
      else this.closing(connection)
    }
    this.queue.dropAll()
  }

  disconnect({ connections }: User): void {
    for (const connection of connections) {
      this.closing(connection)
      if (connection.active === 0) this.retire(connection, performance.now())
    }
    this.queue.mayOpen()
  }

  opened(connection: Http2Connection, connectMs: number, tlsMs: number): void {
    connection.phase = 'busy'
    connection.deadline = Infinity
    connection.renewAt = renewalAt(this.maxAgeMs, performance.now())
    this.admit(connection)
    this.queue.opened(connection.address, connectMs, tlsMs)
    this.spread?.opened()
    this.changed(connection)
    if (connection.active === 0) connection.wasIdle = true
    this.queue.checkWarm()
  }

  responded(connection: Http2Connection, stream: ActiveStream, now: number): void {
    const { collector, dueAt, sentAt, headAt, status, received, reader, n } = stream
    this.inFlight--
    this.describe(stream)
    if (reader !== null) this.read(stream, reader, now)
    else if (collector === null) this.sink.done(dueAt, sentAt, headAt, now, status, received, null, null, n)
    else this.sink.done(dueAt, sentAt, headAt, now, status, received, collector.head, collector.body, n)
    this.recycle(stream)
    this.readAt = now
    if (!this.options.keepAlive) this.closing(connection)
    this.freed(connection, now)
    this.sink.idle(now)
    this.readAt = 0
  }

  hold(connection: Http2Connection, stream: ActiveStream, now: number): void {
    const reader = stream.reader!
    const holder = (stream.holder = reader.holder!)
    stream.deadline = Infinity
    this.inFlight--
    this.held++
    this.describe(stream)
    holder.opened({ close: () => this.closeHeld(connection, stream) })
    this.read(stream, reader, now)
    this.collectors.reclaim(stream)
    this.serve()
    this.sink.idle(now)
  }

  private closeHeld(connection: Http2Connection, stream: ActiveStream): void {
    if (connection.carries(stream) && connection.phase !== 'closed') connection.abort(stream)
    this.endHeld(connection, stream, performance.now())
  }

  /** The stream is not reused, because its reader may be in the middle of a frame. */
  private endHeld(connection: Http2Connection, stream: ActiveStream, now: number): void {
    stream.recycle()
    stream.isDiscarded = true
    this.held--
    this.wheel.remove(stream)
    if (!this.options.keepAlive) this.closing(connection)
    this.freed(connection, now)
  }

  /** Reports a response that was inspected by a reader. Converting its content for checks may fail. */
  private read(
    { collector, dueAt, sentAt, headAt, status, received, n }: ActiveStream,
    reader: ResponseReader,
    now: number,
  ): void {
    const firstAt = reader.firstAt === 0 ? headAt : reader.firstAt
    if (collector === null)
      return this.sink.done(dueAt, sentAt, firstAt, now, status, received, null, null, n, reader.outcome)
    try {
      const body = reader.shown()?.subarray(0, this.options.maxBodyBytes) ?? collector.body
      this.sink.done(dueAt, sentAt, firstAt, now, status, received, collector.head, body, n, reader.outcome)
    } catch (error) {
      if (!(error instanceof LaneFailure)) throw error
      const { kind, message } = error.failure
      this.sink.failed(dueAt, sentAt, now, kind, message, received, n)
    }
  }

  failed(connection: Http2Connection, stream: ActiveStream, now: number, failure: Failure): void {
    if (stream.isDiscarded) return
    const { dueAt, sentAt, received, n, holder } = stream
    if (holder !== null) {
      this.endHeld(connection, stream, now)
      return holder.lost(failure)
    }
    if (failure.kind === 'reset' && stream.reader?.isOverdue?.(now) === true)
      return this.timedOut(connection, stream, now, failure)
    this.inFlight--
    this.describe(stream)
    this.recycle(stream)
    this.sink.failed(dueAt, sentAt, now, failure.kind, failure.message, received, n)
    if (!this.options.keepAlive) this.closing(connection)
    this.freed(connection, now)
    this.sink.idle(now)
  }

  returned(stream: ActiveStream): void {
    if (stream.isDiscarded) return
    if (stream.holder !== null) return this.failed(stream.connection!, stream, performance.now(), NOT_PROCESSED)
    stream.returned++
    stream.connection = null
    this.collectors.reclaim(stream)
    this.returnedStreams.add(stream)
  }

  changed(connection: Http2Connection): void {
    // `maxConnections` limits iterations: where a server allows few streams per connection, more connections are
    // opened.
    if (connection.limit > 0) this.queue.perConnection = Math.min(this.maxStreams, connection.limit)
    this.freed(connection, performance.now())
  }

  closing(connection: Http2Connection): void {
    if (connection.phase === 'idle' || connection.phase === 'busy') this.pool.withdraw(connection)
  }

  lost(connection: Http2Connection): void {
    this.pool.discard(connection)
    this.queue.mayOpen()
    // Deferred, because a server that closes one connection usually closes the others, too; those events are read
    // first.
    if (this.returnedStreams.size > 0) setImmediate(() => this.serve())
  }

  failStranded(failure: Failure, now: number): void {
    const [stream] = this.returnedStreams
    if (stream !== undefined) this.failReturned(stream, now, failure)
  }

  protected newConnection(dial: Dial, address: Address, deadline: number): Http2Connection {
    return new Http2Connection(this, dial, address, this.traits, deadline)
  }

  protected strandedIterations(): number[] {
    return [...this.returnedStreams].map(({ n }) => n)
  }

  protected nextConnection(user: User | null): Http2Connection | null {
    return this.inFlight < this.options.maxConnections ? this.connectionWithRoom(user) : null
  }

  /** Takes a connection that can carry another stream. Checks each, because the server may have lowered its limit. */
  private connectionWithRoom(user: User | null): Http2Connection | null {
    for (;;) {
      const connection = user === null ? (this.spread ?? this.pool).acquire() : this.acquireFor(user)
      if (connection === null || this.hasRoom(connection)) return connection
      connection.phase = 'busy'
    }
  }

  private hasRoom(connection: Http2Connection): boolean {
    return connection.active < Math.min(this.queue.perConnection, connection.limit)
  }

  protected start(connection: Http2Connection, dueAt: number, n: number, since: number, now: number): void {
    const request = this.requestOf(n, dueAt)
    if (request === null) return this.offer(connection)
    const stream = this.spareStreams.pop() ?? this.newStream(now)
    stream.begin(dueAt, n, now, since + this.options.timeoutMs, request)
    if (since !== now) this.wheel.reschedule(stream, now)
    this.inFlight++
    connection.begin(stream)
    this.offer(connection)
    this.spread?.check(now)
    this.sink.sent(dueAt, now, stream.request.totalBytes, n)
    if (stream.reader?.opensWhenSent === true) this.holdSoon(connection, stream)
  }

  /** Not at once, because the caller would be asked for the next step from within `send`. */
  private holdSoon(connection: Http2Connection, stream: ActiveStream): void {
    const { id } = stream
    setImmediate(() => {
      if (stream.id !== id || stream.connection !== connection || stream.holder !== null) return
      const now = (stream.headAt = performance.now())
      if (stream.reader!.holder !== null) return this.hold(connection, stream, now)
      connection.abort(stream)
      this.responded(connection, stream, now)
    })
  }

  /** Returns null when no request can be built from the values of this iteration, which then fails. */
  private requestOf(n: number, dueAt: number): Http2Request | null {
    const { tracer } = this.options
    if (this.source === null && tracer === undefined) return this.request
    try {
      const own = this.source?.requestFor(n) ?? this.target
      return this.encoder.encode(tracer === undefined ? own : { ...own, headers: tracer.addToHeaders(own.headers) })
    } catch (error) {
      if (!(error instanceof LaneFailure)) throw error
      this.failLater(dueAt, n, error.failure)
      return null
    }
  }

  /**
   * Reports the failure in a later turn. Otherwise the caller would be asked for the next iteration from within `send`.
   */
  private failLater(dueAt: number, n: number, failure: Failure): void {
    this.inFlight++
    if (this.unsendable.push({ dueAt, n, failure }) === 1) setImmediate(() => this.reportUnsendable())
  }

  private reportUnsendable(): void {
    const now = performance.now()
    for (const { dueAt, n, failure } of this.unsendable.splice(0)) {
      this.inFlight--
      this.sink.failed(dueAt, 0, now, failure.kind, failure.message, 0, n)
      this.sink.idle(now)
    }
    this.serve()
  }

  private restart(connection: Http2Connection, stream: ActiveStream): void {
    this.returnedStreams.delete(stream)
    connection.begin(stream)
    this.offer(connection)
    this.sink.resent?.(stream.dueAt, stream.request.totalBytes, stream.n)
    if (stream.reader?.opensWhenSent === true) this.holdSoon(connection, stream)
  }

  private newStream(now: number): ActiveStream {
    const stream: ActiveStream = new Http2Stream(this.request, this.newReader?.() ?? null)
    this.wheel.add(stream, now)
    return stream
  }

  private describe({ n, request, serverTiming, reader }: ActiveStream): void {
    this.sink.detailsOf?.(n)?.set(this.target, request.from, serverTiming, reader)
  }

  private recycle(stream: ActiveStream): void {
    this.collectors.reclaim(stream)
    stream.recycle()
    this.spareStreams.push(stream)
  }

  /** Called when a stream has ended or the limits have changed. */
  private freed(connection: Http2Connection, now: number): void {
    if (connection.phase === 'busy') this.offer(connection)
    else if (connection.phase === 'draining' && connection.active === 0) this.retire(connection, now)
    if (this.returnedStreams.size === 0) this.serveUser(connection.user as User | null)
    this.serve()
  }

  /** Puts a connection back into the pool if it accepts another stream. */
  private offer(connection: Http2Connection): void {
    connection.phase = 'busy'
    if (!connection.hasIds) this.closing(connection)
    else if (this.hasRoom(connection)) {
      connection.phase = 'idle'
      if (this.userOf !== null && connection.user === null) this.pool.keepUnused(connection)
      else this.pool.release(connection)
    }
  }

  private serve(): void {
    if (this.returnedStreams.size > 0) this.serveReturned()
    while (this.queue.size > 0) {
      const user = this.userOf?.(this.queue.n) ?? null
      const connection = this.nextConnection(user)
      if (connection === null) break
      this.serveNext(connection)
      this.serveUser(user)
    }
    this.queue.mayOpen()
  }

  /** Sends the waiting requests of a user, even if those of other users have waited longer for their connections. */
  private serveUser(user: User | null): void {
    // At the limit, users share connections, so they are served in order.
    if (user === null || this.queue.size === 0 || this.queue.isOverLimit) return
    while (this.queue.isWaiting(user)) {
      const connection = this.nextConnection(user)
      if (connection === null) return
      this.queue.promote(user)
      this.serveNext(connection)
    }
  }

  private serveReturned(): void {
    const maySend = this.options.maySend?.(performance.now()) !== false
    for (const stream of this.returnedStreams) {
      const connection = maySend ? this.connectionWithRoom(this.userOf?.(stream.n) ?? null) : null
      if (connection !== null) this.restart(connection, stream)
      else if (!maySend) this.cancelStream(stream)
    }
  }

  private serveNext(connection: Http2Connection): void {
    const now = this.clock()
    if (!this.queue.mayServe(now)) return this.offer(connection)
    const { dueAt, since, n } = this.queue
    this.queue.served()
    this.start(connection, dueAt, n, since, now)
  }

  /** Retires connections that are too old. Their streams may finish. */
  private renew(now: number): void {
    for (const connection of this.pool.all()) {
      if (connection.renewAt > now || (connection.phase !== 'idle' && connection.phase !== 'busy')) continue
      this.closing(connection)
      if (connection.active === 0) this.retire(connection, now)
    }
  }

  private retire(connection: Http2Connection, now: number): void {
    this.pool.retire(connection, now)
    if (this.closed) this.pool.discard(connection)
  }

  private connectionExpired(connection: Http2Connection): void {
    const connecting = connection.phase === 'connecting'
    this.pool.discard(connection)
    if (connecting) this.queue.notOpenedInTime(connection.address)
  }

  private streamExpired(stream: ActiveStream): void {
    const now = performance.now()
    const { connection } = stream
    stream.deadline = Infinity
    this.wheel.add(stream, now)
    if (connection === null) return this.failReturned(stream, now, NOT_RESENT)
    const hasResponse = stream.headAt !== 0
    connection.abort(stream)
    // If the connection is completely silent, no new streams are sent on it. Those in flight may still wait.
    if (!connection.alive(stream.sentAt)) this.closing(connection)
    const { response, wholeResponse } = this.queue.timeouts
    this.timedOut(connection, stream, now, hasResponse ? wholeResponse : response)
  }

  private timedOut(connection: Http2Connection, stream: ActiveStream, now: number, timeout: Failure): void {
    const failure = stream.reader === null ? timeout : stream.reader.expire(timeout)
    if (failure !== null) return this.failed(connection, stream, now, failure)
    stream.headAt ||= now
    this.responded(connection, stream, now)
  }

  /** Fails a stream that was returned by the server and found no other connection. */
  private failReturned(stream: ActiveStream, now: number, { kind, message }: Failure): void {
    this.returnedStreams.delete(stream)
    this.inFlight--
    const { dueAt, sentAt, n } = stream
    this.describe(stream)
    this.recycle(stream)
    this.sink.failed(dueAt, sentAt, now, kind, message, 0, n)
    this.sink.idle(now)
  }

  private cancelStream(stream: ActiveStream): void {
    this.returnedStreams.delete(stream)
    this.inFlight--
    const { dueAt, sentAt, n } = stream
    this.recycle(stream)
    this.sink.cancelled(dueAt, sentAt, n)
  }
}
