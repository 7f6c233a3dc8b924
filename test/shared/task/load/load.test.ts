import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  arrivalsBetween,
  compileLoad,
  cumulative,
  instantOf,
  planBorders,
  plannedTotal,
  profileDuration,
  rateAt,
  usersAt,
  withRate,
} from '../../../../src/shared/task/load/load.ts'
import type { ClosedLoad, LoadProfile, OpenLoad } from '../../../../src/shared/task/load/load.ts'
import type { LoadSpec } from '../../../../src/shared/task/task.ts'

const rate = fc.oneof(
  fc.constant(0),
  fc.integer({ min: 1, max: 100_000 }),
  fc.double({ min: 0.1, max: 50_000, noNaN: true }),
)
const piece = fc.record({
  durationMs: fc.oneof(
    fc.constant(0),
    fc.integer({ min: 1, max: 600_000 }),
    fc.double({ min: 0.5, max: 1e5, noNaN: true }),
  ),
  target: rate,
})
const profile: fc.Arbitrary<LoadProfile> = fc.record({
  startRate: rate,
  pieces: fc.array(piece, { minLength: 1, maxLength: 8 }),
})

/** From 0 to 2,000/s in 10 s, constant for 5 s, then 500/s for 5 s. */
const course: LoadProfile = {
  startRate: 0,
  pieces: [
    { durationMs: 10_000, target: 2000 },
    { durationMs: 5000, target: 2000 },
    { durationMs: 0, target: 500 },
    { durationMs: 5000, target: 500 },
  ],
}

const closed = (spec: LoadSpec): ClosedLoad => {
  const plan = compileLoad(spec)
  if (plan.model !== 'closed') throw new Error('expected the closed model')
  return plan
}
const open = (spec: LoadSpec): OpenLoad => {
  const plan = compileLoad(spec)
  if (plan.model !== 'open') throw new Error('expected the open model')
  return plan
}

describe('load profile', () => {
  it('returns its rate, total and borders', () => {
    expect([0, 5000, 9999.999, 12_000, 15_000, 19_999, 20_000, -1].map((ms) => Math.round(rateAt(course, ms)))).toEqual(
      [0, 1000, 2000, 2000, 500, 500, 0, 0],
    )
    expect(plannedTotal(course)).toBe(10_000 + 10_000 + 2500)
    expect(profileDuration(course)).toBe(20_000)
    expect(planBorders(course)).toEqual([
      [0, 0],
      [10_000, 2000],
      [15_000, 2000],
      [15_000, 500],
      [20_000, 500],
    ])
  })

  it('plans exactly the given rate in every second at a constant rate', () => {
    const steady: LoadProfile = { startRate: 1000, pieces: [{ durationMs: 10_000, target: 1000 }] }
    const counts = new Array<number>(10).fill(0)
    for (let k = 1; k <= plannedTotal(steady); k++) counts[Math.floor(instantOf(steady, k - 0.5) / 1000)]!++
    expect(counts).toEqual(new Array(10).fill(1000))
  })

  it('has a planned total that never decreases and stays constant after the end', async () => {
    await fc.assert(
      fc.property(
        profile,
        fc.double({ min: -10, max: 1e6, noNaN: true }),
        fc.double({ min: 0, max: 1e5, noNaN: true }),
        (p, ms, more) => {
          const slack = 1e-12 * cumulative(p, Infinity)
          expect(cumulative(p, ms + more)).toBeGreaterThanOrEqual(cumulative(p, ms) - slack)
          expect(cumulative(p, profileDuration(p) + more)).toBeCloseTo(cumulative(p, Infinity), 4)
        },
      ),
    )
  })

  it('returns the time of each arrival as the exact inverse of the planned total', async () => {
    await fc.assert(
      fc.property(profile, fc.integer({ min: 0, max: 1e9 }), (p, part) => {
        const total = cumulative(p, Infinity)
        const n = total * (part / 1e9)
        const ms = instantOf(p, n)
        expect(ms).toBeLessThanOrEqual(profileDuration(p) * (1 + 1e-15))
        expect(Math.abs(cumulative(p, ms) - n)).toBeLessThanOrEqual(1e-9 * Math.max(1, total))
      }),
      { numRuns: 300 },
    )
  })

  it('is accurate to one nanosecond at a constant rate after hours', () => {
    const day: LoadProfile = { startRate: 33_333.25, pieces: [{ durationMs: 86_400_000, target: 33_333.25 }] }
    const n = 2_000_000_000.5
    expect(Math.abs(instantOf(day, n) - (n / 33_333.25) * 1000)).toBeLessThan(1e-6)
  })

  it('returns a time for every planned arrival and for no other', async () => {
    await fc.assert(
      fc.property(profile, (p) => {
        const total = plannedTotal(p)
        if (total > 0) expect(instantOf(p, total - 0.5)).toBeLessThan(Infinity)
        expect(instantOf(p, total + 0.5 + 1e-6 * total + 1e-9)).toBe(Infinity)
      }),
    )
  })

  it('returns the start of a pause for arrivals that are due then', () => {
    const pause: LoadProfile = {
      startRate: 10,
      pieces: [
        { durationMs: 1000, target: 10 },
        { durationMs: 0, target: 0 },
        { durationMs: 5000, target: 0 },
        { durationMs: 0, target: 10 },
        { durationMs: 1000, target: 10 },
      ],
    }
    expect(instantOf(pause, 10)).toBe(1000)
    expect(instantOf(pause, 10.5)).toBe(6050)
    expect(instantOf(pause, 0)).toBe(0)
  })
})

