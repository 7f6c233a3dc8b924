import { readFileSync, realpathSync, statSync } from 'node:fs'
import { isSame } from '../../shared/plain-input.ts'
import { roughText } from '../../shared/text-encoding.ts'
import type { Task, TaskSpec } from '../../shared/task/task.ts'
import { newTask, type TaskStore } from '../backend/task-store.ts'
import { isLive } from '../../shared/task/running/transition.ts'
import { taskIdOfFile } from './file-ids.ts'

/** Before the task of a file is executed, the store gets a copy, which holds its status. */
export async function storeCopy(tasks: TaskStore, id: string, spec: TaskSpec): Promise<void> {
  const stored = await copyIn(tasks, id, spec)
  if (!isLive(stored.status) && !isSame(stored.spec, spec)) await tasks.update(id, spec)
}

/**
 * For a command, whose flags and values apply only to its own run: it leaves a copy as it is, and a new one gets no
 * values. Resolves with whether the task can be started.
 */
export async function requireCopy(tasks: TaskStore, id: string, { env: _, ...spec }: TaskSpec): Promise<boolean> {
  const bare = spec.script === undefined ? spec : { ...spec, script: { ...spec.script, env: {} } }
  return !isLive((await copyIn(tasks, id, bare)).status)
}

async function copyIn(tasks: TaskStore, id: string, spec: TaskSpec): Promise<Task> {
  const stored = (await tasks.task(id)) ?? (await tasks.restore(id).catch(() => null))
  if (stored !== null) return stored
  const task = { ...newTask(spec, Date.now()), id }
  await tasks.putBack(task)
  return task
}

/** The id of the task that a project shows for what a command has named; null if there is none. */
export async function projectTaskOf(target: string, dataDir: string): Promise<string | null> {
  if (target.includes('://') || !/\.(?:ya?ml|json|[cm]?[jt]s)$/i.test(target)) return null
  if (statSync(target, { throwIfNoEntry: false })?.isFile() !== true) return null
  const id = taskIdOfFile(dataDir, realpathSync.native(target))
  if (id === null) return null
  return (await import('./find-files.ts')).looksLikeTask(target, roughText(readFileSync(target))) ? id : null
}
