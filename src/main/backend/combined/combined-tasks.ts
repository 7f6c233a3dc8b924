import { SerialQueue } from '../../../shared/serial-queue.ts'
import { isLive, transition } from '../../../shared/task/running/transition.ts'
import type { Task, TaskEvent, TaskSpec } from '../../../shared/task/task.ts'
import { hasForeignCode, specHashOf } from '../code-origin.ts'
import { idleTask, requireVersion } from '../../../shared/task/running/may-write.ts'
import { existingTask, type Deleted, type Versions } from '../task-store.ts'
import { nullIf, nullIfUnavailable } from '../../../shared/null-if.ts'
import { keepTask, needsSync, publishTask, syncTask, type TaskSides } from './task-sync.ts'

/**
 * The tasks of this machine together with those of its cluster. A task that was created outside the cluster is private
 * until it is started. One that is created or edited in the cluster is stored on both sides. Only the cluster knows that
 * a task is running: in this machine's store, it would look like the task of a dead process.
 */
export class CombinedTasks {
  readonly #sides: TaskSides
  /** Changes write to two stores, so they are made one at a time. */
  readonly #changes = new SerialQueue()
  /** The cluster's tasks as last read. They are listed while Redis is down. */
  #seen = new Map<string, Task>()

  constructor(sides: TaskSides) {
    this.#sides = sides
  }

