import type { Summary } from '../../shared/results/summary.ts'
import type { LiveRuns } from '../backend/live-runs.ts'
import type { TaskStore } from '../backend/task-store.ts'
import { withStageResults, type Stages } from './stage-results.ts'

/** How many completed summaries are kept in memory; older ones are read from the store. */
const MAX_RUNS = 20

/**
 * Adds results to runs that have ended: the checks and metrics of `setup()` and `teardown()`, which are executed
 * outside of the load. `live` then shows these runs with them.
 */
export class LateResults {
  readonly live: LiveRuns
  readonly #tasks: Pick<TaskStore, 'summary' | 'closeRun'>
  readonly #summaries = new Map<string, Summary>()
  readonly #listeners = new Set<(runId: string) => void>()

  constructor(live: LiveRuns, tasks: Pick<TaskStore, 'summary' | 'closeRun'>) {
    this.#tasks = tasks
    this.live = {
      view: (runId) => live.view(runId),
      views: () => live.views(),
      points: (...page) => live.points(...page),
      summary: (runId) => {
        const summary = live.summary(runId)
        return summary === null ? null : (this.#summaries.get(runId) ?? summary)
      },
      watch: (listener) => {
        const stop = live.watch(listener)
        this.#listeners.add(listener)
        return () => {
          stop()
          this.#listeners.delete(listener)
        }
      },
    }
  }

  async add(runId: string, stages: Stages): Promise<void> {
    const summary = this.live.summary(runId) ?? (await this.#tasks.summary(runId))
    if (summary === null) return
    const complete = withStageResults(summary, stages)
    if (complete === summary) return
    this.#summaries.set(runId, complete)
    for (const id of [...this.#summaries.keys()].slice(0, -MAX_RUNS)) this.#summaries.delete(id)
    // A store error is ignored here, because the master reports such problems.
    await this.#tasks.closeRun(runId, complete).catch(() => undefined)
    for (const listener of this.#listeners) listener(runId)
  }
}
