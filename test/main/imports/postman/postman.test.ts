import { describe, expect, it } from 'vitest'
import { compileRequest } from '../../../../src/main/engine/request/compile-request.ts'
import { importText } from '../../../../src/main/imports/import-text.ts'
import { corpus, imported, requestsOf, skippedOf, takenOf } from '../imported.ts'

const SHOP = 'https://shop.example.com:8443/api'

/** Postman sends this header by default. */
const defaultHeaders = { Accept: '*/*', 'Cache-Control': 'no-cache', 'Accept-Encoding': 'gzip, deflate, br' }

function collection(...item: object[]): object {
  return { info: { name: 'C', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' }, item }
}

it('requests beside an OAuth 2.0 client keep their own authentication', async () => {
  const auth = (type: string, fields: object = {}): object => ({
    type,
    [type]: Object.entries(fields).map(([key, value]) => ({ key, value })),
  })
  const client = { grant_type: 'client_credentials', accessTokenUrl: `${SHOP}/token`, clientId: 'a', clientSecret: 'b' }
  const auths = [auth('oauth2', client), auth('noauth'), auth('bearer', { token: 'own' })]
  const { spec } = await imported(
    collection(...auths.map((one) => ({ name: 'get', request: { url: SHOP, auth: one } }))),
  )
  expect(spec.auth?.type).toBe('oauth2')
  expect(spec.steps!.map((step) => [step.auth, step.request.headers['Authorization']])).toEqual([
    [undefined, undefined],
    ['none', undefined],
    ['none', 'Bearer own'],
  ])
})

describe('settings for certificates and cookies in a Postman collection', () => {
  const protocolProfileBehavior = { strictSSL: false, disableCookies: true }
  const [a, b] = ['a', 'b'].map((name) => ({ name, request: `${SHOP}/${name}` }))

  it('apply if all requests have them', async () => {
    const { spec, skipped } = await imported({ ...collection(a!, b!), protocolProfileBehavior })
    expect(spec).toMatchObject({ transport: { insecure: true }, cookies: false })
    expect(skipped).toEqual([])
  })

  it('are reported if only some requests have them', async () => {
    const result = await imported(collection({ ...a, protocolProfileBehavior }, b!))
    expect(result.spec.transport.insecure).toBe(false)
    expect(skippedOf(result)).toEqual({ 'a: strictSSL': 'only-some', 'a: disableCookies': 'only-some' })
  })
})

describe('redirects in a Postman collection', () => {
  const item = (name: string, followRedirects?: boolean): object => ({
    name,
    request: `${SHOP}/${name}`,
    protocolProfileBehavior: { followRedirects },
  })
  const read = (...items: object[]) => imported(JSON.stringify(collection(...items)))

  it('are followed, unless a request or its folder switches that off', async () => {
    const folder = { ...item('folder', false), item: [{ name: 'c', request: `${SHOP}/c` }, item('d', true)] }
    const { spec, skipped } = await read(item('a'), item('b', false), folder)
    expect(spec.transport.follow).toBe(true)
    expect(spec.steps!.map(({ follow }) => follow)).toEqual([undefined, false, false, undefined])
    expect(skipped).toEqual([])
  })

  it.each([true, false])('are a setting of the task if there is one request: %s', async (follow) => {
    expect((await read(item('a', follow))).spec.transport.follow).toBe(follow)
  })
})

// The expected requests are those of newman 6.2.
describe('a request of a Postman collection', () => {
  const settings = (values: object): object[] => Object.entries(values).map(([key, value]) => ({ key, value }))
  /** Adds a second request without authentication, so that the import does not move that of the first to the task. */
  async function sent(request: object) {
    const other = { name: 'other', request: { url: SHOP, auth: { type: 'noauth' } } }
    const item = { name: 'one', request: { method: 'POST', url: `${SHOP}/a`, ...request } }
    return requestsOf(await imported(JSON.stringify(collection(item, other))))['one']!
  }
  const commented = '{ // note\n"url": "http://a/*b*/" /* old */}'
  const json = [{ key: 'Content-Type', value: 'application/vnd.api+json' }]

  it.each([
    ['json', [], '{ \n"url": "http://a/*b*/" }'],
    [undefined, json, '{ \n"url": "http://a/*b*/" }'],
    [undefined, [], commented],
    ['javascript', json, commented],
  ])('has no comments in its body if that is JSON: language %s, headers %j', async (language, header, body) => {
    const request = await sent({ header, body: { mode: 'raw', raw: commented, options: { raw: { language } } } })
    expect(request.body).toBe(body)
  })

  it('has & and # in its query encoded', async () => {
    const query = settings({ q: 'salt & pepper #1=x', 'a=b': '{{$guid}}' })
    const { url } = await sent({ url: { protocol: 'https', host: ['shop', 'example'], path: ['a'], query } })
    expect(url).toBe('https://shop.example/a?q=salt%20%26%20pepper%20%231=x&a%3Db={{uuid}}')
  })

  it('has its own Authorization header replaced by its authentication', async () => {
    const auth = { type: 'bearer', bearer: settings({ token: 'new' }) }
    const { headers } = await sent({ auth, header: settings({ authorization: 'old' }) })
    expect(headers).toEqual({ ...defaultHeaders, Authorization: 'Bearer new' })
  })

  it.each([
    [undefined, 'Bearer t'],
    ['Token ', 'Token t'],
    ['', 't'],
  ])('has the prefix %j before its OAuth 2.0 token', async (headerPrefix, header) => {
    const auth = { type: 'oauth2', oauth2: settings({ accessToken: 't', headerPrefix }) }
    expect((await sent({ auth })).headers['Authorization']).toBe(header)
  })
})

describe('a Postman collection', () => {
  it('of version 2.1 becomes its requests in order, with folders, variables and inherited authorization', async () => {
    const withoutScripts = JSON.parse(corpus('shop-2.1.postman.json'), (key, value) => (key === 'event' ? [] : value))
    const result = await imported(withoutScripts)
    const requests = requestsOf(result)
    expect(result.spec.name).toBe('Shop')
    expect(Object.keys(requests)).toEqual([
      'Auth / Login',
      'Orders / Deep / Get',
      'Orders / Deep / Get 2',
      'Orders / Create',
      'Orders / Search',
      'Orders / Upload',
      'Orders / Raw file',
      'Orders / Signed',
      'Plain',
    ])
    expect(requests['Auth / Login']).toEqual({
      method: 'POST',
      url: `${SHOP}/login`,
      headers: { 'X-Secret': '{{env.apiSecret}}', ...defaultHeaders },
      form: { 'user name': 'ada & {{vars.region}}' },
    })
    expect(requests['Orders / Deep / Get']).toEqual({
      method: 'GET',
      url: `${SHOP}/orders/{{uuid}}?q={{int 0 1000}}&x=a%20b&flag`,
      headers: { Authorization: 'Bearer {{env.accessToken}}', ...defaultHeaders },
    })
    expect(requests['Orders / Deep / Get 2']?.url).toBe(`${SHOP}/orders/:missing`)
    expect(requests['Orders / Create']).toMatchObject({
      headers: { 'X-A': '1', 'X-B': '{{env.unknownThing}}', 'Content-Type': 'application/json' },
      body: `{"at":"{{now iso}}","who":"{{'{{'}}$loremText}}","tpl":"{{'{{'}}#if}}"}`,
    })
    expect(requests['Orders / Search']).toMatchObject({
      headers: { Authorization: 'Basic {{base64 "me:" env.apiSecret}}' },
      body: expect.stringMatching(
        /^\{"query":"query \(\$id: ID\)[^]*"variables":\{\s*"id": "\{\{raw vars\.region\}\}"\s*\}\}$/,
      ),
    })
    expect(requests['Orders / Upload']).toMatchObject({
      headers: defaultHeaders,
      multipart: expect.arrayContaining([{ name: 'note', value: 'hi', contentType: 'text/plain' }]),
    })
    expect(requests['Orders / Signed']?.headers).toEqual(defaultHeaders)
    expect(result.spec).toMatchObject({ vars: { region: 'eu' }, env: { apiSecret: 's3cr3t', unknownThing: '' } })
    expect(skippedOf(result)).toEqual({
      '{{accessToken}}': 'empty-secret',
      'Orders / Signed: awsv4': 'auth-value',
      '{{nowhere}}/blob': 'unknown-host',
      '{{unknownThing}}': 'as-written',
      '{{$loremText}}': 'no-such-variable',
      'Orders / Upload: /home/me/a.pdf': 'file-part',
      'Orders / Raw file: /tmp/blob.bin': 'file-part',
    })
    expect(takenOf(result)).toMatchObject({ requests: { n: 9 }, variables: { n: 4 } })
    expect(JSON.stringify([result.taken, result.skipped])).not.toContain('s3cr3t')
  })

  it('has the random values that a task has too in plain steps, and the others from the library of Postman', async () => {
    const read = (query: string) => imported(collection({ name: 'R', request: `http://shop.example/?${query}` }))
    const { spec } = await read('{{$guid}}&{{$randomInt}}&{{$randomBoolean}}&{{$randomAlphaNumeric}}&{{$timestamp}}')
    expect(compileRequest(spec).source!.textFor(1)).toMatch(/^GET \/\?[\w-]{36}&\d+&(?:true|false)&[\da-z]&\d{10} /)
    expect((await read('{{$randomCity}}')).spec.steps![0]!.request.url).toContain('{{pm $randomCity}}')
  })

  it('finds the values of path variables with any name', async () => {
    const url = { raw: '', host: ['shop', 'example'], path: ['a', ':{id}', ':name.json'] }
    const variable = [
      { key: '{id}', value: '7' },
      { key: 'name', value: 'b' },
    ]
    const result = await imported(collection({ name: 'R', request: { url: { ...url, variable } } }))
    expect(result.spec.request.url).toBe('http://shop.example/a/7/b.json')
  })

  it('keeps the slashes of variables in a URL', async () => {
    const result = await imported(
      JSON.stringify({
        ...collection({ name: 'R', request: { method: 'GET', url: 'http://shop.example/{{path}}/{{id}}' } }),
        variable: [
          { key: 'path', value: 'v1/orders' },
          { key: 'id', value: '7' },
        ],
      }),
    )
    expect(result.spec.request.url).toBe('http://shop.example/{{raw vars.path}}/{{vars.id}}')
  })

  it('of version 2.0 is imported, also in the format of the Postman API', async () => {
    const requests = requestsOf(await imported(corpus('old-2.0.postman.json')))
    expect(requests).toEqual({
      Basic: {
        method: 'GET',
        url: 'http://old.example.com:8080/v1/users/7/posts?limit=10',
        headers: { Accept: '*/*', Authorization: 'Basic dTpw', ...defaultHeaders },
      },
      Key: { method: 'GET', url: 'http://old.example.com/v1/keys?api_key=k1', headers: defaultHeaders },
    })
  })

  it.each<[string, object, object]>([
    ['a bearer token', { type: 'bearer', bearer: [{ key: 'token', value: 't' }] }, { type: 'bearer', token: 't' }],
    [
      'basic authentication',
      { type: 'basic', basic: { username: 'u', password: 'p' } },
      { type: 'basic', username: 'u', password: 'p' },
    ],
    [
      'an API key',
      {
        type: 'apikey',
        apikey: [
          { key: 'key', value: 'X-K' },
          { key: 'value', value: 'v' },
        ],
      },
      { type: 'api-key', name: 'X-K', in: 'header', value: 'v' },
    ],
    [
      'OAuth 2 client credentials',
      {
        type: 'oauth2',
        oauth2: [
          { key: 'grant_type', value: 'client_credentials' },
          { key: 'accessTokenUrl', value: 'https://x.test/t' },
          { key: 'clientId', value: 'i' },
          { key: 'clientSecret', value: 's' },
          { key: 'scope', value: 'a b' },
        ],
      },
      {
        type: 'oauth2',
        tokenUrl: 'https://x.test/t',
        clientId: 'i',
        clientSecret: 's',
        scope: 'a b',
        credentialsIn: 'header',
      },
    ],
    [
      'an OAuth 2 access token',
      { type: 'oauth2', oauth2: [{ key: 'accessToken', value: 't' }] },
      { type: 'bearer', token: 't' },
    ],
  ])('with %s for all requests sets the auth of the task', async (_, auth, expected) => {
    const { spec } = await imported({
      ...collection(
        { name: 'a', request: 'http://x.test/' },
        { name: 'b', request: { url: 'http://x.test/b', header: [{ key: 'Authorization', value: 'own' }] } },
      ),
      auth,
    })
    expect(spec.auth).toEqual(expected)
  })

  it.each<[string, object, string]>([
    ['an interactive login', { type: 'oauth2', oauth2: [] }, 'interactive'],
    ['a key without a name', { type: 'apikey', apikey: [{ key: 'value', value: 'k' }] }, 'auth-value'],
    ['an unsupported type', { type: 'hawk' }, 'auth-kind'],
    ['a token with a line break', { type: 'bearer', bearer: [{ key: 'token', value: 'a\nb' }] }, 'refused'],
  ])('reports authorization that cannot be imported: %s', async (_, auth, reason) => {
    const result = await imported({ ...collection({ name: 'a', request: 'http://x.test/' }), auth })
    expect(Object.values(skippedOf(result))).toEqual([reason])
    expect(result.spec.auth).toBeUndefined()
  })

  it('is reduced to the folders and requests selected by name or path', async () => {
    const text = corpus('shop-2.1.postman.json')
    expect(Object.keys(requestsOf(await imported(text, { select: ['Create', '/health'] })))).toEqual([
      'Orders / Create',
      'Plain',
    ])
    expect(
      Object.values(requestsOf(await imported(text, { select: ['POST *'], server: 'http://127.0.0.1:1' }))).map(
        ({ url }) => url,
      ),
    ).toContain('http://127.0.0.1:1/api/login')
  })

  it('sends no body with GET, like Postman, unless body pruning is disabled', async () => {
    const body = { mode: 'raw', raw: 'left over' }
    const requests = requestsOf(
      await imported(
        collection(
          { name: 'a', request: { method: 'GET', url: 'http://x.test/', body } },
          { name: 'b', request: { method: 'DELETE', url: 'http://x.test/', body } },
          {
            name: 'kept',
            protocolProfileBehavior: { disableBodyPruning: true },
            item: [{ name: 'c', request: { method: 'GET', url: 'http://x.test/', body } }],
          },
        ),
      ),
    )
    expect(Object.values(requests).map((request) => request.body)).toEqual([undefined, 'left over', 'left over'])
    expect(requests['a']?.headers).toEqual(defaultHeaders)
  })

  it('uses variables from environments first, then from the collection, then from globals', async () => {
    const values = (entries: Record<string, string>, scope: string): string =>
      JSON.stringify({
        name: scope,
        _postman_variable_scope: scope,
        values: [
          ...Object.entries(entries).map(([key, value]) => ({ key, value, enabled: true })),
          { key: 'off', value: 'x', enabled: false },
        ],
      })
    const text = {
      ...collection({ name: 'a', request: '{{base}}/{{one}}/{{two}}/{{three}}/{{off}}' }),
      variable: [
        { key: 'one', value: 'collection' },
        { key: 'two', value: 'collection' },
      ],
    }
    const result = await imported(text, {
      environments: [
        values({ two: 'globals', three: 'globals' }, 'globals'),
        values({ base: 'https://x.test/api', one: 'environment' }, 'environment'),
      ],
    })
    expect(result.spec).toMatchObject({
      request: { url: 'https://x.test/api/{{vars.one}}/{{vars.two}}/{{vars.three}}/{{raw env.off}}' },
      vars: { one: 'environment', two: 'collection', three: 'globals' },
    })
    expect(result.skipped).toEqual([
      { what: '{{off}}', sentence: { key: 'imports.skipped.as-written', params: { name: 'off' } } },
    ])
    await expect(imported(text, { environments: ['{"a":1}'] })).rejects.toMatchObject({
      message: 'This is not a Postman environment.',
    })
  })

  it('includes files of bodies if they can be read, but only from the folder of the collection', async () => {
    const file = (src: string): object => ({ mode: 'formdata', formdata: [{ key: 'f', type: 'file', src }] })
    const readFile = (path: string): Uint8Array => {
      if (path !== 'a.png') throw new Error('there is no such file')
      return Uint8Array.of(1)
    }
    const text = JSON.stringify(
      collection(
        ...['a.png', 'gone.png', '/etc/x', '../x'].map((src) => ({
          name: src,
          request: { method: 'POST', url: 'http://x.test/', body: file(src) },
        })),
      ),
    )
    const result = await importText({ format: 'auto', text }, readFile)
    expect(requestsOf(result)['a.png']?.multipart).toEqual([
      { name: 'f', base64: 'AQ==', filename: 'a.png', contentType: 'image/png' },
    ])
    expect(skippedOf(result)).toEqual({
      'gone.png: gone.png': 'unreadable',
      '/etc/x: /etc/x': 'file-part',
      '../x: ../x': 'file-part',
    })
  })

  it('sends the file of a body unchanged, even if it contains something like a variable', async () => {
    const request = { method: 'POST', url: 'http://x.test/', body: { mode: 'file', file: { src: 'mail.txt' } } }
    const text = JSON.stringify(collection({ name: 'a', request }))
    const { spec } = await importText({ format: 'auto', text }, () => Buffer.from('Dear {{uuid}}'))
    expect(compileRequest(spec).wire.toString()).toMatch(/\r\n\r\nDear \{\{uuid\}\}$/)
  })

  it('with circular variables is imported', async () => {
    const { spec } = await imported({
      ...collection({ name: 'a', request: 'http://x.test/{{one}}' }),
      variable: [
        { key: 'one', value: '{{two}}{{two}}' },
        { key: 'two', value: '{{one}}' },
      ],
    })
    expect(spec.request.url).toBe('http://x.test/{{raw env.one}}{{raw env.one}}')
  })

  it.each<[string, object, string, string]>([
    ['version 1', { id: 'x', name: 'n', order: [], requests: [] }, 'version 1', 'v2.1'],
    [
      'an environment instead of a collection',
      { name: 'e', values: [], _postman_variable_scope: 'environment' },
      'variables',
      '--env',
    ],
    ['folders without requests', collection({ name: 'empty', item: [] }), 'no request', 'another file'],
  ])('is refused with a hint for %s', async (_, document, message, hint) => {
    await expect(imported(document)).rejects.toMatchObject({
      code: 'bad-input',
      message: expect.stringContaining(message),
      hint: expect.stringContaining(hint),
    })
  })
})

/** The expected values are what newman 6 sends. */
describe('a user and a password in the URL of a Postman request', () => {
  const variable = [{ key: 'base', value: 'http://ann:from-base@shop.test' }]
  const read = (request: object) =>
    imported({ ...collection({ name: 'r', request: { method: 'GET', ...request } }), variable })

  it.each([
    ['http://ann:p%40x@shop.test/a', 'p@x'],
    ['http://ann@shop.test/a', ''],
    ['{{base}}/a', 'from-base'],
    [{ protocol: 'http', auth: { user: 'ann', password: 'part' }, host: ['shop', 'test'], path: ['a'] }, 'part'],
  ])('are sent as Basic authentication: %j', async (url, password) => {
    const { spec } = await read({ url })
    expect(spec.auth).toEqual({ type: 'basic', username: 'ann', password })
    expect(spec.request.url).toBe('http://shop.test/a')
  })

  it('do not appear in the note about an unknown host', async () => {
    const result = await read({ url: 'http://ann:hunter22@{{host}}/a' })
    expect(skippedOf(result)).toEqual({ 'http://{{host}}/a': 'unknown-host' })
  })

  it('do not make the host unknown if they have a variable without a value', async () => {
    expect((await read({ url: 'http://ann:{{missing}}@shop.test/a' })).spec.request.url).toBe('http://shop.test/a')
  })

  it('are not confused with an @ in the path', async () => {
    expect((await read({ url: 'http://shop.test/users/a:b@c' })).spec.auth).toBeUndefined()
  })

  it.each([
    [{ auth: { type: 'bearer', bearer: [{ key: 'token', value: 't' }] } }, 'bearer'],
    [{ header: [{ key: 'Authorization', value: 'X y' }] }, undefined],
  ])('are replaced by the authentication of the request: %j', async (own, type) => {
    const result = await read({ url: 'http://ann:p@shop.test/a', ...own })
    expect(result.spec.auth?.type).toBe(type)
    expect(skippedOf(result)).toEqual({ 'r: user:password@': 'overridden' })
  })
})
