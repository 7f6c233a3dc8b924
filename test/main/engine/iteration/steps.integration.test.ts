import { afterAll, describe, expect, it } from 'vitest'
import { imbalanceOf } from '../../../../src/shared/results/counting/totals/node-total.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { holdRefusingPort } from '../../../support/refusing-port.ts'
import { startShop } from '../../../support/shop.ts'
import { useProxy } from '../../../support/http-proxy.ts'

/** Runs tasks with several steps through the whole engine, against servers of node:http and node:http2. */

type Protocol = Parameters<typeof startShop>[0]

const proxy = useProxy()
/** With a getter, because the address is only known when the tests begin. */
const THROUGH_PROXY = {
  get proxy() {
    return proxy.url
  },
}

/** The tests run at the same time, so their servers stop after the last one. */
const stops: (() => Promise<void>)[] = []
afterAll(async () => void (await Promise.all(stops.map((stop) => stop()))))

async function shop(protocol: Protocol = 'http1', delayMs = 0) {
  const server = await startShop(protocol, delayMs)
  stops.push(server.stop)
  return server
}

const users = (count: number): object => {
  const names = Array.from({ length: count }, (_, i) => `user${i}`)
  return {
    users: { csv: 'users.csv', columns: ['name'], rows: count, content: `name\n${names.join('\n')}\n`, mode: 'unique' },
  }
}

function shopping(url: string): Record<string, unknown>[] {
  return [
    {
      name: 'login',
      request: {
        method: 'POST',
        url: `${url}/login`,
        headers: { 'content-type': 'application/json' },
        body: '{"user":"{{users.name}}"}',
      },
      extract: { token: '$.token', user: '$.user' },
    },
    {
      name: 'list',
      request: { url: `${url}/orders`, headers: { authorization: 'Bearer {{step.token}}' } },
      extract: { id: '$.orders[0].id', next: 'header x-next "/orders/(.*)"', sid: 'cookie sid' },
      checks: ['$.user exists'],
    },
    {
      name: 'order',
      request: {
        method: 'POST',
        url: `${url}/orders?of={{step.next}}`,
        headers: { authorization: 'Bearer {{step.token}}', 'content-type': 'application/json' },
        body: '{"user":"{{step.user}}","order":"{{step.id}}"}',
      },
      checks: ['status == 201'],
    },
  ]
}

