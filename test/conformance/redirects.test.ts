import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { GOOD } from './responses.ts'
import { FaultyServer } from './faulty-server.ts'
import { withRedirects } from '../../src/main/engine/iteration/create-iteration-lane.ts'
import { createHttp1Lane } from '../../src/main/engine/transport/http1/http1-lane.ts'
import type { LaneOptions } from '../../src/main/engine/transport/common/lane.ts'
import { MAX_LANES } from '../../src/main/engine/transport/common/surplus-lanes.ts'
import { LaneDriver } from './lane-driver.ts'
import type { LaneMaker } from './lane-driver.ts'

const near = new FaultyServer()
const far = new FaultyServer()
beforeAll(() => Promise.all([near.listen(), far.listen()]))
afterAll(() => Promise.all([near.close(), far.close()]))
afterEach(() => {
  near.requests.length = 0
  far.requests.length = 0
})

const SECRETS = { Authorization: 'Bearer secret', Cookie: 'id=1' }

function to(location: string, status = 302) {
  return { write: `HTTP/1.1 ${status} Elsewhere\r\nLocation: ${location}\r\nContent-Length: 4\r\n\r\nthis` }
}

/** Redirects are followed by a layer above the lanes. A lane itself reports the redirect. */
const LANES: Record<string, LaneMaker> = {
  http1: createHttp1Lane,
  'following http1': withRedirects(createHttp1Lane, createHttp1Lane),
}

function drive(name: string, method = 'GET', options: Partial<LaneOptions> = {}): LaneDriver {
  return new LaneDriver(
    LANES[name]!,
    {
      url: `http://127.0.0.1:${near.port}/start`,
      request: { method, headers: SECRETS, ...(method === 'POST' ? { body: 'data' } : {}) },
      transport: { follow: true },
    },
    options,
  )
}

describe.each(Object.keys(LANES))('%s lane given a redirect', (name) => {
  const follows = name.startsWith('following')

  it('to the same URL: fails after ten redirects', async () => {
    const driver = drive(name)
    near.behave([to('/start')])
    expect(await driver.send()).toMatchObject(
      follows ? { result: 'protocol', message: 'more than 10 redirects' } : { result: 302, body: 'this' },
    )
    near.behave(GOOD)
    expect(await driver.send()).toMatchObject({ result: 200 })
    expect(driver.imbalance).toBe(0)
  })

  it('to a new URL each time: fails after ten redirects', async () => {
    const driver = drive(name)
    near.behave([to('deeper/')])
    expect(await driver.send()).toMatchObject(
      follows ? { result: 'protocol', message: 'more than 10 redirects' } : { result: 302 },
    )
    expect(near.requests).toHaveLength(follows ? 11 : 1)
    expect(driver.sent + driver.hops).toBe(near.requests.length)
    expect(driver.ledger.accepted).toBe(1)
  })

  it('to another host: follows it without credentials and cookies', async () => {
    const driver = drive(name)
    near.behave([to(`http://127.0.0.1:${far.port}/landed`, 307)])
    far.behave(GOOD)
    expect(await driver.send()).toMatchObject(follows ? { result: 200, body: 'good' } : { result: 307 })
    expect(far.requests).toHaveLength(follows ? 1 : 0)
    expect(far.requests.join('')).not.toMatch(/secret|cookie/i)
    expect(near.requests.join('')).toMatch(/Bearer secret/)
    near.behave(GOOD)
    expect(await driver.send()).toMatchObject({ result: 200 })
    expect(driver.imbalance).toBe(0)
  })

  it('to a host that refuses connections: reports that error', async () => {
    const driver = drive(name)
    const gone = await new FaultyServer().listen()
    await gone.close()
    near.behave([to(`http://127.0.0.1:${gone.port}/`)])
    const outcome = await driver.send()
    expect(outcome.result).toBe(follows ? 'refused' : 302)
    expect(outcome.sentAt).toBeGreaterThan(0)
  })

  it('after a POST with 303: sends a GET', async () => {
    const driver = drive(name, 'POST')
    near.behave([to(`http://127.0.0.1:${far.port}/form`, 303)])
    far.behave(GOOD)
    expect(await driver.send()).toMatchObject({ result: follows ? 200 : 303 })
    if (follows) expect(far.requests[0]).toMatch(/^GET \/form HTTP/)
  })

  it('without a Location: reports the status', async () => {
    const driver = drive(name)
    near.behave([{ write: 'HTTP/1.1 302 Nowhere\r\nContent-Length: 0\r\n\r\n' }])
    expect(await driver.send()).toMatchObject({ result: 302 })
  })

  it('to a URL that is not HTTP: fails', async () => {
    const driver = drive(name)
    near.behave([to('mailto:someone@example.invalid')])
    expect(await driver.send()).toMatchObject({ result: follows ? 'protocol' : 302 })
    near.behave(GOOD)
    expect(await driver.send()).toMatchObject({ result: 200 })
  })
})

