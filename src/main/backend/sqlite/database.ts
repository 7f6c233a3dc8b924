import type { Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import { chmodSync, closeSync, existsSync, mkdirSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { DatabaseSync, type SQLInputValue, type StatementSync } from 'node:sqlite'
import { AppError, errorReason } from '../../../shared/errors.ts'
import type { Run } from '../../../shared/results/run.ts'
import type { Task, TaskStatus } from '../../../shared/task/task.ts'
import { isLive } from '../../../shared/task/running/transition.ts'
import { upgradeRun, type StoredRun } from '../../../shared/upgrade/run.ts'
import { storedTask, upgradeSavedTask, type StoredTask } from '../../../shared/upgrade/task.ts'
import type { Records, SyncRecords, TaskSync } from '../sync-records.ts'

/** How long a statement waits for another process to finish writing, ms. This thread is blocked meanwhile. */
const BUSY_MS = 1000

/**
 * An open SQLite file with the current tables. If the process dies, everything up to the last closed transaction is
 * kept. If the machine fails, the file stays consistent but may lack the last seconds (WAL, synchronous = normal).
 */
export class SqliteDatabase {
  readonly notices: Text[] = []
  readonly #path: string
  readonly #database: DatabaseSync
  readonly #statements = new Map<string, StatementSync>()

  /**
   * Throws AppError `store-unavailable` if the file cannot be opened or written, `cannot-start` if a newer version
   * created it.
   */
  constructor(path: string, now: () => number) {
    this.#path = path
    if (path !== ':memory:') prepareFolder(path)
    if (existsSync(marker(path))) this.#setAside(now())
    try {
      this.#database = opened(path)
    } catch (error) {
      if (!isDamage(error)) throw asAppError(error, path)
      this.#setAside(now())
      this.#database = opened(path)
    }
  }

  all(sql: string, ...values: SQLInputValue[]): Row[] {
    return this.#guarded(() => this.#statement(sql).all(...values))
  }

  /** Converts row by row, so that only one raw row is in memory at a time. */
  map<T>(sql: string, read: (row: Row) => T, ...values: SQLInputValue[]): T[] {
    return this.#guarded(() => Array.from(this.#statement(sql).iterate(...values), read))
  }

  get(sql: string, ...values: SQLInputValue[]): Row | undefined {
    return this.#guarded(() => this.#statement(sql).get(...values))
  }

  /** Returns the number of rows changed. */
  run(sql: string, ...values: SQLInputValue[]): number {
    return this.#guarded(() => Number(this.#statement(sql).run(...values).changes))
  }

  /** Runs all statements of `step` or none, without writes of others in between. */
  transaction<T>(step: () => T): T {
    this.#guarded(() => this.#database.exec('BEGIN IMMEDIATE'))
    try {
      const value = step()
      this.#guarded(() => this.#database.exec('COMMIT'))
      return value
    } catch (error) {
      // After some errors SQLite has rolled back already.
      if (this.#database.isTransaction) this.#database.exec('ROLLBACK')
      throw error
    }
  }

  /** Like {@link transaction}, for deleting much that is not secret. Its pages are freed without being overwritten. */
  bulkTransaction<T>(step: () => T): T {
    this.#guarded(() => this.#database.exec('PRAGMA secure_delete = FAST'))
    try {
      return this.transaction(step)
    } finally {
      this.#guarded(() => this.#database.exec('PRAGMA secure_delete = ON'))
    }
  }

  close(): void {
    this.#statements.clear()
    if (this.#database.isOpen) this.#database.close()
  }

  #statement(sql: string): StatementSync {
    return this.#statements.getOrInsertComputed(sql, () => this.#database.prepare(sql))
  }

  #guarded<T>(step: () => T): T {
    try {
      return step()
    } catch (error) {
      if (isDamage(error)) this.#mark()
      throw asAppError(error, this.#path)
    }
  }

  /** Marks the database as damaged. At the next start it is renamed and replaced, even if it can still be opened. */
  #mark(): void {
    if (this.#path === ':memory:' || existsSync(marker(this.#path))) return
    this.notices.push(msg('store.damaged', { path: this.#path }))
    try {
      writeFileSync(marker(this.#path), '')
    } catch {
      // Ignored, because the caller already throws an error for the damaged file.
    }
  }

  #setAside(now: number): void {
    const name = `${this.#path}.corrupt-${new Date(now).toISOString().replaceAll(':', '-')}`
    for (const part of ['', '-wal', '-shm'])
      if (existsSync(this.#path + part)) renameSync(this.#path + part, name + part)
    rmSync(marker(this.#path), { force: true })
    this.notices.push(msg('store.replaced', { name }))
  }
}

function marker(path: string): string {
  return `${path}.damaged`
}

function prepareFolder(path: string): void {
  try {
    mkdirSync(dirname(path), { recursive: true })
  } catch (error) {
    throw asAppError(error, path)
  }
}

/**
 * Tasks contain secrets, so only this user may read the file. SQLite gives its additional files the same permissions.
 */
function keepPrivate(path: string): void {
  if (path === ':memory:') return
  try {
    // An existing file must not be opened here. Closing it would release the locks of all connections of this process,
    // and other processes could then overwrite their data.
    if (!existsSync(path)) closeSync(openSync(path, 'a', 0o600))
    chmodSync(path, 0o600)
  } catch {
    // If the file cannot be written, opening it reports that. A file of another user keeps its permissions.
  }
}

function opened(path: string): DatabaseSync {
  keepPrivate(path)
  const database = new DatabaseSync(path, { timeout: BUSY_MS })
  try {
    // A task and the state of its run hold secrets while it runs, such as the tokens of its setup. By default, SQLite
    // leaves replaced and deleted rows readable in the file.
    database.exec('PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA secure_delete = ON')
    migrate(database, path)
    return database
  } catch (error) {
    database.close()
    throw error
  }
}

function migrate(database: DatabaseSync, path: string): void {
  const version = versionOf(database)
  if (version === MIGRATIONS.length) return
  if (version > MIGRATIONS.length) {
    throw new AppError('cannot-start', msg('store.newerVersion', { path, version, ours: MIGRATIONS.length }), {
      hint: msg('store.useNewer'),
    })
  }
  database.exec('BEGIN IMMEDIATE')
  // Read the version again: another process may have migrated the file meanwhile.
  for (const step of MIGRATIONS.slice(versionOf(database))) step(database)
  database.exec(`PRAGMA user_version = ${MIGRATIONS.length}`)
  database.exec('COMMIT')
}

function versionOf(database: DatabaseSync): number {
  return Number(database.prepare('PRAGMA user_version').get()?.['user_version'])
}

/** Primary result codes of SQLite, https://www.sqlite.org/rescode.html */
const SENTENCES: Record<number, Text> = {
  5: msg('store.locked'),
  8: msg('store.readOnly'),
  10: msg('store.ioFailed'),
  11: msg('store.isDamaged'),
  13: msg('store.diskFull'),
  14: msg('store.cannotOpen'),
  26: msg('store.notDatabase'),
}

function resultCode(error: unknown): number | null {
  const code = (error as { errcode?: unknown }).errcode
  return typeof code === 'number' ? code & 0xff : null
}

/** Whether another connection holds a lock that a statement needs. */
export function isLockError(error: unknown): boolean {
  return resultCode(error) === 5
}

function isDamage(error: unknown): boolean {
  return resultCode(error) === 11 || resultCode(error) === 26
}

function asAppError(error: unknown, path: string): AppError {
  if (error instanceof AppError) return error
  const code = resultCode(error)
  const why = (code === null ? undefined : SENTENCES[code]) ?? errorReason(error)
  return new AppError('store-unavailable', msg('store.unavailable', { path, reason: why }), {
    hint: isLockError(error) ? msg('store.closeOtherProgram') : msg('store.freeSpace'),
    cause: error,
  })
}

/**
 * The schema of the task store, as one migration per version. A file's `user_version` is the number of migrations
 * applied. Only append migrations, never change one. Documents (specs, points, summaries) are stored as JSON; values
 * used in queries have their own columns.
 */
const MIGRATIONS: readonly ((database: DatabaseSync) => void)[] = [
  (database) =>
    database.exec(`
  CREATE TABLE tasks (
    id TEXT PRIMARY KEY,
    spec TEXT NOT NULL,
    status TEXT NOT NULL,
    revision INTEGER NOT NULL,
    run_id TEXT,
    wanted_rate REAL,
    reason TEXT,
    created_at INTEGER NOT NULL,
    updated_at INTEGER NOT NULL,
    deleted_at INTEGER,
    owner TEXT                       -- process in which it was started, see owner.ts
  ) STRICT;

  CREATE TABLE runs (
    id TEXT PRIMARY KEY,
    task_id TEXT NOT NULL,
    started_at INTEGER NOT NULL,
    ended_at INTEGER,                -- null: open
    owner TEXT,
    run TEXT NOT NULL,               -- Run of contract.ts
    state TEXT,                      -- run-state.ts, while it is open
    summary TEXT                     -- without points
  ) STRICT;
  CREATE INDEX runs_by_start ON runs (started_at);
  CREATE INDEX runs_by_task ON runs (task_id, started_at);
  CREATE INDEX runs_open ON runs (id) WHERE ended_at IS NULL;

  CREATE TABLE points (
    run_id TEXT NOT NULL,
    at_ms INTEGER NOT NULL,
    point TEXT NOT NULL,
    PRIMARY KEY (run_id, at_ms)
  ) STRICT, WITHOUT ROWID;

  CREATE TABLE events (
    id INTEGER PRIMARY KEY,
    run_id TEXT NOT NULL,
    event TEXT NOT NULL
  ) STRICT;
  CREATE INDEX events_by_run ON events (run_id);

  CREATE TABLE settings (key TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT, WITHOUT ROWID;
  `),

  // Files of version 1 can have any of these already: their releases added each on its first use.
  (database) => {
    database.exec(`
      CREATE TABLE IF NOT EXISTS large_texts (hash TEXT PRIMARY KEY, text TEXT NOT NULL) STRICT;
      CREATE TABLE IF NOT EXISTS large_text_owners (
        owner TEXT NOT NULL,         -- task or run
        hash TEXT NOT NULL,
        PRIMARY KEY (owner, hash)
      ) STRICT, WITHOUT ROWID;

      -- The changes of open runs since their state, in the order of their rowid.
      CREATE TABLE IF NOT EXISTS state_changes (run_id TEXT NOT NULL, change TEXT NOT NULL) STRICT;
      DELETE FROM state_changes WHERE run_id NOT IN (SELECT id FROM runs WHERE ended_at IS NULL);
    `)
    // The rates of single scenarios, and what belongs to the run in progress (`executedOf`).
    for (const column of ['wanted_rates', 'executed']) {
      const exists = database.prepare("SELECT 1 FROM pragma_table_info('tasks') WHERE name = ?").get(column)
      if (exists === undefined) database.exec(`ALTER TABLE tasks ADD COLUMN ${column} TEXT`)
    }
    // A release that did not know the column has left in it what belongs to a previous run.
    database.exec(
      "UPDATE tasks SET executed = NULL WHERE executed ->> '$.runId' IS NOT run_id AND executed IS NOT NULL",
    )
  },

  (database) =>
    database.exec(`
      ALTER TABLE tasks ADD COLUMN version TEXT NOT NULL DEFAULT '';
      UPDATE tasks SET version = lower(hex(randomblob(16)));
    `),
]

/** A row. The tables are STRICT, so columns have the declared types. */
export type Row = Record<string, unknown>

export function taskOf(row: Row): Task {
  const task = savedTaskOf(row)
  if (typeof row['executed'] !== 'string') return task
  const { spec, ...executed } = JSON.parse(row['executed']) as Partial<Task>
  if (!isLive(task.status)) return { ...task, ...(executed.messages && { messages: executed.messages }) }
  return { ...task, ...executed, ...(spec && { spec: upgradeSavedTask(spec), savedSpec: task.spec }) }
}

function savedTaskOf(row: Row): Task {
  return {
    id: row['id'] as string,
    spec: upgradeSavedTask(JSON.parse(row['spec'] as string) as StoredTask),
    version: row['version'] as string,
    status: row['status'] as TaskStatus,
    revision: row['revision'] as number,
    runId: row['run_id'] as string | null,
    wantedRate: row['wanted_rate'] as number | null,
    ...(typeof row['wanted_rates'] === 'string'
      ? { wantedRates: JSON.parse(row['wanted_rates']) as NonNullable<Task['wantedRates']> }
      : {}),
    reason: row['reason'] as string | null,
    createdAt: row['created_at'] as number,
    updatedAt: row['updated_at'] as number,
  }
}

export function runOf(row: Row): Run {
  return upgradeRun(JSON.parse(row['run'] as string) as StoredRun)
}

/** The columns that can change, with the values that {@link taskOf} reads. @param task without large texts. */
export function columnsOf(task: Task): Record<string, SQLInputValue> {
  return {
    spec: JSON.stringify(storedTask(task.savedSpec ?? task.spec)),
    version: task.version,
    status: task.status,
    revision: task.revision,
    run_id: task.runId,
    wanted_rate: task.wantedRate,
    wanted_rates: task.wantedRates === undefined ? null : JSON.stringify(task.wantedRates),
    executed: executedOf(task),
    reason: task.reason,
    updated_at: task.updatedAt,
  }
}

/** The preparation of the run in progress, and what it executes if that is not the saved spec; later, the message of its `reason`. */
function executedOf({ spec, savedSpec, environment, preparation, wantedLoads, messages }: Task): string | null {
  if ((savedSpec ?? preparation ?? wantedLoads ?? messages) === undefined) return null
  return JSON.stringify({ spec: savedSpec && storedTask(spec), environment, preparation, wantedLoads, messages })
}

/** The records are rows of the settings table. */
export function syncRecordsIn(database: SqliteDatabase): SyncRecords {
  return {
    tasks: (cluster) => recordsUnder(database, `sync/tasks/${encodeURIComponent(cluster)}/`),
    ofTask: (id) =>
      database.map(
        "SELECT value FROM settings WHERE key > 'sync/tasks/' AND key < 'sync/tasks0' AND substr(key, ?) = ?",
        ({ value }) => JSON.parse(value as string) as TaskSync,
        -id.length - 1,
        `/${id}`,
      ),
    origins: recordsUnder(database, 'sync/origins/'),
    runs: recordsUnder(database, 'sync/runs/'),
  }
}

function recordsUnder<T>(database: SqliteDatabase, prefix: string): Records<T> {
  return {
    get(id) {
      const row = database.get('SELECT value FROM settings WHERE key = ?', prefix + id)
      return row === undefined ? null : (JSON.parse(row['value'] as string) as T)
    },
    all: () =>
      new Map(
        database.map(
          'SELECT key, value FROM settings WHERE key > ? AND key < ?',
          ({ key, value }) => [(key as string).slice(prefix.length), JSON.parse(value as string) as T] as const,
          prefix,
          `${prefix}\u{10ffff}`,
        ),
      ),
    set: (id, record) =>
      void database.run(
        'INSERT OR REPLACE INTO settings (key, value) VALUES (?, ?)',
        prefix + id,
        JSON.stringify(record),
      ),
    delete: (id) => void database.run('DELETE FROM settings WHERE key = ?', prefix + id),
  }
}
