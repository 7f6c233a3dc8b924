import { texts } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import type { JobPart, Manifest, NodeInfo, Share } from '../../../shared/cluster/cluster.ts'
import type { Job, JobStanding, PieceOutcome } from '../../backend/cluster-state.ts'
import type { MasterDeps, MasterDriver } from '../common/driver.ts'
import { bootKey } from '../common/process.ts'
import { rounds } from '../common/rounds.ts'
import { BaseMasterDriver } from '../master/base-master-driver.ts'
import { ManifestCommits } from '../master/manifest-commits.ts'
import { NodeCommands, NodeSettings } from '../master/node-commands.ts'
import { firstShares } from '../shares/sharing.ts'
import type { Strategy } from '../shares/strategies.ts'

/** Describes a kind of job to the master. */
export interface JobPlan {
  /** The kind of jobs that this master manages. */
  kind: string
  /**
   * Combines the outcomes of all pieces, in order, into the result of the job. If it throws, it is tried again later.
   */
  conclude(job: Job, outcomes: readonly PieceOutcome[]): unknown
}

/** Minimum pause between two rounds, ms. */
const REST_MS = 100

/**
 * Manages jobs that consist of pieces, for one term. It divides the open pieces among the nodes whenever the nodes
 * change, and concludes finished jobs. All its state is in the cluster state, so the next master can continue.
 */
export class JobMasterDriver extends BaseMasterDriver implements MasterDriver {
  readonly #plan: JobPlan
  readonly #nodeCommands: NodeCommands
  readonly #shares: JobShares
  readonly #settings: NodeSettings
  readonly #manifests: ManifestCommits
  /** Null until the jobs were read. No work may be taken from a node before that. */
  #open: JobStanding[] | null = null

  constructor(deps: MasterDeps, plan: JobPlan) {
    super(deps)
    const {
      term: { snapshot },
      strategy,
    } = deps
    this.#plan = plan
    this.#settings = new NodeSettings(snapshot.manifests)
    this.#nodeCommands = new NodeCommands(deps, this.clusterNodes, this.#settings)
    this.#shares = new JobShares(strategy, snapshot.manifests)
    this.#manifests = new ManifestCommits(deps)
  }

  /** Nothing to remember: jobs are only in the cluster state. */
  memory(): null {
    return null
  }

  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([
      this.keepAlive(signal),
      this.manageNode(signal),
      this.listenTask(signal),
      this.distributeTask(signal),
    ])
  }

  /** Reads users' commands for nodes, and all jobs with their progress. */
  listenTask(signal: AbortSignal): Promise<void> {
    const { cluster, term } = this.deps
    return rounds(
      async () => {
        const asked = await cluster.intents(term.lease)
        if (!asked.ok) return term.fenced()
        this.#nodeCommands.add(asked.value)
        const unfinished = (await cluster.jobs.all()).filter(
          ({ kind, finished }) => kind === this.#plan.kind && !finished,
        )
        for (const { id } of unfinished.filter(({ pieces, done }) => done >= pieces)) await this.#conclude(id)
        this.#open = unfinished.filter(({ pieces, done }) => done < pieces)
        this.distributeNow()
      },
      {
        ...this.every(signal),
        restMs: () => this.restMs,
        subscribe: (wake) => {
          const subscriptions = [cluster.watch('intents', wake), cluster.watch('results', wake)]
          return () => subscriptions.forEach((unsubscribe) => unsubscribe())
        },
      },
    )
  }

  distributeTask(signal: AbortSignal): Promise<void> {
    return rounds(
      async () => {
        if (!this.clusterNodes.hasMemberList || this.#open === null) return
        await this.#nodeCommands.carryOut()
        if (signal.aborted) return
        this.#shares.divide(
          this.#open.map(({ id }) => id),
          this.clusterNodes.usable(),
        )
        await this.#writeManifests()
      },
      { ...this.every(signal), subscribe: this.distributions },
    )
  }

  protected get restMs(): number {
    return REST_MS
  }

  /** Writes the manifests, and removes lost nodes from the cluster unless one of them turns out to be alive. */
  async #writeManifests(): Promise<void> {
    const contents = this.clusterNodes
      .known()
      .map(({ id: nodeId, boot }) => ({
        nodeId,
        boot,
        orders: this.#settings.of(nodeId, boot),
        jobs: this.#shares.partsOf(nodeId),
      }))
    const outcome = await this.#manifests.write(
      JSON.stringify(contents),
      (header) => contents.map((content) => ({ ...content, ...header, assignments: [] })),
      this.clusterNodes.lost(),
    )
    if (typeof outcome === 'object') this.clusterNodes.markAlive(outcome.alive)
  }

  async #conclude(jobId: string): Promise<void> {
    const {
      cluster: { jobs },
      term,
    } = this.deps
    const [job, outcomes] = await Promise.all([jobs.job(jobId), jobs.outcomes(jobId)])
    if (job === null) return
    const inOrder = Array.from({ length: job.pieces }, (_, piece) => outcomes.get(piece) ?? LOST)
    const finished = await jobs.finish(term.lease, jobId, await this.#plan.conclude(job, inOrder))
    if (!finished.ok) term.fenced()
  }
}

/** The outcome of a piece that counts as done, but whose stored outcome is forged or damaged. */
const LOST: PieceOutcome = { ok: false, ...texts({ why: msg('job.resultDamaged') }) }

/**
 * Divides each job among the available nodes by the strategy's weights, and repeats this when nodes join or leave.
 * Nodes skip finished pieces. Shares may overlap for a while, because a piece that is done twice counts only once.
 */
class JobShares {
  readonly #strategy: Strategy
  #nodes = ''
  readonly #shares = new Map<string, Map<string, Share>>()

  /** @param manifests the previous master's manifests. Their shares are kept as long as the nodes stay the same. */
  constructor(strategy: Strategy, manifests: readonly Manifest[]) {
    this.#strategy = strategy
    const withJobs = manifests.filter(({ jobs = [] }) => jobs.length > 0)
    this.#nodes = keyOf(withJobs)
    for (const { nodeId, jobs = [] } of withJobs)
      for (const { jobId, share } of jobs) this.#of(jobId).set(nodeId, share)
  }

  /** Divides the open jobs among the available nodes. */
  divide(jobIds: readonly string[], nodes: readonly NodeInfo[]): void {
    const key = keyOf(nodes.map(({ id: nodeId, boot }) => ({ nodeId, boot })))
    if (key !== this.#nodes) this.#shares.clear()
    this.#nodes = key
    for (const jobId of this.#shares.keys()) if (!jobIds.includes(jobId)) this.#shares.delete(jobId)
    if (nodes.length === 0) return
    for (const jobId of jobIds) if (!this.#shares.has(jobId)) this.#divide(jobId, nodes)
  }

  partsOf(nodeId: string): JobPart[] {
    return [...this.#shares].flatMap(([jobId, shares]) => {
      const share = shares.get(nodeId) ?? []
      return share.length === 0 ? [] : [{ jobId, share }]
    })
  }

  #divide(jobId: string, nodes: readonly NodeInfo[]): void {
    const weights = this.#strategy(nodes)
    const shares = firstShares(nodes.map((_, index) => ({ weight: weights[index] ?? 0, cap: 1 })))
    nodes.forEach(({ id }, index) => this.#of(jobId).set(id, shares[index] ?? []))
  }

  #of(jobId: string): Map<string, Share> {
    return this.#shares.getOrInsert(jobId, new Map())
  }
}

function keyOf(nodes: readonly { nodeId: string; boot: string }[]): string {
  return nodes.map(bootKey).sort().join('\n')
}
