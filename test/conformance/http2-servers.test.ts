import http2 from 'node:http2'
import { describe, expect, it } from 'vitest'
import type { TransportSpec } from '../../src/shared/task/task.ts'
import { certificates } from '../support/certificates.ts'
import { closing, portOf } from '../support/closing.ts'
import { useProxy } from '../support/http-proxy.ts'
import { FaultyServer } from './faulty-server.ts'
import { LaneDriver } from './lane-driver.ts'

/** Runs the HTTP/2 lane against Node's own server, with and without TLS. */
const WAYS = ['directly', 'through a proxy'] as const
type Way = (typeof WAYS)[number]

const proxy = useProxy()
const made = certificates()

type Stream = http2.ServerHttp2Stream

/** Starts an HTTP/2 server over TLS. Its sessions are closed after the test. */
async function http2Server(
  respond: (stream: Stream, headers: http2.IncomingHttpHeaders) => void,
  options: http2.SecureServerOptions = {},
) {
  const server = http2.createSecureServer({ ...made.good, ...options })
  const sessions = new Set<http2.ServerHttp2Session>()
  server.on('session', (session) => sessions.add(session))
  server.on('sessionError', () => {})
  server.on('stream', (stream, headers) => {
    stream.on('error', () => {})
    respond(stream, headers)
  })
  const port = await portOf(server)
  closing({ close: () => (sessions.forEach((session) => session.destroy()), server.close()) })
  return { port, sessions }
}

function transportOf(way: Way): Partial<TransportSpec> {
  return { cacert: made.ca, protocol: 'http2', ...(way === 'directly' ? {} : { proxy: proxy.url }) }
}

function drive(
  way: Way,
  url: string,
  options: ConstructorParameters<typeof LaneDriver>[2] = {},
  transport: Partial<TransportSpec> = {},
): LaneDriver {
  return new LaneDriver('http2', { url, transport: { ...transportOf(way), ...transport } }, options)
}

