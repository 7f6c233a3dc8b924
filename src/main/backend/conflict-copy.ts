import { nextName } from '../../shared/task/next-name.ts'
import type { Task, TaskSpec } from '../../shared/task/task.ts'
import type { TaskStore } from './task-store.ts'

/** How much of its name a copy keeps, so that the name stays valid with its suffix. */
const MAX_NAME = 180

/** Stores a version that another one displaces as a task of its own, with its secrets. */
export async function createConflictCopy(store: TaskStore, spec: TaskSpec): Promise<Task> {
  const wanted = `${spec.name.slice(0, MAX_NAME)} (conflict)`
  const taken = (await store.tasks()).map((task) => task.spec.name)
  return store.create({ ...spec, name: taken.includes(wanted) ? nextName(wanted, taken) : wanted })
}
