import { createHash, randomBytes, randomInt, randomUUID } from 'node:crypto'
import { expect, test } from 'vitest'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

/** Single-page applications that call an API. Each site stores what its visitors send. */

const others = [undefined, 'cy']
const base64 = (value: unknown) => Buffer.from(JSON.stringify(value)).toString('base64url')
const jwtOf = (user: string) =>
  `${base64({ alg: 'HS256' })}.${base64({ sub: user, jti: randomUUID() })}.${randomBytes(24).toString('base64url')}`
const login = (visitor: Visitor) => ({
  user: visitor.type('user', 'ada'),
  password: visitor.type('password', 'ada-secret', 'password'),
})

test.each([
  [undefined, () => randomBytes(4).toString('hex')],
  ['cy', () => String(randomInt(1e7, 1e8))],
  // Some sites use a counter as the version.
  ['cy', (tasks: number) => String(tasks + 71)],
])('JWT: tokens that are renewed, versions and ids of the user (%s)', async (other, versionOf) => {
  const tokens = new Map<string, string>()
  const tasks: { owner: number; title: string; etag: string; isDone?: boolean }[] = []
  const ids = ['eve', 'ada', 'bob', 'cy']
  const site = await startSite(({ asked, text, headers }) => {
    const body = text === '' ? {} : JSON.parse(text)
    const give = (user: string) => {
      const given = { accessToken: jwtOf(user), refreshToken: randomBytes(20).toString('hex') }
      for (const token of Object.values(given)) tokens.set(token, user)
      return given
    }
    if (asked === 'GET /') return { html: '<div id="app">' }
    if (asked === 'POST /api/login')
      return body.password === `${body.user}-secret`
        ? { json: { ...give(body.user), profile: { id: ids.indexOf(body.user) } } }
        : { status: 401 }
    if (asked === 'POST /api/refresh') {
      const user = tokens.get(body.refreshToken)
      tokens.delete(headers['authorization']?.slice(7) ?? '')
      return user === undefined ? { status: 401 } : { json: give(user) }
    }
    const user = tokens.get(headers['authorization']?.slice(7) ?? '')
    if (user === undefined) return { status: 401 }
    const id = ids.indexOf(user)
    if (asked === `GET /api/people/${id}/tasks`)
      return { json: { items: tasks.flatMap((one, n) => (one.owner === id ? [{ ...one, id: n + 1 }] : [])) } }
    if (asked === 'POST /api/tasks') {
      if (body.assignedTo !== id) return { status: 422 }
      const task = { owner: id, title: body.title, etag: `"${versionOf(tasks.length)}"` }
      return { status: 201, headers: { etag: task.etag }, json: { id: tasks.push(task), title: body.title } }
    }
    const task = tasks[Number(/tasks\/(\d+)$/.exec(asked)?.[1]) - 1]
    if (task?.owner !== id) return { status: 404 }
    if (task.etag !== headers['if-match']) return { status: 412 }
    task.isDone = body.isDone
    return { status: 204 }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/`)
  const json = async (method: string, path: string, sent?: unknown, headers = {}) => {
    const got = await visitor.send(method, `${site}/api/${path}`, { json: sent, headers })
    return { ...got, json: got.text === '' ? null : JSON.parse(got.text) }
  }
  const { json: session } = await json('POST', 'login', login(visitor))
  const bearer = (token: string) => ({ authorization: `Bearer ${token}` })
  const { id } = session.profile
  await json('GET', `people/${id}/tasks`, undefined, bearer(session.accessToken))
  const { json: renewed } = await json(
    'POST',
    'refresh',
    { refreshToken: session.refreshToken },
    bearer(session.accessToken),
  )
  const task = { title: visitor.type('title', 'Buy milk'), assignedTo: id }
  const made = await json('POST', 'tasks', task, bearer(renewed.accessToken))
  await json('GET', `people/${id}/tasks`, undefined, bearer(renewed.accessToken))
  const headers = { ...bearer(renewed.accessToken), 'if-match': made.headers.get('etag')! }
  await json('PATCH', `tasks/${made.json.id}`, { isDone: true }, headers)

  await playAsBob(visitor, other)
  expect(tasks.map(({ owner, isDone }) => [ids[owner], isDone])).toEqual([
    ['ada', true],
    [other ?? 'ada', true],
    ['bob', true],
  ])
})

test('takes the token in a cookie of the page from the login, also if the site deletes the cookie at the logout', async () => {
  const users = new Map<string, string>()
  const read: unknown[] = []
  const site = await startSite(({ asked, text, cookies }) => {
    if (asked === 'GET /') return { html: '<div id="app">' }
    if (asked === 'POST /api/login') {
      const token = jwtOf(JSON.parse(text).user)
      users.set(token, JSON.parse(text).user)
      return { json: { access_token: token } }
    }
    const user = users.get(cookies['_token'] ?? '')
    if (user === undefined) return { status: 401 }
    read.push([asked, user])
    return asked === 'GET /logout'
      ? { to: '/', headers: { 'set-cookie': '_token=""; expires=Thu, 01 Jan 1970 00:00:00 GMT; Max-Age=0; Path=/' } }
      : { json: {} }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/`)
  const { text } = await visitor.send('POST', `${site}/api/login`, { json: login(visitor) })
  visitor.setCookie(site, `_token=${JSON.parse(text).access_token}`)
  await visitor.send('GET', `${site}/api/pools`)
  await visitor.send('GET', `${site}/logout`)

  await playAsBob(visitor)
  expect(read).toEqual(
    ['ada', 'ada', 'bob'].flatMap((user) => [
      ['GET /api/pools', user],
      ['GET /logout', user],
    ]),
  )
})

test.each(others)('GraphQL with ids in base64, and the token in a cookie that the page sets (%s)', async (other) => {
  const tokens = new Map<string, string>()
  const cards: { user: string; title: string; list?: string }[] = []
  const idOf = (kind: string, id: number | string) => Buffer.from(`${kind}:${id}`).toString('base64')
  const site = await startSite(({ asked, text, cookies }) => {
    if (asked === 'GET /') return { html: '<div id="app">' }
    const { operationName, variables } = JSON.parse(text)
    if (operationName === 'SignIn') {
      const token = jwtOf(variables.user)
      tokens.set(token, variables.user)
      return { json: { data: { signIn: { token } } } }
    }
    const user = tokens.get(cookies['token'] ?? '')
    if (user === undefined) return { json: { errors: [{ message: 'Sign in' }] } }
    if (operationName === 'Board')
      return {
        json: { data: { lists: ['todo', 'done'].map((name) => ({ id: idOf('List', `${name} of ${user}`), name })) } },
      }
    if (operationName === 'AddCard')
      return variables.input.listId === idOf('List', `todo of ${user}`)
        ? {
            json: {
              data: { addCard: { card: { id: idOf('Card', cards.push({ user, title: variables.input.title })) } } },
            },
          }
        : { json: { errors: [{ message: 'No such list' }] } }
    const card = cards.find((_, i) => idOf('Card', i + 1) === variables.cardId)
    if (card?.user !== user) return { json: { errors: [{ message: 'No such card' }] } }
    card.list = Buffer.from(variables.toList, 'base64').toString()
    return { json: { data: { moveCard: { ok: true } } } }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/`)
  const query = async (operationName: string, variables: object) => {
    const { text } = await visitor.send('POST', `${site}/graphql`, {
      json: { operationName, variables, query: `mutation ${operationName}` },
    })
    return JSON.parse(text).data
  }
  const { signIn } = await query('SignIn', login(visitor))
  visitor.setCookie(site, `token=${signIn.token}`)
  const { lists } = await query('Board', {})
  const { addCard } = await query('AddCard', {
    input: { listId: lists[0].id, title: visitor.type('title', 'Paint the door') },
  })
  await query('MoveCard', { cardId: addCard.card.id, toList: lists[1].id })

  await playAsBob(visitor, other)
  expect(cards.map(({ user, list }) => [user, list])).toEqual(
    ['ada', other ?? 'ada', 'bob'].map((name) => [name, `List:done of ${name}`]),
  )
})

test.each(others)('OData: ids in brackets, versions in the data, and batches as text (%s)', async (other) => {
  const orders = new Map<string, { user: string; etag: string; state: string }>()
  const site = await startSite(({ asked, text, cookies, headers }) => {
    if (asked === 'GET /') return { html: '<form method="post" action="/login">' }
    if (asked === 'POST /login')
      return { to: '/', headers: { 'set-cookie': `user=${new URLSearchParams(text).get('user')}; Path=/` } }
    const user = cookies['user'] ?? ''
    const csrf = `token-of-${user}-${1000 + user.length}`
    if (headers['x-csrf-token'] === 'Fetch') return { json: { value: [] }, headers: { 'x-csrf-token': csrf } }
    if (headers['x-csrf-token'] !== csrf) return { status: 403 }
    if (asked === 'POST /odata/Orders') {
      const id = String(4_500_000_001 + orders.size)
      orders.set(id, { user, etag: `W/"datetime'2026-12-24T05%3A10%3A${orders.size + 10}'"`, state: 'new' })
      return { status: 201, json: { '@odata.etag': orders.get(id)!.etag, OrderID: id, SoldTo: user } }
    }
    const order = orders.get(/Orders\('(\d+)'\)/.exec(asked)?.[1] ?? '')
    if (order?.user !== user) return { status: 404 }
    if (headers['if-match'] !== order.etag) return { status: 428 }
    order.state = JSON.parse(text).State
    return { status: 204 }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/`)
  await visitor.send('POST', `${site}/login`, { form: login(visitor) })
  const service = await visitor.send('GET', `${site}/odata/`, { headers: { 'x-csrf-token': 'Fetch' } })
  const headers = { 'x-csrf-token': service.headers.get('x-csrf-token')! }
  const made = JSON.parse(
    (await visitor.send('POST', `${site}/odata/Orders`, { json: { Material: '42' }, headers })).text,
  )
  const changed = { json: { State: 'released' }, headers: { ...headers, 'if-match': made['@odata.etag'] } }
  await visitor.send('PATCH', `${site}/odata/Orders('${made.OrderID}')`, changed)

  await playAsBob(visitor, other)
  expect([...orders.values()].map(({ user, state }) => [user, state])).toEqual(
    ['ada', other ?? 'ada', 'bob'].map((name) => [name, 'released']),
  )
})

test.each(others)('OAuth: a code in a redirect, with state and PKCE generated by the page (%s)', async (other) => {
  const codes = new Map<string, { user: string; challenge: string }>()
  const tokens = new Map<string, string>()
  const seen: string[] = []
  const site = await startSite(({ asked, form, query, headers, cookies }) => {
    if (asked === 'GET /app') return { html: '<script src="app.js"></script>' }
    if (asked === 'GET /auth') {
      const flow = randomBytes(12).toString('hex')
      codes.set(flow, { user: '', challenge: query.get('code_challenge')! })
      return {
        html: `<form method="post" action="/auth/login?flow=${flow}&amp;state=${query.get('state')}"><input name="user">`,
        headers: { 'set-cookie': `flow=${flow}; Path=/` },
      }
    }
    if (asked === 'POST /auth/login') {
      const flow = codes.get(query.get('flow') ?? '')
      if (flow === undefined || cookies['flow'] !== query.get('flow')) return { status: 400 }
      const code = randomBytes(16).toString('base64url')
      codes.set(code, { ...flow, user: form.get('user')! })
      return { to: `/app?state=${query.get('state')}&session_state=${randomUUID()}&code=${code}` }
    }
    if (asked === 'POST /auth/token') {
      const code = codes.get(form.get('code') ?? '')
      codes.delete(form.get('code') ?? '')
      const proof = createHash('sha256')
        .update(form.get('code_verifier') ?? '')
        .digest('base64url')
      if (code?.challenge !== proof) return { status: 400 }
      const token = jwtOf(code.user)
      tokens.set(token, code.user)
      return { json: { access_token: token, token_type: 'Bearer' } }
    }
    const user = tokens.get(headers['authorization']?.slice(7) ?? '')
    if (user === undefined) return { status: 401 }
    seen.push(user)
    return { json: { user } }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/app`)
  const [state, verifier] = [randomUUID(), randomBytes(32).toString('base64url')]
  const challenge = createHash('sha256').update(verifier).digest('base64url')
  const page = await visitor.send(
    'GET',
    `${site}/auth?client_id=app&state=${state}&nonce=${randomUUID()}&code_challenge=${challenge}&code_challenge_method=S256`,
  )
  const action = /action="([^"]*)/.exec(page.text)![1]!.replaceAll('&amp;', '&')
  const { location } = await visitor.send('POST', `${site}${action}`, { form: login(visitor) })
  await visitor.send('GET', `${site}${location}`)
  const code = new URL(location, site).searchParams.get('code')
  const { text } = await visitor.send('POST', `${site}/auth/token`, {
    form: { grant_type: 'authorization_code', code, code_verifier: verifier },
  })
  await visitor.send('GET', `${site}/api/me`, { headers: { authorization: `Bearer ${JSON.parse(text).access_token}` } })

  await playAsBob(visitor, other)
  expect(seen).toEqual(['ada', other ?? 'ada', 'bob'])
})

test.each(others)('uploads to a signed URL, and a nonce in a script of the page (%s)', async (other) => {
  const signed = new Map<string, string>()
  const files: { user: string; key: string; text?: string; isShared?: boolean }[] = []
  const nonces = new Map<string, string>()
  const site = await startSite(({ asked, form, query, text, cookies, headers }) => {
    const user = cookies['user'] ?? ''
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /') return { to: '/files', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    if (asked === 'GET /files') {
      const nonce = randomBytes(5).toString('hex')
      nonces.set(nonce, user)
      return { html: `<script>var settings = {"root":"\\/api\\/","nonce":"${nonce}","perPage":"10"};</script>` }
    }
    if (asked.startsWith('PUT /bucket/')) {
      const file = files.find(({ key }) => `PUT /bucket/${key}` === asked)
      if (file === undefined || signed.get(query.get('X-Signature') ?? '') !== file.key) return { status: 403 }
      file.text = text
      return {}
    }
    if (nonces.get(headers['x-nonce'] ?? '') !== user) return { status: 403 }
    if (asked === 'POST /api/uploads') {
      const [key, signature] = [`${randomUUID()}/${JSON.parse(text).name}`, randomBytes(20).toString('base64')]
      signed.set(signature, key)
      const id = files.push({ user, key })
      const url = `${site}/bucket/${key}?X-Date=20261224T051000Z&X-Signature=${encodeURIComponent(signature)}`
      return { json: { upload: { id, url } } }
    }
    const file = files[Number(JSON.parse(text).attachment.replace('upload-', '')) - 1]
    if (file?.user !== user) return { status: 404 }
    file.isShared = true
    return { json: {} }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/`)
  await visitor.send('POST', `${site}/`, { form: login(visitor) })
  const { text } = await visitor.send('GET', `${site}/files`)
  const headers = { 'x-nonce': /"nonce":"(\w+)/.exec(text)![1]! }
  const { upload } = JSON.parse(
    (await visitor.send('POST', `${site}/api/uploads`, { json: { name: 'cat.txt' }, headers })).text,
  )
  await visitor.send('PUT', upload.url, { body: 'Meow', headers: { 'content-type': 'text/plain' } })
  await visitor.send('POST', `${site}/api/share`, { json: { attachment: `upload-${upload.id}` }, headers })

  await playAsBob(visitor, other)
  expect(files.map((file) => [file.user, file.text, file.isShared])).toEqual(
    ['ada', other ?? 'ada', 'bob'].map((name) => [name, 'Meow', true]),
  )
})

test.each(others)('nested values: JSON in a form, ids with a prefix, and other names (%s)', async (other) => {
  const feeds: { user: string; url: string; isRead?: boolean }[] = [{ user: 'eve', url: '' }]
  const site = await startSite(({ asked, form, cookies }) => {
    const user = cookies['user'] ?? ''
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /') return { to: '/app', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    if (asked === 'GET /app') return { html: '<div id="app">' }
    const own = feeds.flatMap((feed, i) =>
      feed.user === user ? [{ id: `FEED:${i}`, bare_id: i, title: 'Town news', type: 'feed' }] : [],
    )
    if (form.get('op') === 'subscribe') {
      feeds.push({ user, url: form.get('feed')! })
      return { json: { result: { code: 1 } } }
    }
    if (form.get('op') === 'tree') return { json: { content: { items: [{ id: 'CAT:0', bare_id: 0, items: own }] } } }
    if (form.get('op') === 'view') {
      const feed = feeds[Number(form.get('feed'))]
      return {
        json: {
          headlines: feed?.user === user ? { content: 'Headlines'.repeat(9), id: form.get('feed') } : { content: '' },
        },
      }
    }
    const { items } = JSON.parse(form.get('payload') ?? '{}')
    const feed = feeds[Number(items?.[0]?.ref.replace('FEED:', ''))]
    if (feed?.user === user) feed.isRead = true
    return { json: { ok: feed?.user === user } }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/`)
  await visitor.send('POST', `${site}/`, { form: login(visitor) })
  await visitor.send('GET', `${site}/app`)
  const call = async (form: object) => JSON.parse((await visitor.send('POST', `${site}/backend`, { form })).text)
  await call({ op: 'subscribe', feed: visitor.type('feed', 'http://127.0.0.1/feed.xml') })
  const feed = (await call({ op: 'tree' })).content.items[0].items[0]
  await call({ op: 'view', feed: feed.bare_id, view_mode: 'adaptive' })
  await call({ op: 'read', payload: JSON.stringify({ items: [{ ref: feed.id }], mode: 'all' }) })

  await playAsBob(visitor, other)
  expect(feeds.slice(1).map(({ user, isRead }) => [user, isRead])).toEqual(
    other === undefined
      ? [
          ['ada', true],
          ['ada', undefined],
          ['bob', true],
        ]
      : [
          ['ada', true],
          ['cy', true],
          ['bob', true],
        ],
  )
})

test.each(others)('slugs that the page derives from titles, and timestamps as versions (%s)', async (other) => {
  const posts = [
    { id: 'a0', author: 'eve', title: 'Old', slug: 'a-long-trip', at: new Date(0).toISOString(), state: 'old' },
  ]
  const site = await startSite(({ asked, form, text, cookies }) => {
    const user = cookies['user'] ?? ''
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /') return { to: '/app', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    if (asked === 'GET /app') return { html: '<div id="app">' }
    if (asked === 'GET /api/me') return { json: { users: [{ id: `id-of-${user}-7`, name: user }] } }
    if (asked === 'GET /api/users')
      return { json: { users: ['eve', user].map((name) => ({ id: `id-of-${name}-7`, name })) } }
    if (asked === 'GET /api/posts') return { json: { posts: posts.toReversed() } }
    const { title = '', slug = '', author = '', at = '' } = JSON.parse(text)
    if (asked === 'POST /api/posts') {
      if (posts.some((post) => post.slug === slug) || author !== `id-of-${user}-7`) return { status: 422 }
      const post = {
        id: randomBytes(12).toString('hex'),
        author: user,
        title,
        slug,
        at: new Date(Date.now() - 50_000 + posts.length).toISOString(),
        state: 'draft',
      }
      posts.push(post)
      return { status: 201, json: { posts: [post] } }
    }
    const post = posts.find(({ id }) => asked === `PUT /api/posts/${id}`)
    if (post?.author !== user) return { status: 404 }
    if (post.at !== at) return { status: 409 }
    post.state = 'published'
    return { json: { posts: [post] } }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/`)
  await visitor.send('POST', `${site}/`, { form: login(visitor) })
  await visitor.send('GET', `${site}/app`)
  const json = async (method: string, path: string, sent?: object) =>
    JSON.parse((await visitor.send(method, `${site}/api/${path}`, { json: sent })).text)
  const { users } = await json('GET', 'me')
  await json('GET', 'users')
  await json('GET', 'posts')
  const title = visitor.type('title', 'The "old" mill & pond')
  const made = await json('POST', 'posts', { title, slug: 'the-old-mill-pond', author: users[0].id })
  await json('GET', 'posts')
  await json('PUT', `posts/${made.posts[0].id}`, { at: made.posts[0].at })

  await playAsBob(visitor, other)
  expect(posts.slice(1).map(({ author, state }) => [author, state])).toEqual(
    ['ada', other ?? 'ada', 'bob'].map((name) => [name, 'published']),
  )
})
