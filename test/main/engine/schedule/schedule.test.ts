import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Schedule } from '../../../../src/main/engine/schedule/schedule.ts'
import type { Share } from '../../../../src/shared/cluster/cluster.ts'
import {
  arrivalsBetween,
  cumulative,
  instantOf,
  plannedTotal,
  profileDuration,
  withRate,
} from '../../../../src/shared/task/load/load.ts'
import type { LoadProfile } from '../../../../src/shared/task/load/load.ts'
import { positionAfterChange, withEarlierTotal } from '../../../../src/shared/task/load/profile-arrivals.ts'
import { withOldPiecesMerged } from '../../../../src/shared/task/load/merged-profile.ts'
import { intervals, subdivide } from '../../../../src/shared/cluster/split.ts'
import { constant, profiles, rate } from '../../../support/profiles.ts'

const WHOLE: Share = [{ from: 0, to: 1 }]
const kinds = fc.constantFrom<'uniform' | 'poisson'>('uniform', 'poisson')

function create(profile: LoadProfile, share: Share = WHOLE, arrivals: 'uniform' | 'poisson' = 'uniform'): Schedule {
  return new Schedule({ profile, share, arrivals, seed: 11 })
}

/** Takes all arrivals that are due before `ms`. */
function takeUntil(schedule: Schedule, ms: number): number[] {
  const taken: number[] = []
  while (schedule.next < ms) {
    taken.push(schedule.next)
    schedule.markStarted()
  }
  return taken
}

describe('Schedule', () => {
  it('makes arrival n due when the planned total reaches n - 1/2', async () => {
    await fc.assert(
      fc.property(profiles, (profile) => {
        const all = takeUntil(create(profile), Infinity)
        expect(all).toHaveLength(plannedTotal(profile))
        all.forEach((ms, i) =>
          expect(ms).toBeCloseTo(Math.min(instantOf(profile, i + 0.5), profileDuration(profile)), 4),
        )
      }),
    )
  })

  it('agrees with the master on the second of each arrival, also on a boundary, before a pause and at the end', async () => {
    // Whole seconds and odd rates put many arrivals exactly on the boundary between two seconds.
    const target = fc.oneof(fc.constantFrom(0, 0.3, 0.5, 2.5), fc.integer({ min: 0, max: 301 }))
    const piece = fc.record({ durationMs: fc.constantFrom(0, 1000, 1000, 2000, 3000, 5000), target })
    const stages = fc.record({ startRate: target, pieces: fc.array(piece, { minLength: 1, maxLength: 6 }) })
    await fc.assert(
      fc.property(stages, (profile) => {
        const schedule = create(profile)
        for (let ms = 0; ms < profileDuration(profile); ms += 1000) {
          const { first, end } = arrivalsBetween(profile, ms, ms + 1000)
          expect(takeUntil(schedule, ms + 1000), `from ${ms} ms`).toHaveLength(end - first)
        }
        expect(schedule.next).toBe(Infinity)
      }),
      { numRuns: 300 },
    )
  })

  it('sends no random arrival at or after the end', () => {
    for (let seed = 0; seed < 20; seed++) {
      const schedule = new Schedule({ profile: constant(1.25, 2000), share: WHOLE, arrivals: 'poisson', seed })
      expect(takeUntil(schedule, 2000)).toHaveLength(3)
    }
  })

  it('returns the same later arrivals whether earlier ones were marked as started in bulk or one by one', async () => {
    const share = fc
      .tuple(fc.integer({ min: 1, max: 4 }), fc.nat(3))
      .map(([parts, i]) => subdivide(WHOLE, parts)[i % parts]!)
    const ms = fc.double({ min: 0, max: 9000, noNaN: true })
    const changes = fc.array(fc.record({ untilMs: ms, fromMs: ms, share, rate: fc.option(rate()) }), { maxLength: 4 })
    await fc.assert(
      fc.property(profiles, kinds, share, changes, ms, (profile, kind, first, steps, limitMs) => {
        const both = [create(profile, first, kind), create(profile, first, kind)] as const
        const [together, single] = both
        for (const one of both) one.limit(limitMs + 2000)
        for (const { untilMs, fromMs, share, rate } of steps) {
          const count = together.markStartedBefore(untilMs) + takeUntil(together, untilMs).length
          expect(count).toBe(takeUntil(single, untilMs).length)
          for (const one of both)
            if (rate === null) one.setShare(share, fromMs)
            else one.setProfile(withRate(one.profile, fromMs, rate))
        }
        expect(takeUntil(together, Infinity)).toEqual(takeUntil(single, Infinity))
      }),
    )
  })

  it('plans exactly the target rate in each second, including the first', () => {
    const schedule = create(constant(1000, 5000))
    for (let second = 1; second <= 5; second++) expect(takeUntil(schedule, second * 1000)).toHaveLength(1000)
    expect(schedule.next).toBe(Infinity)
  })

  it('assigns every arrival to exactly one share, in ascending order', async () => {
    await fc.assert(
      fc.property(
        profiles,
        kinds,
        fc.array(fc.integer({ min: 0, max: 5 }), { minLength: 1, maxLength: 5 }),
        fc.integer({ min: 1, max: 4 }),
        (profile, arrivals, weights, threads) => {
          const shares = intervals(weights).flatMap((interval) => subdivide([interval], threads))
          const parts = shares.map((share) => takeUntil(create(profile, share, arrivals), Infinity))
          for (const part of parts) expect(part.every((ms, i) => ms >= (part[i - 1] ?? 0))).toBe(true)
          expect(parts.flat().sort((a, b) => a - b)).toEqual(takeUntil(create(profile, WHOLE, arrivals), Infinity))
        },
      ),
      { numRuns: 50 },
    )
  })

  it('keeps the total of Poisson arrivals exact after a rate change', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 200, max: 800 }), fc.integer({ min: 200, max: 800 }), (first, second) => {
        const schedule = create(constant(first, 4000), WHOLE, 'poisson')
        const changed = withRate(constant(first, 4000), 2000, second)
        const before = takeUntil(schedule, 1500)
        schedule.setProfile(changed)
        expect(before.length + takeUntil(schedule, Infinity).length).toBe(plannedTotal(changed))
      }),
      { numRuns: 30 },
    )
  })
})

