import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { workloadsIn } from '../../../../../src/shared/task/scenarios/scenarios.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'

const load = { rate: 200, duration: '5m' }
const request = { url: 'http://127.0.0.1/products' }
const plain = { load, request }

/** Message and hint of each problem, by path. */
function problemsOf(task) {
  const parsed = parseTaskSpec(task)
  expect(parsed.ok).toBe(false)
  return Object.fromEntries(parsed.problems.map(({ path, message, hint }) => [path, `${message} ${hint}`]))
}

function inScenario(fields) {
  return problemsOf({ scenarios: { browse: plain, buy: { ...plain, ...fields } } })
}

describe('parseTaskSpec with scenarios', () => {
  it('repeats load and request of the first scenario in the task, and accepts the result unchanged', () => {
    const spec = requireTaskSpec({
      name: 'shop',
      scenarios: {
        browse: { load: { rate: '200/s', duration: 300 }, request },
        buy: {
          load: { stages: ['1m:20', '3m:20'], startAfter: 60 },
          steps: [{ request }],
          thresholds: ['p95 < 800ms'],
        },
      },
      thresholds: ['errors < 1%', 'p99(browse) < 300ms'],
    })
    const sent = { method: 'GET', url: request.url, headers: {} }
    expect(spec).toMatchObject({ load, request: sent, thresholds: ['errors<1%', 'browse: p99<300ms'] })
    expect(spec.steps).toBeUndefined()
    expect(spec.scenarios).toEqual({
      browse: { load, request: sent },
      buy: {
        load: {
          stages: [
            { duration: '1m', target: 20 },
            { duration: '3m', target: 20 },
          ],
          startAfter: '1m',
        },
        request: sent,
        steps: [{ name: 'step 1', request: sent }],
        thresholds: ['p95<800ms'],
      },
    })
    expect(requireTaskSpec(spec)).toEqual(spec)
  })

  it('uses the requests of the task in scenarios without their own', () => {
    const steps = [
      { name: 'a', request },
      { name: 'b', request },
    ]
    const spec = requireTaskSpec({
      steps,
      cookies: false,
      flow: ['a', 'b'],
      scenarios: { all: { load }, one: { load, flow: ['b', 'a', 'b'] }, other: plain },
    })
    expect(spec.flow).toBeUndefined()
    expect(spec.scenarios).toMatchObject({
      all: { flow: ['a', 'b'], cookies: false, steps },
      one: { flow: ['b', 'a', 'b'], cookies: false, steps },
    })
    expect(spec.scenarios.other.steps).toBeUndefined()
    expect(requireTaskSpec(spec)).toEqual(spec)
  })

  it('adds the connection settings of a scenario to those of the task', () => {
    const transport = { timeout: '3s', insecure: true }
    const spec = requireTaskSpec({ transport, scenarios: { a: { ...plain, transport: { timeout: 1 } }, b: plain } })
    expect(spec.scenarios.a.transport).toMatchObject({ timeout: '1s', insecure: true })
    expect(spec.scenarios.b.transport).toBeUndefined()
  })

  it('executes functions of one script', () => {
    const script = { file: 'shop.js', modules: { 'shop.js': '' } }
    const spec = requireTaskSpec({ script, scenarios: { a: { load, script: { exec: 'buy' } }, b: { load } } })
    expect(spec.scenarios).toEqual({ a: { load, script: { exec: 'buy' } }, b: { load } })
    expect(requireTaskSpec(spec)).toEqual(spec)
    expect(problemsOf({ script, scenarios: { a: { load, request, script: { exec: '1' } } } })).toEqual({
      'scenarios.a.request': 'A task with a script cannot have request. Remove it.',
      'scenarios.a.script.exec': expect.stringContaining('"1" is not a valid function name.'),
    })
  })

  it.each([
    ['none', { scenarios: {} }, 'scenarios', 'The task has no scenario.'],
    ['a list', { scenarios: [plain] }, 'scenarios', 'scenarios cannot be a list.'],
    ['no object', { scenarios: { a: 5 } }, 'scenarios.a', 'A scenario cannot be 5.'],
    ['no load', { scenarios: { a: { request } } }, 'scenarios.a.load', 'load is missing.'],
    ['no request', { scenarios: { a: { load } } }, 'scenarios.a.request', 'request is missing.'],
    ['a name twice', { scenarios: { buy: plain, Buy: plain } }, 'scenarios.Buy', '"buy" and "Buy" have the same name.'],
    ['a name with a space before it', { scenarios: { ' a': plain } }, 'scenarios[" a"]', 'not a valid scenario name'],
    [
      'too many',
      { scenarios: Object.fromEntries(Array.from({ length: 101 }, (_, i) => [`s${i}`, plain])) },
      'scenarios',
      'The task has 101 scenarios; at most 100 are allowed.',
    ],
    ['a load of the task', { load: { ...load, rate: 1 }, scenarios: { a: plain } }, 'load', 'Write the load in each'],
    ['an unused request', { request: { url: 'http://127.0.0.1/' }, scenarios: { a: plain } }, 'request', 'no effect'],
  ])('refuses %s', (_, task, path, text) => {
    const problems = problemsOf(task)
    expect(Object.keys(problems)).toEqual([path])
    expect(problems[path]).toContain(text)
  })

  it('accepts 100 scenarios', () => {
    const scenarios = Object.fromEntries(Array.from({ length: 100 }, (_, i) => [`s${i}`, plain]))
    expect(Object.keys(requireTaskSpec({ scenarios }).scenarios)).toHaveLength(100)
  })

  it('accepts startAfter only in a scenario', () => {
    expect(problemsOf({ request, load: { ...load, startAfter: '1m' } })).toEqual({
      'load.startAfter': 'load has no "startAfter". Did you mean scenarios.NAME.load.startAfter?',
    })
    expect(inScenario({ load: { ...load, startAfter: 'soon' } })).toEqual({
      'scenarios.buy.load.startAfter': expect.stringContaining('"soon" is not a valid duration.'),
    })
  })

  it.each([
    ['an unknown field', { think: 1 }, 'scenarios.buy.think', 'A scenario has no "think".'],
    ['a field in the wrong place', { rate: 1 }, 'scenarios.buy.rate', 'Did you mean load.rate?'],
    ['a field of the task', { data: {} }, 'scenarios.buy.data', 'Move it to the top level of the task'],
    ['a wrong value', { load: { ...load, rate: 'x' } }, 'scenarios.buy.load.rate', '"x" is not a valid rate.'],
    ['a load without an end', { load: { rate: 1 } }, 'scenarios.buy.load.duration', 'The load has no end.'],
    ['a load without an iteration', { load: { rate: 0.1, duration: 1 } }, 'scenarios.buy.load.duration', 'too small'],
    [
      'an unknown variable',
      { request: { url: 'http://a/{{vars.b}}' } },
      'scenarios.buy.request.url',
      'vars has no "b"',
    ],
    ['an unknown step', { thresholds: ['pay: p95<1s'] }, 'scenarios.buy.thresholds[0]', 'no step or transaction named'],
    ['two bodies', { request: { ...request, body: 'a', form: {} } }, 'scenarios.buy.request.form', 'body'],
    ['a wrong check', { checks: ['stats == 1'] }, 'scenarios.buy.checks[0]', 'cannot be checked'],
    [
      'a step of another protocol',
      { request: undefined, steps: [{ request: { url: 'tcp://a:1' } }] },
      'scenarios.buy.steps[0].request.url',
      'HTTP',
    ],
    [
      'a key without its certificate',
      { transport: { key: '-----BEGIN PRIVATE KEY-----\nx\n-----END PRIVATE KEY-----' } },
      'scenarios.buy.transport.cert',
      'cert',
    ],
  ])('reports %s in its scenario', (_, fields, path, text) => {
    const problems = inScenario(fields)
    expect(Object.keys(problems)).toEqual([path])
    expect(problems[path]).toContain(text)
  })

  it('reports a problem of a shared field once, where it was written', () => {
    const scenarios = { a: { load, checks: ['status == 200'] }, b: { load, vars: { x: '1' } } }
    expect(problemsOf({ request: { url: 'http://a/{{vars.b}}' }, scenarios })).toEqual({
      'request.url': expect.stringContaining('vars has no "b".'),
    })
    expect(
      problemsOf({ checks: ['grpc-status == 0'], scenarios: { a: { ...plain, checks: ['size < 1mb'] }, b: plain } }),
    ).toEqual({ 'checks[0]': expect.any(String) })
    const proxied = { transport: { proxy: 'http://127.0.0.1:1' }, scenarios: { a: plain, b: plain } }
    expect(problemsOf({ ...proxied, transport: { ...proxied.transport, resolve: ['a:80:127.0.0.1'] } })).toEqual({
      'transport.resolve': expect.any(String),
    })
  })

  it('gives a threshold on a step to the only scenario that has that step', () => {
    const pays = { load: plain.load, steps: [{ name: 'pay', request }] }
    const thresholds = ['p95<1s', 'pay: requests>1/s']
    expect(parseTaskSpec({ thresholds, scenarios: { a: plain, b: pays } })).toMatchObject({
      value: { thresholds: ['p95<1s'], scenarios: { b: { thresholds: ['pay: requests>1/s'] } } },
    })
    expect(problemsOf({ thresholds, scenarios: { a: pays, b: pays } })).toHaveProperty(['thresholds[1]'])
  })

  it('checks that the thresholds of the task name a scenario, and that one of them has a rate', () => {
    const closed = { load: { connections: 1, duration: '1s' }, request }
    expect(problemsOf({ thresholds: ['p95(brows) < 1s'], scenarios: { browse: plain } })).toEqual({
      'thresholds[0]': 'There is no scenario named "brows". Did you mean "browse"?',
    })
    expect(problemsOf({ thresholds: ['rate > 95%'], scenarios: { a: closed } })).toHaveProperty(['thresholds[0]'])
    expect(parseTaskSpec({ thresholds: ['rate > 95%'], scenarios: { a: closed, b: plain } })).toMatchObject({
      ok: true,
    })
  })

  it('refuses unique data that several scenarios use', () => {
    const users = { csv: 'users.csv', mode: 'unique', columns: ['ID'], rows: 30 }
    const withId = { load, request: { url: 'http://127.0.0.1/{{users.id}}' } }
    expect(problemsOf({ data: { users }, scenarios: { a: withId, b: withId } })).toEqual({
      'data.users': expect.stringContaining('The scenarios a, b would use the same rows of users'),
    })
    const parsed = parseTaskSpec({ data: { users }, scenarios: { a: plain, b: withId } })
    expect(parsed).toMatchObject({ ok: true, value: { data: { users: { columns: ['id'] } } } })
    expect(parsed.warnings).toMatchObject([{ path: 'data.users' }])
  })

  it('warns about a scenario as about a task', () => {
    const { warnings } = parseTaskSpec({
      scenarios: { a: plain, b: { load, request: { ...request, method: 'PSOT' } } },
    })
    expect(warnings).toMatchObject([{ path: 'scenarios.b.request.method' }])
  })

  it('makes each scenario a valid task', async () => {
    const fields = fc.record(
      {
        checks: fc.subarray(['status == 200', 'size < 1kb']),
        vars: fc.constantFrom({ a: 3 }, { b: 3 }),
        draw: fc.constantFrom({ n: '{{int 1 5}}' }, { n: '{{vars.a}}' }),
        auth: fc.constant({ type: 'bearer', token: 'x' }),
        transport: fc.record({ timeout: fc.constantFrom(1, '2s'), follow: fc.boolean() }, { requiredKeys: [] }),
        thresholds: fc.subarray(['p95 < 1s', 'errors<1%']),
        tags: fc.constant({ team: 'a' }),
      },
      { requiredKeys: [] },
    )
    const sends = fc.constantFrom(
      { request: { url: 'http://127.0.0.1/{{draw.n}}{{vars.a}}' } },
      { request },
      { steps: [{ request }], cookies: false },
      { steps: [{ name: 'x', request, checks: ['size < 1mb'] }] },
    )
    const scenarios = fc.dictionary(fc.constantFrom('a', 'b c', '1'), fc.tuple(sends, fields), { minKeys: 1 })
    let accepted = 0
    await fc.assert(
      fc.property(fields, scenarios, (shared, own) => {
        const withLoad = Object.entries(own).map(([name, parts]) => [name, Object.assign({ load }, ...parts)])
        const parsed = parseTaskSpec({ ...shared, scenarios: Object.fromEntries(withLoad) })
        if (!parsed.ok) return
        accepted++
        expect(requireTaskSpec(parsed.value)).toEqual(parsed.value)
        for (const { spec } of workloadsIn(parsed.value)) expect(requireTaskSpec(spec)).toEqual(spec)
      }),
      { seed: 1 },
    )
    expect(accepted).toBeGreaterThan(20)
  })
})
