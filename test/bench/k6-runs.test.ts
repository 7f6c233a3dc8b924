import { expect, test } from 'vitest'
import { checkRequests, parseK6, parseOurs } from '../../bench/k6/runs.ts'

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

test('in a script with WebSockets, both tools count the replies as requests', () => {
  const metrics = { ws_sessions: { count: 2 }, ws_msgs_received: { count: 400 }, checks: { passes: 399 } }
  expect(parseK6(JSON.stringify({ metrics }))).toEqual({ done: 400, failed: 1 })
  const summary = {
    requests: { sent: 2, failed: 0 },
    ledger: { failed: 0 },
    errors: [],
    checks: [{ passed: 399, failed: 1 }],
    metrics: [{ name: 'ws_msgs_received', type: 'counter', count: 400 }],
  }
  expect(parseOurs(JSON.stringify(summary))).toEqual({ done: 400, failed: 1 })
  expect(parseOurs(JSON.stringify({ ...summary, metrics: [] })).done).toBe(2)
})
