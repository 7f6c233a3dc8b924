import { describe, expect, test as plain, vi } from 'vitest'
import { RedisWorld, type RedisNode } from './redis-world.ts'
import { until } from './world.ts'

/** Each test has its own Redis, master and other node, so that several can wait at the same time. */
const test = plain.extend<{ world: RedisWorld; master: RedisNode; other: RedisNode }>({
  world: async ({}, use) => {
    const world = await RedisWorld.start()
    await use(world)
    await world.close()
  },
  master: [
    async ({ world }, use) => {
      const master = await world.node('m', { priority: 9 })
      await until(() => world.cluster.master())
      await use(master)
    },
    { auto: true },
  ],
  other: [
    async ({ world, master: _first }, use) => {
      const other = await world.node('o')
      await world.known('m', 'o')
      await use(other)
    },
    { auto: true },
  ],
})

const pass = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))
const masterIs = (world: RedisWorld, nodeId: string) =>
  until(async () => (await world.cluster.master().catch(() => null))?.nodeId === nodeId)

async function running(world: RedisWorld): Promise<{ taskId: string; runId: string }> {
  const ids = await world.start({ load: { rate: 100, duration: '10m' } })
  await until(async () => (await world.store.task(ids.taskId))?.status === 'running')
  return ids
}

describe.concurrent('a master that shuts down', () => {
  test('names its successor, hands over its load, sends all its samples and leaves the cluster', async ({
    world,
    master,
    other,
  }) => {
    const { runId } = await running(world)
    const epoch = (await world.cluster.master())!.epoch
    for (const { engine } of [master, other]) engine.last.measure(50)
    const left = master.node.close()
    await masterIs(world, 'o')
    const [record] = await world.cluster.sentinels.elections()
    expect(record).toMatchObject({
      kind: 'handover',
      by: 'm',
      epoch,
      deputies: ['o'],
      reason: 'The master is shutting down.',
    })
    await until(() => other.engine.last.shares.at(-1)?.reduce((sum, { from, to }) => sum + to - from, 0) === 1)
    master.engine.last.measure(10)
    await until(() => master.engine.last.stops.length > 0 || master.engine.last.shares.length > 0)
    await left
    expect((await world.cluster.nodes()).map(({ id }) => id)).toEqual(['o'])
    await until(async () => (await world.live.points(runId, 0))?.events.some(({ kind }) => kind === 'node-drained'))
    expect((await world.live.points(runId, 0))!.events.map(({ kind }) => kind)).not.toContain('node-lost')
    expect(other.engine.last.killed).toBe(false)
  })

  test('leaves at once when the shutdown is urgent', async ({ world, master }) => {
    await running(world)
    await master.node.close(AbortSignal.abort())
    expect((await world.cluster.master())?.nodeId).not.toBe('m')
    await masterIs(world, 'o')
  })
})

describe.concurrent('a master that crashes', () => {
  test('is replaced when its lease ends, and the remaining node takes over its load', async ({
    world,
    master,
    other,
  }) => {
    const { runId } = await running(world)
    master.disconnect()
    await masterIs(world, 'o')
    await until(() => other.engine.last.shares.at(-1)?.reduce((sum, { from, to }) => sum + to - from, 0) === 1)
    const events = (
      await until(async () => {
        const live = await world.live.points(runId, 0)
        return live !== null && live.events.some(({ kind }) => kind === 'shares-moved') ? live : null
      })
    ).events
    expect(events.map(({ kind }) => kind).filter((kind) => kind === 'master-changed' || kind === 'node-lost')).toEqual([
      'master-changed',
      'node-lost',
    ])
    expect([other.engine.runs.length, other.engine.last.killed]).toEqual([1, false])
  })
})

describe.concurrent('a run continues unchanged', () => {
  async function expectSame(world: RedisWorld, nodes: RedisNode[], epoch: number): Promise<void> {
    for (const { node } of nodes) await until(() => !node.info.parked && node.info.beat > 0)
    const beats = nodes.map(({ node }) => node.info.beat)
    await until(() => nodes.every(({ node }, index) => node.info.beat >= beats[index]! + 2))
    expect(await world.cluster.master()).toMatchObject({ nodeId: 'm', epoch })
    for (const { engine } of nodes)
      expect([engine.runs.length, engine.last.killed, engine.last.shares, engine.last.stops]).toEqual([
        1,
        false,
        [],
        [],
      ])
  }

  test('when Redis closes all connections', async ({ world, master, other }) => {
    await running(world)
    const { epoch } = (await world.cluster.master())!
    await world.client.call('CLIENT', 'KILL', 'TYPE', 'pubsub')
    await world.client.call('CLIENT', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes')
    await expectSame(world, [master, other], epoch)
  })

  test('when Redis does not respond for three seconds', async ({ world, master, other }) => {
    await running(world)
    const { epoch } = (await world.cluster.master())!
    // Directly after a renewal, the lease has the most time left for delays of a busy machine.
    const renew = vi.spyOn(master.cluster, 'renew')
    await until(() => renew.mock.settledResults.some(({ type }) => type === 'fulfilled'))
    await world.client.call('CLIENT', 'PAUSE', '3000', 'ALL')
    await pass(3500)
    await expectSame(world, [master, other], epoch)
  })
})

test.concurrent('when Redis does not respond for twelve seconds, the nodes pause after ten and then continue by themselves', async ({
  world,
  master,
  other,
}) => {
  const { taskId } = await running(world)
  await world.client.call('CLIENT', 'PAUSE', '12000', 'ALL')
  await until(() => [master, other].every(({ node }) => node.info.parked))
  expect([master, other].map(({ engine }) => engine.last.leaseUntilMs)).toEqual([0, 0])
  await until(() => [master, other].every(({ node }) => !node.info.parked))
  await until(() => world.cluster.master().catch(() => null))
  for (const { engine } of [master, other])
    expect([engine.runs.length, engine.last.killed, engine.last.stops]).toEqual([1, false, []])
  expect((await world.store.task(taskId))?.status).toBe('running')
})
