import type { NodeInfo, Share } from '../../../shared/cluster/cluster.ts'
import { iterationRequests } from '../../../shared/task/workload/iteration-requests.ts'
import { isMeantFor } from '../../../shared/cluster/load-nodes.ts'
import { isCounted, userCount } from '../../../shared/cluster/user-progress.ts'
import { peakDuring, peakOf } from '../../../shared/task/load/peak-rates.ts'
import type { Rebalance } from '../common/driver.ts'
import { bootKey, type Boot } from '../common/process.ts'
import { leadTimes, type LeadTimes } from '../common/run-times.ts'
import type { NodeSettings } from '../master/node-commands.ts'
import type { ClusterNodes } from '../master/cluster-nodes.ts'
import type { Stamp } from '../shares/assignments.ts'
import { firstShares } from '../shares/sharing.ts'
import type { Strategy } from '../shares/strategies.ts'
import { elapsedOf, fractionOf, hasBegun, type ActiveRunState } from './active-run-state.ts'
import { homeOf, isHome, needsHome } from './home-node.ts'

interface RoundView {
  /** Cluster clock, ms. */
  now: number
  /** The time to record with a run, ms since the epoch. */
  wall: number
  nodes: ClusterNodes
  settings: NodeSettings
  rebalance: Rebalance
  /** Epoch and revision of the manifests in force. */
  stamp: Stamp
  strategy: Strategy
  /** Id of the master's own node. */
  self: string
  /** All active runs. */
  runs: readonly ActiveRunState[]
}

/** What the master knows when it decides on the next step of its runs. */
export class Round {
  readonly now: number
  readonly wall: number
  readonly nodes: ClusterNodes
  readonly rebalance: Rebalance
  readonly stamp: Stamp
  readonly #view: RoundView
  readonly #runs: ActiveRunState[]
  #usable: NodeInfo[] | null = null
  /** See `#ratesByNode`. */
  readonly #rates = new Map<string, Map<string, number>>()

  constructor(view: RoundView) {
    this.now = view.now
    this.wall = view.wall
    this.nodes = view.nodes
    this.rebalance = view.rebalance
    this.stamp = view.stamp
    this.#view = view
    this.#runs = [...view.runs]
  }

  /** Adds a run that was opened in this round, so that its rate counts against the nodes' limits for later runs. */
  include(run: ActiveRunState): void {
    this.#runs.push(run)
    this.#rates.clear()
  }

  /** Call this when shares have changed, so that they count against the nodes' limits for later runs. */
  noteMove(): void {
    this.#rates.clear()
  }

  /** Changes when nodes come, leave, or change how much load they accept. */
  get version(): string {
    return `${this.nodes.version}.${this.#view.settings.version}`
  }

