import type { UserCertificates } from '../request/user-certificates.ts'
import type { TlsSettings } from '../transport/common/compiled-request.ts'
import { LaneFailure, type Failure } from '../transport/common/failure.ts'
import type { Lane, LaneSink } from '../transport/common/lane.ts'
import type { UserLane } from '../transport/common/user-connections.ts'
import type { Flight } from './state/flight.ts'
import type { VirtualUser } from './state/virtual-user.ts'

export interface CertifiedLaneParts {
  certificates: UserCertificates
  tls: TlsSettings
  sink: LaneSink
  flights: readonly Flight[]
  createLane: (tls: TlsSettings) => Lane
}

interface Own {
  /** The iteration in which its certificate was compared last. */
  n: number
  identity: string
  lane: Lane | null
  /** Why it has no lane. */
  failure: Failure | null
}

/** Lanes without requests only have to close old connections. */
const IDLE_TICK_MS = 1000

/**
 * The lane to one server if each user has a client certificate. It gives each user a lane of its own, so that no
 * connection, TLS session or refused handshake can reach another one. A user whose row changes gets a new lane.
 */
export class CertifiedLane implements Lane {
  readonly #parts: CertifiedLaneParts
  readonly #users = new Map<VirtualUser, Own>()
  readonly #busy = new Set<Lane>()
  /** The requests of users whose certificate is unusable. They fail in a later turn, because the caller is within `send`. */
  readonly #refused: { dueAt: number; slot: number; failure: Failure }[] = []
  #sweptAt = 0
  #isClosed = false

  constructor(parts: CertifiedLaneParts) {
    this.#parts = parts
  }

  get inFlight(): number {
    return sumOf(this.#busy, 'inFlight') + this.#refused.length
  }

  get queued(): number {
    return sumOf(this.#busy, 'queued')
  }

  get connections(): number {
    return sumOf(this.#lanes(), 'connections')
  }

  get held(): number {
    return sumOf(this.#lanes(), 'held')
  }

  send(dueAt: number, slot = 0, spentMs?: number): boolean {
    if (this.#isClosed) return false
    const { lane, failure } = this.#ownOf(slot)
    if (lane !== null) this.#busy.add(lane)
    else if (this.#refused.push({ dueAt, slot, failure: failure! }) === 1) setImmediate(() => this.#failRefused())
    return lane?.send(dueAt, slot, spentMs) ?? true
  }

  /** A connection cannot be opened before its user is known. */
  async warm(): Promise<void> {}

  tick(now: number): void {
    const sweeps = now - this.#sweptAt >= IDLE_TICK_MS
    if (sweeps) this.#sweptAt = now
    for (const lane of sweeps ? this.#lanes() : this.#busy) {
      lane.tick(now)
      if (lane.inFlight + lane.queued === 0) this.#busy.delete(lane)
    }
  }

  cancel(now: number): void {
    for (const { dueAt, slot } of this.#refused.splice(0)) this.#parts.sink.dropped(dueAt, slot)
    for (const lane of this.#lanes()) lane.cancel(now)
  }

  close(): void {
    this.#isClosed = true
    for (const lane of this.#lanes()) lane.close()
  }

  *#lanes(): Generator<Lane> {
    for (const { lane } of this.#users.values()) if (lane !== null) yield lane
  }

  #ownOf(slot: number): Own {
    const { certificates, tls, flights, createLane } = this.#parts
    const { user, n } = flights[slot]!
    const known = this.#users.get(user)
    // A request of code can outlast its iteration, whose row is then no longer known.
    if (known !== undefined && known.n >= n) return known
    const identity = certificates.identityOf(n)
    if (known?.identity === identity) return Object.assign(known, { n })
    if (known?.lane != null) {
      user.connections.forget(known.lane as Lane & UserLane)
      this.#busy.delete(known.lane)
      known.lane.close()
    }
    const own: Own = { n, identity, lane: null, failure: null }
    try {
      own.lane = createLane(certificates.certified(tls, n))
    } catch (error) {
      if (!(error instanceof LaneFailure)) throw error
      own.failure = error.failure
    }
    this.#users.set(user, own)
    return own
  }

  #failRefused(): void {
    const [{ sink }, now] = [this.#parts, performance.now()]
    for (const { dueAt, slot, failure } of this.#refused.splice(0)) {
      sink.failed(dueAt, 0, now, failure.kind, failure.message, 0, slot)
      sink.idle(now)
    }
  }
}

function sumOf(lanes: Iterable<Lane>, count: 'inFlight' | 'queued' | 'connections' | 'held'): number {
  let sum = 0
  for (const lane of lanes) sum += lane[count] ?? 0
  return sum
}
