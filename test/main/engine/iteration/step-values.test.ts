import { createServer } from 'node:http'
import { describe, expect, it, onTestFinished } from 'vitest'
import { portOf } from '../../../support/closing.ts'
import { serve } from '../../../support/answering-server.ts'
import { runFlow } from '../../../support/flow-run.ts'

const load = { connections: 1, requests: 1 }
const extract = { token: '$.token' }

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

describe.each([
  ['a single request', (request: object) => ({ request })],
  ['a step', (request: object) => ({ steps: [{ request }], cookies: false })],
])('for %s', (_, sending) => {
  it('checks see headers after a long one', async () => {
    const { url } = await serve('', { 'content-security-policy': 'x'.repeat(5000), 'x-cache': 'HIT' })
    const { aggregate } = await runFlow({ load, ...sending({ url }), checks: ['header x-cache == "HIT"'] })
    expect(aggregate.errors()).toEqual([])
  })

  it('error samples mask tokens, but not the explanation of the error', async () => {
    const body = '{"code":"OUT_OF_STOCK","password":"is too short","refresh_token":"0123456789","jwt":"0123456789'
    const { url } = await serve(body, { location: '/cb?a=1&token=0123456789#id_token=0123456789' })
    const { aggregate } = await runFlow({ load, ...sending({ url }), checks: ['status == 201'] })
    const [sample] = aggregate.errors()[0]!.samples
    expect(sample!.body).toBe(body.replaceAll('0123456789', '•••'))
    expect(sample!.head).toContain('/cb?a=1&token=•••#id_token=•••')
  })

  it('error samples mask a secret column in a row far down the data file', async () => {
    const server = createServer(
      ({ url }, response) => void response.writeHead(url === '/pw-120-x' ? 400 : 200).end(`${url}.`),
    )
    onTestFinished(() => void server.close())
    const content = `pw\n${Array.from({ length: 120 }, (_, i) => `pw-${i + 1}-x\n`).join('')}`
    const { aggregate } = await runFlow({
      load: { connections: 1, requests: 120 },
      data: { users: { csv: 'users.csv', content, secret: ['pw'] } },
      ...sending({ url: `http://127.0.0.1:${await portOf(server)}/{{users.pw}}` }),
    })
    expect(aggregate.errors()[0]!.samples[0]!.body).toBe('/•••.')
  })
})
