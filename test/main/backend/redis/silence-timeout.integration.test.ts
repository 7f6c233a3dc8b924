import { execFileSync } from 'node:child_process'
import type { Redis } from 'ioredis'
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { COMMANDS } from '../../../../src/main/backend/redis/link/clients.ts'
import { connectRedis, type RedisLink } from '../../../../src/main/backend/redis/link/connection.ts'
import { openRedisTaskStore } from '../../../../src/main/backend/redis/store/task-store.ts'
import { openRunOf, pointOf, specOf, summaryOf } from '../../../contract/fixtures.ts'
import { startFaultProxy, type FaultProxy } from '../../../support/fault-proxy.ts'
import { startRedis, type RedisServer } from '../../../support/redis.ts'
import { limitCommands, waitForSlowRedis } from '../../../support/redis-time.ts'

waitForSlowRedis()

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

const PING_AND_PAUSE = `const socket = net.connect(Number(process.argv[1]), '127.0.0.1')
  socket.write('PING\\r\\n')
  socket.once('data', () => setTimeout(() => socket.destroy(), 100))`

test('a command does not fail because this process was busy for longer than its time limit', async () => {
  const direct = await connectRedis({ address: server.url })
  limitCommands(direct, 50)
  // As an immediate, so that timers are next in the event loop.
  await new Promise((resolve) => setImmediate(resolve))
  const reply = direct.commands.ping().finally(() => direct.close())
  // Redis has answered the first command by the time it answers another client.
  execFileSync(process.execPath, ['-e', PING_AND_PAUSE, `${server.port}`])
  expect(await reply).toBe('PONG')
})

/** A link with the time limits of the product, on a fake clock. The test supplies what Redis answers. */
function withoutAnswers(): { answer(text: string): void; pass(ms: number): Promise<unknown> } {
  wire.hold()
  limitCommands(link, COMMANDS.commandTimeout)
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const answer = (text: string): void => void (link.commands as Redis).stream.emit('data', Buffer.from(text))
  // The time of the last reception is then one of the fake clock.
  void link.commands.ping()
  answer('+PONG\r\n')
  return { answer, pass: (ms) => (vi.advanceTimersByTime(ms), new Promise((resolve) => setImmediate(resolve))) }
}

test('a command does not fail while its reply is arriving over a slow link', async () => {
  const { answer, pass } = withoutAnswers()
  const replies = Promise.all([link.commands.get('large'), link.commands.ping()])
  for (const part of ['$3\r\n', 'a', 'b', 'c\r\n', '+PONG\r\n']) {
    await pass(1499)
    answer(part)
  }
  expect(await replies).toEqual(['abc', 'PONG'])
})

test('a command fails if Redis is silent for 1.5 s', async () => {
  const { pass } = withoutAnswers()
  const failed = vi.fn()
  link.commands.ping().catch(failed)
  await pass(1499)
  expect(failed).not.toHaveBeenCalled()
  await pass(1)
  expect(failed).toHaveBeenCalledWith(new Error('Command timed out'))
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

test('a task is started once, and others can be read, if Redis pauses for longer than a heartbeat waits', async () => {
  const store = openRedisTaskStore(link, { namespace: 'pause', secret: 'secret' })
  const { id } = await store.create(specOf())
  wire.hold()
  const started = store.change(id, { type: 'start', runId: 'run' })
  limitCommands(link, 1)
  await expect(store.pending()).rejects.toThrow('did not respond in time')
  limitCommands(link)
  const listed = store.tasks()
  wire.heal()
  expect(await started).toMatchObject({ status: 'pending-run', runId: 'run' })
  expect(await listed).toMatchObject([{ id }])
})
