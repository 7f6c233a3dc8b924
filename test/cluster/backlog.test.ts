import { expect, test } from 'vitest'
import type { ClusterState } from '../../src/main/backend/cluster-state.ts'
import { decorated } from '../../src/shared/decorated.ts'
import { withFleet } from './simulate.ts'
import { SimulatedUser } from './simulated-user.ts'

test.each([0, 3])(
  'a master catches up with a run that goes on and has lost a worker, with %i scenarios',
  async (scenarios) => {
    let isReading = true
    let largestPiece = 0
    const seen = (cluster: ClusterState): ClusterState =>
      decorated(cluster, {
        async poll(lease, cursor) {
          if (!isReading) throw new Error('Command timed out')
          const polled = await cluster.poll(lease, cursor)
          if (polled.ok) largestPiece = Math.max(largestPiece, polled.value.results.length)
          return polled
        },
      })
    await withFleet(1, { seen }, async (fleet) => {
      fleet.node('a')
      fleet.node('b', 'worker')
      const dying = fleet.node('c', 'worker')
      await fleet.pass(3000)
      const user = new SimulatedUser(fleet, 30, 260_000, false, scenarios)
      await user.begin()
      await fleet.pass(5000)
      isReading = false
      await fleet.pass(150_000)
      fleet.kill(dying)
      await fleet.pass(90_000)
      isReading = true
      await fleet.pass(40_000)
      const { points, ledger } = (await fleet.redis.tasks.summary(user.runs[0]!))!
      expect(points.reduce((sum, { completed }) => sum + completed, 0)).toBe(ledger.completed)
      expect(points.slice(0, 150).filter(({ nodes }) => nodes.length !== 3)).toEqual([])
      expect(ledger.planned).toBe(30 * 260)
      expect(fleet.invariants.acquired).toHaveLength(1)
      expect(largestPiece).toBeLessThanOrEqual(200)
    })
  },
)
