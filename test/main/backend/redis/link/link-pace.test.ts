import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { LinkPace, PIECE_BYTES } from '../../../../../src/main/backend/redis/link/link-pace.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

test.each([
  { bytesPerSecond: 100_000, roundTripMs: 300, bytes: 3.5e6 },
  { bytesPerSecond: 40_000, roundTripMs: 20, bytes: 1e6 },
  { bytesPerSecond: 2.5e6, roundTripMs: 150, bytes: 30e6 },
  { bytesPerSecond: 12.5e6, roundTripMs: 40, bytes: 50e6 },
])(
  'a link is kept busy, and a heartbeat waits less than a second: %j',
  async ({ bytesPerSecond, roundTripMs, bytes }) => {
    const since = Date.now()
    let [freeAt, longestWaitMs] = [since, 0]
    const carried: number[] = []
    const ended = new LinkPace(roundTripMs, Date.now)
      .carryAll(Math.ceil(bytes / PIECE_BYTES), (pieces) => {
        carried.push(...pieces)
        freeAt = Math.max(freeAt, Date.now()) + (pieces.length * PIECE_BYTES * 1000) / bytesPerSecond
        longestWaitMs = Math.max(longestWaitMs, freeAt - Date.now())
        return new Promise((resolve) => setTimeout(resolve, freeAt + roundTripMs - Date.now()))
      })
      .then(() => Date.now() - since)
    await vi.advanceTimersByTimeAsync(60_000)
    expect(carried.length).toBe(Math.ceil(bytes / PIECE_BYTES))
    expect(carried.every((piece, i) => piece === i)).toBe(true)
    expect((bytes * 1000) / (await ended) / bytesPerSecond).toBeGreaterThan(0.85)
    expect(longestWaitMs).toBeLessThan(1000)
  },
)

test('a failed command ends the transfer', async () => {
  const command = vi.fn().mockRejectedValue(new Error('OOM'))
  await expect(new LinkPace(1).carryAll(100, command)).rejects.toThrow('OOM')
  expect(command.mock.calls.length).toBeLessThan(4)
})

test('a Redis that refuses PING can be measured, but one that is not connected cannot', async () => {
  const failing = (name: string) => ({ ping: () => Promise.reject(Object.assign(new Error('no'), { name })) })
  await expect(LinkPace.of(failing('ReplyError'))).resolves.toBeInstanceOf(LinkPace)
  await expect(LinkPace.of(failing('Error'))).rejects.toThrow('no')
})