describe.concurrent('a task with the steps login, list and order', () => {
  it('authenticates with the token of the login from then on', async () => {
    const { url, counts } = await shop()
    const steps = shopping(url).map((step) => {
      const { headers: { authorization: _, ...headers } = {}, ...request } = step['request'] as {
        headers?: Record<string, string>
      }
      return { ...step, request: { ...request, headers } }
    })
    const run = await runFlow({
      load: { connections: 2, requests: 6 },
      steps,
      data: users(6),
      auth: { type: 'bearer', token: '{{step.token}}' },
    })
    expect([run.aggregate.errors(), counts.mixed]).toEqual([[], []])
    expect(run.aggregate.ledger()).toMatchObject({ completed: 6 })
  })

  it.each<[string, Protocol, object, string]>([
    ['HTTP/1.1', 'http1', {}, 'http1'],
    ['HTTP/2 without TLS', 'h2c', { protocol: 'http2' }, 'http2'],
    ['HTTP/2 detected by a handshake', 'h2', {}, 'http2'],
    ['a proxy', 'http1', THROUGH_PROXY, 'http1'],
  ])(
    'uses each data row once, never mixes extracted values and counts every request, over %s',
    async (_, protocol, transport, lane) => {
      const { url, counts } = await shop(protocol)
      const run = await runFlow(
        { load: { rate: 120, duration: '500ms', connections: 20 }, steps: shopping(url), data: users(60), transport },
        { threads: 2 },
      )
      expect(run.lane.lane).toBe(lane)
      expect(counts.mixed).toEqual([])
      expect(run.aggregate.errors()).toEqual([])
      expect(run.aggregate.ledger()).toMatchObject({ planned: 60, started: 60, completed: 60, failed: 0 })
      expect(run.aggregate.sent().requests).toBe(180)
      expect(counts.requests).toBe(180)
      expect([...counts.logins.values()].every((count) => count === 1)).toBe(true)
      expect([...counts.orders.values()]).toEqual(Array.from({ length: 60 }, () => 1))
      expect(run.aggregate.statusCodes()).toEqual({ 200: 120, 201: 60 })
      expect(run.aggregate.steps().map(({ name, requests, failed }) => [name, requests, failed])).toEqual([
        ['login', 60, 0],
        ['list', 60, 0],
        ['order', 60, 0],
      ])
      expect(run.aggregate.checks()).toContainEqual({ expression: 'list: $.user exists', passed: 60, failed: 0 })
    },
  )

  it('uses at most one connection per virtual user', async () => {
    const { url, counts } = await shop()
    const { aggregate, samples } = await runFlow({
      load: { connections: 5, requests: 60 },
      steps: shopping(url),
      data: users(60),
    })
    expect(aggregate.ledger()).toMatchObject({ completed: 60, failed: 0 })
    expect(counts.orders.size).toBe(60)
    expect(Math.max(...samples.map(({ connections }) => connections))).toBeLessThanOrEqual(5)
  })

  it('measures the response time of single requests, and the time of whole iterations as a metric', async () => {
    const { url } = await shop('http1', 20)
    const { aggregate } = await runFlow({
      load: { rate: 100, duration: '500ms' },
      steps: shopping(url),
      data: users(50),
    })
    const [login] = aggregate.steps()
    expect(login!.responseTime.min).toBeGreaterThanOrEqual(19)
    expect(aggregate.time('response').count).toBe(150)
    expect(aggregate.time('lag').count).toBe(150)
    expect(aggregate.time('service').max!).toBeLessThanOrEqual(aggregate.time('response').max!)
    const [iterations] = aggregate.metrics()
    expect(iterations).toMatchObject({ name: 'iteration_duration', type: 'trend', unit: 'ms', count: 50 })
    const fastestMs = aggregate.time('response').min! / 1000
    expect(iterations).toHaveProperty(
      'min',
      expect.toSatisfy((ms) => ms >= 57 && ms > fastestMs),
    )
    expect(aggregate.totals().requestRate).toBeGreaterThanOrEqual(Math.floor(150_000 / aggregate.atMs) - 1)
  })
})

