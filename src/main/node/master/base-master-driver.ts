import type { Acquired } from '../../backend/cluster-state.ts'
import type { MasterDeps } from '../common/driver.ts'
import { rounds, type RoundsOptions } from '../common/rounds.ts'
import { mayOwnReleaseLead, ReleaseChange } from '../leadership/release-claim.ts'
import { ClusterNodes, SilenceBeforeTerm } from './cluster-nodes.ts'

const ROUND_MS = 500

/**
 * What every master driver does, whatever the kind of work: renews the lease, keeps track of the nodes, and retries
 * what failed.
 */
export abstract class BaseMasterDriver {
  protected readonly deps: MasterDeps
  protected readonly clusterNodes: ClusterNodes
  /** Starts a round of distribution at once. Set while that loop runs. */
  protected distributeNow: () => void = () => undefined

  constructor(deps: MasterDeps) {
    this.deps = deps
    const former = new SilenceBeforeTerm(deps.term.snapshot.heard, deps.workDriver)
    this.clusterNodes = new ClusterNodes(deps.timings, (info) => former.of(info))
  }

  /** Minimum pause between two rounds, however many notifications arrive, ms. */
  protected abstract get restMs(): number

  /** Longest wait of the loops that heartbeats and results wake, ms. */
  protected get pollMs(): number {
    return ROUND_MS
  }

  /** The work driver of this node sends the heartbeats, also for the master. */
  sendNodeInfo(): Promise<void> {
    return this.deps.workDriver.sendNodeInfo()
  }

  tryBeMaster(remembered: number): Promise<Acquired | null> {
    return this.deps.workDriver.tryBeMaster(remembered)
  }

  keepAlive(signal: AbortSignal): Promise<void> {
    return rounds(() => this.deps.term.renew(), this.every(signal, this.deps.timings.renewMs))
  }

  manageNode(signal: AbortSignal): Promise<void> {
    const { cluster, term, monotonic } = this.deps
    const change = new ReleaseChange()
    return rounds(
      async () => {
        const members = await cluster.members()
        // A node knows a newer epoch, which the cluster state has lost. End this term, because nodes would ignore it.
        if (members.some(({ info }) => info.maxEpoch > term.lease.epoch)) return term.fenced()
        this.clusterNodes.update(members, monotonic())
        const isOutranked = !mayOwnReleaseLead(this.clusterNodes.allSightings(), term.lease.nodeId)
        if (change.isDue(isOutranked, monotonic())) return term.fenced()
        this.distributeNow()
      },
      {
        ...this.every(signal, () => this.pollMs),
        restMs: () => this.restMs,
        subscribe: (wake) => cluster.watch('nodes', wake),
      },
    )
  }

  /** Subscribes the distribution loop to `distributeNow`. */
  protected readonly distributions = (wake: () => void): (() => void) => {
    this.distributeNow = wake
    return () => undefined
  }

  /** Options of a loop that reports a failed round as a notice and tries again. */
  protected every(signal: AbortSignal, everyMs: RoundsOptions['everyMs'] = ROUND_MS): RoundsOptions {
    return {
      everyMs,
      signal,
      onError: (error) =>
        this.deps.onNotice({
          id: 'master',
          level: 'warn',
          text: error instanceof Error ? error.message : String(error),
        }),
    }
  }
}
