import { describe, expect, it } from 'vitest'
import { requestsOf, skippedOf } from '../imported.ts'
import {
  argumentsOf,
  element,
  group,
  headers,
  http,
  importGroup,
  importPlan,
  plan,
  rawBody,
  readerOf,
} from './plan-text.ts'

/** The expected requests are those that HTTPSamplerBase and HTTPHC4Impl of JMeter 5 build. */

const SHOP = 'http://shop.test:8080'

const fields = (values: Record<string, string>, encoded = true) => ({
  'HTTPsampler.Arguments': argumentsOf(values, encoded),
})

describe('a request of a JMeter plan is the same as in JMeter', () => {
  it('with a path prefix in the host field', async () => {
    const host = {
      'HTTPSampler.domain': 'clinic.test/records/',
      'HTTPSampler.port': '',
      'HTTPSampler.protocol': 'https',
    }
    const text = plan({}, group({}, http('Session', 'GET /session', host))).replace('>8080<', '><')
    expect((await importPlan(text)).spec.request.url).toBe('https://clinic.test/records/session')
  })

  it('with a path prefix that can be empty', async () => {
    const paths = ['${none}/orders', '${none}${folder}/orders', '${folder}/orders', '/${none}/orders']
    const text = plan({ none: '', folder: '/api' }, group({}, ...paths.map((path) => http(path, `GET ${path}`))))
    expect(Object.values(requestsOf(await importPlan(text))).map(({ url }) => url.slice(SHOP.length))).toEqual([
      '/orders',
      '/{{raw vars.folder}}/orders',
      '/{{raw vars.folder}}/orders',
      '/{{vars.none}}/orders',
    ])
  })

  it('with paths from a data file', async () => {
    const data = element('CSVDataSet', 'Pages', { filename: 'pages.csv', variableNames: 'page,id' })
    const text = plan({}, group({}, data, http('Page', 'GET /${page}'), http('Id', 'GET /${id}')))
    const result = await importPlan(text, {}, readerOf({ 'pages.csv': 'node/1,a1\n' }))
    expect(requestsOf(result)).toMatchObject({
      Page: { url: `${SHOP}/{{raw pages.page}}` },
      Id: { url: `${SHOP}/{{pages.id}}` },
    })
  })

  it('with encoded parameters, and with those that are sent as written', async () => {
    const result = await importGroup(
      http('Encoded', 'GET /s', fields({ 'sort[]': "it's ~1 *" })),
      http('Written', 'GET /s', fields({ 'sort[]': 'a%20b', to: '${next}' }, false)),
      element('Arguments', 'Links', argumentsOf({ next: 'x%2Fy' })),
    )
    expect(requestsOf(result)).toMatchObject({
      Encoded: { url: `${SHOP}/s?sort%5B%5D=it%27s+%7E1+*` },
      Written: { url: `${SHOP}/s?sort[]=a%20b&to={{raw vars.next}}` },
    })
  })

  it('with a parameter without a value', async () => {
    const parameter = (metadata: string): string =>
      http('Ping', 'GET /ping', fields({ ipv4: '' })).replace('metadata">=<', `metadata">${metadata}<`)
    expect((await importGroup(parameter(''))).spec.request.url).toBe(`${SHOP}/ping?ipv4`)
    expect((await importGroup(parameter('='))).spec.request.url).toBe(`${SHOP}/ping?ipv4=`)
  })

  it('with the parameters in the query or the body, depending on the method', async () => {
    const result = await importGroup(
      ...['DELETE', 'OPTIONS', 'HEAD', 'PATCH'].map((method) => http(method, `${method} /s`, fields({ id: '1' }))),
    )
    const { DELETE, OPTIONS, HEAD, PATCH } = requestsOf(result)
    expect(DELETE).toMatchObject({ url: `${SHOP}/s?id=1`, form: { id: '1' } })
    expect(OPTIONS).toEqual({ method: 'OPTIONS', url: `${SHOP}/s?id=1`, headers: {} })
    expect(HEAD).toEqual({ method: 'HEAD', url: `${SHOP}/s`, headers: {} })
    expect(PATCH).toMatchObject({ url: `${SHOP}/s`, form: { id: '1' } })
  })

  it('with the timeouts of single requests', async () => {
    const limits = (connect: string, response: string) => ({
      'HTTPSampler.connect_timeout': connect,
      'HTTPSampler.response_timeout': response,
    })
    const specOf = async (...all: Record<string, string>[]) => {
      const { spec } = await importGroup(...all.map((settings, i) => http(`R${i}`, 'GET /', settings)))
      return [spec.transport.timeout, ...spec.steps!.map(({ checks }) => checks)]
    }
    const none = (await specOf({}, {}))[0]
    expect(await specOf(limits('', '200'), {})).toEqual([none, ['duration <= 200ms'], undefined])
    expect(await specOf(limits('500', '500'), limits('', '3000'))).toEqual(['3s', ['duration <= 1s'], undefined])
    expect(await specOf(limits('500', '500'), limits('', '1000'))).toEqual(['1s', undefined, undefined])
    const limit = element('SampleTimeout', 'Limit', { 'InterruptTimer.timeout': '700' })
    expect((await importGroup(http('A', 'GET /', limits('', '5000'), limit))).spec.transport.timeout).toBe('700ms')
  })

  it('with a URL-encoded or a raw body', async () => {
    const result = await importGroup(
      http('Encoded', 'POST /s', fields({ '': 'a b&c' })),
      http('Written', 'POST /s', rawBody('a b&c')),
    )
    expect(requestsOf(result)).toMatchObject({ Encoded: { body: 'a+b%26c' }, Written: { body: 'a b&c' } })
  })

  it('with the types of the parts of a form', async () => {
    const form = http('Save', 'PUT /s', { 'HTTPSampler.DO_MULTIPART_POST': true, ...fields({ order: '{}', '': 'x' }) })
    const typed = form.replace(
      '<boolProp name="HTTPArgument',
      '<stringProp name="HTTPArgument.content_type">application/json</stringProp>$&',
    )
    expect((await importGroup(headers({ 'Content-Type': 'text/css' }), typed)).spec.request).toEqual({
      method: 'PUT',
      url: `${SHOP}/s`,
      headers: {},
      multipart: [{ name: 'order', value: '{}', contentType: 'application/json' }],
    })
  })

  it.each([
    ['GET', {}],
    ['POST', {}],
    ['POST', { 'HTTPSampler.DO_MULTIPART_POST': true }],
  ])('without a parameter whose name is an empty variable: %s %j', async (method, settings) => {
    const sent = async (values: Record<string, string>) => {
      const sampler = http('Map', `${method} /map`, { ...fields(values), ...settings })
      return (await importPlan(plan({ extra: '' }, group({}, sampler)))).spec.request
    }
    expect(await sent({ a: '1', '${extra}': '' })).toEqual(await sent({ a: '1' }))
  })

  it.each([
    ['a b', false, 1],
    ['${words}', false, 1],
    ['a%20b', false, 0],
    ['a b', true, 0],
  ])('or has a note, if JMeter refuses its URL: %s, encoded: %s', async (q, encoded, notes) => {
    const { skipped } = await importPlan(
      plan({ words: 'a b' }, group({}, http('Find', 'GET /', fields({ q }, encoded)))),
    )
    expect(skipped.map(({ sentence }) => sentence.key)).toEqual(Array(notes).fill('imports.skipped.invalid-in-url'))
  })

  it('with the line endings of JSON, if code could sign it', async () => {
    const sign = element('JSR223PreProcessor', 'Sign', { script: 'vars.put("n", "" + vars.getIteration() * 2)' })
    const text = plan({}, group({}, http('Save', 'POST /${n}', rawBody('{CR\n}'), sign)))
    const { spec } = await importPlan(text.replace('{CR', '{&#13;'))
    expect(spec.steps).toMatchObject([{ request: { body: '{\r\n}' } }])
  })

  it('with the line endings of the body, not those of the plan file', async () => {
    const text = plan({}, group({}, http('Save', 'POST /s', rawBody('a\nb&#13;\nc')))).replaceAll('\n', '\r\n')
    expect((await importPlan(text.replaceAll('&amp;#13;', '&#13;'))).spec.request.body).toBe('a\nb\r\nc')
  })

  it.each([
    [{ 'CookieManager.clearEachIteration': true }, {}, undefined],
    [{}, { same_user_on_next_iteration: false }, 'user'],
    [{ 'CookieManager.controlledByThreadGroup': true }, { same_user_on_next_iteration: false }, undefined],
    [{ 'CookieManager.controlledByThreadGroup': true, 'CookieManager.clearEachIteration': true }, {}, 'user'],
  ])('with the cookies of the last iteration, or without them: %j %j', async (manager, users, expected) => {
    const cookies = element('CookieManager', 'Cookies', manager)
    const flag =
      'same_user_on_next_iteration' in users
        ? '<boolProp name="ThreadGroup.same_user_on_next_iteration">false</boolProp>'
        : ''
    const text = plan({}, group({ loops: 3 }, cookies, http('A', 'GET /a'), http('B', 'GET /b')))
    expect((await importPlan(text.replace('</ThreadGroup>', `${flag}$&`))).spec.cookies).toBe(expected)
  })
})

