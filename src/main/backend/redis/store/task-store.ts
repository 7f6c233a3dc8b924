import type { Text } from '../../../../shared/messages/message.ts'
import { z } from 'zod'
import type { RunFilter } from '../../../../shared/results/views/run-filter.ts'
import type { Run } from '../../../../shared/results/run.ts'
import type { Point, RunEvent, Summary, SummaryWithoutPoints } from '../../../../shared/results/summary.ts'
import type { Task, TaskEvent, TaskSpec } from '../../../../shared/task/task.ts'
import { transition } from '../../../../shared/task/running/transition.ts'
import { idleTask } from '../../../../shared/task/running/may-write.ts'
import {
  existingTask,
  newTask,
  BIN_MS,
  updatedTask,
  type ClusterTaskStore,
  type Deleted,
  type PointPage,
  type TaskHint,
  type TaskStore,
  type Versions,
} from '../../task-store.ts'
import type { RedisLink } from '../link/connection.ts'
import { script } from '../link/script.ts'
import { Envelopes, Vault } from '../envelopes/envelopes.ts'
import { RedisLargeTexts } from './large-texts.ts'
import { MAX_SHARED_BYTES, RedisSpace, replyText } from '../link/space.ts'
import { StoredRuns } from './stored-runs.ts'
import { StoredTasks, type TaskSlot } from './stored-tasks.ts'
import { StoredValues } from './stored-values.ts'

interface RedisTaskStoreOptions {
  /** The same as for the cluster state. */
  namespace: string
  secret: string
  now?: () => number
  /** Is called every few seconds while a large task is uploaded. */
  onProgress?: (text: Text) => void
}

/** Maximum number of messages kept for the user. */
const KEPT_NOTICES = 20

/**
 * Opens the tasks and runs of a cluster, stored next to its cluster state so that every master finds them. They do not
 * belong to a process: any master handles pending tasks, and the next master continues the runs of a dead one. The
 * caller owns the connection. Throws AppError `bad-input` for an invalid namespace.
 */
export function openRedisTaskStore(link: RedisLink, options: RedisTaskStoreOptions): ClusterTaskStore {
  return new RedisTaskStore(link, options)
}

class RedisTaskStore implements ClusterTaskStore {
  readonly #space: RedisSpace
  readonly #vault: Vault
  readonly #texts: RedisLargeTexts
  readonly #tasks: StoredTasks
  readonly #runs: StoredRuns
  readonly #now: () => number
  readonly #notices: Text[] = []

  constructor(link: RedisLink, { namespace, secret, now = Date.now, onProgress }: RedisTaskStoreOptions) {
    this.#space = new RedisSpace(link, namespace)
    this.#vault = new Vault(new Envelopes(secret, namespace), (text) => this.#note(text))
    this.#texts = new RedisLargeTexts(this.#space.aside, this.#vault, onProgress)
    const values = new StoredValues(this.#space.aside)
    this.#tasks = new StoredTasks(this.#space, this.#vault, this.#texts, values)
    this.#runs = new StoredRuns(this.#space, this.#vault, this.#texts, values)
    this.#now = now
  }

  async tasks(hint?: TaskHint): Promise<Task[]> {
    const byChange = (one: Task, other: Task): number => other.updatedAt - one.updatedAt || (one.id < other.id ? 1 : -1)
    return (await (hint === undefined ? this.#tasks.all() : this.#tasks.some(hint))).sort(byChange)
  }

  task(id: string): Promise<Task | null> {
    return this.#tasks.one(id)
  }

  async create(spec: TaskSpec): Promise<Task> {
    const task = newTask(spec, this.#now())
    // Remove some tasks that have been too long in the bin. If Redis is nearly full, remove all deleted tasks.
    if (await this.#runs.isNearlyFull()) await this.#tasks.purge(Infinity)
    else await this.#tasks.purge(task.createdAt - BIN_MS, MAX_SHARED_BYTES)
    await this.#tasks.change(task.id, () => ({ task, deleted: null }))
    return task
  }

  async update(id: string, spec: TaskSpec, versions?: Versions): Promise<Task> {
    const task = await this.#write(id, (slot) => updatedTask(existingTask(id, slot.task), spec, this.#now(), versions))
    return { ...task, spec }
  }

  async delete(id: string): Promise<void> {
    const now = this.#now()
    await this.#tasks.change(id, (slot) => ({
      task: null,
      deleted: { task: idleTask(existingTask(id, slot.task), 'deleted'), deletedAt: now },
    }))
    await this.#tasks.purge(now - BIN_MS)
  }

  async discard(id: string): Promise<void> {
    await this.#tasks.change(id, ({ task }) => {
      if (task !== null) idleTask(task, 'deleted')
      return { task: null, deleted: null }
    })
    for (const run of await this.#runs.list({ taskId: id })) await this.#runs.archive(run.id)
  }

  async deleted(): Promise<Deleted[]> {
    await this.#tasks.purge(this.#now() - BIN_MS)
    return this.#tasks.deleted()
  }

  async erase(id: string): Promise<void> {
    if (await this.isDeleted(id)) await this.#tasks.change(id, ({ task }) => ({ task, deleted: null }))
  }

  isDeleted(id: string): Promise<boolean> {
    return this.#tasks.isDeleted(id)
  }

  async restore(id: string): Promise<Task> {
    const task = await this.#write(id, (slot) => slot.task ?? existingTask(id, slot.deleted?.task ?? null))
    return { ...task, spec: await this.whole(task.spec) }
  }

  async putBack(task: Task): Promise<void> {
    await this.#tasks.change(task.id, (slot) =>
      slot.deleted === null && (slot.task?.revision ?? 0) < task.revision ? { task, deleted: null } : slot,
    )
  }

