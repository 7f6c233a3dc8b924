import type { Task, TaskSpec } from '../../shared/task/task.ts'
import { isLive } from '../../shared/task/transition.ts'
import type { LiveRuns } from '../backend/live-runs.ts'
import type { TaskStore } from '../backend/task-store.ts'
import type { ScriptStages } from './script-stages.ts'
import type { StepStages } from './step-stages.ts'

export interface RunStagesParts {
  scripts: ScriptStages
  steps: StepStages
  tasks: Pick<TaskStore, 'task' | 'run'>
  live: Pick<LiveRuns, 'view'>
  /** Calls the listener when the task changes. Returns the function that stops it. */
  watchTask: (id: string, listener: () => void) => () => void
}

/**
 * Decides when the setup and the teardown of a run are executed, for scripts and for steps. A setup that has succeeded is
 * followed by its teardown, also if the run never begins.
 */
export class RunStages {
  readonly #parts: RunStagesParts
  readonly #starts = new Set<Promise<void>>()
  /** Runs that are set up and have not begun yet, by their ids. */
  readonly #waiting = new Map<string, { taskId: string; stopWatching: () => void }>()

  constructor(parts: RunStagesParts) {
    this.#parts = parts
  }

  /** Executes the setup, then calls `start` with a spec that contains its values. */
  async startAfterSetup(task: Task, runId: string, start: (spec: TaskSpec) => Promise<void>): Promise<void> {
    const starting = this.#start(task, runId, start)
    this.#starts.add(starting)
    await starting.finally(() => this.#starts.delete(starting))
  }

  /** To be called when a run has ended. */
  async tearDown(runId: string): Promise<void> {
    this.#stopWaiting(runId)
    await Promise.all([this.#parts.scripts.tearDown(runId), this.#parts.steps.tearDown(runId)])
  }

  /** Cancels a script's `setup()`, and waits for other setups and for teardowns. A run that continues gets no teardown. */
  async close(): Promise<void> {
    const { scripts, steps } = this.#parts
    scripts.cancelSetup()
    await Promise.allSettled(this.#starts)
    await Promise.all([...this.#waiting].map(([runId, { taskId }]) => this.#tearDownIfCancelled(taskId, runId)))
    await Promise.all([scripts.close(), steps.close()])
  }

  async #start({ id: taskId, spec }: Task, runId: string, start: (spec: TaskSpec) => Promise<void>): Promise<void> {
    const { scripts, steps, watchTask } = this.#parts
    try {
      await start(await scripts.setUp(await steps.setUp(spec, runId), runId))
    } finally {
      // An error does not prove that the run is cancelled: the store may have saved the start before its connection broke.
      const stopWatching = watchTask(taskId, () => void this.#tearDownIfCancelled(taskId, runId))
      this.#waiting.set(runId, { taskId, stopWatching })
      await this.#tearDownIfCancelled(taskId, runId)
    }
  }

  /** Executes the teardown if the task was stopped, refused or deleted before its run began. */
  async #tearDownIfCancelled(taskId: string, runId: string): Promise<void> {
    const { tasks, live } = this.#parts
    try {
      // Read the task first. If the run were read first, one that begins and ends in between would look cancelled.
      const task = await tasks.task(taskId)
      const hasBegun = live.view(runId) !== null || (await tasks.run(runId)) !== null
      if (hasBegun) this.#stopWaiting(runId)
      else if (task?.runId !== runId || !isLive(task.status)) await this.tearDown(runId)
    } catch {
      // The store is not available. This check is repeated when the task changes, and when the app is closed.
    }
  }

  #stopWaiting(runId: string): void {
    this.#waiting.get(runId)?.stopWatching()
    this.#waiting.delete(runId)
  }
}
