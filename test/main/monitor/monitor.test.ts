import type { IncomingHttpHeaders, RequestListener } from 'node:http'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { gzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { TooLarge } from '../../../src/main/monitor/limits.ts'
import { failedReadReason } from '../../../src/main/monitor/reason.ts'
import { serve } from '../../support/answering-server.ts'
import { certificates } from '../../support/certificates.ts'
import { listen, monitorOf, valuesOf } from './monitored.ts'

const PAGE = 'process_open_fds 7\n'
const VALUES = { 'process.files': 7 }
const GZIP = { 'content-encoding': 'gzip' }
const SECRETS = { auth: { type: 'bearer', token: 'secret-token' }, headers: { 'X-Key': 'secret-key' } } as const
const page: RequestListener = (_, response) => response.end(PAGE)
const redirectTo =
  (location: string): RequestListener =>
  (_, response) =>
    response.writeHead(302, { location }).end()

describe('a faulty exporter', () => {
  test.each<[string, RequestListener]>([
    ['status 401. Check its authentication', (_, response) => response.writeHead(401).end(PAGE)],
    ['status 503', (_, response) => response.writeHead(503).end(PAGE)],
    ['not Prometheus or OpenMetrics text', (_, response) => response.end('<html>\nSign in\n</html>')],
    ['not valid HTTP or gzip', (_, response) => response.writeHead(200, GZIP).end(gzipSync(PAGE).subarray(0, -9))],
    ['not valid HTTP or gzip', ({ socket }) => socket.end('-ERR unknown command\r\n')],
    ['ECONNRESET', (_, response) => response.write(PAGE, () => response.destroy())],
    ['incomplete', (_, response) => response.writeHead(101, { connection: 'upgrade', upgrade: 'x' }).end()],
    ['more than 5 times', redirectTo('/')],
  ])('gives no values and says why: %s', async (reason, listener) => {
    const reading = await monitorOf(await listen(listener)).read()
    expect(reading).toMatchObject({ failed: true, values: [], text: expect.stringContaining(reason) })
  })

  test.each<[string, RequestListener]>([
    ['before the headers', () => {}],
    ['in the body', (_, response) => response.write(PAGE)],
    ['in a compressed body', (_, response) => response.writeHead(200, GZIP).write(gzipSync(PAGE))],
    ['in a body without a length', ({ socket }) => socket.write(`HTTP/1.0 200 OK\r\n\r\n${PAGE}`)],
  ])('that hangs %s is given up', async (_, listener) => {
    const { text } = await monitorOf(await listen(listener), {}, 100).read()
    expect(text).toBe('The monitor shop could not be read. It did not respond completely within 0.1 s.')
  })

  const megabyte = Buffer.alloc(2 ** 20, `${'other{path="'.padEnd(251, 'x')}"} 1\n`)

  test('of 100 MB is not read to its end, and is then asked less often', async () => {
    let sent: Promise<string> | undefined
    const url = await listen((_, response) => {
      sent = pipeline(Readable.from(Array(100).fill(megabyte)), response).then(
        () => 'all',
        () => 'a part',
      )
    })
    const monitor = monitorOf(url)
    expect((await monitor.read()).text).toContain('larger than 20 MB')
    expect(await sent).toBe('a part')
    expect(monitor.intervalMs).toBe(30_000)
  })

  test('of 100 MB is also refused if it is compressed, until it is small again', async () => {
    const bodies = [Buffer.concat(Array<Buffer>(100).fill(gzipSync(megabyte))), gzipSync(PAGE)]
    const monitor = monitorOf(await listen((_, response) => response.writeHead(200, GZIP).end(bodies.shift())))
    expect((await monitor.read()).text).toContain('larger than 20 MB')
    expect(valuesOf(await monitor.read())).toEqual(VALUES)
    expect(monitor.intervalMs).toBe(1000)
  })

  test('that is too large is called so, even if the time was up meanwhile', () => {
    expect(failedReadReason(new TooLarge('too large'), AbortSignal.abort())).toBe('too large')
  })

  test('that closes an idle connection as it is used again causes no gap', async () => {
    let requests = 0
    const monitor = monitorOf(
      await listen((_, response) => (++requests === 2 ? response.destroy() : response.end(PAGE))),
    )
    await monitor.read()
    expect(valuesOf(await monitor.read())).toEqual(VALUES)
    expect(requests).toBe(3)
  })

  test.each([
    ['other 1\n', 'no known series'],
    ['pg_up 0\n', 'cannot reach PostgreSQL'],
  ])('that returns only %j is reported', async (body, problem) => {
    const monitor = monitorOf((await serve(body)).url)
    await monitor.read()
    expect(await monitor.read()).toMatchObject({ failed: false, text: expect.stringContaining(problem) })
  })
})

describe('credentials', () => {
  test('are sent with basic authentication', async () => {
    const { url, seen } = await serve(PAGE)
    await monitorOf(url, { auth: { type: 'basic', username: 'ann', password: 'pä' } }).read()
    expect(seen[0]?.headers.authorization).toBe('Basic YW5uOnDDpA==')
  })

  test('follow a redirect within the origin, but not to another port', async () => {
    const other = await serve(PAGE)
    const seen: IncomingHttpHeaders[] = []
    const url = await listen((request, response) => {
      seen.push(request.headers)
      redirectTo(request.url === '/' ? '/metrics/' : other.url)(request, response)
    })
    expect(valuesOf(await monitorOf(url, SECRETS).read())).toEqual(VALUES)
    expect(seen[1]).toMatchObject({ authorization: 'Bearer secret-token', 'x-key': 'secret-key' })
    expect(JSON.stringify(other.seen)).not.toContain('secret')
  })

  test('are not in the problem if the server repeats them, or if they are invalid', async () => {
    const url = await listen(({ headers }, response) => {
      const error = `\u001b[2J${headers.authorization} ${String(headers['x-key'])} ${'x'.repeat(5000)}`
      response.writeHead(400).end(JSON.stringify({ status: 'error', error }))
    })
    const readings = [
      await monitorOf(url, { type: 'prometheus', ...SECRETS }).read(),
      await monitorOf(url, { auth: { type: 'bearer', token: 'secret\ntoken' } }).read(),
      await monitorOf('secret').read(),
    ]
    expect(readings[0]?.text).toMatch(/Prometheus reports: \P{C}{100,220}$/u)
    expect(readings.map(({ failed }) => failed)).toEqual([true, true, true])
    expect(JSON.stringify(readings)).not.toContain('secret')
  })
})

test('a redirect to another host, or from HTTPS to HTTP, is not followed', async () => {
  const other = await serve(PAGE)
  const toHost = await listen(redirectTo(other.url.replace('127.0.0.1', 'localhost')))
  const toPlain = await listen(redirectTo(other.url), certificates().good)
  for (const url of [toHost, toPlain])
    expect((await monitorOf(url, { insecure: true }).read()).text).toContain('another host or protocol')
  expect(other.seen).toEqual([])
})

test('the certificate of the server is checked unless the monitor is insecure', async () => {
  const { ca, good, wrongHost } = certificates()
  const [url, wrongUrl] = [await listen(page, good), await listen(page, wrongHost)]
  expect((await monitorOf(url).read()).text).toContain('certificate')
  expect((await monitorOf(wrongUrl, { cacert: ca }).read()).text).toContain('ALTNAME')
  expect(valuesOf(await monitorOf(url, { cacert: ca }).read())).toEqual(VALUES)
  expect(valuesOf(await monitorOf(wrongUrl, { insecure: true }).read())).toEqual(VALUES)
})

test('a client certificate is shown only to the origin of the monitor', async () => {
  const { ca, good, client } = certificates()
  const url = await listen(page, { ...good, ca, requestCert: true })
  const tls = { cacert: ca, ...client }
  expect(valuesOf(await monitorOf(url, tls).read())).toEqual(VALUES)
  expect((await monitorOf(await listen(redirectTo(url), good), tls).read()).failed).toBe(true)
})

test.each(['/prom', '/prom/', '/prom/api/v1/query'])('finds the API of a Prometheus at %s', async (path) => {
  const { url, seen } = await serve(PAGE)
  const { text } = await monitorOf(new URL(`${path}?tenant=a`, url).href, { type: 'prometheus' }).read()
  expect(seen[0]?.path).toBe('/prom/api/v1/query?tenant=a')
  expect(text).toContain('not from the API of Prometheus')
})
