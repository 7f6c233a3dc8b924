import { expect, test, vi } from 'vitest'
import { createPlayer } from '../../../src/main/record/traffic/player.ts'
import { correlateRecording, readRecording, taskOf } from '../../../src/main/record/recorded-task.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

/** A HAR entry that is added to the recording without sending its request. */
const entry = (method: string, url: string, status: number) => ({
  startedDateTime: new Date().toISOString(),
  time: 5,
  _resourceType: 'fetch',
  request: { method, url, headers: [], postData: { mimeType: 'application/json', text: '{}' } },
  response: { status, headers: [], content: {} },
})

test('names the requests that are not part of the task, first those that can change data', async () => {
  const coupons = ['c0upon-8f21ad']
  const site = await startSite(({ asked }) => {
    if (asked === 'GET /api/coupon') return { json: { coupon: coupons.pop() ?? null } }
    return asked === 'GET /' ? { html: '<p>Shop' } : { json: {} }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/`)
  const { coupon } = JSON.parse((await visitor.send('GET', `${site}/api/coupon`)).text)
  await visitor.send('GET', `${site}/api/coupons/${coupon}`)
  await visitor.send('POST', `${site}/api/orders`, { json: { coupon } })
  visitor.entries.push(
    entry('POST', 'http://payments.test/charge?key=1', 200),
    entry('GET', 'http://fonts.test/list', 200),
    entry('PUT', `${site}/api/draft`, 0),
  )

  const { leftOut, leftOutRequests, spec } = taskOf(
    await correlateRecording(readRecording(visitor.har), { play: createPlayer() }),
  )
  expect(spec.steps).toHaveLength(2)
  expect(leftOut).toBe(5)
  expect(leftOutRequests).toEqual([
    { request: 'POST /api/orders', reason: 'lost', value: { name: 'coupon', recorded: coupon } },
    { request: 'POST http://payments.test/charge', reason: 'otherSite' },
    { request: 'PUT /api/draft', reason: 'unanswered' },
    {
      request: expect.stringMatching(/^GET \/api\/coupons\//),
      reason: 'lost',
      value: { name: 'coupon_id', recorded: coupon },
    },
    { request: 'GET http://fonts.test/list', reason: 'otherSite' },
  ])
})

test('leaves out long-polling requests', async () => {
  const site = await startSite(() => ({ json: { news: [] } }))
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/socket.io/?EIO=4&transport=polling&t=QAdQqQP`)
  await visitor.send('GET', `${site}/api/news`)
  await visitor.send('GET', `${site}/api/version`)
  const play = createPlayer()
  vi.useFakeTimers({ toFake: ['Date'] })
  const correlated = await correlateRecording(readRecording(visitor.har), {
    play: async (request) => {
      if (request.url.endsWith('/api/news')) vi.setSystemTime(Date.now() + 25_000)
      return play(request)
    },
  })
  vi.useRealTimers()
  const { spec, leftOutRequests } = taskOf(correlated)
  expect(spec.steps!.map(({ name }) => name)).toEqual(['GET /api/version'])
  expect(leftOutRequests).toEqual([{ request: 'GET /api/news', reason: 'waits' }])
})

test('leaves out files that scripts load, and reads that no later request needs if there are too many', async () => {
  let token = 0
  const site = await startSite(({ asked, headers }) => {
    if (asked === 'GET /') return { html: '<p>' }
    if (asked === 'GET /en.json') return { json: {}, headers: { 'last-modified': new Date().toUTCString() } }
    if (asked === 'GET /api/token') return { json: { token: `token-${++token}-of-today` } }
    return headers['x-token'] === `token-${token}-of-today`
      ? { json: {} }
      : { status: asked === 'POST /save' ? 403 : 200 }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  await visitor.send('GET', `${site}/en.json?for=/api/`)
  for (let i = 0; i < 250; i++) await visitor.send('GET', `${site}/api/page-${i}`)
  const { text } = await visitor.send('GET', `${site}/api/token`)
  for (let i = 0; i < 260; i++) await visitor.send('GET', `${site}/api/list-${i}`)
  await visitor.send('POST', `${site}/save`, { json: {}, headers: { 'x-token': JSON.parse(text).token } })
  const { spec, leftOutRequests, different } = taskOf(
    await correlateRecording(readRecording(visitor.har), { play: createPlayer() }),
  )
  expect(different).toEqual([])
  expect(spec.steps!.map(({ name }) => name)).toEqual(expect.arrayContaining(['GET /', 'GET /api/token', 'POST /save']))
  expect(spec.steps).toHaveLength(500)
  expect(leftOutRequests).toEqual([
    ...Array(13).fill({ request: 'GET /api/list-{id}', reason: 'limit' }),
    { request: 'GET /en.json?for={}', reason: 'file' },
  ])
})

test('requests only the first items of a list, and none that no longer exist', async () => {
  const names = ['mill', 'pond', 'town', 'hill', 'wood']
  const site = await startSite(({ asked }) => {
    if (asked === 'GET /') return { html: '<p>' }
    if (asked === 'GET /api/all') return { json: names }
    return names.some((name) => asked === `GET /api/${name}`) ? { json: {} } : undefined
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  await visitor.send('GET', `${site}/api/all`)
  for (const name of names) await visitor.send('GET', `${site}/api/${name}`)
  names.splice(1, 1)
  const { spec, leftOutRequests } = taskOf(
    await correlateRecording(readRecording(visitor.har), { play: createPlayer() }),
  )
  expect(spec.steps!.map(({ name }) => name)).toEqual(
    ['', 'api/all', 'api/mill', 'api/town', 'api/hill'].map((path) => `GET /${path}`),
  )
  expect(leftOutRequests).toEqual([
    { request: 'GET /api/pond', reason: 'gone' },
    { request: 'GET /api/wood', reason: 'repeated' },
  ])
})

test('keeps the images that the application computes for each request, and counts the others', async () => {
  const site = await startSite(() => ({ html: '<p>Wiki' }))
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/`)
  const image = (path: string, caching: string, type = 'image/gif') => ({
    ...entry('GET', site + path, 200),
    _resourceType: 'image',
    response: {
      status: 200,
      headers: [
        { name: 'Cache-Control', value: caching },
        { name: 'Content-Type', value: type },
      ],
    },
  })
  visitor.entries.push(
    image('/indexer.php?id=start', 'no-store, no-cache'),
    image('/fetch.php?media=logo', 'max-age=86400'),
    image('/logo.gif', 'no-store'),
    image('/login', 'no-store', 'text/html'),
  )
  const { requests, ignored } = readRecording(visitor.har)
  expect([requests.map(({ url }) => url.pathname), ignored]).toEqual([['/', '/indexer.php'], 3])
})
