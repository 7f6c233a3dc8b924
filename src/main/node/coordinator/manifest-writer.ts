import type { Manifest } from '../../../shared/cluster/cluster.ts'
import type { Commit } from '../../backend/cluster-state.ts'
import type { MasterDeps } from '../common/driver.ts'
import { bootKey, type Boot } from '../common/process.ts'
import type { ClusterNodes } from '../master/cluster-nodes.ts'
import type { NodeSettings } from '../master/node-commands.ts'
import type { ActiveRun } from '../run/active-run.ts'
import { latestFromMs, latestShare, type Stamp } from '../shares/assignments.ts'

/** Writes the manifests of all nodes, in one commit and only if something in them has changed. */
export class ManifestWriter {
  readonly #deps: MasterDeps
  readonly #nodes: ClusterNodes
  readonly #settings: NodeSettings
  /** Revision of the manifests in force. Each attempt to write uses a new number. */
  #revision: number
  #attempt: number
  #written = ''
  #isOurs = false
  #manifests: Manifest[]

  constructor(deps: MasterDeps, nodes: ClusterNodes, settings: NodeSettings) {
    this.#deps = deps
    this.#nodes = nodes
    this.#settings = settings
    this.#manifests = deps.term.snapshot.manifests
    this.#revision = deps.term.snapshot.revision
    this.#attempt = Math.max(this.#revision, deps.former?.revision ?? 0)
  }

  /**
   * Epoch and revision of the manifests in force. Both are 0 until this master has written its first manifests, because
   * no node can follow it before that.
   */
  get stamp(): Stamp {
    return this.#isOurs ? { epoch: this.#deps.term.lease.epoch, revision: this.#revision } : { epoch: 0, revision: 0 }
  }

  /** Revision of the manifests in force. If the cluster state has a lower one, it has lost data. */
  get revision(): number {
    return this.#revision
  }

  /** The highest revision that was ever tried, and the manifests as last written. */
  get memory(): { revision: number; manifests: Manifest[] } {
    return { revision: this.#attempt, manifests: this.#manifests }
  }

  /**
   * `removed`: lost nodes to remove from the cluster; after `done` their shares are free. If one of them turns out to
   * be alive, nothing is written and its id is returned. If another master has written meanwhile, the term ends
   * (`fenced`).
   */
  async write(
    runs: readonly ActiveRun[],
    removed: Commit['removed'] = [],
  ): Promise<'done' | 'fenced' | { alive: string }> {
    const wanted = this.#outline(runs)
    if (wanted === this.#written && removed.length === 0) return 'done'
    const revision = ++this.#attempt
    const manifests = this.#compose(runs, revision, new Set(removed.map(bootKey)))
    const committed = await this.#deps.cluster.commit(this.#deps.term.lease, {
      expectRevision: this.#revision,
      revision,
      manifests,
      removed,
    })
    if (committed.ok && typeof committed.value === 'object') return committed.value
    if (!committed.ok || committed.value === 'conflict') {
      this.#deps.term.fenced() // another master has written: start a new term from the current state
      return 'fenced'
    }
    this.#isOurs = true
    this.#revision = revision
    this.#manifests = manifests
    this.#written = removed.length === 0 ? wanted : ''
    for (const run of runs) run.written(this.stamp)
    return 'done'
  }

  /**
   * Everything in the manifests that can change, in short form. The spec never changes, and the load only with a
   * command. The number of the command alone is not enough: after a store was restored from an older copy, the number
   * can come a second time.
   */
  #outline(runs: readonly ActiveRun[]): string {
    const outlines = runs.map((run) => {
      const { run: record, orderNo, wantedRate, phase, startAt } = run.state
      const parts = run.assignedParts()
      return [
        record.id,
        orderNo,
        wantedRate,
        phase,
        startAt,
        parts.map((part) => [part.id, part.standing, latestFromMs(part), latestShare(part)]),
      ]
    })
    return JSON.stringify([this.#settings.version, this.#nodes.known().map(({ id, boot }) => [id, boot]), outlines])
  }

  /**
   * One manifest for every node that is known or executes something. Without work it is empty, so that the node stops.
   * Nodes in `removed` get an empty share.
   */
  #compose(runs: readonly ActiveRun[], revision: number, removed: ReadonlySet<string>): Manifest[] {
    const { epoch, token } = this.#deps.term.lease
    const manifests = new Map<string, Manifest>()
    const manifestOf = ({ nodeId, boot }: Boot): Manifest => {
      const known = manifests.get(nodeId)
      if (known !== undefined) return known
      const manifest = {
        nodeId,
        boot,
        epoch,
        token,
        revision,
        orders: this.#settings.of(nodeId, boot),
        assignments: [],
      }
      manifests.set(nodeId, manifest)
      return manifest
    }
    for (const { id, boot } of this.#nodes.known()) manifestOf({ nodeId: id, boot })
    for (const run of runs)
      for (const part of run.assignedParts()) {
        const manifest = manifestOf(part)
        if (manifest.boot === part.boot) manifest.assignments.push(run.assignmentOf(part, removed.has(bootKey(part))))
      }
    return [...manifests.values()]
  }
}
