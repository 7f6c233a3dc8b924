import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  cumulative,
  instantOf,
  profileDuration,
  withRate,
  type LoadProfile,
} from '../../../../src/shared/task/load/load.ts'
import { ascending, withOldPiecesMerged } from '../../../../src/shared/task/load/merged-profile.ts'
import { constant, profiles } from '../../../support/profiles.ts'

const HOUR = 3_600_000
/** Changes the rate of a profile repeatedly. `fold` is applied before each change, as the master does. */
function changed(
  rates: readonly number[],
  everyMs: number,
  fold: (profile: LoadProfile, nowMs: number) => LoadProfile = (profile) => profile,
): LoadProfile {
  return rates.reduce(
    (profile, rate, k) => withRate(fold(profile, k * everyMs), (k + 1) * everyMs, rate),
    constant(100, HOUR),
  )
}
const merging = (profile: LoadProfile, nowMs: number) => withOldPiecesMerged(profile, 0, nowMs - 30_000)

describe('withOldPiecesMerged', () => {
  test('gives exactly the same times and totals from then on, after any number of rate changes', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.oneof(fc.integer({ min: 0, max: 5000 }), fc.double({ min: 0.1, max: 5000, noNaN: true })), {
          minLength: 150,
          maxLength: 700,
        }),
        fc.integer({ min: 200, max: 4000 }),
        (rates, everyMs) => {
          const [whole, merged] = [changed(rates, everyMs), changed(rates, everyMs, merging)]
          const { foldedMs = 0 } = merged
          expect(profileDuration(merged)).toBe(profileDuration(whole))
          expect(cumulative(merged, Infinity)).toBe(cumulative(whole, Infinity))
          for (let ms = foldedMs; ms < foldedMs + 120_000; ms += 7_919) {
            const n = cumulative(whole, ms)
            expect(cumulative(merged, ms)).toBe(n)
            if (n > cumulative(whole, foldedMs)) expect(instantOf(merged, n)).toBe(instantOf(whole, n))
          }
        },
      ),
      { numRuns: 30 },
    )
  })

  test('limits the number of pieces after many changes', () => {
    const rates = Array.from({ length: 1000 }, (_, k) => 100 + ((k * 37) % 400))
    const sizes = [100, 300, 600, 1000].map((count) => changed(rates.slice(0, count), 1000, merging).pieces.length)
    expect(Math.max(...sizes)).toBeLessThanOrEqual(132)
    expect(changed(rates, 1000).pieces.length).toBeGreaterThan(1900)
  })

  test('keeps the warm-up and the recent past', () => {
    const rates = Array.from({ length: 400 }, (_, k) => 100 + k)
    const whole = changed(rates, 1000)
    const merged = withOldPiecesMerged(whole, 60_500, 200_000)
    for (const ms of [0, 1, 30_250, 60_499, 60_500, 60_501, 200_000, 321_000])
      expect(cumulative(merged, ms)).toBe(cumulative(whole, ms))
    expect(merged.foldedMs).toBeLessThanOrEqual(200_000)
    expect(withOldPiecesMerged(whole, 0, 0)).toBe(whole)
  })
})

test('ascending returns the planned total for ascending times', async () => {
  await fc.assert(
    fc.property(profiles, fc.array(fc.integer({ min: 0, max: 20_000 }), { maxLength: 30 }), (profile, instants) => {
      const due = ascending(profile)
      for (const ms of instants.sort((a, b) => a - b)) expect(due(ms)).toBeCloseTo(cumulative(profile, ms), 6)
    }),
  )
})
