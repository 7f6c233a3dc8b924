import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { SendingEnd } from '../../../../src/main/app/single-run/sending-end.ts'
import type { NodeRow, Notice } from '../../../../src/shared/contract/contract.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }))
afterEach(() => void vi.useRealTimers())

function endOf(plannedMs: number | null, otherRole: string, once = 'teardown') {
  const request = { url: 'http://shop.test/' }
  const steps = [
    { name: 'page', request },
    { name: 'other', once, request },
  ]
  const notices: Notice[] = []
  const spec = requireTaskSpec({ load: { users: 1, iterations: 9 }, transport: { timeout: '1s' }, steps })
  const end = new SendingEnd(spec, (notice) => notices.push(notice))
  end.readNodes([{ info: { role: otherRole, priority: 1 }, isThis: false, state: 'ready' }] as unknown as NodeRow[])
  end.readView({ plannedMs, elapsedMs: 10_000 })
  return { end, notices }
}

test.each([
  ['the planned end', 600_000, 'auto', 590_000],
  ['workers without a master have stopped', null, 'worker', 60_000],
])('a teardown waits until %s, and for the last iteration', (_, plannedMs, role, ms) => {
  const { end, notices } = endOf(plannedMs, role)
  vi.advanceTimersByTime(ms)
  expect([end.isAwaited(), end.isAwaited(), notices.length]).toEqual([true, true, 1])
  vi.advanceTimersByTime(5000)
  expect([end.isAwaited(), end.leftMs() <= 0]).toEqual([false, true])
})

test('nothing waits for a run without a teardown, or for one that another master may continue without an end', () => {
  expect(endOf(600_000, 'worker', 'setup').end.isAwaited()).toBe(false)
  const { end } = endOf(null, 'auto')
  expect([end.isAwaited(), end.leftMs()]).toEqual([false, Infinity])
})
