import { nullIfUnavailable } from '../../../shared/null-if.ts'
import { needsScriptRights } from '../../../shared/task/code.ts'
import type { Task } from '../../../shared/task/task.ts'
import { hasForeignCode, noteCreated } from '../../backend/code-origin.ts'
import type { LocalTaskStore } from '../../backend/task-store.ts'
import { openTasks } from './stored-data.ts'

/** What the data folder knows about the code of tasks, for short commands, which may have opened only a cluster's store. */

export async function noteCreatedIn(dataDir: string | undefined, task: Task): Promise<void> {
  if (needsScriptRights(task.spec)) await inStore(dataDir, (store) => noteCreated(store, task)).catch(nullIfUnavailable)
}

export async function isForeignTo(dataDir: string | undefined, task: Task): Promise<boolean> {
  return needsScriptRights(task.spec) && inStore(dataDir, (store) => hasForeignCode(store, task))
}

async function inStore<T>(dataDir: string | undefined, use: (store: LocalTaskStore) => Promise<T>): Promise<T> {
  const store = await openTasks(dataDir)
  return use(store).finally(() => store.close())
}
