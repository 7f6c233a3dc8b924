import { english } from '../../../../../src/shared/messages/message.ts'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import type { AggregateCommit, ClusterState } from '../../../../../src/main/backend/cluster-state.ts'
import {
  openRedisClusterState,
  type RedisClusterOptions,
  type RedisClusterState,
} from '../../../../../src/main/backend/redis/cluster/cluster-state.ts'
import {
  connectRedis,
  type ConnectOptions,
  type RedisLink,
} from '../../../../../src/main/backend/redis/link/connection.ts'
import type { Lease } from '../../../../../src/shared/cluster/cluster.ts'
import { manifestOf, nodeOf, openRunOf, pointOf, sampleOf, viewOf } from '../../../../contract/fixtures.ts'
import { startRedis, type RedisServer } from '../../../../support/redis.ts'
import { limitCommands, LONG_LEASE_MS, setScriptClock, waitForSlowRedis } from '../../../../support/redis-time.ts'

waitForSlowRedis()

const NOTHING_APPLIED = { epoch: 0, revision: 0 }

let server: RedisServer
/** A separate connection that the tests use to read and change the data in Redis. */
let admin: RedisLink
beforeAll(async () => {
  server = await startRedis()
  admin = await connectRedis({ address: server.url })
})
afterAll(async () => {
  admin.close()
  await server.stop()
})

let spaces = 0
let namespace: string
let opened: { close(): unknown }[]
beforeEach(() => {
  namespace = `faults-${++spaces}`
  opened = []
})
afterEach(async () => {
  for (const part of opened.reverse()) await part.close()
})

const key = (name: string): string => `{stampede:${namespace}}:${name}`

async function link(options: Partial<ConnectOptions> = {}): Promise<RedisLink> {
  const made = await connectRedis({ address: server.url, ...options })
  opened.push(made)
  return made
}

/** Opens the cluster state of one node, by default with its own connections. */
async function join(options: Partial<RedisClusterOptions> = {}, over?: RedisLink): Promise<RedisClusterState> {
  const state = await openRedisClusterState(over ?? (await link()), {
    namespace,
    secret: 'secret',
    leaseTtlMs: LONG_LEASE_MS,
    ...options,
  })
  opened.push(state)
  return state
}

async function lead(cluster: ClusterState, nodeId: string, claimed = 0): Promise<Lease> {
  const answer = await cluster.acquire(nodeId, claimed, `${nodeId}-token`)
  if (!answer.acquired) throw new Error(`${answer.holder?.nodeId ?? 'nobody'} is master`)
  return answer.lease
}

const commitFor = (lease: Lease, nodeId: string, revision: number) => ({
  expectRevision: revision - 1,
  revision,
  manifests: [manifestOf(nodeId, lease, revision)],
  removed: [],
})
const batchOf = (seqs: number[]) => ({
  runId: 'run',
  nodeId: 'a',
  boot: 'a-boot',
  ringFrom: 1,
  entries: seqs.map((seq) => ({ seq, sample: sampleOf('run', seq - 1) })),
})
const aggregateOf = (
  expectRevision: number,
  cursor: string,
  changes: Partial<AggregateCommit> = {},
): AggregateCommit => ({
  runId: 'run',
  expectRevision,
  revision: expectRevision + 1,
  cursor,
  state: '',
  points: [],
  events: [],
  view: viewOf(openRunOf('run', 'task')),
  summary: null,
  ...changes,
})

