import type { Manifest, NodeInfo } from '../../../shared/cluster/cluster.ts'
import type { Commit } from '../../backend/cluster-state.ts'
import { bootKey, type Boot } from '../common/process.ts'
import type { ClusterNodes } from '../master/cluster-nodes.ts'
import type { CommitOutcome, ManifestCommits, ManifestHeader } from '../master/manifest-commits.ts'
import type { NodeSettings } from '../master/node-commands.ts'
import type { ActiveRun } from '../run/active-run.ts'
import { limitParts, type PartsOf } from '../run/limit-parts.ts'
import { latestFromMs, latestShare } from '../shares/assignments.ts'
import { withoutMonitors } from '../../../shared/task/scenarios/without-monitors.ts'
import { startOf } from '../../../shared/task/load/waiting-load.ts'
import { onlyWorkload } from '../../../shared/task/workload.ts'

/** In a cluster with more than `FEW_NODES`, a new node without work waits this long per further node for its manifest, ms. */
const JOIN_MS_PER_NODE = 100
const FEW_NODES = 10
const MAX_JOIN_MS = 5000

/**
 * Counts how often nodes have joined. Each commit has a manifest for every node, and wakes them all. So a commit for each
 * node that comes or goes would cost the square of their number. Joins are taken together, and a node that has left needs
 * no manifest.
 */
class Joins {
  #boots = new Set<string>()
  #hasNewNode = false
  #count = 0
  #countedAt = -Infinity

  /** @param now by the cluster's clock, which can be set back. */
  count(nodes: readonly NodeInfo[], now: number): number {
    const boots = nodes.map(({ id, boot }) => bootKey({ nodeId: id, boot }))
    this.#hasNewNode ||= boots.some((key) => !this.#boots.has(key))
    this.#boots = new Set(boots)
    const waitMs = Math.min(MAX_JOIN_MS, (nodes.length - FEW_NODES) * JOIN_MS_PER_NODE)
    if (!this.#hasNewNode || Math.abs(now - this.#countedAt) < waitMs) return this.#count
    this.#hasNewNode = false
    this.#countedAt = now
    return ++this.#count
  }
}

/** Composes the manifests of all nodes from the active runs, and writes them if they have changed. */
export class ManifestWriter {
  readonly #commits: ManifestCommits
  readonly #nodes: ClusterNodes
  readonly #settings: NodeSettings
  readonly #joins = new Joins()

  constructor(commits: ManifestCommits, nodes: ClusterNodes, settings: NodeSettings) {
    this.#commits = commits
    this.#nodes = nodes
    this.#settings = settings
  }

  /** See {@link ManifestCommits.write}. */
  async write(runs: readonly ActiveRun[], now: number, removed: Commit['removed'] = []): Promise<CommitOutcome> {
    const states = runs.map(({ state }) => state)
    const parts = states.map((state) => limitParts(state, states, now))
    const compose = (header: ManifestHeader): Manifest[] =>
      this.#compose(runs, parts, header, new Set(removed.map(bootKey)))
    const outcome = await this.#commits.write(this.#fingerprint(runs, parts, now), compose, removed)
    if (outcome === 'written') for (const run of runs) run.markWritten(this.#commits.stamp)
    return outcome
  }

  /**
   * A short text that changes whenever the manifests do. The task is left out, because it never changes. The load is
   * represented by the number of the last command, its change and its start. That is needed because command numbers can repeat
   * after a store was restored from an older copy.
   */
  #fingerprint(runs: readonly ActiveRun[], parts: readonly PartsOf[], now: number): string {
    const outlines = runs.map((run, i) => {
      const { run: record, orderNo, wantedRate, load, phase, startAt } = run.state
      const participants = run.assignedParticipants()
      return [
        record.id,
        orderNo,
        wantedRate,
        load.change,
        startOf(load),
        phase,
        startAt,
        participants.map((participant) => [
          participant.id,
          participant.status,
          latestFromMs(participant),
          latestShare(participant),
          parts[i]!(participant),
        ]),
      ]
    })
    return JSON.stringify([this.#settings.version, this.#joins.count(this.#nodes.known(), now), outlines])
  }

  /**
   * Builds a manifest for every node that is known or has work. A node without work gets an empty manifest, which makes
   * it stop. Nodes in `removed` get an empty share.
   */
  #compose(
    runs: readonly ActiveRun[],
    parts: readonly PartsOf[],
    header: ManifestHeader,
    removed: ReadonlySet<string>,
  ): Manifest[] {
    const manifests = new Map<string, Manifest>()
    const manifestOf = ({ nodeId, boot }: Boot): Manifest => {
      return manifests.getOrInsertComputed(nodeId, () => ({
        nodeId,
        boot,
        ...header,
        orders: this.#settings.of(nodeId, boot),
        assignments: [],
      }))
    }
    for (const { id, boot } of this.#nodes.known()) manifestOf({ nodeId: id, boot })
    for (const [i, run] of runs.entries()) {
      const spec = onlyWorkload(withoutMonitors(run.state.run.spec))
      for (const participant of run.assignedParticipants()) {
        const manifest = manifestOf(participant)
        if (manifest.boot !== participant.boot) continue
        const assignment = run.assignmentOf(participant, removed.has(bootKey(participant)))
        const ofLimits = parts[i]!(participant)
        manifest.assignments.push({ ...assignment, spec, ...(ofLimits && { limitParts: ofLimits }) })
      }
    }
    return [...manifests.values()]
  }
}
