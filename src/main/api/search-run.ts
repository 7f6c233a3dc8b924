import { setTimeout as sleep } from 'node:timers/promises'
import type { Api } from '../../shared/contract/contract.ts'
import { AppError } from '../../shared/errors.ts'
import type { RunPeriodView, RunView } from '../../shared/results/run.ts'
import type { Summary } from '../../shared/results/summary.ts'
import { awaitsTeardown, causeOfLoad } from '../../shared/results/outcome.ts'
import { endedRun, newRun } from '../../shared/results/views/run-view.ts'
import { workloadsIn } from '../../shared/task/scenarios/scenarios.ts'
import { archivedSpec } from '../../shared/task/secrets/mask-spec.ts'
import type { LoadChange, TaskSpec } from '../../shared/task/task.ts'
import { isLeftBySearch } from '../../shared/task/running/search-task.ts'
import { limitingData, SEARCH_TAG } from '../../shared/task/workload/task-load.ts'
import { hasFailedTeardown, sentenceOf } from '../../shared/capacity/level-result.ts'
import { SearchEnded, type MeasuredPeriod, type SearchLoad } from '../../shared/capacity/level-test.ts'
import { nullIf, nullIfUnavailable } from '../../shared/null-if.ts'
import type { PreparedTask } from '../../shared/task/running/prepared-task.ts'
import { isLive } from '../../shared/task/running/transition.ts'
import type { ApiParts, Runner } from './parts.ts'

/** The ordinary commands that a search uses. */
export type SearchCommands = Pick<Runner, 'start'> & Pick<Api, 'task.stop' | 'run.summary' | 'run.get' | 'run.points'>

const LOOK_EVERY_MS = 100
/** If the process of the search dies, the nodes send its load for at most this long after their ramp, ms. */
const UNATTENDED_MS = 120_000
/** How long the end of the run and its teardown are awaited after its last visit, ms. */
const END_WITHIN_MS = 600_000
/** No setup takes this long, ms. */
const LEFT_AFTER_MS = 3_600_000

/**
 * The one run that sends all the load of a search. So the setup is executed once, users stay logged in, and unique rows
 * go on from level to level. It has a task of its own. Both are removed at the end, when each level is stored as a run.
 */
export class SearchRun implements SearchLoad {
  runId = ''
  readonly #parts: ApiParts
  readonly #commands: SearchCommands
  readonly #task: PreparedTask
  readonly #uniqueRows: ReturnType<typeof limitingData>[]
  #taskId: string | null = null
  #cpuMeter: (() => number | null) | null = null
  #periods = 0
  /** The load of the last period. */
  #changes: Record<string, LoadChange> | null = null
  #isStopped = false

  constructor(parts: ApiParts, commands: SearchCommands, task: PreparedTask) {
    this.#parts = parts
    this.#commands = commands
    this.#task = task
    this.#uniqueRows = workloadsIn(task.spec).map(({ spec }) => limitingData(spec))
  }

