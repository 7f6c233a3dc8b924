import { decorated } from '../../shared/decorated.ts'
import { wholeOf } from '../../shared/task/scenario-parts.ts'
import type { TaskStore } from '../backend/task-store.ts'

/**
 * The runs that this process has started. Their user has agreed to their hosts and their script. That does not extend to
 * the runs of others, in which this node also takes part while it is in a cluster.
 */
export class OwnRuns {
  readonly #ids = new Set<string>()

  /** Returns a store that notes each run before it starts. */
  watching(store: TaskStore): TaskStore {
    return decorated(store, {
      change: (id, event) => {
        if (event.type === 'start') this.#ids.add(event.runId)
        return store.change(id, event)
      },
    })
  }

  /** @param runId of a run, or of one of its scenarios. */
  has(runId: string): boolean {
    return this.#ids.has(wholeOf(runId)?.id ?? runId)
  }
}
