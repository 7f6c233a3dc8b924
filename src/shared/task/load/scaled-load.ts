import type { LoadSpec, TaskSpec } from '../task.ts'
import { exact } from '../../quantity.ts'

/** The tag in which an executed task records its factor. Nodes of every release store tags with the run. */
export const SCALE_TAG = 'load_scale'

/** A number of virtual users times a factor. No scenario loses its last user. */
export function scaledUsers(users: number, factor: number): number {
  return users === 0 ? 0 : Math.max(1, Math.round(users * factor))
}

/** A limit of a rate times a factor. It is rounded up, so that it is never tighter than before. */
export function scaledLimit(limit: number, factor = 1): number {
  return Math.ceil(exact(limit * factor))
}

/** The factor with which a task was started. Its load already includes it. */
export function scaleOf({ tags }: Pick<TaskSpec, 'tags'>): number {
  const factor = Number(tags[SCALE_TAG])
  return factor > 0 && factor < Infinity ? factor : 1
}

/** The highest number of virtual users, or the highest rate. */
export function peakOf(load: LoadSpec): number {
  const levels = load.stages?.map((stage) => ('users' in stage ? stage.users : stage.target))
  return levels === undefined ? (load.rate ?? load.connections!) : Math.max(...levels)
}
