import type { Applied, ClusterState } from '../../src/main/backend/cluster-state.ts'
import type { Lease, NodeInfo } from '../../src/shared/cluster/cluster.ts'
import { decorated } from '../../src/shared/decorated.ts'
import { SavedChanges } from './saved-changes.ts'

/** A disconnected worker stops within its lease plus this tolerance, ms (guarantee 5 in docs/reference/cluster.md). */
const RUN_LEASE_MS = 10_000
const TOLERANCE_MS = 250
/** Time from receiving a stop to the last arrival, ms: all nodes stop at the same moment, shortly after. */
const STOPS_WITHIN_MS = 2000

/** Results that the cluster state has accepted, by `run node#boot` and sequence number. */
export type Accepted = Map<string, Map<number, { second: number; started: number }>>

/**
 * Checks the guarantees of docs/reference/cluster.md that must hold at every moment: observes all writes that the cluster state
 * accepts, in their order, and the load that engines send.
 */
export class Invariants {
  /** Violations of guarantees that must always hold. */
  readonly broken: string[] = []
  /** Recoveries that took too long or were not complete. */
  readonly missed: string[] = []
  readonly acquired: Lease[] = []
  readonly accepted: Accepted = new Map()
  /** When each master was elected, virtual time. */
  readonly acquiredAt: number[] = []
  readonly #now: () => number
  readonly #forgetful: () => boolean
  readonly #stopped = new Map<string, number>()
  readonly #holders = new Map<number, string>()
  readonly #applied = new Map<string, Applied & { beat: number }>()

  /** @param forgetful returns true if Redis has lost data, and with it possibly the last epoch */
  constructor(now: () => number, forgetful: () => boolean) {
    this.#now = now
    this.#forgetful = forgetful
  }

  breaks(what: string): void {
    if (this.broken.length < 20) this.broken.push(`${Math.round(this.#now())} ms: ${what}`)
  }

  misses(what: string): void {
    if (this.missed.length < 20) this.missed.push(`${Math.round(this.#now())} ms: ${what}`)
  }

  /** Returns the state with checks. After a restart of Redis, the new state needs new checks. */
  watch(state: ClusterState): ClusterState {
    /** Highest epoch that has written to this state. */
    let written = 0
    const wrote = (lease: Lease, what: string): void => {
      if (lease.epoch < written)
        this.breaks(`${what} of ${lease.nodeId} in epoch ${lease.epoch} accepted after one of epoch ${written}`)
      written = Math.max(written, lease.epoch)
    }
    const points = new Map<string, number>()
    const changes = new SavedChanges()
    const guarded: Partial<ClusterState> = {
      acquire: async (...input) => {
        const answer = await state.acquire(...input)
        if (!answer.acquired) return answer
        this.#hold(answer.lease)
        for (const { runId, revision, state: whole } of answer.snapshot.aggregates)
          if (changes.differsFrom(runId, revision, whole)) this.breaks(`the changes of ${runId} do not give its state`)
        return answer
      },
      commit: async (...input) => {
        const answer = await state.commit(...input)
        if (answer.ok && answer.value === 'done') wrote(input[0], 'a commit')
        return answer
      },
      commitAggregate: async (lease, commit) => {
        const answer = await state.commitAggregate(lease, commit)
        if (!answer.ok || answer.value !== 'done') return answer
        wrote(lease, 'a result')
        changes.add(commit)
        for (const { atMs } of commit.points) {
          if (atMs <= (points.get(commit.runId) ?? 0)) this.breaks(`second ${atMs} of ${commit.runId} was closed twice`)
          points.set(commit.runId, atMs)
        }
        return answer
      },
      heartbeat: (info, applied) => {
        this.#checkApplied(info, applied)
        return state.heartbeat(info, applied)
      },
      report: async (batch) => {
        const answer = await state.report(batch)
        const key = `${batch.runId} ${batch.nodeId}#${batch.boot}`
        const numbers = this.accepted.get(key) ?? new Map<number, { second: number; started: number }>()
        this.accepted.set(key, numbers)
        for (const { seq, sample } of batch.entries)
          if (seq <= answer.accepted) numbers.set(seq, { second: sample.second, started: sample.tally.started })
        return answer
      },
    }
    return decorated(state, guarded)
  }

  /** The stop of a run is stored in the cluster state, so that every heartbeat returns it. */
  stopRecorded(runId: string): void {
    this.#stopped.set(runId, this.#now())
  }

  /** Checks load that a node has sent. */
  sent(
    node: { boot: string; lastHeartbeatAt: number; lastReplyAt: number; stoppedUntil: number },
    runId: string,
    at: number,
  ): void {
    const stoppedAt = this.#stopped.get(runId) ?? Infinity
    // A machine that slept detects it shortly after waking up. Until then, its clocks have not advanced.
    const hasJustWoken = at - node.stoppedUntil <= TOLERANCE_MS
    if (
      node.lastHeartbeatAt > stoppedAt &&
      at > node.lastReplyAt + STOPS_WITHIN_MS &&
      !hasJustWoken &&
      !this.#forgetful()
    )
      this.breaks(`${node.boot} sent load of ${runId} after it had received its stop`)
    if (at - node.lastHeartbeatAt > RUN_LEASE_MS + TOLERANCE_MS && !hasJustWoken)
      this.breaks(`${node.boot} sent load ${Math.round(at - node.lastHeartbeatAt)} ms after its last contact`)
  }

  #hold(lease: Lease): void {
    const token = this.#holders.get(lease.epoch)
    if (token === lease.token) return // the state is replayed after a restart
    if (token !== undefined) this.breaks(`epoch ${lease.epoch} has a second holder: ${lease.nodeId}`)
    const last = this.acquired.at(-1)
    if (last !== undefined && lease.epoch <= last.epoch && !this.#forgetful())
      this.breaks(`epoch ${lease.epoch} of ${lease.nodeId} after ${last.epoch} of ${last.nodeId}`)
    this.#holders.set(lease.epoch, lease.token)
    this.acquired.push(lease)
    this.acquiredAt.push(this.#now())
  }

  /** Heartbeats can arrive late. They are compared in the order in which they were sent. */
  #checkApplied({ boot, beat }: NodeInfo, applied: Applied): void {
    const before = this.#applied.get(boot)
    if (before !== undefined && beat <= before.beat) return
    if (
      before !== undefined &&
      (applied.epoch < before.epoch || (applied.epoch === before.epoch && applied.revision < before.revision))
    ) {
      this.breaks(`${boot} went back from ${before.epoch}/${before.revision} to ${applied.epoch}/${applied.revision}`)
    }
    this.#applied.set(boot, { ...applied, beat })
  }
}
