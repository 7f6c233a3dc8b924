import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { LevelSearch } from '../../../src/shared/capacity/level-search.ts'

function search(range, limitAt, estimate = (): number | undefined => undefined) {
  const levels = new LevelSearch(
    { lowest: 1, highest: 1e7, highestBy: 'ceiling', isIntegral: true, ...range },
    estimate,
  )
  const tested: number[] = []
  while (levels.next !== null && tested.length < 200) levels.record(limitAt(levels.next, tested.push(levels.next)))
  return { tested, ...levels.bounds }
}
const upTo =
  (most, by = 'target') =>
  (level) =>
    level <= most ? null : by

test('doubles the load, and then tests on both sides of the estimate', () => {
  expect(search({ first: 20 }, upTo(140), () => 140).tested).toEqual([20, 40, 80, 160, 138, 144])
})

test('needs at most eight levels for up to 16 times the first load if the estimates are right to 3 %', () => {
  for (let most = 20; most < 320; most++)
    for (const error of [0.97, 1, 1.03])
      expect(search({ first: 20 }, upTo(most), () => most * error).tested.length).toBeLessThanOrEqual(8)
})

test('finds the limit to 5 % with any estimate', async () => {
  const size = fc.integer({ min: 2, max: 100_000 })
  await fc.assert(
    fc.property(size, size, fc.option(size, { nil: undefined }), fc.boolean(), (most, first, estimate, isIntegral) => {
      const { holds, failsAt, limitedBy } = search({ first, isIntegral }, upTo(most), () => estimate)
      expect(limitedBy).toBe('target')
      expect(holds <= most && most < failsAt).toBe(true)
      expect(failsAt).toBeLessThanOrEqual(Math.max(holds * 1.05, isIntegral ? holds + 1 : 0))
    }),
  )
})

test('does not take one bad moment for the limit', () => {
  const result = search({ first: 100, highest: 500 }, (_, count) => (count === 2 ? 'target' : null))
  expect(result).toMatchObject({ holds: 500, failsAt: null, limitedBy: 'ceiling' })
})

test.each([null, 'target'])('repeats a level that fails below one that has passed in full: then %s', (again) => {
  const range = { first: 100, lowest: 1, highest: 999, highestBy: 'ceiling', isIntegral: true }
  const levels = new LevelSearch(
    range,
    () => 100,
    () => 1.15,
  )
  levels.record(null)
  levels.record('target')
  const lower = levels.next
  expect(lower).toBeLessThan(100)
  levels.record('target')
  expect([levels.next, levels.bounds.holds]).toEqual([lower, null])
  levels.record(again)
  expect(levels.bounds).toMatchObject(again === null ? { holds: 100, failsAt: 115 } : { holds: null, failsAt: lower })
})

test.each(['generator', 'pool', 'rows'])('does not blame the target for the limit of the %s', (by) => {
  expect(search({ first: 100 }, upTo(450, by))).toMatchObject({ holds: 400, failsAt: null, limitedBy: by })
})

test('answers only with a level that has passed in full, whatever the outcomes and predictions', async () => {
  await fc.assert(
    fc.property(fc.array(fc.boolean(), { maxLength: 30 }), fc.nat(2000), (passes, estimate) => {
      const levels = new LevelSearch(
        { first: 50, lowest: 1, highest: 999, highestBy: 'ceiling', isIntegral: true },
        () => estimate,
      )
      const isFull = new Map([[null, true]])
      for (let i = 0; levels.next !== null; i++) {
        expect(levels.next).toBeLessThanOrEqual(2 * (levels.bounds.holds ?? 50) + 1)
        isFull.set(levels.next, passes[i] && !levels.mayBeBrief)
        levels.record(passes[i] ? null : 'target', levels.mayBeBrief)
      }
      expect(isFull.get(levels.bounds.holds)).toBe(true)
    }),
  )
})

test('ends for any outcomes, within its range', async () => {
  const outcomes = fc.array(fc.constantFrom(null, 'target', 'generator', 'pool'), { maxLength: 50 })
  const size = fc.integer({ min: 1, max: 50_000 })
  await fc.assert(
    fc.property(outcomes, size, size, (list, first, highest) => {
      const { tested, limitedBy } = search({ first, highest }, (_, n) => (n < list.length ? list[n] : 'target'))
      expect(limitedBy).not.toBeNull()
      expect(tested.every((level) => level >= 1 && level <= highest)).toBe(true)
    }),
  )
})
