import { describe, expect, it } from 'vitest'
import { ValueHistogram } from '../../../src/shared/results/value-histogram.ts'

const of = (...values) => {
  const histogram = new ValueHistogram()
  for (const value of values) histogram.record(value)
  return histogram
}
const figures = (histogram) => [0, 25, 50, 90, 99, 100].map((p) => histogram.percentile(p))

describe('ValueHistogram', () => {
  it('is exact for whole numbers up to 2,048, also for negative ones', () => {
    const values = Array.from({ length: 2049 }, (_, i) => i)
    expect(figures(of(...values))).toEqual([0, 512, 1024, 1844, 2028, 2048])
    expect(figures(of(...values.map((value) => 0 - value)))).toEqual([-2048, -1536, -1024, -204, -20, 0])
  })

  it('deviates by less than 0.1 % for any other size', () => {
    for (const scale of [1e-9, 0.37, 1e6, 1e15]) {
      const histogram = of(...Array.from({ length: 1000 }, (_, i) => (i + 1) * scale))
      for (const p of [10, 50, 95, 99.9])
        expect(Math.abs(histogram.percentile(p) / (p * 10 * scale) - 1)).toBeLessThan(0.001)
      expect([histogram.min, histogram.max]).toEqual([scale, 1000 * scale])
      expect(histogram.mean / scale).toBeCloseTo(500.5)
    }
  })

  it('gives the same result when parts are encoded and merged in any order', () => {
    const parts = [of(3, 1e9, -2), of(0.5, 0), of(), of(7, 7, 7, 8)]
    const merged = [parts, parts.toReversed()].map((list) => {
      const histogram = new ValueHistogram()
      for (const part of list) histogram.mergeEncoded(part.encode())
      return histogram
    })
    const whole = of(3, 1e9, -2, 0.5, 0, 7, 7, 7, 8)
    for (const histogram of merged) {
      expect(figures(histogram)).toEqual(figures(whole))
      expect([histogram.count, histogram.mean]).toEqual([9, whole.mean])
    }
  })

  it('refuses damaged bytes without adding any of them', () => {
    const histogram = of(1)
    for (const bytes of [
      Uint8Array.of(1, 2),
      of(5, 6).encode().subarray(0, -1),
      Uint8Array.of(...of(5).encode(), 0, 0),
    ])
      expect(() => histogram.mergeEncoded(bytes)).toThrow('Damaged histogram')
    expect([histogram.count, histogram.max]).toEqual([1, 1])
  })
})

it('follows each change after a percentile was read', () => {
  const histogram = of(1, 2, 3)
  expect(histogram.percentile(50)).toBe(2)
  histogram.mergeEncoded(of(7, 8, 9, 10).encode())
  expect(histogram.percentile(50)).toBe(7)
  histogram.clear()
  for (const value of [11, 12, 13, 14, 15, 16, 17]) histogram.record(value)
  expect(histogram.percentile(50)).toBe(14)
})
