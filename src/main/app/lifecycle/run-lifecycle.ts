import type { Task, TaskSpec } from '../../../shared/task/task.ts'
import type { StartWarning } from '../../../shared/task/preparation.ts'
import { needsScriptRights } from '../../../shared/task/code.ts'
import { hasScript } from '../../../shared/task/steps/steps.ts'
import { isLive } from '../../../shared/task/running/transition.ts'
import type { LiveRuns } from '../../backend/live-runs.ts'
import type { TaskStore } from '../../backend/task-store.ts'
import type { GatheredLogs } from '../request-log/gathered-logs.ts'
import type { ScriptLifecycle } from './script-lifecycle.ts'
import type { StepLifecycle } from './step-lifecycle.ts'
import type { LateResults } from './late-results.ts'
import { AppError, errorReason } from '../../../shared/errors.ts'
import type { TeardownResult } from '../../../shared/results/verdict/decide-ending.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import { texts } from '../../../shared/messages/message.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'

export interface RunLifecycleParts {
  scripts: ScriptLifecycle
  steps: StepLifecycle
  results: Pick<LateResults, 'add' | 'beforeTeardown' | 'summaryOf'>
  /** Gathers the request log of a run from before its setup until after its teardown. */
  logs?: Pick<GatheredLogs, 'open' | 'finish' | 'close'> | undefined
  tasks: Pick<TaskStore, 'task' | 'run'>
  live: Pick<LiveRuns, 'view'>
  /** Calls the listener when the task changes. Returns the function that stops it. */
  watchTask: (id: string, listener: () => void) => () => void
}

/**
 * Decides when the setup and the teardown of a run are executed, for scripts and for steps. A setup that has succeeded is
 * followed by its teardown, also if the run never begins.
 */
export class RunLifecycle {
  readonly #parts: RunLifecycleParts
  readonly #starts = new Set<Promise<void>>()
  /** Runs that are set up and have not begun yet, by their ids. */
  readonly #waiting = new Map<string, { taskId: string; stopWatching: () => void }>()
  /** Runs that were started here, each with its teardown once that has begun. */
  readonly #teardowns = new Map<string, Promise<Error | null> | null>()
  readonly #preparations = new Map<string, Task['preparation']>()
  /** Runs whose teardown has ended. They are forgotten when the next run starts. */
  readonly #done: string[] = []

  constructor(parts: RunLifecycleParts) {
    this.#parts = parts
  }

  /** Executes the setup, then calls `start` with a spec that contains its values. */
  async startAfterSetup(task: Task, runId: string, start: (spec: TaskSpec) => Promise<void>): Promise<void> {
    for (const id of this.#done.splice(0)) this.#teardowns.delete(id)
    this.#teardowns.set(runId, null)
    this.#preparations.set(runId, task.preparation)
    const starting = this.#start(task, runId, start)
    this.#starts.add(starting)
    await starting.finally(() => this.#starts.delete(starting))
  }

  /** Whether this machine executes code of the task before or after its run. */
  executesCode(spec: TaskSpec): boolean {
    return hasScript(spec) ? this.#parts.scripts.executes(spec.script) : workloadsIn(spec).some(hasCodeInStages)
  }

  /** Adds a warning to the result of a run that was started here and has not ended yet. */
  warn(runId: string, warning: StartWarning): void {
    const known = this.#preparations.get(runId)
    if (known !== undefined) this.#preparations.set(runId, { ...known, warnings: [...known.warnings, warning] })
  }

  /**
   * To be called when a run has ended. Resolves when its result includes the teardown, with the error of a script's
   * `teardown()` or null. Does nothing for the runs of other processes.
   */
  async tearDown(runId: string): Promise<Error | null> {
    if (!this.#teardowns.has(runId)) return null
    this.#stopWaiting(runId)
    // The key is there already, with null until the teardown begins.
    const teardown = this.#teardowns.get(runId) ?? this.#tearDown(runId)
    this.#teardowns.set(runId, teardown)
    return teardown
  }

  async #tearDown(runId: string): Promise<Error | null> {
    const { scripts, steps, results, logs } = this.#parts
    const preparation = this.#preparations.get(runId)
    const [{ stages, error }, failedSteps] = await Promise.all([
      scripts.tearDown(runId),
      steps.tearDown(runId, () => results.beforeTeardown(runId, preparation)),
    ])
    const markedAsFailed = stages?.setup.failure ?? stages?.teardown.failure
    const summary = await results.summaryOf(runId)
    for (const text of steps.toleratedFailures(runId)) this.warn(runId, { ...texts({ text }), changesResult: true })
    const requestLog = await logs?.finish(runId, summary)
    await results.add(
      runId,
      { markedAsFailed, teardown: { failure: failureOf(error), failedSteps }, requestLog },
      stages ?? steps.resultsOf(runId),
      this.#preparations.get(runId),
    )
    this.#preparations.delete(runId)
    this.#done.push(runId)
    return error
  }

  /** Cancels a script's `setup()`, and waits for other setups and for teardowns. A run that continues gets no teardown. */
  async close(): Promise<void> {
    this.#parts.scripts.cancelSetup()
    await Promise.allSettled(this.#starts)
    await Promise.all([...this.#waiting].map(([runId, { taskId }]) => this.#tearDownIfCancelled(taskId, runId)))
    await Promise.all([...this.#teardowns.values()].filter((teardown) => teardown !== null))
    await this.#parts.logs?.close()
  }

  async #start({ id: taskId, spec }: Task, runId: string, start: (spec: TaskSpec) => Promise<void>): Promise<void> {
    const { scripts, steps, logs, watchTask } = this.#parts
    try {
      if (logs !== undefined) await logs.open(runId)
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

function hasCodeInStages({ spec: { code, steps = [] } }: { spec: TaskSpec }): boolean {
  const ofStages = steps.filter(({ once }) => once === 'setup' || once === 'teardown')
  return ofStages.length > 0 && needsScriptRights({ steps: ofStages, ...(code && { code }) })
}

function failureOf(error: Error | null): TeardownResult['failure'] {
  if (error === null) return null
  const code = error instanceof AppError ? error.code : null
  const reason = errorReason(error)
  if (code === 'script-aborted') return { cause: code, reason }
  if (code === 'script-failed') return { cause: 'teardown-error', reason }
  // The other errors do not name the function.
  const cause = code === 'teardown-timeout' ? code : 'teardown-could-not-run'
  return { cause, reason: msg('script.stageFailed', { name: 'teardown', reason }) }
}
