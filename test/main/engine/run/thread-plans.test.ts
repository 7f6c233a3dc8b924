import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { keepingUsers, threadPlans, warmConnections } from '../../../../src/main/engine/run/thread-plans.ts'
import type { EnginePlan } from '../../../../src/main/engine/run/plan.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { measure } from '../../../../src/shared/cluster/split.ts'
import type { LoadSpec } from '../../../../src/shared/task/task.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const planOf = (load: LoadSpec, threads = 0): EnginePlan => ({
  runId: 'run',
  spec: { ...requireTaskSpec({ request: { url: 'http://shop/' }, load: { rate: 1, duration: '1s' } }), load },
  load: compileLoad(load),
  share: [{ from: 0, to: 1 }],
  threads,
  seed: 1,
})
const open = (rate: number, connections = 4000): EnginePlan => planOf({ rate, duration: '10s', connections })

describe('threadPlans', () => {
  it('divides shares and limits without a remainder', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 8 }), fc.integer({ min: 8, max: 5000 }), (threads, connections) => {
        const parts = threadPlans(open(1000, connections), threads, 'http1')
        expect(parts.reduce((sum, { share }) => sum + measure(share), 0)).toBeCloseTo(1, 9)
        expect(parts.reduce((sum, { maxConnections }) => sum + maxConnections, 0)).toBe(connections)
        expect(parts.every(({ maxConnections, maxInFlight }) => maxConnections > 0 && maxInFlight > 0)).toBe(true)
      }),
    )
  })

  it('keeps the in-flight limit of the node, even if the task allows more', () => {
    const bounded = (maxInFlight: number | null, threads: number): number[] =>
      threadPlans({ ...open(1000, 100), maxInFlight }, threads, 'http1').map((part) => part.maxInFlight)
    expect(bounded(7, 2)).toEqual([4, 3])
    expect(bounded(1_000_000, 2)).toEqual(bounded(null, 2))
  })

  it('gives every virtual user a connection', () => {
    const parts = threadPlans(planOf({ connections: 7, duration: '1s' }), 3, 'http1')
    expect(parts.reduce((sum, { maxConnections }) => sum + maxConnections, 0)).toBe(7)
    expect(parts.map((part) => warmConnections(part))).toEqual(parts.map(({ maxInFlight }) => maxInFlight))
  })
})

describe('warmConnections', () => {
  it('opens a connection for each virtual user of the start', () => {
    const warm = (load: LoadSpec): number => warmConnections(threadPlans(planOf(load), 1, 'http1')[0]!)
    expect(
      warm({
        stages: [
          { duration: '0s', users: 5 },
          { duration: '9s', users: 50 },
        ],
      }),
    ).toBe(5)
    expect(warm({ connections: 50, duration: '9s', ramp: '9s' })).toBe(0)
  })

  it('follows the peak rate within limits', () => {
    const warm = (rate: number, connections?: number): number =>
      warmConnections(threadPlans(open(rate, connections), 1, 'http1')[0]!)
    expect([warm(1), warm(1000), warm(1000, 5), warm(100_000)]).toEqual([1, 20, 5, 200])
  })

  it('opens no connection for a load that begins later', () => {
    const later = planOf({ rate: 1000, duration: '1s', startAfter: '1m' })
    expect(warmConnections(threadPlans(later, 1, 'http1')[0]!)).toBe(0)
  })
})

describe('keepingUsers', () => {
  it('leaves users on their threads, and divides new ones among the threads that have not ended', () => {
    const part = (from, to) => ({ from: from / 16, to: to / 16 })
    const shares = [[part(0, 2)], [part(2, 4)], [part(4, 6)]]
    expect(keepingUsers(shares, [part(1, 6), part(8, 12)], [false, true])).toEqual([
      [part(1, 2), part(8, 10)],
      [part(2, 4)],
      [part(4, 6), part(10, 12)],
    ])
  })
})
