import { readFileSync, writeFileSync } from 'node:fs'
import { constants, createServer } from 'node:http2'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { runCli, summaryOf } from '../support/cli.ts'
import { portOf } from '../support/closing.ts'
import { PATIENT } from '../support/entries.ts'
import { temporaryFolder } from '../support/folder.ts'

/** @param task a task, or the text of a k6 script. */
async function run(task: object | string, ...flags: string[]) {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const file = typeof task === 'string' ? 'test.js' : 'task.json'
  writeFileSync(join(folder.path, file), typeof task === 'string' ? task : JSON.stringify(task))
  const options = { cwd: folder.path, dataDir: join(folder.path, 'data') }
  const ended = await runCli(['run', file, '--timeout', PATIENT, '--json', ...flags], options)
  const read = (name: string): string => readFileSync(join(folder.path, name), 'utf8')
  return { code: ended.code, summary: summaryOf(ended), read }
}

test.each([
  ['check', { checks: ['$.correct == true'] }, '$.correct == true'],
  ['test', { after: "pm.test('is correct', () => pm.expect(pm.response.json().correct).to.be.true)" }, 'is correct'],
])('default checks do not lift the share of a %s, and JUnit names it with its count', async (_, written, name) => {
  let carts = 0
  const { url } = await serve(({ path }) => JSON.stringify({ correct: path !== '/cart' || ++carts % 20 !== 0 }))
  const step = (path: string) => ({ name: path, request: { url: url + path } })
  const steps = [...['home', 'list', 'item', 'add'].map(step), { ...step('cart'), ...written }]
  const task = { load: { users: 1, iterations: 100 }, steps, thresholds: ['checks > 99%'] }
  const { code, summary, read } = await run(task, '-o', 'junit.xml', '-o', 'k6=k6.json')
  expect([code, summary.thresholds]).toMatchObject([99, [{ value: 95 }]])
  expect(JSON.parse(read('k6.json')).metrics.checks.values).toEqual({ rate: 0.95, passes: 95, fails: 5 })
  expect(read('junit.xml')).toContain(`<failure type="check" message="cart: ${name}: failed 5 of 100 times"/>`)
})

test.each([
  ['a request', (url: string) => ({ request: { url } })],
  [
    'a step and the request of its code',
    (url: string) => ({ steps: [{ request: { url }, before: `await pm.sendRequest('${url}')` }] }),
  ],
])('%s: a stream that is refused and sent again counts once', async (_, workload) => {
  let [streams, served] = [0, 0]
  const server = createServer().on('stream', (stream) => {
    stream.on('error', () => {})
    if (++streams % 3 === 0) return stream.close(constants.NGHTTP2_REFUSED_STREAM)
    served++
    stream.respond({ ':status': 200 }, { endStream: true })
  })
  onTestFinished(() => void server.close())
  const sending = workload(`http://127.0.0.1:${await portOf(server)}/`)
  const load = { users: 1, iterations: 'steps' in sending ? 30 : 60 }
  const { code, summary } = await run({
    load,
    ...sending,
    transport: { protocol: 'http2' },
    thresholds: ['requests > 80'],
  })
  expect([code, served, summary.requests, summary.thresholds]).toMatchObject([
    99,
    60,
    { sent: 60, resent: 29 },
    [{ value: 60 }],
  ])
})

test('a request that is sent again after GOAWAY counts once', async () => {
  let served = 0
  const server = createServer().on('session', (session) => {
    let [streams, lastServed] = [0, 0]
    session.on('error', () => {})
    session.on('stream', (stream) => {
      stream.on('error', () => {})
      if (++streams > 2) return session.goaway(constants.NGHTTP2_NO_ERROR, lastServed)
      lastServed = stream.id!
      served++
      stream.respond({ ':status': 200 }, { endStream: true })
    })
  })
  onTestFinished(() => void server.close())
  const { code, summary } = await run({
    load: { users: 1, iterations: 20 },
    request: { url: `http://127.0.0.1:${await portOf(server)}/` },
    transport: { protocol: 'http2' },
    thresholds: ['requests > 22'],
  })
  expect([code, served, summary.requests, summary.thresholds]).toMatchObject([
    99,
    20,
    { sent: 20, resent: 9 },
    [{ value: 20 }],
  ])
})

test('a task whose iterations all fail before their first request ends like one without a response', async () => {
  const { url, seen } = await serve()
  const load = { users: 1, iterations: 3 }
  const broken = { load, steps: [{ name: 'order', request: { url }, before: 'sign()' }] }
  // A scenario that rightly sends nothing does not hide it.
  const idle = { load, steps: [{ request: { url }, before: 'pm.execution.skipRequest()' }] }
  for (const task of [broken, { scenarios: { broken, idle } }]) {
    const { code, summary } = await run(task)
    expect([code, summary.ending.cause, seen]).toEqual([4, 'no-response', []])
    expect(summary.reason).toMatch(/^No request was sent, because .*: order: .*sign is not defined\.$/)
  }
})

test('a script that always throws before its first request has no response, and the exit code of k6', async () => {
  const { code, summary } = await run('export default function () { sign() }')
  expect([code, summary.ending]).toEqual([0, { outcome: 'no-response', cause: 'script-no-response', warnings: [] }])
  expect(summary.reason).toContain('sign is not defined')
})