describe.each(WAYS)('HTTP/2 lane, connected %s', (way) => {
  it('sends many concurrent requests over one connection', async () => {
    const seen: string[] = []
    const { port, sessions } = await http2Server((stream, headers) => {
      seen.push(`${headers[':method']} ${headers[':path']} ${headers[':authority']}`)
      stream.respond({ ':status': 201, 'x-two': 'yes' })
      stream.end('two')
    })
    const driver = drive(way, `https://127.0.0.1:${port}/h2`, { maxConnections: 20 })
    const outcomes = await Promise.all(Array.from({ length: 60 }, () => driver.send()))
    expect(new Set(outcomes.map(({ result }) => result))).toEqual(new Set([201]))
    expect(outcomes[0]).toMatchObject({
      body: 'two',
      head: 'HTTP/2 201\r\nx-two: yes\r\n' + outcomes[0]!.head.split('\r\n').slice(2).join('\r\n'),
    })
    expect(sessions.size).toBe(1)
    expect(new Set(seen)).toEqual(new Set([`GET /h2 127.0.0.1:${port}`]))
    expect(driver.imbalance).toBe(0)
  })

  it('reports a server that only supports HTTP/1.1', async () => {
    const server = closing(await new FaultyServer().listen())
    server.greeting = { certificate: made.good, alpn: 'http/1.1' }
    const outcome = await drive(way, `https://127.0.0.1:${server.port}/`).send()
    expect(['protocol', 'tls'], outcome.message).toContain(outcome.result)
  })

  it('reports a server without ALPN', async () => {
    const server = closing(await new FaultyServer().listen())
    server.greeting = { certificate: made.good }
    expect(await drive(way, `https://127.0.0.1:${server.port}/`).send()).toMatchObject({
      result: 'protocol',
      message: 'the server does not support HTTP/2 (ALPN)',
    })
  })

  it('uses HTTP/2 without TLS', async () => {
    const server = http2.createServer((_, response) => response.end('clear'))
    const sessions = new Set<http2.Http2Session>()
    server.on('session', (session) => sessions.add(session))
    const port = await portOf(server)
    closing({ close: () => (sessions.forEach((session) => session.destroy()), server.close()) })
    expect(await drive(way, `http://127.0.0.1:${port}/`).send()).toMatchObject({ result: 200, body: 'clear' })
  })

  it('reports a stream that the server resets, and keeps the connection', async () => {
    let bad = true
    const { port, sessions } = await http2Server((stream) => {
      if (bad) return stream.close(http2.constants.NGHTTP2_INTERNAL_ERROR)
      stream.respond({ ':status': 200 })
      stream.end('good')
    })
    const driver = drive(way, `https://127.0.0.1:${port}/`)
    expect(await driver.send()).toMatchObject({
      result: 'reset',
      message: 'stream reset by the server (INTERNAL_ERROR)',
    })
    bad = false
    expect(await driver.send()).toMatchObject({ result: 200 })
    expect(sessions.size).toBe(1)
  })

  it('continues after each GOAWAY', async () => {
    let served = 0
    const { port } = await http2Server((stream) => {
      served += 1
      stream.respond({ ':status': 200 })
      stream.end('good')
      if (served % 10 === 0) stream.session!.close()
    })
    const driver = drive(way, `https://127.0.0.1:${port}/`)
    for (let n = 0; n < 50; n++) expect(await driver.send()).toMatchObject({ result: 200 })
    expect(driver.imbalance).toBe(0)
    expect(driver.connected.length).toBeGreaterThanOrEqual(5)
  })

  it('completes all concurrent requests when GOAWAY arrives between them', async () => {
    let served = 0
    const { port } = await http2Server((stream) => {
      served += 1
      stream.respond({ ':status': 200 })
      stream.end('good')
      if (served % 25 === 0) stream.session!.close()
    })
    const driver = drive(way, `https://127.0.0.1:${port}/`, { maxConnections: 10, maxInFlight: 400 })
    const outcomes = await Promise.all(Array.from({ length: 300 }, () => driver.send()))
    expect(outcomes.filter(({ result }) => result !== 200).map(({ message }) => message)).toEqual([])
    expect(driver.imbalance).toBe(0)
    expect(await driver.send()).toMatchObject({ result: 200 })
  })

  it('reports a timeout of one stream without affecting the others', async () => {
    const { port } = await http2Server((stream, headers) => {
      if (headers['x-n'] === undefined && ++asked === 1) return
      stream.respond({ ':status': 200 })
      stream.end('good')
    })
    let asked = 0
    const driver = drive(way, `https://127.0.0.1:${port}/`, { timeoutMs: 300 })
    const outcomes = await Promise.all([driver.send(), driver.send(), driver.send()])
    expect(outcomes.map(({ result }) => result).sort()).toEqual([200, 200, 'timeout'])
  })

  it('ends a stream with a shortened timeout before an earlier one', async () => {
    const { port } = await http2Server(() => {})
    const driver = drive(way, `https://127.0.0.1:${port}/`, { timeoutMs: 20_000 })
    void driver.send()
    expect(await driver.send(19_900)).toMatchObject({ result: expect.stringContaining('timeout') })
    expect(driver.ledger).toMatchObject({ accepted: 2, failed: 1 })
  })

  it('recovers after the server destroys the session', async () => {
    let bad = true
    const { port } = await http2Server((stream) => {
      if (bad) return stream.session!.destroy()
      stream.respond({ ':status': 200 })
      stream.end('good')
    })
    const driver = drive(way, `https://127.0.0.1:${port}/`)
    const outcome = await driver.send()
    expect(['eof', 'reset', 'protocol'], outcome.message).toContain(outcome.result)
    bad = false
    expect(await driver.send()).toMatchObject({ result: 200 })
    expect(driver.imbalance).toBe(0)
  })
})