  async change(id: string, given: TaskEvent): Promise<Task> {
    const event =
      given.type === 'start' && given.starter !== undefined
        ? { ...given, starter: { ...given.starter, storedAt: Number(await this.#space.run(readClock)) } }
        : given
    return this.#write(id, ({ task }) => transition(existingTask(id, task), event, this.#now()))
  }

  async pending(): Promise<Task[]> {
    const byChange = (one: Task, other: Task): number => one.updatedAt - other.updatedAt || (one.id < other.id ? -1 : 1)
    return (await this.#tasks.pending()).sort(byChange)
  }

  whole(spec: TaskSpec): Promise<TaskSpec> {
    return this.#texts.whole(spec)
  }

  runs(filter: RunFilter): Promise<Run[]> {
    return this.#runs.list(filter)
  }

  run(id: string): Promise<Run | null> {
    return this.#runs.one(id)
  }

  runsEndingWith(ending: string): Promise<string[]> {
    return this.#runs.endingWith(ending)
  }

  openRun(run: Run): Promise<void> {
    return this.#runs.open(run)
  }

  /** The state is not stored, because the next master continues from the cluster state. */
  appendPoints(runId: string, points: Point[], events: RunEvent[]): Promise<void> {
    return this.#runs.append(runId, points, events)
  }

  points(runId: string, page?: PointPage): Promise<Point[]> {
    return this.#runs.points(runId, page)
  }

  async writtenPoints(runId: string, page: PointPage): Promise<string> {
    return JSON.stringify(await this.#runs.points(runId, page))
  }

  events(runId: string): Promise<RunEvent[]> {
    return this.#runs.events(runId)
  }

  closeRun(runId: string, summary: Summary): Promise<void> {
    return this.#runs.close(runId, summary)
  }

  summary(runId: string): Promise<Summary | null> {
    return this.#runs.summary(runId)
  }

  summaryWithoutPoints(runId: string): Promise<SummaryWithoutPoints | null> {
    return this.#runs.summaryWithoutPoints(runId)
  }

  annotateRun(id: string, notes: Parameters<TaskStore['annotateRun']>[1]): Promise<Run> {
    return this.#runs.annotate(id, notes)
  }

  deleteRun(id: string): Promise<void> {
    return this.#runs.delete(id)
  }

  /** A cluster has no orphaned runs, because the next master continues those of a dead one. */
  async closeOrphans(): Promise<string[]> {
    return []
  }

  async setting(key: string): Promise<string | null> {
    const sealed = replyText(
      await this.#space.aside.ask((redis) => redis.hget(`${this.#space.prefix}store:settings`, key)),
    )
    return this.#vault.open<string>('setting', `store/setting/${key}`, sealed, z.string())
  }

  async setSetting(key: string, value: string): Promise<void> {
    await this.#space.aside.ask((redis) =>
      redis.hset(
        `${this.#space.prefix}store:settings`,
        key,
        this.#vault.seal('setting', `store/setting/${key}`, value),
      ),
    )
  }

  notices(): Text[] {
    return [...this.#notices]
  }

  /** Nothing to close: the caller owns the connection. */
  async close(): Promise<void> {}

  async #write(id: string, decide: (slot: TaskSlot) => Task): Promise<Task> {
    const { task } = await this.#tasks.change(id, (slot) => ({ task: decide(slot), deleted: null }))
    return existingTask(id, task)
  }

  #note(text: Text): void {
    if (this.#notices.length < KEPT_NOTICES) this.#notices.push(text)
  }
}

/** returns the time of the cluster, ms since the epoch */
const readClock = script('read-clock', 'return math.floor(clock())')
