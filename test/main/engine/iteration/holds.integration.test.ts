import { describe, expect, it } from 'vitest'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import type { Share } from '../../../../src/shared/cluster/cluster.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { PATIENT } from '../../../support/entries.ts'
import { feedServer, KINDS, type FeedServer } from '../../../support/feed-server.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { grpcServer } from '../../../support/grpc-server.ts'
import { manualExample } from '../../../support/manual-example.ts'
import { until, wait } from '../../../support/until.ts'

const feed = (server: FeedServer, request: object, more: object = {}): object => ({
  name: 'feed',
  request: { ...server.request, ...request },
  ...more,
})
const visit = (server: FeedServer, path: string, more: object = {}): object => ({
  name: path,
  request: { url: `${server.url}/${path}` },
  ...more,
})
const opens = (server: FeedServer, opened: number): Promise<unknown> =>
  until(`${opened} have connected`, async () => server.opened >= opened)
const closes = (server: FeedServer): Promise<unknown> => until('all are closed', async () => server.open.size === 0)

/** @param meanwhile the run is stopped when it has ended. */
async function run(server: FeedServer, task: object, meanwhile?: () => Promise<unknown>, threads = 1) {
  const stop = meanwhile && { atMs: 0, graceMs: 60_000, after: meanwhile }
  const { aggregate } = await runFlow({ transport: server.transport, ...task }, { threads, ...(stop && { stop }) })
  const errors = Object.fromEntries(aggregate.errors().map(({ message, count }) => [message, count]))
  return { ...aggregate.ledger(), ...aggregate.stream(), errors, steps: aggregate.steps() }
}

it('counts the connected users that move to another node', async () => {
  const server = await feedServer('sse')
  const task = { load: { users: 4, duration: '1h' }, request: { ...server.request, hold: 'end' } }
  const after = async (node: { setShare(share: Share, fromMs: number): void }): Promise<void> => {
    await opens(server, 4)
    await wait(100)
    node.setShare([{ from: 0, to: 0.5 }], 1000)
    await until('two have left', async () => server.open.size === 2)
  }
  const { aggregate } = await runFlow(task, { stop: { atMs: 0, graceMs: 60_000, after } })
  expect(aggregate.sent().movedUsers).toBe(2)
})

const ENDINGS = {
  sse: 'the server ended the stream',
  chunks: 'the server ended the stream',
  'sse over HTTP/2': 'the server ended the stream',
  websocket: 'closed by the server (1011 internal error)',
  grpc: 'the server ended the stream with grpc 14 UNAVAILABLE',
}
const LONG = { duration: '1h' }

describe.each(KINDS)('a held connection over %s', (kind) => {
  const firstMessage = { chunks: 'chunks 1', websocket: 'any' }[kind as string] ?? 'events 1'

  it('lasts until the load ends, counts its messages, and is closed without an error', async () => {
    const server = await feedServer(kind)
    server.onOpen = (subscriber) => subscriber.send()
    const task = { load: { users: 4, ...LONG }, request: { ...server.request, hold: 'end' } }
    const result = await run(
      server,
      task,
      () => opens(server, 4).then(() => new Promise((end) => setTimeout(end, 100))),
      2,
    )
    expect(result).toMatchObject({ completed: 4, failed: 0, cancelled: 0, held: { opened: 4, lost: 0 } })
    expect(result.errors).toEqual({})
    expect(result.chunks).toBeLessThanOrEqual(server.sent)
    await closes(server)
    expect(server.opened).toBe(4)
  })

  it('fails when the server ends it, after all its messages, and the user connects again', async () => {
    const server = await feedServer(kind)
    server.onOpen = (subscriber) => subscriber.send()
    server.onVisit = () => {
      for (const subscriber of server.open) {
        subscriber.send()
        subscriber.send()
        subscriber.end()
      }
    }
    const other = feed(server, { hold: 'background', expect: firstMessage })
    const steps = [other, visit(server, 'order', { thinkTime: '10m', onFailure: 'next-iteration' })]
    const result = await run(server, { load: { users: 1, iterations: 1 }, steps })
    expect(result).toMatchObject({ completed: 1, failed: 1, chunks: 3, held: { opened: 1, lost: 1 } })
    expect(result.errors).toEqual({ [`feed: connection lost: ${ENDINGS[kind]}`]: 1 })
    expect(result.steps[0]).toMatchObject({ requests: 1, failed: 1 })
  })

  it('stays open in the background for all iterations of a user', async () => {
    const server = await feedServer(kind)
    const seen: number[] = []
    server.onVisit = () => seen.push(server.open.size)
    const steps = [feed(server, { hold: 'background' }, { once: 'user' }), visit(server, 'page')]
    const result = await run(server, { load: { users: 1, iterations: 3 }, steps })
    expect(result).toMatchObject({ completed: 3, failed: 0, held: { opened: 1, lost: 0 } })
    expect(seen).toEqual([1, 1, 1])
    await closes(server)
  })

  it('of a login ends with its iteration at a rate, where each iteration is a new user', async () => {
    const server = await feedServer(kind)
    const steps = [feed(server, { hold: 'background' }, { once: 'user' }), visit(server, 'page')]
    const task = {
      load: {
        stages: [
          { duration: '1s', target: 4 },
          { duration: '0s', target: 0 },
          { duration: '1h', target: 0 },
        ],
      },
      steps,
    }
    const result = await run(server, task, () => opens(server, 1).then(() => closes(server)))
    expect(result).toMatchObject({ failed: 0, held: { lost: 0 } })
  })

  it('is closed after its time, before the next step', async () => {
    const server = await feedServer(kind)
    server.onVisit = () => closes(server)
    const steps = [feed(server, { hold: '10ms-20ms' }), visit(server, 'after')]
    const result = await run(server, { load: { users: 1, iterations: 2 }, steps })
    expect(result).toMatchObject({ completed: 2, failed: 0, held: { opened: 2, lost: 0, mostOpen: 1 } })
    expect(server.visits).toHaveLength(2)
  })

  it('is lost after too long a silence', async () => {
    const server = await feedServer(kind)
    const steps = [feed(server, { hold: '1h', maxSilence: '100ms' }), visit(server, 'after')]
    const result = await run(server, { load: { users: 2, iterations: 2 }, steps })
    expect(result).toMatchObject({ completed: 2, failed: 2, held: { lost: 2 } })
    expect(result.errors).toEqual({ 'feed: connection lost: no message for 100ms': 2 })
    expect(server.visits).toEqual([])
    await closes(server)
  })
})

