import { isLive } from '../../../shared/task/running/transition.ts'
import type { MasterDeps } from '../common/driver.ts'
import { endReportOf } from '../run/end-report.ts'
import { RunArchive } from '../run/run-archive.ts'

/** How long an ended run stays in the cluster state after the task store has it, ms. */
const REMEMBERED_MS = 60_000
/** How often storing an ended run is tried again after a failure, ms. */
const RETRY_MS = 5000

/**
 * The status of a run that has ended.
 * - `inherited`: it ended under the previous master, which may not have stored it.
 * - `unstored`: the task store failed to save it.
 * - `lost`: some of its data is missing, so it cannot be continued.
 */
type Ended =
  | { status: 'stored'; at: number }
  | { status: 'inherited' | 'lost' }
  | { status: 'unstored'; archive: RunArchive }

/** Runs that have ended. The cluster state keeps them for a while, the task store permanently. */
export class EndedRuns {
  readonly #deps: MasterDeps
  readonly #runs = new Map<string, Ended>()
  #retryAt = 0

  /** `inherited`: runs that had already ended when this term began. `lost`: runs that cannot be continued. */
  constructor(deps: MasterDeps, inherited: readonly string[], lost: readonly string[] = []) {
    this.#deps = deps
    for (const runId of inherited) this.#runs.set(runId, { status: 'inherited' })
    for (const runId of lost) this.#runs.set(runId, { status: 'lost' })
  }

  /** Whether the result of a run is stored or still pending. Null if this master has not seen the run end. */
  status(runId: string): 'pending' | 'stored' | null {
    const run = this.#runs.get(runId)
    return run === undefined ? null : run.status === 'stored' ? 'stored' : 'pending'
  }

  add(runId: string, archive: RunArchive, isStored: boolean): void {
    this.#runs.set(runId, isStored ? this.#stored() : { status: 'unstored', archive })
  }

  /** Stores results that are missing in the task store, and removes old runs from the cluster state. */
  async storeAndCleanUp(): Promise<void> {
    for (const [runId, run] of [...this.#runs])
      if (run.status === 'inherited') this.#runs.set(runId, await this.#inherit(runId))
    await this.#retry()
    await this.#removeOld()
  }

  async #inherit(runId: string): Promise<Ended> {
    const { cluster, tasks, term, onNotice } = this.#deps
    // Masters that stay for less than a minute would otherwise pass on ever more runs.
    const agoMs = term.snapshot.ended?.find((run) => run.runId === runId)?.agoMs ?? 0
    const head = await cluster.live(runId, Number.MAX_SAFE_INTEGER)
    if (head === null || head.summary === null) return this.#stored(agoMs)
    const {
      view: { run },
      summary,
    } = head
    const [stored, task] = [await tasks.run(runId), await tasks.task(run.taskId)]
    // A task ends only after its run is stored. If the run is missing then, it was deleted and must not come back.
    const hasTaskEnded = task?.runId !== runId || !isLive(task.status)
    if (hasTaskEnded && (stored === null || stored.endedAt !== null)) return this.#stored(agoMs)
    const { points } = (await cluster.live(runId, 0)) ?? head
    const archive = new RunArchive(run, tasks, onNotice)
    const events = head.events.slice((await tasks.events(runId)).length)
    const isStored = (await archive.append(points, events)) && (await archive.close(summary, endReportOf(summary)))
    return isStored ? this.#stored() : { status: 'unstored', archive }
  }

  async #retry(): Promise<void> {
    if (this.#deps.now() < this.#retryAt) return
    for (const [runId, run] of this.#runs) {
      if (run.status !== 'unstored') continue
      this.#retryAt = this.#deps.now() + RETRY_MS
      if (!(await run.archive.retry())) return
      this.#runs.set(runId, this.#stored())
    }
  }

  async #removeOld(): Promise<void> {
    for (const [runId, run] of [...this.#runs]) {
      if (run.status !== 'lost' && (run.status !== 'stored' || this.#deps.now() - run.at < REMEMBERED_MS)) continue
      await this.#deps.cluster.forget(runId)
      this.#runs.delete(runId)
    }
  }

  #stored(agoMs = 0): Ended {
    return { status: 'stored', at: this.#deps.now() - agoMs }
  }
}
