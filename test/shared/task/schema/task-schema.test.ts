import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  defaultTaskSpec,
  parseTaskSpec,
  requireTaskSpec,
  taskSchema,
} from '../../../../src/shared/task/schema/task-schema.ts'
import { AppError } from '../../../../src/shared/errors.ts'
import { accepted, problemsOf } from '../parse-spec.ts'

const load = { rate: 500, duration: '30s' }
const request = { url: 'https://api.example.com/orders' }

function warningsOf(input: unknown): Record<string, string> {
  return Object.fromEntries(
    parseTaskSpec(input).warnings.map(({ path, message, hint }) => [path, `${message} ${hint}`]),
  )
}

describe('parseTaskSpec', () => {
  it('reports the syntax error of a variable in a URL', () => {
    expect(problemsOf({ load, request: { url: 'http://a.example/{{pick "a b}}' } })).toEqual({
      'request.url': expect.stringContaining('The quote at character 25 is not closed.'),
    })
  })

  it('accepts raw values only in a URL or a body', () => {
    const request = { url: 'http://a.example/{{raw vars.a}}', headers: { 'x-a': '{{raw vars.a}}' } }
    expect(problemsOf({ load, vars: { a: '1' }, request })).toEqual({
      'request.headers.x-a': '{{raw}} works only in a URL or a body. Remove "raw".',
    })
  })

  it('accepts JSON values only in a body', () => {
    const request = { method: 'POST', url: 'http://a.example/{{json vars.a}}', body: '{"a":{{json vars.a}}}' }
    expect(problemsOf({ load, vars: { a: '1' }, request })).toEqual({
      'request.url':
        '{{json}} works only in a JSON body, and in the value of put. Remove the word "json" from the variable.',
    })
    expect(problemsOf({ load, request: { ...request, url: 'http://a.example/', body: '{{json}}' } })).toEqual({
      'request.body': '{{json}} needs the name of one value. For example, write {{json step.id}}.',
    })
  })

  it('reports drawn values that do not exist or come later, and data of the same name', () => {
    const problems = problemsOf({
      load,
      request: { url: 'http://a.example/{{draw.idd}}' },
      draw: { first: '{{draw.id}}', id: '{{int 5 1}}', name: '{{step.x}}' },
      data: { draw: { csv: 'draw.csv' } },
    })
    expect(problems).toEqual({
      'request.url': expect.stringContaining('Did you mean {{draw.id}}?'),
      'data.draw': expect.stringContaining('Give the data another name.'),
      'draw.first': expect.stringContaining('draw has no "id" that can be used here.'),
      'draw.id': expect.stringContaining('Write {{int 1 5}}.'),
      'draw.name': expect.stringContaining('No earlier step extracts "x".'),
    })
  })

  it('adds the default values', () => {
    expect(accepted({ load, request })).toEqual({
      schema: 'stampede.task/1',
      name: 'api.example.com/orders',
      load,
      request: { method: 'GET', url: 'https://api.example.com/orders', headers: {} },
      checks: [],
      thresholds: [],
      transport: { protocol: 'auto', timeout: '10s', keepAlive: true, insecure: false, follow: false },
      tags: {},
    })
  })

  it('accepts the result of defaultTaskSpec unchanged', () => {
    const spec = defaultTaskSpec('http://127.0.0.1:8080/')
    expect(accepted(spec)).toEqual(spec)
  })

  it('uses POST if there is a body but no method', () => {
    expect(accepted({ load, request: { ...request, body: '{}' } }).request.method).toBe('POST')
  })

  it('converts checks and thresholds to their canonical form', () => {
    const spec = accepted({
      load,
      request,
      checks: ['status in 2xx', "body contains 'id'"],
      thresholds: ['p99 < 200 ms', 'http_req_failed:rate<0.01'],
    })
    expect(spec.checks).toEqual(['status in 200-299', 'body contains "id"'])
    expect(spec.thresholds).toEqual(['p99<200ms', 'errors<1%'])
  })

  it('accepts a task file with all common fields', () => {
    const spec = accepted({
      schema: 'stampede.task/1',
      name: 'checkout',
      load: { rate: '500/s', duration: '30s' },
      request: {
        method: 'post',
        url: 'https://shop.example/orders',
        headers: { 'content-type': 'application/json', 'x-n': 5, accept: ['a', 'b'] },
        body: '{"user":1}',
      },
      checks: ['status == 200', 'duration < 500ms'],
      thresholds: ['p99 < 200ms', 'errors < 1%'],
      transport: { protocol: 'http2', timeout: '10s', keepAlive: true, insecure: false },
      tags: { build: 17 },
    })
    expect(spec).toMatchObject({
      load: { rate: 500 },
      request: { method: 'POST', headers: { 'x-n': '5', accept: ['a', 'b'] } },
      tags: { build: '17' },
    })
  })

  it('reports all problems at once, each with its path', () => {
    const problems = problemsOf({
      schema: 'x',
      nmae: 'a',
      load: { rate: 0, duratoin: '1s' },
      request: { url: 'htp://x', headers: { 'a b': 'c' } },
      checks: ['statsu == 1'],
      transport: { keepAlive: 'yes' },
    })
    expect(Object.keys(problems).sort()).toEqual([
      'checks[0]',
      'load.duration',
      'load.duratoin',
      'load.rate',
      'nmae',
      'request.headers["a b"]',
      'request.url',
      'schema',
      'transport.keepAlive',
    ])
    expect(problems['load.duratoin']).toContain('Did you mean "duration"?')
    expect(problems['nmae']).toContain('Did you mean "name"?')
    expect(problems['request.url']).toContain('Did you mean http://x?')
  })

  it.each([
    [{ load, request, rate: 5 }, 'rate', 'Did you mean load.rate?'],
    [{ load, request, url: 'x' }, 'url', 'Did you mean request.url?'],
    [
      { load, steps: [{ request, code: 'x' }] },
      'steps[0].code',
      'Only the top level has this field. Here, you can use: name,',
    ],
    [{ load, steps: [] }, 'steps', 'at least one'],
    [{ load, request, schema: 'stampede.task/2' }, 'schema', 'stampede.task/1'],
    [{ load, request, transport: { protocol: 'h2' } }, 'transport.protocol', 'http'],
    [{ load, request, transport: { timeout: 0 } }, 'transport.timeout', 'at least 1ms'],
    [{ load, request, transport: { cert: '-----BEGIN CERTIFICATE-----\n' } }, 'transport.key', 'both cert and key'],
    [{ load, request, transport: { pfx: 'client.p12' } }, 'transport.pfx', 'not a PKCS#12 file'],
    [{ load, request, transport: { pfx: 'M' } }, 'transport.pfx', 'not a PKCS#12 file'],
    [{ load, request, transport: { pfx: 'MI=' } }, 'transport.pfx', 'not a PKCS#12 file'],
    [
      {
        load,
        request,
        transport: { pfx: 'MIIx', cert: '-----BEGIN CERTIFICATE-----\n', key: '-----BEGIN PRIVATE KEY-----\n' },
      },
      'transport.pfx',
      'already contains a certificate and its key',
    ],
    [{ load, request, transport: { passphrase: 'x' } }, 'transport.passphrase', 'a passphrase, but no key'],
    [
      { load, request, transport: { pfx: 'MIIx', passphrase: '{{uuid}}' } },
      'transport.passphrase',
      'same in every iteration',
    ],
    [{ load, request, transport: { connectionAge: '10ms' } }, 'transport.connectionAge', ''],
    [{ load, request, transport: { proxy: 'socks5://x' } }, 'transport.proxy', 'http://127.0.0.1:3128'],
    [{ load, request, name: 'a\nb' }, 'name', 'one line'],
    [{ load, request, name: 'x'.repeat(201) }, 'name', 'longer than 200 characters'],
    [{ load, request, checks: 'status == 200' }, 'checks', 'a list'],
    [{ load, request: { ...request, method: 'GE T' } }, 'request.method', 'Did you mean "GET"?'],
    [{ load, request: { ...request, method: 'CONNECT' } }, 'request.method', 'tunnel'],
    [{ load, request: { ...request, body: { a: 1 } } }, 'request.body', 'JSON as text'],
    [{ load, request: { ...request, body: 'x'.repeat(4 * 1024 * 1024 + 1) } }, 'request.body', '4 MiB'],
    [{ load, request: { ...request, body: '\ud800' } }, 'request.body', 'bodyBase64'],
    [{ load, request: { ...request, bodyBase64: '!' } }, 'request.bodyBase64', 'base64'],
    [{ load, request: { ...request, body: '', bodyBase64: '' } }, 'request.bodyBase64', 'cannot be used together'],
    [{ load: { connections: 5, duration: 5 }, request, thresholds: ['rate>=95%'] }, 'thresholds[0]', 'target rate'],
    [{ load, request, thresholds: ['login: p95<1s'] }, 'thresholds[0]', 'no step or transaction named "login"'],
    [{ load, request, thresholds: [{ login: 5 }] }, 'thresholds[0]', 'must be text'],
    [null, '', 'an object with load and request'],
    ['text', '', 'an object with load and request'],
    [{}, 'request', 'missing'],
    [{ load, request: {} }, 'request.url', 'missing'],
    [JSON.parse('{"__proto__":{"load":1}}'), '__proto__', 'not allowed'],
    [{ load, request: { ...request, headers: { constructor: 'x' } } }, 'request.headers.constructor', 'not allowed'],
    [
      { load, request, tags: JSON.parse('['.repeat(100) + ']'.repeat(100)) },
      `tags${'[0]'.repeat(25)}…`.slice(0, 80),
      'nested more than 64 levels deep',
    ],
  ])('refuses an invalid %2$s (%#)', (input, path, words) => {
    const problems = problemsOf(input)
    const found = Object.entries(problems).find(
      ([at]) => at === path || (path.startsWith('tags[') && at.startsWith('tags[')),
    )
    expect(found?.[1]).toContain(words)
  })

  it('warns about input that is valid but probably wrong', () => {
    expect(warningsOf({ load, request: { ...request, method: 'GET', body: 'x' } })['request.body']).toContain(
      'Did you mean POST?',
    )
    expect(warningsOf({ load, request: { ...request, method: 'PSOT' } })['request.method']).toContain(
      'Did you mean "POST"?',
    )
    expect(warningsOf({ load, request: { url: 'https://a.example/#top' } })['request.url']).toContain('never sent')
    const json = { ...request, method: 'POST', headers: { 'Content-Type': 'application/json' } }
    expect(warningsOf({ load, request: { ...json, body: '{\n "a": 1,\n}' } })['request.body']).toContain(
      'Line 2: a comma before } is not valid JSON.',
    )
    expect(warningsOf({ load, request: { ...json, body: '{"a":1}' } })).toEqual({})
  })

  it('accepts variables in path, query, headers and body', () => {
    const written = {
      load,
      vars: { region: 'eu', n: 5 },
      env: { TOKEN: 'x' },
      request: {
        method: 'POST',
        url: 'a.example/{{vars.region}}/{{int 1 5}}?at={{now iso}}#top',
        headers: { a: ['{{seq}}', 'b'], authorization: 'Bearer {{env.TOKEN}}' },
        body: '{"id":"{{uuid}}","n":{{int 1 5}}}',
      },
    }
    const spec = requireTaskSpec(written)
    expect(spec.request.url).toBe('https://a.example/{{vars.region}}/{{int 1 5}}?at={{now iso}}')
    expect(spec.vars).toEqual({ region: 'eu', n: '5' })
    expect(requireTaskSpec(spec)).toEqual(spec)
  })

  it.each<[object, string, string]>([
    [{ url: 'https://a.example/{{usr.id}}' }, 'request.url', 'There is no data named usr.'],
    [{ url: 'https://{{vars.region}}.example/' }, 'request.url', 'The host contains a variable'],
    [{ url: 'https://a.example/{{seq' }, 'request.url', 'not closed'],
    [
      { url: 'https://a.example/', headers: { 'X-A': '{{vars.regoin}}' } },
      'request.headers.X-A',
      'Did you mean {{vars.region}}?',
    ],
    [
      { url: 'https://a.example/', headers: { 'X-A': ['a', '{{int 5 1}}'] } },
      'request.headers.X-A',
      'Write {{int 1 5}}',
    ],
    [{ url: 'https://a.example/', body: '{{env.HOME}}' }, 'request.body', 'Set the environment variable HOME'],
    [{ url: 'https://a.example/', body: 'Dear {{name}}' }, 'request.body', "{{'{{'}}"],
  ])('refuses an unknown variable, with its path: %#', (request, path, words) => {
    expect(problemsOf({ load, vars: { region: 'eu' }, request: { method: 'POST', ...request } })[path]).toContain(words)
  })

  it('accepts only valid variable names and text values', () => {
    expect(problemsOf({ load, request, vars: { 'user id': 'x', list: ['a'] } })).toMatchObject({
      'vars["user id"]': expect.stringContaining('user_id'),
      'vars.list': expect.stringContaining('in quotes'),
    })
    expect(problemsOf({ load, request, vars: 'x' })['vars']).toContain('vars: { region: eu }')
  })

  it('requireTaskSpec throws an error that contains all problems', () => {
    const attempt = () => requireTaskSpec({ load: { rate: -1, duration: 'x' }, request })
    expect(attempt).toThrow(AppError)
    expect(attempt).toThrow('load.rate: The rate must be at least 1/h. (and 1 more)')
  })

  it('the task schema can be converted to JSON Schema', async () => {
    const { z } = await import('zod')
    const schema = z.toJSONSchema(taskSchema, { io: 'input' }) as {
      anyOf: { required: string[] }[]
      properties: Record<string, unknown>
    }
    expect(schema.anyOf).toContainEqual({ required: ['load', 'request'] })
    expect(JSON.stringify(schema.properties['load'])).toContain('Iterations per second')
  })
})

