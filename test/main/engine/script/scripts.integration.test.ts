import { createServer } from 'node:http'
import { describe, expect, it } from 'vitest'
import { closing, portOf } from '../../../support/closing.ts'
import { runFlow } from '../../../support/flow-run.ts'

/** Runs k6 scripts through the whole engine, with its process and threads, against a server of node:http. */

async function startServer() {
  const requests = []
  const server = closing(
    createServer((request, response) => {
      requests.push(`${request.method} ${request.url}`)
      response.setHeader('Content-Type', 'application/json')
      response.end(JSON.stringify({ id: requests.length }))
    }),
  )
  return { url: `http://127.0.0.1:${await portOf(server)}`, requests }
}

const taskOf = (code, load, more = {}) => ({
  load,
  script: { file: 'shop.js', modules: { 'shop.js': code, ...more.modules }, ...more.script },
})

describe('a k6 script', () => {
  it('writes dates and numbers as k6 does, unless it names a locale', async () => {
    const { url, requests } = await startServer()
    const code = `import http from 'k6/http'
      const date = new Date(2024, 1, 3, 14, 5, 6)
      const texts = [date.toLocaleString(), date.toLocaleDateString('en-CA'), (1234.5).toLocaleString()]
      export default () => http.get('${url}/' + encodeURIComponent(texts.join(' | ')))`
    await runFlow(taskOf(code, { rate: 10, requests: 1 }))
    expect(requests.map(decodeURIComponent)).toEqual(['GET /02/03/2024, 14:05:06 | 2024-02-03 | 1234.5'])
  })

  it('gets a connection for each request of a batch, however few iterations may be in progress', async () => {
    const waiting = []
    // The servers respond only when all four requests have arrived.
    const together = (_, response) => waiting.push(response) === 4 && waiting.forEach((each) => each.end())
    const ports = [await portOf(closing(createServer(together))), await portOf(closing(createServer(together)))]
    const urls = [...ports, ...ports].map((port) => `http://127.0.0.1:${port}/`)
    const code = `import http from 'k6/http'
      export default () => http.batch(${JSON.stringify(urls)}.map((url) => ['GET', url, null, { timeout: '20s' }]))`
    const { aggregate } = await runFlow(taskOf(code, { rate: 10, requests: 1, maxInFlight: 1 }))
    expect(aggregate.ledger()).toMatchObject({ completed: 1, failed: 0 })
  })

  it.each([
    ['blockHostnames', ['*.test', 'LOCAL*', '*host'], 'localhost', 1],
    ['blacklistIPs', ['10.0.0.0/8', '127.0.0.0/8', '::1/128'], 'localhost', 0],
    ['blacklistIPs', ['127.0.0.1/32'], '127.0.0.1', 0],
  ])('sends nothing to a host that %s blocks with %j: %s', async (option, list, host, allowed) => {
    const { url, requests } = await startServer()
    const blocked = url.replace('127.0.0.1', host)
    const code = `import http from 'k6/http'
      import ws from 'k6/ws'
      export default () => {
        http.get('${url}/address'); http.get('${blocked}/name')
        ws.connect('${blocked.replace('http', 'ws')}/chat', () => {})
      }`
    const script = { options: { [option]: list } }
    const { aggregate } = await runFlow(taskOf(code, { connections: 1, requests: 1 }, { script }))
    expect(requests).toEqual(['GET /address'].slice(0, allowed))
    for (const step of ['GET /name', 'WS /chat'])
      expect(aggregate.errors().map(({ message }) => message)).toContain(
        `${step}: request to ${host}, blocked by the script’s ${option} option`,
      )
  })

  it('lets a user wait after an iteration that is shorter than minIterationDuration', async () => {
    const { url, requests } = await startServer()
    const code = `import http from 'k6/http'\nexport default () => http.get('${url}/' + __VU)`
    const run = (minIterationDuration, load) =>
      runFlow(taskOf(code, load, { script: { options: { minIterationDuration } } }))
    await run('1h', { connections: 2, duration: '2s' })
    expect(requests.sort()).toEqual(['GET /1', 'GET /2'])
    const { aggregate } = await run(20, { connections: 1, requests: 3 })
    expect(aggregate.ledger()).toMatchObject({ completed: 3, failed: 0 })
  })

  it('counts bytes and the pauses in a group for thresholds, as k6 does', async () => {
    const { url } = await startServer()
    const code = `import http from 'k6/http'
      import { group, sleep } from 'k6'
      export default () => { http.get('${url}'); group('read', () => sleep(0.1)) }`
    const thresholds = ['"data_sent": count>0', '"data_received": count>0', '"group_duration{group:::read}": min>0']
    const { aggregate } = await runFlow({ ...taskOf(code, { connections: 1, requests: 2 }), thresholds })
    const metrics = Object.fromEntries(aggregate.metrics().map((metric) => [metric.name, metric]))
    const { bytesSent, bytesReceived } = aggregate.sent()
    expect([metrics.data_sent.count, metrics.data_received.count]).toEqual([bytesSent, bytesReceived])
    expect(metrics['group_duration{group:::read}'].min).toBeGreaterThan(95)
  })

  it('follows redirects on the connection that it has', async () => {
    let connections = 0
    const server = createServer((request, response) =>
      (request.url === '/old' ? response.writeHead(302, { Location: '/new' }) : response).end(),
    )
    server.on('connection', () => connections++)
    const code = `import http from 'k6/http'
      export default () => http.get('http://127.0.0.1:${await portOf(closing(server))}/old')`
    const { aggregate } = await runFlow(taskOf(code, { connections: 1, requests: 30 }))
    expect([aggregate.sent().requests, connections]).toEqual([60, 1])
  })

  it('sends requests, checks them and records metrics on all threads', async () => {
    const { url, requests } = await startServer()
    const code = `import http from 'k6/http'
      import { check, group, sleep } from 'k6'
      import { Counter } from 'k6/metrics'
      import { path } from './lib/paths.js'
      const orders = new Counter('orders')
      export default function () {
        const response = http.get(__ENV.SHOP + path(__ITER))
        check(response, { 'status is 200': (r) => r.status === 200, 'has id': (r) => r.json('id') > 0 })
        group('checkout', () => {
          http.post(__ENV.SHOP + '/pay', JSON.stringify({ user: __VU }), { tags: { name: 'pay' } })
          sleep(0.01)
          orders.add(2)
        })
      }`
    const { aggregate } = await runFlow(
      taskOf(
        code,
        { rate: 100, requests: 50 },
        { modules: { 'lib/paths.js': 'export const path = (n) => "/orders/" + n' }, script: { env: { SHOP: url } } },
      ),
      { threads: 2 },
    )
    expect(aggregate.errors()).toEqual([])
    expect(aggregate.ledger()).toMatchObject({ planned: 50, started: 50, completed: 50, failed: 0 })
    expect(requests.filter((request) => request === 'POST /pay')).toHaveLength(50)
    expect(aggregate.steps().map(({ name, requests: count }) => [name, count])).toEqual(
      expect.arrayContaining([
        ['GET /orders/{id}', 50],
        ['pay', 50],
        ['checkout', 50],
      ]),
    )
    expect(aggregate.checks()).toEqual([
      { expression: 'status is 200', passed: 50, failed: 0 },
      { expression: 'has id', passed: 50, failed: 0 },
    ])
    expect(aggregate.metrics().find(({ name }) => name === 'orders')).toMatchObject({ type: 'counter', count: 100 })
  })

  it('measures values with certain tags separately if a threshold limits them', async () => {
    const { url } = await startServer()
    const code = `import http from 'k6/http'
      import exec from 'k6/execution'
      import { check, group } from 'k6'
      import { Counter } from 'k6/metrics'
      const orders = new Counter('orders')
      export default function () {
        exec.vu.tags.plan = 'free'
        http.get(__ENV.SHOP + '/orders/1')
        group('checkout', () => group('pay', () => {
          const response = http.post(__ENV.SHOP + '/pay', '{}', { tags: { custom: 'x' } })
          check(response, { 'is paid': () => true }, { kind: 'deep' })
        }))
        check(1, { 'is two': (value) => value === 2 })
        orders.add(2, { region: 'eu' })
        orders.add(3)
      }`
    const expected = {
      'http_reqs{method:POST}': { count: 4 },
      'http_reqs{status:200}': { count: 8 },
      'http_reqs{status:500}': undefined,
      'http_reqs{group:::checkout::pay}': { count: 4 },
      'http_reqs{custom:x,plan:free}': { count: 4 },
      'http_reqs{team:shop}': { count: 8 },
      'http_req_duration{expected_response:true}': { type: 'trend', unit: 'ms' },
      'http_req_failed{scenario:default}': { passed: 0, total: 8 },
      http_req_blocked: { type: 'trend', unit: 'ms' },
      'checks{kind:deep}': { passed: 4, total: 4 },
      'checks{check:is two}': { passed: 0, total: 4 },
      'group_duration{group:::checkout}': { type: 'trend', unit: 'ms' },
      'iterations{scenario:default}': { count: 4 },
      'orders{region:eu}': { count: 8 },
    }
    const thresholds = Object.keys(expected).map((name) => `"${name}": count>=0`)
    const { aggregate } = await runFlow({
      ...taskOf(code, { rate: 100, requests: 4 }, { script: { env: { SHOP: url } } }),
      tags: { team: 'shop' },
      thresholds,
    })
    const metrics = Object.fromEntries(aggregate.metrics().map((metric) => [metric.name, metric]))
    for (const [name, figures] of Object.entries(expected)) {
      if (figures === undefined) expect(metrics).not.toHaveProperty([name])
      else expect(metrics[name]).toMatchObject(figures)
    }
    expect(Object.keys(metrics)).toHaveLength(Object.keys(expected).length + 1)
  })

  it('has all users of a ramp before its first iteration, and begins with user 1', async () => {
    const { url, requests } = await startServer()
    const code = `import http from 'k6/http'
      import exec from 'k6/execution'
      import { sleep } from 'k6'
      sleep(0.01)
      export default () => {
        http.get('${url}/' + __VU + '/of/' + exec.instance.vusInitialized)
        exec.test.abort()
      }`
    await runFlow(taskOf(code, { stages: ['0s:1users', '1h:1users', '1h:300users'] }))
    expect(requests).toEqual(['GET /1/of/300'])
  })

  it('does not start if its init code throws, and reports the line', async () => {
    const code = 'import http from "k6/http"\nthrow new Error("no users")\nexport default function () {}'
    await expect(runFlow(taskOf(code, { rate: 1, requests: 1 }))).rejects.toMatchObject({
      code: 'script-failed',
      problems: [{ path: 'shop.js:2', message: expect.stringContaining('no users') }],
    })
  })

  it('is terminated if it is in an endless loop when the run is stopped, and the error names the line', async () => {
    const code = 'export default function () {\n  for (;;) {}\n}'
    await expect(
      runFlow(taskOf(code, { rate: 10, duration: '1m' }), { stop: { atMs: 500, graceMs: 100 } }),
    ).rejects.toThrow(/did not return from shop\.js:2 for \d+ s/)
  })
})
