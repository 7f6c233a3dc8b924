import { chmodSync, closeSync, existsSync, openSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { pathToFileURL } from 'node:url'
import { LATEST_VERSION, migrate, versionOf } from './migrations.ts'

/** How long a statement waits for another process to finish writing, ms. This thread is blocked meanwhile. */
const BUSY_MS = 1000

/**
 * Opens or creates a file with the tables of a version. If the process dies, everything up to the last closed
 * transaction is kept. If the machine fails, the file stays consistent but may lack the last seconds.
 */
export function opened(path: string, journal: 'WAL' | 'DELETE' = 'WAL', version = LATEST_VERSION): DatabaseSync {
  keepPrivate(path)
  return prepared(new DatabaseSync(path, { timeout: BUSY_MS }), (database) => {
    // A task and the state of its run hold secrets while it runs, such as the tokens of its setup. By default, SQLite
    // leaves replaced and deleted rows readable in the file.
    database.exec(`PRAGMA journal_mode = ${journal}; PRAGMA synchronous = NORMAL; PRAGMA secure_delete = ON`)
    migrate(database, path, version)
  })
}

/** Opens a file without writing anything in its folder. The file of an earlier release is migrated in memory. */
export function openedToRead(path: string): DatabaseSync {
  const url = pathToFileURL(path)
  // Without a log, no process is writing. SQLite would otherwise create the log and its index, even to read.
  if (!existsSync(`${path}-wal`)) url.search = 'immutable=1'
  const file = prepared(new DatabaseSync(url, { readOnly: true, timeout: BUSY_MS }), versionOf)
  if (versionOf(file) === LATEST_VERSION) return file
  using earlier = file
  return prepared(inMemory(earlier), (database) => {
    migrate(database, path)
    database.exec('PRAGMA query_only = ON')
  })
}

/** A copy of a whole database. */
function inMemory(file: DatabaseSync): DatabaseSync {
  // These two bytes say that the file has a log, which a database in memory cannot have.
  const bytes = file.serialize().fill(1, 18, 20)
  return prepared(new DatabaseSync(':memory:'), (database) => database.deserialize(bytes))
}

/** The file of `spare-copy.ts`. */
export function spareCopyOf(path: string): string {
  return `${path}-copy`
}

/** Call it in the transaction that fills a spare copy. One whose process was killed before that is empty. */
export function markAsComplete(copy: DatabaseSync): void {
  copy.exec('PRAGMA application_id = 1')
}

export function isComplete(copy: DatabaseSync): boolean {
  return copy.prepare('PRAGMA application_id').get()!['application_id'] === 1
}

/** Closes the database if `prepare` throws. */
function prepared(database: DatabaseSync, prepare: (database: DatabaseSync) => unknown): DatabaseSync {
  try {
    prepare(database)
    return database
  } catch (error) {
    database.close()
    throw error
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
