import { matchesFilter } from '../../src/shared/results/views/run-filter.ts'
import type { RunFilter } from '../../src/shared/results/views/run-filter.ts'
import type { Run } from '../../src/shared/results/run.ts'
import type { Point, RunEvent, Summary, SummaryWithoutPoints } from '../../src/shared/results/summary.ts'
import type { Task, TaskEvent, TaskSpec } from '../../src/shared/task/task.ts'
import { transition } from '../../src/shared/task/running/transition.ts'
import { storedTask, upgradeSavedTask } from '../../src/shared/upgrade/task.ts'
import { endedRun } from '../../src/shared/results/views/run-view.ts'
import { idleTask } from '../../src/shared/task/running/may-write.ts'
import {
  existingTask,
  newTask,
  BIN_MS,
  unfinishedRun,
  unknownRun,
  updatedTask,
  type TaskStore,
  type PointPage,
  type Versions,
} from '../../src/main/backend/task-store.ts'

interface StoredRun {
  run: Run
  points: Map<number, Point>
  events: RunEvent[]
  summary: Summary | null
}

/** Contents of a store. Values are replaced and never changed, which makes copies cheap. */
interface Contents {
  tasks: Map<string, Task & { deletedAt: number | null }>
  runs: Map<string, StoredRun>
  settings: Map<string, string>
}

const PENDING: readonly Task['status'][] = ['pending-run', 'pending-rate-change', 'pending-stop']

/** A fast task store for thousands of simulations. Like Redis, it can lose its latest changes or all data. */
export class MemoryTaskStore implements TaskStore {
  readonly #now: () => number
  #contents: Contents = { tasks: new Map(), runs: new Map(), settings: new Map() }
  #ids = 0

  constructor(now: () => number) {
    this.#now = now
  }

  copy(): Contents {
    const { tasks, runs, settings } = this.#contents
    const copied = [...runs].map(([id, run]): [string, StoredRun] => [
      id,
      { ...run, points: new Map(run.points), events: [...run.events] },
    ])
    return { tasks: new Map(tasks), runs: new Map(copied), settings: new Map(settings) }
  }

  /** @param copy null loses all data */
  goBackTo(copy: Contents | null): void {
    this.#contents = copy ?? { tasks: new Map(), runs: new Map(), settings: new Map() }
  }

  async tasks(): Promise<Task[]> {
    return this.#alive().sort((a, b) => b.updatedAt - a.updatedAt || (a.id < b.id ? 1 : -1))
  }

  async task(id: string): Promise<Task | null> {
    return this.#alive().find((task) => task.id === id) ?? null
  }

  /** This store keeps complete tasks, without separate large texts. */
  async whole(spec: TaskSpec): Promise<TaskSpec> {
    return spec
  }

