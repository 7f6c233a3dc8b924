import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { SendingEnd } from '../../../../src/main/app/lifecycle/sending-end.ts'
import type { Text } from '../../../../src/shared/messages/message.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }))
afterEach(() => void vi.useRealTimers())

function endOf(plannedMs: number | null, stays: boolean, once = 'teardown') {
  const request = { url: 'http://shop.test/' }
  const steps = [
    { name: 'page', request },
    { name: 'other', once, request },
  ]
  const notices: Text[] = []
  const spec = requireTaskSpec({ load: { users: 1, iterations: 9 }, transport: { timeout: '1s' }, steps })
  const end = new SendingEnd(spec, (text) => notices.push(text), stays)
  end.readView({ plannedMs, elapsedMs: 10_000 })
  return { end, notices }
}

test.each([
  ['the planned end', 600_000, true, 590_000],
  ['workers without a master have stopped', null, false, 60_000],
])('a teardown waits until %s, and for the last iteration', (_, plannedMs, stays, ms) => {
  const { end, notices } = endOf(plannedMs, stays)
  vi.advanceTimersByTime(ms)
  expect([end.isAwaited(), end.isAwaited(), notices.length]).toEqual([true, true, 1])
  vi.advanceTimersByTime(5000)
  expect(end.isAwaited()).toBe(false)
})

test('nothing waits for a run without a teardown', () => {
  expect(endOf(600_000, false, 'setup').end.isAwaited()).toBe(false)
})

test('a process that stays waits for its cluster if the run has no planned end', () => {
  const { end, notices } = endOf(null, true)
  vi.advanceTimersByTime(3_600_000)
  expect([end.isAwaited(), notices]).toEqual([true, []])
})
