import { errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/sockets.ts'
import { findHeader } from '../../../shared/task/request/header-name.ts'
import type { StepsWorkload } from '../../../shared/task/workload.ts'
import { originKey, type CompiledRequest } from '../transport/common/compiled-request.ts'
import { LaneFailure, timeoutsOf, type Failure, type Timeouts } from '../transport/common/failure.ts'
import type { Lane, LaneOptions, LaneSink } from '../transport/common/lane.ts'
import { SEARCHED_BODY_BYTES } from '../transport/common/response-collector.ts'
import type { CreateLane } from '../transport/load-lane.ts'
import { SocketOpener } from '../transport/socket-opener.ts'
import { Heartbeat, HeartbeatClock } from '../transport/websocket/heartbeat.ts'
import { UserSocket, type Exchange, type SocketOwner } from '../transport/websocket/user-socket.ts'
import type { Refusal } from '../transport/websocket/websocket-client.ts'
import { SWITCHING } from '../transport/websocket/websocket-upgrade.ts'
import type { Holds } from './holds.ts'
import type { Flight } from './state/flight.ts'
import {
  outgoingOf,
  replyTest,
  socketPlans,
  type SocketKind,
  type SocketPlan,
  type StepMessage,
} from './socket-plans.ts'
import { isRedirect } from './targets/redirects.ts'
import type { StepRequests } from './step-requests.ts'
import type { VirtualUser } from './state/virtual-user.ts'

export interface SocketLaneParts {
  spec: StepsWorkload
  requests: StepRequests
  flights: readonly Flight[]
  holds: Pick<Holds, 'holderFor'>
  /** For connections to the other servers that redirects name. */
  toRedirects: LaneOptions
}

interface StepExchange extends Exchange {
  readonly slot: number
  readonly plan: SocketPlan
  readonly socket: StepSocket
  readonly dueAt: number
  readonly deadline: number
  /** 0: not yet. */
  sentAt: number
}

type StepSocket = UserSocket<StepExchange>
type Content = Pick<StepMessage, 'payload' | 'binary'>

const PING_CHECK_MS = 1000

/** Creates the WebSocket lanes of one task, and tells all of them when an iteration has ended. */
export interface SocketLanes {
  create: CreateLane
  iterationEnded: (slot: number) => void
}

export function socketLanes(parts: SocketLaneParts): SocketLanes {
  const lanes: SocketLane[] = []
  return {
    create: (target, options, sink) => {
      const lane = new SocketLane(parts, target, options, sink)
      options.noteLane?.('websocket')
      lanes.push(lane)
      return lane
    },
    iterationEnded: (slot) => lanes.forEach((lane) => lane.iterationEnded(slot)),
  }
}

/**
 * The lane of the steps that use WebSockets to one server. It has no pool, because each WebSocket belongs to a virtual
 * user. Each step counts as one request, also if it has to open its WebSocket first.
 */
class SocketLane implements Lane, SocketOwner<StepExchange> {
  readonly queued = 0
  readonly #parts: SocketLaneParts
  readonly #options: LaneOptions
  readonly #sink: LaneSink
  readonly #plans: ReadonlyMap<number, SocketPlan>
  readonly #kinds: ReadonlySet<SocketKind>
  readonly #origin: string
  readonly #opener: SocketOpener
  readonly #timeouts: Timeouts
  /** In the order of their deadlines. */
  readonly #exchanges = new Set<StepExchange>()
  readonly #open = new Set<StepSocket>()
  readonly #heartbeats = new HeartbeatClock<StepSocket>()
  /** Of the connection that opened last. Reported together with its handshake, to which the request log adds them. */
  #phases: Parameters<LaneSink['connected']> = [NaN, NaN, NaN]
  #lastAckId = 0
  #pingsCheckedAt = 0
  #isClosed = false

  constructor(parts: SocketLaneParts, target: CompiledRequest, options: LaneOptions, sink: LaneSink) {
    const { steps } = parts.requests
    this.#parts = parts
    this.#options = options
    this.#sink = sink
    this.#plans = socketPlans(parts.spec, steps)
    const own = [...this.#plans.values()].filter(({ step }) => originKey(steps[step]!.request) === originKey(target))
    this.#origin = originKey(target)
    this.#kinds = new Set(own.map(({ kind }) => kind))
    this.#opener = new SocketOpener({ ...target, alpn: ['http/1.1'] }, options, (...phases) => (this.#phases = phases))
    this.#timeouts = timeoutsOf(options.timeoutMs)
  }

  get inFlight(): number {
    return this.#exchanges.size
  }

  get connections(): number {
    return this.#open.size
  }

  get idleUntil(): number {
    return this.#heartbeats.nextAt
  }

  send(dueAt: number, slot = 0): boolean {
    if (this.#isClosed) return false
    const flight = this.#parts.flights[slot]!
    const plan = this.#plans.get(flight.step)!
    this.#parts.requests.enter(flight)
    try {
      this.#begin(flight, plan, dueAt)
    } catch (error) {
      if (!(error instanceof LaneFailure)) throw error
      // The values give no message. The step fails on a WebSocket that is never opened.
      const socket: StepSocket = new UserSocket(this.#parts.requests.steps[plan.step]!.request, plan.kind, this)
      this.#failSoon(this.#exchangeOf(flight, plan, socket, dueAt, { payload: null, binary: false }), error.failure)
    }
    return true
  }

  /** Closes the WebSockets that last for one iteration, and forgets those that are closed. */
  iterationEnded(slot: number): void {
    const { user } = this.#parts.flights[slot]!
    for (const kind of this.#kinds) {
      const socket = socketOf(user, kind)
      if (socket === undefined) continue
      socket.inbox?.iterationEnded()
      if (kind.lasts && !socket.isClosed) continue
      user.detach(kind)
      socket.close()
    }
  }

  async warm(): Promise<void> {}

  tick(now: number): void {
    for (const exchange of this.#exchanges) {
      if (exchange.deadline > now) break
      this.#expire(exchange, now)
    }
    this.#heartbeats.tick(now)
    if (now - this.#pingsCheckedAt < PING_CHECK_MS) return
    this.#pingsCheckedAt = now
    for (const socket of this.#open) socket.checkPings(now, this.#options.timeoutMs)
  }

  cancel(): void {
    for (const exchange of this.#exchanges) this.#cancel(exchange)
  }

  close(): void {
    this.#isClosed = true
    this.#exchanges.clear()
    this.#opener.close()
    for (const socket of this.#open) socket.close()
  }

  sent(exchange: StepExchange, bytes: number): void {
    exchange.sentAt = performance.now()
    this.#sink.sent(exchange.dueAt, exchange.sentAt, bytes, exchange.slot)
  }

  replied(exchange: StepExchange, head: Buffer, body: Buffer, status: number = SWITCHING): void {
    if (!this.#exchanges.delete(exchange)) return
    const { dueAt, sentAt, socket, slot, plan } = exchange
    if (plan.closes && this.#parts.spec.steps[plan.step]!.once === undefined) this.#restoreLater(exchange)
    const now = performance.now()
    this.#sink.done(dueAt, sentAt, now, now, status, socket.takeReceived(), head, body, slot)
    this.#sink.idle(now)
  }

  failed(exchange: StepExchange, { kind, message }: Failure, refusal?: Refusal): void {
    if (!this.#exchanges.has(exchange)) return
    const { dueAt, sentAt, socket, slot } = exchange
    if (refusal !== undefined && isRedirect(refusal.status)) return this.#redirected(exchange, refusal)
    if (socket.isClosed) this.#restoreLater(exchange)
    if (refusal !== undefined) return this.replied(exchange, refusal.head, refusal.body, refusal.status)
    this.#exchanges.delete(exchange)
    const now = performance.now()
    this.#sink.failed(dueAt, sentAt, now, kind, message, socket.takeReceived(), slot)
    this.#sink.idle(now)
  }

  extraReply(dueAt: number): void {
    this.#sink.extraReply?.(dueAt)
  }

  closed(socket: object): void {
    this.#open.delete(socket as StepSocket)
    this.#heartbeats.remove(socket as StepSocket)
  }

  /** Throws LaneFailure before it has changed anything. */
  #begin(flight: Flight, plan: SocketPlan, dueAt: number): void {
    const { requests } = this.#parts
    const { payload, binary } = plan.message
    const content = flight.own?.message ?? { payload: payload && requests.payloadFor(flight.slot), binary }
    const heartbeat = plan.heartbeat && new Heartbeat(plan.heartbeat, flight.n)
    const socket = this.#socketFor(flight, plan)
    const exchange = this.#exchangeOf(flight, plan, socket, dueAt, content)
    const loss = socket.unreportedLoss
    socket.unreportedLoss = null
    if (loss !== null)
      return this.#failSoon(exchange, { ...loss, message: msg('socketStep.lost', { reason: loss.message }) })
    this.#exchanges.add(exchange)
    if (heartbeat !== undefined) this.#setHeartbeat(socket, heartbeat)
    socket.begin(exchange)
  }

  /** If the redirect is followed, the step is sent to this lane again, and nothing has to be restored. */
  #redirected(exchange: StepExchange, { status, head, body }: Refusal): void {
    const { dueAt, sentAt, socket, slot } = exchange
    const [flight, now] = [this.#parts.flights[slot]!, performance.now()]
    this.#exchanges.delete(exchange)
    flight.request = flight.redirect ?? socket.bare
    this.#sink.done(dueAt, sentAt, now, now, status, socket.takeReceived(), head, body, slot)
    if ((flight.redirect ?? flight.request) === flight.request) this.#restoreLater(exchange)
    this.#sink.idle(now)
  }

  #failSoon(exchange: StepExchange, failure: Failure): void {
    this.#exchanges.add(exchange)
    setImmediate(() => this.failed(exchange, failure))
  }

  #setHeartbeat(socket: StepSocket, heartbeat: Heartbeat): void {
    socket.setHeartbeat(heartbeat)
    this.#heartbeats.set(socket, heartbeat.plan.everyMs, performance.now())
  }

  /** The user's WebSocket for a step. A new one is opened if there is none, or if its address has changed. */
  #socketFor(flight: Flight, { step, opener, kind, opensAnew }: SocketPlan): StepSocket {
    const known = socketOf(flight.user, kind)
    if (known?.unreportedLoss != null && !opensAnew) return known
    const isUsable = known !== undefined && !known.isClosed && !opensAnew
    const { requests } = this.#parts
    const isRedirected = flight.redirect !== null
    if (isUsable && (step !== opener || isRedirected || requests.fixedPathFor(flight) === known.firstPath)) return known
    const request = this.#openingFor(flight, opener)
    if (isUsable && request.path === known.firstPath) return known
    known?.close()
    const socket = new UserSocket(request, kind, this)
    socket.bare = flight.request
    if (isRedirected && known !== undefined) socket.firstPath = known.firstPath
    flight.user.attach(kind, socket)
    if (step !== opener && known?.heartbeat != null) this.#setHeartbeat(socket, known.heartbeat)
    this.#connect(socket, flight)
    return socket
  }

  /** If a later step opens the WebSocket again, only the headers that its code has set belong to the handshake. */
  #openingFor(flight: Flight, opener: number): CompiledRequest {
    const { requests } = this.#parts
    const { own, step, slot } = flight
    if (own === null || step === opener) return requests.openingFor(slot, opener)
    const { headers } = requests.builtFor(flight)
    const ofCode = own.headers.filter(([name, value]) => !headers.some((one) => one[0] === name && one[1] === value))
    flight.step = opener
    const built = requests.builtFor(flight)
    flight.step = step
    const kept = built.headers.filter(([name]) => findHeader(ofCode, name.toLowerCase()) === undefined)
    flight.own = { ...built, headers: [...kept, ...ofCode] }
    const request = requests.openingFor(slot, opener)
    flight.own = own
    return request
  }

  #connect(socket: StepSocket, flight: Flight): void {
    const holder = this.#parts.holds.holderFor(flight)
    const opening =
      originKey(socket.request) === this.#origin
        ? this.#opener.openFor(flight.slot)
        : this.#opener.openOther({ ...socket.request, alpn: ['http/1.1'] }, this.#parts.toRedirects)
    opening.then(
      (connection) => {
        if (this.#options.maySend?.(performance.now()) === false)
          for (const exchange of this.#exchanges) if (exchange.socket === socket) this.#cancel(exchange)
        if (socket.isClosed || this.#isClosed) return void connection.destroy()
        this.#open.add(socket)
        this.#sink.connected(...this.#phases)
        socket.upgrade(connection, Math.max(SEARCHED_BODY_BYTES, this.#options.maxBodyBytes), holder)
      },
      (error: unknown) =>
        socket.lose(error instanceof LaneFailure ? error.failure : { kind: 'tls', message: errorReason(error) }),
    )
  }

  #exchangeOf(flight: Flight, plan: SocketPlan, socket: StepSocket, dueAt: number, content: Content): StepExchange {
    const { slot, n } = flight
    const { payload, binary } = content
    const join = this.#joinOf(socket, plan, n)
    const ackId = plan.wantsAck ? ++this.#lastAckId : undefined
    const message = { payload, binary, sought: plan.soughtFor(n), namespace: join?.namespace, ackId }
    flight.request = flight.redirect ?? { ...socket.request, body: payload }
    // The query often has a token, and later steps do not send it.
    flight.path = plan.step === plan.opener ? socket.request.path : socket.request.path.split('?', 1)[0]!
    return {
      slot,
      plan,
      socket,
      dueAt,
      deadline: performance.now() + this.#options.timeoutMs,
      sentAt: 0,
      since: flight.iteration.dueAt,
      join,
      message: outgoingOf(plan, message),
      frame: null,
      listener: plan.listener,
      accepts: replyTest(plan, message),
      closes: plan.closes,
    }
  }

  /** Later steps stay in the namespace that was joined, even if its variables have other values by then. */
  #joinOf({ joins }: StepSocket, { step, joiner, socketIo }: SocketPlan, n: number): Exchange['join'] {
    if (socketIo === undefined) return null
    const { namespaceFor, authFor } = socketIo
    if (step === joiner || !joins.has(joiner)) joins.set(joiner, { namespace: namespaceFor(n), auth: authFor(n) })
    return joins.get(joiner)!
  }

  /** With a WebSocket, the server forgets what the `once: user` steps did on it, such as subscriptions. */
  #restoreLater({ plan, slot }: StepExchange): void {
    if (plan.kind.lasts) this.#parts.flights[slot]!.user.mustPrepare = true
  }

  #expire(exchange: StepExchange, now: number): void {
    const { socket, message, plan, sentAt } = exchange
    const failure = sentAt === 0 ? this.#timeouts.connection : this.#timeouts.response
    // A late reply could be taken for that to the next message. Only acknowledgements say what they answer.
    if (!socket.abandon(exchange, now) || (message !== null && !plan.wantsAck)) socket.close(undefined, failure)
    else if (plan.closes) socket.close()
    this.failed(exchange, failure)
  }

  #cancel(exchange: StepExchange): void {
    const { dueAt, sentAt, socket, slot } = exchange
    this.#exchanges.delete(exchange)
    socket.close()
    this.#restoreLater(exchange)
    if (sentAt === 0) this.#sink.dropped(dueAt, slot)
    else this.#sink.cancelled(dueAt, sentAt, slot)
  }
}

function socketOf(user: VirtualUser, kind: SocketKind): StepSocket | undefined {
  return user.attached(kind) as StepSocket | undefined
}
