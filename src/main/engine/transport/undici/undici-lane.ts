import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { IncomingHttpHeaders } from 'node:http'
import type { Dispatcher } from 'undici'
import { isRepeatable } from '../common/compiled-request.ts'
import type { CompiledRequest } from '../common/compiled-request.ts'
import { RENEWED_NAME_MS } from '../common/connector.ts'
import { LaneFailure, isClosing, timeoutsOf } from '../common/failure.ts'
import type { Failure, Timeouts } from '../common/failure.ts'
import type { LaneOptions, LaneSink, Lane } from '../common/lane.ts'
import { ResponseCollector } from '../common/response-collector.ts'
import { failureOf } from './undici-connection.ts'
import type { UndiciConnection } from './undici-connection.ts'
import { UndiciPool } from './undici-pool.ts'
import type { Waiting } from './undici-pool.ts'
import { cachedLookup } from './undici-socket.ts'

/**
 * The lane for proxies, which the raw lanes do not support, and for redirects to other servers, because it checks each
 * host before it connects. It allocates memory per request and costs two to three times as much; otherwise it behaves the same.
 * Throws AppError `bad-input` for an unusable certificate.
 */
export function createUndiciLane(request: CompiledRequest, options: LaneOptions, sink: LaneSink): Lane {
  return new UndiciLane(request, options, sink)
}

class UndiciLane implements Lane, ExchangeHost {
  readonly options: LaneOptions
  readonly sink: LaneSink
  readonly pool: UndiciPool
  readonly timeouts: Timeouts
  readonly #request: CompiledRequest
  /** The highest `spentMs` so far. An exchange can time out this much sooner than one that began before it. */
  #mostSpentMs = 0
  /** In the order in which they began. */
  readonly #exchanges = new Set<UndiciExchange>()
  #isClosed = false

  constructor(request: CompiledRequest, options: LaneOptions, sink: LaneSink) {
    this.#request = request
    this.options = options
    this.sink = sink
    this.timeouts = timeoutsOf(options.timeoutMs)
    const { connectionAgeMs, mayReach } = options
    const lookup = connectionAgeMs === undefined ? cachedLookup() : cachedLookup(RENEWED_NAME_MS)
    this.pool = new UndiciPool(
      { origin: request, lookup, ...(mayReach === undefined ? {} : { mayReach }) },
      options,
      ({ dnsMs, connectMs, tlsMs }) => sink.connected(dnsMs, connectMs, tlsMs),
    )
  }

  get inFlight(): number {
    return this.#exchanges.size - this.queued
  }

