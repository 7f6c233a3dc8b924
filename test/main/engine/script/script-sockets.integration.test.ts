import { createServer } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { connect } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { WebSocketServer } from 'ws'
import { certificates } from '../../../support/certificates.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { runScript } from '../../../support/script-run.ts'

/** Runs k6 scripts with WebSockets through the whole engine, against a real server that echoes messages. */

async function startServer({ secure = false, ...options } = {}) {
  const seen = { requests: [], messages: [], closed: [], headers: [] }
  const answer = (request, response) => {
    seen.requests.push(request.url)
    response.end('{}')
  }
  const server = closing(secure ? createSecureServer(certificates().good, answer) : createServer(answer))
  const sockets = new WebSocketServer({
    server,
    verifyClient: ({ req }) => !req.url.startsWith('/private'),
    ...options,
  })
  onTestFinished(() => {
    for (const client of sockets.clients) client.terminate()
  })
  sockets.on('connection', (socket, request) => {
    seen.headers.push(request.headers)
    socket.on('close', (code) => seen.closed.push(code))
    socket.on('message', (data, isBinary) => {
      seen.messages.push(isBinary ? [...data] : data.toString())
      if (data.toString() === 'leave') socket.close(4001, 'bye')
      else socket.send(data, { binary: isBinary })
    })
    if (request.url === '/greeting') socket.send('hello')
  })
  const port = await portOf(server)
  return { base: `127.0.0.1:${port}`, seen, sockets }
}

const IMPORTS = `import ws from 'k6/ws'
  import http from 'k6/http'
  import { WebSocket } from 'k6/websockets'
  import { check, sleep } from 'k6'
`

/** Executes the body of the default function. What it logs with `note()` is returned as the checks of the run. */
async function run(base, body, { requests = 1, ...more } = {}) {
  const { aggregate } = await runFlow(
    {
      load: { connections: 1, requests },
      script: {
        file: 'chat.js',
        modules: {
          'chat.js': `${IMPORTS} const note = (text) => check(null, { [text]: () => true })
            export default function () {${body}}`,
        },
        env: { BASE: base },
      },
      ...more,
    },
    {},
  )
  const metrics = Object.fromEntries(aggregate.metrics().map(({ name, count }) => [name, count]))
  return { aggregate, metrics, notes: aggregate.checks().map(({ expression }) => expression) }
}

