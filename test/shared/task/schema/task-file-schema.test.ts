import { readFileSync } from 'node:fs'
import { Ajv2020 } from 'ajv/dist/2020.js'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { taskFileSchema } from '../../../../src/shared/task/schema/task-file-schema.ts'
import { parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { MANUAL_PAGES } from '../../../support/manual-pages.ts'

const schema = taskFileSchema()
const validate = new Ajv2020({
  strict: true,
  strictTypes: false,
  strictRequired: false,
  allErrors: true,
  formats: {},
  keywords: [],
}).compile(schema)
const load = { rate: 1, duration: '1s' }
const request = { url: 'http://x/' }

/** Returns the errors that the schema reports for a task. */
function schemaErrors(task: unknown): string[] {
  return validate(task) ? [] : (validate.errors ?? []).map(({ instancePath, message }) => `${instancePath} ${message}`)
}

const text = (path: string): string => readFileSync(new URL(`../../../../${path}`, import.meta.url), 'utf8')

describe('JSON Schema of the task file', () => {
  it('is the same as resources/task.schema.json (update it with npm run generate)', () => {
    expect(JSON.parse(text('resources/task.schema.json'))).toEqual(JSON.parse(JSON.stringify(schema)))
  })

  it('describes every field', () => {
    const undescribed = (node: Record<string, unknown>, path: string): string[] => {
      const own = Object.entries((node['properties'] ?? {}) as Record<string, Record<string, unknown>>)
      return own.flatMap(([name, field]) => {
        const at = `${path}/${name}`
        const below = field['properties'] !== undefined ? undescribed(field, at) : []
        return field['description'] === undefined && field['properties'] === undefined ? [at, ...below] : below
      })
    }
    expect(undescribed(schema, '')).toEqual([])
  })

  const fences = (path: string): string[] =>
    [...text(path).matchAll(/^```(?:yaml|json)\n([\s\S]*?)^```/gm)].map(([, code = '']) => code)
  const examples = MANUAL_PAGES.flatMap((path) =>
    fences(path).flatMap((code) =>
      parseAllDocuments(code).map((document) => [path, document.toJS() as Record<string, unknown>] as const),
    ),
  )
  const tasks = examples.filter(([, task]) =>
    ['load', 'request', 'steps', 'scenarios', 'data', 'auth', 'transport'].some((key) => Object.hasOwn(task, key)),
  )

  /** Examples often show only some fields of a task. */
  function missingIn(task: Record<string, unknown>): Record<string, unknown> {
    if (Object.hasOwn(task, 'scenarios')) return {}
    return Object.hasOwn(task, 'steps') ? { load } : { load, request }
  }

  it('accepts every example in the documentation', () => {
    expect(tasks.length).toBeGreaterThanOrEqual(15)
    for (const [path, task] of tasks) expect([path, schemaErrors({ ...missingIn(task), ...task })]).toEqual([path, []])
  })

  it.each<[string, unknown]>([
    ['a rate with units', { load: { rate: '30000 req/m', duration: '1h30m' }, request }],
    ['a rate with thousands separators', { load: { rate: '1,200', duration: 90 }, request }],
    ['a rate and a number of requests', { load: { rate: '12k', requests: '1,000' }, request }],
    [
      'stages in both forms',
      { load: { stages: ['30s:500', { duration: '0s', target: 0 }], connections: 10 }, request },
    ],
    ['stages of virtual users', { load: { stages: ['30s:50users', { duration: '1m', users: 0 }] }, request }],
    ['a ramp of virtual users', { load: { connections: 5, duration: '1m', ramp: '1s' }, request }],
    ['only connections', { load: { connections: 5, requests: 10, duration: '1m' }, request }],
    ['headers of all kinds', { load, request: { url: 'x', headers: { a: 'b', 'x-n': 1, c: ['d', 2] } } }],
    [
      'checks of all kinds',
      {
        load,
        request,
        checks: ['status in 2xx', '$.a == 1', 'Body contains "x"', 'header etag exists', 'size<1kb', 'duration < 1s'],
      },
    ],
    ["k6's thresholds", { load, request, thresholds: ['http_req_duration:p(95)<500', 'checks: rate==1', 'p99.9<1s'] }],
    ['a path to the schema', { $schema: './task.schema.json', load, request }],
    [
      'steps',
      {
        load,
        steps: [
          {
            name: 'login',
            request: { url: 'http://x/', method: 'POST', form: { a: ['1', 2] } },
            extract: { token: '$.token' },
            thinkTime: '1s-3s',
          },
          { request: { url: 'http://x/{{step.token}}' }, thinkTime: 2, onFailure: 'continue' },
        ],
      },
    ],
    [
      'weighted steps',
      {
        load,
        stepOrder: 'weighted',
        steps: [
          { name: 'a', request, weight: 3 },
          { name: 'b', request, weight: '1' },
        ],
      },
    ],
    [
      'scenarios',
      {
        scenarios: {
          browse: { load: { stages: ['30s:50'], startAfter: '1m' }, request },
          'log in': { load, steps: [{ request }], thresholds: ['p95<1s'] },
        },
        thresholds: ['p95(browse) < 1s'],
      },
    ],
    ['authorization', { load, request, auth: { type: 'api-key', name: 'X-Key', value: 'v' } }],
    ['bytes over TCP', { load, request: { url: 'tcp://h:1', sendHex: '0d:0A', expect: 'bytes 7' } }],
  ])('accepts %s, like the task parser', (_, task) => {
    expect(schemaErrors(task)).toEqual([])
    expect(parseTaskSpec(task)).toMatchObject({ ok: true })
  })

  it.each<[string, unknown, string]>([
    ['no load', { request }, "required property 'load'"],
    ['an empty load', { load: {}, request }, '/load'],
    ['a rate without an end', { load: { rate: 1 }, request }, '/load'],
    ['rate and stages', { load: { rate: 1, duration: '1s', stages: ['1s:1'] }, request }, '/load'],
    ['a rate, a duration and a count', { load: { rate: 1, duration: '1s', requests: 1 }, request }, '/load'],
    ['a stage without a target', { load: { stages: [{ duration: '1s' }] }, request }, '/load/stages/0'],
    ['an invalid rate', { load: { rate: 'fast', duration: '1s' }, request }, '/load/rate'],
    ['a rate of zero', { load: { rate: 0, duration: '1s' }, request }, '/load/rate'],
    ['an invalid unit', { load: { rate: 1, duration: '5min' }, request }, '/load/duration'],
    [
      'a fractional number of connections',
      { load: { connections: 1.5, duration: '1s' }, request },
      '/load/connections',
    ],
    ['a stage of three parts', { load: { stages: ['1s:1:1'] }, request }, '/load/stages/0'],
    ['an unknown distribution of arrivals', { load: { ...load, arrivals: 'even' }, request }, '/load/arrivals'],
    ['an unknown field', { load, request, threshold: ['p99<1s'] }, 'additional properties'],
    ['a field in the wrong place', { load, request: { ...request, rate: 1 } }, '/request'],
    ['no URL', { load, request: { method: 'GET' } }, '/request'],
    ['a method with a space', { load, request: { url: 'x', method: 'GET /' } }, '/request/method'],
    ['a header name with a space', { load, request: { url: 'x', headers: { 'a b': 'c' } } }, '/request/headers'],
    ['a header that is an object', { load, request: { url: 'x', headers: { a: {} } } }, '/request/headers/a'],
    ['a body that is an object', { load, request: { url: 'x', body: {} } }, '/request/body'],
    ['invalid base64', { load, request: { url: 'x', bodyBase64: '***' } }, '/request/bodyBase64'],
    ['an invalid check', { load, request, checks: ['stauts == 200'] }, '/checks/0'],
    ['an invalid threshold', { load, request, thresholds: ['p99 = 200ms'] }, '/thresholds/0'],
    [
      'a certificate without its key',
      { load, request, transport: { cert: '-----BEGIN CERTIFICATE-----' } },
      '/transport',
    ],
    ['a path instead of PEM', { load, request, transport: { cacert: './ca.pem' } }, '/transport/cacert'],
    ['an unknown HTTP version', { load, request, transport: { protocol: 'http3' } }, '/transport/protocol'],
    ['a variable name with a space', { load, request, vars: { 'a b': '1' } }, '/vars'],
    ['two data files for one name', { load, request, data: { users: { csv: 'a', jsonl: 'b' } } }, '/data/users'],
    ['data without a file', { load, request, data: { users: { mode: 'unique' } } }, '/data/users'],
    ['an unknown data mode', { load, request, data: { users: { csv: 'a', mode: 'once' } } }, '/data/users/mode'],
    ['neither a request, steps nor a script', { load }, "required property 'request'"],
    ['a step without a request', { load, steps: [{ name: 'a' }] }, '/steps/0'],
    ['an empty list of steps', { load, steps: [] }, '/steps'],
    ['a weight of zero', { load, stepOrder: 'weighted', steps: [{ request, weight: 0 }] }, '/steps/0/weight'],
    ['an unknown step order', { load, steps: [{ request }], stepOrder: 'random' }, '/stepOrder'],
    ['authorization without a secret', { load, request, auth: { type: 'bearer' } }, '/auth'],
    ['no scenario', { scenarios: {} }, '/scenarios'],
    ['a scenario without a load', { scenarios: { a: { request } } }, '/scenarios/a'],
    ['a start time outside of scenarios', { load: { ...load, startAfter: '1m' }, request }, '/load'],
    ['a list', [], 'must be object'],
    ['another schema', { schema: 'stampede.task/9', load, request }, '/schema'],
  ])('refuses %s, like the task parser', (_, task, where) => {
    expect(schemaErrors(task).join('\n')).toContain(where)
    expect(parseTaskSpec(task).ok).toBe(false)
  })

  it('accepts every random load that the task parser accepts', async () => {
    const amount = fc.constantFrom(1, 500, '12k', '500/s', '1,200', '.5k', 'x', -1, '30000/m', '10 rps')
    const length = fc.constantFrom('30s', '1m30s', 5, '5min', '', '1.5h', '500ms', '0s')
    const anyLoad = fc.record(
      {
        rate: amount,
        connections: amount,
        duration: length,
        requests: amount,
        ramp: length,
        warmup: length,
        stages: fc.array(
          fc.record({ duration: length, target: amount, users: amount }, { requiredKeys: ['duration'] }),
          { maxLength: 2 },
        ),
      },
      { requiredKeys: [] },
    )
    await fc.assert(
      fc.property(anyLoad, (one) => {
        const task = { load: one, request }
        if (parseTaskSpec(task).ok) expect(schemaErrors(task)).toEqual([])
      }),
      { numRuns: 500 },
    )
  })
})
