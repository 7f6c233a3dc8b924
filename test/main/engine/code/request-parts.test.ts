import { createRequire } from 'node:module'
import { inspect } from 'node:util'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { extendLikePostman, sdk } from '../../../../src/main/engine/code/libraries.ts'
import { postmanUrl } from '../../../../src/main/engine/code/postman-objects.ts'
import {
  postmanRequest,
  urlEncoder,
  type Pair,
  type RequestParts,
} from '../../../../src/main/engine/code/request-parts.ts'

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
  ['a text without a language', { body: { mode: 'raw', raw: 'a' } }, { body: { mode: 'raw', raw: 'a' } }],
  ['no login', { auth: { type: 'noauth', values: {} } }, { auth: { type: 'noauth', noauth: [] } }],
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
    ['ACCEPT', 'c'],
    ['constructor', 'd'],
    ['', 'nameless'],
  ]
  const header = headers.map(([key, value]) => ({ key, value }))
  expect(shown(postmanRequest({ ...line, headers, body: null, auth: null, ...parts }))).toBe(
    shown(new sdk.Request({ ...line, header, ...definition } as never)),
  )
})

const urls = fc
  .tuple(
    fc.constantFrom('http://a.test', 'https://A_b.test:8443', 'http://1.2.3.4:99999', 'http://u:p@a', '{{base}}', ''),
    fc.array(fc.constantFrom(...'//??&&==aab.~:@!$()*+,;%-_#\'" ü\\'.split(''), '..', '%20', '{{x}}'), {
      maxLength: 9,
    }),
  )
  .map(([origin, signs]) => `${origin}/${signs.join('')}`)

test('a URL equals the one that Postman builds, whatever code has done to an earlier one', async () => {
  const property = fc.property(urls, (text) => {
    const earlier = postmanUrl(text)
    earlier.path?.push('x')
    earlier.host?.push('x')
    earlier.query.each((one) => void (one.value = 'x'))
    expect(inspect(postmanUrl(text), { showHidden: true, depth: 3 })).toBe(
      inspect(new sdk.Url(text), { showHidden: true, depth: 3 }),
    )
  })
  await fc.assert(property, { numRuns: 60, seed: 95 })
})

test('a URL is sent as Postman encodes it', async () => {
  const { toNodeUrl } = createRequire(import.meta.url)('postman-url-encoder')
  const encodeUrl = urlEncoder()
  const serverOf = (url) => url && [url.origin, url.username, url.password]
  const property = fc.property(urls, (text) => {
    const [{ url, path }, wanted] = [encodeUrl(text), toNodeUrl(text)]
    expect([serverOf(url), path]).toEqual([serverOf(URL.parse(wanted.href)), wanted.path])
  })
  await fc.assert(property, { numRuns: 2000, seed: 95 })
})
