import { expect, it } from 'vitest'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { parseThreshold } from '../../../../src/shared/task/thresholds/threshold-parser.ts'

const taskWith = (threshold: unknown) =>
  requireTaskSpec({
    load: { rate: 1, duration: '1s' },
    steps: [{ name: 'login', request: { url: 'http://127.0.0.1/' } }],
    flow: [{ transaction: 'visit', do: ['login'] }],
    thresholds: [threshold],
  })

it.each([
  ['p95 { status: 2XX } < 300ms', 'p95{status:2xx}<300ms'],
  ['p95(login){status:200}<1s', 'login: p95{status:200}<1s'],
  ['requests{status:429} <= 1.5 %', 'requests{status:429}<=1.5%'],
  ['login: requests{status:200}>=50/s', 'login: requests{status:200}>=50/s'],
  ['http_req_duration{status:200}: p(95)<300', 'p95{status:200}<300ms'],
  ['http_reqs{status:500, name:login}: count==0', 'login: requests{status:500}<=0'],
  [{ 'p95{status': '200} < 300ms' }, 'p95{status:200}<300ms'],
])('reads the threshold %j', (written, canonical) => {
  expect(taskWith(written).thresholds).toEqual([canonical])
  expect(taskWith(canonical).thresholds).toEqual([canonical])
})

it.each([
  ['p95{status:20}<1s', 'neither an HTTP status'],
  ['errors{status:500}<1%', 'cannot be limited to a status'],
  ['requests{status:500}<101%', 'cannot exceed'],
  ['requests<1%', 'neither a number'],
  ['visit: p95{status:200}<1s', 'has no status'],
])('refuses %s', (written, message) => {
  expect(() => taskWith(written)).toThrow(message)
})

it('does not take a status out of a quoted name', () => {
  expect(parseThreshold('"wait{status:200}": p95<1s')).toEqual({
    ok: true,
    threshold: { step: 'wait{status:200}', metric: 'response', stat: 95, operator: '<', limit: 1000 },
  })
})
