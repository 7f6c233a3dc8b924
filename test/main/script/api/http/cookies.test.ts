import { describe, expect, test } from 'vitest'
import { execute, programOf, ScriptedHost } from '../scripted-host.ts'

const URL = `'http://a.test/'`

/** Sets the cookie sid with each response. */
function shop() {
  return new ScriptedHost(() => ({ headers: [['Set-Cookie', 'sid=1; Path=/']] }))
}

function cookiesSent({ requests }: ScriptedHost) {
  return requests.map(({ headers }) => headers.find(([name]) => name === 'Cookie')?.[1])
}

describe('cookies', () => {
  test('are sent back to the server that set them', async () => {
    const { host } = await execute(
      `await http.get(${URL}); await http.get(${URL}); await http.get('http://b.test/')`,
      shop(),
    )
    expect(cookiesSent(host)).toEqual([undefined, 'sid=1', undefined])
  })

  test.each([
    [false, [undefined, undefined]],
    [true, [undefined, 'sid=1']],
  ])('last for the next iteration with noCookiesReset: %s', async (noCookiesReset, sent) => {
    const host = shop()
    const program = await programOf(`exports.default = () => http.get(${URL})`, { options: { noCookiesReset } })
    const user = await program.createUser(1, host)
    await user.iterate({ ofUser: 0, ofRun: 0 })
    await user.iterate({ ofUser: 1, ofRun: 1 })
    expect(cookiesSent(host)).toEqual(sent)
  })

  test('are set before a redirect is followed', async () => {
    const host = new ScriptedHost(({ url }) =>
      url.endsWith('/login')
        ? {
            status: 302,
            headers: [
              ['Set-Cookie', 'sid=1'],
              ['Location', '/'],
            ],
          }
        : {},
    )
    await execute(`await http.get('http://a.test/login')`, host)
    expect(cookiesSent(host)).toEqual([undefined, 'sid=1'])
  })

  test.each([
    [`{ cookies: { a: 'x y', b: null } }`, 'a="x y"; sid=1'],
    [`{ cookies: { sid: { value: 2, replace: true } } }`, 'sid=2'],
    [`{ cookies: { sid: 2 } }`, 'sid=2; sid=1'],
    [`{ headers: { Cookie: 'own=1' } }`, 'own=1; sid=1'],
    [`{ jar: new http.CookieJar() }`, undefined],
  ])('are combined with those of %s', async (params, sent) => {
    const { host } = await execute(`await http.get(${URL}); await http.get(${URL}, ${params})`, shop())
    expect(cookiesSent(host)[1]).toBe(sent)
  })

  test('can be read and changed in the jar', async () => {
    const code = `const jar = http.cookieJar()
      jar.set(${URL}, 'lang', 'en', { max_age: 60, path: '/shop' })
      jar.set(${URL}, 'old', 1, { expires: 'Mon, 02 Jan 2006 15:04:05 MST' })
      jar.set(${URL}, 'theme', 'dark')
      const all = jar.cookiesForURL('http://a.test/shop/x')
      jar.delete('http://a.test/shop/x', 'lang')
      const rest = jar.cookiesForURL('http://a.test/shop')
      jar.clear('http://a.test/')
      return [all, rest, jar.cookiesForURL(${URL})]`
    expect((await execute(code)).value).toEqual([{ lang: ['en'], theme: ['dark'] }, { theme: ['dark'] }, {}])
  })
})

test.each([
  [`http.cookieJar().cookiesForURL(${URL})`, 'sid=1'],
  [`{ ids: ['1', '2'] }`, 'ids="1,2"'],
  [`{ sid: { Value: '2' } }`, 'sid=2'],
])('params.cookies can be %s', async (cookies, expected) => {
  const { host } = await execute(
    `await http.get(${URL}); await http.get('http://b.test/', { cookies: ${cookies} })`,
    shop(),
  )
  expect(cookiesSent(host)).toEqual([undefined, expected])
})
