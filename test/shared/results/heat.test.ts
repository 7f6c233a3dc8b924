import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { BINS, binHighMs, binLowMs, heatOf } from '../../../src/shared/results/heat.ts'
import { histogramOf } from '../samples.ts'

describe('heat bins', () => {
  it('cover 10 µs to 100 s without gaps', () => {
    expect(BINS).toBe(56)
    expect(binLowMs(0)).toBeCloseTo(0.01)
    expect(binHighMs(BINS - 1)).toBeCloseTo(100_000)
    for (let bin = 1; bin < BINS; bin++) expect(binLowMs(bin)).toBe(binHighMs(bin - 1))
  })

  it('contain every response once', async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 600_000_000 }), { maxLength: 50 }), (values) => {
        const cells = heatOf(histogramOf(values))
        expect(cells.filter((_, i) => i % 2 === 1).reduce((sum, n) => sum + n, 0)).toBe(values.length)
        expect(cells.filter((_, i) => i % 2 === 0)).toEqual(
          [...new Set(cells.filter((_, i) => i % 2 === 0))].sort((a, b) => a - b),
        )
      }),
    )
  })

  it('include their lower limit, and the outermost bins include all values beyond', () => {
    expect(heatOf(histogramOf([10, 100, 1000]))).toEqual([0, 1, 8, 1, 16, 1])
    expect(heatOf(histogramOf([0, 3]))).toEqual([0, 2])
    expect(heatOf(histogramOf([500_000_000]))).toEqual([BINS - 1, 1])
    expect(heatOf(histogramOf([]))).toEqual([])
  })
})
