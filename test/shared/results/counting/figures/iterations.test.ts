import { expect, test } from 'vitest'
import { requestsPerSecond } from '../../../../../src/shared/results/counting/figures/iterations.ts'

test('the rate of requests includes those of cancelled iterations', () => {
  // In 2 s, 12 iterations have sent one request each, and 4 of them were cancelled.
  expect(requestsPerSecond({ achieved: 4, seconds: 2, hasSteps: true }, { started: 12, requests: 12 })).toBe(6)
})
