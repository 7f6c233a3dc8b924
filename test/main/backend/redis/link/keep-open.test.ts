import { EventEmitter } from 'node:events'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { hasStuckClient, keepOpen } from '../../../../../src/main/backend/redis/link/keep-open.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** A client whose attempts hang until they are abandoned, as during an outage of the network. */
class Client extends EventEmitter {
  status = 'ready'
  attempts = 0

  enter(status: string): void {
    this.status = status
    this.emit(status)
  }

  async connect(): Promise<void> {
    this.attempts++
    this.enter('connecting')
  }

  disconnect(): void {
    this.enter('end')
  }
}

function kept(): { client: Client; stop: () => void } {
  const client = new Client()
  const stop = keepOpen(client, () => 100)
  onTestFinished(stop)
  return { client, stop }
}

test.each(['end', 'close', 'disconnecting', 'connect'])(
  'a client that stays in the status %s connects again',
  (status) => {
    const { client } = kept()
    client.enter(status)
    vi.advanceTimersByTime(15_100)
    expect(client.attempts).toBeGreaterThan(0)
  },
)

test('an outage of any length does not count as stuck', () => {
  const { client } = kept()
  client.enter('end')
  for (let second = 0; second < 600; second++) {
    vi.advanceTimersByTime(1000)
    expect(hasStuckClient()).toBe(false)
  }
  expect(client.attempts).toBeGreaterThan(30)
})

test('a client that cannot be made to try again is stuck after a minute, until it connects', () => {
  const { client } = kept()
  client.disconnect = () => undefined
  client.enter('connect')
  vi.advanceTimersByTime(55_000)
  expect(hasStuckClient()).toBe(false)
  vi.advanceTimersByTime(5000)
  expect(hasStuckClient()).toBe(true)
  client.enter('ready')
  expect(hasStuckClient()).toBe(false)
})

test('a client that is ready, or was closed on purpose, is left alone', () => {
  const { client, stop } = kept()
  vi.advanceTimersByTime(120_000)
  client.enter('end')
  stop()
  vi.advanceTimersByTime(120_000)
  expect([client.attempts, hasStuckClient(), vi.getTimerCount()]).toEqual([0, false, 0])
})
