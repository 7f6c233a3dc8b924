import type { Text } from '../../../shared/messages/message.ts'
import type { RunFilter } from '../../../shared/results/views/run-filter.ts'
import { endedRun } from '../../../shared/results/views/run-view.ts'
import type { Run } from '../../../shared/results/run.ts'
import type { Point, RunEvent, Summary, SummaryWithoutPoints } from '../../../shared/results/summary.ts'
import { lightSpec } from '../../../shared/task/stored/large-texts.ts'
import { masked } from '../../../shared/task/secrets/mask-spec.ts'
import type { Task, TaskEvent, TaskSpec } from '../../../shared/task/task.ts'
import { transition } from '../../../shared/task/running/transition.ts'
import { thisProcess, type Owner } from '../owner.ts'
import { readAllPoints } from '../run-points.ts'
import { idleTask } from '../../../shared/task/running/may-write.ts'
import {
  existingTask,
  filteredRuns,
  newTask,
  BIN_MS,
  unfinishedRun,
  unknownRun,
  updatedTask,
  type Deleted,
  type LocalTaskStore,
  type PointPage,
  type Versions,
} from '../task-store.ts'
import { needsTask, storedRun, upgradeSummary } from '../../../shared/upgrade/run.ts'
import { columnsOf, runOf, SqliteDatabase, syncRecordsIn, taskOf } from './database.ts'
import type { SavedState } from '../../../shared/changes/edition.ts'
import { SqliteRunStates } from './run-states.ts'
import { SqliteLargeTexts } from './large-texts.ts'
import { closeOrphans } from './orphans.ts'
import { OwnerLocks } from './owner-locks.ts'
import { SqliteTaskList } from './task-list.ts'
import { mapSpecs } from '../../../shared/task/running/saved-task.ts'

interface SqliteTaskStoreOptions {
  now?: () => number
  /** Records another process as the owner of new runs, without a lock file. Lets tests simulate several processes. */
  owner?: Owner
}

/** Opens or creates the file. Throws AppError `store-unavailable`, or `cannot-start` for a file of a newer version. */
export function openSqliteTaskStore(path: string, options: SqliteTaskStoreOptions = {}): LocalTaskStore {
  const now = options.now ?? Date.now
  const owner = options.owner ?? thisProcess(now())
  const locks = new OwnerLocks(path, path === ':memory:' || options.owner !== undefined ? null : owner)
  return new SqliteTaskStore(new SqliteDatabase(path, now), now, owner, locks)
}

/** Finds the few baselines among thousands of runs without parsing their JSON. */
const IS_BASELINE = `AND instr(run, '"baseline":true') > 0`

class SqliteTaskStore implements LocalTaskStore {
  readonly sync: LocalTaskStore['sync']
  readonly #database: SqliteDatabase
  readonly #states: SqliteRunStates
  readonly #texts: SqliteLargeTexts
  readonly #list: SqliteTaskList
  readonly #now: () => number
  readonly #owner: string
  readonly #locks: OwnerLocks

  constructor(database: SqliteDatabase, now: () => number, owner: Owner, locks: OwnerLocks) {
    this.sync = syncRecordsIn(database)
    this.#database = database
    this.#states = new SqliteRunStates(this.#database)
    this.#texts = new SqliteLargeTexts(database)
    this.#list = new SqliteTaskList(database)
    this.#now = now
    this.#owner = JSON.stringify(owner)
    this.#locks = locks
  }

  async tasks(): Promise<Task[]> {
    return this.#list.read()
  }

  async task(id: string): Promise<Task | null> {
    const row = this.#database.get('SELECT * FROM tasks WHERE id = ? AND deleted_at IS NULL', id)
    return row === undefined ? null : mapSpecs(taskOf(row), (spec) => this.whole(spec))
  }

  async create(spec: TaskSpec): Promise<Task> {
    const task = newTask(spec, this.#now())
    this.#database.transaction(() => this.#insert(task))
    return task
  }

  async update(id: string, spec: TaskSpec, versions?: Versions): Promise<Task> {
    return this.#database.transaction(() => {
      const task = updatedTask(this.#existing(id), spec, this.#now(), versions)
      this.#texts.release(id)
      const written = this.#write(task)
      this.#texts.tidy()
      return { ...written, spec }
    })
  }

