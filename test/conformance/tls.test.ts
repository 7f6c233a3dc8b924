import tls from 'node:tls'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { certificates } from '../support/certificates.ts'
import { closing, portOf } from '../support/closing.ts'
import { RESPONSES, GOOD } from './responses.ts'
import type { Result } from './responses.ts'
import { FaultyServer, bytesOf } from './faulty-server.ts'
import type { Greeting } from './faulty-server.ts'
import { useProxy } from '../support/http-proxy.ts'
import { LaneDriver } from './lane-driver.ts'
import type { TransportSpec } from '../../src/shared/task/task.ts'

const made = certificates()
const trusted: Partial<TransportSpec> = { cacert: made.ca }

interface Handshake {
  name: string
  greeting: Greeting
  expected: Result | Result[]
  /** Part of the expected error message. */
  errorText?: string
  transport?: Partial<TransportSpec>
  timeoutMs?: number
}

const HANDSHAKES: Handshake[] = [
  { name: 'a good certificate', greeting: { certificate: made.good }, expected: 200 },
  {
    name: 'an expired certificate',
    greeting: { certificate: made.expired },
    expected: 'tls',
    errorText: 'CERT_HAS_EXPIRED',
  },
  {
    name: 'an expired certificate with insecure',
    greeting: { certificate: made.expired },
    expected: 200,
    transport: { insecure: true },
  },
  {
    name: 'a certificate for another host',
    greeting: { certificate: made.wrongHost },
    expected: 'tls',
    errorText: 'ERR_TLS_CERT_ALTNAME_INVALID',
  },
  {
    name: 'a certificate for the host in sni',
    greeting: { certificate: made.wrongHost },
    expected: 200,
    transport: { sni: 'other.example' },
  },
  {
    name: 'a self-signed certificate',
    greeting: { certificate: made.selfSigned },
    expected: 'tls',
    errorText: 'SELF_SIGNED',
  },
  {
    name: 'a self-signed certificate with insecure',
    greeting: { certificate: made.selfSigned },
    expected: 200,
    transport: { insecure: true },
  },
  { name: 'plain HTTP on the TLS port', greeting: { write: 'HTTP/1.1 400 Bad Request\r\n\r\n' }, expected: 'tls' },
  { name: 'garbage on the TLS port', greeting: { write: '\0\x01\x02\x03 garbage' }, expected: 'tls' },
  { name: 'a handshake that is reset', greeting: 'reset-at-once', expected: 'reset' },
  { name: 'a handshake that is closed', greeting: 'end-at-once', expected: ['reset', 'eof'] },
  { name: 'a handshake that never ends', greeting: 'silent', expected: 'connect-timeout', timeoutMs: 1_000 },
]

const CUT = [
  'a plain response',
  'chunks',
  'a body that ends with the connection',
  'a body shorter than its length',
  'two different lengths',
]

let server: FaultyServer
beforeEach(async () => void (server = await new FaultyServer().listen()))
afterEach(() => server.close())

const proxy = useProxy()

