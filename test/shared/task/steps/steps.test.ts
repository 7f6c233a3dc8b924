import { describe, expect, it } from 'vitest'
import { checkLabels, longestIterationMs, stepTasks } from '../../../../src/shared/task/steps/steps.ts'
import { parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { taskLoad } from '../../../../src/shared/task/workload/task-load.ts'
import { accepted, problemsOf } from '../parse-spec.ts'

const load = { rate: 10, duration: '10s' }
const login = {
  name: 'login',
  request: { method: 'POST', url: 'http://shop.test/login', body: '{"user":"{{users.name}}"}' },
  extract: { token: '$.token' },
}
const list = {
  name: 'list',
  request: { url: 'http://shop.test/orders', headers: { authorization: 'Bearer {{step.token}}' } },
  thinkTime: '1s - 3s',
}
const order = {
  name: 'order',
  request: { method: 'POST', url: 'http://shop.test/orders/{{step.token}}' },
  checks: ['status == 201'],
}
const data = {
  users: { csv: 'users.csv', columns: ['name'], rows: 5, content: 'name\na\nb\nc\nd\ne\n', mode: 'unique' },
}

describe('a task with steps', () => {
  it('has a canonical form, which contains the request of its first step', () => {
    const spec = accepted({ load, steps: [login, list, order], data })
    expect(spec.name).toBe('shop.test/login')
    expect(spec.request).toEqual({
      method: 'POST',
      url: 'http://shop.test/login',
      headers: {},
      body: '{"user":"{{users.name}}"}',
    })
    expect(spec.steps).toEqual([
      { ...login, request: spec.request },
      { ...list, request: { method: 'GET', ...list.request }, thinkTime: '1s-3s' },
      { ...order, request: { ...order.request, headers: {} } },
    ])
    expect(accepted(spec)).toEqual(spec)
    expect(
      accepted({ load, steps: [{ request: { url: 'a.test' } }, { request: { url: 'b.test' } }] }).steps?.map(
        ({ name }) => name,
      ),
    ).toEqual(['step 1', 'step 2'])
  })

  it('has the checks of each step, with the default status check where none is given', () => {
    const spec = accepted({ load, steps: [login, list, order], data, checks: ['duration < 1s'] })
    expect(checkLabels(spec)).toEqual([
      'login: duration < 1s',
      'login: status < 400',
      'list: duration < 1s',
      'list: status < 400',
      'order: status == 201',
      'order: duration < 1s',
    ])
    expect(stepTasks(spec).map(({ request, steps }) => [request.method, steps])).toEqual([
      ['POST', undefined],
      ['GET', undefined],
      ['POST', undefined],
    ])
    expect(checkLabels(accepted({ load, request: { url: 'http://a.test/' } }))).toEqual(['status < 400'])
  })

  it('uses data that any of its steps refers to', () => {
    const spec = accepted({
      load,
      steps: [order, login].map(({ request, name }) => ({ name, request: { ...request, url: 'http://shop.test/' } })),
      data,
    })
    expect(taskLoad(spec).endsWith).toEqual({ name: 'users', rows: 5, iterations: 5 })
  })

  it('has a longest iteration: the sum in a sequence, the maximum with weighted steps', () => {
    const steps = [{ ...login, thinkTime: '500ms' }, list]
    expect(longestIterationMs(accepted({ load, steps, data }))).toBe(23_500)
    expect(
      longestIterationMs(
        accepted({
          load,
          stepOrder: 'weighted',
          steps: [
            { ...login, weight: 3 },
            { ...list, request: { url: 'http://shop.test/' } },
          ],
          data,
        }),
      ),
    ).toBe(13_000)
  })

  const get = (name: string, more = {}) => ({ name, request: { url: 'http://a.test/' }, ...more })
  it.each<[string, object, number]>([
    ['the default timeout', { request: get('a').request }, 2400],
    ['a long timeout', { request: get('a').request, transport: { timeout: '60s' } }, 14_400],
    ['each step and pause', { steps: [get('a', { thinkTime: '5s' }), get('b'), get('c')] }, 8400],
    ['no more than 100,000', { request: get('a').request, transport: { timeout: '10m' } }, 100_000],
    ['10 s of a script', { script: { file: 'a.js', modules: { 'a.js': 'export default () => {}' } } }, 2000],
  ])('allows for %s in the default limit of iterations in progress', (_, task, maxInFlight) => {
    expect(taskLoad(accepted({ load: { rate: 200, duration: '1m' }, ...task })).load).toMatchObject({ maxInFlight })
  })

  const plain = { name: 'a', request: { url: 'http://a.test/' } }
  const call = { name: 'b', request: { url: 'grpc://a.test:1/shop.Cart/Add' } }
  it.each<[string, object, string, string]>([
    ['no request', {}, 'request', 'missing'],
    ['an empty list', { steps: [] }, 'steps', 'at least one'],
    ['a step without a request', { steps: [{ name: 'a' }] }, 'steps[0].request', 'missing'],
    ['a step without a URL', { steps: [{ name: 'a', request: {} }] }, 'steps[0].request.url', 'missing'],
    [
      'a URL outside the request',
      { steps: [{ ...plain, url: 'http://a.test/' }] },
      'steps[0].url',
      'Did you mean steps[0].request.url?',
    ],
    ['an unknown key', { steps: [{ ...plain, thinktime: '1s' }] }, 'steps[0].thinktime', 'thinkTime'],
    ['duplicate step names', { steps: [plain, { ...plain }] }, 'steps[1].name', 'Two steps'],
    ['another request besides the steps', { request: { url: 'http://b.test/' }, steps: [plain] }, 'request', 'differ'],
    [
      'a value that no step extracts',
      { steps: [plain, { name: 'b', request: { url: 'http://a.test/{{step.id}}' } }] },
      'steps[1].request.url',
      'No earlier step extracts',
    ],
    [
      'a value that only a later step extracts',
      {
        steps: [
          { name: 'b', request: { url: 'http://a.test/{{step.id}}' } },
          { ...plain, extract: { id: '$.id' } },
        ],
      },
      'steps[0].request.url',
      'No earlier step extracts',
    ],
    [
      'a misspelled value',
      {
        steps: [
          { ...plain, extract: { token: '$.t' } },
          { name: 'b', request: { url: 'http://a.test/{{step.tokn}}' } },
        ],
      },
      'steps[1].request.url',
      'Did you mean {{step.token}}?',
    ],
    [
      'an extracted value without steps',
      { request: { url: 'http://a.test/{{step.id}}' } },
      'request.url',
      'No earlier step extracts',
    ],
    [
      'an extracted value with weighted steps',
      {
        stepOrder: 'weighted',
        steps: [
          { ...plain, extract: { id: '$.id' } },
          { name: 'b', request: { url: 'http://a.test/{{step.id}}' } },
        ],
      },
      'steps[1].request.url',
      'No earlier step extracts',
    ],
    [
      'an invalid extraction',
      { steps: [{ ...plain, extract: { id: 'jsonpath $.id' } }] },
      'steps[0].extract.id',
      'cannot be extracted',
    ],
    [
      'an invalid name of an extracted value',
      { steps: [{ ...plain, extract: { '1d': '$.id' } }] },
      'steps[0].extract.1d',
      'not a valid variable name',
    ],
    ['an invalid check', { steps: [{ ...plain, checks: ['statsu == 1'] }] }, 'steps[0].checks[0]', 'status'],
    ['an invalid pause', { steps: [{ ...plain, thinkTime: 'soon' }] }, 'steps[0].thinkTime', '500ms'],
    [
      'a pause with a minimum above its maximum',
      { steps: [{ ...plain, thinkTime: '3s-1s' }] },
      'steps[0].thinkTime',
      'Write 1s-3s',
    ],
    ['a pause of several hours', { steps: [{ ...plain, thinkTime: '2h' }] }, 'steps[0].thinkTime', '10m'],
    ['a weight without weighted steps', { steps: [{ ...plain, weight: 2 }] }, 'steps[0].weight', 'stepOrder: weighted'],
    ['a weight of zero', { stepOrder: 'weighted', steps: [{ ...plain, weight: 0 }] }, 'steps[0].weight', 'above 0'],
    [
      'a step order without steps',
      { request: { url: 'http://a.test/' }, stepOrder: 'weighted' },
      'stepOrder',
      'no steps',
    ],
    [
      'a cookie setting without steps',
      { request: { url: 'http://a.test/' }, cookies: true },
      'cookies',
      'Cookie header',
    ],
    [
      'a setup that uses a value of an iteration',
      {
        steps: [
          { ...plain, extract: { id: '$.id' } },
          { name: 'b', once: 'setup', request: { url: 'http://a.test/{{step.id}}' } },
        ],
      },
      'steps[1].request.url',
      'No earlier step extracts',
    ],
    [
      'a value that only the teardown extracts',
      {
        steps: [
          { ...plain, once: 'teardown', extract: { id: '$.id' } },
          { name: 'b', request: { url: 'http://a.test/{{step.id}}' } },
        ],
      },
      'steps[1].request.url',
      'No earlier step extracts',
    ],
    [
      'a flow that names a step of the setup',
      { steps: [plain, { ...plain, name: 'b', once: 'setup' }], flow: ['a', 'b'] },
      'flow[1]',
      'There is no step named "b"',
    ],
    [
      'a task whose steps are all executed once',
      { load: { connections: 5, duration: '1s' }, steps: [{ ...plain, once: 'user' }] },
      'steps',
      'nothing is left for the iterations',
    ],
    ['an unknown step order', { stepOrder: 'random', steps: [plain] }, 'stepOrder', 'weighted'],
    ['an unknown onFailure value', { steps: [{ ...plain, onFailure: 'retry' }] }, 'steps[0].onFailure', 'stop'],
    [
      'a TCP step',
      { steps: [{ name: 'a', request: { url: 'tcp://a.test:1' } }] },
      'steps[0].request.url',
      'A step must use HTTP, a WebSocket or gRPC',
    ],
    ['files of a gRPC step', { steps: [{ ...call, embedded: true }] }, 'steps[0].embedded', 'have no embedded'],
    [
      'a key in the query of a gRPC step',
      { auth: { type: 'api-key', name: 'key', value: 'a', in: 'query' }, steps: [plain, call] },
      'steps[1].request.url',
      'has no query',
    ],
    [
      'a gRPC status of an HTTP step',
      { steps: [{ ...plain, checks: ['grpc-status == OK'] }, call] },
      'steps[0].checks[0]',
      'Only a gRPC response',
    ],
    ['a gRPC status without a gRPC step', { steps: [plain], checks: ['grpc-status == 5'] }, 'checks[0]', 'Only a gRPC'],
    [
      'a field that HTTP does not support',
      { steps: [{ name: 'a', request: { url: 'http://a.test/', send: 'x' } }] },
      'steps[0].request.send',
      'Use the body field',
    ],
    [
      'two bodies',
      { steps: [{ name: 'a', request: { url: 'http://a.test/', body: '', bodyBase64: '' } }] },
      'steps[0].request.bodyBase64',
      'cannot be used together',
    ],
    [
      'more than 500 steps',
      { steps: Array.from({ length: 501 }, (_, i) => ({ ...plain, name: `s${i}` })) },
      'steps',
      'at most 500',
    ],
  ])('%s is refused with its path', (_, more, path, text) => {
    expect(problemsOf({ load, ...more })[path]).toContain(text)
  })

  it('reports warnings with the path of the step', () => {
    const { warnings } = parseTaskSpec({
      load,
      steps: [plain, { name: 'b', request: { method: 'GETT', url: 'http://a.test/#x' } }],
    })
    expect(warnings.map(({ path }) => path)).toEqual(['steps[1].request.method', 'steps[1].request.url'])
  })
})

describe('longestIterationMs of a script', () => {
  const longest = (load: object, scenario: object): number =>
    longestIterationMs(
      accepted({ load, script: { file: 'a.js', modules: { 'a.js': '' }, options: { scenarios: { own: scenario } } } }),
    )

  it('is the time that k6 gives iterations after the load', () => {
    expect(longest({ connections: 1, duration: '1m' }, {})).toBe(30_000)
    expect(longest({ rate: 5, duration: '1m' }, { gracefulStop: '2m' })).toBe(120_000)
    expect(longest({ connections: 1, duration: '1m' }, { gracefulStop: '0s' })).toBe(0)
  })

  it('also contains the time for a number of iterations, because the last one may begin early', () => {
    expect(longest({ connections: 1, requests: 1 }, {})).toBe(630_000)
    expect(longest({ connections: 1, requests: 1, duration: '1m' }, { gracefulStop: '5s' })).toBe(65_000)
  })
})
