import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { connectRedis, type RedisLink } from '../../../../../src/main/backend/redis/link/connection.ts'
import { Envelopes, Vault } from '../../../../../src/main/backend/redis/envelopes/envelopes.ts'
import { redisFileExchange } from '../../../../../src/main/backend/redis/files/file-exchange.ts'
import { RedisSpace } from '../../../../../src/main/backend/redis/link/space.ts'
import { documentedUser } from '../../../../support/documented-user.ts'
import { startFaultProxy } from '../../../../support/fault-proxy.ts'
import { startRedis, type RedisServer } from '../../../../support/redis.ts'
import { until } from '../../../../support/until.ts'
import { sinkOf, sourceOf } from '../file-ends.ts'
import { waitForSlowRedis } from '../../../../support/redis-time.ts'

waitForSlowRedis()

let server: RedisServer
let admin: RedisLink
let login: Awaited<ReturnType<typeof documentedUser>>
beforeAll(async () => {
  server = await startRedis({ appendonly: 'yes', rdbcompression: 'no' })
  login = await documentedUser(server, '*')
  admin = await connectRedis({ address: server.url })
  await admin.commands.call('ACL', 'SETUSER', 'deaf', 'on', '>PASSWORD', '~*', '+@all', '-@pubsub')
})
afterAll(async () => {
  admin.close()
  await server.stop()
})

const NEVER = new AbortController().signal

async function machine({ address = login.address, secret = 'secret', patienceMs = 60_000, canListen = true } = {}) {
  const link = await connectRedis({ ...login, address, ...(canListen ? {} : { username: 'deaf' }) })
  onTestFinished(() => link.close())
  const vault = new Vault(new Envelopes(secret, 'files'), () => undefined)
  return redisFileExchange(new RedisSpace(link, 'files'), vault, patienceMs)
}

async function offering(runId: string, sources: ReturnType<typeof sourceOf>[], isStarter = true, canListen = true) {
  const offer = (await machine({ canListen })).offer(runId, isStarter)
  onTestFinished(() => offer.close())
  offer.add(sources)
  return offer
}

const keysOf = (runId: string) => admin.commands.keys(`*:files:${runId}:*`)

