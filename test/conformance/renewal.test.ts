import dns from 'node:dns'
import http from 'node:http'
import http2 from 'node:http2'
import { once } from 'node:events'
import type { Server, Socket } from 'node:net'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { renewalAt } from '../../src/main/engine/transport/common/connector.ts'
import { LaneDriver } from './lane-driver.ts'
import { TIMEOUT } from '../support/until.ts'
import { freePort } from '../support/ports.ts'

/** Simulates a target whose host name changes to another address, as behind a load balancer. */

const OLD = '127.0.0.1'
const NEW = '127.0.0.2'
/** Much less than a second, so that each renewal one second later looks up the name again. */
const AGE_MS = 200

let address = OLD
const port = { http1: 0, http2: 0 }
/** Number of requests by address. */
const served: Record<string, number> = {}
const sockets = new Set<Socket>()
let servers: Server[] = []

async function listen(server: Server, host: string, port: number): Promise<void> {
  server.on('connection', (socket) => void sockets.add(socket.on('close', () => sockets.delete(socket))))
  servers.push(server)
  await once(server.listen(port, host), 'listening')
}

/** Starts servers on both addresses with the same port. */
async function serve(protocol: 'http1' | 'http2'): Promise<number> {
  const port = await freePort()
  for (const host of [OLD, NEW]) {
    served[host] = 0
    const respond = (_request: unknown, response: { end(text: string): unknown }): void => {
      served[host] = served[host]! + 1
      response.end('ok')
    }
    await listen(protocol === 'http2' ? http2.createServer(respond) : http.createServer(respond), host, port)
  }
  return port
}

beforeEach(async () => {
  address = OLD
  port.http1 = await serve('http1')
  port.http2 = await serve('http2')
  vi.spyOn(dns, 'lookup').mockImplementation(((
    _host: string,
    _options: object,
    done: (error: null, found: object[]) => void,
  ) => setImmediate(() => done(null, [{ address, family: 4 }]))) as never)
  vi.spyOn(dns.promises, 'lookup').mockImplementation((() => Promise.resolve([{ address, family: 4 }])) as never)
})
afterEach(async () => {
  vi.restoreAllMocks()
  for (const socket of sockets) socket.destroy()
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))))
  servers = []
})

describe.each(['http1', 'http2'] as const)('%s lane when the address of the target changes', (name) => {
  function drive(connectionAgeMs?: number): LaneDriver {
    const transport = name === 'http2' ? { protocol: 'http2' as const } : {}
    return new LaneDriver(
      name,
      { url: `http://moving.test:${port[name === 'http2' ? 'http2' : 'http1']}/`, transport },
      connectionAgeMs === undefined ? {} : { transport: { connectionAge: `${connectionAgeMs}ms` } },
    )
  }

  it('connects to the new address after connectionAge, without a failed request', async () => {
    const driver = drive(AGE_MS)
    const results = new Set([(await driver.send()).result])
    address = NEW
    while (served[NEW] === 0) results.add((await driver.send()).result)
    expect([...results]).toEqual([200])
    expect([driver.resent, driver.imbalance]).toEqual([0, 0])
    // 0 if the last connection reached its maximum age with the last response. The old one may still be closing.
    await vi.waitFor(() => expect(driver.lane.connections).toBeLessThanOrEqual(1), TIMEOUT)
  })

  it('closes a connection that becomes too old between two readings of the clock', async () => {
    let now = performance.now()
    vi.spyOn(performance, 'now').mockImplementation(() => (now += 1))
    const driver = drive(AGE_MS / 2)
    while (driver.connected.length < 60) expect((await driver.send()).result).toBe(200)
    await vi.waitFor(() => expect(driver.lane.connections).toBeLessThanOrEqual(1), TIMEOUT)
  })

  it('keeps its connections without connectionAge', async () => {
    const driver = drive()
    await driver.send()
    address = NEW
    for (const endAt = performance.now() + 2 * AGE_MS; performance.now() < endAt;) await driver.send()
    expect([driver.connected.length, served[NEW]]).toEqual([1, 0])
  })
})

it('renewalAt spreads renewals over the second half of the maximum age', () => {
  const instants = Array.from({ length: 1000 }, () => renewalAt(30_000, 1000))
  expect(Math.min(...instants)).toBeGreaterThanOrEqual(16_000)
  expect(Math.max(...instants)).toBeLessThanOrEqual(31_000)
  expect(new Set(instants.map((at) => Math.floor(at / 1000))).size).toBeGreaterThan(10)
  expect(renewalAt(Infinity, 1000)).toBe(Infinity)
})
