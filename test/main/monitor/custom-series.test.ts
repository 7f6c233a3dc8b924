import { expect, it } from 'vitest'
import type { CustomSeries } from '../../../src/shared/task/monitor.ts'
import { readAll } from './exporters/scrapes.ts'

const TABLE = `
  jobs{queue="mail"} 1
  jobs{queue="mail2"} 2
  jobs 4
  long{text="${'a'.repeat(200)}!"} 1
  sent_bytes_total 100 150
  orders 10 13
  questions 10 17
  handles_total 5 6
  locks_count 5 6
  worker_cpu_seconds_total 1 1.5
  full_percent 50
  delay 2
  age_microseconds 2000
  pay_seconds{quantile="0.99"} 3
  pay_seconds_sum 10 11
  pay_seconds_count 10 14`
const TYPES = { orders: 'counter', handles_total: 'gauge', questions: 'untyped' }

const read = (query: string, more: Partial<CustomSeries> = {}): unknown =>
  readAll(TABLE, { series: [{ name: 'own', query, ...more }] }, TYPES).at(-1)!.values

it.each<[string, Partial<CustomSeries>, number, string]>([
  ['jobs', {}, 7, ''],
  ['jobs{queue="mail"}', {}, 1, ''],
  ['jobs{queue!="mail"}', {}, 6, ''],
  ['jobs{queue=~"mail|sms"}', {}, 1, ''],
  ['jobs{queue=~"(?i)MAIL"}', {}, 1, ''],
  ['jobs{queue!~".+",constructor=""}', {}, 4, ''],
  ['sent_bytes_total', {}, 50, 'bytes/s'],
  ['sent_bytes', {}, 50, 'bytes/s'],
  ['orders', {}, 3, '/s'],
  ['questions', {}, 17, ''],
  ['questions', { unit: '/s' }, 7, '/s'],
  ['handles_total', {}, 6, ''],
  ['locks_count', {}, 6, ''],
  ['worker_cpu_seconds_total', {}, 0.5, 'cores'],
  ['full_percent', {}, 0.5, 'share'],
  ['age_microseconds', {}, 2, 'ms'],
  ['delay', { role: 'downstream' }, 2000, 'ms'],
  ['delay', { role: 'downstream', unit: 'ms' }, 2, 'ms'],
  ['pay_seconds', {}, 250, 'ms'],
  ['pay_seconds', { unit: 'ms' }, 250, 'ms'],
  ['pay_seconds', { role: 'server.rate' }, 4, '/s'],
  ['pay_seconds_count', {}, 4, '/s'],
  ['pay_seconds{quantile="0.99"}', {}, 3000, 'ms'],
])('reads %s with %j as %d %s', (query, more, value, unit) => {
  expect(read(query, more)).toMatchObject([{ value, unit }])
})

it('gives a series the signal and the unit of its role', () => {
  expect(read('jobs', { role: 'pool', unit: 'bytes' })).toEqual([
    { subject: '', name: 'own', signal: 'pool.waiting', unit: '', value: 7 },
  ])
})

it('gives no value if nothing matches, also for an expression that would backtrack forever', () => {
  expect(read('missing')).toEqual([])
  expect(read('long{text=~"(a+)+"}')).toEqual([])
})

it('refuses an invalid regular expression', () => {
  expect(() => read('jobs{queue=~"("}')).toThrow(/missing closing/)
})
