import { decorated } from '../../shared/decorated.ts'
import { AppError, errorReason } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/cluster.ts'
import type { Text } from '../../shared/messages/message.ts'
import type { TaskStore } from '../backend/task-store.ts'

/** The tasks that `stampede run --remove-task` stores in a cluster only to execute them. They can contain secrets. */
export class TemporaryTasks {
  readonly #ids = new Set<string>()
  readonly #discard: (id: string) => Promise<void>

  constructor(discard: (id: string) => Promise<void>) {
    this.#discard = discard
  }

  /** Returns a store that notes each task that is created. */
  watching(store: TaskStore): TaskStore {
    return decorated(store, {
      create: async (spec) => {
        const task = await store.create(spec)
        this.#ids.add(task.id)
        return task
      },
    })
  }

  /** Removes the tasks. A running task is only stopped. Resolves with a warning for each task that was not removed. */
  async remove(stop: (id: string) => Promise<unknown>): Promise<Text[]> {
    const warnings: Text[] = []
    for (const id of this.#ids)
      await this.#discard(id).catch(async (error: unknown) => {
        if (error instanceof AppError && error.code === 'conflict') await stop(id).catch(() => undefined)
        warnings.push(msg('cluster.taskStays', { id, reason: errorReason(error) }))
      })
    return warnings
  }
}
