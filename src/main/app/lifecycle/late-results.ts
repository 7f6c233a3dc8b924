import { isDeepStrictEqual } from 'node:util'
import type { Summary, SummaryWithoutPoints } from '../../../shared/results/summary.ts'
import type { LiveRuns } from '../../backend/live-runs.ts'
import type { TaskStore } from '../../backend/task-store.ts'
import { withLateInterruption } from './late-interruptions.ts'
import { wasStopped } from '../../../shared/results/run-length.ts'
import { otherStopper } from '../../../shared/task/running/commanding-machine.ts'
import { withLifecycleResults, type LifecycleCalls } from './lifecycle-results.ts'
import { decideEnding, judgedBy, type AfterLoad } from '../../../shared/results/verdict/decide-ending.ts'
import { logFrom, mergeLogs, withoutLog, type WithLog } from '../../../shared/results/run-log.ts'
import type { RunView } from '../../../shared/results/run.ts'
import { mergeServers } from '../../../shared/environments/reached-servers.ts'
import type { Preparation } from '../../../shared/task/preparation.ts'
import { withStartWarnings } from '../../../shared/results/verdict/start-warnings.ts'

type Tasks = Pick<TaskStore, 'summary' | 'closeRun' | 'task'>

/** How many completed summaries are kept in memory; older ones are read from the store. */
const MAX_RUNS = 20

/**
 * Adds to runs what becomes known after their load: the checks and metrics of `setup()` and `teardown()`, how the teardown
 * ended, what the request log holds, and the comparison with a baseline. `live` then shows these runs with it.
 */
export class LateResults {
  readonly live: LiveRuns
  readonly #tasks: Tasks
  readonly #hasStopped: (taskId: string) => boolean
  /** The runs that nobody had stopped when this process began to shut down, with the name of this machine. */
  readonly #shutDown = new Map<string, string>()
  readonly #summaries = new Map<string, Summary>()
  readonly #setupLogs = new Map<string, WithLog>()
  readonly #listeners = new Set<(runId: string) => void>()
  readonly #onChange: (taskId: string) => void

  /** @param hasStopped whether this process has stopped the latest run of a task. */
  constructor(
    live: LiveRuns,
    tasks: Tasks,
    onChange: (taskId: string) => void,
    hasStopped: (taskId: string) => boolean = () => true,
  ) {
    this.#hasStopped = hasStopped
    this.#onChange = onChange
    this.#tasks = tasks
    this.live = {
      view: (runId) => this.#withSetupLog(live.view(runId)),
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

  /** Shows what `setup()` has logged while the run continues. */
  showSetupLog(runId: string, log: WithLog): void {
    if (log.scriptLog !== undefined) this.#setupLogs.set(runId, logFrom({ stage: 'setup' }, log))
    for (const id of [...this.#setupLogs.keys()].slice(0, -MAX_RUNS)) this.#setupLogs.delete(id)
  }

  #withSetupLog(view: RunView | null): RunView | null {
    const log = this.#setupLogs.get(view?.run.id ?? '')
    return view?.run.endedAt === null && log !== undefined ? { ...view, ...mergeLogs([log, view]) } : view
  }

  /** The result as the code of the teardown sees it. */
  async beforeTeardown(stored: Summary, preparation?: Preparation): Promise<Summary> {
    const summary = await this.#withInterruption(stored)
    // The teardown is under way, so it is not missing.
    const after = { teardown: { failure: null, failedSteps: [] } }
    return withoutLog({
      ...summary,
      ...decideEnding(withStartWarnings(judgedBy(summary), preparation, summary.run), after),
    })
  }

  async add(runId: string, after: AfterLoad): Promise<void> {
    const stored = await this.summaryOf(runId)
    if (stored === null) return
    const complete = await this.completed(stored, after)
    if (complete !== stored) await this.keep(complete)
  }

  /** Returns the summary with what has become known, or the same object if that changes nothing. */
  async completed(
    stored: Summary,
    after: AfterLoad,
    stages: LifecycleCalls | null = null,
    preparation?: Preparation,
  ): Promise<Summary> {
    const summary = await this.#withInterruption(stored)
    const measured =
      stages === null ? summary : withLifecycleResults(withStageServers(withStageLogs(summary, stages), stages), stages)
    const load = judgedBy(measured)
    const decision = decideEnding(withStartWarnings(load, preparation, summary.run), after)
    const { requestLog } = after
    if (measured === stored && requestLog === undefined && isDeepStrictEqual(decision, decideEnding(load)))
      return stored
    return { ...measured, ...decision, ...(requestLog && { requestLog }) }
  }

  /** Stores a completed summary, and shows it even if that fails. */
  async keep(complete: Summary): Promise<void> {
    await this.#tasks.closeRun(complete.run.id, complete).catch(() => undefined)
    this.show(complete)
  }

  /** Errors of the store are ignored here, because the master reports such problems. */
  async summaryOf(runId: string): Promise<Summary | null> {
    return this.live.summary(runId) ?? this.#tasks.summary(runId).catch(() => null)
  }

  /** Makes the shutdown of this process the cause of all stops that follow. @param isOwn whether it has started a run. */
  noteShutdown(machine: string, isOwn: (runId: string) => boolean): void {
    for (const { run } of this.live.views())
      if (isOwn(run.id) && (run.status === 'starting' || run.status === 'running')) this.#shutDown.set(run.id, machine)
  }

  /** Stores that cause in the results that do not have it yet. Call it after the teardowns. */
  async close(): Promise<void> {
    for (const runId of this.#shutDown.keys()) if (this.live.summary(runId) !== null) await this.add(runId, {})
  }

  async #withInterruption(summary: Summary): Promise<Summary> {
    const { id, taskId } = summary.run
    const machine = this.#shutDown.get(id)
    if (machine !== undefined) return withLateInterruption(summary, { cause: 'shut-down', machine })
    const mayBeByOther = wasStopped(summary) && !this.#hasStopped(taskId) && summary.status === 'finished'
    const task = mayBeByOther ? await this.#tasks.task(taskId).catch(() => null) : null
    const other = task?.runId === id ? otherStopper(task) : null
    return withLateInterruption(summary, other === null ? null : { cause: 'stopped-by-other', machine: other })
  }

  /** Shows a summary that has changed in the store. Also for those that another process of the cluster has changed. */
  show(summary: SummaryWithoutPoints): void {
    const { id: runId, taskId } = summary.run
    this.#summaries.set(runId, { ...summary, points: this.live.summary(runId)?.points ?? [] })
    for (const id of [...this.#summaries.keys()].slice(0, -MAX_RUNS)) this.#summaries.delete(id)
    for (const listener of this.#listeners) listener(runId)
    this.#onChange(taskId)
  }
}

function withStageLogs(summary: Summary, { setup, teardown }: LifecycleCalls): Summary {
  if ((setup.scriptLog ?? teardown.scriptLog) === undefined) return summary
  return {
    ...summary,
    ...mergeLogs([logFrom({ stage: 'setup' }, setup), summary, logFrom({ stage: 'teardown' }, teardown)]),
  }
}

function withStageServers(summary: Summary, { setup, teardown }: LifecycleCalls): Summary {
  const { servers } = mergeServers([summary.run, setup, teardown])
  return servers?.length === summary.run.servers?.length ? summary : { ...summary, run: { ...summary.run, servers } }
}
