import { expect, test } from 'vitest'
import { leadTimes } from '../../../../src/main/node/common/run-times.ts'

const nodesWith = (...rtts: number[]) => rtts.map((rttMs, index) => ({ id: `n${index}`, rttMs }))

test('commands are sent early enough for the slowest node, but at most 2 s ahead', () => {
  expect(leadTimes(nodesWith(1, 2), 'n0').commandMs).toBe(300)
  expect(leadTimes(nodesWith(1, 200), 'n0').commandMs).toBe(1000)
  expect(leadTimes(nodesWith(1, 1400), 'n0').commandMs).toBe(2000)
})