describe('users who hold connections', () => {
  it.each(['sse', 'websocket', 'grpc'] as const)('log in and connect again after a crash (%s)', async (kind) => {
    const server = await feedServer(kind)
    const steps = [
      visit(server, 'login', { once: 'user' }),
      feed(server, { hold: 'background' }, { once: 'user' }),
      visit(server, 'page'),
      { ...feed(server, { hold: 'end', headers: { 'x-second': 'yes' } }), name: 'second' },
    ]
    const result = await run(server, { load: { users: 3, ...LONG }, steps }, async () => {
      await opens(server, 6)
      for (const subscriber of server.open) if (subscriber.headers['x-second'] === undefined) subscriber.end()
      await opens(server, 12)
    })
    expect(result).toMatchObject({ completed: 6, failed: 3, held: { lost: 3 } })
    expect(server.visits.filter((path) => path === '/login')).toHaveLength(6)
  })

  it('lose a WebSocket without hold in the pause after their last step', async () => {
    const server = await feedServer('websocket')
    server.onOpen = (subscriber) => subscriber.end()
    const result = await run(server, {
      load: { users: 5, iterations: 5 },
      steps: [feed(server, {}, { thinkTime: '10m' })],
    })
    expect(result).toMatchObject({ completed: 5, failed: 5, held: { lost: 5 } })
    for (const message of Object.keys(result.errors)) expect(message).toContain(ENDINGS.websocket)
  })

  it.each([
    [{}, 0],
    [{ hold: '1h' }, 1],
  ])(
    'let the server close a WebSocket normally after its last reply, unless they hold it (%j)',
    async (request, failed) => {
      const server = await feedServer('websocket')
      server.onOpen = (subscriber) => (subscriber.send(), subscriber.end(1000))
      server.onVisit = () => closes(server)
      const steps = [feed(server, { ...request, expect: 'any' }), visit(server, 'after')]
      expect(await run(server, { load: { users: 1, iterations: 1 }, steps })).toMatchObject({ completed: 1, failed })
    },
  )

  it('hold a gRPC call whose server sends no headers, with expect: none', async () => {
    const server = await feedServer('grpc')
    server.sendsHeaders = false
    const load = { users: 1, iterations: 1 }
    const waiting = await run(server, { load, steps: [feed(server, { hold: '1ms' })], transport: { timeout: '200ms' } })
    expect(Object.keys(waiting.errors)).toEqual([expect.stringContaining('add expect: none')])
    const result = await run(server, { load, steps: [feed(server, { hold: '1ms', expect: 'none' })] })
    expect(result).toMatchObject({ completed: 1, failed: 0, held: { opened: 1, lost: 0 } })
  })

  it('fail if a redirect comes instead of the stream', async () => {
    const server = await feedServer('sse')
    const steps = [feed(server, { url: `${server.url}/moved`, hold: '1h' })]
    const { errors } = await run(server, { load: { users: 1, iterations: 1 }, steps })
    expect(errors).toEqual({ 'feed: 302 Found': 1 })
  })

  it('get the reply that they wait for when the load ends', async () => {
    const server = await feedServer('websocket')
    const result = await run(
      server,
      { load: { users: 2, ...LONG }, steps: [feed(server, { expect: 'any' })] },
      async () => {
        await opens(server, 2)
        setTimeout(() => server.publish(), 200)
      },
    )
    expect(result).toMatchObject({ failed: 0, cancelled: 0 })
  })

  it('leave a loop of holds when the load ends', async () => {
    const server = await feedServer('sse')
    const task = { steps: [feed(server, { hold: '1h' })], flow: [{ repeat: 100, do: ['feed'] }] }
    const result = await run(server, { load: { users: 2, ...LONG }, ...task }, () => opens(server, 2))
    expect(result).toMatchObject({ completed: 2, failed: 0, held: { opened: 2 } })
  })

  it('count a loss between two iterations as a failed one, without their token', async () => {
    const server = await feedServer('websocket')
    const steps = [
      visit(server, 'login', { once: 'user', extract: { token: '$.token' } }),
      feed(server, { hold: 'background', headers: { authorization: '{{step.token}}' } }, { once: 'user' }),
      visit(server, 'page'),
    ]
    const result = await run(
      server,
      {
        load: {
          stages: [
            { duration: '0s', target: 10 },
            { duration: '100ms', target: 10 },
            { duration: '0s', target: 0 },
            { duration: '1h', target: 0 },
          ],
          users: 1,
        },
        steps,
      },
      async () => {
        await until('the page is loaded', async () => server.visits.includes('/page'))
        await wait(100)
        for (const subscriber of server.open) subscriber.end(1011, subscriber.headers.authorization)
        await until('it is closed', async () => server.closed === 1)
      },
    )
    expect(result).toMatchObject({ failed: 1, held: { lost: 1 } })
    expect(JSON.stringify(result.errors)).not.toContain('secret-')
  })

  it('count a silence once, if a step waits on that WebSocket', async () => {
    const server = await feedServer('websocket')
    const steps = [
      feed(server, { hold: 'background', maxSilence: '100ms' }),
      { ...feed(server, { expect: 'any' }), name: 'wait' },
    ]
    const result = await run(server, { load: { users: 1, iterations: 1 }, steps })
    expect(result).toMatchObject({ failed: 1, held: { lost: 1 } })
    expect(Object.entries(result.errors)).toEqual([[expect.stringContaining('no message for 100ms'), 1]])
  })

  it('leave out their last pause after a conversation, as without a WebSocket', async () => {
    const server = await feedServer('websocket')
    const steps = [feed(server, { send: 'hi', expect: 'none' }, { thinkTime: '10m' })]
    expect(await run(server, { load: { users: 2, iterations: 2 }, steps })).toMatchObject({ completed: 2, failed: 0 })
  })

  it.each(['sse', 'sse over HTTP/2'] as const)('lose a stream with an error event (%s)', async (kind) => {
    const server = await feedServer(kind)
    server.onVisit = () => [...server.open][0]!.send('event: error\ndata: {"error":"token expired"}\n\n')
    const steps = [feed(server, { hold: 'background' }), visit(server, 'page', { thinkTime: '10m' })]
    const { errors } = await run(server, { load: { users: 1, iterations: 1 }, steps })
    expect(errors).toEqual({ 'feed: connection lost: error event in the stream: token expired': 1 })
  })

  it('count the silence at the end of a feed as a gap', async () => {
    const server = await feedServer('sse')
    server.onOpen = (subscriber) => subscriber.send()
    const steps = [feed(server, { hold: '1s', expect: 'events 1' })]
    const { chunks, firstChunk, gap } = await run(server, { load: { users: 1, iterations: 1 }, steps })
    expect(chunks).toBe(1)
    expect(Math.max(firstChunk!.max!, gap!.max ?? 0)).toBeGreaterThan(900)
  })

  it('go on after a loss with onFailure: continue', async () => {
    const server = await feedServer('sse')
    const steps = [feed(server, { hold: '1h', maxSilence: '100ms' }, { onFailure: 'continue' }), visit(server, 'after')]
    const result = await run(server, { load: { users: 1, iterations: 1 }, steps })
    expect(result).toMatchObject({ completed: 1, failed: 0, held: { lost: 1 } })
    expect(server.visits).toEqual(['/after'])
  })

  it('hold parallel streams, and leave both when one is lost', async () => {
    const server = await feedServer('sse over HTTP/2')
    const steps = [
      feed(server, { hold: '1h' }),
      { ...feed(server, { hold: '1h', maxSilence: '100ms' }), name: 'other' },
    ]
    const result = await run(server, {
      load: { users: 1, iterations: 1 },
      steps,
      flow: [{ parallel: ['feed', 'other'] }],
    })
    expect(result).toMatchObject({ completed: 1, failed: 1, held: { lost: 1 } })
    await closes(server)
  })

  it('leave with a falling ramp', async () => {
    const server = await feedServer('sse')
    const wave = [6, 6, 2, 2].map((users, i) => ({ duration: `${i % 2}s`, users }))
    const stages = Array.from({ length: 20 }, () => wave).flat()
    const result = await run(server, { load: { stages }, steps: [feed(server, { hold: 'end' })] }, async () => {
      await until('six have come', async () => server.open.size === 6)
      await until('two are left', async () => server.open.size === 2)
    })
    expect(result).toMatchObject({ completed: server.opened, failed: 0, held: { opened: server.opened, lost: 0 } })
  })

  it('pile up at a rate, beyond the limit of connections', async () => {
    const server = await feedServer('sse')
    const task = { load: { rate: 200, connections: 2, ...LONG }, steps: [feed(server, { hold: 'end' })] }
    const result = await run(server, task, () => until('20 are open', async () => server.open.size >= 20))
    expect(result).toMatchObject({ failed: 0, cancelled: 0, held: { opened: server.opened, lost: 0 } })
  })

  it('get no deadline over gRPC, and ask for events over SSE', async () => {
    const headers: object[] = []
    for (const server of [await feedServer('grpc'), await feedServer('sse')]) {
      server.onOpen = (subscriber) => headers.push(subscriber.headers)
      await run(server, { load: { users: 1, iterations: 1 }, steps: [feed(server, { hold: '1ms' })] })
    }
    expect(headers[0]).not.toHaveProperty('grpc-timeout')
    expect(headers[1]).toHaveProperty('accept', 'text/event-stream')
  })

  it('follow the example of the manual', async () => {
    const server = await feedServer('sse')
    const task = manualExample('held-connections.md', 'background', server.url)
    const result = await run(server, { ...task, load: { users: 2, ...LONG } }, () =>
      until('both browse', async () => server.visits.length >= 4),
    )
    expect(result).toMatchObject({ failed: 0, held: { opened: 2, lost: 0 } })
  })

  it('see a loss in Try once', async () => {
    const server = await feedServer('websocket')
    server.onOpen = (subscriber) => subscriber.end()
    const load = { users: 1, ...LONG }
    const tried = await tryOnce(
      requireTaskSpec({ load, steps: [feed(server, { hold: 'end' })], transport: { timeout: PATIENT } }),
    )
    expect(tried).toMatchObject({
      ok: false,
      steps: [{ ok: false, error: { message: expect.stringContaining('1011') } }],
    })
  })
})