describe('a TCP sampler of a JMeter plan', () => {
  const tcp = (settings: Record<string, string>, ...children: string[]): string =>
    element(
      'TCPSampler',
      'Ping',
      Object.fromEntries(Object.entries(settings).map(([name, value]) => [`TCPSampler.${name}`, value])),
      ...children,
    )
  const server = { server: 'cache.test', port: '6379' }

  it('becomes a task over TCP', async () => {
    const defaults = element('ConfigTestElement', 'Defaults', { 'TCPSampler.server': 'cache.test' })
    const ping = tcp({ port: '6379', request: 'PING ${__Random(1,9)}\n', EolByte: '10', timeout: '500' })
    const { spec, skipped } = await importPlan(plan({}, defaults, group({ users: 5, loops: 10 }, ping)))
    expect(spec).toMatchObject({
      load: { connections: 5, iterationsPerUser: 10 },
      request: { url: 'tcp://cache.test:6379', send: 'PING {{int 1 9}}\n', expect: 'until "\\n"' },
      transport: { timeout: '500ms' },
    })
    expect(skipped).toEqual([])
  })

  it('is imported without its status assertion, which is reported', async () => {
    const assertion = element('ResponseAssertion', 'Code', {
      'Asserion.test_strings': ['500'],
      'Assertion.test_field': 'Assertion.response_code',
      'Assertion.test_type': '8',
    })
    const result = await importPlan(plan({}, group({}, tcp({ ...server, request: 'PING', EolByte: '10' }, assertion))))
    expect(result.spec).toMatchObject({ request: { send: 'PING' }, checks: [] })
    expect(skippedOf(result)).toEqual({ 'Users / Ping: status == 500': 'unchecked' })
  })

  it('sends bytes', async () => {
    const binary = { ...server, request: '0a 0b', EolByte: '121' }
    const request = async (classname: string) => (await importGroup(tcp({ ...binary, classname }))).spec.request.sendHex
    expect(await request('BinaryTCPClientImpl')).toBe('0a0b')
    expect(await request('LengthPrefixedBinaryTCPClientImpl')).toBe('00020a0b')
  })

  it('is reported if it is one of several steps, or if its response has no end marker', async () => {
    const result = await importGroup(tcp({ ...server, request: 'PING' }), http('Home', 'GET /'))
    expect(result.spec.request.url).toBe(`${SHOP}/`)
    expect(skippedOf(result)).toEqual({ Ping: 'refused', 'Users / Ping': 'first-bytes' })
  })
})