describe('a rate change', () => {
  it('neither loses nor repeats an arrival when threads apply it at different times', async () => {
    const change = fc.record({
      at: fc.integer({ min: 500, max: 4000 }),
      to: rate(),
      ahead: fc.tuple(...[1, 2, 3].map(() => fc.integer({ min: 0, max: 500 }))),
    })
    await fc.assert(
      fc.property(fc.integer({ min: 10, max: 500 }), change, kinds, (from, { at, to, ahead }, arrivals) => {
        const play = (share: Share, aheadMs: number): number[] => {
          const schedule = create(constant(from, 4000), share, arrivals)
          const before = takeUntil(schedule, at - aheadMs)
          schedule.setProfile(withRate(constant(from, 4000), at, to))
          return [...before, ...takeUntil(schedule, Infinity)]
        }
        const parts = subdivide(WHOLE, 3).map((share, i) => play(share, ahead[i]!))
        expect(parts.flat().sort((a, b) => a - b)).toEqual(play(WHOLE, 0))
      }),
      { numRuns: 60 },
    )
  })

  it('adds only the arrivals that a late thread has already sent at the old rate', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 10, max: 500 }), rate(), fc.integer({ min: 0, max: 500 }), (from, to, late) => {
        const changed = withRate(constant(from, 4000), 2000, to)
        const [early, tardy] = [0, late].map((delay, i) => {
          const schedule = create(constant(from, 4000), subdivide(WHOLE, 2)[i])
          const before = takeUntil(schedule, 2000 + delay)
          schedule.setProfile(changed)
          return before.length + takeUntil(schedule, Infinity).length
        })
        const total = early! + tardy!
        expect(total).toBeGreaterThanOrEqual(plannedTotal(changed))
        expect(total).toBeLessThanOrEqual(plannedTotal(changed) + (from * late) / 1000 + 1)
      }),
    )
  })

  it('results in exactly the arrivals of the new course when it is applied in time', async () => {
    await fc.assert(
      fc.property(
        profiles,
        fc.double({ min: 0, max: 1, noNaN: true }),
        rate(),
        fc.double({ min: 0, max: 1, noNaN: true }),
        (profile, part, to, received) => {
          const at = part * profileDuration(profile)
          const changed = withRate(profile, at, to)
          const schedule = create(profile)
          const taken = takeUntil(schedule, at * received)
          schedule.setProfile(changed)
          const all = [...taken, ...takeUntil(schedule, Infinity)]
          expect(all).toHaveLength(plannedTotal(changed))
          all.forEach((ms, i) =>
            expect(ms).toBeCloseTo(Math.min(instantOf(changed, i + 0.5), profileDuration(changed)), 3),
          )
        },
      ),
    )
  })

  it('restarts a schedule that has ended', () => {
    const schedule = create(constant(10, 1000))
    expect(takeUntil(schedule, Infinity)).toHaveLength(10)
    schedule.setProfile(constant(10, 2000))
    expect(takeUntil(schedule, Infinity)).toHaveLength(10)
  })

  it('to 0 pauses the arrivals until the rate rises again', () => {
    const schedule = create(constant(100, 3000))
    const paused = withRate(withRate(constant(100, 3000), 1000, 0), 2000, 100)
    schedule.setProfile(paused)
    expect(takeUntil(schedule, 1000)).toHaveLength(100)
    expect(schedule.next).toBeCloseTo(2005, 6)
    expect(takeUntil(schedule, Infinity)).toHaveLength(100)
  })
})

