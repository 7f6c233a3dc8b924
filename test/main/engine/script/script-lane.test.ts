import { createServer } from 'node:http'
import { createSecureServer } from 'node:http2'
import { gzipSync } from 'node:zlib'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { MAX_LANES } from '../../../../src/main/engine/transport/common/surplus-lanes.ts'
import { ScriptLane } from '../../../../src/main/engine/script/script-lane.ts'
import { freePort } from '../../../support/ports.ts'
import { certificates } from '../../../support/certificates.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { get, runScript } from '../../../support/script-run.ts'
import { TIMEOUT } from '../../../support/until.ts'
import { MAX_SERVERS_PER_USER } from '../../../../src/main/engine/transport/common/user-connections.ts'
import { passOnClock } from '../../../support/running-clock.ts'

/** Runs scripts on the script lane, against servers of node:http and node:http2 on loopback. */

/** Starts a server. Returns its URL and the requests that it received, as `GET /path body`. */
async function startServer(respond = (_request, response) => response.end('ok')) {
  const requests = []
  const sockets = new Set()
  const server = closing(
    createServer((request, response) => {
      const parts = []
      request.on('data', (part) => parts.push(part))
      request.on('end', () => {
        requests.push(`${request.method} ${request.url} ${Buffer.concat(parts)}`.trim())
        sockets.add(request.socket)
        respond(request, response)
      })
    }),
  )
  return { url: `http://127.0.0.1:${await portOf(server)}`, requests, sockets, server }
}

const rate = (perSecond, requests) => ({ rate: perSecond, requests })
const users = (connections, requests) => ({ connections, requests })