describe('arrivalsBetween', () => {
  it('returns the arrivals of a time window, so that each is in exactly one window', () => {
    expect(arrivalsBetween(course, 0, Infinity)).toEqual({ first: 1, end: 22_501 })
    const borders = [0, 1234.5, 10_000, 15_000.1, 20_000]
    const windows = borders.slice(1).map((to, i) => arrivalsBetween(course, borders[i]!, to))
    windows.forEach(({ first, end }, i) => {
      expect(instantOf(course, first - 0.5)).toBeGreaterThanOrEqual(borders[i]!)
      expect(instantOf(course, end - 1.5)).toBeLessThan(borders[i + 1]!)
      if (i > 0) expect(first).toBe(windows[i - 1]!.end)
    })
    expect(windows.at(-1)?.end).toBe(22_501)
    expect(arrivalsBetween(course, 5000, 5000)).toEqual({ first: 2501, end: 2501 })
  })
})

describe('withRate', () => {
  it('keeps the past unchanged, and the planned total continuous', async () => {
    await fc.assert(
      fc.property(profile, fc.double({ min: 0, max: 1, noNaN: true }), rate, (p, fraction, r) => {
        const end = profileDuration(p)
        const at = end * fraction
        const changed = withRate(p, at, r)
        const slack = 1e-9 * Math.max(1, cumulative(p, Infinity), cumulative(changed, Infinity))
        for (const ms of [0, at / 3, at / 2, at])
          expect(Math.abs(cumulative(changed, ms) - cumulative(p, ms))).toBeLessThanOrEqual(slack)
        expect(profileDuration(changed)).toBeCloseTo(end, 6)
        expect(Math.abs(cumulative(changed, end) - (cumulative(p, at) + (r * (end - at)) / 1000))).toBeLessThanOrEqual(
          slack,
        )
      }),
      { numRuns: 500 },
    )
  })

  it('uses the new rate until the end of the profile', () => {
    const changed = withRate(course, 1000.3, 700)
    expect(rateAt(changed, 1000.3)).toBe(700)
    expect(rateAt(changed, 19_999)).toBe(700)
    expect(rateAt(changed, 20_000)).toBe(0)
    expect(rateAt(withRate(course, 0, 5), 0)).toBe(5)
  })

  it('does not start a load before its startAfter', () => {
    const { profile: later } = open({ rate: 50, duration: '10s', startAfter: '1m' })
    const changed = withRate(withRate(later, 5000, 80), 30_000, 20)
    expect([0, 59_999, 60_000, 69_999].map((ms) => rateAt(changed, ms))).toEqual([0, 0, 20, 20])
    expect(plannedTotal(changed)).toBe(200)
    expect([64_999, 65_000].map((ms) => rateAt(withRate(changed, 65_000, 10), ms))).toEqual([20, 10])
  })

  it('changes nothing after the end', () => {
    expect(withRate(course, 20_000, 700)).toBe(course)
  })
})