describe('a share change', () => {
  it('assigns every arrival to exactly one schedule, whether each applies it early or late', async () => {
    const delays = fc.tuple(fc.integer({ min: -800, max: 800 }), fc.integer({ min: -800, max: 800 }))
    await fc.assert(
      fc.property(
        profiles,
        kinds,
        fc.double({ min: 0, max: 1, noNaN: true }),
        fc.double({ min: 0.05, max: 0.95, noNaN: true }),
        delays,
        (profile, arrivals, part, cut, [a, b]) => {
          const fromMs = Math.round(part * profileDuration(profile))
          const before: Share[] = [[{ from: 0, to: 0.5 }], [{ from: 0.5, to: 1 }]]
          const after: Share[] = [[{ from: 0, to: cut }], [{ from: cut, to: 1 }]]
          const parts = [a, b].map((delay, i) => {
            const schedule = create(profile, before[i], arrivals)
            const taken = takeUntil(schedule, Math.min(fromMs, fromMs + delay))
            // Even a delayed schedule has taken nothing after `fromMs`: those arrivals may belong to the other one.
            schedule.setShare(after[i]!, fromMs)
            return [...taken, ...takeUntil(schedule, Infinity)]
          })
          expect(parts.flat().sort((x, y) => x - y)).toEqual(takeUntil(create(profile, WHOLE, arrivals), Infinity))
        },
      ),
      { numRuns: 60 },
    )
  })

  it('adds the missed arrivals at once and in order when it is applied late', () => {
    const schedule = create(constant(1000, 2000), [{ from: 0, to: 0.5 }])
    const own = takeUntil(schedule, 1500)
    schedule.setShare(WHOLE, 1000)
    const rest = takeUntil(schedule, Infinity)
    expect(own.length + rest.length).toBe(own.filter((ms) => ms < 1000).length + 1000)
    expect(rest.every((ms, i) => ms >= (rest[i - 1] ?? 0))).toBe(true)
    expect(rest[0]).toBeLessThan(1010)
    expect(new Set([...own, ...rest]).size).toBe(own.length + rest.length)
  })

  it('replaces a change that was announced for a later time', () => {
    const schedule = create(constant(100, 3000))
    schedule.setShare([], 2000)
    schedule.setShare([{ from: 0, to: 0.5 }], 1000)
    const later = takeUntil(schedule, Infinity).filter((ms) => ms >= 2000)
    expect(later.length).toBeGreaterThan(40)
  })
})

