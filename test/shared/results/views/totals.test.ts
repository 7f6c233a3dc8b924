import { expect, test } from 'vitest'
import { endedRequestsOf } from '../../../../src/shared/results/views/totals.ts'

test('a single request and its redirects are one ended request, as those of a step are', () => {
  const single = { ledger: { completed: 10, failed: 1 }, steps: [{ requests: 20, failed: 1 }] }
  const steps = [
    { requests: 5, failed: 2 },
    { requests: 3, failed: 0 },
    { requests: 5, failed: 2, transaction: true },
  ]
  const scenarios = [single, { ledger: { completed: 5, failed: 2 }, steps }]
  expect(endedRequestsOf({ scenarios } as never)).toEqual({ requests: 18, failed: 3 })
})
