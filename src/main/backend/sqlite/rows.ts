import type { SQLInputValue } from 'node:sqlite'
import { crc32 } from 'node:zlib'
import type { Run } from '../../../shared/results/run.ts'
import { isLive } from '../../../shared/task/running/transition.ts'
import type { Task, TaskStatus } from '../../../shared/task/task.ts'
import { upgradeRun, type StoredRun } from '../../../shared/upgrade/run.ts'
import { storedTask, upgradeSavedTask, type StoredTask } from '../../../shared/upgrade/task.ts'
import { hashOf } from '../large-texts.ts'
import type { Owner } from '../owner.ts'
import { DamagedRecord } from './errors.ts'

/** A row. The tables are STRICT, so columns have the declared types. */
export type Row = Record<string, unknown>

/** Whether a text is as it was written. One without a checksum, as in an old file, passes. */
export function isIntact(row: Row, column: string): boolean {
  const sum = row[`${column}_sum`]
  return typeof row[column] === 'string' && (sum == null || sum === crc32(row[column]))
}

/** Whether a row of `large_texts` is as it was written. Its key is its checksum. */
export function isWholeText({ hash, text }: Row): boolean {
  return typeof text === 'string' && hashOf(text) === hash
}

/** The text in a column. Throws DamagedRecord if it has changed since it was written. */
export function textOf(row: Row, column: string): string {
  if (!isIntact(row, column)) throw new DamagedRecord()
  return row[column] as string
}

/** The JSON in a column. Throws DamagedRecord. */
export function jsonOfColumn(row: Row, column: string): unknown {
  try {
    return JSON.parse(textOf(row, column))
  } catch {
    throw new DamagedRecord()
  }
}

/** Null if `read` meets a damaged record. */
export function unlessDamaged<T>(read: () => T): T | null {
  try {
    return read()
  } catch (error) {
    if (error instanceof DamagedRecord) return null
    throw error
  }
}

/** The statement that adds a row with these columns. */
export function insertInto(table: string, row: Row, onConflict: 'ABORT' | 'IGNORE' | 'REPLACE' = 'ABORT'): string {
  const names = Object.keys(row)
  return `INSERT OR ${onConflict} INTO ${table} (${names.join(', ')}) VALUES (${names.map(() => '?').join(', ')})`
}

export function taskOf(row: Row): Task {
  const task = savedTaskOf(row)
  if (typeof row['executed'] !== 'string') return task
  const { spec, ...executed } = jsonOfColumn(row, 'executed') as Partial<Task>
  if (!isLive(task.status)) return { ...task, ...(executed.messages && { messages: executed.messages }) }
  return { ...task, ...executed, ...(spec && { spec: upgradeSavedTask(spec), savedSpec: task.spec }) }
}

function savedTaskOf(row: Row): Task {
  return {
    id: row['id'] as string,
    spec: upgradeSavedTask(jsonOfColumn(row, 'spec') as StoredTask),
    version: row['version'] as string,
    status: row['status'] as TaskStatus,
    revision: row['revision'] as number,
    runId: row['run_id'] as string | null,
    wantedRate: row['wanted_rate'] as number | null,
    ...(typeof row['wanted_rates'] === 'string'
      ? { wantedRates: jsonOfColumn(row, 'wanted_rates') as NonNullable<Task['wantedRates']> }
      : {}),
    reason: row['reason'] as string | null,
    createdAt: row['created_at'] as number,
    updatedAt: row['updated_at'] as number,
  }
}

export function runOf(row: Row): Run {
  return runIn(row, 'run')
}

/** A further column for {@link outlineOf}. SQLite removes these parts in less time than they would be parsed here. */
export const OUTLINE_OF_RUN = `, iif(json_valid(run), json_remove(run,
  '$.spec.steps', '$.spec.flow', '$.spec.scenarios', '$.spec.script', '$.spec.code', '$.spec.data'), NULL) AS outline`

/** A run without the large parts of its task. Throws DamagedRecord. */
export function outlineOf(row: Row): Run {
  if (!isIntact(row, 'run')) throw new DamagedRecord()
  return runIn(row, 'outline')
}

function runIn(row: Row, column: string): Run {
  try {
    return upgradeRun(jsonOfColumn(row, column) as StoredRun)
  } catch {
    // It is valid JSON but no run, so it was damaged before it got its checksum.
    throw new DamagedRecord()
  }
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

/** The process that executes a run or a task. Null if there is none, or if the column is damaged. */
export function ownerOf(row: Row): Owner | null {
  return row['owner'] === null ? null : unlessDamaged(() => jsonOfColumn(row, 'owner') as Owner)
}
