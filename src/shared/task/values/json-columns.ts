import { mentionsOf } from '../code/code-mentions.ts'
import { WHOLE_ROW } from '../expressions/template-text.ts'
import type { TaskSpec } from '../task.ts'
import { variablesUsed } from './template-problems.ts'

/** Cells are text. For `{{json …}}`, a row gets further cells: its values as JSON, and the whole row. */

/** The name of the further cell. No column of a file has a space in its name. */
export function jsonColumnName(column: string): string {
  return column === WHOLE_ROW ? WHOLE_ROW : `json ${column}`
}

/** The columns of a data file that the task needs as JSON. */
export function jsonColumnsOf(
  { request, ...task }: Pick<Partial<TaskSpec>, 'data' | 'request' | 'steps' | 'code' | 'flow'>,
  name: string,
): string[] {
  const { jsonl, cast } = task.data?.[name] ?? {}
  const isCast = jsonl === undefined && cast === true
  const columns = (request === undefined ? [] : variablesUsed({ ...task, request })).flatMap((one) =>
    one.kind === 'data' && one.data === name && one.json && (!isCast || one.column === WHOLE_ROW) ? [one.column] : [],
  )
  // Code gets each value of a JSON file with its type.
  const { readsColumn, isOpaque } = mentionsOf(task)
  const isRead = (column: string): boolean => isOpaque || readsColumn(column) || readsColumn(`${name}.${column}`)
  return [...new Set([...columns, ...(jsonl !== undefined ? (task.data![name]!.columns ?? []).filter(isRead) : [])])]
}
