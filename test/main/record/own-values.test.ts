import { randomUUID } from 'node:crypto'
import { expect, test } from 'vitest'
import { executeOnce } from '../../../src/main/engine/try/try-once.ts'
import { createPlayer } from '../../../src/main/record/traffic/player.ts'
import { correlateRecording, readRecording, taskOf } from '../../../src/main/record/recorded-task.ts'
import { withDataFiles } from '../../../src/shared/imports/data-files.ts'
import { startBoardsApp } from '../../support/boards-app.ts'
import { closing } from '../../support/closing.ts'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

test('uses the name and the ids of each user, new names and new random ids', async () => {
  const app = closing(await startBoardsApp())
  const visitor = new Visitor()
  await visitor.send('GET', `${app.url}/login`)
  const login = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'lovelace-1815', 'password') }
  await visitor.send('POST', `${app.url}/login`, { form: { ...login, device: randomUUID() } })
  await visitor.send('GET', `${app.url}/ada`)
  await visitor.send('GET', `${app.url}/boards/new`)
  const board = visitor.type('board', 'road-trips')
  await visitor.send('POST', `${app.url}/boards`, { form: { uid: '7', board } })
  await visitor.send('GET', `${app.url}/ada/road-trips`)

  const { spec, different } = taskOf(await correlateRecording(readRecording(visitor.har), { play: createPlayer() }))
  expect(different).toEqual([])
  expect(spec.steps!.slice(2).map(({ name }) => name)).toEqual([
    'GET /{user}',
    'GET /boards/new',
    'POST /boards',
    'GET /{user}/{text}',
  ])
  const rows = 'name,password\nbob,builder 42&x\n'
  const result = await executeOnce(withDataFiles(spec, [{ name: 'users.csv', text: rows }]), [])
  expect(result.steps!.filter(({ ok }) => !ok)).toEqual([])
  expect(app.boards).toEqual([
    { owner: 'ada', name: 'road-trips' },
    { owner: 'ada', name: expect.stringMatching(/^road-trips\d{10}$/) },
    { owner: 'bob', name: expect.stringMatching(/^road-trips\d{10}$/) },
  ])
  expect(new Set(app.devices).size).toBe(3)
})

