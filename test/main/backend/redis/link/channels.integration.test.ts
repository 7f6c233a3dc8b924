import type { Redis } from 'ioredis'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import type { ClusterState } from '../../../../../src/main/backend/cluster-state.ts'
import { openRedisClusterState } from '../../../../../src/main/backend/redis/cluster/cluster-state.ts'
import { connectRedis, type RedisLink } from '../../../../../src/main/backend/redis/link/connection.ts'
import type { NodeInfo } from '../../../../../src/shared/cluster/cluster.ts'
import { nodeOf } from '../../../../contract/fixtures.ts'
import { startRedis, type RedisServer } from '../../../../support/redis.ts'
import { waitForSlowRedis } from '../../../../support/redis-time.ts'
import { until } from '../../../../support/until.ts'

waitForSlowRedis()

let server: RedisServer
beforeAll(async () => {
  server = await startRedis()
})
afterAll(() => server.stop())

let spaces = 0
/** Opens cluster states with separate connections, like separate processes. */
async function processes(count: number) {
  const namespace = `presence-${++spaces}`
  return Promise.all(
    Array.from({ length: count }, async () => {
      const link = await connectRedis({ address: server.url })
      return { link, cluster: await openRedisClusterState(link, { namespace, secret: 's' }) }
    }),
  )
}

/** Sends heartbeats until the node is known to be connected. */
async function beatUntil(
  cluster: ClusterState,
  connected: () => Promise<boolean | null | undefined>,
  changes: Partial<NodeInfo> = {},
): Promise<void> {
  await until('the state of the connection', async () => {
    await cluster.heartbeat(nodeOf('w', changes), { epoch: 0, revision: 0 })
    return (await connected()) === true
  })
}

/** Closes a link, and waits until Redis has noticed it. */
async function closeAndWait(link: RedisLink, observer: RedisLink): Promise<void> {
  const address = `addr=127.0.0.1:${(link.subscriber as Redis).stream.localPort} `
  link.close()
  await until(
    'the state of the connection',
    async () => !String(await observer.commands.client('LIST')).includes(address),
  )
}

test('a closed connection is detected without another heartbeat', async () => {
  const [master, worker] = await processes(2)
  const connected = async () => (await master!.cluster.members())[0]?.connected
  await beatUntil(worker!.cluster, connected)
  worker!.link.close()
  await until('the state of the connection', async () => (await connected()) === false)
  expect((await master!.cluster.members()).map(({ info }) => info.id)).toEqual(['w'])
  master!.link.close()
})

test('after a failover, a node that is not back yet counts as disconnected only when it has stopped sending', async () => {
  const [master, worker] = await processes(2)
  onTestFinished(() => master.link.close())
  const connected = async () => (await master.cluster.members())[0]?.connected
  const reconnect = () => new Promise((resolve) => master.link.commands.once('ready', resolve).disconnect(true))
  await beatUntil(worker.cluster, connected)
  worker.link.close()
  await until('the state of the connection', async () => (await connected()) === false)
  await reconnect()
  expect(await connected()).toBeNull()
  const later = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 10_000)
  expect(await connected().finally(() => later.mockRestore())).toBe(false)
})

test('a node that dies after it was back from a failover is detected at once', async () => {
  const [master, worker] = await processes(2)
  onTestFinished(() => master.link.close())
  const connected = async () => (await master.cluster.members())[0]?.connected
  await new Promise((resolve) => master.link.commands.once('ready', resolve).disconnect(true))
  await beatUntil(worker.cluster, connected)
  worker.link.close()
  await until('the state of the connection', async () => (await connected()) !== true)
  expect(await connected()).toBe(false)
})

test('a new master also detects that a node is disconnected', async () => {
  const [worker, later] = await processes(2)
  await beatUntil(worker!.cluster, async () => (await worker!.cluster.members())[0]?.connected)
  worker!.link.close()
  await until('the state of the connection', async () => (await later!.cluster.members())[0]?.connected === false)
  later!.link.close()
})

test('after Redis lost its data, the connection is unknown until the node sends heartbeats again', async () => {
  const [master, worker] = await processes(2)
  const connected = async () => (await master!.cluster.members())[0]?.connected
  await beatUntil(worker!.cluster, connected)
  await master!.link.commands.flushall()
  await worker!.cluster.heartbeat(nodeOf('w'), { epoch: 0, revision: 0 })
  expect(await connected()).toBeNull()
  await beatUntil(worker!.cluster, connected)
  worker!.link.close()
  master!.link.close()
})

test('a node that is removed as lost leaves no record, and announces its connection again if it returns', async () => {
  const [master, worker] = await processes(2)
  const connected = async () => (await master.cluster.members())[0]?.connected
  await beatUntil(worker.cluster, connected)
  const records = () => master.link.commands.keys(`*presence-${spaces}*listen`)
  expect(await records()).toHaveLength(1)
  const { lease } = await master.cluster.acquire('m', 0, 'token')
  const { id: nodeId, boot, beat } = nodeOf('w')
  await master.cluster.commit(lease, {
    expectRevision: 0,
    revision: 1,
    manifests: [],
    removed: [{ nodeId, boot, beat }],
  })
  expect(await records()).toEqual([])
  await beatUntil(worker.cluster, connected)
  worker.link.close()
  master.link.close()
})

test('the connection is unknown for a node that has not subscribed yet', async () => {
  const [master, worker] = await processes(2)
  await worker!.cluster.heartbeat(nodeOf('w'), { epoch: 0, revision: 0 })
  await closeAndWait(worker!.link, master!.link)
  expect((await master!.cluster.members()).map(({ connected }) => connected)).toEqual([null])
  master!.link.close()
})

test('each boot of a node has its own connection', async () => {
  const [master, first, second] = await processes(3)
  const connected = async () => (await master!.cluster.members())[0]?.connected
  await beatUntil(first!.cluster, connected, { boot: 'first' })
  await beatUntil(second!.cluster, connected, { boot: 'second' })
  await closeAndWait(first!.link, master!.link)
  expect(await master!.cluster.members()).toMatchObject([{ info: { boot: 'second' }, connected: true }])
  second!.link.close()
  master!.link.close()
})

test('a node is connected again after its connection broke, and removed when it leaves', async () => {
  const [master, worker] = await processes(2)
  const connected = async () => (await master!.cluster.members())[0]?.connected
  await beatUntil(worker!.cluster, connected)
  await master!.link.commands.call('CLIENT', 'KILL', 'TYPE', 'pubsub')
  await until('the state of the connection', async () => (await connected()) === true)
  await worker!.cluster.leave('w', 'w-boot')
  expect(await master!.cluster.members()).toEqual([])
  worker!.link.close()
  master!.link.close()
})