describe('ws.connect()', () => {
  it('exchanges messages until the script closes the socket', async () => {
    const { base, seen } = await startServer()
    const { aggregate, metrics, notes } = await run(
      base,
      `const response = ws.connect('ws://' + __ENV.BASE + '/chat/12', { headers: { 'X-User': 'ada' } }, (socket) => {
        socket.on('open', () => { note('open'); socket.send('one'); socket.ping() })
        socket.on('pong', () => { note('pong'); socket.sendBinary(new Uint8Array([1, 2]).buffer) })
        socket.on('message', (text) => note('message ' + text))
        socket.on('binaryMessage', (data) => {
          note('bytes ' + new Uint8Array(data).join())
          socket.setTimeout(() => { socket.close(); note('after close') }, 5)
        })
        socket.on('close', (code) => note('close ' + code))
        socket.on('error', (error) => note('error ' + error.error()))
      })
      note('status ' + response.status + ' ' + response.headers['Upgrade'])`,
      { requests: 3 },
    )
    expect(notes).toEqual([
      'open',
      'message one',
      'pong',
      'bytes 1,2',
      'close 1001',
      'after close',
      'status 101 websocket',
    ])
    expect(seen.headers[0]).toMatchObject({ 'x-user': 'ada', 'user-agent': 'stampede' })
    expect(metrics).toMatchObject({
      ws_sessions: 3,
      ws_msgs_sent: 6,
      ws_msgs_received: 6,
      ws_connecting: 3,
      ws_session_duration: 3,
      ws_ping: 3,
    })
    expect(aggregate.steps()).toMatchObject([{ name: 'WS /chat/{id}', requests: 3, failed: 0 }])
    expect(aggregate.ledger()).toMatchObject({ completed: 3, failed: 0 })
    await expect.poll(() => seen.closed).toEqual([1001, 1001, 1001])
  })

  it('waits for handlers that send requests, one after the other', async () => {
    const { base, seen } = await startServer()
    const { notes } = await run(
      base,
      `ws.connect('ws://' + __ENV.BASE + '/greeting', null, function (socket) {
        socket.on('open', () => socket.send('second'))
        socket.on('message', (text) => {
          note(text + ' begins')
          http.get('http://' + __ENV.BASE + '/' + text)
          sleep(0.02)
          note(text + ' ends')
          if (text === 'second') socket.close(1000)
        })
        socket.on('close', () => { http.get('http://' + __ENV.BASE + '/closed'); note('closed') })
      })
      note('end')`,
    )
    expect(notes).toEqual(['hello begins', 'hello ends', 'second begins', 'second ends', 'closed', 'end'])
    expect(seen.requests).toEqual(['/hello', '/second', '/closed'])
  })

  it('reports what the server does: closing with a code, and refusing', async () => {
    const { base } = await startServer()
    const { aggregate, notes } = await run(
      base,
      `ws.connect('ws://' + __ENV.BASE, (socket) => {
        socket.on('open', () => socket.send('leave'))
        socket.on('error', (error) => note(error.error()))
        socket.on('close', (code) => note('close ' + code))
      })
      const refused = ws.connect('ws://' + __ENV.BASE + '/private', { tags: { name: 'private' } }, () => note('never'))
      note(refused.status + ' ' + refused.body)`,
    )
    expect(notes).toEqual(['websocket: close 4001: bye', 'close 4001', '401 Unauthorized'])
    expect(aggregate.steps()).toMatchObject([{ name: 'WS /' }, { name: 'private', requests: 1, failed: 1 }])
    expect(aggregate.ledger()).toMatchObject({ completed: 1, failed: 1 })
  })

  it('fails the iteration with the error that a handler throws, and closes the socket', async () => {
    const { base, seen } = await startServer()
    const { aggregate } = await run(
      base,
      `ws.connect('ws://' + __ENV.BASE + '/greeting', (socket) => {
        socket.on('message', () => { throw new Error('unexpected greeting') })
      })`,
    )
    expect(aggregate.errors()).toMatchObject([
      { message: expect.stringMatching(/^chat\.js:\d+: unexpected greeting$/) },
    ])
    await expect.poll(() => seen.closed).toEqual([1001])
  })

  it('uses the certificates of the task', async () => {
    const { base } = await startServer({ secure: true })
    const body = `note(String(ws.connect('wss://' + __ENV.BASE, (socket) => socket.close()).status))
      note(String(http.get('https://' + __ENV.BASE).status))`
    const trusted = await run(base, body, { transport: { cacert: certificates().ca } })
    expect([trusted.notes, trusted.aggregate.errors()]).toEqual([['101', '200'], []])
    const unknown = await run(base, body)
    expect(unknown.notes).toEqual(['0'])
    expect(unknown.aggregate.errors()).toMatchObject([{ kind: 'tls' }, { kind: 'tls' }])
  })

  it('goes through a tunnel of the proxy', async () => {
    const { base } = await startServer()
    const tunnels = []
    const proxy = closing(createServer())
    proxy.on('connect', (request, client) => {
      tunnels.push(request.url)
      // Always connects to the server of this test, whatever the request asks for.
      const [host, port] = base.split(':')
      const target = connect(Number(port), host, () => client.write('HTTP/1.1 200 OK\r\n\r\n'))
      target.on('error', () => client.destroy()).pipe(client)
      client
        .on('error', () => {})
        .on('close', () => target.destroy())
        .pipe(target)
    })
    const { notes } = await run(
      base,
      `note(String(ws.connect('ws://' + __ENV.BASE, (socket) => socket.close()).status))`,
      { transport: { proxy: `http://127.0.0.1:${await portOf(proxy)}` } },
    )
    expect([notes, tunnels]).toEqual([['101'], [base]])
  })

  it('is closed when the run is stopped', async () => {
    const { base, seen } = await startServer()
    const code = `${IMPORTS} export default function () {
      ws.connect('ws://' + __ENV.BASE, (socket) => socket.setInterval(() => socket.send('tick'), 10))
    }`
    const bothSend = () =>
      expect.poll(() => [seen.headers.length, seen.messages.length > 0], { timeout: 60_000 }).toEqual([2, true])
    const { aggregate } = await runFlow(
      {
        load: { connections: 2, duration: '1m' },
        script: { file: 'chat.js', modules: { 'chat.js': code }, env: { BASE: base } },
      },
      { stop: { atMs: 0, graceMs: 100, after: bothSend } },
    )
    expect(aggregate.ledger()).toMatchObject({ started: 2, cancelled: 2 })
    await expect.poll(() => seen.closed.length).toBe(2)
  })
})

