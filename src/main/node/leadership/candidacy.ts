import { randomUUID } from 'node:crypto'
import type { NodeInfo } from '../../../shared/cluster/cluster.ts'
import { seenNodes, sightingsOf, type SeenNode, type Sighting } from '../../../shared/cluster/membership.ts'
import { canLead, isOwnRelease } from '../../../shared/cluster/releases.ts'
import { OWN_PAUSE_MS, QUIET_MS, type Timings } from '../../../shared/cluster/timings.ts'
import type { Acquired, ClusterState, HeartbeatReply, StaleLease } from '../../backend/cluster-state.ts'
import { mayOwnReleaseLead, ReleaseChange } from './release-claim.ts'
import { byScore } from './succession.ts'

/**
 * Pure functions that decide when a node tries to become master. Their aim is that the best candidate takes over
 * quickly, without all candidates trying at once. A wrong decision here cannot lead to two masters, because the lease
 * prevents that.
 */
export interface MasterObservation {
  /** Highest epoch known. */
  maxEpoch: number
  /** From the last heartbeat's reply; null: there was none yet. */
  reply: Pick<HeartbeatReply, 'incarnation' | 'master' | 'isMixed' | 'epoch' | 'election' | 'sentinels'> | null
  /** When that heartbeat was sent. All times here are of this node's monotonic clock, ms. */
  askedAt: number
  /** Since when there has been no master; null: there is one. */
  noMasterSince: number | null
  /** Since when the master's lock has not been renewed. */
  unrenewedSince: number
  /** The last known master. */
  lastMaster: string | null
  /**
   * The id of the data set (`incarnation`) in which this node last found a manifest; null if it never did. If the
   * current id differs, the cluster state has lost its data and it is not restored yet.
   */
  lastManifestIn: string | null
}

export const NO_OBSERVATION: MasterObservation = {
  maxEpoch: 0,
  reply: null,
  askedAt: 0,
  noMasterSince: null,
  unrenewedSince: 0,
  lastMaster: null,
  lastManifestIn: null,
}

/** Caps a candidate's wait: all candidates below this rank wait as long as the one at this rank. */
const LAST_RANK = 20

/**
 * Records the reply to a heartbeat. The master counts as missing or silent from the moment this node first notices it.
 * Time in which this node itself was disconnected does not count.
 */
export function recordHeartbeat(
  before: MasterObservation,
  reply: HeartbeatReply,
  askedAt: number,
  at: number,
  timings: Timings,
): MasterObservation {
  const maxEpoch = Math.max(before.maxEpoch, reply.epoch, reply.master?.epoch ?? 0)
  if (at - askedAt > OWN_PAUSE_MS) return { ...before, maxEpoch }
  const wasOutOfContact = askedAt - before.askedAt > timings.heartbeatMs + OWN_PAUSE_MS
  const was = wasOutOfContact ? null : before.reply?.master
  const isUnrenewed = was?.epoch === reply.master?.epoch && was?.renews === reply.master?.renews
  return {
    maxEpoch,
    reply,
    askedAt,
    noMasterSince: reply.master === null ? ((wasOutOfContact ? null : before.noMasterSince) ?? at) : null,
    unrenewedSince: isUnrenewed ? before.unrenewedSince : at,
    lastMaster: reply.master?.nodeId ?? before.lastMaster,
    lastManifestIn: reply.confirmed || reply.manifest !== null ? reply.incarnation : before.lastManifestIn,
  }
}

/** The properties of a node that matter when a master is chosen. */
export interface CandidateInfo {
  id: string
  role: NodeInfo['role']
  priority: number
  cpuPercent: number
  /**
   * The epoch in which this process was last master; 0 if it never was. A previous master goes first, because it may
   * remember data that the cluster state has lost.
   */
  remembered: number
  /** Whether this process has tried to become master before. */
  hasTried: boolean
}