  get queued(): number {
    let queued = 0
    for (const exchange of this.#exchanges) if (exchange.sentAt === 0) queued += 1
    return queued
  }

  get connections(): number {
    return this.pool.connections
  }

  send(dueAt: number, n = 0, spentMs = 0): boolean {
    if (this.#isClosed || this.#exchanges.size >= this.options.maxInFlight) return false
    const exchange = new UndiciExchange(
      this,
      this.#request.source?.requestFor(n) ?? this.#request,
      dueAt,
      n,
      performance.now() + this.options.timeoutMs - spentMs,
    )
    this.#mostSpentMs = Math.max(this.#mostSpentMs, spentMs)
    this.#exchanges.add(exchange)
    exchange.start()
    return true
  }

  warm(connections: number): Promise<void> {
    return this.pool.warm(connections)
  }

  tick(now: number): void {
    this.#expire(now)
    this.pool.tick()
  }

  cancel(_now: number): void {
    this.pool.clear()
    for (const exchange of this.#exchanges) exchange.cancel()
  }

  close(): void {
    this.#isClosed = true
    for (const exchange of this.#exchanges) if (exchange.sentAt === 0) exchange.cancel()
    this.pool.close()
  }

  over(exchange: UndiciExchange): void {
    this.#exchanges.delete(exchange)
  }

  #expire(now: number): void {
    for (const exchange of this.#exchanges) {
      if (exchange.deadline <= now) exchange.expire(now)
      else if (exchange.deadline - this.#mostSpentMs > now) return
    }
  }
}

/** What an exchange needs of its lane. */
interface ExchangeHost {
  readonly options: LaneOptions
  readonly sink: LaneSink
  readonly pool: UndiciPool
  readonly timeouts: Timeouts
  /** The exchange was reported, and its connection is free again. */
  over(exchange: UndiciExchange): void
}

type Controller = Dispatcher.DispatchController

/** One request sent through undici; it is reported to the sink exactly once. */
class UndiciExchange implements Dispatcher.DispatchHandler, Waiting {
  readonly dueAt: number
  readonly #n: number
  /** When it must be complete, `performance.now()` ms. */
  readonly deadline: number
  /** 0 until it is sent. */
  sentAt = 0
  isOver = false
  #isResent = false
  readonly #host: ExchangeHost
  readonly #request: CompiledRequest
  readonly #pool: UndiciPool
  #connection: UndiciConnection | null = null
  #controller: Controller | null = null
  #status = 0
  #headAt = 0
  #endedAt = 0
  #bytesReceived = 0
  #collector: ResponseCollector | null = null

  constructor(host: ExchangeHost, request: CompiledRequest, dueAt: number, n: number, deadline: number) {
    this.#host = host
    this.#request = request
    this.dueAt = dueAt
    this.#n = n
    this.deadline = deadline
    this.#pool = host.pool
  }

  start(): void {
    this.#pool.assign(this)
  }

  begin(connection: UndiciConnection): void {
    this.#connection = connection
    connection.dispatch(this.#request, this.#host.options.keepAlive, this)
  }

  unreachable(error: Error): void {
    this.#fail(error, performance.now())
  }

  /** The deadline has passed. */
  expire(now: number): void {
    const waited = this.#connection === null
    this.#report(this.#lateness(), now)
    if (waited) this.#pool.abortStalled()
  }

  cancel(): void {
    if (this.sentAt === 0) this.#host.sink.dropped(this.dueAt, this.#n)
    else this.#host.sink.cancelled(this.dueAt, this.sentAt, this.#n)
    this.#finish()
  }

  onRequestStart(controller: Controller): void {
    this.#controller = controller
    if (this.isOver) return controller.abort(new LaneFailure('aborted', msg('failure.cancelled')))
    this.#connection?.started()
    const bytes = this.#request.wire.length
    if (this.sentAt > 0) return this.#host.sink.resent?.(this.dueAt, bytes, this.#n)
    this.sentAt = performance.now()
    this.#host.sink.sent(this.dueAt, this.sentAt, bytes, this.#n)
  }

  onResponseStart(controller: Controller, status: number, _headers: IncomingHttpHeaders, statusText?: string): void {
    // 102 and 103 are interim responses; the final one is still to come.
    if (this.isOver || status < 200) return
    this.#headAt = performance.now()
    this.#status = status
    const head = headOf(controller, status, statusText ?? '', this.#request.http2)
    this.#bytesReceived += head.length + 2
    if (!this.#host.sink.wantsContent(status, this.#n)) return
    this.#collector = new ResponseCollector(this.#host.options.maxBodyBytes, this.#host.options.maxHeadBytes)
    this.#collector.wantsBody = this.#host.sink.wantsBody?.(this.#n) ?? true
    this.#collector.addHeadLines(head, 0, head.length)
  }

  onResponseData(_: Controller, chunk: Buffer): void {
    if (this.isOver) return
    this.#bytesReceived += chunk.length
    this.#collector?.addBody(chunk, 0, chunk.length)
  }

  onResponseEnd(): void {
    if (this.isOver) return
    this.#endedAt = performance.now()
    this.#controller = null
    this.#done(this.#collector)
  }

  onResponseError(_: Controller, error: Error): void {
    this.#controller = null
    if (this.isOver) return
    if (this.#mayResend(error)) this.#resend()
    else this.#fail(error, performance.now())
  }

  /** With HTTP/2 undici itself resends the requests that a server has not processed. */
  #mayResend(error: Error): boolean {
    const connection = this.#connection
    if (this.#isResent || this.#headAt > 0 || connection?.wasIdle !== true || this.#request.http2) return false
    return isClosing(failureOf(error, false, connection.hasEnded)) && isRepeatable(this.#request)
  }

  #resend(): void {
    this.#isResent = true
    this.#connection?.destroy()
    this.#release()
    this.#pool.assignNew(this)
  }

  #done(collector: ResponseCollector | null): void {
    this.#host.sink.done(
      this.dueAt,
      this.sentAt,
      this.#headAt,
      this.#endedAt,
      this.#status,
      this.#bytesReceived,
      collector?.head ?? null,
      collector?.body ?? null,
      this.#n,
    )
    this.#finish()
    this.#host.sink.idle(this.#endedAt)
  }

  #fail(error: Error, now: number): void {
    this.#report(failureOf(error, this.#connection === null, this.#connection?.hasEnded ?? false), now)
  }

  #report({ kind, message }: Failure, now: number): void {
    this.#host.sink.failed(this.dueAt, this.sentAt, now, kind, message, this.#bytesReceived, this.#n)
    this.#finish()
    this.#host.sink.idle(now)
  }

  #finish(): void {
    this.isOver = true
    this.#controller?.abort(new LaneFailure('aborted', msg('failure.cancelled')))
    this.#release()
    this.#host.over(this)
  }

  /** Returns what the exchange was waiting for when it timed out. */
  #lateness(): Failure {
    const { connection, freeConnection, response, wholeResponse } = this.#host.timeouts
    if (this.#connection === null) return this.#pool.connections === 0 ? connection : freeConnection
    return this.#headAt === 0 ? response : wholeResponse
  }

  #release(): void {
    const connection = this.#connection
    this.#connection = null
    if (connection !== null) this.#pool.release(connection)
  }
}

/** The head as HTTP/1.1 text, without the final empty line; undici provides only its parts. */
function headOf(controller: Controller, status: number, statusText: string, http2: boolean): Buffer {
  const lines = fieldsOf(controller.rawHeaders ?? []).map(([name, value]) => `${name}: ${value}\r\n`)
  const first = http2 ? `HTTP/2 ${status}` : `HTTP/1.1 ${status} ${statusText}`
  return Buffer.from(`${first}\r\n${lines.join('')}`, 'latin1')
}

function fieldsOf(raw: NonNullable<Controller['rawHeaders']>): [name: string, value: string][] {
  if (!Array.isArray(raw))
    return Object.entries(raw).flatMap(([name, value]) =>
      name.startsWith(':') ? [] : [value].flat().map((one): [string, string] => [name, String(one)]),
    )
  const texts = raw.map((part) => (typeof part === 'string' ? part : part.toString('latin1')))
  return texts.flatMap((name, index): [string, string][] => (index % 2 === 0 ? [[name, texts[index + 1] ?? '']] : []))
}
