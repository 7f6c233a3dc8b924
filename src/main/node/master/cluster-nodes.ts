import { isOwnRelease } from '../../../shared/cluster/releases.ts'
import type { NodeInfo } from '../../../shared/cluster/cluster.ts'
import { Membership, type Sighting } from '../../../shared/cluster/membership.ts'
import { NEXT_HEARTBEAT_MS, type Timings } from '../../../shared/cluster/timings.ts'
import type { Commit, LastHeartbeat, Member } from '../../backend/cluster-state.ts'
import type { WorkNodeDriver } from '../common/driver.ts'
import { bootKey } from '../common/process.ts'

/** A node that is lost `losses` times within `withinMs` gets no load for `quarantineMs`. */
const FLAPPING = { losses: 3, withinMs: 60_000, quarantineMs: 300_000 }
/** Maximum number of previous boots that are remembered. */
const MAX_PREVIOUS_BOOTS = 10_000

/**
 * - `alive`: has sent a heartbeat recently.
 * - `silent`: has sent no recent heartbeat, but may still be sending load.
 * - `lost`: has certainly stopped sending load.
 * - `gone`: has left the cluster or was restarted.
 */
export type Presence = 'alive' | 'silent' | 'lost' | 'gone'

/** What is known of a listed node besides its heartbeats. */
interface Listed {
  connected: boolean | null
  /** Since when it is missing from the member list, monotonic ms; null: it is listed. */
  missingSince: number | null
  /** A user has declared it dead. */
  isDeclaredDead: boolean
  /** It was counted as lost, and has sent no heartbeat since. Its restart is then part of the same loss. */
  isLossCounted: boolean
}

/** The nodes as the master sees them, and which of them may be given load. */
export class ClusterNodes {
  readonly #timings: Pick<Timings, 'lostAfterMs' | 'goneAfterMs'>
  readonly #silentBefore: (info: NodeInfo) => number
  readonly #membership = new Membership()
  readonly #listed = new Map<string, Listed>()
  /** Boots that this master knew and that are no longer listed. */
  readonly #gone = new Set<string>()
  readonly #losses = new Map<string, number[]>()
  #dismissed = new Set<string>()
  /** Rises when nodes come, leave, or change how much load they accept. */
  version = 0
  #watchedSince: number | null = null

  /** `silentBefore`: how long a node had already been silent when it is seen for the first time, ms. */
  constructor(
    timings: Pick<Timings, 'lostAfterMs' | 'goneAfterMs'>,
    silentBefore: (info: NodeInfo) => number = () => 0,
  ) {
    this.#timings = timings
    this.#silentBefore = silentBefore
  }

  /** False before the first member list was read. Until then no node may be treated as lost. */
  get hasMemberList(): boolean {
    return this.#membership.readAt !== null
  }

  /** When the member list was last read, monotonic ms. */
  get readAt(): number {
    return this.#membership.readAt ?? 0
  }

  /** Number of nodes listed. */
  get size(): number {
    return this.#membership.size
  }

