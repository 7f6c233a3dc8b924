import { stringify } from 'yaml'
import { describe, expect, it } from 'vitest'
import { importText } from '../../../../src/main/imports/import-text.ts'
import type { Imported } from '../../../../src/shared/contract/contract.ts'
import { environmentOf } from '../../../../src/shared/imports/properties.ts'
import { requestsOf, skippedOf, takenOf } from '../imported.ts'
import { group, http, plan, readerOf } from '../jmeter/plan-text.ts'

const SHOP = 'http://shop.test:8080'

function imported(config: object, files?: Record<string, string>): Promise<Imported> {
  return importText({ format: 'auto', text: stringify(config) }, files && readerOf(files))
}

/** One user sends these requests once. */
function scenario(requests: unknown[], settings: object = {}): Promise<Imported> {
  return imported({
    execution: { scenario: 'shop' },
    scenarios: { shop: { 'default-address': SHOP, 'store-cookie': false, requests, ...settings } },
  })
}

describe('the load of a Taurus execution', () => {
  it.each(['concurrency', 'iterations', 'hold-for', 'ramp-up', 'throughput'])(
    'has a gap until its %s is given',
    async (setting) => {
      const importWith = (value: string, ...environments: string[]): Promise<Imported> => {
        const execution = { scenario: { requests: [SHOP] }, concurrency: 2, 'hold-for': 60, [setting]: value }
        return importText({ format: 'auto', text: stringify({ execution }), environments })
      }
      expect((await importWith('${N}')).skipped).toMatchObject([
        { gap: 'verdict', sentence: { params: { name: 'N' } } },
      ])
      const { load, rateLimits } = (await importWith('7')).spec
      for (const written of ['${N}', '${__P(N)}']) {
        const { skipped, spec } = await importWith(written, environmentOf([['N', '7']]))
        expect([skipped, spec.load, spec.rateLimits]).toEqual([[], load, rateLimits])
      }
    },
  )

  it('keeps the users and the ramp that its plan takes from a property', async () => {
    const files = {
      'plan.jmx': plan({}, group({ users: '${__P(users,30)}', ramp: '${__P(ramp,6)}' }, http('A', 'GET /'))),
    }
    const { spec } = await imported({ execution: { scenario: { script: 'plan.jmx' }, 'hold-for': '1m' } }, files)
    expect(spec.load).toMatchObject({ connections: 30, ramp: '6s' })
  })

  const loadOf = async (execution: object): Promise<unknown> =>
    (await imported({ execution: [{ scenario: { requests: [`${SHOP}/`] }, ...execution }] })).spec.load

  it.each([
    ['nothing', {}, { connections: 1, requests: 1 }],
    ['users', { concurrency: 10, 'hold-for': '2m' }, { connections: 10, duration: '2m' }],
    [
      'a ramp',
      { concurrency: 10, 'ramp-up': 15, 'hold-for': '2m' },
      { connections: 10, duration: '2m15s', ramp: '15s' },
    ],
    [
      'iterations after a ramp',
      { concurrency: 3, 'ramp-up': '3s', iterations: 4 },
      { connections: 3, ramp: '3s', iterationsPerUser: 4 },
    ],
    ['iterations', { concurrency: 5, iterations: 20 }, { connections: 5, iterationsPerUser: 20 }],
    ['a place', { concurrency: { local: 2, cloud: 50 }, 'hold-for': '1m' }, { connections: 2, duration: '1m' }],
    [
      'a rate, which only limits its users',
      { concurrency: 10, throughput: 20, 'ramp-up': '30s', 'hold-for': '1m' },
      { connections: 10, duration: '1m30s', ramp: '30s' },
    ],
    [
      'steps',
      { concurrency: 10, 'ramp-up': '20s', steps: 2, 'hold-for': '1m' },
      {
        stages: [
          { duration: '0s', users: 5 },
          { duration: '10s', users: 5 },
          { duration: '0s', users: 10 },
          { duration: '1m10s', users: 10 },
        ],
      },
    ],
  ])('with %s', async (_, execution, load) => expect(await loadOf(execution)).toEqual(load))

  it('of several executions becomes scenarios with their own start', async () => {
    const result = await imported({
      execution: [
        { scenario: 'read', concurrency: 20, 'hold-for': '1m' },
        { scenario: 'buy', concurrency: 5, 'hold-for': '30s', delay: '10s' },
        { scenario: 'read', concurrency: 1, 'hold-for': '1m' },
      ],
      scenarios: { read: { requests: [`${SHOP}/a`] }, buy: { requests: [`${SHOP}/b`], timeout: '3s' } },
    })
    expect(result).toMatchObject({ format: 'taurus', whole: true, skipped: [] })
    expect(result.spec.scenarios).toMatchObject({
      read: { load: { connections: 20, duration: '1m' }, transport: { timeout: '30s' } },
      buy: { load: { connections: 5, duration: '30s', startAfter: '10s' }, transport: { timeout: '3s' } },
      'read 2': { load: { connections: 1, duration: '1m' } },
    })
  })
})

