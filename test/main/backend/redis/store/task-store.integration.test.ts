import { english } from '../../../../../src/shared/messages/message.ts'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { changeSecret } from '../../../../../src/main/backend/redis/change-secret.ts'
import { openRedisTaskStore } from '../../../../../src/main/backend/redis/store/task-store.ts'
import { connectRedis, type RedisLink } from '../../../../../src/main/backend/redis/link/connection.ts'
import type { TaskStore } from '../../../../../src/main/backend/task-store.ts'
import { openRunOf, pointOf, specOf, summaryOf } from '../../../../contract/fixtures.ts'
import { describeLargeTexts } from '../../../../contract/large-texts.contract.ts'
import { describeTaskStore } from '../../../../contract/task-store.contract.ts'
import { documentedUser } from '../../../../support/documented-user.ts'
import { startFaultProxy } from '../../../../support/fault-proxy.ts'
import { startRedis, type RedisServer } from '../../../../support/redis.ts'
import { waitForSlowRedis } from '../../../../support/redis-time.ts'

waitForSlowRedis()

let server: RedisServer
/** Uses the permissions that docs/reference/redis.md recommends: all tests must pass with them. */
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

let spaces = 0

describeTaskStore('RedisTaskStore', async () => {
  let now = 1_700_000_000_000
  const store = openRedisTaskStore(link, { namespace: `contract-${++spaces}`, secret: 'secret', now: () => now })
  return { store, pass: (ms) => void (now += ms), close: () => store.close() }
})

describeLargeTexts('RedisTaskStore', async () => {
  let now = 1_700_000_000_000
  const namespace = `texts-${++spaces}`
  const store = openRedisTaskStore(link, { namespace, secret: 'secret', now: () => now })
  const keys = (pattern: string): Promise<string[]> => admin.commands.keys(`{stampede:${namespace}}:store:${pattern}`)
  return {
    store,
    count: async () => (await keys('text:*')).length,
    written: async () =>
      (
        await Promise.all(
          [...(await keys('tasks')), ...(await keys('run:*'))].map(
            async (key) => Object.values(await admin.commands.hgetall(key)).join('').length,
          ),
        )
      ).reduce((sum, length) => sum + length, 0),
    pass: (ms) => void (now += ms),
    close: () => store.close(),
  }
})

test('a start has the time of Redis, whatever the clock of its machine shows', async () => {
  const store = openRedisTaskStore(link, { namespace: `clock-${++spaces}`, secret: 'secret', now: () => 1000 })
  const { id } = await store.create(specOf())
  const before = Date.now()
  await store.change(id, { type: 'start', runId: 'run', starter: { nodeId: 'a' } })
  const { storedAt } = (await store.task(id)).starter
  expect([storedAt >= before, storedAt <= Date.now()]).toEqual([true, true])
  await store.close()
})

