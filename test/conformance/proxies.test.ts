import http from 'node:http'
import https from 'node:https'
import net from 'node:net'
import tls from 'node:tls'
import { beforeEach, describe, expect, it } from 'vitest'
import { WebSocketServer } from 'ws'
import { withRedirects } from '../../src/main/engine/iteration/create-iteration-lane.ts'
import { certificates } from '../support/certificates.ts'
import { closing, portOf } from '../support/closing.ts'
import { PROXY_CREDENTIALS, useProxy } from '../support/http-proxy.ts'
import { refusingUrl } from '../support/refusing-port.ts'
import '../support/unknown-hosts.mjs'
import { FaultyServer } from './faulty-server.ts'
import { LaneDriver, MAKERS } from './lane-driver.ts'
import { GOOD } from './responses.ts'

/** `tls.test.ts` and `http2-servers.test.ts` also run all their cases through a proxy. */

const made = certificates()

function through(proxy, lane, url, request = {}, options = {}) {
  return new LaneDriver(lane, { url, request, transport: { proxy, cacert: made.ca } }, options)
}

describe.each(['http', 'https'] as const)('%s proxy', (scheme) => {
  const proxy = useProxy(scheme)
  const tunnelTo = (authority) => [{ line: `CONNECT ${authority}`, credentials: PROXY_CREDENTIALS }]
  beforeEach(() => void Object.assign(proxy, { seen: [], refusal: null }))

  it.each(['7', '{{int 7 7}}'])('gets HTTP requests with their whole URL and its credentials: %s', async (value) => {
    const server = http.createServer((request, response) => request.pipe(response))
    const origin = `http://shop.invalid:${await portOf(closing(server))}`
    const driver = through(proxy.url, 'http1', `${origin}/cart?n=${value}`, {
      method: 'PUT',
      body: `ü \r\n\r\n${value}`,
    })
    const { result, body } = await driver.send()
    expect([result, Buffer.from(body, 'latin1').toString()]).toEqual([200, 'ü \r\n\r\n7'])
    expect(proxy.seen).toEqual([{ line: `PUT ${origin}/cart?n=7`, credentials: PROXY_CREDENTIALS }])
    expect(driver.connected[0].tlsMs).toBeNaN()
  })

  it('opens one tunnel for many HTTPS requests, and its credentials do not reach the target', async () => {
    const server = closing(await new FaultyServer().listen())
    server.greeting = { certificate: made.good }
    server.behave(GOOD)
    const driver = through(proxy.url, 'http1', `https://localhost:${server.port}/`)
    for (let n = 0; n < 3; n++) expect(await driver.send()).toMatchObject({ result: 200, body: 'good' })
    expect(proxy.seen).toEqual(tunnelTo(`localhost:${server.port}`))
    expect(server.requests.join('')).not.toMatch(/proxy-authorization/i)
    expect(driver.connected[0].tlsMs).toBeGreaterThan(0)
  })

  it.each(['ws', 'wss'])('opens a tunnel for %s', async (protocol) => {
    const server = protocol === 'ws' ? http.createServer() : https.createServer(made.good)
    new WebSocketServer({ server }).on('connection', (socket) => socket.on('message', (data) => socket.send(data)))
    const authority = `localhost:${await portOf(closing(server))}`
    const driver = through(proxy.url, 'websocket', `${protocol}://${authority}/`, { send: 'hello' })
    for (let n = 0; n < 3; n++) expect(await driver.send()).toMatchObject({ result: 101, body: 'hello' })
    expect(proxy.seen).toEqual(tunnelTo(authority))
  })

  it.each(['tcp', 'tls'])('opens a tunnel for %s', async (protocol) => {
    const echo = (socket) => socket.on('error', () => {}).pipe(socket)
    const server = protocol === 'tcp' ? net.createServer(echo) : tls.createServer(made.good, echo)
    const authority = `localhost:${await portOf(closing(server))}`
    const driver = through(proxy.url, 'tcp', `${protocol}://${authority}`, { send: 'hello', expect: 'echo' })
    for (let n = 0; n < 3; n++) expect(await driver.send()).toMatchObject({ result: 0, body: 'hello' })
    expect(proxy.seen).toEqual(tunnelTo(authority))
  })

  it('passes on a stream of events', async () => {
    const server = http.createServer((_, response) => {
      response.writeHead(200, { 'content-type': 'text/event-stream' }).end('data: 1\n\ndata: 2\n\n')
    })
    const url = `http://shop.invalid:${await portOf(closing(server))}/`
    const driver = through(proxy.url, 'http1', url, { stream: 'sse' })
    expect(await driver.send()).toMatchObject({ result: 200 })
    expect(driver.pieces).toHaveLength(2)
  })

  it('receives no request for a redirect to a host that is not allowed', async () => {
    const server = http.createServer((_, response) =>
      response.writeHead(302, { location: 'https://far.invalid/' }).end(),
    )
    const url = `http://near.invalid:${await portOf(closing(server))}/`
    const lane = withRedirects(MAKERS.http1, MAKERS.http1)
    const driver = through(proxy.url, lane, url, {}, { mayReach: async () => false })
    for (let n = 0; n < 2; n++)
      expect((await driver.send()).message).toMatch(/^redirect to far\.invalid, a public host/)
    expect(proxy.seen.map(({ line }) => line)).toEqual([`GET ${url}`, `GET ${url}`])
  })

  it('that refuses the tunnel causes an error with its status code', async () => {
    proxy.refusal = 403
    expect(await through(proxy.url, 'http1', 'https://shop.invalid/').send()).toMatchObject({
      result: 'other',
      message: 'the proxy refused the tunnel with 403',
    })
  })

  it('that cannot be reached is named as the cause', async () => {
    const { port } = new URL(await refusingUrl())
    for (const url of ['http://shop.invalid/', 'https://shop.invalid/']) {
      expect(await through(`${scheme}://127.0.0.1:${port}`, 'http1', url).send()).toMatchObject({
        result: 'refused',
        message: 'no connection to the proxy: connection refused (ECONNREFUSED)',
      })
      expect(await through(`${scheme}://proxy.invalid`, 'http1', url).send()).toMatchObject({
        result: 'dns',
        message: expect.stringMatching(/^no connection to the proxy: /),
      })
    }
  })
})

