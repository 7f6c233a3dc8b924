import { isOwnRelease } from '../../../shared/cluster/releases.ts'
import { randomUUID } from 'node:crypto'
import { steadyNow } from '../../../shared/clock.ts'
import type { Intent, Lease, Manifest, NodeInfo, ReportBatch } from '../../../shared/cluster/cluster.ts'
import type { GivenTurns, TurnRequest } from '../../../shared/cluster/limit-turns.ts'
import type { RunView } from '../../../shared/results/run.ts'
import type {
  Acquired,
  AggregateCommit,
  Applied,
  ClusterState,
  Commit,
  Guarded,
  HeartbeatReply,
  LastHeartbeat,
  LiveRun,
  Member,
  NotAcquired,
  Occupant,
  Poll,
  StaleLease,
  StopRecord,
  Topic,
} from '../cluster-state.ts'
import { Notifications } from '../notifications.ts'
import { MemoryJobs } from './jobs.ts'
import { MemoryTurns } from './limit-turns.ts'
import { MemoryResults } from './results.ts'
import { MemorySentinels } from './sentinels.ts'

interface MemoryClusterOptions {
  /** The cluster's clock, ms since the epoch. Default: the steady clock. */
  now?: () => number
  /** How long a lease is valid without being renewed, ms. */
  leaseTtlMs?: number
  incarnation?: string
}

/** How many users' commands are kept while there is no master. */
const KEPT_INTENTS = 1000

/**
 * The cluster state of a single machine, and of several nodes in tests. Each method is atomic because it never waits.
 * Objects passed in or out must not be changed by either side.
 */