  async delete(id: string): Promise<void> {
    this.#database.transaction(() => {
      idleTask(this.#existing(id), 'deleted')
      this.#database.run('DELETE FROM tasks WHERE deleted_at < ?', this.#now() - BIN_MS)
      this.#database.run('UPDATE tasks SET deleted_at = ? WHERE id = ?', this.#now(), id)
      this.#texts.tidy()
    })
  }

  async deleted(): Promise<Deleted[]> {
    const all = this.#database.map('SELECT * FROM tasks WHERE deleted_at IS NOT NULL', (row) => ({
      task: light(taskOf(row)),
      deletedAt: row['deleted_at'] as number,
    }))
    const isDue = ({ deletedAt }: Deleted): boolean => deletedAt < this.#now() - BIN_MS
    for (const { task } of all.filter(isDue)) await this.erase(task.id)
    return all.filter((one) => !isDue(one))
  }

  async erase(id: string): Promise<void> {
    this.#database.transaction(() => {
      this.#database.run('DELETE FROM tasks WHERE id = ? AND deleted_at IS NOT NULL', id)
      this.#texts.tidy()
    })
  }

  async restore(id: string): Promise<Task> {
    this.#database.run('UPDATE tasks SET deleted_at = NULL WHERE id = ?', id)
    return this.#whole(this.#existing(id))
  }

  async putBack(task: Task): Promise<void> {
    this.#database.transaction(() => {
      const row = this.#database.get('SELECT revision, deleted_at FROM tasks WHERE id = ?', task.id)
      if (row === undefined) this.#insert(task)
      else if (row['deleted_at'] === null && (row['revision'] as number) < task.revision) this.#write(task)
    })
  }

  async change(id: string, event: TaskEvent): Promise<Task> {
    return this.#database.transaction(() => {
      const task = this.#write(transition(this.#existing(id), event, this.#now()))
      if (event.type === 'start') this.#database.run('UPDATE tasks SET owner = ? WHERE id = ?', this.#lockedOwner(), id)
      return task
    })
  }

  async pending(): Promise<Task[]> {
    return this.#database
      .all(
        `SELECT * FROM tasks WHERE status IN ('pending-run', 'pending-rate-change', 'pending-stop') AND deleted_at IS NULL AND owner = ? ORDER BY updated_at, id`,
        this.#owner,
      )
      .map(taskOf)
  }

  async whole(spec: TaskSpec): Promise<TaskSpec> {
    return this.#texts.whole(spec)
  }

  async runs(filter: RunFilter): Promise<Run[]> {
    return filteredRuns(
      // Each combination of filters has its own SQL statement, because SQLite uses an index only for simple conditions.
      async ({ taskId, before = Number.MAX_SAFE_INTEGER, baseline, limit }) =>
        this.#database.map(
          `SELECT run FROM runs WHERE ${taskId === undefined ? '' : 'task_id = ? AND '}started_at < ? ${baseline ? IS_BASELINE : ''} ORDER BY started_at DESC, id DESC LIMIT ?`,
          (row) => light(runOf(row)),
          ...(taskId === undefined ? [] : [taskId]),
          before,
          limit,
        ),
      filter,
    )
  }

  async run(id: string): Promise<Run | null> {
    const row = this.#database.get('SELECT run FROM runs WHERE id = ?', id)
    return row === undefined ? null : this.#whole(runOf(row))
  }

  async runsEndingWith(ending: string): Promise<string[]> {
    return this.#database.map(
      'SELECT id FROM runs WHERE lower(substr(id, -length(?1))) = lower(?1)',
      ({ id }) => id as string,
      ending,
    )
  }

  async openRun(run: Run): Promise<void> {
    this.#database.transaction(() => {
      this.#database.run(
        'INSERT INTO runs (id, task_id, started_at, owner, run) VALUES (?, ?, ?, ?, ?) ON CONFLICT (id) DO NOTHING',
        run.id,
        run.taskId,
        run.startedAt,
        this.#lockedOwner(),
        this.#written(run),
      )
    })
  }

  async appendPoints(runId: string, points: Point[], events: RunEvent[], state?: SavedState): Promise<void> {
    this.#states.write(runId, state, () => {
      this.#append(runId, points, events)
      // Only once, because an update writes the whole row, with the state.
      if (points.length > 0)
        this.#database.run(
          `UPDATE runs SET run = json_set(run, '$.status', 'running')
           WHERE id = ? AND ended_at IS NULL AND run ->> '$.status' != 'running'`,
          runId,
        )
    })
  }

  async points(runId: string, { afterMs, limit }: PointPage = { afterMs: -1, limit: -1 }): Promise<Point[]> {
    return this.#database
      .all('SELECT point FROM points WHERE run_id = ? AND at_ms > ? ORDER BY at_ms LIMIT ?', runId, afterMs, limit)
      .map((row) => JSON.parse(row['point'] as string) as Point)
  }

  async writtenPoints(runId: string, { afterMs, limit }: PointPage): Promise<string> {
    const row = this.#database.get(
      `SELECT group_concat(point, ',' ORDER BY at_ms) AS points
       FROM (SELECT at_ms, point FROM points WHERE run_id = ? AND at_ms > ? ORDER BY at_ms LIMIT ?)`,
      runId,
      afterMs,
      limit,
    )
    return `[${(row!['points'] as string | null) ?? ''}]`
  }

  async events(runId: string): Promise<RunEvent[]> {
    return this.#database
      .all('SELECT event FROM events WHERE run_id = ? ORDER BY id', runId)
      .map((row) => JSON.parse(row['event'] as string) as RunEvent)
  }

  async closeRun(runId: string, summary: Summary): Promise<void> {
    this.#database.transaction(() => {
      const row = this.#database.get('SELECT run FROM runs WHERE id = ?', runId)
      if (row === undefined) throw unknownRun(runId)
      this.#close(endedRun(runOf(row), summary), summary)
    })
  }

  async keepRun(run: Run, summary: Summary): Promise<boolean> {
    return this.#database.transaction(() => {
      if (this.#database.get('SELECT id FROM runs WHERE id = ?', run.id) !== undefined) return false
      this.#database.run(
        'INSERT INTO runs (id, task_id, started_at, run) VALUES (?, ?, ?, ?)',
        run.id,
        run.taskId,
        run.startedAt,
        this.#written(run),
      )
      this.#append(run.id, summary.points, summary.events)
      this.#close(endedRun(runOf(this.#database.get('SELECT run FROM runs WHERE id = ?', run.id)!), summary), summary)
      return true
    })
  }

  async summary(runId: string): Promise<Summary | null> {
    const summary = await this.summaryWithoutPoints(runId)
    return summary && { ...summary, points: await readAllPoints(summary, (page) => this.points(runId, page)) }
  }

  async summaryWithoutPoints(runId: string): Promise<SummaryWithoutPoints | null> {
    const row = this.#database.get('SELECT summary FROM runs WHERE id = ? AND summary IS NOT NULL', runId)
    if (row === undefined) return null
    const summary = JSON.parse(row['summary'] as string) as SummaryWithoutPoints
    const run = needsTask(summary) ? this.#database.get('SELECT run FROM runs WHERE id = ?', runId) : undefined
    return upgradeSummary(summary, run === undefined ? null : runOf(run).spec)
  }

  async annotateRun(id: string, notes: Parameters<LocalTaskStore['annotateRun']>[1]): Promise<Run> {
    return this.#database.transaction(() => {
      const row = this.#database.get('SELECT run FROM runs WHERE id = ?', id)
      if (row === undefined) throw unknownRun(id)
      const run: Run = { ...runOf(row), ...notes }
      this.#database.run('UPDATE runs SET run = ? WHERE id = ?', JSON.stringify(storedRun(run)), id)
      return this.#whole(run)
    })
  }

  async deleteRun(id: string): Promise<void> {
    this.#database.bulkTransaction(() => {
      const row = this.#database.get('SELECT ended_at FROM runs WHERE id = ?', id)
      if (row === undefined) throw unknownRun(id)
      if (row['ended_at'] === null) throw unfinishedRun()
      for (const table of ['points', 'events']) this.#database.run(`DELETE FROM ${table} WHERE run_id = ?`, id)
      this.#database.run('DELETE FROM runs WHERE id = ?', id)
      this.#texts.tidy()
    })
  }

  async closeOrphans(): Promise<string[]> {
    const closed = await closeOrphans(this.#database, this, (owner) => this.#locks.isAlive(owner, this.#now()))
    this.#locks.removeStale(this.#now())
    return closed
  }

  async changesOfOthers(): Promise<number> {
    return Number(this.#database.get('PRAGMA data_version')!['data_version'])
  }

  async runsOfOthers(): ReturnType<LocalTaskStore['runsOfOthers']> {
    return this.#database
      .map('SELECT run FROM runs WHERE ended_at IS NULL AND owner IS NOT ?', runOf, this.#owner)
      .map((run) => ({ run, state: this.#states.read(run.id) }))
  }

  /** The size of the database without free pages, tasks and large parts. */
  async bytesOfRuns(): Promise<number> {
    const used = this.#database.get(
      `SELECT (page_count - freelist_count) * page_size AS bytes
       FROM pragma_page_count, pragma_freelist_count, pragma_page_size`,
    )
    const tasks = this.#database.get('SELECT total(octet_length(spec)) AS bytes FROM tasks')
    return Number(used!['bytes']) - Number(tasks!['bytes']) - this.#texts.bytes()
  }

  async setting(key: string): Promise<string | null> {
    return (
      (this.#database.get('SELECT value FROM settings WHERE key = ?', key)?.['value'] as string | undefined) ?? null
    )
  }

  async setSetting(key: string, value: string): Promise<void> {
    this.#database.run(
      'INSERT INTO settings (key, value) VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET value = excluded.value',
      key,
      value,
    )
  }

  notices(): Text[] {
    return [...this.#database.notices]
  }

  /** Removes this process as the owner of its open runs and tasks, so that another process can close them. */
  async close(): Promise<void> {
    try {
      this.#database.run('UPDATE runs SET owner = NULL WHERE owner = ? AND ended_at IS NULL', this.#owner)
      this.#database.run('UPDATE tasks SET owner = NULL WHERE owner = ?', this.#owner)
    } catch {
      // The store cannot be written. Other processes will notice that this one has ended.
    }
    this.#database.close()
    this.#locks.release()
  }

  /** The owner to store with a run that starts. Its file is locked first, because others may check it at once. */
  #lockedOwner(): string {
    this.#locks.acquire()
    return this.#owner
  }

  #whole<T extends { spec: TaskSpec }>(holder: T): T {
    return { ...holder, spec: this.#texts.whole(holder.spec) }
  }

  /** The JSON to store for a new run, with secrets masked and large texts stored separately. */
  #written(run: Run): string {
    const { spec, ...rest } = masked(run)
    return JSON.stringify(storedRun({ ...rest, spec: this.#texts.keep(spec, run.id) }))
  }

  #append(runId: string, points: Point[], events: RunEvent[]): void {
    for (const point of points)
      this.#database.run(
        'INSERT OR REPLACE INTO points (run_id, at_ms, point) VALUES (?, ?, ?)',
        runId,
        point.atMs,
        JSON.stringify(point),
      )
    for (const event of events)
      this.#database.run('INSERT INTO events (run_id, event) VALUES (?, ?)', runId, JSON.stringify(event))
  }

  #close(run: Run, summary: Summary): void {
    this.#database.run(
      'UPDATE runs SET run = ?, summary = ?, started_at = ?, ended_at = ?, state = NULL WHERE id = ?',
      JSON.stringify(storedRun(run)),
      JSON.stringify({ ...summary, points: [] }),
      run.startedAt,
      run.endedAt,
      run.id,
    )
    this.#states.remove(run.id)
  }

  #existing(id: string): Task {
    const row = this.#database.get('SELECT * FROM tasks WHERE id = ? AND deleted_at IS NULL', id)
    return existingTask(id, row === undefined ? null : taskOf(row))
  }

  #insert(task: Task): void {
    const columns = {
      ...columnsOf(this.#light(task)),
      id: task.id,
      created_at: task.createdAt,
      owner: task.runId === null ? null : this.#lockedOwner(),
    }
    const names = Object.keys(columns)
    this.#database.run(
      `INSERT INTO tasks (${names.join(', ')}) VALUES (${names.map(() => '?').join(', ')})`,
      ...Object.values(columns),
    )
  }

  #write(given: Task): Task {
    const task = this.#light(given)
    const columns = columnsOf(task)
    const assignments = Object.keys(columns).map((name) => `${name} = ?`)
    this.#database.run(`UPDATE tasks SET ${assignments.join(', ')} WHERE id = ?`, ...Object.values(columns), task.id)
    return task
  }

  /** Stores the large texts of a task, and returns the rest. */
  #light(task: Task): Task {
    const { id, spec, savedSpec } = task
    return {
      ...task,
      spec: this.#texts.keep(spec, id),
      ...(savedSpec && { savedSpec: this.#texts.keep(savedSpec, id) }),
    }
  }
}

/** A run or task without its large parts, for lists. They are not always stored apart. */
function light<T extends Run | Task>(holder: T): T {
  return { ...holder, spec: lightSpec(holder.spec, () => '') }
}
