import { expect, test } from 'vitest'
import { executeOnce } from '../../../../src/main/engine/try/try-once.ts'
import { createPlayer } from '../../../../src/main/record/traffic/player.ts'
import { correlateRecording, readRecording, taskOf } from '../../../../src/main/record/recorded-task.ts'
import { withDataFiles } from '../../../../src/shared/imports/data-files.ts'
import { playAsBob } from '../../../support/played-visit.ts'
import { startSite } from '../../../support/site.ts'
import { Visitor } from '../../../support/visitor.ts'

interface User {
  id: string
  name: string
  bio: string | null
  status: string
  seen: string
  role: { id: string; name: string }
}

/** A site whose page sends the whole profile of the user back after each login. */
async function startProfiles() {
  const person = (id: string, name: string, role: string): User => {
    return { id, name, bio: null, status: 'approved', seen: '2026-01-01', role: { id: `r-${role}`, name: role } }
  }
  const users: Record<string, User> = {
    ada: person('7e1a', 'Ada Lovelace', 'Writer'),
    cy: person('9c4f', 'Cy Twombly', 'Painter'),
  }
  const posts: { title: string; status: string }[] = []
  const site = await startSite(({ asked, cookies, text }) => {
    if (asked === 'GET /') return { html: '<div id="app"></div>' }
    if (asked === 'POST /api/session')
      return { status: 201, headers: { 'set-cookie': `user=${JSON.parse(text).user}; Path=/` } }
    const name = cookies['user']!
    if (asked === 'GET /api/users/me') return { json: { users: [users[name]] } }
    if (asked === 'GET /api/posts') return { json: { posts: posts.toReversed() } }
    if (asked === 'POST /api/posts') {
      posts.push(JSON.parse(text))
      return { status: 201, json: { id: `p${posts.length}` } }
    }
    const [sent] = JSON.parse(text).users
    if (asked !== `PUT /api/users/${users[name]!.id}` || sent.id !== users[name]!.id) return { status: 403 }
    users[name] = sent
    return { json: { users: [sent] } }
  })
  return { site, users, posts }
}

test('a page that sends the profile back does not give each user the name of the recorded one', async () => {
  const { site, users, posts } = await startProfiles()
  posts.push({ title: 'Welcome', status: 'published' })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const login = { user: visitor.type('user', 'ada'), password: visitor.type('password', 'lovelace-1815', 'password') }
  await visitor.send('POST', `${site}/api/session`, { json: login })
  const { users: found } = JSON.parse((await visitor.send('GET', `${site}/api/users/me`)).text)
  const json = { users: [{ ...found[0], seen: new Date(visitor.now).toISOString() }] }
  await visitor.send('PUT', `${site}/api/users/${found[0].id}`, { json })
  await visitor.send('GET', `${site}/api/posts`)
  const post = { title: visitor.type('title', 'Notes on the engine'), status: 'published' }
  await visitor.send('POST', `${site}/api/posts`, { json: post })
  // From now on, the first post in the list has a different status.
  posts.splice(0, posts.length, { title: 'Secret', status: 'withdrawn' })

  const { spec, different, leftOut } = taskOf(
    await correlateRecording(readRecording(visitor.har), { play: createPlayer() }),
  )
  expect([different, leftOut]).toEqual([[], 0])
  const rows = 'name,password\ncy,untitled-1970\n'
  const result = await executeOnce(withDataFiles(spec, [{ name: 'users.csv', text: rows }]), [])
  expect(result.steps!.filter(({ ok }) => !ok)).toEqual([])
  expect(users['cy']).toMatchObject({
    id: '9c4f',
    name: 'Cy Twombly',
    bio: null,
    role: { id: 'r-Painter', name: 'Painter' },
  })
  expect(users['ada']!.name).toBe('Ada Lovelace')
  expect(posts.slice(1).map(({ status }) => status)).toEqual(['published', 'published'])
})

test('extracts the personal project from its endpoint, and the sender from a select with one option', async () => {
  const projects: Record<string, string> = { ada: 'p-7e1a', cy: 'p-9c4f' }
  const notes: (string | null)[][] = []
  const site = await startSite(({ asked, cookies, form, query }) => {
    const user = cookies['user'] ?? form.get('user')!
    if (asked === 'GET /') return { html: '<div id="app"></div>' }
    if (asked === 'POST /login') return { to: '/new', headers: { 'set-cookie': `user=${user}; Path=/` } }
    if (asked === 'GET /api/projects/personal') return { json: { id: projects[user] } }
    if (asked === 'GET /api/notes')
      return { json: user === 'ada' ? [{ name: 'Garden', homeProject: { id: 'p-7e1a' } }] : [] }
    if (asked === 'GET /new')
      return {
        html: `<select name="_from"><option value="${projects[user]!.length}${user.length}" selected>${user}</option></select>`,
      }
    notes.push([user, query.get('projectId'), form.get('_from')])
    return { json: { ok: true } }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const login = { user: visitor.type('user', 'ada'), password: visitor.type('password', 'lovelace-1815', 'password') }
  await visitor.send('POST', `${site}/login`, { form: login })
  await visitor.send('GET', `${site}/new`)
  await visitor.send('GET', `${site}/api/projects/personal`)
  await visitor.send('GET', `${site}/api/notes`)
  const form = { _from: '63', text: visitor.type('text', 'Roses on Friday') }
  await visitor.send('POST', `${site}/api/notes?projectId=p-7e1a`, { form })

  const { spec } = taskOf(await correlateRecording(readRecording(visitor.har), { play: createPlayer() }))
  const rows = 'name,password\ncy,untitled-1970\n'
  await executeOnce(withDataFiles(spec, [{ name: 'users.csv', text: rows }]), [])
  expect(notes.at(-1)).toEqual(['cy', 'p-9c4f', '62'])
})

test.each(['/api/posts/', '/api?route=%2Fposts%2F'])(
  'the id in the body of a request to %s5 is that in its address, although a user has the same',
  async (address) => {
    const saved: unknown[] = []
    let last = 4
    const site = await startSite(({ asked, path, query, form, text }) => {
      if (asked === 'GET /') return { html: '<form method="post">' }
      if (asked === 'POST /') return { to: '/new', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
      if (asked === 'GET /new') return { html: `<script>edit("${address}${++last}", "/posts/${last}")</script>` }
      if (asked === 'GET /api/users')
        return {
          json: [
            { id: 2, name: 'Ada Lovelace' },
            { id: 5, name: 'Lars Holm' },
          ],
        }
      saved.push([/\d+/.exec(query.get('route') ?? path)?.[0], JSON.parse(text).id])
      return { json: { id: JSON.parse(text).id } }
    })
    const visitor = new Visitor()
    await visitor.send('GET', site)
    const user = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
    await visitor.send('POST', site, { form: user })
    await visitor.send('GET', `${site}/new`)
    await visitor.send('GET', `${site}/api/users`)
    const post = { id: 5, title: visitor.type('title', 'A bridge over the stream') }
    await visitor.send('PUT', `${site}${address}5`, { json: post })

    await playAsBob(visitor)
    expect(saved).toEqual([5, 6, 7].map((id) => [String(id), id]))
  },
)
