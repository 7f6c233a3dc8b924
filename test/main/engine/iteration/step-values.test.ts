import { createServer, type IncomingHttpHeaders } from 'node:http'
import { text } from 'node:stream/consumers'
import { expect, it, onTestFinished } from 'vitest'
import { portOf } from '../../../support/closing.ts'
import { runFlow } from '../../../support/flow-run.ts'

const load = { connections: 1, requests: 1 }
const extract = { token: '$.token' }

/** Gives every request the same response. */
async function serve(body = '{"token":"a"}', headers = {}) {
  const seen: { path: string; headers: IncomingHttpHeaders; body: string }[] = []
  const server = createServer((request, response) => {
    void text(request).then((sent) => {
      seen.push({ path: request.url!, headers: request.headers, body: sent })
      response.writeHead(200, headers).end(body)
    })
  })
  onTestFinished(() => void server.close())
  return { seen, url: `http://127.0.0.1:${await portOf(server)}/` }
}

it('sends the same step without auth before the login, and with it afterwards', async () => {
  const { seen, url } = await serve()
  await runFlow({
    load,
    auth: { type: 'bearer', token: '{{step.token}}' },
    steps: [
      { name: 'browse', request: { url } },
      { name: 'login', request: { url }, extract },
    ],
    flow: ['browse', 'login', 'browse'],
  })
  expect(seen.map(({ headers }) => headers.authorization)).toEqual([undefined, undefined, 'Bearer a'])
})

it('keeps cookies for the domain of the Host header, as curl does', async () => {
  const { seen, url } = await serve('', { 'set-cookie': ['a=1; Domain=.shop.test; Path=/', 'b=2; Domain=other.test'] })
  const request = { url, headers: { Host: 'www.shop.test:8080' } }
  await runFlow({ load, steps: [{ request }, { request }] })
  expect(seen[1]!.headers.cookie).toBe('a=1')
})

it.each(['$.token', '$..token'])('finds %s in JSON with a byte order mark', async (token) => {
  const { seen, url } = await serve('\uFEFF{"token":"a"}')
  await runFlow({
    load,
    steps: [{ request: { url }, extract: { token } }, { request: { url: `${url}{{step.token}}` } }],
  })
  expect(seen.at(-1)!.path).toBe('/a')
})

it.each([{ extract }, { checks: ['$.token exists'] }])('names the limit if JSON is too large for %j', async (use) => {
  const { url } = await serve(JSON.stringify({ token: 'a', rest: 'x'.repeat(1_100_000) }))
  const { aggregate } = await runFlow({ load, steps: [{ request: { url }, ...use }] })
  expect(aggregate.errors()[0]!.message).toContain('only the first MiB of the body is read')
})

it('escapes values for a content type that comes from a variable', async () => {
  const { seen, url } = await serve()
  const request = { method: 'POST', url, headers: { 'content-type': '{{vars.type}}' }, body: '{"a":"{{vars.a}}"}' }
  await runFlow({ load, vars: { type: 'application/json', a: 'x"y' }, steps: [{ request }] })
  expect(JSON.parse(seen[0]!.body)).toEqual({ a: 'x"y' })
})
