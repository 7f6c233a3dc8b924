import { JOIN_WORKER } from '../../shared/cluster/host-commands.ts'
import type { Lease, NodeInfo } from '../../shared/cluster/cluster.ts'
import { Membership } from '../../shared/cluster/membership.ts'
import { clusterRelease, releaseOf } from '../../shared/cluster/releases.ts'
import {
  FORGOTTEN_MS,
  OWN_PAUSE_MS,
  QUIET_MS,
  SHOWN_AS_LOST_MS,
  TIMINGS,
  UNRENEWED_MS,
} from '../../shared/cluster/timings.ts'
import type { ClusterView, NodeRow } from '../../shared/contract/contract.ts'
import { quoteForAnyShell } from '../../shared/shell-command.ts'
import type { ClusterState } from '../backend/cluster-state.ts'
import { VERSION } from '../../shared/version.ts'

/** Facts about this node that do not change while it runs. */
export interface ThisNode {
  id: string
  mode: ClusterView['mode']
  /** The address of Redis, without user and password. */
  address: string | null
  namespace: string | null
  /** Whether the cluster has a secret, which a new node needs to join. */
  secured: boolean
  /** Whether this node has joined with a join code. New nodes then do so too. */
  hasJoinCode?: boolean
  /** The variables in which a new node needs the login of Redis. */
  loginVariables?: string[]
}

/** Number of former nodes whose names are remembered. */
const MAX_FORMER = 1000

type Clocks = { now: () => number; monotonic: () => number }

/**
 * Tracks the cluster for screens and commands: its nodes, its master, and whether Redis can be reached. A master counts
 * as alive while it keeps renewing its lease. Without a connection, the last known state is shown.
 */
export class ClusterWatch {
  readonly #cluster: Pick<ClusterState, 'nodes' | 'master'>
  readonly #here: ThisNode
  readonly #clocks: Clocks
  readonly #members = new Membership(OWN_PAUSE_MS)
  /** Nodes that were removed from the cluster because their heartbeats stopped. They are shown as lost for a while. */
  readonly #removed = new Set<string>()
  /** Nodes that are not shown any more, with their last heartbeats. */
  readonly #former = new Map<string, NodeInfo>()
  #lease: Lease | null = null
  /** Monotonic time at which the lease was last renewed. */
  #renewedAt: number
  /** Monotonic time of the last successful read of the cluster state; null before the first. */
  #answeredAt: number | null = null
  #contactAt: number | null = null
  #connected = true
  #formerMaster: string | null = null
  #looking: Promise<void> | null = null

  constructor(
    cluster: Pick<ClusterState, 'nodes' | 'master'>,
    here: ThisNode,
    clocks: Clocks = { now: Date.now, monotonic: () => performance.now() },
  ) {
    this.#cluster = cluster
    this.#here = here
    this.#clocks = clocks
    this.#renewedAt = clocks.monotonic()
  }

  /**
   * Reads the state once; concurrent callers share the read. Never throws: a failure is visible in the view as
   * `connected: false`.
   */
  async refresh(): Promise<void> {
    this.#looking ??= this.#read('urgent').finally(() => (this.#looking = null))
    return this.#looking
  }

