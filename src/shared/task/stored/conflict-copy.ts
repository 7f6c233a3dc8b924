import { nextName } from '../next-name.ts'
import type { Task, TaskSpec } from '../task.ts'

interface Store {
  tasks(): Promise<Task[]>
  create(spec: TaskSpec): Promise<Task>
}

/** How much of its name a copy keeps, so that the name stays valid with its suffix. */
const MAX_NAME = 180

/** Stores a version that another one displaces as a task of its own, with its secrets. */
export async function createConflictCopy(store: Store, spec: TaskSpec): Promise<Task> {
  const wanted = `${spec.name.slice(0, MAX_NAME)} (conflict)`
  const taken = (await store.tasks()).map((task) => task.spec.name)
  return store.create({ ...spec, name: taken.includes(wanted) ? nextName(wanted, taken) : wanted })
}
