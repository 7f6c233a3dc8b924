import { describe, expect, test } from 'vitest'
import type { ThreadRun } from '../../../../../src/main/engine/threads/thread-run.ts'
import { ImportNotes } from '../../../../../src/main/imports/common/notes.ts'
import { k6Transport } from '../../../../../src/main/imports/formats/k6-options.ts'
import { connectionLog } from '../../../../support/connection-log.ts'
import { runFlow } from '../../../../support/flow-run.ts'
import { manualExample } from '../../../../support/manual-example.ts'
import { get, runScript, type Iterate } from '../../../../support/script-run.ts'
import { until } from '../../../../support/until.ts'

describe.each(['http1', 'http2'])('connections over %s', (protocol) => {
  const transport = { protocol, insecure: true }
  const visit =
    (url: string): Iterate =>
    async (host, { user }) => {
      await host.send(get(`${url}/${user}`))
      await host.pause(user)
      await host.send(get(`${url}/${user}`, { timeoutMs: 200_000 }))
    }

  test('each user of a script has its own, whatever the timeouts of its requests', async () => {
    const { url, paths } = await connectionLog()
    await runScript({ connections: 4, requests: 24 }, visit(url), { transport })
    expect(paths()).toEqual(['/1', '/2', '/3', '/4'])
  })

  test('parallel requests of a user share one only with HTTP/2', async () => {
    const { url, paths } = await connectionLog()
    const batch: Iterate = async (host, { user }) =>
      void (await Promise.all([1, 2, 3].map(() => host.send(get(`${url}/${user}`)))))
    await runScript({ connections: 3, requests: 12 }, batch, { transport })
    expect(protocol === 'http2' ? paths() : [...new Set(paths())]).toEqual(['/1', '/2', '/3'])
  })

  test('a request is resent on a new connection of its user', async () => {
    const { url, paths } = await connectionLog()
    const iterate: Iterate = async (host, { user }) => {
      for (const path of user === 1 ? [1, 1, 'lost', 1] : [2]) await host.send(get(`${url}/${path}`))
    }
    await runScript({ connections: 2, requests: 2 }, iterate, { transport })
    expect(paths()).toEqual(['/1 /lost', '/2', '/lost /1'])
  })

  test('they are closed when their user moves to another node', async () => {
    const { url, used } = await connectionLog()
    const iterate: Iterate = async (host, { user }) => void (await host.send(get(`${url}/${user}`)))
    const open = (): number => used().filter(({ socket }) => !socket.destroyed).length
    const started = Promise.withResolvers<ThreadRun>()
    const ended = runScript({ connections: 2, duration: '1h' }, iterate, { transport, started: started.resolve })
    const run = await started.promise
    await until('both users', async () => open() === 2, { everyMs: 5 })
    run.setShare([{ from: 0, to: 0.5 }], 0, { maxConnections: 1, maxInFlight: 1 }, [])
    await until('one user', async () => open() === 1, { everyMs: 5 })
    run.stop(0, 0)
    await ended
    expect(used()).toHaveLength(2)
  })

  test('each user of steps has its own', async () => {
    const { url, paths } = await connectionLog()
    const steps = [
      { once: 'user', request: { url: `${url}/login` }, extract: { id: '$.id' } },
      { request: { url: `${url}/{{step.id}}` }, thinkTime: '2ms' },
    ]
    const { samples } = await runFlow({ load: { connections: 5, requests: 30 }, steps, transport: { protocol } })
    expect(paths()).toEqual(Array(5).fill(expect.stringMatching(/^\/login \/\d+$/)))
    expect(samples.at(-1)!.lanes).toEqual([protocol])
  })

  test('users share them if a rate allows too few', async () => {
    const { url, used } = await connectionLog()
    const steps = [{ request: { url }, thinkTime: '50ms' }, { request: { url } }]
    await runFlow({ load: { rate: '500/s', requests: 20, connections: 2 }, steps, transport: { protocol } })
    expect(used().length).toBeLessThanOrEqual(2)
    expect(used().flatMap(({ paths }) => paths)).toHaveLength(40)
  })

  test('each iteration has its own with noVUConnectionReuse or the scope "iteration"', async () => {
    const { url, used } = await connectionLog()
    const load = { connections: 2, requests: 5 }
    await runScript(load, visit(url), {
      transport: { ...transport, ...k6Transport({ noVUConnectionReuse: true }, new ImportNotes()) },
    })
    const steps = [{ request: { url } }, { request: { url } }]
    await runFlow({ load, steps, transport: { protocol, connectionScope: 'iteration' } })
    expect(used().map(({ paths }) => paths.length)).toEqual(Array(10).fill(2))
  })
})

test('users share an HTTP/2 connection with the scope "shared"', async () => {
  const { url, used } = await connectionLog()
  const transport = { insecure: true, connectionScope: 'shared' }
  await runScript({ connections: 4, requests: 8 }, async (host) => void (await host.send(get(url))), { transport })
  expect(used()).toHaveLength(1)
})

test('the example of the manual gives each user of a single request a connection', async () => {
  const { url, used } = await connectionLog(undefined, 30)
  await runFlow(manualExample('connections.md', 'connectionScope', url))
  expect(used()).toHaveLength(30)
})

test('shared HTTP/2 connections go to all addresses of a name that accept them', async () => {
  const addresses = ['127.0.0.1', '127.0.0.2', '127.0.0.3']
  const { port, used } = await connectionLog(addresses)
  await runFlow(
    {
      load: { connections: 30, duration: '1h' },
      request: { url: `https://localhost:${port}/` },
      transport: { protocol: 'http2', resolve: [`localhost:${port}:${addresses.join(',')},127.0.0.4`] },
    },
    {
      stop: {
        atMs: 0,
        graceMs: 0,
        after: () => until('load on all', async () => used().filter(({ paths }) => paths.length >= 30).length >= 3),
      },
    },
  )
  expect(
    used()
      .map(({ target }) => target)
      .sort(),
  ).toEqual(addresses)
})
