import type {
  ChannelTarget,
  GoodRequest,
  GrpcChannel,
  IterationEnd,
  ScriptHost,
  ScriptMetric,
  ScriptReply,
  ScriptRequest,
  ScriptTags,
  SocketEvents,
  SocketReply,
  SocketRequest,
  VirtualUser,
} from '../../script/host.ts'
import type { LiveTally } from '../measure/tally.ts'
import type { UserConnections } from '../transport/common/user-connections.ts'
import type { PooledUser } from '../schedule/user-pool.ts'
import type { KeptUser } from './kept-user.ts'
import type { ScriptExchange, ScriptRequestSink } from './script-requests.ts'
import type { Failure } from '../transport/common/failure.ts'

const NO_TOKENS: readonly string[] = []

/** A group that the script has entered and not left. */
export interface OpenGroup {
  name: string
  enteredAt: number
  /** Total time that the iteration had paused when it entered the group, ms. */
  pausedMs: number
  failed: boolean
}

/** Records the requests of one scenario. */
export interface ScenarioSink extends ScriptRequestSink<ScriptUser> {
  answered(exchange: ScriptExchange<ScriptUser>, status: number, failure: Failure | null): void
  transferred(user: ScriptUser, sent: number, received: number): void
}

/** What a virtual user needs from the lane. */
export interface ScriptServices {
  sink: ScenarioSink
  now(): number
  /** Returns the due time of a request that is sent now. Cancels the iteration if nothing may be sent any more. */
  dueAt(user: ScriptUser, now: number): number
  send(user: ScriptUser, request: ScriptRequest): Promise<ScriptReply>
  connect(user: ScriptUser, request: SocketRequest, events: SocketEvents): Promise<SocketReply>
  openChannel(user: ScriptUser, target: ChannelTarget): Promise<GrpcChannel>
  pause(user: ScriptUser, ms: number): Promise<void>
  check(user: ScriptUser, name: string, passed: boolean, tags: ScriptTags | null, reply?: ScriptReply): void
  record(user: ScriptUser, metric: ScriptMetric, value: number, tags: ScriptTags | null): void
  groupEnded(user: ScriptUser, group: OpenGroup): void
  log: ScriptHost['log']
}

/**
 * Never resolves, so the rest of a cancelled iteration is not executed. Each call creates a new promise, because a
 * shared one would keep everything that awaits it in memory.
 */
export function never(): Promise<never> {
  return new Promise(() => {})
}

/** A virtual user in one scenario, with its current iteration. Reused for the next one, unless it is cancelled. */
export class ScriptUser implements ScriptHost, PooledUser {
  readonly id: number
  readonly kept: KeptUser<ScriptUser>
  /** The script's side of the user; null until its init code was executed. */
  program: VirtualUser | null = null
  /** Called with the result of each iteration. */
  whenEnded: (end: IterationEnd) => void = () => {}
  /** Number of iterations that it has begun. */
  iterations = 0

  isActive = false
  /** What the script waits for must never arrive. The user goes on with a new host. */
  isCancelled = false
  /** HTTP requests of this iteration that were sent and have not ended. */
  inFlight = 0
  /** Number of the iteration in the whole run, from 1. */
  n = 0
  /** The tally of the latest request. The checks and metrics that follow a request are counted with it. */
  tally!: LiveTally
  requestDueAt = 0
  /** The request of this iteration that has ended last; null if it has failed. */
  latestGood: GoodRequest | null = null
  /** When the iteration was due, `performance.now()` ms. */
  dueAt = 0
  /** How late the iteration began, ms. Reset to 0 by its first request, because the delay counts only for that one. */
  lateMs = 0
  pausedMs = 0
  /** How often the script has paused in this iteration. */
  sleeps = 0
  /** Until when the latest request of the user waits for `rps`. */
  limitedUntil = 0
  failed = false
  /** When the latest request that has failed the iteration was due. */
  failureDueAt = -Infinity
  /** It began in the warm-up, and had a request after it. */
  isCarriedOver = false
  /** A request of the iteration got no response. */
  isUnanswered = false
  readonly groups: OpenGroup[] = []
  /** The user's HTTP connections. */
  readonly connections: UserConnections
  /** The user's open WebSockets; null until it opens the first one. */
  sockets: Set<{ abandon(): void }> | null = null
  readonly services: ScriptServices

  constructor(id: number, services: ScriptServices, kept: KeptUser<ScriptUser>) {
    this.id = id
    this.services = services
    this.kept = kept
    this.connections = kept.connections
  }

  get number(): number {
    return this.id
  }

  get isNewHere(): boolean {
    return this.iterations === 0
  }

  disconnect(mayReturn = false): void {
    if (!mayReturn) this.kept.release()
    else if (this.kept.host?.services === this.services) this.connections.close()
  }

  begin(n: number, dueAt: number, now: number, tally: LiveTally): void {
    this.isActive = true
    this.inFlight = 0
    this.n = n
    this.tally = tally
    this.latestGood = null
    this.dueAt = this.requestDueAt = dueAt
    this.lateMs = Math.max(0, now - dueAt)
    this.pausedMs = 0
    this.sleeps = 0
    this.failed = false
    this.failureDueAt = -Infinity
    this.isCarriedOver = false
    this.isUnanswered = false
    this.iterations++
  }

  /** Marks the iteration and all its open groups as failed. */
  fail(): void {
    this.failed = true
    this.failureDueAt = Math.max(this.failureDueAt, this.requestDueAt)
    for (const group of this.groups) group.failed = true
  }

  send(request: ScriptRequest): Promise<ScriptReply> {
    return this.isActive ? this.services.send(this, request) : never()
  }

  connect(request: SocketRequest, events: SocketEvents): Promise<SocketReply> {
    return this.isActive ? this.services.connect(this, request, events) : never()
  }

  openChannel(target: ChannelTarget): Promise<GrpcChannel> {
    return this.isActive ? this.services.openChannel(this, target) : never()
  }

  pause(ms: number): Promise<void> {
    // A `sleep()` in the init code would only delay the start.
    if (this.program === null) return Promise.resolve()
    this.sleeps++
    return this.isActive ? this.services.pause(this, ms) : never()
  }

  check(name: string, passed: boolean, tags: ScriptTags | null = null, reply?: ScriptReply): void {
    if (this.isActive) this.services.check(this, name, passed, tags, reply)
  }

  record(metric: ScriptMetric, value: number, tags: ScriptTags | null = null): void {
    if (this.isActive) this.services.record(this, metric, value, tags)
  }

  enter(name: string): void {
    this.groups.push({ name, enteredAt: this.services.now(), pausedMs: this.pausedMs, failed: false })
  }

  leave(): void {
    const group = this.groups.pop()
    if (group !== undefined && this.isActive) this.services.groupEnded(this, group)
  }

  log(...[level, text, source]: Parameters<ScriptHost['log']>): void {
    this.services.log(level, this.withoutTokens(text), source)
  }

  /** Those that servers have issued to this user. */
  get tokens(): readonly string[] {
    return this.kept.codeSecrets?.all ?? NO_TOKENS
  }

  withoutTokens(text: string): string {
    return this.kept.codeSecrets?.maskIn(text) ?? text
  }
}
