import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import net from 'node:net'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { GOOD } from './responses.ts'
import type { Result } from './responses.ts'
import { BlackHole } from './black-hole.ts'
import { FaultyServer } from './faulty-server.ts'
import type { Greeting, Step } from './faulty-server.ts'
import { closing, portOf } from '../support/closing.ts'
import '../support/unknown-hosts.mjs'
import { LaneDriver, until } from './lane-driver.ts'

const OK = 'HTTP/1.1 200 OK\r\n'
/** For cases that must time out. */
const BRIEF = { timeoutMs: 150 }

interface Misbehaviour {
  name: string
  greeting?: Greeting
  steps?: Step[]
  expected: Result | Result[]
  options?: { timeoutMs: number }
}

const MISBEHAVIOURS: Misbehaviour[] = [
  { name: 'resets every connection at once', greeting: 'reset-at-once', expected: 'reset' },
  { name: 'ends every connection at once', greeting: 'end-at-once', expected: ['eof', 'reset'] },
  { name: 'resets the connection instead of responding', steps: ['reset'], expected: 'reset' },
  {
    name: 'resets the connection within the headers',
    steps: [{ write: 'HTTP/1.1 200 OK\r\nContent-' }, 'reset'],
    expected: 'reset',
  },
  {
    name: 'resets within a body of known length',
    steps: [{ write: `${OK}Content-Length: 100\r\n\r\nhalf` }, 'reset'],
    expected: 'reset',
  },
  {
    name: 'resets within a chunk',
    steps: [{ write: `${OK}Transfer-Encoding: chunked\r\n\r\nff\r\nhalf` }, 'reset'],
    expected: 'reset',
  },
  {
    name: 'resets the connection within a body without a length',
    steps: [{ write: `${OK}\r\nhalf` }, 'reset'],
    expected: 'reset',
  },
  { name: 'never responds', steps: [], expected: 'timeout', options: BRIEF },
  {
    name: 'stops sending within the headers',
    steps: [{ write: 'HTTP/1.1 200 OK\r\n' }],
    expected: 'timeout',
    options: BRIEF,
  },
  {
    name: 'stops sending within the body',
    steps: [{ write: `${OK}Content-Length: 10\r\n\r\nhalf` }],
    expected: 'timeout',
    options: BRIEF,
  },
  {
    name: 'sends its headers byte by byte',
    steps: [{ write: OK }, { drip: 'X: y\r\n', everyMs: 5 }],
    expected: 'timeout',
    options: BRIEF,
  },
  {
    name: 'sends its body byte by byte',
    steps: [{ write: `${OK}Content-Length: 1000000\r\n\r\n` }, { drip: 'slow', everyMs: 5 }],
    expected: 'timeout',
    options: BRIEF,
  },
  {
    name: 'sends an endless body',
    steps: [{ write: `${OK}\r\n` }, { flood: Buffer.alloc(65_536, 'x') }],
    expected: 'timeout',
    options: BRIEF,
  },
  {
    name: 'sends endless chunks',
    steps: [{ write: `${OK}Transfer-Encoding: chunked\r\n\r\n` }, { flood: '4\r\nmore\r\n'.repeat(1000) }],
    expected: 'timeout',
    options: BRIEF,
  },
  {
    name: 'sends an endless header line',
    steps: [{ write: `${OK}X: ` }, { flood: 'x'.repeat(4096) }],
    expected: 'protocol',
  },
  {
    name: 'sends endless header lines',
    steps: [{ write: OK }, { flood: 'X-Flood: y\r\n'.repeat(100) }],
    expected: 'protocol',
  },
  {
    name: 'sends an endless reason phrase',
    steps: [{ write: 'HTTP/1.1 200 ' }, { flood: 'x'.repeat(4096) }],
    expected: 'protocol',
  },
  { name: 'sends endless empty lines', steps: [{ flood: '\r\n'.repeat(1000) }], expected: 'protocol' },
  {
    name: 'sends 100 Continue endlessly',
    steps: [{ flood: 'HTTP/1.1 100 Continue\r\n\r\n'.repeat(10) }],
    expected: 'protocol',
  },
  {
    name: 'sends 103 Early Hints endlessly',
    steps: [{ flood: 'HTTP/1.1 103 Early Hints\r\n\r\n'.repeat(10) }],
    expected: 'protocol',
  },
  {
    name: 'sends an endless chunk extension',
    steps: [{ write: `${OK}Transfer-Encoding: chunked\r\n\r\n4;x=` }, { flood: 'x'.repeat(4096) }],
    expected: 'protocol',
  },
  {
    name: 'sends endless trailers',
    steps: [{ write: `${OK}Transfer-Encoding: chunked\r\n\r\n0\r\n` }, { flood: 'X-Trailer: y\r\n'.repeat(100) }],
    expected: 'protocol',
  },
]

