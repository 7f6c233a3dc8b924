import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Redis } from 'ioredis'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { LogReader } from '../../../../src/main/app/request-log/log-reader.ts'
import { LogSender } from '../../../../src/main/app/request-log/log-sender.ts'
import { openRequestLog } from '../../../../src/main/app/request-log/node-log.ts'
import type { LogMailbox, LogOrder, SenderReport } from '../../../../src/main/backend/log-mailbox.ts'
import { connectRedis, type ConnectOptions } from '../../../../src/main/backend/redis/link/connection.ts'
import { Envelopes, Vault } from '../../../../src/main/backend/redis/envelopes/envelopes.ts'
import { RedisSpace } from '../../../../src/main/backend/redis/link/space.ts'
import { redisLogMailbox } from '../../../../src/main/backend/redis/cluster/log-mailbox.ts'
import { MAX_STORED_BYTES } from '../../../../src/main/backend/redis/cluster/log-scripts.ts'
import { documentedUser } from '../../../support/documented-user.ts'
import { temporaryFolder } from '../../../support/folder.ts'
import { startRedis, startRedisCluster, type RedisServer } from '../../../support/redis.ts'
import { waitForSlowRedis } from '../../../support/redis-time.ts'
import { TIMEOUT } from '../../../support/until.ts'

waitForSlowRedis()

const KEY = '{stampede:default}:log:run'
const ORDER: LogOrder = { files: [], phase: 'open', isDiskSlow: false }
const REPORT: SenderReport = {
  nodeId: 'n',
  name: 'n',
  revision: 1,
  state: 'sending',
  pieces: 0,
  files: [],
  isHeldUp: false,
}
const folder = temporaryFolder()
afterAll(() => folder.remove())

async function open(server: RedisServer, login?: ConnectOptions) {
  const link = await connectRedis(login ?? { address: server.url })
  const admin = new Redis(server.port).on('error', () => undefined)
  const notices: string[] = []
  onTestFinished(async () => {
    link.close()
    admin.disconnect()
    await server.stop()
  })
  const onNotice = (text: unknown): void => void notices.push(String(text))
  return {
    logs: redisLogMailbox(new RedisSpace(link, 'default'), new Vault(new Envelopes('secret', 'default'), onNotice)),
    admin,
    notices,
  }
}

async function gather(logs: LogMailbox, names: string[]) {
  const path = join(folder.path, 'log.jsonl')
  const log = await openRequestLog({ file: path }, {})
  const reader = new LogReader(logs.connect('run'), log.files)
  await reader.ordered
  const order = (await logs.order('run'))!
  const senders = names.map((name) => new LogSender(logs.connect('run'), order, { nodeId: name, name }))
  const finish = async (): Promise<string[]> => {
    await reader.waitForRest(names, () => undefined)
    await reader.close()
    await Promise.all([log.close(false), ...senders.map(({ ended }) => ended)])
    return readFileSync(path, 'utf8').split('\n').slice(0, -1)
  }
  return { senders, finish }
}

const pieces = (first: number, count: number, bytes = 100_000) =>
  Array.from({ length: count }, (_, i) => ({ seq: first + i, file: 0, bytes: randomBytes(bytes) }))

test('each line arrives once, although Redis restarts empty and returns to an older copy', async () => {
  const redis = await startRedis()
  const { logs, admin } = await open(redis)
  const { senders, finish } = await gather(logs, ['w1', 'w2'])
  const written: string[] = []
  const timer = setInterval(() => {
    for (const sender of senders) sender.write(`${written.push(String(written.length + 1))}\n`)
  }, 5)
  const moved = async (): Promise<void> => {
    const positions = async (): Promise<number> =>
      (await admin.hvals(KEY)).reduce((sum, value) => sum + Number(/^(\d+) \d+ \d+ \d+$/.exec(value)?.[1] ?? 0), 0)
    const before = await positions()
    await vi.waitFor(async () => expect(await positions()).toBeGreaterThan(before + 2), TIMEOUT)
  }
  await moved()
  await redis.crash()
  await redis.restart()
  await moved()
  const copy = await admin.dumpBuffer(KEY)
  await moved()
  await admin.restore(KEY, 60_000, copy, 'REPLACE')
  await moved()
  clearInterval(timer)
  expect((await finish()).sort()).toEqual(written.sort())
  expect(await admin.hkeys(KEY)).not.toContainEqual(expect.stringMatching(/^piece/))
  expect(await admin.pttl(KEY)).toBeGreaterThan(0)
})

