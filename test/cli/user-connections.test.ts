import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { runCli, summaryOf, type Ended } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startChallengeServer } from '../support/challenge-server.ts'
import { connectionLog } from '../support/connection-log.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

function run(args: string[], env: NodeJS.ProcessEnv = {}): Promise<Ended> {
  return runCli(['run', ...args, '-k', '--json'], { dataDir: folder.path, env })
}

function script(options: object, body: string, more = ''): string {
  const file = join(folder.path, 'test.js')
  const head = `import http from 'k6/http'\nexport const options = ${JSON.stringify(options)}`
  writeFileSync(file, `${head}\nexport default function () { ${body} }\n${more}`)
  return file
}

test('each user of a script has an HTTP/2 connection from K6_LOCAL_IPS, and the result names the protocol', async () => {
  const { url, used, paths } = await connectionLog()
  const setup = `export function setup() { http.get('${url}/setup') }`
  const file = script({ vus: 3, iterations: 12 }, `http.get('${url}/' + __VU)`, setup)
  const ended = await run([file, '--http2'], { K6_LOCAL_IPS: '127.0.0.2-127.0.0.4' })
  expect(summaryOf(ended).run.lane).toBe('http2')
  expect(paths()).toEqual(['/1', '/2', '/3', '/setup'])
  expect(new Set(used().map(({ source }) => source))).toEqual(new Set(['127.0.0.2', '127.0.0.3', '127.0.0.4']))
})

test('--local-ips spreads the connections of a single request', async () => {
  const { url, used } = await connectionLog()
  await run([url, '-c', '1', '-n', '4', '--http1', '--connection-scope', 'iteration', '--local-ips', '127.0.1.0/30'])
  expect(used().map(({ source }) => source)).toEqual(['127.0.1.1', '127.0.1.2', '127.0.1.1', '127.0.1.2'])
})

test('with --tls-resumption, only the first connection of a user has a full handshake', async () => {
  const { url, used } = await connectionLog()
  await run([script({ iterations: 3, noConnectionReuse: true }, `http.get('${url}')`), '--tls-resumption'])
  expect(used().map(({ isResumed }) => isResumed)).toEqual([false, true, true])
})

test('an invalid list of source addresses is refused', async () => {
  const { url } = await connectionLog()
  expect(await run([url, '--local-ips', 'eth0'])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('IP addresses'),
  })
})

test('a script logs in with NTLM once per connection, and its password is not shown', async () => {
  const { url, attempts } = await startChallengeServer({ scheme: 'NTLM' })
  const options = { iterations: 5, thresholds: { http_req_failed: ['rate==0'], http_reqs: ['count==7'] } }
  const ended = await run([script(options, `http.get('${url.replace('//', '//ann:secret-ann@')}', { auth: 'ntlm' })`)])
  expect(ended.code).toBe(0)
  expect(attempts.map(({ user }) => user)).toEqual(['', '', ...Array(5).fill('ann')])
  expect(ended.stdout + ended.stderr).not.toContain('secret-ann')
})
