import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { afterAll, describe, expect, test } from 'vitest'
import {
  connectRedis,
  type ConnectOptions,
  type RedisLink,
} from '../../../../src/main/backend/redis/link/connection.ts'
import { probeRedis } from '../../../../src/main/backend/redis/probe.ts'
import { certificates } from '../../../support/certificates.ts'
import { startRedis } from '../../../support/redis.ts'
import { SecureRedis, type Recorder } from '../../../support/secure-redis.ts'
import { until } from '../../../support/until.ts'
import { waitForSlowRedis } from '../../../support/redis-time.ts'

waitForSlowRedis()

const PASSWORD = 'of-the-servers'
const SENTINEL_PASSWORD = 'of-the-sentinels'
const { ca, client } = certificates()
const secure = new SecureRedis()
const folder = mkdtempSync(join(tmpdir(), 'stampede-secure-'))
afterAll(async () => {
  await secure.stop()
  rmSync(folder, { recursive: true, force: true })
})

async function useRedis(
  options: ConnectOptions,
  use: (link: RedisLink) => Promise<void> = async () => undefined,
): Promise<void> {
  const link = await connectRedis(options)
  try {
    expect(await link.commands.set('{x}:key', 'value')).toBe('OK')
    expect(await link.subscriber.subscribe('{x}:channel')).toBe(1)
    await use(link)
  } finally {
    link.close()
  }
}

/** Checks that the recorded traffic contains no password, and the host name only if `sni` is true. */
function expectNoReadablePassword(recorder: Recorder, sni = true): void {
  expect(recorder.received()).not.toBe('')
  for (const readable of [PASSWORD, SENTINEL_PASSWORD, 'AUTH', 'HELLO', 'SENTINEL'])
    expect(recorder.received()).not.toContain(readable)
  if (sni) expect(recorder.received()).toContain('localhost')
}

describe.concurrent('a Redis with TLS only', () => {
  test('is addressed by its host name, and receives the password encrypted', async () => {
    const server = await secure.server({ requirepass: PASSWORD })
    await useRedis({ address: `rediss://:${PASSWORD}@localhost:${server.port}`, ca })
    expectNoReadablePassword(server)
  })

  test('receives a client certificate if it requires one', async () => {
    const server = await secure.server({ 'tls-auth-clients': 'yes' })
    const address = `rediss://localhost:${server.port}`
    await useRedis({ address, ca, cert: client.cert, key: client.key })
    await expect(connectRedis({ address, ca })).rejects.toMatchObject({
      code: 'cannot-start',
      message: expect.stringContaining('requires a client certificate'),
    })
  })
})

describe.concurrent('Redis Sentinels with TLS and their own users', () => {
  const rules = `~* &* -@all +sentinel|get-master-addr-by-name +sentinel|sentinels`
  const lines = [
    'sentinel auth-pass mine of-the-servers',
    'user default off',
    `user watcher on >${SENTINEL_PASSWORD} ${rules}`,
  ]

  test.each([
    ['IP addresses', []],
    ['host names', ['sentinel resolve-hostnames yes', 'sentinel announce-hostnames yes']],
  ])('that announce %s lead to the primary without sending a readable password', async (_by, more) => {
    const primary = await secure.server({ requirepass: PASSWORD })
    const sentinel = await secure.sentinel('mine', primary, [...lines, ...more])
    const address = `rediss+sentinel://:${PASSWORD}@localhost:${sentinel.port}/mine/3`
    await useRedis(
      { address, ca, sentinelUsername: 'watcher', sentinelPassword: SENTINEL_PASSWORD },
      async ({ commands }) => {
        expect(await commands.client('INFO')).toContain(' db=3 ')
      },
    )
    await useRedis({ address: `${address}?sentinel_username=watcher&sentinel_password=${SENTINEL_PASSWORD}`, ca })
    expectNoReadablePassword(sentinel)
    expectNoReadablePassword(primary, false)
  })

  test('that refuse the user cause a different error than a Redis server that refuses the user', async () => {
    const primary = await secure.server({ requirepass: PASSWORD })
    const sentinel = await secure.sentinel('mine', primary, lines)
    const address = `rediss+sentinel://:${PASSWORD}@localhost:${sentinel.port}/mine`
    for (const login of [{}, { sentinelUsername: 'watcher', sentinelPassword: 'wrong' }]) {
      await expect(connectRedis({ address, ca, ...login })).rejects.toMatchObject({
        message: expect.stringMatching(/^The Redis Sentinels at .* refuse/),
        hint: expect.stringContaining('STAMPEDE_REDIS_SENTINEL_PASSWORD'),
      })
    }
    await expect(
      connectRedis({
        address: address.replace(PASSWORD, 'wrong'),
        ca,
        sentinelUsername: 'watcher',
        sentinelPassword: SENTINEL_PASSWORD,
      }),
    ).rejects.toMatchObject({ message: expect.stringMatching(/^Redis at .* refuses this user or password/) })
    const steps = await probeRedis({
      address,
      ca,
      namespace: 'default',
      username: '',
      password: null,
      secret: 'secret',
      sentinelUsername: 'watcher',
      sentinelPassword: SENTINEL_PASSWORD,
    })
    expect(steps.map(({ step, state }) => `${step} ${state}`).join(', ')).toBe(
      'dns ok, tcp ok, tls ok, auth ok, server ok, policy ok, secret ok, commands ok, scripts ok, pubsub ok',
    )
    expectNoReadablePassword(sentinel)
  })
})