  /** Also passes on what either side has changed. */
  async list(): Promise<Task[]> {
    if ((await this.#syncAll().catch(nullIfUnavailable)) === null) await this.keepEndings().catch(nullIfUnavailable)
    const all = new Map(this.#seen)
    for (const own of await this.#sides.local.tasks()) all.set(own.id, this.#shown(own, all.get(own.id) ?? null))
    return [...all.values()].sort((one, other) => other.updatedAt - one.updatedAt || (one.id < other.id ? 1 : -1))
  }

  async one(id: string): Promise<Task | null> {
    const { local, cluster, records } = this.#sides
    const shared = await cluster.task(id).catch((error: unknown) => this.#withoutCluster(id, error))
    const own = await local.task(id)
    if (shared === null) return own
    this.#seen.set(id, shared)
    if (!needsSync(own, shared, records.get(id))) return own === null ? shared : this.#shown(own, shared)
    await this.#sync(id).catch(nullIfUnavailable)
    const synced = await local.task(id)
    return synced === null ? cluster.task(id) : this.#shown(synced, shared)
  }

  create(spec: TaskSpec): Promise<Task> {
    return this.#changes.run(async () => {
      const task = await this.#sides.cluster.create(spec)
      await keepTask(this.#sides, task, 'joined')
      this.#seen.set(task.id, task)
      return task
    })
  }

  update(id: string, spec: TaskSpec, versions: Versions = {}): Promise<Task> {
    const { local, cluster } = this.#sides
    return this.#changes.run(async () => {
      const own = await local.task(id)
      if (own !== null && !(await this.#isShared(idleTask(own, 'changed')))) return local.update(id, spec, versions)
      const former = own ?? (await cluster.task(id))
      const wasOwn = own === null && former !== null && !(await hasForeignCode(local, former))
      const over = await this.#versionInCluster(own, versions.over)
      const shared = await cluster.update(id, spec, { ...versions, over })
      // Without a copy here, a record may be left from an earlier version, and says nothing about this code.
      if (own === null) await keepTask(this.#sides, shared, 'other', wasOwn)
      else await keepTask(this.#sides, shared, 'alone')
      return this.#shown((await local.task(id)) ?? shared, shared)
    })
  }

  delete(id: string): Promise<void> {
    const { local, cluster } = this.#sides
    return this.#changes.run(async () => {
      const own = await local.task(id)
      if (own === null || (await this.#isShared(idleTask(own, 'deleted')))) await cluster.delete(id)
      this.#seen.delete(id)
      if (own !== null) await this.#deleteCopy(id)
    })
  }

  /** A task that one side still has is listed there, and so not in the bin. */
  async deleted(): Promise<Deleted[]> {
    const { local, cluster } = this.#sides
    const listed = new Set((await this.list()).map(({ id }) => id))
    const both = [...(await local.deleted()), ...((await cluster.deleted().catch(nullIfUnavailable)) ?? [])]
    return [...new Map(both.map((one) => [one.task.id, one])).values()].filter(({ task }) => !listed.has(task.id))
  }

  /** A private task can be erased while Redis is down. */
  erase(id: string): Promise<void> {
    const { local, cluster, records } = this.#sides
    return this.#changes.run(async () => {
      await (records.get(id) === null ? cluster.erase(id).catch(nullIfUnavailable) : cluster.erase(id))
      await local.erase(id)
    })
  }

  restore(id: string): Promise<Task> {
    const { local, cluster, records } = this.#sides
    return this.#changes.run(async () => {
      const own = await local.restore(id).catch(nullIf('not-found'))
      if (own !== null && records.get(id) === null) return own
      const shared = await cluster.restore(id).catch(nullIf('not-found'))
      await syncTask(this.#sides, id)
      return existingTask(id, own ?? shared)
    })
  }

  async change(id: string, event: TaskEvent): Promise<Task> {
    const { local, cluster } = this.#sides
    if (event.type === 'start') return this.#changes.run(() => this.#start(id, event))
    // A stop does not wait for other changes.
    const own = await local.task(id).catch(nullIfUnavailable)
    if (own !== null && isLive(own.status)) return local.change(id, event)
    return (await cluster.change(id, event).catch(nullIf('not-found'))) ?? local.change(id, event)
  }

  /** Stores the end of tasks whose run has been copied, but which were still running when last read. */
  async keepEndings(): Promise<void> {
    const { local } = this.#sides
    for (const { id, runId, status, revision } of this.#seen.values()) {
      if (runId === null || !isLive(status)) continue
      const [own, summary] = [await local.task(id), await local.summaryWithoutPoints(runId)]
      if (own === null || summary === null || isLive(own.status)) continue
      await local.putBack({
        ...own,
        runId,
        status: summary.status,
        reason: null,
        revision: Math.max(revision, own.revision) + 1,
      })
      this.#seen.delete(id)
    }
  }

  async #start(id: string, event: TaskEvent): Promise<Task> {
    const { local, cluster, records } = this.#sides
    await syncTask(this.#sides, id)
    const own = await local.task(id)
    // Throws if another process of this machine is running it.
    if (own !== null) transition(own, event, 0)
    if (own !== null && (records.get(id) === null || (await cluster.task(id)) === null))
      await publishTask(this.#sides, own)
    const started = await cluster.change(id, event)
    this.#seen.set(id, started)
    return started
  }

  /** Throws the cluster's error unless this machine has the task and it is not known to be running. */
  async #withoutCluster(id: string, error: unknown): Promise<null> {
    await this.keepEndings()
    if ((await this.#sides.local.task(id)) === null || isLive(this.#seen.get(id)?.status ?? 'draft')) throw error
    return nullIfUnavailable(error)
  }

  /** The version that the cluster must have for an edit of `over`. It is another one if the cluster lacks an edit of this machine. */
  async #versionInCluster(own: Task | null, over: string | undefined): Promise<string | undefined> {
    const { cluster, records } = this.#sides
    if (own === null || over === undefined) return over
    const record = records.get(own.id)
    if (record?.specHash === specHashOf(own.spec)) return over
    requireVersion(own, over)
    const shared = existingTask(own.id, await cluster.task(own.id))
    return record === null || record.specHash === specHashOf(shared.spec) ? shared.version : over
  }

  /** A private task can be changed while Redis is down. */
  async #isShared({ id }: Task): Promise<boolean> {
    const { cluster, records } = this.#sides
    const shared = cluster.task(id)
    return (await (records.get(id) === null ? shared.catch(nullIfUnavailable) : shared)) !== null
  }

  /** The cluster's version counts while it runs, and if this machine could not store it. */
  #shown(own: Task, shared: Task | null): Task {
    if (shared === null || isLive(own.status)) return own
    if (isLive(shared.status)) return shared
    const record = this.#sides.records.get(own.id)
    return record?.localRevision === own.revision && record.clusterRevision < shared.revision ? shared : own
  }

  async #syncAll(): Promise<void> {
    const { local, cluster, records } = this.#sides
    const before = this.#seen
    const shared = new Map((await cluster.tasks()).map((task) => [task.id, task]))
    this.#seen = shared
    const own = new Map((await local.tasks()).map((task) => [task.id, task]))
    for (const [id, record] of records.all()) {
      const task = shared.get(id)
      if (task !== undefined && needsSync(own.get(id) ?? null, task, record)) await this.#sync(id)
      else if (task === undefined && before.has(id) && record.origin !== 'alone') await this.#followDeletion(id)
    }
  }

  async #sync(id: string): Promise<void> {
    const { cluster, records } = this.#sides
    // If someone starts or deletes the task at this moment, the next read tries again.
    await this.#changes.run(() => syncTask(this.#sides, id)).catch(nullIf('conflict', 'not-found'))
    if (records.get(id)?.deleted === true && (await cluster.isDeleted(id))) this.#seen.delete(id)
  }

  /** A task that Redis has merely lost stays on this machine. */
  #followDeletion(id: string): Promise<void> {
    return this.#changes.run(async () => {
      if (await this.#sides.cluster.isDeleted(id)) await this.#deleteCopy(id).catch(nullIf('conflict', 'not-found'))
    })
  }

  async #deleteCopy(id: string): Promise<void> {
    const { local, records } = this.#sides
    await local.delete(id)
    const record = records.get(id)
    if (record !== null) records.set(id, { ...record, deleted: true })
  }
}
