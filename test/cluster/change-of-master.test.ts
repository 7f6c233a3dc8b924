import { describe, expect, test } from 'vitest'
import { NO_LIMITS } from '../../src/main/node/node.ts'
import type { NodeInfo } from '../../src/shared/cluster/cluster.ts'
import { decorated } from '../../src/shared/decorated.ts'
import { arrivalsMissing } from './final-checks.ts'
import type { Defects, Fleet, SimulatedNode } from './fleet.ts'
import { simulate } from './simulate.ts'

const JUMPS_MS = [-8000, 8000]
const SEEDS = [1, 2, 3]

/**
 * Adds `c`, disconnects `b`, kills the master `a`, changes the clock of Redis, and restarts `a` as a worker. Returns
 * `b`.
 */
async function loseMasterAndTime(fleet: Fleet, byMs: number): Promise<SimulatedNode> {
  await fleet.pass(3000)
  const [a, b] = [fleet.nodes.get('a')!, fleet.nodes.get('b')!]
  fleet.node('c')
  await fleet.pass(2000)
  b.link.worsen({ cut: true })
  fleet.kill(a)
  await fleet.pass(2000)
  fleet.redis.clockOffMs += byMs
  await fleet.pass(500)
  fleet.node('a', 'worker')
  return b
}

describe('a new master that does not execute the run, after the Redis clock was changed', () => {
  test.each(JUMPS_MS)('repeats nothing because of a heartbeat that arrives late: %i ms', async (byMs) => {
    const twice: number[] = []
    for (const seed of SEEDS) {
      /** While this is set, masters see it instead of the latest heartbeat of `b`. */
      let late: NodeInfo | null = null
      const seen: Defects['seen'] = (cluster) =>
        decorated(cluster, {
          members: async () =>
            (await cluster.members()).map((member) =>
              late !== null && member.info.id === late.id ? { ...member, info: late } : member,
            ),
        })
      await simulate({ seed, rate: 20, defects: { seen } }, async (fleet) => {
        await fleet.pass(3000)
        const [a, b] = [fleet.nodes.get('a')!, fleet.nodes.get('b')!]
        const last = (await fleet.redis.cluster.node('b'))!
        b.link.worsen({ cut: true })
        fleet.redis.clockOffMs += byMs
        await fleet.pass(2500)
        fleet.kill(a)
        fleet.node('a', 'auto', 2)
        await fleet.until(() => fleet.actingMasters.length > 0, 10_000, 10)
        // The late heartbeat arrives at about the normal interval. The lease of `b` has not expired.
        await fleet.pass(1600)
        const work = last.work.map((report) => ({ ...report, elapsedMs: report.elapsedMs! + 1150 }))
        late = { ...last, beat: last.beat + 1, work }
        b.link.heal()
        await fleet.pass(1000)
        late = null
        await fleet.pass(5000)
        for (const node of fleet.alive) node.engine.catchUp()
        twice.push(fleet.traffic.twice.length)
      })
    }
    expect(twice).toEqual(SEEDS.map(() => 0))
  })

  test.each(JUMPS_MS)('keeps all nodes in step, even if no node reports how far the run is: %i ms', async (byMs) => {
    const missing: string[] = []
    for (const seed of SEEDS)
      await simulate({ seed, rate: 20 }, async (fleet, user) => {
        const b = await loseMasterAndTime(fleet, byMs)
        await fleet.pass(16_000)
        b.link.heal()
        await fleet.pass(10_000)
        missing.push(arrivalsMissing(fleet, user))
      })
    expect(missing).toEqual(SEEDS.map(() => ''))
  })

  test('keeps all nodes in step if a node first measures the new time over a bad connection', async () => {
    // No node can take over the whole load of another, so that `c` has to join.
    const defects: Defects = { options: () => ({ limits: { ...NO_LIMITS, maxRate: 12 } }) }
    const missing: Record<string, string> = {}
    for (const byMs of JUMPS_MS)
      for (const healedMs of [1300, 1500, 2600, 2700])
        await simulate({ seed: 1, rate: 20, defects }, async (fleet, user) => {
          const b = await loseMasterAndTime(fleet, byMs)
          await fleet.until(() => fleet.master?.id === 'c', 10_000, 50)
          await fleet.pass(500 + healedMs)
          b.link.heal()
          await fleet.pass(15_000)
          missing[`${byMs} ${healedMs}`] = arrivalsMissing(fleet, user)
        })
    expect(Object.entries(missing).filter(([, what]) => what !== '')).toEqual([])
  })
})

test.each(JUMPS_MS)('the master-changed event has the right time after the Redis clock jumps by %i ms', (byMs) =>
  simulate({ seed: 1, rate: 20 }, async (fleet, user) => {
    await fleet.pass(3000)
    const killedAtMs = (await fleet.redis.cluster.node('a'))!.work[0]!.elapsedMs!
    fleet.kill(fleet.nodes.get('a')!)
    await fleet.pass(100)
    fleet.redis.clockOffMs += byMs
    const withoutMasterMs = (await fleet.until(() => fleet.master?.id === 'b', 20_000, 50))!
    user.stop()
    await fleet.pass(20_000)
    const { events } = (await fleet.redis.tasks.summary('run-1'))!
    const { atMs, detail } = events.find(({ kind }) => kind === 'master-changed')!
    // The last report and the last save of `a` are up to a second old.
    expect(Math.abs(atMs - killedAtMs - withoutMasterMs)).toBeLessThan(1200)
    expect(Math.abs(Number(detail.afterMs) - withoutMasterMs)).toBeLessThan(1200)
  }),
)

test('a node that was lost before it received a lower rate is not assumed to have sent for longer than its lease', async () => {
  const missing: string[] = []
  for (const seed of SEEDS)
    await simulate(
      { seed, rate: 40 },
      async (fleet, user) => {
        const [a, b] = [fleet.nodes.get('a')!, fleet.nodes.get('b')!]
        b.link.worsen({ cut: true })
        user.changeRate(10)
        await fleet.pass(2000)
        fleet.kill(b)
        fleet.redis.setConnected(b.boot, true)
        fleet.kill(a)
        // During its lease of 10 s, `b` may have sent the arrivals of 40 s at the lower rate.
        await fleet.pass(41_000)
        missing.push(arrivalsMissing(fleet, user))
      },
      ['c'],
    )
  expect(missing).toEqual(SEEDS.map(() => ''))
})

test('a new master reassigns the load of all lost nodes, including those lost under the previous master', async () => {
  const missing: string[] = []
  for (const seed of SEEDS)
    await simulate(
      { seed, rate: 40 },
      async (fleet, user) => {
        user.changeRate(10)
        await fleet.pass(100)
        fleet.kill(fleet.nodes.get('b')!)
        await fleet.pass(4500)
        fleet.kill(fleet.nodes.get('a')!)
        await fleet.pass(20_000)
        missing.push(arrivalsMissing(fleet, user))
      },
      ['c'],
    )
  expect(missing).toEqual(SEEDS.map(() => ''))
})