describe.each(['directly', 'through a proxy'])('HTTP/1.1 lane over TLS, connected %s', (way) => {
  function driverTo(url: string, transport: Partial<TransportSpec> = {}, timeoutMs = 5_000): LaneDriver {
    const route = way === 'directly' ? {} : { proxy: proxy.url }
    return new LaneDriver('http1', { url, transport: { ...transport, ...route } }, { timeoutMs })
  }

  function drive(transport: Partial<TransportSpec> = {}, timeoutMs?: number): LaneDriver {
    return driverTo(`https://127.0.0.1:${server.port}/`, { ...trusted, ...transport }, timeoutMs)
  }

  it.each(HANDSHAKES)(
    'has the expected outcome for $name, and recovers',
    async ({ greeting, expected, errorText, transport, timeoutMs }) => {
      const driver = drive(transport, timeoutMs)
      server.greeting = greeting
      server.behave(GOOD)
      const outcome = await driver.send()
      // A proxy closes the connection if the target resets it.
      const allowed = expected === 'reset' && way !== 'directly' ? ['reset', 'eof'] : [expected].flat()
      expect(allowed, outcome.message).toContain(outcome.result)
      expect(outcome.message).toContain(errorText ?? '')
      server.greeting = { certificate: transport?.sni === undefined ? made.good : made.wrongHost }
      expect(await driver.send()).toMatchObject({ result: 200, body: 'good' })
      expect(driver.imbalance).toBe(0)
    },
  )

  it('fails when the certificate authority is unknown', async () => {
    const driver = driverTo(`https://127.0.0.1:${server.port}/`)
    server.greeting = { certificate: made.good }
    expect(await driver.send()).toMatchObject({ result: 'tls' })
  })

  it('trusts a certificate in cacert that is not a root, but no other one of its authority', async () => {
    const send = () => driverTo(`https://localhost:${server.port}/`, { cacert: made.good.cert }).send()
    server.behave(GOOD)
    server.greeting = { certificate: made.good }
    expect(await send()).toMatchObject({ result: 200 })
    server.greeting = { certificate: made.named }
    expect(await send()).toMatchObject({ result: 'tls' })
  })

  it.each([
    ['neither TLS 1.2 nor TLS 1.3', { minVersion: 'TLSv1', maxVersion: 'TLSv1.1' }],
    ['requires a client certificate', { requestCert: true }],
    ['may require a client certificate', { requestCert: true, maxVersion: 'TLSv1.2' }],
    ['does not support this version of HTTP', { ALPNProtocols: ['h2'] }],
  ])('explains a refused handshake: %s', async (text, options) => {
    const port = await portOf(closing(tls.createServer({ ...made.good, ...options })))
    const outcome = await driverTo(`https://127.0.0.1:${port}/`, trusted).send()
    expect(outcome).toMatchObject({ result: 'tls', message: expect.stringContaining(text) })
  })

  it('reports the duration of the handshake', async () => {
    const driver = drive()
    server.greeting = { certificate: made.good }
    server.behave(GOOD)
    await driver.send()
    const [{ dnsMs, connectMs, tlsMs }] = driver.connected as [{ dnsMs: number; connectMs: number; tlsMs: number }]
    expect(dnsMs).toBeNaN()
    expect(connectMs).toBeGreaterThan(0)
    expect(tlsMs).toBeGreaterThan(0)
  })

  it('reports an error for plain HTTP to a TLS port, and recovers', async () => {
    const driver = new LaneDriver('http1', { url: `http://127.0.0.1:${server.port}/` })
    server.greeting = { certificate: made.good }
    const outcome = await driver.send()
    expect(['protocol', 'eof', 'reset'], outcome.message).toContain(outcome.result)
    server.greeting = 'plain'
    server.behave(GOOD)
    expect(await driver.send()).toMatchObject({ result: 200, body: 'good' })
  })

  it('presents a client certificate if the server requires one, and otherwise reports the error', async () => {
    const strict = tls.createServer(
      { ...made.good, ca: made.ca, requestCert: true, rejectUnauthorized: true },
      (socket) => {
        socket.on('error', () => {})
        socket.on('data', () => socket.write('HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\ngood'))
      },
    )
    strict.listen(0, '127.0.0.1')
    await once(strict, 'listening')
    const url = `https://127.0.0.1:${(strict.address() as AddressInfo).port}/`
    const stranger = driverTo(url, trusted)
    const refused = await stranger.send()
    expect(['tls', 'reset', 'eof'], refused.message).toContain(refused.result)
    const known = driverTo(url, { ...trusted, cert: made.client.cert, key: made.client.key })
    expect(await known.send()).toMatchObject({ result: 200 })
    strict.close()
  })

  it('refuses an invalid client certificate before sending anything', () => {
    expect(() => drive({ cert: 'no PEM', key: 'no PEM' })).toThrow(/certificate or key/)
  })

  it.each(RESPONSES.filter((response) => CUT.includes(response.name)))(
    'given $name, cut at any byte, has the same outcome as without TLS',
    async (response) => {
      const driver = drive()
      server.greeting = { certificate: made.good }
      const length = bytesOf(response.steps).length
      for (let at = 1; at < length; at++) {
        server.behave(response.steps, { mode: 'split', at })
        const whole = await driver.send()
        await server.settled()
        expect(whole.result, `split at ${at}: ${whole.message}`).toBe(response.expected)
        server.behave(response.steps, { mode: 'truncate', at })
        const part = await driver.send()
        await server.settled()
        const allowed =
          at < (response.completeAt ?? length)
            ? ['eof', 'protocol', 'reset']
            : ['eof', 'protocol', 'reset', response.expected]
        expect(allowed, `cut at ${at}: ${part.message}`).toContain(part.result)
      }
      server.behave(GOOD)
      expect(await driver.send()).toMatchObject({ result: 200, body: 'good' })
      expect(driver.imbalance).toBe(0)
    },
  )
})

it("switches off Nagle's algorithm for TLS", async () => {
  const setNoDelay = vi.spyOn(tls.TLSSocket.prototype, 'setNoDelay')
  onTestFinished(() => setNoDelay.mockRestore())
  const server = closing(await new FaultyServer().listen())
  server.greeting = { certificate: made.good }
  server.behave(GOOD)
  await new LaneDriver('http1', { url: `https://127.0.0.1:${server.port}/`, transport: trusted }).send()
  expect(setNoDelay).toHaveBeenCalledWith(true)
  expect(setNoDelay.mock.contexts.map(({ remotePort }) => remotePort)).toContain(server.port)
})
