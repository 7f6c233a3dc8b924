import type { Task } from '../../../shared/task/task.ts'
import { EXECUTED_COLUMN, WANTED_RATES_COLUMN, type SqliteDatabase } from './database.ts'

/** Stores the fields that most tasks lack. Their columns are added on first use. @param task without large texts. */
export function writeAddedColumns(database: SqliteDatabase, task: Task): void {
  const { id, runId, spec, savedSpec, environment, preparation, wantedRates, wantedLoads } = task
  const write = (column: string, definition: string, value: object | undefined): void => {
    const exists = database.get("SELECT 1 FROM pragma_table_info('tasks') WHERE name = ?", column) !== undefined
    if (!exists && value === undefined) return
    if (!exists) database.run(definition)
    database.run(`UPDATE tasks SET ${column} = ? WHERE id = ?`, value === undefined ? null : JSON.stringify(value), id)
  }
  if (wantedRates !== undefined) write('wanted_rates', WANTED_RATES_COLUMN, wantedRates)
  write(
    'executed',
    EXECUTED_COLUMN,
    (savedSpec ?? preparation ?? wantedLoads) && {
      runId,
      spec: savedSpec && spec,
      environment,
      preparation,
      wantedLoads,
    },
  )
}
