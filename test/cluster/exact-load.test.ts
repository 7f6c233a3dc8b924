import { describe, expect, test } from 'vitest'
import type { ClusterState } from '../../src/main/backend/cluster-state.ts'
import { even } from '../../src/main/node/shares/strategies.ts'
import { decorated } from '../../src/shared/decorated.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import { plannedTotal, withRate } from '../../src/shared/task/load/load.ts'
import type { LinkConditions } from '../main/node/faulty-link.ts'
import { arrivedBetween, longestSilence, mostWithin } from '../support/arrivals.ts'
import { expectBalanced, namesIn } from '../support/run-expectations.ts'
import type { Defects, Fleet, Member } from './fleet.ts'
import { withFleet } from './simulate.ts'
import { SimulatedUser } from './simulated-user.ts'

// What the faults of `processes/` cost in time and in load. Real processes cannot show that on a machine that stalls.

const RATE = 60
/** That of one of the three nodes. */
const SHARE = RATE / 3
const DEFECTS: Defects = { notifications: 1, master: (deps) => ({ ...deps, strategy: even, rebalance: 'on-join' }) }

interface Outcome<T> {
  /** What the script has returned. */
  noted: T
  summary: Summary
  /** Times of the arrivals that this node has sent, or all nodes, ascending. */
  sent(nodeId?: string): number[]
  /** When the script began. */
  faultAt: number
  epochs: number
}

/**
 * Runs `script` from about the fourth second of a run on the master `a` and the workers `b` and `c`. Checks that the
 * counts add up and that nothing was sent twice.
 */
function during<T>(
  seconds: number,
  script: (fleet: Fleet, user: SimulatedUser, b: Member) => Promise<T>,
  scenarios = 0,
  defects: Defects = {},
): Promise<Outcome<T>> {
  return withFleet(1, { ...DEFECTS, ...defects }, async (fleet) => {
    fleet.node('a')
    const b = fleet.node('b', 'worker')
    fleet.node('c', 'worker')
    await fleet.pass(3000)
    const user = new SimulatedUser(fleet, RATE, seconds * 1000, false, scenarios)
    await user.begin()
    await fleet.pass(5500)
    const faultAt = fleet.time.now
    const noted = await script(fleet, user, b)
    await fleet.until(async () => (await fleet.redis.tasks.summary('run-1')) !== null, 120_000)
    for (const node of fleet.alive) node.engine.catchUp()
    const summary = (await fleet.redis.tasks.summary('run-1'))!
    expectBalanced(summary)
    expect(fleet.traffic.twice).toEqual([])
    const all = user.executed('run-1').flatMap((runId) => [...fleet.traffic.of(runId).values()])
    const sent = (id?: string): number[] =>
      all.flatMap(({ nodeId, at }) => (id === undefined || nodeId === id ? at : [])).sort((x, y) => x - y)
    return { noted, summary, sent, faultAt, epochs: fleet.invariants.acquired.length }
  })
}

async function worsen(fleet: Fleet, members: Member[], conditions: Partial<LinkConditions>, ms: number): Promise<void> {
  for (const { link } of members) link.worsen(conditions)
  await fleet.pass(ms)
  for (const { link } of members) link.heal()
}

async function restartRedis(fleet: Fleet, ms: number, comeBack = (): void => undefined): Promise<void> {
  fleet.redis.down = true
  for (const { link } of fleet.all) link.reset()
  await fleet.pass(ms)
  fleet.redis.down = false
  comeBack()
}

function expectNothingLost({ summary: { ledger, points, events }, sent }: Outcome<unknown>): void {
  const { planned } = ledger
  expect(ledger).toMatchObject({ started: planned, completed: planned, lost: 0, dropped: 0 })
  expect(sent()).toHaveLength(planned)
  expect(points.reduce((sum, { started }) => sum + started, 0)).toBe(planned)
  expect(namesIn(events, 'node-lost')).toEqual([])
  expect(longestSilence(sent())).toBeLessThan(1000)
}

function expectNoBurst({ sent }: Outcome<unknown>): void {
  expect(mostWithin(sent(), 2000)).toBeLessThanOrEqual(2 * RATE + 3)
}

