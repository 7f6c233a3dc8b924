import { sharesLoad } from '../../shared/cluster/load-nodes.ts'
import { checkHeartbeats } from '../../shared/cluster/membership.ts'
import { clusterRelease, isOwnRelease, leadingRelease, releaseOf } from '../../shared/cluster/releases.ts'
import { CHANGE_RELEASE_MS, QUIET_MS } from '../../shared/cluster/timings.ts'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/cluster.ts'
import type { ClusterState } from '../backend/cluster-state.ts'
import { VERSION } from '../../shared/version.ts'

/** The nodes are watched this often at most, which is three times as long as a change of the release takes. */
const LOOKS = Math.ceil((3 * CHANGE_RELEASE_MS) / QUIET_MS)

/**
 * Throws AppError `cannot-start` if the cluster runs another release. Waits if it is about to change to ours. Workers
 * need not be able to lead, so a tester can be the master of workers that all have another release. It is refused too,
 * because it would send the whole load itself.
 */
export async function requireOwnRelease(cluster: Pick<ClusterState, 'master' | 'node' | 'nodes'>): Promise<void> {
  const own = VERSION
  for (let look = 1; ; look++) {
    const lease = await cluster.master()
    const master = lease && (await cluster.node(lease.nodeId))
    if (master !== null && isOwnRelease(master) && sharesLoad(master)) return
    if ((master === null || isOwnRelease(master)) && (await cluster.nodes()).every(isOwnRelease)) return
    const { alive } = await checkHeartbeats(() => cluster.nodes(), QUIET_MS)
    const nodes = alive.map((info) => ({ info, silentMs: 0 }))
    const masterId = (await cluster.master())?.nodeId ?? null
    const release = clusterRelease(nodes, masterId, own)
    if (release === own) {
      const workers = alive.filter(sharesLoad)
      if (workers.length === 0 || workers.some(isOwnRelease)) return
      throw refusal(releaseOf(workers[0]!))
    }
    if (look === LOOKS || leadingRelease(nodes, masterId, own) !== own) throw refusal(release)
  }
}

function refusal(release: string): AppError {
  return new AppError('cannot-start', msg('release.thisMachine', { own: VERSION, release }), {
    hint: msg('release.advice'),
  })
}
