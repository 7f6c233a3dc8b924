import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { openRedisClusterState } from '../../../../src/main/backend/redis/cluster/cluster-state.ts'
import { connectRedis, type RedisLink } from '../../../../src/main/backend/redis/link/connection.ts'
import { nodeOf } from '../../../contract/fixtures.ts'
import { documentedRules, documentedUser } from '../../../support/documented-user.ts'
import { startRedis, startRedisCluster, type RedisServer } from '../../../support/redis.ts'
import { waitForSlowRedis } from '../../../support/redis-time.ts'

waitForSlowRedis()

/** Commands that are needed to connect and to run scripts. All other commands must occur in the source code. */
const CONNECTION = ['eval', 'evalsha', 'info', 'select', 'client|setname']

/** Returns every Redis command in the Lua scripts and the adapters, in lower case. */
function commandsUsed(): string[] {
  const backend = join(import.meta.dirname, '../../../../src/main/backend')
  const sources = readdirSync(backend, { recursive: true, encoding: 'utf8' }).filter(
    (path) => /(^|[\\/])(lua|redis)[\\/-].*\.ts$/.test(path) || /^redis-.*\.ts$/.test(path),
  )
  // The secret is changed by the administrator of Redis.
  const text = sources
    .filter((path) => !path.endsWith('change-secret.ts'))
    .map((path) => readFileSync(join(backend, path), 'utf8'))
    .join('\n')
  const inScripts = [...text.matchAll(/redis\.p?call\('([A-Z]+)'(?:, '(NUMSUB)')?/g)].map(([, command = '', sub]) =>
    sub === undefined ? command : `${command}|${sub}`,
  )
  const asMethods = [...text.matchAll(/\b(?:redis|subscriber|commands)\.([a-z]+)\(/g)].map(([, name = '']) => name)
  const noCommands = new Set(['on', 'once', 'off', 'connect', 'disconnect', 'call', 'pcall', 'sha', 'info'])
  return [...new Set([...inScripts, ...asMethods].map((name) => name.toLowerCase()))]
    .filter((name) => !noCommands.has(name))
    .sort()
}

const granted = documentedRules()
  .filter((rule) => rule.startsWith('+'))
  .map((rule) => rule.slice(1))

describe('the ACL user in docs/reference/redis.md', () => {
  let server: RedisServer
  let admin: RedisLink
  beforeAll(async () => {
    server = await startRedis()
    admin = await connectRedis({ address: server.url })
  })
  afterAll(async () => {
    admin.close()
    await server.stop()
  })

  /** Returns the commands and keys that were denied since the last call. */
  async function denied(): Promise<string[]> {
    const entries = (await admin.commands.call('ACL', 'LOG')) as string[][]
    await admin.commands.call('ACL', 'LOG', 'RESET')
    return entries.map((entry) => entry[entry.indexOf('object') + 1] ?? '')
  }

  /** Connects with a name and a database number, opens the cluster state, subscribes and sends a heartbeat. */
  async function join(user: Awaited<ReturnType<typeof documentedUser>>): Promise<void> {
    const link = await connectRedis({ ...user, address: `${user.address}/1`, name: 'stampede-test' })
    try {
      const cluster = await openRedisClusterState(link, { namespace: 'default', secret: 'secret' })
      const notified = new Promise<void>((resolve) => cluster.watch('nodes', resolve))
      await cluster.heartbeat(nodeOf('a'), { epoch: 0, revision: 0 })
      await notified
      await cluster.close()
    } finally {
      link.close()
    }
  }

  test('may use exactly the commands that are used in the source code or needed to connect', () => {
    const used = new Set(commandsUsed())
    const wanted = [...used, ...CONNECTION.filter((name) => !used.has(name))].sort()
    expect([...granted].sort()).toEqual(wanted)
  })

  test('lets a node join without any denied command', async () => {
    await join(await documentedUser(server))
    expect(await denied()).toEqual([])
  })

  test('lets a node join a Redis Cluster with the two additional rules of the guide', async () => {
    const cluster = await startRedisCluster()
    const user = await documentedUser(cluster, 'default', { more: ['+cluster|slots', '+cluster|info'] })
    const link = await connectRedis({ ...user, address: user.address.replace('redis:', 'redis+cluster:') })
    const state = await openRedisClusterState(link, { namespace: 'default', secret: 'secret' })
    await state.heartbeat(nodeOf('a'), { epoch: 0, revision: 0 })
    expect(await state.nodes()).toMatchObject([{ id: 'a' }])
    await state.close()
    link.close()
    const withoutRules = await documentedUser(cluster)
    await expect(
      connectRedis({ ...withoutRules, address: withoutRules.address.replace('redis:', 'redis+cluster:') }),
    ).rejects.toMatchObject({ code: 'cannot-start' })
    await cluster.stop()
  })

  test('needs each of the commands listed for connecting', async () => {
    for (const name of CONNECTION) {
      await admin.commands.script('FLUSH') // otherwise the script is not sent again
      const user = await documentedUser(server, 'default', { without: [`+${name}`] })
      await join(user).catch(() => undefined)
      expect(await denied(), name).toContain(name)
    }
  })

  test('has no access to the keys and channels of another namespace', async () => {
    const link = await connectRedis({ ...(await documentedUser(server)) })
    await expect(openRedisClusterState(link, { namespace: 'other', secret: 'secret' })).rejects.toMatchObject({
      code: 'cannot-start',
      message: expect.stringContaining('does not let this user access the commands or keys that'),
    })
    await expect(link.subscriber.subscribe('{stampede:other}:ch:work')).rejects.toThrow('NOPERM')
    for (const command of [['FLUSHALL'], ['CONFIG', 'GET', '*'], ['KEYS', '*'], ['ACL', 'LIST'], ['GET', 'foreign']]) {
      await expect(link.commands.call(...(command as [string, ...string[]])), command.join(' ')).rejects.toThrow(
        'NOPERM',
      )
    }
    link.close()
  })
})
