import { EventEmitter } from 'node:events'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { RedisClient } from '../../../../src/main/backend/redis/clients.ts'
import { SideConnection } from '../../../../src/main/backend/redis/side-connection.ts'

class Client extends EventEmitter {
  status = 'ready'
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
/** Resolves with the client that a command is given. */
const used = (): Promise<Client> => side.use(async (client) => client as unknown as Client)

beforeEach(() => {
  vi.useFakeTimers()
  main = new Client()
  side = new SideConnection(main as unknown as RedisClient, async () => new Client() as unknown as RedisClient)
})
afterEach(() => {
  side.close()
  vi.useRealTimers()
})

test('after a pause, a command is sent on a new connection, and the old one has 1.5 s for its replies', async () => {
  const former = await used()
  side.dropMain()
  const sent = vi.fn()
  const waiting = used().finally(sent)
  await vi.advanceTimersByTimeAsync(7999)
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
  side.dropMain()
  const waiting = used()
  await vi.advanceTimersByTimeAsync(8000)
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
  side.dropMain()
  const waiting = used()
  side.close()
  expect(await waiting).toBe(main)
  await vi.advanceTimersByTimeAsync(0)
  expect(vi.getTimerCount()).toBe(0)
})
