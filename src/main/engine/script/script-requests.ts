import { msg } from '../../../shared/messages/en/engine.ts'
import type { Text } from '../../../shared/messages/message.ts'
import type { ErrorKind } from '../../../shared/errors.ts'
import type { GoodRequest, ScriptReply, ScriptRequest } from '../../script/host.ts'
import type { Exchange as CollectedResponse } from '../measure/checks.ts'
import { ContentDecoder } from '../measure/content-decoder.ts'
import { micros } from '../measure/recorder.ts'
import type { CompiledRequest, Login, RequestSource } from '../transport/common/compiled-request.ts'
import { withTimeout } from '../transport/common/failure.ts'
import type { Failure } from '../transport/common/failure.ts'
import type { AnsweredChallenge } from '../transport/common/answered-challenge.ts'
import { WARM_LIMIT_MS, type Lane, type LaneSink } from '../transport/common/lane.ts'
import { keepBody } from './kept-body.ts'
import { nameOfRequest, shortName } from './request-name.ts'
import { compiledOf, flawOfMethod, textOfHeaders, textOfRequest } from './request-text.ts'
import type { HeaderText } from './request-text.ts'
import { KEPT_CONNECTION, Reply } from './script-reply.ts'
import type { ReplyTimes } from './script-reply.ts'
import { MAX_BODY_BYTES, ScriptTargets } from './script-targets.ts'
import type { KnownUrl, ScriptTarget, ScriptTargetsParts } from './script-targets.ts'
import type { UserConnections } from '../transport/common/user-connections.ts'
import { ExchangeDetails } from '../transport/common/exchange-details.ts'

const NO_CALLBACK = (): void => {}

/** A request of a script until its response is complete. Reused; the lanes know it by its slot. */
export class ScriptExchange<User = unknown> {
  readonly slot: number
  user: User | null = null
  request!: ScriptRequest
  target: ScriptTarget | null = null
  path = ''
  /** Requests with the same name are counted together. */
  name = ''
  headers!: HeaderText
  /** Instants, `performance.now()` ms. `dueAt` is earlier than `askedAt` if the iteration began late. */
  dueAt = 0
  askedAt = 0
  /** `dueAt` without the wait for the first connections. It decides whether the request belongs to the warm-up. */
  plannedAt = 0
  /**
   * Whether the request waits for the first connections to its server. That wait is not part of its response time.
   * Other tasks connect before the run starts, but the servers of a script are not known that early.
   */
  isAmongFirst = false
  /** 0: not sent. */
  sentAt = 0
  headAt = 0
  endedAt = 0
  opening = KEPT_CONNECTION
  /** Bytes of the response. */
  received = 0
  readonly details = new ExchangeDetails()
  /** False for a WebSocket or a gRPC call. */
  isHttp = true
  grpcStatus: number | undefined
  /** Set when it has ended. */
  good: GoodRequest | null = null
  resolve: (reply: ScriptReply) => void = NO_CALLBACK

  constructor(slot: number) {
    this.slot = slot
  }
}

/** Receives what happens to the requests of a script. */
export interface ScriptRequestSink<User> {
  sent(exchange: ScriptExchange<User>, bytes: number): void
  resent(exchange: ScriptExchange<User>, bytes: number): void
  /** There is a response. Head and body are only valid during the call. */
  responded(exchange: ScriptExchange<User>, status: number, head: Buffer | null, body: Buffer | null): void
  /** Precedes {@link responded}, with the body as the script gets it. */
  read?(exchange: ScriptExchange<User>, status: number, head: Buffer | null, body: Buffer | null): void
  /** There is no response. */
  failed(exchange: ScriptExchange<User>, failure: Failure): void
  /** The run ends, or nothing may be sent any more. */
  cancelled(user: User): void
  connected(dnsMs: number, connectMs: number, tlsMs: number): void
}

export type ScriptRequestsParts<User> = Pick<ScriptTargetsParts, 'spec' | 'options' | 'mayReach' | 'perUser'> & {
  sink: ScriptRequestSink<User>
}

/** Sends the requests of all virtual users of a thread, and gives each of them its reply. */
export class ScriptRequests<
  User extends { readonly connections: UserConnections; readonly isCancelled?: boolean },
