import { describe, expect, it } from 'vitest'
import type { RequestSpec } from '../../../../src/shared/task/task.ts'
import { skippedOf } from '../imported.ts'
import { importFlow, importScript } from './scripts.ts'

const JSON_TYPE = { 'Content-Type': 'application/json' }

describe('a request of an Artillery script', () => {
  it.each<[string, object, Partial<RequestSpec>]>([
    [
      'a query',
      { get: { url: '/a?x=1', qs: { q: 'tea & milk', tag: ['a', 'b'] } } },
      { url: 'http://shop.test/a?q=tea%20%26%20milk&tag=a&tag=b' },
    ],
    ['an empty query', { get: { url: '/a?' } }, { url: 'http://shop.test/a' }],
    ['another server', { get: { url: 'https://other.test/a' } }, { url: 'https://other.test/a' }],
    ['a variable as server', { get: { url: '{{ api }}/a' } }, { url: 'https://api.test/v1/a' }],
    [
      'JSON',
      { post: { url: '/', json: { n: 1, list: ['{{ $randomString(5) }}'], text: '{' } } },
      { headers: JSON_TYPE, body: '{"n":1,"list":["{{string 5}}"],"text":"{"}' },
    ],
    ['a form', { post: { url: '/', form: { user: 'ada', tag: [1, 2] } } }, { form: { user: 'ada', tag: ['1', '2'] } }],
    ['a text', { put: { url: '/', body: 'x={{ $randomNumber(1,9) }}' } }, { method: 'PUT', body: 'x={{int 1 9}}' }],
    [
      'headers and cookies',
      { get: { url: '/', headers: { 'x-a': 'own', 'X-C': 3 }, cookie: { id: 5 } } },
      { headers: { 'X-B': 'both', 'x-a': 'own', 'X-C': '3', Cookie: 'id=5' } },
    ],
  ])('with %s keeps it', async (name, step, expected) => {
    const headers = name.startsWith('headers') ? { 'X-A': 'default', 'X-B': 'both' } : {}
    const imported = await importFlow([step], { variables: { api: 'https://api.test/v1' }, defaults: { headers } })
    expect(imported.spec.request).toMatchObject(expected)
    expect(skippedOf(imported)).toEqual({})
  })

  it('sends files that are beside the script, and names those that are missing', async () => {
    const formData = {
      title: 'Cat',
      photo: { fromFile: './img/cat.jpg' },
      other: { fromFile: 'dog.jpg', contentType: 'image/x' },
      random: { fromFile: '{{ name }}.jpg' },
    }
    const variables = { name: ['a', 'b'] }
    const imported = await importFlow([{ post: { url: '/', formData } }], { variables }, { 'img/cat.jpg': 'meow' })
    expect(imported.spec.request.multipart).toEqual([
      { name: 'title', value: 'Cat' },
      { name: 'photo', filename: 'cat.jpg', contentType: 'image/jpeg', base64: Buffer.from('meow').toString('base64') },
      { name: 'other', filename: 'dog.jpg', contentType: 'image/x', base64: '' },
      { name: 'random', filename: '', base64: '' },
    ])
    expect(skippedOf(imported)).toEqual({
      'scenario 1: POST /: dog.jpg': 'unreadable',
      'scenario 1: POST /: {{ name }}.jpg': 'file-part',
    })
  })

  it('keeps logins, timeouts, certificates and redirects', async () => {
    const auth = { user: 'ada', pass: 'secret' }
    const { spec } = await importFlow([{ get: { url: '/', auth, followRedirect: false } }], {
      http: { timeout: 3 },
      tls: { rejectUnauthorized: false },
    })
    expect(spec.auth).toEqual({ type: 'basic', username: 'ada', password: 'secret' })
    expect(spec.transport).toMatchObject({ timeout: '3s', insecure: true, follow: false })
  })

  it('follows redirects unless it sets followRedirect to false', async () => {
    const { spec, skipped } = await importFlow([{ get: { url: '/a' } }, { get: { url: '/b', followRedirect: false } }])
    expect([spec.transport.follow, spec.steps!.map(({ follow }) => follow)]).toEqual([true, [undefined, false]])
    expect(skipped).toEqual([])
  })

  it('keeps the cookies of earlier requests, and headers whose value they extract', async () => {
    const imported = await importFlow(
      [
        { post: { url: '/login', name: 'login', cookie: { mode: 'a' }, capture: { json: '$.token', as: 'token' } } },
        { get: { url: '/me', name: 'me' } },
      ],
      { defaults: { headers: { Authorization: 'Bearer {{ token }}' } } },
    )
    expect(imported.spec.steps!.map(({ request }) => request.headers)).toEqual([
      { Cookie: 'mode=a' },
      { Authorization: 'Bearer {{step.token}}', Cookie: 'mode=a' },
    ])
    expect(skippedOf(imported)).toEqual({ 'scenario 1: login: Authorization': 'later-value' })
  })

  it('needs the server option if the target is only known at run time', async () => {
    const script = { config: { target: '{{ $processEnvironment.HOST }}' }, scenarios: [{ flow: [{ get: '/a' }] }] }
    const without = await importScript(script)
    expect(without.spec.request.url).toBe('http://127.0.0.1:8080/a')
    expect(skippedOf(without)).toEqual({ '{{ $processEnvironment.HOST }}': 'no-host' })
    const { spec, skipped } = await importScript(script, { server: 'https://staging.test' })
    expect([spec.request.url, skipped]).toEqual(['https://staging.test/a', []])
  })
})

describe('what a request of an Artillery script expects', () => {
  const config = { plugins: { expect: {} } }

  it.each<[string, object, string[]]>([
    ['a status', { expect: { statusCode: 201 } }, ['status == 201']],
    [
      'several',
      { expect: [{ statusCode: [200, 304] }, { notStatusCode: 201 }] },
      ['status in 200,304', 'status != 201'],
    ],
    [
      'headers',
      { expect: [{ contentType: 'json' }, { hasHeader: 'etag' }, { headerEquals: ['x-a', 'b'] }] },
      [
        'header content-type matches "application/(?:problem[+]|ld[+])?json"',
        '$ exists',
        'header etag matches "."',
        'header x-a == "b"',
      ],
    ],
    ['a whole type', { expect: { contentType: 'text/html' } }, ['header content-type matches "(?i)^text/html$"']],
    [
      'properties',
      { expect: [{ hasProperty: 'user.id' }, { notHasProperty: 'error' }] },
      ['$.user.id exists', '$.error not exists'],
    ],
    ['a text', { expect: { matchesRegexp: 'a.c' } }, ['body matches "a.c"']],
    [
      'equal values',
      { capture: { json: '$.name', as: 'name' }, expect: { equals: ['{{ name }}', 'Ada'] } },
      ['$.name == "Ada"'],
    ],
    ['a match', { match: { json: '$.n', value: 5 } }, ['$.n == 5']],
  ])('becomes checks: %s', async (_, request, checks) => {
    const imported = await importFlow([{ get: { url: '/', ...request } }], config)
    expect((imported.spec.steps?.[0] ?? imported.spec).checks).toEqual(checks)
    expect(Object.values(skippedOf(imported)).filter((why) => why !== 'status-checked')).toEqual([])
  })

  it('is reported if there is no equivalent', async () => {
    const imported = await importFlow([{ get: { url: '/', expect: [{ cdnHit: true }, { statusCode: 200 }] } }], config)
    expect(imported.spec.checks).toEqual(['status == 200'])
    expect(skippedOf(imported)).toEqual({ 'scenario 1: GET /: cdnHit': 'check' })
  })
})
