import { expect, test } from 'vitest'
import { checkRequests, parseK6 } from '../../bench/k6/runs.ts'

test.each([
  ['a failed request', 1, 200, 200, '1 failed'],
  ['a failed check or an exception', 0, 198, 200, '2 failed'],
  ['requests that the server has not seen', 0, 200, 150, 'the target counted 150'],
])('a run with %s is not a result', (_, failed, passes, served, message) => {
  const metrics = { http_reqs: { count: 200 }, http_req_failed: { passes: failed }, checks: { passes } }
  expect(() => checkRequests('k6', parseK6(JSON.stringify({ metrics })), served)).toThrow(message)
})

test('a run without failures is a result, unless it has sent nothing', () => {
  expect(() => checkRequests('wrk', { done: 199, failed: 0 }, 200)).not.toThrow()
  expect(() => checkRequests('wrk', { done: 0, failed: 0 }, 0)).toThrow('counted 0')
})