test('lines that wait in Redis are sent again after a failover, which keeps only their count', async () => {
  const redis = await startRedis()
  const { logs, admin } = await open(redis)
  const path = join(folder.path, 'failover.jsonl')
  const log = await openRequestLog({ file: path }, {})
  await logs
    .connect('run')
    .take({ ...ORDER, files: [{ format: 'jsonl', failedOnly: false, isClosed: false }] }, new Map(), 0)
  const sender = new LogSender(logs.connect('run'), (await logs.order('run'))!, { nodeId: 'w1', name: 'w1' })
  const stored = async (): Promise<string[]> => (await admin.hkeys(KEY)).filter((field) => field.startsWith('piece'))
  for (const count of [1, 2]) {
    sender.write(`${count}\n`)
    await vi.waitFor(async () => expect(await stored()).toHaveLength(count), TIMEOUT)
  }
  // A replica has everything but the pieces.
  await admin.hdel(KEY, ...(await stored()))
  sender.write('3\n')
  await vi.waitFor(async () => expect(await stored()).toHaveLength(1), TIMEOUT)
  const reader = new LogReader(logs.connect('run'), log.files)
  await reader.waitForRest(['w1'], () => undefined)
  await reader.close()
  await Promise.all([log.close(false), sender.ended])
  expect(readFileSync(path, 'utf8')).toBe('1\n2\n3\n')
})

test('a worker that leaves hands in its lines first, also in a Redis Cluster', async () => {
  const redis = await startRedisCluster()
  const { logs } = await open(redis, { address: `redis+cluster://127.0.0.1:${redis.port}` })
  const { senders, finish } = await gather(logs, ['w1'])
  senders[0]!.write('last\n')
  await senders[0]!.leave()
  expect(await finish()).toEqual(['last'])
})

test('with the documented rights, Redis holds a bounded amount that expires, and nothing without a reader', async () => {
  const redis = await startRedis()
  const { logs, admin } = await open(redis, await documentedUser(redis))
  const connection = logs.connect('run')
  expect([await connection.send('a', REPORT, pieces(1, 1)), await admin.exists(KEY)]).toEqual([null, 0])
  await connection.take(ORDER, new Map(), 0)
  await connection.send('b', REPORT, [])
  for (const sender of ['a', 'b'])
    expect(await connection.send(sender, REPORT, pieces(1, 30))).toMatchObject({ stored: 21, freeBytes: 0 })
  expect(Number(await admin.hget(KEY, 'held'))).toBeLessThan(MAX_STORED_BYTES + 101_000)
  expect(await admin.pttl(KEY)).toBeGreaterThan(0)
  const taken = await connection.take(ORDER, new Map(), 150_000)
  expect(taken.pieces.map(([sender, { seq }]) => sender + seq).sort()).toEqual(['a1', 'b1'])
})

test('the log takes a small part of a small Redis, and only its counts pass through a full one', async () => {
  const redis = await startRedis({ maxmemory: '20mb' })
  const { logs, admin } = await open(redis)
  const connection = logs.connect('run')
  await connection.take(ORDER, new Map(), 0)
  expect(await connection.send('a', REPORT, pieces(1, 10))).toMatchObject({ stored: 5, isRedisFull: false })
  await connection.take(ORDER, new Map(), Number.MAX_SAFE_INTEGER)
  await admin.config('SET', 'maxmemory', '100kb')
  expect(await connection.send('a', { ...REPORT, revision: 7 }, [])).toMatchObject({ freeBytes: 0, isRedisFull: true })
  expect((await connection.take(ORDER, new Map([['a', 5]]), 0)).reports).toMatchObject([['a', { revision: 7 }]])
})

test('a damaged piece is refused, and asked for again', async () => {
  const { logs, admin, notices } = await open(await startRedis())
  const connection = logs.connect('run')
  await connection.take(ORDER, new Map(), 0)
  await connection.send('a', REPORT, pieces(1, 2, 10))
  await admin.hset(KEY, 'piece:a:1', Buffer.concat([(await admin.hgetBuffer(KEY, 'piece:a:1'))!, Buffer.from('x')]))
  expect((await connection.take(ORDER, new Map(), 1)).pieces).toEqual([])
  expect(notices).toHaveLength(1)
  await connection.take(ORDER, new Map([['a', 0]]), 1)
  expect(await connection.send('a', REPORT, [])).toMatchObject({ confirmed: 0, stored: 0 })
})
