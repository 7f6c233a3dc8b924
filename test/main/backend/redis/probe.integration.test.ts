import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { connectRedis } from '../../../../src/main/backend/redis/link/connection.ts'
import { openRedisClusterState } from '../../../../src/main/backend/redis/cluster/cluster-state.ts'
import { probeRedis, type ProbeOptions } from '../../../../src/main/backend/redis/probe.ts'
import type { ConnectionStep } from '../../../../src/shared/contract/contract.ts'
import { translate } from '../../../../src/shared/locales/translate.ts'
import { certificates } from '../../../support/certificates.ts'
import { freePort, startRedis, startRedisSentinel, type RedisServer } from '../../../support/redis.ts'
import { holdRefusingPort } from '../../../support/refusing-port.ts'
import '../../../support/unknown-hosts.mjs'
import { waitForSlowRedis } from '../../../support/redis-time.ts'

waitForSlowRedis()

const running: { stop(): Promise<void> }[] = []
afterAll(() => Promise.all(running.map((server) => server.stop())))

async function started(options?: Record<string, string>): Promise<RedisServer> {
  const server = await startRedis(options)
  running.push(server)
  return server
}

const probe = (options: Partial<ProbeOptions>): Promise<ConnectionStep[]> =>
  probeRedis({ address: '', namespace: 'default', username: '', password: null, secret: null, ca: '', ...options })
/** Returns the steps as `dns ok, tcp ok, …`. */
const statesOf = (steps: readonly ConnectionStep[]): string =>
  steps.map(({ step, state }) => `${step} ${state}`).join(', ')
const rehearsal = (state: string): string => `commands ${state}, scripts ${state}, pubsub ${state}`
const textOf = (steps: readonly ConnectionStep[], wanted: ConnectionStep['step']): string => {
  const found = steps.find(({ step }) => step === wanted)
  return found === undefined
    ? ''
    : [found.detail, found.hint].flatMap((sentence) => (sentence === null ? [] : translate('en', sentence))).join(' ')
}

