import { msg } from '../../../shared/messages/en/cluster.ts'
import type { Run } from '../../../shared/results/run.ts'
import { AppError, errorReason } from '../../../shared/errors.ts'
import type { Point, RunEvent, Summary } from '../../../shared/results/summary.ts'
import type { TaskReport } from '../../../shared/task/task.ts'
import type { TaskStore } from '../../backend/task-store.ts'
import type { SavedState } from '../../../shared/changes/edition.ts'
import type { NodeNotice } from '../common/driver.ts'

/**
 * Writes a run to the task store. Failures of the store never disturb the run: unwritten data is kept and written with
 * the next second's data, so nothing is lost once the store works again.
 */
export class RunArchive {
  readonly #tasks: TaskStore
  readonly #notify: (notice: NodeNotice) => void
  readonly #run: Run
  #opened = false
  #points: Point[] = []
  #events: RunEvent[] = []
  #ending: { summary: Summary; event: TaskReport } | null = null
  #failing = false

  constructor(run: Run, tasks: TaskStore, notify: (notice: NodeNotice) => void) {
    this.#run = run
    this.#tasks = tasks
    this.#notify = notify
  }

  /** Resolves with whether the store has everything. */
  async append(points: readonly Point[], events: readonly RunEvent[], state?: SavedState): Promise<boolean> {
    this.#points.push(...points)
    this.#events.push(...events)
    return this.#attempt(() => this.#store(state))
  }

  /**
   * Writes the result and the final state of the task. Resolves with whether the store has both; if not, call
   * {@link retry} later.
   */
  async close(summary: Summary, event: TaskReport): Promise<boolean> {
    this.#ending = { summary, event }
    return this.retry()
  }

  async retry(): Promise<boolean> {
    return this.#attempt(async () => {
      await this.#store()
      if (this.#ending === null) return
      await this.#close(this.#ending.summary)
      await this.#end(this.#ending.event)
    })
  }

  async #store(state?: SavedState): Promise<void> {
    if (!this.#opened) await this.#tasks.openRun(this.#run)
    this.#opened = true
    const points = this.#points.length
    const events = this.#events.length
    await this.#tasks.appendPoints(this.#run.id, this.#points, this.#events, state)
    this.#points.splice(0, points)
    this.#events.splice(0, events)
  }

  /** If the store has lost the run, creates it again, so that at least the result is kept. */
  async #close(summary: Summary): Promise<void> {
    const close = (): Promise<void> => this.#tasks.closeRun(this.#run.id, summary)
    await close().catch(async (error: unknown) => {
      if (!(error instanceof AppError) || error.code !== 'not-found') throw error
      await this.#tasks.openRun(this.#run)
      await close()
    })
  }

  /**
   * Ignores a conflict: an earlier attempt may have succeeded without a reply, or the task may have started another run
   * since.
   */
  async #end(event: TaskReport): Promise<void> {
    await this.#tasks.change(this.#run.taskId, { ...event, runId: this.#run.id }).catch((error: unknown) => {
      if (!(error instanceof AppError) || (error.code !== 'conflict' && error.code !== 'not-found')) throw error
    })
  }

  async #attempt(step: () => Promise<void>): Promise<boolean> {
    // The parent run stores the results of its scenarios, and ends the task.
    if (this.#run.scenarioOf !== undefined) return true
    try {
      await step()
      this.#reportRecovery()
      return true
    } catch (error) {
      this.#reportFailure(error)
      return false
    }
  }

  #reportFailure(error: unknown): void {
    if (this.#failing) return
    this.#failing = true
    this.#notify({
      id: `storage:${this.#run.id}`,
      level: 'bad',
      text: msg('run.storeFailed', { name: this.#run.taskName, reason: errorReason(error) }),
    })
  }

  #reportRecovery(): void {
    if (!this.#failing) return
    this.#failing = false
    this.#notify({
      id: `storage:${this.#run.id}`,
      level: 'info',
      text: msg('run.storeBack', { name: this.#run.taskName }),
    })
  }
}
