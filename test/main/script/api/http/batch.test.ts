import { expect, test } from 'vitest'
import { execute, ScriptedHost } from '../scripted-host.ts'

test('http.batch() accepts all forms of requests', async () => {
  const { value, host } = await execute(`
    const list = await http.batch(['http://a.test/1', ['POST', 'http://a.test/2', { a: 1 }, { tags: { name: 'two' } }],
      { method: 'put', url: 'http://a.test/3', body: 'x' }, { method: 'GET', url: 'http://a.test/4', body: 'ignored' }])
    const named = await http.batch({ first: 'http://a.test/5' })
    return [list.map((r) => r.url), named.first.status]`)
  expect(value).toEqual([[1, 2, 3, 4].map((n) => `http://a.test/${n}`), 200])
  expect(host.requests.slice(0, 4)).toMatchObject([
    { method: 'GET', body: null },
    { method: 'POST', body: 'a=1', name: 'two' },
    { method: 'PUT', body: 'x' },
    { method: 'GET', body: null },
  ])
})

test('http.batch() does not mistake a request with a field "name" for the result of http.url', async () => {
  const { host } = await execute(
    "await http.batch([{ method: 'POST', url: 'http://a.test/1', name: 'own' }, http.url`http://a.test/${2}`])",
  )
  expect(host.requests).toMatchObject([{ method: 'POST' }, { method: 'GET', name: 'http://a.test/${}' }])
})

test.each([
  [{ batch: 3 }, 3],
  [{ batchPerHost: 2 }, 4],
  [{}, 12],
])('http.batch() sends as many requests at the same time as %j allows', async (options, most) => {
  let [active, highest] = [0, 0]
  class CountingHost extends ScriptedHost {
    override async send(request: Parameters<ScriptedHost['send']>[0]) {
      highest = Math.max(highest, ++active)
      const reply = await super.send(request)
      active--
      return reply
    }
  }
  const urls = Array.from({ length: 20 }, (_, i) => `http://${i % 2 === 0 ? 'a' : 'b'}.test/${i}`)
  const { value } = await execute(
    `return (await http.batch(${JSON.stringify(urls)})).map((r) => r.url)`,
    new CountingHost(),
    { options },
  )
  expect(value).toEqual(urls)
  expect(highest).toBe(most)
})