describe.concurrent('step failures', () => {
  const at = (url: string, status: number, more: object = {}): Record<string, unknown> => ({
    name: `s${status}`,
    request: { url: `${url}/status?of=${status}` },
    ...more,
  })

  it('an error status ends the iteration, and the error contains the name of the step', async () => {
    const { url, counts } = await shop()
    const { aggregate } = await runFlow({
      load: { rate: 80, duration: '500ms' },
      steps: [at(url, 200), at(url, 503), at(url, 201)],
    })
    expect(aggregate.ledger()).toMatchObject({ planned: 40, completed: 40, failed: 40 })
    expect(counts.requests).toBe(80)
    expect(aggregate.errors()).toMatchObject([
      {
        kind: 'check',
        status: 503,
        message: 's503: 503 Service Unavailable',
        count: 40,
        samples: [{ method: 'GET', url: `${url}/status?of=503`, body: '{}' }],
      },
    ])
    expect(aggregate.steps().map(({ requests, failed }) => [requests, failed])).toEqual([
      [40, 0],
      [40, 40],
      [0, 0],
    ])
  })

  it.each([
    ['continue', 0],
    ['fail-at-end', 40],
  ] as const)(
    'the iteration goes on after a failed step with onFailure "%s", and %i fail',
    async (onFailure, failed) => {
      const { url, counts } = await shop()
      const { aggregate } = await runFlow({
        load: { rate: 80, duration: '500ms' },
        steps: [at(url, 500, { onFailure }), at(url, 200)],
      })
      expect(aggregate.ledger()).toMatchObject({ completed: 40, failed })
      expect(aggregate.steps().map(({ requests, failed }) => [requests, failed])).toEqual([
        [40, 40],
        [40, 0],
      ])
      expect(counts.requests).toBe(80)
    },
  )

  it('a step fails when it extracts nothing, and later steps that need the value are not sent', async () => {
    const { url, counts } = await shop()
    const steps = [
      at(url, 200, { extract: { id: '$.id' }, onFailure: 'continue' }),
      { name: 'use', request: { url: `${url}/status?of=200&id={{step.id}}` } },
    ]
    const { aggregate } = await runFlow({ load: { rate: 40, duration: '500ms' }, steps })
    expect(aggregate.errors().map(({ kind, message, count }) => [kind, message, count])).toEqual([
      ['check', 's200: nothing found for id ($.id)', 20],
      ['check', 'use: not sent: step.id has no value', 20],
    ])
    expect(aggregate.ledger()).toMatchObject({ completed: 20, failed: 20 })
    expect(counts.requests).toBe(20)
  })

  it('a step can keep the value of an earlier one when it extracts nothing', async () => {
    const { url, counts } = await shop()
    const steps = [
      at(url, 200, { extract: { number: 'status' } }),
      at(url, 201, { extract: { number: '$.id or keep', none: '$.id or keep' } }),
      { name: 'use', request: { url: `${url}/status?of={{step.number}}` }, checks: ['status == 200'] },
      { name: 'miss', request: { url: `${url}/status?of={{step.none}}` } },
    ]
    const { aggregate } = await runFlow({ load: { rate: 40, duration: '500ms' }, steps })
    expect(aggregate.errors()).toMatchObject([{ message: 'miss: not sent: step.none has no value', count: 20 }])
    expect(counts.requests).toBe(60)
  })

  it('a step fails when its server cannot be reached', async () => {
    const { url, counts } = await shop()
    const silent = await holdRefusingPort()
    stops.push(silent.release)
    const { aggregate } = await runFlow({
      load: { rate: 40, duration: '500ms' },
      steps: [at(url, 200), { name: 'gone', request: { url: silent.url } }],
    })
    expect(aggregate.errors()).toMatchObject([{ kind: 'refused', count: 20 }])
    expect(aggregate.errors()[0]!.message).toMatch(/^gone: /)
    expect(aggregate.ledger()).toMatchObject({ started: 20, completed: 20, failed: 20 })
    expect(counts.requests).toBe(20)
  })
})

