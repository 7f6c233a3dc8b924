import { describe, expect, test } from 'vitest'
import type { ScriptReply } from '../../../../src/main/script/host.ts'
import { describeSocketError } from '../../../../src/main/engine/transport/common/failure.ts'
import { execute, ScriptedHost } from './scripted-host.ts'

type Reply = Partial<Omit<ScriptReply, 'body'>> & { body?: string | Uint8Array | null }

/** What an expression with the response `r` returns. */
async function read(expression: string, reply: Reply = {}, params = '{}') {
  const code = `const r = await http.get('http://a.test/x', ${params}); return ${expression}`
  const { value, end } = await execute(code, new ScriptedHost(() => reply))
  if (end.error !== null) throw new Error(String(end.error))
  return value
}

describe('a response', () => {
  test('has the fields of k6', async () => {
    const headers: [string, string][] = [
      ['content-type', 'text/plain'],
      ['x-a', '1'],
      ['X-A', '2'],
      ['set-cookie', 'sid=abc; Path=/; HttpOnly; Max-Age=60'],
    ]
    expect(await read('r.toJSON()', { headers })).toEqual({
      remote_ip: '127.0.0.1',
      remote_port: 80,
      url: 'http://a.test/x',
      status: 200,
      status_text: '200 OK',
      proto: 'HTTP/1.1',
      headers: { 'Content-Type': 'text/plain', 'X-A': '1, 2', 'Set-Cookie': expect.stringContaining('sid=abc') },
      cookies: {
        sid: [
          {
            name: 'sid',
            value: 'abc',
            domain: '',
            path: '/',
            http_only: true,
            secure: false,
            max_age: 60,
            expires: -6795364578871,
          },
        ],
      },
      body: 'hello',
      timings: {
        blocked: 0,
        looking_up: 0,
        connecting: 0,
        tls_handshaking: 0,
        sending: 1,
        waiting: 2,
        receiving: 3,
        duration: 6,
      },
      tls_version: '',
      tls_cipher_suite: '',
      ocsp: expect.objectContaining({ status: '' }),
      error: '',
      error_code: 0,
      request: {
        method: 'GET',
        url: 'http://a.test/x',
        headers: { 'User-Agent': ['stampede'] },
        body: '',
        cookies: {},
      },
    })
  })

  test.each<[Reply, number, string]>([
    [{ status: 404 }, 1404, ''],
    [{ status: 0, body: null, error: { kind: 'refused', message: 'x' } }, 1212, 'dial: connection refused'],
    [{ status: 0, body: null, error: { kind: 'timeout', message: 'x' } }, 1050, 'request timeout'],
    [{ status: 0, body: null, error: { kind: 'tls', message: 'bad certificate' } }, 1300, 'bad certificate'],
  ])('has the error code and text of k6 for %j', async (reply, code, text) => {
    expect(await read('[r.error_code, r.error]', reply)).toEqual([code, text])
  })

  test('that is not UTF-8 has the text of k6, with U+FFFD for each invalid byte', async () => {
    const body = Buffer.from('61d5c562c3a9e28263f09f9880f09f98', 'hex')
    expect(await read('r.body', { body })).toBe('a\ufffd\ufffdbé\ufffd\ufffdc😀\ufffd\ufffd\ufffd')
  })

  test('that is cut off cannot be read', async () => {
    await expect(read('r.body', { body: 'a', isCut: true })).rejects.toThrow('cannot read a body above 64 MiB')
  })

  test.each([
    ['DEPTH_ZERO_SELF_SIGNED_CERT', 1310],
    ['UNABLE_TO_GET_ISSUER_CERT_LOCALLY', 1310],
    ['ERR_TLS_CERT_ALTNAME_INVALID', 1311],
  ])('after %s has the error code %d', async (code, wanted) => {
    const error = describeSocketError(Object.assign(new Error(), { code }), true)
    expect(await read('r.error_code', { status: 0, error })).toBe(wanted)
  })

  test('with a network error throws if "throw" is set', async () => {
    const reply: Reply = { status: 0, body: null, error: { kind: 'refused', message: 'x' } }
    await expect(read('r', reply, '{ throw: true }')).rejects.toThrow('tests/shop.js:1: dial: connection refused')
  })

  test('has a binary body or none, depending on responseType and discardResponseBodies', async () => {
    expect(await read('r.body', {}, `{ responseType: 'binary' }`)).toEqual(new Uint8Array(Buffer.from('hello')).buffer)
    expect(await read('r.body', {}, `{ responseType: 'none' }`)).toBeNull()
    const { host } = await execute(`await http.get('http://a.test/')`, new ScriptedHost(), {
      options: { discardResponseBodies: true },
    })
    expect(host.requests[0]!.needsBody).toBe(false)
  })

  test('reads its body as JSON', async () => {
    const body = '{"a":{"b":[1,2]}}'
    expect(await read('r.json()', { body })).toEqual({ a: { b: [1, 2] } })
    expect(await read(`[r.json('a.b.1'), r.json('a.c')]`, { body })).toEqual([2, undefined])
    expect(await read(`r.json('a')`, { body: '<html>' })).toBeUndefined()
    await expect(read('r.json()', { body: '<html>', status: 502 })).rejects.toThrow(
      /^tests\/shop\.js:1: GET http:\/\/a\.test\/x returned no JSON \(status 502\): .*<html>/,
    )
    await expect(read('r.json()', { body: null })).rejects.toThrow('json() needs a body')
  })
})

describe('a page', () => {
  const form = `<form action="/login" method="POST"><input name="token" value="t1"><input name="user">
    <input type="submit" name="go" value="1"></form><a href="next?x=1">next</a>`

  async function follow(call: string, body = form) {
    const host = new ScriptedHost(() => ({ body }))
    const { end } = await execute(`const r = await http.get('http://a.test/shop/'); await r.${call}`, host)
    return end.error ?? host.requests[1]
  }

  test('is read by selectors', async () => {
    expect(await read(`r.html('a').text()`, { body: form })).toBe('next')
  })

  test('submits its form with the values of the script', async () => {
    expect(await follow(`submitForm({ fields: { user: 'ada' } })`)).toMatchObject({
      method: 'POST',
      url: 'http://a.test/login',
      body: 'go=1&token=t1&user=ada',
    })
    expect(await follow('submitForm()', '<form><input name="q" value="a b"></form>')).toMatchObject({
      method: 'GET',
      url: 'http://a.test/shop/?q=a+b',
    })
    expect(await follow('submitForm({ fields: { a: null, b: [1, 2] } })', '<form></form>')).toMatchObject({
      url: 'http://a.test/shop/?a=null&b=1%2C2',
    })
  })

  test('follows its links', async () => {
    expect(await follow('clickLink()')).toMatchObject({ method: 'GET', url: 'http://a.test/shop/next?x=1' })
    expect(await follow(`clickLink({ selector: '#none' })`)).toContain('There is no element "#none"')
  })
})
