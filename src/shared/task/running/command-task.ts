import type { Task } from '../task.ts'
import { isLive } from './transition.ts'

/** A task that a command has stored for its runs shows by its version. An edit gives it another one. */
export const OF_COMMAND = 'command-'

/** After this time, the command that has reserved a task without starting it is taken for dead, ms. */
const RESERVED_MS = 3_600_000

/**
 * Begins the version of a task that a command is about to start. The store does not know of a setup, so this keeps
 * other commands away until the start. It names the last run, and so ends with the next one.
 */
export function reservation({ runId }: Pick<Task, 'runId'>): string {
  return `${OF_COMMAND}after-${runId ?? ''}-`
}

/** Whether only commands have written a task, and none is using it. It may then be replaced or removed. */
export function isLeftByCommand(task: Task, now: number): boolean {
  const isReserved = task.version.startsWith(reservation(task)) && now - task.updatedAt < RESERVED_MS
  return task.version.startsWith(OF_COMMAND) && !isLive(task.status) && !isReserved
}
