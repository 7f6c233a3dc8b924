import { describe, expect, test } from 'vitest'
import { execute, ScriptedHost } from '../scripted-host.ts'

/** Answers with the statuses and locations in order, then with 200. */
function redirecting(...steps: [status: number, location: string][]) {
  const rest = [...steps]
  return new ScriptedHost(() => {
    const [status, location] = rest.shift() ?? [200, '']
    return location === '' ? { status } : { status, headers: [['location', location]] }
  })
}

describe('redirects', () => {
  test.each([
    [301, 'POST', 'GET', null],
    [302, 'PUT', 'GET', null],
    [303, 'HEAD', 'HEAD', null],
    [307, 'POST', 'POST', 'x'],
    [308, 'PUT', 'PUT', 'x'],
  ])('with the status %i turn %s into %s', async (status, method, next, body) => {
    const host = redirecting([status, '/next?a#b'])
    const call = `http.request('${method}', 'http://a.test/x', 'x', { headers: { 'Content-Type': 'text/plain' } })`
    const { value } = await execute(`return await ${call}`, host)
    expect(host.requests[1]).toMatchObject({ method: next, url: 'http://a.test/next?a#b', body })
    const headers = Object.fromEntries(host.requests[1]!.headers)
    expect(headers).toMatchObject({ Referer: 'http://a.test/x' })
    expect(headers['Content-Type']).toBe('text/plain')
    expect(value).toMatchObject({ status: 200, url: 'http://a.test/next?a#b' })
  })

  test('are followed as often as the script and the options allow', async () => {
    const endless = () => new ScriptedHost(() => ({ status: 302, headers: [['Location', '/']] }))
    const { host, value } = await execute(`return await http.get('http://a.test/')`, endless())
    expect(host.requests).toHaveLength(11)
    expect(value).toMatchObject({ status: 302 })
    const none = await execute(`await http.get('http://a.test/', { redirects: 0 })`, endless())
    expect(none.host.requests).toHaveLength(1)
    const two = await execute(`await http.get('http://a.test/')`, endless(), { options: { maxRedirects: 2 } })
    expect(two.host.requests).toHaveLength(3)
  })

  test('to another host do not get the credentials', async () => {
    const host = redirecting([302, 'http://sub.a.test/'], [302, 'http://b.test/'])
    await execute(`await http.get('http://a.test/', { headers: { Authorization: 'x' } })`, host)
    const authorized = host.requests.map(({ headers }) => headers.some(([name]) => name === 'Authorization'))
    expect(authorized).toEqual([true, true, false])
  })
})

describe('digest authentication', () => {
  test('answers the challenge of the server', async () => {
    const host = new ScriptedHost(({ headers }) =>
      headers.some(([name]) => name === 'Authorization')
        ? {}
        : {
            status: 401,
            headers: [['WWW-Authenticate', 'Digest realm="a@b", qop="auth,auth-int", nonce="n1", opaque="o1"']],
          },
    )
    const code = `return await http.get('http://ada:pass@a.test/x?y', { auth: 'digest' })`
    expect((await execute(code, host)).value).toMatchObject({ status: 200 })
    expect(host.requests).toHaveLength(2)
    expect(host.requests[0]!.isExpected(401)).toBe(true)
    const [, field] = host.requests[1]!.headers.find(([name]) => name === 'Authorization')!
    expect(field).toMatch(
      /^Digest username="ada", realm="a@b", nonce="n1", uri="\/x\?y", response="[0-9a-f]{32}", opaque="o1"/,
    )
  })

  test('does not answer the challenge of another host', async () => {
    const host = new ScriptedHost(({ url }) =>
      url === 'http://a.test/'
        ? { status: 302, headers: [['Location', 'http://b.test/']] }
        : { status: 401, headers: [['WWW-Authenticate', 'Digest realm="a", nonce="n"']] },
    )
    await execute(`await http.get('http://ada:pass@a.test/', { auth: 'digest' })`, host)
    expect(host.requests.map(({ isExpected }) => isExpected(401))).toEqual([true, false])
  })

  test('fails if the server offers only other schemes, although its 401 was expected', async () => {
    const host = new ScriptedHost(() => ({ status: 401, headers: [['WWW-Authenticate', 'Basic realm="a"']] }))
    const { value } = await execute(`return await http.get('http://ada:pass@a.test/', { auth: 'digest' })`, host)
    expect(value).toMatchObject({ status: 401 })
    expect(host.requests.map(({ flaw }) => flaw)).toEqual([undefined, 'the server does not offer Digest, but Basic'])
  })
})

describe('NTLM', () => {
  test.each([
    [`'http://CORP%5Cada:p%3Aw@a.test/', { auth: 'ntlm' }`],
    [`'http://a.test/', { auth: 'ntlm', headers: { Authorization: 'Basic ${btoa('CORP\\ada:p:w')}' } }`],
  ])('gives the account of %s to its own server only, and never as a header', async (call) => {
    const next = { 'http://a.test/': '/b', 'http://a.test/b': 'http://sub.a.test/' }
    const host = new ScriptedHost(({ url }) => (url in next ? { status: 302, headers: [['Location', next[url]]] } : {}))
    await execute(`await http.get(${call})`, host)
    const login = { type: 'ntlm', username: 'CORP\\ada', password: 'p:w' }
    expect(host.requests.map((request) => request.login)).toEqual([login, login, undefined])
    expect(host.requests.flatMap(({ headers }) => headers.map(([name]) => name))).not.toContain('Authorization')
  })
})