test('takes the id of a feed from the list of feeds, not from an article that refers to it', async () => {
  const feeds = [
    { id: 11, user: 'ada', name: 'Town news' },
    { id: 12, user: 'ada', name: 'Sport' },
    { id: 13, user: 'bob', name: 'Sport' },
    { id: 14, user: 'bob', name: 'Town news' },
  ]
  const articles = [
    { title: 'The bridge opens', feed_id: 11, isRead: false },
    { title: 'Rain', feed_id: 11, isRead: false },
    { title: 'Snow', feed_id: 14, isRead: false },
  ]
  const read: unknown[] = []
  const site = await startSite(({ asked, form, cookies }) => {
    const own = feeds.filter(({ user }) => user === cookies['user'])
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /') return { to: '/api/feeds', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    if (asked === 'GET /api/feeds') return { json: own }
    const ofFeeds = articles.filter(({ feed_id }) => own.some(({ id }) => id === feed_id))
    if (asked === 'GET /api/news') return { json: { news: ofFeeds.filter(({ isRead }) => !isRead) } }
    read.push([cookies['user'], form.get('feed')])
    ofFeeds.find(({ isRead }) => !isRead)!.isRead = true
    return { json: { articles: ofFeeds } }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const user = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
  await visitor.send('POST', site, { form: user })
  await visitor.send('GET', `${site}/api/feeds`)
  await visitor.send('GET', `${site}/api/news`)
  await visitor.send('POST', `${site}/api/articles`, { form: { feed: '11' } })

  await playAsBob(visitor)
  expect(read).toEqual([
    ['ada', '11'],
    ['ada', '11'],
    ['bob', '14'],
  ])
})

test('takes the id from the only link of its kind, and the time within a longer value', async () => {
  const accounts = new Map([
    ['ada', 101],
    ['bob', 205],
  ])
  const times: number[] = []
  let logins = 0
  const site = await startSite(({ asked, form, query, cookies }) => {
    const own = accounts.get(cookies['user'] ?? '')
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /') {
      logins++
      return { to: '/home', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    }
    // Each login adds a news link, so only the first visitor sees exactly one.
    const news = Array.from({ length: logins }, (_, i) => `<a href="/news/${i + 1}">News</a>`).join('')
    const offers = [3, 4, 5].map((id) => `<a href="/offers/${id}">Offer</a>`).join('')
    if (asked === 'GET /home')
      return { html: `<a href="/accounts/${own}">Account</a><a href="/accounts/new">New</a>${offers}${news}` }
    if (asked === 'GET /offers/4' || asked === 'GET /news/1') return { html: '<p>Text' }
    times.push(Number(/^r(\d{13})\d{4}$/.exec(query.get('nocache') ?? '')![1]))
    return asked === `GET /accounts/${own}` ? { html: '<p>Account' } : { status: 403 }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const user = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
  await visitor.send('POST', site, { form: user })
  await visitor.send('GET', `${site}/home`)
  await visitor.send('GET', `${site}/offers/4`)
  await visitor.send('GET', `${site}/news/1`)
  await visitor.send('GET', `${site}/accounts/101?nocache=r${visitor.now}8264`)

  const { spec, review } = await playAsBob(visitor)
  expect(review.filter(({ canBelongToUser }) => canBelongToUser).map(({ value }) => value)).toEqual(['4', '1'])
  expect(spec.steps!.slice(3).map(({ request }) => new URL(request.url!).pathname)).toEqual([
    '/offers/4',
    '/news/1',
    '/accounts/%7B%7Bstep.account_id%7D%7D',
  ])
  expect(times[2]! - times[0]!).toBeGreaterThan(40_000)
})

test('finds a value that follows the user name in a link, for every user', async () => {
  const keys = new Map<string, string>()
  const site = await startSite(({ asked, form, cookies }) => {
    const user = cookies['user']
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /') return { to: '/home', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    if (asked === 'GET /home') keys.set(user!, randomUUID().replaceAll('-', ''))
    const own = `/${user}/${keys.get(user!)}`
    return asked === 'GET /home' ? { html: `<a href="${own}">` } : { status: asked === `GET ${own}` ? 200 : 403 }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const user = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
  await visitor.send('POST', site, { form: user })
  await visitor.send('GET', `${site}/home`)
  await visitor.send('GET', `${site}/ada/${keys.get('ada')}`)
  await playAsBob(visitor)
  expect([...keys.keys()]).toEqual(['ada', 'bob'])
})

test('writes the name of each user in the texts that they save', async () => {
  const saved: string[] = []
  const site = await startSite(({ asked, form, cookies }) => {
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /') return { to: '/home', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    saved.push(`${cookies['user']}: ${form.get('place')}`)
    return { html: '<p>Saved' }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const user = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
  await visitor.send('POST', site, { form: user })
  await visitor.send('POST', `${site}/places`, { form: { place: visitor.type('place', 'House of ada, not of adam') } })

  const { spec } = await playAsBob(visitor, 'cy')
  expect(spec.draw).toEqual({ place: 'House of {{users.name}}, not of adam {{digits 10}}' })
  expect(saved.map((text) => text.replace(/ \d{10}$/, ''))).toEqual(
    ['ada', 'cy', 'bob'].map((name) => `${name}: House of ${name}, not of adam`),
  )
})

test('finds typed texts that the page concatenates, or that are part of a search', async () => {
  const people: string[] = []
  const site = await startSite(({ asked, form, query }) => {
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /people') {
      if (form.get('full') !== `${form.get('first')} ${form.get('last')}`) return { status: 422 }
      people.push(form.get('full')!)
      return { to: '/' }
    }
    const name = /^\(last=(.*)\)$/.exec(query.get('filter') ?? '')?.[1]
    const found = people.filter((one) => one.endsWith(` ${name}`))
    return found.length === 1 ? { html: found[0]! } : { status: 404 }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const [first, last] = [visitor.type('first', 'Gus'), visitor.type('last', 'Miller')]
  await visitor.send('POST', `${site}/people`, { form: { full: `${first} ${last}`, first, last } })
  const filter = visitor.type('filter', '(last=Miller)')
  await visitor.send('GET', `${site}/search?${new URLSearchParams({ filter })}`)

  await playAsBob(visitor)
  expect(new Set(people).size).toBe(3)
})

test('generates new ids where the page does, even if it derives them from a response', async () => {
  const folders = new Map<string, string>()
  const seen = new Set<string>()
  const letters = () => Array.from({ length: 10 }, () => String.fromCharCode(65 + Math.random() * 26)).join('')
  const site = await startSite(({ asked, text, headers }) => {
    if (asked === 'GET /') return { html: '<div id="app">' }
    if (asked === 'GET /api/events') return { json: {} }
    if (asked === 'GET /api/random') return { json: { random: letters() } }
    const { id, label } = JSON.parse(text)
    // A request that is sent again gets the first response.
    if (seen.has(headers['idempotency-key']!)) return { json: {} }
    seen.add(headers['idempotency-key']!)
    if (asked === 'PUT /api/folders' && folders.has(id)) return { status: 409 }
    folders.set(id, label)
    return { json: {} }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const { random } = JSON.parse((await visitor.send('GET', `${site}/api/random`)).text)
  const id = random.toLowerCase().replace(/^.{5}/, '$&-')
  const label = visitor.type('label', 'Papers')
  // Simulates long polling: this request starts before the folder is created, but its response names the folder.
  await visitor.send('GET', `${site}/api/events`)
  const events = visitor.entries.at(-1) as { time: number; response: { content: object } }
  events.time = 60_000
  events.response.content = { text: JSON.stringify({ folder: id }) }
  await visitor.send('PUT', `${site}/api/folders`, {
    json: { id, label },
    headers: { 'idempotency-key': 'k3JxR8aQz1mP' },
  })
  await visitor.send('POST', `${site}/api/folders`, {
    json: { id, label },
    headers: { 'idempotency-key': 'b7TqZ2wLx9cV' },
  })

  await playAsBob(visitor)
  expect(folders.size).toBe(3)
  expect(seen.size).toBe(6)
})

test.each(['6620d25715100279', 'a2b1ecac19dde1f4'])('makes a new id for the one that the page made: %s', async (id) => {
  const saved: string[] = []
  const site = await startSite(({ asked, form, text }) => {
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /') return { to: '/', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    saved.push(JSON.parse(text).id)
    return { json: { ok: true } }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const user = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
  await visitor.send('POST', site, { form: user })
  const json = { id, title: visitor.type('title', 'Vents of the greenhouse') }
  await visitor.send('POST', `${site}/nodes`, { json })

  await playAsBob(visitor)
  expect([saved.length, new Set(saved).size]).toEqual([3, 3])
})

test('warns of requests that replace what others have saved', async () => {
  const settings = {
    folders: [{ id: 'old' }],
    options: Object.fromEntries(Array.from({ length: 30 }, (_, i) => [`o${i}`, i])),
  }
  const site = await startSite(({ asked }) => (asked === 'GET /' ? { html: '<p>' } : { json: settings }))
  const visitor = new Visitor()
  await visitor.send('GET', site)
  for (const path of ['api/settings', 'api/users/settings']) {
    await visitor.send('GET', `${site}/${path}`)
    await visitor.send('PUT', `${site}/${path}`, { json: { ...settings, folders: [{ id: 'new' }, { id: 'old' }] } })
  }
  expect((await playAsBob(visitor)).replacing).toEqual(['PUT /api/settings'])
})

test('takes an id from the settings of a script if the page has no other one of that name', async () => {
  const ids: Record<string, number> = { ada: 2, bob: 3 }
  const searched: unknown[] = []
  const site = await startSite(({ asked, form, cookies }) => {
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /') return { to: '/home', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    const id = ids[cookies['user']!]
    if (asked === 'GET /home')
      return { html: `<script>start({"uid":${id}, tags: [{tagid: ${id}}, {tagid: 9}]})</script>` }
    searched.push([form.get('uid'), form.get('tagid')])
    return { json: {} }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const user = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
  await visitor.send('POST', site, { form: user })
  await visitor.send('GET', `${site}/home`)
  await visitor.send('POST', `${site}/api/search`, { form: { uid: '2', tagid: '2' } })

  await playAsBob(visitor)
  expect(searched.at(-1)).toEqual(['3', '2'])
})

test('finds a chosen option by its text, even if a new object has the same id by chance', async () => {
  const ids: Record<string, number> = { ada: 5, bob: 6 }
  const issues = ['Old']
  const changes: unknown[] = []
  const site = await startSite(({ asked, form, cookies }) => {
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /') return { html: 'Hello', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    if (asked === 'POST /issues') return { to: `/issues/${issues.push(form.get('issue[subject]')!)}` }
    const id = Number(asked.split('/').at(-1))
    if (asked.startsWith('GET'))
      return {
        html: `<a href="/issues/${id}">${issues[id - 1]}</a>
          <select name="issue[status_id]"><option value="1">New</option><option value="2">In progress</option></select>
          <select name="issue[assigned_to_id]"><option value=""></option>
            <option value="${ids[cookies['user']!]}">&lt;&lt; me &gt;&gt;</option><option value="7">Cy</option></select>`,
      }
    changes.push([id, form.get('issue[status_id]'), form.get('issue[assigned_to_id]')])
    return { json: {} }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const user = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
  await visitor.send('POST', site, { form: user })
  await visitor.send('POST', `${site}/issues`, { form: { 'issue[subject]': visitor.type('subject', 'Dry roses') } })
  await visitor.send('GET', `${site}/issues/2`)
  await visitor.send('POST', `${site}/issues/2`, { form: { 'issue[status_id]': '2', 'issue[assigned_to_id]': '5' } })

  await playAsBob(visitor)
  expect(changes).toEqual([
    [2, '2', '5'],
    [3, '2', '5'],
    [4, '2', '6'],
  ])
})

test('the id of the user is extracted for every field that sends it, whatever its name', async () => {
  const ids = { ada: '7b7f7b1b-ac5b-4eed-b1b5-cc54abbe5caf', bob: '481bf960-74bf-45e6-8b92-0d1e2f3a4b5c' }
  let name = ''
  const url = await startSite(({ asked, form }) => {
    if (asked === 'POST /login') name = form.get('user')
    return { json: asked === 'GET /users/me' ? { data: { id: ids[name] } } : {} }
  })
  const visitor = new Visitor()
  const form = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
  await visitor.send('POST', `${url}/login`, { form })
  await visitor.send('GET', `${url}/users/me`)
  for (const field of ['filter[recipient][_eq]', 'filter[user][_eq]', 'filter[_and][0][x][_eq]'])
    await visitor.send('GET', `${url}/notes?${field}=${ids.ada}`)
  expect(JSON.stringify((await playAsBob(visitor)).spec)).not.toContain(ids.ada)
})
