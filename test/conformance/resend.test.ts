import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { GOAWAY, HEADERS, RST_STREAM, uint32 } from '../../src/main/engine/transport/http2/http2-frames.ts'
import { GOOD } from './responses.ts'
import { FaultyServer } from './faulty-server.ts'
import type { Step } from './faulty-server.ts'
import { GOOD as GOOD_STREAM } from './http2-responses.ts'
import { Http2Peer, frames, raw } from './http2-peer.ts'
import { LaneDriver, MAKERS, until } from './lane-driver.ts'
import type { Target } from './lane-driver.ts'

/**
 * Rules for sending a request again when the server closes a reused connection instead of responding. They follow Go's
 * net/http.
 */

const UUID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/

describe('HTTP/1.1 lane when the server closes a reused connection instead of responding', () => {
  let server: FaultyServer
  beforeEach(async () => void (server = await new FaultyServer().listen()))
  afterEach(() => server.close())

  function drive(request: Target['request'] = {}, options = {}): LaneDriver {
    return new LaneDriver('http1', { url: `http://127.0.0.1:${server.port}/`, request }, options)
  }

  /** Uses a connection once. The server then closes it at the next request. */
  async function closing(
    driver: LaneDriver,
    how: 'end' | 'reset',
    then: Step[] = GOOD,
    first: Step[] = GOOD,
  ): Promise<void> {
    server.behave(first)
    expect(await driver.send()).toMatchObject({ result: 200 })
    await server.settled()
    server.behave([how])
    server.afterNext = then
  }

  it.each(['GET', 'HEAD', 'OPTIONS', 'TRACE'])('sends a %s again over a new connection', async (method) => {
    for (const how of ['end', 'reset'] as const) {
      const driver = drive({ method })
      const response = method === 'HEAD' ? [{ write: 'HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n' }] : GOOD
      await closing(driver, how, response, response)
      expect(await driver.send()).toMatchObject({ result: 200 })
      expect([driver.resent, driver.connected.length, driver.imbalance]).toEqual([1, 2, 0])
      expect(server.requests.at(-1)).toBe(server.requests.at(-2))
      driver.close()
    }
  })

  it('does not send a POST again, because the server may have processed it', async () => {
    const driver = drive({ method: 'POST', body: 'x' })
    await closing(driver, 'end')
    expect(await driver.send()).toMatchObject({ result: 'eof' })
    expect([driver.resent, driver.imbalance]).toEqual([0, 0])
  })

  it('sends a POST with an Idempotency-Key again, with the same key', async () => {
    const driver = drive({ method: 'POST', body: 'x', headers: { 'Idempotency-Key': '{{uuid}}' } })
    await closing(driver, 'end')
    expect(await driver.send()).toMatchObject({ result: 200 })
    const [first, second, third] = server.requests.map((request) => UUID.exec(request)![0])
    expect(third).toBe(second)
    expect(second).not.toBe(first)
  })

  it('does not send a request again after a partial response', async () => {
    const driver = drive()
    server.behave(GOOD)
    await driver.send()
    server.behave([{ write: 'HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nhal' }, 'end'])
    expect(await driver.send()).toMatchObject({ result: 'eof' })
    expect(driver.resent).toBe(0)
  })

  it('sends a request again only once', async () => {
    const driver = drive()
    await closing(driver, 'end', ['end'])
    expect(await driver.send()).toMatchObject({ result: 'eof' })
    expect([driver.resent, server.requests.length, driver.imbalance]).toEqual([1, 3, 0])
  })

  it('completes all requests with a server that closes each connection after its response, without notice', async () => {
    const driver = drive({}, { maxConnections: 5 })
    server.behave([...GOOD, 'end'])
    for (let round = 0; round < 10; round++) {
      const outcomes = await Promise.all(Array.from({ length: 10 }, () => driver.send()))
      expect(outcomes.map(({ result }) => result)).toEqual(Array(10).fill(200))
    }
    expect(driver.imbalance).toBe(0)
  })

  it('also sends a request again when more connections are open than allowed', async () => {
    let bounds = { maxConnections: 0 }
    const driver = new LaneDriver((request, options, sink) => MAKERS.http1(request, (bounds = options), sink), {
      url: `http://127.0.0.1:${server.port}/`,
    })
    server.behave(GOOD)
    await Promise.all([driver.send(), driver.send(), driver.send()])
    bounds.maxConnections = 1
    server.behave(['end'])
    server.afterNext = GOOD
    expect(await driver.send()).toMatchObject({ result: 200 })
    expect(driver.resent).toBe(1)
  })

  it('fails at once with "refused" when the server is gone', async () => {
    const driver = drive({}, { timeoutMs: 15_000 })
    server.behave(GOOD)
    await Promise.all([driver.send(), driver.send()])
    server.behave([])
    const outcomes = [driver.send(), driver.send()]
    await until(() => server.requests.length === 4)
    await server.close()
    expect((await Promise.all(outcomes)).map(({ result }) => result)).toEqual(['refused', 'refused'])
    expect([driver.lane.inFlight, driver.imbalance]).toEqual([0, 0])
    await server.listen()
  })

  it('reports a request that waits to be sent again as cancelled when the run ends', async () => {
    const driver = drive()
    await closing(driver, 'end')
    server.greeting = 'silent'
    const outcome = driver.send()
    await until(() => server.requests.length === 2)
    await server.settled()
    driver.lane.cancel(performance.now())
    expect((await outcome).result).toBe('cancelled')
    expect([driver.lane.inFlight, driver.imbalance]).toEqual([0, 0])
  })
})

