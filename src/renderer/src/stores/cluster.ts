import { defineStore } from 'pinia'
import { computed, ref, shallowReactive, shallowRef } from 'vue'
import type { ClusterView, ElectionView, NodeRow } from '../../../shared/contract/contract.ts'
import { sharesLoad } from '../../../shared/cluster/load-nodes.ts'
import { distinctNames } from '../../../shared/cluster/node-names.ts'
import { useBridge, type ScreenBridge } from './bridge.ts'
import { createReads } from './reads.ts'

/** Number of CPU values in a node's trend. */
const TREND_LENGTH = 12

/** The nodes, their master and the log of elections. */
export const useCluster = defineStore('cluster', () => {
  const bridge = useBridge()
  const nodes = shallowRef<NodeRow[]>([])
  const view = shallowRef<ClusterView | null>(null)
  const elections = shallowRef<ElectionView[]>([])
  /**
   * When `nodes` and `view` were received, in ms since 1970 by the local clock. The UI adds the time since then to the
   * durations that they report.
   */
  const receivedAt = ref(Date.now())
  const { follow, ...memory } = createNodeMemory()
  const [nodeReads, viewReads, electionReads] = [createReads(), createReads(), createReads()]

  async function load(): Promise<void> {
    const both = Promise.all([bridge.invoke('node.list', {}), bridge.invoke('cluster.get', {})])
    await Promise.all([
      nodeReads.read(both, ([rows]) => showNodes(rows)),
      viewReads.read(both, ([, cluster]) => showView(cluster)),
    ])
  }
  /** Loaded only for the screen that shows the log, and again when the master changes. */
  async function loadElections(): Promise<void> {
    await electionReads.read(bridge.invoke('cluster.elections', {}), (log) => (elections.value = log))
  }
  function listen(): () => void {
    const stops = [
      bridge.on('node:changed', (rows) => {
        nodeReads.outdate()
        showNodes(rows)
      }),
      bridge.on('cluster:changed', (cluster) => {
        viewReads.outdate()
        showView(cluster)
      }),
    ]
    return () => stops.forEach((stop) => stop())
  }
  function showNodes(rows: NodeRow[]): void {
    const names = distinctNames(rows.map(({ info }) => info))
    nodes.value = rows.map((row) => ({ ...row, info: { ...row.info, name: names.get(row.info.id)! } }))
    receivedAt.value = Date.now()
    follow(nodes.value)
  }
  function showView(cluster: ClusterView): void {
    view.value = cluster
    receivedAt.value = Date.now()
  }

  return {
    nodes,
    view,
    elections,
    receivedAt,
    epoch: computed(() => view.value?.master?.epoch ?? null),
    working: computed(() => nodes.value.filter(canWork).length),
    /** Iterations that all nodes together start per second. */
    sentPerSecond: computed(() => startedPerSecond(nodes.value)),
    ...memory,
    load,
    loadElections,
    listen,
    ...nodeCommands(bridge),
  }
})

function startedPerSecond(nodes: readonly NodeRow[]): number {
  return nodes.reduce((sum, { info, silentMs }) => sum + (silentMs === null ? info.startedPerSecond : 0), 0)
}

/** Returns true if a node can generate load. */
function canWork({ info, state, isThis }: NodeRow): boolean {
  return (isThis || sharesLoad(info)) && state !== 'lost' && state !== 'incompatible'
}

/** Remembers the recent CPU values of the nodes, and the names of all nodes, including those that have left. */
function createNodeMemory() {
  /** Recent CPU values of each node, oldest first, in percent. */
  const trends = shallowReactive(new Map<string, readonly number[]>())
  /** Names by id. Stored runs also refer to nodes that have left the cluster. */
  const names = shallowReactive(new Map<string, string>())

  /** Adds the names of the nodes in a stored run. */
  function remember(nodes: readonly { id: string; name: string }[]): void {
    for (const { id, name } of nodes) if (!names.has(id)) names.set(id, name)
  }

  function follow(rows: readonly NodeRow[]): void {
    for (const { info } of rows) names.set(info.id, info.name)
    for (const { info, silentMs } of rows)
      if (silentMs === null) trends.set(info.id, [...(trends.get(info.id) ?? []), info.cpuPercent].slice(-TREND_LENGTH))
    const ids = new Set(rows.map(({ info }) => info.id))
    for (const id of trends.keys()) if (!ids.has(id)) trends.delete(id)
  }

  /** Returns the name of a node, or the start of its id if the name is unknown. */
  function nameOf(id: string): string {
    return names.get(id) ?? (id.length > 20 ? id.slice(0, 8) : id)
  }

  return { trends, remember, nameOf, follow }
}

function nodeCommands(bridge: ScreenBridge) {
  return {
    drain: (id: string) => bridge.invoke('node.drain', { id }),
    resume: (id: string) => bridge.invoke('node.resume', { id }),
    setPriority: (id: string, priority: number) => bridge.invoke('node.setPriority', { id, priority }),
    makeMaster: (id: string, reason: string) => bridge.invoke('node.makeMaster', { id, reason }),
    markLost: (id: string) => bridge.invoke('node.markLost', { id }),
    /** Joins or leaves a cluster, according to the settings. */
    changeOver: () => bridge.invoke('cluster.changeOver', {}),
  }
}

/**
 * Returns a listener that calls `startOver` when this node switches to another cluster, where the old tasks, runs and
 * nodes do not exist.
 */
export function detectClusterChange(startOver: () => void): (view: ClusterView) => void {
  let known: string | null = null
  return ({ mode, address, namespace }) => {
    const now = JSON.stringify([mode, address, namespace])
    if (known !== null && known !== now) startOver()
    known = now
  }
}
