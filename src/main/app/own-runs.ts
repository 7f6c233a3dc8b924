import { decorated } from '../../shared/decorated.ts'
import { parentOfPart } from '../../shared/task/scenarios/scenario-parts.ts'
import { AppError, errorReason } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/cluster.ts'
import type { Text } from '../../shared/messages/message.ts'
import type { RequiredWorkers, Starter, Task, TaskSpec } from '../../shared/task/task.ts'
import type { TaskStore } from '../backend/task-store.ts'

/**
 * The runs that this process has started. The user has allowed their hosts and scripts. This permission does not apply
 * to runs that other nodes of the cluster have started.
 */
export class OwnRuns {
  readonly #starters = new Map<string, Starter | undefined>()
  readonly #withForeignCode = new Set<string>()
  /** Stored with the start of each run, so that every master applies them. */
  readonly #conditions: { stopAtErrors?: number; requiredWorkers?: RequiredWorkers; allowSaturated: boolean }
  readonly #startedTasks = new Set<string>()
  readonly #stoppedTasks = new Set<string>()
  #isClosed = false

  /** @param stopAtErrors error limit of these runs. */
  constructor(stopAtErrors?: number, allowSaturated = false) {
    this.#conditions = { allowSaturated, ...(stopAtErrors === undefined ? {} : { stopAtErrors }) }
  }

  requireWorkers(required: RequiredWorkers): void {
    this.#conditions.requiredWorkers = required
  }

  /** Returns a store that notes each run before it starts, and adds the conditions. */
  watching(store: TaskStore): TaskStore {
    return decorated(store, {
      change: async (id, event) => {
        if (event.type === 'stop') this.#stoppedTasks.add(id)
        if (event.type !== 'start') return store.change(id, event)
        if (this.#isClosed) throw new AppError('conflict', msg('run.notBegun'))
        this.#startedTasks.add(id)
        this.#stoppedTasks.delete(id)
        this.#starters.set(event.runId, event.starter)
        const { hasForeignCode, ...start } = event
        if (hasForeignCode) this.#withForeignCode.add(event.runId)
        return store.change(id, { ...start, ...this.#conditions })
      },
    })
  }

  /**
   * Refuses further starts. Otherwise a setup that ends after the command was stopped would start a run that nobody
   * stops.
   */
  close(): void {
    this.#isClosed = true
  }

  /** @param runId of a run, or of one of its scenarios. */
  has(runId: string): boolean {
    return this.#starters.has(parentOfPart(runId)?.id ?? runId)
  }

  hasStartedTask(taskId: string): boolean {
    return this.#startedTasks.has(taskId)
  }

  /** Whether this process has stopped the latest run of a task, even if the store could not save that. */
  hasStopped(taskId: string): boolean {
    return this.#stoppedTasks.has(taskId)
  }

  /** Whether the run was started here, but with code that someone else has saved in the cluster. */
  hasForeignCode(runId: string): boolean {
    return this.#withForeignCode.has(parentOfPart(runId)?.id ?? runId)
  }

  /** Undefined for the runs of others, and outside a cluster. */
  starterOf(runId: string): Starter | undefined {
    return this.#starters.get(runId)
  }
}

export type TemporaryKind = 'all' | 'with-secrets'

/** The tasks that a single run stores in a cluster only to execute them. */
export class TemporaryTasks {
  readonly #ids = new Set<string>()
  readonly #discard: (id: string) => Promise<void>
  readonly #kind: TemporaryKind

  constructor(discard: (id: string) => Promise<void>, kind: TemporaryKind) {
    this.#discard = discard
    this.#kind = kind
  }

  /** Returns a store that notes each task that is created. */
  watching(store: TaskStore): TaskStore {
    return decorated(store, {
      create: async (spec) => {
        const task = await store.create(spec)
        await this.#note({ ...task, spec })
        return task
      },
      // The first run of a project's file.
      putBack: async (task) => {
        await store.putBack(task)
        await this.#note(task)
      },
    })
  }

  /** Whether a task with this spec would be removed. */
  async includes(spec: TaskSpec): Promise<boolean> {
    const { firstSecretIn } = await import('../../shared/task/secrets/first-secret.ts')
    return this.#kind === 'all' || firstSecretIn(spec) !== null
  }

  async #note({ id, spec }: Task): Promise<void> {
    if (await this.includes(spec)) this.#ids.add(id)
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