describe('Schedule.limit', () => {
  it('ends the arrivals at the given time, and cannot be raised again', () => {
    const schedule = create(constant(100, 3000))
    schedule.limit(1500)
    expect(takeUntil(schedule, Infinity)).toHaveLength(150)
    expect(schedule.endMs).toBe(1500)
    schedule.limit(2500)
    expect(schedule.next).toBe(Infinity)
  })
})

describe('random arrivals after changes of rate', () => {
  const changed = (profile: LoadProfile, atMs: number, to: number): LoadProfile =>
    withEarlierTotal(withRate(profile, atMs, to), profile, atMs, 11)
  const first = constant(300, 9000)
  const second = changed(first, 2000, 500)
  const third = changed(second, 4000, 100)
  const after = (...profiles: LoadProfile[]): number[] => {
    const schedule = create(profiles[0]!, WHOLE, 'poisson')
    for (const profile of profiles.slice(1)) schedule.setProfile(profile)
    return takeUntil(schedule, Infinity)
  }

  it.each([
    ['joins later', [third]],
    ['misses a change', [first, third]],
    ['has received a change that was taken back', [first, second, changed(second, 3000, 900), third]],
  ])('are the same on a node that %s', (_, profiles) => {
    expect(after(...profiles)).toEqual(after(first, second, third))
    expect(after(...profiles)).toHaveLength(plannedTotal(third))
  })

  it.each([
    ['a higher rate', first, second, 3000],
    ['a lower rate', second, third, 4500],
    ['two changes', first, third, 6000],
    ['nothing yet', second, third, 3000],
  ])('continue with the next number after a node that has missed %s', (_, followed, current, lostAtMs) => {
    for (let seed = 1; seed <= 20; seed++) {
      const [lost, next] = [followed, current].map(
        (profile) => new Schedule({ profile, share: WHOLE, arrivals: 'poisson', seed }),
      )
      const sent = takeUntil(lost, lostAtMs).length
      next.skip(instantOf(current, positionAfterChange(cumulative(followed, lostAtMs), followed, current, seed)))
      expect(next.n).toBe(sent + 1)
    }
  })

  describe('and after hundreds, when the past is merged', () => {
    const changedAt = (profile, second, to) =>
      changed(withOldPiecesMerged(profile, 0, second * 1000 - 30_000), second * 1000, to)
    /** The profile after each second. Every seventh has the rate 0, as has the one after it. */
    const history = [constant(50, 320_000)]
    for (let second = 1; second <= 300; second++)
      history.push(changedAt(history.at(-1), second, second % 7 < 2 ? 0 : 20 + ((second * 37) % 90)))
    const merges = history.flatMap((profile, i) => (i > 0 && profile.foldedMs !== history[i - 1].foldedMs ? [i] : []))
    const numbersFrom = (ms, profiles) => {
      const schedule = create(profiles[0], WHOLE, 'poisson')
      for (const profile of profiles.slice(1)) schedule.setProfile(profile)
      schedule.skip(ms)
      const arrivals = []
      for (; schedule.next < ms + 20_000; schedule.markStarted()) arrivals.push([schedule.n, schedule.next])
      return arrivals
    }

    it.each([
      ['joins later', (i) => [history[i]]],
      ['joined before the merge', (i) => history.slice(i - 5, i + 1)],
      ['misses some changes', (i) => [...history.slice(0, i - 5), history[i]]],
      ['misses all changes', (i) => [history[0], history[i]]],
      [
        'has received a change that was taken back',
        (i) => [history[i - 1], changedAt(history[i - 1], i - 0.5, 900), history[i]],
      ],
    ])('are the same on a node that %s', (_, received) => {
      expect(merges.length).toBeGreaterThan(3)
      for (const i of [...merges, 300]) {
        const expected = numbersFrom((i - 10) * 1000, history.slice(0, i + 1))
        expect(expected.length).toBeGreaterThan(300)
        expect(numbersFrom((i - 10) * 1000, received(i)), `second ${i}`).toEqual(expected)
      }
    })

    it('are those of a profile that is never merged', () => {
      const whole = history
        .slice(1)
        .reduce((profile, { pieces }, i) => changed(profile, (i + 1) * 1000, pieces.at(-1).target), history[0])
      expect(numbersFrom(290_000, [history[300]])).toEqual(numbersFrom(290_000, [whole]))
    })

    it('continue with the next number after a node that has missed the merge', () => {
      for (const i of merges) {
        const isRunning = ({ pieces }) => pieces.at(-1).target > 0
        const [followed, current] = [history.slice(0, i - 2).findLast(isRunning), history.slice(i).find(isRunning)]
        const [lost, next] = [followed, current].map((profile) => create(profile, WHOLE, 'poisson'))
        const lostAtMs = (i + 4) * 1000
        const sent = takeUntil(lost, lostAtMs).length
        next.skip(instantOf(current, positionAfterChange(cumulative(followed, lostAtMs), followed, current, 11)))
        expect(next.n, `second ${i}`).toBe(sent + 1)
      }
    })

    it('need only a short list of changes', () => {
      expect(Math.max(...history.map(({ earlierTotals = [] }) => earlierTotals.length))).toBeLessThan(130)
      expect(history[300].earlierTotals[0].merged.changes + history[300].earlierTotals.length).toBe(300)
    })
  })
})

