import { parentOfPart } from '../scenarios/scenario-parts.ts'
import type { Sender, Task } from '../task.ts'

/**
 * Tells the commands of the machine that has started a run from those of others. Two processes are on one machine if
 * they share its network (`machineId`), so each container counts as a machine. That id changes with a reboot, a new
 * container or a new host name, so a machine is also recognised by its data folder, or by its name if the starter is gone.
 */

/** Finds a node in the cluster; null if it has left. Without this function, the starter counts as present. */
export type FindNode = (id: string) => object | null

/** The name of the other machine that has stopped the run of a task. Null for a stop by the starting machine or the master. */
export function otherStopper(task: Task, findNode?: FindNode): string | null {
  return isOfRun(task, task.stop) ? otherName(task, task.stop.from, findNode) : null
}

/** The name of the other machine that has requested the pending change of the load; null if there is none. */
export function otherChanger(task: Task, findNode?: FindNode): string | null {
  return task.loadChange?.revision === task.revision ? otherName(task, task.loadChange.from, findNode) : null
}

function otherName(task: Task, from: Sender | undefined, findNode?: FindNode): string | null {
  const { starter } = task
  if (from === undefined || !isOfRun(task, starter)) return null
  const node = findNode?.(starter.nodeId)
  const isSuccessor = from.nodeIds?.includes(starter.nodeId) === true || (node === null && from.name === starter.name)
  return starter.machine === from.machine || isSuccessor ? null : from.name
}

function isOfRun<T extends { runId: string }>({ runId }: Task, field: T | undefined): field is T {
  return field !== undefined && field.runId === (parentOfPart(runId ?? '')?.id ?? runId)
}
