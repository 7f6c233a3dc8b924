import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { bucketCounts, coefficientOfVariation, median, percentOff, ratios, spreadOf } from '../../bench/statistics.ts'

describe('median', () => {
  test('returns the middle value, or the mean of the two middle ones', () => {
    expect(median([3, 1, 2])).toBe(2)
    expect(median([4, 1, 2, 3])).toBe(2.5)
  })

  test('ignores missing values', () => {
    expect(median([NaN, 7])).toBe(7)
    expect(median([])).toBeNaN()
  })

  test('has at most half of the values below and at most half above it', async () => {
    await fc.assert(
      fc.property(fc.array(fc.double({ noNaN: true, min: -1e9, max: 1e9 }), { minLength: 1 }), (values) => {
        const middle = median(values)
        expect(values.filter((value) => value < middle).length).toBeLessThanOrEqual(values.length / 2)
        expect(values.filter((value) => value > middle).length).toBeLessThanOrEqual(values.length / 2)
      }),
    )
  })
})

test('spreadOf returns median, range and number of the measured values', () => {
  expect(spreadOf([5, 1, NaN, 3])).toEqual({ median: 3, min: 1, max: 5, n: 3 })
  expect(spreadOf([])).toEqual({ median: NaN, min: NaN, max: NaN, n: 0 })
})

test('ratios divides the values of each round', () => {
  expect(ratios([10, 30], [5, 10])).toEqual([2, 3])
  expect(ratios([10, 30], [5])).toEqual([2, NaN])
})

test('percentOff returns the absolute difference', () => {
  expect(percentOff(990, 1000)).toBeCloseTo(1)
  expect(percentOff(1010, 1000)).toBeCloseTo(1)
})

describe('bucketCounts', () => {
  test('counts only values between its borders', () => {
    expect(bucketCounts([-1, 0, 9.99, 10, 25, 30], 0, 10, 3)).toEqual([2, 1, 1])
  })

  test('counts every value within its range once', async () => {
    await fc.assert(
      fc.property(fc.array(fc.double({ min: 0, max: 99.9, noNaN: true })), (instants) => {
        expect(bucketCounts(instants, 0, 10, 10).reduce((sum, count) => sum + count, 0)).toBe(instants.length)
      }),
    )
  })
})

describe('coefficientOfVariation', () => {
  test('is 0 for equal counts, and independent of the scale', () => {
    expect(coefficientOfVariation([10, 10, 10])).toBe(0)
    expect(coefficientOfVariation([9, 11])).toBeCloseTo(0.1)
    expect(coefficientOfVariation([90, 110])).toBeCloseTo(0.1)
  })

  test('is 2 if one of five buckets has all values', () => {
    expect(coefficientOfVariation([50, 0, 0, 0, 0])).toBeCloseTo(2)
  })
})