test.each<[string, (fleet: Fleet, b: Member) => Promise<unknown>]>([
  ['nothing happens', async () => undefined],
  ['Redis drops all connections', (fleet) => restartRedis(fleet, 0)],
  ['Redis pauses for 3 s', (fleet) => worsen(fleet, fleet.all, { cut: true }, 3000)],
  ['Redis loses its data', async (fleet) => fleet.redis.loseAll()],
  ['Redis restarts with its data', (fleet) => restartRedis(fleet, 2000)],
  ['Redis restarts without its data', (fleet) => restartRedis(fleet, 3000, () => fleet.redis.loseAll())],
  [
    'a replica that lags takes over from Redis',
    async (fleet) => {
      const goBack = fleet.redis.savePoint()
      await fleet.pass(300)
      await restartRedis(fleet, 4000, goBack)
    },
  ],
  ['the connection of a worker is reset', async (_, b) => b.link.reset()],
  ['the connection of a worker is slow', (fleet, b) => worsen(fleet, [b], { delayMs: [400, 400] }, 4000)],
  ['a worker gets no replies for 2 s', (fleet, b) => worsen(fleet, [b], { unanswered: 1 }, 2000)],
])('every arrival is sent and counted in its second when %s', async (_, fault) => {
  const outcome = await during(25, (fleet, _user, b) => fault(fleet, b))
  expect(outcome.summary.ledger.planned).toBe(25 * RATE)
  expectNothingLost(outcome)
  expectNoBurst(outcome)
})

test.each([
  ['the samples', false],
  ['the samples and the lock of the master', true],
])('when Redis evicts %s, only the results that the master has not read are lost', async (_, withLock) => {
  let evictedAt = -Infinity
  const evicted = new Map<string, number>()
  const state = (cluster: ClusterState): ClusterState => {
    const poll: ClusterState['poll'] = async (...input) => {
      const reply = await cluster.poll(...input)
      if (!reply.ok) return reply
      const results = reply.value.results.filter(({ acceptedAt, nodeId, seq, sample }) => {
        if (acceptedAt > evictedAt) return true
        evicted.set(`${nodeId} ${seq}`, sample.tally.started)
        return false
      })
      return { ok: true, value: { ...reply.value, results } }
    }
    return decorated(cluster, { poll })
  }
  const evict = async (fleet: Fleet): Promise<void> => {
    const { cluster } = fleet.redis
    const lease = (await cluster.master())!
    // So that a sample of each worker is waiting.
    await worsen(fleet, [fleet.master!], { cut: true }, 1000)
    evictedAt = fleet.redis.now
    if (withLock) await cluster.release(lease)
  }
  const outcome = await during(25, evict, 0, { state })
  const { ledger, status } = outcome.summary
  const lost = [...evicted.values()].reduce((sum, started) => sum + started, 0)
  expect(evicted.size).toBe(2)
  expect(lost).toBeLessThanOrEqual(2 * SHARE + 2)
  expect({ status, ...ledger }).toMatchObject({
    status: 'finished',
    planned: 25 * RATE,
    started: 25 * RATE - lost,
    lost,
  })
  expect(outcome.sent()).toHaveLength(25 * RATE)
  expect(outcome.epochs).toBe(withLock ? 2 : 1)
  expectNoBurst(outcome)
})

test('nothing is lost while nodes join, drain and leave and the rate changes twice', async () => {
  const outcome = await during(30, async (fleet, user) => {
    user.changeRate(2 * RATE)
    fleet.node('d', 'worker')
    await fleet.pass(7000)
    void fleet.redis.cluster.request({ id: 'drain', op: 'drain', nodeId: 'b' })
    await fleet.pass(4000)
    user.changeRate(RATE / 2)
    const leaver = fleet.nodes.get('c')!
    fleet.terminate(leaver)
    expect(await fleet.until(() => leaver.dead, 10_500)).not.toBeNull()
  })
  expectNothingLost(outcome)
  const { points, events, nodes, ledger } = outcome.summary
  for (const { planned, target } of points.slice(0, 30)) expect(Math.abs(planned - target!)).toBeLessThanOrEqual(1)
  expect(points.reduce((sum, { planned }) => sum + planned, 0)).toBe(ledger.planned)
  expect(namesIn(events, 'node-joined')).toEqual(['d'])
  expect(nodes.find(({ id }) => id === 'd')?.started).toBeGreaterThan(0)
  const drainedAtMs = events.find(({ kind, detail }) => kind === 'node-drained' && detail['node'] === 'b')!.atMs
  const after = points.filter(({ atMs }) => atMs >= drainedAtMs + 1000).flatMap((point) => point.nodes)
  expect(after).not.toEqual([])
  expect(after.filter(({ id, started }) => id === 'b' && started > 0)).toEqual([])
})

