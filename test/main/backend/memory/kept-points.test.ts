import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, test } from 'vitest'
import { KeptPoints } from '../../../../src/main/backend/memory/kept-points.ts'
import { measuredPoints, repeated } from '../../../support/measured-points.ts'

const MINUTE = measuredPoints(60, 3)

function heldBytes(): number {
  setFlagsFromString('--expose-gc')
  ;(runInNewContext('gc') as () => void)()
  return process.memoryUsage().heapUsed
}

test('every page of the last two hours is returned as it was added', () => {
  const all = repeated(MINUTE, 0, 7345)
  const kept = new KeptPoints()
  for (let i = 0; i < all.length; i += 7) kept.add(all.slice(i, i + 7))
  const expected = all.slice(-7200)
  expect(JSON.stringify(kept.after(0, Infinity))).toBe(JSON.stringify(expected))
  for (const second of [0, 145, 146, 179, 180, 3000, 7259, 7260, 7344, 7345])
    for (const limit of [1, 61])
      expect(kept.after(1000 * second, limit)).toEqual(
        expected.filter(({ atMs }) => atMs > 1000 * second).slice(0, limit),
      )
})

test('two hours take a few MB, and further hours nothing', () => {
  const kept = new KeptPoints()
  const addMinutes = (from: number, until: number): number => {
    for (let minute = from; minute < until; minute++) kept.add(structuredClone(repeated(MINUTE, 60 * minute, 60)))
    return heldBytes()
  }
  const [start, full, later] = [addMinutes(0, 2), addMinutes(2, 120), addMinutes(120, 240)]
  expect(full - start).toBeLessThan(4e6)
  expect(later - full).toBeLessThan(1e6)
  expect(kept.after(0, 1)[0]?.atMs).toBe(7_201_000)
})
