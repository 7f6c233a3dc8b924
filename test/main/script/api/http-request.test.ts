import { describe, expect, test } from 'vitest'
import { execute, ScriptedHost } from './scripted-host.ts'

/** The first request that a script sends. */
async function requestOf(code: string, options: Record<string, unknown> = {}) {
  const { host, end } = await execute(code, new ScriptedHost(), { options })
  expect(end.error).toBeNull()
  return host.requests[0]!
}

async function bodyOf(value: string) {
  const { body, headers } = await requestOf(`await http.post('http://a.test/', ${value})`)
  return { body: typeof body === 'string' ? body : Buffer.from(body!).toString(), headers: Object.fromEntries(headers) }
}

describe('a request', () => {
  test('has the User-Agent "stampede", unless the options or the script set another', async () => {
    expect((await requestOf(`await http.get('http://a.test/')`)).headers).toEqual([['User-Agent', 'stampede']])
    const own = await requestOf(`await http.get('http://a.test/')`, { userAgent: 'shop/1' })
    expect(own.headers).toEqual([['User-Agent', 'shop/1']])
    const given = await requestOf(`await http.get('http://a.test/', { headers: { 'user-agent': 'x', 'X-A': 1 } })`)
    expect(given.headers).toEqual([
      ['user-agent', 'x'],
      ['X-A', '1'],
    ])
  })

  test.each([
    [`http.get('u')`, 'GET', null],
    [`http.head('u')`, 'HEAD', null],
    [`http.post('u', 'x')`, 'POST', 'x'],
    [`http.put('u', 'x')`, 'PUT', 'x'],
    [`http.patch('u', 'x')`, 'PATCH', 'x'],
    [`http.del('u')`, 'DELETE', null],
    [`http.options('u')`, 'OPTIONS', null],
    [`http.request('REPORT', 'u', 'x')`, 'REPORT', 'x'],
    [`http.asyncRequest('GET', 'u')`, 'GET', null],
  ])('%s has its method and body', async (call, method, body) => {
    expect(await requestOf(`await ${call.replace("'u'", "'http://a.test/'")}`)).toMatchObject({ method, body })
  })

  test.each([
    ['/a b/../é!?q="x"#top', '/a%20b/../%C3%A9%21?q="x"#top'],
    ['/a|%2f%41', '/a%7C/A'],
  ])('to %s has the URL %s', async (given, path) => {
    expect((await requestOf(`await http.get('http://a.test${given}')`)).url).toBe(`http://a.test${path}`)
  })

  test('uses the credentials in its URL', async () => {
    const request = await requestOf(`await http.get('http://ada:p%40ss@a.test/x')`)
    expect(request.url).toBe('http://a.test/x')
    expect(request.headers).toContainEqual(['Authorization', `Basic ${Buffer.from('ada:p@ss').toString('base64')}`])
    // The URL of the response keeps the credentials, so that links on the page use them too.
    const { value } = await execute(`return (await http.get('http://ada:p%40ss@a.test/x')).url`)
    expect(value).toBe('http://ada:p%40ss@a.test/x')
  })

  test('is named after its "name" tag, or else its http.url template', async () => {
    const url = 'http.url`http://a.test/orders/${7}`'
    expect(await requestOf(`await http.get(${url})`)).toMatchObject({
      url: 'http://a.test/orders/7',
      name: 'http://a.test/orders/${}',
    })
    expect((await requestOf(`await http.get(${url}, { tags: { name: 'order' } })`)).name).toBe('order')
    expect((await requestOf(`await http.get('http://a.test/')`)).name).toBeNull()
  })

  test.each([
    ['1500', 1500],
    [`'2s'`, 2000],
    [`'300'`, 300],
  ])('has the timeout %s', async (timeout, timeoutMs) => {
    expect((await requestOf(`await http.get('http://a.test/', { timeout: ${timeout} })`)).timeoutMs).toBe(timeoutMs)
  })

  test('takes its expected statuses from the response callback, by default 200 to 399', async () => {
    const code = `http.setResponseCallback(http.expectedStatuses(404, { min: 200, max: 204 }))
      await http.get('http://a.test/')
      await http.get('http://a.test/', { responseCallback: null })`
    const { host } = await execute(code)
    const expected = host.requests.map(({ isExpected }) => [200, 205, 404].map((status) => isExpected(status)))
    expect(expected).toEqual([
      [true, false, true],
      [true, true, true],
    ])
    expect([199, 200, 399, 400].map((await requestOf(`await http.get('http://a.test/')`)).isExpected)).toEqual([
      false,
      true,
      true,
      false,
    ])
  })
})

