import type { NodeInfo } from '../../shared/cluster/cluster.ts'
import { AppError } from '../../shared/errors.ts'
import { msg as clusterMsg } from '../../shared/messages/en/cluster.ts'
import { msg } from '../../shared/messages/en/load-change.ts'
import { workloadsIn } from '../../shared/task/scenarios/scenarios.ts'
import type { LoadChange, Task } from '../../shared/task/task.ts'
import { changedLoad } from '../../shared/task/workload/changed-load.ts'
import { taskLoad } from '../../shared/task/workload/task-load.ts'
import { unsupportedLoad } from '../../shared/task/running/unsupported.ts'
import { partIds } from '../../shared/task/scenarios/scenario-parts.ts'
import type { ApiParts } from './parts.ts'

/**
 * Throws AppError `cannot-start` if the master is too old for these changes, or if they would end the load: older workers
 * give up their shares, and no other node could take them.
 */
export async function requireSupport(
  cluster: ApiParts['cluster'],
  task: Task,
  changes: Record<string, LoadChange>,
): Promise<void> {
  const [lease, nodes] = await Promise.all([cluster.master(), cluster.nodes()])
  const master = nodes.find(({ id }) => id === lease?.nodeId)
  if (master !== undefined && master.protocol.minor < 3)
    throw new AppError('cannot-start', msg('change.oldMaster', { name: master.name }), {
      hint: clusterMsg('run.replaceMaster'),
    })
  const runIds = partIds(task.runId ?? '', task.spec)
  for (const [index, { name, spec }] of workloadsIn(task.spec).entries()) {
    if (!Object.hasOwn(changes, name)) continue
    const load = changedLoad(spec, taskLoad(spec).load, 0, changes[name]!)
    const workers = nodes.filter((node) => maySend(node, runIds[index]!))
    if (workers.length > 0 && workers.every(({ protocol }) => unsupportedLoad(load, protocol.minor) !== null))
      throw new AppError('cannot-start', msg('change.oldNodes'), { hint: msg('change.addNode') })
  }
}

function maySend({ role, drained, work }: NodeInfo, runId: string): boolean {
  return role !== 'sentinel' && !drained && !work.some((one) => one.runId === runId && one.problem !== undefined)
}
