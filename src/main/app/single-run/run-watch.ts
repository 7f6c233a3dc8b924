import { AppError } from '../../../shared/errors.ts'
import type { Events, Notice } from '../../../shared/contract/contract.ts'
import { messageOfField, type Text } from '../../../shared/messages/message.ts'
import type { RunView } from '../../../shared/results/run.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import { withoutLog } from '../../../shared/results/run-log.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import type { Loss, RunContact } from './run-contact.ts'
import type { RunCopy } from './run-copy.ts'
import type { SendingEnd } from './sending-end.ts'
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

/** Interval at which the store is polled, ms. */
const POLL_EVERY_MS = 2000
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
  #isClosed = false
  readonly #early: Update[] = []
  readonly #stops: (() => void)[]
  readonly #opened = Promise.withResolvers<void>()
  readonly #stopped = Promise.withResolvers<undefined>()
  readonly #ended = Promise.withResolvers<void>()
  #hasSeenRun = false
  #hasEnded = false
  /** Only in a cluster. */
  #remote: { contact: RunContact; copy: RunCopy; end: SendingEnd } | null = null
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
   * Resolves when the run has ended and the listener has received all of its events, or when the run can no longer
   * be reached. Throws AppError `cannot-start` if the task ends before a master has opened its run.
   */
  async follow(runId: string, listener: RunListener): Promise<void> {
    const { cluster } = this.#app
    if (cluster !== null) {
      const [{ RunContact }, { RunCopy }, { SendingEnd }] = await Promise.all([
        import('./run-contact.ts'),
        import('./run-copy.ts'),
        import('./sending-end.ts'),
      ])
      const end = new SendingEnd(this.#task.prepared.spec, (notice) => listener.notice(notice))
      const contact = new RunContact(
        () => this.#probe(cluster),
        () => !this.#isStopping && end.isAwaited(),
      )
      this.#remote = { contact, copy: new RunCopy(cluster.savedRun), end }
      this.#app.api['node.list']({}).then(
        (rows) => end.readNodes(rows),
        () => undefined,
      )
    }
    this.#receive = (update) => this.#deliver(update, runId, listener)
    this.#early.splice(0).forEach(this.#receive)
    this.#stops.push(this.#app.on('notice', (notice) => listener.notice(notice)))
    if (this.#remote === null) return this.#ended.promise
    const { contact } = this.#remote
    const { clusterNotices, startNotices } = await import('./notices.ts')
    const noticeOf = clusterNotices()
    const start = startNotices((notice) => listener.notice(notice))
    this.#stops.push(
      () => start.close(),
      this.#app.on('notice', ({ sentence }) => contact.readNotice(sentence)),
      this.#app.on('run:changed', (view) => {
        if (view.run.id === runId) start.update(view)
      }),
      this.#app.on('cluster:changed', (view) => {
        const notice = noticeOf(view)
        if (notice !== null) listener.notice(notice)
      }),
    )
    await Promise.race([this.#ended.promise, this.#endedInStore(runId), contact.lost])
  }

  /**
   * Waits for the teardown, and resolves with the result and the error of a script's `teardown()`. If the run cannot be
   * reached, that is the result so far. Throws AppError `store-unavailable` if nothing was ever heard of it.
   */
  async result(runId: string): Promise<{ summary: Summary; teardownError: Error | null }> {
    const [app, loss] = [this.#app, this.#hasEnded ? null : this.#remote?.contact.loss]
    if (loss == null || app.cluster === null) {
      const teardownError = await app.tearDown(runId)
      return { summary: await app.api['run.summary']({ id: runId }), teardownError }
    }
    const soFar = this.#remote?.copy.result({ ...loss, machine: loss.cause === 'cluster-lost' ? app.cluster.name : '' })
    if (soFar == null) throw new AppError('store-unavailable', loss.reason ?? msg('run.secretChanged'))
    const isOver = loss.cause !== 'cluster-lost' || this.#remote!.end.leftMs() <= 0
    return { summary: withoutLog(await app.cluster.giveUp(soFar, isOver)), teardownError: null }
  }

  /** Stops the run. Waits until the master has opened it first, because an earlier stop would leave no result. */
  async stop(): Promise<void> {
    this.#isStopping = true
    await Promise.race([this.#opened.promise, new Promise((resolve) => setTimeout(resolve, OPENED_WITHIN_MS).unref())])
    await this.#app.api['task.stop']({ id: this.#task.id })
    this.#stopped.resolve(undefined)
  }

  close(): void {
    this.#isClosed = true
    for (const stop of this.#stops) stop()
    this.#remote?.contact.close()
    this.#ended.resolve()
  }

  async #probe({ probe }: NonNullable<App['cluster']>): Promise<Loss | void> {
    await probe()
    const own = (await this.#app.api['node.list']({})).find(({ isThis }) => isThis)
    if (own?.state === 'incompatible') return { cause: 'release-changed' }
  }

  #deliver(update: Update, runId: string, listener: RunListener): void {
    if ('point' in update) {
      if (update.point.runId !== runId) return
      this.#remote?.copy.addPoint(update.point.point, update.point.events)
      return listener.point(update.point)
    }
    if (update.view.run.id !== runId) return
    this.#hasSeenRun = true
    this.#hasEnded = update.view.run.endedAt !== null
    this.#remote?.contact.heard()
    this.#remote?.copy.addView(update.view)
    this.#remote?.end.readView(update.view)
    listener.view(update.view)
    if (this.#hasEnded) this.#ended.resolve()
  }

  /**
   * Polls the store until the run has ended, because this process can miss that event if it loses the cluster. Then
   * waits one more interval, so that the last point can arrive.
   */
  async #endedInStore(id: string): Promise<void> {
    let endReason: Text | undefined
    for (let known = false; ;) {
      await new Promise((resolve) => setTimeout(resolve, POLL_EVERY_MS).unref())
      if (known || this.#isClosed) return
      try {
        await this.#app.api['run.summary']({ id })
        known = this.#hasEnded = true
      } catch (error) {
        const code = error instanceof AppError ? error.code : null
        if (!this.#hasSeenRun && (code === 'conflict' || code === 'not-found')) {
          // The task ended one interval ago and there is still no summary, so the run was never opened.
          if (endReason !== undefined) throw new AppError('cannot-start', endReason)
          endReason = await this.#endReason()
        }
      }
    }
  }

  /** Why the task has failed or was aborted; undefined if it has not. */
  async #endReason(): Promise<Text | undefined> {
    const task = await this.#app.api['task.get']({ id: this.#task.id }).catch(() => null)
    return task === null ? undefined : messageOfField(task, 'reason')
  }
}