describe('several nodes on one Redis', () => {
  test('have one master at a time, with rising epochs', async () => {
    const nodes = await Promise.all(['a', 'b', 'c'].map(() => join()))
    const epochs: number[] = []
    for (let round = 0; round < 20; round += 1) {
      const answers = await Promise.all(nodes.map((node, index) => node.acquire(`n${index}`, 0, `t${round}-${index}`)))
      const won = answers.flatMap((answer, index) =>
        answer.acquired ? [{ node: nodes[index], lease: answer.lease }] : [],
      )
      expect(won).toHaveLength(1)
      epochs.push(won[0]?.lease.epoch ?? 0)
      await won[0]?.node?.release(won[0].lease)
    }
    expect(epochs).toEqual([...new Set(epochs)].sort((one, other) => one - other))
  })

  test('elect one successor when several sentinels become candidates at once', async () => {
    const now = Date.now()
    const links = await Promise.all([link(), link(), link()])
    for (const one of links) setScriptClock(one, () => now)
    const nodes = await Promise.all(links.map((one) => join({}, one)))
    const lease = await lead(nodes[0] as ClusterState, 'a')
    const terms = await Promise.all(nodes.map(({ sentinels }, index) => sentinels.stand(`s${index}`, 0, lease.epoch)))
    const winner = terms.findIndex((term) => term !== null)
    const term = terms[winner]?.term ?? 0
    expect(terms.filter((won) => won !== null)).toHaveLength(1)
    await Promise.all(nodes.map(({ sentinels }, index) => sentinels.vote(`s${index}`, term)))
    const outcomes = await Promise.all(
      nodes.map(({ sentinels }, index) =>
        sentinels.elect({
          sentinelId: `s${index}`,
          term,
          epoch: lease.epoch,
          deputies: [`n${index}`],
          configured: 3,
          considered: [],
        }),
      ),
    )
    expect(outcomes.filter((outcome) => outcome === 'done')).toHaveLength(1)
    expect(await nodes[0]?.sentinels.elections()).toMatchObject([{ by: `s${winner}`, deputies: [`n${winner}`] }])
  })

  test('refuse every write of a former master', async () => {
    const [a, b] = [await join(), await join()]
    const old = await lead(a, 'a')
    await admin.commands.del(key('master'))
    const held = await lead(b, 'b')
    await b.commit(held, commitFor(held, 'b', 1))
    const before = await contents()
    const fenced = { ok: false, fenced: { epoch: held.epoch, nodeId: 'b' } }
    expect(await a.commit(old, commitFor(old, 'a', 2))).toEqual(fenced)
    expect(await a.commitAggregate(old, aggregateOf(0, ''))).toEqual(fenced)
    expect(await a.renew(old)).toEqual(fenced)
    await a.release(old)
    expect(await contents()).toEqual(before)
  })

  test('are notified of new commands', async () => {
    const [a, b] = [await join(), await join()]
    let notifications = 0
    const notified = async (count: number): Promise<void> => {
      while (notifications < count) await new Promise((resolve) => setTimeout(resolve, 2))
    }
    a.watch('intents', () => (notifications += 1))
    await notified(1) // the subscription is active
    await b.request({ id: 'i', op: 'look' })
    await notified(2)
  })

  test('work with a notice when Redis forbids publish and subscribe', async () => {
    await admin.commands.call('ACL', 'SETUSER', 'mute', 'on', '>pw', '~*', 'resetchannels', '+@all', '-publish')
    const notices: string[] = []
    const muted = await join(
      { onNotice: (text) => notices.push(english(text)) },
      await link({ username: 'mute', password: 'pw' }),
    )
    muted.watch('intents', () => undefined)
    const lease = await lead(muted, 'a')
    await muted.request({ id: 'i', op: 'look' })
    expect(await muted.poll(lease, '')).toMatchObject({ value: { intents: [{ id: 'i' }] } })
    expect(await muted.commit(lease, commitFor(lease, 'a', 1))).toEqual({ ok: true, value: 'done' })
    expect((await muted.heartbeat(nodeOf('a'), NOTHING_APPLIED)).manifest).toMatchObject({ revision: 1 })
    while (notices.length === 0) await new Promise((resolve) => setTimeout(resolve, 2))
    expect(notices).toEqual([expect.stringContaining('only once a second')])
  })

  test('remove a node after ten minutes without a heartbeat, measured by the clock of the master', async () => {
    let now = 0
    const master = await join({ monotonic: () => now })
    const lease = await lead(master, 'a')
    await master.heartbeat(nodeOf('a'), NOTHING_APPLIED)
    await master.heartbeat(nodeOf('gone'), NOTHING_APPLIED)
    await master.poll(lease, '')
    now += 600_001
    await master.heartbeat(nodeOf('a', { beat: 2 }), NOTHING_APPLIED)
    await master.poll(lease, '')
    expect((await master.nodes()).map(({ id }) => id)).toEqual(['a'])
  })
})

