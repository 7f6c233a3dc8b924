import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { encoded } from '../../../src/main/imports/common/template-parts.ts'
import { parseTemplate } from '../../../src/shared/task/expressions/template-text.ts'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

test.each([undefined, 'cy'])(
  'finds the name, the id and the token that a page joins in a header (%s)',
  async (other) => {
    const sessions = new Map<string, string>()
    const ids = ['', 'bob', 'ada', 'cy']
    const orders: string[] = []
    const site = await startSite(({ asked, text, headers }) => {
      if (asked === 'GET /') return { html: '<div id="app">' }
      if (asked === 'POST /api/login') {
        const { user, password } = JSON.parse(text)
        if (atob(password) !== `${user}-secret`) return { status: 401 }
        const token = randomBytes(16).toString('hex')
        sessions.set(btoa(`${user}:${ids.indexOf(user)}:${token}`), user)
        return { json: { result: [ids.indexOf(user), token] } }
      }
      const user = sessions.get(headers['authorization']?.replace('Session ', '') ?? '')
      if (user === undefined) return { status: 401 }
      orders.push(user)
      return { json: {} }
    })
    const visitor = new Visitor()
    await visitor.send('GET', `${site}/`)
    const user = visitor.type('user', 'ada')
    const password = btoa(visitor.type('password', 'ada-secret', 'password'))
    const login = await visitor.send('POST', `${site}/api/login`, { json: { user, password } })
    const headers = { authorization: `Session ${btoa(`ada:${JSON.parse(login.text).result.join(':')}`)}` }
    await visitor.send('POST', `${site}/api/orders`, { json: { sku: 'lamp' }, headers })

    const { spec } = await playAsBob(visitor, other)
    expect(orders).toEqual(['ada', other ?? 'ada', 'bob'])
    expect(spec.steps![2]!.request.headers['authorization']).toMatch(/^Session \{\{base64 users\.name ":" step/)
  },
)

test('finds the values of JSON that a page encodes in a cookie', async () => {
  const tokens = new Map<string, string>()
  const seen: unknown[] = []
  const site = await startSite(({ asked, form, cookies }) => {
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /login') {
      const token = randomBytes(16).toString('hex')
      tokens.set(token, form.get('user')!)
      return { json: { token } }
    }
    const { user, token, theme } = JSON.parse(atob(cookies['state']?.replaceAll('%3D', '=') ?? '') || '{}')
    if (tokens.get(token) !== user) return { status: 401 }
    seen.push([user, theme])
    return { json: {} }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/`)
  const form = { user: visitor.type('user', 'ada'), password: visitor.type('password', 'ada-secret', 'password') }
  const { token } = JSON.parse((await visitor.send('POST', `${site}/login`, { form })).text)
  const state = encodeURIComponent(btoa(JSON.stringify({ theme: "it's dark", user: 'ada', token })))
  visitor.setCookie(site, `state=${state}`)
  await visitor.send('GET', `${site}/api/orders`)

  await playAsBob(visitor)
  expect(seen).toEqual(['ada', 'ada', 'bob'].map((user) => [user, "it's dark"]))
})

test('writes texts with both kinds of quotes', () => {
  const { variable } = encoded(['{"it\'s":"', { variable: 'step.id' }, '"}'], 'base64') as { variable: string }
  const parsed = parseTemplate(`{{${variable}}}`)
  const { parts } = (parsed as unknown as { parts: [{ parts: unknown[] }] }).parts[0]
  expect(parts.filter((part) => typeof part === 'string').join('')).toBe('{"it\'s":""}')
})
