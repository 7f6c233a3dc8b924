import type { Manifest } from '../../../shared/cluster/cluster.ts'
import type { Commit } from '../../backend/cluster-state.ts'
import type { MasterDeps } from '../common/driver.ts'

/** The fields that all manifests of one commit share. */
export type ManifestHeader = Pick<Manifest, 'epoch' | 'token' | 'revision'>

/**
 * - `unchanged`: there was nothing to write.
 * - `fenced`: another master has written meanwhile, so this term has ended.
 * - `alive`: nothing was written, because the named node was to be removed as lost but has sent a heartbeat.
 */
export type CommitOutcome = 'written' | 'unchanged' | 'fenced' | { alive: string }

/** Writes the manifests of all nodes in one commit, for load tests and for other jobs. */
export class ManifestCommits {
  readonly #deps: Pick<MasterDeps, 'cluster' | 'term'>
  #revision: number
  /** Each attempt uses a new revision, because a failed one may have been written after all. */
  #attempt: number
  #manifests: Manifest[]
  #fingerprint = ''
  #hasWritten = false

  constructor(deps: Pick<MasterDeps, 'cluster' | 'term' | 'former'>) {
    this.#deps = deps
    this.#manifests = deps.term.snapshot.manifests
    this.#revision = deps.term.snapshot.revision
    this.#attempt = Math.max(this.#revision, deps.former?.revision ?? 0)
  }

  /**
   * Epoch and revision of the manifests in force. Both are 0 until this master has written its first manifests, because
   * no node can follow it before that.
   */
  get stamp(): { epoch: number; revision: number } {
    return this.#hasWritten
      ? { epoch: this.#deps.term.lease.epoch, revision: this.#revision }
      : { epoch: 0, revision: 0 }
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
   * Writes the manifests if they have changed, or if nodes are to be removed.
   * @param fingerprint a text that changes whenever the manifests do.
   * @param removed lost nodes to remove from the cluster. Their shares are free once the outcome is `written`.
   */
  async write(
    fingerprint: string,
    compose: (header: ManifestHeader) => Manifest[],
    removed: Commit['removed'],
  ): Promise<CommitOutcome> {
    if (fingerprint === this.#fingerprint && removed.length === 0) return 'unchanged'
    const { cluster, term } = this.#deps
    const revision = ++this.#attempt
    const manifests = compose({ epoch: term.lease.epoch, token: term.lease.token, revision })
    const committed = await cluster.commit(term.lease, { expectRevision: this.#revision, revision, manifests, removed })
    if (committed.ok && typeof committed.value === 'object') return committed.value
    if (!committed.ok || committed.value === 'conflict') {
      term.fenced()
      return 'fenced'
    }
    this.#hasWritten = true
    this.#revision = revision
    this.#manifests = manifests
    // The fingerprint does not cover the removed nodes, so the next call writes again.
    this.#fingerprint = removed.length === 0 ? fingerprint : ''
    return 'written'
  }
}
