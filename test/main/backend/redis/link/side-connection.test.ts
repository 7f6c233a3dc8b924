import { EventEmitter } from 'node:events'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { RedisClient } from '../../../../../src/main/backend/redis/link/clients.ts'
import { SideConnection } from '../../../../../src/main/backend/redis/link/side-connection.ts'

class Client extends EventEmitter {
  status = 'ready'
  ping = vi.fn(async () => 'PONG')
  disconnect(): void {
    this.status = 'close'
    this.emit('close')
  }
  reconnect(): void {
    this.status = 'ready'
    this.emit('ready')
  }
}

let main: Client
let side: SideConnection
let isOpen: Promise<boolean>
const TIMED_OUT = new Error('Command timed out')
/** Resolves with the client that a command is given. */
const used = (): Promise<Client> => side.use(async (client) => client as unknown as Client)

beforeEach(() => {
  vi.useFakeTimers()
  main = new Client()
  isOpen = Promise.resolve(true)
  side = new SideConnection(main as unknown as RedisClient, () => ({
    client: new Client() as unknown as RedisClient,
    isOpen,
  }))
})
afterEach(() => {
  side.close()
  vi.useRealTimers()
})

test('after a pause, a command is sent on a new connection, and the old one has 1.5 s for its replies', async () => {
  const former = await used()
  side.dropMainAfter(TIMED_OUT)
  const sent = vi.fn()
  const waiting = used().finally(sent)
  await vi.advanceTimersByTimeAsync(6499)
  expect(sent).not.toHaveBeenCalled()
  main.reconnect()
  expect([former, main]).not.toContain(await waiting)
  await vi.advanceTimersByTimeAsync(1499)
  expect(former.status).toBe('ready')
  await vi.advanceTimersByTimeAsync(1)
  expect(former.status).toBe('close')
})

test('after 8 s of silence, commands fail at once on the main connection', async () => {
  const former = await used()
  side.dropMainAfter(TIMED_OUT)
  const waiting = used()
  await vi.advanceTimersByTimeAsync(6500)
  expect([await waiting, await used()]).toEqual([main, main])
  expect(former.status).toBe('close')
})

test('nothing waits for a Redis that has closed the connection', async () => {
  const former = await used()
  main.disconnect()
  expect(await used()).toBe(main)
  expect(former.status).toBe('close')
})

test('closing ends the wait', async () => {
  side.dropMainAfter(TIMED_OUT)
  const waiting = used()
  side.close()
  expect(await waiting).toBe(main)
  await vi.advanceTimersByTimeAsync(0)
  expect(vi.getTimerCount()).toBe(0)
})

test('silence is noticed although nothing else is sent on the main connection', async () => {
  main.ping.mockRejectedValue(TIMED_OUT)
  void used()
  await vi.advanceTimersByTimeAsync(1000)
  expect(main.status).toBe('close')
})

test('a command is not sent on a connection that was closed while it opened', async () => {
  const opened = Promise.withResolvers<boolean>()
  isOpen = opened.promise
  const waiting = used()
  side.close()
  main.disconnect()
  opened.resolve(true)
  expect(await waiting).toBe(main)
})