describe('a WebSocket sampler of a JMeter plan', () => {
  const sampler = (kind: string, settings: Record<string, string | boolean>): string =>
    element(`eu.luminis.jmeter.wssampler.${kind}`, kind, settings)
  const open = sampler('OpenWebSocketSampler', { server: 'chat.test', port: '8000', path: '/room', TLS: true })
  const close = sampler('CloseWebSocketSampler', { statusCode: '1000' })

  it('sends its message over the connection of the thread group', async () => {
    const message = sampler('RequestResponseWebSocketSampler', { requestData: 'hi ${__UUID()}', payloadType: 'Text' })
    const { spec, skipped } = await importPlan(plan({}, group({ users: 5, loops: 2 }, open, message, close)))
    expect(spec).toMatchObject({
      load: { connections: 5, iterationsPerUser: 2 },
      request: { url: 'wss://chat.test:8000/room', send: 'hi {{uuid}}' },
    })
    expect(skipped).toEqual([])
  })

  it('is a step among HTTP requests, and can use their values', async () => {
    const token = element('JSONPostProcessor', 'Token', {
      'JSONPostProcessor.referenceNames': 'token',
      'JSONPostProcessor.jsonPathExprs': '$.token',
    })
    const { spec, skipped } = await importGroup(
      http('Login', 'POST /login', {}, token),
      sampler('OpenWebSocketSampler', { server: 'chat.test', path: '/room?token=${token}' }),
      sampler('SingleWriteWebSocketSampler', { requestData: 'hi' }),
      sampler('SingleReadWebSocketSampler', {}),
      sampler('PingPongSampler', {}),
      close,
    )
    const url = 'ws://chat.test/room'
    expect(spec.steps!.slice(1).map(({ request }) => request)).toMatchObject([
      { url: `${url}?token={{step.token}}` },
      { url, send: 'hi', expect: 'none' },
      { url, expect: 'any' },
      { url, expect: 'pong' },
      { url, close: true },
    ])
    expect(skipped).toMatchObject([{ sentence: { key: 'imports.skipped.default-timeout' } }])
  })

  it('only opens a connection if nothing is sent', async () => {
    const { spec, skipped } = await importGroup(open, close)
    expect(spec.request).toMatchObject({ url: 'wss://chat.test:8000/room' })
    expect(spec.request.send).toBeUndefined()
    expect(skipped).toEqual([])
  })

  it('reports the values in its URL that cannot be resolved', async () => {
    const settings = { server: '${__P(host)}', path: '/room/${__P(room)}/${__UUID()}' }
    const text = plan({}, group({}, sampler('OpenWebSocketSampler', settings)))
    const { spec, skipped } = await importPlan(text)
    expect(spec.request.url).toBe('ws://127.0.0.1:8080/room/1/1')
    expect(skipped.map(({ what, sentence }) => [what, sentence.key])).toEqual([
      ['${__P(room)}', 'imports.skipped.no-number'],
      ['${__UUID()}', 'imports.skipped.number-unknown'],
      ['${__P(host)}', 'imports.skipped.host-value'],
    ])
  })

  it('of another plugin waits for its response', async () => {
    const settings = { serverAddress: 'a.test', contextPath: 'ws', requestPayload: 'ping', responsePattern: 'po.g' }
    const other = element('JMeter.plugins.functional.samplers.websocket.WebSocketSampler', 'Ping', settings)
    expect((await importGroup(other)).spec.request).toMatchObject({
      url: 'ws://a.test/ws',
      send: 'ping',
      expect: 'matches "po.g"',
    })
  })
})

