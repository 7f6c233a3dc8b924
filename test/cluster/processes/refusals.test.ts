import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Redis } from 'ioredis'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { certificates, type Certificate } from '../../support/certificates.ts'
import { runCli, startCli, type Ended } from '../../support/cli.ts'
import { ClusterProcesses } from '../../support/cluster.ts'
import { freePort, startRedis, type RedisServer } from '../../support/redis.ts'

let cluster: ClusterProcesses
const running: RedisServer[] = []
const folder = mkdtempSync(join(tmpdir(), 'stampede-refusals-'))

beforeAll(async () => {
  cluster = await ClusterProcesses.start()
  await cluster.worker('member', { env: { STAMPEDE_SECRET: 'right' } })
})

afterAll(async () => {
  await cluster?.stop()
  await Promise.all(running.map((server) => server.stop()))
  rmSync(folder, { recursive: true, force: true })
})

async function started(options: Record<string, string>): Promise<RedisServer> {
  const server = await startRedis(options)
  running.push(server)
  return server
}

/** Starts a worker. Expects an explanation without a stack trace, and this exit code. */
async function expectRefused(args: string[], env: NodeJS.ProcessEnv, message: RegExp, code = 3): Promise<Ended> {
  const ended = await runCli(['worker', ...args], { dataDir: cluster.newDataDir(), env })
  expect(ended.stderr).toMatch(message)
  expect(ended.stderr).not.toMatch(/\bat .*\.(js|ts):\d/)
  expect(ended.code).toBe(code)
  return ended
}

/** Starts a worker. Expects it to wait for its Redis with an explanation, and then stops it. */
async function expectWaiting(args: string[], env: NodeJS.ProcessEnv, message: RegExp): Promise<Ended> {
  const worker = startCli(['worker', ...args], { dataDir: cluster.newDataDir(), env })
  await worker.waitForOutput(message)
  worker.child.kill()
  const ended = await worker.ended
  expect(ended.stderr).toMatch(/Waiting for Redis\./)
  expect(ended.stderr).not.toMatch(/\bat .*\.(js|ts):\d/)
  return ended
}

describe('a node that cannot join the cluster explains why, and exits unless it can wait for a change', () => {
  test('when its secret differs from that of the cluster', async () => {
    for (const role of ['worker', 'sentinel', 'serve']) {
      const ended = await runCli(
        [
          role,
          ...(role === 'serve' ? ['--port', '0'] : []),
          '--redis',
          cluster.redis.url,
          '--namespace',
          cluster.namespace,
        ],
        { dataDir: cluster.newDataDir(), env: { STAMPEDE_SECRET: 'wrong one' } },
      )
      expect(ended.stderr).toMatch(/another secret/)
      expect(ended.stdout + ended.stderr).not.toContain('wrong one')
      expect(ended.code).toBe(3)
    }
  })

  test('when Redis cannot be reached, or the password is wrong or missing, without printing the password', async () => {
    await expectWaiting(['--redis', `redis://127.0.0.1:${await freePort()}`], {}, /refuses the connection/)
    const locked = await started({ requirepass: 'right' })
    const since = performance.now()
    const ended = await expectWaiting(
      [],
      { STAMPEDE_REDIS_URL: locked.url.replace('://', '://:mistyped@') },
      /refuses this user or password/,
    )
    expect(ended.stderr + ended.stdout).not.toContain('mistyped')
    await expectWaiting(['--redis', locked.url], {}, /needs a password/)
    const client = new Redis({ port: locked.port, password: 'right' })
    const received = Number(/total_connections_received:(\d+)/.exec(await client.info('stats'))?.[1])
    client.disconnect()
    // One for this client, and one for each attempt of a node, which pauses for 250 ms or more before the next.
    // `main/app/nodes/refused-password.test.ts` has the exact numbers.
    expect(received).toBeLessThanOrEqual(6 + 2 * Math.floor((performance.now() - since) / 500))
  })

  test('when Redis is a read-only replica', async () => {
    const replica = await started({ replicaof: `127.0.0.1 ${cluster.redis.port}` })
    await expectWaiting(['--redis', replica.url], {}, /read-only replica/)
  })

  test('with exit code 2 when the address, the namespace or a flag is invalid', async () => {
    await expectRefused(['--redis', 'http://127.0.0.1:1'], {}, /redis:\/\//, 2)
    await expectRefused(['--redis', cluster.redis.url, '--namespace', 'No Such'], {}, /namespace/, 2)
    await expectRefused(['--redis', cluster.redis.url, '--secret', 'x'], {}, /--secret/, 2)
  })

  test('when the TLS certificate has expired, is for another host or has an unknown signer', async () => {
    const { ca, expired, wrongHost, selfSigned, good } = certificates()
    const file = join(folder, 'ca.pem')
    writeFileSync(file, ca)
    for (const [name, certificate, message] of [
      ['expired', expired, /has expired/],
      ['other', wrongHost, /another host name/],
      ['self-signed', selfSigned, /from an unknown authority/],
    ] as const) {
      await expectWaiting(
        ['--redis', await withTls(name, certificate)],
        { NODE_EXTRA_CA_CERTS: file, STAMPEDE_SECRET: 'x' },
        message,
      )
    }
    await expectWaiting(['--redis', await withTls('good', good)], { STAMPEDE_SECRET: 'x' }, /from an unknown authority/)
  })
})

async function withTls(name: string, { key, cert }: Certificate): Promise<string> {
  for (const [ending, text] of [
    ['key', key],
    ['pem', cert],
    ['ca', certificates().ca],
  ] as const)
    writeFileSync(join(folder, `${name}.${ending}`), text)
  const port = await freePort()
  await started({
    'tls-port': String(port),
    'tls-cert-file': join(folder, `${name}.pem`),
    'tls-key-file': join(folder, `${name}.key`),
    'tls-ca-cert-file': join(folder, `${name}.ca`),
    'tls-auth-clients': 'no',
  })
  return `rediss://localhost:${port}`
}
