import { describe, expect, test } from 'vitest'
import { arrivalsMissing } from './final-checks.ts'
import type { Fleet } from './fleet.ts'
import { withFleet } from './simulate.ts'
import { SimulatedUser } from './simulated-user.ts'

const RATE = 20

/** Runs `script` while the nodes `a` and `b` execute a run, and `a` is master. */
async function during(script: (fleet: Fleet, user: SimulatedUser) => Promise<void>): Promise<void> {
  return withFleet(1, {}, async (fleet) => {
    fleet.node('a', 'auto', 2)
    await fleet.pass(1000)
    fleet.node('b')
    await fleet.pass(1000)
    const user = new SimulatedUser(fleet, RATE, 60_000, false)
    await user.begin()
    await fleet.pass(8000)
    await script(fleet, user)
  })
}

/** Numbers of the arrivals that were not sent, except the newest ones. */
function missingOf(fleet: Fleet, runId: string): number[] {
  for (const node of fleet.alive) node.engine.catchUp()
  const sent = fleet.traffic.of(runId)
  return Array.from({ length: Math.max(...sent.keys()) - RATE }, (_, n) => n + 1).filter((n) => !sent.has(n))
}

function restartRedis(fleet: Fleet, lastsMs: number): Promise<void> {
  fleet.redis.down = true
  for (const { link } of fleet.all) link.reset()
  fleet.time.after(lastsMs, () => (fleet.redis.down = false), null)
  return fleet.pass(lastsMs)
}

describe('load during an outage of Redis', () => {
  test('continues for 7 s even over a slow connection, whenever the last heartbeat was sent', async () => {
    const missing: Record<number, number[]> = {}
    for (let offsetMs = 0; offsetMs < 2000; offsetMs += 400)
      await during(async (fleet, user) => {
        for (const { link } of fleet.all) link.worsen({ delayMs: [300, 350] })
        await fleet.pass(3000 + offsetMs)
        await restartRedis(fleet, 7000)
        await fleet.pass(5000)
        missing[offsetMs] = missingOf(fleet, user.runs[0]!)
      })
    expect(Object.entries(missing).filter(([, numbers]) => numbers.length > 0)).toEqual([])
  })
})

test('a node that receives a lower rate late pauses until the others have caught up, and no arrival is missing', async () => {
  await during(async (fleet, user) => {
    const b = fleet.nodes.get('b')!
    b.link.worsen({ cut: true })
    user.changeRate(RATE / 4)
    await fleet.pass(9000)
    b.link.heal()
    await fleet.pass(8000)
    const sentBy = new Set(
      [...fleet.traffic.of(user.runs[0]!).values()].flatMap(({ at, nodeId }) =>
        at > fleet.time.now - 5000 ? [nodeId] : [],
      ),
    )
    expect([...sentBy]).toEqual(['a'])
    expect(arrivalsMissing(fleet, user)).toBe('')
    await fleet.pass(20_000)
    expect(arrivalsMissing(fleet, user)).toBe('')
    expect(fleet.traffic.twice).toEqual([])
  })
})

test.each([
  [RATE / 4, 1500, 'no-thresholds'],
  [RATE / 4, 9000, 'not-trustworthy'],
  [RATE * 2, 1500, 'no-thresholds'],
  [RATE * 2, 7000, 'not-trustworthy'],
])('no arrival is counted as lost if a node receives the rate %d only after %d ms', async (rate, lateMs, expected) => {
  await during(async (fleet, user) => {
    const b = fleet.nodes.get('b')!
    b.link.worsen({ cut: true })
    user.changeRate(rate)
    await fleet.pass(lateMs)
    b.link.heal()
    await fleet.pass(60_000)
    const { ledger, verdict } = (await fleet.redis.tasks.summary(user.runs[0]!))!
    const sent = fleet.traffic.of(user.runs[0]!).size
    expect(missingOf(fleet, user.runs[0]!)).toEqual([])
    expect(ledger).toMatchObject({ planned: sent, started: sent, lost: 0 })
    expect(verdict).toBe(expected)
  })
})

describe('a run that Redis has lost, but not its task', () => {
  test('is continued by a new master with the results of all nodes', async () => {
    await during(async (fleet, user) => {
      const task = (await user.task())!
      fleet.redis.loseAll()
      // The master restored the task. Before it could restore the run, it lost its connection.
      const master = fleet.master!
      master.link.worsen({ cut: true })
      await fleet.redis.tasks.putBack({ ...task, status: 'pending-run' })
      await fleet.pass(9000)
      expect(fleet.master?.id).toBe('b')
      master.link.heal()
      await fleet.pass(10_000)
      user.stop()
      await fleet.pass(10_000)
      const runId = user.runs[0]!
      const summary = (await fleet.redis.tasks.summary(runId))!
      const sent = fleet.traffic.of(runId).size + fleet.traffic.twice.length
      expect(summary.ledger).toMatchObject({ started: sent, completed: sent })
      expect(summary.nodes.map(({ id }) => id).sort()).toEqual(['a', 'b'])
      expect(summary.events.filter(({ kind }) => kind === 'gap')).toEqual([])
      expect(missingOf(fleet, runId)).toEqual([])
    })
  })
})
