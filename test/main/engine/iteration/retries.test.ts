import { describe, expect, test } from 'vitest'
import { retryAfterMs } from '../../../../src/main/engine/iteration/retries.ts'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { retriedRequests } from '../../../../src/shared/results/verdict/user-warnings.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { runCode } from '../../../support/code-run.ts'
import { manualExample } from '../../../support/manual-example.ts'
import { runUsers, step, type Seen } from '../../../support/simulated-users.ts'
import { startSite } from '../../../support/site.ts'

const ONCE = { users: 1, iterations: 1 }
const sent = (seen: Seen[]): string[] => seen.map(({ step: name, at }) => `${name} ${Math.round(at)}`)
const after = (wait: string, status = 429) => ({ status, fields: [`Retry-After: ${wait}`] })
/** The answers of each step in turn, and then 200. */
const inTurn = (answers: Record<string, object[]>) => (seen: Seen) => answers[seen.step]?.shift() ?? {}

test('waits for Retry-After, sends the same request, and checks only the last response', async () => {
  const steps = [
    step('a', { retry: true, extract: { id: '$.id' }, thinkTime: '1s' }, '&key={{uuid}}&at={{now}}&r={{string 9}}'),
    step('b', {}, '&id={{step.id}}'),
  ]
  const { seen, aggregate } = await runUsers(
    { load: ONCE, steps, flow: [{ transaction: 't', do: ['a', 'b'] }] },
    inTurn({ a: [after('2'), after('0', 503), { body: '{"id":7}' }] }),
  )
  expect(sent(seen)).toEqual(['a 0', 'a 2010', 'a 2020', 'b 3030'])
  expect(new Set(seen.slice(0, 3).map(({ text }) => text)).size).toBe(1)
  expect(aggregate.figures.sent()).toMatchObject({ requests: 4, retries: 2 })
  expect(aggregate.ledger()).toMatchObject({ completed: 1, failed: 0 })
  expect(aggregate.figures.steps().map((one) => [one.requests, one.failed, Math.round(one.responseTime.max!)])).toEqual(
    [
      [3, 0, 10],
      [1, 0, 10],
      [1, 0, 40],
    ],
  )
  const warning = retriedRequests({ spec: {}, results: { requests: { sent: 4, retries: 2 } } })
  expect(warning?.params).toEqual({ n: '2', requests: '4' })
})

test('a refused attempt is no success of its step', async () => {
  const thresholds = ['a: succeeded > 1', 'a: errors < 30%', 'a: requests > 1']
  const task = { load: { users: 1, iterations: 2 }, steps: [step('a', { retry: true })], thresholds }
  const { aggregate } = await runUsers(task, inTurn({ a: Array(5).fill(after('0')) }))
  expect(aggregate.figures.thresholds().map(({ value }) => value)).toEqual([1, 50, 6])
  expect(aggregate.figures.steps()).toMatchObject([{ requests: 6, failed: 1, retried: 4 }])
})

test('each execution of a step has UUIDs of its own', async () => {
  const steps = [step('a', { retry: true }, '&key={{uuid}}')]
  const { seen } = await runUsers({ load: ONCE, steps, flow: [{ repeat: 3, do: ['a'] }] })
  expect(new Set(seen.map(({ text }) => text)).size).toBe(3)
})

test('doubles the back-off with a jitter for each user, and fails with the last refusal', async () => {
  const task = { load: { users: 20, iterationsPerUser: 1 }, steps: [step('a', { retry: true })] }
  const { seen, aggregate } = await runUsers(task, () => ({ status: 503 }))
  const ofUsers = [...Map.groupBy(seen, ({ n }) => n).values()]
  const factors = ofUsers.flatMap((all) => all.slice(1).map(({ at }, i) => (at - all[i].at - 10) / (1000 * 2 ** i)))
  expect(new Set(factors).size).toBe(60)
  expect(factors.filter((factor) => factor < 0.5 || factor > 1.5)).toEqual([])
  expect(aggregate.errors()).toMatchObject([{ status: 503, count: 20 }])
})

test('other statuses are not retried, and too long a Retry-After fails the step', async () => {
  const steps = ['a', 'b'].map((name) => step(name, { retry: { status: 429 }, onFailure: 'fail-at-end' }))
  const { seen, aggregate } = await runUsers({ load: ONCE, steps }, inTurn({ a: [after('1', 503)], b: [after('121')] }))
  expect(sent(seen)).toEqual(['a 0', 'b 10'])
  expect(aggregate.errors().map(({ message }) => message)).toContain(
    'b: status 429 with a Retry-After of more than 2m, the longest wait for a retry',
  )
})

test('a parallel step keeps the values that it has sent, and the group lasts as long as its attempts', async () => {
  const extract = { v: '$.v' }
  const steps = [step('first', { extract }), step('a', { retry: true }, '&v={{step.v}}'), step('b', { extract })]
  const { of, aggregate } = await runUsers(
    { load: ONCE, steps, flow: ['first', { transaction: 't', do: [{ parallel: ['a', 'b'] }] }] },
    inTurn({ first: [{ body: '{"v":1}' }], a: [after('5')], b: [{ body: '{"v":2}' }] }),
  )
  expect(of('a').map(({ text }) => /v=\d/.exec(text)?.[0])).toEqual(['v=1', 'v=1'])
  expect(Math.round(aggregate.figures.steps().at(-1)!.responseTime.max!)).toBe(20)
})

