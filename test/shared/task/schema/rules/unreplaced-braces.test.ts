import { describe, expect, it } from 'vitest'
import { parseTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'
import { variablesUsed } from '../../../../../src/shared/task/values/template-problems.ts'

const url = 'https://shop.example/a'
const common = { load: { rate: '5/s', duration: '1m' }, vars: { probe: 'a', other: 'a' } }

/** Together they have the text fields of requests, steps, flows, logins and connections. */
const TASKS: Record<string, object> = {
  request: {
    request: { method: 'POST', url, headers: { a: 'a' }, body: 'a' },
    checks: ['status == 200', 'body contains "a"', 'header a == "a"', '$.a == "a"', 'size < 1kb', 'duration < 1s'],
    thresholds: ['p95 < 1s'],
    draw: { a: 'a' },
    auth: { type: 'api-key', in: 'query', name: 'a', value: 'a' },
    transport: { timeout: '1s', proxy: 'http://proxy.example', connectionAge: '1m' },
  },
  upload: {
    request: {
      url,
      multipart: [
        { name: 'a', value: 'a' },
        { name: 'b', base64: 'YQ==', filename: 'a', contentType: 'a/b' },
      ],
    },
    auth: { type: 'oauth2', tokenUrl: url, clientId: 'a', clientSecret: 'a', scope: 'a' },
  },
  socket: {
    request: { url: 'ws://shop.example/', send: 'a', expect: 'contains "a"' },
    auth: { type: 'bearer', token: 'a' },
  },
  stream: {
    request: { url, stream: 'sse', expect: 'matches "a"' },
    auth: { type: 'basic', username: 'a', password: 'a' },
  },
  scenarios: {
    load: undefined,
    scenarios: { a: { load: common.load, request: { url }, checks: ['body contains "a"'] } },
  },
  steps: {
    steps: [
      {
        name: 'a',
        request: { url, form: { a: 'a' } },
        extract: {
          a: '$.a or "a"',
          b: 'body "a"',
          c: 'cookie a',
          d: 'input a',
          e: 'css "a" @b',
          f: 'xpath "a"',
          g: 'body "a" after "a"',
        },
        checks: ['css "a" == "a"'],
        thinkTime: '1s',
        embedded: { match: 'a', exclude: 'b' },
      },
    ],
    flow: [
      { transaction: 't', do: ['a'] },
      { if: 'step.a == "a"', do: ['a'] },
      { until: 'step.a == "a"', do: ['a'] },
    ],
  },
}

describe('braces in a task', () => {
  it.each(Object.entries(TASKS))('are replaced or refused after each word of a task with %s', (_, task) => {
    const json = JSON.stringify({ ...common, ...task })
    expect(parseTaskSpec(JSON.parse(json))).toEqual({ ok: true, value: expect.anything(), warnings: [] })
    const silent = [...json.matchAll(/\w\b(?![,}])/g)].flatMap(({ index }) => {
      const before = json.slice(0, index + 1)
      const parsed = parseTaskSpec(JSON.parse(`${before}{{vars.probe}}${json.slice(index + 1)}`))
      return parsed.ok && variablesUsed(parsed.value).length === 0 ? [before.slice(-40)] : []
    })
    expect(silent).toEqual([])
  })

  it.each([
    '{{title}}',
    '{{ user.name }}',
    '{{vars.none}}',
    '{{step.title}}',
    '{{date}}',
    '{{#each}}',
    '{{vars.probe}',
  ])('are refused in a check for %s', (text) => {
    expect(parseTaskSpec({ ...common, request: { url }, checks: [`body not contains "${text}"`] })).toMatchObject({
      problems: [{ path: 'checks[0]', message: expect.stringContaining(text) }],
    })
  })

  it('are refused in a check if the value is extracted too late', () => {
    const steps = [{ request: { url }, extract: { id: '$.id' }, checks: ['$.a == {{step.id}}'] }]
    expect(parseTaskSpec({ ...common, steps })).toMatchObject({ problems: [{ path: 'steps[0].checks[0]' }] })
  })
})

it.each([
  ['user={{vars.probe}}&q=1', {}, 1],
  ['user=a', { 'Content-Type': 'text/plain' }, 0],
  ['YQ==', {}, 0],
])('warns of a form without a Content-Type: %s %j', (body, headers, count) => {
  const { warnings } = parseTaskSpec({ ...common, request: { method: 'POST', url, headers, body } })
  expect(warnings.filter(({ message }) => message.includes('looks like a form'))).toHaveLength(count)
})

it.each([
  [{ vars: { a: 'k-{{uuid}}' } }, ['vars.a']],
  [{ vars: { a: '{{title}}' } }, ['vars.a']],
  [{ vars: { a: "{{once uuid}} {{'{{'}}title}} {{" } }, []],
  [{ tags: { build: '{{env.BUILD}}' } }, ['tags.build']],
  [{ name: 'Shop {{env.STAGE}}' }, ['name']],
  [{ name: 'GET /orders/{{vars.probe}} at {{date}} for {{customer}}' }, []],
  [{ checks: ['body not contains "{{"', `body not contains "{{'{{'}}title}}"`] }, []],
])('%j is refused at %j', (fields, paths) => {
  const { problems = [], warnings } = parseTaskSpec({ ...common, request: { url }, ...fields })
  expect([problems.map(({ path }) => path), warnings]).toEqual([paths, []])
})

it('the default name is not refused for the variables in the URL of the first scenario', () => {
  const sending = (path: string) => ({ load: common.load, steps: [{ request: { url: url + path } }] })
  expect(parseTaskSpec({ scenarios: { a: sending('/{{seq}}'), b: sending('') } }).ok).toBe(true)
})