describe('RedisClusterState', () => {
  test('starts a new incarnation with higher epochs after Redis lost all data', async () => {
    const cluster = await join()
    const before = await lead(cluster, 'a')
    const { incarnation } = await cluster.heartbeat(nodeOf('a'), NOTHING_APPLIED)
    await cluster.commit(before, commitFor(before, 'a', 1))
    await admin.commands.flushall()
    expect(await cluster.renew(before)).toEqual({ ok: false, fenced: null })
    const reply = await cluster.heartbeat(nodeOf('a', { beat: 2 }), { epoch: before.epoch, revision: 1 })
    expect(reply.incarnation).not.toBe(incarnation)
    expect(reply).toMatchObject({ master: null, manifest: null, stops: [], accepted: {} })
    const after = await lead(cluster, 'a', before.epoch + 1_000_000)
    expect(after.epoch).toBeGreaterThan(before.epoch + 1_000_000)
    expect(await cluster.report(batchOf([4]))).toEqual({ accepted: 0 })
  })

  test('loads its scripts again after Redis lost them', async () => {
    const cluster = await join()
    await cluster.heartbeat(nodeOf('a'), NOTHING_APPLIED)
    await admin.commands.script('FLUSH')
    await cluster.heartbeat(nodeOf('a', { beat: 2 }), NOTHING_APPLIED)
    expect(await cluster.nodes()).toMatchObject([{ beat: 2 }])
  })

  test('reconnects after Redis closed all connections, and receives notifications again', async () => {
    const [cluster, other] = [await join(), await join()]
    let notifications = 0
    cluster.watch('work', () => (notifications += 1))
    const lease = await lead(cluster, 'a')
    for (const type of ['normal', 'pubsub']) await admin.commands.call('CLIENT', 'KILL', 'TYPE', type, 'SKIPME', 'yes')
    const retried = async <T>(step: () => Promise<T>): Promise<T> => {
      for (;;) {
        try {
          return await step()
        } catch (error) {
          expect(error).toMatchObject({
            code: 'store-unavailable',
            message: expect.stringContaining('is not connected'),
          })
          await new Promise((resolve) => setTimeout(resolve, 10))
        }
      }
    }
    expect(await retried(() => cluster.renew(lease))).toEqual({ ok: true, value: 'done' })
    const before = notifications
    while (notifications === before) {
      await retried(() => other.stop({ taskId: 'task', orderNo: 1 }))
      await new Promise((resolve) => setTimeout(resolve, 20))
    }
  })

  test('reports a timeout when Redis does not respond, and can commit again afterwards', async () => {
    const own = await link()
    const cluster = await join({}, own)
    const lease = await lead(cluster, 'a')
    await admin.commands.call('CLIENT', 'PAUSE', '60000', 'WRITE')
    limitCommands(own, 100)
    const commit = cluster.commit(lease, commitFor(lease, 'a', 1)).finally(() => limitCommands(own))
    await expect(commit).rejects.toMatchObject({
      code: 'store-unavailable',
      message: expect.stringContaining('did not respond in time; it is unknown whether it executed the command'),
    })
    await admin.commands.call('CLIENT', 'UNPAUSE')
    for (;;) {
      const polled = await cluster.poll(lease, '').catch(() => null) // until it is connected again
      if (polled !== null) break
      await new Promise((resolve) => setTimeout(resolve, 20))
    }
    expect(await cluster.commit(lease, { ...commitFor(lease, 'a', 1), revision: 2 })).toMatchObject({ ok: true })
    expect(await cluster.poll(lease, '')).toMatchObject({ value: { revision: expect.any(Number) } })
  })

  test('refuses samples when Redis is full, but still writes control data, and frees space with a commit', async () => {
    const small = await startRedis({ maxmemory: '3mb', 'maxmemory-policy': 'noeviction' })
    opened.push({ close: () => small.stop() })
    const cluster = await join({}, await link({ address: small.url }))
    const lease = await lead(cluster, 'a')
    const big = (seq: number) => ({
      ...batchOf([]),
      entries: [{ seq, sample: sampleOf('run', seq, { problems: [{ kind: 'cpu', detail: 'x'.repeat(50_000) }] }) }],
    })
    let taken = 0
    const fill = async (): Promise<void> => {
      for (let seq = 1; seq < 10_000; seq += 1) taken = (await cluster.report(big(seq))).accepted
    }
    const full = expect.objectContaining({ code: 'store-unavailable', message: expect.stringContaining('is full') })
    await expect(fill()).rejects.toEqual(full)

    expect(await cluster.renew(lease)).toEqual({ ok: true, value: 'done' })
    expect(await cluster.commit(lease, commitFor(lease, 'a', 1))).toEqual({ ok: true, value: 'done' })
    await cluster.stop({ taskId: 'task', orderNo: 1 })
    expect(await cluster.heartbeat(nodeOf('a'), NOTHING_APPLIED)).toMatchObject({
      manifest: { revision: 1 },
      stops: [{ taskId: 'task' }],
    })
    const polled = await cluster.poll(lease, '')
    if (!polled.ok) throw new Error('it lost the mastership')
    expect(polled.value.behind).toEqual(['run'])
    await expect(cluster.report(big(taken + 1))).rejects.toEqual(full)
    expect(await cluster.commitAggregate(lease, aggregateOf(0, polled.value.cursor))).toEqual({
      ok: true,
      value: 'done',
    })
    expect(await cluster.report(big(taken + 1))).toEqual({ accepted: taken + 1 })
  })

  test('restores the list of runs after Redis lost it', async () => {
    const cluster = await join()
    const lease = await lead(cluster, 'a')
    await cluster.report(batchOf([1, 2]))
    const polled = await cluster.poll(lease, '')
    if (!polled.ok) throw new Error('it lost the mastership')
    await cluster.commitAggregate(lease, aggregateOf(0, polled.value.cursor))
    await cluster.report(batchOf([3]))
    await admin.commands.del(key('runs'))
    expect(await cluster.poll(lease, polled.value.cursor)).toMatchObject({ value: { results: [{ seq: 3 }] } })
    expect(await cluster.views()).toHaveLength(1)
  })

  test('reports a master lock that never expires, with the command that deletes it', async () => {
    const notices: string[] = []
    const cluster = await join({ onNotice: (text) => notices.push(english(text)) })
    await lead(cluster, 'a')
    await admin.commands.persist(key('master'))
    for (let attempt = 0; attempt < 3; attempt += 1)
      expect(await cluster.acquire('b', 0, 't')).toMatchObject({ acquired: false, holder: { nodeId: 'a' } })
    expect(notices).toEqual([expect.stringContaining(`redis-cli DEL "${key('master')}"`)])
  })

  test('keeps the saved state small during a long run', async () => {
    const cluster = await join()
    const lease = await lead(cluster, 'a')
    for (let second = 1; second <= 300; second += 1) {
      await cluster.commitAggregate(
        lease,
        aggregateOf(second - 1, String(second), {
          state: 'small',
          points: [pointOf(second * 1000)],
          events: [{ atMs: second * 1000, kind: 'rate-changed', detail: {} }],
        }),
      )
    }
    expect(await admin.commands.hstrlen(key('agg:run'), 'state')).toBeLessThan(200)
    const live = await cluster.live('run', 0)
    expect(live?.points.map(({ atMs }) => atMs)).toEqual(Array.from({ length: 300 }, (_, index) => (index + 1) * 1000))
    expect((await cluster.live('run', 299_000))?.points).toHaveLength(1)
    expect(live?.events).toHaveLength(300)
  })
})