describe('an endless stream without hold', () => {
  const task = (server: FeedServer, more: object = {}): object => ({
    load: { users: 2, iterations: 2 },
    request: server.request,
    transport: { timeout: '1s' },
    ...more,
  })

  it.each(['sse', 'grpc'] as const)('times out with a message that says what to write (%s)', async (kind) => {
    const server = await feedServer(kind)
    server.onOpen = (subscriber) => subscriber.send()
    const { errors } = await run(server, task(server))
    expect(Object.keys(errors)).toEqual([expect.stringContaining('add hold: end')])
    expect(Object.keys(errors)[0]!.includes('DEADLINE_EXCEEDED')).toBe(kind === 'grpc')
  })

  it('passes over gRPC if a check accepts the deadline', async () => {
    const server = await feedServer('grpc')
    const result = await run(server, task(server, { checks: ['grpc-status in OK,DEADLINE_EXCEEDED'] }))
    expect(result).toMatchObject({ completed: 2, failed: 0 })
  })

  it('has the same error over gRPC whichever side notices the deadline', async () => {
    const [server, { request }] = [await grpcServer(), await feedServer('grpc')]
    const { aggregate } = await runFlow({
      load: { users: 10, iterations: 40 },
      request: { ...request, url: `${server.url}Wait`, message: { count: 600_000 } },
      transport: { timeout: '200ms' },
    })
    const sent = aggregate.errors().filter(({ kind }) => kind !== 'connect-timeout')
    expect(sent).toMatchObject([{ kind: 'timeout', message: 'grpc 4 DEADLINE_EXCEEDED: no response within 200 ms' }])
  })

  it.each(['events 5', 'contains id'])('ends over gRPC with expect: %s', async (expected) => {
    const server = await feedServer('grpc')
    server.onOpen = (subscriber) => [1, 2, 3, 4, 5, 6].forEach(() => subscriber.send())
    const request = { ...server.request, expect: expected }
    const result = await run(server, task(server, { request, transport: {}, checks: ['$.id == 7'] }))
    expect(result).toMatchObject({ completed: 2, failed: 0, chunks: expected === 'events 5' ? 10 : 2 })
    await closes(server)
  })
})