export type Choice =
  /** `stale`: a lock that is no longer renewed and is to be taken over. */
  | { shouldTry: true; stale?: StaleLease }
  /** When to decide again. Null: only after another heartbeat. */
  | { shouldTry: false; inMs: number | null }

const NOT_NOW: Choice = { shouldTry: false, inMs: null }

/**
 * Returns how soon a candidate must send its next heartbeat, ms; Infinity if the usual interval is enough.
 *
 * Without sentinels, candidates try for a free lock in order of rank, `raceStepMs` apart. This order holds only if they
 * all notice the free lock at nearly the same time. So they send heartbeats more often shortly before it expires. They
 * start one heartbeat interval early, because they know the expiry time only that precisely.
 */
export function nextHeartbeatInMs(
  { reply, unrenewedSince }: MasterObservation,
  at: number,
  { leaseTtlMs, heartbeatMs, raceStepMs }: Timings,
): number {
  if (reply === null || reply.master === null || reply.sentinels > 0) return Infinity
  const untilExpiredMs = unrenewedSince + leaseTtlMs - at
  return untilExpiredMs < 0 ? Infinity : Math.max(raceStepMs / 2, untilExpiredMs - heartbeatMs)
}

/** Whether the decision depends on the other nodes, so that their list has to be read. */
export function dependsOnOthers(seen: MasterObservation, self: Pick<CandidateInfo, 'id' | 'hasTried'>): boolean {
  return seen.reply !== null && (seen.reply.master === null || isOwnLock(seen.reply.master, self))
}

/**
 * Whether this node still holds the lock, although it does not act as master. Either it could not release the lock
 * after its last term, or it took the lock and never received the reply.
 */
function isOwnLock({ nodeId }: { nodeId: string }, { id, hasTried }: Pick<CandidateInfo, 'id' | 'hasTried'>): boolean {
  return hasTried && nodeId === id
}

/** Decides whether this node should try to become master now. `nodes`: all nodes of the cluster. */
export function choose(
  seen: MasterObservation,
  self: CandidateInfo,
  nodes: readonly Sighting[],
  at: number,
  timings: Timings,
): Choice {
  const { reply } = seen
  if (reply === null || !canLead(self)) return NOT_NOW
  // The information is too old, e.g. from before an outage. There may be a master by now.
  if (at - seen.askedAt > timings.heartbeatMs + OWN_PAUSE_MS) return NOT_NOW
  if (dependsOnOthers(seen, self) && !mayOwnReleaseLead(nodes, null)) return NOT_NOW
  if (reply.master !== null && isOwnLock(reply.master, self))
    return { shouldTry: true, stale: { epoch: reply.master.epoch, renews: reply.master.renews } }
  if (reply.master !== null) return takeOver(seen, reply.master, nodes, at, timings)
  if (reply.election !== null) return reply.election.deputies.includes(self.id) ? { shouldTry: true } : NOT_NOW
  const newest = Math.max(seen.maxEpoch, ...nodes.map(({ info }) => info.maxEpoch))
  if (self.remembered > 0 && self.remembered >= newest) return { shouldTry: true }
  return afterWaiting(waitOf(seen, reply, self, nodes, newest, timings), seen, at)
}

/**
 * Takes over a lock that has not been renewed for twice its duration. It normally expires by itself, but would last
 * much longer if the cluster's clock was set back. If a node of another release could take it, it is taken over before it
 * expires, because that node cannot continue our runs.
 */
function takeOver(
  { unrenewedSince }: MasterObservation,
  { epoch, renews }: StaleLease,
  nodes: readonly Sighting[],
  at: number,
  timings: Timings,
): Choice {
  const hasRival = nodes.some(({ info }) => !isOwnRelease(info) && canLead(info))
  const left = unrenewedSince + (hasRival ? expiringAfterMs(timings) : 2 * timings.leaseTtlMs) - at
  return left <= 0 ? { shouldTry: true, stale: { epoch, renews } } : { shouldTry: false, inMs: left }
}