describe('the content encoding of a sampler', () => {
  const encoding = (name: string) => ({ 'HTTPSampler.contentEncoding': name })

  it.each([
    ['ISO-8859-1', 'Köln 名', 'K%F6ln+%3F'],
    ['windows-1251', 'Мир', '%CC%E8%F0'],
    ['GBK', '北京', '%B1%B1%BE%A9'],
    ['Shift_JIS', '東京', '%93%8C%8B%9E'],
  ])('%s applies to parameters', async (name, city, sent) => {
    const settings = { ...fields({ city }), ...encoding(name) }
    const result = await importGroup(http('Query', 'GET /s', settings), http('Form', 'POST /s', settings))
    expect(requestsOf(result)).toMatchObject({
      Query: { url: `${SHOP}/s?city=${sent}` },
      Form: { body: `city=${sent}`, headers: { 'Content-Type': `application/x-www-form-urlencoded; charset=${name}` } },
    })
    expect(skippedOf(result)).toEqual({})
  })

  it('applies to a body', async () => {
    const { spec } = await importGroup(http('Body', 'POST /s', { ...rawBody('<a>ö</a>'), ...encoding('ISO-8859-1') }))
    expect(Buffer.from(spec.request.bodyBase64!, 'base64').toString('latin1')).toBe('<a>ö</a>')
    expect(spec.request.headers).toEqual({ 'Content-Type': 'text/plain; charset=ISO-8859-1' })
  })

  it.each([
    [rawBody('北京 ${__UUID()}'), '北京 {{uuid}}', 'text/plain'],
    [fields({ city: '北京${__UUID()}' }), 'city=%B1%B1%BE%A9{{uuid}}', 'application/x-www-form-urlencoded'],
  ])('is declared for a body with variables: %j', async (settings, body, type) => {
    const result = await importGroup(http('Body', 'POST /s', { ...settings, ...encoding('GBK') }))
    expect(result.spec.request).toMatchObject({ body, headers: { 'Content-Type': `${type}; charset=GBK` } })
    expect(skippedOf(result)).toEqual({})
  })

  it('is named by the parts of a form', async () => {
    const settings = { ...fields({ city: '北京' }), 'HTTPSampler.DO_MULTIPART_POST': true, ...encoding('GBK') }
    const { spec, skipped } = await importGroup(http('Form', 'POST /s', settings))
    expect([spec.request.multipart, skipped]).toEqual([
      [{ name: 'city', value: '北京', contentType: 'text/plain; charset=GBK' }],
      [],
    ])
  })

  it('is a gap if it cannot be written', async () => {
    const { skipped } = await importGroup(
      http('Form', 'POST /s', { ...fields({ city: 'Мир' }), ...encoding('IBM037') }),
    )
    expect(skipped).toMatchObject([{ what: 'Users / Form: IBM037', gap: 'write' }])
  })
})