test('each attempt takes a turn at a rate limit, and a new login is followed by new attempts', async () => {
  const steps = [step('login', { once: 'user' }), step('a', { retry: { times: 1 }, rateLimit: 'api' })]
  const { seen, aggregate } = await runUsers(
    { load: ONCE, steps, relogin: { status: 401 }, rateLimits: { api: { rate: 1, per: 'user' } } },
    inTurn({ a: [after('0'), { status: 401 }, after('0')] }),
  )
  expect(sent(seen)).toEqual(['login 0', 'a 10', 'a 1010', 'login 1020', 'a 2010', 'a 3010'])
  expect(aggregate.figures.sent()).toMatchObject({ retries: 2, relogins: 1 })
  expect(aggregate.ledger().failed).toBe(0)
})

test('an iteration that the end of the load cuts off while it waits is cancelled, and has not passed', async () => {
  const load = { users: 1, duration: '2s', cutOff: true }
  const { seen, aggregate } = await runUsers({ load, steps: [step('a', { retry: true })] }, () => after('5'))
  expect(seen).toHaveLength(1)
  expect(aggregate.ledger()).toMatchObject({ completed: 0, cancelled: 1 })
})

test.each([
  ['30', ['a 0'], { refusals: 1 }],
  ['8', ['a 0', 'a 8010'], { refusals: 2, retries: 1 }],
])('after the load, a Retry-After of %s s is only waited for within the timeout', async (wait, requests, counts) => {
  const task = { load: { users: 1, duration: '3s' }, steps: [step('a', { retry: true })] }
  const { seen, aggregate, samples } = await runUsers(task, () => after(wait))
  expect(sent(seen)).toEqual(requests)
  expect(samples.length).toBeLessThan(10)
  expect(aggregate.ledger()).toMatchObject({ started: 1, completed: 0, cancelled: 1 })
  expect(aggregate.figures.sent()).toMatchObject(counts)
  const warning = retriedRequests({
    spec: {},
    results: { requests: { ...aggregate.figures.sent(), sent: seen.length } },
  })
  expect(warning?.params).toMatchObject({ n: String(seen.length), left: '1' })
})

test('a request that calls for a new login is no success of its step', async () => {
  const steps = [step('login', { once: 'user' }), step('a')]
  const task = { load: ONCE, steps, relogin: { status: 401 }, thresholds: ['a: succeeded > 0', 'a: errors < 60%'] }
  const { aggregate } = await runUsers(task, (seen) => (seen.step === 'a' ? { status: 401 } : {}))
  expect(aggregate.figures.thresholds().map(({ value }) => value)).toEqual([0, 100])
})

test('a logout waits as long as the server asks', async () => {
  const steps = [step('a'), step('out', { once: 'leave', retry: true })]
  const { seen } = await runUsers({ load: ONCE, steps }, inTurn({ out: [after('3')] }))
  expect(seen.map(({ step: name }) => name)).toEqual(['a', 'out', 'out'])
  expect(seen[2].at - seen[1].at).toBeCloseTo(3010)
})

describe('with a real server', () => {
  async function refusing(times: number, path = '/orders') {
    const log: string[] = []
    const url = await startSite((visit) => {
      log.push(`${visit.asked} ${visit.headers['idempotency-key']}`)
      if (visit.path !== path) return { status: 303, to: path }
      return times-- > 0 ? { status: 429, headers: { 'retry-after': '0' } } : { json: {} }
    })
    return { url, log }
  }

  test('Try once shows each attempt of the example', async () => {
    const { url, log } = await refusing(2)
    const { ok, steps } = await tryOnce(requireTaskSpec({ load: ONCE, ...manualExample('steps.md', 'retry:', url) }))
    expect(ok).toBe(true)
    expect(steps!.map(({ status, retryInMs, checks }) => [status, retryInMs, checks.length])).toEqual([
      [429, 0, 0],
      [429, 0, 0],
      [200, undefined, 1],
    ])
    expect(log).toEqual(Array(3).fill(log[0]))
    expect(log[0]).toMatch(/^POST \/orders [\da-f-]{36}$/)
  })

  test('code is executed once before all attempts, and once after them', async () => {
    const { url, log } = await refusing(2)
    const before = "console.log('before'); pm.request.headers.add({ key: 'Idempotency-Key', value: Math.random() })"
    const run = await runCode({
      steps: [{ request: { url: `${url}/orders` }, retry: true, before, after: 'console.log(pm.response.code)' }],
    })
    expect([run.log, run.iterations]).toEqual([['before', '200'], [true]])
    expect(log).toEqual(Array(3).fill(log[0]))
  })

  test('after a redirect, only the refused request is sent again', async () => {
    const { url, log } = await refusing(1, '/done')
    const steps = [{ request: { method: 'POST', url: `${url}/orders` }, retry: true }]
    expect((await runCode({ steps, transport: { follow: true } })).iterations).toEqual([true])
    expect(log.map((line) => line.replace(' undefined', ''))).toEqual(['POST /orders', 'GET /done', 'GET /done'])
  })
})

test.each([
  ['Retry-After: 1.5', 1500],
  ['Retry-After: Thu, 01 Jan 1970 00:00:30 GMT', 20_000],
  ['Retry-After: Thu Jan  1 00:00:30 1970', 20_000],
  ['Retry-After: Thu, 01 Jan 1970 00:00:05 GMT', 0],
  ['Date: Mon, 04 Jan 2027 10:00:00 GMT\r\nRetry-After: Mon, 04 Jan 2027 10:00:07 GMT', 7000],
  ['Retry-After: -1', null],
  ['Retry-After: soon', null],
])('%j asks for %j ms', (fields, ms) => expect(retryAfterMs(`HTTP/1.1 429\r\n${fields}\r\n\r\n`, 10_000)).toBe(ms))

test('a single request with retry is told to become a step', () => {
  const parsed = parseTaskSpec({ load: ONCE, request: { url: 'http://shop.test' }, retry: true })
  expect(parsed).toMatchObject({ problems: [{ path: 'retry', message: 'Only a step can have retry.' }] })
})
