import type { TLSSocket } from 'node:tls'
import { createDial, firstHopOf } from './dial.ts'
import type { Destination, Dial } from './dial.ts'
import { isAboutAddress, describeSocketError, LaneFailure } from './failure.ts'
import type { Failure } from './failure.ts'
import type { LaneOptions } from './lane.ts'
import { checkPermission, needsPermission } from './permission.ts'
import { proxyFailure } from './proxy.ts'
import { Resolver } from './resolver.ts'
import type { Address } from './resolver.ts'
import { localIpCount } from '../../../system/local-ips.ts'
import { parseDuration } from '../../../../shared/duration.ts'

export interface ConnectorOwner {
  /** An attempt begins; it must succeed before `deadline`. */
  connect(dial: Dial, address: Address, now: number, deadline: number): void
  /** Called if the DNS lookup has failed, or if this machine may not send load to the target. */
  unreachable(failure: Failure): void
  /** More connections may be opened, because addresses are known or a new turn of the event loop has begun. */
  mayOpen(): void
}

type ConnectorOptions = Pick<
  LaneOptions,
  'timeoutMs' | 'connectsPerTurn' | 'transport' | 'mayReach' | 'mayStillReach' | 'forbidden' | 'secured'
>

/**
 * How long to wait for the TCP connection while other addresses are left, so that one unreachable address does not use up
 * the timeout of a request.
 */
const TCP_LIMIT_MS = 1_000
/** Limit of the connections that are opened only to use more source addresses, which can be a whole network. */
const MAX_SPREAD_SOURCES = 64

/** A user with a certificate has connectors of its own, which must not all begin with the first address. */
let userConnectors = 0

/**
 * Opens connections: chooses the address, limits how many are opened per turn, and pauses after failures. Throws
 * AppError `bad-input` for an unusable certificate.
 */
export class Connector {
  /** Attempts in progress. */
  connecting = 0
  /** Why the last attempt failed; null after a success. */
  lastFailure: Failure | null = null
  /** Returns the addresses of the existing connections. If set, a new one goes to an address with the fewest. */
  inUse: (() => Address[]) | null = null

  private readonly owner: ConnectorOwner
  private readonly dial: Dial
  private readonly hasProxy: boolean
  private readonly timeoutMs: number
  private readonly resolver: Resolver
  private readonly budget: ConnectBudget
  private turn: NodeJS.Immediate | null = null
  private closed = false

  constructor(owner: ConnectorOwner, destination: Destination, options: ConnectorOptions) {
    this.owner = owner
    const route = firstHopOf(destination)
    this.dial = reportingTls(createDial(destination), options)
    this.hasProxy = destination.proxy !== null
    this.timeoutMs = options.timeoutMs
    this.budget = new ConnectBudget(options.connectsPerTurn)
    this.resolver = new Resolver(route.addresses ?? route.host, (error) => this.resolved(error), {
      ...(maxAgeOf(options) === Infinity ? {} : { freshMs: RENEWED_NAME_MS }),
      ...(destination.tls?.isOfUser && { firstTurn: userConnectors++ }),
      ...(needsPermission(destination, options)
        ? { guard: (find) => checkPermission(destination, options, find) }
        : {}),
    })
  }

  /** True while no address of the target is known because its name is being looked up. */
  get resolving(): boolean {
    return this.resolver.waiting
  }

  /** Number of connections that it takes to use all addresses, of the target and of this machine. */
  get paths(): number {
    const servers = Math.max(1, this.resolver.servers)
    return servers * Math.ceil(Math.min(localIpCount(), MAX_SPREAD_SOURCES) / servers)
  }

  /** The error of the last lookup, while it is cached. No connection can be opened until it expires. */
  get lookupFailure(): Failure | null {
    return this.resolver.hasFailed ? this.lastFailure : null
  }

  /** Starts attempts until `wanted` are in progress or a limit is reached. */
  open(wanted: number): void {
    while (this.connecting < wanted && !this.closed) {
      const now = performance.now()
      if (!this.budget.allows(now, this.connecting)) return
      // An address where attempts fail always has the fewest connections, and must not get all attempts.
      const address = this.resolver.next(this.lastFailure === null ? this.inUse?.() : undefined)
      if (address === null) return
      this.budget.use()
      this.awaitTurn()
      this.connecting++
      this.owner.connect(this.dialFor(address), address, now, now + this.timeoutMs)
    }
  }