describe('parseTaskSpec with random input', () => {
  const anyLoad = fc.record(
    {
      rate: fc.oneof(fc.constantFrom('500/s', '12k', 5, 0, -1, NaN, Infinity), fc.double()),
      stages: fc.array(
        fc.oneof(
          fc.constant('10s:5'),
          fc.record({
            duration: fc.constantFrom('0s', '5s', 1.5),
            target: fc.double({ min: 0, max: 1e6, noNaN: true }),
          }),
        ),
      ),
      connections: fc.oneof(fc.integer(), fc.constantFrom('1,000', '2k')),
      duration: fc.oneof(fc.constantFrom('90', '1m30s', '5min', 0.0015), fc.double()),
      requests: fc.oneof(fc.integer(), fc.double()),
      ramp: fc.constantFrom('1s', '1h'),
      warmup: fc.constantFrom('5s', 2),
      maxInFlight: fc.integer(),
    },
    { requiredKeys: [] },
  )
  const anyRequest = fc.record(
    {
      url: fc.oneof(
        fc.webUrl({ withFragments: true, withQueryParameters: true }),
        fc.string(),
        fc.constantFrom('localhost:80/x', '[::1]:80', 'ex.ample/ä?b#c'),
      ),
      method: fc.constantFrom('get', 'POST', 'PATCH', 'x y'),
      headers: fc.dictionary(fc.string(), fc.oneof(fc.string(), fc.array(fc.string()))),
      body: fc.string({ unit: 'binary' }),
      bodyBase64: fc.base64String(),
    },
    { requiredKeys: ['url'] },
  )
  const likely = fc.record(
    {
      name: fc.string(),
      load: anyLoad,
      request: anyRequest,
      checks: fc.array(fc.constantFrom('status in 2xx', 'size < 1.5kb', 'x')),
      thresholds: fc.array(fc.constantFrom('avg<1.5s', 'checks:rate>0.9', 'y<1')),
      transport: fc.record(
        {
          timeout: fc.constantFrom('1s', 0.5, '2h'),
          proxy: fc.constantFrom('http://u:p@h:1', 'h:3128', 'x y'),
          insecure: fc.boolean(),
        },
        { requiredKeys: [] },
      ),
      tags: fc.dictionary(fc.string(), fc.string()),
    },
    { requiredKeys: ['load', 'request'] },
  )
  const goodRequest = fc.record(
    {
      url: fc.oneof(
        fc.webUrl({ withFragments: true, withQueryParameters: true }),
        fc.constantFrom('localhost:80/x', '[::1]:80', 'ex.ample/ä?b#c'),
      ),
      method: fc.constantFrom('get', ' POST ', 'Patch'),
      headers: fc.dictionary(
        fc.stringMatching(/^[a-z-]{1,8}$/),
        fc.oneof(fc.string(), fc.array(fc.string(), { minLength: 1 }), fc.integer()),
      ),
      body: fc.string({ unit: 'grapheme' }),
    },
    { requiredKeys: ['url'] },
  )
  const good = fc
    .tuple(
      fc.constantFrom<unknown>(
        { rate: '1,200', duration: 90 },
        { stages: ['0s:500', '10s:0'] },
        { connections: '2k', requests: 10, duration: '1.5h' },
        { rate: 1 / 3, requests: '1M', warmup: 0.0015 },
      ),
      goodRequest,
    )
    .map(([anyOfLoads, one]) => ({ load: anyOfLoads, request: one }))

  it('never throws, and adds a hint to each problem', async () => {
    const deep = fc.anything({
      withBigInt: true,
      withDate: true,
      withMap: true,
      withSet: true,
      withNullPrototype: true,
      withObjectString: true,
      withTypedArray: true,
      key: fc.oneof(fc.string(), fc.constantFrom('load', 'request', 'url', 'headers', '__proto__', 'constructor')),
    })
    await fc.assert(
      fc.property(fc.oneof(deep, likely), (input) => {
        const parsed = parseTaskSpec(input)
        if (!parsed.ok) for (const problem of parsed.problems) expect(problem.hint).toBeTruthy()
      }),
      { numRuns: 200 },
    )
  })

  it('does not change an accepted task when it is parsed again', async () => {
    let passed = 0
    await fc.assert(
      fc.property(fc.oneof(likely, good), (input) => {
        const parsed = parseTaskSpec(input)
        if (!parsed.ok) return
        passed += 1
        const again = parseTaskSpec(JSON.parse(JSON.stringify(parsed.value)))
        expect(again.ok && again.value).toEqual(parsed.value)
        expect(JSON.stringify(again.ok && again.value)).toBe(JSON.stringify(parsed.value))
      }),
      { numRuns: 200 },
    )
    expect(passed).toBeGreaterThan(40)
  })

  it('refuses objects that throw when they are read, and cycles', () => {
    const trap = {
      get load() {
        throw new Error('boo')
      },
    }
    expect(parseTaskSpec(trap)).toMatchObject({ ok: false })
    const cycle: Record<string, unknown> = {}
    cycle['load'] = cycle
    expect(parseTaskSpec(cycle)).toMatchObject({ ok: false })
  })
})
