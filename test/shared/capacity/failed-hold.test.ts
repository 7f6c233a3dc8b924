import { expect, test } from 'vitest'
import { hasClearlyFailed } from '../../../src/shared/capacity/failed-hold.ts'

/** A fifth of 20 s is measured, and the threshold has failed all that time. */
function endsEarly(expression: string, value: number, percentiles: object = {}, failingSinceMs = 0) {
  const responseTime = { min: 5, p50: 5, p75: 5, p90: 5, p95: 5, p99: 5, ...percentiles }
  return hasClearlyFailed(
    { run: { durationMs: 4000 }, thresholds: [{ expression, value, failingSinceMs }], responseTime },
    20_000,
    true,
  )
}

test.each([
  ['errors<1%', 1.25, {}],
  ['login: errors<1%', 4.9, {}],
  ['checks>99%', 98, {}],
  ['monitor.host.cpu.mean<80%', 90, {}],
  ['mean<100ms', 300, {}],
  ['p99<200ms', 900, { p99: 900 }],
])('a hold continues while %s at %d can still be met', (expression, value, percentiles) => {
  expect(endsEarly(expression, value, percentiles)).toBe(false)
})

test.each([
  ['errors<1%', 5.1, {}],
  ['checks>99%', 90, {}],
  ['mean<100ms', 600, {}],
  ['p99<200ms', 900, { p90: 300, p95: 500, p99: 900 }],
  ['p95<200ms', 900, { p50: 300, p90: 800, p95: 900, p99: 990 }],
  ['max<200ms', 201, {}],
  ['monitor.host.cpu.max<80%', 90, {}],
  ['rate>=95%', 60, {}],
])('a hold is stopped when %s is at %d', (expression, value, percentiles) => {
  expect(endsEarly(expression, value, percentiles)).toBe(true)
})

test.each([
  ['save: p95<200ms', true],
  ['list: p95<200ms', false],
  ['rate>=95%', false],
])('before a whole visit is measured, %s of a scenario has clearly failed: %s', (expression, expected) => {
  const steps = [
    { name: 'save', responseTime: { min: 5, p50: 800 } },
    { name: 'list', responseTime: { min: 5, p50: 5, p75: 5, p90: 5, p95: 900 } },
  ]
  const scenarios = [{ steps, responseTime: {}, thresholds: [{ expression, value: 900, failingSinceMs: 0 }] }]
  expect(hasClearlyFailed({ run: { durationMs: 4000 }, thresholds: [], scenarios }, 20_000, false)).toBe(expected)
})

test('a hold is not stopped in the first three seconds of a failure', () => {
  expect(endsEarly('errors<1%', 100, {}, 2000)).toBe(false)
})
