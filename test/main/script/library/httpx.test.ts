import { describe, expect, test } from 'vitest'
import { createUser, load } from './user.ts'

async function httpx(respond) {
  const { user, events } = createUser({ respond })
  return { ...(await load('https://jslib.k6.io/httpx/0.1.0/index.js', user)), events }
}

describe('Httpx', () => {
  test('adds the base URL, headers and tags of the session', async () => {
    const { Httpx, events } = await httpx()
    const session = new Httpx({ baseURL: 'http://shop.test', headers: { A: '1' }, tags: { x: 'y' }, timeout: 2000 })
    session.addHeader('B', '2')
    session.addTags({ part: 'cart' })
    session.clearTag('x')
    await session.post('/orders', '{}', { headers: { A: '3' }, redirects: 0 })
    await session.get('https://other.test/')
    const tags = { part: 'cart' }
    expect(events).toEqual([
      ['POST', 'http://shop.test/orders', '{}', { headers: { A: '3', B: '2' }, tags, timeout: 2000, redirects: 0 }],
      ['GET', 'https://other.test/', undefined, { headers: { A: '1', B: '2' }, tags, timeout: 2000 }],
    ])
  })

  test('passes each response to postRequestHook of a subclass', async () => {
    const { Httpx } = await httpx()
    const seen = []
    class Api extends Httpx {
      postRequestHook({ status }) {
        seen.push(status)
      }
    }
    await new Api({ baseURL: 'http://shop.test' }).get('/')
    expect(seen).toEqual([200])
  })

  test('accepts a named URL, and sets the "name" tag', async () => {
    const { Httpx, events } = await httpx()
    await new Httpx({ baseURL: 'http://shop.test' }).delete({ url: '/orders/7', name: '/orders/${}' })
    expect(events).toEqual([
      ['DELETE', 'http://shop.test/orders/7', undefined, { headers: {}, tags: { name: '/orders/${}' } }],
    ])
  })

  test('sends prepared requests, also at the same time', async () => {
    const { Httpx, Get, Post, Request, events } = await httpx(({ url }) => url)
    const session = new Httpx({ baseURL: 'http://shop.test' })
    await session.execute(new Request('PUT', '/a', { body: 'x' }))
    const responses = await session.batch(
      [new Post('/b', { body: 'y' }).addTag('n', '1').addHeader('H', '2'), new Get('/c'), ['GET', '/d']],
      { tags: { common: '3' } },
    )
    expect(responses).toEqual(['http://shop.test/b', 'http://shop.test/c', 'http://shop.test/d'])
    const common = { headers: {}, tags: { common: '3' } }
    expect(events).toEqual([
      ['PUT', 'http://shop.test/a', 'x', { headers: {}, tags: {} }],
      [
        ['POST', 'http://shop.test/b', 'y', { headers: { H: '2' }, tags: { common: '3', n: '1' } }],
        ['GET', 'http://shop.test/c', null, common],
        ['GET', 'http://shop.test/d', null, common],
      ],
    ])
  })

  test('adds failed requests to the metric for errors', async () => {
    const { Httpx } = await httpx(({ url }) => ({ status: Number(url.slice(-3)) }))
    const errors = []
    const session = new Httpx({ baseURL: 'http://shop.test/', errorMetric: { add: (failed) => errors.push(failed) } })
    await session.get('200')
    await session.get('404')
    await session.get('404', null, { expect: (response) => response.status === 404 })
    expect(errors).toEqual([false, true, false])
    expect(session.lastRequestChainDuration).toBeGreaterThanOrEqual(0)
  })
})
