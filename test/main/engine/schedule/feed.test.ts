import { describe, it, expect } from 'vitest'
import { OpenFeed } from '../../../../src/main/engine/schedule/open-feed.ts'
import { ClosedFeed } from '../../../../src/main/engine/schedule/closed-feed.ts'
import { Schedule } from '../../../../src/main/engine/schedule/schedule.ts'
import type { ClosedLoad } from '../../../../src/shared/task/load/load.ts'
import { constant } from '../../../support/profiles.ts'

const load = (connections: number, requests: number | null): ClosedLoad => ({
  model: 'closed',
  connections,
  requests,
  durationMs: null,
  warmupMs: 0,
})

describe('OpenFeed', () => {
  it('starts arrivals that are due, but none after the given limit', () => {
    const started: number[] = []
    const feed = new OpenFeed(
      new Schedule({ profile: constant(100, 2000), share: [{ from: 0, to: 1 }], arrivals: 'uniform', seed: 1 }),
      (ms) => started.push(ms) > 0,
      { warmupMs: () => 0, dropped: () => {} },
    )
    feed.startDue(1500, 1000)
    expect(started).toHaveLength(100)
    expect(feed.ended(1500)).toBe(false)
    feed.startDue(2000, 3000)
    expect(started).toHaveLength(200)
    expect([feed.ended(1999), feed.ended(2000)]).toEqual([false, true])
  })

  it.each(['uniform', 'poisson'] as const)('drops %s arrivals in bulk when they cannot be started', (arrivals) => {
    let single = 0
    const counted = { warmup: 0, run: 0 }
    const schedule = new Schedule({ profile: constant(1e7, 2000), share: [{ from: 0, to: 1 }], arrivals, seed: 1 })
    const feed = new OpenFeed(schedule, () => ++single <= 10, {
      warmupMs: () => 500,
      dropped: (count, fromMs, toMs) => {
        expect(fromMs < 500).toBe(toMs <= 500)
        counted[fromMs < 500 ? 'warmup' : 'run'] += count
      },
    })
    feed.startDue(2000, 3000)
    expect(single).toBeLessThan(1000)
    expect(single + counted.warmup + counted.run).toBe(2e7)
    expect(counted.warmup / 5e6).toBeCloseTo(1, 2)
  })
})

describe('ClosedFeed', () => {
  function feedOf(part: Partial<ClosedLoad>): { feed: ClosedFeed; started: number[]; state: { outstanding: number } } {
    const state = { outstanding: 0 }
    const started: number[] = []
    const whole = { ...load(4, 10), ...part }
    const feed = new ClosedFeed(
      whole,
      [{ from: 0, to: 1 }],
      () => state.outstanding,
      (ms) => {
        started.push(ms)
        state.outstanding++
      },
    )
    return { feed, started, state }
  }

  it('keeps every virtual user busy until all iterations have started', () => {
    const { feed, started, state } = feedOf({})
    feed.startDue(0, 1000)
    expect(started).toHaveLength(4)
    state.outstanding = 1
    feed.startDue(5, 1000)
    expect(started).toHaveLength(7)
    state.outstanding = 0
    feed.startDue(9, 1000)
    expect([started.length, feed.ended(9)]).toEqual([10, true])
  })

  it('does not count warm-up iterations', () => {
    const { feed, started, state } = feedOf({ warmupMs: 100 })
    for (let ms = 0; ms < 300; ms += 10) {
      state.outstanding = 0
      feed.startDue(ms, 1000)
    }
    expect(started.filter((ms) => ms >= 100)).toHaveLength(10)
    expect(started.filter((ms) => ms < 100)).toHaveLength(40)
  })

  it('starts users as their number rises, and lets those that leave finish their iteration', () => {
    const users = {
      startRate: 0,
      pieces: [
        { durationMs: 400, target: 4 },
        { durationMs: 400, target: 0 },
      ],
    }
    const { feed, started, state } = feedOf({ requests: null, durationMs: 1000, users })
    const busy = (ms: number): number => {
      feed.startDue(ms, 1000)
      return state.outstanding
    }
    expect([0, 49, 50, 150, 250, 399].map(busy)).toEqual([0, 0, 1, 2, 3, 4])
    expect([500, 600].map(busy)).toEqual([4, 4])
    state.outstanding = 0
    expect([600, 750, 751].map(busy)).toEqual([2, 2, 2])
    state.outstanding = 0
    expect([751, 999].map(busy)).toEqual([0, 0])
    expect(started).toHaveLength(6)
  })

  it('ends with its duration or its limit, whichever comes first', () => {
    const { feed, started } = feedOf({ requests: null, durationMs: 1000 })
    feed.limit(500)
    feed.limit(700)
    feed.startDue(500, 1000)
    expect([started.length, feed.ended(499), feed.ended(500)]).toEqual([0, false, true])
  })
})
