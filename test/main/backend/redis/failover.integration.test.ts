import { Redis } from 'ioredis'
import { expect, onTestFinished, test } from 'vitest'
import { connectRedis } from '../../../../src/main/backend/redis/link/connection.ts'
import { startRedis, startRedisSentinel } from '../../../support/redis.ts'
import { until } from '../../../support/until.ts'
import { waitForSlowRedis } from '../../../support/redis-time.ts'

waitForSlowRedis()

test('after a planned failover, a node leaves the old primary before that becomes a replica', async () => {
  const primary = await startRedis({ 'repl-diskless-sync-delay': '0' })
  const replica = await startRedis()
  const [old, next] = [new Redis(primary.url), new Redis(replica.url).on('error', () => {})]
  await next.replicaof('127.0.0.1', primary.port)
  await until('the replica', async () => (await old.info()).includes('state=online'))
  const sentinel = await startRedisSentinel('mine', primary)
  const admin = new Redis(sentinel.port, '127.0.0.1')
  const link = await connectRedis({ address: `redis+sentinel://127.0.0.1:${sentinel.port}/mine` })
  onTestFinished(async () => {
    link.close()
    for (const client of [old, next, admin]) client.disconnect()
    await Promise.all([sentinel, replica, primary].map((server) => server.stop()))
  })
  await until('the failover', () => admin.call('SENTINEL', 'FAILOVER', 'mine').catch(() => null))
  const infoOfLink = () => link.commands.info().catch(() => '')
  await until('the new primary', async () => (await infoOfLink()).includes(`tcp_port:${replica.port}`))
  expect(await old.info()).toContain('role:master')
})
