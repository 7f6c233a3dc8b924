import { describe, expect, it } from 'vitest'
import { ErrorCounts } from '../../../../src/main/engine/measure/tally.ts'

describe('ErrorCounts', () => {
  it('counts by kind, status and message, most frequent first', () => {
    const counts = new ErrorCounts()
    counts.count('timeout', 0, 'no response')
    for (let i = 0; i < 3; i++) counts.count('check', 503, '503 Service Unavailable')
    expect(counts.drain()).toEqual([
      { kind: 'check', status: 503, message: '503 Service Unavailable', count: 3 },
      { kind: 'timeout', status: 0, message: 'no response', count: 1 },
    ])
    expect(counts.drain()).toEqual([])
  })

  it('limits the number of groups when every failure has a different message, without losing a count', () => {
    const counts = new ErrorCounts()
    for (let i = 0; i < 10_000; i++) counts.count('other', 0, `message ${i}`)
    const groups = counts.drain()
    expect(groups.length).toBeLessThan(60)
    expect(groups.reduce((sum, { count }) => sum + count, 0)).toBe(10_000)
  })
})
