import { expect, test } from 'vitest'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

/** JSON-RPC sites: all calls go to one URL, with positional parameters. */

test('replaces the user name in any field of the login calls, but not in unrelated calls', async () => {
  const sent: unknown[] = []
  const site = await startSite(({ asked, text, cookies }) => {
    if (asked === 'GET /') return { html: '<div id="app">' }
    const { method, params } = JSON.parse(text)
    sent.push([method, ...params])
    if (method === 'login.steps') return { json: { result: ['password'] } }
    if (method === 'login') {
      const [user, { password }] = params
      if (password !== `${user}-secret`) return { status: 401 }
      return { json: { result: 'welcome' }, headers: { 'set-cookie': `user=${user}; Path=/` } }
    }
    return { status: cookies['user'] === undefined ? 401 : 200, json: { result: [] } }
  })
  const visitor = new Visitor()
  const call = (method: string, ...params: unknown[]) =>
    visitor.send('POST', `${site}/rpc`, { json: { method, params } })
  await visitor.send('GET', site)
  await call('languages', 'ada')
  const user = visitor.type('dialog', 'ada')
  await call('login.steps', user)
  await call('login', user, { password: visitor.type('secret', 'ada-secret', 'password') })
  await call('orders', 7)

  await playAsBob(visitor)
  expect(sent.slice(-4)).toEqual([
    ['languages', 'ada'],
    ['login.steps', 'bob'],
    ['login', 'bob', { password: 'bob-secret' }],
    ['orders', 7],
  ])
})

test('sends JSON-RPC request ids as recorded, also in batches', async () => {
  const menus = [28, 29].map((id) => ({ id, name: `Menu ${id}` }))
  const site = await startSite(({ asked }) => (asked === 'GET /' ? { html: '<p>Menus' } : { json: { menus } }))
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const calls = [27, 28, 29].map((id) => ({ id, method: 'menus', params: [] }))
  await visitor.send('POST', site, { json: calls[0] })
  await visitor.send('POST', site, { json: calls[1] })
  await visitor.send('POST', site, { json: [calls[2]] })

  const { spec, review } = await playAsBob(visitor)
  expect(spec.steps!.slice(1).map(({ request }) => JSON.parse(request.body!))).toEqual([calls[0], calls[1], [calls[2]]])
  expect(review.map(({ name }) => name)).toEqual(['method'])
})

test('finds the ids of new objects by the method names, even single-digit ids', async () => {
  const parties: { owner: string; address: number; city?: string }[] = []
  const site = await startSite(({ asked, text, cookies }) => {
    if (asked === 'GET /') return { html: '<div id="app">' }
    const { method, params } = JSON.parse(text)
    const owner = cookies['user']!
    if (method === 'login') return { json: { result: true }, headers: { 'set-cookie': `user=${params[0]}; Path=/` } }
    if (method === 'menu.open') return { json: { result: params[0] === 2 ? 'Parties' : null } }
    if (method === 'party.create')
      return { json: { result: [parties.push({ owner, address: 2 + parties.length * 5 })] } }
    if (method === 'party.read') return { json: { result: [{ addresses: [parties[params[0][0] - 1]!.address] }] } }
    const party = parties.find(({ address }) => address === params[0][0])!
    party.city = `${owner} ${params[1].city}`
    return { json: { result: null } }
  })
  parties.push({ owner: 'eve', address: 1 })
  const visitor = new Visitor()
  const call = async (method: string, ...params: unknown[]) =>
    JSON.parse((await visitor.send('POST', `${site}/rpc`, { json: { method, params } })).text).result
  await visitor.send('GET', site)
  await call('login', visitor.type('user', 'ada'), visitor.type('secret', 'ada-secret', 'password'))
  const [id] = await call('party.create', [{ name: visitor.type('name', 'Mill and sons') }])
  const [{ addresses }] = await call('party.read', [id], ['addresses'])
  await call('party.address.write', addresses, { city: visitor.type('city', 'Upper Valley') })
  await call('menu.open', id)

  const { spec } = await playAsBob(visitor)
  expect(parties.slice(1).map(({ owner, city }) => [owner, city?.slice(0, 16)])).toEqual(
    ['ada', 'ada', 'bob'].map((user) => [user, `${user} Upper Valley`]),
  )
  expect(JSON.parse(spec.steps!.at(-1)!.request.body!).params).toEqual([2])
})

test('finds the id of a new object inside a string and inside a field name', async () => {
  const notes: { text?: string }[] = [{}]
  const site = await startSite(({ asked, text }) => {
    if (asked === 'GET /') return { html: '<div id="app">' }
    const { method, params } = JSON.parse(text)
    if (method === 'note.create') return { json: { result: notes.push({}) } }
    const note = notes[Number(/^note,(\d+)$/.exec(params[0])![1]) - 1]!
    note.text = params[1][`app.${params[0]}`]
    return { json: { result: null } }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const call = (method: string, ...params: unknown[]) =>
    visitor.send('POST', `${site}/rpc`, { json: { method, params } })
  await call('note.create', { title: visitor.type('title', 'Of the mill') })
  await call('note.write', 'note,2', { 'app.note,2': visitor.type('text', 'And then it rained') })

  const { review } = await playAsBob(visitor)
  expect(notes.slice(1).map(({ text }) => text?.slice(0, 18))).toEqual(Array(3).fill('And then it rained'))
  expect(review.find(({ value }) => value === '2')!.places).toHaveLength(2)
})

test('does not mistake a count for an id', async () => {
  let messages = 1
  const site = await startSite(({ asked, text }) => {
    if (asked === 'GET /') return { html: '<div id="app">' }
    return { json: JSON.parse(text).method === 'home' ? { messages: ++messages } : { text: 'Welcome' } }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  await visitor.send('POST', `${site}/rpc`, { json: { method: 'home', params: [] } })
  await visitor.send('POST', `${site}/rpc`, { json: { method: 'message.read', params: [2] } })
  const { spec } = await playAsBob(visitor)
  expect(JSON.parse(spec.steps!.at(-1)!.request.body!).params).toEqual([2])
})
