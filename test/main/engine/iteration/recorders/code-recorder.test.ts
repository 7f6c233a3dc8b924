import { createServer } from 'node:http'
import { describe, expect, test } from 'vitest'
import { decideStepLanes } from '../../../../../src/main/engine/iteration/choose-step-lanes.ts'
import { prepareCode } from '../../../../../src/main/engine/code/lane/coded-steps.ts'
import { createRecordedLane } from '../../../../../src/main/engine/iteration/recorders/iteration-recorder.ts'
import { CodeTime } from '../../../../../src/main/engine/measure/code-time.ts'
import { mayReachFor } from '../../../../../src/main/engine/request/destination.ts'
import { openThreadLog } from '../../../../../src/main/engine/threads/thread-log.ts'
import { RunAggregate } from '../../../../../src/shared/results/counting/aggregate.ts'
import type { Summary } from '../../../../../src/shared/results/summary.ts'
import { summarize } from '../../../../../src/shared/results/verdict/summarize.ts'
import { requireTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'
import { taskLoad } from '../../../../../src/shared/task/workload/task-load.ts'
import { sample } from '../../../../shared/samples.ts'
import { startChatApp } from '../../../../support/chat-app.ts'
import { closing, portOf } from '../../../../support/closing.ts'

/** Answers with the status that the path begins with, and with what it was sent. `/reset` gets no response. */
async function startServer(): Promise<{ url: string; seen: string[]; bytes: () => number[] }> {
  const seen: string[] = []
  const sockets = new Set<{ bytesRead: number; bytesWritten: number }>()
  const server = createServer(({ method, url, headers, socket }, response) => {
    seen.push(`${method} ${url}`)
    sockets.add(socket)
    if (url === '/reset') return void socket.destroy()
    response.writeHead(Number(url.slice(1, 4)) || 200, { location: '/200' })
    response.end(JSON.stringify({ url, echo: headers.authorization ?? headers['x-auth'], n: seen.length }))
  })
  const bytes = () =>
    (['bytesRead', 'bytesWritten'] as const).map((of) => [...sockets].reduce((n, one) => n + one[of], 0))
  return { url: `http://127.0.0.1:${await portOf(closing(server))}`, seen, bytes }
}

interface Recorded {
  summary: Summary
  log: string[]
  requestLog: { step: string; method: string; url: string; status: number | null; error: string | null }[]
}

/** One user executes the code in this process. Each iteration is a second, after which another master takes over. */
async function record(task: object, iterations = 1): Promise<Recorded> {
  const spec = requireTaskSpec({ load: { users: 1, iterations }, ...task })
  const { load } = taskLoad(spec)
  const [log, lines]: string[][] = [[], []]
  const settings = { format: 'jsonl', failedOnly: false, run: 'R1', scenario: null } as const
  const requestLog = openThreadLog({ settings, write: (text) => lines.push(text) }, spec, new Map(), () => [])
  const limits = { maxConnections: 1, maxInFlight: 1, keepAlive: true, connectsPerTurn: 8 }
  const { lane, recorder } = await createRecordedLane(spec, {
    load,
    seed: 1,
    stepLanes: (await decideStepLanes(spec)).steps,
    options: { ...limits, timeoutMs: 60_000, mayReach: mayReachFor(spec, []), watch: requestLog.steps },
    data: new Map(),
    tokens: () => [],
    log: () => {},
    code: await prepareCode(spec, { log: (_, text) => void log.push(text) }),
  })
  let aggregate = new RunAggregate(spec, load)
  recorder.begin(performance.now())
  for (let second = 0; second < iterations; second++) {
    await new Promise<void>((resolve) => {
      const now = performance.now()
      recorder.onIdle = () => recorder.outstanding === 0 && resolve()
      recorder.planned(now, now)
      lane.send(now, second + 1)
    })
    aggregate.add('a', sample(second, {}, recorder.drain()))
    aggregate.closeSecond(second)
    if (second < 3) aggregate = RunAggregate.restore(spec, load, aggregate.serialize())
  }
  lane.close()
  requestLog.close()
  aggregate.end(iterations * 1000)
  const run = { id: 'R1', taskId: 'T1', taskName: 'shop', spec, startedAt: 0 }
  const meta = { version: '1.0.0', run, lane: 'http1', status: 'finished', nodes: [], events: [], points: [] } as const
  const logged = lines.join('').split('\n').filter(Boolean)
  return { summary: summarize(aggregate, meta), log, requestLog: logged.map((line) => JSON.parse(line)) }
}

const checksOf = ({ checks }: Summary) => checks.map(({ expression, passed, failed }) => [expression, passed, failed])
const errorsOf = ({ errors }: Summary) => errors.map(({ message, count }) => [message, count])
const warningsOf = ({ ending }: Summary) => ending.warnings.map(({ kind }) => kind)

describe('tests', () => {
  test('are checks of their step, next to its fixed ones, and count for the threshold', async () => {
    const { url } = await startServer()
    const after = `pm.test('early', () => pm.expect(pm.info.iteration).to.equal(0))
      if (pm.info.iteration > 0) tests['late'] = true`
    const steps = [
      { name: 'a', request: { url }, checks: ['$.url exists'], after, onFailure: 'fail-at-end' },
      { name: 'a: b', request: { url }, before: "pm.test('before', () => {})" },
    ]
    const { summary } = await record({ steps, thresholds: ['checks>99%'] }, 2)
    expect(checksOf(summary)).toEqual([
      ['a: $.url exists', 2, 0],
      ['a: early', 1, 1],
      ['a: status < 400', 2, 0],
      ['a: late', 1, 0],
      ['a: b: status < 400', 2, 0],
      ['a: b: before', 2, 0],
    ])
    expect(summary.thresholds).toMatchObject([{ value: 85.7143, ok: false }])
    expect(errorsOf(summary)).toEqual([['a: early: expected 1 to equal +0', 1]])
  })

  test('with values in their names and messages stay few', async () => {
    const { url } = await startServer()
    const varying = `for (let i = 0; i < 30; i++) pm.test('order ' + i + ' has 2 items', () => {})
      pm.test('paid', () => pm.expect('o' + pm.info.iteration).to.equal('paid'))`
    const countless = `for (let i = 1; i <= 103; i++) pm.test('x'.repeat(i), () => {})`
    const steps = [countless, varying].map((after, i) => ({ name: 'ab'[i], request: { url }, after }))
    const { summary } = await record({ steps }, 6)
    expect(summary.checks).toHaveLength(102 + 13)
    expect(checksOf(summary)).toContainEqual(['a: other checks', 3 * 6, 0])
    expect(summary.checks).toContainEqual({ expression: 'a: status < 400', passed: 6, failed: 0, isDefault: true })
    expect(checksOf(summary)).toContainEqual(['b: order … has 2 items', 20 * 6, 0])
    expect(errorsOf(summary)).toHaveLength(4)
    expect(summary.errors[0]).toMatchObject({ message: "b: paid: expected … to equal 'paid'", count: 3 })
    expect(summary.errors[0].samples).toHaveLength(1)
    expect(warningsOf(summary)).toContain('names-grouped')
  })

  test('fail "failures" as they fail newman, but an untested status does not', async () => {
    const { url } = await startServer()
    const failing = "pm.test('t', () => pm.expect(1).to.equal(2))"
    const cases = [
      [0, { after: "pm.test('t', () => {})" }],
      [0, { before: "pm.test('t', () => {})" }],
      [1, { after: failing }],
      [1, { before: failing }],
      [1, { after: 'missing()' }],
      [1, { after: `pm.sendRequest('${url}/reset', () => {})` }],
    ] as const
    for (const [value, code] of cases) {
      const { summary } = await record({
        steps: [{ request: { url: `${url}/401` }, ...code }],
        thresholds: ['failures<1'],
      })
      expect([code, summary.thresholds[0].value, summary.ledger.failed]).toEqual([code, value, 1])
    }
  })
})

test('requests of code are counted as the server counts them, in a row of their own', async () => {
  const [shop, other] = [await startServer(), await startServer()]
  const steps = [
    { name: 'quiet', request: { url: shop.url }, before: "pm.request.method = 'PUT'; pm.request.url.path = ['201']" },
    { name: 'a', request: { url: shop.url }, after: `if (pm.info.iteration) await pm.sendRequest('${other.url}/404')` },
    {
      name: 'b',
      request: { url: shop.url },
      before: `await pm.sendRequest({ url: '${other.url}/302', method: 'POST' })`,
    },
  ]
  const thresholds = ['"b (code)": requests>=2', '"quiet (code)": requests<1']
  const flow = ['quiet', { transaction: 't', do: ['a', 'b'] }]
  const { summary, requestLog } = await record({ steps, flow, thresholds }, 2)
  expect(summary.steps.map(({ name, requests, within }) => [name, requests, within])).toEqual([
    ['quiet', 2, undefined],
    ['a', 2, 't'],
    ['b', 2, 't'],
    ['t', 2, undefined],
    ['b (code)', 2, 't'],
    ['a (code)', 1, 't'],
  ])
  expect(summary.thresholds).toMatchObject([2, 0].map((value) => ({ value, ok: true })))
  expect(summary.requests.sent).toBe(shop.seen.length + other.seen.length)
  expect([summary.bytes.sent, summary.bytes.received]).toEqual(shop.bytes().map((n, i) => n + other.bytes()[i]))
  expect(summary.statusCodes).toEqual({ 200: 6, 201: 2, 404: 1 })
  expect(summary.steps.filter(({ failed }) => failed > 0).map(({ name }) => name)).toEqual(['a (code)'])
  expect(summary.run.servers).toContain(other.url)
  expect(requestLog).toHaveLength(summary.requests.sent)
  expect(requestLog.slice(0, 5).map(({ step, method, url }) => [step, method, url])).toEqual([
    ['quiet', 'PUT', `${shop.url}/201`],
    ['a', 'GET', `${shop.url}/`],
    ['b (code)', 'POST', `${other.url}/302`],
    ['b (code)', 'GET', `${other.url}/200`],
    ['b', 'GET', `${shop.url}/`],
  ])
  expect(summary.tracing.slowest).toContainEqual(expect.objectContaining({ method: 'PUT', url: `${shop.url}/201` }))
})

test('the request log names the server to which a WebSocket was redirected', async () => {
  const url = `${closing(await startChatApp()).wsUrl}/feed`
  const front = createServer((_, response) => response.writeHead(307, { location: url }).end())
  const first = `ws://127.0.0.1:${await portOf(closing(front))}/old`
  const steps = [
    { request: { url: first }, before: 'pm.info' },
    { request: { url: first, send: 'hi', expect: 'none' } },
  ]
  const { requestLog } = await record({ steps, transport: { follow: true } })
  expect(requestLog.map((line) => line.url)).toEqual([first, url, url])
})

test('the request log and the error sample show a changed request whose test fails later', async () => {
  const { url } = await startServer()
  const before = "pm.request.method = 'DELETE'; pm.request.url.path = ['202']"
  const after = "setTimeout(() => pm.test('late', () => pm.response.to.have.status(200)), 1)"
  const { summary, requestLog } = await record({ steps: [{ name: 'a', request: { url }, before, after }] })
  const sent = { method: 'DELETE', url: `${url}/202` }
  expect(requestLog).toMatchObject([{ ...sent, status: 202, error: expect.stringContaining('late: expected') }])
  expect(summary.errors[0].samples).toMatchObject([sent])
})

test('a run whose code skips everything says so', async () => {
  const { url } = await startServer()
  const steps = ['a', 'b'].map((name) => ({ name, request: { url } }))
  const { summary } = await record({ code: { before: 'pm.execution.skipRequest()' }, steps }, 2)
  expect(summary.requests).toMatchObject({ sent: 0, failed: 0, skippedSteps: 4, emptyIterations: 2 })
  expect(summary.imbalance).toBeNull()
  expect(warningsOf(summary)).toEqual(['nothing-sent'])
})

describe('a run that sends nothing', () => {
  const url = 'http://127.0.0.1:1'
  const failedTest = "pm.test('t', () => pm.expect(1).to.equal(2))"
  const skip = 'pm.execution.skipRequest()'
  /** As the import writes a JMeter plan that has only scripts. */
  const onlyCode = { code: { shared: "require('stampede/jmeter')" } }

  test.each([
    ['an exception', { before: 'sign()' }, {}, 'sign is not defined'],
    ['an exception in shared code', {}, { code: { shared: 'sign()' } }, 'sign is not defined'],
    [
      'a missing value',
      { request: { url: `${url}/{{step.id}}` }, before: "if (false) pm.variables.set('id', 1)" },
      {},
      'id has no value',
    ],
    [
      'an exception that its iteration survives',
      { before: 'sign()', onFailure: 'continue' },
      {},
      'sign is not defined',
    ],
    ['an exception in code that has no request', { before: `sign()\n${skip}` }, onlyCode, 'sign is not defined'],
  ])('ends without a response after %s', async (_, step, task, cause) => {
    const { summary } = await record({ steps: [{ name: 'a', request: { url }, ...step }], ...task }, 2)
    expect([summary.ending.cause, summary.reason]).toEqual(['no-response', expect.stringContaining(cause)])
    expect(warningsOf(summary)).not.toContain('nothing-sent')
  })

  test.each([
    ['only some iterations fail', `if (pm.info.iteration === 1) sign()\n${skip}`, {}],
    ['code that has no request fails its tests', `${failedTest}\n${skip}`, onlyCode],
  ])('is judged by its thresholds if %s', async (_, before, task) => {
    const steps = [{ name: 'a', request: { url }, before }]
    const { summary } = await record({ steps, thresholds: ['errors<1%'], ...task }, 2)
    expect(summary.ending.cause).toBe('threshold-failed')
  })
})

test('the time of code is measured for its step, also after an await', async () => {
  const { url } = await startServer()
  const busy = 'const end = performance.now() + 30; while (performance.now() < end);'
  const time = new CodeTime()
  await record({ steps: [{ name: 'heavy', request: { url }, before: `await null; ${busy}` }] })
  const { code } = time.drain(1000)
  expect(code.step).toBe('heavy')
  expect(code.percent).toBeGreaterThanOrEqual(3)
})

test('no output has a token that code has set, sent or started with', async () => {
  const { url } = await startServer()
  const login = `const made = (name) => name + 'Qz' + 'k7'.repeat(30) + pm.info.iteration
    console.log('got ' + made('byName'))
    pm.test('has ' + made('byName'), () => {})
    pm.environment.set('token', made('byName'))
    pm.environment.set('ticket', made('bySending'))
    pm.environment.set('badge', made('byPostman'))
    pm.environment.set('auth', JSON.stringify({ access_token: made('inJson') }))
    pm.environment.set('plain', 'stays-visible')`
  const use = `const all = ['token', 'ticket', 'badge', 'apiKey', 'plain'].map((name) => pm.variables.get(name))
    all.push(JSON.parse(pm.variables.get('auth')).access_token)
    console.log(...all.slice(0, 3), ...all.slice(4))
    pm.test('echo ' + pm.response.json().echo, () => pm.expect(pm.response.json().echo).to.equal('x'))
    await pm.sendRequest('${url}/200/' + all.join('/'))
    if (pm.info.requestName === 'throws') throw new Error(all.join(' '))`
  const step = (name: string, more: object) => ({ name, request: { url }, after: use, onFailure: 'continue', ...more })
  const steps = [
    { name: 'login', request: { url }, after: login },
    step('sends', { request: { url: `${url}/200/{{step.token}}`, headers: { 'x-auth': '{{step.ticket}}' } } }),
    step('imported', { request: { url, headers: { authorization: 'Bearer {{pm badge}}' } }, postman: {} }),
    step('signs', {
      before: "pm.request.headers.add({ key: 'Authorization', value: 'Bearer inHeaderQz' + 'k7'.repeat(9) })",
    }),
    step('throws', {}),
  ]
  steps.push(step('unknown', { after: "pm.test('t', () => pm.expect({ token: 'unknownQzk7k7k7k7k7' }).to.be.empty)" }))
  const code = { variables: { collection: { apiKey: 'initialQzk7k7k7' } } }
  const recorded = await record({ code, steps }, 5)
  const all = JSON.stringify(recorded)
  expect(all.match(/.{0,80}Qz.{0,20}/g)).toBeNull()
  expect(recorded.log.slice(0, 2)).toEqual(['got •••', '••• ••• ••• stays-visible •••'])
  expect(checksOf(recorded.summary)).toContainEqual(['login: has •••', 5, 0])
  expect(recorded.summary.errors).toHaveLength(5)
})

describe('code in a flow', () => {
  test('has tests, errors and requests under its name, fails its transaction, and has no row or time', async () => {
    const { url } = await startServer()
    const code = `await pm.sendRequest('${url}/200'); pm.test('t', () => {})\nif (pm.info.iteration === 1) throw Error('no')`
    const { summary, requestLog } = await record(
      {
        steps: [{ name: 'a', request: { url } }],
        flow: [{ transaction: 'all', do: [{ transaction: 'only', do: [{ name: 'sum', code }] }, 'a'] }],
      },
      2,
    )
    expect(summary.steps.map(({ name, requests, failed }) => [name, requests, failed]).sort()).toEqual([
      ['a', 1, 0],
      ['all', 2, 1],
      ['only', 2, 1],
      ['sum (code)', 2, 0],
    ])
    expect(summary.ledger).toMatchObject({ completed: 2, failed: 1 })
    expect(summary.errors).toMatchObject([{ kind: 'script', message: 'sum: sum (flow):2: Error: no', count: 1 }])
    expect(summary.checks).toContainEqual(expect.objectContaining({ expression: 'sum: t', passed: 2 }))
    expect(requestLog.map(({ step }) => step)).toEqual(['sum (code)', 'a', 'sum (code)'])
    const times = (name: string) => summary.steps.find((one) => one.name === name).responseTime
    expect(times('all').max).toBeGreaterThan(0)
    expect(times('all')).toEqual(times('a'))
  })
})
