import { randomUUID } from 'node:crypto'
import { readFileSync, realpathSync, statSync } from 'node:fs'
import { isSame } from '../../shared/plain-input.ts'
import { roughText } from '../../shared/text-encoding.ts'
import type { Task, TaskSpec } from '../../shared/task/task.ts'
import { isEdited, newTask, type TaskStore } from '../backend/task-store.ts'
import { isLive } from '../../shared/task/running/transition.ts'
import { taskIdOfFile } from './file-ids.ts'

/**
 * Before the task of a file is executed, the store gets a copy, which holds its status. In a cluster, colleagues see it as
 * a task and can edit it.
 * @param keep is called with their version before that is replaced.
 */
export async function storeCopy(
  tasks: TaskStore,
  id: string,
  spec: TaskSpec,
  keep: (edited: Task) => Promise<void>,
): Promise<void> {
  const stored = await copyIn(tasks, id, spec)
  if (isLive(stored.status) || isSame(stored.spec, spec)) return
  if (isEdited(stored)) await keep(stored)
  await replaceCopy(tasks, stored, spec)
}

/** Throws AppError `conflict` if the stored task has changed since it was read. */
export async function replaceCopy(tasks: TaskStore, { id, version }: Task, spec: TaskSpec): Promise<void> {
  await tasks.update(id, spec, { over: version, as: versionOfCopy() })
}

/** Removes the copy of a file that is gone for good, because it has the secrets of the task. */
export async function eraseCopy(tasks: TaskStore, id: string): Promise<void> {
  const stored = await tasks.task(id)
  if (stored !== null && (isEdited(stored) || isLive(stored.status))) return
  if (stored !== null) await tasks.delete(id)
  await tasks.erase(id)
}

function versionOfCopy(): string {
  return `file-${randomUUID()}`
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
  const task = { ...newTask(spec, Date.now()), id, version: versionOfCopy() }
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