  async start(): Promise<void> {
    const { spec, saved } = this.#task
    const tagged = (own: TaskSpec): TaskSpec => ({ ...own, tags: { ...own.tags, [SEARCH_TAG]: 'levels' } })
    await this.#removeLeftTasks()
    const id = (this.#taskId = (await this.#parts.tasks.create(tagged(saved))).id)
    const searching = { ...this.#task, spec: tagged(spec), saved: tagged(saved) }
    const started = await this.#commands.start(id, searching).catch((error: unknown) => {
      const inSetup = error instanceof AppError && error.messages?.['message']?.key === 'task.stoppedInSetup'
      throw this.#isStopped || inSetup ? new SearchEnded('stopped') : error
    })
    this.runId = started.runId
    this.#cpuMeter = await this.#parts.localTargetMeter(spec)
    while ((await this.#parts.tasks.task(id).catch(nullIfUnavailable))?.status !== 'running') await this.#look()
  }

  async measure(
    changes: Record<string, LoadChange>,
    isOver: (period: RunPeriodView) => boolean,
  ): Promise<MeasuredPeriod> {
    this.#cpuMeter?.()
    this.#changes = changes
    const period = ++this.#periods
    const rampMs = Math.max(...Object.values(changes).map(({ overMs = 0 }) => overMs))
    let renewAt: number | null = null
    for (let seen = 0; ;) {
      if (performance.now() >= (renewAt ?? 0)) {
        const waitMs: number = renewAt === null ? rampMs : 0
        const loads = Object.entries(changes).map(([name, { overMs, ...amount }]): [string, LoadChange] => [
          name,
          { ...amount, ...(overMs !== undefined && waitMs > 0 && { overMs }), period, forMs: waitMs + UNATTENDED_MS },
        ])
        if (await this.#change(Object.fromEntries(loads))) renewAt = performance.now() + waitMs + UNATTENDED_MS / 4
      }
      const measured = (await this.#look())?.period
      if (measured?.number !== period || measured.summary.run.durationMs === seen) continue
      seen = measured.summary.run.durationMs
      if (isOver(measured)) return { ...measured, localCpu: this.#cpuMeter?.() ?? null }
    }
  }

  async keep({ fromMs, summary }: RunPeriodView, spec: TaskSpec): Promise<Summary> {
    const { durationMs, taskId, environment } = summary.run
    const page = { id: this.runId, afterMs: fromMs, limit: Math.ceil(durationMs / 1000) }
    const { points = [] } = (await this.#commands['run.points'](page).catch(nullIfUnavailable)) ?? {}
    const level = {
      ...summary,
      run: { ...summary.run, id: this.#parts.newId() },
      points: points.map((point) => ({ ...point, atMs: point.atMs - fromMs })),
    }
    const task = { id: taskId, spec: archivedSpec(spec), ...(environment !== undefined && { environment }) }
    await this.#parts.keepRun(endedRun(newRun(task, level.run.id, 0), level), level)
    return level
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    if (this.#taskId !== null) await this.#commands['task.stop']({ id: this.#taskId }).catch(() => undefined)
  }

  async end(): Promise<Summary | null> {
    if (this.#taskId === null) return null
    const { tasks } = this.#parts
    if (!(await this.#finishVisits())) await this.stop()
    const summary = this.runId === '' ? null : await this.#result(this.#taskId)
    await this.#remove(this.#taskId)
    if (summary?.status === 'finished' && !hasFailedTeardown(summary))
      await tasks.deleteRun(this.runId).catch(() => undefined)
    return summary
  }

  /** Ends the load as a plan does, because a stop would cut the visits short. False if it cannot. */
  async #finishVisits(): Promise<boolean> {
    if (this.#isStopped || this.#changes === null) return false
    const last = Object.entries(this.#changes).map(
      ([name, { overMs: _, ...amount }]) => [name, { ...amount, forMs: 0 }] as const,
    )
    return this.#change(Object.fromEntries(last)).catch(() => false)
  }

  /** Those of searches that were killed. A recent one may belong to a search of another process. */
  async #removeLeftTasks(): Promise<void> {
    const { tasks } = this.#parts
    for (const task of await tasks.tasks())
      if (isLeftBySearch(task) && Date.now() - task.updatedAt > LEFT_AFTER_MS) await this.#remove(task.id)
  }

  /** The bin does not show such a task, so it must not keep its secrets. */
  async #remove(id: string): Promise<void> {
    const { tasks } = this.#parts
    await tasks
      .delete(id)
      .then(() => tasks.erase(id))
      .catch(() => undefined)
  }

  /** Null if the run never began, or its end cannot be seen. */
  async #result(taskId: string): Promise<Summary | null> {
    for (let untilAt = performance.now() + END_WITHIN_MS; performance.now() < untilAt; await sleep(LOOK_EVERY_MS)) {
      const task = await this.#parts.tasks.task(taskId).catch(nullIfUnavailable)
      if (task === null) return null
      if (task.status === 'running') untilAt = performance.now() + END_WITHIN_MS
      if (isLive(task.status)) continue
      const summary = await this.#commands['run.summary']({ id: this.runId }).catch(() => null)
      if (summary === null || !awaitsTeardown(summary)) return summary
    }
    return null
  }

  /** False if the cluster cannot be reached, or the run is ending. */
  async #change(loads: Record<string, LoadChange>): Promise<boolean> {
    const { tasks, cluster, newId } = this.#parts
    const task = await tasks
      .change(this.#taskId!, { type: 'change-load', loads })
      .catch(nullIf('conflict', 'store-unavailable'))
    if (task !== null) await cluster.request({ id: newId(), op: 'look' }).catch(nullIfUnavailable)
    return task !== null
  }

  /** Throws if the search cannot go on. Null while the cluster cannot be reached, which continues meanwhile. */
  async #look(): Promise<RunView | null> {
    await sleep(LOOK_EVERY_MS)
    if (this.#isStopped) throw new SearchEnded('stopped')
    const id = this.runId
    const loss = this.#parts.lossOf?.(id)
    if (loss !== undefined) throw new AppError('cannot-start', loss)
    const view = this.#parts.live.view(id) ?? (await this.#commands['run.get']({ id }).catch(nullIfUnavailable))
    if (view === null) return null
    const parts = view.scenarios ?? [view]
    const used = this.#uniqueRows.find((data, i) => data !== null && (parts[i]?.totals.planned ?? 0) >= data.iterations)
    if (used != null) throw new SearchEnded('rows', used.name)
    if (view.run.endedAt === null) return view.run.status === 'stopping' ? null : view
    const summary = await this.#commands['run.summary']({ id }).catch(nullIf('conflict'))
    if (summary === null && view.run.status === 'failed')
      throw new AppError('cannot-start', String(view.sentence.params['reason']))
    throw summary === null || wasStopped(summary)
      ? new SearchEnded('stopped')
      : new AppError('cannot-start', sentenceOf(summary))
  }
}

/** Whether a user has stopped the run. It also stops if its script ends it, or a scenario cannot be executed. */
function wasStopped(summary: Summary): boolean {
  const cause = causeOfLoad(summary)
  if (summary.status === 'failed' || cause === 'script-aborted') return false
  return cause === 'aborted' || summary.events.some(({ kind }) => kind === 'stop-requested')
}
