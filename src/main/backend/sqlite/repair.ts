import { existsSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { msg } from '../../../shared/messages/en/store.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { opened, spareCopyOf } from './connection.ts'
import { isLockError } from './errors.ts'
import { LATEST_VERSION, migrate, versionOf } from './migrations.ts'
import { salvage, type Gaps } from './salvage.ts'

/** How long a process waits for the repair of another one, ms. */
const OTHER_REPAIR_MS = 300_000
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
  // SQLite takes a file that has lost all its content for a new one.
  const isEmptied = statSync(path, { throwIfNoEntry: false })?.size === 0 && existsSync(spareCopyOf(path))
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
  using lock = new DatabaseSync(file, { timeout: OTHER_REPAIR_MS })
  lock.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE')
  return step()
}

function replace(path: string, fresh: string, now: number): Text | null {
  if (!existsSync(path)) {
    // The user has removed the store, or a repair was killed between its last two steps.
    if (existsSync(fresh)) renameSync(fresh, path)
    return null
  }
  const remove = (): void => ['', '-journal'].forEach((part) => rmSync(fresh + part, { force: true }))
  remove()
  let losses: Text[]
  try {
    losses = rebuild(path, fresh)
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

/** Returns the version of the tables; null if that cannot be read. Throws if another process has the file open. */
function lockAndRead(damaged: DatabaseSync): number | null {
  try {
    // With a writable schema, SQLite also reads a file that is shorter than its header says.
    damaged.exec('PRAGMA writable_schema = ON; PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE')
    const version = versionOf(damaged)
    return version >= 1 && version <= LATEST_VERSION ? version : null
  } catch (error) {
    if (isLockError(error)) throw error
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
  return salvage(readable, database)
    .values()
    .every(({ keys, hasUnknown }) => keys.size === 0 && !hasUnknown)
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
