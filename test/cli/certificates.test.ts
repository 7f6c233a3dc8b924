import { execFileSync } from 'node:child_process'
import { createPrivateKey } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import http2 from 'node:http2'
import type { Http2SecureServer } from 'node:http2'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Task } from '../../src/shared/task/task.ts'
import { certificates } from '../support/certificates.ts'
import { runCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import type { Ended } from '../support/cli.ts'
import { useProxy } from '../support/http-proxy.ts'

/**
 * Runs the real command line with the kinds of certificates that companies use: keys with a passphrase, .p12 files,
 * private authorities.
 */

const PASSPHRASE = 'geheim {{not a variable}}'
const made = certificates()
const folder = temporaryFolder()
const file = (name: string, content: string): string => {
  writeFileSync(join(folder.path, name), content)
  return join(folder.path, name)
}
const ca = file('ca.pem', made.ca)
const cert = file('client.pem', made.client.cert)
const encrypted = createPrivateKey(made.client.key)
  .export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: PASSPHRASE })
  .toString()
const key = file('client.key', encrypted)
const plainKey = file('plain.key', made.client.key)
const passphrase = file('passphrase', `${PASSPHRASE}\n`)

const proxy = useProxy()

function pfx(name: string, ...flags: string[]): string {
  const path = join(folder.path, name)
  execFileSync(
    'openssl',
    ['pkcs12', '-export', ...flags, '-in', cert, '-inkey', plainKey, '-passout', `file:${passphrase}`, '-out', path],
    { stdio: 'pipe' },
  )
  return path
}

/**
 * Serves HTTP/1.1, HTTP/2 and OAuth tokens.
 * @param strict requires a client certificate.
 */
