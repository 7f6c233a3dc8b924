import type { Starter } from '../task/task.ts'
import type { NodeInfo } from './cluster.ts'

/** Whether a node sends the runs of others, and so counts as a worker. */
export function sharesLoad({ role, ownRunsOnly }: Pick<NodeInfo, 'role' | 'ownRunsOnly'>): boolean {
  return role !== 'sentinel' && ownRunsOnly !== true
}

/** Whether a node is meant to send a run. @param starter undefined without a cluster. */
export function isMeantFor(node: NodeInfo, starter: Starter | undefined): boolean {
  if (node.id === starter?.nodeId) return true
  return sharesLoad(node) && (starter?.onlyMachine === undefined || starter.onlyMachine === node.machine)
}