describe.concurrent('steps', () => {
  it('send HEAD and GET over the same connections, and read each response correctly', async () => {
    for (const [protocol, transport] of [
      ['http1', {}],
      ['h2c', { protocol: 'http2' }],
      ['http1', THROUGH_PROXY],
    ] as const) {
      const { url } = await shop(protocol)
      const steps = [
        { name: 'head', request: { method: 'HEAD', url: `${url}/head` }, extract: { n: 'header x-number' } },
        { name: 'get', request: { url: `${url}/status?of=20{{step.n}}` }, checks: ['status == 207', 'body == "{}"'] },
      ]
      const { aggregate } = await runFlow({ load: { connections: 1, requests: 30 }, steps, transport })
      expect(aggregate.errors()).toEqual([])
      expect(aggregate.ledger()).toMatchObject({ completed: 30, failed: 0 })
    }
  })

  it.each<[string, Protocol, object]>([
    ['http1', 'http1', {}],
    ['http2', 'h2c', { protocol: 'http2' }],
    ['http1', 'http1', THROUGH_PROXY],
  ])('send a cookie from a redirect to its target and with later steps, over %s', async (name, protocol, transport) => {
    const { url, counts } = await shop(protocol)
    const steps = [
      { name: 'form', request: { url: `${url}/form?user=ada` }, checks: ['$.user == "ada"'] },
      { name: 'again', request: { url: `${url}/welcome` } },
    ]
    const load = { rate: 40, duration: '500ms' }
    const { aggregate, lane } = await runFlow({ load, steps, transport: { ...transport, follow: true } })
    expect(lane.lane).toBe(name)
    expect(aggregate.errors()).toEqual([])
    expect(counts.mixed).toEqual([])
    expect(aggregate.sent().requests).toBe(60)
    expect(aggregate.steps().map(({ requests }) => requests)).toEqual([20, 20])
  })

  it('do not follow their redirects with follow: false', async () => {
    const { url } = await shop()
    const steps = [
      { name: 'stay', request: { url: `${url}/form?user=ada` }, follow: false, checks: ['status == 302'] },
      { name: 'go', request: { url: `${url}/form?user=ada` }, checks: ['status == 200'] },
    ]
    const { aggregate } = await runFlow({ load: { connections: 1, requests: 3 }, steps, transport: { follow: true } })
    expect(aggregate.errors()).toEqual([])
    expect(aggregate.sent().requests).toBe(9)
  })

  it('do not send cookies back when cookies are switched off', async () => {
    const { url, counts } = await shop()
    const { aggregate } = await runFlow({
      load: { rate: 20, duration: '500ms' },
      cookies: false,
      steps: [
        { name: 'form', request: { url: `${url}/form?user=ada` } },
        { name: 'again', request: { url: `${url}/welcome` } },
      ],
    })
    expect(aggregate.ledger()).toMatchObject({ completed: 10, failed: 10 })
    expect(counts.mixed).toHaveLength(10)
  })

  it('use a separate lane for each target', async () => {
    const [plain, secure] = [await shop(), await shop('h2')]
    const steps = [
      { name: 'a', request: { url: `${plain.url}/status?of=200` } },
      { name: 'b', request: { url: `${secure.url}/status?of=200` } },
    ]
    const { aggregate, lane } = await runFlow({ load: { rate: 100, duration: '500ms' }, steps })
    expect(lane).toMatchObject({
      lane: 'http1',
      reason: 'plain HTTP/1.1 request; http2 for the other targets: the server supports HTTP/2',
    })
    expect(aggregate.ledger()).toMatchObject({ completed: 50, failed: 0 })
    expect([plain.counts.requests, secure.counts.requests]).toEqual([50, 50])
  })

  it('are chosen by weight, with the same choice on one and on two threads', async () => {
    const { url } = await shop()
    const steps = [
      { name: 'often', weight: 3, request: { url: `${url}/status?of=200` } },
      { name: 'seldom', request: { url: `${url}/status?of=204` } },
    ]
    const task = { load: { rate: 400, duration: '500ms' }, stepOrder: 'weighted', steps }
    const [one, two] = [await runFlow(task), await runFlow(task, { threads: 2 })]
    const counts = one.aggregate.steps().map(({ requests }) => requests)
    expect(two.aggregate.steps().map(({ requests }) => requests)).toEqual(counts)
    expect(counts[0]! + counts[1]!).toBe(200)
    expect(counts[0]).toBeGreaterThan(125)
    expect(counts[0]).toBeLessThan(175)
  })
})

describe('think time', () => {
  it('delays the end of a run without being latency, and is interrupted by a stop', async () => {
    const { url } = await shop()
    const steps = [
      { name: 'a', thinkTime: '300ms-700ms', request: { url: `${url}/status?of=200` } },
      { name: 'b', request: { url: `${url}/status?of=200` } },
    ]
    const whole = await runFlow({ load: { rate: 80, duration: '500ms' }, steps })
    expect(whole.aggregate.ledger()).toMatchObject({ planned: 40, completed: 40, failed: 0 })
    expect(whole.aggregate.time('response').min).toBeLessThan(300_000)
    expect(whole.aggregate.time('service').min).toBeLessThan(300_000)
    expect(whole.aggregate.metrics()[0]).toHaveProperty(
      'min',
      expect.toSatisfy((ms) => ms >= 300),
    )
    const stopped = await runFlow(
      { load: { rate: 40, duration: '5s' }, steps: [{ ...steps[0], thinkTime: '30s' }, steps[1]] },
      { stop: { atMs: 1000, graceMs: 200 } },
    )
    const { planned, started, completed, cancelled } = stopped.aggregate.ledger()
    expect([planned, completed]).toEqual([40, 0])
    expect(cancelled).toBe(started)
    expect(imbalanceOf(stopped.aggregate.ledger())).toBeNull()
  })

  it('also follows the last step of a virtual user', async () => {
    const { url } = await shop()
    const { aggregate } = await runFlow({
      load: { connections: 2, duration: '1s' },
      steps: [{ name: 'a', thinkTime: '300ms', request: { url: `${url}/status?of=200` } }],
    })
    expect(aggregate.ledger().completed).toBeLessThanOrEqual(8)
  })
})