  async runsEndingWith(ending: string): Promise<string[]> {
    return [...this.#contents.runs.keys()].filter((id) => id.toLowerCase().endsWith(ending.toLowerCase()))
  }

  async create(spec: TaskSpec): Promise<Task> {
    return this.#put({ ...newTask(upgradeSavedTask(storedTask(copyOf(spec))), this.#now()), id: `task-${++this.#ids}` })
  }

  async putBack(task: Task): Promise<void> {
    const known = this.#contents.tasks.get(task.id)
    if (known === undefined || (known.deletedAt === null && known.revision < task.revision)) this.#put(task)
  }

  async update(id: string, spec: TaskSpec, versions?: Versions): Promise<Task> {
    return this.#put(updatedTask(this.#existing(id), copyOf(spec), this.#now(), versions))
  }

  async delete(id: string): Promise<void> {
    const task = idleTask(this.#existing(id), 'deleted')
    const now = this.#now()
    for (const [old, { deletedAt }] of this.#contents.tasks)
      if (deletedAt !== null && deletedAt < now - BIN_MS) this.#contents.tasks.delete(old)
    this.#contents.tasks.set(id, { ...task, deletedAt: now })
  }

  async deleted() {
    const all = [...this.#contents.tasks.values()]
    for (const { id, deletedAt } of all)
      if (deletedAt !== null && deletedAt < this.#now() - BIN_MS) await this.erase(id)
    return [...this.#contents.tasks.values()].flatMap(({ deletedAt, ...task }) =>
      deletedAt === null ? [] : { task, deletedAt },
    )
  }

  async erase(id: string): Promise<void> {
    if (this.#contents.tasks.get(id)?.deletedAt != null) this.#contents.tasks.delete(id)
  }

  async restore(id: string): Promise<Task> {
    const task = this.#contents.tasks.get(id)
    if (task !== undefined) this.#contents.tasks.set(id, { ...task, deletedAt: null })
    return this.#existing(id)
  }

  async change(id: string, event: TaskEvent): Promise<Task> {
    return this.#put(transition(this.#existing(id), event, this.#now()))
  }

  async pending(): Promise<Task[]> {
    return this.#alive()
      .filter(({ status }) => PENDING.includes(status))
      .sort((a, b) => a.updatedAt - b.updatedAt || (a.id < b.id ? -1 : 1))
  }

  async runs(filter: RunFilter): Promise<Run[]> {
    const runs = [...this.#contents.runs.values()].map(({ run }) => run)
    const wanted = runs.filter((run) => matchesFilter(run, filter))
    return wanted.sort((a, b) => b.startedAt - a.startedAt || (a.id < b.id ? 1 : -1)).slice(0, filter.limit ?? 200)
  }

  async run(id: string): Promise<Run | null> {
    return this.#contents.runs.get(id)?.run ?? null
  }

  async openRun(run: Run): Promise<void> {
    if (!this.#contents.runs.has(run.id))
      this.#contents.runs.set(run.id, { run, points: new Map(), events: [], summary: null })
  }

  async appendPoints(runId: string, points: Point[], events: RunEvent[]): Promise<void> {
    const stored = this.#contents.runs.get(runId)
    if (stored === undefined) return
    for (const point of points) stored.points.set(point.atMs, point)
    stored.events.push(...events)
    if (points.length > 0 && stored.summary === null) stored.run = { ...stored.run, status: 'running' }
  }

  async points(runId: string, page: PointPage = { afterMs: -1, limit: Infinity }): Promise<Point[]> {
    return [...(this.#contents.runs.get(runId)?.points.values() ?? [])]
      .sort((a, b) => a.atMs - b.atMs)
      .filter(({ atMs }) => atMs > page.afterMs)
      .slice(0, page.limit)
  }

  async writtenPoints(runId: string, page: PointPage): Promise<string> {
    return JSON.stringify(await this.points(runId, page))
  }

  async events(runId: string): Promise<RunEvent[]> {
    return [...(this.#contents.runs.get(runId)?.events ?? [])]
  }

  async closeRun(runId: string, summary: Summary): Promise<void> {
    const stored = this.#contents.runs.get(runId)
    if (stored === undefined) throw unknownRun(runId)
    stored.run = endedRun(stored.run, summary)
    stored.summary = { ...summary, points: [] }
  }

  async summary(runId: string): Promise<Summary | null> {
    const summary = await this.summaryWithoutPoints(runId)
    return summary && { ...summary, points: await this.points(runId) }
  }

  async summaryWithoutPoints(runId: string): Promise<SummaryWithoutPoints | null> {
    return this.#contents.runs.get(runId)?.summary ?? null
  }

  async annotateRun(id: string, notes: Partial<Run>): Promise<Run> {
    const stored = this.#contents.runs.get(id)
    if (stored === undefined) throw unknownRun(id)
    stored.run = { ...stored.run, ...notes }
    return stored.run
  }

  async deleteRun(id: string): Promise<void> {
    const run = await this.run(id)
    if (run === null) throw unknownRun(id)
    if (run.endedAt === null) throw unfinishedRun()
    this.#contents.runs.delete(id)
  }

  /** There are none: as with Redis, the next master continues the runs of a dead one. */
  async closeOrphans(): Promise<string[]> {
    return []
  }

  async setting(key: string): Promise<string | null> {
    return this.#contents.settings.get(key) ?? null
  }

  async setSetting(key: string, value: string): Promise<void> {
    this.#contents.settings.set(key, value)
  }

  notices(): string[] {
    return []
  }

  async close(): Promise<void> {
    this.goBackTo(null)
  }

  #alive(): Task[] {
    return [...this.#contents.tasks.values()].flatMap(({ deletedAt, ...task }) => (deletedAt === null ? [task] : []))
  }

  #existing(id: string): Task {
    return existingTask(id, this.#alive().find((alive) => alive.id === id) ?? null)
  }

  #put(task: Task): Task {
    this.#contents.tasks.set(task.id, { ...task, deletedAt: null })
    return task
  }
}

function copyOf(spec: TaskSpec): TaskSpec {
  return JSON.parse(JSON.stringify(spec)) as TaskSpec
}
