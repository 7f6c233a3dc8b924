import type { Text } from '../../../shared/messages/message.ts'
import { needsFullScan, type RunFilter } from '../../../shared/results/views/run-filter.ts'
import { endedRun } from '../../../shared/results/views/run-view.ts'
import type { Run } from '../../../shared/results/run.ts'
import type { Point, RunEvent, Summary, SummaryWithoutPoints } from '../../../shared/results/summary.ts'
import { lightSpec } from '../../../shared/task/stored/large-texts.ts'
import { partOfRunsNamed } from '../../../shared/task/steps/main-request.ts'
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
import { DamagedRuns } from './damaged-runs.ts'
import { SqliteDatabase } from './database.ts'
import {
  columnsOf,
  insertInto,
  jsonOfColumn,
  OUTLINE_OF_RUN,
  outlineOf,
  ownerOf,
  runOf,
  taskOf,
  textOf,
  type Row,
} from './rows.ts'
import { SpareCopy } from './spare-copy.ts'
import { syncRecordsIn } from './sync-records.ts'
import { UnstoredRuns } from './unstored-runs.ts'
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
  /** For a process that makes runs: if the file cannot be written, it works on a copy in memory. */
  mustWrite?: boolean
  /** For a node of a cluster, which must not be blocked by a repair once it has started. */
  repairsOnlyAtStart?: boolean
}

/** Opens or creates the file. Throws AppError `store-unavailable`, or `cannot-start` for a file of a newer version. */
export function openSqliteTaskStore(path: string, options: SqliteTaskStoreOptions = {}): LocalTaskStore {
  const now = options.now ?? Date.now
  const owner = options.owner ?? thisProcess(now())
  const database = new SqliteDatabase(path, now)
  try {
    if (options.mustWrite === true) database.moveToMemoryIfUnwritable()
    new SpareCopy(database).complete()
  } catch (error) {
    database.close()
    throw error
  }
  if (options.repairsOnlyAtStart === true) database.postponeRepairs()
  const locks = new OwnerLocks(path, database.isWritableFile && options.owner === undefined ? owner : null)
  return new SqliteTaskStore(database, now, owner, locks)
}

/** Finds the few baselines among thousands of runs without parsing their JSON. */
const IS_BASELINE = `AND instr(run, '"baseline":true') > 0`

class SqliteTaskStore implements LocalTaskStore {
  readonly sync: LocalTaskStore['sync']
  readonly #database: SqliteDatabase
  readonly #states: SqliteRunStates
  readonly #texts: SqliteLargeTexts
  readonly #list: SqliteTaskList
  readonly #copy: SpareCopy
  readonly #damaged = new DamagedRuns()
  readonly #unstored: UnstoredRuns
  readonly #now: () => number
  readonly #owner: string
  readonly #locks: OwnerLocks

  constructor(database: SqliteDatabase, now: () => number, owner: Owner, locks: OwnerLocks) {
    this.sync = syncRecordsIn(database)
    this.#database = database
    this.#states = new SqliteRunStates(this.#database)
    this.#texts = new SqliteLargeTexts(database)
    this.#list = new SqliteTaskList(database)
    this.#copy = new SpareCopy(database)
    this.#unstored = new UnstoredRuns(database.path)
    this.#now = now
    this.#owner = JSON.stringify(owner)
    this.#locks = locks
  }

  async tasks(): Promise<Task[]> {
    return this.#list.read()
  }

  async task(id: string): Promise<Task | null> {
    const task = this.#task(id)
    return task && mapSpecs(task, (spec) => this.whole(spec))
  }

  async create(spec: TaskSpec): Promise<Task> {
    const task = newTask(spec, this.#now())
    this.#edit([task.id], () => this.#insert(task))
    return task
  }

  async update(id: string, spec: TaskSpec, versions?: Versions): Promise<Task> {
    return this.#edit([id], () => {
      const task = updatedTask(this.#existing(id), spec, this.#now(), versions)
      this.#texts.release(id)
      const written = this.#write(task)
      this.#texts.tidy()
      return { ...written, spec }
    })
  }

