import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

/** Sites that return tokens in unusual places, and one with new users. Each site stores what its visitors send. */

const others = [undefined, 'cy']

test.each(others)('finds a token in the fragment of a redirect, and in another header (%s)', async (other) => {
  const tokens = new Map<string, string>()
  const saved: string[] = []
  const site = await startSite(({ asked, form, headers }) => {
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /login') {
      const [token, key] = [randomBytes(20).toString('base64url'), randomBytes(20).toString('base64url')]
      tokens.set(token, form.get('user')!).set(key, form.get('user')!)
      return {
        to: `/app#access_token=${token}&token_type=bearer&expires_in=3600`,
        headers: { authorization: `Bearer ${key}` },
      }
    }
    if (asked === 'GET /app') return { html: '<div id="app">' }
    const user = tokens.get(headers['authorization']?.replace('Bearer ', '') ?? '')
    if (user === undefined || tokens.get(headers['x-key'] ?? '') !== user) return { status: 401 }
    saved.push(user)
    return { json: {} }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/`)
  const form = { user: visitor.type('user', 'ada'), password: visitor.type('password', 'ada-secret', 'password') }
  const { location, headers } = await visitor.send('POST', `${site}/login`, { form })
  await visitor.send('GET', `${site}/app`)
  const token = /access_token=([^&]*)/.exec(location)![1]
  const key = headers.get('authorization')!.replace('Bearer ', '')
  await visitor.send('POST', `${site}/api/notes`, {
    json: {},
    headers: { authorization: `Bearer ${token}`, 'x-key': key },
  })
  await playAsBob(visitor, other)
  expect(saved).toEqual(['ada', other ?? 'ada', 'bob'])
})

test.each(others)(
  'Livewire: the state of a component with its checksum, in an attribute and then in JSON (%s)',
  async (other) => {
    const states = new Map<string, string>()
    const saved: string[] = []
    const state = (user: string, title: string) => {
      const snapshot = JSON.stringify({
        data: { title, items: [['First note / of all', { s: 'arr' }]], owner: user },
        memo: { id: randomBytes(15).toString('base64url'), name: 'notes', path: 'notes/new', locale: 'en' },
        checksum: randomBytes(32).toString('hex'),
      }).replaceAll('/', '\\/')
      states.set(snapshot, user)
      return snapshot
    }
    const site = await startSite(({ asked, form, text, cookies }) => {
      const user = cookies['user'] ?? ''
      if (asked === 'GET /') return { html: '<form method="post">' }
      if (asked === 'POST /') return { to: '/notes', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
      if (asked === 'GET /notes')
        return {
          html: `<div wire:snapshot="${state(user, '').replaceAll('&', '&amp;').replaceAll('"', '&quot;')}" wire:effects="[]" wire:id="x">`,
        }
      const [{ snapshot, updates, calls }] = JSON.parse(text).components
      if (states.get(snapshot) !== user) return { status: 419 }
      if (calls.length > 0) saved.push(`${user}: ${JSON.parse(snapshot).data.title}`)
      return { json: { components: [{ snapshot: state(user, updates.title ?? ''), effects: { returns: [] } }] } }
    })
    const visitor = new Visitor()
    await visitor.send('GET', site)
    const user = { user: visitor.type('user', 'ada'), password: visitor.type('password', 'ada-secret', 'password') }
    await visitor.send('POST', site, { form: user })
    const page = await visitor.send('GET', `${site}/notes`)
    const snapshot = /wire:snapshot="([^"]*)/.exec(page.text)![1]!.replaceAll('&quot;', '"').replaceAll('&amp;', '&')
    const updates = { title: visitor.type('title', 'Milk & honey') }
    const update = async (one: object) =>
      JSON.parse((await visitor.send('POST', `${site}/livewire/update`, { json: { components: [one] } })).text)
        .components[0]
    const next = await update({ snapshot, updates, calls: [] })
    await update({ snapshot: next.snapshot, updates: {}, calls: [{ path: '', method: 'save', params: [] }] })
    await playAsBob(visitor, other)
    expect(saved.map((one) => one.replace(/ ?\d+$/, ''))).toEqual(
      ['ada', other ?? 'ada', 'bob'].map((one) => `${one}: Milk & honey`),
    )
  },
)

test('signs up with a new name each time', async () => {
  const users = new Map<string, string>()
  const notes: string[] = []
  const site = await startSite(({ asked, form, cookies }) => {
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /signup') {
      const [email, password] = [form.get('email')!, form.get('password')!]
      if (users.has(email) || password !== form.get('password_confirmation')) return { status: 422 }
      users.set(email, password)
      return { to: '/app', headers: { 'set-cookie': `user=${email}; Path=/` } }
    }
    if (!users.has(cookies['user'] ?? '')) return { status: 401 }
    if (asked === 'POST /notes') notes.push(cookies['user']!)
    return { html: 'Notes' }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const email = visitor.type('email', 'ada@town.test', 'email')
  const password = visitor.type('password', 'ada-secret', 'password')
  await visitor.send('POST', `${site}/signup`, {
    form: { email, password, password_confirmation: visitor.type('password_confirmation', password, 'password') },
  })
  await visitor.send('GET', `${site}/app`)
  await visitor.send('POST', `${site}/notes`, { form: { text: visitor.type('text', 'Buy milk') } })
  await playAsBob(visitor)
  expect(new Set(notes).size).toBe(3)
})
