import { constants } from 'node:crypto'
import { once } from 'node:events'
import { createSecureServer } from 'node:http2'
import type { AddressInfo } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { describe, expect, onTestFinished, test } from 'vitest'
import { certificates } from '../../support/certificates.ts'
import { connectionLog } from '../../support/connection-log.ts'
import { runFlow } from '../../support/flow-run.ts'
import { manualExample } from '../../support/manual-example.ts'
import { get, runScript, type Iterate } from '../../support/script-run.ts'

describe.each(['http1', 'http2'])('TLS sessions over %s', (protocol) => {
  const transport = { protocol, insecure: true, tlsResumption: true }

  test('a user never gets the session of another one', async () => {
    // With TLS 1.2, a resumed session keeps its id, so the server can tell the sessions apart.
    const stored = new Map<string, Buffer>()
    const seen = new Set<string>()
    const options = { maxVersion: 'TLSv1.2', secureOptions: constants.SSL_OP_NO_TICKET, allowHTTP1: true } as const
    const server = createSecureServer({ ...certificates().good, ...options }, ({ socket, url }, response) => {
      const session = (socket as TLSSocket).getSession()!.toString('hex')
      seen.add(`${url} ${[...stored.keys()].findIndex((id) => session.includes(id))}`)
      response.end()
    })
    server.on('newSession', (id: Buffer, data: Buffer, done: () => void) => {
      stored.set(id.toString('hex'), data)
      done()
    })
    server.on('resumeSession', (id: Buffer, done: (error: null, data: Buffer | null) => void) =>
      done(null, stored.get(id.toString('hex')) ?? null),
    )
    await once(server.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void server.close())
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`
    const iterate: Iterate = async (host, { user }) => void (await host.send(get(`${url}/${user}`)))
    await runScript({ connections: 4, requests: 32 }, iterate, { transport: { ...transport, keepAlive: false } })
    expect(seen.size).toBe(4)
    expect([...seen].map((pair) => pair.split(' ')[1]!).sort()).toEqual(['0', '1', '2', '3'])
  })

  test('a request that is resent resumes the session of its user', async () => {
    const { url, used } = await connectionLog()
    const iterate: Iterate = async (host, { user }) => {
      for (const path of user === 1 ? [1, 1, 'lost', 1] : [2]) await host.send(get(`${url}/${path}`))
    }
    await runScript({ connections: 2, requests: 2 }, iterate, { transport })
    expect(used().filter(({ isResumed }) => isResumed)).toMatchObject([{ paths: ['/lost', '/1'] }])
  })

  test('all requests are sent if a rate allows fewer connections than there are users', async () => {
    const { url, used } = await connectionLog()
    const steps = [{ request: { url }, thinkTime: '20ms' }, { request: { url } }]
    const load = { rate: '500/s', requests: 10, connections: 2 }
    for (const keepAlive of [true, false]) await runFlow({ load, steps, transport: { ...transport, keepAlive } })
    expect(used().flatMap(({ paths }) => paths)).toHaveLength(40)
  })

  test.each([true, false])('a single request resumes only with the option (%s)', async (tlsResumption) => {
    const { url, used } = await connectionLog()
    const load = { connections: 1, requests: 3 }
    await runFlow({ load, request: { url }, transport: { protocol, keepAlive: false, tlsResumption } })
    expect(used().map(({ isResumed }) => isResumed)).toEqual([false, tlsResumption, tlsResumption])
  })
})

test('the example of the manual has full handshakes only for the first connections', async () => {
  const { url, used } = await connectionLog()
  await runFlow(manualExample('connections.md', 'tlsResumption', url))
  expect(used()).toHaveLength(40)
  const full = used().filter(({ isResumed }) => !isResumed).length
  expect(full).toBeGreaterThanOrEqual(5)
  // On a busy machine the load starts before the first 5 connections are open, and one user may get them all.
  expect(full).toBeLessThan(10)
})