/** A lock that has not been renewed for this long is about to expire. A node learns of a renewal a heartbeat late. */
function expiringAfterMs({ leaseTtlMs, heartbeatMs, renewMs }: Timings): number {
  return Math.max(2 * renewMs, leaseTtlMs - 2 * heartbeatMs)
}

/** How long there must have been no master before this node tries, ms. */
function waitOf(
  seen: MasterObservation,
  reply: NonNullable<MasterObservation['reply']>,
  self: CandidateInfo,
  nodes: readonly Sighting[],
  newest: number,
  { sentinelGraceMs, raceStepMs }: Timings,
): number {
  const staggerMs = rankOf(seen, self, nodes) * raceStepMs
  // After a loss of data, wait for the last master, because only it can restore the data.
  const hasLostData = newest > reply.epoch || (seen.lastManifestIn ?? reply.incarnation) !== reply.incarnation
  // In a new cluster there has been no master yet, so sentinels have none to replace.
  const isLeftToSentinels = reply.sentinels > 0 && reply.epoch > 0
  return hasLostData || isLeftToSentinels ? sentinelGraceMs + staggerMs : staggerMs
}

function afterWaiting(waitMs: number, { noMasterSince }: MasterObservation, at: number): Choice {
  const left = (noMasterSince ?? at) + waitMs - at
  return left <= 0 ? { shouldTry: true } : { shouldTry: false, inMs: left }
}

/**
 * Returns how many nodes may try for the lock before this one. These are all better candidates, plus the previous
 * master if it is alive. That master goes first because it may remember data that the cluster state has lost.
 */
function rankOf({ lastMaster }: MasterObservation, self: CandidateInfo, nodes: readonly Sighting[]): number {
  const otherCandidates = nodes.filter(({ info, silentMs }) => {
    return info.id !== self.id && canLead(info) && isOwnRelease(info) && silentMs < QUIET_MS
  })
  return Math.min(
    LAST_RANK,
    otherCandidates.filter(({ info }) => info.id === lastMaster || (self.id !== lastMaster && byScore(info, self) < 0))
      .length,
  )
}

export interface CandidateDeps {
  cluster: ClusterState
  self: () => Omit<CandidateInfo, 'remembered' | 'hasTried'>
  timings: Timings
  /** Monotonic clock, ms. */
  monotonic: () => number
}

/** Tries to become master for one node: follows the heartbeats' replies and tries when it is this node's turn. */
export class MasterCandidate {
  readonly #deps: CandidateDeps
  #seen = NO_OBSERVATION
  #nodes: ReadonlyMap<string, SeenNode> = new Map()
  #isDisabled = false
  #hasTried = false
  /** The master of the latest epoch, if its release is known. `change` is set if that is another one. */
  #master: { epoch: number; change: ReleaseChange | null; lookAt: number } | null = null
  #wake: () => void = () => undefined
  #timer: NodeJS.Timeout | undefined

  constructor(deps: CandidateDeps) {
    this.#deps = deps
  }

  /** Highest epoch known. */
  get maxEpoch(): number {
    return this.#seen.maxEpoch
  }

  /** `askedAt`: when the heartbeat was sent, monotonic ms. */
  recordHeartbeat(reply: HeartbeatReply, askedAt: number): void {
    const { timings, monotonic } = this.#deps
    this.#seen = recordHeartbeat(this.#seen, reply, askedAt, monotonic(), timings)
    if (reply.master === null) this.#wake()
  }

