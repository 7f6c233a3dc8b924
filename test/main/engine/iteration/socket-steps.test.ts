import { once } from 'node:events'
import { beforeEach, describe, expect, it } from 'vitest'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { startChatApp, type ChatApp } from '../../../support/chat-app.ts'
import { closing } from '../../../support/closing.ts'
import { PATIENT } from '../../../support/entries.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { manualExample } from '../../../support/manual-example.ts'
import { until } from '../../../support/until.ts'

let app: ChatApp
beforeEach(async () => {
  app = await startChatApp()
  return () => app.close()
})

const example = (text: string): Record<string, unknown> => manualExample('websocket-steps.md', text, app.url)
const ws = (path: string, request: object = {}, more: object = {}): object => ({
  request: { url: app.wsUrl + path, ...request },
  ...more,
})
const http = (path: string, more: object = {}): object => ({ request: { url: app.url + path }, ...more })
const io = (socketio: object, more: object = {}): object => ws('', { socketio }, more)
const login = (): object => http('/login', { extract: { token: '$.token' } })
const ONCE = { once: 'user' }

async function run(task: object, connections: number, requests: number) {
  const { aggregate, samples } = await runFlow({ ...task, load: { connections, requests } })
  return { ...aggregate.ledger(), ...aggregate.sent(), samples: JSON.stringify(samples) }
}

async function tried(steps: object[], timeout: string = PATIENT) {
  const load = { connections: 1, requests: 1 }
  return (await tryOnce(requireTaskSpec({ load, steps, transport: { timeout } }))).steps!
}

