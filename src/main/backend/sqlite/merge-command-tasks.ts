import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { DatabaseSync } from 'node:sqlite'
import { OF_COMMAND } from '../../../shared/task/running/command-task.ts'

/**
 * The tasks that nothing has touched but their runs, newest first. Each run adds three revisions, and the end of the
 * last one is stored within moments. A task with a baseline, or one that a cluster has too, is left out.
 *
 * `by_command`: one process has stored the task within two seconds of opening the file, and has made all its runs and no
 * others. Nobody is that fast in the app, and `task start` begins after the task exists. Null if no process is noted.
 */
const UNTOUCHED = `
  WITH
    of_task AS MATERIALIZED (
      SELECT task_id, count(*) AS runs, count(ended_at) AS ended, max(ended_at) AS ended_at, max(owner) AS owner,
        max(instr(run, '"baseline":true')) AS baseline
      FROM runs GROUP BY task_id),
    of_owner AS MATERIALIZED (SELECT owner, count(*) AS runs, min(task_id) = max(task_id) AS one_task FROM runs GROUP BY owner),
    shared AS MATERIALIZED (SELECT substr(key, -26) AS id FROM settings WHERE key GLOB 'sync/tasks/*')
  SELECT id, json_array(spec ->> '$.name', spec ->> '$.request.method') AS name, spec,
    CASE WHEN json_valid(t.owner) THEN o.one_task AND o.runs = t.runs AND created_at - (t.owner ->> '$.at') BETWEEN 0 AND 2000 END
      AS by_command
  FROM tasks JOIN of_task t ON task_id = id LEFT JOIN of_owner o ON o.owner = t.owner
  WHERE status = 'finished' AND deleted_at IS NULL AND id NOT GLOB 'file-*' AND id NOT IN shared AND json_valid(spec)
    AND revision = 1 + 3 * t.runs AND t.ended = t.runs AND updated_at < t.ended_at + 5000 AND t.baseline = 0
  ORDER BY created_at DESC, id DESC`

interface Untouched {
  id: string
  name: string
  spec: string
  by_command: number | null
}

/**
 * Up to 0.5.0, each `stampede run` has stored a task of its own. Of those with the same name, the newest stays and gets
 * all runs; each run still has what it has executed. A task that may be a user's stays as it is.
 */
export function mergeCommandTasks(database: DatabaseSync): void {
  const untouched = database.prepare(UNTOUCHED).all() as unknown as Untouched[]
  if (untouched.length === 0) return
  const projects = knownProjects(database)
  const specs = new Set(untouched.filter((task) => task.by_command === 1).map(({ spec }) => spec))
  // If its runs name no process, only a task that equals that of a command counts as one.
  const ofCommands = untouched.filter(
    ({ id, spec, by_command }) => (by_command ?? specs.has(spec)) && !projects.includes(id),
  )
  const run = (sql: string, ...values: string[]): void => void database.prepare(sql).run(...values)
  for (const [newest, ...others] of Map.groupBy(ofCommands, ({ name }) => name).values()) {
    const ids = JSON.stringify(others.map(({ id }) => id))
    const OTHERS = '(SELECT value FROM json_each(?1))'
    const moved = (column: string): string => `replace(${column}, '"taskId":"' || task_id, '"taskId":"' || ?2)`
    run('UPDATE tasks SET version = ? WHERE id = ?', OF_COMMAND + randomUUID(), newest!.id)
    run(
      `UPDATE runs SET task_id = ?2, run = ${moved('run')}, summary = ${moved('summary')} WHERE task_id IN ${OTHERS}`,
      ids,
      newest!.id,
    )
    run(`DELETE FROM large_text_owners WHERE owner IN ${OTHERS}`, ids)
    run(`DELETE FROM tasks WHERE id IN ${OTHERS}`, ids)
  }
  run('DELETE FROM large_texts WHERE hash NOT IN (SELECT hash FROM large_text_owners)')
}

/** The text of the file that names the tasks which were moved to a project. Their rows do not show that. */
function knownProjects(database: DatabaseSync): string {
  try {
    return readFileSync(join(dirname(database.location() ?? ''), 'projects.json'), 'utf8')
  } catch {
    return ''
  }
}
