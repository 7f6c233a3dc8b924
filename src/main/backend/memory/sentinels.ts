import { SENTINEL_TIMES } from '../../../shared/cluster/timings.ts'
import { type Text, texts } from '../../../shared/messages/message.ts'
import type { Lease, NodeInfo } from '../../../shared/cluster/cluster.ts'
import {
  KEPT_CONSIDERED,
  KEPT_ELECTIONS,
  type Considered,
  type Election,
  type ElectionRecord,
  type Guarded,
  type Proposal,
  type SentinelState,
  type SentinelView,
} from '../cluster-state.ts'

/** What sentinels need from the cluster state in memory. */
interface MasterLock {
  now(): number
  epoch(): number
  holder(): Lease | null
  nodes(): NodeInfo[]
  /** Takes the lock from the master. */
  revoke(): void
  guarded<T>(lease: Lease, step: () => T): Guarded<T>
  /** Notifies nodes and sentinels. */
  notify(): void
}

/** The rules of the sentinels as plain functions, in memory. */
export class MemorySentinels implements SentinelState {
  readonly #lock: MasterLock
  readonly #seen = new Map<string, number>()
  readonly #opinions = new Map<string, { epoch: number; until: number }>()
  readonly #records: ElectionRecord[] = []
  #votes = new Set<string>()
  #candidate: { sentinelId: string; term: number; epoch: number; at: number } | null = null
  #term = 0
  #election: Election | null = null

  constructor(lock: MasterLock) {
    this.#lock = lock
  }

  async watch(sentinelId: string): Promise<SentinelView> {
    const now = this.#lock.now()
    this.#seen.set(sentinelId, now)
    for (const [id, at] of this.#seen) if (now - at > SENTINEL_TIMES.registered) this.#seen.delete(id)
    const holder = this.#lock.holder()
    const epoch = this.#lock.epoch()
    return {
      now,
      epoch,
      master: holder && { nodeId: holder.nodeId, epoch: holder.epoch, renews: holder.renews },
      nodes: this.#lock.nodes(),
      registered: this.#seen.size,
      alive: this.alive,
      down: this.#countDownVotes(epoch),
      term: this.#term,
      candidate: this.#candidate && {
        sentinelId: this.#candidate.sentinelId,
        term: this.#candidate.term,
        epoch: this.#candidate.epoch,
      },
      election: this.election,
    }
  }

  async opinion(sentinelId: string, epoch: number, down: boolean): Promise<{ down: number }> {
    if (down) this.#opinions.set(sentinelId, { epoch, until: this.#lock.now() + SENTINEL_TIMES.opinion })
    else this.#opinions.delete(sentinelId)
    return { down: this.#countDownVotes(epoch) }
  }

  async stand(sentinelId: string, claimed: number, epoch: number): Promise<{ term: number } | null> {
    const now = this.#lock.now()
    if (epoch !== this.#lock.epoch() || this.election !== null) return null
    if (this.#candidate !== null && this.#isRecent(this.#candidate.at, SENTINEL_TIMES.candidacy)) return null
    this.#term = Math.max(this.#term + 1, claimed + 1, Math.floor(now))
    this.#candidate = { sentinelId, term: this.#term, epoch, at: now }
    this.#votes = new Set([sentinelId])
    this.#lock.notify()
    return { term: this.#term }
  }

  async vote(sentinelId: string, term: number): Promise<number | null> {
    if (this.#candidate?.term !== term) return null
    this.#votes.add(sentinelId)
    return this.#votes.size
  }

  async elect({ sentinelId, term, epoch, deputies, configured, considered }: Proposal): Promise<'done' | 'refused'> {
    const isCandidate =
      this.#candidate?.sentinelId === sentinelId && this.#candidate.term === term && this.#candidate.epoch === epoch
    const all = Math.max(configured, this.#seenWithin(SENTINEL_TIMES.registered))
    if (!isCandidate || epoch !== this.#lock.epoch() || this.#votes.size <= all / 2) return 'refused'
    if (this.#lock.holder()?.epoch === epoch) this.#lock.revoke()
    this.#candidate = null
    this.#publish({ kind: 'election', by: sentinelId, epoch, term, deputies, considered })
    return 'done'
  }

  async handover(lease: Lease, deputies: string[], considered: Considered[], reason?: Text): Promise<Guarded> {
    return this.#lock.guarded(lease, () => {
      this.#lock.revoke()
      this.#publish({
        kind: 'handover',
        by: lease.nodeId,
        epoch: lease.epoch,
        term: this.#term,
        deputies,
        considered,
        ...texts({ reason }),
      })
      return 'done'
    })
  }

  async elections(): Promise<ElectionRecord[]> {
    return this.#records.toReversed()
  }

  /** The current result of an election; null: none. */
  get election(): Election | null {
    return this.#election !== null && this.#isRecent(this.#election.at, SENTINEL_TIMES.election) ? this.#election : null
  }

  get alive(): number {
    return this.#seenWithin(SENTINEL_TIMES.alive)
  }

  /** Whether a node may take the free lock now. */
  allows(nodeId: string): boolean {
    if (this.election === null) return true
    const rank = this.election.deputies.indexOf(nodeId)
    return rank >= 0 && this.#lock.now() >= this.election.at + rank * SENTINEL_TIMES.deputyStep
  }

  /** To be called when a node has become master. */
  masterChosen(): void {
    this.#election = null
  }

  #publish(record: Omit<ElectionRecord, 'at'>): void {
    const at = this.#lock.now()
    this.#election = { deputies: record.deputies, at, epoch: record.epoch, term: record.term }
    this.#records.push({ ...record, considered: record.considered.slice(0, KEPT_CONSIDERED), at })
    if (this.#records.length > KEPT_ELECTIONS) this.#records.shift()
    this.#lock.notify()
  }

  /** A time in the future means that the clock was set back. It is not recent, so it cannot block an election. */
  #isRecent(at: number, withinMs: number): boolean {
    const ageMs = this.#lock.now() - at
    return ageMs >= 0 && ageMs < withinMs
  }

  #countDownVotes(epoch: number): number {
    const now = this.#lock.now()
    return [...this.#opinions.values()].filter((opinion) => opinion.epoch === epoch && now < opinion.until).length
  }

  #seenWithin(ms: number): number {
    return [...this.#seen.values()].filter((at) => this.#lock.now() - at <= ms).length
  }
}
