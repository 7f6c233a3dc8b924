import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest'
import { connectRedis, type RedisLink } from '../../../../src/main/backend/redis/connection.ts'
import { openRedisTaskStore } from '../../../../src/main/backend/redis/task-store.ts'
import { openRunOf, pointOf, summaryOf } from '../../../contract/fixtures.ts'
import { startFaultProxy, type FaultProxy } from '../../../support/fault-proxy.ts'
import { startRedis, type RedisServer } from '../../../support/redis.ts'

let server: RedisServer
beforeAll(async () => void (server = await startRedis()))
afterAll(() => server.stop())

let wire: FaultProxy
let link: RedisLink
beforeEach(async () => {
  wire = await startFaultProxy(server.port)
  link = await connectRedis({ address: wire.url })
})
afterEach(async () => {
  link.close()
  await wire.stop()
})

test('a command does not fail because this process was busy for longer than its time limit', async () => {
  const direct = await connectRedis({ address: server.url })
  // As an immediate, so that timers are next in the event loop.
  await new Promise((resolve) => setImmediate(resolve))
  const reply = direct.commands.ping().finally(() => direct.close())
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2000)
  expect(await reply).toBe('PONG')
})

test('a command does not fail while its reply is arriving over a slow link', async () => {
  await link.commands.set('large', 'x'.repeat(1_000_000))
  wire.throttle(400_000, 'down')
  const [value, next] = await Promise.all([link.commands.get('large'), link.commands.ping()])
  expect([value?.length, next]).toEqual([1_000_000, 'PONG'])
})

test('a command fails if Redis is silent', async () => {
  await link.commands.ping()
  wire.hold()
  await expect(link.commands.ping()).rejects.toThrow('Command timed out')
})

test('a long run is read in pages, so that other commands do not wait behind it', async () => {
  const store = openRedisTaskStore(link, { namespace: 'pages', secret: 'secret' })
  const points = Array.from({ length: 600 }, (_, i) => ({ ...pointOf((i + 1) * 1000), moreSteps: 'x'.repeat(4000) }))
  await store.openRun(openRunOf('run', 'task'))
  await store.appendPoints('run', points, [])
  await store.closeRun('run', summaryOf('run', 'task'))
  const { stream } = link.commands as unknown as { stream: { bytesRead: number } }
  let [summary, mostBefore]: [unknown, number] = [undefined, 0]
  const reading = store.summary('run').then((read) => (summary = read))
  while (summary === undefined) {
    const before = stream.bytesRead
    await Promise.race([link.commands.ping(), reading])
    mostBefore = Math.max(mostBefore, stream.bytesRead - before)
  }
  expect(summary).toMatchObject({ points })
  expect(mostBefore).toBeLessThan(500_000)
})