it('the certificate of a proxy is checked, even if that of the target is not', async () => {
  const port = await portOf(closing(https.createServer(made.selfSigned)))
  const transport = { proxy: `https://127.0.0.1:${port}`, insecure: true }
  expect(await new LaneDriver('http1', { url: 'https://shop.invalid/', transport }).send()).toMatchObject({
    result: 'tls',
    message: expect.stringMatching(/^no connection to the proxy: certificate is self-signed/),
  })
})

it('a greeting of the target is read, even if it arrives together with the response of the proxy', async () => {
  const server = closing(await new FaultyServer().listen())
  server.behave([{ write: 'HTTP/1.1 200 Connected\r\n\r\n220 ready\r\n' }])
  const driver = through(`http://127.0.0.1:${server.port}`, 'tcp', 'tcp://mail.invalid:25', {
    expect: 'until "\\r\\n"',
  })
  expect(await driver.send()).toMatchObject({ result: 0, body: '220 ready\r\n' })
})

it('100 Continue and folded header lines from a proxy are read like those of a server', async () => {
  const server = closing(await new FaultyServer().listen())
  server.behave([
    { write: 'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nX: a\r\n b\r\nContent-Length: 2\r\n\r\nok' },
  ])
  const driver = through(`http://127.0.0.1:${server.port}`, 'http1', 'http://shop.invalid/')
  expect(await driver.send()).toMatchObject({ result: 200, body: 'ok' })
})

it.each([
  ['does not speak HTTP', { write: 'SSH-2.0-x\r\n\r\n' }, 'protocol'],
  ['sends an endless head', { write: `HTTP/1.1 200 OK\r\nX: ${'x'.repeat(20_000)}` }, 'protocol'],
  ['closes early', { write: '' }, 'eof'],
  ['does not respond', 'silent', 'connect-timeout'],
] as const)('reports a proxy that %s', async (_, greeting, result) => {
  const server = closing(await new FaultyServer().listen())
  server.greeting = greeting
  const options = greeting === 'silent' ? { timeoutMs: 100 } : {}
  const driver = through(`http://127.0.0.1:${server.port}`, 'http1', 'https://shop.invalid/', {}, options)
  expect(await driver.send()).toMatchObject({ result })
})