describe.each(WAYS)('TLS handshake of the HTTP/2 lane, connected %s', (way) => {
  it.each<[string, keyof typeof made & ('expired' | 'wrongHost' | 'selfSigned'), string]>([
    ['an expired certificate', 'expired', 'CERT_HAS_EXPIRED'],
    ['a certificate for another host', 'wrongHost', 'ERR_TLS_CERT_ALTNAME_INVALID'],
    ['a self-signed certificate', 'selfSigned', 'SELF_SIGNED'],
  ])('fails for %s, unless insecure is set', async (_, certificate, errorText) => {
    const { port } = await http2Server(
      (stream) => stream.respond({ ':status': 204 }, { endStream: true }),
      made[certificate],
    )
    const outcome = await drive(way, `https://127.0.0.1:${port}/`).send()
    expect(outcome).toMatchObject({ result: 'tls', message: expect.stringContaining(errorText) })
    expect(await drive(way, `https://127.0.0.1:${port}/`, {}, { insecure: true }).send()).toMatchObject({ result: 204 })
  })

  it('reports its duration', async () => {
    const { port } = await http2Server((stream) => stream.respond({ ':status': 204 }, { endStream: true }))
    const driver = drive(way, `https://127.0.0.1:${port}/`)
    await driver.send()
    expect(driver.connected).toMatchObject([{ connectMs: expect.any(Number), tlsMs: expect.any(Number) }])
    expect(driver.connected[0]!.tlsMs).toBeGreaterThan(0)
  })

  it('presents a client certificate if the server requires one', async () => {
    const { port } = await http2Server((stream) => stream.respond({ ':status': 204 }, { endStream: true }), {
      ca: made.ca,
      requestCert: true,
      rejectUnauthorized: true,
    })
    const stranger = await drive(way, `https://127.0.0.1:${port}/`).send()
    expect(['tls', 'reset', 'eof', 'protocol'], stranger.message).toContain(stranger.result)
    expect(
      await drive(way, `https://127.0.0.1:${port}/`, {}, { cert: made.client.cert, key: made.client.key }).send(),
    ).toMatchObject({ result: 204 })
  })
})

describe.each(WAYS)('request of the HTTP/2 lane, connected %s', (way) => {
  it('has pseudo-headers, lower-case header names and no Host header', async () => {
    const seen: http2.IncomingHttpHeaders[] = []
    const bodies: string[] = []
    const { port } = await http2Server((stream, headers) => {
      seen.push(headers)
      stream.setEncoding('utf8').on('data', (text: string) => bodies.push(text))
      stream.on('end', () => stream.respond({ ':status': 204 }, { endStream: true }))
    })
    const request = {
      method: 'PUT',
      body: 'hällo',
      headers: { 'X-Own': 'wörld', Cookie: 'a=1', 'X-List': ['1', '2'], 'Content-Type': 'text/plain' },
    }
    const driver = new LaneDriver('http2', {
      url: `https://127.0.0.1:${port}/a%20b?c=d&e=%C3%A4`,
      request,
      transport: transportOf(way),
    })
    expect(await driver.send()).toMatchObject({ result: 204 })
    expect(seen[0]).toMatchObject({
      ':method': 'PUT',
      ':path': '/a%20b?c=d&e=%C3%A4',
      ':scheme': 'https',
      ':authority': `127.0.0.1:${port}`,
      cookie: 'a=1',
      'x-list': '1, 2',
      'content-type': 'text/plain',
      'content-length': '6',
    })
    expect(Buffer.from(String(seen[0]!['x-own']), 'latin1').toString()).toBe('wörld')
    expect(seen[0]).not.toHaveProperty('host')
    expect(bodies.join('')).toBe('hällo')
  })

  it.each([1000, 16_384, 100_000, 1_000_000])('can have a body of %i bytes', async (size) => {
    const { port } = await http2Server((stream) => {
      let received = 0
      stream.on('data', (chunk: Buffer) => (received += chunk.length))
      stream.on('end', () => (stream.respond({ ':status': 200 }), stream.end(String(received))))
    })
    const driver = new LaneDriver('http2', {
      url: `https://127.0.0.1:${port}/`,
      request: { method: 'POST', body: 'x'.repeat(size) },
      transport: transportOf(way),
    })
    const outcomes = await Promise.all(Array.from({ length: 4 }, () => driver.send()))
    expect(outcomes.map(({ result, body }) => `${result} ${body}`)).toEqual(Array(4).fill(`200 ${size}`))
  })

  it('can have headers larger than a frame', async () => {
    const { port } = await http2Server(
      (stream, headers) => {
        stream.respond({ ':status': 200 })
        stream.end(String(String(headers['x-large']).length))
      },
      { settings: { maxHeaderListSize: 100_000 } },
    )
    const driver = new LaneDriver('http2', {
      url: `https://127.0.0.1:${port}/`,
      request: { headers: { 'X-Large': '\u{1F40E}'.repeat(5000) } },
      transport: transportOf(way),
    })
    expect(await driver.send()).toMatchObject({ result: 200, body: '20000' })
  })
})