describe('lane that follows redirects', () => {
  const name = 'following http1'

  it('sends cookies set by a redirect, and forgets them after the iteration', async () => {
    const driver = drive(name)
    near.respondTo = (request) =>
      /seen=1/.test(request)
        ? GOOD
        : [
            {
              write:
                'HTTP/1.1 302 Found\r\nLocation: /start\r\nSet-Cookie: seen=1; Path=/\r\nContent-Length: 0\r\n\r\n',
            },
          ]
    for (let i = 0; i < 2; i++) expect(await driver.send()).toMatchObject({ result: 200, body: 'good' })
    near.respondTo = null
    expect(near.requests.map((request) => /\r\ncookie: (.*)\r\n/i.exec(request)?.[1])).toEqual([
      'id=1',
      'id=1; seen=1',
      'id=1',
      'id=1; seen=1',
    ])
    expect([driver.sent, driver.hops, driver.idles, driver.imbalance]).toEqual([2, 2, 2, 0])
  })

  it('repeats a request with variables exactly after 307, also if they depend on the time', async () => {
    const request = { method: 'POST', headers: { 'X-Name': 'Zoë {{uuid}}' }, body: 'ü {{now}} {{uuid}}' }
    const url = `http://127.0.0.1:${near.port}/start`
    const driver = new LaneDriver(LANES[name]!, { url, request, transport: { follow: true } })
    near.respondTo = (text) => {
      if (!text.startsWith('POST /start')) return GOOD
      for (const receivedAt = Date.now(); Date.now() === receivedAt;);
      return [to('/next', 307)]
    }
    expect(await driver.send()).toMatchObject({ result: 200 })
    near.respondTo = null
    expect(near.requests[0]).toMatch(/Zo.+ [0-9a-f-]{36}\r\n[^]*\r\n\r\n.+ [0-9a-f-]{36}$/)
    expect(near.requests[1]).toBe(near.requests[0]!.replace('/start', '/next'))
  })

  it('keeps connections to a limited number of hosts', async () => {
    const driver = drive(name)
    let hosts = 0
    near.respondTo = () => [to(`http://h${++hosts}.localhost:${far.port}/`)]
    far.behave(GOOD)
    for (let n = 0; n < MAX_LANES + 50; n++) expect(await driver.send()).toMatchObject({ result: 200 })
    near.respondTo = null
    driver.lane.tick(performance.now())
    expect(driver.lane.connections).toBe(MAX_LANES)
  })

  it('reads the responses of other servers like those of the first', async () => {
    const driver = drive(name)
    near.behave([to(`http://127.0.0.1:${far.port}/landed`)])
    far.behave([{ write: 'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nX: a\r\n b\r\nContent-Length: 2\r\n\r\nok' }])
    expect(await driver.send()).toMatchObject({ result: 200, body: 'ok' })
  })

  it.each(['localhost', '127.0.0.1'])('asks for permission before it connects to %s', async (host) => {
    const asked: string[] = []
    const driver = drive(name, 'GET', { mayReach: async (wanted) => asked.push(wanted) === 0 })
    near.behave([to(`http://${host}:${far.port}/landed`)])
    expect(await driver.send()).toMatchObject({
      result: 'other',
      message: expect.stringContaining(`redirect to ${host}, a public host that is not allowed`),
    })
    expect([asked, far.requests]).toEqual([[host], []])
    near.behave(GOOD)
    expect(await driver.send()).toMatchObject({ result: 200 })
    expect(driver.imbalance).toBe(0)
  })
})
