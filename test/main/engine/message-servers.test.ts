import { once } from 'node:events'
import https from 'node:https'
import { afterAll, describe, expect, it } from 'vitest'
import { WebSocketServer } from 'ws'
import type { WebSocket } from 'ws'
import { tryOnce } from '../../../src/main/engine/try/try-once.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { certificates } from '../../support/certificates.ts'
import { portOf } from '../../support/closing.ts'
import { runTask } from '../../support/engine-run.ts'

/** Runs the engine over WebSocket against the ws package, and compares the counts of both sides. */

/** The tests run at the same time, so their servers stop after the last one. */
const stops: (() => unknown)[] = []
afterAll(async () => void (await Promise.all(stops.map((stop) => stop()))))

interface Chat {
  url: string
  messages: number
  sockets: number
  /** Close codes that clients sent. */
  codes: number[]
  /** Number of open connections. */
  open(): number
}

/** Starts a server with the `ws` package, which passes each message to `answer`. */
async function chat(
  answer: (socket: WebSocket, data: Buffer, binary: boolean) => void = (socket, data, binary) =>
    socket.send(data, { binary }),
  secure = false,
): Promise<Chat> {
  const server = secure ? https.createServer(certificates().good) : null
  const sockets = new WebSocketServer(server === null ? { port: 0, host: '127.0.0.1' } : { server })
  stops.push(() => sockets.close())
  const seen: Chat = { url: '', messages: 0, sockets: 0, codes: [], open: () => sockets.clients.size }
  sockets.on('connection', (socket) => {
    seen.sockets++
    socket.on('close', (code) => seen.codes.push(code))
    socket.on('message', (data, binary) => {
      seen.messages++
      answer(socket, data as Buffer, binary)
    })
  })
  if (server === null) await once(sockets, 'listening')
  if (server !== null) stops.push(() => server.close())
  const port = server === null ? (sockets.address() as { port: number }).port : await portOf(server)
  return Object.assign(seen, { url: `${secure ? 'wss' : 'ws'}://127.0.0.1:${port}/` })
}

describe.concurrent('WebSocket lane with the ws package', () => {
  it('sends messages at the target rate and counts each reply', async () => {
    const server = await chat()
    const counts = await runTask(server.url, {
      load: { rate: 500, duration: '2s' },
      request: { send: '{"id":1}', expect: 'echo' },
    })
    expect(counts).toMatchObject({
      lane: { lane: 'websocket' },
      planned: 1000,
      completed: 1000,
      failed: 0,
      statuses: { 101: 1000 },
    })
    expect(server.messages).toBe(1000)
  })

  it('runs many virtual users over TLS on two threads', async () => {
    const server = await chat(undefined, true)
    const counts = await runTask(server.url, {
      load: { connections: 20, requests: 2000 },
      request: { sendHex: '00ff', expect: 'echo' },
      threads: 2,
    })
    expect(counts).toMatchObject({ completed: 2000, failed: 0, connections: 20 })
    expect([server.messages, server.sockets]).toEqual([2000, 20])
  })

  it('fills variables into each message, and uses each number once', async () => {
    const seen = new Set<string>()
    const server = await chat((socket, data, binary) => (seen.add(String(data)), socket.send(data, { binary })))
    const counts = await runTask(server.url, {
      load: { rate: 200, duration: '1s' },
      request: { send: '{"n":{{seq}},"say":"{{vars.word}}"}', expect: 'echo' },
      vars: { word: 'a "quote"' },
      threads: 2,
    })
    expect(counts).toMatchObject({ completed: 200, failed: 0 })
    expect(seen).toEqual(new Set(Array.from({ length: 200 }, (_, i) => `{"n":${i + 1},"say":"a \\"quote\\""}`)))
  })

  it('checks the message that was expected', async () => {
    const server = await chat((socket) => (socket.send('not this one'), socket.send('{"ok":true}')))
    const good = await runTask(server.url, {
      load: { connections: 2, requests: 100 },
      request: { send: 'x', expect: 'contains "ok"' },
      checks: ['body == "{\\"ok\\":true}"', 'status == 101'],
    })
    expect(good).toMatchObject({ completed: 100, failed: 0, errors: [] })
    const poor = await runTask(server.url, {
      load: { connections: 2, requests: 100 },
      request: { send: 'x', expect: 'contains "ok"' },
      checks: ['body contains "no"'],
    })
    expect(poor).toMatchObject({ completed: 100, failed: 100 })
  })

  it('sends pings and waits for pongs', async () => {
    const server = await chat()
    expect(
      await runTask(server.url, {
        load: { connections: 3, requests: 300 },
        request: { send: 'are you there?', expect: 'pong' },
      }),
    ).toMatchObject({ completed: 300, failed: 0 })
    expect(server.messages).toBe(0)
  })

  it('only opens connections when there is no message to send, and closes them with code 1000', async ({ expect }) => {
    const server = await chat()
    expect(await runTask(server.url, { load: { rate: 100, duration: '1s' } })).toMatchObject({
      completed: 100,
      failed: 0,
    })
    expect(server.sockets).toBe(100)
    await expect.poll(() => server.codes.length).toBe(100)
    expect(new Set(server.codes)).toEqual(new Set([1000]))
  })

  it('reports the close code when the server closes a connection', async () => {
    let count = 0
    const server = await chat((socket, data, binary) =>
      ++count % 10 === 0 ? socket.close(1013, 'busy') : socket.send(data, { binary }),
    )
    const counts = await runTask(server.url, {
      load: { connections: 2, requests: 200 },
      request: { send: 'x', expect: 'echo' },
    })
    expect(counts).toMatchObject({
      completed: 200,
      failed: 20,
      errors: ['eof: closed by the server (1013 try again later): busy'],
    })
    expect(server.messages).toBe(200)
  })

  it('tries a message once, and shows the response headers and the reply', async () => {
    const server = await chat()
    const result = await tryOnce(
      requireTaskSpec({ load: { rate: 1, duration: '1s' }, request: { url: server.url, send: 'hello' } }),
    )
    expect(result).toMatchObject({ lane: { lane: 'websocket' }, ok: true, status: 101, body: 'hello' })
    expect(result.head).toMatch(/^HTTP\/1\.1 101 /)
  })
})
