import { expect, test } from 'vitest'
import { taskOfScript } from '../../../../src/main/task-files/scripts/script-task.ts'
import { routeTo } from '../../../../src/shared/task/running/route.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const functions = ['default', 'browse', 'buy']
const executor = 'constant-arrival-rate'

function taskOf(options, choice = {}) {
  const script = { file: 'shop.js', modules: { 'shop.js': '' }, env: { HOST: 'a' } }
  const { task, notes } = taskOfScript(
    { script, options, functions, metrics: ['wait'] },
    { name: 'shop.js', ...choice },
  )
  return { spec: requireTaskSpec(task), skipped: notes.skipped.map(({ what }) => what) }
}

const scenarios = {
  browse: { executor, rate: 10, duration: '1m', exec: 'browse', tags: { kind: 'page' } },
  buy: {
    executor: 'constant-vus',
    vus: 3,
    duration: '30s',
    startTime: '1m30s',
    exec: 'buy',
    env: { N: 2 },
    tags: { kind: 'api' },
  },
  pay: { executor: 'shared-iterations', vus: 2, iterations: 9, tags: { kind: 'api' } },
}

test('several scenarios of a script become those of one task, which contains the script once', () => {
  const { spec, skipped } = taskOf({ scenarios, tags: { team: 'a' }, hosts: { 'shop.test': '127.0.0.1' } })
  expect(skipped).toEqual([])
  expect(spec.script).toEqual({
    file: 'shop.js',
    modules: { 'shop.js': '' },
    env: { HOST: 'a' },
    options: { scenarios, tags: { team: 'a' }, hosts: { 'shop.test': '127.0.0.1' } },
  })
  expect(spec).toMatchObject({ tags: { team: 'a' }, transport: { connectTo: ['shop.test::127.0.0.1:'] } })
  expect(spec.scenarios).toEqual({
    browse: { load: { rate: 10, duration: '1m' }, script: { exec: 'browse' }, tags: { kind: 'page' } },
    buy: {
      load: { connections: 3, duration: '30s', startAfter: '1m30s' },
      script: { exec: 'buy', env: { N: '2' } },
      tags: { kind: 'api' },
    },
    pay: { load: { connections: 2, requests: 9 }, script: { exec: 'default' }, tags: { kind: 'api' } },
  })
})

test('a threshold with the tag "scenario" belongs to that scenario, and any other to the whole run', () => {
  const { spec, skipped } = taskOf({
    scenarios,
    thresholds: {
      http_req_duration: ['p(95)<500'],
      'http_req_duration{name:login}': ['p(95)<400'],
      'http_req_duration{scenario:browse}': ['p(99)<300', 'max<900'],
      'http_req_duration{kind:api}': 'p(95)<200',
      'http_req_duration{ scenario: "buy", name:cart }': ['max<1000'],
      'wait{scenario:pay,kind:api}': ['p(95)<100'],
      'checks{scenario:other}': ['rate>0.9'],
    },
  })
  expect(skipped).toEqual([])
  expect(spec.thresholds).toEqual([
    'p95<500ms',
    'login: p95<400ms',
    '"http_req_duration{kind:api}": p95<200ms',
    '"checks{scenario:other}": rate>0.9',
  ])
  const { browse, buy, pay } = spec.scenarios
  expect([browse, buy, pay].map((scenario) => scenario.thresholds)).toEqual([
    ['p99<300ms', 'max<900ms'],
    ['cart: max<1s'],
    ['"wait{kind:api}": p95<100ms'],
  ])
})

test('only scenarios whose thresholds all have abortOnFail end the run', () => {
  const abort = (threshold) => [{ threshold, abortOnFail: true }]
  const { spec } = taskOf({
    scenarios,
    thresholds: {
      http_req_duration: abort('p(95)<500'),
      'http_req_duration{scenario:browse}': abort('p(95)<400'),
      'http_req_duration{scenario:buy}': ['p(95)<300'],
    },
  })
  expect([spec, ...Object.values(spec.scenarios)].map(({ abortOnFail }) => abortOnFail)).toEqual([
    true,
    true,
    false,
    undefined,
  ])
})

test('a chosen scenario becomes an ordinary task with its thresholds', () => {
  const thresholds = {
    http_req_duration: ['p(95)<500'],
    'http_req_duration{scenario:buy}': ['p(95)<300'],
    'http_reqs{scenario:pay}': ['count>1'],
  }
  const { spec, skipped } = taskOf({ scenarios, thresholds }, { scenario: 'buy' })
  expect(spec.scenarios).toBeUndefined()
  expect(spec).toMatchObject({
    load: { connections: 3, duration: '30s' },
    script: { exec: 'buy', scenario: 'buy', env: { HOST: 'a', N: '2' } },
    thresholds: ['p95<500ms', 'p95<300ms'],
    tags: { kind: 'api' },
  })
  expect(skipped).toEqual(['scenarios.buy.startTime'])
})

test('a single scenario is selected automatically, and an explicit load runs the default function instead', () => {
  const only = { scenarios: { buy: { ...scenarios.buy, startTime: undefined } } }
  expect(taskOf(only).spec.script).toMatchObject({ exec: 'buy', env: { N: '2' } })
  expect(taskOf(only).spec.script.scenario).toBeUndefined()
  const { spec } = taskOf({ scenarios }, { load: { rate: 5, duration: '1s' } })
  expect(spec).toMatchObject({ load: { rate: 5, duration: '1s' }, script: { env: { HOST: 'a' } } })
  expect([spec.scenarios, spec.script.exec, spec.script.options]).toEqual([undefined, undefined, undefined])
})

test('a function that the script does not export is refused', () => {
  expect(() => taskOf({ scenarios: { ...scenarios, x: { ...scenarios.buy, exec: 'by' } } })).toThrow('called by')
})

test('options that have no effect are reported, also unknown ones', () => {
  const options = {
    dns: { ttl: '0' },
    localIPs: '127.0.0.2',
    users: 5,
    noVUConnectionReuse: false,
    cloud: { name: 'a' },
  }
  expect(taskOf(options).skipped).toEqual(['localIPs', 'users'])
  expect(() => taskOf({ executionSegment: '0:1/2' })).toThrow('only a segment')
})

test('a threshold for a group applies to the k6 metric group_duration, which includes pauses', () => {
  const { spec } = taskOf({ thresholds: { 'group_duration{group:::pay}': ['avg<900'] } })
  expect(spec.thresholds).toEqual([expect.stringMatching(/^"group_duration\{group:::pay\}": mean<900/)])
})

test.each([{ stages: [] }, { scenarios: {} }, { duration: '' }])('the options %j mean one iteration', (options) => {
  expect(taskOf(options).spec.load).toEqual({ connections: 1, requests: 1 })
})

test('the most specific entry of hosts applies, whatever their order', () => {
  const hosts = { '*.test': '10.0.0.1', '*.shop.test': '10.0.0.2', 'a.shop.test': '10.0.0.3', '*.test:81': '10.0.0.4' }
  const { spec, skipped } = taskOf({ hosts })
  const addressOf = (host, port) => routeTo(spec.transport, host, port).host
  expect(skipped).toEqual([])
  expect(['x.test', 'x.shop.test', 'a.shop.test', 'test'].map((host) => addressOf(host, 80))).toEqual([
    '10.0.0.1',
    '10.0.0.2',
    '10.0.0.3',
    'test',
  ])
  expect(addressOf('a.shop.test', 81)).toBe('10.0.0.4')
})
