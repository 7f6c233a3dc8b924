import { expect, test } from 'vitest'
import type { ClusterState } from '../../src/main/backend/cluster-state.ts'
import { decorated } from '../../src/shared/decorated.ts'
import { withFleet } from './simulate.ts'
import { SimulatedUser } from './simulated-user.ts'

/** As over a link that is full: renewals and manifests do not get through. */
function overloaded(cluster: ClusterState): ClusterState {
  const late = (): Promise<never> => Promise.reject(new Error('Command timed out'))
  return decorated(cluster, { renew: late, commit: late })
}

test('a master that keeps losing its lock says so, and does not blame the workers', async () => {
  await withFleet(1, { seen: overloaded }, async (fleet) => {
    fleet.node('laptop')
    fleet.node('w1', 'worker')
    await fleet.pass(2000)
    const user = new SimulatedUser(fleet, 10, 10_000, false)
    await user.begin()
    await fleet.until(async () => (await user.task())?.status === 'failed', 60_000, 1000)

    expect((await user.task())?.reason).toMatch(/^The master lost its lock .* its connection to Redis is too slow/)
    expect(fleet.notices.join('\n')).toMatch(/laptop.*could not renew its lock/)
  })
})
