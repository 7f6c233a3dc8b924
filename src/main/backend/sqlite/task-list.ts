import { setImmediate } from 'node:timers/promises'
import { lightSpec } from '../../../shared/task/stored/large-texts.ts'
import type { Task } from '../../../shared/task/task.ts'
import type { SqliteDatabase } from './database.ts'
import { taskOf } from './rows.ts'

/** Maximum number of characters of specs that stay in memory. Further tasks are parsed each time. */
const MAX_CHARACTERS = 2 ** 24

/** Tasks are parsed in batches of this size, which take a few ms each. Other work of this process runs between them. */
const SLICE = 200

/** Returns all ids and revisions as one JSON text, because reading thousands of rows takes ten times as long. */
const VERSIONS = `
  SELECT json_group_array(json_array(id, revision) ORDER BY updated_at DESC, id DESC) AS versions
  FROM tasks WHERE deleted_at IS NULL`

interface ParsedTask {
  task: Task
  characters: number
}

/**
 * Reads all tasks without their large parts. Parsing thousands of them would block this thread for a tenth of a second,
 * so a task is parsed again only if its revision has changed. An unchanged task is the same object as before.
 */
export class SqliteTaskList {
  readonly #database: SqliteDatabase
  #known: ReadonlyMap<string, ParsedTask> = new Map()

  constructor(database: SqliteDatabase) {
    this.#database = database
  }

  /** Returns the tasks, most recently changed first. */
  async read(): Promise<Task[]> {
    const present = JSON.parse(this.#database.get(VERSIONS)!['versions'] as string) as [id: string, revision: number][]
    const known = this.#known
    const changed = present.filter(([id, revision]) => known.get(id)?.task.revision !== revision)
    const parsed = new Map<string, ParsedTask>()
    for (let start = 0; start < changed.length; start += SLICE) {
      if (start > 0) await setImmediate()
      for (const one of this.#parse(changed.slice(start, start + SLICE).map(([id]) => id))) parsed.set(one.task.id, one)
    }
    const tasks = present.flatMap(([id]) => parsed.get(id) ?? known.get(id) ?? [])
    if (changed.length > 0 || tasks.length < known.size) this.#keep(tasks)
    return tasks.map(({ task }) => task)
  }

  #parse(ids: readonly string[]): ParsedTask[] {
    return this.#database.map(
      'SELECT * FROM checked_tasks WHERE deleted_at IS NULL AND id IN (SELECT value FROM json_each(?))',
      (row): ParsedTask => {
        const task = taskOf(row)
        // Large parts are not always stored apart.
        return { task: { ...task, spec: lightSpec(task.spec, () => '') }, characters: (row['spec'] as string).length }
      },
      JSON.stringify(ids),
    )
  }

  #keep(tasks: readonly ParsedTask[]): void {
    let characters = 0
    const kept = tasks.filter((one) => (characters += one.characters) <= MAX_CHARACTERS)
    this.#known = new Map(kept.map((one) => [one.task.id, one]))
  }
}
