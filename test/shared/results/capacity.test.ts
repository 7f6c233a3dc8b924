import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  CapacitySearch,
  loadAtRate,
  type CapacityOptions,
  type HoldOutcome,
} from '../../../src/shared/results/capacity.ts'

/** Runs a search in which the outcome at each rate is known, and returns the tested rates. */
function search(
  options: CapacityOptions,
  outcomeAt: (rate: number, hold: number) => HoldOutcome,
): { rates: number[]; bounds: CapacitySearch['bounds'] } {
  const capacity = new CapacitySearch(options)
  const rates: number[] = []
  for (let rate = capacity.next; rate !== null; rate = capacity.next) {
    capacity.record(outcomeAt(rate, rates.push(rate) - 1))
    if (rates.length > 500) throw new Error('The search does not end.')
  }
  return { rates, bounds: capacity.bounds }
}

describe('CapacitySearch', () => {
  test('raises the rate by half, then bisects, and repeats each failed rate', () => {
    const { rates, bounds } = search({ fromRate: 100, ceiling: null }, (rate) => (rate <= 400 ? 'held' : 'failed'))
    expect(rates).toEqual([100, 150, 225, 338, 507, 507, 423, 423, 381, 402, 402, 392])
    expect(bounds).toEqual({ holds: 392, failsAt: 402, limitedBy: 'target' })
  })

  test('continues after a single failed hold', () => {
    const { bounds } = search({ fromRate: 100, ceiling: 150 }, (_, hold) => (hold === 1 ? 'failed' : 'held'))
    expect(bounds).toEqual({ holds: 150, failsAt: null, limitedBy: 'ceiling' })
  })

  test('lowers the rate if the first one fails, and reports if no rate holds', () => {
    expect(
      search({ fromRate: 900, ceiling: null }, (rate) => (rate <= 100 ? 'held' : 'failed')).bounds.holds,
    ).toBeGreaterThan(94)
    expect(search({ fromRate: 100, ceiling: null }, () => 'failed').bounds).toEqual({
      holds: null,
      failsAt: 1,
      limitedBy: 'target',
    })
  })

  test('ends when the generator fails twice at the same rate, and keeps the last rate that held', () => {
    const { rates, bounds } = search({ fromRate: 1000, ceiling: null }, (rate) => (rate <= 2000 ? 'held' : 'untrusted'))
    expect(rates).toEqual([1000, 1500, 2250, 2250])
    expect(bounds).toEqual({ holds: 1500, failsAt: null, limitedBy: 'generator' })
  })

  test('never exceeds the ceiling', () => {
    const { rates } = search({ fromRate: 5000, ceiling: 1200 }, () => 'held')
    expect(rates).toEqual([1200])
  })

  test('finds the capacity within 5 % in fewer than 90 holds', () => {
    fc.assert(
      fc.property(
        fc.double({ min: 2, max: 1e6, noNaN: true }),
        fc.integer({ min: 1, max: 100_000 }),
        (capacity, fromRate) => {
          const { rates, bounds } = search({ fromRate, ceiling: null }, (rate) =>
            rate <= capacity ? 'held' : 'failed',
          )
          expect(bounds.limitedBy).toBe('target')
          expect(bounds.holds!).toBeLessThanOrEqual(capacity)
          expect(bounds.failsAt!).toBeGreaterThan(capacity)
          const width = bounds.failsAt! - bounds.holds!
          expect(width <= bounds.holds! * 0.05 || width <= 0.02 * bounds.holds! + 0.02).toBe(true)
          expect(rates.length).toBeLessThan(90)
        },
      ),
    )
  })

  test('ends for any outcomes, without exceeding the ceiling', () => {
    const outcomes = fc.array(fc.constantFrom<HoldOutcome>('held', 'failed', 'untrusted'), {
      minLength: 1,
      maxLength: 50,
    })
    fc.assert(
      fc.property(
        outcomes,
        fc.integer({ min: 1, max: 10_000 }),
        fc.integer({ min: 1, max: 50_000 }),
        (sequence, fromRate, ceiling) => {
          const { rates } = search({ fromRate, ceiling }, (_, hold) => sequence[hold] ?? 'failed')
          expect(Math.max(...rates)).toBeLessThanOrEqual(ceiling)
        },
      ),
    )
  })
})

test('a load at another rate keeps its limits and its spacing, but not its virtual users', () => {
  const kept = { connections: 7, arrivals: 'poisson', maxInFlight: 50 } as const
  expect(loadAtRate({ rate: 40, duration: '1m', ...kept }, 32, '5m')).toEqual({ rate: 32, duration: '5m', ...kept })
  expect(loadAtRate({ connections: 7, duration: '1m' }, 32, '5m')).toEqual({ rate: 32, duration: '5m' })
})