/** All files of Redis, as one. */
async function writtenByRedis(): Promise<Buffer> {
  const [, folder] = (await admin.commands.config('GET', 'dir')) as string[]
  const files = readdirSync(folder!, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
  return Buffer.concat(files.map(({ parentPath, name }) => readFileSync(join(parentPath, name))))
}

const rowsOf = (mark: string) => sourceOf(Buffer.alloc(20e6, `${mark},secret\n`))

test('no row reaches the files of Redis, although it takes a snapshot and rewrites its log meanwhile', async () => {
  const source = rowsOf('published')
  const sinks = [sinkOf(source), sinkOf(source)]
  const isRewritten = async () => /aof_rewrite_in_progress:0/.test(await admin.commands.info('persistence'))
  const saves = [
    () => admin.commands.save(),
    () => admin.commands.bgrewriteaof().then(() => until('the rewrite', isRewritten)),
  ]
  sinks[0]!.afterAppend = async () => sinks[0]!.received > 5e6 && saves.shift()?.()
  await offering('disk', [source])
  await Promise.all(sinks.map(async (sink) => (await machine()).receive('disk', [sink], NEVER)))
  expect([sinks.map(({ isRight }) => isRight), saves]).toEqual([[true, true], []])
  const written = await writtenByRedis()
  expect([written.includes('files:disk:sender'), written.includes('published,secret')]).toEqual([true, false])
})

test.for(['sender', 'receiver'])(
  'if a %s has no pub/sub, pieces are stored, but not appended to the log of Redis',
  async (who) => {
    const source = rowsOf(who)
    const sinks = [sinkOf(source), sinkOf(source)]
    await offering(who, [source], true, who !== 'sender')
    const nodes = [await machine(), await machine({ canListen: who !== 'receiver' })]
    await Promise.all(nodes.map((node, i) => node.receive(who, [sinks[i]!], NEVER)))
    expect(sinks.map(({ isRight }) => isRight)).toEqual([true, true])
    const written = await writtenByRedis()
    expect([written.includes(`files:${who}:pieces`), written.includes(`${who},secret`)]).toEqual([true, false])
  },
)

test('a transfer continues after Redis has dropped its subscriber', async () => {
  const source = sourceOf(randomBytes(20e6))
  const sink = sinkOf(source)
  const faults = [() => admin.commands.client('KILL', 'TYPE', 'pubsub'), () => admin.commands.flushall()]
  sink.afterAppend = async () => sink.received > 15e6 - faults.length * 5e6 && faults.shift()?.()
  await offering('dropped', [source])
  await (await machine()).receive('dropped', [sink], NEVER)
  expect([sink.isRight, faults.length]).toEqual([true, 0])
})

test.for([true, false])(
  'files of every size reach three nodes, and Redis holds only a part at a time (pub/sub: %s)',
  async (canListen) => {
    const sizes = [50e6, 16_000, 16_001, 0, ...Array.from({ length: 100 }, (_, i) => i + 20)]
    const sources = sizes.map((size) => sourceOf(randomBytes(size)))
    const nodes = await Promise.all([machine(), machine(), machine({ canListen })])
    const sinks = nodes.map(() => sources.map((source) => sinkOf(source)))
    let mostPieces = 0
    sinks[0]![0]!.afterAppend = async () =>
      (mostPieces = Math.max(mostPieces, await admin.commands.hlen('{stampede:files}:files:all:pieces')))
    const received = Promise.all(nodes.map((node, i) => node.receive('all', sinks[i]!, NEVER)))
    await until('all ask', async () => (await admin.commands.hlen('{stampede:files}:files:all:wants')) === 3)
    await offering('all', sources)
    await received
    expect(sinks.flat().filter(({ isRight }) => !isRight)).toEqual([])
    expect(mostPieces === 0).toBe(canListen)
    expect(mostPieces).toBeLessThanOrEqual(1000)
    await until('Redis is clean', async () => (await keysOf('all')).length === 0)
  },
)

test('a transfer continues in the middle of a piece, after a broken connection, and after Redis has lost its data', async () => {
  const content = randomBytes(50e6)
  const [source, wire] = [sourceOf(content), await startFaultProxy(server.port)]
  onTestFinished(() => wire.stop())
  const sink = sinkOf(source, content.subarray(0, 10_000_123))
  const isFull = async () => (await admin.commands.hlen('{stampede:files}:files:broken:pieces')) === 1000
  const faults = [() => wire.reset(), () => until('a full window', isFull).then(() => admin.commands.flushall())]
  sink.afterAppend = async () => sink.received > 25e6 - faults.length * 5e6 && faults.shift()?.()
  await offering('broken', [source])
  const address = login.address.replace(`${server.port}`, `${wire.port}`)
  await (await machine({ address, canListen: false })).receive('broken', [sink], NEVER)
  expect([sink.isRight, faults.length]).toEqual([true, 0])
})

test('a node that hangs does not hold up the others', async () => {
  const source = sourceOf(randomBytes(40e6))
  const [hanging, other] = [sinkOf(source), sinkOf(source)]
  const [stop, asleep] = [new AbortController(), Promise.withResolvers<void>()]
  hanging.afterAppend = () => asleep.promise
  await offering('hang', [source])
  const late = (await machine()).receive('hang', [hanging], stop.signal).catch(() => 'stopped')
  await until('the first piece', async () => hanging.received > 0)
  await (await machine()).receive('hang', [other], NEVER)
  stop.abort()
  asleep.resolve()
  expect([other.isRight, await late]).toEqual([true, 'stopped'])
})

test('a worker that has a file takes over from the starter, which sends those before and after it', async () => {
  const shared = randomBytes(30e6)
  const [ofStarter, ofWorker] = [sourceOf(shared), sourceOf(shared)]
  const others = (isWanted: (hash: string) => boolean) => {
    for (;;) {
      const source = sourceOf(randomBytes(100))
      if (isWanted(source.hash)) return source
    }
  }
  const [before, after] = [others((hash) => hash < ofWorker.hash), others((hash) => hash > ofWorker.hash)]
  const read = ofStarter.read.bind(ofStarter)
  ofStarter.read = (...args) => until('the worker', async () => ofWorker.sent > 0).then(() => read(...args))
  await Promise.all([offering('peers', [before, ofStarter, after]), offering('peers', [ofWorker], false)])
  const sinks = [after, ofStarter, before].map((source) => sinkOf(source))
  await (await machine()).receive('peers', sinks, NEVER)
  expect(sinks.map(({ isRight }) => isRight)).toEqual([true, true, true])
  expect(ofWorker.sent).toBeGreaterThan(0)
})

test('nothing is sent to a program without the secret, which then fails like a node whose file nobody has', async () => {
  const source = sourceOf(randomBytes(1000))
  await offering('secret', [source])
  const stranger = await machine({ secret: 'another', patienceMs: 1200 })
  await expect(stranger.receive('secret', [sinkOf(source)], NEVER)).rejects.toThrow(
    'No machine of the cluster sends it',
  )
  expect(source.sent).toBe(0)
})

test('a nearly full Redis still carries a file, and a full one is named', async () => {
  const source = sourceOf(randomBytes(30e6))
  await offering('full', [source])
  onTestFinished(async () => void (await admin.commands.config('SET', 'maxmemory', 0)))
  const used = Number(/used_memory:(\d+)/.exec(await admin.commands.info('memory'))![1])
  await admin.commands.config('SET', 'maxmemory', used + 6e6)
  const sink = sinkOf(source)
  await (await machine({ canListen: false })).receive('full', [sink], NEVER)
  expect(sink.isRight).toBe(true)
  await until('Redis is clean', async () => (await keysOf('full')).length === 0)
  await admin.commands.config('SET', 'maxmemory', 1)
  const node = await machine({ patienceMs: 1200, canListen: false })
  await expect(node.receive('full', [sinkOf(source)], NEVER)).rejects.toThrow(/full|memory/)
})