  /** See {@link nextHeartbeatInMs}. */
  get nextHeartbeatInMs(): number {
    const { self, timings, monotonic } = this.#deps
    const ms = nextHeartbeatInMs(this.#seen, monotonic(), timings)
    return ms < timings.heartbeatMs && canLead(self()) ? ms : Infinity
  }

  /** Takes note of the epoch of a manifest that this node has applied. */
  noteEpoch(epoch: number): void {
    this.#seen = { ...this.#seen, maxEpoch: Math.max(this.#seen.maxEpoch, epoch) }
  }

  /** A node that is about to leave or to sleep is disabled: it does not try to become master. */
  setDisabled(isDisabled: boolean): void {
    this.#isDisabled = isDisabled
  }

  /** Calls `wake` when this node should try to become master. Returns the function that unsubscribes. */
  onChance(wake: () => void): () => void {
    this.#wake = wake
    return () => {
      this.#wake = () => undefined
      clearTimeout(this.#timer)
    }
  }

  /**
   * Tries once to become master, if it is this node's turn.
   * @param remembered the epoch in which this process was last master; 0 if it never was.
   */
  async tryBeMaster(remembered: number): Promise<Acquired | null> {
    const { cluster, self, timings, monotonic } = this.#deps
    const me = { ...self(), remembered, hasTried: this.#hasTried }
    if (this.#isDisabled || !canLead(me)) return null
    const master = this.#seen.reply?.isMixed ? this.#seen.reply.master : null
    if (master !== null && !isOwnLock(master, me) && (await this.#isOfOtherRelease(master))) return this.#depose(me)
    const untilExpiringMs = this.#seen.unrenewedSince + expiringAfterMs(timings) - monotonic()
    const needsNodes = dependsOnOthers(this.#seen, me) || (master !== null && untilExpiringMs <= 0)
    const nodes = needsNodes ? this.#sightings(await cluster.nodes('urgent')) : []
    // If this node is not listed, data was lost after its last heartbeat. Decide again after the next heartbeat.
    if (needsNodes && !nodes.some(({ info }) => info.id === me.id)) return null
    const choice = choose(this.#seen, me, nodes, monotonic(), timings)
    if (!choice.shouldTry)
      return this.#retryIn(needsNodes || master === null || choice.inMs === null ? choice.inMs : untilExpiringMs)
    return this.#acquire(me, nodes, choice.stale)
  }

  async #isOfOtherRelease({ nodeId, epoch }: { nodeId: string; epoch: number }): Promise<boolean> {
    if (this.#master?.epoch !== epoch) {
      const info = await this.#deps.cluster.node(nodeId).catch(() => null)
      this.#master = info && { epoch, change: isOwnRelease(info) ? null : new ReleaseChange(), lookAt: 0 }
    }
    return this.#master?.change != null
  }

  /** Takes the lock from a master of another release, once it is the turn of ours. */
  async #depose(me: CandidateInfo): Promise<Acquired | null> {
    const { cluster, timings, monotonic } = this.#deps
    const known = this.#master!
    if (monotonic() < known.lookAt) return null
    const nodes = this.#sightings(await cluster.nodes('urgent'))
    // Lesser candidates look less often, because a large cluster could not send its list to all of them each second.
    known.lookAt = monotonic() + rankOf(this.#seen, me, nodes) * timings.heartbeatMs
    const lease = await cluster.master('urgent')
    const isOurTurn = lease?.epoch === known.epoch && mayOwnReleaseLead(nodes, lease.nodeId)
    return known.change!.isDue(isOurTurn, monotonic()) ? this.#acquire(me, nodes, lease!) : null
  }

  async #acquire(me: CandidateInfo, nodes: readonly Sighting[], stale?: StaleLease): Promise<Acquired | null> {
    const claimed = Math.max(this.maxEpoch, me.remembered, ...nodes.map(({ info }) => info.maxEpoch))
    this.#hasTried = true
    const reply = await this.#deps.cluster.acquire(me.id, claimed, randomUUID(), stale)
    return reply.acquired ? reply : null
  }

  #retryIn(inMs: number | null): null {
    clearTimeout(this.#timer)
    if (inMs !== null) this.#timer = setTimeout(() => this.#wake(), inMs)
    return null
  }

  #sightings(nodes: readonly NodeInfo[]): Sighting[] {
    const at = this.#deps.monotonic()
    this.#nodes = seenNodes(this.#nodes, nodes, at)
    return sightingsOf(this.#nodes, at)
  }
}
