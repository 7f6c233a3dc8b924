import type { Socket } from 'node:net'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import type { AggregateCommit, Snapshot } from '../../../../../src/main/backend/cluster-state.ts'
import { CURSOR_FIELD } from '../../../../../src/main/backend/redis/cluster/results.ts'
import {
  openRedisClusterState,
  type RedisClusterState,
} from '../../../../../src/main/backend/redis/cluster/cluster-state.ts'
import { connectRedis, type RedisLink } from '../../../../../src/main/backend/redis/link/connection.ts'
import type { Lease } from '../../../../../src/shared/cluster/cluster.ts'
import { GrowingRun } from '../../../../contract/growing-run.ts'
import { startRedis, type RedisServer } from '../../../../support/redis.ts'
import { LONG_LEASE_MS, waitForSlowRedis } from '../../../../support/redis-time.ts'

waitForSlowRedis()

const HASH = '{stampede:journal}:agg:run'

let server: RedisServer
let link: RedisLink
beforeAll(async () => {
  server = await startRedis()
  link = await connectRedis({ address: server.url })
})
afterAll(async () => {
  link.close()
  await server.stop()
})

let master: RedisClusterState
let reader: RedisClusterState
let lease: Lease
let run: GrowingRun
let revision: number
const join = (): Promise<RedisClusterState> =>
  openRedisClusterState(link, { namespace: 'journal', secret: 'secret', leaseTtlMs: LONG_LEASE_MS })

beforeEach(async () => {
  await link.commands.flushall()
  ;[master, reader, run, revision] = [await join(), await join(), new GrowingRun(), 0]
  await takeOver(master)
})
afterEach(() => Promise.all([master.close(), reader.close()]))

async function takeOver(node: RedisClusterState): Promise<Snapshot['aggregates']> {
  await link.commands.del('{stampede:journal}:master')
  const answer = await node.acquire('a', 0, 'token')
  if (!answer.acquired) throw new Error('there is a master')
  lease = answer.lease
  return answer.snapshot.aggregates
}

async function commit(seconds: number, changes: Partial<AggregateCommit> = {}): Promise<void> {
  for (let i = 0; i < seconds; i++) {
    await master.renew(lease)
    const own = { runId: 'run', expectRevision: revision, revision: ++revision, cursor: '', summary: null }
    const answer = await master.commitAggregate(lease, { ...own, points: [], events: [], ...run.next(), ...changes })
    expect(answer).toEqual({ ok: true, value: 'done' })
  }
}

/** The bytes that the connections have sent and received during `work`. */
async function bytesOf(work: () => Promise<unknown>): Promise<{ sent: number; received: number }> {
  const clients = [link.commands, await link.aside(async (redis) => redis)] as unknown as { stream: Socket }[]
  const total = (count: 'bytesWritten' | 'bytesRead'): number =>
    clients.reduce((sum, { stream }) => sum + stream[count], 0)
  const [sent, received] = [total('bytesWritten'), total('bytesRead')]
  await work()
  return { sent: total('bytesWritten') - sent, received: total('bytesRead') - received }
}

describe('the journals of a run', () => {
  test('make commits and the reads of a follower small, and a takeover no larger with time', async () => {
    await commit(5)
    await reader.views()
    for (let second = 0; second < 200; second++) {
      expect((await bytesOf(() => commit(1))).sent).toBeLessThan(4000)
      expect((await bytesOf(() => reader.views())).received).toBeLessThan(1500)
    }
    expect(run.text.length + JSON.stringify(run.view).length).toBeGreaterThan(40_000)
    expect(await link.commands.hlen(HASH)).toBeLessThan(300)
    expect((await bytesOf(() => takeOver(reader))).received).toBeLessThan(3 * run.text.length)
  })

  test('let a follower read each event once', async () => {
    const event = { atMs: 0, kind: 'rate-changed', detail: { text: 'x'.repeat(1000) } } as const
    await commit(20, { events: [event] })
    await reader.live('run', 0)
    await commit(1, { events: [event] })
    expect((await bytesOf(() => reader.live('run', 0))).received).toBeLessThan(3000)
    expect((await reader.live('run', 0))?.events).toHaveLength(21)
  })

  test('are read from the start after Redis has lost them', async () => {
    await commit(3, { events: [{ atMs: 0, kind: 'gap', detail: {} }] })
    await reader.live('run', 0)
    await link.commands.flushall()
    await takeOver(master)
    revision = 0
    await commit(4)
    expect(await reader.live('run', 0)).toMatchObject({ view: run.view, events: [] })
  })

  test.each([
    ['missing', (last: number) => link.commands.hdel(HASH, `state.c${last - 1}`)],
    [
      'copied from another one',
      async (last: number) =>
        link.commands.hset(HASH, `state.c${last}`, (await link.commands.hget(HASH, `state.c${last - 1}`))!),
    ],
  ])('give no state if a change is %s, until the next checkpoint is complete', async (_, damage) => {
    await commit(5)
    await damage(4)
    const damaged = await link.commands.dumpBuffer(HASH)
    await commit(100)
    expect(await takeOver(reader)).toMatchObject([{ state: run.text }])
    await link.commands.restore(HASH, 0, damaged, 'REPLACE')
    expect(await takeOver(reader)).toEqual([])
  })

  test('are replaced by the whole state and view at the end', async () => {
    await commit(5)
    await commit(1, { view: { ...run.view, run: { ...run.view.run, endedAt: 1 } } })
    expect((await link.commands.hkeys(HASH)).sort()).toEqual([CURSOR_FIELD, 'rev', 'state', 'summary', 'view'])
    await reader.views()
    expect((await bytesOf(() => reader.views())).received).toBeLessThan(100)
  })
})
