import type { Task } from '../task.ts'
import { SEARCH_TAG } from '../workload/task-load.ts'
import { isLive } from './transition.ts'

/** Whether a value of the tag `capacity` is the id of a search. Users may have a tag of the same name. */
export function isSearchId(value: string): boolean {
  return /^[0-9A-Z]{26}$/.test(value)
}

/** A search makes a task for itself. */
export function isSearchTask({ spec }: { spec: Pick<Task['spec'], 'tags'> }): boolean {
  return SEARCH_TAG in spec.tags
}

/** Lists leave out such a task once it has ended, as after a search was killed. */
export function isLeftBySearch(task: Pick<Task, 'spec' | 'status'>): boolean {
  return isSearchTask(task) && !isLive(task.status)
}
