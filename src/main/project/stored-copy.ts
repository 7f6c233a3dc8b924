import { readFileSync, realpathSync, statSync } from 'node:fs'
import { isSame } from '../../shared/plain-input.ts'
import { decodeText } from '../../shared/task/data/encoding.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { newTask, type TaskStore } from '../backend/task-store.ts'
import { isLive } from '../core/task/running/transition.ts'
import { taskIdOfFile } from './file-ids.ts'

/** Before the task of a file is executed, the store gets a copy, which holds its status. False if the task is running. */
export async function storeCopy(tasks: TaskStore, id: string, spec: TaskSpec): Promise<boolean> {
  const stored = (await tasks.task(id)) ?? (await tasks.restore(id).catch(() => null))
  if (stored === null) await tasks.putBack({ ...newTask(spec, Date.now()), id })
  else if (isLive(stored.status)) return false
  else if (!isSame(stored.spec, spec)) await tasks.update(id, spec)
  return true
}

/** The id of the task that a project shows for what a command has named; null if there is none. */
export async function projectTaskOf(target: string, dataDir: string): Promise<string | null> {
  if (target.includes('://') || !/\.(?:ya?ml|json|[cm]?[jt]s)$/i.test(target)) return null
  if (statSync(target, { throwIfNoEntry: false })?.isFile() !== true) return null
  const id = taskIdOfFile(dataDir, realpathSync.native(target))
  if (id === null) return null
  return (await import('./find-files.ts')).looksLikeTask(target, decodeText(readFileSync(target))) ? id : null
}
