import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { AppError } from '../../../src/shared/errors.ts'
import { Histogram } from '../../../src/shared/results/histogram.ts'
import { ByteWriter } from '../../../src/shared/varint.ts'
import { histogramOf } from '../samples.ts'

const durations = fc.array(
  fc.oneof(
    fc.integer({ min: 0, max: 3000 }),
    fc.integer({ min: 0, max: 2_000_000 }),
    fc.integer({ min: 0, max: 600_000_000 }),
  ),
  { maxLength: 300 },
)
const bytesOf = (...histograms: Histogram[]): string => {
  const all = new Histogram()
  for (const histogram of histograms) all.merge(histogram)
  return Buffer.from(all.encode()).toString('hex')
}

describe('Histogram', () => {
  it('returns percentiles within 0.1 %, and exact minimum, maximum, mean and count', async () => {
    await fc.assert(
      fc.property(durations, fc.double({ min: 0, max: 100, noNaN: true }), (values, p) => {
        fc.pre(values.length > 0)
        const sorted = values.toSorted((a, b) => a - b)
        const histogram = histogramOf(values)
        const truth = sorted[Math.max(0, Math.ceil(((sorted.length * p) / 100) * (1 - 1e-12)) - 1)]!
        expect(Math.abs(histogram.percentile(p)! - truth)).toBeLessThanOrEqual(truth * 0.001)
        expect([histogram.count, histogram.min, histogram.max]).toEqual([sorted.length, sorted[0], sorted.at(-1)])
        expect(histogram.mean).toBe(sorted.reduce((sum, v) => sum + v, 0) / sorted.length)
      }),
    )
  })

  it('returns percentiles in ascending order', async () => {
    await fc.assert(
      fc.property(durations, (values) => {
        fc.pre(values.length > 0)
        const h = histogramOf(values)
        const course = [h.min!, ...[0, 50, 75, 90, 95, 99, 99.9, 99.99, 100].map((p) => h.percentile(p)!), h.max!]
        expect(course).toEqual(course.toSorted((a, b) => a - b))
      }),
    )
  })

  it('returns the exact rank despite rounding errors', () => {
    const h = histogramOf(Array.from({ length: 1000 }, (_, i) => i + 1))
    expect([h.percentile(50), h.percentile(99), h.percentile(99.9), h.percentile(100)]).toEqual([500, 990, 999, 1000])
  })

  it('gives the same result for merging in any order', async () => {
    await fc.assert(
      fc.property(durations, durations, durations, (a, b, c) => {
        const [x, y, z] = [histogramOf(a), histogramOf(b), histogramOf(c)]
        const yz = histogramOf(b)
        yz.merge(z)
        expect(bytesOf(x, y, z)).toBe(bytesOf(z, y, x))
        expect(bytesOf(x, yz)).toBe(bytesOf(x, y, z))
        expect(bytesOf(x, y, z)).toBe(bytesOf(histogramOf([...a, ...b, ...c])))
      }),
    )
  })

  it('is the same after encoding and decoding, and can merge encoded data', async () => {
    await fc.assert(
      fc.property(durations, durations, (a, b) => {
        const decoded = Histogram.decode(histogramOf(a).encode())
        expect(bytesOf(decoded)).toBe(bytesOf(histogramOf(a)))
        expect([decoded.count, decoded.min, decoded.max, decoded.mean]).toEqual([
          histogramOf(a).count,
          histogramOf(a).min,
          histogramOf(a).max,
          histogramOf(a).mean,
        ])
        decoded.mergeEncoded(histogramOf(b).encode())
        expect(bytesOf(decoded)).toBe(bytesOf(histogramOf([...a, ...b])))
      }),
    )
  })

  it('is encoded to no bytes and returns null while empty', () => {
    const empty = new Histogram()
    expect(empty.encode()).toHaveLength(0)
    expect([empty.count, empty.min, empty.max, empty.mean, empty.percentile(50)]).toEqual([0, null, null, null, null])
    expect(Histogram.decode(new Uint8Array(0)).count).toBe(0)
  })

  it('is empty after clear', () => {
    const h = histogramOf([5, 5000, 5_000_000, 700_000_000])
    h.clear()
    h.record(7)
    expect(bytesOf(h)).toBe(bytesOf(histogramOf([7])))
    let slots = 0
    h.forEach(() => slots++)
    expect(slots).toBe(1)
  })

  it('groups durations over 10 minutes, but keeps the exact maximum', () => {
    const h = histogramOf([1000, 3_600_000_000, 7_200_000_000])
    expect(h.max).toBe(7_200_000_000)
    expect(h.percentile(50)).toBeGreaterThan(599_000_000)
    expect(bytesOf(Histogram.decode(h.encode()))).toBe(bytesOf(h))
  })

  it('counts invalid durations as 0 and truncates fractions', () => {
    const h = histogramOf([-5, NaN, 3.9])
    expect([h.count, h.min, h.max]).toEqual([3, 0, 3])
    expect(Histogram.decode(h.encode()).count).toBe(3)
  })

  it('counts more than 2^32 values in one slot', () => {
    const writer = new ByteWriter()
    for (const number of [1, 2 ** 32 - 1, 7 * (2 ** 32 - 1), 7, 7, 7, 2 ** 32 - 1]) writer.write(number)
    const h = Histogram.decode(writer.take())
    h.record(7)
    h.record(9)
    h.mergeEncoded(writer.take())
    expect(h.count).toBe(2 ** 33)
    let sevens = 0
    h.forEach((us, count) => {
      if (us === 7) sevens = count
    })
    expect(sevens).toBe(2 ** 33 - 1)
    expect(Histogram.decode(h.encode()).count).toBe(2 ** 33)
    const other = histogramOf([7])
    other.merge(h)
    expect(other.count).toBe(2 ** 33 + 1)
  })

  describe('refuses damaged data and stays unchanged', () => {
    const expectRefusal = (bytes: Uint8Array): void => {
      const h = histogramOf([1, 2, 3])
      try {
        h.mergeEncoded(bytes)
      } catch (error) {
        expect(error).toBeInstanceOf(AppError)
        expect((error as AppError).code).toBe('bad-input')
        expect(bytesOf(h)).toBe(bytesOf(histogramOf([1, 2, 3])))
        return
      }
      throw new Error(`accepted ${Buffer.from(bytes).toString('hex')}`)
    }

    it('truncated at any byte', () => {
      const bytes = histogramOf([12, 900, 5000, 70_000, 70_001]).encode()
      for (let end = 1; end < bytes.length; end++) expectRefusal(bytes.slice(0, end))
    })

    it('with another version or with impossible slots, counts or sums', () => {
      for (const numbers of [
        [2, 1, 7, 7, 7, 7, 1],
        [1, 2, 7, 7, 7, 7, 1],
        [1, 1, 7, 8, 7, 7, 1],
        [1, 1, 7, 6, 7, 7, 1],
        [1, 1, 900, 7, 7, 7, 1],
        [1, 1, 0, 7, 7, 7, 1],
        [1, 1, 7, 7, 7, 1e6, 1],
        [1, 0, 0, 0, 0],
        [1, 2, 14, 7, 7, 7, 1, 0, 1],
        [1, 0, 0, 7, 7, 7, 0],
      ]) {
        const writer = new ByteWriter()
        for (const number of numbers) writer.write(number)
        expectRefusal(writer.take())
      }
    })

    it('with random bytes, without other errors', async () => {
      await fc.assert(
        fc.property(fc.uint8Array({ minLength: 1, maxLength: 40 }), (bytes) => {
          try {
            const h = Histogram.decode(bytes)
            expect(Number.isSafeInteger(h.count)).toBe(true)
            expect(Buffer.from(h.encode())).toEqual(Buffer.from(bytes))
          } catch (error) {
            expect(error).toBeInstanceOf(AppError)
          }
        }),
        { numRuns: 500 },
      )
    })
  })
})

it('follows each change after a percentile was read', () => {
  const histogram = new Histogram()
  const medianWith = (...values: number[]) => {
    for (const value of values) histogram.record(value)
    return histogram.percentile(50)
  }
  expect([medianWith(10, 20, 30), medianWith(1)]).toEqual([20, 10])
  histogram.clear()
  expect(medianWith(5, 6, 7, 8)).toBe(6)
})
