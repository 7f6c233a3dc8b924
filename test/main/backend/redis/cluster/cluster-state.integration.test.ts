import { afterAll, beforeAll } from 'vitest'
import { openRedisClusterState } from '../../../../../src/main/backend/redis/cluster/cluster-state.ts'
import { connectRedis, type RedisLink } from '../../../../../src/main/backend/redis/link/connection.ts'
import { describeClusterState } from '../../../../contract/cluster-state.contract.ts'
import { describeJobState } from '../../../../contract/job-state.contract.ts'
import { describeLimitTurns } from '../../../../contract/limit-turns.contract.ts'
import { describeSentinelState, type SentinelsUnderTest } from '../../../../contract/sentinel-state.contract.ts'
import { documentedUser } from '../../../../support/documented-user.ts'
import { startRedis, type RedisServer } from '../../../../support/redis.ts'
import { LONG_LEASE_MS, setScriptClock, waitForSlowRedis } from '../../../../support/redis-time.ts'

waitForSlowRedis()

let server: RedisServer
/** Uses the permissions that docs/reference/redis.md recommends: all tests must pass with them. */
let link: RedisLink
/** Like `link`, but the time of its scripts is `now`. */
let timed: RedisLink
let now = Date.now()
/** A separate connection that the tests use to change the data in Redis. */
let admin: RedisLink
beforeAll(async () => {
  server = await startRedis()
  const user = await documentedUser(server, 'contract-*')
  link = await connectRedis(user)
  timed = await connectRedis(user)
  setScriptClock(timed, () => now)
  admin = await connectRedis({ address: server.url })
})
afterAll(async () => {
  link.close()
  timed.close()
  admin.close()
  await server.stop()
})

let spaces = 0

async function open(over = link): Promise<SentinelsUnderTest> {
  const namespace = `contract-${++spaces}`
  const key = (name: string): string => `{stampede:${namespace}}:${name}`
  const cluster = await openRedisClusterState(over, { namespace, secret: 'secret', leaseTtlMs: LONG_LEASE_MS })
  return {
    cluster,
    async pass(ms) {
      now += ms
      // Keys expire by the real clock of Redis.
      await admin.commands.pexpire(key('elect'), (await admin.commands.pttl(key('elect'))) - ms)
    },
    expireLease: async () => void (await admin.commands.del(key('master'))), // the same effect as an expired key
    close: () => cluster.close(),
  }
}

describeClusterState('RedisClusterState', open)
describeLimitTurns('RedisClusterState', () => open(timed))
describeSentinelState('RedisClusterState', () => open(timed))
describeJobState('RedisClusterState', open)
