import { describe, expect, test } from 'vitest'
import { execute, programOf, ScriptedHost } from './scripted-host.ts'

const log = () => {}

async function iterate(code: string, input = {}, users = 1) {
  const host = new ScriptedHost()
  const program = await programOf(code, input)
  for (let id = 1; id <= users; id++) {
    const user = await program.createUser(id, host)
    for (const ofUser of [0, 1])
      expect(await user.iterate({ ofUser, ofRun: 10 * id + ofUser })).toMatchObject({ error: null })
  }
  return host.events
}

describe('a program', () => {
  test('executes a script with requests, checks and pauses', async () => {
    const { host, end } = await execute(
      `const response = await http.get('http://shop.test/')
      check(response, { 'status is 200': (r) => r.status === 200, 'has a body': (r) => r.body === 'hello' })
      await sleep(0.5)`,
      new ScriptedHost(() => ({ status: 201 })),
    )
    expect(end).toEqual({ error: null })
    expect(host.events).toEqual([
      'GET http://shop.test/',
      'check status is 200: false',
      'check has a body: true',
      'pause 500',
      'end of pause',
    ])
  })

  test('applies overrides from flags to the exported options', async () => {
    const code =
      'const options = (exports.options = { vus: 1 }); exports.default = () => console.log(options.vus, options.duration)'
    expect((await iterate(code, { options: { vus: 5, duration: '1m' } }))[0]).toMatch(/5 1m$/)
  })

  test('reads what the script exports', async () => {
    const program = await programOf(`new (require('k6/metrics').Trend)('my_time')
      exports.options = { vus: 2, thresholds: { checks: ['rate>0.9'] } }
      exports.default = () => {}; exports.setup = () => {}; exports.limit = 5`)
    expect(await program.readExports(log)).toEqual({
      options: { vus: 2, thresholds: { checks: ['rate>0.9'] } },
      functions: ['default', 'setup'],
      metrics: ['my_time'],
    })
  })

  test('gives each user its own variables', async () => {
    const code = `let n = 0; exports.default = () => { n++; console.log(__VU, n); globalThis.total = (globalThis.total ?? 0) + n
      console.log(globalThis.total) }`
    expect(await iterate(code, {}, 2)).toEqual([
      ...['info: 1 1', 'info: 1', 'info: 1 2', 'info: 3'],
      ...['info: 2 1', 'info: 1', 'info: 2 2', 'info: 3'],
    ])
  })

  test('gives each user its own copy of what setup() returned', async () => {
    const code = `exports.setup = async () => ({ ids: [(await http.get('http://a.test/')).status] })
      exports.default = (data) => { data.ids.push(1); console.log(data) }`
    const program = await programOf(code)
    const { value, error } = await program.call('setup', new ScriptedHost())
    expect(error).toBeNull()
    expect(await iterate(code, { setupData: JSON.stringify(value) }, 2)).toEqual([
      ...['info: { ids: [ 200, 1 ] }', 'info: { ids: [ 200, 1, 1 ] }'],
      ...['info: { ids: [ 200, 1 ] }', 'info: { ids: [ 200, 1, 1 ] }'],
    ])
  })

  test('executes the function that "exec" names', async () => {
    const code = `exports.browse = () => { console.log(__ENV.NAME) }`
    expect(await iterate(code, { exec: 'browse', env: { NAME: 'x' } })).toEqual(['info: x', 'info: x'])
    await expect(iterate(code)).rejects.toMatchObject({
      code: 'bad-input',
      message: 'The script tests/shop.js does not export a function called default.',
    })
  })

  test('names the line of an error outside of functions', async () => {
    const program = await programOf('\n\nnull.x')
    await expect(program.readExports(log)).rejects.toMatchObject({
      code: 'script-failed',
      message: 'The script tests/shop.js throws an error before the test starts.',
      problems: [{ path: 'tests/shop.js:3', message: expect.stringContaining('TypeError') }],
    })
  })

  test.each([
    `http.get('http://a.test/')`,
    `check(1, { a: true })`,
    `group('a', () => {})`,
    `http.cookieJar()`,
    `new (require('k6/metrics').Counter)('orders').add(1)`,
    `require('k6/execution').scenario`,
  ])('refuses %s outside of functions', async (code) => {
    // An asynchronous function returns its error as a promise.
    const program = await programOf(`exports.result = ${code}; exports.default = () => exports.result`)
    const end = program.call('default', new ScriptedHost()).then(({ error }) => error)
    await expect(end.catch((error) => error.problems[0].message)).resolves.toContain('within functions')
  })
})

