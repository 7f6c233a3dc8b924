import { msg } from '../../shared/messages/en/api.ts'
import { msg as interruptionMsg } from '../../shared/messages/en/interruptions.ts'
import type { Output } from '../../shared/contract/contract.ts'
import { otherStopper } from '../../shared/task/running/commanding-machine.ts'
import { AppError } from '../../shared/errors.ts'
import { partIds } from '../../shared/task/scenarios/scenario-parts.ts'
import type { Task } from '../../shared/task/task.ts'
import { isLive } from '../../shared/task/running/transition.ts'
import type { ApiParts } from './parts.ts'

export type StopParts = Pick<ApiParts, 'tasks' | 'clusterTasks' | 'cluster' | 'newId' | 'tell'> & {
  live: Pick<ApiParts['live'], 'view' | 'views'>
}

/** How long a master may take to pass on a stop before the workers are stopped without it, ms. */
export const MASTER_MAY_TAKE_MS = 1000
/** Interval between attempts to deliver a stop while the cluster cannot be reached, ms. */
const TRY_AGAIN_MS = 500

/**
 * Delivers stop commands to the workers. Normally the master passes them on, so that all workers stop at the same
 * instant. If the master does not react, this class writes a stop record, which workers obey without a master. If the
 * cluster cannot be reached, the stop is queued and retried.
 */
export class Stops {
  readonly #parts: StopParts
  readonly #queued = new Set<string>()
  /** Tasks whose setup is in progress. The store does not know yet that they are starting. */
  readonly #inSetup = new Map<string, AbortController>()
  #retry: NodeJS.Timeout | undefined

  constructor(parts: StopParts) {
    this.#parts = parts
  }

  /** Tasks whose stop could not be delivered yet. */
  get queued(): string[] {
    return [...this.#queued]
  }

  /**
   * Calls `start`, which executes the setup of the task. Stopping the task meanwhile aborts the signal passed to
   * `start`. Throws AppError `conflict` if the setup is already in progress.
   */
  async duringSetup({ id, spec }: Task, start: (stopped: AbortSignal) => Promise<void>): Promise<void> {
    if (this.#inSetup.has(id)) throw new AppError('conflict', msg('task.inSetup', { name: spec.name }))
    const controller = new AbortController()
    this.#inSetup.set(id, controller)
    await start(controller.signal).finally(() => this.#inSetup.delete(id))
  }

  async stop(id: string): Promise<Output<'task.stop'>> {
    const setup = this.#inSetup.get(id)
    setup?.abort()
    try {
      const task = await this.#deliver(id)
      return { queued: false, ...(task && (await this.#tellWhose(task))) }
    } catch (error) {
      if (setup !== undefined && error instanceof AppError && error.code === 'conflict') return { queued: false }
      if (!isUnreachable(error)) throw error
      this.#queue(id)
      return { queued: true }
    }
  }

  /** Throws `store-unavailable` if the live tasks cannot be determined. */
  async stopAll(): Promise<{ stopped: string[]; queued: boolean }> {
    const live = [...new Set([...this.#inSetup.keys(), ...(await this.#liveTasks()).map(({ id }) => id)])]
    const results = await Promise.all(live.map((id) => this.stop(id)))
    return { stopped: live, queued: results.some(({ queued }) => queued) }
  }

  /** If the store cannot be reached, the live runs known in this process are used. */
  async #liveTasks(): Promise<{ id: string }[]> {
    try {
      // A list from before an outage could lack a run, which would then go on.
      await this.#parts.clusterTasks?.tasks('live')
      return (await this.#parts.tasks.tasks('live')).filter(({ status }) => isLive(status))
    } catch (error) {
      const known = this.#parts.live.views().filter(({ run }) => run.endedAt === null)
      if (!isUnreachable(error) || known.length === 0) throw error
      return known.map(({ run }) => ({ id: run.taskId }))
    }
  }

  /** Resolves with the stopped task, or with null if the store could not save the stop. */
  async #deliver(id: string): Promise<Task | null> {
    const { tasks, cluster, newId } = this.#parts
    const task = await tasks.change(id, { type: 'stop' }).catch((error: unknown) => this.#withoutStore(error, id))
    if (task === null) return null
    await cluster.request({ id: newId(), op: 'look' })
    setTimeout(() => void this.#stopWithoutMaster(task).catch(() => this.#queue(id)), MASTER_MAY_TAKE_MS).unref()
    return task
  }

  /** Tells the user if the run that was stopped is that of another machine. */
  async #tellWhose(task: Task): Promise<{ startedOn?: string }> {
    const { starter } = task
    if (starter === undefined || otherStopper(task) === null) return {}
    const nodes = await this.#parts.cluster.nodes().catch(() => [])
    const node = nodes.find(({ id }) => id === starter.nodeId) ?? null
    const machine = starter.name
    if (machine === undefined || otherStopper(task, () => node) === null) return {}
    this.#parts.tell?.(interruptionMsg('interruption.othersRun', { name: task.spec.name, machine }))
    return { startedOn: machine }
  }

  /** If the store cannot save the stop, for example because its disk is full, stops the workers directly. */
  async #withoutStore(error: unknown, id: string): Promise<null> {
    if (!isUnreachable(error)) throw error
    const task = await this.#parts.tasks.task(id)
    if (task === null) throw new AppError('not-found', msg('task.unknown', { id }))
    await stopWorkers(this.#parts.cluster, task, task.revision + 1)
    return null
  }

  /** Writes a stop record if no master has passed on the stop. */
  async #stopWithoutMaster(task: Task): Promise<void> {
    const { id, runId, revision } = task
    const status = runId === null ? undefined : this.#parts.live.view(runId)?.run.status
    if (status !== 'starting' && status !== 'running' && status !== undefined) return
    if ((await this.#parts.tasks.task(id))?.status === 'pending-stop')
      await stopWorkers(this.#parts.cluster, task, revision)
  }

  #queue(id: string): void {
    this.#queued.add(id)
    this.#retry ??= setInterval(() => void this.#deliverQueued(), TRY_AGAIN_MS).unref()
  }

  async #deliverQueued(): Promise<void> {
    for (const id of this.#queued) {
      const left = await this.#deliver(id).then(() => false, isUnreachable)
      if (!left) this.#queued.delete(id)
    }
    if (this.#queued.size > 0) return
    clearInterval(this.#retry)
    this.#retry = undefined
  }
}

/**
 * Writes a stop record for the task, or for each of its scenarios. Workers obey it without a master, but only for
 * assignments with a lower `orderNo`.
 */
export async function stopWorkers(
  cluster: Pick<ApiParts['cluster'], 'stop'>,
  { id, spec }: Pick<Task, 'id' | 'spec'>,
  orderNo: number,
): Promise<void> {
  await Promise.all(partIds(id, spec).map((taskId) => cluster.stop({ taskId, orderNo })))
}

function isUnreachable(error: unknown): boolean {
  return error instanceof AppError && error.code === 'store-unavailable'
}
