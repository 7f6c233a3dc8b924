import { expect, test } from 'vitest'
import { failureRate, headlineFailureRate } from '../../../src/shared/results/failed-requests.ts'

test('without a completed iteration there is no failure rate', () => {
  expect(failureRate({ failed: 1, completed: 4 })).toBe(0.25)
  expect(failureRate({ failed: 0, completed: 4 })).toBe(0)
  expect(failureRate({ failed: 0, completed: 0 })).toBeNull()
})

test('the 0 that a headline stores for a run without iterations is no failure rate', () => {
  expect(headlineFailureRate({ errorRate: 0, achievedRate: 0 })).toBeNull()
  expect(headlineFailureRate({ errorRate: 0, achievedRate: 5 })).toBe(0)
  expect(headlineFailureRate({ errorRate: 1, achievedRate: 0 })).toBe(1)
})
