import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

/** Sites that behave like the usual frameworks for pages with forms. Each saves what its visitors send. */

const secret = () => randomBytes(19).toString('base64')
const valueIn = (html: string, before: string) => html.split(before)[1]!.split(/["'<]/)[0]!
const others = [undefined, 'cy']

test.each(others)('Laravel and Rails: tokens that differ on each page, also from a cookie (%s)', async (other) => {
  const tokens = new Map<string, string>()
  const posts: { user: string; title: string; likes: string[] }[] = [{ user: 'eve', title: 'First', likes: [] }]
  const site = await startSite(({ asked, form, cookies, headers }) => {
    const session = cookies['session'] ?? secret().replace(/\W/g, '')
    const user = cookies['user']
    const token = () => {
      const one = secret()
      tokens.set(one, session)
      return one
    }
    const page = (html: string) => {
      const cookie = `XSRF-TOKEN=${encodeURIComponent(token())}; Path=/`
      const field = `<form><input type="hidden" name="_token" value="${token()}" autocomplete="off">`
      return {
        html: `<meta name="csrf-token" content="${token()}">${html}${field}`,
        headers: { 'set-cookie': [cookie, `session=${session}; Path=/`] },
      }
    }
    if (asked === 'GET /login') return page('')
    const given = form.get('_token') ?? headers['x-xsrf-token'] ?? ''
    if (asked.startsWith('POST') && tokens.get(given) !== session) return { status: 419 }
    if (asked === 'POST /login')
      return form.get('password') === `${form.get('email')}-secret`
        ? { to: '/posts', headers: { 'set-cookie': `user=${form.get('email')}; Path=/` } }
        : page('Wrong')
    if (user === undefined) return { to: '/login' }
    if (asked === 'GET /posts') return page(posts.map(({ title }, i) => `<a href="/posts/${i}">${title}</a>`).join(''))
    if (asked === 'GET /posts/create') return page('')
    if (asked === 'POST /posts')
      return { to: `/posts/${posts.push({ user, title: form.get('title')!, likes: [] }) - 1}` }
    const [, id, action] = /^\w+ (?:\/api)?\/posts\/(\d+)(.*)$/.exec(asked) ?? []
    const post = posts[Number(id)]
    if (post === undefined) return undefined
    if (asked.startsWith('GET')) return page(`<h1>${post.title}</h1><button data-id="${id}">Like</button>`)
    if (action === '/like') {
      post.likes.push(user)
      return { json: { likes: post.likes.length } }
    }
    if (post.user !== user || form.get('_method') !== 'PUT') return { status: 403 }
    post.title = form.get('title')!
    return { to: `/posts/${id}` }
  })
  const visitor = new Visitor()
  const tokenOf = ({ text }: { text: string }) => valueIn(text, 'name="_token" value="')
  const login = await visitor.send('GET', `${site}/login`)
  const user = { email: visitor.type('email', 'ada'), password: visitor.type('password', 'ada-secret', 'password') }
  await visitor.send('POST', `${site}/login`, { form: { _token: tokenOf(login), ...user } })
  await visitor.send('GET', `${site}/posts`)
  const create = await visitor.send('GET', `${site}/posts/create`)
  const title = visitor.type('title', 'A trip')
  const made = await visitor.send('POST', `${site}/posts`, { form: { _token: tokenOf(create), title } })
  await visitor.send('GET', `${site}${made.location}`)
  const edit = await visitor.send('GET', `${site}${made.location}/edit`)
  const changed = { _token: tokenOf(edit), _method: 'PUT', title: visitor.type('title', 'A long trip') }
  await visitor.send('POST', `${site}${made.location}`, { form: changed })
  await visitor.send('GET', `${site}${made.location}`)
  const headers = { 'x-xsrf-token': decodeURIComponent(visitor.cookie('XSRF-TOKEN')) }
  await visitor.send('POST', `${site}/api${made.location}/like`, { headers })

  await playAsBob(visitor, other)
  expect(posts.slice(1).map(({ user: by, likes }) => [by, ...likes])).toEqual([
    ['ada', 'ada'],
    [other ?? 'ada', other ?? 'ada'],
    ['bob', 'bob'],
  ])
  expect(new Set(posts.map((post) => post.title)).size).toBe(4)
})

test.each(others)('Spring: the session in addresses, and a token in a header (%s)', async (other) => {
  const sessions = new Map<string, { user: string; csrf: string }>()
  const orders: { user: string; item: string; note?: string }[] = []
  const site = await startSite(({ asked, form, headers }) => {
    const [, path = '', id = ''] = /^(\w+ [^;]*);jsessionid=(\w+)/.exec(asked) ?? [undefined, asked]
    const session = sessions.get(id)
    if (path === 'GET /shop/') {
      const made = randomBytes(16).toString('hex').toUpperCase()
      sessions.set(made, { user: '', csrf: secret() })
      return { html: `<form action="/shop/login;jsessionid=${made}" method="post">` }
    }
    if (session === undefined) return { status: 403 }
    if (path === 'POST /shop/login') {
      session.user = form.get('username')!
      return form.get('password') === `${session.user}-secret`
        ? { to: `/shop/items;jsessionid=${id}` }
        : { to: `/shop/login;jsessionid=${id}?error` }
    }
    if (path === 'GET /shop/items')
      return {
        html: `<meta name="_csrf" content="${session.csrf}"/><meta name="_csrf_header" content="X-CSRF-TOKEN"/>`,
      }
    if (headers['x-csrf-token'] !== session.csrf) return { status: 403 }
    if (path === 'POST /shop/api/orders')
      return { json: { order: { id: orders.push({ user: session.user, item: form.get('item')! }) + 1000 } } }
    const order = orders[Number(/orders\/(\d+)\/note$/.exec(path)?.[1]) - 1001]
    if (order?.user !== session.user) return { status: 404 }
    order.note = form.get('note')!
    return { json: {} }
  })
  const visitor = new Visitor()
  const session = valueIn((await visitor.send('GET', `${site}/shop/`)).text, ';jsessionid=')
  const user = {
    username: visitor.type('username', 'ada'),
    password: visitor.type('password', 'ada-secret', 'password'),
  }
  await visitor.send('POST', `${site}/shop/login;jsessionid=${session}`, { form: user })
  const items = await visitor.send('GET', `${site}/shop/items;jsessionid=${session}`)
  const headers = { 'X-CSRF-TOKEN': valueIn(items.text, 'name="_csrf" content="') }
  const ordered = await visitor.send('POST', `${site}/shop/api/orders;jsessionid=${session}`, {
    form: { item: '7' },
    headers,
  })
  const { id } = JSON.parse(ordered.text).order
  const form = { note: visitor.type('note', 'Ring twice') }
  await visitor.send('POST', `${site}/shop/api/orders/${id}/note;jsessionid=${session}`, { form, headers })

  await playAsBob(visitor, other)
  expect(orders.map((order) => [order.user, order.note?.slice(0, 10)])).toEqual([
    ['ada', 'Ring twice'],
    [other ?? 'ada', 'Ring twice'],
    ['bob', 'Ring twice'],
  ])
})

test.each(others)('ASP.NET and JSF: the state of the page in fields and in partial responses (%s)', async (other) => {
  const states = new Map<string, string>()
  const saved: string[] = []
  const site = await startSite(({ asked, form, cookies }) => {
    const user = cookies['user'] ?? ''
    const state = (of: string) => {
      const one = `/wEP${randomBytes(60).toString('base64')}`
      states.set(one, of)
      return one
    }
    const page = (of: string, html = '') => ({
      html: `<form id="aspnetForm">${html}<input type="hidden" name="__VIEWSTATE" id="__VIEWSTATE" value="${state(of)}" />
<input type="hidden" name="__VIEWSTATEGENERATOR" id="__VIEWSTATEGENERATOR" value="C2EE9ABB" />`,
    })
    if (asked === 'GET /Login.aspx') return page('login')
    const held = states.get(form.get('__VIEWSTATE') ?? '')
    if (asked === 'POST /Login.aspx') {
      const name = form.get('ctl00$Main$UserName')
      return held === 'login' && form.get('ctl00$Main$Password') === `${name}-secret`
        ? { to: '/Notes.aspx', headers: { 'set-cookie': `user=${name}; path=/` } }
        : page('login')
    }
    if (asked === 'GET /Notes.aspx')
      return page(`notes ${user}`, "<a href=\"javascript:__doPostBack('ctl00$Add','')\">")
    if (held !== `notes ${user}`) return { status: 500 }
    if (form.get('ctl00$Title') !== null) saved.push(`${user}: ${form.get('ctl00$Title')}`)
    // A partial response, with only the changed part of the page.
    return {
      headers: { 'content-type': 'text/xml' },
      html: `<?xml version='1.0' encoding='UTF-8'?><partial-response><changes><update id="j_id1:ViewState:0"><![CDATA[${state(`notes ${user}`)}]]></update></changes></partial-response>`,
    }
  })
  const visitor = new Visitor()
  const stateOf = ({ text }: { text: string }) => ({
    __VIEWSTATE: valueIn(text, 'id="__VIEWSTATE" value="'),
    __VIEWSTATEGENERATOR: 'C2EE9ABB',
  })
  const login = await visitor.send('GET', `${site}/Login.aspx`)
  const form = {
    ...stateOf(login),
    ctl00$Main$UserName: visitor.type('ctl00$Main$UserName', 'ada'),
    ctl00$Main$Password: visitor.type('ctl00$Main$Password', 'ada-secret', 'password'),
  }
  await visitor.send('POST', `${site}/Login.aspx`, { form })
  const notes = await visitor.send('GET', `${site}/Notes.aspx`)
  const add = { ...stateOf(notes), __EVENTTARGET: 'ctl00$Add', __EVENTARGUMENT: '' }
  const part = await visitor.send('POST', `${site}/Notes.aspx`, { form: add })
  const title = {
    __VIEWSTATE: valueIn(part.text, '<![CDATA[').replace(/\].*/s, ''),
    ctl00$Title: visitor.type('ctl00$Title', 'Milk'),
  }
  await visitor.send('POST', `${site}/Notes.aspx`, { form: title })

  await playAsBob(visitor, other)
  expect(saved.map((one) => one.replace(/\d+$/, ''))).toEqual(['ada: Milk', `${other ?? 'ada'}: Milk`, 'bob: Milk'])
})

test.each(others)('Perl and older sites: semicolons in addresses, and ids with another name (%s)', async (other) => {
  const tickets: { user: string; text?: string }[] = [{ user: 'eve' }, { user: 'eve' }, { user: 'eve' }]
  const site = await startSite(({ asked, form, cookies, path, text }) => {
    const user = cookies['user'] ?? ''
    const fields = new URLSearchParams(text.replaceAll(';', '&'))
    if (asked === 'POST /login') return { to: '/', headers: { 'set-cookie': `user=${form.get('user')}; path=/` } }
    if (asked === 'POST /create') {
      const id = tickets.push({ user })
      return { html: `<div id="t"><h1>#${id}</h1><a href="/update?Action=Comment;id=${id}">Comment</a></div>` }
    }
    if (path !== '/update') return { html: '<form>' }
    if (asked === 'GET /update') return { html: '<form method="post">' }
    const ticket = tickets[Number(fields.get('id')) - 1]
    if (ticket?.user !== user) return { status: 403 }
    ticket.text = fields.get('text')!
    return { html: 'Saved' }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/`)
  const user = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
  await visitor.send('POST', `${site}/login`, { form: user })
  const created = await visitor.send('POST', `${site}/create`, { form: { queue: '1' } })
  const id = valueIn(created.text, ';id=')
  await visitor.send('GET', `${site}/update?Action=Comment;id=${id}`)
  const text = visitor.type('text', 'It works again')
  await visitor.send('POST', `${site}/update`, { form: { id, text } })

  await playAsBob(visitor, other)
  expect(tickets.slice(3).map((ticket) => [ticket.user, ticket.text?.slice(0, 14)])).toEqual(
    ['ada', other ?? 'ada', 'bob'].map((name) => [name, 'It works again']),
  )
})

test.each(others)('a list in which the new item can only be identified by its text (%s)', async (other) => {
  const groups: { id: string; user: string; name: string; isChanged?: boolean }[] = [
    { id: '20', user: 'eve', name: 'Zebras' },
  ]
  const shown = (text: string) => text.replaceAll('&', '&amp;').replaceAll('"', '&quot;')
  const site = await startSite(({ asked, form, query, cookies }) => {
    const user = cookies['user'] ?? ''
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /') return { to: '/groups', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    if (asked === 'POST /groups') groups.push({ id: String(20 + groups.length), user, name: form.get('name')! })
    if (asked.endsWith(' /groups')) {
      // Sorted by name, so the newest group is not the last in the list.
      const sorted = groups.toSorted((one, next) => (one.name + one.id < next.name + next.id ? -1 : 1))
      return {
        html: sorted
          .map(({ id, name }) => `<li><a href="/edit?form=update&amp;groupid=${id}">\n ${shown(name)} </a>`)
          .join(''),
      }
    }
    const group = groups.find(({ id }) => id === query.get('groupid'))
    if (group?.user !== user) return { status: 404 }
    group.isChanged = asked.startsWith('POST')
    return { html: '<form method="post">' }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/`)
  const user = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
  await visitor.send('POST', `${site}/`, { form: user })
  await visitor.send('GET', `${site}/groups`)
  await visitor.send('POST', `${site}/groups`, { form: { name: visitor.type('name', 'Mills & "ponds"') } })
  await visitor.send('GET', `${site}/edit?form=update&groupid=21`)
  await visitor.send('POST', `${site}/edit?form=update&groupid=21`, { form: { name: visitor.type('name', 'Ponds') } })

  const { spec } = await playAsBob(visitor, other)
  expect(Object.values(spec.steps![3]!.extract!)).toEqual(['body "groupid=([\\\\w-]+)" before "{{draw.name}}"'])
  expect(groups.slice(1).map((group) => [group.user, group.isChanged])).toEqual(
    ['ada', other ?? 'ada', 'bob'].map((name) => [name, true]),
  )
})
