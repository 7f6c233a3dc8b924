import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { WebSocketServer } from 'ws'
import { LaneDriver, until } from './lane-driver.ts'

/** One connection of a server, for either protocol. */
interface Peer {
  socket: Socket
  send(text: string): void
  onMessage(listener: () => void): void
}

async function serve(lane: 'tcp' | 'websocket', accept: (peer: Peer) => void): Promise<string> {
  const server =
    lane === 'tcp'
      ? createServer((socket) => {
          socket.on('error', () => {})
          accept({ socket, send: (text) => socket.write(text), onMessage: (listener) => socket.on('data', listener) })
        }).listen(0, '127.0.0.1')
      : new WebSocketServer({ port: 0, host: '127.0.0.1', perMessageDeflate: true }).on(
          'connection',
          (ws, { socket }) =>
            accept({ socket, send: (text) => ws.send(text), onMessage: (listener) => ws.on('message', listener) }),
        )
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  return `${lane === 'tcp' ? 'tcp' : 'ws'}://127.0.0.1:${server.address().port}`
}

const replying = (text: string) => (peer: Peer) => peer.onMessage(() => peer.send(text))

describe.each(['tcp', 'websocket'] as const)('the %s lane', (lane) => {
  it('does not mistake the greeting on a new connection for the reply', async () => {
    // The limit of the wait for a greeting does not expire.
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    onTestFinished(() => void vi.useRealTimers())
    let greetings = 0
    const url = await serve(lane, (peer) => {
      const greeted = sleep(20).then(() => peer.send(`welcome ${++greetings}`))
      peer.onMessage(() => void greeted.then(() => peer.send('reply')))
    })
    const driver = new LaneDriver(lane, { url, request: { send: 'x' } })
    await driver.lane.warm(1)
    await until(() => greetings === 1)
    await sleep(20)
    const outcomes = await Promise.all([1, 2, 3, 4].map(() => driver.send()))
    await until(() => driver.lane.connections === 4)
    outcomes.push(...(await Promise.all([1, 2, 3, 4].map(() => driver.send()))))
    expect(outcomes.map(({ body }) => body)).toEqual(Array(8).fill('reply'))
  })

  it('stops waiting for a greeting on new connections if it turns out to be a broadcast', async () => {
    const events: string[] = []
    const url = await serve(lane, (peer) => {
      const tick = setTimeout(() => peer.send(`tick ${events.push('tick')}`), 300)
      peer.onMessage(() => {
        clearTimeout(tick)
        peer.send(`reply ${events.push('message')}`)
      })
    })
    const driver = new LaneDriver(lane, { url, request: { send: 'x' }, transport: { keepAlive: false } })
    await driver.lane.warm(1)
    await until(() => events.length === 1)
    await sleep(20)
    await expect.poll(() => driver.send().then(() => events.slice(-2))).toEqual(['message', 'message'])
  })

  it('continues to send small messages when the server reads again', async () => {
    let paused: Socket | undefined
    const url = await serve(lane, ({ socket }) => (paused = socket.pause()))
    const driver = new LaneDriver(lane, { url, request: { send: 'x'.repeat(15_000), expect: 'none' } })
    let sending = driver.send()
    await sending
    while ((await Promise.race([sending, sleep(200)])) !== undefined) sending = driver.send()
    paused!.resume()
    expect((await sending).result).toBeTypeOf('number')
  })

  it('reuses connections again after the server has dropped one', async () => {
    let [messages, most] = [0, 0]
    const url = await serve(lane, (peer) => {
      let replies = 0
      peer.onMessage(() => {
        if (++messages === 2) return void peer.socket.destroy()
        most = Math.max(most, ++replies)
        peer.send('reply')
      })
    })
    const driver = new LaneDriver(lane, { url, request: { send: 'x' } })
    await expect.poll(() => driver.send().then(() => most)).toBeGreaterThan(1)
  })
})

it('matches a TCP reply in UTF-8', async () => {
  const url = await serve('tcp', replying('成功 café\n'))
  const driver = new LaneDriver('tcp', { url, request: { send: 'x', expect: 'matches "成功 café"' } })
  expect(await driver.send()).toMatchObject({ result: 0 })
})
