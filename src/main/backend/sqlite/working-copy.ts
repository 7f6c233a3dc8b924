import type { DatabaseSync, SQLInputValue, StatementSync } from 'node:sqlite'
import { opened } from './connection.ts'
import { insertInto } from './rows.ts'

/** No further runs are added beyond this size. A store can have gigabytes. */
const MAX_BYTES = 100e6

/** Baselines, then the newest run of each task, then the one before it, and so on. */
const RUNS_BY_NEED = `
  SELECT id FROM runs
  ORDER BY instr(run, '"baseline":true') = 0, row_number() OVER (PARTITION BY task_id ORDER BY started_at DESC), started_at DESC`

/** A copy in memory with all that a new run can depend on: the settings, the tasks, and the runs that it is compared with. */
export function workingCopyOf(file: DatabaseSync, maxBytes: number = MAX_BYTES): DatabaseSync {
  const memory = opened(':memory:')
  const copy = (table: string, where = 'true', ...values: SQLInputValue[]): void => {
    let insert: StatementSync | undefined
    for (const row of file.prepare(`SELECT * FROM ${table} WHERE ${where}`).iterate(...values))
      (insert ??= memory.prepare(insertInto(table, row, 'IGNORE'))).run(...Object.values(row))
  }
  const size = memory.prepare('SELECT page_count * page_size AS bytes FROM pragma_page_count, pragma_page_size')
  for (const table of ['settings', 'tasks', 'large_text_owners']) copy(table)
  copy('large_texts', 'hash IN (SELECT hash FROM large_text_owners WHERE owner IN (SELECT id FROM tasks))')
  copy('checksums', 'owner IN (SELECT id FROM tasks UNION ALL SELECT key FROM settings)')
  const untilBytes = Number(size.get()!['bytes']) + maxBytes
  for (const { id = null } of file.prepare(RUNS_BY_NEED).all()) {
    copy('runs', 'id = ?', id)
    copy('checksums', 'owner = ?', id)
    for (const table of ['points', 'events', 'state_changes']) copy(table, 'run_id = ?', id)
    if (Number(size.get()!['bytes']) >= untilBytes) break
  }
  return memory
}