  async delete(id: string): Promise<void> {
    this.#edit([id], () => {
      idleTask(this.#existing(id), 'deleted')
      this.#database.run('UPDATE tasks SET deleted_at = ? WHERE id = ?', this.#now(), id)
    })
    this.#eraseDue()
  }

  async deleted(): Promise<Deleted[]> {
    this.#eraseDue()
    return this.#database.map('SELECT * FROM checked_tasks WHERE deleted_at IS NOT NULL', (row) => ({
      task: light(taskOf(row)),
      deletedAt: row['deleted_at'] as number,
    }))
  }

  async erase(id: string): Promise<void> {
    this.#erase([id])
  }

  async restore(id: string): Promise<Task> {
    this.#edit([id], () => this.#database.run('UPDATE tasks SET deleted_at = NULL WHERE id = ?', id))
    return this.#whole(this.#existing(id))
  }

  async putBack(task: Task): Promise<void> {
    this.#edit([task.id], () => {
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
    return this.#database.map(
      `SELECT * FROM checked_tasks WHERE status IN ('pending-run', 'pending-rate-change', 'pending-stop') AND deleted_at IS NULL AND owner = ? ORDER BY updated_at, id`,
      taskOf,
      this.#owner,
    )
  }

  async whole(spec: TaskSpec): Promise<TaskSpec> {
    return this.#texts.whole(spec)
  }

  async runs(filter: RunFilter, hint?: 'outline'): Promise<Run[]> {
    // Other filters look at the steps.
    const isOutline = hint === 'outline' && !needsFullScan(filter)
    const read = (row: Row): Run => (isOutline ? outlineOf(row) : light(runOf(row)))
    return filteredRuns(
      // Each combination of filters has its own SQL statement, because SQLite uses an index only for simple conditions.
      async ({ taskId, taskName, before = Number.MAX_SAFE_INTEGER, baseline, limit }) =>
        this.#database.first(
          limit,
          `SELECT id, run, run_sum${isOutline ? OUTLINE_OF_RUN : ''} FROM checked_runs WHERE ${taskId === undefined ? '' : 'task_id = ? AND '}started_at < ? ${baseline ? IS_BASELINE : ''} ${taskName === undefined ? '' : 'AND instr(run, ?)'} ORDER BY started_at DESC, id DESC`,
          (row) => this.#damaged.skipping(row['id'] as string, () => read(row)),
          ...(taskId === undefined ? [] : [taskId]),
          before,
          ...(taskName === undefined ? [] : [JSON.stringify(partOfRunsNamed(taskName)).slice(1, -1)]),
        ),
      filter,
    )
  }

  async run(id: string): Promise<Run | null> {
    const run = this.#run(id)
    return run && this.#whole(run)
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
      this.#addRun(run, this.#lockedOwner())
    })
  }

  async appendPoints(runId: string, points: Point[], events: RunEvent[], state?: SavedState): Promise<void> {
    const append = (): void => {
      this.#append(runId, points, events)
      // Only once, because an update writes the whole row, with the state.
      const isStarting = `SELECT 1 FROM runs WHERE id = ? AND ended_at IS NULL AND run ->> '$.status' != 'running'`
      if (points.length > 0 && this.#database.get(isStarting, runId) !== undefined)
        this.#writeRun({ ...this.#run(runId)!, status: 'running' })
    }
    this.#unstored.watch(runId, () => this.#states.write(runId, state, append))
  }

  async points(runId: string, page: PointPage = { afterMs: -1, limit: Infinity }): Promise<Point[]> {
    return this.#points(runId, page, (row) => jsonOfColumn(row, 'point') as Point)
  }

  async writtenPoints(runId: string, page: PointPage): Promise<string> {
    return `[${this.#points(runId, page, (row) => textOf(row, 'point')).join(',')}]`
  }

  async events(runId: string): Promise<RunEvent[]> {
    return this.#database.first(
      Infinity,
      'SELECT event FROM events WHERE run_id = ? ORDER BY id',
      (row) => this.#damaged.skippingPart(runId, () => jsonOfColumn(row, 'event') as RunEvent),
      runId,
    )
  }

  async closeRun(runId: string, summary: Summary): Promise<void> {
    this.#unstored.watch(runId, () => this.#database.transaction(() => this.#close(runId, summary)))
  }

  async keepRun(run: Run, summary: Summary): Promise<boolean> {
    return this.#database.transaction(() => {
      if (!this.#addRun(run, null)) return false
      this.#append(run.id, summary.points, summary.events)
      this.#close(run.id, summary)
      return true
    })
  }

  async summary(runId: string): Promise<Summary | null> {
    const summary = await this.summaryWithoutPoints(runId)
    return summary && { ...summary, points: await readAllPoints(summary, (page) => this.points(runId, page)) }
  }

  async summaryWithoutPoints(runId: string): Promise<SummaryWithoutPoints | null> {
    const row = this.#database.get(
      'SELECT summary, summary_sum FROM checked_runs WHERE id = ? AND summary IS NOT NULL',
      runId,
    )
    if (row === undefined) return null
    const summary = this.#damaged.requiring(runId, () => jsonOfColumn(row, 'summary') as SummaryWithoutPoints)
    return upgradeSummary(summary, (needsTask(summary) ? this.#run(runId)?.spec : null) ?? null)
  }

  async annotateRun(id: string, notes: Parameters<LocalTaskStore['annotateRun']>[1]): Promise<Run> {
    return this.#database.transaction(() => {
      const run: Run = { ...this.#existingRun(id), ...notes }
      this.#writeRun(run)
      return this.#whole(run)
    })
  }

  async deleteRun(id: string): Promise<void> {
    this.#database.bulkTransaction(() => {
      const row = this.#database.get('SELECT ended_at FROM runs WHERE id = ?', id)
      if (row === undefined) throw unknownRun(id)
      if (row['ended_at'] === null) throw unfinishedRun()
      for (const table of ['points', 'events']) this.#database.run(`DELETE FROM ${table} WHERE run_id = ?`, id)
      this.#database.run('DELETE FROM checksums WHERE owner = ?', id)
      this.#database.run('DELETE FROM runs WHERE id = ?', id)
      this.#texts.tidy()
    })
    this.#damaged.forget(id)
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
      .first(
        Infinity,
        'SELECT id, run, run_sum, owner FROM checked_runs WHERE ended_at IS NULL AND owner IS NOT ?',
        (row) => {
          this.#locks.follow(ownerOf(row))
          return this.#damaged.skipping(row['id'] as string, () => runOf(row))
        },
        this.#owner,
      )
      .map((run) => ({ run, state: this.#states.read(run.id) }))
  }

  isFollowed(): boolean {
    return this.#locks.isFollowed()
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
      this.#database.map('SELECT * FROM checked_settings WHERE key = ?', (row) => textOf(row, 'value'), key)[0] ?? null
    )
  }

  async setSetting(key: string, value: string): Promise<void> {
    this.#database.transaction(() =>
      this.#database.run(
        'INSERT OR REPLACE INTO settings (key, value) VALUES (?, ?)',
        key,
        this.#database.checked(key, 'value', value),
      ),
    )
    this.#copy.followSetting(key)
  }

  notices(): Text[] {
    return [...this.#database.notices, ...this.#damaged.notices]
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
    this.#database.postponeRepairs()
    return this.#owner
  }

  #whole<T extends { spec: TaskSpec }>(holder: T): T {
    return { ...holder, spec: this.#texts.whole(holder.spec) }
  }

  #run(id: string): Run | null {
    const row = this.#database.get('SELECT run, run_sum FROM checked_runs WHERE id = ?', id)
    return row === undefined ? null : this.#damaged.requiring(id, () => runOf(row))
  }

  #existingRun(id: string): Run {
    const run = this.#run(id)
    if (run === null) throw unknownRun(id)
    return run
  }

  /** Stores a new run, with secrets masked and large texts stored separately. False if it exists already. */
  #addRun(run: Run, owner: string | null): boolean {
    if (this.#database.get('SELECT 1 FROM runs WHERE id = ?', run.id) !== undefined) return false
    const { spec, ...rest } = masked(run)
    this.#database.run(
      'INSERT INTO runs (id, task_id, started_at, owner, run) VALUES (?, ?, ?, ?, ?)',
      run.id,
      run.taskId,
      run.startedAt,
      owner,
      this.#textOf({ ...rest, spec: this.#texts.keep(spec, run.id) }),
    )
    return true
  }

  #writeRun(run: Run): void {
    this.#database.run('UPDATE runs SET run = ? WHERE id = ?', this.#textOf(run), run.id)
  }

  #textOf(run: Run): string {
    return this.#database.checked(run.id, 'run', JSON.stringify(storedRun(run)))
  }

  #points<T>(runId: string, { afterMs, limit }: PointPage, read: (row: Row) => T): T[] {
    return this.#database.first(
      limit,
      'SELECT point, point_sum FROM checked_points WHERE run_id = ? AND at_ms > ? ORDER BY at_ms',
      (row) => this.#damaged.skippingPart(runId, () => read(row)),
      runId,
      afterMs,
    )
  }

  #append(runId: string, points: Point[], events: RunEvent[]): void {
    for (const point of points)
      this.#database.run(
        'INSERT OR REPLACE INTO points (run_id, at_ms, point) VALUES (?, ?, ?)',
        runId,
        point.atMs,
        this.#database.checked(runId, point.atMs, JSON.stringify(point)),
      )
    for (const event of events)
      this.#database.run('INSERT INTO events (run_id, event) VALUES (?, ?)', runId, JSON.stringify(event))
  }

  #close(id: string, summary: Summary): void {
    const run = endedRun(this.#existingRun(id), summary)
    this.#database.run(
      'UPDATE runs SET run = ?, summary = ?, started_at = ?, ended_at = ?, state = NULL WHERE id = ?',
      this.#textOf(run),
      this.#database.checked(id, 'summary', JSON.stringify({ ...summary, points: [] })),
      run.startedAt,
      run.endedAt,
      id,
    )
    this.#states.remove(id)
  }

  #task(id: string): Task | null {
    return this.#database.map('SELECT * FROM checked_tasks WHERE id = ? AND deleted_at IS NULL', taskOf, id)[0] ?? null
  }

  #existing(id: string): Task {
    return existingTask(id, this.#task(id))
  }

  /** A transaction that changes what users have made of these tasks. */
  #edit<T>(ids: readonly string[], step: () => T): T {
    const value = this.#database.transaction(step)
    this.#copy.followTasks(ids)
    return value
  }

  #eraseDue(): void {
    const due = this.#database.map(
      'SELECT id FROM tasks WHERE deleted_at < ?',
      ({ id }) => id as string,
      this.#now() - BIN_MS,
    )
    if (due.length > 0) this.#erase(due)
  }

  #erase(ids: readonly string[]): void {
    this.#edit(ids, () => {
      for (const id of ids)
        if (this.#database.run('DELETE FROM tasks WHERE id = ? AND deleted_at IS NOT NULL', id) > 0)
          this.#database.run('DELETE FROM checksums WHERE owner = ?', id)
      this.#texts.tidy()
    })
    this.#database.emptyLog()
  }

  #insert(task: Task): void {
    const columns = {
      ...this.#columnsOf(this.#light(task)),
      id: task.id,
      created_at: task.createdAt,
      owner: task.runId === null ? null : this.#lockedOwner(),
    }
    this.#database.run(insertInto('tasks', columns), ...Object.values(columns))
  }

  #write(given: Task): Task {
    const task = this.#light(given)
    const columns = this.#columnsOf(task)
    const assignments = Object.keys(columns).map((name) => `${name} = ?`)
    this.#database.run(`UPDATE tasks SET ${assignments.join(', ')} WHERE id = ?`, ...Object.values(columns), task.id)
    return task
  }

  #columnsOf(task: Task): ReturnType<typeof columnsOf> {
    const columns = columnsOf(task)
    this.#database.checked(task.id, 'spec', columns['spec'] as string)
    return columns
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
