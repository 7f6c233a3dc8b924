import { hash, randomUUID } from 'node:crypto'
import { realpathSync, statSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { nullIf } from '../../shared/null-if.ts'
import { isLive } from '../../shared/task/running/transition.ts'
import { isLeftByCommand, OF_COMMAND, reservation } from '../../shared/task/running/command-task.ts'
import type { Task, TaskSpec } from '../../shared/task/task.ts'
import { newTask, type TaskStore } from '../backend/task-store.ts'

/** How long the end of a command waits for a store that does not answer, ms. A reservation also ends by itself. */
const RELEASE_MS = 1000

/**
 * The tasks of commands. The runs of one file, or of one URL, share a task, which has the spec of the latest. Its id
 * follows from the file and the name. If that task is in use, in the bin or edited by a user, the next id is tried.
 */
export class CommandTasks {
  readonly #tasks: TaskStore
  readonly #reserved: Task[] = []

  constructor(tasks: TaskStore) {
    this.#tasks = tasks
  }

  /**
   * Stores the task for a run, and reserves it until that starts.
   * @param target what the user has named.
   * @param closeOrphans is called if a task seems to be running, because its process may have died.
   */
  async reserve(spec: TaskSpec, target: unknown, closeOrphans: () => Promise<void>): Promise<Task> {
    const source = [fileOf(target), spec.name, spec.request.method]
    for (let place = 0; ; place++) {
      // As long as a ULID, and with its characters.
      const id = hash('sha256', JSON.stringify([...source, place]))
        .slice(0, 26)
        .toUpperCase()
      let stored = await this.#tasks.task(id)
      if (stored !== null && isLive(stored.status)) stored = await closeOrphans().then(() => this.#tasks.task(id))
      const task = await (stored === null ? this.#add(id, spec) : this.#replace(stored, spec))
      if (task === null) continue
      this.#reserved.push(task)
      return task
    }
  }

  /** Ends the reservations of the tasks that were never started. */
  async release(wasStarted: (id: string) => boolean): Promise<void> {
    const updates = this.#reserved
      .filter(({ id }) => !wasStarted(id))
      .map(({ id, spec, version }) => this.#tasks.update(id, spec, { over: version, as: OF_COMMAND + randomUUID() }))
    if (updates.length === 0) return
    const done = new AbortController()
    await Promise.race([Promise.allSettled(updates), sleep(RELEASE_MS, null, done)]).finally(() => done.abort())
  }

  /** Null if the id is in the bin, or another command was faster. */
  async #add(id: string, spec: TaskSpec): Promise<Task | null> {
    const task = { ...newTask(spec, Date.now()), id, version: reservation({ runId: null }) + randomUUID() }
    await this.#tasks.putBack(task)
    return (await this.#tasks.task(id))?.version === task.version ? task : null
  }

  async #replace(stored: Task, spec: TaskSpec): Promise<Task | null> {
    if (!isLeftByCommand(stored, Date.now())) return null
    const versions = { over: stored.version, as: reservation(stored) + randomUUID() }
    const task = await this.#tasks.update(stored.id, spec, versions).catch(nullIf('conflict', 'not-found'))
    return task && { ...task, spec }
  }
}

/** The real path of a target; empty for a URL, a pipe or a task of a program. */
function fileOf(target: unknown): string {
  try {
    if (typeof target !== 'string') return ''
    const stats = statSync(target)
    return stats.isFile() || stats.isDirectory() ? realpathSync.native(target) : ''
  } catch {
    return ''
  }
}
