import type { Records, SyncRecords, TaskSync } from '../sync-records.ts'
import type { SqliteDatabase } from './database.ts'
import { jsonOfColumn } from './rows.ts'

/** The records are rows of the settings table. */
export function syncRecordsIn(database: SqliteDatabase): SyncRecords {
  return {
    tasks: (cluster) => recordsUnder(database, `sync/tasks/${encodeURIComponent(cluster)}/`),
    ofTask: (id) =>
      database.map(
        "SELECT value FROM settings WHERE key > 'sync/tasks/' AND key < 'sync/tasks0' AND substr(key, ?) = ?",
        (row) => jsonOfColumn(row, 'value') as TaskSync,
        -id.length - 1,
        `/${id}`,
      ),
    origins: recordsUnder(database, 'sync/origins/'),
    runs: recordsUnder(database, 'sync/runs/'),
  }
}

function recordsUnder<T>(database: SqliteDatabase, prefix: string): Records<T> {
  return {
    get: (id) =>
      database.map(
        'SELECT value FROM settings WHERE key = ?',
        (row) => jsonOfColumn(row, 'value') as T,
        prefix + id,
      )[0] ?? null,
    all: () =>
      new Map(
        database.map(
          'SELECT key, value FROM settings WHERE key > ? AND key < ?',
          (row) => [(row['key'] as string).slice(prefix.length), jsonOfColumn(row, 'value') as T] as const,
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
