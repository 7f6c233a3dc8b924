import { existsSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { isComplete, opened, spareCopyOf } from './connection.ts'
import { isLockError } from './errors.ts'
import { mendHeader, withFirstTables } from './first-page.ts'
import { LATEST_VERSION, migrate, refuseNewer, REWRITE_MS, versionOf } from './migrations.ts'
import { salvage, type Gaps } from './salvage.ts'

/** How many ids a message names of each kind. */
const MAX_NAMED = 10

/** While this file exists, the store needs a repair. The process that repairs it holds the file's lock. */
function markerOf(path: string): string {
  return `${path}.damaged`
}

export function markAsDamaged(path: string): void {
  try {
    writeFileSync(markerOf(path), '', { flag: 'wx' })
  } catch {
    // It is marked already, or its folder is read-only.
  }
}

export function needsRepair(path: string): boolean {
  // SQLite takes a file that is missing, or has lost all its content, for a new one.
  const isEmptied = (statSync(path, { throwIfNoEntry: false })?.size ?? 0) === 0 && existsSync(spareCopyOf(path))
  if (isEmptied) markAsDamaged(path)
  return existsSync(markerOf(path))
}

/**
 * Replaces a marked store by a new file with all that can be read of it and of its spare copy, and returns the message
 * for the user. Does nothing while another process has the store open, because that would go on writing to the old
 * file, or if the new file cannot be written. The mark then stays.
 */
export function repair(path: string, now: number): Text | null {
  const fresh = `${path}.repaired`
  try {
    const message = withLock(markerOf(path), () => (existsSync(markerOf(path)) ? replace(path, fresh, now) : null))
    rmSync(markerOf(path), { force: true })
    return message
  } catch {
    return null
  }
}

function withLock<T>(file: string, step: () => T): T {
  using lock = new DatabaseSync(file, { timeout: REWRITE_MS })
  lock.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE')
  return step()
}

function replace(path: string, fresh: string, now: number): Text | null {
  if (!existsSync(path)) return replaceMissing(path, fresh)
  const remove = (): void => ['', '-journal'].forEach((part) => rmSync(fresh + part, { force: true }))
  remove()
  let losses: Text[]
  try {
    if (!hasTables(path)) mendHeader(path)
    losses = hasTables(path) ? rebuild(path, fresh) : withFirstTables(path, () => rebuild(path, fresh))
  } catch (error) {
    remove()
    throw error
  }
  const name = `${path}.corrupt-${new Date(now).toISOString().replaceAll(':', '-')}`
  for (const part of ['-wal', '-shm', '']) if (existsSync(path + part)) renameSync(path + part, name + part)
  renameSync(fresh, path)
  if (losses.length === 0) return msg('store.repaired', { path, name })
  const lost = losses.reduce((first, second) => msg('store.lostBoth', { first, second }))
  return msg('store.repairedWithLoss', { path, lost, name })
}

function replaceMissing(path: string, fresh: string): Text | null {
  const copy = spareCopyOf(path)
  // A repair that was killed between its last two steps has left its new file.
  const isFromCopy = !existsSync(fresh) && existsSync(copy)
  if (existsSync(copy)) {
    using database = opened(fresh, 'DELETE')
    addSpareCopy(copy, database)
  }
  if (existsSync(fresh)) renameSync(fresh, path)
  return isFromCopy ? msg('store.missing', { path, copy }) : null
}

/** Whether the version and the list of tables can be read. Throws if another process has the file open. */
function hasTables(path: string): boolean {
  using damaged = new DatabaseSync(path, { defensive: false })
  if (lockAndRead(damaged) === null) return false
  try {
    for (const table of ['tasks', 'runs', 'points', 'events', 'settings']) damaged.prepare(`SELECT * FROM ${table}`)
    return true
  } catch {
    return false
  }
}

/** Writes the new file. Returns what is lost. */
function rebuild(path: string, fresh: string): Text[] {
  using damaged = new DatabaseSync(path, { defensive: false })
  const version = lockAndRead(damaged)
  // Files of version 1 can have the tables of version 2.
  using database = opened(fresh, 'DELETE', Math.max(version ?? LATEST_VERSION, 2))
  const gaps = salvage(damaged, database)
  if (version !== null) database.exec(`PRAGMA user_version = ${version}`)
  migrate(database, fresh)
  const hasCopy = addSpareCopy(spareCopyOf(path), database)
  const losses = lossesOf(database, gaps, hasCopy)
  for (const table of ['points', 'events', 'state_changes'])
    database.exec(`DELETE FROM ${table} WHERE run_id NOT IN (SELECT id FROM runs)`)
  return losses
}

/**
 * Returns the version of the tables; null if that cannot be read. Throws if another process has the file open, or a newer
 * release has written it.
 */
function lockAndRead(damaged: DatabaseSync): number | null {
  try {
    // With a writable schema, SQLite also reads a file that is shorter than its header says.
    damaged.exec('PRAGMA writable_schema = ON; PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE')
    const version = versionOf(damaged)
    refuseNewer(version, '')
    return version >= 1 ? version : null
  } catch (error) {
    if (isLockError(error) || error instanceof AppError) throw error
    return null
  }
}

/** Returns whether there is a copy whose tasks and settings could all be read. */
function addSpareCopy(path: string, database: DatabaseSync): boolean {
  if (!existsSync(path)) return false
  let copy: DatabaseSync
  try {
    copy = opened(path, 'DELETE')
  } catch {
    return false
  }
  using readable = copy
  const gaps = salvage(readable, database)
  return isComplete(readable) && gaps.values().every(({ keys, hasUnknown }) => keys.size === 0 && !hasUnknown)
}

function lossesOf(database: DatabaseSync, gaps: ReadonlyMap<string, Gaps>, hasCopy: boolean): Text[] {
  const idsOf = (sql: string): Set<string> =>
    new Set(
      database
        .prepare(sql)
        .all()
        .map((row) => Object.values(row)[0] as string),
    )
  const [tasks, runs] = [idsOf('SELECT id FROM tasks'), idsOf('SELECT id FROM runs')]
  const gap = (table: string): Gaps => gaps.get(table)!
  const lostRuns = gap('runs').keys.union(idsOf('SELECT DISTINCT run_id FROM points')).difference(runs)
  const partial = gap('points').keys.union(gap('events').keys).intersection(runs)
  const withoutFiles = idsOf('SELECT owner FROM large_text_owners WHERE hash NOT IN (SELECT hash FROM large_texts)')
  return [
    ...named('store.lost.tasks', gap('tasks').keys.difference(tasks)),
    ...(gap('tasks').hasUnknown && !hasCopy ? [msg('store.lost.unknownTasks')] : []),
    ...(gap('settings').hasUnknown && !hasCopy ? [msg('store.lost.settings')] : []),
    ...named('store.lost.runs', lostRuns),
    ...(gap('runs').hasUnknown ? [msg('store.lost.unknownRuns')] : []),
    ...named('store.lost.seconds', partial),
    ...named('store.lost.files', withoutFiles.intersection(tasks.union(runs))),
  ]
}

function named(key: `store.lost.${'tasks' | 'runs' | 'seconds' | 'files'}`, ids: ReadonlySet<string>): Text[] {
  if (ids.size === 0) return []
  const shown = [...ids].slice(0, MAX_NAMED).join(', ')
  return [msg(key, { count: ids.size, ids: ids.size > MAX_NAMED ? `${shown}, …` : shown })]
}
