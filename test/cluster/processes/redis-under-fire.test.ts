import { english } from '../../../src/shared/messages/message.ts'
import { describe, expect, test, type TestContext } from 'vitest'
import { connectRedis, type RedisLink } from '../../../src/main/backend/redis/connection.ts'
import { NAMESPACE, RedisFleet } from '../../support/redis-fleet.ts'
import { startRedis, startRedisSentinel, type RedisServer } from '../../support/redis.ts'
import { until, wait } from '../../support/until.ts'

const RATE = 300

/** The servers, connections and nodes of one test, so that several can run at the same time. */
class Parts {
  readonly #opened: { close(): unknown }[] = []

  /** Closes everything after the test, in reverse order. */
  constructor({ onTestFinished }: TestContext) {
    onTestFinished(async () => {
      for (const part of this.#opened.reverse()) await part.close()
    })
  }

  open<T extends { close(): unknown }>(part: T): T {
    this.#opened.push(part)
    return part
  }

  async redis(options: Record<string, string> = {}): Promise<RedisServer> {
    const server = await startRedis(options)
    this.open({ close: () => server.stop() })
    return server
  }

  async clientOf({ url }: RedisServer): Promise<RedisLink> {
    return this.open(await connectRedis({ address: url, anyServer: true }))
  }

  async fleetOn(address: string): Promise<RedisFleet> {
    const fleet = this.open(new RedisFleet(address))
    for (const name of ['one', 'two', 'three']) await fleet.node(name)
    return fleet
  }
}

/** End times of all seconds of a run, ms. */
const everySecond = (seconds: number): number[] => Array.from({ length: seconds }, (_, n) => (n + 1) * 1000)

describe('run on Redis', () => {
  test.concurrent('continues without loss and changes its rate while Redis is full for 3 s', async (context) => {
    const parts = new Parts(context)
    const server = await parts.redis()
    const client = await parts.clientOf(server)
    const fleet = await parts.fleetOn(server.url)
    const { taskId, runId } = await fleet.start(RATE, '12s')
    await fleet.go(runId, 2)
    await client.commands.call('CONFIG', 'SET', 'maxmemory', '1mb')
    await until('a notice', async () => fleet.notices.some(({ text }) => english(text).includes('is full')))
    await fleet.order(taskId, { type: 'change-rate', rate: 2 * RATE })
    await until('the new rate', async () => (await fleet.parts.tasks.task(taskId))?.status === 'running')
    await wait(3000)
    await client.commands.call('CONFIG', 'SET', 'maxmemory', '0')
    const { ledger, status, verdict, points, events } = await fleet.result(runId)
    expect({ status, verdict }).toEqual({ status: 'finished', verdict: 'no-thresholds' })
    expect(ledger).toMatchObject({ planned: ledger.started, completed: ledger.started, lost: 0 })
    expect(ledger.planned).toBeGreaterThan(12 * RATE)
    expect(points.map(({ atMs }) => atMs)).toEqual(everySecond(12))
    expect(events.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['storage-failed', 'rate-changed']))
    expect(events).toHaveLength(2)
  })

  test.concurrent('continues under the same id when Redis evicts any of its keys', async (context) => {
    const parts = new Parts(context)
    const server = await parts.redis({ maxmemory: '100mb', 'maxmemory-policy': 'allkeys-lru' })
    const client = await parts.clientOf(server)
    const fleet = await parts.fleetOn(server.url)
    const { runId } = await fleet.start(RATE, '36s')
    await fleet.go(runId, 2)
    const prefix = `{stampede:${NAMESPACE}}:`
    const keys = (await client.commands.keys(`${prefix}*`)).map((key) => key.slice(prefix.length)).sort()
    expect(keys).toEqual(
      expect.arrayContaining([
        'master',
        'epoch',
        'meta',
        'nodes',
        'want',
        'rev',
        'runs',
        `agg:${runId}`,
        `res:${runId}`,
        `rseq:${runId}`,
        `store:run:${runId}`,
      ]),
    )
    for (const key of keys) {
      await client.commands.del(prefix + key)
      await fleet.go(runId, key.startsWith('store:') ? 1 : 2)
      expect((await fleet.view(runId))?.run.status, key).toBe('running')
    }
    const { ledger, status, events } = await fleet.result(runId)
    expect({ status, ...ledger }).toMatchObject({
      status: 'finished',
      planned: 36 * RATE,
      started: 36 * RATE - ledger.lost,
    })
    expect(ledger.lost).toBeLessThanOrEqual(2 * RATE) // samples that were evicted before the master had read them
    expect(events.map(({ kind }) => kind)).toContain('master-changed')
  }, 240_000)

  test.concurrent('continues after a failover to the replica that Redis Sentinel reports', async (context) => {
    const parts = new Parts(context)
    const primary = await parts.redis({ 'repl-diskless-sync-delay': '0' })
    const replica = await parts.redis({ replicaof: `127.0.0.1 ${primary.port}` })
    const { commands: atReplica } = await parts.clientOf(replica)
    const sentinel = await startRedisSentinel('mine', primary)
    parts.open({ close: () => sentinel.stop() })
    const watcher = await parts.clientOf(sentinel)
    for (const [name, value] of [
      ['down-after-milliseconds', '600'],
      ['failover-timeout', '5000'],
    ] as const)
      await watcher.commands.call('SENTINEL', 'SET', 'mine', name, value)
    await until('the replica', async () =>
      String(await watcher.commands.call('SENTINEL', 'REPLICAS', 'mine')).includes(String(replica.port)),
    )
    await until('its data', async () => (await atReplica.info('replication')).includes('master_link_status:up'))
    const fleet = await parts.fleetOn(`redis+sentinel://127.0.0.1:${sentinel.port}/mine`)
    const { runId } = await fleet.start(RATE, '15s')
    await fleet.go(runId, 2)
    await primary.crash()
    const { ledger, status, points } = await fleet.result(runId)
    expect(status).toBe('finished')
    expect(ledger).toMatchObject({ planned: 15 * RATE, started: 15 * RATE, completed: 15 * RATE, lost: 0 })
    expect(points.map(({ atMs }) => atMs)).toEqual(everySecond(15))
    expect(fleet.notices.map(({ text }) => text)).toContainEqual(expect.stringContaining('is not connected'))
  })
})