describe('probeRedis', () => {
  let server: RedisServer
  beforeAll(async () => {
    server = await started({ requirepass: 'right' })
  })

  test('fails for a user that may not run scripts', async () => {
    const admin = await connectRedis({ address: server.url, password: 'right' })
    await admin.commands.call('ACL', ...'SETUSER plain on >p ~* &* +@all -@scripting'.split(' '))
    admin.close()
    expect(statesOf(await probe({ address: server.url, username: 'plain', password: 'p' }))).toContain('failed')
  })

  test('passes all steps with the right password', async () => {
    const steps = await probe({ address: server.url, password: 'right' })
    expect(statesOf(steps)).toBe(
      `dns skipped, tcp ok, tls skipped, auth ok, server ok, policy ok, secret ok, ${rehearsal('ok')}`,
    )
    expect(textOf(steps, 'auth')).toBe('logged in as default')
    expect(textOf(steps, 'server')).toMatch(/^(Redis|Valkey) \d/)
    expect(textOf(steps, 'secret')).toContain('is free')
  })

  test('leaves nothing behind', async () => {
    const link = await connectRedis({ address: server.url, password: 'right' })
    expect(await link.commands.dbsize()).toBe(0)
    link.close()
  })

  test('fails at the DNS step for an unknown host', async () => {
    const steps = await probe({ address: 'redis://no-such-host.invalid' })
    expect(statesOf(steps)).toBe(
      `dns failed, tcp skipped, tls skipped, auth skipped, server skipped, policy skipped, secret skipped, ${rehearsal('skipped')}`,
    )
    expect(textOf(steps, 'dns')).toContain('an unknown host name. Correct the host')
  })

  test('fails at the TCP step for a closed port', async () => {
    const closed = await holdRefusingPort()
    const steps = await probe({ address: `redis://127.0.0.1:${closed.port}` })
    await closed.release()
    expect(statesOf(steps)).toMatch(/^dns skipped, tcp failed, tls skipped/)
    expect(textOf(steps, 'tcp')).toContain('refuses the connection. Start Redis there')
  })

  test('fails at the login, and distinguishes a missing from a wrong password', async () => {
    const wrong = await probe({ address: server.url, password: 'wrong' })
    expect(statesOf(wrong)).toMatch(/tls skipped, auth failed, server skipped/)
    expect(textOf(wrong, 'auth')).toContain('refuses this user or password')
    expect(textOf(await probe({ address: server.url }), 'auth')).toContain('needs a password')
  })

  test('fails at the server step for a replica', async () => {
    const replica = await started({ replicaof: `127.0.0.1 ${server.port}`, masterauth: 'right' })
    const steps = await probe({ address: replica.url })
    expect(statesOf(steps)).toMatch(/auth ok, server failed, policy skipped/)
    expect(textOf(steps, 'server')).toContain('read-only replica')
  })

  test('warns about a server that deletes data when it is full', async () => {
    const steps = await probe({
      address: (await started({ maxmemory: '100mb', 'maxmemory-policy': 'allkeys-lru' })).url,
    })
    expect(statesOf(steps)).toMatch(/server ok, policy warning, secret ok/)
    expect(textOf(steps, 'policy')).toContain('(allkeys-lru)')
  })

  test('fails for a namespace with another secret, and passes with the right secret', async () => {
    const link = await connectRedis({ address: server.url, password: 'right' })
    const cluster = await openRedisClusterState(link, { namespace: 'team-a', secret: 'the secret of team a' })
    const asked = { address: server.url, password: 'right', namespace: 'team-a' }
    expect(textOf(await probe({ ...asked, secret: 'the secret of team a' }), 'secret')).toBe(
      'matches the cluster in the namespace team-a',
    )
    const steps = await probe({ ...asked, secret: 'some other secret' })
    expect(statesOf(steps)).toMatch(/policy ok, secret failed, commands skipped/)
    expect(textOf(steps, 'secret')).toContain('another secret Give this node the same secret')
    await cluster.close()
    link.close()
  })

  test('finds the primary through Redis Sentinel', async () => {
    const sentinel = await startRedisSentinel('mine', await started())
    running.push(sentinel)
    expect(statesOf(await probe({ address: `redis+sentinel://127.0.0.1:${sentinel.port}/mine` }))).toMatch(
      /tcp ok, tls skipped, auth ok, server ok/,
    )
  })

  describe('over TLS', () => {
    const folder = mkdtempSync(join(tmpdir(), 'stampede-probe-tls-'))
    afterAll(() => rmSync(folder, { recursive: true, force: true }))

    test('fails for an unknown certificate, and shows when a valid one expires', async () => {
      const { ca, good } = certificates()
      for (const [name, text] of [
        ['key', good.key],
        ['pem', good.cert],
        ['ca', ca],
      ] as const)
        writeFileSync(join(folder, name), text)
      const port = await freePort()
      await started({
        'tls-port': String(port),
        'tls-cert-file': join(folder, 'pem'),
        'tls-key-file': join(folder, 'key'),
        'tls-ca-cert-file': join(folder, 'ca'),
        'tls-auth-clients': 'no',
      })
      const steps = await probe({ address: `rediss://localhost:${port}`, ca })
      expect(statesOf(steps)).toBe(
        `dns ok, tcp ok, tls ok, auth ok, server ok, policy ok, secret ok, ${rehearsal('ok')}`,
      )
      expect(textOf(steps, 'tls')).toMatch(/^TLSv1\.\d, the certificate expires in (29|30) days$/)
      const unknown = await probe({ address: `rediss://localhost:${port}` })
      expect(statesOf(unknown)).toMatch(/tcp ok, tls failed, auth skipped/)
      expect(textOf(unknown, 'tls')).toContain('from an unknown authority')
      const plain = await probe({ address: `rediss://127.0.0.1:${server.port}` })
      expect(statesOf(plain)).toMatch(/tcp ok, tls failed/)
    })
  })
})

test('an address outside this machine needs a secret, and gets warnings without a password or TLS', async () => {
  const server = await started()
  // 0.0.0.0 reaches this machine, but is not a loopback address.
  const steps = await probe({ address: `redis://0.0.0.0:${server.port}` })
  expect(statesOf(steps)).toContain(
    'dns skipped, tcp ok, tls skipped, auth warning, server ok, policy ok, secret failed',
  )
  expect(textOf(steps, 'tls')).toContain('are sent unencrypted. Write rediss:// if Redis supports')
})

test('an invalid address is refused', async () => {
  await expect(probe({ address: 'localhost' })).rejects.toMatchObject({ code: 'bad-input' })
})