describe('open()', () => {
  const readFile = (path: string) => Buffer.from(`content of ${path}`)

  test('reads files relative to the script, once for all users', async () => {
    const read: string[] = []
    const code = `const text = open('./data/users.csv'), bytes = open('../all.bin', 'b')
      exports.default = () => console.log(text, bytes.byteLength)`
    const input = { readFile: (path: string) => (read.push(path), readFile(path)) }
    expect((await iterate(code, input, 2))[0]).toBe('info: content of tests/data/users.csv 18')
    expect(read).toEqual(['tests/data/users.csv', 'all.bin'])
  })

  test('is refused within functions', async () => {
    const { end } = await execute(`open('x')`, new ScriptedHost(), { readFile })
    expect(end.error).toContain('open() can only be used outside of functions')
  })
})

test('a SharedArray is created once and cannot be changed', async () => {
  const code = `const { SharedArray } = require('k6/data')
    const users = new SharedArray('users', () => { console.log('load'); return [{ name: 'ada', tags: ['a'] }] })
    exports.default = () => {
      const changes = [() => users.push(1), () => { users[0].name = 'x' }, () => users[0].tags.push('b')]
      console.log(users.length, users[0].name, changes.map((change) => { try { change(); return 'changed' } catch { return 'frozen' } }))
    }`
  const line = 'info: 1 ada [ "frozen", "frozen", "frozen" ]'
  expect(await iterate(code, {}, 2)).toEqual(['info: load', line, line, line, line])
})

test('metrics accept numbers and booleans, and warn about non-numeric values', async () => {
  const code = `const { Counter, Trend, Rate, Gauge } = require('k6/metrics')
    const [orders, wait, ok, stock] = [new Counter('orders'), new Trend('wait', true), new Rate('ok'), new Gauge('stock')]
    exports.default = () => { orders.add(1, { tag: 'a' }); wait.add('1.5'); ok.add(true); ok.add(false); stock.add('many') }`
  expect((await iterate(code)).slice(0, 5)).toEqual([
    'counter orders: 1',
    'trend wait: 1.5',
    'rate ok: 1',
    'rate ok: 0',
    'warn: "many" cannot be added to the metric stock: it is not a number.',
  ])
  const twice = await programOf(
    `const { Counter, Rate } = require('k6/metrics'); new Counter('orders'); new Rate('orders')`,
  )
  await expect(twice.readExports(log)).rejects.toMatchObject({
    problems: [{ message: 'The metric orders already exists with the type counter.' }],
  })
})

test('k6/execution exposes information about the run', async () => {
  const code = `const exec = require('k6/execution').default
    exports.default = () => { const { vu, scenario, instance, test } = exec
      console.log([vu.idInTest, vu.iterationInScenario, vu.tags], [scenario.name, scenario.executor,
        scenario.iterationInTest, scenario.progress], [instance.vusActive, instance.iterationsCompleted], test.options.tags.t) }`
  const scenarios = { buy: { executor: 'shared-iterations', iterations: 44, tags: { kind: 'a' } } }
  expect(await iterate(code, { scenario: 'buy', options: { tags: { t: 'x' }, scenarios } })).toEqual([
    'info: [ 1, 0, { t: "x", kind: "a", scenario: "buy", group: "" } ] [ "buy", "shared-iterations", 10, 0.22727272727272727 ] [ 1, 0 ] x',
    'info: [ 1, 1, { t: "x", kind: "a", scenario: "buy", group: "" } ] [ "buy", "shared-iterations", 11, 0.25 ] [ 1, 1 ] x',
  ])
})