describe('tasks and runs in RedisTaskStore', () => {
  let namespace: string
  let now: number
  const opened = (secret = 'secret'): TaskStore => openRedisTaskStore(link, { namespace, secret, now: () => now })
  const key = (name: string): string => `{stampede:${namespace}}:store:${name}`
  beforeEach(() => {
    namespace = `store-${++spaces}`
    now = 1_700_000_000_000
  })

  test('are shared by all nodes, including pending tasks', async () => {
    const [here, there] = [opened(), opened()]
    const { id } = await here.create(specOf())
    await here.change(id, { type: 'start', runId: 'run' })
    await here.close()
    expect(await there.pending()).toMatchObject([{ id, status: 'pending-run' }])
  })

  test('cannot be replaced by a release that reads them as text, also after a change of the secret', async () => {
    const { id } = await opened().create(specOf())
    const isUnchangedByReading = async () =>
      Buffer.from(await admin.commands.hget(key('tasks'), id)).equals(await admin.commands.hgetBuffer(key('tasks'), id))
    expect(await isUnchangedByReading()).toBe(false)
    await changeSecret(admin, { namespace, from: 'secret', to: 'next' })
    expect(await isUnchangedByReading()).toBe(false)
    await opened('next').change(id, { type: 'start', runId: 'run' })
    expect(await opened('next').tasks({ runId: 'run' })).toMatchObject([{ id }])
  })

  test('are not closed when a master dies, so that its successor can continue them', async () => {
    const [former, next] = [opened(), opened()]
    const { id } = await former.create(specOf())
    await former.change(id, { type: 'start', runId: 'run' })
    await former.openRun(openRunOf('run', id))
    expect(await next.closeOrphans()).toEqual([])
    expect(await next.task(id)).toMatchObject({ status: 'pending-run' })
    expect(await next.run('run')).toMatchObject({ endedAt: null })
  })

  test('lose no change when many nodes change the same task at once', async () => {
    const { id } = await opened().create(specOf())
    await Promise.all(Array.from({ length: 12 }, (_, index) => opened().update(id, specOf({ name: `name ${index}` }))))
    expect((await opened().task(id))?.revision).toBe(13)
  })

  test('accept only one of two starts at the same time', async () => {
    const { id } = await opened().create(specOf())
    const outcomes = await Promise.allSettled(['a', 'b'].map((runId) => opened().change(id, { type: 'start', runId })))
    expect(outcomes.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected'])
    expect((await opened().task(id))?.revision).toBe(2)
  })

  test('keep the points of a long run in order', async () => {
    const store = opened()
    await store.openRun(openRunOf('run', 'task'))
    for (let from = 0; from < 4500; from += 500)
      await store.appendPoints(
        'run',
        Array.from({ length: 500 }, (_, index) => pointOf((from + index + 1) * 1000)),
        [],
      )
    const points = await store.points('run')
    expect(points).toHaveLength(4500)
    expect(points.every(({ atMs }, index) => atMs === (index + 1) * 1000)).toBe(true)
  })

  test('are ignored if signed with another secret or moved, with one notice', async () => {
    const store = opened()
    const { id } = await store.create(specOf())
    const other = await store.create(specOf({ name: 'other' }))
    expect(await opened('wrong').task(id)).toBeNull()
    await admin.commands.hset(key('tasks'), id, (await admin.commands.hget(key('tasks'), other.id)) ?? '')
    expect(await store.task(id)).toBeNull()
    expect(await store.tasks()).toMatchObject([{ id: other.id }])
    expect(store.notices().map(english)).toEqual([expect.stringContaining('signature is wrong')])
  })

  test('are ignored if they are invalid, and reported if a key has the wrong type', async () => {
    const store = opened()
    const { id } = await store.create(specOf())
    await store.openRun(openRunOf('run', id))
    for (const garbage of ['', 'not an envelope', '1.', '{"id":1}', '\0\uffff']) {
      await admin.commands.hset(key('tasks'), id, garbage)
      await admin.commands.hset(key('run:run'), 'run', garbage)
      expect(await store.tasks()).toEqual([])
      expect(await store.runs({})).toEqual([])
    }
    for (const name of [
      'tasks',
      'pending',
      'deleted',
      'runs',
      'runs:task',
      'run:run',
      'points:run',
      'events:run',
      'settings',
    ])
      await admin.commands.set(key(name), 'a text')
    const unavailable = expect.objectContaining({
      code: 'store-unavailable',
      message: expect.stringContaining('has unexpected data in the keys'),
    })
    const attempts = await Promise.allSettled([
      store.tasks(),
      store.task(id),
      store.create(specOf()),
      store.update(id, specOf()),
      store.delete(id),
      store.restore(id),
      store.change(id, { type: 'stop' }),
      store.pending(),
      store.runs({}),
      store.runs({ taskId: 'task' }),
      store.run('run'),
      store.openRun(openRunOf('run', 'task')),
      store.appendPoints('run', [pointOf(1000)], []),
      store.points('run'),
      store.events('run'),
      store.summary('run'),
      store.deleteRun('run'),
      store.setting('a'),
      store.setSetting('a', 'b'),
    ])
    for (const attempt of attempts) expect(attempt).toEqual({ status: 'rejected', reason: unavailable })
  })
})

test('deletes the oldest runs when Redis is nearly full, but no pinned ones', async () => {
  const small = await startRedis({ maxmemory: '12mb', 'maxmemory-policy': 'noeviction' })
  const own = await connectRedis({ address: small.url })
  const store = openRedisTaskStore(own, { namespace: 'small', secret: 'secret' })
  const events = Array.from({ length: 20 }, (_, atMs) => ({ atMs, kind: 'note', text: 'x'.repeat(50_000) }))
  const ids = Array.from({ length: 16 }, (_, index) => `run-${String(index).padStart(2, '0')}`)
  for (const [index, id] of ids.entries()) {
    const run = openRunOf(id, 'task', { startedAt: 1000 + index })
    await store.openRun(run)
    await store.appendPoints(id, [], events as never)
    await store.closeRun(id, summaryOf(run))
    if (index === 0) await store.annotateRun(id, { pinned: true })
  }
  const stored = (await store.runs({})).map(({ id }) => id)
  expect(stored[0]).toBe('run-15')
  expect(stored.at(-1)).toBe('run-00')
  expect(stored.length).toBeLessThan(12)
  expect(stored).not.toContain('run-01')
  own.close()
  await small.stop()
})

const withBody = (body: string) => specOf({ request: { ...specOf().request, body } })

test('frees the memory of deleted tasks when Redis is nearly full', async () => {
  const small = await startRedis({ maxmemory: '12mb', 'maxmemory-policy': 'noeviction' })
  const own = await connectRedis({ address: small.url })
  const store = openRedisTaskStore(own, { namespace: 'small', secret: 'secret' })
  for (let i = 0; i < 60; i++) await store.delete((await store.create(withBody(`${i}`.padEnd(300_000)))).id)
  expect(await own.commands.hlen('{stampede:small}:store:deleted')).toBeLessThan(40)
  own.close()
  await small.stop()
})

test('writes and reads a large body over a slow network', async () => {
  const far = await startRedis()
  const proxy = await startFaultProxy(far.port)
  const slow = await connectRedis({ address: `redis://127.0.0.1:${proxy.port}` })
  const open = () => openRedisTaskStore(slow, { namespace: 'slow', secret: 'secret' })
  proxy.throttle(500_000)
  const { id } = await open().create(withBody('x'.repeat(1_000_000)))
  expect((await open().task(id))!.spec.request.body).toHaveLength(1_000_000)
  slow.close()
  await Promise.all([proxy.stop(), far.stop()])
})

describe('discard', () => {
  test('removes a task with its large parts, and masks the secrets of its runs', async () => {
    const namespace = `discard-${++spaces}`
    const store = openRedisTaskStore(link, { namespace, secret: 'secret' })
    const body = (password: string): string => JSON.stringify({ password, padding: 'x'.repeat(70_000) })
    const request = { ...specOf().request, headers: { authorization: 'hidden' }, body: body('hidden') }
    const { id, spec } = await store.create(specOf({ request }))
    await store.openRun(openRunOf('run', id, { spec }))
    await store.closeRun('run', summaryOf('run', id))
    await store.delete(id)
    await store.discard(id)
    await expect(store.restore(id)).rejects.toMatchObject({ code: 'not-found' })
    expect((await store.run('run'))?.spec.request).toMatchObject({
      headers: { authorization: '•••' },
      body: body('•••'),
    })
    expect(await store.summary('run')).not.toBeNull()
    expect(await admin.commands.keys(`{stampede:${namespace}}:store:text:*`)).toHaveLength(1)
  })

  test('refuses a task that runs', async () => {
    const store = openRedisTaskStore(link, { namespace: `discard-${++spaces}`, secret: 'secret' })
    const { id } = await store.create(specOf())
    await store.change(id, { type: 'start', runId: 'run' })
    await expect(store.discard(id)).rejects.toMatchObject({ code: 'conflict' })
  })
})