describe('protection of the namespace', () => {
  test('refuses another secret and gives the reason', async () => {
    await join()
    await expect(join({ secret: 'guessed' })).rejects.toMatchObject({
      code: 'cannot-start',
      message: expect.stringContaining('another secret'),
      hint: expect.stringContaining('stampede cluster secret'),
    })
  })

  test('refuses a namespace of a newer version', async () => {
    await join()
    await admin.commands.hset(key('meta'), 'schema', '2')
    await expect(join()).rejects.toMatchObject({
      code: 'cannot-start',
      message: expect.stringContaining('newer version'),
    })
  })

  test('counts and ignores forged entries, with one notice per source', async () => {
    const notices: string[] = []
    const victim = await join({ onNotice: (text) => notices.push(english(text)) })
    const lease = await lead(victim, 'a')
    await victim.commit(lease, commitFor(lease, 'a', 1))
    const stamped = (await admin.commands.hget(key('want'), 'a')) ?? ''
    await admin.commands.hset(key('want'), 'a', stamped.replace('"data":"', '"data":"evil'))
    await admin.commands.hset(key('stop'), 'task', '9\n1.abcd.xyz.{"taskId":"task","orderNo":9}')
    await admin.commands.xadd(key('req'), '*', 'data', '{"id":"x","op":"drain","nodeId":"a"}')
    for (let beat = 1; beat <= 3; beat += 1)
      expect(await victim.heartbeat(nodeOf('a', { beat }), NOTHING_APPLIED)).toMatchObject({
        manifest: null,
        stops: [],
      })
    expect(await victim.poll(lease, '')).toMatchObject({ value: { intents: [] } })
    expect(victim.refused).toBe(7)
    expect(notices).toHaveLength(3)
  })

  test('ignores a manifest that is replayed to a restarted node or to another node', async () => {
    const cluster = await join()
    const lease = await lead(cluster, 'a')
    await cluster.commit(lease, commitFor(lease, 'a', 1))
    const recorded = (await admin.commands.hget(key('want'), 'a')) ?? ''
    await cluster.commit(lease, {
      expectRevision: 1,
      revision: 2,
      manifests: [manifestOf('a', lease, 2, { boot: 'second' }), manifestOf('b', lease, 2)],
      removed: [],
    })
    await admin.commands.hset(key('want'), 'a', recorded, 'b', recorded)
    expect((await cluster.heartbeat(nodeOf('a', { boot: 'second' }), NOTHING_APPLIED)).manifest).toBeNull()
    expect((await cluster.heartbeat(nodeOf('b'), NOTHING_APPLIED)).manifest).toBeNull()
  })

  test('leaves out a forged sample and marks the gap', async () => {
    const cluster = await join()
    const lease = await lead(cluster, 'a')
    await cluster.report(batchOf([1]))
    await admin.commands.xadd(key('res:run'), '*', 'source', 'a#a-boot', 'seq', '2', 'gap', '', 'data', 'forged')
    await admin.commands.hset(key('rseq:run'), 'a#a-boot', '2')
    await cluster.report(batchOf([3]))
    expect(await cluster.poll(lease, '')).toMatchObject({
      value: {
        results: [
          { seq: 1, gapBefore: false },
          { seq: 3, gapBefore: true },
        ],
      },
    })
  })
})