  /** Nodes that may be given load. */
  usable(): NodeInfo[] {
    const { settings } = this.#view
    return (this.#usable ??= this.nodes.usable().filter(({ id, boot }) => !settings.of(id, boot).drained))
  }

  /** Usable nodes that are meant to send this run. */
  usableFor(state: ActiveRunState): NodeInfo[] {
    const hasHome = needsHome(state) && hasBegun(state)
    return this.usable().filter((node) => isMeantFor(node, state.starter) && (!hasHome || isHome(state, node)))
  }

  /** The only node that may get the load of a run, see `home-node.ts`. Undefined if none can. */
  homeOf(state: ActiveRunState): NodeInfo | undefined {
    const nodes = this.usableFor(state)
    const weights = this.weights(nodes)
    const ranked = nodes.map((node, index) => ({ node, cap: this.cap(node, state), weight: weights[index] ?? 0 }))
    ranked.sort((one, other) => other.cap - one.cap || other.weight - one.weight)
    return homeOf(
      state,
      this.#runs,
      ranked.map(({ node }) => node),
    )
  }

  /** Usable nodes that have not taken part in this run yet. A restarted node counts as new. */
  newFor(state: ActiveRunState): NodeInfo[] {
    const known = new Set(state.participants.map(bootKey))
    return this.usableFor(state).filter(({ id, boot }) => !known.has(bootKey({ nodeId: id, boot })))
  }

  /**
   * Nodes, including silent ones, that have begun this run but are not among its participants. That happens when the
   * cluster state has lost the record of who executes the run.
   */
  executingUnlisted({ run, participants }: ActiveRunState): NodeInfo[] {
    const known = new Set(participants.map(bootKey))
    return this.nodes
      .known()
      .filter(
        ({ id, boot, work }) =>
          !known.has(bootKey({ nodeId: id, boot })) &&
          work.some(({ runId, startAt }) => runId === run.id && startAt !== undefined),
      )
  }

  /** Whether a node has to hand its share over. */
  isDrained({ nodeId, boot }: Boot): boolean {
    return this.#view.settings.of(nodeId, boot).drained === true || this.nodes.find(nodeId, boot)?.drained === true
  }

  weights(nodes: readonly NodeInfo[]): number[] {
    return this.#view.strategy(nodes)
  }

  /**
   * The weights that these nodes would have if none was busy. They compare a node that carries load with one that does
   * not, or has just started.
   */
  idleWeights(nodes: readonly NodeInfo[]): number[] {
    return this.weights(nodes.map((node) => ({ ...node, cpuPercent: 0 })))
  }

  /**
   * Divides a run that has not begun among these nodes. If virtual users have a fixed number of iterations, a node that
   * would get none of the users gets an empty share (see `ActiveRun.begin`).
   */
  firstShares(nodes: readonly NodeInfo[], run: ActiveRunState): Share[] {
    const sharesBy = (weights: readonly number[]): Share[] =>
      firstShares(nodes.map((node, index) => ({ weight: weights[index] ?? 0, cap: this.cap(node, run) })))
    if (needsHome(run)) {
      const home = this.homeOf(run)
      return nodes.map((node) =>
        node.id === home?.id ? firstShares([{ weight: 1, cap: this.cap(node, run) }])[0]! : [],
      )
    }
    const { load } = run
    const shares = sharesBy(this.weights(nodes))
    const { userPool } = run.run.spec.load
    // A node could only drop the arrivals for which it has no users of the pool.
    if (userPool !== undefined) return sharesBy(shares.map((share) => userCount({ connections: userPool }, share)))
    if (!isCounted(load)) return shares
    const users = shares.map((share) => userCount(load, share))
    return users.includes(0) ? sharesBy(users) : shares
  }

  /** How far in the future a change must take effect, given the nodes that execute this run or are joining it. */
  leadTimes({ participants }: ActiveRunState): LeadTimes {
    const nodes = participants
      .filter(({ status }) => status !== 'out')
      .flatMap((participant) => this.nodes.find(participant.nodeId, participant.boot) ?? [])
    return leadTimes(nodes, this.#view.self)
  }

  /** The largest fraction of a run's arrivals that a node may execute, given its limit and its other runs. */
  cap({ id, maxRate }: NodeInfo, run: ActiveRunState): number {
    const peak = peakOf(run.load, elapsedOf(run, this.now)) * iterationRequests(run.run.spec).least
    if (maxRate === null || peak === 0) return 1
    const own =
      run.participants.reduce(
        (sum, participant) => sum + (participant.nodeId === id ? fractionOf(participant) : 0),
        0,
      ) * peak
    return Math.min(1, Math.max(0, maxRate - (this.#ratesByNode(run).get(id) ?? 0) + own) / peak)
  }

  /** Highest rate that all runs together can demand of each node while this one sends load, requests per second. */
  #ratesByNode({ run: { id, scenarioOf }, load }: ActiveRunState): Map<string, number> {
    const key = scenarioOf === undefined ? '' : id
    const known = this.#rates.get(key)
    if (known !== undefined) return known
    const rates = new Map<string, number>()
    for (const run of this.#runs) {
      const isSibling = scenarioOf !== undefined && run.run.scenarioOf?.runId === scenarioOf.runId
      const nowMs = elapsedOf(run, this.now)
      const iterations = isSibling ? peakDuring(run.load, load, nowMs) : peakOf(run.load, nowMs)
      const peak = iterations * iterationRequests(run.run.spec).least
      for (const participant of run.participants)
        rates.set(participant.nodeId, (rates.get(participant.nodeId) ?? 0) + fractionOf(participant) * peak)
    }
    this.#rates.set(key, rates)
    return rates
  }
}