  /** Like {@link refresh}, but waits for a Redis that pauses. For callers that act on the nodes. */
  async refreshPatiently(): Promise<void> {
    await this.refresh()
    if (!this.#connected) await this.#read()
  }

  /** Order: this node, then load nodes, sentinels and lost nodes, each by name. */
  rows(): NodeRow[] {
    const now = this.#clocks.monotonic()
    const release = clusterRelease(this.#members.sightings(this.#seenAt(now)), this.#lease?.nodeId ?? null, VERSION)
    const master = this.#hasMaster(now) ? this.#lease?.nodeId : undefined
    return this.#sightings(now)
      .map(({ info, silentMs }) => ({
        info,
        silentMs,
        isMaster: info.id === master,
        isThis: info.id === this.#here.id,
        state: stateOf(info, silentMs, release),
      }))
      .sort(
        (a, b) =>
          Number(b.isThis) - Number(a.isThis) ||
          rankOf(a) - rankOf(b) ||
          a.info.name.localeCompare(b.info.name, 'en', { numeric: true }),
      )
  }

  view(): Omit<ClusterView, 'queuedStops'> {
    const now = this.#clocks.monotonic()
    const { id, mode, address, namespace } = this.#here
    const hasMaster = this.#hasMaster(now)
    return {
      mode,
      address,
      namespace,
      thisNode: id,
      connected: this.#connected,
      lastContactAt: this.#contactAt,
      master:
        hasMaster && this.#lease !== null
          ? {
              nodeId: this.#lease.nodeId,
              name: this.nameOf(this.#lease.nodeId),
              epoch: this.#lease.epoch,
              renewedMs: Math.round(this.#seenAt(now) - this.#renewedAt),
            }
          : null,
      masterlessMs: hasMaster ? null : Math.round(this.#seenAt(now) - this.#renewedAt),
      formerMaster: hasMaster ? null : this.#formerMaster,
      sentinels: this.#sentinels(now),
      workersStopInMs:
        this.#connected || mode === 'local'
          ? null
          : Math.max(0, Math.round(TIMINGS.runLeaseMs - (now - (this.#answeredAt ?? now)))),
      ...this.#commands(),
    }
  }

  /** The name of a node, also after it has left. */
  nameOf(id: string): string {
    return (this.#members.find(id) ?? this.#former.get(id))?.name ?? id
  }

  /** Removes a node from the list until it sends another heartbeat. */
  forget(id: string): void {
    const info = this.#members.find(id)
    if (info === null) return
    this.#members.remove(id)
    this.#removed.delete(id)
    this.#former.set(id, info)
    const oldest = this.#former.keys().next().value
    if (this.#former.size > MAX_FORMER && oldest !== undefined) this.#former.delete(oldest)
  }

  async #read(urgency?: 'urgent'): Promise<void> {
    try {
      const [nodes, lease] = await Promise.all([this.#cluster.nodes(urgency), this.#cluster.master(urgency)])
      this.#update(nodes, lease)
    } catch {
      this.#connected = false
    }
  }

  #update(nodes: readonly NodeInfo[], lease: Lease | null): void {
    const now = this.#clocks.monotonic()
    this.#renewedAt += this.#members.startReading(now)
    for (const info of nodes) this.#updateNode(info)
    const listed = new Set(nodes.map(({ id }) => id))
    for (const { id } of this.#members.all()) if (!listed.has(id)) this.#noteMissing(id)
    if (lease !== null && (lease.epoch !== this.#lease?.epoch || lease.renews !== this.#lease.renews))
      this.#renewedAt = now
    if (this.#lease !== null && lease?.nodeId !== this.#lease.nodeId)
      this.#formerMaster = this.nameOf(this.#lease.nodeId)
    if (lease !== null) this.#formerMaster = this.nameOf(lease.nodeId)
    this.#lease = lease
    this.#connected = true
    this.#answeredAt = now
    this.#contactAt = this.#clocks.now()
  }

  #updateNode(info: NodeInfo): void {
    const former = this.#former.get(info.id)
    const isFormer = this.#members.find(info.id) === null && former?.boot === info.boot && former.beat === info.beat
    if (isFormer) return // it has sent nothing since it was removed from the list
    this.#members.see(info)
    this.#removed.delete(info.id)
    if (this.#members.silentMs(info.id) > FORGOTTEN_MS) this.forget(info.id)
  }

  /**
   * Handles a node that is no longer listed. If it sent heartbeats until then, it left cleanly and is not shown as
   * lost.
   */
  #noteMissing(id: string): void {
    const silentMs = this.#members.silentMs(id)
    if (silentMs < QUIET_MS || silentMs > FORGOTTEN_MS) this.forget(id)
    else this.#removed.add(id)
  }

  /** All nodes. `silentMs` is null while a node counts as alive. */
  #sightings(now: number): { info: NodeInfo; silentMs: number | null }[] {
    return this.#members.sightings(this.#seenAt(now)).map(({ info, silentMs }) => {
      const isLost = this.#removed.has(info.id) || silentMs >= SHOWN_AS_LOST_MS
      return { info, silentMs: isLost ? Math.round(silentMs) : null }
    })
  }

  #hasMaster(now: number): boolean {
    return this.#lease !== null && this.#seenAt(now) - this.#renewedAt < UNRENEWED_MS
  }

  /** The end time for measuring a node's silence: now, or the last successful read while disconnected. */
  #seenAt(now: number): number {
    return this.#connected ? now : (this.#answeredAt ?? now)
  }

  #sentinels(now: number): ClusterView['sentinels'] {
    const all = this.#sightings(now).filter(({ info }) => info.role === 'sentinel')
    return {
      alive: all.filter(({ silentMs }) => silentMs === null).length,
      registered: all.length,
      quorum: Math.floor(all.length / 2) + 1,
    }
  }

  #commands(): Pick<ClusterView, 'joinCommand' | 'sentinelCommand' | 'joinVariables'> {
    const { mode, address, namespace, secured, loginVariables = [] } = this.#here
    if (mode === 'local' || address === null) return { joinCommand: null, sentinelCommand: null }
    if (this.#here.hasJoinCode === true) return { joinCommand: JOIN_WORKER, sentinelCommand: null }
    const where = [
      `--redis ${quoteForAnyShell(address)}`,
      ...(namespace === null || namespace === 'default' ? [] : [`--namespace ${namespace}`]),
      ...(secured ? ['--secret-file cluster.secret'] : []),
    ].join(' ')
    return {
      joinCommand: `stampede worker --may-lead ${where}`,
      sentinelCommand: `stampede sentinel ${where} --sentinels 3`,
      ...(loginVariables.length > 0 && { joinVariables: loginVariables }),
    }
  }
}

function rankOf({ info, state }: NodeRow): number {
  return state === 'lost' ? 2 : info.role === 'sentinel' ? 1 : 0
}

/**
 * Above these limits a node is shown as hot, because its own delays may distort the response times that it measures.
 */
const HOT_CPU_PERCENT = 90
const HOT_LOOP_LAG_MS = 20

function stateOf(info: NodeInfo, silentMs: number | null, release: string): NodeRow['state'] {
  const { drained, parked, cpuPercent, loopLagMs } = info
  if (silentMs !== null) return 'lost'
  if (releaseOf(info) !== release) return 'incompatible'
  if (parked) return 'parked'
  if (drained) return 'drained'
  return cpuPercent > HOT_CPU_PERCENT || loopLagMs > HOT_LOOP_LAG_MS ? 'hot' : 'ok'
}
