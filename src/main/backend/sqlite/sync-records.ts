import type { Records, SyncRecords } from '../sync-records.ts'
import type { SqliteDatabase } from './database.ts'

/** The records are rows of the settings table, so that earlier releases can still open the file. */
export function syncRecordsIn(database: SqliteDatabase): SyncRecords {
  return {
    tasks: (cluster) => recordsUnder(database, `sync/tasks/${encodeURIComponent(cluster)}/`),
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
