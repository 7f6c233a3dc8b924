import { VERSION } from '../version.ts'
import type { NodeInfo } from './cluster.ts'
import { sharesLoad } from './load-nodes.ts'
import type { Sighting } from './membership.ts'
import { DOWN_MS } from './timings.ts'

/**
 * Only nodes of one release work together: that of the master. Others stay in the list of nodes and take no part. This
 * file decides which release may have the master, so that an upgrade ends by itself in any order of the machines.
 */

/** Names the release of a node. Up to 0.5.0, the protocol had numbers instead. */
export function releaseOf({ version, protocol }: Pick<NodeInfo, 'version' | 'protocol'>): string {
  return protocol.release ?? `${version} (protocol ${protocol.major}.${protocol.minor})`
}

export function isOwnRelease({ protocol }: Pick<NodeInfo, 'protocol'>): boolean {
  return protocol.release === VERSION
}

export function canLead({ role, priority }: Pick<NodeInfo, 'role' | 'priority'>): boolean {
  return role === 'auto' && priority > 0
}

/**
 * The release that should lead. Among those with a node that can lead, that is the first of:
 * 1. the one that executes a run, so that the run can finish,
 * 2. the one with the most workers, so that neither a tester nor a single new worker takes over a cluster,
 * 3. that of the master, and then `own`.
 */
export function leadingRelease(nodes: readonly Sighting[], masterId: string | null, own: string): string {
  const alive = nodes.filter(({ info, silentMs }) => silentMs < DOWN_MS || info.id === masterId).map(({ info }) => info)
  const releases = [...Map.groupBy(alive, releaseOf)].map(([release, members]) => {
    const hasMaster = members.some(({ id }) => id === masterId)
    // Nodes that a master of another release has left behind still list their last run.
    const isRunning = (hasMaster || masterId === null) && members.some(({ work, parked }) => work.length > 0 && !parked)
    const merits = [
      hasMaster || members.some(canLead),
      isRunning,
      members.filter(sharesLoad).length,
      hasMaster,
      release === own,
    ]
    return { release, merits: merits.map(Number) }
  })
  releases.sort((a, b) => b.merits.map((merit, i) => merit - a.merits[i]!).find((lead) => lead !== 0) ?? 0)
  return releases[0]?.release ?? own
}

/** The release that a cluster has now: that of its master, or the one that will provide the next. */
export function clusterRelease(nodes: readonly Sighting[], masterId: string | null, own: string): string {
  const master = nodes.find(({ info }) => info.id === masterId)
  return master === undefined ? leadingRelease(nodes, null, own) : releaseOf(master.info)
}
