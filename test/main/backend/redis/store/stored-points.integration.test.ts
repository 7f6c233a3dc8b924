import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { connectRedis, type RedisLink } from '../../../../../src/main/backend/redis/link/connection.ts'
import { fromColumn, toColumn } from '../../../../../src/main/backend/redis/store/point-columns.ts'
import { openRedisTaskStore } from '../../../../../src/main/backend/redis/store/task-store.ts'
import { openRunOf, summaryOf } from '../../../../contract/fixtures.ts'
import { documentedUser } from '../../../../support/documented-user.ts'
import { measuredPoints, repeated } from '../../../../support/measured-points.ts'
import { startRedis, type RedisServer } from '../../../../support/redis.ts'
import { waitForSlowRedis } from '../../../../support/redis-time.ts'

waitForSlowRedis()

let server: RedisServer
let link: RedisLink
let admin: RedisLink
beforeAll(async () => {
  server = await startRedis()
  link = await connectRedis(await documentedUser(server, '*'))
  admin = await connectRedis({ address: server.url })
})
afterAll(async () => {
  link.close()
  admin.close()
  await server.stop()
})

const OLD = measuredPoints(700, 2)
/** More than two hours later. */
const NEW = repeated(OLD, 7800, 60)
const ALL = [...OLD, ...NEW]

async function withOldPoints(namespace: string) {
  const options = { namespace, secret: 'secret' }
  const store = openRedisTaskStore(link, options)
  await store.openRun(openRunOf('run', 'task'))
  await store.appendPoints('run', OLD, [])
  const plain = (): Promise<number> => admin.commands.xlen(`{stampede:${namespace}}:store:points:run`)
  return { store, options, plain, key: `{stampede:${namespace}}:store:run:run` }
}

test('old points take a fraction of their size, are read unchanged, and are deleted with their run', async () => {
  const { store, plain, key } = await withOldPoints('small')
  await store.appendPoints('run', NEW, [])
  expect(await plain()).toBe(160)
  expect(await admin.commands.hstrlen(key, 'block:0')).toBeLessThan(JSON.stringify(OLD.slice(0, 300)).length / 8)
  for (const afterMs of [0, 299_000, 300_000, 450_500, 600_000, 7_860_000])
    for (const limit of [1, 320])
      expect(await store.points('run', { afterMs, limit })).toEqual(
        ALL.filter(({ atMs }) => atMs > afterMs).slice(0, limit),
      )
  await store.closeRun('run', summaryOf('run', 'task'))
  expect((await store.summary('run'))?.points).toEqual(ALL)
  await store.deleteRun('run')
  expect(await admin.commands.keys('{stampede:small}:*')).toEqual([])
})

test('each point is kept once if two masters write them', async () => {
  const { store } = await withOldPoints('twice')
  await Promise.all([store.appendPoints('run', NEW, []), store.appendPoints('run', NEW, [])])
  await store.appendPoints('run', OLD, [])
  expect(await store.points('run')).toEqual(ALL)
})

test('a damaged block is left out and reported', async () => {
  const { store, key } = await withOldPoints('damaged')
  await store.appendPoints('run', NEW, [])
  await admin.commands.hset(key, 'block:0', (await admin.commands.hgetBuffer(key, 'block:0'))!.subarray(0, -1))
  expect(await store.points('run')).toEqual(ALL.slice(300))
  expect(store.notices()).toHaveLength(1)
})

test('columns keep any fields that points may get', async () => {
  const numbers = fc.array(fc.nat(4), { maxLength: 4 })
  const part = fc.record(
    { heat: numbers, time: fc.option(fc.nat()), other: fc.oneof(fc.string(), numbers) },
    { requiredKeys: [] },
  )
  await fc.assert(
    fc.property(fc.array(fc.record({ part, parts: fc.array(part) }, { requiredKeys: [] })), (rows) => {
      expect(JSON.stringify(fromColumn(toColumn(rows)))).toBe(JSON.stringify(rows))
    }),
  )
})
