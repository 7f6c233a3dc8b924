import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { createApp } from '../../../src/main/app/app.ts'
import { openRedisBackend, type RedisParts } from '../../../src/main/backend/redis/backend.ts'
import { readBaseline } from '../../../src/main/cli/input/stored.ts'
import { openRunOf, specOf, summaryOf, viewOf } from '../../contract/fixtures.ts'
import { entries } from '../../support/entries.ts'
import { startNarrowLink, type NarrowLink } from '../../support/narrow-link.ts'
import { startRedis, type RedisServer } from '../../support/redis.ts'
import { until } from '../../support/until.ts'
import { waitForSlowRedis } from '../../support/redis-time.ts'

waitForSlowRedis()

const COUNT = 200
/** Just below the size from which a text is stored separately. */
const TASK_BYTES = 60_000
const SPEC = specOf({ request: { ...specOf().request, headers: { 'x-padding': 'x'.repeat(TASK_BYTES) } } })
const ACCESS = { namespace: 'traffic', secret: 'secret' }
const NODE = {
  name: 'laptop',
  priority: null,
  allowHosts: [],
  allowScripts: false,
  maxRate: null,
  maxDurationMs: null,
  maxInFlight: null,
  stopAtErrors: null,
  rebalance: 'never',
  strategy: 'capacity',
} as const

let redis: RedisServer
let direct: RedisParts
const open = (address: string): Promise<RedisParts> => openRedisBackend({ address, ...ACCESS }, { onNotice: () => {} })

/** Stores 12 MB of tasks, as much of runs, and some deleted tasks. */
beforeAll(async () => {
  redis = await startRedis()
  direct = await open(redis.url)
  const { tasks } = direct
  for (let n = 0; n < COUNT; n++) {
    const { id } = await tasks.create(SPEC)
    await tasks.openRun(openRunOf(`run-${n}`, id, { spec: SPEC, startedAt: n }))
    await tasks.closeRun(`run-${n}`, summaryOf(`run-${n}`, id))
    if (n % 10 === 0) await tasks.delete((await tasks.create(SPEC)).id)
  }
})
afterAll(async () => {
  direct.link.close()
  await redis.stop()
})

async function countingLink(): Promise<NarrowLink> {
  const link = await startNarrowLink(redis.port, Infinity, 0)
  onTestFinished(() => link.close())
  return link
}

/** What the connection of the heartbeats has received so far. */
function mainBytes({ link }: RedisParts): number {
  return (link.commands as unknown as { stream: { bytesRead: number } }).stream.bytesRead
}

test('a single run that is its own master reads none of the stored tasks and runs', async () => {
  const link = await countingLink()
  const dataDir = await mkdtemp(join(tmpdir(), 'stampede-traffic-'))
  onTestFinished(() => rm(dataDir, { recursive: true, force: true }))
  const app = await createApp({ entries, dataDir, cluster: { redis: { address: link.url, ...ACCESS }, node: NODE } })
  app.on('task:changed', () => undefined)

  expect(await readBaseline('last', 'another task', app.api)).toBeNull()
  await expect(app.api['run.get']({ id: 'unknown' })).rejects.toMatchObject({ code: 'not-found' })
  const { id } = await app.api['task.create']({ spec: specOf({ load: { rate: 5, duration: '2s' } }) })
  const { runId } = await app.api['task.start']({ id })
  await until('the end', async () => (await app.api['run.get']({ id: runId })).run.endedAt !== null)
  await app.close()

  expect(link.carried.down).toBeLessThan(0.05 * COUNT * TASK_BYTES)
})

test('lists fetch each task and run once, and not over the connection of the heartbeats', async () => {
  const link = await countingLink()
  const parts = await open(link.url)
  onTestFinished(() => parts.link.close())
  const { tasks } = parts
  const bytesOf = async (read: () => Promise<unknown>): Promise<number> => {
    const before = link.carried.down
    await read()
    return link.carried.down - before
  }
  const before = mainBytes(parts)

  const [first] = (await tasks.tasks()).filter(({ runId }) => runId === null)
  expect(await bytesOf(() => tasks.tasks())).toBeLessThan(100)
  await direct.tasks.update(first!.id, { ...SPEC, name: 'renamed' })
  expect(await bytesOf(() => tasks.tasks())).toBeLessThan(1.5 * TASK_BYTES + 100 * COUNT)
  expect((await tasks.tasks())[0]!.spec.name).toBe('renamed')

  expect(await bytesOf(() => tasks.runs({ taskName: 'checkout', limit: 1 }))).toBeLessThan(4 * TASK_BYTES)
  expect(await tasks.runs({ limit: COUNT })).toHaveLength(COUNT)
  expect(await bytesOf(() => tasks.runs({ limit: COUNT }))).toBeLessThan(100 * COUNT)

  await direct.tasks.change(first!.id, { type: 'start', runId: 'next' })
  expect(await tasks.pending()).toMatchObject([{ runId: 'next' }])
  expect(await bytesOf(() => tasks.pending())).toBeLessThan(100)
  await direct.tasks.change(first!.id, { type: 'started', runId: 'next' })
  for (const hint of ['live', { runId: 'next' }] as const)
    expect(await tasks.tasks(hint)).toMatchObject([{ id: first!.id }])

  expect(mainBytes(parts) - before).toBeLessThan(2000)
})

test('a new master does not receive the states of runs that have ended', async () => {
  const { cluster } = direct
  const first = await cluster.acquire('a', 0, 'first')
  if (!first.acquired) throw new Error('there is a master')
  const view = viewOf(openRunOf('over', 'task', { endedAt: 1 }))
  const commit = {
    expectRevision: 0,
    revision: 1,
    cursor: '',
    state: JSON.stringify(SPEC),
    view,
    points: [],
    events: [],
  }
  await cluster.commitAggregate(first.lease, { ...commit, runId: 'over', summary: summaryOf('over', 'task') })
  await cluster.commitAggregate(first.lease, { ...commit, runId: 'over.1', summary: null })
  await cluster.release(first.lease)
  const before = mainBytes(direct)

  const next = await cluster.acquire('b', 0, 'next')

  expect(next.acquired && next.snapshot.ended?.map(({ runId }) => runId)).toEqual(
    expect.arrayContaining(['over', 'over.1']),
  )
  expect(mainBytes(direct) - before).toBeLessThan(TASK_BYTES / 10)
})