async function serve(strict: boolean): Promise<{ server: Http2SecureServer; url: string }> {
  const server = http2.createSecureServer(
    { ...made.good, allowHTTP1: true, ...(strict ? { ca: made.ca, requestCert: true, rejectUnauthorized: true } : {}) },
    (request, response) => {
      response.setHeader('content-type', 'application/json')
      response.end(request.url === '/token' ? '{"access_token":"abc","expires_in":3600}' : '{}')
    },
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return { server, url: `https://127.0.0.1:${(server.address() as AddressInfo).port}/` }
}

let strict: Awaited<ReturnType<typeof serve>>
let open: Awaited<ReturnType<typeof serve>>
beforeAll(async () => void ([strict, open] = await Promise.all([serve(true), serve(false)])))
afterAll(() => {
  strict.server.close()
  open.server.close()
  folder.remove()
})

/** @param start pass `runCli` if `env` has variables that Node itself reads at startup. */
function run(args: string[], env: NodeJS.ProcessEnv = {}, start = runCommand): Promise<Ended> {
  return start(['run', ...args, '-c', '1', '-n', '2', '--json'], {
    dataDir: folder.path,
    env: { NODE_EXTRA_CA_CERTS: '', SSL_CERT_FILE: '', SSL_CERT_DIR: '', ...env },
  })
}

function expectGood(ended: Ended): void {
  expect(summaryOf(ended).ledger, ended.stderr).toMatchObject({ completed: 2, failed: 0 })
}

describe('client certificate', () => {
  const trusting = (): string[] => [strict.url, '--cacert', ca]

  test('uses an encrypted key with the passphrase from a file, a named variable or STAMPEDE_KEY_PASSPHRASE', async () => {
    const flags = [...trusting(), '--cert', cert, '--key', key]
    expectGood(await run([...flags, '--key-pass-file', passphrase]))
    expectGood(await run([...flags, '--key-pass-env', 'MINE'], { MINE: PASSPHRASE }))
    expectGood(await run(flags, { STAMPEDE_KEY_PASSPHRASE: PASSPHRASE }))
  })

  test('accepts certificate and key in one PEM or PKCS#12 file, over HTTP/1.1 and HTTP/2', async () => {
    expectGood(
      await run([
        ...trusting(),
        '--cert',
        file('both.pem', `Bag Attributes\n  friendlyName: me\n${encrypted}${made.client.cert}`),
        '--key-pass-file',
        passphrase,
      ]),
    )
    const p12 = pfx('client.p12')
    expectGood(await run([...trusting(), '--cert', p12, '--key-pass-file', passphrase, '--http1']))
    expectGood(await run([...trusting(), '--cert', p12, '--key-pass-file', passphrase, '--http2']))
    expectGood(await run([...trusting(), '--proxy', proxy.url, '--cert', p12, '--key-pass-file', passphrase]))
  })

  test('explains what is wrong when the key cannot be opened', async () => {
    const flags = [...trusting(), '--cert', cert, '--key', key]
    const errorOf = async (...args: Parameters<typeof run>): Promise<string> => {
      const { code, stdout, stderr } = await run(...args)
      expect(code).toBe(3)
      return stdout + stderr
    }
    expect(await errorOf(flags)).toMatch(/The key of the client certificate is encrypted\./)
    expect(await errorOf([...flags, '--key-pass-env', 'MINE'], { MINE: 'wrong' })).toContain(
      'The passphrase for the key of the client certificate is wrong.',
    )
    expect(await errorOf([...trusting(), '--cert', pfx('old.pfx', '-legacy'), '--key-pass-file', passphrase])).toMatch(
      /old encryption algorithm/,
    )
  })

  test('never prints its key or passphrase, and keeps the stored ones when a masked task is run', async () => {
    const task = file(
      'task.yaml',
      `name: guarded\nload: { rate: 2, duration: 1s }\nrequest: { url: '${strict.url}' }\ntransport:\n  pfx: ${readFileSync(pfx('again.p12')).toString('base64')}\n  passphrase: "geheim {{'{{'}}not a variable}}"\n  cacert: ${JSON.stringify(made.ca)}\n`,
    )
    const options = { dataDir: folder.path }
    const created = await runCommand(['task', 'create', task, '--json'], options)
    const { id } = JSON.parse(created.stdout) as Task
    const shown = await runCommand(['task', 'show', id, '--json'], options)
    const explained = await runCommand(['run', task, '--explain'], options)
    for (const { stdout, stderr } of [created, shown, explained])
      expect(stdout + stderr).not.toMatch(/geheim|MII[A-Za-z0-9+/]{60}.*"pfx"/)
    expect((JSON.parse(shown.stdout) as Task).spec.transport).toMatchObject({ pfx: '•••', passphrase: '•••' })
    expectGood(await runCommand(['run', task, '-r', '2', '-n', '2', '--json'], options))
  })
})

describe('certificate authority that only the system store trusts', () => {
  const env = { SSL_CERT_FILE: ca }

  test('is trusted over HTTP/1.1, HTTP/2 and a proxy', async () => {
    for (const flags of [['--http1'], ['--http2'], []]) expectGood(await run([open.url, ...flags], env, runCli))
    expectGood(await run([open.url, '--proxy', proxy.url], env, runCli))
    expectGood(await run([open.url], { NODE_EXTRA_CA_CERTS: ca }, runCli))
  })

  test('is trusted for the token request and for each step', async () => {
    const task = file(
      'steps.yaml',
      `name: steps\nload: { connections: 1, requests: 2 }\nauth: { type: oauth2, tokenUrl: '${open.url}token', clientId: me, clientSecret: x }\nsteps:\n  - { name: a, request: { url: '${open.url}' } }\n`,
    )
    expectGood(
      await runCli(['run', task, '--json'], {
        dataDir: folder.path,
        env: { NODE_EXTRA_CA_CERTS: '', SSL_CERT_DIR: '', ...env },
      }),
    )
  })

  test('is needed: without it, requests fail with a TLS error', async () => {
    expect(summaryOf(await run([open.url])).errors).toMatchObject([{ kind: 'tls' }])
  })
})