let server: FaultyServer
beforeEach(async () => void (server = await new FaultyServer().listen()))
afterEach(() => server.close())

function drive(...[options, target]: [ConstructorParameters<typeof LaneDriver>[2]?, object?]): LaneDriver {
  return new LaneDriver('http1', { url: `http://127.0.0.1:${server.port}/`, ...target }, options)
}

async function expectRecovery(driver: LaneDriver): Promise<void> {
  server.greeting = 'plain'
  server.behave(GOOD)
  let outcome = await driver.send()
  // With a short timeout, even a good response can be too late on a busy machine.
  while (/timeout/.test(String(outcome.result))) outcome = await driver.send()
  expect(outcome).toMatchObject({ result: 200, body: 'good' })
  expect(driver.imbalance).toBe(0)
  expect(driver.lane.inFlight + driver.lane.queued).toBe(0)
}

describe('HTTP/1.1 lane', () => {
  it.each(MISBEHAVIOURS)(
    'reports the error of a server that $name, and recovers',
    async ({ greeting, steps, expected, options }) => {
      const driver = drive(options)
      server.greeting = greeting ?? 'plain'
      server.behave(steps ?? [])
      const outcome = await driver.send()
      expect([expected].flat(), outcome.message).toContain(outcome.result)
      await expectRecovery(driver)
      driver.close()
      await until(() => server.open === 0)
    },
  )

  it('ends a request with a shortened timeout before an earlier one', async () => {
    const driver = drive({ timeoutMs: 20_000 })
    server.behave([])
    void driver.send()
    expect(await driver.send(19_900)).toMatchObject({ result: expect.stringContaining('timeout') })
    expect(driver.ledger).toMatchObject({ accepted: 2, failed: 1 })
  })

  it('fails all requests while the target refuses connections, and recovers when it listens again', async () => {
    const driver = drive()
    await server.close()
    const outcomes = await Promise.all(Array.from({ length: 20 }, () => driver.send()))
    expect(new Set(outcomes.map(({ result }) => result))).toEqual(new Set(['refused']))
    expect(outcomes[0]!.sentAt).toBe(0)
    await server.listen()
    await expectRecovery(driver)
    expect(driver.ledger).toMatchObject({ accepted: 21, failed: 20, done: 1 })
  })

  it('reports a timeout when connection attempts get no response, and recovers when they do', async () => {
    const hole = await BlackHole.create()
    const driver = new LaneDriver('http1', { url: `http://127.0.0.1:${hole.port}/` }, BRIEF)
    const outcomes = await Promise.all([driver.send(), driver.send(), driver.send()])
    expect(outcomes.map(({ result }) => result)).toEqual(['connect-timeout', 'connect-timeout', 'connect-timeout'])
    hole.open()
    let last = await driver.send()
    // A request waits until the old attempts have timed out. It can then be sent just before its own time is up.
    while (last.result === 'connect-timeout' || last.result === 'timeout') last = await driver.send()
    expect(last).toMatchObject({ result: 200, body: 'good' })
    expect(driver.imbalance).toBe(0)
    await hole.close()
  })

  it.each([
    ['HTTP/2', '000000040000000000', 'HTTP/2 response; use --http2'],
    ['TLS', '15030100020246', 'TLS response; use https://'],
  ])('names the protocol of a server that responds in %s', async (_, hex, message) => {
    server.behave([{ write: Buffer.from(hex, 'hex') }])
    expect(await drive().send()).toMatchObject({ result: 'protocol', message })
  })

  it('reads the response to a large upload that the server resets before it is sent', async () => {
    const refusing = closing(net.createServer())
    const url = `http://127.0.0.1:${await portOf(refusing)}/`
    const driver = new LaneDriver('http1', { url, request: { method: 'POST', body: 'x'.repeat(1_000_000) } })
    const [[socket]] = await Promise.all([once(refusing, 'connection'), driver.lane.warm(1)])
    // The response and the reset reach the client before it writes its request, and before it can read.
    socket.write('HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n')
    socket.resetAndDestroy()
    expect(await driver.send()).toMatchObject({ result: 413 })
  })

  it('reports a DNS error for an unknown host', async () => {
    const driver = new LaneDriver('http1', { url: 'http://nowhere.invalid/' })
    const outcomes = await Promise.all([driver.send(), driver.send()])
    expect(outcomes.map(({ result }) => result)).toEqual(['dns', 'dns'])
    expect(driver.imbalance).toBe(0)
  })

  it('cancel() reports sent requests as cancelled and waiting ones as dropped, and closes their connections', async () => {
    const driver = drive({ maxConnections: 1 })
    server.behave([{ write: `${OK}\r\n` }, { flood: 'endless' }])
    const first = driver.send()
    const second = driver.send()
    await until(() => driver.lane.inFlight === 1 && server.requests.length === 1)
    driver.lane.cancel(performance.now())
    expect([(await first).result, (await second).result]).toEqual(['cancelled', 'dropped'])
    await until(() => server.open === 0)
    await expectRecovery(driver)
  })

  it('removes an idle connection that the server has closed', async () => {
    const driver = drive()
    server.behave([...GOOD, 'end'])
    await driver.send()
    await until(() => driver.lane.connections === 0)
    await expectRecovery(driver)
  })

  it('does not use unrequested bytes as the next response', async () => {
    const driver = drive()
    server.behave([...GOOD, { write: '' }, { write: '' }, { write: `${OK}Content-Length: 3\r\n\r\nbad` }])
    expect(await driver.send()).toMatchObject({ result: 200, body: 'good' })
    await until(() => driver.lane.connections === 0)
    await expectRecovery(driver)
  })

  it('returns at most maxBodyBytes of a large body', async () => {
    const driver = drive()
    const size = 8 * 1024 * 1024
    server.behave([
      { write: Buffer.concat([Buffer.from(`${OK}Content-Length: ${size}\r\n\r\n`), Buffer.alloc(size, 'x')]) },
    ])
    const outcome = await driver.send()
    expect(outcome.result).toBe(200)
    expect(outcome.body.length).toBe(65_536)
    expect(outcome.bytesReceived).toBeGreaterThan(size)
    await expectRecovery(driver)
  })

  it('without keep-alive, sends "Connection: close" and uses a new connection for each request', async () => {
    const driver = drive({}, { transport: { keepAlive: false } })
    server.behave(GOOD)
    for (let n = 0; n < 5; n++) expect(await driver.send()).toMatchObject({ result: 200 })
    expect(driver.connected).toHaveLength(5)
    expect(server.requests.every((request) => /\r\nconnection: close\r\n/i.test(request))).toBe(true)
  })

  it('reuses one connection', async () => {
    const driver = drive()
    server.behave(GOOD)
    for (let n = 0; n < 20; n++) expect(await driver.send()).toMatchObject({ result: 200 })
    expect(driver.connected).toHaveLength(1)
    expect(driver.idles).toBe(20)
  })

  it('opens at most maxConnections connections and sends waiting requests in order', async () => {
    const driver = drive({ maxConnections: 2 })
    server.behave(GOOD)
    const order: number[] = []
    await Promise.all(Array.from({ length: 20 }, (_, n) => driver.send().then(() => order.push(n))))
    expect(order).toEqual(Array.from({ length: 20 }, (_, n) => n))
    expect(driver.connected.length).toBeLessThanOrEqual(2)
    expect(driver.imbalance).toBe(0)
  })

  it('closes the connections beyond a limit that has fallen', async () => {
    const driver = drive({ maxConnections: 6 })
    server.behave(GOOD)
    const sendMany = () => Promise.all(Array.from({ length: 20 }, () => driver.send()))
    await driver.lane.warm(6)
    driver.options.maxConnections = 2
    expect((await sendMany()).every(({ result }) => result === 200)).toBe(true)
    expect([driver.connected.length, driver.lane.connections, driver.imbalance]).toEqual([6, 2, 0])
  })

  it('refuses requests beyond maxInFlight', async () => {
    const driver = drive({ maxInFlight: 3, timeoutMs: 150 })
    server.behave([])
    const accepted = [driver.send(), driver.send(), driver.send()]
    await expect(driver.send()).rejects.toThrow('refused')
    expect((await Promise.all(accepted)).map(({ result }) => result)).toEqual(['timeout', 'timeout', 'timeout'])
    await expectRecovery(driver)
  })

  it('applies the timeout to requests that wait for a connection', async () => {
    const driver = drive({ maxConnections: 1, timeoutMs: 150 })
    server.behave([])
    const [first, second] = await Promise.all([driver.send(), driver.send()])
    expect(first.result).toBe('timeout')
    // The first timeout closes the connection, so the second request may wait for a new one, or get it.
    expect(['timeout', 'connect-timeout']).toContain(second.result)
    await expectRecovery(driver)
  })

  it('warm() opens connections in advance, and does not fail when the target refuses them', async () => {
    const driver = drive()
    await driver.lane.warm(3)
    expect(driver.lane.connections).toBe(3)
    await server.close()
    await until(() => driver.lane.connections === 0)
    await driver.lane.warm(3)
    expect(driver.lane.connections).toBe(0)
    await server.listen()
    await expectRecovery(driver)
  })
})

