import { deepStrictEqual } from 'node:assert'
import * as fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import { PostmanEncoder } from '../../../../src/main/engine/code/postman-encoder.ts'
import { urlEncoder, type RequestParts } from '../../../../src/main/engine/code/request-parts.ts'

const oneOf = fc.constantFrom
/** The first is the usual one, so that most requests of a step are alike. */
const mostly = <T>(usual: T, ...others: T[]): fc.Arbitrary<T> =>
  fc.oneof({ arbitrary: fc.constant(usual), weight: 5 }, fc.constantFrom(...others))

const values = fc.record({
  base: mostly(
    'http://a.test',
    'https://a.test',
    'http://u:p@a.test',
    'a.test',
    'http://old.test',
    'http://a.test/v',
    '',
  ),
  a: oneOf('1', '22', '', 'ü €', 'x/y?z#w', '1 // no', '{{b}}'),
  b: mostly('token', 'other', '', 'a\r\nb', '[object Promise]', '<?xml version="1.0" encoding="latin1"?>ü'),
  type: mostly('application/json', 'text/plain; charset=latin1'),
  name: mostly('X-Name', 'Host', 'Content-Length', 'Content-Type', ''),
  method: mostly('POST', 'GET'),
})
const parts = {
  method: mostly('POST', 'GET', '{{method}}'),
  url: oneOf('{{base}}', '{{base}}/{{a}}', '{{base}}/p?q={{a}}', 'http://a.test/ü', 'http://a.test/p'),
  headers: fc.array(
    fc.oneof(
      fc.tuple(
        oneOf('X-A', 'X-A', 'Authorization', 'Host', 'content-length', 'User-Agent', 'Connection', '{{name}}', ''),
        oneOf('fixed', '{{a}}', 'x {{b}}'),
      ),
      fc.tuple(fc.constant('Content-Type'), oneOf('application/json', 'text/xml', '{{type}}')),
    ),
    { maxLength: 3 },
  ),
  body: oneOf(
    null,
    { mode: 'raw', raw: '{"a":1}' },
    { mode: 'raw', raw: '{{b}}' },
    { mode: 'raw', raw: '{{a}}', language: 'json' },
    { mode: 'urlencoded', fields: [['{{name}}', '{{a}}']] },
    { mode: 'urlencoded', fields: [] },
    { mode: 'graphql', graphql: { query: '{ a }', variables: '{{a}}' } },
    { mode: 'formdata', parts: [{ name: 'a', value: '{{a}}' }] },
    { mode: 'file', bytes: Buffer.of(0, 255) },
  ),
  auth: oneOf(
    null,
    { type: 'noauth', values: {} },
    { type: 'bearer', values: { token: '{{b}}' } },
    { type: 'basic', values: { username: '{{a}}', password: 'p' } },
    { type: 'apikey', values: { key: '{{name}}', value: '{{a}}' } },
    { type: 'apikey', values: { key: 'key', value: '{{a}}', in: 'query' } },
    { type: 'digest', values: { username: '{{a}}' } },
  ),
}
/** What scripts have changed. */
const changes = fc.oneof({ arbitrary: fc.constant({}), weight: 4 }, fc.record(parts, { requiredKeys: [] }))
const steps = fc.record({
  written: fc.record(parts),
  request: oneOf({ headers: {} }, { headers: {}, body: 'a' }),
  postman: oneOf({}, { added: ['Content-Type'] }, { server: 'http://b.test/' }),
  servers: oneOf([], [['http://old.test', 'http://a.test/new']]),
  keepAlive: fc.boolean(),
  hasBody: fc.boolean(),
  executions: fc.array(fc.tuple(values, changes, mostly(false, true)), { minLength: 8, maxLength: 8 }),
})

function outcomeOf(encoder: PostmanEncoder, written: RequestParts, variables: object, correctsType: boolean): unknown {
  const fill = (text: string): string => text.replace(/\{\{(\w+)\}\}/g, (_, name) => Reflect.get(variables, name))
  try {
    const { parts: filled, body, sent } = encoder.encode(written, fill, correctsType)
    const names = filled.headers.map(([name]) => name)
    return { ...filled, url: null, headers: names, sentBody: body, sent: { ...sent, login: sent.login?.(1) } }
  } catch (error) {
    return String(error)
  }
}

test('later requests of a step have the bytes, parts and errors that they would have as its first', async () => {
  const like = { secure: false, host: 'a.test', port: 80, tls: null, proxy: null, http2: false }
  // Only a request that is encoded in full asks for it.
  const keepsAlive = vi.fn((given: boolean) => given)
  let exchanged = 0
  const property = fc.property(steps, ({ written, request, postman, servers, keepAlive, hasBody, executions }) => {
    const create = (): PostmanEncoder => {
      const route = Object.defineProperty({ like, servers, encodeUrl: urlEncoder() }, 'keepAlive', {
        get: () => keepsAlive(keepAlive),
      })
      return new PostmanEncoder({ step: { request, postman }, route, habits: { prunesBodies: true } } as never, hasBody)
    }
    const encoder = create()
    const outcomes = executions.map(([variables, changed, correctsType]) => {
      const given = [{ ...written, ...changed } as RequestParts, variables, correctsType] as const
      keepsAlive.mockClear()
      const later = outcomeOf(encoder, ...given)
      if (keepsAlive.mock.calls.length === 0 && typeof later !== 'string') exchanged++
      return [later, outcomeOf(create(), ...given)]
    })
    // Compared only now, because no request may change an earlier one.
    for (const [later, first] of outcomes) deepStrictEqual(later, first)
  })
  await fc.assert(property, { numRuns: 400, seed: 114 })
  expect(exchanged).toBeGreaterThan(400)
})