describe('WebSocket steps', () => {
  it('keep one WebSocket per user, opened with its token and cookies, as the manual shows', async () => {
    const result = await run(example('welcome'), 4, 12)
    expect(result).toMatchObject({ completed: 12, failed: 0, requests: app.log.length })
    expect(result.extraReplies).toBeUndefined()
    expect(['login', 'connect', 'message'].map(app.count)).toEqual([4, 4, 12])
    expect(new Set(app.handshakes.map(({ url }) => url)).size).toBe(4)
    for (const { url, headers } of app.handshakes) expect(headers.cookie).toBe(`sid=${url!.split('=')[1]}`)
    await until('all are closed', async () => app.closeCodes.length === 4)
    expect(new Set(app.closeCodes)).toEqual(new Set([1000]))
  })

  it('hold a WebSocket and close it, as the manual shows', async () => {
    const { aggregate } = await runFlow({ ...example('close: true'), load: { rate: 100, requests: 5 } })
    expect(aggregate.ledger()).toMatchObject({ completed: 5, failed: 0 })
    await until('all are closed', async () => app.closeCodes.length === 5)
    expect(app.handshakes).toHaveLength(5)
  })

  it('log in, and then send on a new WebSocket in each iteration', async () => {
    const steps = [login(), ws('/room?token={{step.token}}', { send: 'hello' }), ws('/news', { send: 'hello' })]
    expect(await run({ steps }, 1, 3)).toMatchObject({ completed: 3, failed: 0 })
    await until('all are closed', async () => app.closeCodes.length === 6)
  })

  it.each([
    ['/news', 1],
    ['/news?id={{uuid}}', 3],
  ])('open a new WebSocket in a loop only if the address changes: %s', async (path, handshakes) => {
    const steps = [ws(path, { send: 'hello {{uuid}}' }, { name: 'say' })]
    expect(await run({ steps, flow: [{ repeat: 3, do: ['say'] }] }, 1, 1)).toMatchObject({ completed: 1, failed: 0 })
    expect([app.handshakes.length, app.count('message')]).toEqual([handshakes, 3])
  })

  it('skip broadcasts, and pass values of a reply to the next step', async () => {
    app.answer = (socket, text) => ['{"to":"bob","id":1}', `{"to":"${text}","id":7}`].forEach((one) => socket.send(one))
    const steps = await tried([
      ws('/', { send: 'ann', expect: 'contains ann', headers: { 'x-n': '{{seq}}' } }, { extract: { id: '$.id' } }),
      ws('/', { send: 'n{{step.id}}', expect: 'matches n{{step.id}}' }, { checks: ['$.id == 1'] }),
    ])
    expect(steps).toMatchObject([
      { ok: true, status: 101, url: `${app.wsUrl}/`, extracted: { id: '7' } },
      { ok: false, sent: { body: 'n7' }, body: '{"to":"n7","id":7}' },
    ])
    expect(app.handshakes.map(({ headers }) => headers['x-n'])).toEqual(['1'])
  })

  it('count the messages that expect cannot tell from the reply', async () => {
    app.answer = (socket, text) => [text, text].forEach((one) => socket.send(one))
    const steps = [ws('/', { send: 'hello' }), ws('/', { expect: 'pong' })]
    expect(await run({ steps }, 1, 3)).toMatchObject({ failed: 0, extraReplies: 3 })
  })

  it('take a message that arrived during an earlier step, but only once', async () => {
    app.answer = (socket) => ['first', 'second', 'reply'].forEach((one) => socket.send(one))
    const next = ws('/', { expect: 'any' })
    const steps = await tried([ws('/', { sendHex: '00', expect: 'contains reply' }), next, next])
    expect(steps.map(({ body }) => body)).toEqual(['reply', 'first', 'second'])
  })

  it.each([true, false])('fail once if the WebSocket is lost, and open it again (used later: %s)', async (isUsed) => {
    app.requested = async () => {
      if (app.count('page') !== 1) return
      const [socket] = app.sockets.clients
      socket!.close(1012, 'deploy')
      await once(socket!, 'close')
    }
    const steps = [ws('/', {}, ONCE), http('/page'), ...(isUsed ? [ws('/', { send: 'x' })] : [])]
    const result = await run({ steps }, 1, 4)
    expect(result).toMatchObject({ completed: 4, failed: 1 })
    expect(result.samples).toMatch(/connection lost[^"]*1012/)
    expect(app.count('connect')).toBe(2)
  })

  it('report the status of a refused handshake', async () => {
    expect(await tried([ws('/room')])).toMatchObject([{ ok: false, status: 401 }])
  })

  it('time out without the reply', async () => {
    const [step] = await tried([ws('/', { send: 'a', expect: 'contains b' })], '100ms')
    expect(step!.error!.kind).toMatch(/timeout/)
  })

  it('are cancelled when the run is stopped', async () => {
    const task = { load: { connections: 2, duration: '1m' }, steps: [ws('/', { expect: 'any' })] }
    const after = (): Promise<unknown> => until('all are open', async () => app.count('connect') === 2)
    const { aggregate } = await runFlow(task, { stop: { atMs: 0, graceMs: 0, after } })
    expect(aggregate.ledger()).toMatchObject({ started: 2, cancelled: 2, failed: 0 })
  })
})

describe('Socket.IO steps', () => {
  it('log in, emit and wait for their own events, as the manual shows', async () => {
    expect(await run(example('socketio'), 4, 20)).toMatchObject({ completed: 20, failed: 0, requests: 48 })
    expect(['login', 'connect', 'order'].map(app.count)).toEqual([4, 4, 20])
    expect(app.handshakes).toHaveLength(4)
  })

  it.each([
    ['/orders', 'bad token'],
    ['/unknown', 'Invalid namespace'],
  ])('fail with the reason of connect_error: %s', async (namespace, reason) => {
    const [step] = await tried([io({ namespace, auth: { token: 'wrong' } })])
    expect(step!.error!.message).toContain(reason)
  })

  it('share a WebSocket between namespaces, and escape their values', async () => {
    for (const name of ['/', '/b'])
      app.io
        .of(name)
        .on('connection', (socket) =>
          socket.on('echo', (text: string, reply: (...values: unknown[]) => void) =>
            reply(text, name, Buffer.from('x')),
          ),
        )
    const steps = await tried([
      io({ emit: ['echo', 'say "你好"'], ack: true }, { extract: { text: '$[0]' }, checks: ['$[1] == "/"'] }),
      io({ namespace: '/b', emit: ['echo', '{{step.text}}'], ack: true }),
    ])
    expect(JSON.parse(steps[1]!.body)).toEqual(['say "你好"', '/b', { _placeholder: true, num: 0 }])
    expect(app.handshakes).toHaveLength(1)
  })

  it('give each parallel step its own acknowledgement', async () => {
    const waiting: (() => void)[] = []
    app.io.on('connection', (socket) =>
      socket.on('echo', (text: string, reply: (text: string) => void) => {
        if (waiting.unshift(() => reply(text)) === 2) waiting.splice(0).forEach((send) => send())
      }),
    )
    const steps = ['a', 'b'].map((name) =>
      io({ emit: ['echo', name], ack: true }, { name, checks: [`$[0] == "${name}"`] }),
    )
    expect(await run({ steps, flow: [{ parallel: ['a', 'b'] }] }, 1, 2)).toMatchObject({ completed: 2, failed: 0 })
    expect(app.handshakes).toHaveLength(2)
  })

  it('answer pings and requests of the server, and leave in good order', async () => {
    const { io: server, wsUrl } = closing(await startChatApp({ path: '/live', pingInterval: 10, pingTimeout: 60_000 }))
    const left = new Promise((resolve) =>
      server.on('connection', (socket) => {
        socket.on('disconnect', resolve).conn.once('heartbeat', () => socket.emit('there?', () => socket.emit('alive')))
      }),
    )
    const url = `${wsUrl}/live`
    const steps = await tried([{ request: { url, socketio: { on: 'alive' } } }, { request: { url, close: true } }])
    expect(steps).toMatchObject([{ ok: true, body: '[]' }, { ok: true }])
    expect(await left).toMatch(/client namespace disconnect|transport close/)
  })

  it('fail if the server disconnects them, or is not Socket.IO', async () => {
    app.io.on('connection', (socket) => socket.on('bye', () => socket.disconnect()))
    expect((await tried([io({ emit: 'bye', ack: true })]))[0]!.error!.message).toContain('disconnected')
    app.sockets.on('headers', () => setImmediate(() => app.sockets.clients.forEach((one) => one.send('hello'))))
    expect((await tried([ws('/plain', { socketio: {} })]))[0]!.error!.message).toContain('not a packet')
  })
})
