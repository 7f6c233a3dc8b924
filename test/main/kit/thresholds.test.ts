import { readFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { parse } from 'yaml'
import { execute } from '../../../src/main/kit/run.ts'
import { entries as scripts } from '../../support/entries.ts'

/** Runs with thresholds against a local server, among them the example of docs/reference/checks.md. */

const entries = { ...scripts, renderer: new URL('../../../src/renderer/', import.meta.url) }

let server: Server
let url: string

beforeAll(async () => {
  server = createServer((request, response) => {
    response.statusCode = request.url === '/pay' ? 500 : 200
    response.end('ok')
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
})
afterAll(() => {
  server.closeAllConnections()
  server.close()
})

const run = (task: Record<string, unknown>) =>
  execute(
    {
      load: { rate: 20, duration: '1s' },
      steps: [
        { name: 'login', request: { url: `${url}/login` } },
        { name: 'order', request: { url: `${url}/order` } },
        { name: 'pay', request: { url: `${url}/pay` } },
      ],
      flow: ['login', { transaction: 'checkout', do: ['order', 'pay'] }],
      ...task,
    },
    { allowSaturated: true },
    new AbortController().signal,
    entries,
  )

test('applies thresholds to a step and to a transaction', async () => {
  const summary = await run({ thresholds: ['login: errors < 1%', 'login: p95 < 1m', 'checkout: errors < 1%'] })
  expect(summary).toMatchObject({
    verdict: 'failed',
    reason: 'checkout: The error rate was 100%, the threshold is checkout: errors<1%.',
    thresholds: [
      { expression: 'login: errors<1%', value: 0, ok: true },
      { expression: 'login: p95<60s', ok: true },
      { expression: 'checkout: errors<1%', value: 100, unit: '%', ok: false },
    ],
  })
})

test('counts requests and iterations, and waits until the end for lower limits', async () => {
  const thresholds = ['requests > 59', 'iterations >= 20', 'iterations > 20', 'login: requests >= 1/m', 'requests < 60']
  const summary = await run({ thresholds, abortOnFail: false })
  expect(summary).toMatchObject({
    reason: 'The number of iterations was 20, the threshold is iterations>20; also failed: requests<60.',
    thresholds: [
      { value: 60, unit: '', ok: true },
      { value: 20, unit: '', ok: true },
      { value: 20, ok: false },
      { unit: '/m', ok: true },
      { value: 60, ok: false },
    ],
  })
  expect(summary.events.filter(({ kind }) => kind === 'threshold-crossed')).toMatchObject([
    { detail: { expression: 'requests<60' } },
  ])
})

test('stops as soon as a threshold of a step fails', async () => {
  const load = { rate: 20, duration: '1m' }
  const summary = await run({ load, thresholds: ['pay: errors < 1%'], abortOnFail: true })
  expect(summary).toMatchObject({ verdict: 'failed', thresholds: [{ ok: false }] })
  expect(summary.run.durationMs).toBeLessThan(30_000)
})

test('accepts the thresholds in the docs', async () => {
  const docs = readFileSync(new URL('../../../docs/reference/checks.md', import.meta.url), 'utf8')
  const example = /```yaml\n([^]*?)```/.exec(docs.slice(docs.indexOf('\n## Thresholds\n')))![1]!
  const { thresholds } = await run(parse(example))
  expect(thresholds.map(({ expression }) => expression)).toEqual([
    'p99<200ms',
    'errors<1%',
    'requests>=50/s',
    'login: p95<300ms',
    'checkout: errors<1%',
  ])
})

test('applies thresholds of k6 to the whole run and to a step', async () => {
  const { thresholds } = await run({
    thresholds: [
      'http_req_duration{name:login}: p(95)<60000',
      { 'http_reqs{name:pay}': 'count>19' },
      { http_reqs: 'rate>1' },
      'http_req_waiting: p(99.9)<60000',
      'dropped_iterations: count==0',
    ],
  })
  expect(thresholds).toMatchObject([
    { expression: 'login: p95<60s', ok: true },
    { expression: 'pay: requests>19', value: 20, ok: true },
    { expression: 'requests>1/s', ok: true },
    { expression: 'firstByte.p99.9<60s', value: expect.any(Number), ok: true },
    { expression: 'dropped<=0', value: 0, ok: true },
  ])
})
