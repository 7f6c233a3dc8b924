import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { reuseEqual } from '../../src/shared/reuse-equal.ts'
import { runView } from '../renderer/synthetic-run.ts'

const copy = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T

test('returns the old object for equal values, and the new value for others', async () => {
  // Copied through JSON like data from a bridge, because JSON has no negative zero.
  const jsonValue = fc.jsonValue().map(copy)
  await fc.assert(
    fc.property(jsonValue, jsonValue, (before, after) => {
      expect(reuseEqual(before, copy(before))).toBe(before)
      expect(reuseEqual(before, after)).toEqual(after)
    }),
  )
})

test('reuses all parts of a view except the one that changed', () => {
  const before = runView(0)
  const after = reuseEqual(before, copy({ ...before, recent: { ...before.recent, p50: 6.5 } }))
  expect(after).toEqual({ ...before, recent: { ...before.recent, p50: 6.5 } })
  for (const part of ['run', 'plan', 'thresholds', 'events', 'nodes', 'errors'] as const)
    expect(after[part]).toBe(before[part])
})

test('returns a new object when an item or a key is missing', () => {
  expect(reuseEqual([1, 2], [1])).toEqual([1])
  expect(reuseEqual({ a: undefined }, { b: undefined })).toEqual({ b: undefined })
})
