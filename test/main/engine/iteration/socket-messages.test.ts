import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { WebSocketServer, type ServerOptions, type WebSocket } from 'ws'
import { parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { startChatApp } from '../../../support/chat-app.ts'
import { closing } from '../../../support/closing.ts'
import { runCode } from '../../../support/code-run.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { manualExample } from '../../../support/manual-example.ts'
import { until } from '../../../support/until.ts'

/** A server that lists what it gets, binary messages in hexadecimal. By default it echoes them. */
async function serve(accept?: (socket: WebSocket) => void, options: ServerOptions = {}) {
  const server = new WebSocketServer({ port: 0, host: '127.0.0.1', ...options })
  const [got, handshakes]: [string[], IncomingMessage[]] = [[], []]
  server.on('connection', (socket, handshake) => {
    handshakes.push(handshake)
    socket.on('message', (data: Buffer, binary) => {
      got.push(binary ? `0x${data.toString('hex')}` : data.toString())
      if (accept === undefined) socket.send(data, { binary })
    })
    accept?.(socket)
  })
  await once(server, 'listening')
  onTestFinished(async () => {
    for (const socket of server.clients) socket.terminate()
    await new Promise((resolve) => server.close(resolve))
  })
  return { url: `ws://127.0.0.1:${(server.address() as AddressInfo).port}/`, got, handshakes }
}

async function run(task: object, iterations = 1) {
  const { aggregate, samples } = await runFlow({ load: { users: 1, iterations }, ...task })
  const held = samples.map(({ tally }) => tally.stream?.held?.lost ?? 0)
  const lost = held.reduce((sum, one) => sum + one)
  return { ...aggregate.ledger(), ...aggregate.sent(), lost, errors: aggregate.errors(), samples }
}

describe('a step that waits for messages', () => {
  const quotes = (socket: WebSocket): void =>
    ['{"price":1}', 'news', '{"price":0}', '{"price":2}', '{"price":3}', 'ready'].forEach((one) => socket.send(one))
  const connect = (url: string): object => ({ once: 'user', request: { url, expect: 'contains ready' } })
  const listen = (url: string): object => ({ request: { url, expect: 'contains price' }, checks: ['$.price > 0'] })

  it('takes those of earlier iterations, and the result counts the rest', async () => {
    const { url } = await serve(quotes)
    expect(await run({ steps: [connect(url), listen(url)] }, 3)).toMatchObject({ failed: 1, unreadMessages: 1 })
  })

  it('counts what is left when the WebSocket of an iteration is closed', async () => {
    const { url } = await serve(quotes)
    const steps = [{ request: { url, expect: 'contains ready' } }, listen(url)]
    expect(await run({ steps }, 2)).toMatchObject({ failed: 0, unreadMessages: 6 })
  })

  it('takes no message of an earlier iteration for the effect of a send', async () => {
    const { url } = await serve((socket) =>
      socket.on('message', (n: Buffer) =>
        [`{"n":${String(n)}}`, `{"n":${String(n)}}`, 'sent'].forEach((one) => socket.send(one)),
      ),
    )
    const steps = [
      { once: 'user', request: { url } },
      { request: { url, send: '{{seq}}', expect: 'contains sent' } },
      { request: { url, expect: 'contains {"n"' }, checks: ['$.n == {{seq}}'] },
    ]
    expect(await run({ steps }, 3)).toMatchObject({ failed: 0, unreadMessages: 3 })
  })

  it.each([
    ['beside it', { send: 'go' }, {}, [{ parallel: ['wait', 'cause'] }]],
    ['of code', {}, { before: 'pm.request.body = "go"' }, ['cause', 'wait']],
  ])('takes none for the effect of a send %s', async (_, message, code, flow) => {
    let count = 0
    const { url } = await serve((socket) =>
      socket.on('message', () => [`{"n":${++count}}`, `{"n":${count}}`, 'sent'].forEach((one) => socket.send(one))),
    )
    const steps = [
      { name: 'connect', once: 'user', request: { url } },
      { name: 'wait', request: { url, expect: 'contains {"n"' }, checks: ['$.n == {{seq}}'] },
      { name: 'cause', request: { url, expect: 'contains sent', ...message }, ...code },
    ]
    const result = await runCode({ steps, flow }, { iterations: 2 })
    expect(result.steps.flatMap(({ failure }) => failure ?? [])).toEqual([])
  })

  it('takes the events of Socket.IO in the same way, which may connect with variables', async () => {
    const app = closing(await startChatApp())
    app.io.on('connection', (socket) =>
      socket.on('join', (_: unknown, acknowledge: () => void) => {
        for (const price of [1, 0, 2]) for (const name of ['quote', 'other']) socket.emit(name, { price })
        acknowledge()
      }),
    )
    const steps = [
      { once: 'user', request: { url: app.wsUrl, socketio: { emit: ['join', { id: '{{seq}}' }], ack: true } } },
      { request: { url: app.wsUrl, socketio: { on: 'quote' } }, checks: ['$[0].price > 0'] },
    ]
    expect(await run({ steps }, 2)).toMatchObject({ completed: 2, failed: 1, unreadMessages: 1 })
  })
})

describe.for([undefined, "pm.request.headers.add({ key: 'x-a', value: '1' })"])(
  'a link, with the code %s',
  (before) => {
    async function follow(linkOf: (own: string, other: string) => string) {
      const other = await serve()
      const own = await serve((socket) => socket.on('message', () => socket.send(JSON.stringify({ link }))))
      const link = linkOf(own.url, other.url)
      const { steps } = await runCode({
        steps: [
          { request: { url: own.url, send: 'where' }, extract: { link: '$.link' } },
          { request: { url: `${own.url}{{raw step.link}}`, send: 'at {{step.link}}' }, before },
        ],
      })
      const paths = [...own.handshakes, ...other.handshakes].map(({ url }) => url)
      return { failure: steps[1]!.failure, paths, last: own.got.at(-1)!.replace(link, 'LINK') }
    }

    it.for(['ws', 'http'])('with %s leads to its path on the server of the step', async (scheme) => {
      const followed = await follow((own) => `${own.replace('ws', scheme)}room`)
      expect(followed).toEqual({ failure: null, paths: ['/', '/room'], last: 'at LINK' })
    })

    it.for(['ws', 'http'])('with %s fails the step if it names another server', async (scheme) => {
      const followed = await follow((_, other) => `${other.replace('ws', scheme)}room`)
      expect(followed).toEqual({ failure: expect.stringContaining('cannot go there'), paths: ['/'], last: 'where' })
    })
  },
)

describe('a heartbeat', () => {
  it('is sent during a hold and answers the server, as the manual shows', async () => {
    const { url, got } = await serve((socket) => {
      socket.send('{"type":"ping"}')
      socket.on('message', (data: Buffer) => data.includes('alive') && socket.send('alive'))
    })
    const task = manualExample('websocket-steps.md', 'heartbeat', url) as { request: { heartbeat: object } }
    Object.assign(task.request.heartbeat, { every: '100ms' })
    const after = (): Promise<unknown> => until('two heartbeats have arrived', async () => got.length >= 3)
    const load = { users: 1, duration: '10m' }
    const { aggregate } = await runFlow({ ...task, load }, { stop: { atMs: 0, graceMs: 60_000, after } })
    expect(got).toContain('{"type":"pong"}')
    const times = got.flatMap((text) => (JSON.parse(text) as { at?: number }).at ?? [])
    expect(times.at(-1)).toBeGreaterThan(times[0]!)
    expect(aggregate.sent()).toMatchObject({ requests: 1 })
  })

  it('without an answer loses its WebSocket', async () => {
    const { url, got } = await serve(() => {})
    const request = { url, hold: '10m', heartbeat: { every: '100ms', send: 'beat' } }
    const { errors, ...result } = await run({ steps: [{ request }], transport: { timeout: '5s' } })
    expect(result).toMatchObject({ failed: 1, lost: 1 })
    expect([errors.map(({ message }) => message), got]).toEqual([[expect.stringContaining('heartbeat')], ['beat']])
  }, 60_000)

  it.each([
    [{ send: 'beat {{seq}}', expect: 'contains ok' }, 'message', 'beat 1'],
    [{ sendHex: '0{{seq}}', expect: 'contains ok' }, 'message', '\x01'],
    [{}, 'ping', 'heartbeat'],
  ])('goes on while a step waits, which does not get its answer: %o', async (heartbeat, event, payload) => {
    const { url } = await serve((socket) =>
      socket.once(event, (data: Buffer) => {
        if (event === 'message') socket.send('ok')
        socket.send(JSON.stringify({ got: data.toString() }))
      }),
    )
    const request = { url, expect: 'any', heartbeat: { every: '100ms', ...heartbeat } }
    const steps = [{ request, checks: [`$.got == ${JSON.stringify(payload)}`] }]
    expect(await run({ steps })).toMatchObject({ completed: 1, failed: 0, requests: 1 })
  })

  it.each([
    [{ heartbeat: {} }, 'heartbeat.every'],
    [{ heartbeat: { every: 1, send: 'a' } }, 'heartbeat.expect'],
    [{ heartbeat: { every: 1, expect: 'echo' } }, 'heartbeat.expect'],
    [{ heartbeat: { every: 1, send: 'a', expect: 'contains {{seq}}' } }, 'heartbeat.expect'],
    [{ heartbeat: { every: 1, send: '{{step.none}}', expect: 'none' } }, 'heartbeat.send'],
    [{ heartbeat: { reply: { to: 'any', send: 'a' } } }, 'heartbeat.reply.to'],
    [{ heartbeat: { reply: { to: 'contains a' } } }, 'heartbeat.reply.send'],
    [{ heartbeat: { every: 1 }, socketio: {} }, 'heartbeat'],
    [{ sendHex: 'x{{seq}}' }, 'sendHex'],
  ])('is refused if it cannot work: %j', (request, path) => {
    const url = 'ws://chat.test/'
    const steps = [{ request: { url, ...request } }, { request: { url, send: 'b' } }]
    expect(parseTaskSpec({ load: { users: 1, iterations: 1 }, steps })).toMatchObject({
      problems: [{ path: `steps[0].request.${path}` }],
    })
  })
})

describe('binary messages', () => {
  it('take variables, in steps and in a single request', async () => {
    const { url, got } = await serve()
    await run({ request: { url, sendHex: '08 0{{seq}} ff' } }, 2)
    await run({ vars: { a: 'AQ==' }, steps: [{ request: { url, sendBase64: '{{vars.a}}{{vars.a}}Ag' } }] })
    expect(got).toEqual(['0x0801ff', '0x0802ff', '0x010102'])
  })

  it('fail their step if the values give no bytes', async () => {
    const { url, handshakes } = await serve()
    const { errors } = await run({ steps: [{ request: { url, sendHex: '{{seq}}' } }] })
    expect(errors).toMatchObject([{ count: 1, message: expect.stringContaining('not hexadecimal') as string }])
    expect(handshakes).toEqual([])
  })
})

describe('code', () => {
  it('sets messages and the headers of handshakes, and reads binary replies', async () => {
    const { url, got, handshakes } = await serve()
    const steps = [
      {
        before: "pm.variables.set('move', Buffer.from([8, 0, 255]).toString('base64'))",
        request: { url: `${url}?a=1`, sendBase64: '{{step.move}}' },
        after: "pm.variables.set('reply', pm.response.stream.toString('hex'))",
      },
      { before: 'pm.request.body.raw += "!"', request: { url, send: '{{step.reply}}', expect: 'echo' } },
      { before: 'pm.request.body = pm.request.body.bytes()', request: { url, send: 'A', close: true } },
      { before: 'pm.request.body = new Uint8Array([200])', request: { url, expect: 'any' } },
    ]
    const code = { before: "pm.request.headers.upsert({ key: 'x-trace', value: pm.info.requestName })" }
    await runCode({ code, steps: steps.map((step, i) => ({ name: `s${i}`, ...step })) })
    expect(got).toEqual(['0x0800ff', '0800ff!', '0x41', '0xc8'])
    expect(handshakes.map(({ url: path, headers }) => [path, headers['x-trace'], headers['content-type']])).toEqual([
      ['/?a=1', 's0', undefined],
      ['/?a=1', 's3', undefined],
    ])
  })

  it('leaves a WebSocket the headers of its first step when a later one opens it again', async () => {
    const { url, handshakes } = await serve()
    const steps = [
      { request: { url, headers: { 'User-Agent': 'own' }, send: 'a', close: true } },
      { before: "pm.request.headers.upsert({ key: 'x-trace', value: '1' })", request: { url, send: 'b' } },
    ]
    await runCode({ steps })
    expect(handshakes[1]!.headers).toMatchObject({ 'user-agent': 'own', 'x-trace': '1' })
  })

  it('sets the event of a Socket.IO step', async () => {
    const app = closing(await startChatApp())
    const got: unknown[] = []
    app.io.on('connection', (socket) =>
      socket.on('bid', (n: number, acknowledge: () => void) => (got.push(n), acknowledge())),
    )
    const before = 'pm.request.body.raw = [...JSON.parse(pm.request.body.raw), 7]'
    await runCode({ steps: [{ before, request: { url: app.wsUrl, socketio: { emit: 'bid', ack: true } } }] })
    expect(got).toEqual([7])
  })
})

it('a reply that is an error of JSON-RPC fails its step, unless a check names it', async () => {
  const error = '{"jsonrpc":"2.0","id":1,"error":{"code":-32601,"message":"unknown method"}}'
  const { url } = await serve((socket) => socket.on('message', () => socket.send(error)))
  const request = { url, send: '{"jsonrpc":"2.0","id":1,"method":"a"}' }
  const { steps } = await runCode({ steps: [{ request, checks: ['$.error.code == -32601'] }, { request }] })
  expect(steps.map(({ failure }) => failure)).toEqual([null, 'JSON-RPC error -32601 unknown method'])
  expect(await run({ request })).toMatchObject({ failed: 1 })
})

describe('permessage-deflate', () => {
  const offer = (text: string): object => ({ 'Sec-WebSocket-Extensions': text })
  const send = `{{seq}} ${'the same words '.repeat(3000)}`

  it.each([
    ['permessage-deflate', {}],
    ['permessage-deflate; server_no_context_takeover', {}],
    ['permessage-deflate; client_max_window_bits', { clientMaxWindowBits: 9, serverMaxWindowBits: 10 }],
  ])('compresses in both directions, in steps and in a single request: %s', async (text, settings) => {
    const { url } = await serve(undefined, { perMessageDeflate: { threshold: 0, ...settings } })
    const request = { url, headers: offer(text), send, expect: 'echo' }
    for (const task of [{ request }, { steps: [{ once: 'user', request }, { request }] }]) {
      const result = await run(task, 3)
      expect(result).toMatchObject({ completed: 3, failed: 0 })
      expect(Math.max(result.bytesSent, result.bytesReceived)).toBeLessThan(send.length / 10)
    }
  })

  it('limits the size of an inflated message', async () => {
    const { url } = await serve((socket) => socket.send(Buffer.alloc(17 * 2 ** 20)), { perMessageDeflate: true })
    const { errors } = await run({ steps: [{ request: { url, headers: offer('permessage-deflate'), expect: 'any' } }] })
    expect(errors).toMatchObject([{ kind: 'protocol', message: expect.stringContaining('16 MiB') as string }])
  })
})
