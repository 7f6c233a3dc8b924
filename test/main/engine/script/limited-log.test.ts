import { expect, onTestFinished, test, vi } from 'vitest'
import { keptLog } from '../../../../src/main/engine/script/limited-log.ts'

test('under load, lines are admitted at a rate, and the others are counted even if no line follows', () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const written: string[] = []
  const { admits, kept } = keptLog(String, (_, text) => void written.push(text))
  const admitted = (level, count) => Array.from({ length: count }).filter(() => admits(level)).length
  expect([admitted('info', 1000), admitted('error', 3), admitted('debug', 5)]).toEqual([200, 3, 0])
  vi.advanceTimersByTime(1000)
  expect(admitted('info', 100)).toBe(20)
  expect([kept.drain(), kept.drain()]).toEqual([{ scriptLog: { lines: [], dropped: 880 } }, {}])
  expect(written).toEqual([expect.stringContaining('Lines left out: 880.')])
})