describe('new WebSocket()', () => {
  it('calls the listeners, and the iteration lasts until all sockets are closed', async () => {
    const { base, seen } = await startServer({ handleProtocols: () => 'chat' })
    const { aggregate, metrics, notes } = await run(
      base,
      `const socket = new WebSocket('ws://' + __ENV.BASE + '/live', ['chat', 'news'], { tags: { name: 'live' } })
      socket.binaryType = 'arraybuffer'
      note('state ' + socket.readyState)
      socket.onopen = () => {
        note('open ' + socket.readyState + ' ' + socket.protocol)
        socket.send('one')
        socket.send(new Uint8Array([3, 4]))
      }
      socket.addEventListener('message', ({ data }) => {
        http.get('http://' + __ENV.BASE + '/message')
        if (typeof data === 'string') return note(data)
        note('bytes ' + new Uint8Array(data).join())
        socket.close(3001, 'done')
      })
      socket.onclose = ({ code }) => note('close ' + code + ' ' + socket.readyState)
      note('end of function')`,
    )
    expect(notes).toEqual(['state 0', 'end of function', 'open 1 chat', 'one', 'bytes 3,4', 'close 3001 3'])
    expect(seen).toMatchObject({ closed: [3001], messages: ['one', [3, 4]], requests: ['/message', '/message'] })
    // Two messages and the close frame.
    expect(metrics).toMatchObject({ ws_sessions: 1, ws_msgs_sent: 3, ws_msgs_received: 2, ws_session_duration: 1 })
    expect(aggregate.steps()).toMatchObject([{ name: 'live', requests: 1 }, { name: 'GET /message' }])
  })

  it('lets a listener wait for a later message', async () => {
    const { base } = await startServer()
    const { notes } = await run(
      base,
      `const socket = new WebSocket('ws://' + __ENV.BASE)
      const next = () => new Promise((resolve) => { socket.onmessage = ({ data }) => resolve(data) })
      socket.onopen = async () => {
        for (const text of ['a', 'b']) {
          socket.send(text)
          note('reply ' + (await next()))
        }
        socket.close()
      }`,
    )
    expect(notes).toEqual(['reply a', 'reply b'])
  })

  it('reports a refusal to the listeners, and closes the sockets of a script that throws', async () => {
    const { base, seen } = await startServer()
    const refused = await run(
      base,
      `const socket = new WebSocket('ws://' + __ENV.BASE + '/private')
      socket.onerror = ({ error }) => note(error)
      socket.onclose = () => note('close')`,
    )
    expect(refused.notes).toEqual(['websocket: bad handshake', 'close'])
    const thrown = await run(
      base,
      `const socket = new WebSocket('ws://' + __ENV.BASE)
      socket.onopen = () => { throw new Error('no') }`,
    )
    expect(thrown.aggregate.errors()).toMatchObject([{ message: expect.stringMatching(/^chat\.js:\d+: no$/) }])
    await expect.poll(() => seen.closed).toEqual([1000])
  })
})

it('does not connect to hosts that the run may not reach', async () => {
  const { base, seen } = await startServer()
  const replies = []
  const { aggregate } = await runScript(
    { connections: 1, requests: 1 },
    async (host) => {
      const request = { url: `ws://${base}/`, headers: [], compresses: false, name: null, timeoutMs: 60_000 }
      replies.push(await host.connect(request, {}))
    },
    { mayReach: async () => false },
  )
  expect(replies).toMatchObject([{ status: 0, socket: null, error: { kind: 'other' } }])
  expect(aggregate.errors()[0].message).toContain('a public host that is not allowed')
  expect(seen.headers).toEqual([])
})
