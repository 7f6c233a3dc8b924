import { expect, test } from 'vitest'
import { slowLogin } from '../../../../src/shared/results/verdict/slow-login.ts'

const request = { method: 'POST', url: 'http://h/', headers: {} }
const steps = [
  { name: 'login', once: 'user', request: { ...request, body: '{{users.password}}' } },
  { name: 'home', once: 'user', request },
]

function warningOf(expression: string, times: number[]) {
  const results = steps.map(({ name }, i) => ({ name, serviceTime: { mean: times[i] } }))
  return slowLogin({ steps }, results, [{ expression, ok: true }])?.text
}

test('steps of a login that each meet the limit get a warning if they miss it together', () => {
  expect(warningOf('each transaction: p95<1s', [600, 700])).toMatch(/together they took 1\.30 s.*slowest is home/)
  expect(warningOf('each transaction: p95<1s', [300, 600])).toBeUndefined()
})
