import { expect, test } from 'vitest'
import { steppedRate } from '../../../../src/renderer/src/run/rates/rate-plan.ts'

test.each([
  [500, 0.1, 550],
  [500, -0.01, 495],
  [40, 0.01, 41],
  [4, -0.01, 3.9],
  [0.5, 0.01, 0.51],
])('a step from %d by %d leads to %d', (rate, share, next) => {
  expect(steppedRate(rate, share)).toBeCloseTo(next, 6)
})
