import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { connectToCluster, readClusterStatus } from '../../../../src/main/app/cluster/cluster-client.ts'
import { connectRedis, serverFacts } from '../../../../src/main/backend/redis/link/connection.ts'
import { openRedisClusterState, RedisClusterState } from '../../../../src/main/backend/redis/cluster/cluster-state.ts'
import { nodeOf, specOf } from '../../../contract/fixtures.ts'
import { documentedUser } from '../../../support/documented-user.ts'
import { startRedis, type RedisServer } from '../../../support/redis.ts'
import { prepared } from '../../../support/prepared.ts'
import { waitForSlowRedis } from '../../../support/redis-time.ts'

waitForSlowRedis()

const cluster = { namespace: 'default', secret: 'secret' }
let redis: RedisServer
beforeAll(async () => {
  redis = await startRedis()
})
afterAll(() => redis.stop())

test('readClusterStatus writes nothing, lists only living nodes and compares the clocks', async () => {
  expect(await readClusterStatus({ address: redis.url, ...cluster })).toMatchObject({
    nodes: [],
    aheadMs: expect.closeTo(0, -2),
  })
  const link = await connectRedis({ address: redis.url })
  expect(await link.commands.dbsize()).toBe(0)
  const state = await openRedisClusterState(link, cluster)
  await state.heartbeat(nodeOf('gone'), { epoch: 0, revision: 0 })
  let beat = 0
  const read = state.nodes.bind(state)
  // A heartbeat of one node precedes each read of the list.
  const spy = vi.spyOn(RedisClusterState.prototype, 'nodes').mockImplementation(async () => {
    await state.heartbeat({ ...nodeOf('here'), beat: ++beat }, { epoch: 0, revision: 0 })
    return read()
  })
  const { nodes } = await readClusterStatus({ address: redis.url, ...cluster }).finally(() => spy.mockRestore())
  expect(nodes.map(({ id }) => id)).toEqual(['here'])
  await state.close()
  link.close()
})

test('server facts that Redis does not reveal are null', async () => {
  const user = await documentedUser(redis, 'default', { without: ['+info', '+time'] })
  const link = await connectRedis(user)
  expect(await serverFacts(link.commands)).toMatchObject({ version: null, policy: null })
  link.close()
  expect((await readClusterStatus({ ...user, ...cluster })).aheadMs).toBeNull()
  const factsFrom = (info: string) => serverFacts({ info: async () => info })
  expect(await factsFrom('redis_version:\r\nmaxmemory_policy:\r\n')).toEqual({
    name: 'Redis',
    version: null,
    isInWsl: false,
    isReplica: false,
    policy: null,
    usedBytes: 0,
    maxBytes: 0,
  })
  expect(await factsFrom('redis_version:7.2.4\r\nvalkey_version:8.0.1\r\nrole:slave\r\n')).toEqual({
    name: 'Valkey',
    version: '8.0.1',
    isInWsl: false,
    isReplica: true,
    policy: null,
    usedBytes: 0,
    maxBytes: 0,
  })
})

test('a command that does not wait for the run refuses a task with a setup or teardown', async () => {
  const client = await connectToCluster({ address: redis.url, ...cluster }, () => {})
  const { request, ...spec } = specOf()
  const steps = [
    { name: 'prepare', once: 'setup' as const, request },
    { name: 'list', request },
  ]
  const { id } = await client.tasks.create({ ...spec, request, steps })
  await expect(client.api.start(id, await prepared({ ...spec, request, steps }))).rejects.toMatchObject({
    code: 'conflict',
    message: 'The task has steps for setup or teardown, which this command cannot execute.',
  })
  await client.close()
})