describe('the body of a request', () => {
  test.each([
    [`{ b: 'x y&é*', a: [1, true], c: null }`, 'a=1&a=true&b=x+y%26%C3%A9%2A&c='],
    [`{ a: [undefined, [1, 2]], o: { b: 1, a: 'x' } }`, 'a=&a=&o='],
    ['{ a: [123456.5, 1234567.5, 123456789012, 1e20] }', 'a=123456.5&a=1.2345675e%2B06&a=123456789012&a=1e%2B20'],
    ['{ a: [0.0001, 0.00001, 0, -0, Infinity, NaN] }', 'a=0.0001&a=1e-05&a=0&a=-0&a=%2BInf&a=NaN'],
    ['{}', ''],
  ])('is a form for the object %s', async (value, form) => {
    const { body, headers } = await bodyOf(value)
    expect(body).toBe(form)
    expect(headers['Content-Type']).toBe('application/x-www-form-urlencoded')
  })

  test.each([
    [`post('http://a.test/', { a: [1], b: null, c: {}, d: [[1]] })`, ['"c" is sent empty', '"d" is sent empty']],
    [`post('http://a.test/', { file: http.file('x'), a: [1] })`, ['"a" is sent empty']],
    [`get('http://a.test/', null, { headers: {} })`, ['http.get() ignores its third argument']],
    [`get('http://a.test/', { headers: {} })`, []],
  ])('has a warning for each part of http.%s that is not sent', async (call, parts) => {
    const { host } = await execute(`await http.${call}`)
    const warnings = host.events.filter((event) => event.startsWith('warn:'))
    expect(warnings).toEqual(parts.map((part) => expect.stringContaining(part)))
  })

  test('is sent as it is for text and bytes', async () => {
    expect(await bodyOf(`'{"a":1}'`)).toEqual({ body: '{"a":1}', headers: { 'User-Agent': 'stampede' } })
    expect((await bodyOf(`new Uint8Array([97, 98]).buffer`)).body).toBe('ab')
    expect((await bodyOf(`new Uint8Array([97, 98, 99]).subarray(1)`)).body).toBe('bc')
  })

  test('has several parts for an object with files', async () => {
    const { body, headers } = await bodyOf(`{ note: 'hi', photo: http.file('bytes', 'a "b".png', 'image/png') }`)
    const boundary = /^multipart\/form-data; boundary=(\w+)$/.exec(headers['Content-Type']!)![1]
    expect(body.split('\r\n')).toEqual([
      `--${boundary}`,
      'Content-Disposition: form-data; name="note"',
      '',
      'hi',
      `--${boundary}`,
      'Content-Disposition: form-data; name="photo"; filename="a \\"b\\".png"',
      'Content-Type: image/png',
      '',
      'bytes',
      `--${boundary}--`,
      '',
    ])
  })

  test('is compressed if "compression" is set', async () => {
    const request = await requestOf(`await http.post('http://a.test/', 'aaaa', { compression: 'gzip' })`)
    expect(request.headers).toContainEqual(['Content-Encoding', 'gzip'])
    expect(Buffer.from(request.body as Uint8Array).subarray(0, 2)).toEqual(Buffer.from([0x1f, 0x8b]))
  })
})

describe('a request that cannot be sent', () => {
  test.each([
    [`'shop.test/'`, 1000, 'must start with http:// or https://', null],
    [`'http://:x/'`, 1020, 'invalid URL', []],
    ['undefined', 1020, 'invalid URL', []],
    [`'http://a.test/', { headers: { a: 'x\\r\\ny: z' } }`, 1000, 'cannot be sent', null],
    [`'http://a.test/', { timeout: 'soon' }`, 1000, 'timeout soon', []],
  ])('to %s is a response with the error code %i, and counts as failed', async (args, code, text, body) => {
    const { value, end, host } = await execute(`return await http.get(${args})`)
    expect(value).toMatchObject({ status: 0, error_code: code, error: expect.stringContaining(text), body })
    expect(end.error).toBeNull()
    expect(host.requests).toMatchObject([{ flaw: expect.stringContaining(text) }])
  })

  test('throws if the options say so', async () => {
    const { end } = await execute(`await http.get('x')`, new ScriptedHost(), { options: { throw: true } })
    expect(end.error).toMatch(/^tests\/shop\.js:1: .*must start with http/)
  })
})