  /** `at`: monotonic, ms. */
  update(members: readonly Member[], at: number): void {
    const pauseMs = this.#membership.startReading(at)
    this.#watchedSince = (this.#watchedSince ?? at) + pauseMs
    for (const member of members) this.#record(member)
    const listed = new Set(members.map(({ info }) => info.id))
    for (const info of this.#membership.all()) if (!listed.has(info.id)) this.#noteMissing(info, at)
  }

  /** All listed nodes that can execute load, now or later. */
  known(): NodeInfo[] {
    return this.#membership.all().filter(isWorker)
  }

  /** The nodes of `known()`, each with how long it has been silent. */
  sightings(): Sighting[] {
    return this.#membership.sightings().filter(({ info }) => isWorker(info))
  }

  /** As `sightings()`, with sentinels and the nodes of other releases. */
  allSightings(): Sighting[] {
    return this.#membership.sightings()
  }

  /** The last heartbeat of this boot of a node. */
  find(id: string, boot: string): NodeInfo | null {
    const info = this.#membership.find(id)
    return info?.boot === boot ? info : null
  }

  /** The newest boot of a node. */
  named(id: string): NodeInfo | null {
    return this.#membership.find(id)
  }

  presenceOf(id: string, boot: string): Presence {
    const info = this.#membership.find(id)
    if (info?.boot === boot) return this.#presenceOf(info)
    if (info !== null || this.#gone.has(bootKey({ nodeId: id, boot }))) return 'gone'
    // Only the previous master has seen this node. It may be alive, but not listed again yet.
    return this.readAt - (this.#watchedSince ?? 0) > this.#timings.lostAfterMs ? 'gone' : 'silent'
  }

  /** Nodes that may be given load. One that is missing from the list has probably just left. */
  usable(): NodeInfo[] {
    return this.known().filter(
      (info) =>
        this.#presenceOf(info) === 'alive' && !info.drained && !this.#isMissing(info.id) && !this.#isFlapping(info.id),
    )
  }

  /**
   * Lost nodes that can be removed, each with its last heartbeat number. The removal is refused if a newer heartbeat
   * has arrived.
   */
  lost(): Commit['removed'] {
    return this.#membership
      .all()
      .filter((info) => this.#presenceOf(info) === 'lost')
      .map(({ id, boot, beat }) => ({ nodeId: id, boot, beat }))
  }

  /** Treats a node as alive again, because the cluster state has received a newer heartbeat from it. */
  markAlive(id: string): void {
    this.#membership.confirm(id)
    const listed = this.#listed.get(id)
    if (listed !== undefined) listed.isDeclaredDead = false
  }

  /** Declares a node dead on a user's command. Returns false, and does nothing, if the node is not silent. */
  declareDead(id: string): boolean {
    const listed = this.#listed.get(id)
    if (listed === undefined || this.#membership.silentMs(id) < this.#timings.goneAfterMs) return false
    listed.isDeclaredDead = true
    this.#dismissed.add(id)
    return true
  }

  /** The ids of the nodes that were declared dead since the last call. */
  takeDismissed(): Set<string> {
    const ids = this.#dismissed
    this.#dismissed = new Set()
    return ids
  }

  /** Records a loss of this node: its work had to be given to others. See `FLAPPING`. */
  countLoss(id: string): void {
    const listed = this.#listed.get(id)
    if (listed === undefined || listed.isLossCounted) return
    listed.isLossCounted = true
    const since = this.readAt - FLAPPING.quarantineMs
    this.#losses.set(id, [...(this.#losses.get(id) ?? []).filter((at) => at > since), this.readAt])
  }

  #record({ info, connected }: Member): void {
    const before = this.#membership.find(info.id)
    if (before !== null && this.#isOutdated(info, before)) return
    if (before !== null && before.boot !== info.boot) {
      this.countLoss(info.id)
      this.#remove(before)
    }
    const isSilent = before?.boot === info.boot && before.beat === info.beat
    const hasChanged =
      !isSilent &&
      (before?.boot !== info.boot ||
        before.drained !== info.drained ||
        before.ownRunsOnly !== info.ownRunsOnly ||
        before.maxRate !== info.maxRate ||
        this.#presenceOf(before) !== 'alive')
    if (hasChanged || this.#isMissing(info.id)) this.version += 1
    this.#membership.see(info, before === null ? this.#silentBefore(info) : 0)
    this.#gone.delete(bootKey({ nodeId: info.id, boot: info.boot }))
    const known = isSilent ? this.#listed.get(info.id) : undefined
    this.#listed.set(info.id, { isDeclaredDead: false, isLossCounted: false, ...known, connected, missingSince: null })
  }

  /**
   * Detects a delayed heartbeat from before the node was restarted, by the earlier start time of its process. If the
   * machine's clock was set back, the new process has the earlier start time instead. Its heartbeats are then ignored
   * until the old process counts as silent.
   */
  #isOutdated({ id, boot, startedAt = 0 }: NodeInfo, known: NodeInfo): boolean {
    return (
      boot !== known.boot &&
      startedAt < (known.startedAt ?? 0) &&
      this.#membership.silentMs(id) < this.#timings.goneAfterMs
    )
  }

  /** After data loss, nodes reappear with their next heartbeat. Only a node that is missing for longer has left. */
  #noteMissing(info: NodeInfo, at: number): void {
    const listed = this.#listed.get(info.id)
    if (listed === undefined) return
    listed.missingSince ??= at
    if (at - listed.missingSince >= NEXT_HEARTBEAT_MS) this.#remove(info)
  }

  #remove({ id, boot }: NodeInfo): void {
    this.version += 1
    this.#membership.remove(id)
    this.#listed.delete(id)
    this.#gone.add(bootKey({ nodeId: id, boot }))
    const oldest = this.#gone.values().next().value
    if (this.#gone.size > MAX_PREVIOUS_BOOTS && oldest !== undefined) this.#gone.delete(oldest)
  }

  #presenceOf({ id }: NodeInfo): Exclude<Presence, 'gone'> {
    const silentMs = this.#membership.silentMs(id)
    if (silentMs < this.#timings.goneAfterMs) return 'alive'
    const { connected, isDeclaredDead } = this.#listed.get(id) ?? { connected: null, isDeclaredDead: false }
    return silentMs > this.#timings.lostAfterMs || connected === false || isDeclaredDead ? 'lost' : 'silent'
  }

  #isMissing(id: string): boolean {
    return (this.#listed.get(id)?.missingSince ?? null) !== null
  }

  #isFlapping(id: string): boolean {
    const losses = this.#losses.get(id) ?? []
    return (
      losses.some((at, index) => (losses[index + FLAPPING.losses - 1] ?? Infinity) - at <= FLAPPING.withinMs) &&
      this.readAt - (losses.at(-1) ?? 0) < FLAPPING.quarantineMs
    )
  }
}

function isWorker(info: NodeInfo): boolean {
  return info.role !== 'sentinel' && isOwnRelease(info)
}

/**
 * How long each node had been silent when this term began. This lets a new master continue the timeouts of its
 * predecessor instead of restarting them.
 *
 * This is the only place where timestamps decide whether a node is alive. They all come from the cluster's clock, and
 * are trusted only for the period in which this node had no connection problems itself (`UnbrokenContact`).
 */
export class SilenceBeforeTerm {
  readonly #lastHeartbeats: ReadonlyMap<string, LastHeartbeat>
  readonly #worker: Pick<WorkNodeDriver, 'clusterNow' | 'watchedMs' | 'info'>

  constructor(heartbeats: readonly LastHeartbeat[], worker: Pick<WorkNodeDriver, 'clusterNow' | 'watchedMs' | 'info'>) {
    this.#lastHeartbeats = new Map(heartbeats.map((each) => [bootKey(each), each]))
    this.#worker = worker
  }

  /** Silence of a node before the term, ms; 0 if it has sent a heartbeat since the term began. */
  of({ id, boot, beat }: Pick<NodeInfo, 'id' | 'boot' | 'beat'>): number {
    const last = this.#lastHeartbeats.get(bootKey({ nodeId: id, boot }))
    if (last?.beat !== beat) return 0
    const { watchedMs, info } = this.#worker
    return Math.max(0, Math.min(this.#worker.clusterNow() - last.at - info.clockErrorMs, watchedMs))
  }
}
