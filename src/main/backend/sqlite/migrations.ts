import type { DatabaseSync } from 'node:sqlite'
import { crc32 } from 'node:zlib'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import { DamagedRecord } from './errors.ts'
import { mergeCommandTasks } from './merge-command-tasks.ts'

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

  mergeCommandTasks,

  // The checksums have a table of their own, because a further column could be read only after the large ones. A view
  // reads a text and its checksum at the same instant. Points from before this version get none, as they can be gigabytes.
  (database) => {
    database.function('crc32', (text) => crc32(text as string))
    database.exec(`
      CREATE TABLE checksums (
        owner TEXT NOT NULL,         -- task, run or setting
        part ANY NOT NULL,           -- column, or at_ms of a point
        sum INTEGER NOT NULL,        -- CRC-32
        PRIMARY KEY (owner, part)
      ) STRICT, WITHOUT ROWID;
      INSERT INTO checksums SELECT id, 'spec', crc32(spec) FROM tasks;
      INSERT INTO checksums SELECT id, 'run', crc32(run) FROM runs;
      INSERT INTO checksums SELECT id, 'summary', crc32(summary) FROM runs WHERE summary IS NOT NULL;
      INSERT INTO checksums SELECT key, 'value', crc32(value) FROM settings WHERE key NOT GLOB 'sync/*';

      CREATE VIEW checked_tasks AS SELECT *,
        (SELECT sum FROM checksums WHERE checksums.owner = id AND part = 'spec') AS spec_sum FROM tasks;
      CREATE VIEW checked_runs AS SELECT *,
        (SELECT sum FROM checksums WHERE checksums.owner = id AND part = 'run') AS run_sum,
        (SELECT sum FROM checksums WHERE checksums.owner = id AND part = 'summary') AS summary_sum FROM runs;
      -- Without the +, SQLite would convert each part to a number, and could not use the key.
      CREATE VIEW checked_points AS SELECT *,
        (SELECT sum FROM checksums WHERE owner = run_id AND part = +at_ms) AS point_sum FROM points;
      CREATE VIEW checked_settings AS SELECT *,
        (SELECT sum FROM checksums WHERE owner = key AND part = 'value') AS value_sum FROM settings;
    `)
  },
]

export const LATEST_VERSION: number = MIGRATIONS.length

/** How long a process waits while another one migrates or repairs the store, ms. */
export const REWRITE_MS = 300_000

/** Throws DamagedRecord for a number that no release will reach. */
export function versionOf(database: DatabaseSync): number {
  const version = Number(database.prepare('PRAGMA user_version').get()?.['user_version'])
  if (version < 0 || version > 255) throw new DamagedRecord()
  return version
}

/** Throws AppError `cannot-start` if a newer release wrote a file of this version. */
export function refuseNewer(version: number, path: string): void {
  if (version <= LATEST_VERSION) return
  throw new AppError('cannot-start', msg('store.newerVersion', { path, version, ours: LATEST_VERSION }), {
    hint: msg('store.useNewer'),
  })
}

/** Brings the tables to a version. Throws AppError `cannot-start` if a newer release wrote the file. */
export function migrate(database: DatabaseSync, path: string, wanted = LATEST_VERSION): void {
  const version = versionOf(database)
  if (version === wanted) return
  refuseNewer(version, path)
  const usual = Number(database.prepare('PRAGMA busy_timeout').get()!['timeout'])
  database.exec(`PRAGMA busy_timeout = ${REWRITE_MS}; BEGIN IMMEDIATE; PRAGMA busy_timeout = ${usual}`)
  // Read the version again: another process may have migrated the file meanwhile.
  for (const step of MIGRATIONS.slice(versionOf(database), wanted)) step(database)
  database.exec(`PRAGMA user_version = ${wanted}`)
  database.exec('COMMIT')
}