describe('a Taurus scenario', () => {
  it('sends short and full requests with its settings', async () => {
    const result = await scenario(
      [
        '/',
        { url: '/orders?x=1', label: 'search', headers: { X: 'own' }, 'think-time': 'uniform(2s, 1s)' },
        { url: '/orders', method: 'post', body: { item: 'tea & milk', n: 2 } },
        { url: '/json', method: 'POST', headers: { 'Content-Type': 'application/json' }, body: { item: ['tea'] } },
        { url: 'https://other.test/text', method: 'PUT', body: 'text ${region}' },
      ],
      { headers: { X: 'all', Y: '1' }, variables: { region: 'eu' } },
    )
    expect(skippedOf(result)).toEqual({})
    expect(Object.values(requestsOf(result))).toMatchObject([
      { method: 'GET', url: `${SHOP}/`, headers: { X: 'all', Y: '1' } },
      { url: `${SHOP}/orders?x=1`, headers: { X: 'own', Y: '1' } },
      { method: 'POST', url: `${SHOP}/orders`, body: 'item=tea+%26+milk&n=2' },
      { url: `${SHOP}/json`, body: '{"item":["tea"]}' },
      { method: 'PUT', url: 'https://other.test/text', body: 'text {{vars.region}}' },
    ])
    expect(result.spec.steps![0]).toMatchObject({ name: '/', thinkTime: '1s-3s' })
    expect(result.spec).toMatchObject({ name: 'shop', vars: { region: 'eu' }, transport: { follow: true } })
  })

  it('takes values from responses, and checks them', async () => {
    const result = await scenario([
      {
        url: '/login',
        'extract-jsonpath': { token: '$.token', id: { jsonpath: '$.users[0].id', default: 'NONE' } },
        'extract-regexp': { nr: 'nr=(\\d+)' },
        'extract-css-jquery': { csrf: { expression: 'input[name=csrf]', attribute: 'value' } },
        assert: [
          'welcome',
          { contains: ['2..'], subject: 'http-code' },
          { contains: ['a.b'], regexp: false, not: true },
        ],
        'assert-jsonpath': ['$.token', { jsonpath: '$.role', 'expected-value': 'admin', validate: true }],
      },
      { url: '/users/${id}/${nr}', headers: { Authorization: 'Bearer ${token}', 'X-CSRF': '${csrf}' } },
    ])
    expect(result.skipped).toEqual([])
    expect(result.spec.steps).toMatchObject([
      {
        extract: {
          token: '$.token or "NOT_FOUND"',
          id: '$.users[0].id or "NONE"',
          nr: 'body "nr=(\\\\d+)" or "NOT_FOUND"',
          csrf: 'input csrf random or "NOT_FOUND"',
        },
        checks: [
          'body contains "welcome"',
          'status in 200-299',
          'body not contains "a.b"',
          '$.token exists',
          '$.role == "admin"',
        ],
      },
      {
        request: {
          url: `${SHOP}/users/{{step.id}}/{{step.nr}}`,
          headers: { Authorization: 'Bearer {{step.token}}', 'X-CSRF': '{{step.csrf}}' },
        },
      },
    ])
  })

  it('keeps its includes, transactions, loops and conditions', async () => {
    const result = await imported({
      execution: { scenario: 'shop', concurrency: 2, 'hold-for': '1m' },
      scenarios: {
        login: {
          requests: [
            {
              url: `${SHOP}/login`,
              'extract-jsonpath': { role: '$.role', xs: { jsonpath: '$.xs[*]', 'match-no': -1 } },
            },
          ],
        },
        shop: {
          requests: [
            { 'include-scenario': 'login' },
            { transaction: 'buy', do: [`${SHOP}/cart`, { loop: 3, do: [`${SHOP}/pay`] }] },
            { if: '"${role}" == "admin"', then: [`${SHOP}/admin`], else: [`${SHOP}/home`] },
            { while: '${__jexl3("${role}" == "new")}', do: [`${SHOP}/wait`] },
            { foreach: 'x in xs', do: [`${SHOP}/x`] },
            { 'set-variables': { a: 1 } },
          ],
        },
      },
    })
    expect(result.spec.flow).toMatchObject([
      `${SHOP}/login`,
      { transaction: 'buy', do: [`${SHOP}/cart`, { repeat: 3, do: [`${SHOP}/pay`] }] },
      { code: expect.stringContaining(`jsString('role') == "admin"`) },
      { do: [`${SHOP}/admin`] },
      { code: expect.stringContaining(`jsString('role') != "admin"`) },
      { do: [`${SHOP}/home`] },
      { code: expect.any(String) },
      { while: expect.any(String), do: [`${SHOP}/wait`, {}] },
      { code: expect.any(String) },
      { while: expect.any(String), do: [`${SHOP}/x`, {}] },
    ])
    expect(skippedOf(result)).toEqual({ 'login / store-cookie': 'one-jar', 'shop / set-variables a': 'unsupported' })
  })

  it('reads data and bodies from files beside it', async () => {
    const files = { 'users.csv': 'name;city\nada;Rome\n', 'order.json': '{"a":1}' }
    const requests = [{ url: `${SHOP}/\${name}`, method: 'POST', 'body-file': 'data/order.json' }]
    const shop = { requests, 'data-sources': [{ path: 'users.csv', 'random-order': true }] }
    const result = await imported({ execution: { scenario: 'shop' }, scenarios: { shop } }, files)
    expect(result.skipped).toMatchObject([{ sentence: { key: 'imports.skipped.rows-drawn' } }])
    expect(result.spec.data).toMatchObject({ users: { csv: 'users.csv', mode: 'random', delimiter: ';' } })
    expect(Object.values(requestsOf(result))).toMatchObject([{ url: `${SHOP}/{{users.name}}`, body: '{"a":1}' }])
  })

  it('reads values that the configuration lacks from environment variables', async () => {
    const result = await scenario([{ url: '/', headers: { Authorization: 'Bearer ${API_TOKEN}' } }])
    expect(result.spec.request.headers).toEqual({ Authorization: 'Bearer {{env.API_TOKEN}}' })
    expect(Object.values(skippedOf(result))).toEqual(['no-property'])
  })
})