describe('arrival numbers', () => {
  it.each(['uniform', 'poisson'] as const)(
    'are used once over all shares of %s arrivals, also when shares change',
    (arrivals) => {
      const profile = constant(500, 2000)
      const shares = subdivide(WHOLE, 3)
      const schedules = shares.map((share) => create(profile, share, arrivals))
      const numbers: number[] = []
      const takeTo = (schedule: Schedule, ms: number): void => {
        for (; schedule.next < ms; schedule.markStarted()) numbers.push(schedule.n)
      }
      schedules.forEach((schedule, i) => takeTo(schedule, 700 + i * 100))
      schedules.forEach((schedule, i) => schedule.setShare(shares[(i + 1) % 3]!, 1000))
      schedules.forEach((schedule) => takeTo(schedule, Infinity))
      expect(numbers.sort((a, b) => a - b)).toEqual(Array.from({ length: 1000 }, (_, i) => i + 1))
    },
  )
})

describe('a course with a summarized past', () => {
  const shares: Share[] = [[], [{ from: 0, to: 0.5 }], [{ from: 0.25, to: 1 }], WHOLE]
  const second = fc.record({
    rate: fc.integer({ min: 0, max: 40 }),
    share: fc.option(fc.constantFrom(...shares), { freq: 12 }),
    skips: fc.integer({ min: 0, max: 40 }).map((k) => k === 0),
  })

  it.each(['uniform', 'poisson'] as const)(
    'has the same %s arrivals as the full course, with any changes of rate, share and pauses',
    async (arrivals) => {
      await fc.assert(
        fc.property(fc.array(second, { minLength: 150, maxLength: 400 }), (seconds) => {
          const [whole, folded] = [
            create(constant(20, 500_000), WHOLE, arrivals),
            create(constant(20, 500_000), WHOLE, arrivals),
          ]
          const numbersOf = (
            schedule: Schedule,
            fold: (profile: LoadProfile, nowMs: number) => LoadProfile,
          ): number[] => {
            const numbers: number[] = []
            seconds.forEach(({ rate: perSecond, share, skips }, k) => {
              const nowMs = k * 1000
              for (; schedule.next < nowMs; schedule.markStarted()) numbers.push(schedule.n)
              if (skips) schedule.skip(nowMs)
              schedule.setProfile(withRate(fold(schedule.profile, nowMs), nowMs + 300, perSecond))
              if (share !== null) schedule.setShare(share, nowMs + 400)
            })
            return numbers
          }
          expect(numbersOf(folded, (profile, nowMs) => withOldPiecesMerged(profile, 0, nowMs - 30_000))).toEqual(
            numbersOf(whole, (profile) => profile),
          )
          expect(folded.profile.pieces.length).toBeLessThanOrEqual(132)
        }),
        { numRuns: 6 },
      )
    },
  )
})
