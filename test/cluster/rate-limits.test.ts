import { expect, test } from 'vitest'
import { even } from '../../src/main/node/shares/strategies.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import type { Defects, Fleet } from './fleet.ts'
import { limitedUsers, type Pass } from './limited-users.ts'
import { withFleet } from './simulate.ts'

/** Scenarios as `[users, duration, think time]`, by name. */
type Users = Record<string, [number, string, string?]>

/** Returns who has passed the limit within 40 s. `a` is the master. @param faults begin about 10 s after the start. */
function passesOf(api: object, users: Users, nodes: string, faults?: (fleet: Fleet) => unknown) {
  const scenarios = Object.entries(users).map(([name, [count, duration, thinkTime = '0s']]) => [
    name,
    {
      load: { users: count, duration },
      steps: [{ name, request: { url: 'http://shop.test/' }, rateLimit: 'api', thinkTime }],
    },
  ])
  const spec = requireTaskSpec({ rateLimits: { api }, scenarios: Object.fromEntries(scenarios) })
  const passes: Pass[] = []
  const setting: Defects = {
    master: (deps) => ({ ...deps, strategy: even }),
    engine: (node, fleet) => limitedUsers(node, fleet, passes),
  }
  return withFleet(1, setting, async (fleet) => {
    fleet.node('a', 'auto', 9)
    await fleet.pass(1000)
    for (const id of nodes.slice(1)) fleet.node(id)
    if (faults === undefined) for (const { link } of fleet.alive) link.worsen({ spikes: 0 })
    await fleet.pass(2000)
    const { tasks, cluster } = fleet.redis
    await tasks.change((await tasks.create(spec)).id, { type: 'start', runId: 'run' })
    await cluster.request({ id: 'look', op: 'look' })
    await fleet.pass(11_500)
    await faults?.(fleet)
    await fleet.pass(32_000)
    return passes.toSorted((one, other) => one.ms - other.ms)
  })
}

/** The most that any period has passed beyond the rate. One machine has 1: a user at each end of the period. */
function excessOf(passes: readonly Pass[], rate: number): number {
  let [level, most, lastMs] = [0, 0, 0]
  for (const { ms } of passes) {
    level = Math.max(0, level - (rate * (ms - lastMs)) / 1000) + 1
    ;[most, lastMs] = [Math.max(most, level), ms]
  }
  return most
}

const ROBOT: Users = { robot: [1, '40s'], guests: [9, '40s', '8s'] }

test.each<[string, number, string, Users]>([
  ['one user needs nearly all turns', 12, 'steady', ROBOT],
  ['the same in a short run', 12, 'steady', { robot: [1, '8s'], guests: [9, '8s', '8s'] }],
  ['the same at a high rate', 200, 'steady', { robot: [1, '20s'], guests: [90, '20s', '0s-4s'] }],
  ['the same at a low rate', 0.2, 'steady', { robot: [1, '40s'], guests: [3, '40s', '40s'] }],
  ['the same with saved turns', 12, 'catch-up', ROBOT],
  ['the same with lenient waits', 12, 'lenient', ROBOT],
  ['a scenario ends', 20, 'steady', { short: [30, '10s'], long: [1, '40s'] }],
  ['all users wait', 50, 'steady', { all: [30, '30s'] }],
  ['a few users with pauses come near the limit', 10, 'steady', { few: [4, '40s', '0s-800ms'] }],
  ['the limit is far above the demand', 1000, 'steady', { robot: [1, '20s', '10ms'], guests: [9, '20s', '0s-4s'] }],
])('three machines pass what one does: %s', async (_, rate, mode, users) => {
  const [alone, together] = [await passesOf({ rate, mode }, users, 'a'), await passesOf({ rate, mode }, users, 'abc')]
  expect(together.length).toBeGreaterThanOrEqual(0.96 * alone.length)
  if (mode === 'steady') expect(excessOf(together, rate)).toBeLessThanOrEqual(2 + 0.01 * rate)
  else expect(together.length).toBeLessThanOrEqual(rate * 40 + 10)
})

test('scenarios get the turns that match their waiting users', async () => {
  const passes = await passesOf({ rate: 40 }, { robot: [1, '40s'], crowd: [3, '40s'] }, 'abc')
  expect(passes.filter(({ step }) => step === 'robot').length / passes.length).toBeCloseTo(0.25, 1)
})

const cutOff = (id: string, ms: number) => async (fleet: Fleet) => {
  fleet.nodes.get(id)!.link.worsen({ refused: true })
  await fleet.pass(ms)
  fleet.nodes.get(id)!.link.worsen({ refused: false })
}

const FAULTS: Record<string, (id: string) => (fleet: Fleet) => unknown> = {
  'is killed': (id) => (fleet) => fleet.kill(fleet.nodes.get(id)!),
  'is stopped': (id) => (fleet) => fleet.terminate(fleet.nodes.get(id)!),
  'hangs for 16 s': (id) => (fleet) => fleet.stop(fleet.nodes.get(id)!, 16_000),
  'cannot reach Redis for 5 s': (id) => cutOff(id, 5000),
  'cannot reach Redis for 16 s': (id) => cutOff(id, 16_000),
}

test.each(Object.keys(FAULTS).flatMap((fault) => ['a', 'b'].map((id) => [id, fault] as const)))(
  'the limit holds, and is reached again, if the node %s %s',
  async (id, fault) => {
    const users: Users = { robot: [1, '40s'], early: [6, '13s'], guests: [9, '40s', '0s-4s'] }
    const passes = await passesOf({ rate: 30 }, users, 'abc', FAULTS[fault]!(id))
    expect(excessOf(passes, 30)).toBeLessThanOrEqual(3)
    // Here, one message in a hundred is very slow.
    expect(passes.filter(({ ms }) => ms >= 32_000).length).toBeGreaterThan(0.8 * 30 * 8)
  },
)

test('users pass while Redis is away for a few seconds', async () => {
  const outage = async (fleet: Fleet) => {
    for (const { link } of fleet.alive) link.worsen({ refused: true })
    await fleet.pass(6000)
    for (const { link } of fleet.alive) link.worsen({ refused: false })
  }
  expect((await passesOf({ rate: 20 }, { all: [6, '30s'] }, 'abc', outage)).length).toBeGreaterThan(0.9 * 600)
})
