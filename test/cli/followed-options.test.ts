import { mkdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { certificates } from '../support/certificates.ts'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'

function run(options: object, url: string, init = '') {
  const { path, remove } = temporaryFolder()
  onTestFinished(remove)
  mkdirSync(join(path, 'data'))
  writeFileSync(
    join(path, 'a.js'),
    `import http from 'k6/http'
    export const options = ${JSON.stringify(options)}
    ${init}
    export default () => { http.get('${url}') }`,
  )
  return runCli(['run', 'a.js'], { dataDir: join(path, 'data'), cwd: path })
}

test.each([
  [
    {
      tlsVersion: { max: 'tls1.2' },
      tlsCipherSuites: ['TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384', 'TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384'],
    },
    /^TLSv1.2 .*AES256-GCM/,
  ],
  [{ tlsVersion: 'tls1.1' }, /^TLSv1.1 /],
  [
    { tlsCipherSuites: ['TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305'], dns: { ttl: '1m' }, systemTags: ['status'] },
    /^TLSv1.3 /,
  ],
])('a script with %j connects as it says, without a warning', async (options, expected) => {
  const seen = []
  const server = createServer(
    { ...certificates().good, minVersion: 'TLSv1', ciphers: 'DEFAULT:@SECLEVEL=0' },
    ({ socket }, response) => {
      seen.push(`${socket.getProtocol()} ${socket.getCipher().name}`)
      response.end()
    },
  )
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  const url = `https://127.0.0.1:${server.address().port}/`
  const { code, stderr } = await run({ ...options, insecureSkipTLSVerify: true }, url)
  expect([code, seen], stderr).toEqual([0, [expect.stringMatching(expected)]])
  expect(stderr).not.toMatch(/tlsVersion|tlsCipherSuites|dns|systemTags/)
})

const stages = [1, 0].map((share) => ({ duration: '10s', target: share * 10 }))
const ramp = { executor: 'ramping-vus', startVUs: 0, stages, gracefulRampDown: '0s' }

test.each([
  ['options.hosts', { dns: { select: 'first' } }, ''],
  ['tls1.0, tls1.1', { tlsVersion: 'ssl3.0' }, ''],
  ['Add a current one', { tlsCipherSuites: ['TLS_RSA_WITH_RC4_128_SHA'] }, ''],
  ['transport.certificates', { tlsAuth: [certificates().good, certificates().named] }, ''],
  ['Add status to systemTags', { systemTags: ['url'], thresholds: { 'http_reqs{status:500}': ['count<1'] } }, ''],
  [
    'Read it within a function',
    { scenarios: { a: { executor: 'shared-iterations', env: { SHOP: 'a' } } } },
    'const shop = __ENV.SHOP',
  ],
  [
    '(__VU - 1) % 10 + 1',
    { scenarios: { a: ramp, b: { ...ramp, startTime: '10s' } } },
    'const account = `user${__VU}`',
  ],
])('a script that k6 would run differently is refused with "%s"', async (hint, options, init) => {
  const { url, seen } = await serve('')
  const { code, stderr } = await run(options, url, init)
  expect([code, seen, stderr]).toEqual([2, [], expect.stringContaining(hint)])
})