> implements RequestSource {
  readonly #sink: ScriptRequestSink<User>
  readonly #targets: ScriptTargets
  readonly #exchanges: ScriptExchange<User>[] = []
  readonly #free: ScriptExchange<User>[] = []
  readonly #decoder = new ContentDecoder(MAX_BODY_BYTES, { keepsCharset: true })
  readonly #response: CollectedResponse = { status: 0, head: null, body: null, bytesReceived: 0, responseTimeMs: 0 }
  /** Timings of the connection that has just opened. Its first request is sent synchronously and picks them up. */
  #opened = KEPT_CONNECTION

  constructor({ sink, ...parts }: ScriptRequestsParts<User>) {
    this.#sink = sink
    this.#targets = new ScriptTargets({
      ...parts,
      source: this,
      connectionsOf: (slot) => this.#exchanges[slot]!.user!.connections,
      sinkFor: (target) => this.#laneSink(target),
      opened: (target) => this.#serveWaiting(target),
    })
  }

  get lanes(): readonly Lane[] {
    return this.#targets.lanes
  }

  /** How many requests of some users wait for a connection. */
  countUnsent(matches: (user: User) => boolean): number {
    return this.#exchanges.filter(({ user, sentAt }) => user !== null && sentAt === 0 && matches(user)).length
  }

  close(): void {
    this.#targets.close()
  }

  /**
   * Sends a request. The promise never resolves if the user's iteration is cancelled.
   * @param now when the script asked for the request.
   * @param dueAt when the request was due; before `now` if the iteration began late.
   */
  send(user: User, request: ScriptRequest, now: number, dueAt: number): Promise<ScriptReply> {
    const exchange = this.#free.pop() ?? this.#newExchange()
    exchange.user = user
    exchange.request = request
    exchange.received = 0
    exchange.dueAt = exchange.plannedAt = dueAt
    exchange.askedAt = now
    exchange.sentAt = 0
    exchange.headAt = 0
    exchange.opening = KEPT_CONNECTION
    return new Promise((resolve) => {
      exchange.resolve = resolve
      this.#start(exchange, request)
    })
  }

  textFor(slot: number): string {
    const { request, headers, path, target } = this.#exchanges[slot]!
    return textOfRequest(request, headers, path, target!)
  }

  requestFor(slot: number): CompiledRequest {
    const { request, path, target } = this.#exchanges[slot]!
    return compiledOf(request, path, target!, target!.request!)
  }

  isHead(slot: number): boolean {
    return this.#exchanges[slot]!.request.method === 'HEAD'
  }

  loginFor(slot: number): Login | undefined {
    return this.#exchanges[slot]!.request.login
  }

  payloadFor(): Buffer {
    return Buffer.alloc(0) // Scripts send HTTP requests.
  }

  #newExchange(): ScriptExchange<User> {
    const exchange = new ScriptExchange<User>(this.#exchanges.length)
    this.#exchanges.push(exchange)
    return exchange
  }

  #start(exchange: ScriptExchange<User>, request: ScriptRequest): void {
    const url = this.#targets.read(request.url)
    exchange.target = null
    exchange.path = url?.path ?? request.url
    exchange.name = nameOf(request, url)
    exchange.headers = textOfHeaders(request.headers)
    if (request.flaw !== undefined)
      return this.#fail(exchange, { kind: 'other', message: request.flaw }, exchange.askedAt)
    const flaw =
      url === null
        ? { kind: 'other' as const, message: msg('template.urlInvalid', { url: request.url }) }
        : (exchange.headers.flaw ?? flawOfMethod(request.method))
    if (url === null || flaw !== null) return this.#fail(exchange, flaw!, exchange.askedAt)
    const target = this.#targets.target(url, request.timeoutMs, request.login !== undefined)
    exchange.target = target
    exchange.isAmongFirst = target.lane === null
    if (target.lane !== null) this.#sendOn(target.lane, exchange)
    else if (target.failure !== null) this.#fail(exchange, target.failure, exchange.askedAt)
    else target.waiting.push(exchange.slot)
  }

  #sendOn(lane: Lane, exchange: ScriptExchange<User>): void {
    const { timeoutMs, spentMs = 0 } = exchange.request
    const shorterBy = exchange.target!.timeoutMs - timeoutMs + spentMs
    if (!lane.send(exchange.askedAt, exchange.slot, shorterBy)) this.#cancel(exchange)
  }

  #serveWaiting({ lane, failure, waiting }: ScriptTarget): void {
    for (const slot of waiting.splice(0)) {
      const exchange = this.#exchanges[slot]!
      if (lane !== null) this.#sendOn(lane, exchange)
      else this.#fail(exchange, failure!, performance.now())
    }
  }

  #laneSink(target: ScriptTarget): LaneSink {
    const exchanges = this.#exchanges
    return {
      // The head is always needed for its cookies, even if the script does not read it.
      wantsContent: () => true,
      wantsBody: (slot) => exchanges[slot]!.request.needsBody,
      sent: (_, sentAt, bytes, slot) => this.#sent(exchanges[slot]!, sentAt, bytes),
      resent: (_, bytes, slot, challenge) =>
        challenge === undefined
          ? this.#sink.resent(exchanges[slot]!, bytes)
          : this.#challenged(exchanges[slot]!, challenge, bytes),
      detailsOf: (slot) => exchanges[slot]!.details,
      done: (_, __, headAt, now, status, bytes, head, body, slot) =>
        this.#done(exchanges[slot]!, headAt, now, status, bytes, head, body),
      failed: (_, __, now, kind, message, bytes, slot) => this.#failed(exchanges[slot]!, now, kind, message, bytes),
      cancelled: (_, __, slot) => this.#cancel(exchanges[slot]!),
      dropped: (_, slot) => this.#cancel(exchanges[slot]!),
      connected: (dnsMs, connectMs, tlsMs, address) => this.#connected(target, dnsMs, connectMs, tlsMs, address),
      idle: () => {},
    }
  }

  #connected(target: ScriptTarget, dnsMs: number, connectMs: number, tlsMs: number, address?: string): void {
    this.#sink.connected(dnsMs, connectMs, tlsMs)
    if (address !== undefined) target.address = address
    this.#opened = { lookingUp: dnsMs || 0, connecting: connectMs || 0, tlsHandshaking: tlsMs || 0 }
    queueMicrotask(() => (this.#opened = KEPT_CONNECTION))
  }

  #sent(exchange: ScriptExchange<User>, sentAt: number, bytes: number): void {
    exchange.sentAt = sentAt
    if (exchange.isAmongFirst) exchange.dueAt += Math.min(sentAt - exchange.askedAt, WARM_LIMIT_MS)
    exchange.opening = this.#opened
    this.#opened = KEPT_CONNECTION
    this.#sink.sent(exchange, bytes)
  }

  /** As in k6, each attempt of a handshake counts as a request, with its own times. */
  #challenged(exchange: ScriptExchange<User>, challenge: AnsweredChallenge, bytes: number): void {
    const { request } = exchange
    const { redirectedFrom: _, ...attempt } = request
    const { head, headAt, endedAt, bytesReceived: received } = challenge
    Object.assign(exchange, { request: { ...attempt, isExpected: () => true }, headAt, endedAt, received })
    this.#sink.responded(exchange, 401, Buffer.from(head, 'latin1'), null)
    Object.assign(exchange, { request, headAt: 0, received: 0, dueAt: endedAt, askedAt: endedAt, isAmongFirst: false })
    this.#sent(exchange, performance.now(), bytes)
  }

  #done(
    exchange: ScriptExchange<User>,
    headAt: number,
    now: number,
    status: number,
    bytes: number,
    head: Buffer | null,
    body: Buffer | null,
  ): void {
    const { request, target } = exchange
    exchange.headAt = headAt
    exchange.endedAt = now
    exchange.received = bytes
    const headText = head?.toString('latin1') ?? ''
    let content = request.needsBody ? body : null
    if (content !== null && content.length > 0) {
      const response = this.#response
      response.head = head
      response.body = content
      const wrong = this.#decoder.decode(response, headText)
      if (wrong !== null) return this.#fail(exchange, { kind: 'protocol', message: wrong }, now)
      content = response.body
    }
    this.#sink.read?.(exchange, status, head, content)
    this.#sink.responded(exchange, status, head, body)
    const kept = content === null ? null : keepBody(content, content !== body)
    const reply = new Reply(status, headText, kept, null, timesOf(exchange), target!)
    reply.good = exchange.good
    reply.isCut = content?.length === MAX_BODY_BYTES
    const { resolve, user } = exchange
    this.#release(exchange)
    if (user?.isCancelled !== true) resolve(reply)
  }

  #failed(exchange: ScriptExchange<User>, now: number, kind: ErrorKind, message: Text, bytes: number): void {
    const { timeoutMs } = exchange.request
    const failure = { kind, message }
    exchange.received = bytes
    this.#fail(exchange, timeoutMs === exchange.target!.timeoutMs ? failure : withTimeout(failure, timeoutMs), now)
  }

  #fail(exchange: ScriptExchange<User>, failure: Failure, now: number): void {
    const { target, resolve, user } = exchange
    exchange.endedAt = now
    this.#sink.failed(exchange, failure)
    this.#release(exchange)
    if (user?.isCancelled === true) return
    resolve(new Reply(0, '', null, failure, timesOf(exchange), target ?? { address: '', port: 0 }))
  }

  #cancel(exchange: ScriptExchange<User>): void {
    const { user } = exchange
    this.#release(exchange)
    if (user !== null) this.#sink.cancelled(user)
  }

  #release(exchange: ScriptExchange<User>): void {
    exchange.user = null
    exchange.details.clear()
    exchange.resolve = NO_CALLBACK
    this.#free.push(exchange)
  }
}

function nameOf({ method, name, url }: ScriptRequest, known: KnownUrl | null): string {
  if (name !== null) return shortName(name)
  if (known === null) return nameOfRequest(method, url)
  const found = known.names.get(method) ?? nameOfRequest(method, known.path)
  known.names.set(method, found)
  return found
}

function timesOf({ askedAt, sentAt, headAt, endedAt, opening }: ScriptExchange): ReplyTimes {
  if (sentAt === 0) return { untilSent: micros(endedAt - askedAt), waiting: 0, receiving: 0, opening }
  const waitedUntil = headAt === 0 ? endedAt : headAt
  return {
    untilSent: micros(sentAt - askedAt),
    waiting: micros(waitedUntil - sentAt),
    receiving: micros(endedAt - waitedUntil),
    opening,
  }
}
