import type { NodeInfo } from '../../shared/cluster/cluster.ts'
import type { TaskStore } from '../backend/task-store.ts'

/**
 * The lost nodes that users have removed, in a setting of the cluster. Each console remembers lost nodes by itself, also
 * when the cluster no longer lists them, so it cannot see a removal in the list of nodes.
 */
const REMOVED_NODES = 'removed-nodes'
const MOST = 200

type Settings = Pick<TaskStore, 'setting' | 'setSetting'>

/** Returns the nodes among `lost` that were removed. One that has sent a heartbeat since is lost anew. */
export async function removedAmong(store: Settings, lost: readonly NodeInfo[]): Promise<NodeInfo[]> {
  const beats = new Map(await removedIn(store))
  return lost.filter(({ boot, beat }) => beat <= (beats.get(boot) ?? -1))
}

export async function noteRemoved(store: Settings, { boot, beat }: NodeInfo): Promise<void> {
  await store.setSetting(REMOVED_NODES, JSON.stringify([...(await removedIn(store)), [boot, beat]].slice(-MOST)))
}

async function removedIn(store: Settings): Promise<[boot: string, lastBeat: number][]> {
  return JSON.parse((await store.setting(REMOVED_NODES)) ?? '[]') as [string, number][]
}