/** An http1 lane whose only connection has carried one response. */
async function usedOnce(request: Target['request'] = {}): Promise<{ server: FaultyServer; driver: LaneDriver }> {
  const server = await new FaultyServer().listen()
  const driver = new LaneDriver('http1', { url: `http://127.0.0.1:${server.port}/`, request })
  server.behave(GOOD)
  await driver.send()
  return { server, driver }
}

describe('http1 lane with a server that closes each connection after its response, without notice', () => {
  it('loses at most the first POST, and then uses each connection once', async () => {
    const { server, driver } = await usedOnce({ method: 'POST', body: 'x' })
    await server.settled()
    server.behave(['end'])
    server.afterNext = GOOD
    expect(await driver.send()).toMatchObject({ result: 'eof' })
    const before = driver.connected.length
    for (let i = 0; i < 5; i++) expect(await driver.send()).toMatchObject({ result: 200 })
    expect(driver.connected.length).toBeGreaterThan(before + 1)
    await server.close()
  })

  it('reuses connections again when the server has left one open', async () => {
    const { server, driver } = await usedOnce()
    await server.settled()
    server.behave(['end'])
    server.afterNext = GOOD
    expect(await driver.send()).toMatchObject({ result: 200 })
    await until(() => server.sockets.size === 0)
    const before = driver.connected.length
    for (let i = 0; i < 5; i++) await driver.send()
    expect(driver.connected.length).toBe(before + 1)
    await server.close()
  })
})

describe('http1 lane when writing a request fails', () => {
  it('sends the request again, regardless of its method', async () => {
    const { server, driver } = await usedOnce({ method: 'POST', body: 'x' })
    // In the same turn of the event loop, so that the lane has not noticed the reset when it reuses the connection.
    for (const socket of server.sockets) socket.resetAndDestroy()
    expect(await driver.send()).toMatchObject({ result: 200 })
    expect([driver.resent, server.requests.length]).toEqual([1, 2])
    await server.close()
  })
})

describe('http2 lane', () => {
  let peer: Http2Peer
  beforeEach(async () => void (peer = await new Http2Peer().listen()))
  afterEach(() => peer.close())

  function drive(request: Target['request'] = {}): LaneDriver {
    return new LaneDriver('http2', { url: `http://127.0.0.1:${peer.port}/`, request, transport: { protocol: 'http2' } })
  }

  const refused = (id: number): Buffer => raw(RST_STREAM, 0, id, uint32(7))

  it('sends a refused stream again once, regardless of its method', async () => {
    const driver = drive({ method: 'POST', body: 'x' })
    peer.behave((id) => (id === 1 ? refused(id) : GOOD_STREAM(id)))
    expect(await driver.send()).toMatchObject({ result: 200 })
    expect([driver.sent, driver.resent]).toEqual([1, 1])
    peer.behave(refused)
    expect(await driver.send()).toMatchObject({
      result: 'reset',
      message: 'stream reset by the server (REFUSED_STREAM)',
    })
    expect([driver.resent, driver.imbalance]).toEqual([2, 0])
  })

  it('after a GOAWAY with an error, fails the processed streams with that error and sends the others again', async () => {
    const driver = drive()
    peer.behave(GOOD_STREAM)
    await driver.send()
    // The first connection has the streams 3 and 5. The server has processed 3.
    peer.behave((id) =>
      peer.connections > 1
        ? GOOD_STREAM(id)
        : id === 5
          ? raw(GOAWAY, 0, 0, frames(uint32(3), uint32(11)))
          : Buffer.alloc(0),
    )
    const outcomes = await Promise.all([driver.send(), driver.send()])
    expect(outcomes).toMatchObject([
      { result: 'reset', message: 'connection shut down by the server (ENHANCE_YOUR_CALM)' },
      { result: 200 },
    ])
    expect([driver.resent, driver.imbalance]).toEqual([1, 0])
  })

  it('sends a GET again, but not a POST, when the server closes a reused connection without notice', async () => {
    for (const [method, results] of [
      ['GET', [200, 200]],
      ['POST', ['eof', 'eof']],
    ] as const) {
      const driver = drive({ method })
      peer.behave(GOOD_STREAM)
      await driver.send()
      const { connections } = peer
      peer.behave((id) => (peer.connections > connections ? GOOD_STREAM(id) : Buffer.alloc(0)))
      const outcomes = [driver.send(), driver.send()]
      await until(() => driver.lane.inFlight === 2)
      await peer.settled()
      for (const socket of peer.sockets) socket.end()
      expect((await Promise.all(outcomes)).map(({ result }) => result)).toEqual(results)
      expect(driver.imbalance).toBe(0)
      driver.close()
    }
  })

  it('sets the size of the header table to 0 once, at the start of its first header block', async () => {
    for (const size of [0, 1024, 65_536]) {
      const peer = await new Http2Peer().listen()
      peer.greeting = frames(raw(4, 0, 0, frames(Buffer.from([0, 1]), uint32(size))))
      peer.behave(GOOD_STREAM)
      const driver = new LaneDriver('http2', {
        url: `http://127.0.0.1:${peer.port}/`,
        request: { headers: { 'x-long': 'x'.repeat(20_000) } },
        transport: { protocol: 'http2' },
      })
      expect(await driver.send()).toMatchObject({ result: 200 })
      expect(await driver.send()).toMatchObject({ result: 200 })
      const heads = peer.frames.filter(({ type }) => type === HEADERS)
      expect(heads.map(({ payload }) => payload[0] === 0x20)).toEqual([true, false])
      await peer.close()
    }
  })
})