describe('compileLoad', () => {
  it('accepts a rate with a duration', () => {
    expect(compileLoad({ rate: 500, duration: '30s' })).toEqual({
      model: 'open',
      profile: { startRate: 500, pieces: [{ durationMs: 30_000, target: 500 }] },
      warmupMs: 0,
      arrivals: 'uniform',
      maxConnections: 4000,
      maxInFlight: 5000,
    })
  })

  it('calculates the duration from the number of requests, with or without a ramp', async () => {
    await fc.assert(
      fc.property(
        fc.double({ min: 0.1, max: 1e5, noNaN: true }),
        fc.integer({ min: 1, max: 1e7 }),
        fc.integer({ min: 0, max: 60_000 }),
        (r, requests, rampMs) => {
          const { profile: p } = open({ rate: r, requests, ramp: `${rampMs}ms` })
          expect(plannedTotal(p)).toBe(requests)
          expect(cumulative(p, Infinity)).toBeCloseTo(requests, 3)
        },
      ),
    )
    expect(profileDuration(open({ rate: 100, requests: 1000 }).profile)).toBe(10_000)
    expect(profileDuration(open({ rate: 100, requests: 1000, ramp: '4s' }).profile)).toBe(12_000)
  })

  it('includes the ramp in the duration', () => {
    expect(open({ rate: 100, duration: '10s', ramp: '4s' }).profile).toEqual({
      startRate: 0,
      pieces: [
        { durationMs: 4000, target: 100 },
        { durationMs: 6000, target: 100 },
      ],
    })
    expect(open({ rate: 100, duration: '10s', ramp: '20s' }).profile).toEqual({
      startRate: 0,
      pieces: [{ durationMs: 10_000, target: 50 }],
    })
  })

  it('changes the rate linearly from one stage to the next, starting at 0', () => {
    expect(
      open({
        stages: [
          { duration: '2s', target: 2000 },
          { duration: '0s', target: 500 },
          { duration: '3s', target: 500 },
        ],
      }).profile,
    ).toEqual({
      startRate: 0,
      pieces: [
        { durationMs: 2000, target: 2000 },
        { durationMs: 0, target: 500 },
        { durationMs: 3000, target: 500 },
      ],
    })
  })

  it('adds the warm-up before the profile, at its first rate', () => {
    const plan = open({ stages: [{ duration: '2s', target: 200 }], warmup: '5s' })
    expect(plan.warmupMs).toBe(5000)
    expect(planBorders(plan.profile)).toEqual([
      [0, 200],
      [5000, 200],
      [5000, 0],
      [7000, 200],
    ])
    expect(plannedTotal(open({ rate: 10, duration: '1s', warmup: '1s' }).profile)).toBe(20)
  })

  it.each([
    [5, 500, 10],
    [47.5, 1000, 201],
    [33.3, 1500, 7],
  ])('plans exactly the given number of requests after the warm-up, at %d/s for %i ms', (rate, warmupMs, requests) => {
    const { profile } = open({ rate, requests, warmup: `${warmupMs}ms` })
    const { first, end } = arrivalsBetween(profile, warmupMs, Infinity)
    expect(end - first).toBe(requests)
  })

  it('limits the requests in flight by peak rate and timeout', () => {
    expect(open({ rate: 10, duration: '1s' })).toMatchObject({ maxInFlight: 1000, maxConnections: 4000 })
    expect(compileLoad({ rate: 1000, duration: '1s' }, 2000)).toMatchObject({ maxInFlight: 2000, maxConnections: 4000 })
    expect(compileLoad({ rate: 50_000, duration: '1s' }, 60_000)).toMatchObject({
      maxInFlight: 100_000,
      maxConnections: 4000,
    })
    expect(open({ rate: 10, duration: '1s', connections: 7, maxInFlight: 50 })).toMatchObject({
      maxInFlight: 50,
      maxConnections: 7,
    })
  })

  it('uses the closed model for connections without a rate', () => {
    expect(compileLoad({ connections: 50, duration: '10s', warmup: '2s' })).toEqual({
      model: 'closed',
      connections: 50,
      durationMs: 12_000,
      requests: null,
      warmupMs: 2000,
    })
    expect(compileLoad({ requests: 100 })).toEqual({
      model: 'closed',
      connections: 10,
      durationMs: null,
      requests: 100,
      warmupMs: 0,
    })
  })

  it('changes the number of virtual users linearly from one stage to the next', () => {
    const load = closed({
      stages: [
        { duration: '10s', users: 50 },
        { duration: '20s', users: 50 },
        { duration: '0s', users: 20 },
        { duration: '10s', users: 0 },
      ],
      warmup: '5s',
    })
    expect(load).toMatchObject({ connections: 50, durationMs: 45_000, requests: null, warmupMs: 5000 })
    expect(
      [0, 4999, 5000, 5099, 5100, 10_000, 15_000, 34_999, 35_000, 40_000, 44_999].map((ms) => usersAt(load, ms)),
    ).toEqual([50, 50, 0, 0, 1, 25, 50, 50, 20, 10, 0])
  })

  it('raises the virtual users from 0 within the ramp, and then keeps them', () => {
    const load = closed({ connections: 10, ramp: '10s', requests: 1000 })
    expect(load).toMatchObject({ connections: 10, durationMs: null, requests: 1000 })
    expect([0, 500, 5000, 10_000, 1e9].map((ms) => usersAt(load, ms))).toEqual([0, 1, 5, 10, 10])
    expect(closed({ connections: 10, duration: '1m', ramp: '0s' })).toEqual(closed({ connections: 10, duration: '1m' }))
  })

  it('delays the same arrivals by startAfter, whatever determines their number', () => {
    const loads: LoadSpec[] = [
      { rate: 50, duration: '10s' },
      { rate: 50, duration: '10s', ramp: '4s', warmup: '2s' },
      { rate: 7, requests: 100 },
      {
        stages: [
          { duration: '5s', target: 20 },
          { duration: '0s', target: 3 },
          { duration: '9s', target: 3 },
        ],
      },
    ]
    for (const load of loads) {
      const [now, later] = [open(load), open({ ...load, startAfter: '1m' })]
      const total = plannedTotal(now.profile)
      expect(later.warmupMs).toBe(60_000 + now.warmupMs)
      expect(profileDuration(later.profile)).toBeCloseTo(60_000 + profileDuration(now.profile), 6)
      expect(plannedTotal(later.profile)).toBe(total)
      expect([rateAt(later.profile, 59_999), arrivalsBetween(later.profile, 0, 60_000).end]).toEqual([0, 1])
      for (const n of [0.5, total / 2, total - 0.5])
        expect(instantOf(later.profile, n)).toBeCloseTo(60_000 + instantOf(now.profile, n), 6)
    }
    expect(compileLoad({ rate: 50, duration: '10s', startAfter: '0s' })).toEqual(open({ rate: 50, duration: '10s' }))
  })

  it('delays the same virtual users by startAfter, also with a fixed number of iterations', () => {
    const later = closed({ connections: 50, duration: '10s', warmup: '1s', startAfter: '1m' })
    expect(later).toMatchObject({ durationMs: 71_000, warmupMs: 61_000, requests: null })
    expect([0, 59_999, 60_000, 70_999].map((ms) => usersAt(later, ms))).toEqual([0, 0, 50, 50])
    const counted = closed({ connections: 50, requests: 1000, startAfter: '1m' })
    expect(counted).toMatchObject({ durationMs: null, requests: 1000 })
    expect([59_999, 60_000, 1e9].map((ms) => usersAt(counted, ms))).toEqual([0, 50, 50])
    const rising = closed({ connections: 50, duration: '10s', ramp: '10s', startAfter: '1m' })
    expect([60_000, 65_000, 69_999].map((ms) => usersAt(rising, ms))).toEqual([0, 25, 50])
  })

  it('refuses a load without an end', () => {
    expect(() => compileLoad({ rate: 5 })).toThrow('never ends')
    expect(() => compileLoad({ connections: 5 })).toThrow('never ends')
  })
})
