import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { intervals, measure, owns, positionOf, split, subdivide } from '../../../src/shared/cluster/split.ts'

const weights = fc.array(
  fc.oneof(fc.constant(0), fc.integer({ min: 1, max: 1000 }), fc.double({ min: 1e-9, max: 1e9, noNaN: true })),
  { minLength: 1, maxLength: 40 },
)
const sum = (numbers: number[]): number => numbers.reduce((total, n) => total + n, 0)

describe('split', () => {
  it('always adds up to the total', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 1e9 }), weights, (total, w) => {
        const parts = split(total, w)
        expect(sum(parts)).toBe(total)
        expect(parts.every((part) => Number.isInteger(part) && part >= 0)).toBe(true)
      }),
    )
  })

  it('gives each part its proportion, with a difference of at most one', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 0, max: 1e6 }),
        fc.array(fc.integer({ min: 1, max: 100 }), { minLength: 1, maxLength: 20 }),
        (total, w) => {
          split(total, w).forEach((part, i) => expect(Math.abs(part - (total * w[i]!) / sum(w))).toBeLessThan(1.000001))
        },
      ),
    )
  })

  it('distributes the remainder: 200 over 3 workers', () => {
    expect(split(200, [1, 1, 1])).toEqual([67, 67, 66])
    expect(split(10, [0.5, 0.3, 0.2])).toEqual([5, 3, 2])
    expect(split(1, [0, 5])).toEqual([0, 1])
  })

  it('splits equally if all weights are zero', () => {
    expect(split(4, [0, 0])).toEqual([2, 2])
    expect(split(0, [])).toEqual([])
  })
})

describe('intervals', () => {
  it('cover [0, 1) without gap or overlap', async () => {
    await fc.assert(
      fc.property(weights, (w) => {
        const parts = intervals(w)
        expect(parts[0]!.from).toBe(0)
        expect(parts.at(-1)!.to).toBe(1)
        parts.forEach((part, i) => {
          if (i > 0) expect(part.from).toBe(parts[i - 1]!.to)
        })
        expect(parts.every(({ from, to }) => from <= to)).toBe(true)
      }),
    )
  })

  it('give every arrival exactly one owner', async () => {
    await fc.assert(
      fc.property(weights, fc.integer({ min: 1, max: 2 ** 40 }), (w, first) => {
        const shares = intervals(w).map((interval) => [interval])
        for (let n = first; n < first + 50; n++) expect(shares.filter((share) => owns(share, n))).toHaveLength(1)
      }),
    )
  })

  it('spread arrivals evenly: a third of the range contains a third of any 1000 arrivals', () => {
    const share = [{ from: 1 / 3, to: 2 / 3 }]
    for (const first of [1, 777, 1_000_000]) {
      let owned = 0
      for (let n = first; n < first + 1000; n++) if (owns(share, n)) owned++
      expect(Math.abs(owned - 333)).toBeLessThanOrEqual(4)
    }
  })
})

describe('subdivide', () => {
  const share = fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { minLength: 2, maxLength: 12 }).map((points) => {
    const sorted = points.sort((a, b) => a - b)
    return sorted.flatMap((from, i) => (i % 2 === 0 && i + 1 < sorted.length ? [{ from, to: sorted[i + 1]! }] : []))
  })

  it('assigns every arrival of the share to exactly one part', async () => {
    await fc.assert(
      fc.property(share, fc.integer({ min: 1, max: 16 }), fc.integer({ min: 1, max: 1e9 }), (whole, parts, first) => {
        const pieces = subdivide(whole, parts)
        expect(pieces).toHaveLength(parts)
        for (let n = first; n < first + 50; n++)
          expect(pieces.filter((piece) => owns(piece, n))).toHaveLength(owns(whole, n) ? 1 : 0)
      }),
    )
  })

  it('makes parts of equal size', async () => {
    await fc.assert(
      fc.property(share, fc.integer({ min: 1, max: 16 }), (whole, parts) => {
        for (const piece of subdivide(whole, parts)) expect(measure(piece)).toBeCloseTo(measure(whole) / parts, 9)
      }),
    )
  })

  it('returns the share unchanged for one part', () => {
    expect(
      subdivide(
        [
          { from: 0, to: 0.25 },
          { from: 0.5, to: 1 },
        ],
        1,
      ),
    ).toEqual([
      [
        { from: 0, to: 0.25 },
        { from: 0.5, to: 1 },
      ],
    ])
  })
})

describe('positionOf', () => {
  it('stays within [0, 1) for every arrival number', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }), (n) => {
        expect(positionOf(n)).toBeGreaterThanOrEqual(0)
        expect(positionOf(n)).toBeLessThan(1)
      }),
    )
  })
})