describe('a script', () => {
  it('is idle only while its users sleep and no request is under way', async () => {
    const { url } = await startServer()
    const send = vi.spyOn(ScriptLane.prototype, 'send')
    onTestFinished(() => send.mockRestore())
    const isIdle = []
    const note = () => isIdle.push(send.mock.contexts[0].idleUntil !== undefined)
    await runScript(users(1, 1), async (host) => {
      await host.send(get(url))
      note()
      const sleeping = host.pause(1)
      note()
      const sending = host.send(get(url))
      note()
      await Promise.all([sleeping, sending])
    })
    expect(isIdle).toEqual([false, true, false])
  })

  it.each([
    ['shared', MAX_LANES],
    ['user', MAX_SERVERS_PER_USER],
  ])(
    'keeps connections to a limited number of hosts, and can return to the others (%s)',
    async (connectionScope, most) => {
      const { url, sockets, server } = await startServer()
      server.keepAliveTimeout = 0
      const to = (host) => get(url.replace('127.0.0.1', `h${host}.localhost`))
      const { aggregate } = await runScript(
        users(1, 1),
        async (host) => {
          for (let n = 0; n < most + 50; n++) await host.send(to(n))
          await host.send(to(0))
          await vi.waitFor(() => expect([...sockets].filter((one) => !one.destroyed)).toHaveLength(most), TIMEOUT)
        },
        { transport: { connectionScope } },
      )
      expect(aggregate.errors()).toEqual([])
      expect(sockets.size).toBe(most + 51)
    },
  )

  it('learns that a body is cut off, but not of one that just fits', async () => {
    const { url } = await startServer(({ url: path }, response) =>
      response.end(Buffer.alloc(64 * 2 ** 20 + Number(path.slice(1)))),
    )
    const cut = []
    await runScript(users(1, 1), async (host) => {
      for (const more of [0, 5]) cut.push((await host.send(get(`${url}/${more}`))).isCut)
    })
    expect(cut).toEqual([false, true])
  })

  it('executes every iteration once, counts its requests by name and its checks by group', async () => {
    const { url, requests } = await startServer()
    const { aggregate } = await runScript(rate(200, 40), async (host, { ofRun }) => {
      const listed = await host.send(get(`${url}/orders/${ofRun}?page=1`))
      host.check('status is 200', listed.status === 200)
      host.enter('checkout')
      await host.send(get(`${url}/pay`, { method: 'POST', body: `n=${ofRun}é`, name: 'pay' }))
      host.check('even', ofRun % 2 === 0)
      host.enter('paid')
      host.check('even', true)
      host.leave()
      host.leave()
    })
    expect(aggregate.ledger()).toMatchObject({ planned: 40, started: 40, completed: 40, failed: 20, cancelled: 0 })
    expect(aggregate.sent().requests).toBe(80)
    expect(aggregate.steps().map(({ name, requests, failed }) => [name, requests, failed])).toEqual([
      ['GET /orders/{id}', 40, 0],
      ['pay', 40, 0],
      ['paid', 40, 0],
      ['checkout', 40, 20],
    ])
    expect(aggregate.checks()).toEqual([
      { expression: 'status is 200', passed: 40, failed: 0 },
      { expression: 'checkout: even', passed: 20, failed: 20 },
      { expression: 'checkout: paid: even', passed: 40, failed: 0 },
    ])
    expect(aggregate.errors()).toMatchObject([{ kind: 'check', message: 'checkout: even', count: 20 }])
    expect(new Set(requests).size).toBe(80)
    expect(requests).toContain('POST /pay n=39é')
  })

  it('counts dropped iterations for thresholds with tags', async () => {
    const thresholds = [
      '"dropped_iterations{scenario:default}": count<=0',
      '"dropped_iterations{kind:other}": count<=0',
    ]
    const { aggregate } = await runScript(rate(1000, 5), (host) => host.pause(50), { thresholds, maxInFlight: 1 })
    expect(aggregate.thresholds()).toMatchObject([{ value: aggregate.ledger().dropped, ok: false }, { ok: true }])
  })

  it('has one user per connection in the closed model, with iterations in order', async () => {
    const { url, sockets } = await startServer()
    const seen = new Map()
    const { aggregate, ids } = await runScript(users(3, 60), async (host, { user, ofUser }) => {
      seen.set(user, [...(seen.get(user) ?? []), ofUser])
      await host.send(get(url))
    })
    expect(aggregate.ledger()).toMatchObject({ started: 60, completed: 60, failed: 0 })
    expect(ids.toSorted()).toEqual([1, 2, 3])
    for (const iterations of seen.values()) expect(iterations).toEqual(iterations.map((_, i) => i))
    expect(sockets.size).toBeLessThanOrEqual(3)
  })

  it('executes the same number of iterations with each user if the executor says so', async () => {
    const counts = {}
    const { aggregate } = await runScript(
      users(3, 12),
      async (host, { user, ofUser }) => {
        counts[user] = (counts[user] ?? 0) + 1
        // User 1 is slow. If iterations were shared, the other users would take over some of its iterations.
        await host.pause(user === 1 ? 30 : 0)
        expect(ofUser).toBeLessThan(4)
      },
      { scenario: { executor: 'per-vu-iterations', vus: 3, iterations: 4 } },
    )
    expect(counts).toEqual({ 1: 4, 2: 4, 3: 4 })
    expect(aggregate.ledger()).toMatchObject({ planned: 12, completed: 12, failed: 0, dropped: 0 })
  })

  it('stops running the users that leave its share', async () => {
    const users = []
    let run
    await runScript(
      { connections: 4, requests: 400 },
      async (host, { user }) => {
        if (users.push(user) === 40) run.setShare([{ from: 0, to: 0.5 }], 0, { maxConnections: 2, maxInFlight: 2 })
        await host.pause(1)
      },
      { started: (thread) => (run = thread) },
    )
    expect([...new Set(users.slice(0, 40))].sort()).toEqual([1, 2, 3, 4])
    expect([...new Set(users.slice(50))].sort()).toEqual([1, 2])
  })

  it('keeps its connection for requests with different timeouts, and for redirects', async () => {
    const { url, sockets } = await startServer()
    await runScript(users(1, 20), async (host, { ofRun }) => {
      await host.send(get(url, { timeoutMs: 40_000 + ofRun }))
      await host.send(get(url, { spentMs: ofRun / 3 }))
    })
    expect(sockets.size).toBe(1)
  })

  it('records the time of a request whose connection is lost, but not of one that cannot be sent', async () => {
    const { url } = await startServer((request) => passOnClock(100).then(() => request.socket.destroy()))
    const refusing = `http://127.0.0.1:${await freePort()}/`
    const thresholds = ['min>50ms', '"http_req_waiting{status:0}": min>50ms']
    const iterate = async (host) => {
      await host.send(get(url))
      await host.send(get(refusing))
    }
    const { aggregate } = await runScript(users(1, 1), iterate, { thresholds })
    expect(aggregate.time('response').count).toBe(1)
    expect(aggregate.thresholds()).toMatchObject([{ ok: true }, { ok: true }])
  })

  it('ends a request after what is left of its own timeout, names that timeout, and counts its time', async () => {
    const { url } = await startServer(() => {})
    const thresholds = ['max<90ms', '"http_req_duration{error_code:1050}": max<90ms']
    const iterate = async (host) => {
      await host.send(get(url, { timeoutMs: 200 }))
      await host.send(get(url, { timeoutMs: 50_000, spentMs: 49_900 }))
    }
    const { aggregate } = await runScript(users(1, 1), iterate, { thresholds })
    expect(aggregate.thresholds()).toMatchObject([{ ok: false }, { ok: false }])
    expect(aggregate.errors().map(({ message }) => message)).toEqual([
      'GET /: no response within 200 ms',
      'GET /: no response within 50 s',
    ])
  })

  it('can have many requests to one server in flight at once', async () => {
    const waiting = []
    const { url } = await startServer((_, response) => {
      if (waiting.push(response) === 20) for (const one of waiting.splice(0)) one.end()
    })
    const { aggregate } = await runScript(users(1, 2), async (host) => {
      const replies = await Promise.all(Array.from({ length: 20 }, () => host.send(get(url, { timeoutMs: 20_000 }))))
      host.check(
        'all responded',
        replies.every(({ status }) => status === 200),
      )
    })
    expect(aggregate.checks()).toEqual([{ expression: 'all responded', passed: 2, failed: 0 }])
  })

  it('gets the head, the decoded body and the times of a response, and only what it needs', async () => {
    const { url } = await startServer((_, response) => {
      response.writeHead(201, 'Made', {
        'Content-Encoding': 'gzip',
        'Set-Cookie': ['a=1', 'b=2'],
        'X-Name': Buffer.from('é').toString('latin1'),
      })
      response.end(gzipSync('{"ok":true}'))
    })
    const replies = []
    await runScript(users(1, 1), async (host) => {
      replies.push(await host.send(get(url)), await host.send(get(url, { needsBody: false })))
      replies.push(await host.send(get(url, { method: 'HEAD' })))
    })
    const [whole, headOnly, ofHead] = replies
    expect(whole).toMatchObject({ status: 201, statusText: 'Made', protocol: 'HTTP/1.1', error: null })
    expect(Buffer.from(whole.body).toString()).toBe('{"ok":true}')
    expect(whole.headers.filter(([name]) => name === 'Set-Cookie')).toEqual([
      ['Set-Cookie', 'a=1'],
      ['Set-Cookie', 'b=2'],
    ])
    expect(whole.headers).toContainEqual(['X-Name', 'é'])
    expect(whole).toMatchObject({ remoteAddress: '127.0.0.1', remotePort: Number(new URL(url).port) })
    expect(whole.timings.connecting).toBeGreaterThan(0)
    const { waiting, receiving, duration } = whole.timings
    expect(waiting + receiving).toBeCloseTo(duration)
    expect([headOnly.body, headOnly.headers.length, headOnly.timings.connecting]).toEqual([
      null,
      whole.headers.length,
      0,
    ])
    expect([ofHead.status, ofHead.body?.length]).toEqual([201, 0])
  })

  it('uses HTTP/2 where an https server offers it', async () => {
    const server = closing(
      createSecureServer(certificates().good, (request, response) => response.end(`${request.headers['x-a']}`)),
    )
    const url = `https://127.0.0.1:${await portOf(server)}`
    const replies = []
    await runScript(
      users(1, 1),
      async (host) => void replies.push(await host.send(get(url, { headers: [['X-A', 'b']] }))),
      { transport: { cacert: certificates().ca } },
    )
    expect(replies[0]).toMatchObject({ status: 200, protocol: 'HTTP/2.0', error: null })
    expect(Buffer.from(replies[0].body).toString()).toBe('b')
  })

  it('fails with a status that it does not expect, with what it throws, and without a response', async () => {
    const { url } = await startServer((request, response) => {
      response.statusCode = request.url === '/missing' ? 404 : 200
      response.end()
    })
    const replies = []
    const { aggregate } = await runScript(users(1, 4), async (host, { ofRun }) => {
      if (ofRun === 0) await host.send(get(`${url}/missing`))
      if (ofRun === 1) await host.send(get(`${url}/missing`, { isExpected: (status) => status === 404 }))
      if (ofRun === 2) throw new Error('TypeError: no token at script.js:7')
      if (ofRun !== 3) return
      replies.push(
        await host.send(get(`http://127.0.0.1:${await freePort()}`)),
        await host.send(get('ftp://127.0.0.1/')),
      )
      replies.push(await host.send(get(url, { headers: [['X-A', 'b\r\nX-C: d']] })))
    })
    expect(aggregate.ledger()).toMatchObject({ completed: 4, failed: 3 })
    expect(replies).toMatchObject([
      { status: 0, error: { kind: 'refused' } },
      { status: 0, error: { kind: 'other', message: { params: { url: 'ftp://127.0.0.1/' } } } },
      { status: 0, error: { kind: 'other', message: { params: { name: 'X-A' } } } },
    ])
    const messages = aggregate.errors().map(({ message }) => message)
    expect(messages).toContain('GET /missing: 404 Not Found')
    expect(messages).toContain('TypeError: no token at script.js:7')
    expect(aggregate.errors().find(({ status }) => status === 404)).toMatchObject({
      samples: [{ method: 'GET', url: `${url}/missing`, head: expect.stringContaining('404 Not Found') }],
    })
  })

  it('cannot send to a host that is not allowed', async () => {
    const { url, requests } = await startServer()
    const asked = []
    const replies = []
    await runScript(
      users(1, 1),
      async (host) => void replies.push(await host.send(get(url)), await host.send(get(url))),
      { mayReach: async (host) => asked.push(host) === 0 },
    )
    expect(asked).toEqual(['127.0.0.1'])
    expect(replies).toMatchObject([
      { status: 0, error: { kind: 'other', message: { key: 'failure.hostForbidden' } } },
      { status: 0, error: { kind: 'other' } },
    ])
    expect(requests).toEqual([])
  })

  it('excludes up to 1 s of the wait for the first connection to a server from the response time', async () => {
    const { url } = await startServer()
    const { aggregate } = await runScript(users(1, 1), async (host) => void (await host.send(get(url))), {
      mayReach: () => passOnClock(1200).then(() => true),
    })
    const { responseTime, serviceTime } = aggregate.steps()[0]
    const iteration = aggregate.metrics().find(({ name }) => name === 'iteration_duration')
    expect(responseTime.max - serviceTime.max).toBeGreaterThan(150)
    expect(iteration.max - responseTime.max).toBeGreaterThan(950)
  })

  it('leaves pauses out of the times of its requests and groups, but not of its iterations', async () => {
    const { url } = await startServer()
    const { aggregate } = await runScript(users(1, 2), async (host) => {
      host.enter('visit')
      await host.pause(300)
      await host.send(get(url))
      host.leave()
    })
    const [request, group] = aggregate.steps()
    const [iteration] = aggregate.metrics()
    expect(group).toMatchObject({ name: 'visit', transaction: true, requests: 2 })
    expect([request.within, group.within]).toEqual(['visit', undefined])
    expect(iteration).toMatchObject({ name: 'iteration_duration', type: 'trend', unit: 'ms', count: 2 })
    // Rounded to three digits, like all shown times.
    const longest = iteration.max * 1.01 - 300
    expect(request.responseTime.max).toBeLessThan(longest)
    expect(group.responseTime.max).toBeLessThan(longest)
    expect(aggregate.time('response').max / 1000).toBeLessThan(longest)
  })

  it('counts its init code as a delay of its first request, if it is created for an arrival', async () => {
    const { url } = await startServer()
    const createUser = () => {
      for (const end = performance.now() + 200; performance.now() < end;);
    }
    const { aggregate } = await runScript(rate(100, 1), async (host) => void (await host.send(get(url))), {
      createUser,
    })
    expect(aggregate.time('response').max - aggregate.time('service').max).toBeGreaterThan(190_000)
  })

  it('is cancelled at the end of the grace period if its iteration never ends', async () => {
    const { url, requests } = await startServer()
    const end = Promise.withResolvers()
    const late = []
    const { aggregate } = await runScript(
      rate(20, 1000),
      async (host, { ofRun }) => {
        if (ofRun > 0) return
        await end.promise
        late.push('continued')
        host.check('too late', false)
        void host.send(get(`${url}/late`)).then(() => late.push('sent'))
      },
      { started: (run) => run.stop(200, 50) },
    )
    expect(aggregate.ledger()).toMatchObject({ cancelled: 1, failed: 0 })
    end.resolve()
    await new Promise((resolve) => setTimeout(resolve, 50))
    expect([late, requests]).toEqual([['continued'], []])
  })

  it('sends nothing after the lease has ended, and keeps its user', async () => {
    const { url, requests } = await startServer()
    let maySend = true
    const { aggregate, ids } = await runScript(
      { connections: 1, requests: 30 },
      async (host, { ofRun }) => {
        await host.send(get(`${url}/${ofRun}`))
        if (ofRun !== 9) return
        maySend = false
        setTimeout(() => (maySend = true))
        await host.send(get(`${url}/after`))
      },
      { maySend: () => maySend },
    )
    expect(requests).not.toContain('GET /after')
    expect(aggregate.ledger().cancelled).toBeGreaterThanOrEqual(1)
    expect(aggregate.ledger()).toMatchObject({ started: 30, failed: 0 })
    expect(ids).toEqual([1])
  })

  it('can end the run', async () => {
    const { aggregate } = await runScript(users(1, 3), async (_, { ofRun }) => {
      if (ofRun === 1) throw Object.assign(new Error('test aborted'), { abort: 'no stock' })
    })
    expect(aggregate.scriptFailure).toEqual({ reason: 'no stock', endsRun: true })
    expect(aggregate.errors()).toMatchObject([{ message: 'The script ended the run: no stock' }])
    expect(aggregate.ledger().started).toBe(2)
  })

  it('interrupts the other users when it ends the run', async () => {
    const { aggregate } = await runScript(users(2, 20), async (host, { ofRun }) => {
      if (ofRun === 0) throw Object.assign(new Error('test aborted'), { abort: 'no stock' })
      await host.pause(60_000)
    })
    expect([aggregate.ledger().started, aggregate.ledger().cancelled]).toEqual([2, 1])
  })
})