  /** Returns how long this connection waited for a name lookup, ms; NaN if it did not. */
  succeeded(address: Address): number {
    this.connecting--
    this.lastFailure = null
    this.budget.succeeded()
    this.resolver.worked(address)
    return this.resolver.consumeLookupMs()
  }

  /**
   * Returns false if another address of the target is worth trying, so the failure does not count yet.
   * @param error null: the attempt timed out.
   */
  failed(address: Address, failure: Failure, error: NodeJS.ErrnoException | null): boolean {
    this.connecting--
    if (isAboutAddress(error) && this.resolver.failed(address, failure.kind)) return false
    this.lastFailure = failure
    // Do not pause after a timeout: the attempt has already waited, and a pause would make an outage look longer.
    if (failure.kind !== 'connect-timeout') this.budget.failed(performance.now())
    return true
  }

  /** An attempt was cancelled, which does not count as a failure. */
  abandoned(): void {
    this.connecting--
  }

  /** No connection is opened after this call. */
  close(): void {
    this.closed = true
    if (this.turn !== null) clearImmediate(this.turn)
    this.turn = null
  }

  private dialFor(address: Address): Dial {
    const alternatives = this.resolver.alternativesTo(address)
    if (alternatives === 0) return this.dial
    const limitMs = Math.min(TCP_LIMIT_MS, this.timeoutMs / (alternatives + 1))
    return (host, events) => this.dial(host, events).limitTcp(limitMs)
  }

  /** Refills the connect budget in the next turn of the event loop, unless that is already scheduled. */
  private awaitTurn(): void {
    this.turn ??= setImmediate(() => {
      this.turn = null
      this.budget.refill()
      this.owner.mayOpen()
    })
  }

  private resolved(error: NodeJS.ErrnoException | null): void {
    if (error === null) return this.owner.mayOpen()
    this.lastFailure = error instanceof LaneFailure ? error.failure : this.describeLookupError(error)
    this.owner.unreachable(this.lastFailure)
  }

  private describeLookupError(error: NodeJS.ErrnoException): Failure {
    const failure = describeSocketError(error, true)
    return this.hasProxy ? proxyFailure(failure) : failure
  }
}

function reportingTls(dial: Dial, { secured }: ConnectorOptions): Dial {
  if (secured === undefined) return dial
  return (address, events) =>
    dial(address, {
      ...events,
      opened(open) {
        if (!Number.isNaN(open.tlsMs)) secured(open.socket as TLSSocket)
        events.opened(open)
      },
    })
}

const FIRST_PAUSE_MS = 5
/** A target that is down is tried ten times a second: often enough to notice its return, without using up a core. */
const LONGEST_PAUSE_MS = 100

/**
 * Limits how fast connections are opened. Allows at most `perTurn` in one turn of the event loop, so that a stall does
 * not cause a burst of connects. After `perTurn` failures in a row, adds a growing pause between attempts.
 */
export class ConnectBudget {
  private readonly perTurn: number
  private left: number
  private failures = 0
  private pausedUntil = 0

  constructor(perTurn: number) {
    this.perTurn = Math.max(1, perTurn)
    this.left = this.perTurn
  }

  /** Whether another attempt may begin now. */
  allows(now: number, connecting: number): boolean {
    if (this.left === 0 || now < this.pausedUntil) return false
    return !this.failing || connecting === 0
  }

  use(): void {
    this.left--
  }

  /** Called when a new turn of the event loop begins. */
  refill(): void {
    this.left = this.perTurn
  }

  /** True after `perTurn` failures in a row; then only one attempt at a time is made. */
  get failing(): boolean {
    return this.failures >= this.perTurn
  }

  failed(now: number): void {
    this.failures++
    if (this.failing)
      this.pausedUntil =
        now + Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS * 2 ** Math.min(10, this.failures - this.perTurn))
  }

  succeeded(): void {
    this.failures = 0
    this.pausedUntil = 0
  }
}

/**
 * When to replace a connection opened now, `performance.now()` ms: a random time in the second half of the maximum age,
 * so that connections opened together are not replaced together.
 */
export function renewalAt(maxAgeMs: number, now: number): number {
  return now + maxAgeMs * (0.5 + Math.random() / 2)
}

/** The age at which connections are replaced, ms. Infinity if they are kept as long as they last. */
export function maxAgeOf({ transport }: Pick<LaneOptions, 'transport'>): number {
  return parseDuration(transport?.connectionAge ?? '') ?? Infinity
}

/**
 * DNS cache time if connections have a maximum age, ms. It is short because that setting exists to find new addresses.
 */
const RENEWED_NAME_MS = 1_000
