import { describe, expect, test } from 'vitest'
import { imported, skippedOf } from '../imported.ts'

/** Exports with all that their tools usually write. */
const script = { type: 'text/javascript', packages: {}, exec: ['pm.response.to.have.status(200)'] }
const POSTMAN = {
  info: { _postman_id: '1', name: 'Shop', schema: 'https://schema.getpostman.com/', _exporter_id: '2' },
  auth: { type: 'bearer', bearer: [{ key: 'token', value: 't', type: 'string' }] },
  variable: [{ id: '3', key: 'q', value: 'tea', type: 'string' }],
  item: [
    {
      name: 'A folder whose name is too long to be shown in a note as a whole',
      description: 'text',
      item: [
        { mode: 'raw', raw: '{}', options: { raw: { language: 'json' } } },
        { mode: 'formdata', formdata: [{ key: 'a', value: 'b', type: 'text' }] },
        { mode: 'graphql', graphql: { query: '{ me }', variables: '' } },
      ].map((body) => ({
        name: body.mode,
        event: [{ listen: 'test', script }],
        protocolProfileBehavior: { disableBodyPruning: true, disabledSystemHeaders: {} },
        request: {
          method: 'POST',
          header: [{ key: 'X-A', name: 'X-A', value: 'b', type: 'text' }],
          url: {
            raw: '',
            host: ['shop', 'test'],
            path: [':id'],
            query: [{ key: 'q', value: '{{q}}' }],
            variable: [{ key: 'id', value: '1' }],
          },
          body,
        },
        response: [],
      })),
    },
  ],
}

const request = {
  name: 'order',
  method: 'POST',
  url: 'http://shop.test/',
  body: { mimeType: 'application/x-www-form-urlencoded', params: [{ id: 'p', name: 'a', value: 'b' }] },
  headers: [{ id: 'h', name: 'X-A', value: 'b', disabled: false }],
  authentication: { type: 'basic', useISO88591: false, username: 'a', password: 'b' },
}
const stored = { created: 1, modified: 2, isPrivate: false }
const INSOMNIA_4 = {
  _type: 'export',
  __export_format: 4,
  resources: [
    { _id: 'w', _type: 'workspace', name: 'Shop', scope: 'collection', ...stored },
    { _id: 'e', _type: 'environment', parentId: 'w', name: 'Base', data: { a: 1 }, ...stored },
    { _id: 'f', _type: 'request_group', parentId: 'w', name: 'Orders', metaSortKey: 1 },
    { _id: 'r', _type: 'request', parentId: 'f', ...request, settingEncodeUrl: true, settingStoreCookies: true },
  ],
}
const settings = { encodeUrl: true, followRedirects: 'global', cookies: { send: true, store: true } }
const INSOMNIA_5 = {
  type: 'collection.insomnia.rest/5.0',
  collection: [{ name: 'Orders', meta: stored, children: [{ ...request, scripts: { preRequest: '' }, settings }] }],
  cookieJar: { name: 'Jar', meta: stored },
  environments: { name: 'Base', data: { a: 1 } },
}

const ARTILLERY = {
  config: {
    target: 'http://shop.test',
    phases: [{ name: 'up', duration: 9, arrivalRate: 1, rampTo: 5 }, { pause: 1 }],
    http: { timeout: 5, pool: 5, extendedMetrics: true, defaults: { strictCapture: true } },
    ws: { subprotocols: ['chat'] },
    ensure: { p95: 200, conditions: [{ expression: 'http.requests > 1' }] },
    plugins: { ensure: {} },
  },
  before: { flow: [{ log: 'start' }, { get: { url: '/a', auth: { user: 'a', pass: 'b' } } }] },
  scenarios: [
    {
      name: 'buy',
      weight: 2,
      flow: [
        { get: { url: '/b', capture: [{ json: '$.ids', as: 'ids' }], match: { json: '$.ok', value: true } } },
        { think: 1 },
        { over: 'ids', loop: [{ get: { url: '/{{ $loopElement }}' } }, { count: 2, loop: [{ get: { url: '/c' } }] }] },
        { parallel: [{ get: { url: '/d' } }, { get: { url: '/e' } }] },
      ],
    },
    { engine: 'ws', flow: [{ send: 'hello' }] },
    { engine: 'socketio', flow: [{ emit: { channel: 'a', data: 'b' }, response: { on: 'c' } }] },
  ],
}

const K6 = {
  paused: null,
  noConnectionReuse: false,
  scenarios: {
    a: { executor: 'ramping-arrival-rate', preAllocatedVUs: 1, maxVUs: 2, stages: [{ duration: '1s', target: 1 }] },
  },
  thresholds: { http_req_duration: [{ threshold: 'p(95)<200', abortOnFail: true }] },
}

/** All objects with settings. The others hold variables, or describe the file. */
function objectsIn(value: unknown): object[] {
  if (typeof value !== 'object' || value === null) return []
  const inner = Object.entries(value).flatMap(([key, one]) =>
    /^(?:info|meta|data|packages)$/.test(key) ? [] : objectsIn(one),
  )
  return Array.isArray(value) ? inner : [value, ...inner]
}

describe.each(Object.entries({ POSTMAN, INSOMNIA_4, INSOMNIA_5, ARTILLERY, K6 }))('%s', (_, document) => {
  const listed = async (one: object): Promise<string[]> =>
    Object.keys(skippedOf(await imported(one, { server: 'http://shop.test' })))

  test('an ordinary file gives no notes', async () => {
    expect(await listed(document)).toEqual([])
  })

  test('an unknown setting is listed wherever it is', async () => {
    let seed = 67
    const random = (below: number): number => (seed = (seed * 48_271) % 2_147_483_647) % below
    for (const place of objectsIn(document).keys()) {
      const copy = JSON.parse(JSON.stringify(document))
      const object = objectsIn(copy)[place]!
      object[`planted${random(1000)}`] = [true, 7, 'text', ['a'], { inner: { n: 1 } }][random(5)]
      expect.soft(await listed(copy), JSON.stringify(object).slice(0, 200)).not.toEqual([])
    }
  })
})

test('a note has the place and the name of a setting, but not its value, and none is about a disabled one', async () => {
  const more = { proxy: { password: 'hidden' }, certificate: { disabled: true, cert: 'a' } }
  const result = await imported({
    item: [{ name: 'Shop', item: [{ name: 'buy', request: { url: 'http://shop.test', ...more } }] }],
  })
  expect(skippedOf(result)).toEqual({ 'Shop / buy: request.proxy': 'unsupported' })
})