describe('invalid data in Redis', () => {
  const HASHES = [
    'meta',
    'master',
    'nodes',
    'want',
    'stop',
    'runs',
    'rseq:run',
    'agg:run',
    'sent',
    'sdown',
    'cand',
    'votes',
    'elect',
    'jobs',
    'job:count',
    'job-wholes',
    'job-results',
  ]
  const STRINGS = ['epoch', 'rev', 'term']
  const STREAMS = ['req', 'res:run', 'pts:run', 'evt:run', 'elections']

  /** Calls every operation once and returns the error messages. Each error must be an AppError. */
  async function callEverything(cluster: ClusterState, lease: Lease): Promise<string[]> {
    const { sentinels } = cluster
    const steps = [
      () => cluster.heartbeat(nodeOf('a'), NOTHING_APPLIED),
      () => cluster.nodes(),
      () => cluster.master(),
      () => cluster.acquire('b', 0, 'b-token'),
      () => cluster.renew(lease),
      () => cluster.poll(lease, ''),
      () => cluster.poll(lease, '{"run":"no id","other":7}'),
      () => cluster.commit(lease, { ...commitFor(lease, 'a', 1), removed: [{ nodeId: 'b', boot: 'x', beat: 1 }] }),
      () => cluster.report(batchOf([1, 2])),
      () =>
        cluster.commitAggregate(
          lease,
          aggregateOf(0, 'garbage', {
            points: [pointOf(1000)],
            events: [{ atMs: 1, kind: 'rate-changed', detail: {} }],
          }),
        ),
      () => cluster.views(),
      () => cluster.live('run', 0),
      () => cluster.request({ id: 'i', op: 'look' }),
      () => cluster.stop({ taskId: 'task', orderNo: 1 }),
      () => sentinels.watch('s'),
      () => sentinels.opinion('s', lease.epoch, true),
      () => sentinels.stand('s', 0, lease.epoch),
      () => sentinels.vote('t', 1),
      () => sentinels.elections(),
      () =>
        sentinels.elect({
          sentinelId: 's',
          term: 1,
          epoch: lease.epoch,
          deputies: ['b'],
          configured: 1,
          considered: [],
        }),
      () => sentinels.handover({ ...lease, token: 'x' }, ['b'], []),
      () => cluster.jobs.submit({ id: 'count', kind: 'x', pieces: 2, payload: null }),
      () => cluster.jobs.deliver('count', 0, { ok: true, value: 1 }),
      () => cluster.jobs.all(),
      () => cluster.jobs.outcomes('count'),
      () => cluster.jobs.delivered('count'),
      () => cluster.jobs.job('count'),
      () => cluster.jobs.result('count'),
      () => cluster.jobs.finish(lease, 'count', 1),
      () => cluster.jobs.forget('count'),
      () => cluster.leave('b', 'x'),
      () => cluster.release(lease),
      () => cluster.forget('run'),
    ]
    const messages: string[] = []
    for (const step of steps) {
      await step().catch((error: unknown) => {
        expect(error).toMatchObject({ name: 'AppError', code: 'store-unavailable' })
        messages.push((error as Error).message)
      })
    }
    return messages
  }

  test.each([...HASHES, ...STRINGS, ...STREAMS])(
    'of the wrong type at %s is reported with an AppError',
    async (name) => {
      const cluster = await join()
      const lease = await lead(cluster, 'a')
      await admin.commands.del(key(name))
      await admin.commands.call('SADD', key(name), 'a member')
      if (name !== 'runs') await admin.commands.hset(key('runs'), 'run', '1')
      for (const message of await callEverything(cluster, lease))
        expect(message).toContain('has unexpected data in the keys')
    },
  )

  test.each(['', 'garbage', '-1', '1e400', '9007199254740993', '1.', '{"half": ', '\0\n\0', '5\n1.2.3.{}'])(
    'such as %j in every field is ignored',
    async (garbage) => {
      const cluster = await join()
      const lease = await lead(cluster, 'a')
      for (const name of HASHES)
        await admin.commands.hset(
          key(name),
          ...[
            'a',
            'b',
            'run',
            'task',
            'a#a-boot',
            'count',
            '0',
            ...(name === 'meta' ? ['born', 'schema'] : []),
            'renews',
            'cursor',
            'state',
            'view',
            'summary',
          ].flatMap((field) => [field, garbage]),
        )
      for (const name of STRINGS) await admin.commands.set(key(name), garbage)
      for (const name of STREAMS)
        for (const field of ['data', 'source', 'seq']) await admin.commands.xadd(key(name), '*', field, garbage)
      expect(await callEverything(cluster, lease)).toEqual([])
      expect(await cluster.nodes()).toMatchObject([{ id: 'a' }])
      const next = await cluster.acquire('a', lease.epoch, 'next')
      if (!next.acquired) throw new Error('it was not released')
      const { revision } = next.snapshot
      expect(await cluster.commit(next.lease, commitFor(next.lease, 'a', revision + 1))).toEqual({
        ok: true,
        value: 'done',
      })
    },
  )

  test('is replaced when a key is missing', async () => {
    const cluster = await join()
    for (const name of [...HASHES, ...STRINGS, ...STREAMS]) {
      await admin.commands.del(key('master'))
      const lease = await lead(cluster, 'a')
      await cluster.report(batchOf([1]))
      await admin.commands.del(key(name))
      expect(await callEverything(cluster, lease)).toEqual([])
    }
  })
})

/** Returns all data of the namespace in the dump format of Redis. */
async function contents(): Promise<Record<string, string>> {
  const keys = await admin.commands.keys(`{stampede:${namespace}}:*`)
  return Object.fromEntries(
    await Promise.all(
      keys.sort().map(async (name) => [name, (await admin.commands.dumpBuffer(name))?.toString('hex') ?? ''] as const),
    ),
  )
}