describe.concurrent('a Redis Cluster of three nodes with TLS', () => {
  test.each([
    ['host names', 'localhost'],
    ['IP addresses', undefined],
  ])(
    'that announces %s is reached in all slots, and its certificates are checked by host name',
    async (_by, announced) => {
      const nodes = await secure.cluster(PASSWORD, announced)
      const address = `rediss+cluster://:${PASSWORD}@${nodes.map(({ port }) => `localhost:${port}`).join(',')}`
      await useRedis({ address, ca }, async ({ commands }) => {
        for (const key of ['a', 'b', 'c', 'd', 'e', 'f']) expect(await commands.set(key, key)).toBe('OK')
      })
      for (const node of nodes) expectNoReadablePassword(node, announced !== undefined)
      // The certificate is not valid for the IP address.
      await expect(
        connectRedis({ address: `rediss+cluster://:${PASSWORD}@127.0.0.1:${nodes[0]!.port}`, ca }),
      ).rejects.toMatchObject({ message: expect.stringContaining('for another host name') })
    },
  )
})

describe.concurrent('a missing database number', () => {
  test('is refused instead of using database 0', async () => {
    const server = await startRedis({ databases: '4' })
    await useRedis({ address: `${server.url}/3` })
    await expect(connectRedis({ address: `${server.url}/4` })).rejects.toMatchObject({
      code: 'cannot-start',
      message: `Redis at ${server.url}/4 has no database with that number.`,
    })
    const link = await connectRedis({ address: `${server.url}/3` })
    await server.crash()
    await server.restart({ databases: '2' })
    await new Promise((resolve) => setTimeout(resolve, 500))
    await expect(link.commands.set('key', 'in the wrong place')).rejects.toThrow()
    link.close()
    await useRedis({ address: server.url }, async ({ commands }) => expect(await commands.exists('key')).toBe(0))
    await server.stop()
  })
})

test.concurrent('the password file is read again for each connection', async () => {
  const server = await startRedis({ requirepass: 'old' })
  const passwordFile = join(folder, 'password')
  writeFileSync(passwordFile, 'old\n')
  await useRedis({ address: server.url, passwordFile }, async ({ commands }) => {
    writeFileSync(passwordFile, 'new\n')
    await server.crash()
    await server.restart({ requirepass: 'new' })
    await until('the connection with the new password', async () => (await commands.ping()) === 'PONG')
  })
  await server.stop()
})

test('a subscription that cannot be restored after a reconnect does not end the process', async () => {
  const server = await startRedis()
  const unhandled: unknown[] = []
  const note = (error: unknown) => unhandled.push(error)
  process.on('unhandledRejection', note)
  await useRedis({ address: server.url }, async ({ commands, subscriber }) => {
    // Redis closes the connections that have subscribed to a channel which is now forbidden.
    await commands.call('ACL', 'SETUSER', 'default', 'resetchannels')
    await until('the refusal', async () => String(await commands.call('ACL', 'LOG')).includes('{x}:channel'))
    expect(await subscriber.ping()).toBe('PONG')
    await setImmediate()
  })
  process.off('unhandledRejection', note)
  await server.stop()
  expect(unhandled).toEqual([])
})