export class MemoryClusterState implements ClusterState {
  readonly #now: () => number
  readonly #leaseTtlMs: number
  readonly #incarnation: string
  readonly #notifications = new Notifications()
  readonly #results = new MemoryResults(() => this.#now())
  readonly sentinels = new MemorySentinels({
    now: () => this.#now(),
    epoch: () => this.#epoch,
    holder: () => this.#holder(),
    nodes: () => [...this.#nodes.values()],
    revoke: () => (this.#lease = null),
    guarded: (lease, step) => this.#guarded(lease, step),
    notify: () => this.#notifyOfMaster(),
  })
  readonly jobs = new MemoryJobs({
    guarded: (lease, step) => this.#guarded(lease, step),
    notify: (topic) => this.#notifications.notify(topic),
  })
  readonly #turns = new MemoryTurns()
  readonly #nodes = new Map<string, NodeInfo>()
  readonly #lastHeartbeats = new Map<string, LastHeartbeat>()
  readonly #connected = new Map<string, boolean>()
  readonly #manifests = new Map<string, Manifest>()
  readonly #stops = new Map<string, StopRecord>()
  readonly #intents: Intent[] = []
  #lease: Lease | null = null
  #leaseUntil = 0
  #epoch = 0
  #revision = 0

  constructor(options: MemoryClusterOptions = {}) {
    this.#now = options.now ?? steadyNow
    this.#leaseTtlMs = options.leaseTtlMs ?? 5000
    this.#incarnation = options.incarnation ?? randomUUID()
  }

  async heartbeat(info: NodeInfo, applied: Applied): Promise<HeartbeatReply> {
    this.#nodes.set(info.id, info)
    this.#notifications.notify('nodes')
    const [holder, now] = [this.#holder(), this.#now()]
    return {
      now,
      ...this.#recordHeartbeat(info, now, holder !== null),
      incarnation: this.#incarnation,
      master: holder && { nodeId: holder.nodeId, epoch: holder.epoch, renews: holder.renews },
      ...(!this.#nodes.values().every(isOwnRelease) && { isMixed: true }),
      epoch: this.#epoch,
      ...this.#manifestOf(info, applied),
      stops: [...this.#stops.values()],
      accepted: this.#results.accepted(info.id, info.boot),
      election: this.sentinels.election,
      sentinels: this.sentinels.alive,
    }
  }

  async claim(nodeId: string, boot: string, former: Pick<Occupant, 'boot' | 'beat'> | null): Promise<Occupant | null> {
    const [known, now] = [this.#lastHeartbeats.get(nodeId), this.#now()]
    if (known !== undefined && known.boot !== boot && (known.boot !== former?.boot || known.beat !== former.beat)) {
      return {
        boot: known.boot,
        beat: known.beat,
        silentMs: now - known.at,
        connected: this.#connected.get(known.boot) ?? null,
      }
    }
    this.#lastHeartbeats.set(nodeId, { nodeId, boot, beat: 0, at: now })
    return null
  }

  async leave(nodeId: string, boot: string): Promise<void> {
    if (this.#nodes.get(nodeId)?.boot === boot) this.#remove(nodeId)
    this.#notifications.notify('nodes')
  }

  async nodes(): Promise<NodeInfo[]> {
    return [...this.#nodes.values()]
  }

  async node(id: string): Promise<NodeInfo | null> {
    return this.#nodes.get(id) ?? null
  }

  async members(): Promise<Member[]> {
    return [...this.#nodes.values()].map((info) => ({ info, connected: this.#connected.get(info.boot) ?? null }))
  }

  /** There are no real connections here. Tests that simulate a network set their state. */
  setConnected(boot: string, connected: boolean | null): void {
    if (connected === null) this.#connected.delete(boot)
    else this.#connected.set(boot, connected)
  }

  async acquire(nodeId: string, claimed: number, token: string, stale?: StaleLease): Promise<Acquired | NotAcquired> {
    const holder = this.#holder()
    if (holder !== null && !(holder.epoch === stale?.epoch && holder.renews === stale.renews))
      return { acquired: false, holder: { ...holder } }
    if (!this.sentinels.allows(nodeId)) return { acquired: false, holder: null }
    this.sentinels.masterChosen()
    const former = this.#epoch
    this.#epoch = nextEpoch(Math.max(this.#epoch, claimed), Math.floor(this.#now()))
    this.#lease = { nodeId, epoch: this.#epoch, token, renews: 0 }
    this.#leaseUntil = this.#now() + this.#leaseTtlMs
    this.#notifyOfMaster()
    const snapshot = {
      epoch: former,
      revision: this.#revision,
      manifests: [...this.#manifests.values()],
      aggregates: this.#results.aggregates(),
      heard: [...this.#lastHeartbeats.values()],
    }
    return { acquired: true, lease: { ...this.#lease }, snapshot }
  }

  async renew(lease: Lease): Promise<Guarded> {
    return this.#guarded(lease, (held) => {
      held.renews += 1
      this.#leaseUntil = this.#now() + this.#leaseTtlMs
      return 'done'
    })
  }

  async release(lease: Lease): Promise<void> {
    this.#guarded(lease, () => {
      this.#lease = null
      this.#notifyOfMaster()
    })
  }

  async master(): Promise<Lease | null> {
    const holder = this.#holder()
    return holder && { ...holder }
  }

  async poll(lease: Lease, cursor: string): Promise<Guarded<Poll>> {
    return this.#guarded(lease, () => ({
      now: this.#now(),
      revision: this.#revision,
      nodes: [...this.#nodes.values()],
      intents: this.#intents.splice(0),
      ...this.#results.after(cursor),
    }))
  }

  async intents(lease: Lease): Promise<Guarded<Intent[]>> {
    return this.#guarded(lease, () => this.#intents.splice(0))
  }

  async commit(lease: Lease, commit: Commit): Promise<Guarded<'done' | 'conflict' | { alive: string }>> {
    return this.#guarded(lease, () => {
      if (commit.expectRevision !== this.#revision || commit.revision <= this.#revision) return 'conflict'
      const alive = commit.removed.find(({ nodeId, boot, beat }) => this.#hasNewHeartbeat(nodeId, boot, beat))
      if (alive !== undefined) return { alive: alive.nodeId }
      this.#apply(commit)
      return 'done'
    })
  }

  async report(batch: ReportBatch): Promise<{ accepted: number }> {
    const accepted = this.#results.report(batch)
    this.#notifications.notify('results')
    return { accepted }
  }

  async commitAggregate(lease: Lease, aggregate: AggregateCommit): Promise<Guarded<'done' | 'conflict'>> {
    return this.#guarded(lease, () => {
      const outcome = this.#results.commit(aggregate)
      if (outcome === 'done' && aggregate.view.run.scenarioOf === undefined) this.#notifications.notify('live')
      return outcome
    })
  }

  async views(): Promise<RunView[]> {
    return this.#results.views()
  }

  async live(runId: string, afterMs: number, limit?: number): Promise<LiveRun | null> {
    return this.#results.live(runId, afterMs, limit)
  }

  async savedState({ id }: { id: string }): Promise<string | null> {
    return this.#results.aggregates().find(({ runId }) => runId === id)?.state ?? null
  }

  async forget(runId: string): Promise<void> {
    this.#results.forget(runId)
    this.#notifications.notify('live')
  }

  async request(intent: Intent): Promise<void> {
    this.#intents.push(intent)
    if (this.#intents.length > KEPT_INTENTS) this.#intents.shift()
    this.#notifications.notify('intents')
  }

  async takeTurns(request: TurnRequest): Promise<GivenTurns> {
    return this.#turns.take(request, this.#now())
  }

  async stop(record: StopRecord): Promise<void> {
    const known = this.#stops.get(record.taskId)
    if (known === undefined || known.orderNo < record.orderNo) this.#stops.set(record.taskId, record)
    this.#notifications.notify('work')
  }

  watch(topic: Topic, listener: () => void): () => void {
    return this.#notifications.watch(topic, listener)
  }

  async close(): Promise<void> {
    this.#notifications.clear()
  }

  #holder(): Lease | null {
    return this.#now() < this.#leaseUntil ? this.#lease : null
  }

  #guarded<T>(lease: Lease, step: (held: Lease) => T): Guarded<T> {
    const holder = this.#holder()
    if (holder?.epoch === lease.epoch && holder.token === lease.token) return { ok: true, value: step(holder) }
    return { ok: false, fenced: holder && { epoch: holder.epoch, nodeId: holder.nodeId } }
  }

  /** Stores this heartbeat, and returns information about the previous one with the same node id. */
  #recordHeartbeat(
    { id, boot, beat }: NodeInfo,
    at: number,
    isLed: boolean,
  ): Pick<HeartbeatReply, 'heardBefore' | 'other'> {
    const before = this.#lastHeartbeats.get(id)
    this.#lastHeartbeats.set(id, { nodeId: id, boot, beat, at })
    const isOwn = before?.boot === boot
    return { heardBefore: isLed ? null : isOwn ? before.beat : 0, other: isOwn ? null : (before ?? null) }
  }

  #remove(nodeId: string): void {
    this.#nodes.delete(nodeId)
    this.#lastHeartbeats.delete(nodeId)
  }

  /** A manifest is for one boot: a restarted node never gets the one of its previous process. */
  #manifestOf(info: NodeInfo, applied: Applied): Pick<HeartbeatReply, 'manifest' | 'confirmed'> {
    const manifest = this.#manifests.get(info.id)
    if (manifest === undefined || manifest.boot !== info.boot) return { manifest: null, confirmed: false }
    const confirmed = manifest.epoch === applied.epoch && manifest.revision === applied.revision
    return { manifest: confirmed ? null : manifest, confirmed }
  }

  #notifyOfMaster(): void {
    this.#notifications.notify('nodes')
    this.#notifications.notify('master')
  }

  /** Whether a node that is to be removed as lost has sent a heartbeat since. */
  #hasNewHeartbeat(nodeId: string, boot: string, beat: number): boolean {
    const node = this.#nodes.get(nodeId)
    return node !== undefined && (node.boot !== boot || node.beat !== beat)
  }

  #apply(commit: Commit): void {
    for (const { nodeId } of commit.removed) this.#remove(nodeId)
    this.#manifests.clear()
    for (const manifest of commit.manifests) this.#manifests.set(manifest.nodeId, manifest)
    this.#revision = commit.revision
    const carried = new Set(
      commit.manifests.flatMap((manifest) => manifest.assignments.map((assignment) => assignment.taskId)),
    )
    for (const taskId of this.#stops.keys()) if (!carried.has(taskId)) this.#stops.delete(taskId)
    this.#notifications.notify('work')
  }
}

/** Uses the same rule as the Redis script `acquire`. See `redis/cluster/cluster-scripts.ts` for the explanation. */
function nextEpoch(highest: number, now: number): number {
  const ahead = Math.max(0, highest + 1 - now)
  return now + (ahead > 1000 ? Math.ceil(ahead / 1000) * 1000 : ahead)
}