test.each([
  [
    { vus: 5, iterations: 10 },
    { executor: 'shared-iterations', vus: 5, iterations: 10 },
  ],
  [
    { vus: 5, duration: '1m' },
    { executor: 'constant-vus', vus: 5, duration: '1m' },
  ],
  [
    { stages: [{ duration: '5s', target: 9 }] },
    { executor: 'ramping-vus', startVUs: 1, stages: [{ duration: '5s', target: 9 }] },
  ],
  [{}, { executor: 'per-vu-iterations', vus: 1, iterations: 1 }],
])('a script sees the options %j as a scenario', async (options, scenario) => {
  const { value } = await execute(`return require('k6/execution').test.options`, new ScriptedHost(), { options })
  expect(value).toEqual({ scenarios: { default: scenario } })
})

test('exec.vu.tags has the tags of the options and the current group, and no scenario in setup()', async () => {
  const options = { tags: { team: 'a' }, scenarios: { buy: { tags: { plan: 'free' } } } }
  const code = `const exec = require('k6/execution'), show = () => console.log(JSON.stringify(exec.vu.tags))
    exports.setup = () => ({ ...exec.vu.tags })
    exports.default = () => { group('cart', () => group('pay', show)); show() }`
  const logged = (await iterate(code, { options })).filter((event) => event.startsWith('info: '))
  expect(logged.slice(0, 2).map((event) => JSON.parse(event.slice(6)))).toEqual(
    ['::cart::pay', ''].map((group) => ({ team: 'a', plan: 'free', scenario: 'buy', group })),
  )
  const { value } = await (await programOf(code, { options })).call('setup', new ScriptedHost())
  expect(value).toEqual({ team: 'a', group: '::setup' })
})

test('the progress of per-vu-iterations counts the iterations of all users', async () => {
  const options = { scenarios: { buy: { executor: 'per-vu-iterations', vus: 10, iterations: 2 } } }
  const code = `exports.default = () => console.log(require('k6/execution').scenario.progress)`
  expect(await iterate(code, { options })).toEqual(['info: 0.5', 'info: 0.55'])
})

test('a script can change the fields of a response', async () => {
  const { value } = await execute(`const response = await http.get('http://a.test/')
    response.timings.duration = 7
    Object.assign(response, { status: 599, error: 'sold out', body: '[1]' })
    return { ...response, parsed: response.json() }`)
  expect(value).toMatchObject({ status: 599, error: 'sold out', parsed: [1], timings: { duration: 7 } })
})

test('a script cannot see Node globals', async () => {
  const names = ['process', 'Buffer', 'fetch', 'WebSocket', 'setImmediate']
  const { value } = await execute(`return [${names.map((name) => `typeof ${name}, typeof globalThis.${name}`).join()}]`)
  expect(new Set(value as string[])).toEqual(new Set(['undefined']))
})

test('option names are case-insensitive, as in k6', async () => {
  const program = await programOf(`exports.options = {
    discardresponsebodies: true, Tags: { Team: 'a' }, VUS: 1, vus: 2, stages: [{ Duration: '1s', TARGET: 3 }],
    scenarios: { Buy: { Executor: 'ramping-vus', startvus: 0, stages: [{ duration: '1s', Target: 3 }] } },
  }`)
  const { options } = await program.readExports(() => {})
  expect(options).toEqual({
    discardResponseBodies: true,
    tags: { Team: 'a' },
    VUS: 1,
    vus: 2,
    stages: [{ duration: '1s', target: 3 }],
    scenarios: { Buy: { executor: 'ramping-vus', startVUs: 0, stages: [{ duration: '1s', target: 3 }] } },
  })
})
