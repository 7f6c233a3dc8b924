import { mentionsOf } from '../code/code-mentions.ts'
import { drawTemplates } from '../draw.ts'
import { blocksIn } from '../steps/flow.ts'
import { variablesOf, WHOLE_ROW } from '../expressions/template-text.ts'
import type { TaskSpec } from '../task.ts'
import { variablesUsed } from './template-problems.ts'

/** Cells are text. For `{{json …}}`, a row gets further cells: its values as JSON, and the whole row. */

/** The name of the further cell. No column of a file has a space in its name. */
export function jsonColumnName(column: string): string {
  return column === WHOLE_ROW ? WHOLE_ROW : `json ${column}`
}

/** The columns of a data file that the task needs as JSON. */
export function jsonColumnsOf(
  { request, ...task }: Pick<Partial<TaskSpec>, 'data' | 'request' | 'steps' | 'code' | 'flow' | 'draw'>,
  name: string,
): string[] {
  const { jsonl, cast } = task.data?.[name] ?? {}
  const hasTypes = jsonl !== undefined || cast === true
  const ofFlow = blocksIn(task.flow).flatMap((block) => ('value' in block ? block.value : []))
  // A draw and the flow pass on the type of a cell.
  const passedOn = hasTypes ? [...Object.values(drawTemplates(task.draw)), ...ofFlow].flatMap(variablesOf) : []
  const asJson = (request === undefined ? [] : variablesUsed({ ...task, request })).filter((one) => 'json' in one)
  const columns = [...asJson, ...passedOn].flatMap((one) =>
    one.kind === 'data' && one.data === name ? one.column : [],
  )
  // Code gets each value with its type.
  const { readsColumn, isOpaque } = mentionsOf(task)
  const isRead = (column: string): boolean => isOpaque || readsColumn(column) || readsColumn(`${name}.${column}`)
  return [...new Set([...columns, ...(hasTypes ? (task.data![name]!.columns ?? []).filter(isRead) : [])])]
}
