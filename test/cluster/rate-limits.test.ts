import { expect, test } from 'vitest'
import { even } from '../../src/main/node/shares/strategies.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import type { Fleet } from './fleet.ts'
import { withFleet } from './simulate.ts'

const steps = [{ request: { url: 'http://shop.test/' }, rateLimit: 'api' }]
const spec = requireTaskSpec({
  rateLimits: { api: { rate: 4 } },
  scenarios: {
    short: { load: { users: 1, duration: '10s' }, steps },
    long: { load: { users: 4, duration: '60s' }, steps },
  },
})

/** The part of the limit on each node that sends, ascending. */
function partsIn(fleet: Fleet): number[] {
  const runs = fleet.alive.flatMap(({ engine }) => engine.runs.findLast(({ isSending }) => isSending) ?? [])
  return runs.map(({ limitParts }) => limitParts['api']?.size ?? 1).sort()
}

test('a rate limit is divided by the active users of the nodes, also after a scenario and a master have gone', () =>
  withFleet(1, { notifications: 1, master: (deps) => ({ ...deps, strategy: even }) }, async (fleet) => {
    const master = fleet.node('a', 'auto', 9)
    await fleet.pass(1000)
    fleet.node('b')
    await fleet.pass(2000)
    const { tasks, cluster } = fleet.redis
    await tasks.change((await tasks.create(spec)).id, { type: 'start', runId: 'run' })
    await cluster.request({ id: 'look', op: 'look' })
    await fleet.pass(5000)
    expect(partsIn(fleet)).toEqual([0.4, 0.6])
    await fleet.pass(8000)
    expect(partsIn(fleet)).toEqual([0.5, 0.5])
    fleet.kill(master)
    await fleet.pass(20_000)
    expect(partsIn(fleet)).toEqual([1])
  }))
