import { AppError } from '../../errors.ts'
import { msg } from '../../messages/en/common.ts'
import { isLive } from './transition.ts'
import type { Task } from '../task.ts'

/** When a stored task may be changed or deleted. */

/** Throws AppError `conflict` while the task runs. */
export function idleTask(task: Task, what: 'changed' | 'deleted'): Task {
  if (!isLive(task.status)) return task
  throw new AppError('conflict', msg(`task.isRunning.${what}`, { name: task.spec.name }), {
    hint: msg(task.status === 'pending-stop' ? 'task.waitForMaster' : 'task.stopFirst'),
  })
}

/** Throws AppError `conflict` if a version is given, and the task has another. */
export function requireVersion(task: Task, version: string | undefined): void {
  if (version !== undefined && version !== task.version)
    throw new AppError('conflict', msg('task.changedMeanwhile', { name: task.spec.name }))
}