test('when Redis pauses for 12 s, all nodes stop after 10 s, and continue under a new epoch', async () => {
  const outcome = await during(30, (fleet) => worsen(fleet, fleet.all, { cut: true }, 12_000))
  const { sent, faultAt, epochs, summary } = outcome
  expect(arrivedBetween(sent(), faultAt, faultAt + 8500)).toBeGreaterThanOrEqual(8.5 * RATE - 1)
  expect(arrivedBetween(sent(), faultAt + 10_250, faultAt + 12_000)).toBe(0)
  expect(arrivedBetween(sent(), faultAt + 20_000, faultAt + 22_000)).toBeGreaterThanOrEqual(2 * RATE - 1)
  expect(epochs).toBe(2)
  expect(summary.ledger).toMatchObject({ planned: 30 * RATE, started: sent().length })
  expectNoBurst(outcome)
})

describe('a worker', () => {
  test.each([0, 2])(
    'that is killed costs its share for 5 s and the results of 2 s, with %i scenarios',
    async (parts) => {
      const outcome = await during(
        30,
        async (fleet, user, b) => {
          fleet.kill(b)
          await fleet.pass(10_000)
          user.changeRate(RATE / 2)
        },
        parts,
      )
      const { summary, sent } = outcome
      expect(namesIn(summary.events, 'node-lost')).toEqual(['b'])
      expect(summary.ledger.lost).toBeGreaterThan(0)
      expect(summary.ledger.planned - sent().length).toBeLessThanOrEqual(5 * SHARE)
      expect(sent().length - summary.ledger.started).toBeGreaterThanOrEqual(0)
      expect(sent().length - summary.ledger.started).toBeLessThanOrEqual(2 * SHARE)
      const rate = RATE / Math.max(1, parts)
      for (const { ledger, events } of summary.scenarios ?? [summary]) {
        const { atMs } = events.find(({ kind }) => kind === 'rate-changed')!
        const profile = withRate({ startRate: rate, pieces: [{ durationMs: 30_000, target: rate }] }, atMs, rate / 2)
        expect(ledger).toMatchObject({ planned: plannedTotal(profile), dropped: 0 })
      }
      expectNoBurst(outcome)
    },
  )

  test.each([8000, 20_000])('that is frozen for %i ms causes no burst when it continues', async (ms) => {
    const outcome = await during(35, async (fleet, _, b) => fleet.stop(b, ms))
    expect(outcome.summary.ledger.planned).toBe(35 * RATE)
    expectNoBurst(outcome)
  })

  test.each<[string, Partial<LinkConditions>]>([
    ['is cut off from Redis', { cut: true }],
    ['gets its messages 30 s late', { delayMs: [30_000, 30_000] }],
  ])('that %s stops after 10 s, and others send its share after 12 s', async (_, conditions) => {
    const outcome = await during(100, async (fleet, user, b) => {
      const away = fleet.time.now
      b.link.worsen(conditions)
      await fleet.pass(20_000)
      const { lastHeartbeatAt } = fleet.nodes.get('b')!
      user.changeRate(RATE / 2)
      await fleet.pass(14_000)
      b.link.heal()
      return { away, lastHeartbeatAt }
    })
    const { sent, summary } = outcome
    const { away, lastHeartbeatAt: last } = outcome.noted
    expect(arrivedBetween(sent(), away, away + 8500)).toBeGreaterThanOrEqual(8.5 * RATE - 1)
    expect(arrivedBetween(sent('b'), last + 10_250, away + 34_000)).toBe(0)
    expect(arrivedBetween(sent(), last + 10_250, last + 11_950)).toBeLessThanOrEqual(1.7 * 2 * SHARE + 2)
    expect(arrivedBetween(sent(), away + 15_000, away + 20_000)).toBeGreaterThanOrEqual(5 * RATE - 1)
    expect(namesIn(summary.events, 'node-lost')).toEqual(['b'])
    expect(summary.ledger.started).toBe(sent().length)
    expectNoBurst(outcome)
  })

  test('that is cut off from Redis ends a short run on time', async () => {
    const { sent } = await during(8, async (_, _user, b) => b.link.worsen({ cut: true }))
    expect(sent()).toHaveLength(8 * RATE)
    expect(sent().at(-1)! - sent()[0]!).toBeLessThanOrEqual(8100)
  })
})
