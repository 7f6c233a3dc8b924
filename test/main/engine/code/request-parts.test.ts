import { inspect } from 'node:util'
import { expect, test } from 'vitest'
import { extendLikePostman, sdk } from '../../../../src/main/engine/code/libraries.ts'
import { postmanRequest, type Pair, type RequestParts } from '../../../../src/main/engine/code/request-parts.ts'

const shown = (value: unknown): string => inspect(value, { showHidden: true, depth: 6 })

test.each([
  { key: 'a', value: '1' },
  { key: 'a', value: 1 },
  { key: 'a', value: '1', disabled: true },
  { key: 'a', name: 'b' },
  'a: 1',
  undefined,
])('a header from %j equals the one that Postman builds', (given) => {
  extendLikePostman()
  expect(shown(sdk.Header.create(given as never))).toBe(shown(new sdk.Header(given as never)))
})

test.each<[string, Partial<RequestParts>, object]>([
  ['no body', {}, {}],
  [
    'a text',
    { body: { mode: 'raw', raw: '{}', language: 'json' } },
    { body: { mode: 'raw', raw: '{}', options: { raw: { language: 'json' } } } },
  ],
  [
    'a form and a token',
    { body: { mode: 'urlencoded', fields: [['a', '1']] }, auth: { type: 'bearer', values: { token: 't' } } },
    {
      body: { mode: 'urlencoded', urlencoded: [{ key: 'a', value: '1' }] },
      auth: { type: 'bearer', bearer: [{ key: 'token', value: 't' }] },
    },
  ],
])('a request with %s equals the one that Postman builds, also in its hidden properties', (_, parts, definition) => {
  const line = { method: 'post', url: '{{base}}/orders/:id?a=1&a#top' }
  const headers: Pair[] = [
    ['Accept', 'a'],
    ['accept', ''],
    ['', 'nameless'],
  ]
  const header = headers.map(([key, value]) => ({ key, value }))
  expect(shown(postmanRequest({ ...line, headers, body: null, auth: null, ...parts }))).toBe(
    shown(new sdk.Request({ ...line, header, ...definition } as never)),
  )
})
