import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { common, cut, isSame, onGrid, union, WHOLE, without } from '../../../src/shared/cluster/share.ts'
import { measure, owns, positionOf } from '../../../src/shared/cluster/split.ts'
import type { Share } from '../../../src/shared/cluster/cluster.ts'

const place = fc.double({ min: 0, max: 1, noNaN: true }).map(onGrid)
const share: fc.Arbitrary<Share> = fc
  .array(fc.tuple(place, place), { maxLength: 8 })
  .map((pairs) => pairs.map(([a, b]) => ({ from: Math.min(a, b), to: Math.max(a, b) })))
const arrivals = Array.from({ length: 200 }, (_, index) => index * 7919 + 1)

describe('share functions', () => {
  test('union, without and common contain the expected arrivals', async () => {
    await fc.assert(
      fc.property(share, share, (a, b) => {
        for (const arrival of arrivals) {
          const [inA, inB] = [owns(a, arrival), owns(b, arrival)]
          expect(owns(union([a, b]), arrival)).toBe(inA || inB)
          expect(owns(without(a, b), arrival)).toBe(inA && !inB)
          expect(owns(common(a, b), arrival)).toBe(inA && inB)
        }
      }),
    )
  })

  test('measures add up exactly', async () => {
    await fc.assert(
      fc.property(share, share, (a, b) => {
        expect(measure(without(a, b)) + measure(common(a, b))).toBe(measure(union([a])))
        expect(measure(union([a, b]))).toBe(measure(union([b])) + measure(without(a, b)))
        expect(measure(without(WHOLE, a)) + measure(union([a]))).toBe(1)
      }),
    )
  })

  test('union sorts intervals and joins adjacent ones', () => {
    expect(
      union([
        [{ from: 0.5, to: 0.75 }],
        [
          { from: 0.25, to: 0.5 },
          { from: 0, to: 0.125 },
        ],
      ]),
    ).toEqual([
      { from: 0, to: 0.125 },
      { from: 0.25, to: 0.75 },
    ])
  })

  test('cut splits a share at a grid position, without gap or overlap', async () => {
    await fc.assert(
      fc.property(
        share.map((parts) => union([parts])),
        fc.double({ min: 0, max: 1, noNaN: true }),
        (whole, wanted) => {
          const [taken, rest] = cut(whole, wanted)
          expect(measure(taken)).toBe(Math.min(measure(whole), onGrid(wanted)))
          expect(isSame(union([taken, rest]), whole)).toBe(true)
          expect(common(taken, rest)).toEqual([])
        },
      ),
    )
  })

  test('every arrival is on the grid', () => {
    for (const arrival of arrivals) expect(onGrid(positionOf(arrival))).toBe(positionOf(arrival))
  })
})
