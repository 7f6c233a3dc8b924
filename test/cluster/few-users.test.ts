import { describe, expect, test } from 'vitest'
import type { Rebalance } from '../../src/main/node/common/driver.ts'
import { withFleet } from './simulate.ts'
import { COUNTED_SECONDS, PER_USER } from './simulated-loads.ts'
import { SimulatedUser } from './simulated-user.ts'

/** Runs virtual users with a fixed number of iterations on five nodes, and drains a node with users several times. */
async function drainRepeatedly(seed: number, users: number, drains: number, rebalance: Rebalance) {
  return withFleet(seed, { master: (deps) => ({ ...deps, rebalance }) }, async (fleet) => {
    for (const id of ['a', 'b', 'c', 'd', 'e']) fleet.node(id)
    await fleet.pass(3000)
    const user = new SimulatedUser(fleet, users * PER_USER, 0, false, 0, 'iterations')
    await user.begin()
    const runId = user.runs[0]!
    for (let k = 0; k < drains; k++) {
      await fleet.pass(12_000)
      const { nodeId } = [...fleet.traffic.of(runId).values()].at(-1)!
      void fleet.redis.cluster.request({ id: `drain-${nodeId}`, op: 'drain', nodeId })
    }
    await fleet.until(async () => (await fleet.redis.tasks.summary(runId)) !== null, 2 * COUNTED_SECONDS * 1000)
    const { ledger, events } = (await fleet.redis.tasks.summary(runId))!
    return {
      missing: users * PER_USER * COUNTED_SECONDS - fleet.traffic.of(runId).size,
      lost: ledger.lost,
      twice: fleet.traffic.twice.length,
      lostNodes: events.filter(({ kind }) => kind === 'node-lost').length,
    }
  })
}

describe.each(['never', 'on-join'] as const)('fewer virtual users than nodes, with rebalance %s', (rebalance) => {
  test.each([
    [1, 1],
    [1, 3],
    [2, 3],
    [3, 4],
  ])('%i of them execute all iterations although their node is drained %i times', async (users, drains) => {
    for (const seed of [1, 2])
      expect(await drainRepeatedly(seed, users, drains, rebalance), `seed ${seed}`).toEqual({
        missing: 0,
        lost: 0,
        twice: 0,
        lostNodes: 0,
      })
  })
})

test('the remaining iterations count as lost if all nodes are drained', async () => {
  const { missing, lost, twice } = await drainRepeatedly(1, 1, 5, 'never')
  expect(missing).toBeGreaterThan(0)
  expect({ lost, twice }).toEqual({ lost: missing, twice: 0 })
})
