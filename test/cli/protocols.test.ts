import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { WebSocketServer } from 'ws'
import type { Summary } from '../../src/shared/results/summary.ts'
import { summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { SHOP_PROTO, startGrpcServer, type GrpcServer } from '../support/grpc-server.ts'
import { startNghttpd, type Nghttpd } from '../support/nghttpd.ts'
import { startRedis, type RedisServer } from '../support/redis.ts'
import { startChatApp } from '../support/chat-app.ts'
import { closing } from '../support/closing.ts'
import { manualExample } from '../support/manual-example.ts'

/** Runs every protocol from flags and from a task file, against independent server implementations. */
const folder = temporaryFolder()
const options = { dataDir: folder.path }
let nghttpd: Nghttpd
let redis: RedisServer
let grpc: GrpcServer
let events: Server
let eventsSent = 0
let chat: WebSocketServer
let messages = 0

beforeAll(async () => {
  ;[nghttpd, redis, grpc] = await Promise.all([startNghttpd(), startRedis(), startGrpcServer({ reflection: true })])
  events = createServer((_request, response) => {
    response.writeHead(200, { 'content-type': 'text/event-stream' })
    let n = 0
    const timer = setInterval(() => void (eventsSent++, response.write(`data: {"n":${++n}}\n\n`)), 20)
    response.on('close', () => clearInterval(timer))
  })
  events.listen(0, '127.0.0.1')
  await once(events, 'listening')
  chat = new WebSocketServer({ port: 0, host: '127.0.0.1' })
  chat.on('connection', (socket) => socket.on('message', (data, binary) => (messages++, socket.send(data, { binary }))))
  await once(chat, 'listening')
})
beforeEach(() => Object.assign(grpc, { calls: {}, written: 0, items: [], metadata: [] }))
afterAll(async () => {
  for (const socket of chat.clients) socket.terminate()
  chat.close()
  events.closeAllConnections()
  events.close()
  await Promise.all([nghttpd.stop(), redis.stop(), grpc.stop()])
  folder.remove()
})

async function run(...args: string[]): Promise<Summary> {
  const ended = await runCommand(['run', ...args, '--json'], options)
  expect(ended.stderr).not.toMatch(/problem/)
  expect(ended.code, ended.stderr).toBe(0)
  return summaryOf(ended)
}

function file(name: string, text: string): string {
  const path = join(folder.path, name)
  writeFileSync(path, text)
  return path
}

const chatUrl = (): string => `ws://127.0.0.1:${(chat.address() as { port: number }).port}/`

describe('run', () => {
  test.each(['welcome', 'socketio'])('logs a line for each WebSocket step, without the tokens: %s', async (text) => {
    const app = closing(await startChatApp())
    const task = { ...manualExample('websocket-steps.md', text, app.url), load: { connections: 3, requests: 6 } }
    const path = join(folder.path, `${text}.jsonl`)
    const summary = await run(file(`${text}.json`, JSON.stringify(task)), '--request-log', path)
    expect(summary.ledger).toMatchObject({ completed: 6, failed: 0 })
    const log = readFileSync(path, 'utf8')
    expect(log.trim().split('\n')).toHaveLength(app.log.length)
    for (const { token } of app.log) expect(log).not.toContain(token)
  })

  test('warns if expect cannot tell replies from the broadcasts of a chat room', async () => {
    const room = closing(await startChatApp())
    const warnings = async (text: string): Promise<string[]> => {
      const summary = await run(room.wsUrl, '--send', text, '--expect', `contains ${text}`, '-c', '4', '-n', '100')
      return summary.ending!.warnings.map(({ kind }) => kind)
    }
    expect(await warnings('hello')).toContain('extra-replies')
    expect(await warnings('<{{seq}}>')).not.toContain('extra-replies')
  })

  test('sends over HTTP/2 without TLS, and the server counts the same number of requests', async () => {
    const before = nghttpd.requests()
    const summary = await run(nghttpd.url, '--http2', '-r', '300', '-d', '1s')
    expect(summary.ledger).toMatchObject({ planned: 300, completed: 300, failed: 0 })
    // The log of nghttpd, from which the requests are counted, arrives a moment later.
    await expect.poll(() => nghttpd.requests() - before).toBe(300)
  })

  test('sends WebSocket messages, from flags and from a task file', async () => {
    messages = 0
    const byFlags = await run(chatUrl(), '--send', 'hello', '--expect', 'echo', '-r', '200', '-d', '1s')
    expect(byFlags.ledger).toMatchObject({ completed: 200, failed: 0 })
    expect(byFlags.statusCodes).toEqual({ 101: 200 })
    const task = file(
      'chat.yaml',
      `load: { connections: 5, requests: 100 }\nrequest:\n  url: ${chatUrl()}\n  send: '{"id":1}'\n  expect: contains "id"\nchecks: ['body contains "1"']\n`,
    )
    expect((await run(task)).ledger).toMatchObject({ completed: 100, failed: 0 })
    expect(messages).toBe(300)
  })

  test('sends bytes over TCP, from flags and from a task file', async () => {
    const url = `tcp://127.0.0.1:${redis.port}`
    const byFlags = await run(
      url,
      '--send-hex',
      Buffer.from('PING\r\n').toString('hex'),
      '--expect',
      'bytes 7',
      '--check',
      'body contains "PONG"',
      '-n',
      '500',
      '-c',
      '5',
    )
    expect(byFlags.ledger).toMatchObject({ completed: 500, failed: 0 })
    expect(byFlags.statusCodes).toEqual({})
    const task = file(
      'redis.yaml',
      `load: { rate: 100, duration: 1s }\nrequest: { url: '${url}', send: "PING\\r\\n", expect: 'until "\\r\\n"' }\n`,
    )
    expect((await run(task)).ledger).toMatchObject({ completed: 100, failed: 0 })
  })

  test('calls a gRPC method, from flags, from a task file, and with server reflection', async () => {
    const byFlags = await run(
      `${grpc.url}Add`,
      '--proto',
      SHOP_PROTO,
      '--message',
      '{"sku":"a {{seq}}","count":{{int 1 5}}}',
      '-H',
      'x-who: me',
      '-r',
      '200',
      '-d',
      '1s',
      '--check',
      '$.ok == true',
    )
    expect(byFlags.ledger).toMatchObject({ planned: 200, completed: 200, failed: 0 })
    expect(byFlags.checks.map(({ expression, passed }) => [expression, passed])).toEqual([
      ['$.ok == true', 200],
      ['grpc-status == OK', 200],
    ])
    expect(byFlags.stream).toBeUndefined()
    expect(grpc.metadata[0]!.get('x-who')).toEqual(['me'])
    copyFileSync(SHOP_PROTO, join(folder.path, 'shop.proto'))
    const task = file(
      'grpc.yaml',
      `load: { connections: 5, requests: 100 }\nrequest:\n  url: ${grpc.url}Add\n  proto: shop.proto\n  message: { sku: b, stock: { x: '{{seq}}' } }\n`,
    )
    expect((await run(task)).ledger).toMatchObject({ completed: 100, failed: 0 })
    expect((await run(`${grpc.url}Add`, '-n', '50', '-c', '2')).ledger).toMatchObject({ completed: 50, failed: 0 })
    expect(grpc.calls['Add']).toBe(350)
    expect(new Set(grpc.items.slice(0, 200).map(({ sku }) => sku)).size).toBe(200)
  })

  test('reports the messages of a gRPC stream, and the status of a refused call', async () => {
    const summary = await run(
      `${grpc.url}Watch`,
      '--proto',
      SHOP_PROTO,
      '--message',
      '{"count":10}',
      '-n',
      '30',
      '-c',
      '3',
    )
    expect(summary.stream).toMatchObject({
      chunks: 300,
      firstChunk: { unit: 'ms', p50: expect.any(Number) },
      gap: { max: expect.any(Number) },
    })
    expect(grpc.written).toBe(300)
    const refused = await runCommand(
      [
        'run',
        `${grpc.url}Fail`,
        '--proto',
        SHOP_PROTO,
        '--message',
        '{"count":7,"sku":"not yours"}',
        '-n',
        '10',
        '-c',
        '1',
        '--json',
      ],
      options,
    )
    expect(summaryOf(refused).errors).toMatchObject([
      { kind: 'check', message: 'grpc 7 PERMISSION_DENIED: not yours', count: 10 },
    ])
  })

  test('reads server-sent events until the expected number has arrived, from flags and from a task file', async () => {
    const url = `http://127.0.0.1:${(events.address() as AddressInfo).port}/`
    const ended = await runCommand(
      ['run', url, '--stream', 'sse', '--expect', 'events 3', '-n', '20', '-c', '5'],
      options,
    )
    expect(ended.code, ended.stderr).toBe(0)
    expect(ended.stdout).toMatch(
      /stream +60 chunks[\s\S]*to first chunk +p50 [\d.]+ ms[\s\S]*between chunks +p50 [\d.]+ ms/,
    )
    const task = file(
      'events.yaml',
      `load: { connections: 2, requests: 10 }\nrequest: { url: '${url}', stream: sse, expect: 'contains "\\"n\\":2"' }\nchecks: ['body contains "n"']\n`,
    )
    const summary = await run(task)
    expect(summary.ledger).toMatchObject({ completed: 10, failed: 0 })
    expect(summary.stream).toMatchObject({ chunks: 20 })
    // The server sends an event every 20 ms, but on a busy machine several can arrive together.
    expect(summary.stream!.gap.max).toBeGreaterThan(10)
    expect(eventsSent).toBeGreaterThanOrEqual(80)
  })

  test('explains what is wrong with a gRPC call and sends nothing', async () => {
    const before = { ...grpc.calls }
    const none = await runCommand(['run', `${grpc.url}Add`, '--proto', 'nowhere.proto', '-n', '1'], options)
    expect([none.code, none.stderr]).toEqual([
      2,
      expect.stringMatching(/--proto.*nowhere\.proto cannot be read: the file does not exist/),
    ])
    const wrong = await runCommand(
      ['run', `${grpc.url}Add`, '--proto', SHOP_PROTO, '--message', '{"skew":1}', '-n', '1'],
      options,
    )
    expect([wrong.code, wrong.stderr]).toEqual([
      2,
      expect.stringMatching(/request\.message: .*no field "skew" in shop\.v1\.Item/),
    ])
    const reflected = await runCommand(['run', `${grpc.url}Add`, '--message', '{"count":"many"}', '-n', '1'], options)
    expect([reflected.code, reflected.stderr]).toEqual([2, expect.stringMatching(/request\.message: count: /)])
    const other = await runCommand(['run', `${grpc.url}Remove`, '--proto', SHOP_PROTO, '-n', '1'], options)
    expect([other.code, other.stderr]).toEqual([2, expect.stringMatching(/no method Remove/)])
    expect(grpc.calls).toEqual(before)
  })

  test('names a flag that does not fit the protocol and sends nothing', async () => {
    const ended = await runCommand(['run', chatUrl(), '--send', 'x', '--expect', 'bytes 7', '-n', '1'], options)
    expect(ended.code).toBe(2)
    expect(ended.stderr).toMatch(/--expect.*bytes does not work over WebSocket/)
    const body = await runCommand(['run', chatUrl(), '--data', 'x', '-n', '1'], options)
    expect(body.code).toBe(2)
    expect(body.stderr).toMatch(/--data.*Requests over WebSocket have no body[\s\S]*Use send/)
  })
})