describe('the scripts of a Taurus execution', () => {
  it('are JMeter plans beside it, which get the load of the execution', async () => {
    const text = plan({ path: 'orders' }, group({ users: 3, loops: 5 }, http('Orders', 'GET /${path}/${__P(nr,1)}')))
    const result = await imported(
      {
        execution: { scenario: 'jmx', concurrency: 40, 'hold-for': '1m' },
        scenarios: { jmx: { script: 'plan.jmx' } },
        modules: { jmeter: { properties: { nr: 7 } } },
      },
      { 'plan.jmx': text },
    )
    expect(result.skipped).toEqual([])
    expect(result.spec).toMatchObject({
      load: { connections: 40, duration: '1m' },
      request: { url: `${SHOP}/{{vars.path}}/7` },
    })
  })

  it('keep the load of the plan if the execution has none', async () => {
    const text = plan({}, group({ users: 3, loops: 5 }, http('Orders', 'GET /orders')))
    const result = await imported({ execution: { scenario: 'plan.jmx' } }, { 'plan.jmx': text })
    expect(result).toMatchObject({ skipped: [], spec: { load: { connections: 3, iterationsPerUser: 5 } } })
  })

  it('are reported if they cannot be imported, and the rest are imported', async () => {
    const execution = [
      { scenario: 'missing.jmx' },
      { scenario: { script: 'load.py' } },
      { executor: 'k6', scenario: { script: 'load.js' } },
      { scenario: { requests: [SHOP] } },
    ]
    expect(skippedOf(await imported({ execution }, {}))).toEqual({
      'missing.jmx': 'unreadable',
      'load.py': 'other-script',
      'load.js': 'k6-script',
    })
    await expect(imported({ execution: [{ scenario: { script: 'load.py' } }] })).rejects.toMatchObject({
      code: 'bad-input',
      hint: expect.stringContaining('load.py'),
    })
  })
})

