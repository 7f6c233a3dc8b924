import { msg } from '../../shared/messages/en/api.ts'
import type { Api, ElectionView, NodeRow } from '../../shared/contract/contract.ts'
import type { Intent } from '../../shared/cluster/cluster.ts'
import { AppError } from '../../shared/errors.ts'
import type { ElectionRecord } from '../backend/cluster-state.ts'
import type { ClusterWatch } from './cluster-watch.ts'
import { measuredRates } from './measured-rates.ts'
import type { ApiParts } from './parts.ts'
import { noteRemoved, removedAmong } from './removed-nodes.ts'
import type { Stops } from './stops.ts'

type Parts = Pick<
  ApiParts,
  'tasks' | 'cluster' | 'capabilities' | 'recordings' | 'data' | 'changeOver' | 'membership' | 'newId' | 'thisNode'
>
type NodeCommand = Extract<keyof Api, `node.${string}`>
type ClusterCommand = Extract<keyof Api, 'app.capabilities' | `cluster.${string}`>

/** Commands that read the state of the cluster. */
export function clusterCommands(
  parts: Parts,
  watch: ClusterWatch,
  stops: Stops,
): Pick<Api, NodeCommand | ClusterCommand> {
  return {
    ...nodeCommands(parts, watch),
    ...parts.membership,
    'app.capabilities': async () => ({
      ...parts.capabilities,
      recording: await parts.recordings.canOpen(),
      ...(await measuredRates(parts)),
      data: parts.data(),
    }),
    'cluster.get': async () => {
      await watch.refresh()
      return { ...watch.view(), queuedStops: stops.queued }
    },
    'cluster.changeOver': async ({ secret }) => {
      await parts.changeOver(secret)
      return {}
    },
    'cluster.elections': async () =>
      (await parts.cluster.sentinels.elections()).map((record) => inNames(record, watch)),
  }
}

/** Node commands. Commands that change a node are sent to the master. */
export function nodeCommands(
  parts: Pick<Parts, 'newId' | 'tasks'> & { cluster: Pick<Parts['cluster'], 'request'> },
  watch: ClusterWatch,
): Pick<Api, NodeCommand> {
  const request = async (intent: Omit<Intent, 'id'>): Promise<Record<string, never>> => {
    await parts.cluster.request({ id: parts.newId(), ...intent })
    return {}
  }
  return {
    'node.list': async () => {
      await watch.refreshPatiently()
      const rows = watch.rows()
      const lost = rows.filter(({ state }) => state === 'lost').map(({ info }) => info)
      if (lost.length === 0 || !watch.view().connected) return rows
      for (const { id } of await removedAmong(parts.tasks, lost).catch(() => [])) watch.forget(id)
      return watch.rows()
    },
    'node.drain': async ({ id }) => request({ op: 'drain', nodeId: loadNode(await existingNode(watch, id)).info.id }),
    'node.resume': async ({ id }) => request({ op: 'resume', nodeId: loadNode(await existingNode(watch, id)).info.id }),
    'node.setPriority': async ({ id, priority }) =>
      request({ op: 'set-priority', nodeId: loadNode(await existingNode(watch, id)).info.id, value: priority }),
    'node.makeMaster': async ({ id, reason }) =>
      request({
        op: 'make-master',
        nodeId: candidate(await existingNode(watch, id)).info.id,
        ...(reason === undefined || reason === '' ? {} : { reason }),
      }),
    'node.markLost': async ({ id }) => {
      const { info, state } = await existingNode(watch, id)
      if (state === 'lost') await noteRemoved(parts.tasks, info)
      return request({ op: 'mark-lost', nodeId: id })
    },
  }
}

async function existingNode(watch: ClusterWatch, id: string): Promise<NodeRow> {
  await watch.refreshPatiently()
  const row = watch.rows().find(({ info }) => info.id === id)
  if (row === undefined) throw new AppError('not-found', msg('node.unknown', { id }))
  return row
}

function loadNode(row: NodeRow): NodeRow {
  const { info, state } = row
  if (info.role === 'sentinel') throw new AppError('conflict', msg('node.isSentinel', { name: info.name }))
  if (state === 'lost')
    throw new AppError('conflict', msg('node.lost', { name: info.name }), { hint: msg('node.waitOrRemove') })
  return row
}

function candidate(row: NodeRow): NodeRow {
  const { info, isMaster, state } = loadNode(row)
  if (isMaster) throw new AppError('conflict', msg('node.isMaster', { name: info.name }))
  if (info.role !== 'auto')
    throw new AppError('conflict', msg('node.isWorker', { name: info.name }), { hint: msg('node.startMayLead') })
  if (info.priority <= 0)
    throw new AppError('conflict', msg('node.priorityZero', { name: info.name }), { hint: msg('node.raisePriority') })
  if (state === 'incompatible')
    throw new AppError('conflict', msg('node.otherProtocol', { name: info.name }), { hint: msg('node.sameVersion') })
  return row
}

function inNames(
  { at, kind, by, epoch, term, deputies, considered, reason, messages }: ElectionRecord,
  watch: ClusterWatch,
): ElectionView {
  return {
    at,
    kind,
    epoch,
    term,
    by: watch.nameOf(by),
    deputies: deputies.map((id) => watch.nameOf(id)),
    considered: considered.map(({ nodeId, name, chosen, why, said = [] }) => ({
      name: name ?? watch.nameOf(nodeId),
      chosen,
      why,
      said,
    })),
    reason: reason ?? null,
    ...(messages === undefined ? {} : { messages }),
  }
}