it('connections that were opened in advance do not block a server that serves one at a time', async () => {
  const waiting: net.Socket[] = []
  const server = net.createServer({ pauseOnConnect: true }, (socket) => {
    socket.on('error', () => {})
    socket.on('data', () => socket.end('HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n'))
    socket.on('close', () => {
      waiting.shift()
      waiting[0]?.resume()
    })
    if (waiting.push(socket) === 1) socket.resume()
  })
  const url = `http://127.0.0.1:${await portOf(closing(server))}/`
  const threads = [new LaneDriver('http1', { url }), new LaneDriver('http1', { url })]
  for (const { lane } of threads) await lane.warm(3)
  for (const driver of threads) expect(await driver.send()).toMatchObject({ result: 204 })
})

it.runIf(process.platform === 'linux')('an idle connection has a TCP keep-alive timer', async () => {
  const port = await portOf(closing(net.createServer((socket) => socket.on('error', () => {}))))
  await new LaneDriver('http1', { url: `http://127.0.0.1:${port}/` }).lane.warm(1)
  // The columns are: remote address, state (01 = established), queues, timer (02 = keep-alive).
  const row = new RegExp(`:0*${port.toString(16)} 01 \\S+ (\\d\\d):`, 'i')
  expect(row.exec(readFileSync('/proc/net/tcp', 'utf8'))?.[1]).toBe('02')
})