describe('the criteria of a Taurus test', () => {
  const judged = async (...criteria: unknown[]): Promise<Imported> =>
    imported({
      execution: { scenario: { requests: [{ url: SHOP, label: 'home' }, `${SHOP}/b`] } },
      reporting: [{ module: 'final-stats' }, { module: 'passfail', criteria }],
    })

  it('become thresholds with the opposite condition', async () => {
    const result = await judged(
      'avg-rt>150ms',
      'p95 of home>=1s, continue as failed',
      'Too many errors: failures>5%',
      'success<99.5%',
      { subject: 'hits', condition: '<', threshold: 100 },
    )
    expect(result.spec.thresholds).toEqual([
      'mean<=150ms',
      'home: p95<1s',
      '"http_req_failed": rate<=0.05',
      '"http_req_failed": rate<=0.005',
      'requests>=100',
    ])
    expect(Object.values(skippedOf(result))).toEqual([])
    expect(takenOf(result)).toMatchObject({ thresholds: { n: 5 } })
  })

  it('set abortOnFail if all of them say "stop", and are reported if they have no equivalent', async () => {
    expect((await judged('avg-rt>1s for 10s, stop as failed')).spec).toMatchObject({ abortOnFail: true })
    const mixed = await judged('avg-rt>1s for 10s, stop as failed', 'fail>1% for 10s, continue as failed')
    expect(mixed.spec.abortOnFail).toBeUndefined()
    const result = await judged('rc5??>10%', 'avg-rt of nowhere>1s', 'avg-rt>1s for 10s, stop as failed')
    expect(result.spec.thresholds).toEqual(['mean<=1s'])
    expect(skippedOf(result)).toEqual({
      'rc5??>10%': 'metric',
      'avg-rt of nowhere>1s': 'metric',
      'avg-rt>1s for 10s, stop as failed': 'whole-run',
    })
  })

  it('of one execution only limit its scenario', async () => {
    const { spec } = await imported({
      execution: [{ scenario: 'a', criteria: ['fail>0%'] }, { scenario: 'b' }],
      scenarios: { a: { requests: [SHOP] }, b: { requests: [SHOP] } },
      reporting: [{ module: 'passfail', criteria: { slow: 'p99>2s' } }],
    })
    expect(spec.thresholds).toEqual(['p99<=2s'])
    expect(spec.scenarios).toMatchObject({ a: { thresholds: ['errors<=0%'] } })
    expect(spec.scenarios!['b']!.thresholds).toBeUndefined()
  })
})
