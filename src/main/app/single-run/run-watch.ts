import { AppError } from '../../../shared/errors.ts'
import type { Events, Notice } from '../../../shared/contract/contract.ts'
import type { RunView } from '../../../shared/results/run.ts'
import { withoutLog } from '../../../shared/results/run-log.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import type { App } from '../app.ts'
import type { PreparedTask } from '../../../shared/task/running/prepared-task.ts'

type Update = { view: RunView } | { point: Events['run:point'] }

/** What a command runs, and the stored task to which its runs belong. */
export interface SingleTask {
  id: string
  prepared: PreparedTask
  /** The user has named this task, so no other may take its place. */
  isStored?: boolean
}

interface RunListener {
  view(view: RunView): void
  point(update: Events['run:point']): void
  notice(notice: Notice): void
}

/** How long `stop()` waits for the master to open the run, ms. */
const OPENED_WITHIN_MS = 3000

/**
 * Follows one run of a task. It subscribes before the run is started and keeps early events until there is a listener,
 * so that the progress view can load after the first request. Events of other runs are ignored.
 */
export class RunWatch {
  readonly #app: App
  readonly #task: SingleTask
  #isStopping = false
  #hasEnded = false
  readonly #early: Update[] = []
  readonly #stops: (() => void)[]
  readonly #opened = Promise.withResolvers<void>()
  readonly #stopped = Promise.withResolvers<undefined>()
  readonly #ended = Promise.withResolvers<void>()
  #receive: (update: Update) => void = (update) => void this.#early.push(update)

  constructor(app: App, task: SingleTask) {
    this.#app = app
    this.#task = task
    this.#stops = [
      app.on('run:changed', (view) => {
        if (view.run.taskId !== task.id) return
        this.#opened.resolve()
        this.#receive({ view })
      }),
      app.on('run:point', (point) => this.#receive({ point })),
    ]
  }

  /** Starts the task. Resolves with undefined if it is stopped during its setup. */
  start(): Promise<{ runId: string } | undefined> {
    return Promise.race([this.#start(), this.#stopped.promise])
  }

  /** A task has one run at a time. If another process has just started the same file, this run gets its own task. */
  async #start(): Promise<{ runId: string }> {
    const [app, task] = [this.#app, this.#task]
    try {
      return await app.runner.start(task.id, task.prepared)
    } catch (error) {
      if (task.isStored || this.#isStopping || !(error instanceof AppError) || error.code !== 'conflict') throw error
      task.id = await app.store(task.prepared)
      return app.runner.start(task.id, task.prepared)
    }
  }

  /**
   * Resolves when the run has ended and the listener has received all of its events, or when this process has given
   * the run up.
   */
  async follow(runId: string, listener: RunListener): Promise<void> {
    this.#receive = (update) => this.#deliver(update, runId, listener)
    this.#early.splice(0).forEach(this.#receive)
    this.#stops.push(this.#app.on('notice', (notice) => listener.notice(notice)))
    if (this.#app.address !== null) await this.#tellOfCluster(runId, listener)
    await Promise.race([this.#ended.promise, this.#app.stages.of(runId)?.loadEnd ?? this.#ended.promise])
    this.#hasEnded = true
  }

  /**
   * Waits for the teardown, and resolves with the result and the error of a script's `teardown()`. If the run was given
   * up, that is the result so far. Throws AppError if there is none, for example because no master has opened the run.
   */
  async result(runId: string): Promise<{ summary: Summary; teardownError: Error | null }> {
    const stages = this.#app.stages.of(runId)
    const [end, outcome] = [await stages?.loadEnd, await stages?.outcome]
    const stored = (): Promise<Summary> => this.#app.api['run.summary']({ id: runId })
    if (outcome == null) return { summary: await stored(), teardownError: null }
    if ('error' in outcome) throw outcome.error
    // Only the store has the early points of a long run.
    const isLost = end != null && 'isLost' in end && end.isLost
    const { points } = (isLost ? null : await stored().catch(() => null)) ?? outcome.summary
    return { ...outcome, summary: withoutLog({ ...outcome.summary, points }) }
  }

  /** Stops the run. Waits until the master has opened it first, because an earlier stop would leave no result. */
  async stop(): Promise<void> {
    this.#isStopping = true
    await Promise.race([this.#opened.promise, new Promise((resolve) => setTimeout(resolve, OPENED_WITHIN_MS).unref())])
    // During the teardown, the task may be running again for another command.
    if (!this.#hasEnded) await this.#app.api['task.stop']({ id: this.#task.id })
    this.#stopped.resolve(undefined)
  }

  close(): void {
    for (const stop of this.#stops) stop()
    this.#ended.resolve()
  }

  async #tellOfCluster(runId: string, listener: RunListener): Promise<void> {
    const { clusterNotices, startNotices } = await import('./notices.ts')
    const noticeOf = clusterNotices()
    const start = startNotices((notice) => listener.notice(notice))
    this.#stops.push(
      () => start.close(),
      this.#app.on('run:changed', (view) => {
        if (view.run.id === runId) start.update(view)
      }),
      this.#app.on('cluster:changed', (view) => {
        const notice = noticeOf(view)
        if (notice !== null) listener.notice(notice)
      }),
    )
  }

  #deliver(update: Update, runId: string, listener: RunListener): void {
    if ('point' in update) return update.point.runId === runId ? listener.point(update.point) : undefined
    if (update.view.run.id !== runId) return
    listener.view(update.view)
    if (update.view.run.endedAt !== null) this.#ended.resolve()
  }
}
